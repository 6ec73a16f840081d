/** Makes images for tests: crafted layer by layer, or built with buildah. */
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { copyFileSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { Header, type HeaderData } from 'tar/core/raw';
import { onTestFinished, vi } from 'vitest';
import { processor } from '../../src/programs/linux/processor/index.ts';
import { temporaryFolder } from './temporary-folder.ts';

/** For `describeLinux`. */
export const imageTools = ['buildah', 'busybox'];

/** The variables for a cache and a store of buildah in this folder. The store needs no mounts. */
export function imageEnvironment(folder: string): Record<string, string> {
  const storage = `[storage]\ndriver = "vfs"\ngraphroot = "${folder}/graph"\nrunroot = "${folder}/run"\n`;
  writeFileSync(join(folder, 'storage.conf'), storage);
  return { XDG_CACHE_HOME: folder, CONTAINERS_STORAGE_CONF: join(folder, 'storage.conf'), BUILDAH_ISOLATION: 'chroot' };
}

/** Gives the test its own cache and its own store of buildah. Returns their folder. */
export function isolateImages(): string {
  const folder = temporaryFolder();
  for (const [name, value] of Object.entries(imageEnvironment(folder))) vi.stubEnv(name, value);
  onTestFinished(() => void vi.unstubAllEnvs());
  return folder;
}

/** A build context whose Dockerfile begins with busybox in /bin, and goes on with `instructions`. */
export function busyboxContext(instructions: string, files: Readonly<Record<string, string>> = {}): string {
  const folder = temporaryFolder({ ...files, Dockerfile: `FROM scratch\nCOPY bin /bin\n${instructions}\n` });
  mkdirSync(join(folder, 'bin'));
  copyFileSync('/bin/busybox', join(folder, 'bin/busybox'));
  const applets = execFileSync('/bin/busybox', ['--list'], { encoding: 'utf8' }).trim().split('\n');
  for (const name of applets) if (name !== 'busybox') symlinkSync('busybox', join(folder, 'bin', name));
  return folder;
}

export type TarEntry = HeaderData & { readonly text?: string };

export function tarOf(...entries: readonly TarEntry[]): Buffer {
  const blocks = entries.flatMap(({ text = '', ...fields }) => {
    const header = new Header({ type: 'File', mode: 0o644, size: text.length, ...fields });
    header.encode();
    return [header.block!, Buffer.from(text), Buffer.alloc(-text.length & 511)];
  });
  return Buffer.concat([...blocks, Buffer.alloc(1_024)]);
}

export const digestOf = (bytes: Buffer) => `sha256:${createHash('sha256').update(bytes).digest('hex')}`;

/** A folder in the OCI layout. */
export class Layout {
  readonly folder = temporaryFolder();

  pathOf(digest: string): string {
    return join(this.folder, 'blobs', digest.replace(':', '/'));
  }

  /** Returns its descriptor. */
  addBlob(content: Buffer | object) {
    const bytes = Buffer.isBuffer(content) ? content : Buffer.from(JSON.stringify(content));
    mkdirSync(join(this.folder, 'blobs/sha256'), { recursive: true });
    writeFileSync(this.pathOf(digestOf(bytes)), bytes);
    return { digest: digestOf(bytes), size: bytes.length };
  }

  /** Returns the descriptor of its manifest. */
  addImage(tars: readonly Buffer[], fields: object = {}, compress: (tar: Buffer) => Buffer = gzipSync) {
    const rootfs = { type: 'layers', diff_ids: tars.map(digestOf) };
    const config = this.addBlob({ os: 'linux', architecture: processor.names.image, rootfs, ...fields });
    return this.addBlob({ config, layers: tars.map((tar) => this.addBlob(compress(tar))) });
  }

  /** Returns the reference. */
  tag(descriptor: object): string {
    const manifests = [{ ...descriptor, annotations: { 'org.opencontainers.image.ref.name': 'v1' } }];
    writeFileSync(join(this.folder, 'index.json'), JSON.stringify({ manifests }));
    return `oci:${this.folder}:v1`;
  }
}

/** The reference of a new layout with one image. */
export function craftedImage(...image: Parameters<Layout['addImage']>): string {
  const layout = new Layout();
  return layout.tag(layout.addImage(...image));
}
