/**
 * A file system that several machines mount. They see each change at once, because they share one page cache. The disk
 * faults of a machine reach only the files that no other running machine writes.
 */
import { posix } from 'node:path';
import { defined } from '../../../base/assert.ts';
import type { FileSystemModel, PowerLoss } from '../../../simulator/disk/context.ts';
import type { Device } from '../../../simulator/disk/volume.ts';
import type { SparedVolume } from '../../../simulator/index.ts';
import type { Inode } from './inode.ts';
import { type DiskImage, InstallError, Overlay } from './overlay.ts';
import { isWithin } from './source-tree.ts';

/** The files at `path` of a disk, with which a volume may begin. */
export interface Seed {
  readonly image: DiskImage;
  readonly path: string;
}

export interface Mounter {
  readonly node: string;
  /** The nodes of its program that mount the volume. They run the same code, so all are writers once one writes. */
  readonly instances: readonly string[];
}

interface VolumePlan {
  readonly name: string;
  /** From 1. */
  readonly number: number;
  /** In the order in which the containers are created. */
  seeds(): readonly Seed[];
  /** The folders of the volume that some machine mounts. */
  readonly subpaths: readonly string[];
  /** A machine reads where another one writes. */
  onContact(writer: string, reader: string): void;
}

/** Each volume has its own range of inode numbers. */
const inodesPerVolume = 2 ** 24;

/** Its methods take paths within `overlay`. */
export class SharedVolume {
  readonly name: string;
  readonly number: number;
  /** The machines whose process has bound a socket, opened a FIFO or mapped a file. */
  readonly holders = new Map<Inode, Set<string>>();
  readonly #plan: VolumePlan;
  /**
   * By region: the machines that have written, and whose program has not ended for good. A region is a mounted folder,
   * without those below it. So a database in `./tmp/db` stays a lone writer beside an application that mounts `.`.
   */
  readonly #writers = new Map<string, Map<string, Mounter>>();
  /** The regions that have had several writers since the startup of the run. */
  readonly #spared = new Map<string, readonly string[]>();
  /** `device` belongs to the last writer. It only runs the timers of the journal and the flusher. */
  #files: { readonly overlay: Overlay; readonly root: Inode; readonly device: Device } | undefined;

  constructor(plan: VolumePlan) {
    this.name = plan.name;
    this.number = plan.number;
    this.#plan = plan;
  }

  get overlay(): Overlay {
    return defined(this.#files, 'the files of a mounted volume').overlay;
  }

  get sparedRegions(): readonly SparedVolume[] {
    return Array.from(this.#spared, ([subpath, writers]) => ({
      name: subpath === '' ? this.name : `${this.name}/${subpath}`,
      writers,
    }));
  }

  /** The root of a mount. A missing folder is created. @throws InstallError */
  mount(device: Device, subpath: string): Inode {
    this.#files ??= this.#format({ ...device });
    const { root } = this.#files;
    const node = this.overlay.findOrInstall(posix.join(root.path, subpath));
    if (!node.isWithin(root)) throw new InstallError(`${subpath} is a link that leads out of the volume ${this.name}`);
    return node;
  }

  /**
   * As in Docker, a new volume gets the files of the first container that has some at the mount point. If none has any,
   * the volume gets the owner and mode of the last container's folder.
   */
  #format(device: Device) {
    const firstInodeNumber = this.number * inodesPerVolume;
    let chosen: { overlay: Overlay; root: Inode } | undefined;
    for (const { image, path } of this.#plan.seeds()) {
      const overlay = new Overlay(device, { ...image, firstInodeNumber });
      const root = overlay.findOrInstall(path);
      if (root.kind !== 'directory' || overlay.list(root).length > 0) return { overlay, root, device };
      if (chosen === undefined || root.source !== undefined) chosen = { overlay, root };
    }
    return { ...defined(chosen, 'the seed of a volume'), device };
  }

  addWriter(path: string, writer: Mounter, device: Device): void {
    Object.assign(defined(this.#files, 'the files of a mounted volume').device, device);
    const region = this.#regionOf(path);
    this.#writers.getOrInsertComputed(region, () => new Map()).set(writer.node, writer);
    this.#recordIfSpared(region);
  }

  /** Syncs this writer's changes, so that a power loss of a later writer cannot lose them. */
  removeWriter(node: string): void {
    for (const [region, writers] of this.#writers)
      if (writers.delete(node)) this.#makeDurable((each) => each === region);
  }

  addRead(path: string, reader: string): void {
    for (const writer of this.#writers.get(this.#regionOf(path))?.keys() ?? [])
      if (writer !== reader) this.#plan.onContact(writer, reader);
  }

  isOnlyWriter(node: string, path: string): boolean {
    return this.#isOnlyWriterOf(this.#regionOf(path), node);
  }

  endStartup(): void {
    this.#spared.clear();
    for (const region of this.#writers.keys()) this.#recordIfSpared(region);
  }

  losePower(node: string, loss: PowerLoss, model: FileSystemModel): void {
    const written = [...this.#writers].flatMap(([region, { size }]) => (size > 0 ? region : []));
    const own = written.filter((region) => this.#isOnlyWriterOf(region, node));
    if (own.length === 0) return;
    const { overlay } = this;
    overlay.mappings.collectAllMappedWrites();
    if (own.length < written.length) {
      this.#makeDurable((region) => !own.includes(region));
      // The shared journal has committed this machine's directory entries too, so the run does not test its persistence.
      const writers = [...new Set(written.flatMap((region) => this.#writersOf(region)))].sort();
      for (const region of own) this.#spared.set(region, writers);
    }
    overlay.losePower(loss, model);
    overlay.mappings.reload();
  }

  /** Syncs the data of the chosen regions. All regions share one journal, so it commits all directory entries. */
  #makeDurable(isChosen: (region: string) => boolean): void {
    const files = this.overlay.linkedInodes().filter(({ path }) => isChosen(this.#regionOf(path)));
    this.overlay.makeDurable(files.flatMap(({ content }) => content ?? []));
  }

  #regionOf(path: string): string {
    const { root } = defined(this.#files, 'the files of a mounted volume');
    const outer = this.#plan.subpaths.filter((subpath) => subpath && isWithin(path, `${root.path}/${subpath}`));
    return outer.reduce((longest, each) => (each.length > longest.length ? each : longest), '');
  }

  #writersOf(region: string): readonly string[] {
    return [...new Set([...(this.#writers.get(region)?.values() ?? [])].flatMap(({ instances }) => instances))];
  }

  #isOnlyWriterOf(region: string, node: string): boolean {
    const writers = this.#writersOf(region);
    return writers.length === 1 && writers[0] === node;
  }

  #recordIfSpared(region: string): void {
    const writers = this.#writersOf(region);
    if (writers.length > (this.#spared.get(region)?.length ?? 1)) this.#spared.set(region, writers.toSorted());
  }
}
