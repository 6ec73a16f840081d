/**
 * Explains a missing message by its last holder. If the message still exists, the route of a message that did arrive
 * (a healthy message) shows which connection was next.
 */
import { itemAt, lastOf } from '../../base/lists.ts';
import type { NodeId } from '../../contract/index.ts';
import { isObservation } from '../../simulator/index.ts';
import { errorAfter, quoteOf, writesOf } from '../graph/acts.ts';
import { answersTo, carriesMessage, endOfProcess, queriesOf } from '../graph/connections.ts';
import { copiesOf } from '../graph/copies.ts';
import { isRead, type ReadHop } from '../graph/hop-graph.ts';
import { chainTo, healthyRoute, inputsOf, isObservable, textCountIn } from '../graph/routes.ts';
import { isAcknowledged, isStall, lastArrivalOf, type MessageSubject } from '../subject.ts';
import { formatTime } from '../trace/describe.ts';
import { quoteTransfer } from '../trace/transfer-text.ts';
import type { Transfer } from '../trace/transfers.ts';
import type { Cause } from './cause.ts';
import { brokenWait, subscriptionsOf, unreadCause, waitOf } from './connection.ts';
import { describeEnding, erasureAt, hasOnDisk, type Loss, lossOf, serversOf, storesMessages } from './holders.ts';

/** The place where a message stopped: `node` had it, and `next` did not get it. */
interface Stop {
  readonly node: NodeId;
  readonly next: NodeId;
  /** The hop that brought the message to `node`. Undefined if `node` is the sender. */
  readonly input?: ReadHop | undefined;
  /** The same hop of a healthy message, or the message's own hop if `next` has not read it. */
  readonly output: Transfer;
  readonly isUnread?: boolean;
}

export function missingCause(subject: MessageSubject): Cause | undefined {
  const { graph, target } = subject;
  if (!graph.isClient(target)) return lossOf(subject) ?? leaderCause(subject) ?? lastSeenCause(subject);
  const atTarget = causeAtTarget(subject) ?? unansweredCause(subject);
  if (atTarget !== undefined) return atTarget;
  const stop = stopOf(subject);
  const loss = lossOf(subject);
  if (loss !== undefined && !(stop && stoppedBefore(subject, stop, loss))) return loss;
  if (stop?.isUnread) return unreadCause(subject, stop.output);
  return (stop && stopCause(subject, stop)) ?? brokenCause(subject) ?? lastSeenCause(subject);
}

/** Explains a stall in which a node has passed the message on, and waits for the answer on a dead connection. */
function unansweredCause(subject: MessageSubject): Cause | undefined {
  const { graph, finding, path, endIndex } = subject;
  const upload = path.hops.findLast(({ isRequest, index }) => isRequest && index < endIndex);
  if (!isStall(finding) || upload === undefined || answersTo(graph, upload, endIndex).length > 0) return undefined;
  const wait = brokenWait(subject, upload);
  return wait?.step === 'dead-connection' ? { ...wait, hops: [upload] } : undefined;
}

/** Whether the message had already missed its way when it was lost. */
function stoppedBefore({ graph, finding, path }: MessageSubject, stop: Stop, loss: Loss): boolean {
  const { node, next, input, output, isUnread = false } = stop;
  // A queue deletes each job that it has handed out.
  if (isUnread && graph.isClient(next) && loss.step === 'erased') return true;
  const isAboutStorage = finding.kind === 'lost' && graph.isFreshClient(itemAt(finding.nodes, 0));
  if (isAboutStorage && !(output.isRequest && loss.node === node)) return false;
  const isNewer = (id: string) => (graph.paths.get(id)?.sentIndex ?? 0) > path.sentIndex;
  const later = writesOf(graph, node, input?.readIndex ?? path.sentIndex, loss.index);
  return (isUnread && output.isRequest) || later.some(({ to, ids }) => graph.isAt(to, next) && ids.some(isNewer));
}

/** Explains what the target did with the message. Returns undefined if the target has not read it. */
function causeAtTarget(subject: MessageSubject): Cause | undefined {
  const { graph, path, target, endIndex } = subject;
  const inputs = inputsOf(graph, path, target, endIndex);
  const input = inputs.findLast((hop) => hop.readIndex < endIndex && textCountIn(graph, path, hop) > 0);
  if (input === undefined) return undefined;
  const name = graph.nameOf(target);
  // An edit also contains the id of its message, but the client may be unable to use the edit without the original.
  const edits = path.changes.filter(({ id }) => input.ids.includes(id));
  const isOnlyEdit = input.ids.filter((id) => id === path.id).length <= edits.length;
  const read = `${name} read ${isOnlyEdit ? 'an edit of ' : ''}${path.id} ${sourceOf(subject, input)}`;
  const place = { node: target, peer: input.from, hops: [input], shows: [input.readIndex] };
  // A room member that only finds the message by reading the history has still missed its live delivery.
  const counts = (index: number) => graph.isFreshClient(target) || graph.at(index).name !== 'readReturned';
  const delivery = path.deliveries.find(({ node, index }) => node === target && index < endIndex && counts(index));
  if (delivery !== undefined) {
    const hasOutcome = (graph.outcomes.get(path.id) ?? endIndex) < endIndex;
    // A stall may wait for the acknowledgement of a message whose outcome is unknown.
    const isAnswered = isStall(subject.finding) ? hasOutcome && isAcknowledged(graph, path) : hasOutcome;
    const isUnresolved = target === path.sender && !isAnswered;
    const text = isUnresolved ? `${read}, but never reported it as acknowledged` : `${read}, and no longer shows it`;
    return isUnresolved || graph.showsList(target) ? { ...place, text, shows: [delivery.index] } : undefined;
  }
  const endOfReader = endOfProcess(graph, target, input.readIndex, endIndex);
  if (endOfReader !== undefined) {
    const text = `${read}, and ${describeEnding(graph, endOfReader)} before it had delivered it. Nobody sent it to ${name} again`;
    const wait = waitOf(subject, subscriptionsOf(subject, target, input), endOfReader);
    return { ...place, step: 'last-seen', text, shows: [endOfReader, ...(wait?.shows ?? [])] };
  }
  // A peer may have to wait for a decision about a message that it has read.
  if (graph.peers.includes(target))
    return erasureAt(subject, target) ?? { ...place, step: 'last-seen', text: `${read}, and has not delivered it` };
  const verb = graph.showsList(target) ? 'does not show' : 'did not deliver';
  return { ...place, step: 'not-delivered', text: `${read}, and ${verb} it` };
}

function sourceOf({ graph }: MessageSubject, { from, content }: Transfer): string {
  return `${content instanceof Uint8Array ? '' : `in \`${content.kind}\` `}from ${graph.nameOf(from)}`;
}

/**
 * Walks the route of a healthy message backwards from the target, to the last hop that both messages took. Take the
 * route client, server, db, server, client. The first server may be any instance, because each sender chooses its own.
 * The second server must be the instance that serves the target.
 */
function stopOf(subject: MessageSubject): Stop | undefined {
  const { graph, path, target, endIndex } = subject;
  const taken = path.hops.filter(({ index }) => index < endIndex);
  const unread = (output: Transfer) => ({ node: output.from, next: output.to, output, isUnread: true });
  const toTarget = taken.findLast((hop) => graph.isAt(hop.to, target) && textCountIn(graph, path, hop) > 0);
  if (toTarget !== undefined) return (toTarget.readIndex ?? endIndex) < endIndex ? undefined : unread(toTarget);
  const healthy = healthyRoute(graph, path, target, endIndex) ?? [];
  const isAlike = (one: NodeId, other: NodeId) =>
    graph.programOf(one) === graph.programOf(other) || (graph.isClient(one) && graph.isClient(other));
  for (let nth = healthy.length - 1; nth >= 0; nth--) {
    const output = itemAt(healthy, nth);
    const next = nth === healthy.length - 1 ? target : output.to;
    const healthyInput = healthy[nth - 1];
    if (healthyInput === undefined) {
      const isAtSender = graph.isClient(output.from) && (taken.length === 0 || healthy.length === 1);
      return isAtSender ? { node: path.sender, next, output } : undefined;
    }
    const alike = taken.filter(({ from, to }) => isAlike(from, healthyInput.from) && isAlike(to, healthyInput.to));
    const same = alike.filter(({ to }) => to === healthyInput.to);
    const isOnWayOut = healthy.slice(0, nth - 1).some(({ to }) => isAlike(to, healthyInput.to));
    const inputs = isOnWayOut || same.some(isRead) ? same : alike;
    const input = inputs.filter(isRead).find(({ readIndex }) => readIndex < endIndex);
    if (input !== undefined) return { node: input.to, next, input, output };
    if (inputs.length > 0) return unread(lastOf(inputs));
  }
  return undefined;
}

/** Returns undefined unless tutti would have seen the message on its way to the next node. */
function stopCause(subject: MessageSubject, { node, next, input, output }: Stop): Cause | undefined {
  const { graph, path, endIndex } = subject;
  if (node === next || !isObservable(graph, path, node, next)) return undefined;
  const { nameOf } = graph;
  const place = { step: 'not-sent', node, peer: next, hops: input ? [input] : [] } as const;
  if (input === undefined)
    return {
      ...place,
      text: `${nameOf(node)} was asked to send ${path.id}, and did not send it to ${nameOf(next)}`,
      shows: [path.sentIndex],
    };
  const error = errorAfter(graph, input);
  const printed = error === undefined ? '' : `, printed \`${quoteOf(error)}\``;
  const read = `${nameOf(node)} read ${path.id} from ${nameOf(input.from)}${printed}`;
  const [answer] = input.isRequest ? answersTo(graph, input, endIndex) : [];
  const cause = { ...place, output: error?.pattern, shows: [error?.index] };
  const isEcho = !graph.isClient(next) && input.from === next && isAnswerToUpload(subject, output);
  if (isEcho && answer !== undefined) {
    const text = `${read}, and answered ${quoteTransfer(graph, answer)}, which lacks it`;
    return { ...cause, step: 'not-answered', text, shows: [error?.index, answer.index] };
  }
  const sinceIndex = graph.isFreshClient(subject.target)
    ? Math.max(input.readIndex, graph.finalReadsIndex)
    : input.readIndex;
  const wait = output.isRequest ? undefined : waitOf(subject, subscriptionsOf(subject, next, output), sinceIndex);
  if (wait === undefined) {
    const ending = endOfProcess(graph, node, input.readIndex, endIndex);
    return {
      ...cause,
      text: `${read}, and did not send it to ${nameOf(next)}`,
      shows: [error?.index, answer?.index, ending],
    };
  }
  const servers = serversOf(subject).filter((each) => each !== next);
  // Only a file proves that a server has kept a message, and has not merely read it.
  const holder = [node, ...servers].find((each) => hasOnDisk(subject, each));
  const isUnstored = storesMessages(graph, node) && copiesOf(graph, path, node, endIndex).length === 0;
  const files = isUnstored ? `. tutti finds other messages in the files of ${nameOf(node)}, but not this one` : '';
  const isOwn = error !== undefined || holder === undefined || isUnstored;
  const start = isOwn ? read : `${nameOf(holder)} has ${path.id}`;
  return {
    ...cause,
    ...wait,
    text: `${start}, but ${wait.text}${files}`,
    shows: [error?.index, graph.isClient(input.from) ? undefined : answer?.index, ...wait.shows],
  };
}

/** Whether the healthy hop returns its message on the connection that has brought it, as `INSERT … RETURNING` does. */
function isAnswerToUpload({ graph }: MessageSubject, { ids, connection }: Transfer): boolean {
  const hops = graph.paths.get(ids[0] ?? '')?.hops ?? [];
  return ids.length === 1 && hops.some((hop) => hop.isRequest && hop.connection === connection);
}

/** Without a healthy message, looks for a connection to a holder on which the target or a server waits in vain. */
function brokenCause(subject: MessageSubject): Cause | undefined {
  const { graph, path, target, endIndex } = subject;
  const servers = serversOf(subject);
  const waits = [target, ...servers].flatMap((waiter) => {
    const queries = queriesOf(graph, waiter, 0, endIndex).filter(({ to }) => servers.includes(to));
    const lastOnEach = [...new Map(queries.map((query) => [query.connection, query])).values()];
    const isRelevant = (query: Transfer, step?: string) =>
      step === 'dead-connection' || (waiter === target && query === queries.at(-1) && !graph.isFreshClient(target));
    return lastOnEach.flatMap((query) => {
      const wait = brokenWait(subject, query);
      return wait !== undefined && isRelevant(query, wait.step) ? { wait, holder: query.to } : [];
    });
  });
  const [found] = waits;
  if (found === undefined) return undefined;
  const hops = inputsOf(graph, path, found.holder, endIndex).slice(0, 1);
  return { ...found.wait, hops, text: `${graph.nameOf(found.holder)} read ${path.id}, but ${found.wait.text}` };
}

/** Explains a message that a replica lacks by the latest election, which decided whose log is authoritative. */
function leaderCause({ graph, path, endIndex }: MessageSubject): Cause | undefined {
  const { entries, nameOf } = graph;
  const appliedIndex = entries.findIndex((entry) => isObservation(entry, 'applied') && entry.detail[2].id === path.id);
  const index = entries.findLastIndex((entry, at) => at < endIndex && isObservation(entry, 'becameLeader'));
  if (appliedIndex < 0 || index < appliedIndex) return undefined;
  const holder = graph.at(appliedIndex).node;
  const { node } = graph.at(index);
  if (inputsOf(graph, path, node, index).length > 0 || !isObservable(graph, path, holder, node)) return undefined;
  const text = `${nameOf(holder)} applied ${path.id}, and ${nameOf(node)} then became the leader without having read it`;
  return { step: 'not-read', node, hops: [], text, shows: [appliedIndex, index] };
}

/** Names the last node that the message is known to have reached. */
function lastSeenCause(subject: MessageSubject): Cause | undefined {
  const { graph, path, target, endIndex } = subject;
  const { nameOf } = graph;
  if (!graph.isClient(target) || path.deliveries.some(({ node, index }) => node === target && index < endIndex))
    return undefined;
  const hops = path.hops.filter(({ index }) => index < endIndex);
  const reads = hops.filter(isRead).filter(({ readIndex }) => readIndex < endIndex);
  const ofServers = reads.filter(({ to }) => !graph.isClient(to) || graph.peers.includes(to));
  const input = ofServers.sort((one, other) => one.readIndex - other.readIndex).at(-1) ?? reads[0];
  if (input === undefined) return hops.length === 0 ? undefined : unreadCause(subject, lastOf(hops));
  const { to: node, readIndex } = input;
  const error = errorAfter(graph, input);
  const hidden = writesOf(graph, node, readIndex, endIndex).find(({ isUnreadable }) => isUnreadable);
  const example = graph.transfers.findLast(
    (each) => each.index < endIndex && graph.isAt(each.to, target) && carriesMessage(graph, each),
  );
  const isVisible = example !== undefined && isObservable(graph, path, example.from, target);
  const wait = isVisible ? waitOf(subject, subscriptionsOf(subject, target, example), readIndex) : undefined;
  const text = [
    `${nameOf(target)} lacks ${path.id}. It was last seen at ${nameOf(node)}, which read it ${sourceOf(subject, input)}`,
    error === undefined ? '' : `, and printed \`${quoteOf(error)}\``,
    hidden === undefined ? '' : `. tutti cannot read what it then sent to ${nameOf(hidden.to)}`,
    wait?.step === 'not-answered' ? `. ${wait.text}` : '',
  ].join('');
  const shows = [error?.index, hidden?.index, ...(wait?.shows ?? [])];
  return { step: 'last-seen', node, hops: [input], output: error?.pattern, text, shows };
}

/** Explains a message that has arrived late by the longest wait between two steps on its path. */
export function delayCause(subject: MessageSubject): Cause | undefined {
  const { graph, path, finding } = subject;
  const arrival = finding.check === 'stalled' ? undefined : lastArrivalOf(subject);
  if (arrival === undefined) return undefined;
  const chain = chainTo(graph, path, arrival.input).filter(isRead);
  const steps = [
    path.sentIndex,
    ...chain.flatMap(({ index, readIndex }) => [index, readIndex]),
    arrival.delivery.index,
  ];
  const waits = steps.slice(1).map((index, nth) => ({ from: itemAt(steps, nth), to: index }));
  const lengthOf = ({ from, to }: (typeof waits)[number]) => graph.timeOf(to) - graph.timeOf(from);
  const { from, to } = waits.reduce((longest, wait) => (lengthOf(wait) > lengthOf(longest) ? wait : longest));
  const { node, atUs } = graph.at(from);
  const end = graph.at(to);
  const place =
    node === end.node ? `at ${graph.nameOf(node)}` : `between ${graph.nameOf(node)} and ${graph.nameOf(end.node)}`;
  const text = `${path.id} waited ${place} from ${formatTime(atUs)} to ${formatTime(end.atUs)}`;
  const waited = {
    step: 'waited',
    node: end.node,
    peer: end.other,
    hops: [arrival.input],
    text,
    shows: [from, to],
  } as const;
  // In the middle of that wait, the message was still missing.
  const cause = missingCause({ ...subject, endIndex: graph.endOfTime((atUs + end.atUs) / 2) });
  if (cause?.step === 'retransmitting')
    return { ...waited, step: cause.step, text: `${text}, while TCP was retransmitting` };
  const isExplained = ['dead-connection', 'not-answered', 'not-reopened'].includes(cause?.step ?? '');
  if (cause === undefined || !isExplained) return waited;
  const arrived = `It arrived only at ${formatTime(graph.timeOf(arrival.delivery.index))}`;
  return { ...cause, text: `${cause.text}. ${arrived}`, shows: [...cause.shows, to] };
}
