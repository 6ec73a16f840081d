/** Errors in the user's input. Imports only `base`, so that every command can load it quickly. */

import { escapeLineBreaks, escapeOutput } from '../base/escape.ts';
import { itemAt } from '../base/lists.ts';

/** A position in a file, counted from 1. With `line` 0, `file` names a whole file, a folder or an option. */
export interface SourceLocation {
  readonly file: string;
  readonly line: number;
  readonly column: number;
}

/** A mistake of the user: where, what was found, what was expected, and what to do. */
export interface ScenarioError extends SourceLocation {
  /** One line, without the position. */
  readonly message: string;
  /** One line of advice: the keys that are allowed, how a unit is written. */
  readonly remedy?: string;
  /** Of the page that does not work: a PNG as base64. */
  readonly screenshot?: string;
}

/** Largest number of errors that are reported for one file. */
export const maxErrors = 20;

/** `file:line:column: message`, and the remedy indented on a line of its own. */
export function formatError(error: ScenarioError): string {
  const location = error.line === 0 ? error.file : `${error.file}:${error.line}:${error.column}`;
  const lines = `${escapeLineBreaks(location)}: ${error.message}${error.remedy === undefined ? '' : `\n  ${error.remedy}`}`;
  // A quoted name may have line breaks, and must not look like a line of tutti.
  return lines.replace(/\n(?=\S)/g, '\n  ');
}

/** A message may quote a name of any length, or the output of tools. */
const maxLineLength = 500;
const maxLines = 40;

export function errorAt(location: SourceLocation, description: string, remedy?: string): ScenarioError {
  const { file, line, column } = location;
  const shortened = (text: string) => (text.length > maxLineLength ? `${text.slice(0, maxLineLength)}…` : text);
  const message = description.split('\n', maxLines).map(shortened).join('\n');
  return remedy === undefined ? { file, line, column, message } : { file, line, column, message, remedy };
}

/** In the order of the file, without repetitions. After {@link maxErrors}, one last entry counts the rest. */
export function sortErrors(errors: readonly ScenarioError[]): readonly ScenarioError[] {
  const sorted = [...errors].sort((one, other) => one.line - other.line || one.column - other.column);
  const distinct = [...new Map(sorted.map((error) => [formatError(error), error])).values()];
  if (distinct.length <= maxErrors) return distinct;
  const last = itemAt(distinct, maxErrors - 1);
  return [...distinct.slice(0, maxErrors), errorAt(last, `and ${distinct.length - maxErrors} more`)];
}

/**
 * A mistake in a scenario, protocol, option or failure file. The message has a line for each mistake,
 * `file:line:column: message`, and one for its remedy.
 */
export class InputError extends Error {
  override readonly name = 'InputError';
  /** At least one. If `line` is 0, `file` names a whole file, a folder or an option. */
  readonly errors: readonly ScenarioError[];

  constructor(errors: readonly ScenarioError[]) {
    // A test runner prints this message as it is.
    super(escapeOutput(errors.map(formatError).join('\n')));
    this.errors = errors;
  }

  /** A single mistake in the file, folder or option `what`. */
  static of(what: string, message: string, remedy?: string): InputError {
    return new InputError([{ file: what, line: 0, column: 0, message, ...(remedy !== undefined && { remedy }) }]);
  }
}
