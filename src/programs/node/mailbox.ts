/**
 * Carries plain data from one thread to another in shared memory, while the threads take turns. A message port does the
 * same with a system call and several allocations for each message.
 */
import { Buffer } from 'node:buffer';

const tags = { undefined: 0, false: 1, true: 2, number: 3, text: 4, word: 5, newWord: 6, bytes: 7, list: 8, record: 9 };

/** Keys and other short strings recur. Each is sent once, and later only its index. */
const maxWordLength = 24;
const maxWords = 4_096;

/** Also ends a cycle. */
const maxDepth = 8;

/** Each value begins with a tag, and a number: itself, its length, or the index of a word. */
const headerBytes = 9;

export class MailboxWriter {
  readonly #bytes: Buffer;
  readonly #view: DataView;
  readonly #words = new Map<string, number>();
  #end = 0;

  constructor(memory: SharedArrayBuffer) {
    this.#bytes = Buffer.from(memory);
    this.#view = new DataView(memory);
  }

  /** Returns false, and adds nothing, if the message does not fit or is no plain data. */
  add(message: unknown): boolean {
    const start = this.#end;
    if (this.#write(message, 0)) return true;
    this.#end = start;
    // The reader never sees the new words of this message.
    this.#words.clear();
    return false;
  }

  /** Returns the size of the messages, for the reader. The next message overwrites them. */
  finish(): number {
    const size = this.#end;
    this.#end = 0;
    return size;
  }

  #write(value: unknown, depth: number): boolean {
    if (typeof value === 'number') return this.#writeHeader(tags.number, value);
    if (typeof value === 'string') return this.#writeString(value);
    if (value === undefined) return this.#writeHeader(tags.undefined, 0);
    if (typeof value === 'boolean') return this.#writeHeader(value ? tags.true : tags.false, 0);
    if (typeof value !== 'object' || value === null || depth === maxDepth) return false;
    if (Array.isArray(value)) return this.#writeList(value, depth + 1);
    if (value instanceof Uint8Array) return this.#writeBytes(value);
    return value.constructor === Object && this.#writeRecord(value as Record<string, unknown>, depth + 1);
  }

  /** False if the header and `payloadBytes` do not fit. */
  #writeHeader(tag: number, number: number, payloadBytes = 0): boolean {
    const offset = this.#end;
    if (offset + headerBytes + payloadBytes > this.#bytes.length) return false;
    this.#bytes[offset] = tag;
    this.#view.setFloat64(offset + 1, number, true);
    this.#end = offset + headerBytes;
    return true;
  }

  #writeString(text: string): boolean {
    if (text.length > maxWordLength) return this.#writeText(text);
    const known = this.#words.get(text);
    if (known !== undefined) return this.#writeHeader(tags.word, known);
    if (this.#words.size === maxWords) this.#words.clear();
    const index = this.#words.size;
    this.#words.set(text, index);
    return this.#writeHeader(tags.newWord, index) && this.#writeText(text);
  }

  /** UTF-8 would lose a lone surrogate. */
  #writeText(text: string): boolean {
    const size = 2 * text.length;
    if (!this.#writeHeader(tags.text, size, size)) return false;
    this.#end += this.#bytes.write(text, this.#end, 'utf16le');
    return true;
  }

  #writeBytes(bytes: Uint8Array): boolean {
    if (!this.#writeHeader(tags.bytes, bytes.length, bytes.length)) return false;
    this.#bytes.set(bytes, this.#end);
    this.#end += bytes.length;
    return true;
  }

  #writeList(items: readonly unknown[], depth: number): boolean {
    if (!this.#writeHeader(tags.list, items.length)) return false;
    for (let index = 0; index < items.length; index++) if (!this.#write(items[index], depth)) return false;
    return true;
  }

  #writeRecord(record: Readonly<Record<string, unknown>>, depth: number): boolean {
    const keys = Object.keys(record);
    if (!this.#writeHeader(tags.record, keys.length)) return false;
    for (let index = 0; index < keys.length; index++) {
      const key = keys[index] as string;
      if (key === '__proto__' || !this.#writeString(key) || !this.#write(record[key], depth)) return false;
    }
    return true;
  }
}

export class MailboxReader {
  readonly #memory: SharedArrayBuffer;
  readonly #bytes: Buffer;
  readonly #view: DataView;
  readonly #words: string[] = [];
  #offset = 0;
  #end = 0;

  constructor(memory: SharedArrayBuffer) {
    this.#memory = memory;
    this.#bytes = Buffer.from(memory);
    this.#view = new DataView(memory);
  }

  get isEmpty(): boolean {
    return this.#offset === this.#end;
  }

  /** `size` is the result of the writer's `finish`. */
  begin(size: number): void {
    this.#offset = 0;
    this.#end = size;
  }

  /** The next message. It shares no memory with the mailbox. */
  read(): unknown {
    const tag = this.#bytes[this.#offset];
    const number = this.#view.getFloat64(this.#offset + 1, true);
    this.#offset += headerBytes;
    switch (tag) {
      case tags.word:
        return this.#words[number];
      case tags.number:
        return number;
      case tags.record:
        return this.#readRecord(number);
      case tags.list:
        return this.#readList(number);
      case tags.bytes:
        return new Uint8Array(new Uint8Array(this.#memory, this.#skip(number), number));
      case tags.text:
        return this.#bytes.toString('utf16le', this.#skip(number), this.#offset);
      case tags.newWord:
        this.#words[number] = this.read() as string;
        return this.#words[number];
      default:
        return tag === tags.undefined ? undefined : tag === tags.true;
    }
  }

  /** Returns the offset of the skipped bytes. */
  #skip(size: number): number {
    this.#offset += size;
    return this.#offset - size;
  }

  #readList(length: number): unknown[] {
    const items: unknown[] = [];
    while (items.length < length) items.push(this.read());
    return items;
  }

  #readRecord(size: number): object {
    const record: Record<string, unknown> = {};
    for (let left = size; left > 0; left--) record[this.read() as string] = this.read();
    return record;
  }
}
