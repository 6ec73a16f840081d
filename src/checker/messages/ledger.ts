/**
 * The delivery ledger: it assigns exactly one state to each pair of a message and a possible receiver. A receiver is
 * one room membership of a client, all consumers of a queue together, or a final read. Probe messages count like other
 * messages. Source: Jepsen's `set-full` and `total-queue`.
 */
import { assert } from '../../base/assert.ts';
import type { MessageId, NodeId, RoomId } from '../../contract/index.ts';
import type { Disturbance } from './exempt/disturbances.ts';
import { type Exemption, type ExemptionReason, exemptions } from './reasons.ts';
import type { MessageCheckerOptions, MessageRecord } from './records.ts';

/** The number of deliveries in each state. Invariant: the five counts add up to `total`. */
export interface Ledger {
  /** The number of pairs of a message and a possible receiver. */
  readonly total: number;
  readonly delivered: number;
  readonly notExpected: number;
  readonly tolerated: number;
  readonly findings: number;
  readonly undecided: number;
  /** The first 100 tolerated losses. */
  readonly toleratedLosses: readonly LedgerEntry[];
  /** The first 100 missing deliveries that the checker could not judge. Those of a failed read are left out. */
  readonly undecidedLosses: readonly LedgerEntry[];
}

export interface LedgerEntry {
  readonly message: MessageId;
  readonly room: RoomId;
  /** The receiver's name. Null for a work queue, where any consumer will do, and in a room without members. */
  readonly receiver: string | null;
  readonly reason: ExemptionReason;
  /**
   * The disturbance that explains the loss. Null if the checker could not judge the loss, or if the loss needs no
   * fault, like a refusal. Also null if several faults together exceeded the fault model; the run's `outsideModel` lists
   * those.
   */
  readonly fault: {
    readonly name: string;
    /** The node that the fault hit. For a link fault, the nodes at the other ends follow. */
    readonly nodes: readonly string[];
    /** Both times are null in a log without timestamps. `endUs` is also null if the fault never ended. */
    readonly startUs: number | null;
    readonly endUs: number | null;
  } | null;
}

export type LedgerState = 'delivered' | 'notExpected' | 'tolerated' | 'findings' | 'undecided';

const maxEntries = 100;

export class LedgerBuilder {
  readonly #options: Pick<MessageCheckerOptions, 'nameOfNode'>;
  readonly #counts: Record<LedgerState, number>;
  readonly #toleratedLosses: LedgerEntry[];
  readonly #undecidedLosses: LedgerEntry[];

  /** Starts as a copy of `earlier`. */
  constructor(options: Pick<MessageCheckerOptions, 'nameOfNode'>, earlier?: LedgerBuilder) {
    this.#options = options;
    this.#counts = earlier
      ? { ...earlier.#counts }
      : { delivered: 0, notExpected: 0, tolerated: 0, findings: 0, undecided: 0 };
    this.#toleratedLosses = earlier ? [...earlier.#toleratedLosses] : [];
    this.#undecidedLosses = earlier ? [...earlier.#undecidedLosses] : [];
  }

  /** Whether `undecidedLosses` has room for more entries. */
  get listsUndecided(): boolean {
    return this.#undecidedLosses.length < maxEntries;
  }

  hasUndecided(reason: ExemptionReason): boolean {
    return this.#undecidedLosses.some((entry) => entry.reason === reason);
  }

  get findingCount(): number {
    return this.#counts.findings;
  }

  add(state: LedgerState, count = 1): void {
    assert(count >= 0, 'no message has two states for one receiver');
    this.#counts[state] += count;
  }

  addExempted(message: MessageRecord, receiver: NodeId | undefined, exemption: Exemption): void {
    const { state } = exemptions[exemption.reason];
    this.add(state === 'not expected' ? 'notExpected' : state);
    if (state === 'undecided') this.listUndecided(message, receiver, exemption);
    if (state === 'tolerated' && this.#toleratedLosses.length < maxEntries)
      this.#toleratedLosses.push(this.#entryOf(message, receiver, exemption));
  }

  /** Adds an entry to `undecidedLosses` without changing the counts. */
  listUndecided(message: MessageRecord, receiver: NodeId | undefined, exemption: Exemption): void {
    if (this.listsUndecided) this.#undecidedLosses.push(this.#entryOf(message, receiver, exemption));
  }

  /** Asserts that the counts add up to `total`, which the caller must compute independently of the checks. */
  close(total: number): Ledger {
    const { delivered, notExpected, tolerated, findings, undecided } = this.#counts;
    const sum = delivered + notExpected + tolerated + findings + undecided;
    assert(sum === total, `the ledger has a state for each of ${total} pairs, but has ${sum}`);
    return {
      total,
      ...this.#counts,
      toleratedLosses: this.#toleratedLosses,
      undecidedLosses: this.#undecidedLosses,
    };
  }

  #entryOf(message: MessageRecord, receiver: NodeId | undefined, { reason, disturbance }: Exemption): LedgerEntry {
    return {
      message: message.id,
      room: message.room.name,
      receiver: receiver === undefined ? null : this.#options.nameOfNode(receiver),
      reason,
      fault: disturbance === undefined || reason === 'unknown-fault' ? null : this.#describe(disturbance),
    };
  }

  #describe({ name, node, peers = [], startUs, endUs }: Disturbance): LedgerEntry['fault'] {
    const nodes = node === undefined ? [] : [node, ...peers];
    return { name, nodes: nodes.map(this.#options.nameOfNode), startUs: startUs ?? null, endUs: endUs ?? null };
  }
}

/** Whether each message has reached each receiver that must get it. */
export function isClean({ total, delivered, notExpected }: Ledger): boolean {
  return delivered + notExpected === total;
}
