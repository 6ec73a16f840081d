/** Reads the profile from the trace of the plan's first run. Each value comes from one test of that run. */

import { itemAt } from '../base/lists.ts';
import type { MessageId } from '../contract/index.ts';
import type { RunResult } from '../run/index.ts';
import { nodesOf, participantsOf, type RunDetails, type RunNode, traceOf } from '../run/index.ts';
import { clientName, type Scenario } from '../scenario/index.ts';
import type { TraceEntry } from '../simulator/index.ts';
import { kindAt } from './generators/combine.ts';
import { crashes, reconnects } from './generators/events.ts';
import { whenIdle } from './generators/injection-points.ts';
import { idleGapUs, similarRooms, singleMessages } from './generators/traffic.ts';
import { pageCostsUs, pageLimits } from './pages.ts';
import { guessProfile, type Profile, type ProfiledNode, smallBytes } from './profile.ts';
import { bootStepsOf, hasPayload, messageStepsOf, programOf, reconnectStepsOf } from './steps.ts';

type Trace = readonly TraceEntry[];

const secondUs = 1_000_000;
const defaults = guessProfile([]);

/** The start of a process costs as much CPU time as this many events, in addition to its own. */
const startEvents = 400;

/** The CPU time of an event of a protocol and of a program, and of a system call. These are rough estimates. */
const costsUs = { protocolEvent: 20, programEvent: 400, systemCall: 60 };

const allCrash = kindAt(crashes, whenIdle);

const maxTimers = 40;
const maxUsersOfList = 3;

/** A page has one room, and shows a message without asking tutti. */
const notForPages = ['join', 'leave', 'hold'];

interface TracedRun {
  readonly trace: Trace;
  readonly details: RunDetails;
}

/** `further` runs have the tests that the first has not reached. All runs need `keepsTrace`. */
export function measureProfile(first: RunDetails, further: readonly RunDetails[]): Profile {
  const { times, scenario, events, systemCallCount, longestTimerUs } = first;
  const runs = [first, ...further].map(withoutFilesOfBrowsers);
  const trace = runs.flatMap((run) => run.trace);
  const tracesIn = (kind: string) => runs.flatMap((run) => tracesOf(kind, run));
  const isProfiled = profiledNodesOf(scenario);
  const nodes = nodesOf(first).filter((node) => !node.isFreshClient && isProfiled(node) && !isFinishedJob(node));
  const [messages = []] = tracesIn(singleMessages.name);
  const [restart = []] = tracesIn(allCrash);
  const path = pathOf(messages, -1);
  const catchUps = tracesIn(kindAt(reconnects, whenIdle)).map(catchUpOf);
  const recovery = recoveryOf(restart);
  const bootEndUs = times.setupStartUs ?? times.workloadStartUs ?? 0;
  const startup = itemAt(runs, 0).trace.filter(({ what, atUs }) => what === 'disk' && atUs < bootEndUs);
  const ownCostUs = scenario.programs === undefined ? costsUs.protocolEvent : costsUs.programEvent;
  const eventCostUs = ownCostUs + Math.floor((costsUs.systemCall * systemCallCount) / (events || 1));
  const pages = nodes.filter(hasBrowser);
  const deliveredBytes = trace.reduce((max, entry) => Math.max(max, deliveredBytesOf(entry)), smallBytes);
  const timersOf = ({ program }: RunNode) => [...(program?.timersUs ?? [longestTimerUs])];
  const load = (node: RunNode) => path.filter((entry) => entry.node === node.id).length;
  const links = linksOf(trace, nodes);
  const clients = new Set(nodes.filter(isClient).map(({ name }) => name));
  const linkedClients = links.filter((ends) => ends.every((name) => clients.has(name))).flat();
  const isPeer = (node: RunNode) => isDeclaredPeer(node) || linkedClients.includes(node.name);
  return {
    nodes: nodes
      .toSorted(
        (one, other) =>
          Number(isClient(one)) - Number(isClient(other)) || (isClient(one) ? 0 : load(other) - load(one)),
      )
      .map((node) => ({ ...profileOfNode(node, trace, messages), isPeer: isPeer(node) })),
    links,
    ...sampledStepsOf({ messages, catchUps, startup }, nodes),
    restartUs: spanOf(recovery) || bootEndUs + defaults.restartUs,
    timersUs: roundestOf(nodes.filter((node) => !hasBrowser(node)).flatMap(timersOf)),
    maxBytes: pages.length > 0 ? Math.min(deliveredBytes, pageLimits.maxBytes) : deliveredBytes,
    keepsRoomsApart: false,
    eventCostUs,
    events: {
      message: Math.max(5, eventsIn(path)) + Math.ceil((pages.length * pageCostsUs.message) / eventCostUs),
      restart: startEvents + eventsIn(recovery),
      idleSecond: Math.max(1, idleEventsPerSecond(messages), ...catchUps.map(({ offlineEvents }) => offlineEvents)),
    },
  };
}

function sampledStepsOf(
  { messages, catchUps, startup }: { messages: Trace; catchUps: readonly CatchUp[]; startup: Trace },
  nodes: readonly RunNode[],
) {
  const ofMessage = messageStepsOf(pathOf(messages, -1), pathOf(messages, -2), nodes);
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

/** A later run of the plan's first job, and its own profile. Both are missing if the run has no result. */
interface Trial {
  readonly result?: RunResult | undefined;
  readonly profile?: Profile | undefined;
}

/** Adds what the trial of the tests `names` has shown: whether rooms work, or else the largest delivered size. */
export function withTrial(profile: Profile, names: readonly string[], trial: Trial): Profile {
  if (names.includes(similarRooms.name)) return withTriedRooms(profile, trial.result);
  return { ...profile, maxBytes: trial.profile?.maxBytes ?? profile.maxBytes };
}

/** A service that ignores rooms, or lacks them, would fail each later run. */
function withTriedRooms(profile: Profile, trial: RunResult | undefined): Profile {
  const isAboutRooms = ({ kind }: RunResult['findings'][number]) => kind === 'unexpected' || kind === 'stuck';
  const hasWorked = trial !== undefined && trial.deliveries > 0 && trial.verdict !== 'inconclusive';
  return { ...profile, keepsRoomsApart: hasWorked && !trial.findings.some(isAboutRooms) };
}

/** All machines are profiled. Of further users, only the first senders and members are, since instances may be neither. */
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

/** A further user has no machine for a fault to hit. */
export function isDeclaredPeer({ isPeer, runsOn }: Pick<RunNode, 'isPeer' | 'runsOn'>): boolean {
  return isPeer === true && runsOn === undefined;
}

function isClient({ role }: RunNode): boolean {
  return role === 'client';
}

function hasBrowser({ program }: RunNode): boolean {
  return program?.handledRequests.has('tab') ?? false;
}

/** A browser keeps writing its caches and databases. These events are no steps, and get no numbers. */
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

/** Success makes a job `isReady`. */
function isFinishedJob({ role, program }: RunNode): boolean {
  return role === 'server' && program?.isReady === true && !program.isRunning;
}

/** `messages` is the part of the trace with single messages. */
function profileOfNode(node: RunNode, trace: Trace, messages: Trace): Omit<ProfiledNode, 'isPeer'> {
  const { id, name, program, isReliable = false } = node;
  const has = (what: string, kind: string, entries = trace) =>
    entries.some((entry) => entry.node === id && entry.what === what && entry.name === kind);
  const requests = [...(program?.handledRequests ?? (isClient(node) ? ['broadcast'] : []))].sort();
  return {
    name,
    program: programOf(node),
    isClient: isClient(node),
    isReliable,
    requests: hasBrowser(node) ? requests.filter((kind) => !notForPages.includes(kind)) : requests,
    hasDelivered: has('observe', 'delivered'),
    takesAnyRoom: !hasBrowser(node) && (program?.isReceiver ?? true),
    usesDisk: has('disk', 'write'),
    syncs: has('disk', 'sync', messages),
  };
}

/** The part of the trace for each test of this kind. */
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

function spanOf(entries: Trace): number {
  return (entries.at(-1)?.atUs ?? 0) - (entries[0]?.atUs ?? 0);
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

/** The message that is acknowledged or delivered. */
function answeredIdOf({ what, name, detail }: TraceEntry): MessageId | undefined {
  if (what !== 'observe') return undefined;
  if (name === 'outcome') return detail[2] === 'acknowledged' ? detail[1] : undefined;
  return name === 'delivered' ? detail[2].id : undefined;
}

function deliveredBytesOf({ what, name, detail }: TraceEntry): number {
  return what === 'observe' && name === 'delivered' ? detail[2].bytes.length - detail[2].id.length - 1 : 0;
}

function withoutProbes(entries: Trace): Trace {
  const firstProbe = entries.findIndex(isProbe);
  return firstProbe < 0 ? entries : entries.slice(0, firstProbe);
}

/** A server may write a message only after it has acknowledged it, so the path goes on for this time. */
const afterAnswerUs = 3_000;

/** All that happens from the sending of a message until it has arrived everywhere. `place` -1 is the last message. */
function pathOf(test: Trace, place: number): Trace {
  const entries = withoutProbes(test);
  const sending = entries.filter((entry) => sentIdOf(entry) !== undefined).at(place);
  const path = sending === undefined ? [] : entries.slice(entries.indexOf(sending));
  const id = path[0] && sentIdOf(path[0]);
  const lastAnswer = path.findLast((entry) => answeredIdOf(entry) === id);
  return id === undefined || lastAnswer === undefined
    ? []
    : path.filter(({ atUs }) => atUs <= lastAnswer.atUs + afterAnswerUs);
}

function idleEventsPerSecond(test: Trace): number {
  const endUs = withoutProbes(test).findLast((entry) => sentIdOf(entry) !== undefined)?.atUs ?? 0;
  const idle = test.filter(({ atUs }) => atUs >= endUs - idleGapUs && atUs < endUs);
  return Math.ceil((eventsIn(idle) * secondUs) / idleGapUs);
}

interface CatchUp {
  /** The client's events, from its first packet until it has caught up. */
  readonly entries: Trace;
  /** Its own events in the last half second offline, scaled to a second. Other nodes may still handle messages. */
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
    // A client that expects nothing has caught up when it has subscribed.
    entries: entries.length > 0 || firstPacket < 0 ? entries : own.slice(firstPacket),
    offlineEvents: 2 * new Set(offline.filter((entry) => entry.node === node).map(({ event }) => event)).size,
  };
}

/** From the first boot until a message that was sent after the crash is answered. */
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
    const from = byId.get(Math.min(node, other));
    const to = byId.get(Math.max(node, other));
    if (what !== 'send' || from === undefined || to === undefined || from === to) continue;
    if (hasPayload(detail, from)) links.set(`${from.name} ${to.name}`, [from.name, to.name]);
  }
  return [...links.values()];
}

/** People write multiples of 50 ms. Other durations come from jitter, or are the rest of a longer timer. */
function roundestOf(durationsUs: readonly number[]): readonly number[] {
  const digits = (us: number) => String(us).replace(/0+$/, '').length;
  const round = [...new Set(durationsUs)].filter((us) => us > 0 && us % 50_000 === 0);
  return round.sort((a, b) => digits(a) - digits(b) || b - a).slice(0, maxTimers);
}
