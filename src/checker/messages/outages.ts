/**
 * Measures the longest time after a fault in which a receiver got nothing, although messages were sent to it. This is
 * only a statistic, and never a violation. Idle periods without messages do not count:
 *
 * 1. A server restarts at 10 s.
 * 2. c2 misses m1, m2 and m3, which are sent at 20 s, 50 s and 80 s.
 * 3. m4 is sent at 900 s, and reaches c2 at 902 s.
 * 4. c2 has had two outages: from 20 s to 80 s, and from 900 s to 902 s.
 */
import { itemAt, lastOf } from '../../base/lists.ts';
import type { RoomId } from '../../contract/index.ts';
import type { Disturbance } from './exempt/disturbances.ts';
import { effects } from './exempt/disturbances.ts';
import type { Facts } from './facts.ts';
import { type MessageRecord, never, type Receiver, type RoomRecord } from './records.ts';

export interface Outage {
  /** The receiver's name. Null for a work queue, whose consumers are measured together. */
  readonly receiver: string | null;
  readonly room: RoomId;
  readonly startUs: number;
  readonly durationUs: number;
}

/**
 * A wait up to this long is ordinary latency, and not an outage. So nearly all deliveries skip the search for faults.
 */
export const minOutageUs = 1_000_000;

/** An interval in which a receiver got nothing, although `messages` were sent to it. */
interface Wait {
  readonly receiver: Receiver;
  /** The messages that the receiver was waiting for. There is at least one. */
  readonly messages: readonly MessageRecord[];
  readonly startUs: number;
  readonly endUs: number;
}

export class OutageMeter {
  readonly #facts: Facts;
  readonly #isQueue: boolean;
  /** For each work queue, the time at which any of its consumers last got a message. */
  readonly #queues = new Map<RoomRecord, { lastArrivalUs: number }>();
  #longestEnded: Outage | null = null;

  constructor(facts: Facts) {
    this.#facts = facts;
    this.#isQueue = facts.guarantees.to === 'one';
  }

  /** Called when the receiver first gets the message, unless that is a local echo. */
  arrived(message: MessageRecord, receiver: Receiver, atUs: number): void {
    const { room, index, sentUs = atUs } = message;
    const listener = this.#listenerOf(room, receiver);
    const sinceUs = listener.lastArrivalUs;
    listener.lastArrivalUs = atUs;
    if (atUs - sinceUs <= minOutageUs || this.#facts.disturbances.faultCount === 0) return;
    const startUs = Math.max(sinceUs, sentUs, receiver.requestedUs);
    const missed = this.#missedBefore(room, index, receiver, sinceUs, atUs);
    this.#longestEnded = this.#longerOf(this.#longestEnded, missed);
    this.#longestEnded = this.#longerOf(this.#longestEnded, { receiver, messages: [message], startUs, endUs: atUs });
  }

  /** Includes the outages that have not ended by `nowUs`. Null if none has lasted more than `minOutageUs`. */
  longest(rooms: Iterable<RoomRecord>, nowUs: number): Outage | null {
    let longest = this.#longestEnded;
    if (this.#facts.disturbances.faultCount === 0) return longest;
    for (const room of rooms) {
      const receivers = this.#isQueue ? room.receivers.slice(0, 1) : room.receivers.filter(isListening);
      for (const receiver of receivers) {
        const sinceUs = this.#listenerOf(room, receiver).lastArrivalUs;
        longest = this.#longerOf(longest, this.#missedBefore(room, room.messages.length, receiver, sinceUs, nowUs));
      }
    }
    return longest;
  }

  #listenerOf(room: RoomRecord, receiver: Receiver): { lastArrivalUs: number } {
    return this.#isQueue ? this.#queues.getOrInsertComputed(room, beforeFirstArrival) : receiver;
  }

  /**
   * Finds the messages that the receiver missed among those sent since `sinceUs`, up to the index `endIndex`. Returns
   * the interval from the first of their sends to the last, or undefined if it missed none.
   */
  #missedBefore(
    room: RoomRecord,
    endIndex: number,
    receiver: Receiver,
    sinceUs: number,
    nowUs: number,
  ): Wait | undefined {
    const earliestUs = Math.max(sinceUs, receiver.requestedUs);
    const newestFirst: MessageRecord[] = [];
    for (let index = endIndex - 1; index >= 0; index--) {
      const message = itemAt(room.messages, index);
      const { sentUs = -1 } = message;
      if (sentUs < earliestUs) break;
      const mayBeInFlight = nowUs - sentUs <= minOutageUs;
      if (!mayBeInFlight && !receiver.deliveries.has(message)) newestFirst.push(message);
    }
    if (newestFirst.length === 0) return undefined;
    const { sentUs: startUs = 0 } = lastOf(newestFirst);
    const { sentUs: endUs = 0 } = itemAt(newestFirst, 0);
    return { receiver, messages: newestFirst, startUs, endUs };
  }

  /**
   * Returns the longer of two outages: `known`, and the longest part of `wait` between the end of one fault and the
   * start of the next.
   */
  #longerOf(known: Outage | null, wait: Wait | undefined): Outage | null {
    const knownUs = known?.durationUs ?? minOutageUs;
    if (wait === undefined || wait.endUs - wait.startUs <= knownUs) return known;
    const { startUs, durationUs } = longestPartAfterFault(wait, this.#faultsOf(wait));
    if (durationUs <= knownUs) return known;
    const receiver = this.#isQueue ? null : this.#facts.nameOfNode(wait.receiver.node);
    return { receiver, room: itemAt(wait.messages, 0).room.name, startUs, durationUs };
  }

  /**
   * Returns the faults that can affect the wait, sorted by start. Program exits and TCP retransmissions are left out,
   * because they count as part of the recovery time.
   */
  #faultsOf({ receiver, messages }: Wait): readonly Disturbance[] {
    const { disturbances } = this.#facts;
    const message = lastOf(messages);
    const receivers = this.#isQueue ? message.room.receivers : [receiver];
    const senders = new Set(messages.flatMap(({ sender }) => sender ?? []));
    const all = [...disturbances.on({ message, receivers }, effects.loses)];
    for (const sender of senders) for (const fault of disturbances.ofClient(sender)) all.push(fault);
    return all
      .filter((fault) => fault.name !== 'exit' && fault.effects & effects.loses && fault.assumption !== 'unlogged')
      .map((fault) => this.#endedAtLoss(fault))
      .sort((one, other) => one.startSeq - other.startSeq);
  }

  /** A server that is lost permanently never recovers, so the recovery of the others begins with its loss. */
  #endedAtLoss(fault: Disturbance): Disturbance {
    const { node, startUs = 0, endUs = never } = fault;
    const retiredUs = node === undefined ? undefined : this.#facts.clients.retiredServersUs.get(node);
    return retiredUs === undefined ? fault : { ...fault, endUs: Math.min(endUs, Math.max(startUs, retiredUs)) };
  }
}

function beforeFirstArrival() {
  return { lastArrivalUs: 0 };
}

/** Whether the client is waiting for messages. False if it only sends, or has left the room. */
function isListening({ state, firstArrivalSeq, subscriptions }: Receiver): boolean {
  if (state !== 'member') return state === 'stuck';
  return firstArrivalSeq !== never || subscriptions.length > 0;
}

function longestPartAfterFault(wait: Wait, faults: readonly Disturbance[]): Pick<Outage, 'startUs' | 'durationUs'> {
  let longest = { startUs: wait.startUs, durationUs: 0 };
  let startUs = wait.startUs;
  for (const [index, { endUs = never }] of faults.entries()) {
    startUs = Math.max(startUs, endUs);
    const nextFaultUs = faults[index + 1]?.startUs ?? never;
    const durationUs = Math.min(wait.endUs, nextFaultUs) - startUs;
    if (durationUs > longest.durationUs) longest = { startUs, durationUs };
  }
  return longest;
}
