/** Derives the system profile (nodes, links, timers and costs) from the trace of the test plan's first run. */

import { groupBy, itemAt, lastOf } from '../../base/lists.ts';
import { groupOf } from '../../contract/groups.ts';
import type { MessageId } from '../../contract/index.ts';
import type { RunResult } from '../../run/index.ts';
import { nodesOf, participantsOf, type RunDetails, type RunNode, traceOf } from '../../run/index.ts';
import { clientName, type Scenario } from '../../scenario/index.ts';
import type { TraceEntry } from '../../simulator/index.ts';
import { kindAt } from './generators/combine.ts';
import { crashes, reconnects } from './generators/events.ts';
import { whenIdle } from './generators/injection-points.ts';
import { afterMessageUs, idleGapUs, largeMessages, similarRooms, singleMessages } from './generators/traffic.ts';
import { pageCostsUs } from './pages.ts';
import { type Profile, type ProfiledNode, smallBytes } from './profile.ts';
import { answeredIdOf, bootStepsOf, hasPayload, type MessageTrace, messageStepsOf, reconnectStepsOf } from './steps.ts';

type Trace = readonly TraceEntry[];

const secondUs = 1_000_000;

/** Starting a process costs as much CPU time as this many simulator events, on top of the events that it causes. */
const startEvents = 400;

/**
 * Rough estimates of the CPU time for one event and one system call. An event that moves no data, such as an idle
 * timer or a TCP keepalive, is far cheaper: in the starter chat, it took 10 µs, and an event of a message 240 µs.
 */
const costsUs = { event: 400, quietEvent: 30, systemCall: 60 };

const idleReconnect = kindAt(reconnects, whenIdle);
const allCrash = kindAt(crashes, whenIdle);

const maxTimers = 40;
const maxUsersOfList = 3;

/**
 * Requests that browser clients do not support. A page stays in one room, and tutti cannot hold back its deliveries.
 */
const notForPages = ['join', 'leave', 'hold'];

interface TracedRun {
  readonly trace: Trace;
  readonly details: RunDetails;
}

/**
 * Measures the system profile. If the `first` run ended early, the `further` runs contain its remaining tests. Every
 * run must have been made with `keepsTrace`.
 */
export function measureProfile(first: RunDetails, further: readonly RunDetails[]): Profile {
  const { times, scenario, events, systemCallCount } = first;
  const runs = [first, ...further].map(withoutFilesOfBrowsers);
  const trace = runs.flatMap((run) => run.trace);
  const tracesIn = (kind: string) => runs.flatMap((run) => tracesOf(kind, run));
  const isProfiled = profiledNodesOf(scenario);
  const nodes = nodesOf(first).filter((node) => !node.isFreshClient && isProfiled(node) && !isFinishedJob(node));
  const [messages = []] = tracesIn(singleMessages.name);
  const [restart = []] = tracesIn(allCrash);
  const path = pathOf(messages, -1)?.entries ?? [];
  const catchUps = tracesIn(idleReconnect).map(catchUpOf);
  const recovery = recoveryOf(restart);
  const bootEndUs = times.setupStartUs ?? times.workloadStartUs ?? 0;
  const startup = itemAt(runs, 0).trace.filter(({ what, atUs }) => what === 'disk' && atUs < bootEndUs);
  const eventCostUs = costsUs.event + Math.floor((costsUs.systemCall * systemCallCount) / (events || 1));
  const pages = nodes.filter(hasBrowser);
  const deliveredBytes = trace.reduce((max, entry) => Math.max(max, deliveredBytesOf(entry)), smallBytes);
  const timersOf = ({ program }: RunNode) => [...(program?.timersUs ?? [])];
  const load = (node: RunNode) => path.filter((entry) => entry.node === node.id).length;
  const links = linksOf(trace, nodes);
  const clients = new Set(nodes.filter(isClient).map(({ name }) => name));
  const linkedClients = links.filter((ends) => ends.every((name) => clients.has(name))).flat();
  const isPeer = (node: RunNode) => isDeclaredPeer(node) || linkedClients.includes(node.name);
  const sorted = nodes.toSorted(
    (one, other) => Number(isClient(one)) - Number(isClient(other)) || (isClient(one) ? 0 : load(other) - load(one)),
  );
  const compared = sorted.filter((node) => isClient(node) && isPeer(node));
  const distinct = withOwnTraffic(compared, withoutProbes(messages));
  return {
    nodes: sorted.map((node) => ({
      ...profileOfNode(node, trace, messages),
      isPeer: isPeer(node),
      hasOwnTraffic: distinct.includes(node),
    })),
    links,
    ...sampledStepsOf({ messages, catchUps, startup }, nodes),
    timersUs: roundestOf(nodes.filter((node) => !hasBrowser(node)).flatMap(timersOf)),
    maxBytes: deliveredBytes,
    keepsRoomsApart: false,
    survivesReconnects: scenario.tests.slice(first.passedTestCount).every(({ name }) => kindOf(name) !== idleReconnect),
    replaysHistory: replaysHistory(nodesOf(first), itemAt(runs, 0).trace),
    eventCostUs,
    silentSecondCostUs: costOfSilenceUs(tracesIn(largeMessages.name)[0] ?? messages, nodes, eventCostUs),
    events: {
      message: Math.max(5, eventsIn(path)) + Math.ceil((pages.length * pageCostsUs.message) / eventCostUs),
      restart: startEvents + eventsIn(recovery),
      idleSecond: Math.max(1, idleEventsPerSecond(messages), ...catchUps.map(({ offlineEvents }) => offlineEvents)),
    },
  };
}

/** With gossip, each of a hundred peers may have its own traffic, and each would get all tests of a server. */
const maxDistinctInstances = 7;

/** Returns the first node of each set of instances with equal traffic. If there are too many, the busiest are kept. */
function withOwnTraffic(nodes: readonly RunNode[], entries: Trace): readonly RunNode[] {
  const packetsOf = (node: RunNode) =>
    entries.flatMap(({ what, detail, node: id }) => {
      const isPacket = what === 'send' || what === 'receive';
      return id === node.id && isPacket && hasPayload(detail, node) ? `${what} ${detail.kind}` : [];
    });
  return groupBy(nodes, groupOf).flatMap((instances) => {
    const traffic = instances.map((node) => ({ node, packets: packetsOf(node).sort() }));
    return groupBy(traffic, ({ packets }) => packets.join())
      .map((equal) => itemAt(equal, 0))
      .sort((one, other) => other.packets.length - one.packets.length)
      .slice(0, maxDistinctInstances)
      .map(({ node }) => node);
  });
}

function sampledStepsOf(
  { messages, catchUps, startup }: { messages: Trace; catchUps: readonly CatchUp[]; startup: Trace },
  nodes: readonly RunNode[],
) {
  const path = pathWithCleanupOf(messages, -1);
  const earlierPath = pathWithCleanupOf(messages, -2)?.entries ?? [];
  const ofMessage = path === undefined ? { steps: [], total: 0 } : messageStepsOf(path, earlierPath, nodes);
  const ofReconnects = catchUps.map(({ entries }) => reconnectStepsOf(entries, nodes));
  const ofBoot = bootStepsOf(startup, nodes);
  return {
    messageSteps: ofMessage.steps,
    reconnectSteps: ofReconnects.flatMap(({ steps }) => steps),
    bootSteps: ofBoot.steps,
    stepTotals: {
      message: ofMessage.total,
      reconnect: ofReconnects.reduce((sum, { total }) => sum + total, 0),
      boot: ofBoot.total,
    },
  };
}

/** A profiling run that tries large messages or several rooms. Both fields are undefined if the run has no result. */
interface ProfilingRun {
  readonly result?: RunResult | undefined;
  readonly profile?: Profile | undefined;
}

/**
 * Updates the system profile with the result of a later profiling run, which ran the tests `names`. It shows either
 * whether the service supports several rooms, or the largest message size that it delivers and the cost of a silence.
 */
export function withProfilingRun(profile: Profile, names: readonly string[], run: ProfilingRun): Profile {
  if (names.includes(similarRooms.name)) return withTriedRooms(profile, run.result);
  if (run.profile === undefined) return profile;
  const { maxBytes, silentSecondCostUs } = run.profile;
  // The largest message may be just below a limit, and the encoding of other characters may take twice the bytes.
  const safeBytes = Math.floor(maxBytes / 2);
  return { ...profile, maxBytes: Math.max(profile.maxBytes, safeBytes), silentSecondCostUs };
}

/** Records whether the service keeps rooms apart. If it does not, using two rooms would make every later run fail. */
function withTriedRooms(profile: Profile, run: RunResult | undefined): Profile {
  const isAboutRooms = ({ kind, property }: RunResult['findings'][number]) =>
    kind === 'unexpected' || kind === 'stuck' || property === 'liveness';
  const hasWorked = run !== undefined && run.deliveries > 0 && run.verdict !== 'inconclusive';
  return { ...profile, keepsRoomsApart: hasWorked && !run.findings.some(isAboutRooms) };
}

/**
 * Returns a predicate for the nodes to include in the system profile. It accepts every node that has its own machine.
 * Of the virtual users, which share another client's process, it accepts only the first few senders and members of each
 * room. Tests need those if no other client is a sender or a member.
 */
export function profiledNodesOf({
  workload,
  topology,
  programs,
}: Scenario): (node: Pick<RunNode, 'name' | 'runsOn'>) => boolean {
  const senders = typeof workload.senders === 'string' ? [] : workload.senders;
  const lists = [senders, ...topology.rooms.map(({ members }) => members)];
  const names = new Set(
    lists.flatMap((list) => list.slice(0, maxUsersOfList).map((each) => clientName(each, programs))),
  );
  return ({ name, runsOn }) => runsOn === undefined || names.has(name);
}

/** A virtual user (`runsOn`) never counts as a peer, because it has no machine of its own for a fault to hit. */
export function isDeclaredPeer({ isPeer, runsOn }: Pick<RunNode, 'isPeer' | 'runsOn'>): boolean {
  return isPeer === true && runsOn === undefined;
}

function isClient({ role }: RunNode): boolean {
  return role === 'client';
}

function hasBrowser({ program }: RunNode): boolean {
  return program?.handledRequests.has('tab') ?? false;
}

/**
 * Removes the disk events of browsers from the trace, and renumbers the rest. A browser constantly writes its caches
 * and databases, and those writes are not useful injection points.
 */
function withoutFilesOfBrowsers(details: RunDetails): TracedRun {
  const trace = traceOf(details).entries;
  const machines = participantsOf(details);
  const pages = new Set(machines.filter(hasBrowser).map(({ id }) => id));
  if (pages.size === 0) return { trace, details };
  const kept: TraceEntry[] = [];
  let droppedCount = 0;
  for (const entry of trace) {
    if (entry.what === 'disk' && pages.has(entry.node)) droppedCount++;
    else kept.push({ ...entry, event: entry.event - droppedCount });
  }
  return { trace: kept, details };
}

/** Whether the node is a one-off job, such as a migration, that has exited successfully and so counts as ready. */
function isFinishedJob({ role, program }: RunNode): boolean {
  return role === 'server' && program?.isReady === true && !program.isRunning;
}

/**
 * Derives one node's entry in the system profile. `messages` is the part of `trace` that belongs to the test
 * `single-messages`.
 */
function profileOfNode(node: RunNode, trace: Trace, messages: Trace): Omit<ProfiledNode, 'isPeer'> {
  const { id, name, program, isReliable = false } = node;
  const has = (what: string, kind: string, entries = trace) =>
    entries.some((entry) => entry.node === id && entry.what === what && entry.name === kind);
  const requests = [...(program?.handledRequests ?? [])].sort();
  return {
    name,
    program: groupOf(node),
    isClient: isClient(node),
    isReliable,
    requests: hasBrowser(node) ? requests.filter((kind) => !notForPages.includes(kind)) : requests,
    hasDelivered: has('observe', 'delivered'),
    takesAnyRoom: !hasBrowser(node) && (program?.isReceiver ?? true),
    usesDisk: has('disk', 'write'),
    syncs: has('disk', 'sync', messages),
    keepsLog: messages.some((entry) => entry.node === id && writeOffsetOf(entry) > 0),
    turnsInRow: program?.turnsInRow ?? 0,
  };
}

function writeOffsetOf(entry: TraceEntry): number {
  return entry.what === 'disk' && entry.name === 'write' ? Number(entry.diskArguments[1]) : 0;
}

/** Returns one slice of the trace for each test whose name, up to its first slash, is `kind`. */
function tracesOf(kind: string, { trace, details }: TracedRun): readonly Trace[] {
  const { tests } = details;
  const { recoveryEndUs = Number.POSITIVE_INFINITY } = details.times;
  return tests.flatMap(({ name, startUs }, index) => {
    const endUs = tests[index + 1]?.startUs ?? recoveryEndUs;
    return kindOf(name) === kind ? [trace.filter(({ atUs }) => atUs >= startUs && atUs < endUs)] : [];
  });
}

function kindOf(test: string): string | undefined {
  return test.split('/')[0];
}

function eventsIn(entries: Trace): number {
  return (entries.at(-1)?.event ?? 0) - (entries[0]?.event ?? 0);
}

function sentIdOf({ what, detail }: TraceEntry): MessageId | undefined {
  return what === 'operation' && detail.kind === 'broadcast' ? detail.message.id : undefined;
}

function isProbe({ what, detail }: TraceEntry): boolean {
  return what === 'operation' && detail.kind === 'broadcast' && detail.isProbe === true;
}

function deliveredBytesOf({ what, name, detail }: TraceEntry): number {
  return what === 'observe' && name === 'delivered' ? detail[2].bytes.length - detail[2].id.length - 1 : 0;
}

function withoutProbes(entries: Trace): Trace {
  const firstProbe = entries.findIndex(isProbe);
  return firstProbe < 0 ? entries : entries.slice(0, firstProbe);
}

/** A server may write a message to disk after acknowledging it, so a message's trace includes this much extra time. */
const afterAnswerUs = 3_000;

/**
 * Returns the trace entries from the sending of a message until its last delivery or acknowledgement. `place` selects
 * the message: -1 is the test's last message, and -2 the one before. Returns undefined if it got no answer.
 */
function pathOf(test: Trace, place: number): MessageTrace | undefined {
  const entries = withoutProbes(test);
  const sending = entries.filter((entry) => sentIdOf(entry) !== undefined).at(place);
  const path = sending === undefined ? [] : entries.slice(entries.indexOf(sending));
  const id = path[0] && sentIdOf(path[0]);
  const lastAnswer = path.findLast((entry) => answeredIdOf(entry) === id);
  if (id === undefined || lastAnswer === undefined) return undefined;
  return { id, entries: path.filter(({ atUs }) => atUs <= lastAnswer.atUs + afterAnswerUs) };
}

/**
 * Like `pathOf`, with the disk calls in the pause after the message. A queue removes a job only after its delivery, and
 * the latency of its disk must not decide whether that removal is a step.
 */
function pathWithCleanupOf(test: Trace, place: number): MessageTrace | undefined {
  const path = pathOf(test, place);
  if (path === undefined) return undefined;
  const end = lastOf(path.entries);
  const pause = test
    .slice(test.indexOf(end) + 1)
    .filter(({ atUs }) => atUs < end.atUs + afterMessageUs - afterAnswerUs);
  return { ...path, entries: [...path.entries, ...pause.filter(({ what }) => what === 'disk')] };
}

function idleEventsPerSecond(test: Trace): number {
  const endUs = withoutProbes(test).findLast((entry) => sentIdOf(entry) !== undefined)?.atUs ?? 0;
  const idle = test.filter(({ atUs }) => atUs >= endUs - idleGapUs && atUs < endUs);
  return Math.ceil((eventsIn(idle) * secondUs) / idleGapUs);
}

/**
 * Estimates the CPU time of one silent second, from the test's longest gap between two messages. The first second of
 * the gap belongs to the earlier message. An event that moves no data still has its share of the system calls.
 */
function costOfSilenceUs(test: Trace, nodes: readonly RunNode[], eventCostUs: number): number {
  const sendsUs = withoutProbes(test).flatMap((entry) => (sentIdOf(entry) === undefined ? [] : entry.atUs));
  const gaps = sendsUs.map((endUs, nth) => ({ endUs, lengthUs: endUs - (sendsUs[nth - 1] ?? itemAt(test, 0).atUs) }));
  const [gap] = gaps.sort((one, other) => other.lengthUs - one.lengthUs);
  const lengthUs = Math.max(secondUs, (gap?.lengthUs ?? 0) - secondUs);
  const endUs = gap?.endUs ?? 0;
  const silence = test.filter(({ atUs }) => atUs >= endUs - lengthUs && atUs < endUs);
  const movesData = ({ what, detail, node }: TraceEntry) => {
    if (what !== 'send' && what !== 'receive') return what === 'disk';
    return nodes.some((each) => each.id === node && hasPayload(detail, each));
  };
  const busyCount = new Set(silence.filter(movesData).map(({ event }) => event)).size;
  const quietCount = Math.max(1, eventsIn(silence) - busyCount);
  const quietCostUs = costsUs.quietEvent + eventCostUs - costsUs.event;
  return Math.ceil(((busyCount * eventCostUs + quietCount * quietCostUs) * secondUs) / lengthUs);
}

interface CatchUp {
  /** The trace entries of a reconnecting client, from its first packet until it has caught up. */
  readonly entries: Trace;
  /**
   * The client's events per second while offline, measured in its last half second offline. Other nodes are not
   * counted, because they may still be handling messages.
   */
  readonly offlineEvents: number;
}

function catchUpOf(test: Trace): CatchUp {
  const online = test.findIndex(({ what, detail }) => what === 'operation' && detail.kind === 'connect');
  const { node, atUs: onlineUs = 0 } = test[online] ?? {};
  const own = withoutProbes(test.slice(online)).filter((entry) => entry.node === node);
  const firstPacket = own.findIndex(({ what }) => what === 'send');
  const entries = own.slice(firstPacket, own.findLastIndex((entry) => answeredIdOf(entry) !== undefined) + 1);
  const offline = test.filter(({ atUs }) => atUs >= onlineUs - secondUs / 2 && atUs < onlineUs);
  return {
    // If the client gets no message after it reconnects, use all its events from its first packet on.
    entries: entries.length > 0 || firstPacket < 0 ? entries : own.slice(firstPacket),
    offlineEvents: 2 * new Set(offline.filter((entry) => entry.node === node).map(({ event }) => event)).size,
  };
}

/**
 * Returns the trace from the first boot after the crash until a message sent after the crash is acknowledged or
 * delivered.
 */
function recoveryOf(test: Trace): Trace {
  const afterCrash = test.slice(test.findIndex(({ what }) => what === 'crash'));
  const sent = new Set(afterCrash.flatMap((entry) => sentIdOf(entry) ?? []));
  const boot = afterCrash.findIndex(({ what }) => what === 'boot');
  const answer = afterCrash.findIndex((entry, index) => index > boot && sent.has(answeredIdOf(entry) ?? ''));
  return boot < 0 ? [] : afterCrash.slice(boot, answer + 1);
}

function linksOf(trace: Trace, nodes: readonly RunNode[]): Profile['links'] {
  const byId = new Map(nodes.map((node) => [node.id, node]));
  const links = new Map<string, readonly [string, string]>();
  for (const { what, node, other, detail } of trace) {
    const from = byId.get(node);
    const to = byId.get(other);
    if (what !== 'send' || from === undefined || to === undefined || from === to) continue;
    if (hasPayload(detail, from)) links.set(`${from.name} ${to.name}`, [from.name, to.name]);
  }
  return [...links.values()];
}

/**
 * Selects the timer durations that look configured: the multiples of 50 ms. Other durations usually come from jitter,
 * or are the remainder of a longer timer. Durations with fewer significant digits come first, so 30 s precedes 2.5 s.
 */
function roundestOf(durationsUs: readonly number[]): readonly number[] {
  const digits = (us: number) => String(us).replace(/0+$/, '').length;
  const round = [...new Set(durationsUs)].filter((us) => us > 0 && us % 50_000 === 0);
  return round.sort((a, b) => digits(a) - digits(b) || b - a).slice(0, maxTimers);
}

/** A client that forgets its cursors must still get each message. That is only fair if a fresh client gets them too. */
function replaysHistory(nodes: readonly RunNode[], trace: Trace): boolean {
  const reports = trace.filter((entry) => entry.what === 'observe');
  const hasReads = nodes.some(({ program }) => program?.handledRequests.has('read'));
  if (hasReads || reports.some(({ name }) => name === 'listed')) return false;
  const keyOf = (node: number, id: string) => `${nodes.find((each) => each.id === node)?.program?.name} ${id}`;
  const read = new Set(
    reports.flatMap(({ name, node, detail }) =>
      name === 'readReturned' ? detail[2].map(({ id }) => keyOf(node, id)) : [],
    ),
  );
  return reports.every(({ name, node, detail }) => name !== 'delivered' || read.has(keyOf(node, detail[2].id)));
}
