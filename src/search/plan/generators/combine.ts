/**
 * Builds all tests for a system by combining the test generators. There are two kinds of faults: conditions, which last
 * for a while (a stalled link), and events, which happen at one instant (a crash). Each fault is tested at each
 * injection point, such as "when idle". Each event is also paired with each condition that hits the same message path
 * (pairwise testing: Kuhn et al. 2004).
 */
import { conditions } from './conditions.ts';
import {
  type Cause,
  type Context,
  type Injection,
  type InjectionPoint,
  isOfTabs,
  type PlanGenerator,
  type Traffic,
} from './define.ts';
import { events } from './events.ts';
import { inTraffic } from './injection-points.ts';
import { writeOverlap } from './overlaps.ts';
import type { Subject } from './subjects.ts';
import type { ProfiledSystem } from './system.ts';

export interface Test {
  /** Such as `crashes-when-idle/db2`, or `is-down/db+reconnects/client`. */
  readonly name: string;
  /**
   * The test's row in the report's result table: the name of the generator that made the test, or `pairs` for a test
   * with two faults.
   */
  readonly row: string;
  /** The test's target program, and its column in the result table. Undefined if it targets none or several. */
  readonly program: string | undefined;
  readonly generators: readonly PlanGenerator[];
  /** Whether the test repeats another test on a different instance of the same program. */
  readonly isRepeat: boolean;
  readonly hasOwnTraffic?: boolean | undefined;
  readonly isAtBasicStep?: boolean | undefined;
  write(context: Context): void;
}

export const pairsRow = 'pairs';

export const causes: readonly Cause[] = [...events, ...conditions];

function nameOf(...parts: readonly string[]): string {
  return parts.filter((part) => part !== '').join('/');
}

export function trafficTests(traffic: Traffic, system: ProfiledSystem): readonly Test[] {
  const { name: row } = traffic;
  const traits = { row, program: undefined, generators: [traffic], isRepeat: false };
  return traffic.variants(system).map(({ label, write }) => ({ name: nameOf(row, label), ...traits, write }));
}

export function injectionsOf(cause: Cause, system: ProfiledSystem): readonly Injection[] {
  const subjects = system.allows(...cause.classes) ? cause.subjects(system) : [];
  // A program whose instances are peers can be listed twice, as a server and as a client. Keep only the first.
  const distinct = subjects.filter((subject) => subject === subjects.find(({ label }) => label === subject.label));
  return distinct.map((subject) => ({ cause, subject }));
}

/** Returns a name such as `crashes-when-idle`. The default injection point, `in-traffic`, is left out of names. */
export function kindAt(cause: Cause, point: InjectionPoint): string {
  return point === inTraffic ? cause.name : `${cause.name}-${point.name}`;
}

export function testsAt(
  injections: readonly Injection[],
  point: InjectionPoint,
  system: ProfiledSystem,
): readonly Test[] {
  if (!system.allows(...point.classes)) return [];
  return injections.flatMap((injection) => {
    const { cause, subject } = injection;
    return point.variants(injection, system).map((variant) => ({
      name: nameOf(kindAt(cause, point), subject.label, variant.label),
      row: cause.name,
      program: subject.program,
      generators: [cause, point],
      isRepeat: subject.isRepeat,
      hasOwnTraffic: subject.hasOwnTraffic,
      isAtBasicStep: variant.isAtBasicStep,
      write(context: Context) {
        cause.prepare?.(context);
        variant.write(context);
        finish(context, injection);
      },
    }));
  });
}

function finish(context: Context, { cause, subject }: Injection): void {
  if (cause.isFinal) context.script.endRun();
  if (cause.expose === undefined) return;
  context.script.until('healed');
  cause.expose(context, subject);
}

/**
 * The maximum number of tests that pair the same two fault types. They differ only in the nodes that they hit, so more
 * of them would add little.
 */
const maxPairsOfKind = 6;

/**
 * Builds tests that overlap two faults: a lasting one (a condition) and a one-time one (an event, such as a crash), in
 * either order. The second fault begins while the first is active, and ends after it.
 */
export function pairsOf(
  firsts: readonly Injection[],
  seconds: readonly Injection[],
  system: ProfiledSystem,
): readonly Test[] {
  const all = named(firsts).flatMap((first, row) =>
    named(seconds).flatMap((second, column) => {
      if (!canMeet(first, second, system)) return [];
      // Rank the fault pairs. Pairs whose two faults hit the same target come first. Pairs that hit a further instance
      // of an already tested program (`isRepeat`) come last. The rest are ordered by `row + column`.
      const isSame = first.subject.label === second.subject.label;
      const repeats = [first, second].filter(({ subject }) => subject.isRepeat).length;
      const place = isSame ? row - firsts.length : row + column;
      const placeOfEvent = first.cause.role === 'event' ? row : column;
      return { first, second, place: place + repeats * (firsts.length + seconds.length), placeOfEvent };
    }),
  );
  // Break ties in favour of the pair whose one-time fault (such as a crash) hits the busier node, because the lasting
  // fault queues up work there. Busier nodes have a lower `placeOfEvent`.
  all.sort((one, other) => one.place - other.place || one.placeOfEvent - other.placeOfEvent);
  return all.slice(0, maxPairsOfKind).map(({ first, second }) => ({
    name: [first, second].map(({ cause, subject }) => nameOf(cause.name, subject.label)).join('+'),
    row: pairsRow,
    program: (first.cause.role === 'event' ? first : second).subject.program,
    generators: [first.cause, second.cause],
    isRepeat: false,
    write(context) {
      for (const { cause } of [first, second]) cause.prepare?.(context);
      writeOverlap(context, first, second);
      finish(context, first.cause.role === 'event' ? first : second);
    },
  }));
}

/**
 * Removes the faults that recognize the leader by its first disk write, because in a test with two faults the other
 * fault may block that write.
 */
function named(injections: readonly Injection[]): readonly Injection[] {
  const standsForInstance = ({ subject }: Injection) =>
    injections.some((other) => other.subject.isRepeat && other.subject.label === subject.nodes.join());
  return injections.filter((injection) => injection.subject.isRepeat || !standsForInstance(injection));
}

function canMeet(first: Injection, second: Injection, system: ProfiledSystem): boolean {
  // An action on a browser tab, such as a reload, can overlap any other fault, because a user can also act on a page
  // that is offline. But two such actions cannot overlap on the same page.
  const ofTabs = [first, second].filter(({ cause }) => isOfTabs(cause));
  if (ofTabs.length === 2) return first.subject.label !== second.subject.label;
  if (ofTabs.length === 1) return haveCommonPath(first.subject, second.subject, system);
  const isStopped = (name: string) => first.cause.stopsNodes === true && first.subject.nodes.includes(name);
  const { target, peer = target, nodes } = second.subject;
  const hasStoppedEnd = [target, peer].some((end) => [end].flat().every(isStopped));
  const overlapsStopped = second.cause.stopsNodes === true && nodes.some(isStopped);
  return !hasStoppedEnd && !overlapsStopped && haveCommonPath(first.subject, second.subject, system);
}

/** Whether both fault targets are on the path of a message, or else share a node or a direct link. */
function haveCommonPath(one: Subject, other: Subject, system: ProfiledSystem): boolean {
  const carriesMessages = (name: string) =>
    system.profile.messageSteps.some(({ program }) => program === system.node(name)?.program);
  const isOnPath = ({ nodes, hasClient }: Subject) => hasClient || nodes.some(carriesMessages);
  const touches = (name: string) => other.nodes.some((each) => each === name || system.areLinked(each, name));
  return (isOnPath(one) && isOnPath(other)) || one.nodes.some(touches);
}
