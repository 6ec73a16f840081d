/** Histories of simulated runs of sound systems. The faults come in the middle, so both ends are far from them. */

import { resolve } from 'node:path';
import { expect } from 'vitest';
import { type HistoryEvent, MessageChecker } from '../../../src/checker/index.ts';
import { runCase } from '../../../src/run/index.ts';
import type { Scenario } from '../../../src/scenario/index.ts';
import { prepareText } from '../../support/failures.ts';
import { chatProgram } from '../../support/fixture-chat.ts';
import { withCauses } from '../../support/results.ts';
import { statedOptions } from '../../support/run-options.ts';

export interface Recording {
  readonly scenario: Scenario;
  readonly events: readonly HistoryEvent[];
}

export interface Example {
  readonly name: string;
  /** Keys of a scenario file. */
  readonly keys: object;
  readonly faults: readonly object[];
}

const clientFaults = [
  { at: '18s', disconnect: 'c2', for: '2s' },
  { at: '21s', crash: 'c3', restart: '1s' },
];

function faultsWith(server: string): object[] {
  return [...clientFaults, { at: '24s', 'power-loss': server, restart: '1s' }];
}

function protocol(name: string, server: string, guarantees: object): Example {
  return {
    name: `${name} with ${JSON.stringify(guarantees)}`,
    keys: { protocol: name, topology: { clients: 3, rooms: 2 }, guarantees },
    faults: faultsWith(server),
  };
}

function programs(traits: string, guarantees: object): Example {
  const server = chatProgram('server', traits);
  const client = { ...chatProgram('client', traits), role: 'client', count: 3, after: ['server'] };
  return {
    name: `programs with ${JSON.stringify(guarantees)}`,
    keys: { programs: { server, client }, topology: { rooms: ['general'] }, guarantees },
    faults: faultsWith('server'),
  };
}

export const examples: readonly Example[] = [
  protocol('raft-chat', 'leader', {}),
  protocol('chat-server', 'server', { delivery: 'at-least-once', order: 'none' }),
  protocol('chat-server', 'server', { order: 'per-sender', persisted: false }),
  protocol('chat-server', 'server', { order: 'total', uniform: false }),
  protocol('chat-server', 'server', { to: 'connected' }),
  programs('', {}),
  programs('read no-dedupe', { delivery: 'at-least-once' }),
  programs('echo', { order: 'per-sender' }),
  programs('live give-up', { delivery: 'at-most-once' }),
  programs('live', { to: 'connected', order: 'per-sender' }),
  // This server keeps its sessions in memory, so it is sound only while it runs.
  { ...programs('session', { to: 'subscribed' }), faults: clientFaults },
  programs('queue', { to: 'one', delivery: 'at-most-once' }),
  programs('queue', { to: 'one', delivery: 'at-least-once' }),
];

const pagedChat = (name: string) => resolve(`scenarios/examples/node/paged-chat/${name}.mjs`);

export const exampleWithLists: Example = {
  name: 'programs that report lists',
  keys: {
    programs: {
      server: { run: pagedChat('server') },
      client: { run: pagedChat('client'), role: 'client', count: 3, after: ['server'] },
    },
    topology: { rooms: ['general'] },
  },
  faults: faultsWith('server'),
};

export function record({ keys, faults }: Example): Recording {
  const workload = { broadcasts: 60, every: '700ms' };
  const text = JSON.stringify({ ...keys, faults, workload, heal: { within: '6s' } });
  const options = statedOptions(prepareText({ file: 'sound.yaml', text }).prepared);
  const events: HistoryEvent[] = [];
  const onHistoryEvent = (event: HistoryEvent) => {
    // A run starts over if the real machine was suspended.
    events.length = event.seq;
    events.push(event);
  };
  const { result } = runCase({ ...options, onHistoryEvent });
  expect(result.findings.map(({ description }) => description)).toEqual([]);
  expect(result.verdict).toBe('passed');
  return { scenario: options.system.scenario, events };
}

/** Numbers the events again, and checks them. Latency is not checked, so that only the guarantees find a damage. */
export function judge({ scenario, events }: Recording) {
  const checker = new MessageChecker({
    guarantees: scenario.guarantees,
    latencyLimitUs: scenario.deadlines.deliveryUs,
    deadline: 'none',
    recoveryLimitUs: scenario.heal.withinUs,
    sendersNeedOutcomes: true,
    clientsResubscribe: true,
    nameOfNode: (node) => `node ${node}`,
    timeOf: (seq) => events[seq]?.atUs,
  });
  for (const [seq, event] of events.entries()) {
    if (event.type !== 'read') checker.record({ ...event, seq });
    else checker.record({ ...event, seq, startedSeq: events.findIndex((each) => each.seq >= event.startedSeq) });
  }
  return withCauses(checker.findings(true));
}
