/**
 * Finds the causal predecessors of each message in a log that consists of several files. Causal order needs no common
 * clock, because a sender's own file shows which messages it had received before each broadcast.
 */
import type { Causes } from '../../checker/index.ts';
import type { Recording } from './recording.ts';

interface Broadcast {
  readonly message: number;
  readonly seq: number;
  /**
   * The direct causal predecessors: the sender's previous message in the room, and the messages that it received since.
   */
  readonly earlier: readonly number[];
}

/** The latest message that a node has sent in a room, and those that it got since. */
interface Past {
  sent?: number;
  readonly got: number[];
}

/** Yields the predecessors of each broadcast in causal order, using a post-order depth-first search. */
export function* causesOf(recording: Recording): Iterable<Causes> {
  const unvisited = broadcastsOf(recording);
  const idOf = (message: number) => recording.messages.textOf(message);
  const stack: (Broadcast & { readonly remaining: number[] })[] = [];
  const visit = (message: number) => {
    const broadcast = unvisited.get(message);
    unvisited.delete(message);
    if (broadcast !== undefined) stack.push({ ...broadcast, remaining: [...broadcast.earlier] });
  };
  for (const root of unvisited.keys()) {
    visit(root);
    for (let top = stack.at(-1); top !== undefined; top = stack.at(-1)) {
      const next = top.remaining.pop();
      if (next !== undefined) visit(next);
      else {
        stack.pop();
        yield { type: 'caused', message: idOf(top.message), causes: top.earlier.map(idOf), seq: top.seq };
      }
    }
  }
}

/** Returns the broadcasts, keyed by message number. */
function broadcastsOf(recording: Recording): Map<number, Broadcast> {
  const broadcasts = new Map<number, Broadcast>();
  const fileStarts = new Set(recording.files.map(({ start }) => start));
  /** Keyed by node, and then by room. */
  const pasts = new Map<number, Map<number, Past>>();
  /** The messages that were delivered or acknowledged in this file. */
  const arrived = new Set<number>();
  for (let seq = 0; seq < recording.length; seq++) {
    const kind = recording.kindOf(seq);
    const node = recording.nodeOf(seq);
    const message = recording.messageOf(seq);
    if (fileStarts.has(seq)) {
      pasts.clear();
      arrived.clear();
    }
    if (kind === 'restarted') pasts.delete(node);
    if (kind === 'acknowledged' || kind === 'delivered') arrived.add(message);
    if (kind !== 'broadcast' && kind !== 'delivered' && kind !== 'listed') continue;
    const rooms = pasts.getOrInsertComputed(node, () => new Map<number, Past>());
    const past = rooms.getOrInsertComputed(recording.roomOf(seq), (): Past => ({ got: [] }));
    if (kind === 'delivered') past.got.push(message);
    else if (kind === 'listed') for (const entry of recording.messagesGotAt(seq)) past.got.push(entry);
    else {
      // A `broadcast` line that is logged after the message's delivery or acknowledgement does not show the send time.
      const got = arrived.has(message) ? [] : past.got.splice(0);
      broadcasts.set(message, { message, seq, earlier: got.concat(past.sent ?? []) });
      past.sent = message;
    }
  }
  return broadcasts;
}
