/**
 * Laws of a replica's disk: its reader always says what a reading of the whole would, a replica has
 * after any crash or power loss what it said was durable, and where that has rotted it knows how
 * far it had come. Disks are simulated ones, so that what is synced, torn and lost is what runs meet.
 */
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { EntryBody, LogEntry } from '../../src/protocols/raft-chat/state/entry.ts';
import { segmentNumber } from '../../src/protocols/raft-chat/storage/files.ts';
import type { Log } from '../../src/protocols/raft-chat/storage/log.ts';
import { answers, anyDisk, WatchedDisk } from '../unit/protocols/raft-chat/disk-with-reader.ts';
import { said, voting } from '../unit/protocols/raft-chat/entries.ts';
import { runs } from './runs.ts';

function kindOf<Kind extends string>(kind: Kind) {
  return { kind: fc.constant(kind) };
}

const body: fc.Arbitrary<EntryBody> = fc.oneof(
  { weight: 1, arbitrary: fc.constant<EntryBody>({ kind: 'no-op' }) },
  { weight: 1, arbitrary: fc.nat(5).map(voting) },
  { weight: 4, arbitrary: fc.nat(5).map(said) },
);

/** All of a log up to `upTo`, as much of it as may be from the disk. */
function entriesOf(world: WatchedDisk, log: Log, upTo = log.last): readonly LogEntry[] {
  log.evictFromMemoryThrough(upTo);
  let found: readonly LogEntry[] | undefined;
  const indexes = Array.from({ length: upTo }, (_, nth) => nth + 1);
  log.read(indexes, (entries) => {
    found = entries;
  });
  world.run();
  if (found === undefined) throw new Error('a sound disk gives back what is on it');
  return found;
}

const replace = fc.record({ ...kindOf('replace'), back: fc.nat(3), body });
const propose = fc.record({ ...kindOf('propose'), body });
/** A sync takes up to 10 ms. */
const wait = fc.record({ ...kindOf('wait'), us: fc.nat(30_000) });
const outage = fc.constantFrom('losePower' as const, 'crash' as const).map((kind) => ({ kind }));

describe('a replica’s disk', () => {
  it('has after any crashes and power losses all that was said to be durable', async () => {
    const vote = fc.record({ ...kindOf('vote'), vote: fc.integer({ min: 1, max: 3 }) });
    const steps = fc.array(fc.oneof(propose, propose, replace, vote, wait, outage, outage), { maxLength: 30 });
    const law = fc.property(steps, anyDisk, (steps, disk) => {
      const world = new WatchedDisk(disk);
      let { hardState, log } = world.recovered();
      let voted = hardState.current;
      let entries: readonly LogEntry[] = [];
      const propose = (body: EntryBody) => {
        log.propose(hardState.term, body);
        entries = [...entries.slice(0, log.last - 1), ...log.slice(log.last - 1, log.last)];
      };
      for (const each of steps) {
        if (each.kind === 'wait') world.run(world.nowUs + each.us);
        else if (each.kind === 'propose') propose(each.body);
        else if (each.kind === 'replace') {
          if (log.last > 0) log.truncateFrom(Math.max(1, log.last - each.back));
          hardState.set({ term: hardState.term + 1, vote: 0 });
          propose(each.body);
        } else if (each.kind === 'vote') {
          const vote = { term: hardState.term + 1, vote: each.vote };
          hardState.set(vote);
          hardState.whenDurable(() => {
            if (vote.term > voted.term) voted = vote;
          });
        } else {
          const promised = entries.slice(0, log.durable);
          world[each.kind]();
          ({ hardState, log } = world.recovered());
          expect(entriesOf(world, log, promised.length)).toEqual(promised);
          entries = entriesOf(world, log);
          expect(log.isDamaged).toBe(false);
          expect(world.reader.head()?.index ?? 0).toBe(log.last);
          expect(hardState.term).toBeGreaterThanOrEqual(voted.term);
          if (hardState.term === voted.term) expect(hardState.current).toEqual(voted);
          // The log may be durable before its term. A leader of a lower term cannot be elected, so none appends to it.
          if (hardState.term < log.lastPosition.term) hardState.set({ term: log.lastPosition.term, vote: 0 });
        }
        log.flush();
        expect(answers(world.reader)).toEqual(answers(world.whole()));
      }
    });
    await fc.assert(law, { numRuns: runs(200) });
  });

  it('is read alike bit by bit and at once, whatever is written to it', async () => {
    const bytes = fc.uint8Array({ maxLength: 40 }).map((array) => new Uint8Array(array));
    const garbage = fc.record({ ...kindOf('garbage'), file: fc.nat(), offset: fc.nat(300), bytes });
    const truncate = fc.record({ ...kindOf('truncate'), file: fc.nat(), offset: fc.nat(300) });
    const remove = fc.record({ ...kindOf('remove'), file: fc.nat() });
    const steps = fc.array(fc.oneof(propose, propose, propose, replace, wait, garbage, truncate, remove), {
      maxLength: 20,
    });
    const law = fc.property(steps, anyDisk, (steps, disk) => {
      const world = new WatchedDisk(disk);
      const { log } = world.recovered();
      let term = 1;
      for (const each of steps) {
        const { port } = world;
        const files = [...world.durable.keys()].filter((file) => segmentNumber(file) !== undefined);
        if (each.kind === 'propose') log.propose(term, each.body);
        else if (each.kind === 'replace' && log.last > 0) {
          log.truncateFrom(Math.max(1, log.last - each.back));
          log.propose(++term, each.body);
        } else if (files.length > 0 && 'file' in each) {
          const file = files[each.file % files.length]!;
          if (each.kind === 'remove') port.remove(file, () => port.syncDirectory(() => {}));
          else {
            const offset = Math.floor((world.durable.get(file)!.length * each.offset) / 300);
            const sync = () => port.sync(file, () => {});
            if (each.kind === 'truncate') port.truncate(file, offset, sync);
            else port.write(file, offset, each.bytes, sync);
          }
        }
        log.flush();
        world.run(world.nowUs + (each.kind === 'wait' ? each.us : 3_000));
        expect(answers(world.reader)).toEqual(answers(world.whole()));
      }
    });
    await fc.assert(law, { numRuns: runs(300) });
  });

  it('tells where it has rotted, and how far it had come', async () => {
    const steps = fc.array(fc.oneof(propose, propose, replace), { minLength: 2, maxLength: 12 });
    const law = fc.property(steps, anyDisk, fc.nat(), fc.integer({ min: 1, max: 255 }), (steps, disk, place, bits) => {
      const world = new WatchedDisk(disk);
      const { log } = world.recovered();
      let term = 1;
      for (const each of steps) {
        if (each.kind === 'replace') {
          if (log.last > 0) log.truncateFrom(Math.max(1, log.last - each.back));
          term++;
        }
        log.propose(term, each.body);
        log.flush();
        world.run();
      }
      const before = log.slice(0, log.last);
      const rottable = world.disk
        .durableFiles()
        .filter((file) => segmentNumber(file) !== undefined)
        .map((file) => ({ file, excludesLastBatch: true }))
        .filter((resting) => world.disk.rottableBytes(resting) > 0);
      const resting = rottable[place % Math.max(1, rottable.length)];
      if (resting === undefined) return;
      world.disk.rot(resting, place % world.disk.rottableBytes(resting), bits);
      world.crash();

      const { log: found } = world.recovered();
      expect(found.acknowledgedThrough).toEqual(log.lastPosition);
      // What is left is a log of its own time: a prefix that a leader's entries, sent in order, make whole.
      for (const entry of before) {
        if (found.termAt(entry.index) === entry.term) continue;
        if (entry.index <= found.last) found.truncateFrom(entry.index);
        found.append(entry);
        found.flush();
        world.run();
      }
      expect(found.isDamaged).toBe(false);
      world.losePower();
      const { log: repaired } = world.recovered();
      expect(entriesOf(world, repaired)).toEqual(before);
      expect(repaired.isDamaged).toBe(false);
    });
    await fc.assert(law, { numRuns: runs(300) });
  });
});
