/**
 * Groups the tests that differ only in target or variant into kinds, and orders them by the table in `priorities.ts`.
 */
import { changes, hasChanges, withChanges } from './changes.ts';
import { causes, injectionsOf, kindAt, pairsOf, type Test, testsAt, trafficTests } from './combine.ts';
import { conditions } from './conditions.ts';
import { type Cause, isOfTabs } from './define.ts';
import { events } from './events.ts';
import { injectionPoints } from './injection-points.ts';
import { type Priority, priorities } from './priorities.ts';
import type { System } from './system.ts';
import { similarRooms, traffic } from './traffic.ts';

/**
 * Spreads out tests of the same kind: the next one moves back this many positions for each unit of the previous one's
 * cost. The unit is one restart of all servers.
 */
const placesPerRestart = 2.5;

/** In the smoke tests, the same test for the next program or the next seed comes this many positions later. */
const placesPerRound = 12;

/** Tests without faults find fewer bugs than the best fault tests, so their ranks start here. */
const firstRankOfTraffic = 8;

export interface Kind {
  /** The test name without target and variant: `crashes-when-idle`, `is-down+reconnects`. */
  readonly name: string;
  /** Kinds with a lower rank run earlier. */
  readonly rank: number;
  readonly tests: readonly Test[];
}

/** Returns all tests that apply to the system, grouped by kind. */
export function kindsOf(system: System): readonly Kind[] {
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
 * Returns a generator's rank. The browser tab generators are ranked among themselves, so they come early if they apply.
 * They are last in their list, so that they do not shift the ranks of the other generators.
 */
function placeOf(cause: Cause): number {
  const list: readonly Cause[] = cause.role === 'event' ? events : conditions;
  return 2 + (isOfTabs(cause) ? list.filter(isOfTabs) : list).indexOf(cause);
}

/**
 * Whether a test kind gets a variant with edits and deletions. Tests of requests do not, because a leave or a kick may
 * remove the sender from its room. Neither does the test of similar rooms, because each room would need its own earlier
 * messages.
 */
function takesChanges({ name }: Kind): boolean {
  const isOfRequest = causes.some((cause) => cause.isRequest && cause.name === name);
  return !isOfRequest && name !== similarRooms.name;
}

function kindWithChanges({ name, rank, tests }: Kind): Kind {
  return { name: `${name}+${changes.name}`, rank, tests: tests.map(withChanges) };
}

/** Whether the smoke tests run this test kind against every program. */
export function isBasic({ name }: Kind): boolean {
  return priorities.some((row) => row.kind === name && isForEachProgram(row));
}

function isForEachProgram({ smoke }: Priority): boolean {
  return smoke === 'each-program' || smoke === 'basic-steps';
}

/**
 * Returns the priority table for this system. With browser clients, a message costs a hundred times as much CPU time.
 * So of the general rows, only those that run against every program stay in the smoke tests, with a single seed.
 */
function prioritiesOf({ pages }: System): readonly Priority[] {
  if (pages.length === 0) return priorities.filter(({ needsPages }) => !needsPages);
  return priorities.map((row) => {
    if (row.needsPages) return row;
    return isForEachProgram(row) ? { ...row, seeds: 1 } : { kind: row.kind };
  });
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

export function smokeTestsOf(kinds: readonly Kind[], system: System): readonly Test[] {
  const rows = prioritiesOf(system).filter(({ smoke }) => smoke !== undefined);
  const hitsClients = ({ program }: Test) =>
    system.profile.nodes.some((node) => node.isClient && node.program === program);
  const placed = [...listedIn(rows, kinds)].flatMap(([kind, { smoke, of, seeds = 1 }], place) => {
    const tests = of === 'clients' ? kind.tests.filter(hitsClients) : kind.tests;
    const gap = smoke === 'each-program' ? placesPerRound : 1;
    return [
      ...spread(firstOf(tests, smoke), place, () => gap),
      ...spread(furtherSeedsOf(tests, seeds), place + placesPerRound, () => placesPerRound),
    ];
  });
  return byPlace(placed);
}

function firstOf(tests: readonly Test[], smoke: Priority['smoke']): readonly Test[] {
  if (typeof smoke === 'number') return tests.slice(0, smoke);
  const ofFirstInstances = tests.filter(({ isRepeat }) => !isRepeat);
  if (smoke === 'all') return ofFirstInstances;
  if (smoke === 'basic-steps') return ofFirstInstances.filter(({ isAtBasicStep }) => isAtBasicStep);
  return ofFirstInstances.filter((each) => each === ofFirstInstances.find(({ program }) => program === each.program));
}

/** Repeats the test that hits the most programs, to run it with other timing. The names end in `#2`, `#3` and so on. */
function furtherSeedsOf(tests: readonly Test[], seeds: number): readonly Test[] {
  const widest = tests.find(({ program }) => program === undefined) ?? tests[0];
  if (widest === undefined) return [];
  return Array.from({ length: seeds - 1 }, (_, index) => ({ ...widest, name: `${widest.name}#${index + 2}` }));
}

/**
 * Orders the tests that follow the smoke tests. `restartsOf` gives a test's cost, measured in restarts of all servers.
 */
export function restOf(
  kinds: readonly Kind[],
  system: System,
  isTaken: (test: Test) => boolean,
  restartsOf: (test: Test) => number,
): readonly Test[] {
  const rows = prioritiesOf(system).filter(({ smoke }) => smoke === undefined);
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
