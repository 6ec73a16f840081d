/**
 * The causal precedence of the messages of a room (Lamport 1978; Hadzilacos and Toueg 1994, section 3.3), as a graph.
 * Vector clocks would cost each delivery a step for each sender. Here one comparison of Lamport clocks clears nearly
 * all deliveries, and only the others need a search.
 */
import type { MessageRecord, Receiver } from './records.ts';

/** The messages that the client got since its previous message, or else since the event `bootSeq`. */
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

/** Call this for causes before their effects. The sender's own messages are left out, because they may be local echoes. */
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

/** False if `findEffect` finds nothing among the messages up to this logical time. */
export function mayHaveEffectBy({ firstEffectTime }: MessageRecord, logicalTime: number): boolean {
  return firstEffectTime !== undefined && firstEffectTime <= logicalTime;
}

/**
 * A candidate that the message precedes through at least one delivery:
 *
 * 1. c1 sends m1 and m2.
 * 2. c2 gets m2, and sends m3.
 * 3. c3 gets m3, and sends m4. Both m3 and m4 are effects of m1, unless c1 has given m1 up.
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
