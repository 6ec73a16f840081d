/**
 * Marks tutti's own output in the project of a program. The program does not see marked files, because a program that
 * lists a folder would otherwise behave differently in a replay. The marker is a file beside the output, so it holds
 * for later commands and in a copy of the project.
 */
import { appendFileSync, existsSync, mkdirSync, readFileSync, realpathSync, renameSync, rmSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { markerName, wholeFolder } from './output-names.ts';
import { tempPathOf } from './write.ts';

/** Call this before the file is written. `projects` are real paths. */
export function markOutputFile(file: string, projects: readonly string[]): void {
  ifInProject(file, projects, (path) => {
    const marker = join(dirname(path), markerName);
    const names = existsSync(marker) ? readFileSync(marker, 'utf8').split('\n') : [];
    if (!names.includes(wholeFolder) && !names.includes(basename(path))) appendFileSync(marker, `${basename(path)}\n`);
  });
}

/** Like `markOutputFile`, and creates the missing folders above the file as output too. */
export function markOutputPath(file: string, projects: readonly string[]): void {
  ifInProject(dirname(file), projects, createMarkedFolder);
  markOutputFile(file, projects);
}

/** Workers run programs meanwhile, so the folder must never exist without its marker. */
function createMarkedFolder(folder: string): void {
  if (existsSync(folder)) return;
  createMarkedFolder(dirname(folder));
  const temp = tempPathOf(folder);
  mkdirSync(temp);
  try {
    appendFileSync(join(temp, markerName), `${wholeFolder}\n`);
    renameSync(temp, folder);
  } finally {
    rmSync(temp, { recursive: true, force: true });
  }
}

function ifInProject(path: string, projects: readonly string[], mark: (realPath: string) => void): void {
  try {
    const real = realPathOf(resolve(path));
    if (projects.some((project) => real.startsWith(join(project, '/')))) mark(real);
  } catch {
    // The write of the output itself fails too, and reports the error.
  }
}

/** The path need not exist. */
function realPathOf(path: string): string {
  return existsSync(path) ? realpathSync(path) : join(realPathOf(dirname(path)), basename(path));
}
