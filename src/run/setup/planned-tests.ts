/** Groups the scenario's flat lists of phases, operations and faults by test and phase. */
import {
  type FaultRule,
  type PhasePlan,
  type PlannedOperation,
  type Scenario,
  startupTest,
} from '../../scenario/index.ts';
import type { ScriptPlace } from '../../scenario/types.ts';
import { timetableOf } from '../workload/scripted.ts';

export interface PlannedTest {
  readonly name: string;
  readonly phases: readonly PlannedPhase[];
}

export interface PlannedPhase extends Pick<PhasePlan, 'until' | 'patienceUs'> {
  /** The number of the phase within its test, counting from 1. */
  readonly number: number;
  /** Whether this is the implicit single phase of a test without `phases`. Such a phase waits for no event. */
  readonly isTimetable: boolean;
  readonly operations: readonly PlannedOperation[];
  /**
   * Indices into the scenario's `faults`. `rules` are the faults that this phase starts. `awaitedRules` are those whose
   * effect it waits for.
   */
  readonly rules: readonly number[];
  readonly awaitedRules: readonly number[];
  /**
   * The phase does not end before any of these times. Each is `us` plus `trips` round trips after the start of the
   * phase.
   */
  readonly starts: readonly { readonly us: number; readonly trips: number }[];
}

export function plannedTestsOf(scenario: Scenario): readonly PlannedTest[] {
  return scenario.tests.map((name) => {
    const stated = scenario.phases.filter(({ test }) => test === name);
    const phases = stated.map((phase, index) => statedPhaseOf(phase, index + 1, scenario));
    return { name, phases: phases.length > 0 ? phases : [timetablePhaseOf(name, scenario)] };
  });
}

/** The time that these tests take if no phase has to wait. */
export function shortestLengthUs(tests: readonly PlannedTest[]): number {
  const lengthOf = ({ starts }: PlannedPhase) => starts.reduce((max, { us }) => Math.max(max, us), 0);
  return tests.flatMap(({ phases }) => phases).reduce((sum, phase) => sum + lengthOf(phase), 0);
}

function statedPhaseOf(stated: PhasePlan, number: number, scenario: Scenario): PlannedPhase {
  const isOwn = ({ test, phase }: ScriptPlace) => test === stated.test && phase === number;
  const isFirstOfRun = number === 1 && stated.test === scenario.tests[0];
  const operations = scenario.operations.filter(isOwn);
  const startOfFault = ({ timing, trips = 0 }: FaultRule) => (timing.kind === 'at' ? { us: timing.atUs, trips } : []);
  return {
    number,
    until: stated.until,
    patienceUs: stated.patienceUs,
    isTimetable: false,
    operations,
    rules: rulesWhere(isOwn, scenario),
    awaitedRules: rulesWhere((rule) => isOwn(rule) || (isFirstOfRun && rule.test === startupTest), scenario),
    starts: [
      { us: stated.lastsUs, trips: stated.trips },
      ...operations.map(({ atUs, trips = 0 }) => ({ us: atUs, trips })),
      ...scenario.faults.filter(isOwn).flatMap(startOfFault),
    ],
  };
}

function timetablePhaseOf(name: string, scenario: Scenario): PlannedPhase {
  const isOwn = ({ test }: ScriptPlace) => test === name;
  const operations = scenario.operations.filter(isOwn);
  const startsUs = [timetableOf(operations).at(-1)?.atUs ?? 0, ...scenario.faults.filter(isOwn).map(latestStartUs)];
  return {
    number: 1,
    until: undefined,
    patienceUs: undefined,
    isTimetable: true,
    operations,
    rules: rulesWhere(isOwn, scenario),
    awaitedRules: [],
    starts: startsUs.map((us) => ({ us, trips: 0 })),
  };
}

function latestStartUs({ timing }: FaultRule): number {
  if (timing.kind === 'at') return timing.atUs;
  return timing.kind === 'after' && timing.untilUs !== undefined ? timing.untilUs + timing.delayUs.max : 0;
}

function rulesWhere(isWanted: (rule: FaultRule) => boolean, { faults }: Scenario): readonly number[] {
  return faults.flatMap((rule, index) => (isWanted(rule) ? index : []));
}
