import { withForwardSlashes } from '../../base/files/folders.ts';
import { kindOfPath, readText } from '../../base/files/read.ts';
import { shippedPath } from '../../base/installation/shipped-files.ts';
import { shellQuoted } from '../../base/shell.ts';
import { formatDate } from '../../scenario/index.ts';

/** A file that `init` writes. */
export interface Template {
  readonly path: string;
  readonly text: string;
  /** The description that `init` prints after the path. */
  readonly about: string;
}

export interface Start {
  readonly templates: readonly Template[];
  /** The instructions that `init` prints after it has written the files. */
  readonly next: string;
}

/** Reads a file of tutti's package. `path` is relative to the package root. */
export function shippedText(path: string): string {
  return readText(shippedPath(path));
}

/** The path of a page of the manual, in a project that has installed tutti. */
export function manualPage(name: string): string {
  return `node_modules/tutti/scenarios/manual/${name}.md`;
}

/** A shell command that runs in a folder, and leaves the working directory as it is. */
export function inFolder(folder: string, command: string): string {
  return folder === '' ? command : `(cd ${shellQuoted(withForwardSlashes(folder))} && ${command})`;
}

const dayMs = 86_400_000;

/**
 * Returns the scenario's `start-date` line, set to tomorrow. A run begins at 00:00 UTC on that date, and a certificate
 * issued today would not yet be valid at 00:00 today.
 */
export function startDateLine(): string {
  const tomorrow = formatDate((Date.now() + dayMs) * 1_000);
  return `start-date: ${tomorrow}  # each run begins on this date; your certificates must be valid then`;
}

/** A file that the project lacks counts as empty. */
export function textOrNothing(path: string): string {
  return kindOfPath(path) === 'file' ? readText(path) : '';
}
