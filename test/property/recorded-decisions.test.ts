import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { protocolSystem, type RunOptions } from '../../src/run/index.ts';
import { caseOf, type Scenario } from '../../src/scenario/index.ts';
import { registry } from '../../src/search/load/built-in-protocols.ts';
import type { RecordedDecision, Schedule } from '../../src/simulator/random/index.ts';
import { overrideOf } from '../support/decisions.ts';
import { run } from '../support/run.ts';
import { recordedDecisions, scheduleOfSeed } from '../support/run-options.ts';
import { shipped } from '../support/shipped.ts';
import { runs } from './runs.ts';

/** Scenarios of every kind of fault, cut down so that hundreds of runs take seconds. */
const small = ['workload.broadcasts=25', 'workload.reads=2', 'heal.within=3s'];
const scenarios = [
  'flaky-network',
  'power-loss',
  'partition',
  'reconnects',
  'membership',
  'clock-speed',
  'heal-quorum',
  'first-message',
].map((name) => shipped(name, small));

function optionsFor(scenario: Scenario, schedule: Schedule): RunOptions {
  const protocol = registry.get(scenario.protocol);
  if (protocol === undefined) throw new Error(`no protocol ${scenario.protocol}`);
  const given = { ...caseOf(scenario), seed: schedule.seed, pins: schedule.overrides };
  return { system: { code: protocolSystem(protocol), scenario }, case: given };
}

const cases = fc.record({ scenario: fc.constantFrom(...scenarios), seed: fc.nat(10_000).map(String) });
const settings = { seed: 2026, numRuns: runs(12, 4) };

describe('a run', () => {
  it('is the same if repeated with the same schedule', async () => {
    await fc.assert(
      fc.property(cases, ({ scenario, seed }) => {
        const options = optionsFor(scenario, scheduleOfSeed(seed));
        const { wallMs: _one, ...first } = run(options);
        const { wallMs: _two, ...second } = run(options);
        expect(second).toEqual(first);
      }),
      settings,
    );
  });

  it('has the same digest if its recorded decisions override the defaults', async () => {
    await fc.assert(
      fc.property(cases, ({ scenario, seed }) => {
        const original = optionsFor(scenario, scheduleOfSeed(seed));
        const overrides = recordedDecisions(original).map(({ decision, value }) => ({ decision, value }));
        const told = optionsFor(scenario, { seed: undefined, overrides });
        expect(run(told).digest).toBe(run(original).digest);
      }),
      settings,
    );
  });

  it('keeps all other decisions if one is set to its default', async () => {
    await fc.assert(
      fc.property(cases, fc.nat(), ({ scenario, seed }, pick) => {
        const all = recordedDecisions(optionsFor(scenario, scheduleOfSeed(seed)));
        const suppressed = all[pick % all.length] as RecordedDecision;
        const overrides = [{ decision: suppressed.decision, value: suppressed.defaultValue }];
        const others = recordedDecisions(optionsFor(scenario, { seed, overrides }));
        const values = new Map(all.map(({ decisionId, value }) => [decisionId, value]));
        for (const { decisionId, value } of others) {
          expect(decisionId).not.toBe(suppressed.decisionId);
          if (values.has(decisionId)) expect([decisionId, value]).toEqual([decisionId, values.get(decisionId)]);
        }
      }),
      settings,
    );
  });

  it('keeps all other decisions if a fault no longer hits the leader', () => {
    const often = ['faults.0.every=60ms..90ms', 'faults.0.restart=100ms..200ms'];
    const scenario = shipped('leader-crash', [...small, ...often]);
    for (const seed of ['1', '2', '3']) {
      const values = new Map(
        recordedDecisions(optionsFor(scenario, scheduleOfSeed(seed))).map((made) => [made.decisionId, made.value]),
      );
      for (const decision of [...values.keys()]
        .filter((decisionId) => /^fault .*leader.* happens$/.test(decisionId))
        .slice(0, 4)) {
        const others = recordedDecisions(optionsFor(scenario, { seed, overrides: [overrideOf(decision, 0)] }));
        const changed = others.filter(
          ({ decisionId, value }) => values.has(decisionId) && values.get(decisionId) !== value,
        );
        expect(changed).toEqual([]);
      }
    }
  });
});
