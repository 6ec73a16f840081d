/**
 * Helpers for the edits and deletions ("changes") of messages. A version is the original message or one of its changes.
 * Only the sender changes a message, one change at a time, so the acknowledged versions are totally ordered. Nothing is
 * checked here.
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

/** Returns the version number: 0 for the original message, 1 for its first edit or deletion, and so on. */
export function placeOf(version: Version): number {
  return isChange(version) ? version.place : 0;
}

/** Returns the message's deletion request, unless there is none or it was rejected. */
export function deletionOf({ changes }: MessageRecord): Change | undefined {
  return changes.find(({ kind, outcome }) => kind === 'delete' && outcome !== 'rejected');
}

/**
 * Returns the version of the message that has this text. If the text is unknown, the version is only known if the
 * message was never edited.
 */
export function versionWith(content: string | undefined, message: MessageRecord): Version | undefined {
  const edits = message.changes.filter(({ kind }) => kind === 'edit');
  if (content === undefined) return edits.length === 0 ? message : undefined;
  const isOriginal = content === (message.content ?? content);
  return edits.find((edit) => edit.content === content) ?? (isOriginal ? message : undefined);
}

/** Whether the edit or deletion has certainly taken effect before the event `seq`, so that the system must keep it. */
export function isSettled(change: Change, { guarantees, faults }: Facts, seq = never): boolean {
  const { target, sentSeq, acknowledgedSeq } = change;
  // If the send of a message timed out, the message may be stored only after its edit has arrived and had no effect.
  const followsAcknowledgement = target.acknowledgedSeq < acknowledgedSeq && !target.wasUnknown;
  const hasMetTarget = !target.hasDuplicates && (followsAcknowledgement || target.committedSeq < sentSeq);
  const mayBeForgotten = !guarantees.persisted && faults.mayHaveCrashed(target.sentSeq);
  return acknowledgedSeq < seq && hasMetTarget && !mayBeForgotten;
}

/**
 * Whether this version may take effect after later versions. That is possible for a change with an unknown outcome.
 * Under at-least-once, it is also possible for an acknowledged change:
 *
 * 1. The first attempt of an edit is delayed. Its retry is acknowledged.
 * 2. A second edit is acknowledged.
 * 3. The first attempt arrives.
 */
export function hasNoPlace(version: Version, facts: Facts, seq = never): boolean {
  if (isChange(version) && !isSettled(version, facts, seq)) return true;
  return facts.guarantees.delivery === 'at-least-once' && mayBeRetried(version, facts);
}

/** Returns the newest version that had certainly taken effect before the event `seq`. A deletion is always final. */
export function lastSettledOf(message: MessageRecord, facts: Facts, seq = never): Version {
  const settled = message.changes.filter((change) => isSettled(change, facts, seq));
  return settled.find(isDeletion) ?? settled.at(-1) ?? message;
}

/** Whether this version can be the message's final version, given the outcomes known before the event `seq`. */
export function mayBeLast(version: Version, facts: Facts, seq = never): boolean {
  const last = lastSettledOf(isChange(version) ? version.target : version, facts, seq);
  if (version === last) return true;
  if (version.outcome === 'rejected') return false;
  // The original text may survive in a duplicate of the message, to which no edit or deletion was applied.
  if (!isChange(version)) return hasNoPlace(version, facts, seq);
  return !isDeletion(last) && hasNoPlace(version, facts, seq);
}

/**
 * A sender may show its message as pending until all its edits and deletions are acknowledged, so forever if one fails.
 */
export function mayStayPending({ sender, changes }: MessageRecord, node: NodeId): boolean {
  return node === sender && changes.some(({ outcome }) => outcome !== 'acknowledged');
}

/** `the original`, `the edit c1-edit-s2`, or `the deletion c1-delete-s1`. */
export function nameOfVersion(version: Version): string {
  if (!isChange(version)) return 'the original';
  return `the ${version.kind === 'edit' ? 'edit' : 'deletion'} ${nameOfMessage(version.id)}`;
}
