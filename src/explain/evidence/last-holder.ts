/** Finds how far a missing message has come, from the bytes that programs have read and written. */
import type { NodeId } from '../../contract/index.ts';
import { idFinder } from '../trace/mentions.ts';
import { decodeBytes } from '../trace/traffic/describe-bytes.ts';
import { isBetween, type Transfer } from '../trace/transfers.ts';
import { subscriptionDuring } from './connections.ts';
import { isRead, type ReadTransfer, type Trail, type Trails } from './trails.ts';

/** A message that a client lacks at the entry `untilIndex`. */
export interface Miss {
  readonly trail: Trail;
  readonly victim: NodeId;
  readonly untilIndex: number;
}

export interface Holder {
  readonly node: NodeId;
  /** The entry in which it has got the message. */
  readonly sinceIndex: number;
  /** The hop that other messages have taken from there. */
  readonly usualHop: Transfer | undefined;
}

const maxDecodedCharacters = 4_000;

/** The read of a client that owed its user the message. In a work queue, that is any consumer. */
export function droppingRead(trails: Trails, { trail, victim }: Omit<Miss, 'untilIndex'>): ReadTransfer | undefined {
  const { sender, carriers, reports } = trail;
  const reporters = new Set(reports.map(({ node }) => node));
  // A sender may have read only a confirmation with the id.
  const owesMessage = (node: NodeId) => node > 0 && trails.isClient(node) && node !== sender && !reporters.has(node);
  const reads = carriers.filter(isRead).filter((read) => owesMessage(read.to) && trails.hasOriginal(trail, read));
  return reads.find(({ to }) => to === victim) ?? (reporters.size === 0 ? reads[0] : undefined);
}

/** Under MQTT's QoS 2, a client must wait for the server before it delivers. */
export function describeDrop(trails: Trails, { message: { id } }: Trail, read: Transfer): string {
  const exchange = unansweredExchange(trails, id, read);
  const end = exchange === undefined ? 'and did not deliver it' : `which never completed the exchange #${exchange}`;
  return `${trails.nameOf(read.to)} read ${id} from ${trails.nameOf(read.from)}, ${end}`;
}

/** The id of the exchange that carries the message, if its last step is a request of the reader. */
function unansweredExchange({ transfers }: Trails, id: string, read: Transfer): number | undefined {
  const decode = ({ content }: Transfer) =>
    content instanceof Uint8Array
      ? decodeBytes(content, maxDecodedCharacters).flatMap((each) => each.inner ?? each)
      : [];
  const idsIn = idFinder([id]);
  const exchangeId = decode(read).find(({ text }) => idsIn(text).length > 0)?.exchange?.id;
  if (exchangeId === undefined) return undefined;
  let isReaderWaiting = false;
  for (const later of transfers.filter((each) => each.index > read.index && isBetween(each, [read.from, read.to]))) {
    for (const { exchange } of decode(later)) {
      if (exchange?.id !== exchangeId) continue;
      if (!exchange.expectsReply) return undefined;
      isReaderWaiting = later.from === read.to;
    }
  }
  return isReaderWaiting ? exchangeId : undefined;
}

/**
 * The last server that has read the message, if possible on the usual route to the victim; or else the sender.
 * Undefined if the message may have gone further than the trace shows.
 */
export function lastHolder(trails: Trails, { trail, victim, untilIndex }: Miss): Holder | undefined {
  const { carriers, sender, sentIndex } = trail;
  // A connection without a known user may be the victim's.
  const mayHaveArrived = carriers.some(({ to }) => to !== victim && to === trails.processOf(victim));
  if (trails.isUnreadable || mayHaveArrived) return undefined;
  const route = trails.usualRoute(victim, sentIndex);
  const arrivals = new Map<NodeId, number>();
  for (const { to, readIndex } of carriers.filter(isRead)) {
    // An echo, as from a broker to the publisher, is progress only for the victim's own server.
    const isProgress = !arrivals.has(to) || to === route.at(-1)?.from;
    if (isProgress && readIndex < untilIndex && !trails.isClient(to)) arrivals.set(to, readIndex);
  }
  const inOrder = [...arrivals].sort(([, one], [, other]) => one - other);
  const onRoute = inOrder.findLast(([server]) => route.some(({ from }) => from === server));
  const [node, sinceIndex] = onRoute ?? inOrder.at(-1) ?? [sender, sentIndex];
  if (trails.hasOpaqueWrite(node, sinceIndex, untilIndex)) return undefined;
  return { node, sinceIndex, usualHop: route.findLast(({ from }) => from === node) };
}

/** Blames the holder only if it owed the message: it is the sender, it opens the next hop, or it had a subscriber. */
export function describeHolder(
  trails: Trails,
  { trail, victim, untilIndex }: Miss,
  holder: Holder,
): string | undefined {
  const { node, sinceIndex, usualHop } = holder;
  const { id } = trail.message;
  const next = usualHop?.to ?? victim;
  const name = trails.nameOf(node);
  const had = `${name} had ${id} last`;
  const written = trail.carriers.filter(({ from, index }) => from === node && index > sinceIndex);
  const toNext = written.filter(({ to }) => to === next);
  // A sender may have read only a confirmation with the id.
  if (toNext.some(isRead)) return undefined;
  const unread = toNext.at(-1) ?? written.findLast((each) => !isRead(each) && !trails.isClient(each.to));
  if (unread !== undefined) return `${had}, and sent it to ${trails.nameOf(unread.to)}, which never read it`;
  if (node === trail.sender) return `${had}, and did not send it on`;
  const subscription = subscriptionDuring(trails, { holder: node, next, fromIndex: sinceIndex, untilIndex });
  const nextName = trails.nameOf(next);
  if (subscription === 'kept' || usualHop?.isRequest) return `${had}, and did not send it to ${nextName}`;
  if (subscription === 'ended') return `${had}, and did not send it to ${nextName} before their connection ended`;
  return `${id} got as far as ${name}`;
}
