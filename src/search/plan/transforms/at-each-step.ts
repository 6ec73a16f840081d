/**
 * Makes variations of a scenario in which one fault is triggered by each step (a send, receive or disk call) of a
 * message's delivery. The steps are sampled in the same way as for the test plan.
 */

import { groupOf } from '../../../contract/groups.ts';
import type { RunNode } from '../../../run/index.ts';
import type { FaultRule, Scenario } from '../../../scenario/index.ts';
import { targetsOf } from '../../../scenario/rule-targets.ts';
import { placeOfEvent } from '../../../scenario/values/targets.ts';
import type { ScriptPlace } from '../../../scenario/values/timing.ts';
import type { TraceEntry } from '../../../simulator/index.ts';
import { timingAfter } from '../script-data.ts';
import { messageStepsOf, sampleOf } from '../steps.ts';

const maxSteps = 8;

/** The fault's trigger stays armed until this long after the message would normally have arrived. */
const slackUs = 1_000_000;

const patienceUs = 10_000_000;

/** The trace of one message, recorded in a run that leaves out the fault whose timing is being varied. */
export interface TracedMessage {
  readonly id: string;
  readonly place: ScriptPlace;
  /** When the message was sent, measured from the start of its test or phase (`place`). */
  readonly sentUs: number;
  /** All events from its sending until its arrival. */
  readonly path: readonly TraceEntry[];
  readonly nodes: readonly RunNode[];
}

/** Returns a replacement of the rule for each step. */
export function atEachStep(scenario: Scenario, rule: FaultRule, message: TracedMessage): readonly FaultRule[] {
  const { id, place, sentUs, path, nodes } = message;
  const victims = victimsOf(rule);
  const programs = nodes.filter(({ name }) => victims?.includes(name) ?? true).map(groupOf);
  const sample = messageStepsOf({ id, entries: path }, [], nodes);
  const steps = sample.steps.filter(({ program }) => programs.includes(program));
  const lengthUs = (path.at(-1)?.atUs ?? 0) - (path[0]?.atUs ?? 0);
  const { test, phase, trips, through, ...action } = rule;
  const lastPhase = lastPhaseOf(rule, place, scenario);
  // If the rule picks one of several nodes, the moved fault hits the node of the step.
  const hitsNodeOfStep = victims !== undefined && 'target' in rule && rule.target.kind !== 'named';
  return sampleOf(steps, maxSteps).map((step) => ({
    ...action,
    ...place,
    ...(lastPhase && { through: lastPhase }),
    ...(hitsNodeOfStep && { target: { kind: 'it' } }),
    timing: timingAfter(step, sentUs, lengthUs + slackUs),
    atLeast: undefined,
  }));
}

/**
 * Gives each phase of the test a timeout. After a fault has moved to another phase, its old phase may wait for an event
 * that never comes, such as a reconnect.
 */
export function withPatience(scenario: Scenario, test: string | undefined): Scenario {
  const phases = scenario.phases.map((phase) =>
    phase.test === test ? { ...phase, patienceUs: phase.patienceUs ?? patienceUs } : phase,
  );
  return { ...scenario, phases };
}

/** Returns the moved fault's last phase, so that the fault spans as many phases as before. */
function lastPhaseOf({ phase = 1, through }: FaultRule, place: ScriptPlace, { phases }: Scenario): number | undefined {
  if (through === undefined || place.phase === undefined) return undefined;
  const count = phases.filter(({ test }) => test === place.test).length;
  return Math.min(count, place.phase + through - phase);
}

/**
 * Returns the names of the nodes that the fault rule may hit. Returns undefined if they are known only at run time, or
 * if the rule names links instead of nodes.
 */
function victimsOf(rule: FaultRule): readonly string[] | undefined {
  const followsTrigger = targetsOf(rule).some(([{ kind }]) => kind === 'it');
  const ownTarget = 'target' in rule ? rule.target : undefined;
  const target = followsTrigger && rule.timing.kind === 'after' ? placeOfEvent(rule.timing.event) : ownTarget;
  return target !== undefined && 'names' in target ? target.names : undefined;
}
