/**
 * Rule 1, on disks: the writes of the finding's message, their syncs, and the operations and power losses that take the
 * message away. A compressed or encrypted copy is not recognized.
 */
import { defined } from '../base/assert.ts';
import { itemAt, lastOf } from '../base/lists.ts';
import type { MessageId } from '../contract/index.ts';
import { indexOfId } from '../run/trace/mentions.ts';
import { type EntryOf, eventKinds } from '../simulator/index.ts';
import { faultLine, loses } from './fault-lines.ts';
import type { Path } from './path-lines.ts';
import { firstAndLast, groupBy, indicesOf, type Line, offsetOfMessage, Rank, type Story } from './story.ts';

/** The first and the last copy on each node. What happens to a copy matters if the finding is about storage. */
export function diskLines(story: Story, { id, sentIndex, main }: Path): readonly Line[] {
  const { entries, finding, followed } = story;
  const writes = indicesOf(story, (entry) => offsetOfMessage(entry, id) !== undefined, Math.max(0, sentIndex));
  const isAboutStorage = finding.kind === 'lost' || finding.kind === 'not-durable';
  return groupBy(writes, (index) => itemAt(entries, index).node).flatMap((ofNode) => {
    const { node } = itemAt(entries, ofNode[0]);
    const offPath = Number(!finding.nodes.includes(node) && !main.some(({ to }) => to === node));
    const copies = firstAndLast(ofNode).map((index) => copyLines(story, id, index));
    const isHarmed = story.isMissing && lastOf(copies).some(({ rank }) => rank === Rank.essential);
    // If the last copy survives, the first one says more: whether the message was stored before its confirmation.
    const decisive = copies.at(isHarmed ? -1 : 0);
    return copies.flatMap((copy) => {
      const isReplaced = story.isMissing && !isHarmed;
      const [write, ...fate] = copy.filter(({ rank }) => !isReplaced || rank !== Rank.essential);
      const fateRank =
        isHarmed && copy === decisive
          ? Rank.essential
          : isAboutStorage
            ? Rank.important + Number(copy !== decisive)
            : Rank.background + 1;
      const decides = finding.kind === 'duplicated' || followed.length > 1;
      const writeRank = Math.min(fateRank, decides ? Rank.important : Rank.useful);
      return [
        { ...defined(write, 'the line of a write'), rank: writeRank + offPath },
        ...fate.map((line) => ({ ...line, rank: fateRank + offPath })),
      ];
    });
  });
}

/** Follows one written copy through renames, until something destroys it. The lines that harm it are essential. */
function copyLines(story: Story, id: MessageId, writtenIndex: number): readonly Line[] {
  const { entries, nameOf } = story;
  const write = entries[writtenIndex] as EntryOf<'disk'>;
  const offset = defined(offsetOfMessage(write, id), 'the offset of the message');
  const lines: Line[] = [];
  let file = String(write.diskArguments[0]);
  let state: 'unsynced' | 'synced' | 'abandoned' = 'unsynced';
  for (const index of indicesOf(story, ({ node }) => node === write.node, writtenIndex + 1)) {
    const entry = itemAt(entries, index);
    if (state === 'unsynced' && eventKinds[entry.what].endsProcess) state = 'abandoned';
    if (entry.what === 'data-loss' && entry.detail.file === file) {
      const powerLossIndex = entries.findLastIndex(({ what, event }) => what === 'power-loss' && event === entry.event);
      lines.push(...weaknessLines(story, index), { ...faultLine(story, powerLossIndex), rank: Rank.essential });
      if (loses(entry.detail, id)) break;
    }
    if (entry.what !== 'disk') continue;
    const [path, newPath] = entry.diskArguments.map(String);
    // A sync covers only the writes that were complete when it was issued, in the event `cause`.
    if (entry.name === 'sync' && path === file && state === 'unsynced' && entry.cause >= write.event) {
      lines.push(operationLine(story, index));
      state = 'synced';
    } else if (entry.name === 'rename' && entry.detail === undefined && isWithin(file, path)) {
      lines.push(operationLine(story, index));
      file = newPath + file.slice(defined(path, 'the old path').length);
    } else if (destroys(entry, file, offset, id)) {
      lines.push({ index, rank: Rank.essential, text: `${operationLine(story, index).text}  (${file} had ${id})` });
      break;
    }
  }
  const remark =
    write.detail !== undefined ? `, which fails (${write.detail})` : state === 'synced' ? '' : ', without a sync';
  const text = `${nameOf(write.node)} writes ${id} to ${write.diskArguments[0]}${remark}`;
  return [{ index: writtenIndex, rank: Rank.important, text, isFault: write.detail !== undefined }, ...lines];
}

/** The trace of a program lacks the size of a truncation, so each one counts. */
function destroys(entry: EntryOf<'disk'>, file: string, offset: number, id: MessageId): boolean {
  const [path, second, bytes] = entry.diskArguments;
  if (entry.detail !== undefined || (entry.name === 'rename' ? second : path) !== file) return false;
  if (entry.name === 'truncate') return Number(second ?? 0) <= offset;
  if (!(bytes instanceof Uint8Array)) return entry.name === 'remove' || entry.name === 'rename';
  return Number(second) <= offset && offset < Number(second) + bytes.length && indexOfId(bytes, id) < 0;
}

/**
 * Why a power loss could take the data. If it took the file's name: the last changes of the names on its path, each
 * with the next sync of a directory. Otherwise the last failed operation on the file.
 */
function weaknessLines(story: Story, lossIndex: number): readonly Line[] {
  const { entries } = story;
  const { node, detail: loss } = entries[lossIndex] as EntryOf<'data-loss'>;
  const earlier = (test: (entry: EntryOf<'disk'>) => boolean) =>
    indicesOf(story, (entry) => entry.node === node && entry.what === 'disk' && test(entry)).filter(
      (index) => index < lossIndex,
    );
  const failures = earlier(({ detail, diskArguments: [file] }) => detail === 'io' && file === loss.file);
  if (!loss.isNameLost) return failures.slice(-1).map((index) => operationLine(story, index));
  const changes = earlier(
    ({ name, diskArguments }) =>
      (name === 'create' || name === 'rename') && isWithin(loss.file, String(diskArguments.at(-1))),
  );
  const latest = groupBy(changes, (index) => (entries[index] as EntryOf<'disk'>).diskArguments.at(-1)).map((each) =>
    lastOf(each),
  );
  const syncs = earlier(({ name }) => name === 'syncDirectory');
  return latest
    .slice(-2)
    .flatMap((index) => [index, ...syncs.filter((sync) => sync > index).slice(0, 1)])
    .map((index) => operationLine(story, index));
}

function isWithin(file: string, path: string | undefined): boolean {
  return `${file}/`.startsWith(`${path}/`);
}

const verbs: Partial<Record<EntryOf<'disk'>['name'], string>> = {
  create: 'creates',
  write: 'overwrites a part of',
  sync: 'syncs',
  syncDirectory: 'syncs the directory',
  truncate: 'truncates',
  rename: 'renames',
  remove: 'deletes',
};

function operationLine({ entries, nameOf }: Story, index: number): Line {
  const { node, name, detail: error, diskArguments } = entries[index] as EntryOf<'disk'>;
  const files = diskArguments.filter((each) => typeof each === 'string').join(' to ');
  const text =
    `${nameOf(node)} ${verbs[name]} ${files}`.trimEnd() + (error === undefined ? '' : `, which fails (${error})`);
  return { index, rank: Rank.important, text, isFault: error !== undefined };
}
