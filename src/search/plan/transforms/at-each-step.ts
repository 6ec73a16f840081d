/**
 * Moves one fault of a case to each step (a send, receive or disk call) of a message's delivery, or to the moment after
 * its acknowledgement. The steps are sampled in the same way as for the test plan.
 */

import { assert } from '../../../base/assert.ts';
import { itemAt, lastOf, sampleOf } from '../../../base/lists.ts';
import { groupOf } from '../../../contract/groups.ts';
import type { RunNode } from '../../../run/index.ts';
import type { ScriptPlace } from '../../../run/workload/scripted.ts';
import {
  type Case,
  type FaultStep,
  isRecordedFault,
  isRepeated,
  type RecordedFault,
  targetsOf,
} from '../../../scenario/index.ts';
import { placeOfEvent, targetOf } from '../../../scenario/values/targets.ts';
import type { TraceEntry } from '../../../simulator/index.ts';
import { atLeastNone } from '../drawn.ts';
import { timingAfter } from '../script-steps.ts';
import { messageStepsOf } from '../steps.ts';
import { startOf } from './scale.ts';

const maxSteps = 8;

/** The fault's trigger stays armed until this long after the message would normally have arrived. */
const slackUs = 1_000_000;

const patienceUs = 10_000_000;

export interface PlacedFault {
  readonly step: FaultStep;
  /** Undefined outside the tests. */
  readonly place: ScriptPlace | undefined;
}

/** The trace of one message, recorded in a run without the fault that is being moved. */
export interface TracedMessage {
  readonly id: string;
  readonly place: ScriptPlace | undefined;
  /** When the message was sent, from the start of its phase or of the workload. */
  readonly sentUs: number;
  /** All events from its sending until its arrival. */
  readonly path: readonly TraceEntry[];
  /** The start of `path`, up to the answer to the sender. The whole path if there is no answer. */
  readonly untilAnswer: readonly TraceEntry[];
  readonly nodes: readonly RunNode[];
}

export function placedFaultsOf({ faults, tests }: Case): readonly PlacedFault[] {
  const ofTests = tests.flatMap(({ name: test, phases }) =>
    phases.flatMap((phase, index) => phase.faults.map((step) => ({ step, place: { test, phase: index + 1 } }))),
  );
  return [...faults.map((step) => ({ step, place: undefined })), ...ofTests];
}

export function isSamePlace(one: ScriptPlace | undefined, other: ScriptPlace | undefined): boolean {
  return one?.test === other?.test && one?.phase === other?.phase;
}

/** Also gives each phase of the fault's test a timeout, because it may wait for an effect such as a reconnect. */
export function withoutFault(given: Case, { step, place }: PlacedFault): Case {
  const others = changeFaultsAt(given, place, (faults) => faults.filter((each) => each !== step));
  const tests = others.tests.map(({ name, phases }) => ({
    name,
    phases: phases.map((phase) =>
      name === place?.test ? { ...phase, patienceUs: phase.patienceUs ?? patienceUs } : phase,
    ),
  }));
  return { ...others, tests };
}

/** The script no longer waits for the fault, or for its effects. */
export function withOptionalFault(given: Case, fault: PlacedFault): Case {
  const optional = { ...fault.step, atLeast: atLeastNone };
  return changeFaultsAt(withoutFault(given, fault), fault.place, (faults) => [...faults, optional]);
}

/** Returns one case for each step. `rest` is the case without the fault. */
export function atEachStep(rest: Case, fault: PlacedFault, message: TracedMessage): readonly Case[] {
  const moved = isRepeated(fault.step.timing) ? atEachTime(fault.step, message) : afterEachStep(rest, fault, message);
  return moved.map((step) => withStep(rest, step, message));
}

/** A fix may add steps before the one that the hold has hit, or remove some. Empty for a step that is no hold. */
export function holdAtEachStep(given: Case, { step, place }: PlacedFault): readonly Case[] {
  if (step.verb !== 'hold') return [];
  const numbers = Array.from({ length: step.step + maxSteps }, (_, index) => index + 1).slice(-2 * maxSteps);
  return numbers
    .filter((nth) => nth !== step.step)
    .map((nth) =>
      changeFaultsAt(given, place, (faults) => faults.map((each) => (each === step ? { ...step, step: nth } : each))),
    );
}

/** The race of this test alone, with a round for each of its steps instead of a sample. Empty if the test has no race. */
export function raceAtEachStep(given: Case, test: string | null): readonly Case[] {
  const races = given.tests.filter(
    ({ name, phases }) => name === test && phases.some(({ race }) => race !== undefined),
  );
  return races.map(({ name, phases }) => {
    const complete = phases.map(({ race, ...phase }) => ({
      ...phase,
      ...(race && { race: { ...race, steps: 'all' } }),
    }));
    return { ...given, tests: [{ name, phases: complete }] };
  });
}

/**
 * Injects the fault just after the sender has its answer. At the step that sends the answer, a crash may take the answer
 * with it, and then nothing was promised.
 */
export function afterAnswer(rest: Case, fault: PlacedFault, message: TracedMessage): readonly Case[] {
  const { step } = fault;
  const { sentUs, untilAnswer, nodes } = message;
  const atUs = sentUs + lastOf(untilAnswer).atUs - itemAt(untilAnswer, 0).atUs + 1;
  if (isRecordedFault(step)) return [withStep(rest, atTime(step, atUs), message)];
  const action = { ...actionOf(rest, fault, message), timing: { kind: 'at', atUs } as const };
  if (!('target' in action && action.target.kind === 'it')) return [withStep(rest, action, message)];
  // No event triggers the fault any more, so it needs the name of its victim.
  const victims = victimsOf(step) ?? nodes.filter(({ role }) => role !== 'client').map(({ name }) => name);
  const onPath = untilAnswer.map(({ node }) => nodes.find(({ id }) => id === node)?.name ?? '');
  const victim = onPath.findLast((name) => victims.includes(name));
  return victim === undefined ? [] : [withStep(rest, { ...action, target: targetOf([victim]) }, message)];
}

/** A moved power loss takes all unsynced data, because a random part may spare the one message at which it aims. */
function withStep(rest: Case, step: FaultStep, { place }: TracedMessage): Case {
  const moved: FaultStep = step.verb === 'power-loss' ? { ...step, loses: 'all' } : step;
  // A recorded case ends its faults with its last step, which may be the sending of this message.
  const { healAtUs } = rest;
  const longer = healAtUs === undefined ? rest : { ...rest, healAtUs: Math.max(healAtUs, startOf(step) + 1) };
  return changeFaultsAt(longer, place, (faults) => [...faults, moved]);
}

/** A random fault has its nodes in its recorded choices, so it keeps them, and only its time changes. */
function atEachTime(step: FaultStep, { sentUs, path }: TracedMessage): readonly FaultStep[] {
  assert(isRecordedFault(step), 'only single faults are moved');
  const timesUs = new Set(path.map(({ atUs }) => sentUs + atUs - itemAt(path, 0).atUs));
  return sampleOf([...timesUs], maxSteps).map((atUs) => atTime(step, atUs));
}

function atTime(step: RecordedFault, atUs: number): FaultStep {
  return { ...step, timing: { ...step.timing, when: { atUs } } };
}

function afterEachStep(rest: Case, fault: PlacedFault, message: TracedMessage): readonly FaultStep[] {
  const { id, sentUs, path, nodes } = message;
  const victims = victimsOf(fault.step);
  const programs = nodes.filter(({ name }) => victims?.includes(name) ?? true).map(groupOf);
  const sample = messageStepsOf({ id, entries: path }, [], nodes);
  const steps = sample.steps.filter(({ program }) => programs.includes(program));
  const lengthUs = (path.at(-1)?.atUs ?? 0) - (path[0]?.atUs ?? 0);
  const action = actionOf(rest, fault, message);
  return sampleOf(steps, maxSteps).map((step) => ({
    ...action,
    timing: timingAfter(step, sentUs, lengthUs + slackUs),
  }));
}

/** The fault without the keys that tie it to its old time. */
function actionOf(rest: Case, fault: PlacedFault, { place }: TracedMessage): FaultStep {
  const { trips, through, isInStartup, ...action } = fault.step;
  const lastPhase = lastPhaseOf(fault, place, rest);
  // If the fault picks one of several nodes, the moved fault hits the node of the step.
  const hitsNodeOfStep = victimsOf(fault.step) !== undefined && 'target' in action && action.target.kind !== 'named';
  return {
    ...action,
    ...(lastPhase && { through: lastPhase }),
    ...(hitsNodeOfStep && { target: { kind: 'it' } }),
    atLeast: undefined,
  };
}

function changeFaultsAt(
  given: Case,
  place: ScriptPlace | undefined,
  change: (faults: readonly FaultStep[]) => readonly FaultStep[],
): Case {
  if (place === undefined) return { ...given, faults: change(given.faults) };
  const tests = given.tests.map(({ name, phases }) => ({
    name,
    phases: phases.map((phase, index) =>
      isSamePlace(place, { test: name, phase: index + 1 }) ? { ...phase, faults: change(phase.faults) } : phase,
    ),
  }));
  return { ...given, tests };
}

/** Returns the moved fault's last phase, so that the fault spans as many phases as before. */
function lastPhaseOf({ step, place }: PlacedFault, to: ScriptPlace | undefined, { tests }: Case): number | undefined {
  const test = tests.find(({ name }) => name === to?.test);
  if (step.through === undefined || place === undefined || to === undefined || test === undefined) return undefined;
  return Math.min(test.phases.length, to.phase + step.through - place.phase);
}

/**
 * Returns the names of the nodes that the fault may hit. Returns undefined if they are known only at run time, or if
 * the fault names links instead of nodes.
 */
function victimsOf(step: FaultStep): readonly string[] | undefined {
  const followsTrigger = targetsOf(step).some(([{ kind }]) => kind === 'it');
  const ownTarget = 'target' in step ? step.target : undefined;
  const target = followsTrigger && step.timing.kind === 'after' ? placeOfEvent(step.timing.event) : ownTarget;
  return target !== undefined && 'names' in target ? target.names : undefined;
}
