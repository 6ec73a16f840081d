/**
 * The simulated kernel of a node that runs a program. It gets packets, timers and disk completions whenever the node
 * has power, even while the process is down, paused or slow. Those faults delay only the tasks of the process.
 */
import type { ErrorOrigin } from '../../contract/finding-key.ts';
import type { AnyPacket, Host, MessageId, NodeId, Observer, Operation, Process } from '../../contract/index.ts';
import type { SimDisk } from '../disk/disk.ts';
import type { EffectKind, SocketCall, StepKind } from '../engine/trace.ts';
import type { TabAction } from '../tab-faults.ts';
import type { PageControl } from './page.ts';

export interface Machine<Packet extends AnyPacket = AnyPacket> extends Process<Packet> {
  /** `user` is the machine's own node, or one of the further users of its process. */
  perform?(operation: Operation, user?: NodeId): void;
  /** The machine's ends of connections to other machines. */
  readonly connectionCount?: number;
  /** The connections in accept queues that have no task yet. A listener has one task at a time. */
  readonly unacceptedCount?: number;
  /** The established connections to other machines that a process holds. Both ends of a connection have its `id`. */
  connections?(): readonly { readonly id: string; readonly peer: NodeId }[];
  /** This end gets a reset from the network. */
  resetConnection?(id: string): void;
  /** Called at the end of each event, after the tasks of the process. */
  endEvent(): void;
  /** A deploy gives a program with an image a new container. `isUpgraded`: the process runs the next version. */
  startProcess(isDeploy: boolean, isUpgraded: boolean): void;
  /** SIGKILL. Also called after `MachineHost.exit`. */
  killProcess(): void;
  /** If the signal ends the process, the next one starts `restartUs` later. */
  signal(name: string, restartUs: number): void;
  /** Asks a client program to hold the messages that it receives, or to release them. */
  holdMessages?(isOn: boolean): void;
  /** Asks a user of a client program to fail its next delivery, or takes that back. */
  failHandler?(user: NodeId, isOn: boolean): void;
  requestTabAction?(action: TabAction): void;
  /** Called before the workload and the faults begin, if the run has waited for its programs. */
  endStartup?(): void;
  /** Makes all changes of files durable, at once and without faults. */
  writeBack?(): void;
  /** Starts a command beside the process. If the process ends first, the command ends without `onEnd`. */
  exec?(request: ExecRequest): void;
  /** It answers only if the program `isPage`. */
  readonly page?: PageControl;
  /** Also called at the end of the run. Frees real resources, and sends nothing. */
  powerOff(): void;
}

export interface MachineHost<Packet extends AnyPacket = AnyPacket> extends Host<Packet> {
  /** The raw device under `disk`, for the kernel to mount its file system on. */
  readonly device: Pick<SimDisk, 'mount'>;
  /**
   * A random value that depends on the seed, the name, and how often the name was used since the process started.
   * `draw` turns a random 32-bit word into the value. Default: 0.
   */
  decide(name: string, connection: string, draw: (word: number) => number): number;
  /** Like `decide`, for whether a thread is preempted before its next system call. */
  decidePreemption(tid: number, draw: (word: number) => number): number;
  /** Call this before each effect of the process. False: the process must stop there, and a crash ends the event. */
  passCrashPoint(effect: EffectKind): boolean;
  /**
   * The process takes a step to which the event `cause` has led; default: the current event. Returns for how many
   * microseconds a hold delays the step, which is mostly 0.
   */
  takeStep(kind: StepKind | 'immediate', cause?: number): number;
  /** Whether the turns of the process's event loop are steps at present. */
  watchesTurns(): boolean;
  /** Says that the process has threads whose locks a hold can wait for. */
  offerLocks(): void;
  /** Whether a hold waits for a lock of the request that the event `cause` has read. Call it before each instruction. */
  watchInstruction(cause: number): boolean;
  /** Like `observe`, for any user of the process. */
  observerOf(user: NodeId): Observer;
  /** Runs a task of the process when this handler returns, or later if a fault delays the process. */
  schedule(task: ProcessTask): void;
  /** Virtual time. It is only for reports, so the digest ignores it. */
  nowUs(): number;
  /** The number of the current event. Only for reports, and for the `cause` of a step. */
  event(): number;
  /** Whether any fault has happened in the run, on any node. Only for reports. */
  hasFaultHappened(): boolean;
  countHeldMessage(): void;
  /** The user's handler has failed for this message, as `failHandler` has asked. */
  onHandlerError(user: NodeId, message: MessageId): void;
  /** A callback of the user's client library has failed, which ends its connection. */
  onClientFailure(user: NodeId): void;
  /** The page has performed a requested action. */
  countTabAction(action: TabAction): void;
  /** An operator's command runs for a user of the machine, until the returned function is called. */
  startCommand(user: NodeId): () => void;
  /** Traces why the process has ended, such as `exit code 3`. */
  reportExitReason(reason: string, frame?: string, origin?: ErrorOrigin): void;
  /** Undefined unless the run is traced. The digest ignores these calls. */
  readonly traceSocket?: ((call: SocketCall, peer: NodeId) => void) | undefined;
  readonly traceOutput?: ((text: string, command?: string) => void) | undefined;
  readonly traceChildCrash?: ((binary: string, signal: string) => void) | undefined;
  readonly tracePreemption?: ((description: string) => void) | undefined;
  /**
   * The process has exited. The node goes down after this handler, and restarts `restartUs` later, or after a backoff.
   */
  exit(exit: ProcessExit): void;
}

/** A command that a user runs on a machine, and its complete output. */
export interface ExecRequest {
  readonly words: readonly string[];
  write(stream: 'stdout' | 'stderr', bytes: Uint8Array): void;
  onEnd(end: ExecEnd): void;
}

export type ExecEnd =
  | { readonly type: 'exited'; readonly code: number; readonly signal?: string }
  | { readonly type: 'timeout'; readonly afterUs: number }
  /** `errno` is the error of execve(2), such as `ENOENT`. */
  | { readonly type: 'not-started'; readonly errno: string };

export interface ProcessExit {
  readonly restartUs: number;
  readonly hasFailed: boolean;
  /** Whether an injected signal has asked for the exit. */
  readonly isRequested: boolean;
}

/** A piece of work for the process, such as handling a readable socket. */
export interface ProcessTask {
  /** A capacity, and a fault that stops a node's reading, delay only such tasks. */
  readonly readsNetwork: boolean;
  run(): void;
}

/** Thrown if a program needs more time or more of the real machine than tutti allows. The run ends at once, undecided. */
export class OutOfResources extends Error {}
