/** A fault that hits no node makes a run inconclusive. */

import { describe, expect, it } from 'vitest';
import { simulate } from '../../../../src/api/index.ts';
import { protocolSystem } from '../../../../src/run/index.ts';
import { withIds } from '../../../../src/scenario/index.ts';
import type { FaultAction, FaultRule, Target } from '../../../../src/scenario/types.ts';
import { inlineScenario } from '../../../support/inline-scenario.ts';
import { run } from '../../../support/run.ts';
import { optionsOf, statedOptions } from '../../../support/run-options.ts';

const nobody: Target = { kind: 'one', role: 'gateway' };
const replica: Target = { kind: 'one', role: 'replica' };
const some = { min: 1_000, max: 1_000 };
const timed = { cost: some, for: some };

const acts: readonly FaultAction[] = [
  { verb: 'slow', target: nobody, ...timed },
  { verb: 'wipe', target: nobody },
  { verb: 'storm', target: replica, fraction: 1_000_000, jitter: some, for: some },
  { verb: 'storm', target: { kind: 'all', role: 'client' }, fraction: 0, jitter: some, for: some },
  { verb: 'stop-reading', target: replica, for: some },
  { verb: 'clock-step', target: nobody, by: some, direction: 'back' },
  { verb: 'clock-freeze', target: nobody, clock: 'wall', for: some },
];

const outcome = (keys: string) =>
  run(statedOptions(inlineScenario(`topology: { clients: 3 }, workload: { broadcasts: 20 }, ${keys}`)));

function under(act: FaultAction) {
  const { scenario, protocol } = inlineScenario(
    'protocol: chat-server, topology: { clients: 3 }, workload: { broadcasts: 20 }',
  );
  const rule: FaultRule = { timing: { kind: 'at', atUs: 100_000 }, atLeast: undefined, ...act };
  return run(optionsOf(protocolSystem(protocol), { ...scenario, faults: withIds([rule]) }));
}

describe('a run whose fault hits no node is inconclusive', () => {
  it.each(acts)('$verb', (act) => {
    const lacksRole = 'target' in act && act.target === nobody;
    const [cause, remedy] = lacksRole
      ? [', because this system has no gateway', 'another target']
      : ['', 'at-least: 0'];
    expect(under(act)).toMatchObject({
      verdict: 'inconclusive',
      questions: [
        {
          reason: expect.stringMatching(`^fault ".*" never happened${cause}$`),
          remedy: expect.stringContaining(remedy),
        },
      ],
    });
  });
});

it.each([
  ['chat-server', '{ at: 100ms, partition: { between: [clients, gateways] }, for: 1s }', 'gateway'],
  ['chat-server', '{ after: { synced: gateway }, crash: replica }', 'gateway'],
  ['uniform-reliable', '{ at: 100ms, pause: majority, for: 1s }', 'replica'],
  ['uniform-reliable', '{ every: 100ms, crash: server }', 'server'],
])('%s with the fault %s is said to have no %s', (protocol, fault, role) => {
  const { questions } = outcome(`protocol: ${protocol}, faults: [${fault}]`);
  expect(questions).toMatchObject([{ reason: expect.stringMatching(`because this system has no ${role}$`) }]);
});

it('a fault that waits for the leader hits the only replica, although the protocol reports no leaders', () => {
  const faults = '[{ after: { synced: leader }, nth: 3, power-loss: it }]';
  const { verdict, faults: counts } = outcome(`protocol: chat-server, faults: ${faults}`);
  expect({ verdict, losses: counts.get('power-loss') }).toEqual({ verdict: 'passed', losses: 1 });
});

describe('a retired node', () => {
  it('exceeds the model of a protocol with a single server, which is reported, and nothing is due', () => {
    const { verdict, outsideModel } = under({ verb: 'wipe', target: replica });
    expect({ verdict, outsideModel }).toEqual({ verdict: 'passed', outsideModel: ['wipe'] });
  });

  it('is within the model if the protocol has spare nodes', () => {
    const wiped = (nodes: string) =>
      outcome(`protocol: raft-chat, faults: [{ at: 100ms, wipe: ${nodes} }]`).outsideModel;
    expect(wiped('s1r3')).toEqual([]);
    expect(wiped('[s1r2, s1r3]')).toEqual(['wipe']);
  });
});

it('a fault that takes no time happens even if it comes last', () => {
  const { verdict, faults } = outcome('protocol: chat-server, faults: [{ at: 7s, clock-step: c3 }]');
  expect([verdict, faults.get('clock-step')]).toEqual(['passed', 1]);
});

it('a written fault must also happen beside generated ones', () => {
  const faults = [{ after: { observed: 'delivered' }, nth: 9_999, crash: 'chat1' }] as const;
  const { verdict, unmet } = simulate(
    { protocol: 'chat-server', chaos: 'everything', faults: [...faults] },
    { seed: 3 },
  );
  expect(verdict).toBe('inconclusive');
  expect(unmet).toMatchObject([{ kind: 'fault-rule', name: 'crash-chat1' }]);
});
