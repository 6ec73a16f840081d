/**
 * Builds the deduplication keys of message violations. A key depends neither on program names nor on message content.
 */
import { itemAt } from '../../base/lists.ts';
import type { FindingKey } from '../../contract/finding-key.ts';
import type { NodeId } from '../../contract/index.ts';
import { type MessageCheck, messageChecks } from './checks.ts';
import type { Facts } from './exemptions.ts';
import { Reconnects } from './reconnects.ts';
import { Change, type MessageName, MessageRecord, never } from './records.ts';

/** The properties of an anomaly from which its deduplication key is built. */
export interface Sighting {
  readonly check: MessageCheck;
  readonly message: MessageName;
  /** Another message that is involved in the anomaly, such as the one that overtook `message`. */
  readonly related?: MessageName | undefined;
  /** The number of the event that shows the anomaly. Undefined if it only shows at the end of the history. */
  readonly seq: number | undefined;
  /** Set if a final read found the anomaly. `one-instance`: the read differs from that of another server instance. */
  readonly read?: 'fresh-client' | 'one-instance' | undefined;
  /** The nodes involved. The first is the node that observed the anomaly. */
  readonly nodes: readonly NodeId[];
}

/**
 * These checks can fail while a client is connected, or while it catches up after a reconnect. Those are usually
 * different bugs, so the finding's deduplication key records which case it was.
 */
const checksOfDelivery: readonly MessageCheck[] = ['undelivered', 'delivered-twice', 'edit-missed', 'deletion-missed'];

/** Caches results, so an instance is only valid until the history gets another event. */
export class MessageKeys {
  readonly #facts: Facts;
  readonly #reconnects: Reconnects;

  constructor(facts: Facts) {
    this.#facts = facts;
    this.#reconnects = new Reconnects(facts);
  }

  /** Returns the deduplication key of an anomaly. `all` has every anomaly of the same message and kind. */
  of(sighting: Sighting, all: readonly Sighting[]): FindingKey {
    const { check, message, read } = sighting;
    if (!(message instanceof MessageRecord)) return { check };
    if (messageChecks[check].kind === 'lost') return keyOfLoss(sighting, message);
    if (read === 'one-instance') return { check, at: read };
    if (!checksOfDelivery.includes(check) || this.#facts.guarantees.to === 'one') return { check };
    return { check, at: this.#viewpointOf(sighting, message, all) };
  }

  #viewpointOf({ nodes, related, seq }: Sighting, message: MessageRecord, all: readonly Sighting[]): FindingKey['at'] {
    const receiver = message.room.receiverOf(itemAt(nodes, 0));
    // If a final read shows the anomaly too, it is in the stored history, and the clients' reconnects are irrelevant.
    if (receiver === undefined || all.some(({ read }) => read !== undefined)) return 'fresh-client';
    const awaited = related instanceof Change ? related : message;
    const untilSeq = seq ?? Math.min(awaited.declaredLostSeq, this.#facts.faults.finalCrashSeq - 1);
    if (this.#reconnects.isAround(awaited, receiver, untilSeq)) return 'reconnected-client';
    return all.every((each) => each.nodes[0] === message.sender) ? 'sender' : 'connected-client';
  }
}

/**
 * The checks `validity` and `acknowledged-lost` share one deduplication key, because they differ only in whether a
 * server crashed, and keys do not depend on faults.
 */
function keyOfLoss({ read }: Sighting, { firstReceiver, acknowledgedSeq }: MessageRecord): FindingKey {
  if (firstReceiver === undefined && read !== 'one-instance')
    return { check: 'lost', acknowledged: acknowledgedSeq !== never };
  return { check: 'lost', at: read ?? 'fresh-client' };
}
