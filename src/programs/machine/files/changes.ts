/**
 * The side effects of a change to a file: new timestamps in the inode, and events for its watchers (inotify(7)). The
 * disk applies changes outside any system call, so timestamps come from the last system call, and events wait for the
 * next `flush`.
 */
import { defined } from '../../../base/assert.ts';
import type { FileEvent } from './calls.ts';
import type { EntryEdit, Inode } from './inode.ts';

export interface InodeEvent {
  readonly type: 'modify' | 'attrib' | 'moved-from' | 'moved-to' | 'create' | 'delete' | 'delete-self' | 'move-self';
  readonly inode: Inode;
  /** The inode's name in the watched directory. */
  readonly name?: string;
}

/** Serves inotify, and is called at once. Node's `fs.watch` gets a `file-change` event at the next `flush`. */
export type InodeListener = (event: InodeEvent) => void;

export class ChangeNotifier {
  /** The wall clock at the last system call. */
  nowUs = 0;
  readonly #wallClockUs: () => number;
  readonly #events: FileEvent[] = [];
  readonly #notify: (event: FileEvent) => void;
  readonly #watches = new Map<number, { readonly node: Inode; readonly listener: InodeListener | undefined }>();
  #lastWatchId = 0;

  constructor(wallClockUs: () => number, notify: (event: FileEvent) => void) {
    this.#wallClockUs = wallClockUs;
    this.#notify = notify;
  }

  /** Runs a system call that may change files. */
  notifyAfter<Value>(call: () => Value): Value {
    this.nowUs = this.#wallClockUs();
    const result = call();
    this.flush();
    return result;
  }

  flush(): void {
    for (const event of this.#events.splice(0)) this.#notify(event);
  }

  watch(node: Inode, listener?: InodeListener): number {
    this.#watches.set(++this.#lastWatchId, { node, listener });
    return this.#lastWatchId;
  }

  unwatch(watch: number): void {
    this.#watches.delete(watch);
  }

  unwatchAll(): void {
    this.#watches.clear();
    this.#events.length = 0;
  }

  contentChanged(file: Inode): void {
    file.metadata.mtimeUs = this.nowUs;
    this.attributesChanged(file, 'modify');
  }

  attributesChanged(inode: Inode, type: 'modify' | 'attrib' = 'attrib'): void {
    inode.metadata.ctimeUs = this.nowUs;
    this.#emit(inode.parent, { type, inode, name: inode.name });
    this.#emit(inode, { type, inode });
  }

  /** The directory entry `name` referred to `previous`, and now refers to `node`. Undefined means no entry. */
  entryChanged({ directory, name, node }: EntryEdit, previous: Inode | undefined, isRename: boolean): void {
    directory.metadata.mtimeUs = this.nowUs;
    for (const each of [directory, node, previous]) if (each !== undefined) each.metadata.ctimeUs = this.nowUs;
    if (previous !== undefined) this.#unlinked(previous, isRename && node === undefined);
    const inode = defined(node ?? previous, 'the inode of a changed entry');
    if (node === undefined) this.#emit(directory, { type: isRename ? 'moved-from' : 'delete', inode, name });
    else this.#emit(directory, { type: isRename ? 'moved-to' : 'create', inode, name });
  }

  #unlinked(inode: Inode, isMoved: boolean): void {
    if (isMoved) this.#emit(inode, { type: 'move-self', inode });
    else if (inode.kind === 'file') this.#emit(inode, { type: 'attrib', inode });
    if (inode.metadata.nlink === 0) this.#emit(inode, { type: 'delete-self', inode });
  }

  #emit(watched: Inode, event: InodeEvent): void {
    // The two event types of Node's `fs.watch`.
    const change = event.type === 'modify' || event.type === 'attrib' ? 'change' : 'rename';
    for (const [watch, { node, listener }] of this.#watches) {
      if (node !== watched) continue;
      listener?.(event);
      this.#events.push({ type: 'file-change', watch, change, name: event.name });
    }
  }
}
