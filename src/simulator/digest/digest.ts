import { defined } from '../../base/assert.ts';
import type { Message, RoomId } from '../../contract/index.ts';
import { mix32 } from '../random/index.ts';
import { hashAppend, hashMessage, hashString, sealedHashOf } from './value-hash.ts';

/** The digest after an event, as its 32-bit halves `a` and `b`; events count from 1. */
export interface Checkpoint {
  readonly event: number;
  readonly a: number;
  readonly b: number;
}

/** Checkpoints of one run, `every` events apart, in order. */
export interface Checkpoints {
  readonly every: number;
  readonly items: readonly Checkpoint[];
}

/** Two runs are equal up to event `after`, inclusive (0: unknown), and have diverged by event `by`. */
export interface DivergenceWindow {
  readonly after: number;
  readonly by: number;
}

/** Keeps one checkpoint every `every` events, from `after` (exclusive) to `until` (inclusive). */
export interface CheckpointOptions {
  readonly every?: number;
  readonly after?: number;
  readonly until?: number;
}

const MAX_CHECKPOINTS = 4096;

const CACHED_ENTRIES = 128;

/**
 * The digest covers the time, kind, nodes, content and details of each event. A random packet loss and a loss that a
 * replay forces hash the same. Checkpoints show where two runs diverge without storing either run. Not cryptographic.
 */
export class RunDigest {
  events = 0;
  #a = 0x74757474;
  #b = 0x69a1b2c3;
  #every: number;
  #nextCheckpoint: number;
  readonly #after: number;
  readonly #until: number;
  /** `a` and `b` of each checkpoint, flattened. As objects they took 1% of an exploration's time. */
  readonly #words: number[] = [];
  /** A direct-mapped cache, by position. */
  readonly #entries = new Array<(Message & { room: RoomId; hash: number }) | undefined>(CACHED_ENTRIES);

  /**
   * The default is a checkpoint every 4,096 events. Past 4,096 checkpoints every second one is dropped, and
   * `every` doubles. For a closer look, run again with the window of a {@link DivergenceWindow} and a
   * smaller `every`.
   */
  constructor(window: CheckpointOptions = {}) {
    this.#every = window.every ?? 4096;
    this.#after = window.after ?? 0;
    this.#until = window.until ?? Number.POSITIVE_INFINITY;
    this.#nextCheckpoint = this.#after + this.#every;
    if (
      !Number.isSafeInteger(this.#every) ||
      this.#every < 1 ||
      !Number.isSafeInteger(this.#after) ||
      this.#after < 0
    ) {
      throw new Error(
        `checkpoints must be at least 1 event apart and start at event 0 or later; every is ${this.#every}, after is ${this.#after}`,
      );
    }
  }

  /**
   * `timeUs` is an integer from 0 to 2^53 - 1; the others are 32-bit integers. `other` depends on the kind: for example
   * the sender of a packet, or the incarnation of a process.
   */
  addEvent(timeUs: number, kind: number, node: number, other: number, contentHash: number): void {
    if (this.events === this.#nextCheckpoint) this.#keepCheckpoint();
    this.events++;
    this.#mix(timeUs | 0, (timeUs * 2 ** -32) | 0, kind, node, other, contentHash);
  }

  /**
   * Adds a detail: something that happened during the last event, such as a delivery or a violated guarantee. All
   * arguments are 32-bit integers. `tag` identifies the kind of detail, and is greater than any event kind's number.
   * `number` depends on the tag: for example the position of a delivered message.
   */
  addDetail(tag: number, node: number, number: number, contentHash: number): void {
    this.#mix(0, 0, tag, node, number, contentHash);
  }

  /** The content hash of a message in a room. The members of a room deliver the same sealed bytes, so it is cached. */
  hashOfEntry(room: RoomId, position: number, message: Message): number {
    const { id, bytes } = message;
    const index = position & (CACHED_ENTRIES - 1);
    const cached = this.#entries[index];
    if (cached?.bytes === bytes && cached.id === id && cached.room === room) return cached.hash;
    const hash = hashAppend(hashString(room), hashMessage(message));
    if (sealedHashOf(bytes) !== undefined) this.#entries[index] = { id, bytes, room, hash };
    return hash;
  }

  /** 16 hex digits. */
  hex(): string {
    return hexOf(this.#a) + hexOf(this.#b);
  }

  checkpoints(): Checkpoints {
    if (this.events === this.#nextCheckpoint) this.#keepCheckpoint();
    const every = this.#every;
    const items: Checkpoint[] = [];
    for (let offset = 0; offset < this.#words.length; offset += 2) {
      items.push({ event: this.#after + (items.length + 1) * every, a: this.#word(offset), b: this.#word(offset + 1) });
    }
    return { every, items };
  }

  #mix(low: number, high: number, kind: number, node: number, other: number, contentHash: number): void {
    // Distinct odd multipliers tell the fields apart. Mixing after each event makes the hash depend on the order.
    const forA =
      Math.imul(low, 0x9e3779b1) +
      Math.imul(high, 0x85ebca77) +
      Math.imul(kind, 0xc2b2ae3d) +
      Math.imul(node, 0x27d4eb2f) +
      Math.imul(other, 0x165667b1) +
      Math.imul(contentHash, 0x2545f491);
    const forB =
      Math.imul(low, 0xd6e8feb9) +
      Math.imul(high, 0xa0761d65) +
      Math.imul(kind, 0xe7037ed1) +
      Math.imul(node, 0x8ebc6af1) +
      Math.imul(other, 0x589965cd) +
      Math.imul(contentHash, 0x1d8e4e27);
    this.#a = mix32((this.#a ^ forA) + 0x3c6ef372);
    this.#b = mix32((this.#b ^ forB) + 0x5f356495);
  }

  #word(offset: number): number {
    return defined(this.#words[offset], 'a word of a checkpoint');
  }

  #keepCheckpoint(): void {
    const words = this.#words;
    words.push(this.#a, this.#b);
    if (words.length > 2 * MAX_CHECKPOINTS) {
      this.#every *= 2;
      for (let offset = 0; offset < MAX_CHECKPOINTS; offset += 2) {
        words[offset] = this.#word(2 * offset + 2);
        words[offset + 1] = this.#word(2 * offset + 3);
      }
      words.length = MAX_CHECKPOINTS;
    }
    const next = this.#after + ((words.length >> 1) + 1) * this.#every;
    this.#nextCheckpoint = next <= this.#until ? next : Number.POSITIVE_INFINITY;
  }
}

function hexOf(word: number): string {
  return (word >>> 0).toString(16).padStart(8, '0');
}

/**
 * Finds where two runs diverge, by binary search over their common checkpoints; undefined if these are all equal. Once
 * two digests differ they stay different, except with probability 2^-64.
 */
export function findDivergence(one: Checkpoints, other: Checkpoints): DivergenceWindow | undefined {
  const others = new Map(other.items.map((checkpoint) => [checkpoint.event, checkpoint]));
  const pairs: [Checkpoint, Checkpoint][] = [];
  for (const checkpoint of one.items) {
    const match = others.get(checkpoint.event);
    if (match !== undefined) pairs.push([checkpoint, match]);
  }
  let equal = 0;
  let differing = pairs.length;
  while (equal < differing) {
    const middle = (equal + differing) >>> 1;
    const [left, right] = pairs[middle] as [Checkpoint, Checkpoint];
    if (left.a === right.a && left.b === right.b) equal = middle + 1;
    else differing = middle;
  }
  const firstDifferent = pairs[differing];
  if (firstDifferent === undefined) return undefined;
  return { after: pairs[differing - 1]?.[0].event ?? 0, by: firstDifferent[0].event };
}
