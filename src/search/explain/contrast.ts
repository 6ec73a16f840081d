/**
 * Compares a failing run with the most similar run that holds (violates no guarantee), and lists the events that only
 * one of them has. A run's *schedule* records its faults, operations and random values: its *elements*. Each candidate
 * omits one element, and the candidate that diverges last is used.
 */

import type { FailureViolation } from '../../failures/failure.ts';
import { describeElements } from '../../failures/shrink/describe-elements.ts';
import { elementsOf, type ScheduleElement, withoutElements } from '../../failures/shrink/elements.ts';
import { eventListOf } from '../../run/event-list.ts';
import { execute, type RunOptions } from '../../run/execution.ts';
import { runWithDetails, signatureOf, type TimelineStep, type Verdict } from '../../run/index.ts';
import { type Execute, firstDivergence } from '../../run/self-check.ts';
import { type PreparedScenario, runOptionsOf } from '../../scenario/loader/prepare.ts';
import type { Schedule } from '../../simulator/random/index.ts';

/** Events of the two runs at the same time. A `TimelineStep` is one event, as a line of text. */
export interface ContrastRow {
  readonly atUs: number;
  readonly failing: TimelineStep | undefined;
  readonly holding: TimelineStep | undefined;
}

export interface Contrast {
  /** A description of the element that the second run lacks. */
  readonly element: string;
  readonly kind: ScheduleElement['kind'];
  /** The verdict of the run without the element: `held`, or `vacuous` if too little happened to prove anything. */
  readonly verdict: Verdict;
  /** The first event that differs. */
  readonly event: number;
  /** Up to the violation. A long list lacks its middle, except for the events of the timeline. */
  readonly rows: readonly ContrastRow[];
  /** The rows omitted from the middle: `count` rows after the first `after`. */
  readonly omitted: { readonly after: number; readonly count: number } | undefined;
  /** Number of events that both runs have, which are not listed. */
  readonly sameEvents: number;
  /** Number of rows about other messages, which are not listed either. */
  readonly unrelated: number;
}

/** Only this many elements are tried: the last ones that `elementsOf` lists. */
const maxTried = 60;

/** The most rows at the beginning and at the end of the list. */
const maxRows = { first: 14, last: 10 };

/**
 * Undefined if the run fails whichever single element is removed. The events of the failure's `timeline` are listed
 * from the divergence on, even if both runs have them or they are about another message.
 */
export function contrastOf(
  prepared: PreparedScenario,
  schedule: Schedule,
  violation: Pick<FailureViolation, 'event' | 'atUs' | 'messageId' | 'room' | 'position'>,
  timeline: readonly TimelineStep[] = [],
): Contrast | undefined {
  const optionsFor = (tried: Schedule): RunOptions => ({
    ...runOptionsOf(prepared, tried),
    keepGoing: false,
  });
  const failing = optionsFor(schedule);
  let nearest:
    | (Omit<Contrast, 'rows' | 'omitted' | 'sameEvents' | 'unrelated' | 'element'> & {
        of: ScheduleElement;
        holding: RunOptions;
      })
    | undefined;
  for (const element of elementsOf(schedule).slice(-maxTried)) {
    const holding = optionsFor(withoutElements(schedule, new Set([element.name])));
    const { result } = runWithDetails(holding, {});
    const hasFailed = signatureOf(result) !== undefined;
    if (hasFailed) continue;
    const event = firstDivergence(executionOf(failing), executionOf(holding))?.event;
    if (event === undefined || event <= (nearest?.event ?? 0)) continue;
    nearest = { of: element, kind: element.kind, verdict: result.verdict, event, holding };
  }
  if (nearest === undefined) return undefined;
  const { of, holding, ...found } = nearest;
  const { atUs, event: violationEvent } = violation;
  // `follow` keeps only the steps about one message, given by id or as `room#sequenceNumber`.
  const stepsOf = (options: RunOptions, violating?: number, follow?: string) =>
    eventListOf(options, violating, { until: { atUs }, follow }).steps.filter(({ event }) => event >= found.event);
  const keysOf = (follow: string) =>
    [...stepsOf(failing, violationEvent, follow), ...stepsOf(holding, undefined, follow)].map(keyOf);
  const timelineKeys = new Set(timeline.map((step) => keyOf({ ...step, text: step.detail ?? step.text })));
  const { rows, alike: sameEvents } = sideBySide(stepsOf(failing, violationEvent), stepsOf(holding), timelineKeys);
  const isShort = rows.length <= maxRows.first + maxRows.last;
  const relatedKeys = isShort ? [] : messageAndPosition(violation).map((follow) => keysOf(follow));
  const related = relatedKeys.length === 0 ? rows : rowsAbout(rows, new Set([...relatedKeys.flat(), ...timelineKeys]));
  const shownRows = related.filter(
    ({ failing: step }, nth) =>
      nth < maxRows.first ||
      nth >= related.length - maxRows.last ||
      (step !== undefined && timelineKeys.has(keyOf(step))),
  );
  const count = related.length - shownRows.length;
  return {
    ...found,
    element: describeElements({ prepared, schedule })(of),
    rows: shownRows,
    omitted: count > 0 ? { after: maxRows.first, count } : undefined,
    sameEvents,
    unrelated: rows.length - related.length,
  };
}

/** The message of a violation, and its room with the sequence number in it: `general#4`. */
function messageAndPosition({ messageId, room, position }: Partial<FailureViolation>): readonly string[] {
  return [
    ...(messageId === undefined ? [] : [messageId]),
    ...(room === undefined || position === undefined ? [] : [`${room}#${position}`]),
  ];
}

/** Keeps faults, violations and the rows whose keys are in `about`, and as many others as fit. */
function rowsAbout(rows: readonly ContrastRow[], about: ReadonlySet<string>): readonly ContrastRow[] {
  const isRelated = (step: TimelineStep | undefined) =>
    step !== undefined && (step.mark === 'fault' || step.mark === 'violation' || about.has(keyOf(step)));
  const isAbout = ({ failing, holding }: ContrastRow) => isRelated(failing) || isRelated(holding);
  let freeRows = maxRows.first + maxRows.last - rows.filter(isAbout).length;
  return rows.filter((row) => isAbout(row) || freeRows-- > 0);
}

function executionOf(options: RunOptions): Execute {
  return (wanted) => execute(options, wanted);
}

/**
 * Merges two event lists by time. Leaves out events that both have at the same time, except violations and `keptKeys`.
 */
export function sideBySide(
  failing: readonly TimelineStep[],
  holding: readonly TimelineStep[],
  keptKeys: ReadonlySet<string> = new Set(),
): { readonly rows: readonly ContrastRow[]; readonly alike: number } {
  const always = new Set([...keptKeys, ...failing.filter(({ mark }) => mark === 'violation').map(keyOf)]);
  const [left, right] = [stepsMissingIn(holding, failing, always), stepsMissingIn(failing, holding, always)];
  const rows: ContrastRow[] = [];
  let [one, other] = [0, 0];
  for (;;) {
    const [first, second] = [left[one], right[other]];
    const atUs = Math.min(first?.atUs ?? Number.POSITIVE_INFINITY, second?.atUs ?? Number.POSITIVE_INFINITY);
    if (atUs === Number.POSITIVE_INFINITY) return { rows, alike: failing.length - left.length };
    const row = {
      atUs,
      failing: first?.atUs === atUs ? first : undefined,
      holding: second?.atUs === atUs ? second : undefined,
    };
    if (row.failing !== undefined) one++;
    if (row.holding !== undefined) other++;
    rows.push(row);
  }
}

/** The steps that the other run does not have at the same time, and those in `always`. */
function stepsMissingIn(
  other: readonly TimelineStep[],
  steps: readonly TimelineStep[],
  always: ReadonlySet<string>,
): readonly TimelineStep[] {
  const counts = new Map<string, number>();
  for (const step of other) counts.set(keyOf(step), (counts.get(keyOf(step)) ?? 0) + 1);
  return steps.filter((step) => {
    const left = counts.get(keyOf(step)) ?? 0;
    if (left > 0) counts.set(keyOf(step), left - 1);
    return left === 0 || always.has(keyOf(step));
  });
}

function keyOf({ atUs, text }: TimelineStep): string {
  return `${atUs} ${text}`;
}
