/** The API to load, replay, shrink and save failures. */

import { join } from 'node:path';
import { markOutputPath } from '../base/files/output-marker.ts';
import { createFolder, writeAtomically } from '../base/files/write.ts';
import { describeKey } from '../checker/index.ts';
import { withCurrentScenario } from '../search/failures/current-scenario.ts';
import type { Failure } from '../search/failures/failure.ts';
import { findProgramsFolder, withRenameHint } from '../search/failures/file.ts';
import { holdsAnotherRun, keepPreviousRun, previousPathOf } from '../search/failures/file-names.ts';
import { failureText, readFailure } from '../search/failures/file-text.ts';
import { type Replay, replay as replayOf } from '../search/failures/replay.ts';
import { type ShrinkOptions, shrink as shrinkFailure } from '../search/failures/shrink/index.ts';
import { registry } from '../search/load/built-in-protocols.ts';
import { isProtocolFile, type PreparedScenario, prepare } from '../search/load/prepare.ts';
import { refusalOfProtocol } from '../search/load/trust.ts';
import {
  InputError,
  type ProtocolSource,
  readText,
  rejectUnknownOptions,
  resolveProtocol,
  withInputErrors,
} from './inputs.ts';
import type { Run } from './simulate.ts';
import { currentTimeLimit } from './time-limit.ts';

export interface FailureOptions {
  /** The protocol to run. Required if the failure was found with a protocol that was passed as an object. */
  readonly protocol?: ProtocolSource | undefined;
}

/**
 * Reads a failure file, and applies the edits of its scenario file since the recording.
 *
 * @throws InputError if the file cannot be read or is not a failure file.
 * @example
 * const { violation } = loadFailure('failures/lost.json');
 */
export function loadFailure(file: string | URL): Failure {
  const { file: path, text } = readText(file);
  const read = readFailure(text, path);
  if (!('schedule' in read)) throw new InputError([read]);
  const { failure } = withCurrentScenario({ file: path, text, failure: read });
  const folder = findProgramsFolder(failure, path);
  return folder === undefined ? failure : { ...failure, folder };
}

/**
 * Repeats the run of a failure. `isReproduced` is true if the run fails in the same way. One passing run proves
 * little, because any edit can hide a race. The command `tutti keep` proves a fix.
 *
 * @throws InputError if the protocol is missing, or if the scenario, protocol and recorded run no longer match.
 * @example
 * const { verdict, isReproduced } = replay('failures/lost.json');
 */
export function replay(failure: Failure | string | URL, options: FailureOptions = {}): Replay {
  rejectUnknownOptions('replay', options, { protocol: true });
  const loaded = typeof failure === 'string' || failure instanceof URL ? loadFailure(failure) : failure;
  const prepared = prepareFailure(loaded, options);
  return withInputErrors(prepared, () => replayOf(loaded, prepared));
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
  rejectUnknownOptions('shrink', options, { protocol: true, runs: true, progress: true });
  const failure = 'violation' in failing ? failing : failing.failure();
  if (failure === undefined) throw InputError.of('shrink', 'the run did not fail, so there is nothing to shrink');
  const prepared = 'prepared' in failing ? failing.prepared : prepareFailure(failing, options);
  const deadline = currentTimeLimit()?.deadline;
  const shrunkFailure = withInputErrors(prepared, () => shrinkFailure(prepared, failure, { ...options, deadline }));
  if (shrunkFailure !== undefined) return shrunkFailure;
  const remedy = 'replay it to see where the run differs';
  throw InputError.of('shrink', `the run no longer has the finding "${describeKey(failure.violation.key)}"`, remedy);
}

/**
 * Writes a failure file and returns its path. Creates the folder if necessary. A file of another run moves to
 * `previous/` first.
 *
 * @throws FileError
 */
export function writeFailureFile(failure: Failure, folder: string, name: string): string {
  const file = join(folder, name);
  // `failure.folder` is set only for failures of real programs. Their project is taken to be the test runner's working
  // directory.
  const projects = failure.folder === undefined ? [] : [process.cwd()];
  markOutputPath(file, projects);
  createFolder(folder);
  if (holdsAnotherRun(file, failure)) {
    markOutputPath(previousPathOf(file), projects);
    keepPreviousRun(file);
  }
  writeAtomically(file, [failureText(failure)]);
  return file.replaceAll('\\', '/');
}

function prepareFailure(failure: Failure, { protocol }: FailureOptions): PreparedScenario {
  const named = failure.protocol ?? '';
  const refusal = protocol === undefined && isProtocolFile(named) && refusalOfProtocol(named);
  if (refusal) throw InputError.of('failure.protocol', refusal.message, refusal.remedy);
  const input = { file: 'failure.scenario', text: JSON.stringify(failure.scenario, undefined, 2), isUntrusted: true };
  const { scenarioFile, mergeBase, mutant, folder } = failure;
  const prepared = prepare(
    { ...input, scenarioFile, mergeBase, mutant, folder },
    protocolFor(protocol ?? failure.protocol),
  );
  if ('errors' in prepared) throw new InputError(prepared.errors.map(withRenameHint));
  return prepared;
}

function protocolFor(protocol: ProtocolSource | undefined) {
  if (typeof protocol !== 'string' || registry.has(protocol) || isProtocolFile(protocol)) {
    return protocol === undefined ? undefined : resolveProtocol(protocol);
  }
  const message = `${protocol} is not a built-in protocol`;
  throw InputError.of('failure.protocol', message, 'pass its file or the protocol object as an option: { protocol }');
}
