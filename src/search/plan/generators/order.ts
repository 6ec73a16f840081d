/**
 * Groups tests into kinds, and orders the kinds by the table in `priorities.ts`. The tests of one kind, such as
 * `crashes-when-idle`, differ only in their target or variant.
 */
import { changes, hasChanges, withChanges } from './changes.ts';
import { causes, injectionsOf, kindAt, pairsOf, type Test, testsAt, trafficTests } from './combine.ts';
import { conditions } from './conditions.ts';
import { type Cause, isOfTabs } from './define.ts';
import { events } from './events.ts';
import { injectionPoints } from './injection-points.ts';
import { type Priority, priorities, smokeRounds } from './priorities.ts';
import { races } from './races.ts';
import type { ProfiledSystem } from './system.ts';
import { similarRooms, traffic } from './traffic.ts';

/**
 * Keeps expensive tests of the same kind apart in the test plan. If a test costs as much CPU time as N restarts of all
 * servers, the next test of its kind comes N times this many positions later.
 */
const placesPerRestart = 2.5;

/**
 * The best rank that a test without faults can have; lower ranks run earlier. Such tests find fewer bugs than the best
 * fault tests.
 */
const firstRankOfTraffic = 8;

export interface Kind {
  /** The test name without target and variant: `crashes-when-idle`, `is-down+reconnects`. */
  readonly name: string;
  /** Kinds with a lower rank run earlier. */
  readonly rank: number;
  readonly tests: readonly Test[];
}

/** Returns all tests that apply to the system, grouped by kind. */
export function kindsOf(system: ProfiledSystem): readonly Kind[] {
  const injections = new Map(causes.map((cause) => [cause, injectionsOf(cause, system)]));
  const plain = traffic.map((generator, place): Kind => {
    const tests = trafficTests(generator, system);
    return { name: generator.name, rank: firstRankOfTraffic + place, tests };
  });
  const steps = causes.flatMap((cause) =>
    injectionPoints.map((point, place): Kind => {
      const tests = testsAt(injections.get(cause) ?? [], point, system);
      const rank = placeOf(cause) * (1 + place);
      return { name: kindAt(cause, point), rank, tests };
    }),
  );
  const orders = conditions.flatMap((condition) =>
    events.flatMap((event) => [[condition, event] as const, [event, condition] as const]),
  );
  const pairs = orders.map(([first, second]): Kind => {
    const tests = pairsOf(injections.get(first) ?? [], injections.get(second) ?? [], system);
    const rank = placeOf(first) * placeOf(second);
    return { name: `${first.name}+${second.name}`, rank, tests };
  });
  const changing = hasChanges(system) ? [...plain, ...steps].filter(takesChanges).map(kindWithChanges) : [];
  return [...plain, ...steps, ...pairs, ...changing].filter(({ tests }) => tests.length > 0);
}

/** Filters the tests of each kind, and drops the kinds that have no test left. */
export function keepTests(kinds: readonly Kind[], isKept: (test: Test) => boolean): readonly Kind[] {
  return kinds.map((kind) => ({ ...kind, tests: kind.tests.filter(isKept) })).filter(({ tests }) => tests.length > 0);
}

/**
 * Returns the rank of a fault generator, which follows from its position in `events` or `conditions`. Lower ranks run
 * earlier. Browser tab faults are listed last, so that they do not shift the other ranks. Their position is counted
 * only among tab faults, so that they still run early.
 */
function placeOf(cause: Cause): number {
  const list: readonly Cause[] = cause.role === 'event' ? events : conditions;
  return 2 + (isOfTabs(cause) ? list.filter(isOfTabs) : list).indexOf(cause);
}

/**
 * Whether a kind with at most one fault gets a variant in which messages are edited and deleted. Three groups do not:
 * - tests of requests such as a leave or a kick, because those may remove the sender from its room, and of handlers
 *   that throw, because only a list shows a change;
 * - the races, which have their own edits;
 * - the test with similar room names, because each room would need its own messages to edit.
 */
function takesChanges({ name }: Kind): boolean {
  const isOfRequest = causes.some((cause) => cause.isRequest && cause.name === name);
  return !isOfRequest && name !== similarRooms.name && races.every((race) => race.name !== name);
}

function kindWithChanges({ name, rank, tests }: Kind): Kind {
  return { name: `${name}+${changes.name}`, rank, tests: tests.map(withChanges) };
}

export function hasSmokeTests({ name }: Kind): boolean {
  return priorities.some((row) => row.kind === name && row.smoke !== undefined);
}

/** Whether the smoke tests run this test kind against every program. */
export function isBasic({ name }: Kind): boolean {
  return priorities.some((row) => row.kind === name && isForEachProgram(row));
}

function isForEachProgram({ smoke }: Priority): boolean {
  return smoke === 'each-program' || smoke === 'basic-steps';
}

/**
 * Adapts rows to the system. With browser clients, a message costs a hundred times as much CPU time, so there are fewer
 * smoke tests. The browser-specific rows (`needsPages`) are kept. Any other row gives smoke tests only if it runs against
 * every program.
 */
function rowsFor({ pages }: ProfiledSystem, rows: readonly Priority[]): readonly Priority[] {
  if (pages.length === 0) return rows.filter(({ needsPages }) => !needsPages);
  return rows.map((row) => (row.needsPages || isForEachProgram(row) ? row : { kind: row.kind }));
}

/** Maps each test kind that `rows` lists to its first row, in the order of the rows. */
function listedIn(rows: readonly Priority[], kinds: readonly Kind[]): ReadonlyMap<Kind, Priority> {
  const listed = new Map<Kind, Priority>();
  for (const row of rows) {
    const kind = kinds.find(({ name }) => name === row.kind);
    if (kind !== undefined && !listed.has(kind)) listed.set(kind, row);
  }
  return listed;
}

/** Returns the smoke tests of each round. */
export function smokeTestsOf(kinds: readonly Kind[], system: ProfiledSystem): readonly (readonly Test[])[] {
  const rounds = smokeRounds.map((rows) => rowsFor(system, rows).filter(({ smoke }) => smoke !== undefined));
  const listed = [...listedIn(rounds.flat(), kinds)];
  return rounds.map((rows) =>
    listed.flatMap(([kind, row]) => (rows.includes(row) ? selectedBy(row, kind, system) : [])),
  );
}

function selectedBy(
  { smoke, needsDisk, hitsDistinctInstances }: Priority,
  kind: Kind,
  system: ProfiledSystem,
): readonly Test[] {
  const hitsDisk = (test: Test) => system.profile.nodes.some((node) => node.usesDisk && node.program === test.program);
  const tests = needsDisk ? kind.tests.filter(hitsDisk) : kind.tests;
  const distinct = hitsDistinctInstances ? tests.filter(({ hasOwnTraffic }) => hasOwnTraffic) : [];
  return [...new Set([...firstOf(tests, smoke), ...distinct])];
}

function firstOf(tests: readonly Test[], smoke: Priority['smoke']): readonly Test[] {
  if (typeof smoke === 'number') return tests.slice(0, smoke);
  const ofFirstInstances = tests.filter(({ isRepeat }) => !isRepeat);
  if (smoke === 'all') return ofFirstInstances;
  if (smoke === 'all-at-once') {
    const ofGroups = tests.filter(({ program }) => program === undefined);
    return [...ofGroups, ...tests].slice(0, 1);
  }
  if (smoke === 'basic-steps') return ofFirstInstances.filter(({ isAtBasicStep }) => isAtBasicStep);
  return ofFirstInstances.filter((each) => each === ofFirstInstances.find(({ program }) => program === each.program));
}

/**
 * Orders the tests that follow the smoke tests. `restartsOf` gives a test's cost, measured in restarts of all servers.
 */
export function restOf(
  kinds: readonly Kind[],
  system: ProfiledSystem,
  isTaken: (test: Test) => boolean,
  restartsOf: (test: Test) => number,
): readonly Test[] {
  const rows = rowsFor(system, priorities).filter(({ smoke }) => smoke === undefined);
  const listed = listedIn(rows, kinds);
  const others = kinds.filter((kind) => !listed.has(kind)).sort((one, other) => one.rank - other.rank);
  const placed = [...listed.keys(), ...others].flatMap(({ tests }, place) => {
    const open = tests.filter((test) => !isTaken(test));
    open.sort((one, other) => Number(one.isRepeat) - Number(other.isRepeat));
    return spread(open, place, (test) => placesPerRestart * Math.max(1, restartsOf(test)));
  });
  return byPlace(placed);
}

interface Placed {
  readonly test: Test;
  readonly place: number;
}

function spread(tests: readonly Test[], firstPlace: number, gapAfter: (test: Test) => number): readonly Placed[] {
  let next = firstPlace;
  return tests.map((test) => {
    const place = next;
    next += gapAfter(test);
    return { test, place };
  });
}

function byPlace(placed: readonly Placed[]): readonly Test[] {
  return placed.toSorted((one, other) => one.place - other.place).map(({ test }) => test);
}
