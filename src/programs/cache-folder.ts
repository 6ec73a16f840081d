import { homedir } from 'node:os';
import { resolve } from 'node:path';

/** A folder in the user's cache. It may not exist yet. */
export function cacheFolder(name: string): string {
  return resolve(process.env.XDG_CACHE_HOME || resolve(homedir(), '.cache'), 'tutti', name);
}
