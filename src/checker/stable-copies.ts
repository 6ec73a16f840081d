/**
 * Finds the first durable copy of each message in the values of `withStableStorage` and the entries of `openLog`. A copy
 * is a `Uint8Array` or a string that equals the whole message, so an id in a table of duplicates is none. Other files are
 * not read.
 */
import { defined } from '../base/assert.ts';
import { endOfValidFrame, frameOverheadBytes, readFrame } from '../contract/bytes/frame.ts';
import { decodePlainValue, forEachByteString } from '../contract/bytes/plain-value.ts';
import { latinText } from '../contract/bytes/text.ts';
import { logExtension } from '../contract/durable-log.ts';
import type { Message, MessageId, NodeId, RoomId } from '../contract/index.ts';
import { fileName, newFileName } from '../contract/stable-storage.ts';
import { LogImage } from './log-image.ts';

const space = 0x20;
const encoder = new TextEncoder();

/** Less text, such as a role or a name, cannot be an encoding of a longer body. */
const minEncodedBytes = 16;

/** A key of another form is data, and may hold a message. */
const propertyName = /^[a-z_$][\w$]*$/i;

interface SentMessage extends Message {
  /** The number of durable changes before the message was sent. Only a later change can have the message. */
  readonly changeCount: number;
}

/** The durable file of one stable storage. */
interface StableFile {
  readonly node: NodeId;
  readonly bytes: Uint8Array;
  /** The number of durable changes, up to and including the one that wrote these bytes. */
  readonly changeCount: number;
  /** Computed on demand, which never happens for a protocol that stores each message unchanged and in time. */
  unknownBytes?: number;
}

export class StableCopies {
  readonly #rooms: ReadonlySet<RoomId>;
  readonly #sent = new Map<MessageId, SentMessage>();
  /** The messages that no durable value has had so far. */
  readonly #missing = new Map<MessageId, SentMessage>();
  /** By node and file name. A peer has one stable storage for each room. */
  readonly #files = new Map<string, StableFile>();
  /** By node and file name. */
  readonly #logs = new Map<string, { readonly node: NodeId; readonly image: LogImage }>();
  #changeCount = 0;
  #lastUnreadableChange = 0;
  #minMessageBytes = Number.POSITIVE_INFINITY;
  #maxIdBytes = 0;

  constructor(rooms: readonly RoomId[]) {
    this.#rooms = new Set(rooms);
  }

  add({ id, bytes }: Message): void {
    const message = { id, bytes, changeCount: this.#changeCount };
    this.#sent.set(id, message);
    this.#missing.set(id, message);
    this.#minMessageBytes = Math.min(this.#minMessageBytes, bytes.length);
    this.#maxIdBytes = Math.max(this.#maxIdBytes, id.length);
  }

  isKnown(id: MessageId): boolean {
    return this.#sent.has(id);
  }

  /** Stays true if the copy is removed, because a protocol may compact a message that it no longer needs. */
  hasAppeared(id: MessageId): boolean {
    return !this.#missing.has(id);
  }

  /** Returns the messages that appear for the first time. */
  fileChanged(node: NodeId, file: string, from: number, to: number, bytes: Uint8Array): readonly MessageId[] {
    if (file.endsWith(`.${logExtension}`)) {
      const { image } = this.#logs.getOrInsertComputed(`${node} ${file}`, () => ({ node, image: new LogImage() }));
      const added = image.change(from, to, bytes, ++this.#changeCount);
      if (!image.isReadable) this.addUnreadableChange();
      return added.flatMap((entries) => this.#takeMissingFrom(entries));
    }
    if (isNamed(file, newFileName)) return [];
    // A store replaces the whole file by a rename.
    if (!isNamed(file, fileName) || from !== 0) {
      this.#files.delete(`${node} ${file}`);
      this.addUnreadableChange();
      return [];
    }
    this.#files.set(`${node} ${file}`, { node, bytes, changeCount: ++this.#changeCount });
    return this.#takeMissingFrom(storedValueOf(bytes));
  }

  /** For each message in the values and logs that are durable now, one of these nodes that has it. */
  holdersAmong(isCandidate: (node: NodeId) => boolean): ReadonlyMap<MessageId, NodeId> {
    const holders = new Map<MessageId, NodeId>();
    const add = (node: NodeId, value: Uint8Array) => {
      for (const id of this.#findIn(value, this.#sent)) holders.set(id, node);
    };
    for (const { node, bytes } of this.#files.values()) if (isCandidate(node)) add(node, storedValueOf(bytes));
    for (const { node, image } of this.#logs.values())
      if (isCandidate(node)) for (const entries of image.contents()) add(node, entries);
    return holders;
  }

  addUnreadableChange(): void {
    this.#lastUnreadableChange = ++this.#changeCount;
  }

  /**
   * Whether data that has become durable since the send may have the message in another encoding. A later copy then
   * proves nothing:
   *
   * 1. A server appends m1 to a compressed log, and waits for the sync.
   * 2. The server acknowledges m1.
   * 3. A checkpoint stores m1 unchanged. That is the first copy that tutti can read.
   */
  mayBeHidden(id: MessageId): boolean {
    const { bytes, changeCount } = defined(this.#sent.get(id), 'a sent message');
    if (this.#lastUnreadableChange > changeCount) return true;
    const bodyBytes = Math.max(1, bytes.length - id.length - 1);
    const minBytes = Math.min(bodyBytes, minEncodedBytes);
    for (const file of this.#files.values()) {
      if (file.changeCount <= changeCount) continue;
      file.unknownBytes ??= this.#unknownBytesInFile(file.bytes);
      if (file.unknownBytes >= minBytes) return true;
    }
    const measure = (entries: Uint8Array) => this.#unknownBytesIn(decodePlainValue(entries));
    return this.#logs.values().some(({ image }) => image.hasUnknownBytes(changeCount, minBytes, measure));
  }

  #takeMissingFrom(value: Uint8Array): readonly MessageId[] {
    return this.#missing.size === 0 ? [] : this.#findIn(value, this.#missing).filter((id) => this.#missing.delete(id));
  }

  /** Each store writes all messages again, so this neither decodes the value nor verifies its checksum. */
  #findIn(value: Uint8Array, messages: ReadonlyMap<MessageId, Message>): readonly MessageId[] {
    const found: MessageId[] = [];
    forEachByteString(value, this.#minMessageBytes, (from, to) => {
      const message = this.#messageAt(messages, value, from, to);
      if (message !== undefined) found.push(message.id);
    });
    return found;
  }

  #messageAt(messages: ReadonlyMap<MessageId, Message>, bytes: Uint8Array, from: number, to: number) {
    const limit = Math.min(to, from + this.#maxIdBytes);
    let endOfId = from;
    while (endOfId < limit && bytes[endOfId] !== space) endOfId++;
    const message = messages.get(latinText(bytes, from, endOfId));
    if (message?.bytes.length !== to - from) return undefined;
    for (let offset = from; offset < to; offset++) if (bytes[offset] !== message.bytes[offset - from]) return undefined;
    return message;
  }

  #unknownBytesInFile(file: Uint8Array): number {
    const frame = readFrame(file, 0);
    if (frame === undefined) return Number.POSITIVE_INFINITY;
    try {
      return this.#unknownBytesIn(decodePlainValue(frame.payload));
    } catch {
      // The protocol has written a file of this name in a format of its own.
      return Number.POSITIVE_INFINITY;
    }
  }

  /**
   * The total size of the parts of the value that are no message, id, room or property name, because a message may be
   * split. Binary data may be compressed at any ratio, so its size counts as infinite.
   */
  #unknownBytesIn(value: unknown): number {
    const isMessage = (bytes: Uint8Array) => this.#messageAt(this.#sent, bytes, 0, bytes.length) !== undefined;
    if (value instanceof Uint8Array) return value.length === 0 || isMessage(value) ? 0 : Number.POSITIVE_INFINITY;
    if (typeof value === 'string') {
      if (this.#sent.has(value) || this.#rooms.has(value)) return 0;
      const bytes = encoder.encode(value);
      return isMessage(bytes) ? 0 : bytes.length;
    }
    if (typeof value !== 'object' || value === null) return 0;
    const items = itemsOf(value);
    // `Array.from(bytes)` is an encoding too.
    if (Array.isArray(value) && items.every((item) => typeof item === 'number')) return items.length;
    return items.reduce((sum: number, item) => sum + this.#unknownBytesIn(item), 0);
  }
}

/** An earlier attempt to store may have left bytes after the frame, which a restart ignores. */
function storedValueOf(file: Uint8Array): Uint8Array {
  return file.subarray(frameOverheadBytes, endOfValidFrame(file, 0));
}

function itemsOf(value: object): readonly unknown[] {
  if (Array.isArray(value) || value instanceof Map || value instanceof Set) return [...value];
  return [...Object.keys(value).filter((key) => !propertyName.test(key)), ...Object.values(value)];
}

/** If a peer is in several rooms, its files have the room as a prefix. */
function isNamed(file: string, name: string): boolean {
  return file === name || file.endsWith(`.${name}`);
}
