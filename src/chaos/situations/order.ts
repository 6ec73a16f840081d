/** Groups the situations of a system into kinds, and orders them by the table of `priorities.ts`. */
import { changes, hasChanges, withChanges } from './changes.ts';
import { causes, kindAt, pairsOf, type Situation, situationsAt, strikesOf, trafficSituations } from './combine.ts';
import { conditions } from './conditions.ts';
import { type Cause, isOfTabs } from './define.ts';
import { events } from './events.ts';
import { moments } from './moments.ts';
import { type Priority, priorities } from './priorities.ts';
import type { System } from './system.ts';
import { similarRooms, traffic } from './traffic.ts';

/** A further situation of a kind comes so many places later for each restart that the one before it costs. */
const placesPerRestart = 2.5;

/** In the core, the situation for a further program or seed comes so many places later. */
const placesPerRound = 12;

/** Traffic without faults finds less than the first conditions and events. */
const firstRankOfTraffic = 8;

export interface Kind {
  /** The name of its situations without their subjects: `crashes-when-idle`, `is-down+reconnects`. */
  readonly name: string;
  /** The lower, the earlier. */
  readonly rank: number;
  readonly situations: readonly Situation[];
}

/** All kinds that apply to the system. */
export function kindsOf(system: System): readonly Kind[] {
  const strikes = new Map(causes.map((cause) => [cause, strikesOf(cause, system)]));
  const plain = traffic.map((record, place): Kind => {
    const situations = trafficSituations(record, system);
    return { name: record.name, rank: firstRankOfTraffic + place, situations };
  });
  const steps = causes.flatMap((cause) =>
    moments.map((moment, place): Kind => {
      const situations = situationsAt(strikes.get(cause) ?? [], moment, system);
      const rank = placeOf(cause) * (1 + place);
      return { name: kindAt(cause, moment), rank, situations };
    }),
  );
  const orders = conditions.flatMap((condition) =>
    events.flatMap((event) => [[condition, event] as const, [event, condition] as const]),
  );
  const pairs = orders.map(([first, second]): Kind => {
    const situations = pairsOf(strikes.get(first) ?? [], strikes.get(second) ?? [], system);
    const rank = placeOf(first) * placeOf(second);
    return { name: `${first.name}+${second.name}`, rank, situations };
  });
  const changing = hasChanges(system) ? [...plain, ...steps].filter(takesChanges).map(kindWithChanges) : [];
  return [...plain, ...steps, ...pairs, ...changing].filter(({ situations }) => situations.length > 0);
}

/** Leaves out the kinds that have no situation left. */
export function keepSituations(kinds: readonly Kind[], isKept: (situation: Situation) => boolean): readonly Kind[] {
  return kinds
    .map((kind) => ({ ...kind, situations: kind.situations.filter(isKept) }))
    .filter(({ situations }) => situations.length > 0);
}

/** The records of pages come first, if they apply. They are listed last, so that the others keep their places. */
function placeOf(cause: Cause): number {
  const list: readonly Cause[] = cause.role === 'event' ? events : conditions;
  return 2 + (isOfTabs(cause) ? list.filter(isOfTabs) : list).indexOf(cause);
}

/** A request may take a sender out of its room, and other rooms would need messages of their own. */
function takesChanges({ name }: Kind): boolean {
  const isOfRequest = causes.some((cause) => cause.isRequest && cause.name === name);
  return !isOfRequest && name !== similarRooms.name;
}

function kindWithChanges({ name, rank, situations }: Kind): Kind {
  return { name: `${name}+${changes.name}`, rank, situations: situations.map(withChanges) };
}

/** Whether the core has the kind for each program. */
export function isBasic({ name }: Kind): boolean {
  return priorities.some((row) => row.kind === name && isForEachProgram(row));
}

function isForEachProgram({ core }: Priority): boolean {
  return core === 'each-program' || core === 'basic-steps';
}

/** With pages, a message costs a hundred times as much. So the general rows add only basic kinds to the core, once. */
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

export function coreOf(kinds: readonly Kind[], system: System): readonly Situation[] {
  const rows = prioritiesOf(system).filter(({ core }) => core !== undefined);
  const hitsClients = ({ program }: Situation) =>
    system.profile.nodes.some((node) => node.isClient && node.program === program);
  const placed = [...listedIn(rows, kinds)].flatMap(([kind, { core, of, seeds = 1 }], place) => {
    const situations = of === 'clients' ? kind.situations.filter(hitsClients) : kind.situations;
    const gap = core === 'each-program' ? placesPerRound : 1;
    return [
      ...spread(firstOf(situations, core), place, () => gap),
      ...spread(furtherSeedsOf(situations, seeds), place + placesPerRound, () => placesPerRound),
    ];
  });
  return byPlace(placed);
}

function firstOf(situations: readonly Situation[], core: Priority['core']): readonly Situation[] {
  if (typeof core === 'number') return situations.slice(0, core);
  const ofFirstCopies = situations.filter(({ isRepeat }) => !isRepeat);
  if (core === 'all') return ofFirstCopies;
  if (core === 'basic-steps') return ofFirstCopies.filter(({ isAtBasicStep }) => isAtBasicStep);
  return ofFirstCopies.filter((each) => each === ofFirstCopies.find(({ program }) => program === each.program));
}

/** Copies of the situation that hits the most programs. Their names end with `#2`, `#3` and so on. */
function furtherSeedsOf(situations: readonly Situation[], seeds: number): readonly Situation[] {
  const widest = situations.find(({ program }) => program === undefined) ?? situations[0];
  if (widest === undefined) return [];
  return Array.from({ length: seeds - 1 }, (_, index) => ({ ...widest, name: `${widest.name}#${index + 2}` }));
}

/** `restartsOf` gives the cost of a situation, as a number of restarts of all servers. */
export function restOf(
  kinds: readonly Kind[],
  system: System,
  isTaken: (situation: Situation) => boolean,
  restartsOf: (situation: Situation) => number,
): readonly Situation[] {
  const rows = prioritiesOf(system).filter(({ core }) => core === undefined);
  const listed = listedIn(rows, kinds);
  const others = kinds.filter((kind) => !listed.has(kind)).sort((one, other) => one.rank - other.rank);
  const placed = [...listed.keys(), ...others].flatMap(({ situations }, place) => {
    const open = situations.filter((situation) => !isTaken(situation));
    open.sort((one, other) => Number(one.isRepeat) - Number(other.isRepeat));
    return spread(open, place, (situation) => placesPerRestart * Math.max(1, restartsOf(situation)));
  });
  return byPlace(placed);
}

interface Placed {
  readonly situation: Situation;
  readonly place: number;
}

function spread(
  situations: readonly Situation[],
  firstPlace: number,
  gapAfter: (situation: Situation) => number,
): readonly Placed[] {
  let next = firstPlace;
  return situations.map((situation) => {
    const place = next;
    next += gapAfter(situation);
    return { situation, place };
  });
}

function byPlace(placed: readonly Placed[]): readonly Situation[] {
  return placed.toSorted((one, other) => one.place - other.place).map(({ situation }) => situation);
}
