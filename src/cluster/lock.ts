/**
 * An exclusive lock on a folder. The holder listens on a Unix socket in the folder. The kernel closes the socket when
 * the process dies, so a dead process never holds the lock, and a paused one keeps it. Each process first creates its
 * own socket, and then looks for other sockets. So if two processes start together, at least one sees the other.
 *
 * A socket refuses connections between `bind` and `listen`, so the holder may mistake it for a dead process's socket
 * and remove it. A process therefore checks that its own socket still exists after it has found no live socket, and
 * starts over if not. After that check the socket is safe, because only the lock holder removes sockets.
 */
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { closeSync, existsSync, openSync } from 'node:fs';
import { readdir, rm } from 'node:fs/promises';
import { connect, createServer } from 'node:net';
import { join } from 'node:path';

export const isLockFile = (name: string): boolean => /^lock-\d+-[\da-f]+$/.test(name);

/** The longest folder path to use directly. A Unix socket's path is limited to 104 bytes, including its file name. */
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
    // Only these two errors prove that the lock holder is dead. Others, such as a full backlog, count as alive.
    return !['ECONNREFUSED', 'ENOENT'].includes((error as NodeJS.ErrnoException).code ?? '');
  } finally {
    socket.destroy();
  }
}
