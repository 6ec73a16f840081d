import type { AnyPacket, Host, NodeId, OperationKind, Process } from '../../contract/index.ts';
import type { SimDisk } from '../disk/disk.ts';
import type { Interruption, Slowdown } from '../engine/trace.ts';
import type { CodeScope } from '../runtime/scope.ts';
import type { TabFault } from '../tab-faults.ts';
import type { NodeClock } from './clock.ts';
import type { Machine } from './machine.ts';
import type { Pacer } from './pacer.ts';
import type { RunQueue } from './run-queue.ts';
import { type BusyTimeListener, ServiceQueue } from './service-queue.ts';
import type { SimNodeSpec } from './spec.ts';
import type { ProcessTimers } from './timers.ts';

const noUsers: readonly SimNode[] = [];

/**
 * A simulated computer with its clocks and its disk. It survives crashes; its process does not. A user in the process
 * of another node has a node too, for its id and name, but no state except `host` and `isDisconnected`.
 */
export class SimNode {
  // Hot fields come first: with 100,000 nodes, loading a second cache line costs more than the read.
  readonly id: NodeId;
  /** Whether events may have to wait in `inbox` or `work`. */
  mayQueueEvents = false;
  state: 'up' | 'paused' | 'down' = 'down';
  /** Defined while up or paused, like `timers` and `host`. For a program, all three exist until the power fails. */
  process: Process<AnyPacket> | undefined;
  host: (Host<AnyPacket> & CodeScope) | undefined;
  timers: ProcessTimers | undefined;
  /** Defined while a node that runs a program has power. Its kernel is also `process`, and so gets all events. */
  machine: { readonly kernel: Machine; readonly runQueue: RunQueue } | undefined;
  readonly spec: SimNodeSpec;
  readonly clock: NodeClock;
  readonly disk: SimDisk;
  /** The node whose process runs this user; otherwise the node itself. */
  readonly runsOn: SimNode;
  /** The further users that its process runs. */
  otherUsers: readonly SimNode[] = noUsers;
  /** Whether a protocol's process has reported a `failure` after a disk error, and waits for a restart. */
  hasStopped = false;
  /** Whether its process is in the grace period of a deploy, and may have stopped serving. */
  isTerminating = false;
  /** Whether its process was asked to disconnect, and not yet to connect. */
  isDisconnected = false;
  /** The users for whose sake the machine is offline, with all others of its process. */
  offlineFor: Set<NodeId> | undefined;
  /** Whether its program was asked to hold the messages that it receives. */
  holdsMessages = false;
  /** The fault of its page that has yet to end. */
  tabFault: TabFault | undefined;
  /** Whether a restarted process has yet to report `recoveryEnded`, which its protocol declares. */
  awaitsRecoveryReport = false;
  /** Defined from the crash point at which its process has stopped until that crash is recorded. */
  interruption: Interruption | undefined;
  incarnation = 0;
  /** The number of the event in which its latest process has booted. */
  bootEvent = 0;
  retired = false;
  /** Packets that its application has not read yet. Defined only while it does not read. */
  inbox: ServiceQueue | undefined;
  /** Events that its process has not handled yet, because it is paused, slow or busy. */
  work: ServiceQueue | undefined;
  /** The time that a node with a capacity spends on the network. Unlike a fault, it outlives the process and the heal. */
  readonly capacity: ServiceQueue | undefined;
  /** Defined while a protocol's node with a capacity has a process. Then `work` is defined too. */
  pacer: Pacer | undefined;
  /** Called while its backlog has not been empty for a second. */
  onOverload: (() => void) | undefined;

  constructor(id: NodeId, spec: SimNodeSpec, clock: NodeClock, disk: SimDisk, runsOn?: SimNode) {
    this.id = id;
    this.spec = spec;
    this.clock = clock;
    this.disk = disk;
    this.runsOn = runsOn ?? this;
    this.capacity = spec.capacity === undefined ? undefined : new ServiceQueue();
  }

  /** Whether neither a process nor a kernel takes packets. */
  get isOff(): boolean {
    return this.state === 'down' && this.machine === undefined;
  }

  /** Whether it has a process that does not serve: one that is stopping, or one that is not yet back from a restart. */
  get isRecovering(): boolean {
    if (this.hasStopped || this.isTerminating || this.awaitsRecoveryReport) return true;
    const { role, program } = this.spec;
    const isBack = role === 'client' ? program?.hasLoggedIn : program?.isReady;
    return this.incarnation > 1 && isBack === false;
  }

  /** How many events, packets or connections wait for its capacity. */
  get backlog(): number {
    if (this.machine === undefined) return this.pacer?.backlog ?? 0;
    return this.machine.runQueue.readCount + (this.machine.kernel.unacceptedCount ?? 0);
  }

  /** How many of those it has taken from its backlog. */
  get handledCount(): number {
    return (this.machine?.runQueue ?? this.pacer)?.handledCount ?? 0;
  }

  /** Whether the issuer of a disk operation still runs. A kernel's operations end only with the power. */
  awaitsDisk(incarnation: number): boolean {
    return this.machine !== undefined || (this.state !== 'down' && this.incarnation === incarnation);
  }

  /** Puts its capacity into effect, if it has one. Until then, the network costs the node no time. */
  limitToCapacity(): void {
    if (this.spec.capacity === undefined || this.capacity === undefined) return;
    this.capacity.costUs = Math.round(1_000_000 / this.spec.capacity);
    this.capacity.onOverload = () => this.onOverload?.();
  }

  watchBusyTime(listener: BusyTimeListener | undefined): void {
    if (this.capacity !== undefined) this.capacity.busyTimeListener = listener;
  }

  handles(kind: OperationKind): boolean {
    return this.spec.handles?.(kind) ?? true;
  }

  get name(): string {
    return this.spec.name;
  }
}

/** The nodes of a run by id; index 0 is empty. */
export type SimNodes = readonly (SimNode | undefined)[];

export function nodeWithId(nodes: SimNodes, id: NodeId): SimNode {
  const node = nodes[id];
  if (node === undefined) throw new Error(`node ids are 1 to ${nodes.length - 1}, not ${id}`);
  return node;
}

/**
 * The ways to slow down a running process. `slow`: each handler takes time, and other events queue behind it.
 * `stop-reading`: the process reads no packets, while its other events continue. `slow-handler`: a client program holds
 * each message before it reports and acknowledges the message.
 */
export const slowdowns: readonly Slowdown[] = ['slow', 'stop-reading', 'slow-handler'];

export function isSlowed({ work, inbox, holdsMessages }: SimNode, slowdown: Slowdown): boolean {
  if (slowdown === 'slow-handler') return holdsMessages;
  if (slowdown === 'stop-reading') return inbox?.isStopped === true;
  return (work?.costUs ?? 0) > 0;
}
