/**
 * Tracks what the history says about nodes, such as which clients are peers, and which have crashed. A client is correct
 * unless it crashes and never restarts (Cachin, Guerraoui and Rodrigues, section 2.2). Nothing is checked here.
 */
import type { NodeId } from '../../contract/index.ts';
import type { EventOf } from './events.ts';
import { type MessageRecord, never, type Receiver, type RoomRecord } from './records.ts';

export class Clients {
  readonly peers = new Set<NodeId>();
  readonly stopped = new Set<NodeId>();
  /** The senders that have reported an acknowledgement. */
  readonly acknowledged = new Set<NodeId | undefined>();
  /** For each client, the event number of its latest crash. */
  readonly crashSeqs = new Map<NodeId, number>();
  /** The time from which each of these servers never restarts. */
  readonly retiredServersUs = new Map<NodeId, number | undefined>();
  readonly descriptions = new Map<NodeId, EventOf<'node-described'>>();
  /** Receivers and stopped clients are only added, so the sum of their counts is a version. */
  readonly #correctReceivers = new Map<
    RoomRecord,
    { readonly version: number; readonly receivers: readonly Receiver[] }
  >();

  machineOf(node: NodeId): NodeId {
    return this.descriptions.get(node)?.machine ?? node;
  }

  userOf(node: NodeId): NodeId {
    return this.descriptions.get(node)?.user ?? node;
  }

  isPeer(node: NodeId | undefined): boolean {
    return node !== undefined && this.peers.has(node);
  }

  isStopped(node: NodeId | undefined): boolean {
    return node !== undefined && this.stopped.has(node);
  }

  hasCrashedSince(node: NodeId, seq: number): boolean {
    return this.stopped.has(node) || (this.crashSeqs.get(node) ?? -1) > seq;
  }

  /** Whether the sender is a peer-to-peer node that has crashed since it sent the message. */
  isOfCrashedPeer({ sender, sentSeq }: MessageRecord): boolean {
    return sender !== undefined && this.isPeer(sender) && this.hasCrashedSince(sender, sentSeq);
  }

  /** Yields the clients that received the message and have not crashed permanently. A local echo does not count. */
  *correctReceiversOf(message: MessageRecord): Iterable<Receiver> {
    for (const receiver of this.#correctReceiversIn(message.room)) {
      const { node, mayEcho, deliveries } = receiver;
      const mayBeEcho = mayEcho && node === message.sender;
      if (!mayBeEcho && deliveries.has(message)) yield receiver;
    }
  }

  /** Each missing delivery asks for these. Without the cache, that is two thirds of a log with 670 stopped clients. */
  #correctReceiversIn(room: RoomRecord): readonly Receiver[] {
    const version = room.receivers.length + this.stopped.size;
    const cached = this.#correctReceivers.get(room);
    if (cached?.version === version) return cached.receivers;
    const receivers = room.receivers.filter(({ node }) => !this.isStopped(node));
    this.#correctReceivers.set(room, { version, receivers });
    return receivers;
  }

  /**
   * Whether the message can only have survived on disk: its sender and all correct clients that received it are
   * peer-to-peer nodes, and have crashed since.
   */
  dependsOnDisks(message: MessageRecord): boolean {
    if (!this.isOfCrashedPeer(message) || message.committedSeq === never) return false;
    const receivers = [...this.correctReceiversOf(message)];
    const hasRestarted = ({ node, deliveries, incarnation }: Receiver) => {
      const latestSeq = incarnation?.deliveries.get(message) ?? deliveries.get(message) ?? never;
      return this.isPeer(node) && this.hasCrashedSince(node, latestSeq);
    };
    const isAcknowledgedToCorrectPeer = message.acknowledgedSeq !== never && !this.isStopped(message.sender);
    return receivers.length > 0 ? receivers.every(hasRestarted) : isAcknowledgedToCorrectPeer;
  }
}
