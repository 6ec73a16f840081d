/** Clusters of random histories: few nodes, in any order, with any set of observations, with or without readable disks. */
import type { ObservationName } from '../../../src/contract/index.ts';
import type { Choices } from './choices.ts';
import type { HistoryNode, HistorySetup } from './facts.ts';

const least: readonly ObservationName[] = ['broadcast', 'outcome', 'delivered'];
const standing: readonly ObservationName[] = [
  ...least,
  ...(['resumed', 'truncated', 'readStarted', 'readReturned', 'applied', 'restored'] as const),
];
const everything: readonly ObservationName[] = [
  ...standing,
  ...(['connected', 'disconnected', 'memberJoined', 'memberLeft', 'roomDeleted', 'becameLeader', 'sometimes'] as const),
];

export interface RandomSetup {
  readonly setup: HistorySetup;
  /** By client number, from 1; index 0 is empty. */
  readonly durable: readonly boolean[];
}

const unapplied = everything.filter((name) => name !== 'applied' && name !== 'restored');

/** Most setups observe everything. Some leave out joins and leaves, or what replicas apply, or all that is optional. */
export function randomSetup(choices: Choices): RandomSetup {
  const observes = [least, standing, unapplied][choices.below(24)] ?? everything;
  const clientCount = 2 + [0, 0, 1, 1, 2, 3][choices.below(6)]!;
  const replicaCount = 1 + choices.below(3);
  const clients = names('c', clientCount, 'client');
  const replicas = names('s', replicaCount, 'replica');
  const gateways = names('g', 1, 'gateway');
  const inOrder = choices.once(2) ? [...replicas, ...gateways, ...clients] : [...clients, ...gateways, ...replicas];
  const nodes = inOrder.map((node, index): HistoryNode => ({ ...node, id: index + 1 }));
  const numbers = clients.map((_, index) => index + 1);
  const rooms = ['general', 'side'].slice(0, choices.once(3) ? 2 : 1).map((name) => ({
    name,
    // The least that is observed says nothing of who delivers where nobody is a member.
    members: numbers.filter((number) => number === 1 || !choices.once(3)),
  }));
  const hasDisks = choices.once(2);
  const servers = nodes.filter(({ role }) => role === 'replica').map(({ id }) => id);
  const chosen = servers.filter(() => !choices.once(4));
  return {
    setup: {
      nodes,
      rooms,
      retention: observes.includes('applied')
        ? [Number.POSITIVE_INFINITY, 1, 2, 3][choices.below(4)]!
        : Number.POSITIVE_INFINITY,
      observes,
      voters: hasDisks ? (chosen.length > 0 ? chosen : servers) : undefined,
      stores: observes !== least && choices.once(3),
    },
    durable: [false, ...numbers.map(() => observes !== least && choices.once(2))],
  };
}

function names(letter: string, count: number, role: HistoryNode['role']): readonly Omit<HistoryNode, 'id'>[] {
  return Array.from({ length: count }, (_, index) => ({ name: `${letter}${index + 1}`, role }));
}
