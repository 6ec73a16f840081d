import { expect, it } from 'vitest';
import { correctRules } from '../../../../../src/protocols/raft-chat/state/rules.ts';
import {
  HardState,
  hardStateFile,
  hardStateFiles,
  newestHardState,
} from '../../../../../src/protocols/raft-chat/storage/hard-state.ts';
import { FakeDiskContext } from '../../../simulator/fake-disk-context.ts';

/** Both slots of a file fit into a sector of this size. */
const sectorBytes = 64;

it('a durable vote survives a crash, and a power loss during the next write', () => {
  const initial = new Map(hardStateFiles.map((file) => [file, hardStateFile({ term: 0, vote: 0 })]));
  const world = new FakeDiskContext(initial, sectorBytes, { tearPpm: 1_000_000 });
  // An act takes 100 µs; of what is not synced at a power loss the later half of each sector survives.
  world.draws = (decisionId) => (decisionId.endsWith('latency') ? 100 : 1);
  const found = () => newestHardState(hardStateFiles.map((file) => world.content(file)))!;
  const recovered = () => {
    const onFailure = () => expect.fail('no act of this disk fails');
    return new HardState({ disk: world.port, rules: correctRules, onFailure, isStopped: () => false }, found());
  };
  const writeButNotSync = () => world.run(world.nowUs + 150);

  const ballot = recovered();
  for (const term of [6, 7]) {
    world.run();
    ballot.set({ term, vote: 2 });
  }
  world.run();
  ballot.set({ term: 8, vote: 0 });
  writeButNotSync();
  world.crash();
  expect(found().state.term).toBe(8);
  recovered();
  writeButNotSync();
  world.losePower();
  expect(found().state).toEqual({ term: 7, vote: 2 });
});

it('asserts that the term never decreases, and one vote per term', () => {
  const { port: disk } = new FakeDiskContext(new Map(), sectorBytes, {});
  const options = { disk, rules: correctRules, onFailure() {}, isStopped: () => false };
  const hardState = new HardState(options, { state: { term: 2, vote: 1 }, slot: 0 });
  expect(() => hardState.set({ term: 1, vote: 1 })).toThrow('the term never decreases');
  expect(() => hardState.set({ term: 2, vote: 3 })).toThrow('one vote per term');
});
