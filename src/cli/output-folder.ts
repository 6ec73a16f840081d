/**
 * Writes failure files and reports. A write error does not end the command: the error is reported once, the results are
 * still printed, and the exit code shows the error.
 */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { InputError } from '../api/inputs.ts';
import { FileError } from '../base/files/file-error.ts';
import { markOutputPath } from '../base/files/output-marker.ts';
import {
  appendText,
  createFolder,
  removeIfPossible,
  requireWritableFolder,
  writeAtomically,
} from '../base/files/write.ts';
import { pathInFolder } from '../report/index.ts';
import type { ScenarioError } from '../scenario/index.ts';
import { type Failure, isSameOriginalRun } from '../search/failures/failure.ts';
import { availableFileName } from '../search/failures/file-names.ts';
import { failureText, readFailure, tryReadFailure } from '../search/failures/file-text.ts';
import { fileProblem, usageError } from './errors.ts';

/** File names are relative to the folder. */
export class OutputFolder {
  readonly path: string;
  readonly failedFiles = new Set<string>();
  /** Files that this command has written, with their texts. */
  readonly #written = new Map<string, string>();
  /** The written files that did not exist before this command. */
  readonly #created = new Set<string>();
  readonly #appended = new Set<string>();
  readonly #problems = new Map<string, ScenarioError>();
  readonly #onProblem: (problem: ScenarioError) => void;
  readonly #projects: readonly string[];

  /**
   * `onProblem` is called once for each kind of write error. `projects` are the project folders of the simulated
   * programs. Files written inside them are marked as output, which hides them from the programs.
   */
  constructor(folder: string, onProblem: (problem: ScenarioError) => void, projects: readonly string[] = []) {
    this.path = folder;
    this.#projects = projects;
    this.#onProblem = onProblem;
  }

  get problems(): readonly ScenarioError[] {
    return [...this.#problems.values()];
  }

  get created(): ReadonlySet<string> {
    return this.#created;
  }

  /** The path of a file for use in a command line. */
  pathOf(name: string): string {
    return pathInFolder(this.path, name);
  }

  /** @throws InputError if the folder is not writable, or is missing and could not be created. Creates nothing. */
  requireWritable(): void {
    try {
      requireWritableFolder(this.path);
    } catch (error) {
      throw error instanceof FileError ? new InputError([folderProblem(this.path, 'anything', error)]) : error;
    }
  }

  /** Writes the complete file or nothing. */
  write(name: string, text: string): void {
    if (this.#written.get(name) === text) return;
    const isNew = !existsSync(join(this.path, name));
    if (!this.#attempt(name, (path) => writeAtomically(path, [text]))) return;
    this.#written.set(name, text);
    if (isNew) this.#created.add(name);
  }

  /** Writes the complete file or nothing. Adds a line end to each chunk. */
  writeChunks(name: string, chunks: Iterable<string>): void {
    this.#attempt(name, (path) => writeAtomically(path, withLineEnds(chunks)));
  }

  /** Writes the complete file or nothing. */
  writeBytes(name: string, bytes: Uint8Array): void {
    this.#attempt(name, (path) => writeAtomically(path, [bytes]));
  }

  append(name: string, line: string): void {
    if (this.failedFiles.has(name)) return;
    this.#attempt(name, (path) => {
      if (!this.#appended.has(name)) writeAtomically(path, []);
      this.#appended.add(name);
      appendText(path, `${line}\n`);
    });
  }

  /** Removes the files that this command has created, except those in `names`. */
  removeCreatedExcept(names: ReadonlySet<string>): void {
    for (const name of this.#created) {
      if (names.has(name)) continue;
      removeIfPossible(join(this.path, name));
      this.#created.delete(name);
      this.#written.delete(name);
    }
  }

  /** Calls `write` with the file's path, and handles a FileError. Returns whether the file was written. */
  #attempt(name: string, write: (path: string) => void): boolean {
    try {
      markOutputPath(join(this.path, name), this.#projects);
      createFolder(this.path);
      write(join(this.path, name));
      this.failedFiles.delete(name);
      return true;
    } catch (error) {
      if (!(error instanceof FileError)) throw error;
      this.failedFiles.add(name);
      if (!this.#problems.has(error.reason)) {
        const problem = folderProblem(this.path, name, error);
        this.#problems.set(error.reason, problem);
        this.#onProblem(problem);
      }
      return false;
    }
  }
}

function folderProblem(folder: string, name: string, { reason }: FileError): ScenarioError {
  return usageError(folder, `cannot write ${name} there: ${reason}`, 'give another folder: --out DIR');
}

function* withLineEnds(lines: Iterable<string>): Generator<string> {
  for (const line of lines) yield `${line}\n`;
}

/**
 * Returns the first unused name of `NAME-shrunk.json`, `NAME-shrunk-2.json` and so on, so no failure is overwritten.
 */
export function unusedFileName(file: string): string {
  for (const each of possibleFileNames(file)) if (!existsSync(each)) return each;
  throw new Error('there is always another number');
}

/** Returns `file` or one of its `-shrunk` siblings if it already holds the failure `given`, or else undefined. */
export function fileWithSameFailure(given: Failure, file: string): string | undefined {
  // Serialize and parse the failure, so that its JSON keys have the same order as in a failure read from a file.
  const shrunk = readFailure(failureText(given), file) as Failure;
  if (hasSameFailure(file, shrunk)) return file;
  for (const each of possibleFileNames(file)) {
    if (!existsSync(each)) return undefined;
    if (hasSameFailure(each, shrunk)) return each;
  }
  return undefined;
}

/**
 * Writes a failure file, and returns its name. The name gets a number if an earlier command has saved another run as
 * `preferredName`. A file of the same run is replaced, unless it is of the same code and shrunk further.
 */
export function saveFailure(output: OutputFolder, preferredName: string, failure: Failure): string {
  const name = availableFileName(output.path, preferredName, failure, output.created);
  const existing = tryReadFailure(join(output.path, name));
  const hasSmaller = existing !== undefined && isSmaller(existing, failure);
  if (!hasSmaller) output.write(name, failureText(failure));
  return name;
}

/**
 * Whether `existing` is the same run as `failure`, but shrunk further. Only a shrunk failure has a `counterexample`.
 */
function isSmaller(existing: Failure, failure: Failure): boolean {
  const { counterexample, fingerprint, files = {} } = failure;
  if (Object.entries(files).some(([path, hash]) => (existing.files?.[path] ?? hash) !== hash)) return false;
  if (existing.fingerprint !== fingerprint) return false;
  if (!isSameOriginalRun(existing, failure)) return false;
  if (counterexample === undefined) return existing.counterexample !== undefined;
  if (existing.counterexample === undefined || counterexample.isMinimal) return false;
  return existing.counterexample.isMinimal || existing.counterexample.elements.length < counterexample.elements.length;
}

function* possibleFileNames(file: string): Generator<string> {
  const name = file.replace(/(-shrunk(-\d+)?)?(\.json)?$/, '');
  yield `${name}-shrunk.json`;
  for (let nth = 2; ; nth++) yield `${name}-shrunk-${nth}.json`;
}

function hasSameFailure(file: string, shrunk: Failure): boolean {
  const existing = tryReadFailure(file);
  return (
    existing !== undefined &&
    existing.counterexample?.isMinimal === shrunk.counterexample?.isMinimal &&
    reproductionKey(existing) === reproductionKey(shrunk)
  );
}

/** Equal for failures with the same code, mutant, schedule and violation. */
function reproductionKey({ scenario, protocol, mutant, fingerprint, schedule, violation }: Failure): string {
  return JSON.stringify([scenario, protocol, mutant, fingerprint, schedule, violation]);
}

/** Writes the complete file or nothing. Returns the error, so that the result can still be printed. */
export function tryWrite(out: string, text: string): ScenarioError | undefined {
  try {
    writeAtomically(out, [text]);
    return undefined;
  } catch (error) {
    return fileProblem(error, 'give another file: --out FILE');
  }
}
