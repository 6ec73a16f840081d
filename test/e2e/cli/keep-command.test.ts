import { appendFileSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, it } from 'vitest';
import type { Failure } from '../../../src/search/failures/failure.ts';
import { failureText } from '../../../src/search/failures/file-text.ts';
import { ackBeforeSync, failing, failureOfSeed, powerLoss } from '../../support/failures.ts';
import { tuttiIn } from '../../support/scenario-folder.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

const found = failing(powerLoss, '1', ackBeforeSync);
const { failure } = found;
const seeds = Array.from({ length: 30 }, (_, nth) => String(nth + 1));
const luckySeed = seeds.find((seed) => failureOfSeed(found.prepared, seed) === undefined)!;

/** The code has changed and still has the race, but the recorded run misses it. */
const hidden: Failure = { ...failure, fingerprint: '0'.repeat(16), case: { ...failure.case, seed: luckySeed } };

const atEachStep = expect.stringContaining('during the delivery of');

function projectWith(given: Failure, file = 'failure.json') {
  const folder = temporaryFolder({ 'package.json': '{}', 'tutti.yaml': readFileSync(powerLoss, 'utf8') });
  const path = join(folder, file);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, failureText({ ...given, scenario: join(folder, 'tutti.yaml') }, path));
  return {
    folder,
    command: (name: string, ...options: string[]) => tuttiIn(folder, [name, file, ...options]),
    keep: async () => JSON.parse((await tuttiIn(folder, ['keep', file, '--json'])).out).files[0],
    isKept: () => existsSync(join(folder, 'regressions', file)),
  };
}

it('keeps a fix that passes all variations', async () => {
  const { mutant: _, ...fixed } = failure;
  const { keep, isKept } = projectWith(fixed);
  const { exitCode, variations } = await keep();
  expect(variations.slice(0, 8)).toEqual(Array(8).fill({ verdict: 'passed' }));
  expect(variations.slice(8)).toContainEqual({ change: atEachStep, verdict: 'passed' });
  expect([exitCode, isKept()]).toEqual([0, true]);
});

it('refuses a change that only hides a race from the replay, and saves the variation that shows it', async () => {
  const { folder, command, isKept } = projectWith(hidden);
  expect((await command('replay')).code).toBe(0);
  const { code, out } = await command('keep');
  expect([code, isKept()]).toEqual([1, false]);
  const again = await tuttiIn(folder, ['replay', /tutti replay (\S+)/.exec(out)![1]!, '--json']);
  expect(JSON.parse(again.out)).toMatchObject({ answer: 'occurs', seed: expect.stringMatching(/^\d+-v\d/) });
});

it('refuses a weaker guarantee that hides the race from the variations', async () => {
  const { folder, keep } = projectWith(hidden);
  appendFileSync(join(folder, 'tutti.yaml'), 'guarantees: { delivery: at-most-once, order: none }\n');
  expect(await keep()).toMatchObject({ exitCode: 1, hasRecordedFinding: true });
});

it('prints one object under --json, with the record of the finding', async () => {
  const { out } = await projectWith(failure).command('keep', '--json');
  const record = { title: expect.any(String), steps: expect.any(Array), command: 'npx tutti keep failure.json' };
  expect(JSON.parse(out)).toMatchObject({ exitCode: 1, files: [{ kept: null, failures: [record] }] });
});

it('finds the bug at another step if its fault no longer happens', async () => {
  const faults = failure.case.faults.map((action) => ({ ...action, timing: { ...action.timing, nth: 999 } }));
  const { exitCode, variations } = await projectWith({
    ...failure,
    fingerprint: hidden.fingerprint,
    case: { ...failure.case, faults },
  }).keep();
  expect([exitCode, variations.at(-1)]).toEqual([1, { change: atEachStep, verdict: 'failed' }]);
});

it('fails if a variation has only another finding', async () => {
  const { keep, isKept } = projectWith({
    ...hidden,
    finding: { ...hidden.finding, key: { name: 'ordered/gap' } },
  });
  const { exitCode, hasRecordedFinding, failures } = await keep();
  expect(failures[0].key).toEqual({ name: 'lost' });
  expect([exitCode, hasRecordedFinding, isKept()]).toEqual([1, false, false]);
});

it('is the command that repeats a regression whose race returns only in a variation', async () => {
  const { command } = projectWith({ ...hidden, expect: 'passed' }, 'regressions/old.json');
  const failed = { code: 1, out: expect.stringContaining('npx tutti keep regressions/old.json') };
  expect(await command('run')).toMatchObject(failed);
  expect(await command('explore', '--workers', '0', '--reporter', 'github')).toMatchObject(failed);
  expect((await command('keep')).code).toBe(1);
});
