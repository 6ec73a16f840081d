/**
 * Race tests: pairs of operations, of which the first is held at one step after the other. They inject no fault.
 * `run/script/races` finds the steps while the test runs.
 */

import { groupBy, itemAt } from '../../../base/lists.ts';
import { healthySkewUs } from '../../../scenario/fault-classes.ts';
import { isJoin, type RaceOperation, type RaceOperationKind, type RacePlan } from '../../../scenario/race.ts';
import type { ProfiledNode } from '../profile.ts';
import { type Context, defineTraffic } from './define.ts';
import type { ProfiledSystem } from './system.ts';

/** The client of the second operation: that of the first, one on the same servers, or one on other servers. */
type Partner = 'same' | 'near' | 'far';

type Pair = readonly [first: RaceOperationKind, second: RaceOperationKind, partners: readonly Partner[]];

/** A rejoin during a client's own send makes the client retry that send. */
const pairs: readonly Pair[] = [
  ['send', 'send', ['near', 'far']],
  ['join', 'send', ['near', 'far']],
  ['fresh-join', 'send', ['near']],
  ['send', 'rejoin', ['same']],
  ['send', 'join', ['near', 'far']],
  ['join', 'rejoin', ['same']],
  ['join', 'join', ['near']],
  ['leave', 'join', ['near']],
  ['leave', 'rejoin', ['same']],
  ['join', 'leave', ['near']],
  ['edit', 'edit', ['same']],
  ['edit', 'delete', ['same']],
  ['edit', 'join', ['far']],
  ['join', 'edit', ['far']],
  ['join', 'delete', ['far']],
  ['read', 'send', ['far']],
  ['send', 'read', ['far']],
];

/** Above the common page sizes of 20, 25, 50 and 100. */
const backlog = 110;

/** The CPU time for the sample of one pair. */
const sampleCostUs = 700_000;
const sampleSizes = { min: 2, max: 12 };

/** A round costs about as much as this many messages. */
export const messagesPerRound = 4;

export function sampleSizeOf({ profile }: ProfiledSystem): number {
  const affordable = sampleCostUs / (messagesPerRound * profile.events.message * profile.eventCostUs);
  return Math.max(sampleSizes.min, Math.min(sampleSizes.max, Math.floor(affordable)));
}

/** Says why the clients of a race must stay online. Undefined if they may leave and join. */
function reasonToStayOnline(system: ProfiledSystem): string | undefined {
  const { nodes, survivesReconnects } = system.profile;
  if (!system.allows('disconnects')) return '`chaos` allows no disconnects';
  // Each race would report that bug again, as one without a fault.
  if (!survivesReconnects) return 'the first run has failed before or in its reconnect';
  if (system.pages.length > 0) return 'a page reconnects by its own timers';
  if (nodes.some(({ isPeer }) => isPeer)) return 'the clients are peers';
  return nodes.some(({ isClient, isReliable }) => isClient && isReliable) ? 'a client is `reliable`' : undefined;
}

function mayGoOffline(system: ProfiledSystem): boolean {
  return reasonToStayOnline(system) === undefined;
}

function canPerform(system: ProfiledSystem, { kind, client, room }: RaceOperation): boolean {
  const node = system.node(client);
  if (node === undefined) return false;
  if (kind === 'join' || kind === 'leave') return mayGoOffline(system) && node.hasDelivered;
  if (kind === 'fresh-join')
    return (
      mayGoOffline(system) && node.hasDelivered && node.requests.includes('forget') && system.profile.replaysHistory
    );
  if (kind === 'rejoin') return mayGoOffline(system);
  const sends = system.allSendersIn(room).some((sender) => sender.client === client);
  if (kind === 'send') return sends;
  return node.requests.includes(kind) && (kind === 'read' || sends);
}

function haveSameServers({ profile }: ProfiledSystem, one: string, other: string): boolean {
  const serversOf = (client: string) => profile.links.flatMap(([from, to]) => (from === client ? to : [])).sort();
  return serversOf(one).join() === serversOf(other).join();
}

interface RaceVariant extends Pick<RacePlan, 'first' | 'second'> {
  readonly label: string;
}

/** If no client is the wanted partner, any other one takes its place. Failing that, a client sends twice at once. */
function variantsOf(system: ProfiledSystem, [firstKind, secondKind, partners]: Pair): readonly RaceVariant[] {
  const room = system.senders[0]?.room ?? '';
  const able = (kind: RaceOperationKind) =>
    system
      .membersOf(room)
      .map((client) => ({ kind, client, room }))
      .filter((operation) => canPerform(system, operation));
  const [first] = able(firstKind);
  if (first === undefined) return [];
  const own = able(secondKind).find(({ client }) => client === first.client);
  const others = able(secondKind).filter(({ client }) => client !== first.client);
  const secondOf = (partner: Partner) => {
    if (partner === 'same') return own;
    const wanted = others.find(({ client }) => haveSameServers(system, first.client, client) === (partner === 'near'));
    return wanted ?? others[0] ?? (firstKind === 'send' && secondKind === 'send' ? own : undefined);
  };
  return [...new Set(partners.map(secondOf))].flatMap((second) =>
    second === undefined ? [] : { label: `${firstKind}-${first.client}/${secondKind}-${second.client}`, first, second },
  );
}

/** Two rooms may share a sequence, a cache or a connection. All other pairs hold an operation in the first room. */
function inTwoRooms({ senders: [sender], secondRoom: [other] }: ProfiledSystem): readonly RaceVariant[] {
  if (sender === undefined || other === undefined) return [];
  return [{ label: 'two-rooms', first: { kind: 'send', ...other }, second: { kind: 'send', ...sender } }];
}

function allVariants(system: ProfiledSystem): readonly RaceVariant[] {
  return [...pairs.flatMap((pair) => variantsOf(system, pair)), ...inTwoRooms(system)];
}

/** Locks need single steps, so only two pairs hold them, and only after the smoke tests. */
function holdsLocks(system: ProfiledSystem, { label }: RaceVariant): boolean {
  const variants = (['send', 'join'] as const).flatMap((first) => variantsOf(system, [first, 'send', ['near']]));
  return variants.some((variant) => variant.label === label);
}

function writeRace(
  { script, system }: Context,
  { first, second }: RaceVariant,
  shape: Pick<RacePlan, 'steps' | 'backlog' | 'locks'>,
): void {
  const joiners = [first, second].filter(isJoin).map(({ client }) => client);
  const senders = system.allSendersIn(first.room).map(({ client }) => client);
  const sender = senders.find((client) => !joiners.includes(client)) ?? senders[0] ?? first.client;
  script.world = { skewUs: system.allows('clocks') ? healthySkewUs : 0 };
  script.race({ first, second, sender, offline: mayGoOffline(system), sample: sampleSizeOf(system), ...shape });
}

/**
 * The turns of the event loop at which the second message of a run joins the first. In turn 2, the first request has just
 * begun its work. Each turn needs a run of its own, so the numbers double.
 */
const turnsAtTheStart = [2, 4, 8, 16, 32];

/** A held turn waits for half of this time, and the second request arrives meanwhile. */
const turnHoldUs = 200_000;

interface StartVariant extends RaceVariant {
  readonly program: string;
  readonly turn: number;
}

/**
 * Only a server in the Node guest has turns. The busiest of them is always held at the first turn of the list. All other
 * turns are held only if the program has shown that much deferred work.
 */
function variantsAtTheStart(system: ProfiledSystem): readonly StartVariant[] {
  const hasTurns = ({ program, isClient }: ProfiledNode) =>
    !isClient && system.scenario.programs?.find(({ name }) => name === program)?.run !== undefined;
  const programs = groupBy(system.profile.nodes.filter(hasTurns), ({ program }) => program);
  const holds = programs.flatMap((instances, place) => {
    const { program } = itemAt(instances, 0);
    const minTurn = place === 0 ? itemAt(turnsAtTheStart, 0) : 0;
    const lastTurn = Math.max(minTurn, ...instances.map(({ turnsInRow }) => turnsInRow));
    return turnsAtTheStart.filter((turn) => turn <= lastTurn).map((turn) => ({ program, turn }));
  });
  return variantsOf(system, ['send', 'send', ['near']]).flatMap((pair) =>
    holds.map(({ program, turn }) => ({ ...pair, label: `${program}/turn-${turn}`, program, turn })),
  );
}

/**
 * The first message takes paths that no later one takes: it may create its room, or start a pool of workers. A run has
 * only one first message, so no earlier round can list its steps, and each test holds one turn by its number.
 * More messages in that time would not replace more tests, because an early one changes the path of the first.
 */
function writeRaceAtTheStart({ script, system, parameters }: Context, variant: StartVariant): void {
  const { first, second, program, turn } = variant;
  const sendOf = ({ client, room }: RaceOperation) => script.send([{ client, room }], { isUnderLoad: true });
  const target = system.instancesOf(program);
  script.needsEmptyHistory = true;
  // The turns of the logins must not count.
  script.wait(parameters.outageUs);
  script.optional(() =>
    script.fault({ verb: 'hold', target, 'waits-for': 'turn', step: turn, within: turnHoldUs, forUs: turnHoldUs }),
  );
  script.wait(1);
  sendOf(first);
  script.wait(turnHoldUs / 4);
  sendOf(second);
  script.until('delivered');
  script.talk(system.oneSender);
}

/** `Gaps` already names the operations that no client implements, and the user has chosen the fault classes. */
export function omittedRaces(system: ProfiledSystem): readonly string[] {
  if (!system.allows('disconnects')) return [];
  const kinds = new Set(allVariants(system).map(({ first }) => first.kind));
  if (!kinds.has('join'))
    return [`no race has a join, because ${reasonToStayOnline(system) ?? 'it needs a receiver and another client'}`];
  const lacksFreshJoin = system.profile.replaysHistory && !kinds.has('fresh-join');
  return lacksFreshJoin ? ['no race has a join without a cursor, because no client listens for `forget`'] : [];
}

export const races = [
  defineTraffic({
    name: 'races',
    seededBug: 'a message is lost between reading the history and subscribing',
    variants: allVariants,
    write: (context, variant) => writeRace(context, variant, { steps: 'sample', backlog: 0, locks: false }),
  }),

  defineTraffic({
    name: 'races-with-a-backlog',
    seededBug: 'a long catch-up fetches a further page, and misses the messages of that time',
    variants: (system) => variantsOf(system, ['join', 'send', ['near']]),
    write: (context, variant) => writeRace(context, variant, { steps: 'all', backlog, locks: false }),
  }),

  defineTraffic({
    name: 'races-at-the-start',
    seededBug: "two workers take one job if it arrives while a room's first message starts them",
    variants: variantsAtTheStart,
    write: writeRaceAtTheStart,
  }),

  defineTraffic({
    name: 'races-at-other-steps',
    seededBug: 'a join makes dozens of queries, and a message is lost during one of them',
    variants: allVariants,
    write: (context, variant) =>
      writeRace(context, variant, { steps: 'others', backlog: 0, locks: holdsLocks(context.system, variant) }),
  }),
] as const;
