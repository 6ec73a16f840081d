/**
 * Finds the names in a program's calls of `sometimes`, so that a report can list those that never happened. It reads
 * the scripts that the scenario names and their relative imports. It misses computed names, and those in binaries.
 */
import { readFileSync, statSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { defined } from '../base/assert.ts';
import type { ProgramPlan } from '../scenario/index.ts';

const script = /\.([cm]?[jt]s|py|rb)$/;
const commentLine = /^\s*(\/\/|\/?\*|#).*/gm;
const call = /\bsometimes\((['"])(.+?)\1\)/g;
const relativeImport = /\b(?:from|import|require)[ (]*(['"])(\.\.?\/.+?)\1/g;

export function sometimesNamesOf(plans: readonly ProgramPlan[], scenarioFolder: string): readonly string[] {
  const files = new Set(
    plans.flatMap(({ run, exec = [], cwd = '.' }) =>
      run === undefined ? exec.map((word) => resolve(scenarioFolder, cwd, word)) : resolve(scenarioFolder, run),
    ),
  );
  const names = new Set<string>();
  for (const file of files) {
    if (!script.test(file) || !isFile(file)) continue;
    const source = readFileSync(file, 'utf8').replace(commentLine, '');
    for (const match of source.matchAll(call)) names.add(defined(match[2], 'the name'));
    for (const match of source.matchAll(relativeImport))
      files.add(resolve(dirname(file), defined(match[2], 'the imported path')));
  }
  return [...names];
}

/** A word of a command may be a whole script, which is too long for a path. */
function isFile(path: string): boolean {
  try {
    return statSync(path).isFile();
  } catch {
    return false;
  }
}
