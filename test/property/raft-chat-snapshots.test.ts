/**
 * Laws of snapshots: whenever a replica crashes or loses power, in the middle of one or not, what it
 * recovers is the state that the log up to there adds up to, and every entry that is still asked for;
 * and its disk reader says what a reading of the whole would.
 */
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { LogEntry } from '../../src/protocols/raft-chat/state/entry.ts';
import { correctRules } from '../../src/protocols/raft-chat/state/rules.ts';
import { initialState, readState, type State, writeState } from '../../src/protocols/raft-chat/state/state.ts';
import { SnapshotTaker } from '../../src/protocols/raft-chat/storage/snapshots.ts';
import type { RaftChatPacket } from '../../src/protocols/raft-chat/wire/packets.ts';
import { FakeHost } from '../unit/protocols/fake-host.ts';
import { answers, anyDisk, WatchedDisk } from '../unit/protocols/raft-chat/disk-with-reader.ts';
import { said } from '../unit/protocols/raft-chat/entries.ts';
import { runs } from './runs.ts';

const { observe } = new FakeHost<RaftChatPacket>(1);
const members = new Map([['general', [7]]]);

/** A replica without others: entries are committed as the test says. */
class Lonely {
  readonly #world: WatchedDisk;
  readonly #stateOptions;
  /** All that its log should be. */
  entries: readonly LogEntry[] = [];
  committed = 0;
  taken = 0;
  #recovered;
  #state: State;
  #snapshots: SnapshotTaker;

  constructor(world: WatchedDisk, retention: number) {
    this.#world = world;
    this.#stateOptions = { rules: correctRules, retention, sessionExpiryRequests: 10 };
    this.#recovered = world.recovered();
    this.#state = this.#stateAt(0);
    this.#snapshots = this.#taker();
  }

  say(): void {
    const { hardState, log } = this.#recovered;
    if (log.last === 0)
      log.propose(hardState.term, { kind: 'openSession', room: 'general', client: 7, nonce: 5, previousSession: 0 });
    else log.propose(hardState.term, said(log.last));
    this.entries = [...this.entries, ...log.slice(log.last - 1, log.last)];
    log.flush();
  }

  /** Of what is durable and not committed, the next `count`. */
  commit(count: number): void {
    const { log } = this.#recovered;
    this.committed = Math.max(this.committed, Math.min(log.durable, this.committed + count));
    this.#apply();
  }

  /** Another leader's entry takes the place of the last, where it is not committed. */
  replace(): void {
    const { hardState, log } = this.#recovered;
    if (log.last <= this.committed) return;
    this.entries = this.entries.slice(0, log.last - 1);
    log.truncateFrom(log.last);
    hardState.set({ term: hardState.term + 1, vote: 0 });
    this.say();
  }

  /** Recovers, and sees what it has. */
  reboot(): void {
    const { durable } = this.#recovered.log;
    this.#recovered = this.#world.recovered();
    const { hardState, stateBytes, log } = this.#recovered;
    // The log may be durable before its term. A leader of a lower term cannot be elected, so none appends to it.
    if (hardState.term < log.lastPosition.term) hardState.set({ term: log.lastPosition.term, vote: 0 });
    expect(log.last).toBeGreaterThanOrEqual(durable);
    // What was not durable may be there or not, and so may what it was to replace.
    this.entries = [...this.entries.slice(0, durable), ...log.slice(durable, log.last)];
    const expected = this.#stateAt(log.base.index);
    this.#state = stateBytes === undefined ? expected : readState(this.#stateOptions, stateBytes)!;
    expect(writeState(this.#state)).toEqual(writeState(expected));
    this.#snapshots = this.#taker();
    this.#apply();

    for (const { index, term } of this.entries) {
      const held = [term, term + 1].map((epoch) => this.#world.reader.holds({ log: 's1', epoch, index }));
      expect(held).toEqual([true, false]);
    }

    const behind = Array.from({ length: log.last - log.base.index }, (_, nth) => log.base.index + 1 + nth);
    const wanted = [...new Set([...this.#state.keptMessageIndexes(), ...behind])].sort((a, b) => a - b);
    let read: readonly LogEntry[] | undefined;
    log.read(wanted, (entries) => {
      read = entries;
    });
    this.#world.run();
    expect(read).toEqual(wanted.map((index) => this.entries[index - 1]));
  }

  #apply(): void {
    const { log } = this.#recovered;
    for (const entry of log.slice(this.#state.applied, this.committed)) this.#state.apply(entry, observe);
    log.evictFromMemoryThrough(this.committed);
    this.#snapshots.takeIfDue(this.#state);
  }

  #stateAt(index: number): State {
    const state = initialState(this.#stateOptions, members);
    for (const entry of this.entries.slice(0, index)) state.apply(entry, observe);
    return state;
  }

  #taker(): SnapshotTaker {
    const onTaken = () => {
      this.taken++;
    };
    return new SnapshotTaker({
      ...this.#world.options,
      log: this.#recovered.log,
      snapshotBytes: 1,
      chunkEntries: 2,
      onTaken,
    });
  }
}

describe('snapshots', () => {
  it('are there or not, and with them all that they cover, whenever power fails', async () => {
    let taken = 0;
    const step = fc.oneof(
      { weight: 4, arbitrary: fc.constant('say' as const) },
      { weight: 3, arbitrary: fc.integer({ min: 1, max: 4 }) },
      { weight: 1, arbitrary: fc.constant('replace' as const) },
      { weight: 3, arbitrary: fc.constantFrom(500, 5_000, 50_000) },
      { weight: 1, arbitrary: fc.constantFrom('losePower' as const, 'crash' as const) },
    );
    const steps = fc.array(step, { minLength: 10, maxLength: 40 });
    const law = fc.property(steps, anyDisk, fc.constantFrom(1, 3, 100), (steps, disk, retention) => {
      const world = new WatchedDisk(disk);
      const replica = new Lonely(world, retention);
      for (const each of [...steps, 'losePower' as const]) {
        if (each === 'say' || each === 'replace') replica[each]();
        else if (typeof each === 'string') {
          world[each]();
          replica.reboot();
        } else if (each < 500) replica.commit(each);
        else world.run(world.nowUs + each);
        expect(answers(world.reader)).toEqual(answers(world.whole()));
      }
      taken += replica.taken;
    });
    await fc.assert(law, { numRuns: runs(200, 20) });
    expect(taken).toBeGreaterThan(0);
  });
});
