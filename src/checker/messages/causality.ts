/**
 * The causal order of a room's messages (Lamport 1978; Hadzilacos and Toueg 1994, section 3.3), stored as a graph.
 * Vector clocks would cost O(senders) per delivery. Here, one comparison of Lamport clocks rules out a violation for
 * nearly all deliveries, and only the rest need a graph search.
 */
import type { MessageRecord, Receiver } from './records.ts';

/** Returns the messages that the client has received since it last sent one, or since `bootSeq` if it has sent none. */
export function takeCauses(sender: Receiver, bootSeq: number): readonly MessageRecord[] {
  const { gotSinceSending } = sender;
  sender.gotSinceSending = [];
  if (gotSinceSending !== undefined) return gotSinceSending;
  const got: MessageRecord[] = [];
  for (let each: Receiver | undefined = sender; each !== undefined; each = each.previous) {
    (each.incarnation ?? each).deliveries.forEach((message, seq) => {
      if (seq > bootSeq) got.push(message);
    });
  }
  return got;
}

/**
 * Records the direct causal predecessors of a message. It must be called in causal order. The sender's own messages are
 * left out, because their deliveries may be local echoes.
 */
export function setCauses(message: MessageRecord, got: readonly MessageRecord[]): void {
  const causes = got.filter(({ sender, room }) => sender !== message.sender && room === message.room);
  const previousTime = message.previousOfSender?.logicalTime ?? 0;
  const time = 1 + causes.reduce((latest, { logicalTime }) => Math.max(latest, logicalTime), previousTime);
  // Messages without causes share one empty array.
  if (causes.length > 0) message.causes = causes;
  message.logicalTime = time;
  for (const cause of causes) {
    let each: MessageRecord | undefined = cause;
    for (; each !== undefined && !mayHaveEffectBy(each, time); each = each.previousOfSender)
      each.firstEffectTime = time;
  }
}

/**
 * A cheap filter before the graph search. If it returns false, no message with a Lamport timestamp up to `logicalTime`
 * causally depends on the given message.
 */
export function mayHaveEffectBy({ firstEffectTime }: MessageRecord, logicalTime: number): boolean {
  return firstEffectTime !== undefined && firstEffectTime <= logicalTime;
}

/**
 * Returns a candidate that causally depends on the message through at least one delivery. For example:
 *
 * 1. c1 sends m1 and m2.
 * 2. c2 gets m2, and sends m3.
 * 3. c3 gets m3, and sends m4. Both m3 and m4 depend on m1, unless c1 has reported the outcome of m1 as unknown.
 */
export function findEffect(message: MessageRecord, candidates: Iterable<MessageRecord>): MessageRecord | undefined {
  const isLaterOfSender = ({ firstOfSender, sentSeq }: MessageRecord) =>
    firstOfSender === message.firstOfSender && sentSeq > message.sentSeq;
  const carriesMessage = (cause: MessageRecord) => cause === message || (!message.wasUnknown && isLaterOfSender(cause));
  const visited = new Set<MessageRecord>();
  for (const candidate of candidates) {
    const reached = [candidate];
    for (const each of reached) {
      if (visited.has(each) || !mayHaveEffectBy(message, each.logicalTime)) continue;
      visited.add(each);
      if (each.causes.some(carriesMessage)) return candidate;
      for (const cause of each.causes) reached.push(cause);
      if (each.previousOfSender !== undefined) reached.push(each.previousOfSender);
    }
  }
  return undefined;
}
