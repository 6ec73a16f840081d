import { existsSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { OutputFolder } from '../../../src/cli/output-folder.ts';
import type { Failure } from '../../../src/search/failures/failure.ts';
import { availableFileName } from '../../../src/search/failures/file-names.ts';
import { failureText, tryReadFailure } from '../../../src/search/failures/file-text.ts';
import { failureWith, findingOf, shrunkTo } from '../../support/exploration-results.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

const fresh = failureWith(findingOf('lost'));
const shrunk = shrunkTo(['crash-leader #1'], fresh);
const otherRun = { ...fresh, digest: 'e'.repeat(16) };

/** Outside the repository, its files count as shipped, so the text is the same in every folder. */
const textOf = (failure: Failure) => failureText(failure, join(tmpdir(), 'f.json'));

const outputWith = (files: Record<string, string>) => new OutputFolder(temporaryFolder(files), () => undefined);

/** The texts of the file and of its copy in `previous`, after one command has saved these failures. */
function textsAfter(before: string, ...saved: readonly Failure[]): string[] {
  const output = outputWith({ 'f.json': before });
  for (const failure of saved) output.saveFailure('f.json', failure);
  const paths = ['f.json', 'previous/f.json'].map((name) => join(output.path, name));
  return paths.filter(existsSync).map((path) => readFileSync(path, 'utf8'));
}

describe('the failure file of an earlier command', () => {
  it('stays only if it has the same run, shrunk further', () => {
    for (const larger of [fresh, shrunkTo([], fresh, false)]) {
      expect(textsAfter(textOf(shrunk), larger)).toEqual([textOf(shrunk)]);
      expect(textsAfter(textOf(larger), shrunk)).toEqual([textOf(shrunk)]);
    }
  });

  it('is replaced if it has the same run of other code', () => {
    expect(textsAfter(textOf({ ...shrunk, fingerprint: 'f'.repeat(16) }), fresh)).toEqual([textOf(fresh)]);
  });

  it.each([
    ['another run', textOf(otherRun)],
    ['another key', textOf(failureWith(findingOf('duplicated')))],
    ['another scenario', textOf({ ...fresh, scenario: 'b/tutti.yaml' })],
    ['another format', textOf({ ...fresh, format: 99 })],
    ['a regression', textOf({ ...fresh, expect: 'passed' })],
    ['no failure', 'notes'],
  ])('moves to previous/ if it has %s', (_, before) => {
    expect(textsAfter(before, fresh)).toEqual([textOf(fresh), before]);
  });

  it('stays in previous/ while the command replaces its own file', () => {
    expect(textsAfter('earlier', otherRun, fresh, shrunk)).toEqual([textOf(shrunk), 'earlier']);
  });

  it('is not replaced if it cannot be moved', () => {
    const output = outputWith({ 'f.json': 'earlier', previous: '' });
    output.saveFailure('f.json', fresh);
    expect([...output.failedFiles]).toEqual(['f.json']);
    expect(readFileSync(join(output.path, 'f.json'), 'utf8')).toBe('earlier');
  });
});

describe('commands that share a folder', () => {
  const runs = ['a', 'b', 'c'].map((digit) => ({ ...fresh, digest: digit.repeat(16) }));

  /** Each step is a command and a run. Returns the runs in the file and in `previous`, in the order of their names. */
  function runsAfter(...steps: readonly (readonly [command: number, run: number])[]): string[] {
    const folder = temporaryFolder();
    const outputs = runs.map(() => new OutputFolder(folder, () => undefined));
    for (const [command, run] of steps) outputs[command]!.saveFailure('f.json', runs[run]!);
    const names = ['f.json', 'previous/f.json', 'previous/f-2.json', 'previous/f-3.json', 'previous/f-4.json'];
    return names.flatMap((name) => tryReadFailure(join(folder, name))?.digest?.[0] ?? []);
  }

  it('keep each run once in previous/, however often they take turns', () => {
    expect(runsAfter([0, 0], [1, 1], [2, 2], [0, 0], [1, 1], [0, 0])).toEqual(['a', 'a', 'b', 'c']);
  });

  it('drop their own run only if no other command has saved it too', () => {
    expect(runsAfter([0, 0], [0, 1])).toEqual(['b']);
    expect(runsAfter([0, 0], [1, 0], [0, 1])).toEqual(['b', 'a']);
  });
});

it('a regression keeps its numbered file, and replaces no other', () => {
  const folder = temporaryFolder({ 'f.json': '', 'f-3.json': textOf({ ...fresh, expect: 'passed' }) });
  const nameOf = (failure: Failure) => availableFileName(folder, 'f.json', { ...failure, expect: 'passed' });
  expect([fresh, otherRun].map(nameOf)).toEqual(['f-3.json', 'f-2.json']);
});
