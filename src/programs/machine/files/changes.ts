/**
 * The side effects of a change: new timestamps in the inode, and events for its watchers (inotify(7)). The disk applies
 * changes outside any system call, so timestamps come from the last system call, and events wait for the next `flush`.
 */
import type { FileEvent } from './calls.ts';
import type { EntryEdit, Inode } from './inode.ts';

export interface InodeEvent {
  readonly type: 'modify' | 'attrib' | 'moved-from' | 'moved-to' | 'create' | 'delete' | 'delete-self' | 'move-self';
  readonly subject: Inode;
  /** The subject's name in the watched directory. */
  readonly name?: string;
}

/** Called at once, before the guest gets `file-change`. */
export type InodeListener = (event: InodeEvent) => void;

export class Changes {
  nowUs = 0;
  readonly #wallClockUs: () => number;
  readonly #events: FileEvent[] = [];
  readonly #notify: (event: FileEvent) => void;
  readonly #watches = new Map<number, { readonly node: Inode; readonly listener: InodeListener | undefined }>();
  #count = 0;

  constructor(wallClockUs: () => number, notify: (event: FileEvent) => void) {
    this.#wallClockUs = wallClockUs;
    this.#notify = notify;
  }

  /** Runs a system call that may change files. */
  during<Value>(call: () => Value): Value {
    this.nowUs = this.#wallClockUs();
    const result = call();
    this.flush();
    return result;
  }

  flush(): void {
    for (const event of this.#events.splice(0)) this.#notify(event);
  }

  watch(node: Inode, listener?: InodeListener): number {
    this.#watches.set(++this.#count, { node, listener });
    return this.#count;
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

  attributesChanged(subject: Inode, type: 'modify' | 'attrib' = 'attrib'): void {
    subject.metadata.ctimeUs = this.nowUs;
    this.#emit(subject.parent, { type, subject, name: subject.name });
    this.#emit(subject, { type, subject });
  }

  /** `previous` is the inode that the entry referred to before the edit. */
  entryChanged({ directory, name, node }: EntryEdit, previous: Inode | undefined, isRename: boolean): void {
    directory.metadata.mtimeUs = this.nowUs;
    for (const each of [directory, node, previous]) if (each !== undefined) each.metadata.ctimeUs = this.nowUs;
    if (previous !== undefined) this.#unlinked(previous, isRename && node === undefined);
    if (node === undefined)
      this.#emit(directory, { type: isRename ? 'moved-from' : 'delete', subject: previous!, name });
    else this.#emit(directory, { type: isRename ? 'moved-to' : 'create', subject: node, name });
  }

  #unlinked(subject: Inode, isMoved: boolean): void {
    if (isMoved) this.#emit(subject, { type: 'move-self', subject });
    else if (subject.kind === 'file') this.#emit(subject, { type: 'attrib', subject });
    if (subject.metadata.nlink === 0) this.#emit(subject, { type: 'delete-self', subject });
  }

  #emit(watched: Inode, event: InodeEvent): void {
    const change = event.type === 'modify' || event.type === 'attrib' ? 'change' : 'rename';
    for (const [watch, { node, listener }] of this.#watches) {
      if (node !== watched) continue;
      listener?.(event);
      this.#events.push({ type: 'file-change', watch, change, name: event.name });
    }
  }
}
