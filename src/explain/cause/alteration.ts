/** Explains an altered message. Blames a node only if its input has the original text, and its output the altered one. */
import { escapeInvisible } from '../../base/escape.ts';
import type { Message } from '../../contract/index.ts';
import { writesOf } from '../graph/acts.ts';
import { chainTo } from '../graph/routes.ts';
import { lastArrivalOf, type MessageSubject } from '../subject.ts';
import { hasText } from '../trace/mentions.ts';
import type { Transfer } from '../trace/transfers.ts';
import type { Cause } from './cause.ts';

export function alterationCause(subject: MessageSubject): Cause | undefined {
  const { graph, finding, path } = subject;
  const arrival = lastArrivalOf(subject);
  if (arrival === undefined) return undefined;
  const { delivery, input } = arrival;
  // A long message takes several socket writes, and only the first contains its id. So search the later writes too.
  const has = ({ from, index, connection }: Transfer, { bytes }: Message) => {
    const writes = writesOf(graph, from, index, delivery.index).filter((each) => each.connection === connection);
    return hasText(
      Buffer.concat(writes.flatMap(({ content }) => (content instanceof Uint8Array ? content : []))),
      bytes,
    );
  };
  const chain = chainTo(graph, path, input);
  const isExtended = hasText(delivery.message.bytes, path.message.bytes);
  const lastIntact = chain.findLastIndex(
    (hop) => has(hop, path.message) && !(isExtended && has(hop, delivery.message)),
  );
  const intact = chain[lastIntact];
  const next = chain[lastIntact + 1];
  if (next !== undefined && !has(next, delivery.message)) return undefined;
  if (intact === undefined && next?.from !== path.sender) return undefined;
  const node = next?.from ?? delivery.node;
  const start = intact ? `read ${path.id} intact from ${graph.nameOf(intact.from)}` : `was asked to send ${path.id}`;
  const end = next ? `sent it altered to ${graph.nameOf(next.to)}` : 'delivered it altered';
  const { difference } = finding;
  const change = difference ? `: ${JSON.stringify(difference.sent)} became ${JSON.stringify(difference.got)}` : '';
  const text = `${graph.nameOf(node)} ${start}, and ${end}${escapeInvisible(change)}`;
  return {
    step: 'altered',
    node,
    hops: [input],
    text,
    shows: [next?.index],
    writeIndex: next?.index,
  };
}
