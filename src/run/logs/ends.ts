/**
 * Decides which messages are in flight when an unfinished log begins or ends, or when a client leaves. If the log has a clock, a message is in
 * flight for at most the latency limit. The order of lines is further evidence, and the only one without a clock.
 */

import { itemAt } from '../../base/lists.ts';
import {
  type DeliveryPath,
  effects,
  type MessageChecker,
  type MessageRecord,
  type Miss,
  type Receiver,
  type RoomRecord,
} from '../../checker/index.ts';
import type { Recording } from './recording.ts';

export interface LogLimits {
  readonly checksLatency: boolean;
  readonly latencyLimitUs: number;
  readonly recoveryLimitUs: number;
}

/** In this share at each end of a file, messages may overtake each other at will. A busy system has many in flight. */
const edgeShare = 0.1;

/** Without a clock, a client that leaves may lack this many of the last messages. */
const maxInFlightAtLeave = 5;

/** The newest messages that a receiver, or all consumers of a queue, got. The first two are events of sends. */
interface Progress {
  readonly newestOfSender: ReadonlyMap<number | undefined, number>;
  /** The newest message that had arrived when the newest of all was sent. */
  readonly settledSeq: number;
  /** The event of the last delivery; -1 if there is none. */
  readonly lastDeliverySeq: number;
}

export class LogEnds {
  readonly #recording: Recording;
  readonly #checker: MessageChecker;
  readonly #limits: LogLimits;
  readonly #progress = new Map<Receiver | RoomRecord, Progress>();

  /** The checker must have recorded the whole log. */
  constructor(recording: Recording, checker: MessageChecker, limits: LogLimits) {
    this.#recording = recording;
    this.#checker = checker;
    this.#limits = limits;
  }

  /** Whether the missing delivery may still come after the end of the log. */
  isInFlight(miss: Miss): boolean {
    const { hasClock, length } = this.#recording;
    if (Number.isFinite(miss.skippedSeq) || this.isDueBy(miss, length - 1)) return false;
    if (hasClock && this.#limits.checksLatency) return true;
    const { sender, committedSeq } = miss.message;
    const seq = sender === undefined ? Math.min(committedSeq, length - 1) : this.#recording.sendLineOf(miss.message);
    return this.#shareBefore(seq) >= 1 - edgeShare || !this.#isLeftBehind(miss);
  }

  /**
   * Whether the message had to arrive before this event. A fault on its path gives the system the recovery limit. False
   * if the log has no clock.
   */
  isDueBy(path: DeliveryPath, seq: number): boolean {
    const { latencyLimitUs, recoveryLimitUs } = this.#limits;
    const { disturbances, queries } = this.#checker;
    const atUs = this.#recording.timeUsOf(seq);
    const sinceUs = path.message.sentUs ?? path.message.committedUs;
    if (atUs === undefined || sinceUs === undefined) return false;
    if (atUs <= disturbances.deadlineUs(sinceUs, latencyLimitUs)) return false;
    return !queries.hasFault(path, {
      effects: effects.loses | effects.delays,
      age: 'unrecovered',
      beforeSeq: seq,
      where: ({ startUs = atUs, endUs = startUs }) => atUs <= endUs + recoveryLimitUs,
    });
  }

  /**
   * Whether the message had to arrive before the receiver left. Without a clock, only its last few messages are in
   * flight, unless the client has crashed.
   */
  isDueByLeave(message: MessageRecord, receiver: Receiver): boolean {
    const recording = this.#recording;
    const { joinedSeq, leavingSeq } = receiver;
    if (recording.files.length > 1 || !Number.isFinite(leavingSeq) || message.sentSeq <= joinedSeq) return false;
    if (recording.hasClock) return this.isDueBy({ message, receivers: [receiver] }, leavingSeq);
    if (recording.kindOf(leavingSeq) === 'stopped') return false;
    return (message.room.messages[message.index + maxInFlightAtLeave]?.sentSeq ?? leavingSeq) < leavingSeq;
  }

  isSentLongAgo(message: MessageRecord): boolean {
    return this.#isOldInOwnFile(this.#recording.sendLineOf(message));
  }

  /** Several files have no common clock, but the times of one file show if it goes on for more than the latency limit. */
  #isOldInOwnFile(seq: number): boolean {
    const recording = this.#recording;
    const remainingUs = (recording.timeUsOf(recording.fileOf(seq).end - 1) ?? 0) - (recording.timeUsOf(seq) ?? 0);
    return remainingUs > this.#limits.latencyLimitUs;
  }

  /** Whether the event is within the latency limit of the log's start or, without a clock, at the edge of its file. */
  isAtStart(seq: number): boolean {
    if (!this.#recording.hasClock) return this.#shareBefore(seq) <= edgeShare;
    return this.#positionOf(seq) - this.#positionOf(0) <= this.#limits.latencyLimitUs;
  }

  /**
   * Returns the numbers of the messages without a `broadcast` line that may be older than the log. Such a message is at
   * the start of the log, or some node gets it before all logged messages, as a new client that loads the history does.
   */
  findOlderMessages(): ReadonlySet<number> {
    const recording = this.#recording;
    const older = new Set<number>();
    // For each node, the rooms in which it has got a logged message since it last started or joined.
    const currentRooms = new Map<number, Set<number>>();
    for (let seq = 0; seq < recording.length; seq++) {
      const kind = recording.kindOf(seq);
      const roomsOfNode = currentRooms.getOrInsertComputed(recording.nodeOf(seq), () => new Set<number>());
      if (kind === 'restarted') roomsOfNode.clear();
      if (kind === 'joined') roomsOfNode.delete(recording.roomOf(seq));
      const isFromTop = kind === 'read' || (kind === 'listed' && recording.detailsOf<'listed'>(seq).keptAbove === 0);
      const rooms = isFromTop ? new Set<number>() : roomsOfNode;
      const isOutcome = kind === 'acknowledged' || kind === 'unknown';
      for (const message of isOutcome ? [recording.messageOf(seq)] : recording.messagesGotAt(seq)) {
        const room = recording.roomOf(seq);
        if (recording.broadcastOf(message) !== undefined) for (const each of [rooms, roomsOfNode]) each.add(room);
        else if (!rooms.has(room) || this.#isAtEdgeOfStart(seq)) older.add(message);
      }
    }
    return older;
  }

  #isAtEdgeOfStart(seq: number): boolean {
    const isByDeadline = this.#recording.hasClock && this.#limits.checksLatency;
    return this.isAtStart(seq) && (isByDeadline || this.#shareBefore(seq) <= edgeShare);
  }

  /**
   * Whether the log has gone on without the message. In one file, this history shows that:
   *
   * 1. m1 is sent, and then m2.
   * 2. bob gets m2.
   * 3. m3 is sent, and bob gets it too, but still not m1.
   *
   * Without a clock, it is enough that bob gets a later message of the same sender, or that more than a few
   * messages were sent after m1.
   */
  #isLeftBehind(miss: Miss): boolean {
    const { hasClock, files } = this.#recording;
    const { sender, sentSeq, room, index } = miss.message;
    if (sender === undefined) return false;
    const { newestOfSender, settledSeq } = this.#progressOf(miss);
    const isOvertaken = sentSeq < (newestOfSender.get(sender) ?? -1);
    if (files.length > 1) return isOvertaken || (this.isSentLongAgo(miss.message) && this.#isWithinReceiverFile(miss));
    if (sentSeq < settledSeq) return true;
    return !hasClock && (isOvertaken || room.messages.length - index - 1 > maxInFlightOf(room));
  }

  /** Whether the receiver's file goes on for more than the latency limit after its last delivery. */
  hasFallenSilent(path: DeliveryPath): boolean {
    const { lastDeliverySeq } = this.#progressOf(path);
    return lastDeliverySeq >= 0 && this.#isOldInOwnFile(lastDeliverySeq);
  }

  /** The receiver's file may end earlier, but not before half of the sender's, nor long after its last delivery. */
  #isWithinReceiverFile(miss: Miss): boolean {
    return this.#shareBefore(this.#recording.sendLineOf(miss.message)) < 0.5 || this.hasFallenSilent(miss);
  }

  #progressOf({ receivers, message: { room } }: DeliveryPath): Progress {
    const key = receivers.length === 1 ? itemAt(receivers, 0) : room;
    return this.#progress.getOrInsertComputed(key, () => progressOf(receivers));
  }

  /** The share of its file that lies before the event: in time if the log has a clock, and otherwise in lines. */
  #shareBefore(seq: number): number {
    const { start, end } = this.#recording.fileOf(seq);
    const size = this.#positionOf(end - 1) - this.#positionOf(start);
    return size === 0 ? (seq - start) / (end - start) : (this.#positionOf(seq) - this.#positionOf(start)) / size;
  }

  #positionOf(seq: number): number {
    return (this.#recording.hasClock ? this.#recording.timeUsOf(seq) : undefined) ?? seq;
  }
}

function progressOf(receivers: readonly Receiver[]): Progress {
  const newestOfSender = new Map<number | undefined, number>();
  let newestSeq = -1;
  let settledSeq = -1;
  let lastDeliverySeq = -1;
  const visitAll = (visit: (message: MessageRecord, seq: number) => void) => {
    for (const { deliveries } of receivers) deliveries.forEach(visit);
  };
  visitAll(({ sender, sentSeq }) => {
    newestOfSender.set(sender, Math.max(newestOfSender.get(sender) ?? -1, sentSeq));
    newestSeq = Math.max(newestSeq, sentSeq);
  });
  visitAll(({ sentSeq }, seq) => {
    lastDeliverySeq = Math.max(lastDeliverySeq, seq);
    if (seq < newestSeq) settledSeq = Math.max(settledSeq, sentSeq);
  });
  return { newestOfSender, settledSeq, lastDeliverySeq };
}

/** Without a clock, up to 20 messages may be in flight at once, but in a short log not most of them. */
function maxInFlightOf({ messages }: RoomRecord): number {
  return Math.min(20, Math.max(5, messages.length / 2));
}
