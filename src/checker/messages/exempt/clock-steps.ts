/**
 * Computes how much older a message may look to servers whose wall clocks have jumped. With age-based retention, they
 * may then delete it early. One server timestamps the message before it is acknowledged, and the same or another server
 * checks the timestamp:
 *
 * 1. m1 is acknowledged, under `history: 1d`.
 * 2. The clock of one server steps forward by two days.
 * 3. m2 is acknowledged. To that server, m1 looks two days old, and m2 looks new.
 * 4. But if another server with a correct clock has timestamped m2, then m2 looks two days old too.
 */
import type { NodeId } from '../../../contract/index.ts';
import type { Interval, MessageRecord } from '../records.ts';
import type { Contacts } from './contacts.ts';

/** After this clock step, the server's wall clock is ahead by a total of `offsetUs`. */
interface Reading<Step> {
  readonly step: Step;
  readonly offsetUs: number;
}

interface Aging<Step> {
  /** The clock step that makes the message look older by `extraUs`. */
  readonly step: Step;
  readonly extraUs: number;
}

export class ClockSteps<Step extends Interval> {
  readonly #byServer = new Map<NodeId, Reading<Step>[]>();
  readonly #contacts: Contacts;

  constructor(contacts: Contacts) {
    this.#contacts = contacts;
  }

  get isEmpty(): boolean {
    return this.#byServer.size === 0;
  }

  /** `byUs` is negative for a step back. */
  add(server: NodeId, step: Step, byUs: number): void {
    const readings = this.#byServer.getOrInsertComputed(server, () => []);
    readings.push({ step, offsetUs: (readings.at(-1)?.offsetUs ?? 0) + byUs });
  }

  /**
   * Returns the largest amount by which clock jumps before the event `untilSeq` can have inflated the message's
   * apparent age. Only the servers that these clients use are considered.
   */
  agingOf(message: MessageRecord, clients: readonly NodeId[], untilSeq: number): Aging<Step> | undefined {
    if (this.isEmpty) return undefined;
    const servers = this.#contacts.serversOf(clients) ?? [...this.#byServer.keys()];
    const stampedSeq = Math.min(message.committedSeq, untilSeq);
    const stamps = servers.flatMap((server) => this.#readingsOf(server, message.sentSeq, stampedSeq));
    const checks = servers.flatMap((server) => this.#readingsOf(server, message.sentSeq, untilSeq));
    let largest: Aging<Step> | undefined;
    for (const stamp of stamps) {
      for (const check of checks) {
        const extraUs = (check?.offsetUs ?? 0) - (stamp?.offsetUs ?? 0);
        const step = (check ?? stamp)?.step;
        if (step !== undefined && extraUs > (largest?.extraUs ?? 0)) largest = { step, extraUs };
      }
    }
    return largest;
  }

  /** Returns each offset that the server's clock had between two events. Undefined stands for the unstepped clock. */
  #readingsOf(server: NodeId, fromSeq: number, untilSeq: number): readonly (Reading<Step> | undefined)[] {
    const readings = (this.#byServer.get(server) ?? []).filter(({ step }) => step.startSeq < untilSeq);
    const first = readings.findLast(({ step }) => step.startSeq < fromSeq);
    return [first, ...readings.filter(({ step }) => step.startSeq > fromSeq)];
  }
}
