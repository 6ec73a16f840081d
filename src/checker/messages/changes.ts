/**
 * The changes of messages, and the versions that they make. A version is a message or one of its changes. Only the
 * sender changes a message, one change at a time, so its acknowledged versions have one order. Nothing is checked here.
 */
import type { NodeId } from '../../contract/index.ts';
import { type Facts, mayBeRetried } from './exemptions.ts';
import { type Change, type MessageRecord, nameOfMessage, never } from './records.ts';

export type Version = MessageRecord | Change;

export function isChange(version: Version): version is Change {
  return 'target' in version;
}

export function isDeletion(version: Version): boolean {
  return isChange(version) && version.kind === 'delete';
}

/** 0 for the original. */
export function placeOf(version: Version): number {
  return isChange(version) ? version.place : 0;
}

/** The deletion that may have taken effect. */
export function deletionOf({ changes }: MessageRecord): Change | undefined {
  return changes.find(({ kind, outcome }) => kind === 'delete' && outcome !== 'rejected');
}

/** The version with this text. An entry without a text shows which one it is only if the message has no edit. */
export function versionWith(content: string | undefined, message: MessageRecord): Version | undefined {
  const edits = message.changes.filter(({ kind }) => kind === 'edit');
  if (content === undefined) return edits.length === 0 ? message : undefined;
  const isOriginal = content === (message.content ?? content);
  return edits.find((edit) => edit.content === content) ?? (isOriginal ? message : undefined);
}

/** Whether the system must keep the change, from the event `seq` on. */
export function isSettled(change: Change, { guarantees, faults }: Facts, seq = never): boolean {
  const { target, sentSeq, acknowledgedSeq } = change;
  // A message with an unknown outcome may be stored after its change has found nothing to do.
  const followsAcknowledgement = target.acknowledgedSeq < acknowledgedSeq && !target.wasUnknown;
  const hasMetTarget = !target.hasDuplicates && (followsAcknowledgement || target.committedSeq < sentSeq);
  const mayBeForgotten = !guarantees.persisted && faults.mayHaveCrashed(target.sentSeq);
  return acknowledgedSeq < seq && hasMetTarget && !mayBeForgotten;
}

/**
 * Whether the version may take effect after later ones. So may a change with an unknown outcome, and under
 * at-least-once also an acknowledged one:
 *
 * 1. The first attempt of an edit is held up. Its retry is acknowledged.
 * 2. A second edit is acknowledged.
 * 3. The first attempt arrives.
 */
export function hasNoPlace(version: Version, facts: Facts, seq = never): boolean {
  if (isChange(version) && !isSettled(version, facts, seq)) return true;
  return facts.guarantees.delivery === 'at-least-once' && mayBeRetried(version, facts);
}

/** The newest version that was settled before the event. A deletion is the last one. */
export function lastSettledOf(message: MessageRecord, facts: Facts, seq = never): Version {
  const settled = message.changes.filter((change) => isSettled(change, facts, seq));
  return settled.find(isDeletion) ?? settled.at(-1) ?? message;
}

/** Whether the system may end with this version, as far as the outcomes before the event say. */
export function mayBeLast(version: Version, facts: Facts, seq = never): boolean {
  const last = lastSettledOf(isChange(version) ? version.target : version, facts, seq);
  if (version === last) return true;
  if (version.outcome === 'rejected') return false;
  // A duplicate of the message has the original text, and no change has met it.
  if (!isChange(version)) return hasNoPlace(version, facts, seq);
  return !isDeletion(last) && hasNoPlace(version, facts, seq);
}

/** A sender may mark its message as pending until each change is acknowledged, and so for ever after one that has failed. */
export function mayStayPending({ sender, changes }: MessageRecord, node: NodeId): boolean {
  return node === sender && changes.some(({ outcome }) => outcome !== 'acknowledged');
}

/** `the original`, `the edit c1-edit-s2`, or `the deletion c1-delete-s1`. */
export function nameOfVersion(version: Version): string {
  if (!isChange(version)) return 'the original';
  return `the ${version.kind === 'edit' ? 'edit' : 'deletion'} ${nameOfMessage(version.id)}`;
}
