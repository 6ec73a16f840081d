/**
 * The lines of a failure's timeline that show where a later message overtook a missing one. A server that ignores
 * messages older than the newest it has seen loses the missing message there. Only servers on the later message's path
 * to the affected client are shown.
 */
import type { MessageId } from '../../contract/index.ts';
import { entriesAbout, messageFinder, segmentOf } from '../../run/mentions.ts';
import { diskArgumentsOf, type TraceEntry } from '../../simulator/index.ts';
import { isDelivery, messageOf } from './deliveries.ts';
import { commandOf } from './message-lines.ts';
import { skippedPositionOf } from './skipped-position.ts';
import { isMessageMissing, type Line, type TracedFailure } from './types.ts';

/** This many deliveries of the affected client are examined. Each costs a pass over the trace. */
const maxCandidates = 8;

/** A message, and the entries that mention it. */
interface Trail {
  readonly id: MessageId;
  readonly entries: readonly TraceEntry[];
}

/** The evidence that the missing message precedes another one, from the event `since` on. */
interface Precedence {
  readonly since: number;
  readonly reason: string;
}

/** The first and the last server that received the two messages in the wrong order, and the later one's delivery. */
export function overtakingLines(failure: TracedFailure): readonly Line[] {
  const { entries, finding, isQueue, nameOf } = failure;
  // In a job queue, the missing message may go to another client.
  if (finding.messageId === undefined || !isMessageMissing(failure) || isQueue) return [];
  const trailOf = (id: MessageId): Trail => ({ id, entries: entriesAbout(entries, id) });
  const missing = trailOf(finding.messageId);
  const sentEvent = missing.entries[0]?.event ?? finding.event;
  const deliveries = entries
    .filter(isDelivery)
    .filter(
      ({ node, event, detail: [room] }) => node === finding.nodes[0] && event > sentEvent && room === finding.room,
    );
  const skipped = skippedPositionOf(failure, sentEvent);
  if (skipped !== undefined) {
    const { delivery, position, isOfMissingMessage } = skipped;
    const later = trailOf(messageOf(delivery).id);
    const byPosition = { since: sentEvent, reason: isOfMissingMessage ? ', which has a lower position' : '' };
    const precedence = precedenceOf(missing, later, failure) ?? byPosition;
    // The line of the violation already says that the client lacks the message.
    const skip = delivery.event === finding.event ? '' : `, and skips position ${position}`;
    const text = `${nameOf(delivery.node)} gets ${later.id}${skip}`;
    return [...serverLines(delivery, missing, later, precedence, failure), { entry: delivery, text }];
  }
  for (const delivery of deliveries.slice(0, maxCandidates)) {
    const later = trailOf(messageOf(delivery).id);
    const precedence = precedenceOf(missing, later, failure);
    const lines = precedence === undefined ? [] : serverLines(delivery, missing, later, precedence, failure);
    if (lines.length > 0) return [...lines, { entry: delivery, text: `${nameOf(delivery.node)} gets ${later.id}` }];
  }
  return [];
}

function serverLines(
  delivery: TraceEntry,
  missing: Trail,
  later: Trail,
  precedence: Precedence,
  failure: TracedFailure,
): readonly Line[] {
  return serverReceiptsBefore(delivery, later, failure)
    .filter(({ event }) => event > precedence.since)
    .flatMap((receipt) => overtakingLine(receipt, missing, later, precedence, failure) ?? [])
    .filter((_, nth, lines) => nth === 0 || nth === lines.length - 1);
}

/** Undefined if nothing shows that `missing` is the earlier message. */
function precedenceOf(missing: Trail, later: Trail, failure: TracedFailure): Precedence | undefined {
  const { entries, finding, nameOf } = failure;
  const firstOfBoth = (test: (entry: TraceEntry) => boolean) => {
    const first = missing.entries.find(test);
    const second = later.entries.find((entry) => test(entry) && entry.node === first?.node);
    return first && second && isBefore([first, missing], [second, later], entries) ? first : undefined;
  };
  const write = firstOfBoth(({ what }) => what === 'disk');
  if (write !== undefined) return { since: write.event, reason: ', which was stored first' };
  const since = missing.entries[0]?.event ?? 0;
  const delivery = firstOfBoth(isDelivery);
  if (delivery !== undefined) return { since, reason: `, which ${nameOf(delivery.node)} got first` };
  const sending = firstOfBoth(({ what, detail }) => what === 'operation' && detail.kind === 'broadcast');
  if (sending !== undefined) return { since, reason: ', which was sent first' };
  return later.id === finding.related ? { since, reason: '' } : undefined;
}

/** The packets that brought the message from server to server and led to the delivery, latest first. */
function serverReceiptsBefore(delivery: TraceEntry, message: Trail, { isClient }: TracedFailure) {
  const receipts = message.entries.filter(({ what }) => what === 'receive');
  const path: TraceEntry[] = [];
  let receipt = receipts.findLast(({ node, event }) => node === delivery.node && event <= delivery.event);
  while (receipt !== undefined && !isClient(receipt.other)) {
    const { other: sender, cause: sentEvent } = receipt;
    receipt = receipts.findLast(({ node, event }) => node === sender && event <= sentEvent);
    if (receipt !== undefined) path.push(receipt);
  }
  return path;
}

/**
 * Undefined if the server received the missing message first. If it has not received that message at all, there is a
 * line only if the sender is a server that had it.
 */
function overtakingLine(
  receipt: TraceEntry,
  missing: Trail,
  later: Trail,
  { reason }: Precedence,
  { entries, nameOf, isClient }: TracedFailure,
): Line | undefined {
  const { node, other: sender } = receipt;
  // The request that carries the message, such as ` (XADD)`; empty if unknown.
  const command = commandOf(receipt, later.id);
  const receipts = missing.entries.filter(({ what }) => what === 'receive');
  // A server may get a message several times: to store it, and to publish it.
  const alike = receipts
    .filter((each) => each.node === node && isClient(each.other) === isClient(sender))
    .filter((each) => command === '' || ['', command].includes(commandOf(each, missing.id)));
  if (alike.some((each) => isBefore([each, missing], [receipt, later], entries))) return undefined;
  const text = `${nameOf(node)} receives ${later.id}${command} from ${nameOf(sender)}`;
  // TCP holds back a segment that arrives too early.
  const order = alike.some(({ event }) => event < receipt.event) ? ', and reads it before' : ' before';
  if (alike.length > 0) return { entry: receipt, text: `${text}${order} ${missing.id}${reason}` };
  // The trace ends at the violation, so the missing message may still be on its way.
  const senderHasIt = !isClient(sender) && receipts.some((each) => each.node === sender && each.event <= receipt.cause);
  return senderHasIt ? { entry: receipt, text: `${text}, but not ${missing.id}${reason}` } : undefined;
}

type Mention = readonly [TraceEntry, Trail];

/** The order in which a process sees two messages. TCP restores the order of segments, and one write may hold both. */
function isBefore([first, { id }]: Mention, [second, { id: otherId }]: Mention, entries: readonly TraceEntry[]) {
  const [a, b] = [segmentOf(first), segmentOf(second)];
  if (first !== second) {
    const isOneStream = a !== undefined && a.connection === b?.connection;
    return isOneStream ? a.sequence < b.sequence : entries.indexOf(first) < entries.indexOf(second);
  }
  const bytes = a?.bytes ?? diskArgumentsOf(first).find((each) => each instanceof Uint8Array);
  const ids = bytes === undefined ? [] : messageFinder(entries)(bytes).map((message) => message.id);
  return ids.indexOf(id) <= ids.indexOf(otherId);
}
