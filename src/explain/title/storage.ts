/** Explanations for a message that was removed from a disk or from a node's state, or that was not durable in time. */
import { lastOf } from '../../base/lists.ts';
import type { NodeId } from '../../contract/index.ts';
import { newFileName } from '../../contract/stable-storage.ts';
import { eventKinds } from '../../simulator/index.ts';
import { triggerOf } from '../graph/acts.ts';
import { type Copy, copiesOf, diskWritesOf, powerLossOf, proofOfNoWrite, stateDropsOf } from '../graph/copies.ts';
import { inputsOf } from '../graph/routes.ts';
import type { MessageSubject } from './subject.ts';
import { type Clause, clause, readClause, type Step, type Title } from './title.ts';

/**
 * Returns the servers that read the message, then those that only wrote it to disk. If there are none, returns the
 * sender.
 */
export function holdersOf({ graph, path, endIndex }: MessageSubject): readonly NodeId[] {
  const readers = path.hops.flatMap(({ to, readIndex = endIndex }) => (readIndex < endIndex ? to : []));
  const writers = diskWritesOf(graph, path.id).flatMap((index) => (index < endIndex ? graph.at(index).node : []));
  const servers = [...new Set([...readers, ...writers])].filter((node) => !graph.isClient(node));
  return servers.length > 0 ? servers : [path.sender];
}

export interface Erasure extends Title {
  readonly index: number;
}

/**
 * Explains how the node lost its last copy of the message. Returns undefined if it still has a copy, or forwards the
 * message later.
 */
export function erasureAt(subject: MessageSubject, node: NodeId): Erasure | undefined {
  const { graph, path, endIndex } = subject;
  const erasure = diskErasureAt(subject, node) ?? stateErasureAt(subject, node);
  if (erasure === undefined) return undefined;
  // A copy in memory can outlive the file, but not a restart. If the node still sends the message after a restart, it
  // must have a copy that tutti cannot read.
  const bootIndex = graph.indicesOf(node, erasure.index, endIndex).find((index) => graph.at(index).what === 'boot');
  const sinceIndex = bootIndex ?? erasure.index;
  const goesOn = path.hops.some(({ from, index }) => from === node && index > sinceIndex && index < endIndex);
  return goesOn ? undefined : erasure;
}

function diskErasureAt(subject: MessageSubject, node: NodeId): Erasure | undefined {
  const { graph, path, endIndex } = subject;
  const copies = copiesOf(graph, path, node, endIndex);
  if (copies.length === 0 || copies.some((copy) => copy.endIndex === undefined)) return undefined;
  const copy = lastOf(copies.toSorted((one, other) => (one.endIndex ?? 0) - (other.endIndex ?? 0)));
  const { endIndex: index = 0 } = copy;
  const hops = inputsOf(graph, path, node, endIndex).slice(0, 1);
  return { ...describeEnd(subject, copy, index), node, index, hops };
}

const erasingVerbs: Readonly<Record<string, string>> = { truncate: 'truncated', remove: 'deleted', rename: 'replaced' };

function describeEnd(subject: MessageSubject, copy: Copy, index: number): Pick<Title, 'step' | 'clauses'> {
  const { graph, path } = subject;
  const { node, file, syncIndex, damageIndex } = copy;
  const entry = graph.at(index);
  const hasFailedSync = syncIndex !== undefined && graph.at(syncIndex).detail !== undefined;
  const after = (step: Step, ...rest: readonly Clause[]) => ({ step, clauses: [writeClause(subject, copy), ...rest] });
  if (index === copy.writeIndex)
    return {
      step: 'disk-error',
      clauses: [clause(`${graph.nameOf(node)} failed to write ${path.id} to ${file}`, index)],
    };
  const crashIndex = graph
    .indicesOf(node, copy.writeIndex, index)
    .find((each) => eventKinds[graph.at(each).what].endsProcess);
  if (file.endsWith(newFileName) && crashIndex !== undefined)
    return after('not-synced', clause('its process ended before that store was complete', crashIndex));
  if (entry.what === 'disk') {
    const verb = erasingVerbs[entry.name] ?? 'overwrote that part of';
    if (hasFailedSync)
      return after('disk-error', clause('the sync failed', syncIndex), clause(`it later ${verb} ${file}`, index));
    if (damageIndex === undefined) return after('erased', clause(`later ${verb} ${file}`, index));
    const cause = powerLossOf(graph, damageIndex);
    const step = syncIndex === undefined || syncIndex > damageIndex ? 'not-synced' : 'erased';
    return after(step, clause(`${verb} ${file} after a power loss had damaged it`, cause, index));
  }
  if (entry.what !== 'data-loss') return after('disk-lost', clause('never came back with that disk', index));
  const loss = (text: string) => clause(`a power loss took ${text}`, powerLossOf(graph, index));
  if (entry.detail.isNameLost) return after('name-not-synced', loss(`${file} before its directory was synced`));
  if (syncIndex === undefined) return after('not-synced', loss('it before a sync'));
  return after('disk-error', clause(hasFailedSync ? 'the sync failed' : 'synced it', syncIndex), loss('it'));
}

function writeClause({ graph, path }: MessageSubject, { node, file, writeIndex, renames }: Copy): Clause {
  const name = renames.length === 0 ? file : `a file that became ${file}`;
  return clause(`${graph.nameOf(node)} wrote ${path.id} to ${name}`, writeIndex, renames.at(-1));
}

function stateErasureAt({ graph, path, endIndex }: MessageSubject, node: NodeId): Erasure | undefined {
  const drop = graph.isClient(node) ? undefined : stateDropsOf(graph, path, node, endIndex).at(-1);
  if (drop === undefined || drop.isUndone) return undefined;
  const { index, field } = drop;
  const hops = inputsOf(graph, path, node, index).slice(0, 1);
  const text = `${graph.nameOf(node)} removed ${path.id} from \`${field}\` in its state`;
  return { step: 'erased', node, index, hops, clauses: [clause(text, index)] };
}

/**
 * Finds a server on whose disk the message was not durable. Tries first the server whose response triggered the
 * violation.
 */
export function unsyncedTitle(subject: MessageSubject): Title | undefined {
  const { graph, finding, target } = subject;
  const answerer = graph.entries[triggerOf(graph, finding.event) ?? -1]?.other ?? target;
  const servers = [answerer, target, ...holdersOf(subject)].filter((node) => !graph.isClient(node));
  return servers.map((node) => unsyncedAt(subject, node)).find((title) => title !== undefined);
}

function unsyncedAt(subject: MessageSubject, node: NodeId): Title | undefined {
  const { graph, path, endIndex } = subject;
  const hops = inputsOf(graph, path, node, endIndex).slice(0, 1);
  const healthyIndex = proofOfNoWrite(graph, path, node, endIndex);
  if (healthyIndex !== undefined && hops[0] !== undefined) {
    const absence = { ...clause('had not written it to its disk yet'), healthyIndex };
    return { step: 'not-stored', node, hops, clauses: [readClause(graph, path.id, hops[0]), absence] };
  }
  const isSynced = ({ syncIndex }: Copy) => syncIndex !== undefined && graph.at(syncIndex).detail === undefined;
  const copies = copiesOf(graph, path, node, endIndex).filter((copy) => copy.endIndex === undefined);
  const [copy] = copies;
  if (copy === undefined || copies.some(isSynced)) return diskErasureAt(subject, node);
  const { syncIndex, writeIndex } = copy;
  const written = writeClause(subject, copy);
  if (syncIndex !== undefined)
    return { step: 'disk-error', node, hops, clauses: [written, clause('the sync failed', syncIndex)] };
  return { step: 'not-synced', node, hops, clauses: [written, clause('had not synced it yet', writeIndex)] };
}
