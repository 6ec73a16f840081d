/**
 * The read-only mounts of a program's sandbox. File system calls are emulated, so the host's kernel needs these mounts
 * only to map and execute files.
 */
import { lstatSync, readlinkSync } from 'node:fs';
import type { ProcessSpec } from '../../machine/guest.ts';
import { systemMounts } from '../files/system-layer.ts';

/** As options of bwrap(1). */
export function systemMountOptions(binaries: readonly string[]): readonly string[] {
  return systemMounts(binaries).flatMap((path) =>
    lstatSync(path).isSymbolicLink() ? ['--symlink', readlinkSync(path), path] : ['--ro-bind', path, path],
  );
}

/** Adds the user's project (`sourceRoot`) to the system's folders. */
export function sandboxMounts({ binaries, sourceRoot, mountPoint }: ProcessSpec): readonly string[] {
  return [...systemMountOptions(binaries), '--ro-bind', sourceRoot, mountPoint];
}
