/**
 * Selects the writes and the connections around the paths. Writes are grouped by their shape, so that a poll or a
 * heartbeat takes one row. No rule depends on the name of a command.
 */
import { defined } from '../../base/assert.ts';
import { groupBy, lastOf } from '../../base/lists.ts';
import type { NodeId } from '../../contract/index.ts';
import { triggerOf } from '../graph/acts.ts';
import { answerTo, type Connection, connectionsOf, isHttp, isRoutine } from '../graph/connections.ts';
import { endsProcess, type HopGraph } from '../graph/hop-graph.ts';
import { carriesMessage, firstAndLast } from '../graph/routes.ts';
import { type Line, linesAt } from '../rows/lines.ts';
import { describeLoss, describeWrites, joinedTextOf } from '../rows/writes.ts';
import { isStall } from '../subject.ts';
import { shapeOf } from '../trace/contrast.ts';
import { commandsOf, isHeartbeat, promptUs } from '../trace/transfer-text.ts';
import type { Transfer } from '../trace/transfers.ts';
import { aroundFocus, type CandidateRows, candidates, nearestOf, RowTier, type Scope } from './scope.ts';

/** Returns undefined if the traffic between these nodes does not belong to the evidence at this entry. */
export function tierOfLink(scope: Scope, one: NodeId, other: NodeId, index: number): RowTier | undefined {
  const { graph, path, target, links, nodes, startIndex, endIndex, acknowledgedIndex, hasWorked } = scope;
  const ends = [one, other];
  const has = (node: NodeId | undefined) => node !== undefined && ends.some((end) => graph.isAt(end, node));
  const own = links.filter((link) => link.ends.every((node) => ends.some((end) => graph.areAlike(end, node))));
  const isNear = has(target) || own.some((link) => link.isNear);
  if (index >= endIndex) return undefined;
  if (has(path?.sender) && !has(target)) {
    const isUnderWay = (path?.sentIndex ?? 0) <= index && index <= acknowledgedIndex;
    return isUnderWay ? tierOf(isNear) : undefined;
  }
  // Without an earlier message, the subscriptions at the start of the run may be wrong already.
  if (index < startIndex) return isNear && !hasWorked ? RowTier.far : undefined;
  const isAmongServers = ends.every((end) => !graph.isOnlyClient(end)) && ends.some((end) => nodes.includes(end));
  return isNear || own.length > 0 || isAmongServers ? tierOf(isNear) : undefined;
}

function tierOf(isNear: boolean): RowTier {
  return isNear ? RowTier.near : RowTier.far;
}

/** The writes that name the finding's messages: retries, acknowledgements, and the hops to other nodes. */
export function mentionsOf(scope: Scope): readonly CandidateRows[] {
  const { graph, path, target, followed, shown, nodes, endIndex } = scope;
  const hops = [...new Set(followed.flatMap((id) => graph.paths.get(id)?.hops ?? []))];
  const answers = answersIn(scope, hops);
  const writes = hops.filter((hop) => hop.index < endIndex && !answers.has(hop));
  // The echo to the sender of a program is just one more write of the fan-out.
  const isBystander = (node: NodeId, { from, connection }: Transfer) =>
    !nodes.includes(node) || (node === path?.sender && node !== from && node !== target && connection !== undefined);
  const roleOf = (node: NodeId, hop: Transfer) => (isBystander(node, hop) ? graph.programOf(node) : node);
  const kindOf = (hop: Transfer) => `${roleOf(hop.from, hop)} ${roleOf(hop.to, hop)} ${shapeOfWrite(scope, hop)}`;
  const kinds = groupBy(
    writes.sort((one, other) => one.index - other.index),
    kindOf,
  );
  const ofOthers = kinds.flatMap((alike) => {
    const same = alike.filter(({ index }) => !shown.has(index));
    const [first] = same;
    if (first === undefined) return [];
    const isAside = isBystander(first.from, first) || isBystander(first.to, first);
    // The sentences say which clients have the message.
    const isFanOut = isAside && graph.isOnlyClient(first.to);
    const chosen = isAside
      ? same.filter((hop) => !isFanOut || !isReadAtOnce(scope, hop)).slice(0, 1)
      : firstAndLast(same);
    // Several such writes in one event may be for several users.
    const isFanOutOnLink = new Set(same.map(({ index }) => graph.at(index).event)).size < same.length;
    return chosen.map((hop, nth) => ({
      tier: isAside ? RowTier.far : RowTier.message,
      lines: exchangeOf(scope, hop, {
        earlier: isFanOutOnLink || nth === 0 ? undefined : alike[alike.indexOf(hop) - 1],
        count: nth === 1 && same.length > 2 ? alike.length : 1,
      }),
    }));
  });
  const ofPaths = hops.filter(({ index }) => shown.has(index)).map((hop) => pathAnswerLines(scope, hop));
  const causes = hops.filter(({ index }) => shown.has(index)).map((hop) => requestLines(scope, hop));
  return [...[...ofPaths, ...causes].map((lines) => ({ tier: RowTier.message, lines })), ...ofOthers];
}

/** The answer to a write of the paths. On a connection that also pushes messages, the next write may be about another one. */
export function pathAnswerLines(scope: Scope, hop: Transfer): readonly Line[] {
  const ids = answerTo(scope.graph, hop).flatMap((write) => write.ids);
  const isOfOthers = scope.hasTable && ids.length > 0 && !ids.some((id) => scope.followed.includes(id));
  return isOfOthers ? [] : answerLines(scope, hop).map((line) => withRequest(scope, line, hop));
}

/** A table of two paths has the request, so the row of its answer would lack its context. */
function withRequest({ graph, followed, hasTable }: Scope, answer: Line, { ids }: Transfer): Line {
  const id = ids.find((each) => followed.includes(each));
  const isPlain = !hasTable || graph.idsIn(answer.text).some((each) => each === id);
  return isPlain ? answer : { ...answer, remark: `after reading ${id}` };
}

function isReadAtOnce({ graph }: Scope, { index, readIndex }: Transfer): boolean {
  return readIndex !== undefined && graph.timeOf(readIndex) - graph.timeOf(index) <= promptUs;
}

/** The request that a write of the paths answers, unless it precedes the paths. */
function requestLines(scope: Scope, hop: Transfer): readonly Line[] {
  const { graph, followed, shown, startIndex } = scope;
  const writes = connectionsOf(graph).get(hop.connection)?.writes ?? [];
  const request = hop.isRequest ? undefined : writes.find((write) => answerTo(graph, write).includes(hop));
  if (request === undefined || request.index < startIndex || shown.has(request.index)) return [];
  const shape = shapeOfWrite(scope, request);
  const isAlike = (write: Transfer) => write.from === request.from && shapeOfWrite(scope, write) === shape;
  const earlier = earlierOfUser(graph, request, graph.transfers, isAlike);
  return [{ index: request.index, text: describeWrites(graph, [request], followed, earlier) }];
}

/** The write with which a row compares this one. A proxy asks for many users, whose values have nothing in common. */
function earlierOfUser(
  graph: HopGraph,
  write: Transfer,
  writes: readonly Transfer[],
  isAlike = (_: Transfer) => true,
): Transfer | undefined {
  const user = userOf(graph, write);
  return writes.findLast((each) => each.index < write.index && isAlike(each) && userOf(graph, each) === user);
}

/** The client at one end of the write, or the one whose request has caused it. Undefined for a server's own write. */
function userOf(graph: HopGraph, { from, to, index, connection }: Transfer): NodeId | string | undefined {
  const client = [from, to].find((node) => graph.isOnlyClient(node));
  // The users of a shared process are told apart only by their connections.
  if (client !== undefined) return client < 0 ? connection : client;
  const recent = graph.indicesOf(from, graph.endOfTime(graph.timeOf(index) - concurrentUs), index);
  const request = recent.flatMap((each) => graph.readAt(each)).findLast(({ isRequest }) => isRequest);
  return request && userOf(graph, request);
}

/** Beside a state table: the kinds of packets that name a message only after the focus, such as a late answer. */
export function mentionsAfterFocus(scope: Scope): readonly CandidateRows[] {
  const { graph, followed, focusIndex, endIndex } = scope;
  const hops = followed.flatMap((id) => graph.paths.get(id)?.hops ?? []).sort((one, other) => one.index - other.index);
  const kinds = groupBy(hops, (hop) => shapeOfWrite(scope, hop));
  const later = kinds.map(([first]) => first).filter(({ index }) => focusIndex < index && index < endIndex);
  // Without a rival, the first of these packets shows what a node believed after the loss.
  const tierOfFirst = followed.length === 1 ? RowTier.decisive : RowTier.message;
  return later.map(({ index }, nth) => ({ tier: nth === 0 ? tierOfFirst : RowTier.message, lines: [{ index }] }));
}

/** The other requests with their answers, and the writes that no request has caused. */
export function exchangesOf(scope: Scope): readonly CandidateRows[] {
  const { graph, target, followed, shown, startIndex, missingLink } = scope;
  const tierAt = ({ from, to, index }: Transfer) => tierOfLink(scope, from, to, index);
  const linkOf = ({ from, to }: Transfer) => `${from} ${to}`;
  const links = new Set(graph.transfers.filter((write) => tierAt(write) !== undefined).map(linkOf));
  const onLinks = graph.transfers.filter((write) => links.has(linkOf(write)));
  // Each ping follows a pong, and does not answer it.
  const isBeat = (write: Transfer) => commandsOf(graph, write).length > 0 && isHeartbeat(graph, write);
  const answers = answersIn(
    scope,
    onLinks.filter((write) => !isBeat(write)),
  );
  const isOwn = ({ index, ids }: Transfer) => shown.has(index) || ids.some((id) => followed.includes(id));
  const writes = onLinks.filter((write) => !answers.has(write) || isBeat(write));
  // The connections on which the paths reach the target.
  const inputs = new Set(
    onLinks.filter(({ index, to }) => shown.has(index) && graph.isAt(to, target)).map(({ connection }) => connection),
  );
  const kindOf = (write: Transfer) =>
    `${write.from} ${graph.isClient(write.to) ? write.to : graph.programOf(write.to)} ${shapeOfWrite(scope, write)}`;
  return groupBy(writes, kindOf).flatMap((same) => {
    const eligible = same.filter((write) => tierAt(write) !== undefined && !isOwn(write));
    if (same[0].connection === undefined) return packetsOf(scope, eligible, same);
    if (isBeat(same[0])) return heartbeatsOf(scope, eligible);
    // An unusual answer, such as an error, gets a row of its own.
    const chosen = carriesMessage(graph, same[0])
      ? otherMessagesOf(scope, eligible)
      : groupBy(eligible, (request) => shapeOfAnswer(scope, request)).flatMap((alike) => occurrencesOf(scope, alike));
    const [before, after] = aroundFocus(
      scope,
      chosen.map(({ write }) => write).sort((one, other) => one.index - other.index),
    );
    // A reader cannot see by which answers and times the writes were chosen.
    const total = same.filter(({ index }) => index < scope.endIndex).length;
    return chosen.map(({ write, isExtra, count = 1, isRepeat = false }) => {
      const repeats = { count: isRepeat || count === 1 ? count : total, isRepeat };
      const hasMessage = carriesMessage(graph, write);
      const earlier = hasMessage ? undefined : earlierOfUser(graph, write, same);
      const isCurrent = write.index >= startIndex || inputs.size === 0 || inputs.has(write.connection);
      const isRequest = write.isRequest && !hasMessage && !isHeartbeat(graph, write);
      const isOfTarget = isRequest && graph.isAt(write.from, target) && isCurrent;
      const isAtStop = isRequest && missingLink?.every((node) => node === write.from || node === write.to);
      const isMain = (isOfTarget || isAtStop) && write === (after ?? before);
      const tier = isMain ? RowTier.request : isExtra ? undefined : tierAt(write);
      const remark = isOfTarget && isUnanswered(scope, write) ? 'without an answer' : undefined;
      return { tier: tier ?? RowTier.far, lines: exchangeOf(scope, write, { earlier, remark, ...repeats }) };
    });
  });
}

function heartbeatsOf(scope: Scope, alike: readonly Transfer[]): readonly CandidateRows[] {
  const occurrences = alike.length === 0 ? [] : occurrencesOf(scope, alike).filter(({ isExtra }) => !isExtra);
  return candidates(
    RowTier.far,
    occurrences.map(({ write, count, isRepeat }) => ({ index: write.index, count, isRepeat })),
  );
}

/**
 * Whether the other side has read the request, and has written nothing back before it read the next one later. Many
 * requests need no answer, so this is said only of a client that has never been served.
 */
function isUnanswered({ graph, finding, hasWorked, endIndex }: Scope, request: Transfer): boolean {
  const { index, readIndex, connection } = request;
  if (!isStall(finding) || hasWorked || readIndex === undefined || !graph.isCompleteFrom(index)) return false;
  const later =
    connectionsOf(graph)
      .get(connection)
      ?.writes.filter((write) => write.index > index) ?? [];
  const reply = later.find(({ isRequest }) => !isRequest);
  if (reply === undefined || reply.index >= endIndex) return true;
  const next = later.find((write) => write.isRequest && (write.readIndex ?? endIndex) < reply.index);
  return (
    next !== undefined &&
    next.index > readIndex &&
    !isHttp(graph, defined(connectionsOf(graph).get(connection), 'its connection'))
  );
}

/**
 * The states of a protocol say more than its packets. So only the packets of the target count, and of each kind only
 * the first one after the focus that differs from its predecessor. One with messages comes with the packet that
 * brought them.
 */
function packetsOf(scope: Scope, eligible: readonly Transfer[], same: readonly Transfer[]): readonly CandidateRows[] {
  const { graph, target, focusIndex } = scope;
  const later = eligible.filter(
    ({ from, to, index }) => index > focusIndex && from !== to && [from, to].includes(target),
  );
  for (const write of later.slice(0, maxComparedPackets)) {
    const earlier = same.findLast(({ index, to }) => index < write.index && to === write.to);
    if (earlier !== undefined && joinedTextOf(graph, [earlier]) === joinedTextOf(graph, [write])) continue;
    if (write.ids.length === 0) return [{ tier: RowTier.far, lines: exchangeOf(scope, write, { earlier }) }];
    const [input] = graph.readAt(triggerOf(graph, graph.at(write.index).event) ?? -1);
    return [{ tier: RowTier.near, lines: linesAt(input?.ids.length ? input.index : undefined, write.index) }];
  }
  return [];
}

const maxComparedPackets = 100;

interface Occurrence {
  readonly write: Transfer;
  readonly count?: number;
  readonly isRepeat?: boolean;
  /** Whether another row of this shape says more. */
  readonly isExtra?: boolean;
}

/**
 * Of the writes with other messages, returns the next one to the target, which shows whether its link still works.
 * Elsewhere, only a write that is concurrent with the focus matters, or one that begins a lasting connection.
 */
function otherMessagesOf(scope: Scope, writes: readonly Transfer[]): readonly Occurrence[] {
  const { graph, target, focusIndex } = scope;
  const isTelling = ({ to, index, connection: id }: Transfer) => {
    if (graph.isAt(to, target)) return index > focusIndex;
    const connection = connectionsOf(graph).get(id);
    const isFirst =
      connection?.writes[0]?.index === index && !isHttp(graph, connection) && !isRoutine(graph, connection);
    return isFirst || Math.abs(graph.timeOf(index) - graph.timeOf(focusIndex)) <= concurrentUs;
  };
  const telling = writes.filter(isTelling);
  return telling.length === 0 ? [] : [{ write: nearestOf(scope, telling) }];
}

/** About the time that a server needs for a request. */
const concurrentUs = 20_000;

/**
 * A request that stays the same is shown once. One that changes, such as a poll with a cursor, is shown before the
 * focus, after it, and when it next changes.
 */
function occurrencesOf(scope: Scope, alike: readonly Transfer[]): readonly Occurrence[] {
  const textOf = (write: Transfer) => joinedTextOf(scope.graph, [write]);
  const around = aroundFocus(scope, alike);
  const last = lastOf(around);
  const changed = alike.find((write) => write.index > last.index && textOf(write) !== textOf(last));
  const isSameAsLast = (write: Transfer) => textOf(write) === textOf(last) && write.connection === last.connection;
  const chosen = [...around.filter((write) => write === last || !isSameAsLast(write)), ...(changed ? [changed] : [])];
  // A row has the number of its connection, so equal writes on another one are only similar.
  const rowOf = (write: Transfer) => `${write.connection} ${textOf(write)} ${describeLoss(scope.graph, write)}`;
  const isRepeat = chosen.length === 1 && alike.every((write) => rowOf(write) === rowOf(last));
  return chosen.map((write) => {
    const count = write === last && alike.length > chosen.length ? alike.length : 1;
    return { write, count, isRepeat, isExtra: write !== last && write.connection === last.connection };
  });
}

interface Context extends Omit<Line, 'index' | 'text'> {
  readonly earlier?: Transfer | undefined;
}

function exchangeOf(scope: Scope, write: Transfer, { earlier, ...details }: Context): Line[] {
  const text = describeWrites(scope.graph, [write], scope.followed, earlier);
  return [{ index: write.index, text, ...details }, ...answerLines(scope, write)];
}

export function answerLines({ graph, followed, shown, endIndex }: Scope, request: Transfer): Line[] {
  const whole = answerTo(graph, request);
  const answer = whole.filter(({ index }) => !shown.has(index));
  const [first] = answer;
  if (first === undefined || first.index >= endIndex || joinedTextOf(graph, answer) === '') return [];
  return [{ index: first.index, text: describeWrites(graph, answer, answer.length < whole.length ? [] : followed) }];
}

function answersIn({ graph }: Scope, writes: readonly Transfer[]): ReadonlySet<Transfer> {
  return new Set(writes.flatMap((write) => answerTo(graph, write)));
}

/** So many characters of a command with a message name that command. The rest varies with the number of messages. */
const commandLength = 24;

/** A longer write may begin anywhere in the text of a message. */
const maxShapedBytes = 4_096;

function shapeOfWrite({ graph }: Scope, write: Transfer): string {
  if (!(write.content instanceof Uint8Array)) return `${write.content.kind} ${write.ids.length > 0}`;
  if (write.content.length > maxShapedBytes) return 'a part of long texts';
  const shapes = commandsOf(graph, write).map(({ text }) => {
    const hasMessage = write.ids.some((id) => text.includes(id));
    return shapeOf(text).slice(0, hasMessage ? commandLength : undefined);
  });
  return [...new Set(shapes)].join() || describeWrites(graph, [write], []);
}

function shapeOfAnswer(scope: Scope, request: Transfer): string {
  const answer = answerTo(scope.graph, request);
  const [first] = answer;
  if (first === undefined) return 'none';
  return answer.some(({ ids }) => ids.length > 0) ? 'messages' : shapeOfWrite(scope, first).slice(0, commandLength);
}

/** The reconnects, the errors of sockets, and the ends of connections that were in use. */
export function connectionEventsOf(scope: Scope): readonly CandidateRows[] {
  const { graph } = scope;
  const links = groupBy(
    [...connectionsOf(graph).values()],
    (each) => `${each.opener} ${graph.programOf(each.acceptor)}`,
  );
  // An HTTP request implies its connection.
  const reconnects = links.flatMap((same) =>
    same.slice(1).filter((each) => !isHttp(graph, each) && !isRoutine(graph, each)),
  );
  // The side that notices an error second adds nothing.
  const isError = (index: number) => graph.at(index).name === 'error';
  const errors = links.flat().flatMap(({ indices }) => indices.find(isError) ?? []);
  const refusals = graph.entries.flatMap(({ what, name, detail }, index) =>
    what === 'socket' && name === 'error' && !connectionsOf(graph).has(detail.connection) ? index : [],
  );
  const ends = links.flat().flatMap((each) => (isRoutine(graph, each) ? [] : (firstCloseOf(scope, each) ?? [])));
  const indices = [...new Set([...reconnects.map(({ openIndex }) => openIndex), ...ends, ...errors, ...refusals])];
  const events = indices
    .sort((one, other) => one - other)
    .flatMap((index) => {
      const { node, other } = graph.at(index);
      const tier = tierOfLink(scope, node, other, index);
      return tier === undefined ? [] : { index, tier };
    });
  const kindOf = ({ index }: Line) => {
    const entry = graph.at(index);
    const errno = entry.what === 'socket' && entry.name === 'error' ? entry.detail.errno : '';
    return `${entry.node} ${entry.other} ${entry.name} ${errno}`;
  };
  return groupBy(events, kindOf).map((same) => {
    const { index, tier } = nearestOf(scope, same);
    // The count includes the routine connections.
    const calls = same.length === 1 ? [index] : graph.indicesOf(graph.at(index).node, 0, scope.endIndex);
    const alike = calls.filter(
      (each) => graph.at(each).what === 'socket' && kindOf({ index: each }) === kindOf({ index }),
    );
    return { tier, lines: [{ index, count: alike.length }] };
  });
}

/** The first call that closes the connection or notices its end. The closes of a process that ends do not count. */
function firstCloseOf({ graph }: Scope, { indices }: Connection): number | undefined {
  return indices.find((index) => {
    const { name = '', node, event } = graph.at(index);
    if (!['close', 'eof', 'error'].includes(name)) return false;
    const inEvent = graph.indicesOf(graph.processOf(node), graph.endOf(event - 1), graph.endOf(event));
    return !inEvent.some((each) => endsProcess(graph.at(each)));
  });
}
