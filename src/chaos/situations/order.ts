/**
 * The order of the plan. The lists of this file are chosen by hand, and checked with `npm run bugs`. A search does not
 * learn. A kind that no list names follows by the places of its records.
 */
import { changes, hasChanges, withChanges } from './changes.ts';
import { causes, kindAt, pairsOf, type Situation, situationsAt, strikesOf, trafficSituations } from './combine.ts';
import { conditions } from './conditions.ts';
import { type Cause, isOfTabs } from './define.ts';
import { crashes, events } from './events.ts';
import { inACrowd } from './loads.ts';
import { inAFanOut, inTraffic, moments, whenIdle } from './moments.ts';
import type { System } from './system.ts';
import { similarRooms, traffic } from './traffic.ts';

/** The core begins with these kinds. It also has all other traffic, conditions and events, once for each program. */
const firstOfCore = [
  'all-send-at-once',
  'all-send-at-once+changes',
  'is-away+changes',
  'kicks',
  'hard-texts',
  'loses-power',
  'restarts+changes',
  'reconnects-before-a-burst+changes',
  'loses-power+changes',
  'reconnects-again-and-again',
  'link-is-cut',
  'is-down',
  'crashes',
  'restarts',
  'crashes-in-a-fan-out',
  'steady-traffic',
  'is-away-with-a-backlog',
  'is-deployed',
  'is-split-off',
  'loses-power-on-posix-twice',
  'stops-reading-with-megabytes',
  'connection-is-reset',
  'pipelined-sends',
  'gaps-around-a-timer',
  'reconnects-twice',
  'is-down-when-idle',
  'reconnects-before-a-burst',
  'reconnects-after-a-silence',
  'loses-power-twice',
  'sync-fails',
  'is-away+crashes',
  'is-down+is-deployed',
  'holds-a-message+restarts',
  'steady-traffic+changes',
  'reconnects+changes',
  'crashes+changes',
  'large-messages+changes',
  'is-away-with-a-backlog+changes',
  'restarts-before-a-burst+changes',
  'has-slow-links+changes',
  'is-away+kicks',
  'reconnects-in-a-crowd',
  'crashes-in-a-crowd',
];

/**
 * With pages, a message costs a hundred times as much, and the mistakes lie in the client. So this shorter list takes
 * the place of `firstOfCore`. In each pair, a message is pending when the user acts.
 */
const firstOfCoreWithPages = [
  'reloads',
  'link-fails-one-way+reloads',
  'opens-a-second-tab',
  'is-away+changes',
  'tab-is-hidden',
  'restarts-its-browser+changes',
  'link-fails-one-way',
  'is-away+opens-a-second-tab',
  'has-slow-links+reloads',
  'is-down+restarts-its-browser',
  'hard-texts',
  'all-send-at-once',
  'is-away-with-a-backlog',
  'is-away+reloads',
  'opens-a-second-tab+changes',
  'tab-is-hidden+crashes',
];

/** These kinds run again with other seeds, and each once right after a fresh boot. */
export const strongest = ['crashes-when-idle', 'loses-power', 'connection-is-reset'];

/** The steps and pairs begin with these kinds. */
const firstOfRest = [
  'reconnects-in-a-reconnect',
  'loses-power-at-each-step',
  'is-away-with-a-thousand-messages',
  'reconnects+is-down',
  'loses-power-on-posix-again-and-again',
  'is-away-for-very-long',
  'clock-steps-back+is-away',
  'is-away+clock-jumps-ahead',
  'crashes-with-megabytes',
  'huge-messages',
  'stops-reading-with-many-megabytes',
  'crashes-at-each-step',
  'crashes-in-a-fan-out',
  'connection-is-reset-at-each-step',
  'outlives-each-timer',
  'reconnects-at-each-step',
  'restarts+is-paused',
  'disk-stalls+sync-fails',
  'is-upgraded-when-idle',
  'crashes-during-a-command',
  'link-stalls-in-a-reconnect',
  'reconnects-with-many-writers',
  'is-split-off-with-many-writers',
  'is-split-off+runs-commands',
  'loses-power-when-idle',
  'is-deployed-when-idle',
  'is-down-with-a-backlog',
  'is-away+is-deployed',
  'reconnects+has-slow-links',
  'stops-reading-in-a-crowd',
  'has-small-settings+loses-power',
  'loses-power-in-a-failover',
  'loses-power-in-the-first-boot',
  'loses-power-during-a-command',
];

/** With pages, these come first, and then the kinds that other systems have in their core. */
const firstOfRestWithPages = [
  'reloads-at-each-step',
  'reloads+changes',
  'tab-is-hidden+changes',
  'reloads-twice',
  'link-stalls+opens-a-second-tab',
  'link-fails-one-way+restarts-its-browser',
  'restarts-its-browser-with-a-backlog',
  'reloads-before-a-burst',
  'tab-is-hidden-with-a-backlog',
  'reconnects-in-a-reconnect',
  'tab-is-hidden-for-very-long',
];

/** A further situation of a kind comes so many places later for each restart that the one before it costs. */
const placesPerRestart = 2.5;

/** In the core, the situation for a further program comes so many places later. */
const placesPerProgram = 12;

/** Traffic without faults finds less than the first conditions and events. */
const firstRankOfTraffic = 8;

export interface Kind {
  /** The name of its situations without their subjects: `crashes-when-idle`, `is-down+reconnects`. */
  readonly name: string;
  readonly stage: 'steps' | 'pairs';
  /** The core has it, whatever the lists say. */
  readonly isBasic: boolean;
  /** The lower, the earlier. */
  readonly rank: number;
  readonly situations: readonly Situation[];
}

/** All kinds that apply to the system. */
export function kindsOf(system: System): readonly Kind[] {
  const strikes = new Map(causes.map((cause) => [cause, strikesOf(cause, system)]));
  const plain = traffic.map((record, place): Kind => {
    const situations = trafficSituations(record, system);
    return {
      name: record.name,
      stage: 'steps',
      isBasic: !record.isExtreme,
      rank: firstRankOfTraffic + place,
      situations,
    };
  });
  const steps = causes.flatMap((cause) =>
    moments.map((moment, place): Kind => {
      const situations = situationsAt(strikes.get(cause) ?? [], moment, system);
      const rank = placeOf(cause) * (1 + place);
      // The crash of any server may disconnect all users, and they must return. It may also cut a fan-out.
      const isBasicCrash = cause === crashes && (moment === inACrowd || moment === inAFanOut);
      return {
        name: kindAt(cause, moment),
        stage: 'steps',
        isBasic: isBasicCrash || moment === (cause.needsIdleness ? whenIdle : inTraffic),
        rank,
        situations,
      };
    }),
  );
  const orders = conditions.flatMap((condition) =>
    events.flatMap((event) => [[condition, event] as const, [event, condition] as const]),
  );
  const pairs = orders.map(([first, second]): Kind => {
    const situations = pairsOf(strikes.get(first) ?? [], strikes.get(second) ?? [], system);
    const rank = placeOf(first) * placeOf(second);
    return { name: `${first.name}+${second.name}`, stage: 'pairs', isBasic: false, rank, situations };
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
  const list = cause.role === 'event' ? events : conditions;
  return 2 + (isOfTabs(cause) ? list.filter(isOfTabs) : list).indexOf(cause);
}

/** A request may take a sender out of its room, and other rooms would need messages of their own. */
function takesChanges({ name }: Kind): boolean {
  const isOfRequest = causes.some((cause) => cause.isRequest && cause.name === name);
  return !isOfRequest && name !== similarRooms.name;
}

function kindWithChanges({ name, stage, rank, situations }: Kind): Kind {
  return { name: `${name}+${changes.name}`, stage, isBasic: false, rank, situations: situations.map(withChanges) };
}

/** The first situation for each program. Of a kind that only a list has put into the core, only the very first. */
export function coreOf(kinds: readonly Kind[], { pages }: System): readonly Situation[] {
  const first = pages.length > 0 ? firstOfCoreWithPages : firstOfCore;
  const own = kinds.filter(({ name, isBasic }) => isBasic || first.includes(name));
  const firsts = own.map((kind) => {
    const isFirst = (situation: Situation) =>
      situation === kind.situations.find(({ program, isRepeat }) => !isRepeat && program === situation.program);
    return { ...kind, situations: kind.isBasic ? kind.situations.filter(isFirst) : kind.situations.slice(0, 1) };
  });
  return inOrder(firsts, first, () => placesPerProgram);
}

/** `restartsOf` gives the cost of a situation, as a number of restarts of all servers. */
export function restOf(
  kinds: readonly Kind[],
  { pages }: System,
  isTaken: (situation: Situation) => boolean,
  restartsOf: (situation: Situation) => number,
): readonly Situation[] {
  const open = kinds.map((kind) => {
    const situations = kind.situations.filter((situation) => !isTaken(situation));
    return { ...kind, situations: situations.sort((one, other) => Number(one.isRepeat) - Number(other.isRepeat)) };
  });
  const first = pages.length > 0 ? [...firstOfRestWithPages, ...firstOfCore] : firstOfRest;
  return inOrder(open, first, (situation) => placesPerRestart * Math.max(1, restartsOf(situation)));
}

function inOrder(
  kinds: readonly Kind[],
  first: readonly string[],
  placesAfter: (situation: Situation) => number,
): readonly Situation[] {
  const listed = first.flatMap((name) => kinds.find((kind) => kind.name === name) ?? []);
  const others = kinds.filter((kind) => !listed.includes(kind)).sort((one, other) => one.rank - other.rank);
  const placed = [...listed, ...others].flatMap(({ situations }, placeOfKind) => {
    let next = placeOfKind;
    return situations.map((situation) => {
      const place = next;
      next += placesAfter(situation);
      return { situation, place };
    });
  });
  return placed.sort((one, other) => one.place - other.place).map(({ situation }) => situation);
}
