/** Makes the keys of violations of messages. They name no program, and depend on no payload. */
import { itemAt } from '../../base/lists.ts';
import type { FindingKey } from '../../contract/finding-key.ts';
import type { NodeId } from '../../contract/index.ts';
import { type MessageCheck, messageChecks } from './checks.ts';
import type { Facts } from './exemptions.ts';
import { Reconnects } from './reconnects.ts';
import { Change, type MessageName, MessageRecord, never } from './records.ts';

/** The facts of an anomaly that decide its key. */
export interface Sighting {
  readonly check: MessageCheck;
  readonly message: MessageName;
  /** The second message, if there is one: for example the one that overtook the first. */
  readonly related?: MessageName | undefined;
  /** Undefined for the end of the history. */
  readonly seq: number | undefined;
  /** Set if a final read shows it. `one-instance`: the read differs from that of another instance of the server. */
  readonly read?: 'fresh-client' | 'one-instance' | undefined;
  /** The first one shows it. */
  readonly nodes: readonly NodeId[];
}

/** The checks that a mistake in live delivery fails, and also a mistake in a catch-up. */
const checksOfDelivery: readonly MessageCheck[] = ['undelivered', 'delivered-twice', 'edit-missed', 'deletion-missed'];

/** For one pass over the history so far. */
export class MessageKeys {
  readonly #facts: Facts;
  readonly #reconnects: Reconnects;

  constructor(facts: Facts) {
    this.#facts = facts;
    this.#reconnects = new Reconnects(facts);
  }

  /** `all` are the sightings with the same message and kind. */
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
    // If the history has a message twice, the connections of the members make no difference.
    if (receiver === undefined || all.some(({ read }) => read !== undefined)) return 'fresh-client';
    const awaited = related instanceof Change ? related : message;
    const untilSeq = seq ?? Math.min(awaited.declaredLostSeq, this.#facts.faults.finalCrashSeq - 1);
    if (this.#reconnects.isAround(awaited, receiver, untilSeq)) return 'reconnected-client';
    return all.every((each) => each.nodes[0] === message.sender) ? 'sender' : 'connected-client';
  }
}

/** `validity` and `acknowledged-lost` share a key. They differ only by a crash, and faults are no part of a key. */
function keyOfLoss({ read }: Sighting, { firstReceiver, acknowledgedSeq }: MessageRecord): FindingKey {
  if (firstReceiver === undefined && read !== 'one-instance')
    return { check: 'lost', acknowledged: acknowledgedSeq !== never };
  return { check: 'lost', at: read ?? 'fresh-client' };
}
