/** When clients have reconnected, and whether a program had asked for a message, as far as the socket calls show it. */
import { partitionPoint } from '../../base/lists.ts';
import { getOrCreate } from '../../base/maps.ts';
import type { NodeId } from '../../contract/index.ts';
import { eventKinds, operationOf } from '../../simulator/index.ts';
import { decodeBytes } from '../trace/traffic/describe-bytes.ts';
import type { Transfer } from '../trace/transfers.ts';
import type { Trail, Trails } from './trails.ts';

/** A client subscribes and catches up within this time after it has connected. */
const catchUpUs = 1_000_000;

/** Enough to tell a heartbeat from a request. */
const maxDecodedCharacters = 200;

export class Reconnects {
  readonly #trails: Trails;
  /** By client, the entries in which it begins to receive again. */
  readonly #indices = new Map<NodeId, number[]>();

  /**
   * A client reconnects if it opens a connection that brings messages, and has no other such connection. A pool that
   * grows is no reconnect, and neither is the first connection, or one from before the first message.
   */
  constructor(trails: Trails) {
    this.#trails = trails;
    const bringsMessages = new Map<NodeId, ReadonlySet<string | undefined>>();
    const open = new Map<NodeId, Set<string>>();
    const interrupted = new Set<NodeId>();
    const firstIndex = firstSentIndex(trails);
    for (const [index, entry] of trails.entries.entries()) {
      const { node } = entry;
      if (!trails.isClient(node)) continue;
      const connections = getOrCreate(open, node, () => new Set());
      const asked = operationOf(entry)?.kind;
      let beginsAgain = asked === 'connect' || asked === 'join';
      if (eventKinds[entry.what].endsProcess) {
        connections.clear();
        interrupted.add(node);
      } else if (entry.what === 'socket' && isEnd(entry.name)) {
        connections.delete(entry.detail.connection);
        interrupted.add(node);
      }
      if (entry.what === 'socket' && entry.name === 'connect') {
        const inbound = getOrCreate(bringsMessages, node, () => connectionsOf(trails.inboundOf(node)));
        if (!inbound.has(entry.detail.connection)) continue;
        beginsAgain = connections.size === 0 && interrupted.has(node);
        connections.add(entry.detail.connection);
      }
      if (beginsAgain && index > firstIndex) getOrCreate(this.#indices, node, () => []).push(index);
    }
  }

  /** Whether the client has reconnected or joined after the message was sent, or just before. */
  isAround({ sentIndex }: Trail, client: NodeId, untilIndex: number): boolean {
    const last = this.lastBefore(client, untilIndex);
    return last !== undefined && this.#trails.timeOf(last) + catchUpUs > this.#trails.timeOf(sentIndex);
  }

  isBetween(client: NodeId, fromIndex: number, untilIndex: number): boolean {
    return (this.lastBefore(client, untilIndex) ?? -1) > fromIndex;
  }

  /** The entry in which the client has last begun to receive again. */
  lastBefore(client: NodeId, untilIndex: number): number | undefined {
    const indices = this.#indices.get(client) ?? [];
    return indices[partitionPoint(indices, (index) => index < untilIndex) - 1];
  }
}

/** A time in which a program had a message, and another one did not get it. */
export interface Wait {
  readonly holder: NodeId;
  readonly next: NodeId;
  readonly fromIndex: number;
  readonly untilIndex: number;
}

/**
 * What has become of a subscription of `next` that was in force when the holder got the message:
 *
 * - `kept`: it has lasted until the next message, or the end of the wait.
 * - `ended`: the holder has written other things on its connection, which has then ended.
 *
 * Undefined if the trace shows no such subscription. Any request since the previous message may have ended it, or may
 * have asked only for later messages.
 */
export function subscriptionDuring(trails: Trails, wait: Wait): 'kept' | 'ended' | undefined {
  const { holder, next, fromIndex } = wait;
  const pushes = trails.transfers.filter(({ from, to, ids }) => from === holder && to === next && ids.length > 0);
  const previous = pushes.findLast(({ index }) => index < fromIndex);
  const following = pushes.find(({ index }) => index > fromIndex);
  const connection = (previous ?? following)?.connection;
  if (connection === undefined) return undefined;
  const sinceIndex = previous?.index ?? firstSentIndex(trails);
  const untilIndex = following?.connection === connection ? following.index : wait.untilIndex;
  const calls = trails.entries.slice(sinceIndex, untilIndex);
  const endOffset = calls.findIndex((entry) =>
    entry.what === 'socket'
      ? entry.detail.connection === connection && (isEnd(entry.name) || entry.name === 'connect')
      : eventKinds[entry.what].endsProcess && (entry.node === holder || entry.node === next),
  );
  const endIndex = endOffset < 0 ? untilIndex : sinceIndex + endOffset;
  const hasAskedBefore = (index: number) =>
    trails.transfers.some(
      (each) => each.from === next && each.to === holder && isWithin(each, sinceIndex, index) && isRequest(each),
    );
  if (endOffset < 0) return hasAskedBefore(endIndex) ? undefined : 'kept';
  const hasWritten = trails.transfers.some(
    (each) => each.from === holder && each.connection === connection && isWithin(each, fromIndex, endIndex),
  );
  return hasWritten && !hasAskedBefore(fromIndex) ? 'ended' : undefined;
}

function isWithin({ index }: Transfer, fromIndex: number, untilIndex: number): boolean {
  return fromIndex < index && index < untilIndex;
}

/** Neither a message nor a heartbeat. */
function isRequest({ ids, content }: Transfer): boolean {
  if (ids.length > 0 || !(content instanceof Uint8Array)) return false;
  return decodeBytes(content, maxDecodedCharacters).some(({ isHeartbeat }) => !isHeartbeat);
}

function isEnd(call: string): boolean {
  return call === 'close' || call === 'eof' || call === 'error';
}

function connectionsOf(transfers: readonly Transfer[]): ReadonlySet<string | undefined> {
  return new Set(transfers.map(({ connection }) => connection));
}

function firstSentIndex({ byId }: Trails): number {
  const [first] = byId.values();
  return first?.sentIndex ?? Number.POSITIVE_INFINITY;
}
