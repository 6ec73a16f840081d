/**
 * Finds where a missing message stopped. Takes the route of a comparable message that arrived (the healthy route), and
 * walks it backwards from the client that lacks the message, to the last hop that both messages took.
 */
import { itemAt, lastOf } from '../../base/lists.ts';
import type { NodeId } from '../../contract/index.ts';
import { deliveredId, eventKinds, isObservation, isPacketEntry, type TraceEntry } from '../../simulator/index.ts';
import { answerTo, type Input, newWriteAfter, outputAfter, quoteOf, triggerOf, writesOf } from '../graph/acts.ts';
import { copiesOf, proofOfNoWrite } from '../graph/copies.ts';
import { type HopGraph, isRead, type ReadHop } from '../graph/hop-graph.ts';
import { healthyRoute, inputsOf, isObservable, type Route, textCountIn } from '../graph/routes.ts';
import { promptUs } from '../trace/transfer-text.ts';
import type { Transfer } from '../trace/transfers.ts';
import { erasureAt, holdersOf } from './storage.ts';
import type { MessageSubject } from './subject.ts';
import { type Clause, clause, formatTime, readClause, type Title } from './title.ts';

/**
 * The point where a message stopped: `node` had it, but did not send it to `next`. A comparable message that arrived
 * did take that hop.
 */
interface Gap {
  readonly node: NodeId;
  /** The hop that brought the message to `node`. Undefined if `node` is the sender. */
  readonly input: ReadHop | undefined;
  readonly next: NodeId;
  readonly healthyInput: Transfer | undefined;
  readonly healthyOutput: Transfer;
}

export function missingTitle(subject: MessageSubject): Title | undefined {
  const { graph, path, target, endIndex } = subject;
  const atPeer = graph.peers.includes(target) ? inputsOf(graph, path, target, endIndex).at(-1) : undefined;
  if (atPeer !== undefined) return erasureAt(subject, target) ?? peerTitle(subject, atPeer);
  const route = graph.isClient(target) ? healthyRoute(graph, path, target, endIndex) : undefined;
  const atTarget = graph.isClient(target) ? titleAtTarget(subject) : undefined;
  if (atTarget?.step === 'not-delivered') return { ...atTarget, route };
  const onNetwork =
    atTarget ?? (route && titleOnRoute(subject, route)) ?? leaderTitle(subject) ?? lastSeenTitle(subject);
  const lastDeliveryIndex = path.deliveries.at(-1)?.index ?? -1;
  // Not every erased copy explains the loss: a queue deletes each job that it has handed out, and a replica may lose
  // data that other replicas still have.
  const erasures = holdersOf(subject)
    .flatMap((node) => erasureAt(subject, node) ?? [])
    .filter(({ step }) => atTarget === undefined || step !== 'erased')
    .filter(({ node, index }) => node === onNetwork?.node || !graph.isClient(target) || index > lastDeliveryIndex)
    .sort((one, other) => one.index - other.index);
  if (erasures.length > 0 || onNetwork === undefined) return erasures[0];
  return { ...onNetwork, route, clauses: [...onNetwork.clauses, ...reconnectClauses(subject, onNetwork)] };
}

/** Says so if all connections of the target had ended when the message stopped, and it opened no new one. */
function reconnectClauses({ graph, path, target, endIndex }: MessageSubject, { hops }: Title): readonly Clause[] {
  const open = new Map<string, NodeId>();
  let closeIndex: number | undefined;
  let verb: string | undefined;
  for (const [index, { what, name, node, other, detail }] of graph.entries.entries()) {
    const isOwn = graph.isAt(node, target);
    const { size } = open;
    if (what === 'socket' && isOwn && (name === 'connect' || name === 'read')) {
      if (index < endIndex) open.set(detail.connection, other);
      else verb = `had not reconnected by ${formatTime(graph.timeOf(endIndex - 1))}`;
    }
    if (what === 'socket' && ['close', 'eof', 'error'].includes(name)) open.delete(detail.connection);
    if (eventKinds[what].endsProcess) for (const [id, peer] of open) if (isOwn || peer === node) open.delete(id);
    if (open.size < size) closeIndex = index;
  }
  if (closeIndex === undefined || open.size > 0 || graph.trace.firstEvent > 0 || !graph.isClient(target)) return [];
  const isLater =
    closeIndex >= endIndex || graph.timeOf(closeIndex) > graph.timeOf(hops[0]?.index ?? path.sentIndex) + promptUs;
  const isAttempt = (entry: TraceEntry) => isPacketEntry(entry) && entry.detail.kind === 'syn';
  const hasTried = graph.indicesOf(target, closeIndex).some((index) => isAttempt(graph.at(index)));
  verb ??= hasTried ? 'tried to reconnect without success' : 'never reconnected';
  return isLater ? [] : [clause(`${graph.nameOf(target)} ${verb}`, closeIndex)];
}

/** A peer may read a message long before it can deliver it. So this names the packet on which it delivered another. */
function peerTitle({ graph, path, target, endIndex }: MessageSubject, input: ReadHop): Title {
  const read = clause(`${graph.nameOf(target)} last read ${path.id} ${sourceOf(graph, input)}`, input.readIndex);
  const index = graph.indicesOf(target, 0, endIndex).findLast((each) => deliveredId(graph.at(each))) ?? 0;
  const id = deliveredId(graph.at(index));
  const [trigger] = id ? graph.readAt(triggerOf(graph, graph.at(index).event) ?? -1) : [];
  const next = trigger
    ? [clause(`last delivered ${id}, ${sourceOf(graph, trigger, 'on')}`, trigger.readIndex, index)]
    : [];
  return { step: 'last-seen', node: target, peer: input.from, hops: [input], clauses: [read, ...next] };
}

function sourceOf({ nameOf }: HopGraph, { from, content }: Transfer, preposition = 'in'): string {
  return `${content instanceof Uint8Array ? '' : `${preposition} \`${content.kind}\` `}from ${nameOf(from)}`;
}

/** Explains what the target did with the message. Returns undefined if no node sent the message to the target. */
function titleAtTarget(subject: MessageSubject): Title | undefined {
  const { graph, path, target, endIndex } = subject;
  // A room member that only finds the message by reading the history has still missed its live delivery.
  const counts = (index: number) => graph.isFreshClient(target) || graph.at(index).name !== 'readReturned';
  const delivery = path.deliveries.find(({ node, index }) => node === target && counts(index));
  // Also search the trace after the violation, because a client may first skip a message and read it from the network
  // only later.
  const horizon =
    graph.peers.includes(target) || path.deliveries.some(({ node }) => node === target)
      ? endIndex
      : Math.max(endIndex, graph.finalReadsIndex);
  const hops = path.hops.filter(
    (hop) => graph.isAt(hop.to, target) && hop.index < horizon && textCountIn(graph, path, hop),
  );
  // If the message was sent again after a restart, the reads of former processes do not matter.
  const bootIndex = graph.bootIndexOf(target, delivery?.index ?? endIndex);
  const current = hops.filter(({ index, readIndex = index }) => readIndex > bootIndex);
  const read = (current.length > 0 ? current : hops).find(({ readIndex = horizon }) => readIndex < horizon);
  if (read === undefined) return hops.length === 0 ? undefined : unreadTitle(subject, lastOf(hops));
  // An edit also contains the id of its message, but the client may be unable to use the edit without the original.
  const edits = path.changes.filter(({ id }) => read.ids.includes(id));
  const isOnlyEdit = read.ids.filter((id) => id === path.id).length <= edits.length;
  const first = readClause(graph, isOnlyEdit ? `an edit of ${path.id}` : path.id, read);
  const place = { node: target, peer: read.from, hops: [read] };
  if (delivery !== undefined) {
    const text = `delivered it ${delivery.index < endIndex ? 'at' : 'only at'} ${formatTime(graph.timeOf(delivery.index))}`;
    return { ...place, clauses: [first, clause(text, delivery.index)] };
  }
  const restart = current.length === 0 ? restartClauses(subject, read.to) : [];
  const unread = isObservable(graph, path, read.from, target) ? [clause('did not read it again')] : [];
  if (restart.length > 0) return { ...place, step: 'last-seen', clauses: [first, ...restart, ...unread] };
  const last = clause(`${read.to === target ? '' : `${graph.nameOf(target)} `}did not deliver it`, read.readIndex);
  return { ...place, step: 'not-delivered', clauses: [first, last] };
}

const lossPhrases: Readonly<Record<string, string>> = {
  cut: 'a partition dropped that packet',
  down: 'that packet arrived while its receiver was down',
  'sender-down': 'that packet was lost in the crash of its sender',
};

export function unreadTitle({ graph, path }: MessageSubject, hop: Transfer): Title {
  const { from, to, index, reads, readIndex, connection, faults } = hop;
  const place = { step: 'not-read', node: from, peer: to, hops: [hop] } as const;
  const sent = `${graph.nameOf(from)} sent ${path.id} to ${graph.nameOf(to)}`;
  const which = (fate: string) => ({ ...place, clauses: [clause(`${sent}, which ${fate}`, index, readIndex)] });
  if (readIndex !== undefined) return which(`read it only at ${formatTime(graph.timeOf(readIndex))}`);
  if (connection !== undefined) return which(`${reads.length === 0 ? 'never read' : 'read only a part of'} that write`);
  const lossIndex = faults.find((each) => ['lost', 'corrupt'].includes(graph.at(each).what));
  if (lossIndex === undefined) return which(`had not read that packet by ${formatTime(lastOf(graph.entries).atUs)}`);
  const { what, name = '' } = graph.at(lossIndex);
  const loss = lossPhrases[name] ?? `the network ${what === 'lost' ? 'dropped' : 'corrupted'} that packet`;
  return { ...place, clauses: [clause(sent, index), clause(loss, lossIndex)] };
}

/**
 * Finds where the message stopped, by comparing its hops with those of a message that arrived. Take the route client,
 * server, db, server, client. The first server may be any instance, because each sender chooses its own. The second
 * server must be the instance that serves the target client.
 */
function titleOnRoute(subject: MessageSubject, { hops: healthy }: Route): Title | undefined {
  const { graph, path, target, endIndex } = subject;
  const isAlike = (one: NodeId, other: NodeId) =>
    graph.programOf(one) === graph.programOf(other) || (graph.isClient(one) && graph.isClient(other));
  const taken = path.hops.filter(({ index }) => index < endIndex);
  for (let nth = healthy.length - 1; nth >= 0; nth--) {
    const healthyOutput = itemAt(healthy, nth);
    const healthyInput = healthy[nth - 1];
    const gap = { healthyInput, healthyOutput, next: nth === healthy.length - 1 ? target : healthyOutput.to };
    if (healthyInput === undefined) {
      const isAtSender = graph.isClient(healthyOutput.from) && (taken.length === 0 || healthy.length === 1);
      return isAtSender ? gapTitle(subject, { ...gap, node: path.sender, input: undefined }) : undefined;
    }
    const alike = taken.filter(({ from, to }) => isAlike(from, healthyInput.from) && isAlike(to, healthyInput.to));
    const same = alike.filter(({ to }) => to === healthyInput.to);
    const isOnWayOut = healthy.slice(0, nth - 1).some(({ to }) => isAlike(to, healthyInput.to));
    const inputs = isOnWayOut || same.some(isRead) ? same : alike;
    const input = inputs.filter(isRead).find(({ readIndex }) => readIndex < endIndex);
    if (input !== undefined) return gapTitle(subject, { ...gap, node: input.to, input });
    if (inputs.length > 0) return unreadTitle(subject, lastOf(inputs));
  }
  return undefined;
}

/** Explains that a node did not forward the message. Returns undefined unless the trace proves that. */
function gapTitle(subject: MessageSubject, gap: Gap): Title | undefined {
  const { graph, path, endIndex } = subject;
  const { node, input, next, healthyInput, healthyOutput } = gap;
  const onward = path.hops.filter(({ from, to }) => graph.isAt(from, node) && graph.isAt(to, next));
  const late = onward.find((hop) => textCountIn(graph, path, hop) > 0);
  if (node === next || (late && late.index < endIndex) || !isObservable(graph, path, node, next)) return undefined;
  const first = input
    ? readClause(graph, path.id, input)
    : clause(`${graph.nameOf(node)} was asked to send ${path.id}`, path.sentIndex);
  const place = { node, peer: next, hops: input ? [input] : [] };
  const name = graph.nameOf(next);
  const never = onward.length === 0 ? `did not send it to ${name}` : `sent ${name} its id without its text`;
  const text = late === undefined ? never : `did not send it to ${name} until ${formatTime(graph.timeOf(late.index))}`;
  const absence = { ...clause(text, (late ?? onward[0])?.index), healthyIndex: healthyOutput.index };
  const cause = input ?? { to: node, readIndex: path.sentIndex };
  const { clauses: reaction, output } = unusualOutput(graph, cause, healthyInput);
  const unknown = newWriteAfter(graph, cause, next, healthyInput && answerTo(graph, healthyInput));
  if (unknown !== undefined && late === undefined) {
    const limit = clause(`tutti cannot find it in what ${graph.nameOf(node)} then sent to ${name}`, unknown.index);
    return { ...place, step: 'last-seen', output, clauses: [first, ...reaction, limit] };
  }
  const clauses = [...reaction, ...(input ? restartClauses(subject, node) : [])];
  const healthyIndex = input && !late ? proofOfNoWrite(graph, path, node, graph.entries.length) : undefined;
  if (healthyIndex === undefined) return { ...place, step: 'not-sent', output, clauses: [first, ...clauses, absence] };
  const unwritten = { ...clause('did not write it to its disk'), healthyIndex };
  return { ...place, step: 'not-stored', output, clauses: [first, ...clauses, unwritten, absence] };
}

/** Says that the node restarted after its last read of the message, unless tutti sees a copy on its disk. */
function restartClauses({ graph, path, endIndex }: MessageSubject, node: NodeId): readonly Clause[] {
  const readIndex = inputsOf(graph, path, node, endIndex).at(-1)?.readIndex;
  const later = graph.indicesOf(graph.processOf(node), readIndex, endIndex);
  const isEnd = ({ what }: TraceEntry) => what === 'exit-reason' || eventKinds[what].endsProcess;
  const exitIndex = later.find((index) => isEnd(graph.at(index))) ?? endIndex;
  const boots = graph.bootIndexOf(node, endIndex) > exitIndex;
  return boots && copiesOf(graph, path, node, endIndex).length === 0 ? [clause('restarted', exitIndex)] : [];
}

/** Quotes a line that the node printed after this message, but not after a healthy one. Prefers an error's name. */
function unusualOutput(graph: HopGraph, input: Input, healthyInput?: Input): Pick<Title, 'clauses' | 'output'> {
  const usual = healthyInput ? outputAfter(graph, healthyInput) : [];
  const lines = outputAfter(graph, input).filter((line) => usual.every(({ pattern }) => pattern !== line.pattern));
  // In a chain of exceptions, Python prints the handled ones first.
  const link = lines.findLastIndex(({ text }) => /^(During handling of the|The) above exception/.test(text));
  const line = lines.slice(link + 1).find(({ namesError }) => namesError) ?? lines[0];
  return { output: line?.pattern, clauses: line ? [clause(`printed \`${quoteOf(line)}\``, line.index)] : [] };
}

/**
 * Explains a message that a replica lacks. A replica has no delivery route to compare with, so this names the latest
 * election, which decided whose log is authoritative.
 */
function leaderTitle({ graph, path, target, endIndex }: MessageSubject): Title | undefined {
  if (graph.isClient(target)) return undefined;
  const { entries, nameOf } = graph;
  const appliedIndex = entries.findIndex((entry) => isObservation(entry, 'applied') && entry.detail[2].id === path.id);
  const index = entries.findLastIndex((entry, at) => at < endIndex && isObservation(entry, 'becameLeader'));
  if (appliedIndex < 0 || index < appliedIndex) return undefined;
  const holder = graph.at(appliedIndex).node;
  const applied = clause(`${nameOf(holder)} applied ${path.id}`, appliedIndex);
  const { node } = graph.at(index);
  const elected = clause(`${nameOf(node)} then became the leader`, index);
  const replication = path.hops.find(({ from, to }) => !graph.isClient(from) && !graph.isClient(to));
  const isUnaware = inputsOf(graph, path, node, index).length === 0 && isObservable(graph, path, holder, node);
  if (!isUnaware || replication === undefined) return { node, hops: [], clauses: [applied, elected] };
  const unaware = { ...elected, text: `${elected.text} without having read it`, healthyIndex: replication.index };
  return { step: 'not-read', node, hops: [], clauses: [applied, unaware] };
}

/** Names the last node that the message is known to have reached, if no comparison shows a missing step. */
function lastSeenTitle(subject: MessageSubject): Title | undefined {
  const { graph, path, endIndex } = subject;
  const { nameOf } = graph;
  const hops = path.hops.filter(({ index }) => index < endIndex);
  const reads = hops.filter(isRead).filter(({ readIndex }) => readIndex < endIndex);
  const ofServers = reads.filter(({ to }) => !graph.isClient(to) || graph.peers.includes(to));
  const input = ofServers.sort((one, other) => one.readIndex - other.readIndex).at(-1) ?? reads[0];
  if (input === undefined) return hops.length === 0 ? undefined : unreadTitle(subject, lastOf(hops));
  const { to: node, readIndex } = input;
  const { clauses: printed, output } = unusualOutput(graph, input);
  const text = `${path.id} was last seen at ${nameOf(node)}, which read it ${sourceOf(graph, input)}`;
  const hidden = writesOf(graph, node, readIndex, endIndex).find(({ isUnreadable }) => isUnreadable);
  const limit = hidden ? [clause(`tutti cannot read what it then sent to ${nameOf(hidden.to)}`, hidden.index)] : [];
  return { step: 'last-seen', node, hops: [input], output, clauses: [clause(text, readIndex), ...printed, ...limit] };
}
