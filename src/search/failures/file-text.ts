/** Converts a failure to the text of its file, and back. An error in the text is reported with its line. */

import type { z } from 'zod';
import { unlessFileError } from '../../base/files/file-error.ts';
import { hasLargeHeap, readText } from '../../base/files/read.ts';
import { JsonLimitError, parseJson, schemaOptionsFor } from '../../base/json-text.ts';
import { inputLimits } from '../../base/limits.ts';
import { errorAt } from '../../scenario/errors.ts';
import type { ScenarioError } from '../../scenario/index.ts';
import { didYouMean, quoteValue } from '../../scenario/values/wording.ts';
import { type Failure, failureFormat, readableFormats, type SavedRun } from './failure.ts';
import { runText } from './file-data.ts';
import { withStoredPaths, withUsablePaths } from './file-paths.ts';
import { runFileSchema } from './file-schema.ts';
import { locationAt, locationOfValue, syntaxErrorIn } from './json-position.ts';
import { withCurrentFields, withCurrentNames } from './migration.ts';

const maxValues = inputLimits.jsonValues * (hasLargeHeap ? 8 : 1);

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
  const run = readUnlessOtherJson(text, file);
  return (
    run ?? errorAt({ file, line: 1, column: 1 }, 'this is not a failure file', 'tutti explore writes failure files')
  );
}

/** Like `readRunFile`, but undefined for valid JSON of another kind. Invalid JSON may be a damaged failure file. */
export function readUnlessOtherJson(text: string, file: string): Failure | SavedRun | ScenarioError | undefined {
  const data = dataOf(text);
  if (data instanceof SyntaxError) return jsonSyntaxError(data, text, file);
  if (data === undefined) return undefined;
  const { format } = data;
  if (typeof format === 'number' && !readableFormats.includes(format)) {
    return errorAt(
      { file, line: 1, column: 1 },
      `the file has format ${format}, but this version of tutti reads format ${readableFormats.join(' or ')}`,
      format > failureFormat ? 'update tutti' : 'run tutti explore again to write a new failure file',
    );
  }
  const parsed = runFileSchema.safeParse(withCurrentFields(data), schemaOptionsFor(text));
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
    `unknown key ${quoteValue(key)}${didYouMean(key, missing)}`,
    remedy,
  );
}

function jsonSyntaxError(error: SyntaxError, text: string, file: string): ScenarioError {
  const errorAtOffset = (offset: number, message: string) =>
    errorAt(locationAt(text, file, offset), message, 'use the file as tutti wrote it');
  if (error instanceof JsonLimitError) return errorAtOffset(error.offset, error.message);
  const { offset, isTruncated } = syntaxErrorIn(text);
  return errorAtOffset(offset, isTruncated ? 'the file is incomplete' : 'the file is not valid JSON');
}

/** Undefined for JSON of another kind. Two keys are enough, so that a damaged or old failure file is not skipped. */
function dataOf(text: string): { readonly format?: unknown } | SyntaxError | undefined {
  try {
    const data = parseJson(text, undefined, maxValues);
    if (typeof data !== 'object' || data === null) return undefined;
    return ['format', 'case', 'finding', 'scenario'].filter((key) => key in data).length >= 2 ? data : undefined;
  } catch (error) {
    if (error instanceof SyntaxError) return error;
    throw error;
  }
}

/** Distinguishes failure files from scenarios in JSON. */
export function isFailureText(text: string): boolean {
  const data = dataOf(text);
  return data !== undefined && !(data instanceof SyntaxError);
}

/** Returns undefined if the file is missing or is not a valid failure file. */
export function tryReadFailure(file: string): Failure | undefined {
  const failure = unlessFileError(() => readFailure(readText(file), file));
  return failure && 'case' in failure ? failure : undefined;
}
