/** The status of a program across all its restarts. The run and its reports read it; the checker does not. */
import type { MessageId, RoomId } from '../../contract/index.ts';

export interface ProgramStatus {
  /** The program's name in the scenario. */
  readonly name: string;
  /** The kinds of requests from tutti that the program listens for, such as `broadcast` and `join`. */
  readonly handledRequests: ReadonlySet<string>;
  /** By room, the messages that the program has reported as delivered. */
  readonly deliveredIds: ReadonlyMap<RoomId, ReadonlySet<MessageId>>;
  /** False between an exit and the next start. */
  readonly isRunning: boolean;
  /** It listens on a port, or it was a one-off job and has succeeded. */
  readonly isReady: boolean;
  /** The durations of its timers and timeouts, with three significant digits. Short ones are left out. */
  readonly timersUs: ReadonlySet<number>;
}
