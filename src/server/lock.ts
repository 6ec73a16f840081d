/**
 * An exclusive lock on a folder. The holder listens on a Unix socket in the folder. The kernel closes it when the
 * process dies, so a dead process never holds the lock, and a paused one keeps it. Each process first creates its own
 * socket, and then looks for other sockets. So if two processes start together, at least one sees the other.
 *
 * A socket refuses connections between `bind` and `listen`, so it may be removed as if its process were dead. Only the
 * holder removes sockets. A process that then sees no holder, and still has its socket, cannot lose the socket later.
 */
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { closeSync, existsSync, openSync } from 'node:fs';
import { readdir, rm } from 'node:fs/promises';
import { connect, createServer } from 'node:net';
import { join } from 'node:path';

export const isLockFile = (name: string): boolean => /^lock-\d+-[\da-f]+$/.test(name);

/** The whole path of a Unix socket has at most 104 bytes. */
const maxFolderBytes = 80;

export type Lock = { readonly release: () => Promise<void> } | { readonly holderPid: number };

export async function lockFolder(folder: string): Promise<Lock> {
  const handle = Buffer.byteLength(folder) > maxFolderBytes ? openSync(folder, 'r') : undefined;
  // Only Linux has /proc/self/fd. On other systems, `listen` fails for a long path.
  const shortPath = handle === undefined ? folder : `/proc/self/fd/${handle}`;
  const own = `lock-${process.pid}-${randomBytes(4).toString('hex')}`;
  const server = createServer((socket) => socket.destroy());
  await once(server.listen(join(shortPath, own)).unref(), 'listening');
  const release = async () => {
    await new Promise((resolve) => server.close(resolve));
    if (handle !== undefined) closeSync(handle);
  };
  const others = (await readdir(folder)).filter((name) => name !== own && isLockFile(name));
  for (const name of others) {
    if (await isHeld(join(shortPath, name))) {
      await release();
      return { holderPid: Number(name.split('-')[1]) };
    }
  }
  if (!existsSync(join(folder, own))) {
    await release();
    return lockFolder(folder);
  }
  for (const name of others) await rm(join(folder, name), { force: true });
  return { release };
}

async function isHeld(path: string): Promise<boolean> {
  const socket = connect(path);
  try {
    await once(socket, 'connect');
    return true;
  } catch (error) {
    // Other errors, such as a full backlog, do not show that the holder is dead.
    return !['ECONNREFUSED', 'ENOENT'].includes((error as NodeJS.ErrnoException).code ?? '');
  } finally {
    socket.destroy();
  }
}
