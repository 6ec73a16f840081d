/**
 * The three causes that the simulated machine itself records, each with its fix: an unsynced file, an unsynced
 * directory, and a connection whose end one side never saw. A test proves each fix.
 */
import { lastOf } from '../../base/lists.ts';
import type { SourceLine } from '../../simulator/index.ts';
import { type Copy, copiesOf, dataLossOf, diskWritesOf } from '../graph/copies.ts';
import { carriesMessage } from '../graph/routes.ts';
import { isAcknowledged, type MessageSubject } from '../subject.ts';
import type { EndedConnection } from './ended-connections.ts';

export interface RecordedCause {
  readonly fix: string | undefined;
  /** The line of the write that a power loss took. */
  readonly source?: SourceLine | undefined;
}

const syncFile = 'Sync the file before you acknowledge.';
const syncDirectory = 'Sync the directory after you create or rename the file.';

export function recordedCauseOf(subject: MessageSubject, ended: readonly EndedConnection[]): RecordedCause | undefined {
  return subject.isMissing ? (lostWriteOf(subject) ?? unseenEndOf(subject, ended)) : undefined;
}

/**
 * Applies if no server has a copy left, and a power loss took the last one from a file that a program has looked for
 * since. Other files, such as an access log, have the message by coincidence.
 */
function lostWriteOf(subject: MessageSubject): RecordedCause | undefined {
  const { graph, path, endIndex } = subject;
  const writers = new Set(diskWritesOf(graph, path.id).map((index) => graph.at(index).node));
  const isMissed = (copy: Copy) => {
    const loss = graph.entries[dataLossOf(graph, copy) ?? -1];
    return loss?.what !== 'data-loss' || loss.detail.isLookedFor === true;
  };
  const copies = [...writers]
    .flatMap((node) => (graph.isOnlyClient(node) ? [] : copiesOf(graph, path, node, endIndex)))
    .filter(isMissed);
  const endOf = (copy: Copy) => dataLossOf(graph, copy) ?? copy.endIndex ?? endIndex;
  if (copies.length === 0) return undefined;
  const last = lastOf(copies.toSorted((one, other) => endOf(one) - endOf(other)));
  const lossIndex = dataLossOf(graph, last);
  if (lossIndex === undefined) return undefined;
  const { source } = graph.at(last.writeIndex);
  const wasSyncedElsewhere = copies.some((copy) => copy !== last && copy.syncIndex !== undefined);
  return { source, fix: fixOfLostWrite(subject, last, lossIndex, wasSyncedElsewhere) };
}

function fixOfLostWrite(subject: MessageSubject, copy: Copy, lossIndex: number, wasSyncedElsewhere: boolean) {
  const { graph, finding, path } = subject;
  const loss = graph.at(lossIndex);
  const isNameLost = loss.what === 'data-loss' && loss.detail.isNameLost;
  const { syncIndex = lossIndex } = copy;
  if (finding.kind !== 'lost' || !isAcknowledged(graph, path)) return undefined;
  if (syncIndex < lossIndex) return isNameLost && graph.at(syncIndex).detail === undefined ? syncDirectory : undefined;
  // A sync before the acknowledgement does not help if the write came later, or if another copy was durable by then.
  const outcomeIndex = graph.outcomes.get(path.id) ?? 0;
  if (copy.writeIndex > outcomeIndex || wasSyncedElsewhere || hasSyncedOtherFile(subject, copy, outcomeIndex))
    return undefined;
  // On ext4, the sync of a new file also makes its name durable.
  const isPosix = graph.indicesOf(copy.node, 0, lossIndex).findLast((index) => graph.at(index).what === 'power-loss');
  return isNameLost && graph.entries[isPosix ?? -1]?.name === 'posix' ? `${syncFile} ${syncDirectory}` : syncFile;
}

/** That file may have the message in an encoding that tutti cannot read, as a compressed log does. */
function hasSyncedOtherFile({ graph, path }: MessageSubject, { node, file }: Copy, outcomeIndex: number): boolean {
  return graph.indicesOf(node, path.sentIndex, outcomeIndex).some((index) => {
    const entry = graph.at(index);
    return entry.what === 'disk' && entry.name === 'sync' && entry.diskArguments[0] !== file;
  });
}

/**
 * Applies if a node has been silent on such a connection, and no message has reached it from that program since. An
 * idle connection in a pool can end unseen too, but its owner gets the messages in another way.
 */
function unseenEndOf({ graph, path, endIndex }: MessageSubject, ended: readonly EndedConnection[]) {
  const waiting = ended.findLast(({ opener, acceptor, isUnseen, writes, commands, endIndex: since }) => {
    const isSilent = writes.every(({ isRequest, index }) => !isRequest || index < since);
    const hasPeerRead = path.hops.some(({ to, readIndex }) => graph.areAlike(to, acceptor) && readIndex !== undefined);
    if (!isUnseen || !isSilent || !hasPeerRead || commands.length === 0) return false;
    const later = graph.transfers.filter(({ index, readIndex = endIndex }) => index > since && readIndex < endIndex);
    const inputs = later.filter(({ from, to }) => to === opener && graph.areAlike(from, acceptor));
    return !inputs.some((write) => carriesMessage(graph, write));
  });
  if (waiting === undefined) return undefined;
  const name = graph.nameOf(waiting.opener);
  return { fix: `Send heartbeats on that connection, and let ${name} reconnect if they stop.` };
}
