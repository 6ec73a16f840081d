/**
 * Measures programs in one short profiling run: a few messages, one disconnect, and a restart of the servers. The
 * generator scales its times and costs by the result, so it needs no knowledge of the programs.
 */

import { defined } from '../../base/assert.ts';
import { getOrCreate } from '../../base/maps.ts';
import type { MessageId, NodeId, RoomId } from '../../contract/index.ts';
import { execute, type RunOptions } from '../../run/execution.ts';
import type { FaultRule, PlannedOperation, Scenario } from '../../scenario/index.ts';
import { clientName } from '../../scenario/index.ts';
import { nodesOfProgram } from '../../scenario/programs.ts';
import { operationOf, type SimNodeSpec, type Simulator, type TraceEntry } from '../../simulator/index.ts';
import { scheduleOfSeed } from '../../simulator/random/index.ts';
import type { OutageKind } from '../outages.ts';
import type { ScenarioFragment } from '../random-stream.ts';

export interface ProfiledNode {
  readonly name: string;
  readonly program: string;
  readonly isClient: boolean;
  /** Generated outages never hit it, and its disk has no random faults. */
  readonly isReliable: boolean;
  /** A client that consumes the jobs of a queue. It is part of the service, so faults of servers hit it too. */
  readonly isQueueWorker: boolean;
  /** Another server or a worker has connected to it, as to a database or a broker. */
  readonly isBackend: boolean;
  /** It has written a file. */
  readonly usesDisk: boolean;
  /** The kinds of requests that the program listens for, such as `broadcast` and `join`. */
  readonly handledRequests: ReadonlySet<string>;
  readonly stopGraceUs?: number | undefined;
}

/** The time after a message is sent, after a client is back online, or after the servers start again. */
export type Phase = 'message' | 'reconnect' | 'restart';

/** Events of one kind that a copy of a program has shown in one phase. */
interface ProfiledEvent {
  readonly phase: Phase;
  readonly program: string;
  readonly kind: string;
  /** In the phase `message`, for each message. */
  readonly count: number;
  /** The value of a fault's key `after`. */
  patternAt(node: string): ScenarioFragment;
}

export interface ProgramProfile {
  /** Without final readers, and programs that finished and exited. */
  readonly nodes: readonly ProfiledNode[];
  /** The rooms in which a message was delivered. */
  readonly rooms: ReadonlySet<string>;
  /** From a broadcast to its first delivery to another client. */
  readonly broadcastUs: number;
  /** From the end of a disconnect to the client's next attempt to connect. */
  readonly reconnectUs: number;
  /** From a restart of all servers to the first new message that is confirmed or delivered. */
  readonly restartUs: number;
  readonly events: readonly ProfiledEvent[];
  /** The cost of a short message and of a restart, in simulator events. */
  readonly messageEvents: number;
  readonly restartEvents: number;
  /** The durations of the programs' own timers. Never empty. */
  readonly timersUs: readonly number[];
  /** Mean time between two events while nobody sends. The shorter it is, the more CPU idle virtual time costs. */
  readonly idleEventGapUs: number;
}

/** The possible targets, without reliable nodes. A queue worker counts as a server too. */
export function nodesHitBy({ hits }: Pick<OutageKind, 'hits'>, { nodes }: ProgramProfile): ProgramProfile['nodes'] {
  return nodes.filter(
    ({ isClient, isQueueWorker, isReliable, usesDisk }) =>
      !isReliable && (isQueueWorker || isClient === (hits === 'client')) && (usesDisk || hits !== 'disk'),
  );
}

const secondUs = 1_000_000;
/** The steps of the profiling run. Nobody sends between `idleUs` and `otherRoomsUs`. */
const plan = {
  messagesUs: secondUs,
  idleUs: 2 * secondUs,
  offlineUs: 4 * secondUs,
  // Just after the round periods of retry timers, so that the next attempt takes a whole period.
  onlineUs: 5_020_000,
  otherRoomsUs: 8 * secondUs,
  crashUs: 9 * secondUs,
  restartUs: 9_100_000,
  endUs: 100 * secondUs,
};

/** The start of a process costs as much processor time as this many events, in addition to its own. */
const startEvents = 400;

/** The events at which a fault can begin, by the names that `kindOf` gives them. */
const patterns: Readonly<Record<string, ProfiledEvent['patternAt']>> = {
  'send syn': (from) => ({ sent: 'syn', from }),
  'send data': (from) => ({ sent: 'data', from }),
  'receive data': (to) => ({ received: 'data', to }),
  'disk write': (wrote) => ({ wrote }),
  'disk sync': (synced) => ({ synced }),
  'disk rename': (renamed) => ({ renamed }),
  'observe outcome': (of) => ({ observed: 'outcome', of }),
  'observe delivered': (of) => ({ observed: 'delivered', of }),
};

function kindOf({ what, name, detail }: TraceEntry): string {
  return `${what} ${what === 'send' || what === 'receive' ? detail.kind : name}`;
}

/** Defaults for values that the profiling run could not measure. */
const guesses = { broadcastUs: 10_000, reconnectUs: secondUs, timersUs: [secondUs, 5 * secondUs, 30 * secondUs] };

const maxTimers = 12;

/** @throws SetupError if the scenario does not fit its programs. */
export function measurePrograms(options: Omit<RunOptions, 'schedule'>): ProgramProfile {
  const { scenario } = options;
  const profiling = new ProfilingRun();
  let running: Simulator | undefined;
  let oneShots: ReadonlySet<string> | undefined;
  const record = (entry: TraceEntry) => {
    profiling.record(entry);
    // A program that exits because of the disconnect has not finished its work.
    if (operationOf(entry)?.kind === 'disconnect') oneShots ??= finishedOneShots(defined(running, 'the simulator'));
    if (entry.what === 'heal' || profiling.restartUs !== undefined) running?.stop();
  };
  const { simulator } = execute(
    {
      ...options,
      scenario: profilingScenarioOf(scenario),
      schedule: { ...scheduleOfSeed('calm'), healAtUs: plan.endUs },
      keepGoing: true,
    },
    { tracer: { record }, onStart: (execution) => (running = execution.simulator) },
  );
  const programs = simulator.participants;
  const timersUs = roundestDurations(programs.flatMap(({ spec }) => [...programOf(spec).timersUs]));
  const isWorkQueue = scenario.guarantees.to === 'one';
  const workers = isWorkQueue ? workersAmong(programs) : [];
  const isServer = (id: number) => simulator.node(id).spec.role !== 'client' || workers.includes(id);
  const { totals } = profiling;
  const idleEventGapUs = Math.floor((plan.otherRoomsUs - plan.idleUs) / Math.max(1, totals.idle));
  return {
    nodes: programs.flatMap(({ id, name, spec }) => {
      const { role, stop, isReliable = false } = spec;
      const { handledRequests, name: programName } = programOf(spec);
      if ((oneShots ?? finishedOneShots(simulator)).has(name)) return [];
      const isClient = role === 'client';
      const usesDisk = profiling.writers.has(id);
      const isBackend = [...(profiling.callers.get(id) ?? [])].some(isServer);
      return {
        name,
        program: programName,
        isClient,
        isQueueWorker: workers.includes(id),
        isReliable,
        isBackend,
        usesDisk,
        handledRequests,
        stopGraceUs: stop?.graceUs,
      };
    }),
    rooms: profiling.rooms,
    broadcastUs: profiling.broadcastUs ?? guesses.broadcastUs,
    reconnectUs: profiling.reconnectUs ?? guesses.reconnectUs,
    restartUs: profiling.restartUs ?? (profiling.workloadStartUs ?? 0) + guesses.reconnectUs,
    events: [...profiling.events.values()].map(({ phase, node, kind, count }) => ({
      phase,
      kind,
      program: programOf(simulator.node(node).spec).name,
      patternAt: defined(patterns[kind], 'the pattern of an event'),
      count: phase === 'message' ? Math.ceil(count / profiling.messageCount) : count,
    })),
    messageEvents: Math.max(5, Math.ceil((totals.message - secondUs / idleEventGapUs) / profiling.messageCount)),
    restartEvents: startEvents + (profiling.restartUs === undefined ? 0 : totals.restart),
    timersUs: timersUs.length > 0 ? timersUs : guesses.timersUs,
    idleEventGapUs,
  };
}

function programOf({ program }: SimNodeSpec) {
  return defined(program, 'the program of a node');
}

/** The clients that got a job. A copy of their program that got none counts too, unless it can send. */
function workersAmong(nodes: readonly { readonly id: number; readonly spec: SimNodeSpec }[]): readonly number[] {
  const consumers = nodes.filter(({ spec }) => programOf(spec).deliveredIds.size > 0);
  const isIdleCopy = (copy: SimNodeSpec) =>
    !programOf(copy).handledRequests.has('broadcast') &&
    consumers.some(({ spec }) => programOf(spec).name === programOf(copy).name);
  return nodes.filter((node) => consumers.includes(node) || isIdleCopy(node.spec)).map(({ id }) => id);
}

/** A one-shot is a server program that does its work and exits, such as a migration. Success makes it `isReady`. */
function finishedOneShots({ nodes }: Simulator): ReadonlySet<string> {
  const isOneShot = ({ role, program }: SimNodeSpec) => role === 'server' && program?.isReady && !program.isRunning;
  return new Set(nodes.flatMap((node) => (node !== undefined && isOneShot(node.spec) ? node.name : [])));
}

/** People write multiples of 50 ms. Other durations come from jitter, or are the rest of a longer timer. */
function roundestDurations(durationsUs: readonly number[]): readonly number[] {
  const digits = (us: number) => String(us).replace(/0+$/, '').length;
  const round = [...new Set(durationsUs)].filter((us) => us % 50_000 === 0);
  return round.sort((a, b) => digits(a) - digits(b) || b - a).slice(0, maxTimers);
}

/**
 * All rooms but the first get their messages late, and from one member: a service that supports only one room may fail
 * on them. After the restart, members send at growing intervals.
 */
function profilingScenarioOf(scenario: Scenario): Scenario {
  const { workload, topology, limits, programs = [] } = scenario;
  const send = (client: number, room: string, atUs: number): PlannedOperation => ({
    atUs,
    node: clientName(client, programs),
    operation: { kind: 'broadcast', room, text: '' },
  });
  const operations = topology.rooms.slice(0, 3).flatMap(({ name, members }, roomIndex) => {
    if (roomIndex > 0) return members.slice(0, 1).map((client) => send(client, name, plan.otherRoomsUs));
    const delaysUs = Array.from({ length: 20 }, (_, nth) => nth ** 3 * 10_000 + 100_000);
    return members.slice(0, 5).flatMap((client, nth) => {
      const timesUs = [plan.messagesUs, ...delaysUs.map((us) => plan.restartUs + us)];
      return timesUs.map((atUs) => send(client, name, atUs + nth * 50_000));
    });
  });
  const exactly = (us: number) => ({ min: us, max: us });
  const disconnect: FaultRule = {
    verb: 'disconnect',
    target: { kind: 'one', role: 'client' },
    for: exactly(plan.onlineUs - plan.offlineUs),
    silent: false,
    timing: { kind: 'at', atUs: plan.offlineUs },
    atLeast: undefined,
  };
  const names = programs.flatMap(({ name, role, isReliable }) =>
    role === 'client' || isReliable ? [] : nodesOfProgram(name, programs),
  );
  const crash: FaultRule = {
    verb: 'crash',
    target: { kind: 'named', names },
    restart: exactly(plan.restartUs - plan.crashUs),
    timing: { kind: 'at', atUs: plan.crashUs },
    atLeast: undefined,
  };
  return {
    ...scenario,
    chaos: undefined,
    // No random requests of any kind.
    workload: { ...workload, broadcasts: 0, reads: 0, membership: 0 },
    operations: operations.sort((a, b) => a.atUs - b.atUs),
    faults: [disconnect, crash],
    limits: { ...limits, events: 100_000 },
  };
}

class ProfilingRun {
  broadcastUs: number | undefined;
  reconnectUs: number | undefined;
  restartUs: number | undefined;
  /** Times of the scenario count from here. */
  workloadStartUs: number | undefined;
  /** The simulator's events. The phase `reconnect` counts as idle. */
  readonly totals = { message: 0, idle: 0, restart: 0 };
  readonly rooms = new Set<string>();
  readonly writers = new Set<number>();
  /** By node, the other nodes that have opened a connection to it. */
  readonly callers = new Map<number, Set<number>>();
  readonly #sent = new Map<MessageId, { readonly room: RoomId; readonly node: NodeId; readonly atUs: number }>();
  readonly events = new Map<string, { phase: Phase; node: NodeId; kind: string; count: number }>();
  #offlineNode: NodeId | undefined;
  #previousEvent = 0;

  get messageCount(): number {
    return Math.max(1, [...this.#sent.values()].filter(({ atUs }) => atUs < plan.idleUs).length);
  }

  record(entry: TraceEntry): void {
    const { what, name, node, event, detail } = entry;
    if (what === 'operation') this.workloadStartUs ??= entry.atUs - plan.messagesUs;
    const atUs = entry.atUs - (this.workloadStartUs ?? entry.atUs);
    const kind = kindOf(entry);
    const period = periodAt(atUs);
    if (period && event !== this.#previousEvent) this.totals[period === 'reconnect' ? 'idle' : period]++;
    this.#previousEvent = event;
    if (period && period !== 'idle' && kind in patterns)
      getOrCreate(this.events, `${period} ${node} ${kind}`, () => ({ phase: period, node, kind, count: 0 })).count++;
    if (kind === 'disk write') this.writers.add(node);
    if (what === 'operation' && detail.kind === 'disconnect') this.#offlineNode = node;
    if (kind === 'send syn' && period === 'reconnect' && node === this.#offlineNode)
      this.reconnectUs ??= atUs - plan.onlineUs;
    if (kind === 'send syn' && entry.other !== node) getOrCreate(this.callers, entry.other, () => new Set()).add(node);
    if (what !== 'observe') return;
    if (name === 'broadcast') this.#sent.set(detail[1], { room: detail[0], node, atUs });
    if (name === 'outcome' && detail[2] === 'accepted') this.#answered(detail[1], atUs);
    if (name === 'delivered') this.#delivered(node, detail[0], detail[2].id, atUs);
  }

  #delivered(node: NodeId, room: RoomId, id: MessageId, atUs: number): void {
    const sent = this.#sent.get(id);
    if (sent?.room !== room) return;
    this.rooms.add(room);
    if (sent.node !== node) this.broadcastUs = Math.min(this.broadcastUs ?? plan.endUs, atUs - sent.atUs);
    this.#answered(id, atUs);
  }

  #answered(id: MessageId, atUs: number): void {
    if ((this.#sent.get(id)?.atUs ?? 0) > plan.restartUs) this.restartUs ??= atUs - plan.restartUs;
  }
}

function periodAt(atUs: number): Phase | 'idle' | undefined {
  if (atUs >= plan.restartUs) return 'restart';
  if (atUs < plan.messagesUs || atUs >= plan.otherRoomsUs) return undefined;
  if (atUs < plan.idleUs) return 'message';
  return atUs < plan.onlineUs ? 'idle' : 'reconnect';
}
