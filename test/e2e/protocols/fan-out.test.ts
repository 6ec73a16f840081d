/** Scenarios and searches cut a fan-out among peers. */

import { expect, it } from 'vitest';
import { explore, replay, shrink, simulate } from '../../../src/api/index.ts';
import { isRecordedFault } from '../../../src/scenario/index.ts';

const bestEffort = {
  protocol: 'best-effort',
  topology: { clients: 3, rooms: 1 },
  model: { failures: 'crash-stop' },
} as const;

/** The first packet goes to the sender itself. */
const afterSecondSend = {
  workload: { broadcasts: 5, senders: ['c1'] },
  faults: [{ after: { sent: 'data' }, nth: 2, crash: 'it' }],
} as const;

it.each([1, 2, 3, 4])(
  'a crash between two sends breaks best-effort broadcast, and no reliable one: seed %i',
  (seed) => {
    const scenario = { ...bestEffort, ...afterSecondSend };
    expect(simulate(scenario, { seed }).findings[0]?.property).toBe('all-or-nothing');
    expect(simulate({ ...scenario, protocol: 'uniform-reliable' }, { seed }).findings).toEqual([]);
  },
);

it('the crash shrinks and replays', () => {
  const scenario = { ...bestEffort, ...afterSecondSend };
  const failure = shrink(simulate(scenario));
  const descriptions = failure.counterexample?.elements.map(({ description }) => description);
  expect(descriptions).toEqual([expect.stringContaining('c1 crashes after 2 of its sends'), expect.any(String)]);
  expect(replay(failure, { scenario }).answer).toBe('occurs');
});

it('a crash that the model refuses cuts nothing', () => {
  const faults = [{ after: { sent: 'data' }, nth: 2, crash: 'clients', 'at-least': 0 }] as const;
  const run = simulate({ ...bestEffort, ...afterSecondSend, faults, model: { failures: 'crash-stop', faulty: 1 } });
  expect(run.verdict).toBe('passed');
});

it('the smoke tests cut a fan-out', async () => {
  const { failures } = await explore({ ...bestEffort, chaos: ['crashes'] }, { tests: ['smoke'] });
  expect(failures.map(({ finding }) => finding.property)).toContain('all-or-nothing');
});

/** Eager broadcast is not uniform: a peer may crash between its delivery and its first send. */
const eagerAsUniform = {
  protocol: 'eager-reliable',
  topology: { clients: 3, rooms: 1 },
  model: { links: 'fair-loss', faulty: 1 },
  guarantees: { uniform: true },
} as const;

it('random runs crash a node at a crash point', () => {
  const isFoundAtCrashPoint = (seed: number) => {
    const scenario = { ...eagerAsUniform, chaos: ['crashes'] } as const;
    const failure = simulate(scenario, { seed }).failure();
    if (failure === undefined) return false;
    const faults = failure.case.faults.filter(isRecordedFault);
    return faults.some(({ timing: { when } }) => 'after' in when && when.after.includes('begins send'));
  };
  expect(Array.from({ length: 200 }, (_, index) => index + 1).some(isFoundAtCrashPoint)).toBe(true);
});
