/**
 * The read-only mounts of a program's sandbox. File system calls are emulated, so the real kernel needs these mounts
 * only to map and execute files.
 */
import { lstatSync, readlinkSync } from 'node:fs';
import { join } from 'node:path';
import type { ProcessSpec } from '../../machine/guest.ts';
import { browserFilesOf } from '../files/browser.ts';
import { imageMounts, systemMounts } from '../files/system-layer.ts';

/** As options of bwrap(1): the image, or the system's folders and the user's project. */
export function sandboxMounts(
  spec: Pick<ProcessSpec, 'binaries' | 'moved' | 'sourceRoot' | 'mountPoint' | 'imageRoot'>,
): readonly string[] {
  const { binaries, sourceRoot, mountPoint, imageRoot } = spec;
  if (imageRoot !== undefined) return mountOptions(imageRoot, imageMounts(imageRoot));
  const moved = new Map([browserFilesOf(sourceRoot), ...spec.moved].flatMap(({ mounts }) => mounts));
  return [
    ...mountOptions('/', systemMounts(binaries)),
    ...[...moved, [mountPoint, sourceRoot] as const].flatMap(([path, realPath]) => ['--ro-bind', realPath, path]),
  ];
}

/** A symbolic link is copied, so that it resolves within the sandbox. */
function mountOptions(root: string, paths: readonly string[]): readonly string[] {
  return paths.flatMap((path) => {
    const realPath = join(root, path);
    return lstatSync(realPath).isSymbolicLink()
      ? ['--symlink', readlinkSync(realPath), path]
      : ['--ro-bind', realPath, path];
  });
}
