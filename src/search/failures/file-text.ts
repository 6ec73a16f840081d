/** Converts a failure to the text of its file, and back. An error in the text is reported with its line. */

import type { z } from 'zod';
import { unlessFileError } from '../../base/files/file-error.ts';
import { readText } from '../../base/files/read.ts';
import { JsonDepthError, parseJson } from '../../base/json-text.ts';
import { errorAt } from '../../scenario/errors.ts';
import type { ScenarioError } from '../../scenario/index.ts';
import { didYouMean } from '../../scenario/values/wording.ts';
import { type Failure, failureFormat, readableFormats, type SavedRun } from './failure.ts';
import { runText } from './file-data.ts';
import { withStoredPaths, withUsablePaths } from './file-paths.ts';
import { runFileSchema } from './file-schema.ts';
import { locationOfValue } from './json-position.ts';
import { withCurrentFields, withCurrentNames } from './migration.ts';

/** `file` is the path to which the text will be written, because the paths in the text are relative to it. */
export function failureText(failure: Failure | SavedRun, file: string): string {
  return runText(withStoredPaths(failure, file));
}

/** Like `readRunFile`, but a file without a finding is an error. */
export function readFailure(text: string, file: string): Failure | ScenarioError {
  const run = readRunFile(text, file);
  if (!('case' in run) || run.finding !== undefined) return run;
  return errorAt({ file, line: 1, column: 1 }, 'this saved run has no finding', 'repeat it with tutti replay');
}

/** Parses a failure file or a saved run. Returns an error with its position if the text is invalid, and never throws. */
export function readRunFile(text: string, file: string): Failure | SavedRun | ScenarioError {
  const fileError = (message: string, remedy?: string) => errorAt({ file, line: 1, column: 1 }, message, remedy);
  let data: unknown;
  try {
    data = parseJson(text);
  } catch (error) {
    return jsonSyntaxError(error, text, file);
  }
  if (!isFailureData(data)) {
    return fileError('this is not a failure file', 'tutti explore writes failure files');
  }
  const { format } = data;
  if (typeof format === 'number' && !readableFormats.includes(format)) {
    return fileError(
      `the file has format ${format}, but this version of tutti reads format ${readableFormats.join(' or ')}`,
      format > failureFormat ? 'update tutti' : 'run tutti explore again to write a new failure file',
    );
  }
  const parsed = runFileSchema.safeParse(withCurrentFields(data));
  if (!parsed.success) return schemaError(parsed.error.issues, text, file);
  return withCurrentNames(withUsablePaths(parsed.data, file));
}

/** A misspelled key is both unknown and missing. Reports the unknown key, and suggests the missing one. */
function schemaError(issues: readonly z.core.$ZodIssue[], text: string, file: string): ScenarioError {
  const issue = issues.find(({ code }) => code === 'unrecognized_keys') ?? issues[0];
  const path = (issue?.path ?? []).map((segment) => (typeof segment === 'symbol' ? String(segment) : segment));
  const remedy = 'use the file as tutti wrote it';
  if (issue?.code !== 'unrecognized_keys') {
    return errorAt(locationOfValue(text, file, path), `${path.join('.') || 'the file'}: ${issue?.message}`, remedy);
  }
  const [key = ''] = issue.keys;
  const missing = issues.flatMap(({ path: other }) => (other.length === path.length + 1 ? String(other.at(-1)) : []));
  return errorAt(
    locationOfValue(text, file, [...path, key]),
    `unknown key "${key}"${didYouMean(key, missing)}`,
    remedy,
  );
}

/** Takes the error's position from the message of `JSON.parse`, which does not always include one. */
function jsonSyntaxError(error: unknown, text: string, file: string): ScenarioError {
  const { message } = error as Error;
  const position = error instanceof JsonDepthError ? error.offset : /position (\d+)/.exec(message)?.[1];
  const offset = Number(position ?? (/end of JSON/.test(message) ? text.length : 0));
  const before = text.slice(0, offset).split('\n');
  const location = { file, line: before.length, column: (before.at(-1)?.length ?? 0) + 1 };
  const isTruncated = /end of JSON|Unterminated/.test(message) || offset >= text.trimEnd().length;
  const problem = isTruncated ? 'the file is incomplete' : 'the file is not valid JSON';
  return errorAt(location, error instanceof JsonDepthError ? message : problem, 'use the file as tutti wrote it');
}

/** Two keys are enough, so that a damaged or old failure file gets an error instead of being skipped. */
function isFailureData(data: unknown): data is { readonly format?: unknown } {
  if (typeof data !== 'object' || data === null) return false;
  return ['format', 'case', 'finding', 'scenario'].filter((key) => key in data).length >= 2;
}

/** Distinguishes failure files from scenarios in JSON. */
export function isFailureText(text: string): boolean {
  try {
    return isFailureData(parseJson(text));
  } catch {
    return false;
  }
}

/** Whether the text is valid JSON, but neither a failure nor a saved run. Invalid JSON may be a damaged failure file. */
export function isOtherJson(text: string): boolean {
  try {
    return !isFailureData(parseJson(text));
  } catch {
    return false;
  }
}

/** Returns undefined if the file is missing or is not a valid failure file. */
export function tryReadFailure(file: string): Failure | undefined {
  const failure = unlessFileError(() => readFailure(readText(file), file));
  return failure && 'case' in failure ? failure : undefined;
}
