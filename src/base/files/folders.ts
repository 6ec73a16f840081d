/** Relations among real folders. All paths are absolute. */
import { existsSync } from 'node:fs';
import { dirname, join, sep } from 'node:path';

/** The folder itself comes first. */
export function ancestorsOf(folder: string): readonly string[] {
  return dirname(folder) === folder ? [folder] : [folder, ...ancestorsOf(dirname(folder))];
}

/** A folder contains itself. */
export function contains(folder: string, path: string): boolean {
  return ancestorsOf(path).includes(folder);
}

export function nearestWith(name: string, folders: readonly string[]): string | undefined {
  return folders.find((folder) => existsSync(join(folder, name)));
}

export function repositoryOf(path: string): string | undefined {
  return nearestWith('.git', ancestorsOf(path));
}

/** The form of a path that every platform reads, for files that travel. The path may be relative. */
export function withForwardSlashes(path: string): string {
  return path.replaceAll(sep, '/');
}
