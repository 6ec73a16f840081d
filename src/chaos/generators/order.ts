/** Groups the tests of a system into kinds, and orders them by the table of `priorities.ts`. */
import { changes, hasChanges, withChanges } from './changes.ts';
import { causes, injectionsOf, kindAt, pairsOf, type Test, testsAt, trafficTests } from './combine.ts';
import { conditions } from './conditions.ts';
import { type Cause, isOfTabs } from './define.ts';
import { events } from './events.ts';
import { injectionPoints } from './injection-points.ts';
import { type Priority, priorities } from './priorities.ts';
import type { System } from './system.ts';
import { similarRooms, traffic } from './traffic.ts';

/** A further test of a kind comes so many places later for each restart that the one before it costs. */
const placesPerRestart = 2.5;

/** Among the smoke tests, the test for a further program or seed comes so many places later. */
const placesPerRound = 12;

/** Traffic without faults finds less than the first conditions and events. */
const firstRankOfTraffic = 8;

export interface Kind {
  /** The name of its tests without their subjects: `crashes-when-idle`, `is-down+reconnects`. */
  readonly name: string;
  /** The lower, the earlier. */
  readonly rank: number;
  readonly tests: readonly Test[];
}

/** All kinds that apply to the system. */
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

/** Leaves out the kinds that have no test left. */
export function keepTests(kinds: readonly Kind[], isKept: (test: Test) => boolean): readonly Kind[] {
  return kinds.map((kind) => ({ ...kind, tests: kind.tests.filter(isKept) })).filter(({ tests }) => tests.length > 0);
}

/** The generators of pages come first, if they apply. They are listed last, so that the others keep their places. */
function placeOf(cause: Cause): number {
  const list: readonly Cause[] = cause.role === 'event' ? events : conditions;
  return 2 + (isOfTabs(cause) ? list.filter(isOfTabs) : list).indexOf(cause);
}

/** A request may take a sender out of its room, and other rooms would need messages of their own. */
function takesChanges({ name }: Kind): boolean {
  const isOfRequest = causes.some((cause) => cause.isRequest && cause.name === name);
  return !isOfRequest && name !== similarRooms.name;
}

function kindWithChanges({ name, rank, tests }: Kind): Kind {
  return { name: `${name}+${changes.name}`, rank, tests: tests.map(withChanges) };
}

/** Whether the smoke tests have the kind for each program. */
export function isBasic({ name }: Kind): boolean {
  return priorities.some((row) => row.kind === name && isForEachProgram(row));
}

function isForEachProgram({ smoke }: Priority): boolean {
  return smoke === 'each-program' || smoke === 'basic-steps';
}

/** With pages, a message costs a hundred times as much. So the general rows add only basic kinds to the smoke tests, once. */
function prioritiesOf({ pages }: System): readonly Priority[] {
  if (pages.length === 0) return priorities.filter(({ needsPages }) => !needsPages);
  return priorities.map((row) => {
    if (row.needsPages) return row;
    return isForEachProgram(row) ? { ...row, seeds: 1 } : { kind: row.kind };
  });
}

/** The kinds that the rows name, in their order, each with its first row. */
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

/** Copies of the test that hits the most programs. Their names end with `#2`, `#3` and so on. */
function furtherSeedsOf(tests: readonly Test[], seeds: number): readonly Test[] {
  const widest = tests.find(({ program }) => program === undefined) ?? tests[0];
  if (widest === undefined) return [];
  return Array.from({ length: seeds - 1 }, (_, index) => ({ ...widest, name: `${widest.name}#${index + 2}` }));
}

/** `restartsOf` gives the cost of a test, as a number of restarts of all servers. */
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
