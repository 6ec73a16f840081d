/**
 * Records which processes use an entry of the cache, without a lock. Each keeps a file in the entry's folder of leases.
 * Eviction begins with `rmdir` of that folder, which is atomic: it fails if there is a lease, and after it no process
 * can take one.
 */
import { createHash } from 'node:crypto';
import {
  existsSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  rmdirSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { isMainThread } from 'node:worker_threads';
import { orUndefined } from '../machine/files/source-tree.ts';

/** We cannot see whether a process of another machine, boot or container lives, so its lease expires. */
const foreignLeaseMs = 7 * 24 * 60 * 60 * 1_000;
const held = new Set<string>();

/** False if the entry is evicted. The lease lasts until the process ends. */
export function takeLease(folder: string): boolean {
  const file = join(folder, `${pidNamespace()}-${process.pid}`);
  try {
    writeFileSync(file, '');
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === 'ENOENT') return false;
    // A read-only cache works without leases.
    if (code === 'EROFS' || code === 'EACCES') return true;
    throw error;
  }
  // The threads of a process share one lease.
  if (isMainThread && held.size === 0) process.once('exit', returnLeases);
  held.add(file);
  return true;
}

function returnLeases(): void {
  for (const file of held) orUndefined(() => rmSync(file));
}

/** When a lease was last taken or returned. Undefined if the folder is closed. */
export function lastUseMs(folder: string): number | undefined {
  return statSync(folder, { throwIfNoEntry: false })?.mtimeMs;
}

/** Refuses further leases, and returns true, unless a live process has one. */
export function closeIfUnused(folder: string): boolean {
  orUndefined(() => {
    for (const name of readdirSync(folder)) if (!isLive(folder, name)) rmSync(join(folder, name), { force: true });
    rmdirSync(folder);
  });
  return !existsSync(folder);
}

function isLive(folder: string, name: string): boolean {
  const [namespace, pid] = name.split('-');
  if (namespace === pidNamespace()) return existsSync(`/proc/${pid}`);
  return Date.now() - statSync(join(folder, name)).mtimeMs < foreignLeaseMs;
}

/** Equal for processes that see each other in /proc. */
function pidNamespace(): string {
  const boot = orUndefined(() => readFileSync('/proc/sys/kernel/random/boot_id', 'utf8'));
  const namespace = orUndefined(() => readlinkSync('/proc/self/ns/pid'));
  return createHash('sha256').update(`${boot} ${namespace}`).digest('hex').slice(0, 16);
}
