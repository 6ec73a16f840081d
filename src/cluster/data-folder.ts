/**
 * The data folder of one node: `node.json` identifies node and cluster, `files/` is the node's disk, and `id` and
 * `peers/` belong to `folder-ids.ts`. Only `--init` creates a folder: a replica that starts empty by accident has
 * forgotten its votes, and could undo committed messages.
 */
import { mkdir, readdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import { InputError } from '../scenario/errors.ts';
import type { Cluster, ClusterServer } from './config.ts';
import { privateFileMode, privateFolderMode, sync } from './disk.ts';
import { isLockFile, lockFolder } from './lock.ts';

/** Increment this version when older files can no longer be read. */
const formatVersion = 1;
export const identityFile = 'node.json';
/** Marks a folder whose `initFolder` was interrupted. A second attempt may overwrite its files. */
const partialIdentityFile = 'node.json.partial';

type Identity = Cluster['identity'];

/** @throws InputError if the folder is not empty, or cannot be written. */
export function initFolder(cluster: Cluster, { folder, spec }: ClusterServer): Promise<void> {
  return withFolderErrors(folder, async () => {
    const firstCreated = await mkdir(folder, { recursive: true, mode: privateFolderMode });
    const release = await lock(folder);
    try {
      const names = (await readdir(folder)).filter((name) => !isLockFile(name) && name !== 'lost+found');
      if (names.includes(identityFile) || (names.length > 0 && !names.includes(partialIdentityFile))) {
        throw InputError.of(
          folder,
          `this folder is not empty: it has ${names[0]}`,
          '--init is for new nodes, and overwrites nothing',
        );
      }
      await writeSynced(
        join(folder, partialIdentityFile),
        `${JSON.stringify({ format: formatVersion, node: spec.name, ...cluster.identity })}\n`,
      );
      await sync(folder);
      const files = join(folder, 'files');
      await rm(files, { recursive: true, force: true });
      await mkdir(files, privateFolderMode);
      for (const [name, bytes] of spec.initialFiles?.() ?? []) await writeSynced(join(files, name), bytes);
      for (const path of [files, folder]) await sync(path);
      await rename(join(folder, partialIdentityFile), join(folder, identityFile));
      const existingAncestor = dirname(resolve(firstCreated ?? folder));
      for (let path = resolve(folder); path !== existingAncestor; path = dirname(path)) await sync(path);
      await sync(existingAncestor);
    } finally {
      await release();
    }
  });
}

/**
 * Locks the folder until this process ends, and returns the path of the node's disk.
 *
 * @throws InputError if the folder is missing, in use, or belongs to another node. The folder stays unchanged.
 */
export function openFolder(cluster: Cluster, { folder, spec }: ClusterServer): Promise<string> {
  return withFolderErrors(folder, async () => {
    const file = join(folder, identityFile);
    const found = migrated(await readIdentity(file), cluster);
    if (typeof found.format !== 'number')
      throw InputError.of(
        file,
        'this file is damaged',
        'copy this file from another node, and set its "node" field to the name of this node',
      );
    if (found.format !== formatVersion) {
      throw InputError.of(
        file,
        `the data has format ${found.format}, and this tutti reads format ${formatVersion}`,
        'start the node with the version of tutti that wrote the data',
      );
    }
    for (const [key, value] of Object.entries({ node: spec.name, ...cluster.identity })) {
      const stored = JSON.stringify(found[key]);
      const configured = JSON.stringify(value);
      if (stored !== configured)
        throw InputError.of(
          file,
          `this folder belongs to ${key} ${stored}, not to ${configured}`,
          `check \`data\` in ${cluster.file}; a data folder keeps the node name and cluster settings of its first start`,
        );
    }
    await lock(folder);
    return join(folder, 'files');
  });
}

/** `raft-chat` was named `rooms`. A user's own protocol may still have that name. */
function migrated(stored: Identity, { protocol }: Cluster): Identity {
  return stored.protocol === 'rooms' && protocol.name === 'raft-chat' ? { ...stored, protocol: protocol.name } : stored;
}

async function readIdentity(file: string): Promise<Identity> {
  try {
    return { ...JSON.parse(await readFile(file, 'utf8')) };
  } catch (error) {
    if (error instanceof SyntaxError) return {};
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
    const remedy =
      'before the first start, run this command with --init; if a replica has lost its data, replace it with a spare replica';
    throw InputError.of(dirname(file), `this is not a tutti data folder: it has no ${identityFile}`, remedy);
  }
}

async function lock(folder: string): Promise<() => Promise<void>> {
  const result = await lockFolder(folder);
  if ('release' in result) return result.release;
  throw InputError.of(folder, `this folder is in use by process ${result.holderPid}`, 'stop that process first');
}

export async function writeSynced(path: string, content: string | Uint8Array): Promise<void> {
  await writeFile(path, content, { mode: privateFileMode });
  await sync(path);
}

/** Converts errors of system calls into `InputError`s. */
export async function withFolderErrors<Value>(folder: string, action: () => Promise<Value>): Promise<Value> {
  try {
    return await action();
  } catch (error) {
    throw error instanceof Error && 'syscall' in error
      ? InputError.of(folder, `cannot be used: ${error.message}`)
      : error;
  }
}
