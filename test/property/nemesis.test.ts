/**
 * Decisions of the nemesis are named by what they are about: take one act away, and every other one
 * that is still asked for has the value that it had. And what departs from plain, laid over a plain
 * base, makes the same run.
 */

import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { protocolSystem, type RunOptions } from '../../src/run/index.ts';
import { caseOf } from '../../src/scenario/index.ts';
import { registry } from '../../src/search/load/built-in-protocols.ts';
import type { Schedule } from '../../src/simulator/random/index.ts';
import { overrideOf } from '../support/decisions.ts';
import { run } from '../support/run.ts';
import { recordedDecisions, scheduleOfSeed } from '../support/run-options.ts';
import { shipped } from '../support/shipped.ts';
import { runs } from './runs.ts';

/** Clocks, storms, and nodes and readers that are late, all at once in a short run. */
const faults = [
  '{ every: 300ms..700ms, clock-step: node, by: 500ms..2m }',
  '{ every: 500ms..1s, clock-freeze: node, clock: wall, for: 300ms..2s }',
  '{ every: 500ms..1s, clock-freeze: node, clock: monotonic, for: 100ms..1s }',
  '{ every: 400ms..900ms, crash: client, restart: 10ms..100ms }',
  '{ every: 700ms..1500ms, storm: clients, for: 200ms..600ms }',
  '{ every: 400ms..900ms, storm: clients, fraction: 70%, for: 1ms..20ms }',
  '{ every: 400ms..900ms, stop-reading: client, for: 300ms..2s }',
  '{ every: 400ms..900ms, slow: client, cost: 10ms..80ms, for: 500ms..2s }',
  '{ every: 400ms..800ms, slow: replica, cost: 1ms..20ms, for: 200ms..1s }',
];
const scenario = shipped('slow-readers', [
  'workload.broadcasts=120',
  'workload.reads=5',
  'sometimes=[]',
  'at-least={}',
  `faults=[${faults.join(', ')}]`,
]);
const protocol = registry.get(scenario.protocol);

function options(schedule: Schedule): RunOptions {
  if (protocol === undefined) throw new Error('there is no such protocol');
  const given = { ...caseOf(scenario), seed: schedule.seed, pins: schedule.overrides };
  return { system: { code: protocolSystem(protocol), scenario }, case: given };
}

function faultsOf(schedule: Schedule): ReadonlyMap<string, number | string> {
  const faults = recordedDecisions(options(schedule)).filter(({ decisionId }) => decisionId.startsWith('fault '));
  return new Map(faults.map(({ decisionId, value }) => [decisionId, value]));
}

describe('faults of the nemesis', () => {
  it('keep their decisions if one fault is removed', async () => {
    await fc.assert(
      fc.property(fc.nat(1_000), fc.nat(), (seed, which) => {
        const whole = faultsOf(scheduleOfSeed(String(seed)));
        const happening = [...whole.keys()].filter((decisionId) => decisionId.endsWith(' happens'));
        const decision = happening[which % happening.length] as string;
        const act = decision.slice(0, -' happens'.length);
        const less = faultsOf({ ...scheduleOfSeed(String(seed)), overrides: [overrideOf(decision, 0)] });
        expect(
          [...less.keys()].filter((decisionId) => decisionId.startsWith(`${act} `) && !decisionId.endsWith(' gap')),
        ).toEqual([]);
        for (const [decisionId, value] of less) {
          const before = whole.get(decisionId);
          if (before !== undefined) expect([decisionId, value]).toEqual([decisionId, before]);
        }
        // When acts happen hangs on nothing but their own decision IDs.
        for (const other of happening) if (other !== decision) expect(less.get(other)).toBe(1);
      }),
      { numRuns: runs(12, 4) },
    );
  });

  it('make the same run when recorded decisions override the defaults', async () => {
    await fc.assert(
      fc.property(fc.nat(1_000), (seed) => {
        const schedule = scheduleOfSeed(String(seed));
        const overrides = recordedDecisions(options(schedule)).map(({ decision, value }) => ({
          decision,
          value,
        }));
        expect(overrides.length).toBeGreaterThan(100);
        const [first, again] = [schedule, { seed: undefined, overrides } as const].map((each) => run(options(each)));
        expect(again?.digest).toBe(first?.digest);
        expect(again?.faults).toEqual(first?.faults);
      }),
      { numRuns: runs(4, 2) },
    );
  });
});
