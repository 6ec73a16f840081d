/**
 * Makes variations of a scenario in which one fault is triggered by each step (a send, receive or disk call) of a
 * message's delivery. The steps are sampled in the same way as for the test plan.
 */
import { itemAt } from '../../base/lists.ts';
import type { RunNode } from '../../run/index.ts';
import type { FaultRule, Scenario } from '../../scenario/index.ts';
import { targetsOf } from '../../scenario/rule-targets.ts';
import type { TraceEntry } from '../../simulator/index.ts';
import type { Target } from '../../values/targets.ts';
import type { ScriptPlace } from '../../values/timing.ts';
import type { Trigger } from '../script.ts';
import { messageStepsOf, programOf, sampleOf } from '../steps.ts';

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

/** The new timing of the scenario's fault number `index`. */
export interface Move extends ScriptPlace {
  readonly index: number;
  readonly trigger: Trigger;
  readonly fromUs: number;
  readonly untilUs: number;
  readonly through: number | undefined;
  /**
   * Whether the fault now hits the node whose send, receive or disk call triggers it. This applies if the original rule
   * picked one of several nodes.
   */
  readonly hitsNodeOfStep: boolean;
}

export function atEachStep(scenario: Scenario, index: number, message: TracedMessage): readonly Move[] {
  const { id, place, sentUs, path, nodes } = message;
  const rule = itemAt(scenario.faults, index);
  const victims = victimsOf(rule);
  const programs = nodes.filter(({ name }) => victims?.includes(name) ?? true).map(programOf);
  const sample = messageStepsOf({ id, entries: path }, [], nodes);
  const steps = sample.steps.filter(({ program }) => programs.includes(program));
  const lengthUs = (path.at(-1)?.atUs ?? 0) - (path[0]?.atUs ?? 0);
  const window = { fromUs: sentUs, untilUs: sentUs + lengthUs + slackUs };
  const through = lastPhaseOf(rule, place, scenario);
  const hitsNodeOfStep = victims !== undefined && 'target' in rule && rule.target.kind !== 'named';
  return sampleOf(steps, maxSteps).map((trigger) => ({ index, trigger, ...place, ...window, through, hitsNodeOfStep }));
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
  const target = followsTrigger ? nodesOfTrigger(rule) : ownTarget;
  return target !== undefined && 'names' in target ? target.names : undefined;
}

function nodesOfTrigger({ timing }: FaultRule): Target | undefined {
  if (timing.kind !== 'after') return undefined;
  const { event } = timing;
  if ('of' in event) return event.of;
  return event.kind === 'sent' ? event.from : event.to;
}
