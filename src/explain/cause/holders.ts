/**
 * Finds who held a message last, and how that ended. A server holds a message from its read until its process ends,
 * and for as long as one of its files has the message.
 */
import { lastOf } from '../../base/lists.ts';
import type { NodeId } from '../../contract/index.ts';
import { newFileName } from '../../contract/stable-storage.ts';
import { triggerOf } from '../graph/acts.ts';
import { answersTo, carriesMessage, endOfProcess, queriesOf } from '../graph/connections.ts';
import { type Copy, copiesOf, diskWritesOf, powerLossOf, stateDropsOf } from '../graph/copies.ts';
import type { HopGraph } from '../graph/hop-graph.ts';
import { inputsOf } from '../graph/routes.ts';
import { isAcknowledged, type MessageSubject } from '../subject.ts';
import { fileNameOf } from '../trace/describe.ts';
import { quoteTransfer } from '../trace/transfer-text.ts';
import type { Transfer } from '../trace/transfers.ts';
import type { Cause } from './cause.ts';

export interface Loss extends Cause {
  /** The trace entry from which the node no longer has the message. */
  readonly index: number;
}

/** Returns the servers that read the message, then those that only wrote it to disk. */
export function serversOf({ graph, path, endIndex }: MessageSubject): readonly NodeId[] {
  const readers = path.hops.flatMap(({ to, readIndex = endIndex }) => (readIndex < endIndex ? to : []));
  const writers = diskWritesOf(graph, path.id).flatMap((index) => (index < endIndex ? graph.at(index).node : []));
  return [...new Set([...readers, ...writers])].filter((node) => !graph.isClient(node));
}

function holds(subject: MessageSubject, node: NodeId): boolean {
  return (erasureAt(subject, node) ?? memoryLossAt(subject, node)) === undefined;
}

export function hasOnDisk(subject: MessageSubject, node: NodeId): boolean {
  const { graph, path, endIndex } = subject;
  return copiesOf(graph, path, node, endIndex).length > 0 && holds(subject, node);
}

/**
 * Explains how the system lost the message. A server that has only passed the message on is never the last holder,
 * even if its process lives longer. Returns undefined if the message may still be stored.
 */
export function lossOf(subject: MessageSubject): Loss | undefined {
  const { graph, target } = subject;
  const servers = serversOf(subject);
  const stores = servers.filter((node) => hasOnDisk(subject, node));
  const isGone = servers.every((node) => !holds(subject, node));
  const matters = (loss: Loss) => isGone || isSource(subject, loss);
  const erasures = servers
    .flatMap((node) => erasureAt(subject, node) ?? [])
    .filter(matters)
    .sort(byIndex);
  const erasure = erasures.at(-1);
  if (erasure !== undefined) {
    // A replicated program may lose a message although one of its replicas still has it.
    if (stores.some((node) => graph.programOf(node) !== graph.programOf(erasure.node))) return undefined;
    const isOnlyCause = stores.length === 0 && erasures.every(({ step }) => step === erasure.step);
    return withQuery(subject, isOnlyCause ? erasure : { ...erasure, fix: undefined });
  }
  const losses = servers.flatMap((node) => memoryLossAt(subject, node) ?? []).sort(byIndex);
  if (stores.length > 0 || losses.length === 0) return undefined;
  const asked = losses.findLast(
    ({ node, index }) => ![undefined, target].includes(queryTo(subject, node, index)?.from),
  );
  const keeper = losses.filter(matters).findLast(({ node }) => storesMessages(graph, node)) ?? asked;
  if (keeper !== undefined) return withQuery(subject, keeper);
  if (losses.length < servers.length) return undefined;
  const last = lastOf(losses);
  if (losses.every(({ node }) => graph.programOf(node) === graph.programOf(last.node))) return withQuery(subject, last);
  // The trace does not show which of these programs was meant to keep the message.
  const names = losses.map(({ node }) => graph.nameOf(node)).join(' and ');
  const isProven = losses.every(({ fix }) => fix !== undefined);
  return withQuery(subject, {
    ...last,
    step: isProven ? 'not-stored' : 'last-seen',
    text: `${names} ${isProven ? `had ${subject.path.id} only in memory` : `read ${subject.path.id}`}, and their processes ended`,
    fix: isProven ? storeFirst : undefined,
    shows: losses.map(({ index }) => index),
    hops: losses.flatMap(({ hops }) => hops),
  });
}

/** Whether anybody gets messages from the node, or asks for them. A loss in an audit log, for example, harms nobody. */
function isSource(subject: MessageSubject, { node, index }: Loss): boolean {
  const hasSent = subject.graph.transfers.some((each) => each.from === node && each.ids.length > 0);
  return hasSent || queryTo(subject, node, index) !== undefined;
}

export function storesMessages(graph: HopGraph, node: NodeId): boolean {
  return [...graph.paths.keys()].some((id) => diskWritesOf(graph, id).some((index) => graph.at(index).node === node));
}

function byIndex(one: Loss, other: Loss): number {
  return one.index - other.index;
}

/** Returns the request that asks the node for messages on behalf of the target, after the node has lost one. */
function queryTo({ graph, target, endIndex }: MessageSubject, node: NodeId, lossIndex: number): Transfer | undefined {
  const own = queriesOf(graph, target, lossIndex, endIndex);
  const [first] = own;
  if (first === undefined) return undefined;
  const nested = [...new Set(own.map(({ to }) => to))].flatMap((to) => queriesOf(graph, to, first.index, endIndex));
  const queries = [...own, ...nested].filter(({ to }) => to === node);
  const answerTo = (query: Transfer) => answersTo(graph, query, endIndex)[0];
  const getsMessages = (query: Transfer) => [answerTo(query)].some((each) => each && carriesMessage(graph, each));
  return queries.find(getsMessages) ?? queries.findLast(answerTo);
}

function withQuery(subject: MessageSubject, loss: Loss): Loss {
  const { graph, endIndex } = subject;
  const query = queryTo(subject, loss.node, loss.index);
  return query ? { ...loss, shows: [...loss.shows, query.index, answersTo(graph, query, endIndex)[0]?.index] } : loss;
}

const storeFirst = 'Store each message durably before you acknowledge it';

/** Explains that the node's process ended while no file had the message. */
function memoryLossAt(subject: MessageSubject, node: NodeId): Loss | undefined {
  const { graph, path, endIndex } = subject;
  const inputs = inputsOf(graph, path, node, endIndex);
  const [input] = inputs;
  if (input === undefined || copiesOf(graph, path, node, endIndex).length > 0) return undefined;
  const index = endOfProcess(graph, node, lastOf(inputs).readIndex, endIndex);
  if (index === undefined || sendsAfter(subject, node, index)) return undefined;
  const name = graph.nameOf(node);
  const place = { node, index, hops: [input] };
  const answer = input.isRequest ? answersTo(graph, input, index)[0] : undefined;
  const seen = (text: string): Loss => ({ ...place, step: 'last-seen', text, shows: [answer?.index, index] });
  if (answer !== undefined && errorAnswer.test(quoteTransfer(graph, answer)))
    return seen(`${name} answered ${path.id} with ${quoteTransfer(graph, answer)}, and tutti finds it on no disk`);
  // Any write may be a compressed or encrypted copy.
  const writes = graph.indicesOf(node, input.readIndex, index).filter((each) => isDiskWrite(graph, each));
  if (writes.length > 0 || graph.trace.firstEvent > graph.at(input.index).event) {
    const files = storesMessages(graph, node)
      ? 'other messages in its files, but not this one'
      : 'it in none of its files';
    return seen(`${name} read ${path.id}, and later ${describeEnding(graph, index)}. tutti finds ${files}`);
  }
  const text = `${name} had ${path.id} only in memory, and ${describeEnding(graph, index)}`;
  const fix = graph.isClient(input.from) ? storeFirst : `Let ${name} write each message to its disk before it answers`;
  return withAcknowledgement(subject, { ...place, step: 'not-stored', text, fix, shows: [index] });
}

const errorAnswer = /\b(err|error|oom)\b|^`[45]\d\d /i;

function isDiskWrite(graph: HopGraph, index: number): boolean {
  return graph.at(index).what === 'disk' && graph.at(index).name === 'write';
}

export function describeEnding(graph: HopGraph, index: number): string {
  const { what, name } = graph.at(index);
  if (what === 'power-loss') return 'lost power';
  return what === 'exit-reason' || name === 'exit' ? 'exited' : 'crashed';
}

function sendsAfter({ path, endIndex }: MessageSubject, node: NodeId, sinceIndex: number): boolean {
  return path.hops.some(({ from, index }) => from === node && index > sinceIndex && index < endIndex);
}

/**
 * A holder that loses a message is at fault only if it has answered. Otherwise the program in front of it has
 * acknowledged the message too early.
 */
function withAcknowledgement({ graph, path, finding }: MessageSubject, loss: Loss): Loss {
  const outcomeIndex = graph.outcomes.get(path.id);
  const isPromised = finding.kind === 'lost' || finding.kind === 'not-durable';
  if (outcomeIndex === undefined || !isAcknowledged(graph, path) || !isPromised) return { ...loss, fix: undefined };
  const [input] = loss.hops;
  if (input?.connection === undefined || !input.isRequest) return loss;
  const [answer] = inputsOf(graph, path, loss.node, outcomeIndex).flatMap((each) =>
    answersTo(graph, each, outcomeIndex),
  );
  if (answer !== undefined) return { ...loss, shows: [...loss.shows, answer.index] };
  const name = graph.nameOf(loss.node);
  return {
    ...loss,
    text: `${path.id} was acknowledged before ${name} had answered. ${loss.text}`,
    fix: `Acknowledge a message only after ${name} has stored it durably`,
    shows: [...loss.shows, outcomeIndex],
    writeIndex: undefined,
  };
}

/** Explains how the node lost its last copy on disk or in its state. Returns undefined if it sends the message later. */
export function erasureAt(subject: MessageSubject, node: NodeId): Loss | undefined {
  const { graph, endIndex } = subject;
  const erasure = diskErasureAt(subject, node) ?? stateErasureAt(subject, node);
  if (erasure === undefined) return undefined;
  // A copy in memory can outlive the file, but not a restart.
  const bootIndex = graph.indicesOf(node, erasure.index, endIndex).find((index) => graph.at(index).what === 'boot');
  return sendsAfter(subject, node, bootIndex ?? erasure.index) ? undefined : erasure;
}

function diskErasureAt(subject: MessageSubject, node: NodeId): Loss | undefined {
  const { graph, path, endIndex } = subject;
  const copies = copiesOf(graph, path, node, endIndex);
  // A power loss may leave the id of an unsynced message, and tear the rest.
  const endOf = (copy: Copy) => copy.endIndex ?? (isTorn(copy) ? copy.damageIndex : undefined);
  if (copies.length === 0 || copies.some((copy) => endOf(copy) === undefined)) return undefined;
  const copy = lastOf(copies.toSorted((one, other) => (endOf(one) ?? 0) - (endOf(other) ?? 0)));
  const index = endOf(copy) ?? 0;
  const hops = inputsOf(graph, path, node, endIndex).slice(0, 1);
  const end = describeEnd(subject, copy, index);
  const shows = [copy.writeIndex, copy.renames.at(-1), ...end.shows];
  const loss = { node, index, hops, writeIndex: copy.writeIndex, ...end, shows };
  const hidden = hiddenCopyAt(subject, node);
  if (hidden !== undefined && end.fix !== undefined) {
    const text = `${end.text}. It had also synced ${fileNameOf(hidden)}, which may have it in another encoding`;
    return { ...loss, step: 'last-seen', text, fix: undefined, writeIndex: undefined };
  }
  const durable = copies.findLast((each) => each !== copy && isSynced(graph, each));
  if (durable === undefined || end.step !== 'not-synced') return withAcknowledgement(subject, loss);
  // The acknowledgement was right when it was given.
  const fix = end.fix && 'Sync the new copy before you remove the old one';
  const text = `${end.text}. It had removed its older, synced copy`;
  return { ...loss, text, fix, shows: [...shows, durable.writeIndex, durable.endIndex] };
}

/** Returns a file without any readable message that the node synced between its read and the acknowledgement. */
function hiddenCopyAt({ graph, path, endIndex }: MessageSubject, node: NodeId): string | undefined {
  const [input] = inputsOf(graph, path, node, endIndex);
  const outcomeIndex = graph.outcomes.get(path.id);
  if (input === undefined || outcomeIndex === undefined) return undefined;
  const calls = graph.indicesOf(node, input.readIndex, outcomeIndex).flatMap((index) => {
    const entry = graph.at(index);
    return entry.what === 'disk' ? { name: entry.name, file: String(entry.diskArguments[0]), entry } : [];
  });
  const isUnreadable = (file: string) => {
    const writes = calls.filter((call) => call.name === 'write' && call.file === file);
    return writes.length > 0 && writes.every(({ entry }) => graph.idsIn(entry.diskArguments[2]).length === 0);
  };
  return calls.find(({ name, file }) => name === 'sync' && isUnreadable(file))?.file;
}

function isSynced(graph: HopGraph, { syncIndex }: Copy): boolean {
  return syncIndex !== undefined && graph.at(syncIndex).detail === undefined;
}

function isTorn({ damageIndex, syncIndex = Number.POSITIVE_INFINITY }: Copy): boolean {
  return damageIndex !== undefined && damageIndex < syncIndex;
}

const erasingVerbs: Readonly<Record<string, string>> = { truncate: 'truncated', remove: 'deleted', rename: 'replaced' };

type CopyEnd = Pick<Cause, 'step' | 'text' | 'fix' | 'shows' | 'writeIndex'>;

function describeEnd(subject: MessageSubject, copy: Copy, index: number): CopyEnd {
  const { graph, path } = subject;
  const { node, writeIndex, syncIndex, damageIndex } = copy;
  const entry = graph.at(index);
  const name = graph.nameOf(node);
  const file = fileNameOf(copy.file);
  const wrote = `${name} wrote ${path.id} to ${copy.renames.length === 0 ? '' : 'a file that became '}${file}`;
  if (index === writeIndex) {
    const fix = 'Do not acknowledge a message whose write has failed';
    return { step: 'disk-error', text: `${name} failed to write ${path.id} to ${file}`, fix, shows: [] };
  }
  const crashIndex = endOfProcess(graph, node, writeIndex, index);
  const lossIndex = entry.what === 'data-loss' ? powerLossOf(graph, index) : index;
  if (syncIndex !== undefined && graph.at(syncIndex).detail !== undefined) {
    const fix = 'Do not acknowledge a message whose sync has failed';
    return { step: 'disk-error', text: `${wrote}, but the sync failed`, fix, shows: [syncIndex, lossIndex] };
  }
  if (copy.file.endsWith(newFileName) && crashIndex !== undefined)
    return { step: 'not-synced', text: `${wrote}, and crashed before that store was complete`, shows: [crashIndex] };
  if (entry.what === 'data-loss' && entry.detail.isNameLost) {
    const text = `${wrote}, and lost power before it had synced the file's directory`;
    const fix = 'Sync the directory after you create or rename the file';
    return { step: 'name-not-synced', text, fix, shows: [syncIndex, lossIndex] };
  }
  if (isTorn(copy) || (entry.what === 'data-loss' && syncIndex === undefined)) {
    const text = `${wrote}, and lost power before it had synced that file`;
    return { step: 'not-synced', text, fix: syncFix(subject, node), shows: [powerLossOf(graph, damageIndex ?? index)] };
  }
  if (entry.what === 'data-loss')
    return {
      step: 'disk-error',
      text: `${wrote} and synced it, but a power loss took it`,
      shows: [syncIndex, lossIndex],
    };
  if (entry.what !== 'disk')
    return {
      step: 'disk-lost',
      text: `${wrote}, and never came back with that disk`,
      shows: [index],
      writeIndex: undefined,
    };
  const damage = damageIndex === undefined ? undefined : powerLossOf(graph, damageIndex);
  const verb = erasingVerbs[entry.name] ?? 'overwrote that part of';
  const text = `${wrote}, and ${damage === undefined ? 'later' : 'after a power loss'} ${verb} that file`;
  return { step: 'erased', text, shows: [damage, index], writeIndex: index };
}

function syncFix({ graph, path, endIndex }: MessageSubject, node: NodeId): string {
  const [input] = inputsOf(graph, path, node, endIndex);
  if (input === undefined || graph.isClient(input.from)) return 'Sync the file before you acknowledge';
  return `Let ${graph.nameOf(node)} sync each message to its disk before the message is acknowledged`;
}

function stateErasureAt({ graph, path, endIndex }: MessageSubject, node: NodeId): Loss | undefined {
  const drop = graph.isClient(node) ? undefined : stateDropsOf(graph, path, node, endIndex).at(-1);
  if (drop === undefined || drop.isUndone) return undefined;
  const { index, field } = drop;
  const hops = inputsOf(graph, path, node, index).slice(0, 1);
  const text = `${graph.nameOf(node)} removed ${path.id} from \`${field}\` in its state`;
  return { step: 'erased', node, index, hops, text, shows: [triggerOf(graph, graph.at(index).event), index] };
}

/** Explains a message that was reported before it was durable. Tries first the server that has caused the report. */
export function undurableCause(subject: MessageSubject): Cause | undefined {
  const { graph, finding, path, target, endIndex } = subject;
  const answerer = graph.entries[triggerOf(graph, finding.event) ?? -1]?.other ?? target;
  const readers = serversOf(subject);
  const servers = [...readers.filter((node) => node === answerer || node === target), ...readers];
  // The check has a name such as `delivered-before-durable`.
  const report = `${path.id} was ${finding.check.split('-', 1)}`;
  const unsynced = servers.flatMap((node) => unsyncedAt(subject, node, report) ?? []);
  const [node] = servers;
  if (node === undefined || unsynced.length > 0) return unsynced[0];
  const hasWritten = (each: NodeId) =>
    graph.indicesOf(each, path.sentIndex, endIndex).some((at) => isDiskWrite(graph, at));
  if (servers.some(hasWritten)) return undefined;
  const hops = inputsOf(graph, path, node, endIndex).slice(0, 1);
  return { step: 'not-stored', node, hops, text: `${report} before any server had written it to a disk`, shows: [] };
}

function unsyncedAt(subject: MessageSubject, node: NodeId, report: string): Cause | undefined {
  const { graph, path, endIndex } = subject;
  const live = copiesOf(graph, path, node, endIndex).filter((copy) => copy.endIndex === undefined);
  const [copy] = live;
  if (copy === undefined) return diskErasureAt(subject, node);
  if (live.some((each) => isSynced(graph, each))) return undefined;
  const { syncIndex, writeIndex } = copy;
  const name = graph.nameOf(node);
  const file = fileNameOf(copy.file);
  const hops = inputsOf(graph, path, node, endIndex).slice(0, 1);
  const place = { node, hops, writeIndex, shows: [writeIndex, syncIndex] };
  if (syncIndex !== undefined)
    return { ...place, step: 'disk-error', text: `${report}, although ${name} had failed to sync ${file}` };
  return { ...place, step: 'not-synced', text: `${report} before ${name} had synced ${file}` };
}
