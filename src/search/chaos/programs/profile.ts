/**
 * Measures the timing of programs in one short profiling run: a few messages, and one disconnect. The generator of
 * random scenarios scales its times by the result, so it needs no knowledge of the programs.
 */

import type { Message, MessageId, NodeId, RoomId } from '../../../contract/index.ts';
import { getOrCreate } from '../../../contract/maps.ts';
import { execute, type RunOptions } from '../../../run/execution.ts';
import type { FaultRule, PlannedOperation, Scenario } from '../../../scenario/index.ts';
import { clientName } from '../../../scenario/index.ts';
import { operationOf, type SimNodeSpec, type Simulator, type TraceEntry } from '../../../simulator/index.ts';
import { scheduleOfSeed } from '../../../simulator/random/index.ts';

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
  /** It has written at least once for every two messages, as a log or a database does. */
  readonly writesMessages: boolean;
  /** The kinds of requests that the program listens for, such as `broadcast` and `join`. */
  readonly handledRequests: ReadonlySet<string>;
  readonly stopGraceUs?: number | undefined;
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
  /** The durations of the programs' own timers. Never empty. */
  readonly timersUs: readonly number[];
  /** Mean time between two events while nobody sends. The shorter it is, the more CPU idle virtual time costs. */
  readonly idleEventGapUs: number;
}

const secondUs = 1_000_000;
/** The part of the profiling run in which nobody sends. */
const idle = { fromUs: 2 * secondUs, untilUs: 4 * secondUs };
const offlineUs = 300_000;
const endUs = 8 * secondUs;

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
    if (operationOf(entry)?.kind === 'disconnect') oneShots ??= finishedOneShots(running!);
    if (entry.what === 'heal') running?.stop();
  };
  const { simulator } = execute(
    {
      ...options,
      scenario: profilingScenarioOf(scenario),
      schedule: { ...profilingSchedule, healAtUs: endUs },
      keepGoing: true,
    },
    { tracer: { record }, onStart: (execution) => (running = execution.simulator) },
  );
  const programs = simulator.participants;
  const timersUs = roundestDurations(programs.flatMap(({ spec }) => [...spec.program!.timersUs]));
  const isWorkQueue = scenario.guarantees.to === 'one';
  const workers = isWorkQueue ? workersAmong(programs) : [];
  const isServer = (id: number) => simulator.node(id).spec.role !== 'client' || workers.includes(id);
  return {
    nodes: programs.flatMap(({ id, name, spec: { role, program, stop, isReliable = false } }) => {
      const { handledRequests, name: programName } = program!;
      if ((oneShots ?? finishedOneShots(simulator)).has(name)) return [];
      const [isClient, usesDisk] = [role === 'client', profiling.writers.has(id)];
      const isBackend = [...(profiling.callers.get(id) ?? [])].some(isServer);
      return [
        {
          name,
          program: programName,
          isClient,
          isQueueWorker: workers.includes(id),
          isReliable,
          isBackend,
          usesDisk,
          writesMessages: profiling.writesMessages(id),
          handledRequests,
          stopGraceUs: stop?.graceUs,
        },
      ];
    }),
    rooms: profiling.rooms,
    broadcastUs: profiling.broadcastUs ?? guesses.broadcastUs,
    reconnectUs: profiling.reconnectUs ?? guesses.reconnectUs,
    timersUs: timersUs.length > 0 ? timersUs : guesses.timersUs,
    idleEventGapUs: Math.floor((idle.untilUs - idle.fromUs) / Math.max(1, profiling.idleEvents)),
  };
}

/** The clients that got a job. A copy of their program that got none counts too, unless it can send. */
function workersAmong(nodes: readonly { readonly id: number; readonly spec: SimNodeSpec }[]): readonly number[] {
  const consumers = nodes.filter(({ spec }) => spec.program!.deliveredIds.size > 0);
  const isIdleCopy = ({ program }: SimNodeSpec) =>
    !program!.handledRequests.has('broadcast') && consumers.some(({ spec }) => spec.program!.name === program!.name);
  return nodes.filter((node) => consumers.includes(node) || isIdleCopy(node.spec)).map(({ id }) => id);
}

/** The random choices of the run come from a fixed seed, whose name has no meaning. */
const profilingSchedule = scheduleOfSeed('calm');

/** A one-shot is a server program that does its work and exits, such as a migration. Success makes it `isReady`. */
function finishedOneShots({ nodes }: Simulator): ReadonlySet<string> {
  const isOneShot = ({ role, program }: SimNodeSpec) => role === 'server' && program?.isReady && !program.isRunning;
  return new Set(nodes.flatMap((node) => (node !== undefined && isOneShot(node.spec) ? node.name : [])));
}

/** People write round durations. The others come from jitter, or are the rest of a longer timer. */
function roundestDurations(durationsUs: readonly number[]): readonly number[] {
  const digits = (us: number) => String(us).replace(/0+$/, '').length;
  return [...new Set(durationsUs)].sort((a, b) => digits(a) - digits(b) || b - a).slice(0, maxTimers);
}

/** All rooms but the first get their messages near the end: a service that supports only one room may fail on them. */
function profilingScenarioOf(scenario: Scenario): Scenario {
  const { workload, topology, limits } = scenario;
  const operations = topology.rooms.slice(0, 3).flatMap(({ name: room, members }, roomIndex) =>
    members.slice(0, 5).map((client, nth): PlannedOperation => {
      const atUs = (roomIndex === 0 ? secondUs : endUs - secondUs) + nth * 100_000;
      return { atUs, node: clientName(client, scenario.programs), operation: { kind: 'broadcast', room, text: '' } };
    }),
  );
  const disconnect: FaultRule = {
    verb: 'disconnect',
    target: { kind: 'one', role: 'client' },
    for: { min: offlineUs, max: offlineUs },
    silent: false,
    timing: { kind: 'at', atUs: idle.untilUs },
    atLeast: undefined,
  };
  return {
    ...scenario,
    chaos: undefined,
    // No random requests of any kind.
    workload: { ...workload, broadcasts: 0, reads: 0, membership: 0 },
    operations,
    faults: [disconnect],
    limits: { ...limits, events: 100_000 },
  };
}

class ProfilingRun {
  broadcastUs: number | undefined;
  reconnectUs: number | undefined;
  idleEvents = 0;
  readonly rooms = new Set<string>();
  readonly writers = new Set<number>();
  /** By node, the other nodes that have opened a connection to it. */
  readonly callers = new Map<number, Set<number>>();
  /** By message id. */
  readonly #sent = new Map<MessageId, { readonly room: RoomId; readonly node: NodeId; readonly atUs: number }>();
  /** Times of the scenario count from here. The first request comes one second later. */
  #workloadStartUs = Number.POSITIVE_INFINITY;
  #latestConnect: TraceEntry | undefined;
  #previousEvent = 0;
  /** Between the first message and the idle period: the messages, and the writes by node. */
  #messageCount = 0;
  readonly #writeCounts = new Map<number, number>();

  writesMessages(node: number): boolean {
    return 2 * (this.#writeCounts.get(node) ?? 0) >= Math.max(1, this.#messageCount);
  }

  record(entry: TraceEntry): void {
    const { what, name, node, atUs, event, detail } = entry;
    if (what === 'operation') this.#workloadStartUs = Math.min(this.#workloadStartUs, atUs - secondUs);
    const isIdle = atUs >= this.#workloadStartUs + idle.fromUs && atUs < this.#workloadStartUs + idle.untilUs;
    if (isIdle && event !== this.#previousEvent) this.idleEvents++;
    this.#previousEvent = event;
    const isWrite = what === 'disk' && name === 'write';
    if (isWrite) this.writers.add(node);
    if (atUs >= this.#workloadStartUs && atUs < this.#workloadStartUs + idle.fromUs) {
      if (isWrite) this.#writeCounts.set(node, (this.#writeCounts.get(node) ?? 0) + 1);
      if (what === 'observe' && name === 'broadcast') this.#messageCount++;
    }
    if (what === 'operation' && detail.kind === 'connect') this.#latestConnect = entry;
    if (what === 'send' && detail.kind === 'syn' && node === this.#latestConnect?.node)
      this.reconnectUs ??= atUs - this.#latestConnect.atUs;
    if (what === 'send' && detail.kind === 'syn' && entry.other !== node)
      getOrCreate(this.callers, entry.other, () => new Set()).add(node);
    if (what === 'observe' && name === 'broadcast') this.#sent.set(detail[1], { room: detail[0], node, atUs });
    if (what === 'observe' && name === 'delivered') this.#delivered(entry, detail[0], detail[2]);
  }

  #delivered(entry: TraceEntry, room: RoomId, { id }: Message): void {
    const sent = this.#sent.get(id);
    if (sent?.room !== room) return;
    this.rooms.add(room);
    if (sent.node !== entry.node) this.broadcastUs = Math.min(this.broadcastUs ?? endUs, entry.atUs - sent.atUs);
  }
}
