/**
 * The unpacked images in the user's cache folder, by digest. An entry is built in a work folder and appears by one
 * rename, so processes need no lock, and a killed one leaves only its work folder. The least recently used entries
 * are evicted beyond a limit.
 */
import { createHash } from 'node:crypto';
import {
  existsSync,
  lstatSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { hostname } from 'node:os';
import { basename, join } from 'node:path';
import { deserialize, serialize } from 'node:v8';
import { defined } from '../../base/assert.ts';
import { memory, readQuantity } from '../../scenario/values/units.ts';
import { cacheFolder } from '../cache-folder.ts';
import { orUndefined } from '../machine/files/source-tree.ts';
import type { PackedImage } from './formats.ts';
import { type Image, ImageError } from './image.ts';
import { closeIfUnused, lastUseMs, takeLease } from './leases.ts';
import { unpack } from './unpacker.ts';

const defaultLimit = '5GB';

/** By the folder of the entry. */
const loaded = new Map<string, Image>();

export const imagesFolder = (): string => cacheFolder('images');
const entryOf = (digest: string) => join(imagesFolder(), digest.replace(':', '-'));
const leasesOf = (entry: string) => join(entry, 'leases');
const aliasesFolder = () => join(imagesFolder(), 'aliases');
const aliasFile = (alias: string) => join(aliasesFolder(), createHash('sha256').update(alias).digest('hex'));

/** The image stays in the cache until this process ends. */
export function cachedImage(digest: string): Image | undefined {
  const entry = entryOf(digest);
  const root = join(entry, 'root');
  if (!takeLease(leasesOf(entry)) || !existsSync(root)) return undefined;
  const image = loaded.get(entry) ?? orUndefined(() => ({ ...deserialize(readFileSync(join(entry, 'image'))), root }));
  if (image !== undefined) loaded.set(entry, image);
  return image;
}

/** An alias names an image whose digest takes a download or an export to learn. */
export function imageWithAlias(alias: string): Image | undefined {
  const digest = digestOfAlias(alias);
  return digest === undefined ? undefined : cachedImage(digest);
}

function digestOfAlias(alias: string): string | undefined {
  return orUndefined(() => readFileSync(aliasFile(alias), 'utf8'));
}

export function setAlias(alias: string, image: Image): Image {
  // A read-only cache must work.
  if (digestOfAlias(alias) === image.digest) return image;
  inWorkFolder((work) => {
    mkdirSync(aliasesFolder(), { recursive: true });
    writeFileSync(join(work, 'alias'), image.digest);
    renameSync(join(work, 'alias'), aliasFile(alias));
  });
  return image;
}

/** The digest by which a repository serves the image. It is that of a manifest, which the image does not contain. */
export function registryDigestOf(image: Image, repository: string): string | undefined {
  return orUndefined(() => readFileSync(registryFile(image, repository), 'utf8')) || undefined;
}

export function setRegistryDigest(image: Image, repository: string, digest: string): void {
  // A read-only cache must work.
  orUndefined(() => writeFileSync(registryFile(image, repository), digest, { flag: 'wx' }));
}

function registryFile({ digest }: Image, repository: string): string {
  return join(entryOf(digest), `digest-in-${encodeURIComponent(repository)}`);
}

/** Unpacks the image unless the cache has it. */
export function addToCache({ digest, config, layers }: PackedImage, label: string): Image {
  const cached = cachedImage(digest);
  if (cached !== undefined) return cached;
  inWorkFolder((work) => {
    const draft = join(work, 'entry');
    const entry = entryOf(digest);
    mkdirSync(leasesOf(draft), { recursive: true });
    const files = unpack(layers, work, label).writeTo(join(draft, 'root'));
    writeFileSync(join(draft, 'image'), serialize({ digest, config, files }));
    writeFileSync(join(draft, 'size'), String(diskUsage(join(draft, 'root'), files.keys())));
    // The lease moves with the entry, so no other process evicts it before its first use.
    takeLease(leasesOf(draft));
    // Only a damaged entry is replaced: another process may use a sound one.
    if (existsSync(entry) && cachedImage(digest) === undefined) orUndefined(() => renameSync(entry, join(work, 'old')));
    try {
      renameSync(draft, entry);
    } catch (error) {
      if (cachedImage(digest) === undefined) throw error;
    }
  });
  return defined(cachedImage(digest), 'the image that was just stored');
}

/** In bytes. Hard links count once. */
function diskUsage(root: string, paths: Iterable<string>): number {
  const statuses = Array.from(paths, (path) => lstatSync(root + path));
  const blocksByInode = new Map(statuses.map(({ ino, blocks }) => [ino, blocks]));
  return 512 * [...blocksByInode.values()].reduce((sum, blocks) => sum + blocks, 0);
}

/** In bytes. @throws ImageError */
export function cacheLimit(): number {
  const read = readQuantity(memory, process.env.TUTTI_CACHE_SIZE || defaultLimit);
  if ('value' in read) return read.value * 2 ** 20;
  throw new ImageError(`TUTTI_CACHE_SIZE: ${read.problem}`, 'write it as 800MB or 20GB');
}

/**
 * Evicts the least recently used images until the rest fits the limit. An image that a live process uses stays, even
 * beyond the limit. Call it when all images of a scenario are loaded, so that none evicts the next.
 */
export function trimCache(): void {
  // The cache may be read-only, and another process may evict the same entry. A work folder sweeps abandoned ones.
  orUndefined(() => inWorkFolder(evictExcess));
}

function evictExcess(work: string): void {
  const entries = readdirSync(imagesFolder())
    .filter((name) => name.startsWith('sha256-'))
    .map((name) => usageOf(join(imagesFolder(), name)))
    .sort((a, b) => a.usedMs - b.usedMs);
  let excessBytes = entries.reduce((sum, { bytes }) => sum + bytes, 0) - cacheLimit();
  for (const { entry, bytes, usedMs } of entries) {
    const isDue = excessBytes > 0 || usedMs === 0;
    if (!isDue || !closeIfUnused(leasesOf(entry))) continue;
    orUndefined(() => evict(entry, work));
    excessBytes -= bytes;
  }
}

/** `usedMs` is 0 for an entry whose eviction was interrupted. */
function usageOf(entry: string) {
  const bytes = Number(orUndefined(() => readFileSync(join(entry, 'size'), 'utf8'))) || 0;
  return { entry, bytes, usedMs: lastUseMs(leasesOf(entry)) ?? 0 };
}

function evict(entry: string, work: string): void {
  renameSync(entry, join(work, basename(entry)));
  for (const name of readdirSync(aliasesFolder())) {
    const file = join(aliasesFolder(), name);
    if (entryOf(readFileSync(file, 'utf8')) === entry) rmSync(file);
  }
}

export function inWorkFolder<T>(use: (folder: string) => T): T {
  const parent = join(imagesFolder(), 'work', hostname());
  mkdirSync(parent, { recursive: true, mode: 0o700 });
  const folder = mkdtempSync(join(parent, `${process.pid}-`));
  try {
    for (const name of readdirSync(parent).filter((each) => !existsSync(`/proc/${Number.parseInt(each, 10)}`))) {
      // If its process lives in another PID namespace, the rename makes it fail instead of storing half an image.
      orUndefined(() => renameSync(join(parent, name), join(folder, name)));
      rmSync(join(folder, name), { recursive: true, force: true });
    }
    return use(folder);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}
