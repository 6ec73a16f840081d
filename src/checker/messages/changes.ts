/**
 * Helpers for the edits and deletions ("changes") of messages. A version is the original message or one of its changes.
 * Only the sender changes a message, one change at a time, so the acknowledged versions are totally ordered. Nothing is
 * checked here.
 */
import type { NodeId } from '../../contract/index.ts';
import { mayBeForgotten, mayBeRetried } from './exempt/table.ts';
import type { Facts } from './facts.ts';
import { type ChangeRecord, type MessageRecord, nameOfMessage, never } from './records.ts';

export type Version = MessageRecord | ChangeRecord;

export function isChange(version: Version): version is ChangeRecord {
  return 'target' in version;
}

export function isDeletion(version: Version): boolean {
  return isChange(version) && version.kind === 'delete';
}

/** Returns the version number: 0 for the original message, 1 for its first edit or deletion, and so on. */
export function versionNumberOf(version: Version): number {
  return isChange(version) ? version.place : 0;
}

/**
 * Returns the version of the message (the original or an edit) whose text is `content`. If `content` is undefined,
 * returns the original if the message was never edited, and undefined if it was.
 */
export function versionWith(content: string | undefined, message: MessageRecord): Version | undefined {
  const edits = message.changes.filter(({ kind }) => kind === 'edit');
  if (content === undefined) return edits.length === 0 ? message : undefined;
  const isOriginal = content === (message.content ?? content);
  return edits.find((edit) => edit.content === content) ?? (isOriginal ? message : undefined);
}

/**
 * Like `versionWith`, but `content` may be only a prefix of the text. A prefix that ends inside a character ends with
 * U+FFFD, which is ignored.
 */
export function versionBeginningWith(content: string | undefined, message: MessageRecord): Version | undefined {
  const whole = versionWith(content, message);
  if (whole !== undefined || content === undefined) return whole;
  const prefix = content.replace(/\ufffd$/, '');
  const edits = message.changes.filter(({ kind }) => kind === 'edit');
  return [message, ...edits].find((version) => version.content?.startsWith(prefix));
}

/** Whether the edit or deletion has certainly taken effect before the event `seq`, so that the system must keep it. */
export function isSettled(change: ChangeRecord, facts: Facts, seq = never): boolean {
  const { target, sentSeq, acknowledgedSeq } = change;
  // If the send of a message timed out, the message may be stored only after its edit has arrived and had no effect.
  const followsAcknowledgement = target.acknowledgedSeq < acknowledgedSeq && !target.wasUnknown;
  const hasMetTarget = !target.hasDuplicates && (followsAcknowledgement || target.committedSeq < sentSeq);
  return acknowledgedSeq < seq && hasMetTarget && !mayBeForgotten(target, facts);
}

/**
 * Whether this version of a message may take effect after newer versions. That is possible for an edit or deletion with
 * an unknown outcome. Under at-least-once delivery, it is also possible for an acknowledged one:
 *
 * 1. The first attempt of an edit is delayed. Its retry is acknowledged.
 * 2. A second edit is acknowledged.
 * 3. The first attempt of the first edit arrives, and overwrites the second edit.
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
 * Whether the client may still display the message as pending. The sender may do so until all its edits and deletions
 * of the message are acknowledged, which is forever if one of them fails.
 */
export function mayStayPending({ sender, changes }: MessageRecord, node: NodeId): boolean {
  return node === sender && changes.some(({ outcome }) => outcome !== 'acknowledged');
}

/** Names a version of a message for reports: `the original`, `the edit c1-edit-2` or `the deletion c1-delete-1`. */
export function nameOfVersion(version: Version): string {
  if (!isChange(version)) return 'the original';
  return `the ${version.kind === 'edit' ? 'edit' : 'deletion'} ${nameOfMessage(version.id)}`;
}
