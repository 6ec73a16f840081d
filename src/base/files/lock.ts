/**
 * Lets the processes of one machine edit a file in turn. Each creates a claim with its pid beside the file, and then
 * looks for other claims. Of two processes, at least one sees the other, and backs off. The claim of a dead process
 * does not count, so a crash blocks nobody.
 */
import { randomInt } from 'node:crypto';
import { readdirSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { FileError, withFileErrors } from './file-error.ts';
import { removeIfPossible } from './write.ts';

/** About half a minute. */
const maxAttempts = 600;
const maxBackoffMs = 100;
const heldReason = 'another process holds this lock';

/** `paths` are real paths. @throws FileError if a folder is not writable, or another process keeps its claim. */
export function withLocks<Value>(paths: readonly string[], action: () => Value): Value {
  for (let attempt = 1; ; attempt++) {
    try {
      const [rival] = paths.flatMap((path) => withFileErrors(path, 'written', () => claim(path)));
      if (rival === undefined) return action();
      if (attempt === maxAttempts) throw new FileError(rival, `${heldReason}; if no tutti runs, delete it`, heldReason);
    } finally {
      for (const path of paths) removeIfPossible(claimOf(path, process.pid));
    }
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, randomInt(maxBackoffMs));
  }
}

/** Returns the claims of other live processes. */
function claim(path: string): readonly string[] {
  // An exclusive write follows no symlink.
  removeIfPossible(claimOf(path, process.pid));
  writeFileSync(claimOf(path, process.pid), '', { flag: 'wx' });
  const rivals: string[] = [];
  for (const name of readdirSync(dirname(path))) {
    const pid = Number(name.split('-').at(-1));
    const other = claimOf(path, pid);
    if (name !== basename(other) || pid === process.pid) continue;
    if (isAlive(pid)) rivals.push(other);
    else removeIfPossible(other);
  }
  return rivals;
}

function claimOf(path: string, pid: number): string {
  return join(dirname(path), `.${basename(path)}.lock-${pid}`);
}

function isAlive(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EPERM';
  }
}
