/** The disk operations with which a process destroys a copy of a message. */
import { entriesAbout } from '../../run/mentions.ts';
import { outputAboutFile } from './output-lines.ts';
import { isMessageMissing, type Line, type TracedFailure } from './types.ts';

/** This many of the latest removals are shown. */
const maxRemovals = 5;

/**
 * The removals of a missing message, with the program's output about them. A removal does not count if the node writes
 * the message again, as some servers rewrite their whole file. For a lost message it counts even if another file has a
 * copy, because recovery may ignore that file: Redis with an append-only file never reads `dump.rdb`.
 */
export function removalLines(failure: TracedFailure): readonly Line[] {
  const { entries, finding, removals, nameOf } = failure;
  const { messageId, kind } = finding;
  if (messageId === undefined || removals.size === 0 || !(isMessageMissing(failure) || kind === 'stuck')) return [];
  const completed = entries.filter(({ what, detail }) => what === 'disk' && detail === undefined);
  const lastWrites = new Map(entriesAbout(completed, messageId).map(({ node, event }) => [node, event]));
  return completed
    .filter(({ node, event }) => removals.has(event) && event > (lastWrites.get(node) ?? 0))
    .filter(({ event }) => kind === 'lost' || removals.get(event)!.otherFile === undefined)
    .slice(-maxRemovals)
    .flatMap((entry) => {
      const { file, operation, otherFile } = removals.get(entry.event)!;
      const copy =
        otherFile === undefined ? `its last copy of ${messageId}` : `${messageId} there (${otherFile} has a copy)`;
      const text = `${nameOf(entry.node)} ${operation}, which destroys ${copy}`;
      return [{ entry, text }, ...outputAboutFile(entry, file, failure)];
    });
}
