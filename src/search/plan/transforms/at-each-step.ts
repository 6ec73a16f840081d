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
  isRecordedFault,
  isRepeated,
  type RecordedFault,
  type ScheduledFault,
  targetsOf,
} from '../../../scenario/index.ts';
import { placeOfEvent, targetOf } from '../../../scenario/values/targets.ts';
import type { TraceEntry } from '../../../simulator/index.ts';
import { atLeastNone } from '../drawn.ts';
import { timingAfter } from '../script-phases.ts';
import { messageStepsOf } from '../steps.ts';
import { startOf } from './scale.ts';

const maxSteps = 8;

/** The fault's trigger stays armed until this long after the message would normally have arrived. */
const slackUs = 1_000_000;

const patienceUs = 10_000_000;

export interface PlacedFault {
  readonly action: ScheduledFault;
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
    phases.flatMap((phase, index) => phase.faults.map((action) => ({ action, place: { test, phase: index + 1 } }))),
  );
  return [...faults.map((action) => ({ action, place: undefined })), ...ofTests];
}

export function isSamePlace(one: ScriptPlace | undefined, other: ScriptPlace | undefined): boolean {
  return one?.test === other?.test && one?.phase === other?.phase;
}

/** Also gives each phase of the fault's test a timeout, because it may wait for an effect such as a reconnect. */
export function withoutFault(given: Case, { action, place }: PlacedFault): Case {
  const others = changeFaultsAt(given, place, (faults) => faults.filter((each) => each !== action));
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
  const optional = { ...fault.action, atLeast: atLeastNone };
  return changeFaultsAt(withoutFault(given, fault), fault.place, (faults) => [...faults, optional]);
}

/** Returns one case for each step. `rest` is the case without the fault. */
export function atEachStep(rest: Case, fault: PlacedFault, message: TracedMessage): readonly Case[] {
  const moved = isRepeated(fault.action.timing)
    ? atEachTime(fault.action, message)
    : afterEachStep(rest, fault, message);
  return moved.map((action) => withFault(rest, action, message));
}

/** A fix may add steps before the one that the hold has hit, or remove some. Empty for a fault that is no hold. */
export function holdAtEachStep(given: Case, { action, place }: PlacedFault): readonly Case[] {
  if (action.verb !== 'hold') return [];
  const numbers = Array.from({ length: action.step + maxSteps }, (_, index) => index + 1).slice(-2 * maxSteps);
  return numbers
    .filter((nth) => nth !== action.step)
    .map((nth) =>
      changeFaultsAt(given, place, (faults) =>
        faults.map((each) => (each === action ? { ...action, step: nth } : each)),
      ),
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
  const { action } = fault;
  const { sentUs, untilAnswer, nodes } = message;
  const atUs = sentUs + lastOf(untilAnswer).atUs - itemAt(untilAnswer, 0).atUs + 1;
  if (isRecordedFault(action)) return [withFault(rest, atTime(action, atUs), message)];
  const timed = { ...actionOf(rest, fault, message), timing: { kind: 'at', atUs } as const };
  if (!('target' in timed && timed.target.kind === 'it')) return [withFault(rest, timed, message)];
  // No event triggers the fault any more, so it needs the name of its victim.
  const victims = victimsOf(action) ?? nodes.filter(({ role }) => role !== 'client').map(({ name }) => name);
  const onPath = untilAnswer.map(({ node }) => nodes.find(({ id }) => id === node)?.name ?? '');
  const victim = onPath.findLast((name) => victims.includes(name));
  return victim === undefined ? [] : [withFault(rest, { ...timed, target: targetOf([victim]) }, message)];
}

/** A moved power loss takes all unsynced data, because a random part may spare the one message at which it aims. */
function withFault(rest: Case, action: ScheduledFault, { place }: TracedMessage): Case {
  const moved: ScheduledFault = action.verb === 'power-loss' ? { ...action, loses: 'all' } : action;
  // A recorded case ends its faults with its last action, which may be the sending of this message.
  const { healAtUs } = rest;
  const longer = healAtUs === undefined ? rest : { ...rest, healAtUs: Math.max(healAtUs, startOf(action) + 1) };
  return changeFaultsAt(longer, place, (faults) => [...faults, moved]);
}

/** A random fault has its nodes in its recorded choices, so it keeps them, and only its time changes. */
function atEachTime(action: ScheduledFault, { sentUs, path }: TracedMessage): readonly ScheduledFault[] {
  assert(isRecordedFault(action), 'only single faults are moved');
  const timesUs = new Set(path.map(({ atUs }) => sentUs + atUs - itemAt(path, 0).atUs));
  return sampleOf([...timesUs], maxSteps).map((atUs) => atTime(action, atUs));
}

function atTime(action: RecordedFault, atUs: number): ScheduledFault {
  return { ...action, timing: { ...action.timing, when: { atUs } } };
}

function afterEachStep(rest: Case, fault: PlacedFault, message: TracedMessage): readonly ScheduledFault[] {
  const { id, sentUs, path, nodes } = message;
  const victims = victimsOf(fault.action);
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
function actionOf(rest: Case, fault: PlacedFault, { place }: TracedMessage): ScheduledFault {
  const { trips, through, isInStartup, ...action } = fault.action;
  const lastPhase = lastPhaseOf(fault, place, rest);
  // If the fault picks one of several nodes, the moved fault hits the node of the step.
  const hitsNodeOfStep = victimsOf(fault.action) !== undefined && 'target' in action && action.target.kind !== 'named';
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
  change: (faults: readonly ScheduledFault[]) => readonly ScheduledFault[],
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
function lastPhaseOf({ action, place }: PlacedFault, to: ScriptPlace | undefined, { tests }: Case): number | undefined {
  const test = tests.find(({ name }) => name === to?.test);
  if (action.through === undefined || place === undefined || to === undefined || test === undefined) return undefined;
  return Math.min(test.phases.length, to.phase + action.through - place.phase);
}

/**
 * Returns the names of the nodes that the fault may hit. Returns undefined if they are known only at run time, or if
 * the fault names links instead of nodes.
 */
function victimsOf(action: ScheduledFault): readonly string[] | undefined {
  const followsTrigger = targetsOf(action).some(([{ kind }]) => kind === 'it');
  const ownTarget = 'target' in action ? action.target : undefined;
  const target = followsTrigger && action.timing.kind === 'after' ? placeOfEvent(action.timing.event) : ownTarget;
  return target !== undefined && 'names' in target ? target.names : undefined;
}
