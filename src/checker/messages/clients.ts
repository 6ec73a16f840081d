/**
 * Which clients are peers, and which have crashed. A client is correct unless it crashes and never returns (Cachin,
 * Guerraoui and Rodrigues, section 2.2). Nothing is checked here.
 */
import { getOrCreate } from '../../base/maps.ts';
import type { NodeId } from '../../contract/index.ts';
import { type MessageRecord, never, type Receiver } from './records.ts';

export class Clients {
  readonly peers = new Set<NodeId>();
  readonly stopped = new Set<NodeId>();
  /** By client, the event of its latest crash. */
  readonly crashSeqs = new Map<NodeId, number>();
  /** By client, the events at which it has restarted, has reported a disconnect, or has joined a room with messages. */
  readonly interruptionSeqs = new Map<NodeId, number[]>();

  interrupted({ node, seq }: { readonly node: NodeId; readonly seq: number }): void {
    getOrCreate(this.interruptionSeqs, node, () => []).push(seq);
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

  /** Whether a peer has sent the message, and has crashed since. */
  isOfCrashedPeer({ sender, sentSeq }: MessageRecord): boolean {
    return sender !== undefined && this.isPeer(sender) && this.hasCrashedSince(sender, sentSeq);
  }

  /** The correct clients that got the message, other than as a local echo. */
  *correctReceiversOf(message: MessageRecord): Iterable<Receiver> {
    for (const receiver of message.room.receivers) {
      const { node, mayEcho, deliveries } = receiver;
      const mayBeEcho = mayEcho && node === message.sender;
      if (!mayBeEcho && !this.isStopped(node) && deliveries.has(message)) yield receiver;
    }
  }

  /** Whether only a disk can still have the message: each correct client that got it is a peer, and has restarted since. */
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
