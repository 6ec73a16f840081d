import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { OutputFolder, saveFailure } from '../../../src/cli/output-folder.ts';
import { failureText } from '../../../src/search/failures/file-text.ts';
import { failingAt, recordedAt } from '../../support/exploration-results.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

const ran = failingAt(0, 'ordered/gap', 9);
const { failure: fresh } = recordedAt(ran);
const { failure: shrunk } = recordedAt(ran, ['crash-leader #1']);

describe('a failure file of the same name', () => {
  const keptOf = (before: typeof fresh, now: typeof fresh) => {
    const folder = temporaryFolder({ 'f.json': failureText(before) });
    saveFailure(new OutputFolder(folder, () => undefined), 'f.json', now);
    return readFileSync(join(folder, 'f.json'), 'utf8');
  };

  it('is kept if the failure in it is shrunk further', () => {
    expect(keptOf(shrunk, fresh)).toBe(failureText(shrunk));
    const half = {
      ...shrunk,
      counterexample: { ...shrunk.counterexample, elements: [], sizeBeforeShrinking: 1, runs: 1, isMinimal: false },
    };
    expect(keptOf(shrunk, half)).toBe(failureText(shrunk));
    expect(keptOf(half, shrunk)).toBe(failureText(shrunk));
    expect(keptOf(fresh, shrunk)).toBe(failureText(shrunk));
  });

  it('is kept if it has another run, key or format, or is a regression', () => {
    const others = [
      { ...shrunk, violation: { ...shrunk.violation, key: { name: 'ordered/other' } } },
      { ...shrunk, digest: 'e'.repeat(16) },
      { ...fresh, format: 99 },
      { ...fresh, expect: 'passed' as const },
    ];
    for (const other of others) expect(keptOf(other, fresh)).toBe(failureText(other));
  });

  it('of a regression is replaced only by the same regression', () => {
    const regression = { ...fresh, expect: 'passed' as const };
    expect(keptOf(regression, { ...regression, digest: 'e'.repeat(16) })).toBe(failureText(regression));
    expect(keptOf({ ...regression, toolVersion: 'old' }, regression)).toBe(failureText(regression));
  });

  it('is replaced if it has the same run of other code, or no failure', () => {
    expect(keptOf({ ...shrunk, fingerprint: 'f'.repeat(16) }, fresh)).toBe(failureText(fresh));
    const folder = temporaryFolder({ 'f.json': 'none' });
    saveFailure(new OutputFolder(folder, () => undefined), 'f.json', fresh);
    expect(readFileSync(join(folder, 'f.json'), 'utf8')).toBe(failureText(fresh));
  });
});

it('a run keeps its numbered file, and a command replaces only its own provisional file', () => {
  const output = new OutputFolder(temporaryFolder({ 'f-3.json': failureText(fresh) }), () => undefined);
  const runs = [fresh, { ...fresh, digest: 'a' }, { ...fresh, digest: 'b' }];
  expect(runs.map((run) => saveFailure(output, 'f.json', run))).toEqual(['f-3.json', 'f.json', 'f.json']);
});

it('equal runs of two scenario files get two files, in one command and in the next', () => {
  const folder = temporaryFolder({});
  const save = (...files: string[]) => {
    const output = new OutputFolder(folder, () => undefined);
    return files.map((scenarioFile) => saveFailure(output, 'f.json', { ...fresh, scenarioFile }));
  };
  expect(save('a/tutti.yaml', 'b/tutti.yaml')).toEqual(['f.json', 'f-2.json']);
  expect(save('c/tutti.yaml', './b/tutti.yaml')).toEqual(['f-3.json', 'f-2.json']);
});
