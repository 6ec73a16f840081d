/** Decides whether a trace entry is the event that triggers a fault. */
import type { NodeId } from '../../contract/index.ts';
import {
  type CrashPoint,
  crossesBlocks,
  diskArgumentsOf,
  type EntryOf,
  packetOf,
  type TraceEntry,
} from '../../simulator/index.ts';
import type { DiskEventKind, EventPattern, Target } from '../values/targets.ts';

/** Whether a target includes a node right now. */
export type MatchesTarget = (target: Target, node: NodeId) => boolean;

export type TriggerEvent = TraceEntry | CrashPoint;

/** Maps each disk event that can trigger a fault to its operation name in the trace. */
export const diskOperationOf: Readonly<Record<DiskEventKind, EntryOf<'disk'>['name']>> = {
  created: 'create',
  wrote: 'write',
  'wrote-across-blocks': 'write',
  truncated: 'truncate',
  synced: 'sync',
  renamed: 'rename',
  removed: 'remove',
  'synced-directory': 'syncDirectory',
};

/**
 * Whether the pattern is `sent: data`, which matches a program's write to a connection instead of a TCP segment. A
 * crash triggered by a segment could not interrupt a fan-out, because the kernel may buffer the segments until the
 * program has written to all receivers.
 */
export function awaitsWrite(pattern: EventPattern): boolean {
  return pattern.kind === 'sent' && pattern.packet === 'data';
}

export function matchesEvent(pattern: EventPattern, entry: TriggerEvent, matchesTarget: MatchesTarget): boolean {
  if (entry.what === 'crash-point') return pattern.kind === 'crash-point' && matchesTarget(pattern.of, entry.node);
  const { what, node, other, name, detail } = entry;
  switch (pattern.kind) {
    case 'observed':
      return what === 'observe' && name === pattern.name && isAt(pattern.of, node, matchesTarget);
    case 'sometimes': {
      if (what !== 'observe' || name !== 'sometimes') return false;
      return detail[0] === pattern.name && isAt(pattern.of, node, matchesTarget);
    }
    case 'crash-point':
      return false;
    case 'sent':
    case 'received': {
      if (what === 'socket')
        return (
          name === 'write' &&
          awaitsWrite(pattern) &&
          isAt(pattern.from, node, matchesTarget) &&
          isAt(pattern.to, other, matchesTarget)
        );
      if (what !== (pattern.kind === 'sent' ? 'send' : 'receive')) return false;
      if (packetOf(entry)?.kind !== pattern.packet) return false;
      const from = pattern.kind === 'sent' ? node : other;
      const to = pattern.kind === 'sent' ? other : node;
      return isAt(pattern.from, from, matchesTarget) && isAt(pattern.to, to, matchesTarget);
    }
    default: {
      // `detail` is the error of a failed operation.
      const hasSucceeded = what === 'disk' && detail === undefined;
      const isOfKind = hasSucceeded && name === diskOperationOf[pattern.kind] && isAt(pattern.of, node, matchesTarget);
      return isOfKind && (pattern.kind !== 'wrote-across-blocks' || isAcrossBlocks(entry));
    }
  }
}

function isAt(target: Target | undefined, id: NodeId, matchesTarget: MatchesTarget): boolean {
  return target === undefined || matchesTarget(target, id);
}

function isAcrossBlocks(write: TraceEntry): boolean {
  const [, offset, bytes] = diskArgumentsOf(write);
  return typeof offset === 'number' && bytes instanceof Uint8Array && crossesBlocks(offset, bytes.length);
}
