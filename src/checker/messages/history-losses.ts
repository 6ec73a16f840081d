/**
 * Finds the restart that has taken a message from the history. A long run has many restarts, and the read comes last.
 * A restart takes the newest messages, so it lies between the lost message and the next one that has survived:
 *
 * 1. m1 is acknowledged. A gateway restarts.
 * 2. m2 is acknowledged. The store restarts, and forgets both.
 * 3. m3 is acknowledged. The gateway restarts again.
 * 4. The final read returns only m3. The store has restarted last before m3, so it has taken m1 and m2.
 *
 * Without a restart in that time, the history has never had the message.
 */
import { partitionPoint } from '../../base/lists.ts';
import type { EventOf } from './events.ts';
import type { Fault, FaultLog } from './fault-log.ts';
import { type MessageCheckerOptions, type MessageRecord, never } from './records.ts';

export class HistoryLosses {
  readonly #options: MessageCheckerOptions;
  readonly #faults: FaultLog;
  /** By lost message. The first read that lacks it decides. */
  readonly #takenSeqs = new Map<Readonly<MessageRecord>, number | undefined>();

  constructor(options: MessageCheckerOptions, faults: FaultLog) {
    this.#options = options;
    this.#faults = faults;
  }

  /** A final read has returned `items`, and lacks `missing`. */
  add(read: EventOf<'read'>, missing: Iterable<MessageRecord>, items: readonly MessageRecord[]): void {
    const { finalCrashSeq } = this.#faults;
    const survivors = items.toSorted((one, other) => one.sentSeq - other.sentSeq);
    for (const message of missing) {
      if (this.#takenSeqs.has(message)) continue;
      const next = survivors[partitionPoint(survivors, ({ sentSeq }) => sentSeq < message.committedSeq)];
      const untilSeq = Math.min(next?.committedSeq ?? never, read.seq);
      const takenSeq = read.seq > finalCrashSeq ? never : this.#findRestart(message, untilSeq)?.startSeq;
      this.#takenSeqs.set(message, takenSeq);
    }
  }

  /** The start of the restart that has taken the message. `never` for the final crash, which follows all deliveries. */
  takenSeqOf(message: Readonly<MessageRecord>): number | undefined {
    return this.#takenSeqs.get(message);
  }

  /** The same server may have lost the message in the same way before. */
  #findRestart(message: MessageRecord, untilSeq: number): Fault | undefined {
    const onPath = this.#faults.on({ message, receivers: [] }).filter(({ scope }) => scope === 'crash');
    const crashes = onPath.filter(({ startSeq, endSeq }) => endSeq > message.sentSeq && startSeq < untilSeq);
    const last = crashes.at(-1);
    if (last === undefined) return undefined;
    const isPowerLoss = (crash: Fault) => crash.node !== undefined && this.#options.lostPower?.(crash.node, crash);
    return crashes.find((crash) => crash.node === last.node && isPowerLoss(crash) === isPowerLoss(last));
  }
}
