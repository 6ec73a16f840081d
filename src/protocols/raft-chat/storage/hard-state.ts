/**
 * Term and vote of a replica (Raft, figure 2), called hard state as in etcd. Both are written together, to two files,
 * each with two slots that are used in turn. A torn write therefore leaves the previous value, and a damaged file has a
 * copy in the other. Messages that depend on a change wait until it is durable.
 */
import { ByteReader, ByteWriter, frameOverheadBytes, readFrame, writeFrame } from '../../../contract/bytes/index.ts';
import type { TermAndVote } from '../state/rules.ts';
import { type DiskOptions, unlessFailed } from './files.ts';

export const hardStateFiles = ['hard-state-1', 'hard-state-2'] as const;

const slotBytes = frameOverheadBytes + 12;

/** The newest valid value on disk, and its slot. */
export interface FoundHardState {
  readonly state: TermAndVote;
  readonly slot: 0 | 1;
}

function encodeState({ term, vote }: TermAndVote): Uint8Array {
  return writeFrame(new ByteWriter().u53(term).u32(vote).finish());
}

function readSlot(file: Uint8Array, slot: 0 | 1): TermAndVote | undefined {
  const frame = readFrame(file, slot * slotBytes);
  if (frame === undefined) return undefined;
  const reader = new ByteReader(frame.payload);
  const state = { term: reader.u53(), vote: reader.u32() };
  return reader.atEnd ? state : undefined;
}

/** A file with this value in both slots. */
export function hardStateFile(state: TermAndVote): Uint8Array {
  const bytes = encodeState(state);
  return new Uint8Array([...bytes, ...bytes]);
}

/** Undefined if no copy is valid. */
export function newestHardState(files: readonly Uint8Array[]): FoundHardState | undefined {
  let newest: FoundHardState | undefined;
  for (const file of files) {
    for (const slot of [0, 1] as const) {
      const state = readSlot(file, slot);
      if (state !== undefined && (newest === undefined || isNewer(state, newest.state))) newest = { state, slot };
    }
  }
  return newest;
}

/** Within a term, a vote replaces "no vote" and is never taken back. */
function isNewer(a: TermAndVote, b: TermAndVote): boolean {
  return a.term > b.term || (a.term === b.term && a.vote !== 0 && b.vote === 0);
}

export class HardState {
  readonly #options: DiskOptions;
  #current: TermAndVote;
  #durable: TermAndVote | undefined;
  #slot: 0 | 1;
  #isWriting = false;
  #callbacks: (() => void)[] = [];

  /**
   * Rewrites `found` before it counts as durable: the previous process may have failed to sync it. The write goes to
   * the same slot, because the other slot may hold the last durable value.
   */
  constructor(options: DiskOptions, found: FoundHardState) {
    this.#options = options;
    this.#current = found.state;
    this.#slot = found.slot === 0 ? 1 : 0;
    this.#write();
  }

  get current(): TermAndVote {
    return this.#current;
  }

  get term(): number {
    return this.#current.term;
  }

  set(state: TermAndVote): void {
    const { rules } = this.#options;
    const before = this.#current;
    rules.assert(state.term >= before.term, 'the term never decreases');
    rules.assert(state.term > before.term || before.vote === 0 || before.vote === state.vote, 'one vote per term');
    this.#current = state;
    this.#write();
  }

  /** Calls `then` once the current value, or a later one, is durable. */
  whenDurable(then: () => void): void {
    if (this.#options.rules.isTermAndVoteDurable(this.#durable, this.#current)) then();
    else this.#callbacks.push(then);
  }

  #write(): void {
    if (this.#isWriting || this.#durable === this.#current) return;
    this.#isWriting = true;
    this.#slot = this.#slot === 0 ? 1 : 0;
    const { disk, rules } = this.#options;
    const state = rules.hardStateToWrite(this.#current, this.#durable);
    let left = hardStateFiles.length;
    const synced = unlessFailed(this.#options, () => {
      if (--left > 0) return;
      this.#isWriting = false;
      this.#durable = state;
      const callbacks = rules.isTermAndVoteDurable(state, this.#current) ? this.#callbacks.splice(0) : [];
      this.#write();
      for (const then of callbacks) then();
    });
    for (const file of hardStateFiles) {
      const written = unlessFailed(this.#options, () => disk.sync(file, synced));
      disk.write(file, this.#slot * slotBytes, encodeState(state), written);
    }
  }
}
