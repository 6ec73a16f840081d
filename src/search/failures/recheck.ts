/**
 * Rechecks one failure file. A failure is closed if its scenario lists it as known, or if `tutti keep` has
 * saved its run and it still passes. All this is read from the project, so there is no state that could be out of date.
 */

import { FileError } from '../../base/files/file-error.ts';
import { readText } from '../../base/files/read.ts';
import { covers, findingsToReport, isInDoubt, type Judgement, judgementOf, judgeRun } from '../../judge/index.ts';
import { isAllowedExit } from '../../run/allowed-exits.ts';
import { type FailureReport, failureReportOf, findingsByKey, runCase } from '../../run/index.ts';
import { CannotRunError, errorAt, InputError } from '../../scenario/errors.ts';
import type { ScenarioError } from '../../scenario/index.ts';
import type { PreparedScenario } from '../load/prepare.ts';
import { maskedSettingsOf } from '../load/system-parts.ts';
import { changesSinceRecording } from './changes.ts';
import { isAccepted } from './current-findings.ts';
import { asFound, type Failure, isSameOriginalRun, type SavedRun } from './failure.ts';
import { type FailureFile, prepareFailure, type RunFile, scenarioFileOf, withErrorsInFile } from './file.ts';
import { readRunFile, readUnlessOtherJson, tryReadFailure } from './file-text.ts';
import { jsonFilesIn } from './folders.ts';
import { folderToKeepIn, untrustedFoldersOfOwn } from './regressions.ts';
import { failingReports, type Replay, replay } from './replay.ts';
import { requireSavedDigest } from './saved-run.ts';
import { untrustedFoldersOf } from './untrusted-code.ts';

export interface FileToRecheck {
  readonly file: string;
  /** A file that the user has named is replayed even if it is closed. */
  readonly isNamed: boolean;
}

export interface RecheckChoices {
  /** Chooses each failure as it was before shrinking. */
  readonly found?: boolean | undefined;
  readonly protocol?: string | undefined;
  readonly set?: readonly string[] | undefined;
}

export interface ReplayedFailure extends Judgement, Pick<Replay, 'answer' | 'changes'> {
  readonly state: 'replayed';
  /** A run that `tutti play` has saved has no finding. Its answer is `occurs` if it has any finding now. */
  readonly recorded: Pick<Failure | SavedRun, 'finding' | 'format' | 'toolVersion'>;
  /** The recorded finding if it occurs, or else each other one that fails the replay. */
  readonly reports: readonly FailureReport[];
  /** The values of `--set`, with their secrets masked. */
  readonly set: readonly string[];
}

export type Recheck =
  | ReplayedFailure
  /** `cannot-run`: the file is valid, but its case does not fit the system. */
  | { readonly state: 'invalid' | 'cannot-run'; readonly errors: readonly ScenarioError[] }
  | { readonly state: 'kept' | 'accepted' }
  | SkippedFile;

/** An item of a folder that holds no failure. */
export interface SkippedFile {
  readonly state: 'skipped';
  readonly why: string;
}

/** Replays the file if it is an open failure. A mistake in the file is a result, so that it stops no other file. */
export function recheck(file: FileToRecheck, choices: RecheckChoices, onProgress: () => void): Recheck {
  try {
    return recheckFile(file, choices, onProgress);
  } catch (error) {
    if (error instanceof CannotRunError) return { state: 'cannot-run', errors: error.errors };
    if (error instanceof InputError) return { state: 'invalid', errors: error.errors };
    if (!(error instanceof FileError)) throw error;
    return { state: 'invalid', errors: [errorAt({ file: error.path, line: 0, column: 0 }, error.description)] };
  }
}

function recheckFile({ file, isNamed }: FileToRecheck, choices: RecheckChoices, onProgress: () => void): Recheck {
  const text = readText(file);
  const failure = isNamed ? readRunFile(text, file) : readUnlessOtherJson(text, file);
  if (failure === undefined) return { state: 'skipped', why: 'no failure file' };
  if (!('case' in failure)) throw new InputError([failure]);
  if (failure.finding === undefined) return replaySavedRun(open({ file, text, failure }, choices), isNamed, onProgress);
  if (!isNamed && isAllowedExit(failure.finding)) return { state: 'skipped', why: 'an exit that its fault allows' };
  const failureFile = { file, text, failure: choices.found ? asFound(failure) : failure };
  // A regression test is replayed, because the user has named its folder.
  if (isNamed || failure.expect === 'passed') return replayFile(open(failureFile, choices), onProgress);
  const regression = regressionOf(failureFile);
  if (regression && stillPasses(replayFile(open(regression, choices), onProgress))) return { state: 'kept' };
  const opened = open(failureFile, choices);
  const isClosed =
    regression === undefined && withErrorsInFile(opened, () => isAccepted(failure, opened.prepared, onProgress));
  return isClosed ? { state: 'accepted' } : replayFile(opened, onProgress);
}

/** Like a failure file, a saved run is closed if `known` accepts its findings, unless the user has named it. */
function replaySavedRun(
  opened: Opened<RunFile & { readonly failure: SavedRun }>,
  isNamed: boolean,
  onProgress: () => void,
): Recheck {
  const { file, failure: saved, prepared } = opened;
  const { result } = withErrorsInFile(opened, () => {
    requireSavedDigest(file, saved, prepared);
    return runCase({ system: prepared, case: saved.case, onProgress });
  });
  const judged = { ...result, ...judgeRun(result, { kind: 'passed' }, isNamed ? [] : prepared.scenario.known) };
  if (judged.verdict === 'passed' && judged.findings.length > 0) return { state: 'accepted' };
  return {
    state: 'replayed',
    ...judgementOf(judged),
    answer: answersByVerdict[judged.verdict],
    changes: changesSinceRecording(saved, prepared),
    set: maskedSettingsOf(prepared),
    recorded: { format: saved.format, toolVersion: saved.toolVersion },
    reports: findingsByKey({ findings: findingsToReport(judged) }).map(([finding]) => failureReportOf(judged, finding)),
  };
}

const answersByVerdict = { failed: 'occurs', passed: 'gone', inconclusive: 'cannot-run' } as const;

/** A coverage gap does not count, because the fix may have removed the event that a fault needs. */
function stillPasses(replayed: Judgement): boolean {
  return replayed.verdict !== 'failed' && !isInDoubt(replayed);
}

/** The file that `tutti keep` has saved for this failure. The scenarios of a folder share their `regressions`. */
function regressionOf(failureFile: FailureFile): FailureFile | undefined {
  const { failure } = failureFile;
  const untrustedFoldersAround = (file: string) => [
    ...untrustedFoldersOf(failureFile.file),
    ...untrustedFoldersOfOwn(file),
  ];
  for (const file of jsonFilesIn(folderToKeepIn(scenarioFileOf(failureFile)))) {
    const kept = tryReadFailure(file);
    if (kept?.expect !== 'passed' || kept.scenario !== failure.scenario) continue;
    if (isSameOriginalRun(kept, failure) && covers(kept.finding, asFound(failure).finding))
      return { file, text: readText(file), failure: kept, untrustedFolders: untrustedFoldersAround(file) };
  }
  return undefined;
}

type Opened<File extends RunFile> = File & { readonly prepared: PreparedScenario };

function open<File extends RunFile>(runFile: File, choices: RecheckChoices): Opened<File> {
  const prepared = prepareFailure(runFile, choices);
  if ('errors' in prepared) throw new InputError(prepared.errors);
  return { ...runFile, prepared };
}

function replayFile(opened: Opened<FailureFile>, onProgress: () => void): ReplayedFailure {
  const replayed = withErrorsInFile(opened, () => replay(opened.failure, opened.prepared, undefined, onProgress));
  const { answer, changes } = replayed;
  const { finding, format, toolVersion } = opened.failure;
  return {
    state: 'replayed',
    ...judgementOf(replayed),
    answer,
    changes,
    recorded: { finding, format, toolVersion },
    reports: failingReports(replayed),
    set: maskedSettingsOf(opened.prepared),
  };
}
