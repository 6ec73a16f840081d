/** The status of a program across all its restarts. The run and its reports read it; the checker does not. */
import type { MessageId, NodeId, RoomId } from '../../contract/index.ts';

export interface ProgramStatus {
  /** The program's name in the scenario. */
  readonly name: string;
  /** The kinds of requests from tutti that the program listens for, such as `broadcast` and `join`. */
  readonly handledRequests: ReadonlySet<string>;
  /** By room, the messages that the program has reported as delivered. */
  readonly deliveredIds: ReadonlyMap<RoomId, ReadonlySet<MessageId>>;
  /** The last lines that it printed, oldest first. */
  readonly output: readonly string[];
  /** The same, without the lines of earlier processes. */
  readonly outputSinceStart: readonly string[];
  /** Host names that it has looked up, and that belong to no program. */
  readonly unknownHosts: ReadonlySet<string>;
  /** How often it has exited by itself. */
  readonly exitCount: number;
  /** The uncaught exception or the exit code of the latest exit. */
  readonly exitReason: string | undefined;
  /** How many of its child processes have crashed, such as by SIGABRT. */
  readonly childCrashCount: number;
  /** The signal of the latest such crash, and the error that was printed before it. */
  readonly childCrashReason: string | undefined;
  /** The errors with which it has crashed by itself, and was restarted. */
  readonly crashReasons: ReadonlySet<string>;
  readonly hasUsedNetwork: boolean;
  /** False between an exit and the next start. */
  readonly isRunning: boolean;
  /** It listens on a port, or it was a one-off job and has succeeded. */
  readonly isReady: boolean;
  /** Warnings about sources of nondeterminism that it has used. */
  readonly warnings: ReadonlySet<string>;
  /** The durations of its timers and timeouts, with three significant digits. Short ones are left out. */
  readonly timersUs: ReadonlySet<number>;
  connections(): readonly OpenConnection[];
}

/** An established connection. Both ends have the same `id`. */
export interface OpenConnection {
  readonly id: string;
  readonly peer: NodeId;
  readonly isOutgoing: boolean;
}
