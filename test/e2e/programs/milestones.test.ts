/** The lines that the first run prints while it is under way. */
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { prepareScenario } from '../../../src/api/inputs.ts';
import { runPrepared } from '../../../src/harness/prepare.ts';
import type { Milestone } from '../../../src/run/milestones.ts';
import { scheduleOfSeed } from '../../../src/simulator/random/index.ts';
import { tutti } from '../../support/command.ts';
import { chaosChat } from '../../support/fixture-chat.ts';

function chatWith(traits: string, keys: object = {}) {
  const written = { chaos: undefined, topology: { rooms: ['general'] }, workload: { broadcasts: 5, every: '100ms' } };
  const folder = chaosChat(traits, { ...written, heal: { within: '10s' }, ...keys });
  return prepareScenario(join(folder, 'chat.yaml'), {});
}

function watch(prepared: ReturnType<typeof chatWith>) {
  const milestones: Milestone[] = [];
  const result = runPrepared(prepared, scheduleOfSeed('1'), { onMilestone: (each) => milestones.push(each) });
  return { result, kinds: milestones.map(({ kind }) => kind) };
}

it('a run reports a duplicate before its end, and stays the same run', () => {
  const prepared = chatWith('double no-dedupe');
  const { result, kinds } = watch(prepared);
  const { digest, findings } = runPrepared(prepared, scheduleOfSeed('1'));
  expect(kinds).toEqual(['boot', 'login', 'delivery', 'finding']);
  expect(result).toMatchObject({ digest, findings });
});

it('a run reports a skipped message once a later test has a fault', () => {
  const keys = {
    tests: ['talk', 'away'],
    workload: { broadcasts: 0 },
    guarantees: { history: 'none', to: 'connected' },
  };
  const operations = [{ in: 'talk', at: '1s', client: 'c1', broadcast: 'general', count: 5, every: '100ms' }];
  const faults = [{ in: 'away', at: '0s', disconnect: 'c1', for: '100ms' }];
  const { result, kinds } = watch(chatWith('skip live', { ...keys, operations, faults }));
  expect(result.findings.map(({ kind }) => kind)).toEqual(['not-delivered']);
  expect(kinds).toContain('finding');
});

it('a run reports no finding that may get a waiver', () => {
  const known = [{ finding: { check: 'late' }, faults: 'any', reason: 'by design' }];
  expect(watch(chatWith('double no-dedupe', { known })).kinds).toEqual(['boot', 'login', 'delivery']);
});

it('tutti plan reports its run on stderr, and estimates the smoke tests', async () => {
  const { out, err } = await tutti(chaosChat('', { chaos: ['disconnects'] }), ['plan', 'chat.yaml']);
  expect(err.match(/first run: /g)).toHaveLength(3);
  expect(out).toMatch(/reduced.* no second room/s);
  expect(out).toMatch(/The smoke tests take roughly [1-9]/);
});
