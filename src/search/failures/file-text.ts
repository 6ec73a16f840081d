/** Converts a failure to the text of its file, and back. An error in the text is reported with its line. */

import type { z } from 'zod';
import { unlessFileError } from '../../base/files/file-error.ts';
import { readText } from '../../base/files/read.ts';
import { errorAt } from '../../scenario/errors.ts';
import type { ScenarioError } from '../../scenario/index.ts';
import { didYouMean } from '../../scenario/values/wording.ts';
import { type Failure, failureFormat } from './failure.ts';
import { failureSchema } from './file-schema.ts';
import { findingSchema } from './finding-schema.ts';
import { locationOfValue } from './json-position.ts';
import { scheduleFromJson, scheduleToJson } from './schedule-json.ts';

export function failureText(failure: Failure): string {
  const { edits: _edits, uneditedScenario: _scenario, ...stored } = failure;
  const { found } = failure;
  const json = {
    ...stored,
    schedule: scheduleToJson(failure.schedule),
    violation: findingToJson(failure.violation),
    ...(found && {
      found: { ...found, schedule: scheduleToJson(found.schedule), violation: findingToJson(found.violation) },
    }),
  };
  return `${jsonText(JSON.parse(JSON.stringify(json)), '')}\n`;
}

/** Indented JSON in which each decision and each fault takes one line. */
function jsonText(value: unknown, indent: string, isOneLine = false): string {
  if (typeof value !== 'object' || value === null || Object.keys(value).length === 0) return JSON.stringify(value);
  const members = Object.entries(value).map(([key, inner]) => {
    const text = jsonText(inner, `${indent}  `, isOneLine || key === 'decision' || key === 'fault');
    return Array.isArray(value) ? text : `${JSON.stringify(key)}: ${text}`;
  });
  const inside = isOneLine ? ` ${members.join(', ')} ` : `\n${indent}  ${members.join(`,\n${indent}  `)}\n${indent}`;
  return Array.isArray(value) ? `[${inside}]` : `{${inside}}`;
}

/** Passes the finding through its schema to fix the field order, so that rewriting a file does not change its text. */
function findingToJson(finding: Failure['violation']): object {
  return findingSchema.safeParse(JSON.parse(JSON.stringify(finding))).data ?? finding;
}

/** Parses a failure file. Returns an error with its position if the text is invalid, and never throws. */
export function readFailure(text: string, file: string): Failure | ScenarioError {
  const fileError = (message: string, remedy?: string) => errorAt({ file, line: 1, column: 1 }, message, remedy);
  let data: unknown;
  try {
    data = JSON.parse(text);
  } catch (error) {
    return jsonSyntaxError(error, text, file);
  }
  if (!isFailureData(data)) {
    return fileError('this is not a failure file', 'tutti explore writes failure files');
  }
  if ('savedBy' in data)
    return fileError('this is a run saved from tutti play, not a failure file', 'repeat it with tutti replay');
  const { format } = data;
  if (typeof format === 'number' && format !== failureFormat) {
    return fileError(
      `the file has format ${format}, but this version of tutti reads format ${failureFormat}`,
      format > failureFormat ? 'update tutti' : 'run tutti explore again to write a new failure file',
    );
  }
  const parsed = failureSchema.safeParse(data);
  if (!parsed.success) {
    return schemaError(parsed.error.issues, text, file);
  }
  try {
    return failureFromJson(parsed.data);
  } catch (error) {
    return fileError(`invalid message in the schedule: ${(error as Error).message}`);
  }
}

/** A misspelled key is both unknown and missing. Reports the unknown key, and suggests the missing one. */
export function schemaError(issues: readonly z.core.$ZodIssue[], text: string, file: string): ScenarioError {
  const issue = issues.find(({ code }) => code === 'unrecognized_keys') ?? issues[0];
  const path = (issue?.path ?? []).map((step) => (typeof step === 'symbol' ? String(step) : step));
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

type FileData = z.infer<typeof failureSchema>;

/** Throws if a message of the schedule is invalid. */
export function failureFromJson(data: FileData): Failure {
  const { found } = data;
  // The cast is needed because the schema allows explicit `undefined` values and `Failure` does not. It is safe because
  // parsed JSON never contains `undefined`.
  return {
    ...data,
    schedule: scheduleFromJson(data.schedule),
    ...(found && { found: { ...found, schedule: scheduleFromJson(found.schedule) } }),
  } as Failure;
}

/** Takes the error's position from the message of `JSON.parse`, which does not always include one. */
function jsonSyntaxError(error: unknown, text: string, file: string): ScenarioError {
  const { message } = error as Error;
  const offset = Number(/position (\d+)/.exec(message)?.[1] ?? (/end of JSON/.test(message) ? text.length : 0));
  const before = text.slice(0, offset).split('\n');
  const location = { file, line: before.length, column: (before.at(-1)?.length ?? 0) + 1 };
  const isTruncated = /end of JSON|Unterminated/.test(message) || offset >= text.trimEnd().length;
  const problem = isTruncated ? 'the file is incomplete' : 'the file is not valid JSON';
  return errorAt(location, problem, 'use the file as tutti wrote it');
}

/** Two of the three keys are enough, so that a damaged failure file gets an error instead of being skipped. */
function isFailureData(data: unknown): data is { readonly format?: unknown } {
  if (typeof data !== 'object' || data === null) return false;
  return ['format', 'schedule', 'violation'].filter((key) => key in data).length >= 2;
}

/** Distinguishes failure files from scenarios in JSON. */
export function isFailureText(text: string): boolean {
  try {
    return isFailureData(JSON.parse(text));
  } catch {
    return false;
  }
}

/** Whether the text is valid JSON, but no failure file. Invalid JSON may be a damaged failure file. */
export function isOtherJson(text: string): boolean {
  try {
    const data: object = JSON.parse(text);
    return !isFailureText(text) || 'savedBy' in data;
  } catch {
    return false;
  }
}

/** Returns undefined if the file is missing or is not a valid failure file. */
export function tryReadFailure(file: string): Failure | undefined {
  const failure = unlessFileError(() => readFailure(readText(file), file));
  return failure && 'schedule' in failure ? failure : undefined;
}
