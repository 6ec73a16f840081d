/**
 * Brings a failure up to date with its scenario file. Every command and API function that reads a failure file or a
 * regression test does so here, so they all run the same system. The failure keeps its own faults and messages.
 */

import { basename, dirname, resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { FileError } from '../../base/files/file-error.ts';
import { readText } from '../../base/files/read.ts';
import { itemAt } from '../../base/lists.ts';
import { errorAt, InputError } from '../../scenario/errors.ts';
import { readSections } from '../../scenario/parse.ts';
import { isMapping } from '../../scenario/values/fields.ts';
import { protocolPathOf, scenarioTextOf } from '../load/own-protocol.ts';
import { isProtocolFile, type PreparedScenario, prepareWith } from '../load/prepare.ts';
import { claimSections, findEdits, mergedSectionsOf, withValuesOf } from '../load/scenario-edits.ts';
import { trustProjectAround } from '../load/trust.ts';
import { asFound, type Failure, hasEditIn, withScenarios } from './failure.ts';
import { type FailureFile, findScenarioFile, isInRegressionFolder, prepareFailure } from './file.ts';
import { failureText } from './file-text.ts';
import {
  filesOfError,
  programChangesOf,
  withCurrentNames,
  withoutKnownSuccessors,
  withProgramNames,
} from './renames.ts';

type Data = Failure['scenario'];

interface Choices {
  /** Overrides keys of the scenario file, as if the user had edited them. */
  readonly set?: readonly string[] | undefined;
  readonly protocol?: string | undefined;
}

/**
 * Applies the edits of the scenario file, and takes its `known` findings and its limits for harder variations.
 *
 * If the scenario file is gone or invalid, a failure runs as it was recorded. A regression test must not, because it
 * would pass even if the current settings bring the bug back.
 *
 * @throws InputError if the scenario of a regression test cannot be read, or had programs and is gone.
 */
export function withCurrentScenario(stored: FailureFile, { set = [], protocol }: Choices = {}): FailureFile {
  const { file, failure } = stored;
  trustProjectAround(file);
  const scenarioFile = findScenarioFile(failure, file);
  const isRegression = failure.expect === 'passed';
  if (scenarioFile === undefined) {
    if (isRegression && isInRegressionFolder(file)) rejectLostPrograms(stored);
    return stored;
  }
  const read = readScenario(scenarioFile, set);
  if ('errors' in read) {
    if (isRegression) throw new InputError(read.errors);
    // The error is not quoted, because a stranger's failure file may name a file with secrets as its scenario.
    return { ...stored, failure: withProblem(failure, scenarioFile, 'it cannot be read as a scenario') };
  }
  const errorPaths = filesOfError(failure).map(([path]) => resolve(dirname(scenarioFile), path));
  const complete = (each: Failure) => fileWith(stored, withUnmergedKeys(each, read.data, errorPaths));
  const edited = complete(withEdits(failure, read.data, scenarioFile));
  if (isRegression || edited === stored) return edited;
  const prepared = prepareFailure(edited, protocol);
  if (!('errors' in prepared)) return edited;
  const unedited = [complete(failure), stored].find((each) => !('errors' in prepareFailure(each, protocol)));
  if (unedited === undefined) return edited;
  return { ...unedited, failure: withProblem(unedited.failure, scenarioFile, itemAt(prepared.errors, 0).message) };
}

function readScenario(file: string, set: readonly string[]): ReturnType<typeof readSections> {
  try {
    return readSections(scenarioTextOf(file, readText(file)), file, set);
  } catch (error) {
    if (!(error instanceof FileError)) throw error;
    return { errors: [errorAt({ file, line: 0, column: 0 }, error.description)] };
  }
}

/** Errors give line numbers, so an unchanged failure keeps its original text. */
function fileWith(stored: FailureFile, failure: Failure): FailureFile {
  return isDeepStrictEqual(failure, stored.failure) ? stored : { ...stored, text: failureText(failure), failure };
}

function withProblem(failure: Failure, file: string, problem: string): Failure {
  return { ...failure, edits: { file, applied: [], conflicts: [], problem } };
}

/** Merges the edits into the failure. `current`, the content of the scenario `file`, becomes its new merge base. */
function withEdits(failure: Failure, current: Data, file: string): Failure {
  const { mergeBase } = failure;
  if (mergeBase === undefined) return failure;
  const sections = mergedSectionsOf(current);
  if (!hasSameSystem(failure, current))
    return isDeepStrictEqual(sections, mergeBase.sections)
      ? failure
      : withProblem(failure, file, 'it runs another system');
  const programs = programChangesOf(mergeBase.sections, failure.services, sections, dirname(file));
  const base = { ...mergeBase, sections: withProgramNames(mergeBase.sections, programs) };
  // Compare with the unshrunk run, because a setting that shrinking has removed is no conflict.
  const own = withProgramNames(asFound(failure).scenario, programs);
  const protocol = protocolAsWritten(failure, [current.protocol, base.sections.protocol]);
  const { edits, conflicts } = findEdits(base, { ...own, protocol }, current);
  const merge = (scenario: Data) => withValuesOf(withProgramNames(scenario, programs), current, edits);
  const names = [...programs.renamed.values(), ...programs.removed];
  const applied = [...names.map((name) => `programs.${name}`), ...edits.map((path) => path.join('.'))];
  // Once the user has copied a `--set` value into the scenario, a regression test must notice if it is taken out again.
  const setKeys = failure.expect === 'passed' ? [] : mergeBase.setKeys;
  const merged =
    failure.folder === undefined ? withScenarios(failure, merge) : withCurrentNames(failure, programs, merge);
  return {
    ...(applied.includes('protocol') ? withProtocolOfScenario(merged) : merged),
    mergeBase: { sections, setKeys },
    ...(applied.length + conflicts.length > 0 && {
      edits: { file, applied, conflicts: conflicts.map((path) => path.join('.')) },
      uneditedScenario: failure.scenario,
    }),
  };
}

/** Whether the scenario file still runs programs, or still a protocol. */
function hasSameSystem({ folder }: Failure, current: Data): boolean {
  const hasPrograms = 'programs' in current || 'compose' in current;
  return hasPrograms === (folder !== undefined);
}

/**
 * Returns the protocol that has run. A file is returned as the one of the scenario's `spellings` that names it. Another
 * file comes from `--protocol`. Its absolute path equals no spelling, so the merge keeps it, like a value of `--set`.
 */
function protocolAsWritten({ protocol, scenario, scenarioFile = '' }: Failure, spellings: readonly unknown[]): unknown {
  if (protocol === undefined || !isProtocolFile(protocol)) return protocol ?? scenario.protocol;
  const path = resolve(protocol);
  return spellings.find((each) => typeof each === 'string' && resolve(dirname(scenarioFile), each) === path) ?? path;
}

/** A protocol file is loaded only through `failure.protocol`, whose path is checked for trust. */
function withProtocolOfScenario({ protocol: _, ...failure }: Failure): Failure {
  const { scenario, scenarioFile = '' } = failure;
  if (typeof scenario.protocol !== 'string' || !isProtocolFile(scenario.protocol)) return failure;
  return { ...failure, protocol: protocolPathOf(scenarioFile, scenario.protocol) };
}

/** Takes the keys that need no merge: `known` and the limits. */
function withUnmergedKeys(failure: Failure, data: Data, errorPaths: readonly string[]): Failure {
  const current = withoutKnownSuccessors(data, failure.violation.key, errorPaths);
  return withScenarios(failure, (scenario) => ({
    ...withValuesOf(scenario, current, [['known']]),
    ...currentLimitsOf(scenario, current),
  }));
}

/**
 * Returns the failure with the edited system, but with the claims that it has violated. A fix must hold under these
 * too. Returns undefined if neither an edit nor `--set` has changed a claim.
 */
export function withRecordedClaims(edited: Failure, prepared: PreparedScenario) {
  const { uneditedScenario = edited.scenario } = edited;
  const isClaimSet = prepared.sets.some((each) => claimSections.includes(itemAt(each.split(/[.=]/), 0)));
  if (!isClaimSet && !hasEditIn(edited, claimSections)) return undefined;
  const paths = claimSections.map((name) => [name]);
  const restore = (scenario: Data) => withValuesOf(scenario, uneditedScenario, paths);
  const failure = withScenarios(edited, restore);
  const withClaims = prepareWith(prepared, restore(prepared.data));
  if (withClaims !== undefined) return { failure, prepared: withClaims };
  throw InputError.of(prepared.file, 'the recorded guarantees do not fit the edited system', 'explore it again');
}

function rejectLostPrograms({ file, failure: { scenarioFile, folder } }: FailureFile): void {
  if (scenarioFile === undefined || folder === undefined) return;
  const message = `this regression test takes its programs from ${basename(scenarioFile)}, which no longer exists`;
  throw InputError.of(file, message, 'if that scenario was renamed, set `scenarioFile` in this file to its new name');
}

/**
 * Returns the current scenario's `limits.absence` and `workload.size`, which limit how far harder variations scale up
 * outages and messages. The other keys of both sections keep their stored values, because they may have been generated
 * for the failing run. The size is not updated if the workload generates messages, because it would change them.
 */
function currentLimitsOf(stored: Data, current: Data): Data {
  const sectionOf = (data: Data, key: string) => (data[key] ?? {}) as Data;
  const { absence } = sectionOf(current, 'limits');
  const { size } = sectionOf(current, 'workload');
  const workload = sectionOf(stored, 'workload');
  const operations = Array.isArray(stored.operations) ? stored.operations : [];
  const isScripted = operations.some((entry) => isMapping(entry) && 'size' in entry);
  const generatesMessages = 'broadcasts' in workload ? workload.broadcasts !== 0 : 'every' in workload;
  return {
    ...(absence !== undefined && { limits: { ...sectionOf(stored, 'limits'), absence } }),
    ...(size !== undefined && isScripted && !generatesMessages && { workload: { ...workload, size } }),
  };
}
