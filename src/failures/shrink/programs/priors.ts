/**
 * Guesses which elements a failure needs. A violation names one or two messages. The nearer in time an element is to
 * those, the more likely it matters. A bad guess costs runs, but never gives a wrong result.
 */
import type { MessageId } from '../../../contract/index.ts';
import { getOrCreate } from '../../../contract/maps.ts';
import type { RunResult } from '../../../run/index.ts';
import { isObservation, type TraceEntry } from '../../../simulator/index.ts';
import { isBurst, isBurstMessage, operationName, type ScheduleElement } from '../elements.ts';
import type { FailingCandidate, Trace } from '../trials.ts';
import type { Departures } from './departures.ts';
import type { Removable } from './next-removal.ts';

/** Elements that are removed together. */
export interface ElementGroup extends Removable {
  readonly elements: readonly ScheduleElement[];
}

/** The nth nearest element has the prior `nearest / n ** decay`. */
interface Ranking {
  readonly nearest: number;
  readonly decay: number;
  readonly weight: number;
}

/** Set by hand, with failures of `test/bugs`. A fault weighs more than a message, because it explains more. */
const rankings = {
  namedMessage: { nearest: 0.8, decay: 0, weight: 1 },
  /** Later messages use the connection. */
  connectingMessage: { nearest: 0.15, decay: 0.5, weight: 1 },
  earlierOperation: { nearest: 0.15, decay: 1.2, weight: 1 },
  laterOperation: { nearest: 0.08, decay: 1.5, weight: 1 },
  earlierFault: { nearest: 0.5, decay: 1.5, weight: 3 },
  fault: { nearest: 0.7, decay: 1, weight: 3 },
  /** One random choice of a category that is needed, such as one of all lost packets. */
  choice: { nearest: 0.3, decay: 1, weight: 1 },
  /** It comes after the violation, or the client never transmitted the message. */
  unused: { nearest: 0.01, decay: 1.5, weight: 1 },
} as const satisfies Record<string, Ranking>;

/** For all random choices of a category together. */
const ofCategory = { prior: 0.4, minWeight: 3, maxWeight: 12 } as const;

/** The category of the random choices that are no faults, such as latencies. */
export const timingCategory = 'timing';

export interface FailingRun {
  readonly failing: FailingCandidate;
  readonly trace: Trace;
  readonly departures: Departures;
  readonly elements: readonly ScheduleElement[];
}

/** Each fault and operation is a group. So is each category of random choices, unless `isSplit` accepts it. */
export function groupsOf(run: FailingRun, isSplit: (category: string) => boolean): readonly ElementGroup[] {
  const { elements } = run;
  const { rankingOf, distanceUs } = relationToViolation(run);
  const categories = new Map<string, ScheduleElement[]>();
  const ranked = new Map<Ranking, ScheduleElement[]>();
  for (const element of elements.filter((each) => !isBurst(each))) {
    const isChoice = element.kind !== 'operation' && element.fault === undefined;
    const category = element.kind === 'random' ? timingCategory : element.category;
    if (isChoice && !isSplit(category)) getOrCreate(categories, category, () => []).push(element);
    else getOrCreate(ranked, isChoice ? rankings.choice : rankingOf(element), () => []).push(element);
  }
  return [
    ...Array.from(categories, ([name, members]) => {
      const { prior, minWeight, maxWeight } = ofCategory;
      // A report lists each fault, but the timing only once.
      const weight = name === timingCategory ? minWeight : Math.min(maxWeight, Math.max(minWeight, members.length));
      return { name, elements: members, prior, weight };
    }),
    ...[...ranked].flatMap(([{ nearest, decay, weight }, members]) =>
      members
        .sort((one, other) => distanceUs(one) - distanceUs(other))
        .map((one, rank) => ({ name: one.name, elements: [one], weight, prior: nearest / (rank + 1) ** decay })),
    ),
  ];
}

function relationToViolation({ failing, trace, departures, elements }: FailingRun) {
  const { timesUs, result } = failing;
  const [violation] = result.violations;
  const messageIds = messageIdsOf(failing, trace);
  const departureOf = ({ name }: ScheduleElement) => departures.get(messageIds.get(name) ?? '');
  const timeUsOf = (element: ScheduleElement) => departureOf(element)?.atUs ?? timesUs.get(element.name) ?? 0;
  const isNamed = ({ name }: ScheduleElement) =>
    messageIds.has(name) && [violation?.messageId, violation?.related].includes(messageIds.get(name));
  const { workloadStartUs = 0 } = trace.execution.phases;
  const violationUs = (violation?.atUs ?? result.virtualUs) - workloadStartUs;
  const namedUs = elements.filter(isNamed).map(timeUsOf);
  const lastUs = violation === undefined ? lastProgressUs(result, trace) - workloadStartUs : violationUs;
  const focusUs = namedUs.length > 0 ? namedUs : [lastUs];
  const rankingOf = (element: ScheduleElement): Ranking => {
    if (isNamed(element)) return rankings.namedMessage;
    const departure = departureOf(element);
    const isUnsent = messageIds.has(element.name) && departure === undefined && departures.size > 0;
    const isNeverRequested = isBurstMessage(element) && !messageIds.has(element.name);
    if (isUnsent || isNeverRequested || timeUsOf(element) > violationUs) return rankings.unused;
    if (element.kind === 'fault')
      return timeUsOf(element) < Math.min(...focusUs) && namedUs.length > 0 ? rankings.earlierFault : rankings.fault;
    if (timeUsOf(element) > Math.max(...focusUs)) return rankings.laterOperation;
    return departure?.hasWaitedForConnection ? rankings.connectingMessage : rankings.earlierOperation;
  };
  const distanceUs = (element: ScheduleElement) => Math.min(...focusUs.map((us) => Math.abs(timeUsOf(element) - us)));
  return { rankingOf, distanceUs };
}

/** A stuck run names no message. Its cause lies near the last delivery to a stuck client, or else to any client. */
function lastProgressUs({ stuck }: RunResult, { entries, execution }: Trace): number {
  const { nodes } = execution.simulator;
  const stuckClients = nodes.flatMap((node) =>
    node?.spec.role === 'client' && stuck?.nodes.includes(node.name) ? node.id : [],
  );
  const isAffected = ({ node }: TraceEntry) => stuckClients.length === 0 || stuckClients.includes(node);
  return entries.findLast((entry) => isObservation(entry, 'delivered') && isAffected(entry))?.atUs ?? 0;
}

/** By the name of the element that sends the message. */
function messageIdsOf({ schedule }: FailingCandidate, { execution }: Trace): ReadonlyMap<string, MessageId> {
  const scheduled = (schedule.operations ?? []).map((timed) => [operationName(timed), timed] as const);
  return new Map(
    [...scheduled, ...execution.requests.ofBursts].flatMap(([name, { operation }]) =>
      operation.kind === 'broadcast' ? [[name, operation.message.id] as const] : [],
    ),
  );
}
