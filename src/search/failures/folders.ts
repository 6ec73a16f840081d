/** Lists the failure files and shards of a folder. */

import { basename, join } from 'node:path';
import { kindOfPath, readFolder } from '../../base/files/read.ts';

/** Skips hidden files. A missing folder has no files. @throws FileError */
export function jsonFilesIn(folder: string): readonly string[] {
  if (kindOfPath(folder) !== 'folder') return [];
  return readFolder(folder)
    .map(({ name }) => join(folder, name))
    .filter((file) => file.endsWith('.json') && !basename(file).startsWith('.') && kindOfPath(file) === 'file');
}

export function isShardFile(file: string): boolean {
  return /^report-\d+-of-\d+\.json$/.test(basename(file));
}
