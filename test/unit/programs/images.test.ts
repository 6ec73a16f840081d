import { execFileSync, spawnSync } from 'node:child_process';
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { gzipSync, zstdCompressSync } from 'node:zlib';
import { beforeEach, describe, expect, it, vi } from 'vitest';
import { trimCache } from '../../../src/programs/images/cache.ts';
import { type Image, ImageError } from '../../../src/programs/images/image.ts';
import { imageOf } from '../../../src/programs/images/store.ts';
import { craftedImage, digestOf, isolateImages, Layout, type TarEntry, tarOf } from '../../support/images.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

const pidOfEndedProcess = () => spawnSync('sh', ['-c', ':']).pid;

let cache: string;
beforeEach(() => {
  cache = join(isolateImages(), 'tutti/images');
});

const file = (path: string, text = path): TarEntry => ({ path, text });
const symlink = (path: string, linkpath: string): TarEntry => ({ path, linkpath, type: 'SymbolicLink' });
const hardLink = (path: string, linkpath: string): TarEntry => ({ path, linkpath, type: 'Link' });
const withLayers = (...layers: readonly TarEntry[][]) => craftedImage(layers.map((entries) => tarOf(...entries)));
const unpacked = (...layers: readonly TarEntry[][]) => imageOf(withLayers(...layers), '.');
const pathsOf = ({ files }: Image) => [...files.keys()].sort();
const read = ({ root }: Image, path: string) => readFileSync(root + path, 'utf8');
const workFolders = () => readdirSync(join(cache, 'work', hostname()));
const tar = tarOf(file('a', 'x'.repeat(2_000)));

function expectRefusal(reference: string, message: RegExp): void {
  mkdirSync(join(cache, 'work', hostname()), { recursive: true });
  expect(() => imageOf(reference, '.')).toThrow(message);
  expect(() => imageOf(reference, '.')).toThrow(ImageError);
  expect([readdirSync(cache), workFolders()]).toEqual([['work'], []]);
}

describe('layers', () => {
  it('replace files and directories, and merge directories', () => {
    const image = unpacked(
      [file('d/a'), file('d/b'), file('e/a'), file('f')],
      [{ path: 'd', type: 'Directory', uid: 7 }, file('d/b', 'new'), file('e'), file('./f/a')],
      [],
    );
    expect(pathsOf(image)).toEqual(['/', '/d', '/d/a', '/d/b', '/e', '/f', '/f/a']);
    expect([read(image, '/d/b'), image.files.get('/d')?.uid]).toEqual(['new', 7]);
  });

  it('hide only the files of earlier layers, wherever the whiteout stands', () => {
    const image = unpacked(
      [file('gone/a'), file('o/old'), file('o/sub/old'), file('kept')],
      [file('.wh.gone'), file('o/sub/new'), file('o/.wh..wh..opq'), file('o/new'), file('own'), file('.wh.own')],
    );
    expect(pathsOf(image)).toEqual(['/', '/kept', '/o', '/o/new', '/o/sub', '/o/sub/new', '/own']);
  });

  it('may have whiteouts with a link name, as buildah writes them', () => {
    expect(pathsOf(unpacked([file('a'), file('b')], [{ path: '.wh.a', linkpath: 'other' }]))).toEqual(['/', '/b']);
  });

  it.each(['gnu', 'pax'])('have long names in the format %s', (format) => {
    const name = 'é'.repeat(80);
    const folder = temporaryFolder({ [`${name}/a`]: 'x'.repeat(200_001), last: '' });
    symlinkSync(`${name}/a`, join(folder, 'link'));
    const layer = execFileSync('tar', ['-c', `--format=${format}`, '-C', folder, name, 'link', 'last']);
    const image = imageOf(craftedImage([layer]), '.');
    expect(pathsOf(image)).toEqual(['/', '/last', '/link', `/${name}`, `/${name}/a`]);
    expect(read(image, '/link')).toHaveLength(200_001);
  });

  it('may be compressed with zstd, in several frames and with skippable ones, as zstd:chunked is', () => {
    const skippable = Buffer.from('502a4d180200000001ff', 'hex');
    const inFrames = (each: Buffer) =>
      Buffer.concat([zstdCompressSync(each.subarray(0, 700)), zstdCompressSync(each.subarray(700)), skippable]);
    expect(read(imageOf(craftedImage([tar], {}, inFrames), '.'), '/a')).toHaveLength(2_000);
  });

  it('keep hard links, also if a later layer replaces one name', () => {
    const image = unpacked([file('a', 'old'), hardLink('b', 'a')], [hardLink('c', '/b'), file('a', 'new')]);
    expect(['/a', '/b', '/c'].map((path) => read(image, path))).toEqual(['new', 'old', 'old']);
    expect(statSync(`${image.root}/c`).nlink).toBe(2);
  });

  it('keep owners and modes apart from the real files, which are readable and never setuid', () => {
    const attributes = { uid: 999, gid: 42, mode: 0o4000 };
    const secret = { ...file('d/secret'), ...attributes, mtime: new Date(5_000) };
    const image = unpacked([{ path: 'd', type: 'Directory', mode: 0 }, secret]);
    expect(image.files.get('/d/secret')).toEqual({ ...attributes, mtimeMs: 5_000 });
    expect(image.files.get('/d')?.mode).toBe(0);
    expect(['/d', '/d/secret'].map((path) => statSync(image.root + path).mode & 0o7700)).toEqual([0o700, 0o400]);
  });
});

describe('a hostile layer', () => {
  it('stays in the image with absolute paths and symbolic links', () => {
    const outside = temporaryFolder({ victim: 'safe' });
    const image = unpacked(
      [symlink('abs', outside), symlink('rel', `${'../'.repeat(12)}${outside}`), file('abs/a')],
      [symlink('last', `${outside}/victim`), file('abs/.wh.victim'), file('rel/b'), file(`${outside}/c`)],
      [file('last'), file('.wh...'), file('.wh..')],
    );
    expect([readdirSync(outside), readFileSync(`${outside}/victim`, 'utf8')]).toEqual([['victim'], 'safe']);
    expect(readdirSync(image.root + outside)).toEqual(['a', 'b', 'c']);
    expect(readlinkSync(`${image.root}/abs`)).toBe(outside);
  });

  it('creates no devices or FIFOs', () => {
    const image = unpacked([{ path: 'a', type: 'BlockDevice' }, { path: 'b', type: 'FIFO' }, hardLink('c', 'a')]);
    expect([pathsOf(image), readdirSync(image.root)]).toEqual([['/'], []]);
  });

  it.each<[string, TarEntry[][], RegExp]>([
    ['a path with ..', [[file('a/../../b')]], /leads out/],
    ['a hard link with ..', [[hardLink('a', '../../etc/passwd')]], /leads out/],
    ['a hard link to the real machine', [[hardLink('a', '/etc/passwd')]], /hard link/],
    ['a hard link through a symbolic link', [[symlink('e', '/etc')], [hardLink('a', 'e/passwd')]], /hard link/],
    ['a hard link to a directory', [[file('d/a'), hardLink('d/loop', 'd')]], /hard link/],
    ['a loop of links', [[symlink('a', 'b'), symlink('b', 'a'), file('a/c')]], /symbolic links/],
    ['a link as the root', [[symlink('.', '/etc')]], /root/],
    ['a sparse file', [[{ path: 'a', type: 'SparseFile' }]], /SparseFile/],
    [
      'a name that is too long',
      [[{ ...file('name', 'n'.repeat(256)), type: 'NextFileHasLongPath' }, file('n')]],
      /too long/,
    ],
  ])('is refused for %s', (_, layers, message) => expectRefusal(withLayers(...layers), message));

  it.each([gzipSync, zstdCompressSync])('is refused as a bomb of %o', (compress) => {
    const zeros = compress(Buffer.alloc(2 ** 24));
    const bomb = () => Buffer.concat([compress(tar), ...Array<Buffer>(64).fill(zeros)]);
    expect(() => imageOf(craftedImage([tar], {}, bomb), '.')).toThrow(/expands/);
  });
});

describe('bad input', () => {
  it.each<[string, () => string, RegExp]>([
    ['truncated gzip', () => craftedImage([tar], {}, (each) => gzipSync(each).subarray(0, -12)), /cannot be read/],
    [
      'truncated zstd',
      () => craftedImage([tar], {}, (each) => zstdCompressSync(each).subarray(0, -4)),
      /cannot be read/,
    ],
    ['damaged gzip', () => craftedImage([tar], {}, (each) => gzipSync(each).fill(7, 20, 40)), /cannot be read/],
    ['gzip in gzip', () => craftedImage([gzipSync(tar)]), /tar file/],
    ['a truncated file', () => craftedImage([tar.subarray(0, 1_024)]), /truncated/],
    ['a truncated header', () => craftedImage([tar.subarray(0, 100)]), /truncated/],
    ['no tar', () => craftedImage([Buffer.alloc(1_024, 'x')]), /tar file/],
    ['another layer', () => craftedImage([tar], {}, () => tarOf(file('b'))), /digest/],
    ['another architecture', () => craftedImage([tar], { architecture: 'riscv64' }), /riscv64/],
    ['a path as digest', () => new Layout().tag({ digest: 'sha256:../../../etc/passwd' }), /format/],
    ['a missing blob', () => new Layout().tag({ digest: digestOf(tar) }), /lacks/],
    ['a missing tag', () => craftedImage([tar]).replace(/v1$/, 'v2'), /tag "v2"/],
    ['a missing folder', () => 'oci:nowhere:v1', /no folder/],
    ['a missing archive', () => 'docker-archive:nowhere.tar', /no file/],
    ['an option as name', () => '--help', /not a valid image name/],
    ['a transport as name', () => 'dir:/etc', /not a valid image name/],
  ])('%s is one error, and leaves nothing in the cache', (_, reference, message) =>
    expectRefusal(reference(), message),
  );

  it('a changed manifest is noticed', () => {
    const layout = new Layout();
    const manifest = layout.addImage([tar]);
    writeFileSync(layout.pathOf(manifest.digest), ' ', { flag: 'a' });
    expectRefusal(layout.tag(manifest), /digest/);
  });

  it('a missing tool is named', () => {
    vi.stubEnv('PATH', temporaryFolder());
    expectRefusal('redis:7', /skopeo/);
    expect(() => imageOf({ build: '.' }, '.')).toThrow(/buildah/);
  });
});

describe('the store', () => {
  it('takes our platform from an index', () => {
    const layout = new Layout();
    const manifests = ['arm64', 'amd64'].map((architecture) => ({
      ...layout.addImage([tarOf(file(architecture))], { architecture }),
      platform: { os: 'linux', architecture },
    }));
    expect(pathsOf(imageOf(layout.tag(layout.addBlob({ manifests })), '.'))).toEqual([
      '/',
      process.arch === 'arm64' ? '/arm64' : '/amd64',
    ]);
  });

  it('unpacks once, with progress, and again if the entry is damaged', () => {
    const shown: unknown[] = [];
    const listener = (text: unknown) => shown.push(text);
    subscribe('tutti:progress', listener);
    const { root } = imageOf(craftedImage([tar]), '.');
    expect(imageOf(craftedImage([tar]), '.').root).toBe(root);
    unsubscribe('tutti:progress', listener);
    expect(shown).toEqual([expect.stringContaining('100%')]);
    rmSync(root, { recursive: true });
    expect(read(imageOf(craftedImage([tar]), '.'), '/a')).toHaveLength(2_000);
  });

  it('removes the work folder of a killed process, and no other', () => {
    for (const pid of [pidOfEndedProcess(), process.ppid])
      mkdirSync(join(cache, 'work', hostname(), `${pid}-x/entry`), { recursive: true });
    unpacked([file('a')]);
    expect(workFolders()).toEqual([`${process.ppid}-x`]);
  });
});

describe('the limit of the cache', () => {
  const dayMs = 24 * 60 * 60 * 1_000;
  const ago = (days: number) => new Date(Date.now() - days * dayMs);
  const leasesOf = ({ root }: Image) => join(root, '../leases');
  const isCached = ({ root }: Image) => existsSync(root);

  /** An image of 400 kB. `holder` gets the name of our lease, and gives the name of the lease that stays. */
  function usedImage(name: string, daysAgo: number, holder?: (own: string) => string): Image {
    const image = unpacked([file(name, 'x'.repeat(400_000)), hardLink('link', name)]);
    const leases = leasesOf(image);
    const [own = ''] = readdirSync(leases);
    if (holder === undefined) rmSync(join(leases, own));
    else renameSync(join(leases, own), join(leases, holder(own)));
    for (const path of [...readdirSync(leases), '.']) utimesSync(join(leases, path), ago(daysAgo), ago(daysAgo));
    return image;
  }
  const ofProcess = (pid: number) => (own: string) => own.replace(/\d+$/, String(pid));

  it('evicts the least recently used images, and only as many as it must', () => {
    vi.stubEnv('TUTTI_CACHE_SIZE', '1MB');
    const images = [usedImage('a', 1), usedImage('b', 4), usedImage('c', 2), usedImage('d', 3)];
    trimCache();
    expect(images.map(isCached)).toEqual([true, false, true, false]);
    expect(workFolders()).toEqual([]);
  });

  it('spares each image that a live process may use', () => {
    vi.stubEnv('TUTTI_CACHE_SIZE', '0');
    const images = {
      ours: usedImage('a', 9, ofProcess(process.pid)),
      live: usedImage('b', 9, ofProcess(process.ppid)),
      killed: usedImage('c', 0, ofProcess(pidOfEndedProcess())),
      otherContainer: usedImage('d', 1, () => 'other-1'),
      expired: usedImage('e', 9, () => 'other-1'),
    };
    trimCache();
    expect(Object.entries(images).flatMap(([name, image]) => (isCached(image) ? name : []))).toEqual([
      'ours',
      'live',
      'otherContainer',
    ]);
  });

  it('finishes an eviction that was interrupted, and never serves that image', () => {
    const abandoned = usedImage('a', 0);
    const needed = usedImage('b', 0);
    for (const image of [abandoned, needed]) rmSync(leasesOf(image), { recursive: true });
    unpacked([file('b', 'x'.repeat(400_000)), hardLink('link', 'b')]);
    trimCache();
    expect([abandoned, needed].map(isCached)).toEqual([false, true]);
  });

  it('does not spare the work folder of a killed process', () => {
    mkdirSync(join(cache, 'work', hostname(), `${pidOfEndedProcess()}-x/entry`), { recursive: true });
    trimCache();
    expect(workFolders()).toEqual([]);
  });

  it('is an amount with a unit', () => {
    vi.stubEnv('TUTTI_CACHE_SIZE', 'plenty');
    expect(() => unpacked([file('a')])).toThrow(/TUTTI_CACHE_SIZE: .*plenty/);
  });
});
