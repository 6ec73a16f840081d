/** inotify(7). Left out: events for reads, opens and closes, and the limit of the queue. */

import type { InodeEvent } from '../../machine/files/changes.ts';
import { Inode } from '../../machine/files/inode.ts';
import { O_NONBLOCK, OpenDescription, POLLIN } from '../descriptors/description.ts';
import { descriptorsOf } from '../descriptors/table.ts';
import type { Call, CallTable, Result } from '../kernel/call.ts';
import { fail } from '../kernel/errno.ts';
import type { Kernel } from '../kernel/kernel.ts';
import { alignUp, i32, struct, u32 } from '../kernel/struct.ts';
import { asDirectory, lookUp, pathArgument } from './paths.ts';

const eventBits: Readonly<Record<InodeEvent['type'], number>> = {
  modify: 0x2,
  attrib: 0x4,
  'moved-from': 0x40,
  'moved-to': 0x80,
  create: 0x100,
  delete: 0x200,
  'delete-self': 0x400,
  'move-self': 0x800,
};
const IN_IGNORED = 0x8000;
const IN_ONLYDIR = 0x1000000;
const IN_DONT_FOLLOW = 0x2000000;
const IN_MASK_ADD = 0x20000000;
const IN_ISDIR = 0x40000000;
const IN_ONESHOT = 0x80000000;

const eventHeader = struct({ watch: i32, mask: u32, cookie: u32, nameBytes: u32 });

export const inotifyCalls: CallTable = {
  inotify_init: (call) => init(call, 0),
  inotify_init1: (call) => init(call, call.int(0)),
  inotify_add_watch: addWatch,
  inotify_rm_watch: (call) => instanceOf(call).remove(call.int(1)),
};

interface Watch {
  readonly node: Inode;
  /** The id of this watch in the simulated machine's file system. The program sees another id. */
  readonly machineWatchId: number;
  mask: number;
}

class Inotify extends OpenDescription {
  /** As `anon_inode` in Linux. */
  readonly kind = 'anonymous';
  readonly #kernel: Kernel;
  readonly #watches = new Map<number, Watch>();
  readonly #events: Buffer[] = [];
  #lastWatchId = 0;

  constructor(kernel: Kernel, flags: number) {
    super(flags);
    this.#kernel = kernel;
  }

  add(node: Inode, mask: number): number {
    for (const [id, watch] of this.#watches) {
      if (watch.node !== node) continue;
      watch.mask = mask & IN_MASK_ADD ? watch.mask | mask : mask;
      return id;
    }
    const id = ++this.#lastWatchId;
    const machineWatchId = this.#kernel.machine.inodes.watch(node, (event) => this.#onEvent(id, event));
    this.#watches.set(id, { node, mask, machineWatchId });
    return id;
  }

  /** inotify_rm_watch(2) */
  remove(id: number): Result {
    this.#kernel.machine.files.unwatch(this.#watches.get(id)?.machineWatchId ?? fail('EINVAL'));
    this.#watches.delete(id);
    this.#queue(id, IN_IGNORED, 0, undefined);
    return 0;
  }

  override poll(): number {
    return this.#events.length > 0 ? POLLIN : 0;
  }

  override unreadBytes(): number {
    return this.#events.reduce((sum, event) => sum + event.length, 0);
  }

  override read(_call: Call, length: number): Uint8Array | undefined {
    if (this.#events.length === 0) return undefined;
    const taken: Buffer[] = [];
    let left = length;
    for (const event of this.#events) {
      if (event.length > left) break;
      taken.push(event);
      left -= event.length;
    }
    this.#events.splice(0, taken.length);
    return taken.length === 0 ? fail('EINVAL') : Buffer.concat(taken);
  }

  protected override onClose(): void {
    for (const id of this.#watches.keys()) this.remove(id);
  }

  #onEvent(id: number, { type, name, inode }: InodeEvent): void {
    const watch = this.#watches.get(id);
    if (watch === undefined) return;
    const bit = watch.mask & eventBits[type];
    const isDirectory = inode.kind === 'directory' && !type.endsWith('self');
    const cookie = type.startsWith('moved') ? inode.metadata.ino : 0;
    if (bit) this.#queue(id, isDirectory ? bit | IN_ISDIR : bit, cookie, name);
    if (type === 'delete-self' || (bit && watch.mask & IN_ONESHOT)) this.remove(id);
  }

  /** Linux drops an event that equals the one before it. */
  #queue(watch: number, mask: number, cookie: number, name: string | undefined): void {
    const nameBytes = name === undefined ? 0 : alignUp(Buffer.byteLength(name) + 1, eventHeader.size);
    const event = Buffer.alloc(eventHeader.size + nameBytes);
    eventHeader.encodeInto(event, 0, { watch, mask, cookie, nameBytes });
    if (name !== undefined) event.write(name, eventHeader.size);
    if (this.#events.at(-1)?.equals(event)) return;
    this.#events.push(event);
    this.notify(POLLIN);
  }
}

function instanceOf(call: Call): Inotify {
  const description = descriptorsOf(call.process).get(call.int(0));
  return description instanceof Inotify ? description : fail('EINVAL');
}

/** inotify_init(2) */
function init(call: Call, flags: number): Result {
  return descriptorsOf(call.process).add(new Inotify(call.kernel, flags & O_NONBLOCK), flags);
}

/** inotify_add_watch(2) */
function addWatch(call: Call): Result {
  const mask = call.int(2);
  const target = lookUp(call.process, pathArgument(call, 1), !(mask & IN_DONT_FOLLOW));
  // Fails with ENOTDIR for any other file.
  if (mask & IN_ONLYDIR) asDirectory(target);
  return target instanceof Inode ? instanceOf(call).add(target, mask) : fail('EACCES');
}
