/** Checks the limits of the files that a scenario needs, before Compose or a program reads them. */

import { dirname, join, resolve } from 'node:path';
import { FileError, unlessFileError } from '../../base/files/file-error.ts';
import { kindOfPath, readText, requireSize, type SizeLimit } from '../../base/files/read.ts';
import { inputLimits } from '../../base/limits.ts';
import { referencesIn } from '../../scenario/compose/references.ts';
import { findExcessOfYaml } from '../../scenario/source.ts';
import type { Issue } from '../../scenario/values/units.ts';

const envFile: SizeLimit = { maxBytes: inputLimits.envFileBytes, remedy: 'move long values into files of their own' };

export function findLargeEnvFile(paths: readonly string[]): Issue | undefined {
  return firstIssueOf(paths, (path) => {
    requireSize(path, envFile);
    return undefined;
  });
}

/** Compose has no limits of its own: thirty lines of nested aliases take gigabytes of its memory. */
export function findLargeComposeFile(paths: readonly string[]): Issue | undefined {
  for (const { path, envFiles } of reachedFrom(paths)) {
    const issue = firstIssueOf([path], findExcessOfComposeFile) ?? findLargeEnvFile(envFiles);
    if (issue !== undefined) return issue;
  }
  return undefined;
}

function findExcessOfComposeFile(path: string): Issue | undefined {
  const error = findExcessOfYaml(readText(path), path);
  return (
    error && {
      problem: `${path}:${error.line}: ${error.message}`,
      remedy: 'keep only the services that you test, and nest fewer aliases',
    }
  );
}

/** Each included project takes its variables from files of its own. */
export function envFilesOfIncludes(composeFiles: readonly string[]): readonly string[] {
  return [...reachedFrom(composeFiles)].flatMap(({ envFiles }) => envFiles);
}

/**
 * The compose files, and those that `include` and `extends` lead to. A file is parsed only after it has been yielded, so
 * the caller can check its limits first. Compose itself reports a missing file.
 */
function* reachedFrom(paths: readonly string[]): Generator<{ path: string; envFiles: readonly string[] }> {
  const reached = new Map<string, readonly string[]>(paths.map((path) => [path, []]));
  for (const [path, envFiles] of reached) {
    yield { path, envFiles };
    const beside = (other: string) => resolve(dirname(path), other);
    for (const reference of referencesIn(unlessFileError(() => readText(path)) ?? '')) {
      const file = beside(reference.file);
      if (unlessFileError(() => kindOfPath(file)) !== 'file' || reached.has(file)) continue;
      const project = reference.projectFolder === undefined ? dirname(file) : beside(reference.projectFolder);
      reached.set(file, [join(project, '.env'), ...reference.envFiles.map(beside)]);
    }
  }
}

function firstIssueOf(paths: readonly string[], issueOf: (path: string) => Issue | undefined): Issue | undefined {
  try {
    return paths.map(issueOf).find((issue) => issue !== undefined);
  } catch (error) {
    if (!(error instanceof FileError)) throw error;
    return { problem: error.message, ...(error.remedy !== undefined && { remedy: error.remedy }) };
  }
}
