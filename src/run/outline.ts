/**
 * The part of a trace before its window. It has all entries near the send of the finding's messages, and the entries
 * that name those. Of the rest, it keeps the latest operations, observations, faults, boots and connections, but no
 * traffic, timers or disk operations.
 */
import { defined } from '../base/assert.ts';
import { Queue } from '../base/queue.ts';
import type { NodeId } from '../contract/index.ts';
import { type EntryOf, isFault, isPacketEntry, type TraceEntry } from '../simulator/index.ts';
import { Openings } from './openings.ts';

/** `near`: close to the send of a message of the finding. `named`: has such a message. `aside`: at a bystander. */
export type Relevance = 'near' | 'named' | 'other' | 'aside';

/** Each kind of entry has its own limits, so that many deliveries cannot evict a crash. */
const maxOfKind = { entries: 50_000, payloadBytes: 2 ** 26 };

/** Retries, or a file that is rewritten with each message, can name a message without end. */
const maxNamed = { entries: 20_000, entriesPerNode: 10, payloadBytes: 2 ** 26 };

interface Numbered {
  readonly nth: number;
  readonly entry: TraceEntry;
}

interface EntriesOfKind {
  readonly queue: Queue<Numbered>;
  payloadBytes: number;
}

export class Outline {
  /** The entries that are never evicted. */
  readonly #kept: Numbered[] = [];
  readonly #kinds = new Map<string, EntriesOfKind>();
  readonly #unread = new UnreadWrites();
  readonly #openings = new Openings();
  /** The connections whose latest write is not kept. */
  readonly #withGap = new Set<string>();
  /** The events whose packets are kept. Without its arrival, such a packet would look as if it was never read. */
  readonly #sendingEvents = new Set<number>();
  /** By node: its last kept write, and the files that it has synced since. Without its sync, a write looks unsynced. */
  readonly #lastWrites = new Map<NodeId, { readonly event: number; readonly syncedFiles: Set<unknown> }>();
  readonly #maxNamedEntries: number;
  readonly #named = { entries: 0, payloadBytes: 0 };
  #count = 0;

  constructor(nodeCount: number) {
    this.#maxNamedEntries = maxNamed.entries + maxNamed.entriesPerNode * nodeCount;
  }

  /** Whether it still keeps each entry that names a message of the finding. */
  get isFollowing(): boolean {
    return this.#named.entries < this.#maxNamedEntries && this.#named.payloadBytes < maxNamed.payloadBytes;
  }

  /** Whether it has evicted a request to send a message. */
  get lacksSends(): boolean {
    return this.#kinds.get('broadcast')?.queue.length === maxOfKind.entries;
  }

  get entries(): readonly TraceEntry[] {
    const all = [this.#kept, ...Array.from(this.#kinds.values(), ({ queue }) => queue.toArray())].flat();
    return all.sort((one, other) => one.nth - other.nth).map(({ entry }) => entry);
  }

  add(given: TraceEntry, relevance: Relevance): void {
    const entry = isRead(given) ? this.#unread.read(given) : given;
    const isFollowed = relevance === 'named' && this.isFollowing;
    if (isFollowed) {
      this.#named.entries++;
      this.#named.payloadBytes += payloadBytesOf(entry);
    }
    const isSelected = relevance === 'near' || isFollowed;
    const isKept = isSelected || this.#isSequel(entry);
    if (isWrite(entry)) this.#unread.write(entry, isKept);
    if (entry.what === 'send' && isSelected) this.#sendingEvents.add(entry.cause);
    if (entry.what === 'disk' && entry.name === 'write' && isSelected)
      this.#lastWrites.set(entry.node, { event: entry.event, syncedFiles: new Set() });
    if (isKept) this.#kept.push({ nth: this.#count++, entry: this.#withOpening(entry) });
    else if (relevance !== 'aside' || entry.what !== 'observe') this.#addToKind(entry);
    if (isWrite(entry)) this.#openings.add(entry.detail.connection, entry.node, entry.detail.bytes);
    if (isWrite(entry) && !isKept) this.#withGap.add(entry.detail.connection);
  }

  /** Returns the outline, followed by the entries of the window. Call it once, because it consumes the unread writes. */
  followedBy(window: readonly TraceEntry[]): readonly TraceEntry[] {
    return [
      ...this.entries,
      ...window.map((entry) => (isRead(entry) ? this.#unread.read(entry) : this.#withOpening(entry))),
    ];
  }

  #withOpening(entry: TraceEntry): TraceEntry {
    if (!isWrite(entry) || !this.#withGap.delete(entry.detail.connection)) return entry;
    return { ...entry, opening: this.#openings.of(entry.detail.connection, entry.node) };
  }

  /** Whether the entry tells what has become of a kept packet, write or file. */
  #isSequel(entry: TraceEntry): boolean {
    if (isRead(entry)) return entry.detail.untracedLength !== entry.detail.length && entry.detail.length > 0;
    if (isPacketEntry(entry)) return entry.what !== 'send' && this.#sendingEvents.has(entry.cause);
    return entry.what === 'disk' ? this.#isFirstSync(entry) : entry.what === 'state';
  }

  #isFirstSync({ node, name, cause, diskArguments: [file, newName] }: EntryOf<'disk'>): boolean {
    const write = this.#lastWrites.get(node);
    if (name === 'rename') write?.syncedFiles.delete(newName);
    if (name !== 'sync' || write === undefined || write.syncedFiles.has(file)) return false;
    // A sync does not cover a write that completes after it was issued.
    if (cause >= write.event) write.syncedFiles.add(file);
    return true;
  }

  #addToKind(entry: TraceEntry): void {
    const kind = kindOf(entry);
    if (kind === undefined) return;
    const kept = this.#kinds.getOrInsertComputed(kind, (): EntriesOfKind => ({ queue: new Queue(), payloadBytes: 0 }));
    kept.queue.push({ nth: this.#count++, entry });
    kept.payloadBytes += payloadBytesOf(entry);
    while (kept.queue.length > maxOfKind.entries || kept.payloadBytes > maxOfKind.payloadBytes)
      kept.payloadBytes -= payloadBytesOf(defined(kept.queue.shift(), 'the oldest entry').entry);
  }
}

/** Undefined for an entry that the outline leaves out. */
function kindOf(entry: TraceEntry): string | undefined {
  const { what, name, detail } = entry;
  if (what === 'timer' || what === 'departure') return undefined;
  if (isPacketEntry(entry)) return what === 'lost' && isFault(entry) ? what : undefined;
  if (what === 'disk') return isFault(entry) || ['rename', 'remove', 'truncate'].includes(name) ? what : undefined;
  if (what === 'socket') return name === 'write' || name === 'read' ? undefined : `${what} ${name}`;
  if (what === 'operation') return detail.kind;
  return what === 'observe' ? `${what} ${name}` : what;
}

type SocketRead = Extract<EntryOf<'socket'>, { readonly name: 'read' }>;
type SocketWrite = Extract<EntryOf<'socket'>, { readonly name: 'write' }>;

function isRead(entry: TraceEntry): entry is SocketRead {
  return entry.what === 'socket' && entry.name === 'read';
}

function isWrite(entry: TraceEntry): entry is SocketWrite {
  return entry.what === 'socket' && entry.name === 'write';
}

/** Marks the bytes of each read whose write the trace lacks, so that the other bytes still match their writes. */
class UnreadWrites {
  /** By connection and writing node. */
  readonly #streams = new Map<string, Queue<{ length: number; readonly isKept: boolean }>>();

  write({ node, detail }: SocketWrite, isKept: boolean): void {
    const writes = this.#streams.getOrInsertComputed(`${detail.connection} ${node}`, () => new Queue());
    writes.push({ length: detail.bytes.length, isKept });
  }

  read(entry: SocketRead): SocketRead {
    const stream = `${entry.detail.connection} ${entry.other}`;
    const writes = this.#streams.get(stream);
    let untracedLength = 0;
    for (let left = entry.detail.length; left > 0 && writes?.first !== undefined;) {
      const length = Math.min(left, writes.first.length);
      if (!writes.first.isKept) untracedLength += length;
      left -= length;
      writes.first.length -= length;
      if (writes.first.length === 0) writes.shift();
    }
    if (writes?.length === 0) this.#streams.delete(stream);
    return untracedLength === 0 ? entry : { ...entry, detail: { untracedLength, ...entry.detail } };
  }
}

/** An estimate of the memory that the entry keeps alive. */
export function payloadBytesOf(entry: TraceEntry): number {
  switch (entry.what) {
    case 'socket':
      // The bytes are a view of a send buffer, which grows by doubling.
      return entry.name === 'write' ? 2 * entry.detail.bytes.length : 0;
    case 'send':
      return 'bytes' in entry.detail ? byteLengthOf(entry.detail.bytes) : 0;
    case 'disk':
      return byteLengthOf(entry.diskArguments.at(-1));
    case 'output':
      return entry.detail.length;
    case 'observe':
      return entry.name === 'delivered' ? entry.detail[2].bytes.length : 0;
    default:
      return 0;
  }
}

function byteLengthOf(value: unknown): number {
  return value instanceof Uint8Array ? value.length : 0;
}
