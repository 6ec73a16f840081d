/**
 * The smallest failing candidate so far, ways to reduce it further, and descriptions of its elements. A candidate is a
 * scenario with a schedule: the *elements* of one run, which are its faults, operations and *decisions* (the values of
 * random choices). A *trial* is a run of a candidate.
 */

import type { Operation } from '../contract/index.ts';
import { type PreparedScenario, runOptionsOf } from '../loader/prepare.ts';
import type { Schedule } from '../random/index.ts';
import { execute } from '../run/execution.ts';
import { describeEvent, type Execution } from '../run/index.ts';
import { formatDuration } from '../scenario/index.ts';
import type { Simulator, TraceEntry } from '../simulator/index.ts';
import {
  countFaultsAndOperations,
  elementOf,
  elementsOf,
  operationName,
  type ScheduleElement,
  withoutElements,
} from './elements.ts';
import type { Candidate, FailingCandidate, TrialRunner } from './trials.ts';

/** A candidate may take twice the events of the best one, plus this many. */
const extraEvents = 500;

export class Shrinker {
  #failing: FailingCandidate;
  /** Cached elements of the failing candidate. */
  #elements: readonly ScheduleElement[] | undefined;
  readonly #trials: TrialRunner;
  readonly #onImprovement: (smaller: FailingCandidate) => void;

  constructor(failing: FailingCandidate, trials: TrialRunner, onImprovement: (smaller: FailingCandidate) => void) {
    this.#failing = failing;
    this.#trials = trials;
    this.#onImprovement = onImprovement;
  }

  get failing(): FailingCandidate {
    return this.#failing;
  }

  get elements(): readonly ScheduleElement[] {
    this.#elements ??= elementsOf(this.#failing.schedule);
    return this.#elements;
  }

  /** Whether the budget of runs is used up. */
  get isOver(): boolean {
    return this.#trials.isOver;
  }

  /** Adopts the candidate if it fails. Missing parts are taken from the best so far. */
  tryCandidate({
    prepared = this.failing.prepared,
    schedule = this.failing.schedule,
    alignedTo,
  }: Partial<Candidate>): boolean {
    return this.#adopt(this.#reproduce({ prepared, schedule, alignedTo }));
  }

  /** Adopts the candidate only if it fails with fewer faults and operations. One with a seed may draw new faults. */
  tryIfShorter(candidate: Candidate): boolean {
    const failing = this.#reproduce(candidate);
    const sizeOf = ({ schedule }: Candidate) => countFaultsAndOperations(schedule);
    return failing !== undefined && sizeOf(failing) < sizeOf(this.#failing) && this.#adopt(failing);
  }

  /** Like `tryCandidate` without a limit on events, which costs more. */
  tryWithoutEventLimit(schedule: Schedule, prepared: PreparedScenario = this.failing.prepared): boolean {
    return this.#adopt(this.#trials.reproduce({ prepared, schedule }, Number.POSITIVE_INFINITY));
  }

  /** Removes the elements together, if the run still fails without them. */
  drop(elements: readonly ScheduleElement[]): boolean {
    if (elements.length === 0) return false;
    return this.tryCandidate({
      schedule: withoutElements(this.failing.schedule, new Set(elements.map(({ name }) => name))),
    });
  }

  /**
   * Removes as many of the chosen elements as possible: first all but the last few, then halves, smaller parts and
   * single elements, from the end of the schedule (delta debugging, Zeller & Hildebrandt 2002, with complements only).
   */
  reduce(isChosen: (element: ScheduleElement) => boolean): void {
    const chosen = () => this.elements.filter(isChosen);
    this.#keepLast(chosen());
    for (let size = Math.max(1, Math.ceil(chosen().length / 2)); ; size = Math.floor(size / 2)) {
      let end = chosen().length;
      while (end > 0 && !this.#trials.isOver) {
        this.drop(chosen().slice(Math.max(0, end - size), end));
        // Removing elements may remove later ones too.
        end = Math.min(end - size, chosen().length);
      }
      if (size <= 1 || this.#trials.isOver) return;
    }
  }

  /** Keeps none, 1, 3, 7 and so on. Most failures need few elements, and runs with few elements are short. */
  #keepLast(chosen: readonly ScheduleElement[]): void {
    for (let kept = 0; kept < chosen.length / 2; kept = 2 * kept + 1) {
      if (this.drop(chosen.slice(0, chosen.length - kept))) return;
    }
  }

  #reproduce(candidate: Candidate): FailingCandidate | undefined {
    return this.#trials.reproduce(candidate, 2 * this.#failing.result.events + extraEvents);
  }

  #adopt(failing: FailingCandidate | undefined): boolean {
    if (failing === undefined) return false;
    if (failing === this.#failing) return true;
    this.#failing = failing;
    this.#elements = undefined;
    this.#onImprovement(failing);
    return true;
  }
}

/** Traces a run until faults end (heal). A stuck run would wait for a long time after that. */
export function traceUntilHeal({ prepared, schedule }: Candidate): {
  readonly execution: Execution;
  readonly entries: readonly TraceEntry[];
} {
  const entries: TraceEntry[] = [];
  let running: Simulator | undefined;
  const record = (entry: TraceEntry) => {
    entries.push(entry);
    if (entry.what === 'heal') running?.stop();
  };
  const execution = execute(
    { ...runOptionsOf(prepared, schedule), keepGoing: false },
    { tracer: { record }, onStart: ({ simulator }) => (running = simulator) },
  );
  return { execution, entries };
}

/** Describes what an element does in the run. */
export type DescribeElement = (element: ScheduleElement) => string;

/** Without a `trace`, runs the candidate to see the effects of its faults. */
export function describeElements(candidate: Candidate & Pick<FailingCandidate, 'trace'>): DescribeElement {
  const { schedule } = candidate;
  const { execution, entries } = candidate.trace ?? traceUntilHeal(candidate);
  // Events of no particular node have the id 0, printed as `the environment`.
  const nodeName = (id: number) => execution.simulator.nodes[id]?.name ?? 'the environment';
  const { workloadStartUs = 0 } = execution.phases;
  const descriptions = new Map<string, string>();
  // The nemesis injects the faults. `observe` entries are reports of nodes to the checker, and no effect of a fault.
  for (const { fault, atUs, after, until } of execution.nemesis.injectedFaults) {
    // `after` and `until` bound the events that the fault caused. Only events of packets have an `other` node.
    const faultEntries = entries.filter(
      ({ event, what, other }) => event > after && event <= until && what !== 'observe' && other === 0,
    );
    const effects = [...new Set(faultEntries.map((entry) => describeEvent(entry, nodeName)))];
    // The fault `burst` makes clients send many messages. It has no event of its own.
    const description = effects.join(', ') || fault.replace(/^burst-([^/ ]+).*/, 'a burst of messages from $1');
    descriptions.set(fault, `${description} (${formatDuration(atUs)})`);
  }
  const describeOperation = (name: string, client: string, detail: Operation, atUs: number) => {
    const entry = { event: 0, cause: 0, atUs, node: 1, other: 0, what: 'operation', detail } as const;
    descriptions.set(name, `${describeEvent(entry, () => client)} (${formatDuration(atUs)})`);
  };
  for (const timed of schedule.operations ?? [])
    describeOperation(operationName(timed), timed.node, timed.operation, workloadStartUs + timed.atUs);
  for (const [name, { node, operation, atUs }] of execution.requests.ofBursts)
    describeOperation(name, nodeName(node), operation, atUs);
  // `overrides` are the decisions with fixed values. Several may belong to one element, such as a duplicated packet.
  for (const { decision, value } of schedule.overrides) {
    const element = elementOf(decision);
    if (element !== undefined && !descriptions.has(element.name))
      descriptions.set(element.name, describeDecision(decision, value));
  }
  return ({ name }) => descriptions.get(name) ?? name;
}

/**
 * Describes a decision from its id, such as `send s1>s3 append #1 loss`. The last words are its `decisionKind`. A
 * pattern (an id with `*`) describes all decisions that it matches.
 */
function describeDecision(decision: string, value: number | string): string {
  const packet = /^send (\S+)>(\S+) (.+) (?:#(\d+)|\*) ([^#*]+)$/.exec(decision);
  if (packet !== null) {
    const [, from, to, what, nth, decisionKind = ''] = packet;
    const which = nth === undefined || nth === '1' ? '' : ` (the ${ordinal(Number(nth))})`;
    return describePacketDecision(
      `${nth === undefined ? 'every ' : ''}${what} from ${from} to ${to}${which}`,
      decisionKind,
      value,
    );
  }
  const disk = /^(\w+) (\S+) (.+) #(\d+|\*) ([^#]+)$/.exec(decision);
  if (disk !== null) {
    const [, operation, node, file, nth, decisionKind = ''] = disk;
    const which =
      nth === '*'
        ? `every ${operation} of ${file} by ${node}`
        : `${node}'s ${operation} of ${file}, its ${ordinal(Number(nth))},`;
    return describeDiskDecision(which, decisionKind, value);
  }
  const random = /^random (\S+)\/(\d+) (.+) #(\d+|\*)$/.exec(decision);
  if (random !== null) {
    const [, node, , name, nth] = random;
    const which = nth === '*' ? `whenever it draws "${name}"` : `as its ${ordinal(Number(nth))} "${name}"`;
    return `${node} draws ${(Number(value) / 4294967296).toFixed(3)} ${which}`;
  }
  const [, host, choice] = /^kernel (\S+)\/\d+ (join|split) /.exec(decision) ?? [];
  if (choice === 'join') return `TCP on ${host} puts consecutive writes into one packet`;
  if (choice === 'split') return `a read on ${host} returns only a part of the bytes that have arrived`;
  // The messages that a burst does send are described like operations.
  const [, client, nth] = /^fault .* (\S+) sends (\d+)$/.exec(decision) ?? [];
  if (client !== undefined) return `message ${nth} of a burst from ${client}, which is never sent`;
  const clock = /^clock (\S+) (\w+)$/.exec(decision);
  if (clock !== null) {
    const [, node, decisionKind] = clock;
    return decisionKind === 'drift'
      ? `${node}'s clock drifts by ${value}ppm`
      : `${node}'s wall clock is off by ${value}us`;
  }
  return `${decision} = ${value}`;
}

function describePacketDecision(packet: string, decisionKind: string, value: number | string): string {
  switch (decisionKind) {
    case 'loss':
    // A grey link is slow and lossy.
    case 'grey loss':
      return `the network loses ${packet}`;
    case 'latency':
      return `${packet} takes ${formatDuration(Number(value))}`;
    case 'reorder':
      return `${packet} is held back for ${formatDuration(Number(value))}`;
    case 'straggle':
      return `a copy of ${packet} comes ${formatDuration(Number(value))} late`;
    case 'corrupt':
    case 'copy 2 corrupt':
      return `bits of ${packet} flip on the way`;
    case 'grey delay':
      return `a grey link delays ${packet} by ${formatDuration(Number(value))}`;
    default:
      return `the network duplicates ${packet}`;
  }
}

function describeDiskDecision(operation: string, decisionKind: string, value: number | string): string {
  switch (decisionKind) {
    case 'latency':
      return `${operation} takes ${formatDuration(Number(value))}`;
    case 'failure':
      return `${operation} fails`;
    case 'lie':
      return `${operation} writes nothing but reports success`;
    case 'misdirected':
      return `${operation} writes to the wrong place of the file`;
    case 'landed': // Whether the operation reached the disk.
      return `${operation} was in progress at a crash and never takes effect`;
    default:
      if (decisionKind.endsWith('torn'))
        return `${operation} is torn by the power loss: ${decisionKind.replace(' torn', '')}`;
      return `${operation} is undone by the power loss: ${decisionKind.replace(/ ?kept$/, '').replace(' *', 's, all') || 'all of it'}`;
  }
}

function ordinal(nth: number): string {
  const [tens, ones] = [nth % 100, nth % 10];
  if (tens >= 11 && tens <= 13) return `${nth}th`;
  return `${nth}${['th', 'st', 'nd', 'rd'][ones] ?? 'th'}`;
}
