/**
 * Finds the disk operations with which a process destroys a copy of a message: a truncation, a deletion, a rename over
 * the file, or a write over the message. A compressed or encrypted copy is not recognized as a copy.
 */
import type { MessageId, NodeId } from '../../contract/index.ts';
import { entriesAbout, indexOfId } from '../../run/mentions.ts';
import type { EntryOf, Simulator, TraceEntry } from '../../simulator/index.ts';
import { outputAboutFile } from './output-lines.ts';
import { isMessageMissing, type Line, type Removal, type TracedFailure } from './types.ts';

/** This many of the latest removals are shown. */
const maxRemovals = 5;

/** Watches the disks during a traced run. Reading a whole disk is slow, so it is read only if a copy may be gone. */
export class Removals {
  /** By the number of the event. */
  readonly byEvent = new Map<number, Removal>();
  readonly #simulator: Simulator;
  readonly #messageId: MessageId | undefined;
  /** For each node that has written the message: the offset of a copy in each file that has one. */
  readonly #copies = new Map<NodeId, Map<string, number>>();

  constructor(simulator: Simulator, messageId: MessageId | undefined) {
    this.#simulator = simulator;
    this.#messageId = messageId;
  }

  record(entry: TraceEntry): void {
    const { what, name, node, event, detail } = entry;
    const messageId = this.#messageId;
    if (messageId === undefined) return;
    const copies = this.#copies.get(node);
    // A fault may have destroyed a copy, or brought one back.
    if (copies !== undefined && (what === 'boot' || what === 'disk-fault')) this.#readDisk(node, messageId);
    if (what !== 'disk' || detail !== undefined) return;
    const { diskArguments } = entry;
    const [file, offset, bytes] = diskArguments;
    if (typeof file !== 'string') return;
    if (typeof offset === 'number' && bytes instanceof Uint8Array) {
      const at = indexOfId(bytes, messageId);
      if (at >= 0) this.#copies.set(node, (copies ?? new Map()).set(file, offset + at));
      const copy = copies?.get(file);
      if (at >= 0 || copy === undefined || copy + messageId.length <= offset || copy >= offset + bytes.length) return;
    } else if (!['truncate', 'remove', 'rename'].includes(name)) return;
    // A rename may move a whole directory.
    const isAffected = (path: string) => diskArguments.some((each) => `${path}/`.startsWith(`${each}/`));
    if (name !== 'write' && ![...(copies?.keys() ?? [])].some(isAffected)) return;
    const files = this.#readDisk(node, messageId);
    const remaining = this.#copies.get(node)!;
    const target = name === 'rename' ? String(diskArguments[1]) : file;
    if (!copies!.has(target) || remaining.has(target)) return;
    const operation = describeOperation(entry, files.get(file)?.bytes.length ?? 0);
    this.byEvent.set(event, { file: target, operation, otherFile: [...remaining.keys()][0] });
  }

  #readDisk(node: NodeId, messageId: MessageId) {
    const files = this.#simulator.node(node).disk.cached();
    const offsets = [...files].map(([file, { bytes }]) => [file, indexOfId(bytes, messageId)] as const);
    this.#copies.set(node, new Map(offsets.filter(([, at]) => at >= 0)));
    return files;
  }
}

function describeOperation({ name, diskArguments: [file, newName] }: EntryOf<'disk'>, sizeBytes: number): string {
  if (name === 'truncate') return `truncates ${file} to ${sizeBytes === 1 ? '1 byte' : `${sizeBytes} bytes`}`;
  if (name === 'rename') return `renames ${file} to ${newName}`;
  return name === 'remove' ? `deletes ${file}` : `overwrites a part of ${file}`;
}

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
