/** Runs the same program on real Node and in the simulator. Both use the version of Node that runs the test. */
import { spawnSync } from 'node:child_process';
import { cpSync } from 'node:fs';
import { expect } from 'vitest';
import { type LoneOptions, linesOf, runAlone } from '../../support/single-program.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

interface CompareOptions extends Pick<LoneOptions, 'within'> {
  /** Further files beside the program, by path. The program may be one of them. */
  readonly files?: Readonly<Record<string, string>>;
  /** The simulator must print the same with each of them. */
  readonly seeds?: readonly number[];
}

const env = { TZ: 'UTC', NODE_NO_WARNINGS: '1' };

/**
 * Expects that `file` of the folder `programs` prints the same lines in both, and ends by itself without an error. It
 * runs in a copy of the folder, and may write there. Returns the lines.
 */
export function expectSameOutput(file: string, options: CompareOptions = {}): readonly string[] {
  const { files, seeds = [1], ...rest } = options;
  const folder = temporaryFolder({ 'package.json': '{}', ...files });
  cpSync(new URL('programs', import.meta.url), folder, { recursive: true });
  // The simulator goes first, because the real run changes the folder.
  const runs = seeds.map((seed) => runAlone(folder, file, { ...rest, seed, program: { env } }));
  const real = spawnSync(process.execPath, [file], { cwd: folder, env, encoding: 'utf8', timeout: 100_000 });
  expect({ status: real.status, stderr: real.stderr }, 'real Node').toEqual({ status: 0, stderr: '' });
  const expected = linesOf(real.stdout);
  expect(expected, 'the output of real Node').not.toEqual([]);
  for (const { lines, ending, result } of runs) {
    const simulated = { lines, findings: result.findings, hasEnded: ending !== undefined };
    expect(simulated, `seed ${result.seed}`).toEqual({ lines: expected, findings: [], hasEnded: true });
  }
  return expected;
}
