/**
 * The unpacked images in the user's cache folder, by digest. An entry is built in a work folder and appears by one
 * rename, so processes need no lock, and a killed one leaves only its work folder.
 */
import { createHash } from 'node:crypto';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { deserialize, serialize } from 'node:v8';
import { defined } from '../../base/assert.ts';
import { cacheFolder } from '../cache-folder.ts';
import { orUndefined } from '../machine/files/source-tree.ts';
import type { PackedImage } from './formats.ts';
import type { Image } from './image.ts';
import { unpack } from './unpacker.ts';

/** By the folder of the entry. */
const loaded = new Map<string, Image>();

export const imagesFolder = (): string => cacheFolder('images');
const entryOf = (digest: string) => join(imagesFolder(), digest.replace(':', '-'));
const aliasFile = (alias: string) => join(imagesFolder(), 'aliases', createHash('sha256').update(alias).digest('hex'));

export function cachedImage(digest: string): Image | undefined {
  const entry = entryOf(digest);
  const root = join(entry, 'root');
  if (!existsSync(root)) return undefined;
  const image = loaded.get(entry) ?? orUndefined(() => ({ ...deserialize(readFileSync(join(entry, 'image'))), root }));
  if (image !== undefined) loaded.set(entry, image);
  return image;
}

/** An alias names an image whose digest takes a download or an export to learn. */
export function imageWithAlias(alias: string): Image | undefined {
  const digest = orUndefined(() => readFileSync(aliasFile(alias), 'utf8'));
  return digest === undefined ? undefined : cachedImage(digest);
}

export function setAlias(alias: string, image: Image): Image {
  inWorkFolder((work) => {
    mkdirSync(join(imagesFolder(), 'aliases'), { recursive: true });
    writeFileSync(join(work, 'alias'), image.digest);
    renameSync(join(work, 'alias'), aliasFile(alias));
  });
  return image;
}

/** Unpacks the image unless the cache has it. */
export function addToCache({ digest, config, layers }: PackedImage, label: string): Image {
  const cached = cachedImage(digest);
  if (cached !== undefined) return cached;
  inWorkFolder((work) => {
    const draft = join(work, 'entry');
    const entry = entryOf(digest);
    mkdirSync(draft);
    const files = unpack(layers, work, label).writeTo(join(draft, 'root'));
    writeFileSync(join(draft, 'image'), serialize({ digest, config, files }));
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
