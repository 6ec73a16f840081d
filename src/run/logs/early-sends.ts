/**
 * Orders the sends among lines that have no order across nodes: those with equal times, or all lines of several files.
 * Each send comes as early as possible, so that nothing precedes it by chance. Its sender's own lines still show which
 * messages it had got before.
 */
import type { Recording } from './recording.ts';

export interface EarlySend {
  readonly seq: number;
  /** The messages that the sender has got since its previous send, within these lines. */
  readonly got: readonly number[];
  /** The sender's previous message in the room, within these lines. */
  readonly previous: number | undefined;
  /** Whether the sender has restarted, or a file has begun, since its previous send. */
  readonly isUnchained: boolean;
}

/** The latest message that a node has sent in a room, and those that it got since. */
interface Past {
  sent?: number;
  readonly got: number[];
}

/** Returns the `broadcast` lines between the two events in causal order, by a post-order depth-first search. */
export function earlySendsOf(recording: Recording, start: number, end: number): readonly EarlySend[] {
  const unvisited = sendsOf(recording, start, end);
  const sorted: EarlySend[] = [];
  const stack: { readonly send: EarlySend; readonly remaining: number[] }[] = [];
  const visit = (message: number) => {
    const send = unvisited.get(message);
    unvisited.delete(message);
    if (send !== undefined) stack.push({ send, remaining: send.got.concat(send.previous ?? []) });
  };
  for (const root of unvisited.keys()) {
    visit(root);
    for (let top = stack.at(-1); top !== undefined; top = stack.at(-1)) {
      const next = top.remaining.pop();
      if (next !== undefined) visit(next);
      else {
        stack.pop();
        sorted.push(top.send);
      }
    }
  }
  return sorted;
}

/** Keyed by message number. */
function sendsOf(recording: Recording, start: number, end: number): Map<number, EarlySend> {
  const sends = new Map<number, EarlySend>();
  const hasSeveralFiles = recording.files.length > 1;
  /** Keyed by node, and then by room. */
  const pasts = new Map<number, Map<number, Past>>();
  const restarted = new Set<number>();
  /** The messages that were delivered or acknowledged in this file. */
  const arrived = new Set<number>();
  for (let seq = start; seq < end; seq++) {
    const kind = recording.kindOf(seq);
    const node = recording.nodeOf(seq);
    const message = recording.messageOf(seq);
    if (hasSeveralFiles && recording.fileOf(seq).start === seq) {
      pasts.clear();
      arrived.clear();
    }
    if (kind === 'restarted') {
      pasts.delete(node);
      restarted.add(node);
    }
    if (hasSeveralFiles && (kind === 'acknowledged' || kind === 'delivered')) arrived.add(message);
    if (kind !== 'broadcast' && kind !== 'delivered' && kind !== 'listed') continue;
    const rooms = pasts.getOrInsertComputed(node, () => new Map<number, Past>());
    const past = rooms.getOrInsertComputed(recording.roomOf(seq), (): Past => ({ got: [] }));
    if (kind !== 'broadcast') for (const each of recording.messagesGotAt(seq)) past.got.push(each);
    else {
      // A `broadcast` line that is logged after the message's delivery or acknowledgement does not show the send time.
      const got = arrived.has(message) ? [] : past.got.splice(0);
      const isUnchained = past.sent === undefined && (hasSeveralFiles || restarted.has(node));
      sends.set(message, { seq, got, previous: past.sent, isUnchained });
      past.sent = message;
    }
  }
  return sends;
}
