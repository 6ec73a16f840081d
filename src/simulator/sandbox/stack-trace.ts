/**
 * Finds the location in user code that an error comes from, and describes thrown values in one line. It parses the text
 * of the stack trace, because test runners and `--enable-source-maps` translate only the text. The systems under test
 * in `src/protocols` count as user code. The rest of this package, Node and module loaders do not.
 */

import { shorten } from '../../base/cut.ts';
import { platform } from '../../base/platform/index.ts';
import type { ErrorOrigin } from '../../contract/finding-key.ts';

/** One line of a stack. `file` is an absolute path, or a name like `node:fs`. Lines and columns count from 1. */
interface Frame {
  readonly file: string;
  readonly line: number;
  readonly column: number;
  readonly functionName?: string | undefined;
}

/** The position in the source for a generated position, if there is one. Lines and columns count from 1. */
export type PositionTranslator = (line: number, column: number) => { line: number; column: number } | undefined;

/** Thrown values are printed inside a sentence. */
const maxCharacters = 200;

const { isAbsolute, ofFrame: pathOf, relative, separator } = platform.paths;
const packageRoot = withForwardSlashes(platform.paths.packageRoot);
const toolPaths = /\/node_modules\/(?:jiti|vite|vitest|@vitest)\//;

const translations = new Map<string, PositionTranslator>();

/** Translates positions in `file`, an absolute path, whose running code was generated from its source. */
export function translatePositions(file: string, toSource: PositionTranslator): void {
  translations.set(file, toSource);
}

/** The first location in user code on an error's stack. The user's own files are preferred to packages. */
export function callLocation(error: unknown): Frame | undefined {
  const frame = firstUserFrame(parseStack(error));
  if (frame === undefined) return undefined;
  const { line, column } = translations.get(frame.file)?.(frame.line, frame.column) ?? frame;
  return { file: displayPath(frame.file), line, column };
}

/** Like `callLocation`, but only for the project's own code. It leaves out the first `skipped` frames of that code. */
export function projectLocation(error: unknown, skipped = 0): Frame | undefined {
  const frame = parseStack(error).filter(({ file }) => ownerOfCode(file) === 'project')[skipped];
  if (frame === undefined) return undefined;
  const translate = translations.get(frame.file);
  const position = translate === undefined ? frame : translate(frame.line, frame.column);
  return position && { ...position, file: frame.file };
}

/** `location` is the path or the URL of a running module. `other` is Node, tutti or a package. */
export function ownerOfCode(location: string): 'project' | 'shipped-protocol' | 'other' {
  const frame = { file: pathOf(location), line: 0, column: 0 };
  if (!isUserFrame(frame)) return 'other';
  const file = withForwardSlashes(frame.file);
  if (['src/', 'dist/'].some((folder) => file.startsWith(packageRoot + folder))) return 'shipped-protocol';
  return file.includes('/node_modules/') ? 'other' : 'project';
}

/** The `callLocation` as `file:line:column`. */
export function callSite(error: unknown): string | undefined {
  const location = callLocation(error);
  return location && `${location.file}:${location.line}:${location.column}`;
}

/** The `errorOriginOf` the first location in user code on an error's stack. */
export function callOrigin(error: unknown): ErrorOrigin | undefined {
  const frame = firstUserFrame(parseStack(error));
  return frame && errorOriginOf(frame);
}

/** Leaves out the class of a method, because versions of V8 print that differently. */
export function errorOriginOf({ file, functionName = '' }: Pick<Frame, 'file' | 'functionName'>): ErrorOrigin {
  const name = /(?:^|[. ])([\w$#]+)$/.exec(functionName.replace(/ \[as .*\]$/, ''))?.[1];
  return { ...(name !== undefined && { function: name }), file: withForwardSlashes(file).replace(/.*\//s, '') };
}

/**
 * Whether the topmost frame of an error's stack is user code, or the stack is empty. `throughNode` skips
 * frames of Node.
 */
export function isCalledByUser(error: unknown, throughNode = false): boolean {
  const frames = parseStack(error);
  const caller = throughNode ? frames.find((frame) => !frame.file.startsWith('node:')) : frames[0];
  return caller === undefined || isUserFrame(caller);
}

/** A path for messages: relative if it is inside the working directory, with forward slashes. */
export function displayPath(file: string): string {
  const path = relative(file);
  return withForwardSlashes(/^(?:\.\.(?:[\\/]|$)|$)/.test(path) || isAbsolute(path) ? file : path);
}

/** Describes a thrown value in at most 200 characters: `TypeError: x is not a function`. Never throws. */
export function describeThrown(value: unknown): string {
  let text: string;
  try {
    text = formatThrown(value);
  } catch {
    text = 'something that cannot be shown';
  }
  const line = text.trim().split('\n', 1)[0] as string;
  return shorten(line, maxCharacters);
}

function formatThrown(value: unknown): string {
  if (typeof value === 'string') return JSON.stringify(value);
  if (typeof value === 'function') return 'a function';
  if (typeof value !== 'object' || value === null) return String(value);
  if (value instanceof Error || ('message' in value && 'stack' in value)) {
    const { name, message } = value as Error;
    return message === '' ? String(name) : `${name}: ${message}`;
  }
  return JSON.stringify(value) ?? 'an object';
}

/** User frames are contiguous, above the frames of this package that called them. */
function firstUserFrame(frames: readonly Frame[]): Frame | undefined {
  let found: Frame | undefined;
  for (const frame of frames) {
    if (isUserFrame(frame)) {
      if (!withForwardSlashes(frame.file).includes('/node_modules/')) return frame;
      found ??= frame;
    } else if (found && isPackageFrame(frame)) {
      return found;
    }
  }
  return found;
}

function isUserFrame(frame: Frame): boolean {
  return isAbsolute(frame.file) && !toolPaths.test(withForwardSlashes(frame.file)) && !isPackageFrame(frame);
}

function isPackageFrame(frame: Frame): boolean {
  const file = withForwardSlashes(frame.file);
  if (!file.startsWith(packageRoot)) return false;
  const inside = file.slice(packageRoot.length);
  return /^(?:src|dist)\/(?!protocols\/)/.test(inside);
}

/** The frames that have a location, topmost first. Empty for a value without a readable stack. */
function parseStack(error: unknown): Frame[] {
  if (typeof error !== 'object' || error === null) return [];
  let stack: unknown;
  let message: unknown;
  try {
    ({ stack, message } = error as { stack?: unknown; message?: unknown });
  } catch {
    return [];
  }
  if (typeof stack !== 'string') return [];
  // The message comes first, and may itself look like a stack.
  const messageStart = typeof message === 'string' ? stack.indexOf(message) : -1;
  const text = messageStart < 0 ? stack : stack.slice(messageStart + (message as string).length);
  const frames: Frame[] = [];
  // A syntax error has its location above the message, with a caret below the source line.
  const syntaxError = /^(\/.+|[A-Z]:\\.+):(\d+)\n.*\n( *)\^/.exec(stack);
  if (syntaxError) {
    frames.push({
      file: pathOf(syntaxError[1] as string),
      line: Number(syntaxError[2]),
      column: (syntaxError[3] as string).length + 1,
    });
  }
  for (const line of text.split('\n')) {
    const frame = parseFrame(line);
    if (frame) frames.push(frame);
  }
  return frames;
}

function parseFrame(line: string): Frame | undefined {
  const call = /^\s+at (.*)$/.exec(line)?.[1];
  if (call === undefined) return undefined;
  // For code from eval or Function: the location of that call.
  const evaluated = /\beval at [^()]*\(([^()]+:\d+:\d+)\)/.exec(call)?.[1];
  const location = /^(.*):(\d+):(\d+)$/.exec(evaluated ?? lastParenthesis(call) ?? call.replace(/^async /, ''));
  if (!location) return undefined;
  const functionName = /^(.+?) \(/.exec(call)?.[1];
  return { file: pathOf(location[1] as string), line: Number(location[2]), column: Number(location[3]), functionName };
}

/** The content of the parentheses at the end of a text. Paths may contain parentheses. */
function lastParenthesis(text: string): string | undefined {
  if (!text.endsWith(')')) return undefined;
  let depth = 0;
  for (let i = text.length - 1; i >= 0; i--) {
    if (text[i] === ')') depth++;
    else if (text[i] === '(' && --depth === 0) return text.slice(i + 1, -1);
  }
  return undefined;
}

function withForwardSlashes(path: string): string {
  return separator === '/' ? path : path.replaceAll(separator, '/');
}
