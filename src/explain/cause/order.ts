/** Explains a wrong order by the first hop that shows it. It compares only events of one process. */
import { groupBy, itemAt } from '../../base/lists.ts';
import type { NodeId } from '../../contract/index.ts';
import type { HopGraph, MessagePath } from '../graph/hop-graph.ts';
import { inputsOf, textCountIn } from '../graph/routes.ts';
import type { MessageSubject } from '../subject.ts';
import type { Transfer } from '../trace/transfers.ts';
import type { Cause } from './cause.ts';
import { unreadCause } from './connection.ts';
import { missingCause } from './missing.ts';

/** An output of a node that has the two messages in the wrong order, with the indices of `early` and `path`. */
interface Output {
  readonly text: string;
  readonly indices: readonly [number, number];
}

/** `path` is the message that `early` has overtaken at the target. */
type Inversion = MessageSubject & { readonly early: MessagePath };

export function orderCause(subject: MessageSubject, early: MessagePath): Cause | undefined {
  const { finding, path } = subject;
  const own = causeAtClient({ ...subject, early });
  const [, observer] = finding.nodes;
  if (finding.check !== 'total-order' || observer === undefined) return own;
  // Either client may have the wrong order. The step nearest to a client is the one in which they differ.
  const other = causeAtClient({ ...subject, target: observer, path: early, early: path });
  const isNearer = other?.step !== undefined && (own?.step === undefined || other.hops.length < own.hops.length);
  return isNearer ? other : own;
}

/** Without a hop that swaps the messages, says where the older one was when the newer one was delivered. */
function causeAtClient(inversion: Inversion): Cause | undefined {
  const { graph, path, early, target } = inversion;
  const passOf = ({ index }: { index: number }) => `${graph.bootIndexOf(target, index)} ${graph.at(index).name}`;
  const deliveriesOf = ({ deliveries }: MessagePath) => deliveries.filter(({ node }) => node === target);
  for (const [first] of groupBy(deliveriesOf(early), passOf)) {
    const second = deliveriesOf(path).find((each) => passOf(each) === passOf(first));
    if (second !== undefined && second.nth < first.nth) continue;
    const text = `delivered ${early.id} before ${path.id}`;
    const swap = second && swapAt(inversion, target, { text, indices: [first.index, second.index] }, []);
    const isSkipped = path.sentIndex < early.sentIndex && deliveriesOf(path).every(({ index }) => index > first.index);
    const gap = isSkipped && !swap?.step ? missingCause({ ...inversion, endIndex: first.index + 1 }) : undefined;
    if (gap?.step === undefined && swap === undefined) continue;
    if (gap?.step === undefined) return swap;
    const hops = [...gap.hops, ...(swap?.hops ?? [])];
    return { ...gap, hops, fix: undefined, text: `${graph.nameOf(target)} ${text}. Until then, ${gap.text}` };
  }
  return undefined;
}

/** Walks upstream from a node whose `output` has `early` first, for as long as the input has that order too. */
function swapAt(inversion: Inversion, node: NodeId, output: Output, later: readonly Transfer[]): Cause | undefined {
  const { graph, path, early, target } = inversion;
  const { nameOf } = graph;
  const order = `${early.id} before ${path.id}`;
  const reverse = `${path.id} before ${early.id}`;
  const pairs = readPairsOf(inversion, node, output.indices);
  const pair = pairs.find(({ isReadFirst }) => isReadFirst) ?? pairs[0];
  if (pair === undefined) return undefined;
  const { one, other, isReadFirst, isWrittenFirst } = pair;
  const hops = [...later, one, other];
  const reads = [one.readIndex, other.readIndex];
  const here = { node, peer: later.at(-1)?.to ?? one.from, hops, shows: [...reads, ...output.indices] };
  // A client that shows a list may load its history newest first, and a peer may wait for a decision about the order.
  if (!isReadFirst && (graph.showsList(node) || graph.peers.includes(node))) return undefined;
  if (!isReadFirst) {
    const text = `${nameOf(node)} read ${reverse}, but ${output.text}`;
    return { ...here, step: 'swapped', text, writeIndex: output.indices[0] };
  }
  const { from } = one;
  const earlier = path.hops.filter((hop) => hop.from === from && hop.to === one.to && hop.index < one.index);
  const attempt = earlier.findLast((hop) => textCountIn(graph, path, hop) > 0);
  if (attempt !== undefined && attempt.readIndex === undefined) {
    const cause = unreadCause({ ...inversion, endIndex: one.readIndex }, attempt);
    const text = `${nameOf(node)} read ${order}. Until then, ${cause.text}`;
    return { ...cause, hops: [attempt, ...hops], fix: undefined, text, shows: [...cause.shows, ...reads] };
  }
  if (from !== other.from) {
    const sources = `${early.id} from ${nameOf(from)} before ${path.id} from ${nameOf(other.from)}`;
    return { ...here, text: `${nameOf(node)} read ${sources}, and ${output.text}` };
  }
  const place = { node: from, peer: node, hops, shows: [attempt?.index, one.index, other.index] };
  const ways = one.connection === other.connection ? '' : ' on two connections';
  if (!isWrittenFirst || (attempt?.readIndex ?? 0) > one.readIndex) {
    const text = `${nameOf(from)} sent ${reverse}${ways}, and ${nameOf(node)} read them in the other order`;
    return { ...place, step: 'raced', text, shows: [...place.shows, ...reads] };
  }
  if (from === early.sender && from === path.sender && path.sentIndex < early.sentIndex && attempt === undefined) {
    const text = `${nameOf(from)} was asked to send ${reverse}, and sent them in the other order`;
    const shows = [...place.shows, early.sentIndex, path.sentIndex];
    return { ...place, step: 'swapped', text, shows, writeIndex: one.index };
  }
  const sent = `sent ${attempt ? `${path.id} again after ${early.id}` : order} to ${nameOf(node)}`;
  const passedOn = { text: sent, indices: [one.index, other.index] } as const;
  const upstream = node === target && ways !== '' ? undefined : swapAt(inversion, from, passedOn, hops);
  return upstream ?? { ...place, text: `${nameOf(from)} ${sent}${ways}` };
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
