/** Reads the project's code for reports, and checks that a position from a stack trace still fits that code. */
import { readFileSync, statSync } from 'node:fs';

const maxBytes = 2 ** 26;

/** Undefined if the path is no regular file that can be read. */
export function readIfPossible(path: string): string | undefined {
  try {
    const status = statSync(path);
    return status.isFile() && status.size <= maxBytes ? readFileSync(path, 'utf8') : undefined;
  } catch {
    return undefined;
  }
}

/** Returns no lines if the text has a line break that V8 counts and an editor does not, because numbers then differ. */
export function linesOfCode(text: string): readonly string[] {
  return /[\u2028\u2029]|\r(?!\n)/.test(text) ? [] : text.split('\n');
}

export function isCodeFile(path: string): boolean {
  return /\.[cm]?[jt]sx?$/.test(path);
}

/**
 * The name of the function that the line calls at this column, which counts from 1. Undefined if no call is there. V8
 * points at the name in `socket.write(…)`, and at the second parenthesis in `(0, fs_1.writeSync)(…)`.
 */
export function calleeAt(line: string, column: number): string | undefined {
  const before = line.slice(Math.max(0, column - 100), column - 1);
  const rest = line.slice(column - 1, column + 200);
  if (/^[(`)]/.test(rest)) return /([\w$]+)(?:\)|\?\.)?$/.exec(before)?.[1];
  return /[\w$]$/.test(before) ? undefined : /^(?:new )?(?:[\w$]+\.)*#?([\w$]+)(?:\?\.|!)?[(<`]/.exec(rest)?.[1];
}
