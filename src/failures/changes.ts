/** Finds what has changed since a failure was recorded: the code, binaries, and the scenario file. */
import { existsSync, realpathSync } from 'node:fs';
import { isDeepStrictEqual } from 'node:util';
import { type ChangedEntry, changedEntries, changedFiles } from '../harness/fingerprint.ts';
import type { PreparedScenario } from '../harness/prepare.ts';
import { scenariosIn } from '../harness/scenarios-in.ts';
import { isTrustedPath } from '../harness/trust.ts';
import { asFound, type Failure } from './failure.ts';

export interface Changes {
  /** Whether the code under test has changed since the file was written. */
  readonly isChanged: boolean;
  /** The files that the recorded run has read, and that differ now. The paths start in the folder of the scenario. */
  readonly changedFiles: readonly string[];
  /** The changes in the folders that the recorded run has listed. */
  readonly changedEntries: readonly ChangedEntry[];
  /** The values of `--set` that have changed the stored scenario. */
  readonly sets: readonly string[];
  /** Whether the file's Linux programs ran on another architecture. Then no binary counts as changed. */
  readonly isOtherArchitecture: boolean;
  /** The binaries that differ from those in the file, by name. */
  readonly changedBinaries: readonly string[];
  /** Set if the scenario file now differs from the stored scenario, which a replay uses. */
  readonly changedScenario: ChangedScenario | undefined;
}

export interface ChangedScenario {
  readonly file: string;
  /** The top-level keys that differ. */
  readonly sections: readonly string[];
}

/** The sections that describe the programs and their claims. `chaos` changes the other sections for each run. */
export const systemSections = ['compose', 'programs', 'guarantees', 'deadlines', 'heal'];

/** `filesRead` are those of a new run of the failure, if there is one. */
export function changesSinceRecording(
  failure: Failure,
  prepared: PreparedScenario,
  filesRead: Iterable<string> = [],
): Changes {
  const { sets, folder } = prepared;
  const isOtherArchitecture = (failure.architecture ?? process.arch) !== process.arch;
  return {
    ...codeChangesOf(failure, prepared, filesRead),
    sets,
    isOtherArchitecture,
    changedBinaries: isOtherArchitecture ? [] : changedBinariesOf(failure, prepared),
    // A regression runs with the current sections.
    changedScenario: sets.length > 0 || failure.expect === 'held' ? undefined : changedScenarioOf(failure, folder),
  };
}

export function isCodeChanged(failure: Failure, prepared: PreparedScenario): boolean {
  return codeChangesOf(failure, prepared, []).isChanged;
}

/** False for a protocol that was passed as an object instead of a file: its code is unknown, and its hash is empty. */
function hasOtherFingerprint({ fingerprint: recorded }: Failure, { fingerprint: current }: PreparedScenario): boolean {
  return recorded !== current && recorded !== '' && current !== '';
}

/**
 * The paths come from the failure file, which must not make tutti read outside the project. A program may do that,
 * through a mount or a linked package. So such a path is compared only if the new run has read it too.
 */
function codeChangesOf(failure: Failure, prepared: PreparedScenario, filesRead: Iterable<string>) {
  const { folder } = prepared;
  const { files = {}, folders = {} } = failure;
  const readByRun = new Set([...filesRead].filter((path) => existsSync(path)).map((path) => realpathSync(path)));
  const isGone = (path: string) => !existsSync(path);
  const mayRead = (path: string) => readByRun.has(path) || isGone(path) || isTrustedPath(path);
  const changes = {
    changedFiles: folder === undefined ? [] : changedFiles(files, folder, mayRead),
    changedEntries: folder === undefined ? [] : changedEntries(folders, folder, mayRead),
  };
  const hasChangedPaths = changes.changedFiles.length + changes.changedEntries.length > 0;
  return { ...changes, isChanged: hasChangedPaths || hasOtherFingerprint(failure, prepared) };
}

function changedBinariesOf({ binaries = {} }: Failure, prepared: PreparedScenario): readonly string[] {
  const hashesByName = prepared.binaries();
  return Object.keys(binaries).filter((name) => binaries[name] !== hashesByName.get(name));
}

/** `folder` is that of the programs. Undefined if it has no scenario of the failure's name, or an unchanged one. */
function changedScenarioOf(failure: Failure, folder: string | undefined): ChangedScenario | undefined {
  if (folder === undefined) return undefined;
  const stored = asFound(failure).scenario;
  const candidates = scenariosIn(folder)
    .filter(({ data }) => data.name === stored.name)
    .map(({ file, data }) => ({
      file,
      sections: systemSections.filter((key) => !isDeepStrictEqual(data[key], stored[key])),
    }));
  return candidates.every(({ sections }) => sections.length > 0) ? candidates[0] : undefined;
}
