import { describe, expect, it } from 'vitest';
import {
  makeMessage,
  type NodeSpec,
  type Operation,
  type PropertyContext,
  type Protocol,
  whenStarted,
} from '../../../../src/contract/index.ts';
import { findingsToReport } from '../../../../src/judge/index.ts';
import { commandsApplied } from '../../../../src/protocols/raft-chat/commands-applied.ts';
import { protocolSystem } from '../../../../src/run/index.ts';
import { inlineScenario } from '../../../support/inline-scenario.ts';
import { run } from '../../../support/run.ts';
import { optionsOf } from '../../../support/run-options.ts';

type Command = Extract<Operation, { kind: 'command' }>;

const command = (ms: number, node: string, name: string, args: string) =>
  `{ at: ${ms}ms, node: ${node}, command: ${name}, arguments: { ${args} } }`;
const voters = (ms: number, node: string, replicas: string) => command(ms, node, 'voters', `replicas: ${replicas}`);
/** The room starts in shard 2. */
const move = (ms: number, node: string, to: number) => command(ms, node, 'move', `room: general, to: ${to}`);
const remove = (ms: number, node: string) => command(ms, node, 'delete', 'room: general');
const cutOff = (node: string) => `{ at: 90ms, partition: { isolate: ${node} }, for: 1500ms }`;

/** The violated checks. `gw2` and `s1r2` take each command for one with the name `mistakenFor`, if that is given. */
function checksOf(operations: readonly string[], faults = '', mistakenFor?: Command['name']): readonly string[] {
  const { scenario, protocol } = inlineScenario(`protocol: raft-chat, heal: { within: 3s },
    topology: { shards: 2, gateways: 2, clients: 2, rooms: 1 }, workload: { broadcasts: 5, every: 10ms, rejected: 50% },
    operations: [${operations.join(', ')}], faults: [${faults}]`);
  const mistaken = (spec: NodeSpec): NodeSpec => ({
    ...spec,
    boot(host) {
      const inner = whenStarted(host, spec.boot(host));
      return {
        receive: (from, packet) => inner.receive(from, packet),
        perform: (given) =>
          inner.perform?.(given.kind === 'command' ? { ...given, name: mistakenFor ?? given.name } : given),
      };
    },
  });
  const layout: Protocol['layout'] = (topology) =>
    protocol.layout(topology).map((spec) => (['gw2', 's1r2'].includes(spec.name) ? mistaken(spec) : spec));
  const result = run(optionsOf(protocolSystem({ ...protocol, layout }), scenario));
  if (result.verdict === 'inconclusive') return result.questions.map(({ reason }) => reason);
  return findingsToReport(result).map(({ property, check }) => `${property}/${check}`);
}

describe('commands-applied', () => {
  it.each([
    ['voters', [voters(100, 's1r2', '1 2')]],
    ['voters', [voters(100, 's1r1', '1 2'), voters(1000, 's1r2', '1 2 3')]],
    ['placement', [move(100, 'gw1', 1), move(1000, 'gw2', 2)]],
    ['undeleted', [remove(100, 'gw2')]],
  ])('reports %s if the last command is ignored: %j', (check, operations) => {
    expect(checksOf(operations, '', 'nothing')).toEqual([`commands-applied/${check}`]);
    expect(checksOf(operations)).toEqual([]);
  });

  it('reports a move that deletes', () => {
    expect(checksOf([move(100, 'gw2', 1)], '', 'delete')).toEqual(['commands-applied/deleted-unasked']);
  });

  it('reports a deletion before the last message, and a message behind the end of a deleted room', () => {
    const reported: string[] = [];
    const property = commandsApplied.create({
      nodes: [undefined, { id: 1, name: 'gw1', role: 'gateway' }],
      history: { lengthOf: () => 2, incarnationOf: () => 1 },
      reportViolation: (check: string) => reported.push(check),
      closeRoom: (room: string) => reported.push(`closed ${room}`),
    } as unknown as PropertyContext);
    property.requested!(1, { kind: 'command', name: 'delete', arguments: { room: 'general' } });
    for (const position of [1, 2]) property.custom!(1, 'deleted', 'general', position);
    for (const position of [2, 3]) property.applied!(1, 'general', position, makeMessage('c1-1', ''));
    expect(reported).toEqual(['deleted-out-of-place', 'closed general', 'applied-behind-end']);
  });

  it('lets a command be lost in a crash or a race, but not in a cut', () => {
    expect(checksOf([move(100, 'gw2', 1)], '{ at: 101ms, crash: gw2, restart: 10ms }', 'nothing')).toEqual([]);
    expect(checksOf([move(100, 'gw1', 1), move(101, 'gw2', 2)], '', 'nothing')).toEqual([]);
    expect(checksOf([move(100, 'gw2', 1)], cutOff('gw2'), 'nothing')).toEqual(['commands-applied/placement']);
  });
});

it.each([
  ['two moves in a row', [move(100, 'gw1', 1), move(101, 'gw1', 2)], ''],
  [
    'two changes of voters in a row',
    [voters(300, 's1r1', '1 2'), voters(305, 's1r1', '1 3')],
    '{ at: 290ms, disk-stall: replicas, for: 50ms }',
  ],
  ['a command during recovery', [voters(320, 's1r2', '1 2')], '{ at: 300ms, crash: s1r2, restart: 19990us }'],
  [
    'a join and a broadcast in a room that is never created',
    [
      command(95, 'gw2', 'create', 'room: general~2'),
      '{ at: 100ms, client: c1, join: general~2 }',
      '{ at: 200ms, client: c1, broadcast: general~2 }',
    ],
    '{ at: 90ms, crash: gw2, restart: 10ms }',
  ],
  ['a move of a deleted room', [remove(100, 'gw1'), move(500, 'gw2', 1)], ''],
  ['a command to a node that is cut off', [voters(100, 's1r2', '1 2')], cutOff('s1r2')],
  [
    'a change to a voter that is gone',
    [voters(100, 's1r1', '1 2'), voters(900, 's1r1', '1 3')],
    '{ at: 800ms, wipe: s1r3 }',
  ],
])('raft-chat passes after %s', (_, operations, faults) => {
  expect(checksOf(operations, faults)).toEqual([]);
});
