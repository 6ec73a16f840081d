/** Runs the same C program on the real kernel and in the simulator. */
import { execFileSync, spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { findBinary } from '../../../src/programs/binaries.ts';
import { whyLinuxIsUnavailable } from '../../../src/programs/index.ts';
import { type LoneOptions, linesOf, runAlone } from '../../support/single-program.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

/** The name of a binary, or a function that returns the reason why this machine cannot run the tests. */
export type Requirement = string | (() => string | undefined);

/**
 * Skips the tests, with the reason, if this machine cannot run them. `.ci/run` installs each requirement and sets
 * `TUTTI_REQUIRE_LINUX=1`, so there they fail instead.
 */
export function describeLinux(name: string, requirements: readonly Requirement[], tests: () => void): void {
  const reason = whyLinuxIsUnavailable()?.message ?? whyUnmet(requirements);
  if (reason === undefined) describe(name, tests);
  else it.runIf(process.env.TUTTI_REQUIRE_LINUX === '1')(`${name}: ${reason}`, () => expect.fail(reason));
}

/** Stops at the first unmet requirement, so a later one may rely on the earlier ones. */
function whyUnmet(requirements: readonly Requirement[]): string | undefined {
  for (const requirement of requirements) {
    const reason = typeof requirement === 'string' ? whyMissing(requirement) : requirement();
    if (reason !== undefined) return reason;
  }
  return undefined;
}

function whyMissing(binary: string): string | undefined {
  return findBinary(binary, '.') === undefined ? `${binary} is not installed` : undefined;
}

interface CompileOptions {
  /** Further files beside the program, by path. */
  readonly files?: Readonly<Record<string, string>>;
  /** Further options of gcc. */
  readonly flags?: readonly string[];
}

/** Compiles `file` of the folder `programs` to `main` in a new folder, and returns that folder. */
export function compile(file: string, { files, flags = [] }: CompileOptions = {}): string {
  const folder = temporaryFolder({ 'package.json': '{}', ...files });
  const source = fileURLToPath(new URL(`programs/${file}`, import.meta.url));
  execFileSync('gcc', ['-D_GNU_SOURCE=', '-pthread', source, '-o', 'main', ...flags], { cwd: folder });
  return folder;
}

interface CompareOptions extends CompileOptions, Pick<LoneOptions, 'within' | 'program'> {
  /** The simulator must print the same with each of them. */
  readonly seeds?: readonly number[];
  /** A command that starts the program on the real kernel. */
  readonly launcher?: readonly string[];
  /** The signals of which child processes die on purpose. Each is a finding. */
  readonly childCrashes?: readonly string[];
}

/** Expects that the program prints the same lines in both, and exits with 0. It may write to its working directory. */
export function expectSameOutput(file: string, options: CompareOptions = {}): readonly string[] {
  const folder = compile(file, options);
  // The simulator goes first, because the real run changes the folder.
  const runs = (options.seeds ?? [1]).map((seed) => runAlone(folder, 'main', { ...options, key: 'exec', seed }));
  const [command, ...args] = [...(options.launcher ?? []), './main'];
  const real = spawnSync(command, args, {
    cwd: folder,
    env: {},
    encoding: 'utf8',
    timeout: 100_000,
    // SIGTERM does not end a stopped process.
    killSignal: 'SIGKILL',
  });
  expect({ status: real.status, stderr: real.stderr }, 'the real kernel').toEqual({ status: 0, stderr: '' });
  const expected = linesOf(real.stdout);
  expect(expected, 'the output on the real kernel').not.toEqual([]);
  const findings = (options.childCrashes ?? []).map((status) =>
    expect.objectContaining({ key: { name: 'threw', program: 'main', status } }),
  );
  for (const { lines, ending, result } of runs) {
    const simulated = { lines, findings: result.findings, hasEnded: ending !== undefined };
    expect(simulated, `seed ${result.seed}`).toEqual({ lines: expected, findings, hasEnded: true });
  }
  return expected;
}
