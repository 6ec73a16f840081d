/** Explains a wrong order by the first hop that shows it. It compares only events of one process. */
import { groupBy, itemAt } from '../../base/lists.ts';
import type { NodeId } from '../../contract/index.ts';
import type { HopGraph, MessagePath } from '../graph/hop-graph.ts';
import { inputsOf, textCountIn } from '../graph/routes.ts';
import type { Transfer } from '../trace/transfers.ts';
import { missingTitle, unreadTitle } from './missing.ts';
import type { MessageSubject } from './subject.ts';
import { type Clause, clause, type Title } from './title.ts';

/** `path` is the message that `early` has overtaken at the target. */
type Inversion = MessageSubject & { readonly early: MessagePath };

export function orderTitle(subject: MessageSubject, early: MessagePath): Title | undefined {
  const { finding, path } = subject;
  const own = titleAtClient({ ...subject, early });
  const [, observer] = finding.nodes;
  if (finding.check !== 'total-order' || observer === undefined) return own;
  // Either client may have the wrong order. The step nearest to a client is the one in which they differ.
  const other = titleAtClient({ ...subject, target: observer, path: early, early: path });
  const isNearer = other?.step !== undefined && (own?.step === undefined || other.hops.length < own.hops.length);
  return isNearer ? other : own;
}

/** Without a hop that swaps the messages, says where the older one was when the newer one was delivered. */
function titleAtClient(inversion: Inversion): Title | undefined {
  const { graph, path, early, target } = inversion;
  const passOf = ({ index }: { index: number }) => `${graph.bootIndexOf(target, index)} ${graph.at(index).name}`;
  const deliveriesOf = ({ deliveries }: MessagePath) => deliveries.filter(({ node }) => node === target);
  for (const [first] of groupBy(deliveriesOf(early), passOf)) {
    const second = deliveriesOf(path).find((each) => passOf(each) === passOf(first));
    if (second !== undefined && second.nth < first.nth) continue;
    const output = clause(`delivered ${early.id} before ${path.id}`, first.index, second?.index);
    const swap = second && swapAt(inversion, target, output, []);
    const isSkipped = path.sentIndex < early.sentIndex && deliveriesOf(path).every(({ index }) => index > first.index);
    const gap = isSkipped && !swap?.step ? missingTitle({ ...inversion, endIndex: first.index + 1 }) : undefined;
    const title = gap?.step ? { ...gap, hops: [...gap.hops, ...(swap?.hops ?? [])] } : swap;
    if (title !== undefined) return title;
  }
  return undefined;
}

/** Walks upstream from a node whose `output` has `early` first, for as long as the input has that order too. */
function swapAt(inversion: Inversion, node: NodeId, output: Clause, later: readonly Transfer[]): Title | undefined {
  const { graph, path, early, target } = inversion;
  const { nameOf } = graph;
  const order = `${early.id} before ${path.id}`;
  const reverse = `${path.id} before ${early.id}`;
  const pairs = readPairsOf(inversion, node, output.shows);
  const pair = pairs.find(({ isReadFirst }) => isReadFirst) ?? pairs[0];
  if (pair === undefined) return undefined;
  const { one, other, isReadFirst, isWrittenFirst } = pair;
  const hops = [...later, one, other];
  const read = (text: string) => clause(`${nameOf(node)} read ${text}`, one.readIndex, other.readIndex);
  const here = { node, peer: later.at(-1)?.to ?? one.from, hops };
  // A client that shows a list may load its history newest first, and a peer may wait for a decision about the order.
  if (!isReadFirst && (graph.showsList(node) || graph.peers.includes(node))) return undefined;
  if (!isReadFirst) return { ...here, step: 'swapped', clauses: [read(reverse), output] };
  const { from } = one;
  const earlier = path.hops.filter((hop) => hop.from === from && hop.to === one.to && hop.index < one.index);
  const attempt = earlier.findLast((hop) => textCountIn(graph, path, hop) > 0);
  if (attempt !== undefined && attempt.readIndex === undefined) {
    const title = unreadTitle(inversion, attempt);
    return { ...title, hops: [attempt, ...hops], clauses: [...title.clauses, read(order)] };
  }
  if (from !== other.from) {
    const sources = `${early.id} from ${nameOf(from)} before ${path.id} from ${nameOf(other.from)}`;
    return { ...here, clauses: [read(sources), output] };
  }
  const place = { node: from, peer: node, hops };
  const sent = (text: string) => clause(`${nameOf(from)} sent ${text}`, attempt?.index, one.index, other.index);
  const ways = one.connection === other.connection ? '' : ' on two connections';
  if (!isWrittenFirst || (attempt?.readIndex ?? 0) > one.readIndex)
    return { ...place, step: 'raced', clauses: [sent(reverse + ways), read('them in the other order')] };
  const written = `${attempt ? `${path.id} again after ${early.id}` : order} to ${nameOf(node)}`;
  const passedOn = clause(`sent ${written}`, one.index, other.index);
  if (from === early.sender && from === path.sender && path.sentIndex < early.sentIndex && attempt === undefined) {
    const asked = clause(`${nameOf(from)} was asked to send ${reverse}`, early.sentIndex, path.sentIndex);
    return { ...place, step: 'swapped', clauses: [asked, { ...passedOn, text: 'sent them in the other order' }] };
  }
  const upstream = node === target && ways !== '' ? undefined : swapAt(inversion, from, passedOn, hops);
  return upstream ?? { ...place, clauses: [sent(written + ways)] };
}

/** A node may read a message several times, and use any copy. So this compares its first reads, and its last ones. */
function readPairsOf({ graph, path, early }: Inversion, node: NodeId, outputs: readonly number[]) {
  const bootIndex = graph.bootIndexOf(node, Math.max(...outputs));
  const ofEarly = readsOnLastLink(graph, early, node, bootIndex, itemAt(outputs, 0));
  const ofLate = readsOnLastLink(graph, path, node, bootIndex, itemAt(outputs, 1));
  return [0, -1].flatMap((nth) => {
    const one = ofEarly.at(nth);
    const other = ofLate.at(nth);
    if (one === undefined || other === undefined) return [];
    const isWrittenFirst =
      one === other ? one.ids.indexOf(early.id) < one.ids.indexOf(path.id) : one.index < other.index;
    const isReadFirst = one.readIndex === other.readIndex ? isWrittenFirst : one.readIndex < other.readIndex;
    return { one, other, isWrittenFirst, isReadFirst };
  });
}

function readsOnLastLink(graph: HopGraph, path: MessagePath, node: NodeId, fromIndex: number, endIndex: number) {
  const inputs = inputsOf(graph, path, node, endIndex).filter(({ readIndex }) => readIndex > fromIndex);
  const last = inputs.findLast((hop) => textCountIn(graph, path, hop) > 0) ?? inputs.at(-1);
  return inputs.filter(({ from, connection }) => from === last?.from && connection === last.connection);
}
