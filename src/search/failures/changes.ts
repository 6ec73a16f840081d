/** Finds what has changed since a failure was recorded: the code, its environment, and the scenario file. */
import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { isInProject, projectOf, realPathOf } from '../../base/files/project.ts';
import { toolVersion } from '../../base/installation/version.ts';
import { describeMachine, nodeVersionPattern, ownNodeName } from '../load/builds.ts';
import { type ChangedEntry, changedEntries, changedFiles, hashOfFile } from '../load/fingerprint.ts';
import type { PreparedScenario } from '../load/prepare.ts';
import { isOfSystem, partHashesOf, sizeEntriesOf } from '../load/system-parts.ts';
import { type Failure, failureFormat, type SavedRun } from './failure.ts';
import { isLeftToScenario, recordedPartsOf } from './migration.ts';

type Recording = Failure | SavedRun;

export interface Changes {
  /**
   * - `system`: the user has changed the code, or the system in the scenario. Only this can be a fix.
   * - `environment`: only the machine, an installed binary or tutti differs.
   */
  readonly changed: 'system' | 'environment' | 'nothing';
  /** Whether the code under test has changed since the file was written. */
  readonly isCodeChanged: boolean;
  /** The files that the recorded run read and that have changed since. Paths are relative to the scenario's folder. */
  readonly changedFiles: readonly string[];
  /** The entries that were added to or removed from the folders that the recorded run listed. */
  readonly changedEntries: readonly ChangedEntry[];
  /** The keys of the scenario that differ, and that the run uses, such as `programs.db`. */
  readonly editedKeys: readonly string[];
  /** The keys that differ, but that the run takes from the case, such as `guarantees`, or a size that was shrunk. */
  readonly unusedKeys: readonly string[];
  /** Set if the failure's Linux programs were recorded on another architecture, distribution, kernel or CPU model. */
  readonly otherMachine: { readonly recorded: string; readonly current: string } | undefined;
  /** The binaries and images that differ from those recorded in the failure file. Empty on another architecture. */
  readonly changedBinaries: readonly ChangedBinary[];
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

/** `filesRead` are the files that a new run of the failure has read, if such a run was made. */
export function changesSinceRecording(
  failure: Recording,
  prepared: PreparedScenario,
  filesRead: Iterable<string> = [],
): Changes {
  const changes = {
    ...codeChangesOf(failure, prepared, filesRead),
    ...editsOf(failure, prepared),
    otherMachine: otherMachineOf(failure),
    changedBinaries: isOtherArchitecture(failure) ? [] : changedBinariesOf(failure, prepared),
  };
  const { isCodeChanged, editedKeys, otherMachine, changedBinaries } = changes;
  const isOtherEnvironment = otherMachine !== undefined || changedBinaries.length > 0 || isOfOtherTutti(failure);
  // A protocol that was an object has no hash, so it may have changed.
  const isOtherCode = hasOtherFingerprint(failure, prepared) || failure.fingerprint === '';
  const hasOtherFiles = isOtherEnvironment ? hasOwnChange(failure, changes, prepared.folder) : isCodeChanged;
  if (editedKeys.length > 0 || isOtherCode || hasOtherFiles) return { changed: 'system', ...changes };
  return { changed: isOtherEnvironment ? 'environment' : 'nothing', ...changes };
}

export function isOfOtherTutti(recorded: Pick<Failure, 'format' | 'toolVersion'>): boolean {
  return recorded.toolVersion !== toolVersion || recorded.format !== failureFormat;
}

/** A built-in protocol is a part of tutti. Another tutti may compile even the same source differently, which is no fix. */
function hasOtherFingerprint(failure: Recording, { fingerprint, isBuiltIn }: PreparedScenario): boolean {
  return failure.fingerprint !== fingerprint && !(isBuiltIn && isOfOtherTutti(failure));
}

function editsOf(failure: Recording, prepared: PreparedScenario): Pick<Changes, 'editedKeys' | 'unusedKeys'> {
  const recorded = new Map(Object.entries(recordedPartsOf(failure, prepared)));
  const current = new Map(Object.entries(partHashesOf(prepared)));
  const keys = [...new Set([...current.keys(), ...recorded.keys()])];
  const isComparable = (key: string) => isOfSystem(key) || (recorded.has(key) && current.has(key));
  const edited = keys.filter((key) => isComparable(key) && recorded.get(key) !== current.get(key));
  const ofCase = sizeEntriesOf(failure.case).map(([key]) => key);
  const isUsed = (key: string) => (isOfSystem(key) && !ofCase.includes(key)) || isLeftToScenario(key, failure);
  return { editedKeys: edited.filter(isUsed), unusedKeys: edited.filter((key) => !isUsed(key)) };
}

function isOtherArchitecture({ architecture = process.arch }: Recording): boolean {
  return architecture !== process.arch;
}

/**
 * Whether the user has changed the code, although the environment differs too. These differences do not count:
 * - added and removed files, because they vary between checkouts and package managers;
 * - on another machine, binaries and images, because the same source builds differently there;
 * - on another CPU architecture, npm packages too, because npm installs different ones.
 */
function hasOwnChange(failure: Recording, changes: Omit<Changes, 'changed'>, folder = '.'): boolean {
  const fileAt = (path: string) => resolve(realPathOf(folder), path);
  const edited = changes.changedFiles.filter((path) => hashOfFile(fileAt(path)) !== '');
  if (changes.otherMachine === undefined)
    return edited.length > 0 || changes.changedBinaries.some(({ isOwn }) => isOwn);
  return edited
    .filter((path) => !isOtherArchitecture(failure) || !path.includes('node_modules/'))
    .some((path) => !readFileSync(fileAt(path)).includes(0));
}

function otherMachineOf({ machine, architecture = process.arch }: Recording): Changes['otherMachine'] {
  if (architecture !== process.arch) return { recorded: architecture, current: process.arch };
  if (machine === undefined) return undefined;
  const current = describeMachine();
  return machine === current ? undefined : { recorded: machine, current };
}

/**
 * Compares the files and folders that the recorded run read with their current state. Their paths come from the failure
 * file, which is untrusted and must not make tutti read outside the project. But a program may legitimately read
 * outside it, through a mount or a linked package. So such a path is compared only if the new run has read it too.
 */
function codeChangesOf(failure: Recording, prepared: PreparedScenario, filesRead: Iterable<string>) {
  const { folder, fingerprint } = prepared;
  const { files = {}, folders = {} } = failure;
  const hasOtherHash = hasOtherFingerprint(failure, prepared) && failure.fingerprint !== '' && fingerprint !== '';
  if (folder === undefined) return { changedFiles: [], changedEntries: [], isCodeChanged: hasOtherHash };
  const readByRun = new Set([...filesRead].map(realPathOf));
  const project = projectOf(folder);
  const mayRead = (path: string) => isInProject(project, path) || readByRun.has(realPathOf(path));
  const changes = {
    changedFiles: changedFiles(files, folder, mayRead),
    changedEntries: changedEntries(folders, folder, mayRead),
  };
  return { ...changes, isCodeChanged: hasOtherHash || changes.changedFiles.length + changes.changedEntries.length > 0 };
}

function changedBinariesOf(
  { binaries = {}, releases = {} }: Recording,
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
