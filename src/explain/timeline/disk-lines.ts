/**
 * Rule 1, on disks: the writes of the finding's message, their syncs, and the operations and power losses that take the
 * message away. A compressed or encrypted copy is not recognized.
 */
import { groupBy, itemAt, lastOf } from '../../base/lists.ts';
import type { MessageId, NodeId } from '../../contract/index.ts';
import { diskArgumentsOf, type EntryOf, eventKinds, type TraceEntry } from '../../simulator/index.ts';
import { indexOfId } from '../trace/mentions.ts';
import { faultLine, loses } from './fault-lines.ts';
import type { Path } from './path-lines.ts';
import { firstAndLast, indicesOf, isAboutStorage, type Line, offsetOfMessage, Rank, type Story } from './story.ts';

/** One place in a file that holds the message. */
interface Copy {
  readonly writeIndex: number;
  readonly offset: number;
  file: string;
  state: 'unsynced' | 'synced' | 'abandoned';
  /** Its sync and its renames. */
  readonly steps: Line[];
}

/** On each node: the deletions of copies, and the history of the first copy. If none is left, also that of the last. */
export function diskLines(story: Story, path: Path): readonly Line[] {
  const { entries, finding, followed, isMissing } = story;
  const { id, sentIndex, main } = path;
  const isWrite = (entry: TraceEntry) => offsetOfMessage(entry, id) !== undefined && !isCache(story, path, entry.node);
  const writes = indicesOf(story, isWrite, Math.max(0, sentIndex));
  return groupBy(writes, (index) => itemAt(entries, index).node).flatMap((ofNode) => {
    const { node } = itemAt(entries, ofNode[0]);
    const { copies, deletions, isGone } = followCopies(story, id, ofNode);
    const offPath = Number(!finding.nodes.includes(node) && !main.some(({ to }) => to === node));
    const stepRank =
      isMissing && isGone ? Rank.essential : isAboutStorage(finding) ? Rank.important : Rank.background + 1;
    const writeRank = Math.min(
      stepRank,
      finding.kind === 'duplicated' || followed.length > 1 ? Rank.important : Rank.useful,
    );
    return [
      ...deletions.map((line) => ({ ...line, rank: line.rank + (isMissing ? 0 : Rank.useful) })),
      ...(isGone ? firstAndLast(copies) : copies.slice(0, 1)).flatMap((copy) => [
        { ...writeLine(story, id, copy), rank: writeRank + offPath },
        ...firstAndLast(copy.steps).map((line) => ({ ...line, rank: stepRank + offPath })),
      ]),
    ];
  });
}

/**
 * A client rewrites its cache all the time, and loses nothing by that. Its disk matters only as the outbox of a message
 * that has reached nobody, or if its next process reads it.
 */
function isCache({ entries, victim, isClient }: Story, { sender, sentIndex, carriers }: Path, node: NodeId): boolean {
  if (!isClient(node)) return false;
  const mayBeOutbox = node === sender && carriers.every(({ readIndex }) => readIndex === undefined);
  const restarts = () => entries.findLastIndex((entry) => entry.node === node && entry.what === 'boot') > sentIndex;
  return !mayBeOutbox && !((node === victim || node === sender) && restarts());
}

/** Follows the copies of one node through renames. A deletion that repeats has two lines, the first and the last. */
function followCopies(story: Story, id: MessageId, writes: readonly number[]) {
  const { entries } = story;
  const { node } = itemAt(entries, itemAt(writes, 0));
  const copies: Copy[] = [];
  const deletions: Line[] = [];
  let live: Copy[] = [];
  for (const index of indicesOf(story, (entry) => entry.node === node, writes[0])) {
    const entry = itemAt(entries, index);
    const destroyed = live.find((copy) => destroys(entry, copy, id));
    if (destroyed !== undefined) live = live.filter((copy) => !destroys(entry, copy, id));
    if (entry.what === 'data-loss' && [destroyed, ...live].some((copy) => copy?.file === entry.detail.file)) {
      const powerLossIndex = entries.findLastIndex(({ what, event }) => what === 'power-loss' && event === entry.event);
      const lines = [...weaknessLines(story, index), faultLine(story, powerLossIndex)];
      deletions.push(...lines.map((line) => ({ ...line, rank: Rank.essential })));
    } else if (destroyed !== undefined) {
      const line = operationLine(story, index);
      const remaining = live[0] === undefined ? '' : `; ${live[0].file} still has it`;
      const isSnapshot = entry.name === 'rename' && live.some(({ file }) => file === diskArgumentsOf(entry)[0]);
      const rank = isSnapshot ? Rank.background : live.length > 0 ? Rank.important : Rank.essential;
      deletions.push({ ...line, rank, text: `${line.text}  (${destroyed.file} had ${id}${remaining})` });
    }
    for (const copy of live) advance(story, copy, index);
    const offset = offsetOfMessage(entry, id);
    const file = String(diskArgumentsOf(entry)[0]);
    // A database writes the same page again and again.
    if (offset === undefined || live.some((copy) => copy.file === file && copy.offset === offset)) continue;
    copies.push({ writeIndex: index, offset, file, state: 'unsynced', steps: [] });
    if (entry.detail === undefined) live.push(lastOf(copies));
  }
  const distinct = groupBy(deletions, ({ text }) => text).flatMap((same) => {
    if (same.length <= 2) return same;
    return [same[0], { ...lastOf(same), text: `${same[0].text}, the last of ${same.length} times` }];
  });
  return { copies, deletions: distinct, isGone: live.length === 0 };
}

function advance(story: Story, copy: Copy, index: number): void {
  const entry = itemAt(story.entries, index);
  if (copy.state === 'unsynced' && eventKinds[entry.what].endsProcess) copy.state = 'abandoned';
  if (entry.what !== 'disk') return;
  const [path = '', newPath] = entry.diskArguments.slice(0, 2).map(String);
  // A sync covers only the writes that were complete when it was issued, in the event `cause`.
  const isCovered = entry.cause >= itemAt(story.entries, copy.writeIndex).event;
  if (entry.name === 'sync' && path === copy.file && copy.state === 'unsynced' && isCovered) {
    copy.steps.push(operationLine(story, index));
    copy.state = 'synced';
  } else if (entry.name === 'rename' && entry.detail === undefined && isWithin(copy.file, path)) {
    copy.steps.push(operationLine(story, index));
    copy.file = newPath + copy.file.slice(path.length);
  }
}

function writeLine({ entries, nameOf }: Story, id: MessageId, { writeIndex, state }: Copy): Line {
  const { node, detail: error, diskArguments } = entries[writeIndex] as EntryOf<'disk'>;
  const remark = error !== undefined ? `, which fails (${error})` : state === 'synced' ? '' : ', without a sync';
  const text = `${nameOf(node)} writes ${id} to ${diskArguments[0]}${remark}`;
  return { index: writeIndex, rank: Rank.important, text, isFault: error !== undefined };
}

function destroys(entry: TraceEntry, { file, offset }: Copy, id: MessageId): boolean {
  if (entry.what === 'data-loss') return entry.detail.file === file && loses(entry.detail, id);
  if (entry.what !== 'disk') return false;
  const [path, second, bytes] = entry.diskArguments;
  if (entry.detail !== undefined || (entry.name === 'rename' ? second : path) !== file) return false;
  if (entry.name === 'truncate') return Number(second) <= offset;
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
