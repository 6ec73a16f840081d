/** Names the last program that had a missing message, from the bytes that programs have read and written. */
import type { NodeId } from '../contract/index.ts';
import { isOpaque } from '../run/trace/mentions.ts';
import type { Transfer } from '../run/trace/transfers.ts';
import { isObservation } from '../simulator/index.ts';
import { stepsAfter } from './command-lines.ts';
import { type Path, usualRoute } from './path-lines.ts';
import { deliveredId, groupBy, type Story } from './story.ts';

/** `story` has the whole run. Undefined if the message may have gone further than the trace shows. */
export function describeLastHolder(story: Story, path: Path): string | undefined {
  const { transfers, finding, victim, isMissing, isClient, nameOf } = story;
  const { id, sender, receivers, carriers } = path;
  const isOfPrograms = transfers.some(({ connection }) => connection !== undefined);
  if (!isMissing || !isOfPrograms || !isClient(victim) || receivers.has(victim) || sender === undefined)
    return undefined;
  const dropped = droppingRead(story, path);
  if (dropped !== undefined) return describeDrop(story, path, dropped);
  // A connection without a known user may be the victim's.
  if (carriers.some(({ to }) => to !== victim && to === story.processOf(victim))) return undefined;

  const route = usualRoute(story);
  const arrival = lastArrival(story, path, route);
  const holder = arrival?.to ?? sender;
  if (mayBeHidden(story, holder, arrival?.readIndex ?? path.sentIndex)) return undefined;
  const servesVictim = transfers.some(({ from, to }) => from === holder && to === victim);
  const next = route.findLast(({ from }) => from === holder)?.to ?? (servesVictim ? victim : undefined);
  const onward = carriers.filter(({ from, to }) => from === holder && to === (next ?? to));
  const had = `${nameOf(holder)} had ${id} last`;
  const last = onward.at(-1);
  // A message that is gone from the history was sent on before.
  if (last === undefined && finding.kind === 'lost' && [...receivers].some((node) => node !== sender)) return had;
  if (last === undefined) return `${had}, and did not send it ${next === undefined ? 'on' : `to ${nameOf(next)}`}`;
  // A sender may have read only a confirmation with the id.
  if (onward.some(({ readIndex }) => readIndex !== undefined)) return undefined;
  return `${had}, and sent it to ${nameOf(last.to)}, which never read it`;
}

/** Under MQTT's QoS 2, a client must wait for the server before it delivers. */
function describeDrop(story: Story, { id }: Path, read: Transfer): string {
  const { nameOf } = story;
  const last = stepsAfter(story, read)?.at(-1);
  const isWaiting = last?.expectsReply && last.transfer.from === read.to;
  const end = isWaiting ? `which never completed the exchange #${last.id}` : 'and did not deliver it';
  return `${nameOf(read.to)} read ${id} from ${nameOf(read.from)}, ${end}`;
}

/** The read of a client that owed its user the message. In a work queue, that is any consumer. */
export function droppingRead({ entries, victim, isClient }: Story, path: Path): Transfer | undefined {
  const { id, sender, receivers, carriers } = path;
  const reporters = new Set(receivers);
  for (const entry of entries)
    if (isObservation(entry, 'readReturned') && entry.detail[2].some((each) => each.id === id))
      reporters.add(entry.node);
  const reads = carriers.filter(
    ({ to, readIndex }) => readIndex !== undefined && to > 0 && isClient(to) && to !== sender && !reporters.has(to),
  );
  return reads.find(({ to }) => to === victim) ?? (receivers.size === 0 ? reads[0] : undefined);
}

/**
 * The last read of the message by a server, if possible on the usual route. An echo, as from a broker to the publisher,
 * is progress only for the victim's own server.
 */
function lastArrival({ isClient }: Story, { carriers }: Path, route: readonly Transfer[]): Transfer | undefined {
  const reads = carriers.filter(({ to, readIndex }) => readIndex !== undefined && !isClient(to));
  const arrivals = groupBy(reads, ({ to }) => to)
    .flatMap((ofNode) => (ofNode[0].to === route.at(-1)?.from ? ofNode.slice(-1) : [ofNode[0]]))
    .sort((a, b) => a.index - b.index);
  return arrivals.findLast(({ to }) => route.some(({ from }) => from === to)) ?? arrivals.at(-1);
}

/** Whether the holder has written opaque bytes since, or any client has delivered a message that came unseen. */
function mayBeHidden({ entries, transfers, messages }: Story, holder: NodeId, sinceIndex: number): boolean {
  const hides = ({ index, from, content }: Transfer) =>
    index > sinceIndex && from === holder && content instanceof Uint8Array && isOpaque(content);
  const seen = new Set(transfers.flatMap(({ from, to, ids }) => ids.flatMap((id) => [`${from} ${id}`, `${to} ${id}`])));
  const cameUnseen = entries.some((entry) => {
    const id = deliveredId(entry);
    return id !== undefined && messages.has(id) && !seen.has(`${entry.node} ${id}`);
  });
  return seen.size === 0 || cameUnseen || transfers.some(hides);
}
