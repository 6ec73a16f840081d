/** What the three questions are asked about, and what they may read. */
import type { Clients } from './clients.ts';
import type { DeliveryPath, Disturbances } from './exempt/disturbances.ts';
import type { FailedSends } from './exempt/failed-sends.ts';
import type { MessageStore } from './message-store.ts';
import type { MessageCheckerOptions, MessageRecord } from './records.ts';

/**
 * How strictly missing messages are checked.
 * - `finished`: all messages have had time to arrive.
 * - `unfinished`: a missing message is a violation only if the ordering guarantee forbids it to arrive now.
 * - `pending`: like `finished`, but the check may stop once it has found a violation.
 */
export type Strictness = 'finished' | 'unfinished' | 'pending';

/** A message that none of its `receivers` got. */
export interface Miss extends DeliveryPath {
  /** A later message that the receiver got, although it never got the missing one. */
  readonly laterMessage?: MessageRecord | undefined;
  /**
   * The number of the event at which the receiver skipped the missing message: it got `laterMessage`, so the ordering
   * guarantee forbids the missing message to arrive afterwards. `never` if there is no such event.
   */
  readonly skippedSeq: number;
  /** The system has dropped the message by its retention, or it may be older than the list that the client displays. */
  readonly isTooOld?: boolean | undefined;
  readonly stage: Strictness;
}

/** The history so far. */
export interface Facts extends MessageCheckerOptions {
  readonly store: MessageStore;
  readonly clients: Clients;
  readonly disturbances: Disturbances;
  readonly failedSends: FailedSends;
}
