/** The API to load, replay, shrink and save failures. */

import { join } from 'node:path';
import { describeKey } from '../checker/index.ts';
import type { Failure } from '../search/failures/failure.ts';
import { type FailureFile, prepareFailure, withErrorsInFile } from '../search/failures/file.ts';
import { readFailure } from '../search/failures/file-text.ts';
import { type Replay, replay as replayOf } from '../search/failures/replay.ts';
import { saveFailure } from '../search/failures/save.ts';
import { type ShrinkOptions, shrink as shrinkFailure } from '../search/failures/shrink/index.ts';
import { untrustedFoldersOf } from '../search/failures/untrusted-code.ts';
import type { PreparedScenario } from '../search/load/prepare.ts';
import {
  combineInputs,
  InputError,
  type ProtocolSource,
  readInput,
  rejectUnknownOptions,
  resolveProtocol,
  type ScenarioSource,
  withInputErrors,
} from './inputs.ts';
import { errorForApi } from './option-names.ts';
import type { Run } from './simulate.ts';
import { currentTimeLimit } from './time-limit.ts';

export interface FailureOptions {
  /** Replaces the scenario that the failure names. Required if the scenario was passed as an object or as text. */
  readonly scenario?: ScenarioSource | undefined;
  /** Replaces the protocol of the scenario. Required if the protocol was passed as an object in this option. */
  readonly protocol?: ProtocolSource | undefined;
  /** Changes the system like `--set`: `settings.window=4`. Claims and the network always come from the failure. */
  readonly set?: readonly string[] | undefined;
}

const optionNames: Readonly<Record<keyof FailureOptions, true>> = { protocol: true, scenario: true, set: true };

/** The folders that may have come with a loaded failure. The key is its `parts`, which an edited copy still shares. */
const foldersOfLoaded = new WeakMap<Failure['parts'], readonly string[]>();

/**
 * Reads a failure file.
 *
 * @throws InputError if the file cannot be read or is not a failure file.
 * @example
 * const { finding } = loadFailure('failures/lost.json');
 */
export function loadFailure(file: string | URL): Failure {
  const read = readFailureFile(file);
  foldersOfLoaded.set(read.failure.parts, untrustedFoldersOf(read.file));
  return read.failure;
}

/**
 * Runs the case of a failure on the current system. `answer` is `occurs` if the run has the recorded finding. One
 * passing run proves little, because any edit can hide a race. The command `tutti keep` tests a fix with many runs.
 *
 * @throws InputError if the scenario or the protocol is missing, or if the case cannot run on the system.
 * @example
 * const { verdict, answer } = replay('failures/lost.json');
 */
export function replay(failure: Failure | string | URL, options: FailureOptions = {}): Replay {
  rejectUnknownOptions('replay', options, optionNames);
  const file = typeof failure === 'string' || failure instanceof URL ? readFailureFile(failure) : asFile(failure);
  const prepared = loadSystem(file, options);
  return withErrorsInFile({ ...file, prepared }, () => replayOf(file.failure, prepared));
}

/**
 * Reduces a failure to the faults and user actions that are needed to cause it. This usually takes tens of runs, and
 * the default limit is 2,000. If `tutti/vitest` is imported, shrinking stops at the timeout of the calling test.
 *
 * @throws InputError in the same cases as `replay`, and if the run does not fail.
 * @example
 * const run = simulate('tutti.yaml', { seed: 7 });
 * if (run.verdict === 'failed') console.log(shrink(run, { runs: 300 }).counterexample);
 */
export function shrink(failing: Run | Failure, options: FailureOptions & ShrinkOptions = {}): Failure {
  rejectUnknownOptions('shrink', options, { ...optionNames, runs: true, progress: true });
  const failure = 'failure' in failing ? failing.failure() : failing;
  if (failure === undefined) throw InputError.of('shrink', 'the run did not fail, so there is nothing to shrink');
  const prepared = 'failure' in failing ? failing.prepared : loadSystem(asFile(failure), options);
  const deadline = currentTimeLimit()?.deadline;
  const { runs, progress } = options;
  const shrunkFailure = withInputErrors(prepared, () => shrinkFailure(prepared, failure, { runs, progress, deadline }));
  if (shrunkFailure !== undefined) return shrunkFailure;
  const remedy = 'replay it to see where the run differs';
  throw InputError.of('shrink', `the run no longer has the finding "${describeKey(failure.finding.key)}"`, remedy);
}

/**
 * Writes a failure file and returns its path. Creates the folder if necessary. A file of another run moves to
 * `previous/` first.
 *
 * @throws FileError
 */
export function writeFailureFile(failure: Failure, folder: string, name: string): string {
  const file = join(folder, name);
  // `failure.files` is set only for failures of real programs. Their project is taken to be the test runner's working
  // directory.
  const projects = failure.files === undefined ? [] : [process.cwd()];
  saveFailure(file, failure, projects);
  return file.replaceAll('\\', '/');
}

function readFailureFile(path: string | URL): FailureFile {
  const { file, text } = readInput(path);
  const failure = readFailure(text, file);
  if (!('case' in failure)) throw new InputError([failure]);
  return { file, text, failure };
}

/** A failure in memory may come from any file, so it gets the checks of a file in the working folder. */
function asFile(failure: Failure): FailureFile {
  return { file: 'failure', text: '{}', failure, untrustedFolders: foldersOfLoaded.get(failure.parts) };
}

function loadSystem(file: FailureFile, options: FailureOptions): PreparedScenario {
  const { scenario, set } = options;
  const given = scenario === undefined ? undefined : combineInputs(scenario, {});
  const source = options.protocol ?? given?.protocol;
  const protocol = source === undefined ? undefined : resolveProtocol(source);
  const prepared = prepareFailure(file, { scenario: given?.input, protocol, set });
  if ('errors' in prepared) throw new InputError(prepared.errors.map(errorForApi));
  return prepared;
}
