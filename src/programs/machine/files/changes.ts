/**
 * The side effects of a change to a file: new timestamps in the inode, and events for its watchers (inotify(7)). The
 * disk applies changes outside any system call, so timestamps come from the last system call, and events wait for the
 * next `flush`. As between containers on one host, the watchers of a shared volume get the changes of all machines.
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

/** `origin` belongs to the machine that has made the change. */
type Watcher = (event: InodeEvent, origin: ChangeNotifier) => void;

/** By original inode, the watchers of all machines. */
const watchers = new WeakMap<Inode, Set<Watcher>>();

/** All inodes that the methods for changes take are originals. */
export class ChangeNotifier {
  /** The wall clock at the last system call. */
  nowUs = 0;
  readonly #wallClockUs: () => number;
  readonly #events: FileEvent[] = [];
  readonly #notify: (event: FileEvent) => void;
  readonly #flushSoon: (path: string) => void;
  readonly #watches = new Map<number, { readonly node: Inode; readonly watcher: Watcher }>();
  #lastWatchId = 0;

  /** `flushSoon` must call `flush` in an event of this machine. */
  constructor(wallClockUs: () => number, notify: (event: FileEvent) => void, flushSoon: (path: string) => void) {
    this.#flushSoon = flushSoon;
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
    const watch = ++this.#lastWatchId;
    const watcher: Watcher = (event, origin) => {
      listener?.(event);
      // The two event types of Node's `fs.watch`.
      const change = event.type === 'modify' || event.type === 'attrib' ? 'change' : 'rename';
      this.#events.push({ type: 'file-change', watch, change, name: event.name });
      if (origin !== this) this.#flushSoon(node.path);
    };
    this.#watches.set(watch, { node, watcher });
    watchers.getOrInsertComputed(node.original, () => new Set()).add(watcher);
    return watch;
  }

  /** Gives the process an event of no watch, so that its runnable threads run. */
  wake(node: Inode): void {
    this.#events.push({ type: 'file-change', watch: 0, change: 'change', name: undefined });
    this.#flushSoon(node.path);
  }

  unwatch(watch: number): void {
    const known = this.#watches.get(watch);
    if (known !== undefined) watchers.get(known.node.original)?.delete(known.watcher);
    this.#watches.delete(watch);
  }

  unwatchAll(): void {
    for (const watch of this.#watches.keys()) this.unwatch(watch);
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
    for (const watcher of watchers.get(watched) ?? []) watcher(event, this);
  }
}
