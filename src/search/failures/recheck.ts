/**
 * Rechecks one file of a failures folder. A failure is closed if its scenario lists it as known, or if `tutti keep` has
 * saved its run and it still passes. All this is read from the project, so there is no state that could be out of date.
 */

import { basename } from 'node:path';
import { FileError } from '../../base/files/file-error.ts';
import { readText } from '../../base/files/read.ts';
import { covers, isInDoubt, type Judgement, judgementOf } from '../../judge/index.ts';
import { knownWaiver } from '../../judge/known.ts';
import { isAllowedExit } from '../../run/allowed-exits.ts';
import { type FailureReport, SetupError } from '../../run/index.ts';
import { errorAt, InputError } from '../../scenario/errors.ts';
import type { ScenarioError } from '../../scenario/index.ts';
import { sections } from '../../scenario/schema.ts';
import { asScenarioError } from '../load/prepare.ts';
import { withCurrentScenario } from './current-scenario.ts';
import { asFound, type Failure, isSameOriginalRun } from './failure.ts';
import { type FailureFile, findScenarioFile, prepareFailure, setupErrorIn } from './file.ts';
import { isOtherJson, readFailure, tryReadFailure } from './file-text.ts';
import { folderToKeepIn, jsonFilesIn } from './regressions.ts';
import { type Replay, replay } from './replay.ts';

export interface RecheckChoices {
  readonly protocol?: string | undefined;
  readonly set?: readonly string[] | undefined;
}

export interface ReplayedFailure extends Judgement, Pick<Replay, 'hasRecordedFinding' | 'violation' | 'edits'> {
  readonly state: 'replayed';
  readonly recorded: Failure['violation'];
  /** Undefined unless the replay fails. */
  readonly report: FailureReport | undefined;
}

export type Recheck =
  | ReplayedFailure
  | { readonly state: 'invalid'; readonly errors: readonly ScenarioError[] }
  /** `no-failure`: a report, a shard, a saved run, or a program exit that the scenario allows. */
  | { readonly state: 'kept' | 'accepted' | 'no-failure' };

/** Replays the file if it is an open failure. A mistake in the file is a result, so that it stops no other file. */
export function recheck(file: string, choices: RecheckChoices, onProgress: () => void): Recheck {
  try {
    return recheckFile(file, choices, onProgress);
  } catch (error) {
    if (error instanceof InputError) return { state: 'invalid', errors: error.errors };
    if (!(error instanceof FileError)) throw error;
    return { state: 'invalid', errors: [errorAt({ file: error.path, line: 0, column: 0 }, error.description)] };
  }
}

function recheckFile(file: string, choices: RecheckChoices, onProgress: () => void): Recheck {
  const text = readText(file);
  if (isOtherJson(text)) return { state: 'no-failure' };
  const stored = readFailure(text, file);
  if (!('schedule' in stored)) return { state: 'invalid', errors: [stored] };
  if (isAllowedExit(stored.violation)) return { state: 'no-failure' };
  const current = withCurrentScenario({ file, text, failure: stored }, { protocol: choices.protocol });
  // A regression test is replayed, because the user has named its folder.
  if (stored.expect === 'passed') return replayFile(current, choices, onProgress);
  const wasKept = isKept(stored, current);
  if (!wasKept && isAccepted(current.failure)) return { state: 'accepted' };
  const replayed = replayFile(current, choices, onProgress);
  return wasKept && isStillFixed(replayed) ? { state: 'kept' } : replayed;
}

/** A coverage gap does not count, because the fix may have removed the event that a fault needs. */
function isStillFixed(replayed: Recheck): boolean {
  return replayed.state === 'replayed' && replayed.verdict !== 'failed' && !isInDoubt(replayed);
}

/** The key of `current` differs from the stored one if a program was renamed, before or after `tutti keep`. */
function isKept(stored: Failure, current: FailureFile): boolean {
  const findings = [stored, current.failure].map((failure) => asFound(failure).violation);
  return jsonFilesIn(folderToKeepIn(findScenarioFile(stored, current.file)))
    .flatMap((file) => tryReadFailure(file) ?? [])
    .filter((kept) => kept.expect === 'passed' && isOfScenario(kept, stored) && isSameOriginalRun(kept, stored))
    .some(({ violation }) => findings.some((finding) => covers(violation, finding)));
}

/** The scenarios of a folder share their `regressions`. A regression of a shipped scenario names no file. */
function isOfScenario(kept: Failure, { scenario, scenarioFile = '' }: Failure): boolean {
  if (kept.scenarioFile === undefined) return kept.scenario.name === scenario.name;
  return basename(kept.scenarioFile) === basename(scenarioFile);
}

function isAccepted({ scenario, violation }: Failure): boolean {
  return knownWaiver(sections.known.safeParse(scenario.known).data ?? [], violation) !== null;
}

function replayFile(failureFile: FailureFile, { protocol, set }: RecheckChoices, onProgress: () => void): Recheck {
  const { failure } = failureFile;
  const prepared = prepareFailure(failureFile, protocol, set);
  if ('errors' in prepared) return { state: 'invalid', errors: prepared.errors };
  try {
    const replayed = replay(failure, prepared, undefined, onProgress);
    const { hasRecordedFinding, violation, edits } = replayed;
    const recorded = failure.violation;
    const report = replayed.verdict === 'failed' ? replayed.report : undefined;
    return { state: 'replayed', ...judgementOf(replayed), hasRecordedFinding, violation, edits, recorded, report };
  } catch (error) {
    if (!(error instanceof SetupError)) throw error;
    return { state: 'invalid', errors: [setupErrorIn(failureFile, error) ?? asScenarioError(error, prepared)] };
  }
}
