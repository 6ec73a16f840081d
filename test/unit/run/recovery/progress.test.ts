import { expect, it } from 'vitest';
import { protocolSystem } from '../../../../src/run/index.ts';
import { inlineScenario } from '../../../support/inline-scenario.ts';
import { run } from '../../../support/run.ts';
import { optionsOf } from '../../../support/run-options.ts';

const away = (node: string) => `faults: [{ at: 10ms, crash: ${node}, restart: 6s }]`;

it.each([
  ['a room is read back message by message', 'settings: { page: 1 }'],
  ['a client catches up message by message', `settings: { page: 1, window: 1 }, ${away('c2')}`],
  [
    'a replica gets a snapshot in small parts',
    `settings: { snapshotBytes: 500, chunkBytes: 32 }, ${away('[s1r3, s2r3]')}`,
  ],
  [
    'a room moves message by message',
    'settings: { append: 1 }, operations: [{ at: 4s, node: gw1, command: move, arguments: { room: general, to: 1 } }]',
  ],
])('passes although it takes longer than every time limit that %s', (_, keys) => {
  const { scenario, protocol } = inlineScenario(`protocol: raft-chat, topology: { shards: 2, clients: 2, rooms: 1 },
    network: { latency: wan }, workload: { broadcasts: 100, every: 50ms, senders: [c1] },
    heal: { within: 3s }, deadlines: { response: 3s }, ${keys}`);
  const { findings, questions, virtualUs } = run(optionsOf(protocolSystem(protocol), scenario));
  expect({ findings, questions }).toEqual({ findings: [], questions: [] });
  expect(virtualUs).toBeGreaterThan(10_000_000);
});

it('repeats a probe that a client with a backlog rejects', () => {
  const { scenario, protocol } =
    inlineScenario(`protocol: raft-chat, topology: { clients: 1, rooms: 1 }, settings: { outbox: 1 },
    workload: { broadcasts: 1, every: 50ms }, faults: [{ at: 1ms, crash: replicas, restart: 1s }]`);
  expect(run(optionsOf(protocolSystem(protocol), scenario))).toMatchObject({
    verdict: 'passed',
  });
});
