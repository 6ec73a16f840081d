/** Clusters of random histories: few nodes, in any order, with or without readable disks. */
import type { Choices } from './choices.ts';
import type { HistoryNode, HistorySetup } from './facts.ts';

export interface RandomSetup {
  readonly setup: HistorySetup;
  /** By client number, from 1; index 0 is empty. */
  readonly durable: readonly boolean[];
}

export function randomSetup(choices: Choices): RandomSetup {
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
    members: numbers.filter((number) => number === 1 || !choices.once(3)),
  }));
  const hasDisks = choices.once(2);
  const servers = nodes.filter(({ role }) => role === 'replica').map(({ id }) => id);
  const chosen = servers.filter(() => !choices.once(4));
  return {
    setup: {
      nodes,
      rooms,
      retention: [Number.POSITIVE_INFINITY, 1, 2, 3][choices.below(4)]!,
      voters: hasDisks ? (chosen.length > 0 ? chosen : servers) : undefined,
      stores: choices.once(3),
    },
    durable: [false, ...numbers.map(() => choices.once(2))],
  };
}

function names(letter: string, count: number, role: HistoryNode['role']): readonly Omit<HistoryNode, 'id'>[] {
  return Array.from({ length: count }, (_, index) => ({ name: `${letter}${index + 1}`, role }));
}
