/** With `heal.mode: quorum`, a replica that stays broken may still be the leader. */

import { expect, it } from 'vitest';
import { raftChat } from '../../../src/protocols/raft-chat/index.ts';
import { protocolSystem } from '../../../src/run/index.ts';
import { caseOf } from '../../../src/scenario/index.ts';
import { ruleOf } from '../../support/results.ts';
import { run } from '../../support/run.ts';
import { shipped } from '../../support/shipped.ts';

/** The faults hit the first leader, last beyond heal, and stay with it. */
function failureWith(...acts: readonly string[]): string | undefined {
  const faults = acts.map((act) => `{ every: 1s, until: 1500ms, ${act} }`);
  const scenario = shipped('heal-quorum', [
    'topology={ replicas: 3, gateways: 1, clients: 2, rooms: 1 }',
    'settings={ cache: 1 }',
    'network={ latency: zone }',
    'disk={ latency: ssd }',
    'workload={ broadcasts: 20, every: 100ms }',
    'heal.within=20s',
    `faults=[${faults.join(', ')}]`,
  ]);
  const pins = [{ decision: { about: 'heal', shard: 1, nth: 1 } as const, value: 's1r1' }];
  const result = run({
    system: { code: protocolSystem(raftChat), scenario },
    case: { ...caseOf(scenario, '1'), pins },
  });
  expect(result.unmet).toEqual([]);
  return ruleOf(result);
}

it('nothing is due to a voter that can never hear a retired leader', () => {
  const cut = 'partition: { between: [s1r1, s1r2] }, for: 1m';
  expect(failureWith(cut, 'slow: s1r1, cost: 10us, for: 1m')).toBeUndefined();
});

it('a leader of raft-chat whose disk stays stuck steps down', () => {
  expect(failureWith('disk-stall: s1r1, for: 1m')).toBeUndefined();
});

it('spare replicas are no quorum, also before the first entry is on a disk', () => {
  const scenario = shipped('heal-quorum', [
    'topology={ replicas: 3, gateways: 1, clients: 2, rooms: 1 }',
    'settings={ spares: 2 }',
    'workload={ broadcasts: 2, every: 1ms }',
    'faults=[]',
  ]);
  const pins = [
    { decision: { about: 'heal', shard: 1, nth: 1 } as const, value: 's1r2' },
    { decision: { about: 'heal', shard: 1, nth: 2 } as const, value: 's1r3' },
  ];
  const given = { ...caseOf(scenario), seed: undefined, pins, healAtUs: 0 };
  expect(ruleOf(run({ system: { code: protocolSystem(raftChat), scenario }, case: given }))).toBeUndefined();
});
