/** Results of explorations, for tests of summaries and reports. */

import type { RunResult } from '../../src/api/index.ts';
import { failureReportOf } from '../../src/run/index.ts';
import type { ExplorationResults, RecordedFailure, RunRecord, Suite } from '../../src/search/results.ts';
import { faultOf } from './decisions.ts';
import { resultWith, violationOf } from './results.ts';

export function suiteWith(given: Partial<Suite> = {}): Suite {
  return {
    file: 'scenarios/leader-crash.yaml',
    name: 'leader-crash',
    protocol: 'rooms',
    mutant: null,
    protocolSpecifier: null,
    sets: [],
    inputHash: '0c9a1f',
    isRegression: false,
    expect: { kind: 'passed' },
    seed: '1',
    sometimes: [],
    known: [],
    to: 'members',
    hasPrograms: true,
    reachable: [],
    cost: { timeoutMs: undefined, keepsTrace: false, needsCodeCache: false },
    ...given,
  };
}

/** A run at a place, whose seed is the next number. */
export function ranAt(jobIndex: number, given: Partial<RunResult> = {}, suite = 0): RunRecord {
  return { suite, jobIndex, result: resultWith({ seed: String(jobIndex + 1), ...given }), selfCheck: undefined };
}

/** One that fails by `property/check` at an event. */
export function failingAt(place: number, key: string, event: number, suite = 0): RunRecord {
  return ranAt(place, { findings: [{ ...violationOf(key), event }] }, suite);
}

/** The tests of a run, a second apart. The run ends in `failing`. */
export function testsOf(planned: readonly string[], failing?: string): RunResult['tests'] {
  const begun = failing === undefined ? planned : planned.slice(0, planned.indexOf(failing) + 1);
  return begun.map((name, place) => {
    return {
      name,
      startUs: place * 1e6,
      faults: new Map(),
      rejected: 0,
      waitedFor: null,
      slowestDeliveryUs: 0,
      hasRecovered: name !== failing,
    };
  });
}

export function explorationWith(given: Partial<ExplorationResults> = {}): ExplorationResults {
  return {
    toolVersion: 'tutti 0.1.0',
    fingerprint: '0123456789abcdef',
    suites: [suiteWith()],
    isTimeLimited: false,
    plans: [],
    shard: undefined,
    runs: [ranAt(0)],
    runsWithoutResult: [],
    runsCutOff: [],
    runsNotStarted: 0,
    recorded: [],
    errors: [],
    suitesEndedByError: [],
    bug: undefined,
    ended: 'done',
    timing: { wallMs: 2_000, workers: 2 },
    ...given,
  };
}

/** The recorded failure of a run. With `acts` it was shrunk to these faults. */
export function recordedAt(ran: RunRecord, acts?: readonly string[]): RecordedFailure {
  const { result, suite, jobIndex } = ran;
  const { property = '', check = '', description = '', event = 0, atUs = 0 } = result.findings[0] ?? {};
  const rule = `${property}/${check}`;
  const { key = { name: rule }, faults = [] } = result.findings[0] ?? {};
  const shrunk = acts && {
    schedule: {
      base: 'defaults' as const,
      overrides: [],
      faults: acts.map((name) => ({ fault: faultOf(name), when: { atUs: 1 } })),
    },
    counterexample: {
      elements: acts.map((act) => ({ kind: 'fault' as const, description: `${act} happens`, resultWithout: 'passed' })),
      sizeBeforeShrinking: 120,
      runs: 40,
      isMinimal: true,
    },
  };
  return {
    suite,
    jobIndex,
    seed: result.seed,
    planned: result.planned,
    report: failureReportOf(result, result.findings[0] ?? violationOf(rule)),
    purpose: { key, faults },
    failure: {
      format: 8,
      toolVersion: 'tutti 0.1.0',
      scenario: { name: 'leader-crash' },
      fingerprint: '0123456789abcdef',
      violation: { ...violationOf(rule, description), property, key, event, atUs, faults },
      schedule: { base: { seed: result.seed }, overrides: [] },
      ...shrunk,
    },
  };
}
