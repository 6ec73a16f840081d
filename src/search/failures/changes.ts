/** Finds what has changed since a failure was recorded: the code, its environment, and the scenario file. */
import { existsSync, readFileSync, realpathSync } from 'node:fs';
import { basename, resolve } from 'node:path';
import { describeMachine, nodeVersionPattern, ownNodeName } from '../load/builds.ts';
import { type ChangedEntry, changedEntries, changedFiles, fileHashes, hashOfFile } from '../load/fingerprint.ts';
import type { PreparedScenario } from '../load/prepare.ts';
import { systemSections } from '../load/scenario-edits.ts';
import { isTrustedPath } from '../load/trust.ts';
import { type Failure, hasEditIn, type ScenarioEdits } from './failure.ts';

export interface Changes {
  /** Whether the code under test has changed since the file was written. */
  readonly isChanged: boolean;
  /** The files that the recorded run read and that have changed since. Paths are relative to the scenario's folder. */
  readonly changedFiles: readonly string[];
  /** The entries that were added to or removed from the folders that the recorded run listed. */
  readonly changedEntries: readonly ChangedEntry[];
  /** The values of `--set` that have changed the stored scenario. */
  readonly sets: readonly string[];
  /** Whether the failure was recorded on another CPU architecture. If so, `changedBinaries` is empty. */
  readonly isOtherArchitecture: boolean;
  /** Set if the failure's Linux programs were recorded on another architecture, distribution, kernel or CPU model. */
  readonly otherMachine: { readonly recorded: string; readonly current: string } | undefined;
  /** The binaries and images that differ from those recorded in the failure file. */
  readonly changedBinaries: readonly ChangedBinary[];
  /**
   * Whether only the machine or an installed binary differs from the recording. The user has then changed nothing that
   * could have fixed the bug.
   */
  readonly isOnlyEnvironment: boolean;
  /** Set if the scenario file has been edited. */
  readonly edits: ScenarioEdits | undefined;
}

export interface ChangedBinary {
  readonly name: string;
  /** Whether the user builds this binary, as opposed to installing it. */
  readonly isOwn: boolean;
  /** Whether `recorded` is a version of Node. */
  readonly isNode: boolean;
  /** The recorded and the current release of the binary, if known. */
  readonly recorded: string | undefined;
  readonly current: string | undefined;
  /** The commands that install the recorded release. */
  readonly restore: readonly string[];
}

/** Whether `--set` or an edit has changed the recorded scenario, so that the run is expected to differ. */
export function isOtherScenario({ sets, edits }: Pick<Changes, 'sets' | 'edits'>): boolean {
  return sets.length > 0 || (edits !== undefined && edits.applied.length > 0);
}

/** `filesRead` are the files that a new run of the failure has read, if such a run was made. */
export function changesSinceRecording(
  failure: Failure,
  prepared: PreparedScenario,
  filesRead: Iterable<string> = [],
): Changes {
  const { sets, folder } = prepared;
  const isOtherArchitecture = (failure.architecture ?? process.arch) !== process.arch;
  const changes = {
    ...codeChangesOf(failure, prepared, filesRead),
    sets,
    isOtherArchitecture,
    otherMachine: otherMachineOf(failure),
    changedBinaries: isOtherArchitecture ? [] : changedBinariesOf(failure, prepared),
    edits: failure.edits,
  };
  const isOtherEnvironment = changes.otherMachine !== undefined || changes.changedBinaries.length > 0;
  const isReconfigured = sets.length > 0 || hasEditIn(failure, systemSections);
  const mayBeFixed = isReconfigured || hasOtherFingerprint(failure, prepared) || hasOwnChange(changes, folder);
  return { ...changes, isOnlyEnvironment: isOtherEnvironment && !mayBeFixed };
}

/**
 * Whether the user has changed the code since the failure was recorded. These differences do not count:
 * - added and removed files, because they vary between checkouts and package managers;
 * - on another machine, binaries and images, because the same source builds differently there;
 * - on another CPU architecture, npm packages too, because npm installs different ones.
 */
function hasOwnChange(changes: Omit<Changes, 'isOnlyEnvironment'>, folder = '.'): boolean {
  const fileAt = (path: string) => resolve(realpathSync(folder), path);
  const edited = changes.changedFiles.filter((path) => hashOfFile(fileAt(path)) !== '');
  if (changes.otherMachine === undefined)
    return edited.length > 0 || changes.changedBinaries.some(({ isOwn }) => isOwn);
  return edited
    .filter((path) => !changes.isOtherArchitecture || !path.includes('node_modules/'))
    .some((path) => !readFileSync(fileAt(path)).includes(0));
}

function otherMachineOf({ machine, architecture = process.arch }: Failure): Changes['otherMachine'] {
  if (architecture !== process.arch) return { recorded: architecture, current: process.arch };
  if (machine === undefined) return undefined;
  const current = describeMachine();
  return machine === current ? undefined : { recorded: machine, current };
}

export function isCodeChanged(failure: Failure, prepared: PreparedScenario): boolean {
  return codeChangesOf(failure, prepared, []).isChanged;
}

/**
 * Whether the code's hash differs from the recorded one. Returns false if either hash is empty, which it is for a
 * protocol that was passed as an object instead of a file.
 */
function hasOtherFingerprint({ fingerprint: recorded }: Failure, { fingerprint: current }: PreparedScenario): boolean {
  return recorded !== current && recorded !== '' && current !== '';
}

/**
 * Compares the files and folders that the recorded run read with their current state. Their paths come from the failure
 * file, which is untrusted and must not make tutti read outside the project. But a program may legitimately read
 * outside it, through a mount or a linked package. So such a path is compared only if the new run has read it too.
 */
function codeChangesOf(failure: Failure, prepared: PreparedScenario, filesRead: Iterable<string>) {
  const { folder } = prepared;
  const { files = {}, folders = {} } = failure;
  const readByRun = new Set([...filesRead].filter((path) => existsSync(path)).map((path) => realpathSync(path)));
  const isGone = (path: string) => !existsSync(path);
  const mayRead = (path: string) => readByRun.has(path) || isGone(path) || isTrustedPath(path);
  const differing = folder === undefined ? [] : changedFiles(files, folder, mayRead);
  // A linked package lies outside the project, at another path on each machine.
  const isOutside = (path: string) => path.startsWith('..');
  const hashesNow = folder !== undefined && differing.some(isOutside) ? fileHashes(readByRun, folder) : {};
  const newFiles = Object.entries(hashesNow).filter(([path]) => !(path in files));
  const hasMoved = (path: string) =>
    newFiles.some(([other, hash]) => hash === files[path] && basename(other) === basename(path));
  const changes = {
    changedFiles: differing.filter((path) => !isOutside(path) || !hasMoved(path)),
    changedEntries: folder === undefined ? [] : changedEntries(folders, folder, mayRead),
  };
  const hasChangedPaths = changes.changedFiles.length + changes.changedEntries.length > 0;
  return { ...changes, isChanged: hasChangedPaths || hasOtherFingerprint(failure, prepared) };
}

function changedBinariesOf(
  { binaries = {}, releases = {} }: Failure,
  prepared: PreparedScenario,
): readonly ChangedBinary[] {
  const builds = prepared.binaries();
  return Object.entries(binaries).flatMap(([name, id]) => {
    const build = builds.get(name);
    if (build?.id === id) return [];
    const recorded = name === ownNodeName ? id : releases[name];
    const current = name === ownNodeName ? process.version : build?.release();
    const isOtherRelease = recorded !== undefined && recorded !== current;
    const restore = build && isOtherRelease ? build.commandsToInstall(recorded) : [];
    return {
      name,
      isOwn: build?.isOwn === true,
      isNode: nodeVersionPattern.test(recorded ?? ''),
      recorded,
      current,
      restore,
    };
  });
}
