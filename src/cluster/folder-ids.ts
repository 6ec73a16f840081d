/**
 * Recognizes a replica that has come back with another data folder. Each folder has a random id in the file `id`, and
 * keeps the first id that it has seen of each replica in `peers/NAME`. Without that:
 *
 *     1. s1r1 and s1r3 commit a message, which s1r2 lacks.
 *     2. s1r3 loses its disk, and an operator runs `--init` again.
 *     3. s1r1 stops, and s1r3 votes for s1r2, because its own log is empty.
 *     4. s1r2 leads without the message, and overwrites it when s1r1 returns.
 *
 * A node uses an id only after it is durable. So a crash cannot change an id that another node has seen, and a node
 * cannot forget a replica whose packets it has handled.
 */
import { randomBytes } from 'node:crypto';
import { mkdir, readFile, rename } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { InputError } from '../scenario/errors.ts';
import type { ClusterServer } from './config.ts';
import { withFolderErrors, writeSynced } from './data-folder.ts';
import { privateFolderMode, sync } from './disk.ts';

export class FolderIds {
  readonly own: string;
  readonly #folder: string;
  /** The records that this process has synced, by the name of the replica. */
  readonly #durable = new Map<string, string>();
  /** Two handshakes with one replica may overlap, so each access to a record waits for the previous one. */
  #lastAccess: Promise<unknown> = Promise.resolve();

  private constructor(folder: string, own: string) {
    this.#folder = folder;
    this.own = own;
  }

  /** Gives the folder an id if it has none. The caller must hold the folder's lock. @throws InputError */
  static open({ folder, spec }: ClusterServer): Promise<FolderIds> {
    return withFolderErrors(folder, async () => {
      await mkdir(join(folder, 'peers'), { recursive: true, mode: privateFolderMode });
      const file = join(folder, 'id');
      const own = await keepFirst(file, randomBytes(16).toString('hex'));
      if (/^[\da-f]{32}$/.test(own)) return new FolderIds(folder, own);
      const remedy = `replace it with peers/${spec.name} from the folder of another node; if no node has that file, delete this one`;
      throw InputError.of(file, 'this file is damaged', remedy);
    });
  }

  recordFileOf({ spec }: ClusterServer): string {
    return join(this.#folder, 'peers', encodeURIComponent(spec.name));
  }

  /**
   * Whether `id` is the recorded id of the peer. The first id of a replica is recorded. Other nodes have no votes or log
   * to lose, so they may return with any folder. Rejects if the disk fails.
   */
  async recognizes(peer: ClusterServer, id: string): Promise<boolean> {
    const { name, role } = peer.spec;
    if (role !== 'replica' || this.#durable.get(name) === id) return true;
    const access = this.#lastAccess.then(() => keepFirst(this.recordFileOf(peer), id));
    this.#lastAccess = access.catch(() => undefined);
    const recorded = await access;
    this.#durable.set(name, recorded);
    return recorded === id;
  }
}

/** Writes `id` to the file atomically, unless the file exists. Returns the id in the file, which is then durable. */
async function keepFirst(file: string, id: string): Promise<string> {
  let kept = id;
  try {
    kept = (await readFile(file, 'utf8')).trim();
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
    await writeSynced(`${file}.partial`, `${id}\n`);
    await rename(`${file}.partial`, file);
  }
  // Also for an existing file, because an earlier process may have died between its rename and this sync.
  await sync(dirname(file));
  return kept;
}
