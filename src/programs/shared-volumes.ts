/** Finds the volumes that programs share, from their keys `shared` and `volumes-from`, and the files that each begins with. */
import { posix } from 'node:path';
import { defined } from '../base/assert.ts';
import { itemAt } from '../base/lists.ts';
import type { ProgramPlan } from '../scenario/types.ts';
import type { SparedVolume } from '../simulator/index.ts';
import type { Image } from './images/image.ts';
import type { Share } from './machine/files/mount.ts';
import { type DiskImage, realFiles } from './machine/files/overlay.ts';
import { find } from './machine/files/resolve-path.ts';
import type { SavedNode } from './machine/files/saved-tree.ts';
import { type Seed, SharedVolume } from './machine/files/shared-volume.ts';
import { fromImage, SourceNode, SourceTree } from './machine/files/source-tree.ts';

type Program = ProgramPlan & { readonly unpacked: Image | undefined };

/** A shared volume at one path of a program. */
export interface VolumeUse {
  readonly path: string;
  readonly volume: string;
  readonly subpath: string;
  /** Whether the volume may begin with the program's files at `path`. */
  readonly seeds: boolean;
  readonly isReadOnly: boolean;
  /** `volumes-from` takes the volumes of the first instance. The other instances keep their own. */
  readonly isOfFirstInstance: boolean;
}

export function volumeUsesOf(program: Program, programs: readonly Program[]): readonly VolumeUse[] {
  const lenders = (each: Program) => each['volumes-from'].map((entry) => entry.replace(/:ro$/, ''));
  const isLender = programs.some((other) => lenders(other).includes(program.name));
  return allUsesOf(program, programs, []).filter(({ isOfFirstInstance }) => isLender || !isOfFirstInstance);
}

/** Includes the mounts that only `volumes-from` would share. Of two for one path, the later counts. */
function allUsesOf(program: Program, programs: readonly Program[], borrowers: readonly Program[]): VolumeUse[] {
  const readOnly = program['read-only'].map((path) => posix.resolve(path));
  const useAt = (stated: string): VolumeUse => {
    const path = posix.resolve(stated);
    const volume = `${program.name}:${path}`;
    return { path, volume, subpath: '', seeds: true, isReadOnly: readOnly.includes(path), isOfFirstInstance: true };
  };
  const borrowed = program['volumes-from'].flatMap((entry) => {
    const lender = defined(
      programs.find(({ name }) => name === entry.replace(/:ro$/, '')),
      'the program of volumes-from',
    );
    const uses = borrowers.includes(lender) ? [] : allUsesOf(lender, programs, [...borrowers, program]);
    const isReadOnly = entry.endsWith(':ro');
    return uses.map((use) => ({
      ...use,
      seeds: false,
      isReadOnly: isReadOnly || use.isReadOnly,
      isOfFirstInstance: false,
    }));
  });
  const shared = Object.entries(program.shared).map(([path, { volume, subpath = '', nocopy }]) => {
    const folder = posix.resolve('/', subpath).slice(1);
    return { ...useAt(path), volume, subpath: folder, seeds: folder === '' && !nocopy, isOfFirstInstance: false };
  });
  const uses = [
    ...(program.unpacked?.config.volumes ?? []).map(useAt),
    ...borrowed,
    ...[...program.volumes, ...Object.keys(program.mounts)].map(useAt),
    ...shared,
  ];
  const byPath = new Map(uses.map((use) => [use.path, use]));
  for (const path of program.tmpfs) byPath.delete(posix.resolve(path));
  return [...byPath.values()];
}

/** The shared volumes of one run. */
export class SharedVolumes<Each extends Program> {
  /** A node reads where another one writes. */
  onContact: (writer: string, reader: string) => void = () => undefined;
  readonly #programs: readonly Each[];
  readonly #volumes = new Map<string, SharedVolume>();

  /** `imageOf` returns the disk of a program's first instance. */
  constructor(programs: readonly Each[], imageOf: (program: Each) => DiskImage) {
    this.#programs = programs;
    const uses = inOrderOfCreation(programs).flatMap((program) =>
      volumeUsesOf(program, programs).map((use) => ({ ...use, program })),
    );
    for (const name of new Set(uses.map(({ volume }) => volume))) {
      const own = uses.filter(({ volume }) => volume === name);
      const seeds = () => [
        seedOf(imageOf(itemAt(own, 0).program), emptyFolder),
        ...own.flatMap(({ program, path, seeds }) => (seeds ? seedOf(imageOf(program), path) : [])),
      ];
      const subpaths = [...new Set(own.map(({ subpath }) => subpath))];
      const onContact = (writer: string, reader: string) => this.onContact(writer, reader);
      this.#volumes.set(name, new SharedVolume({ name, number: this.#volumes.size + 1, seeds, subpaths, onContact }));
    }
  }

  sharesOf(program: Each, node: string): readonly Share[] {
    const { nodes } = program;
    return volumeUsesOf(program, this.#programs)
      .filter(({ isOfFirstInstance }) => !isOfFirstInstance || node === nodes[0])
      .map(({ path, volume, subpath, isReadOnly, isOfFirstInstance }) => ({
        path,
        volume: defined(this.#volumes.get(volume), 'a shared volume'),
        subpath,
        isReadOnly,
        node,
        instances: isOfFirstInstance || !nodes.includes(node) ? [node] : nodes,
      }));
  }

  spared(): readonly SparedVolume[] {
    return [...this.#volumes.values()].flatMap(({ sparedRegions }) => sparedRegions);
  }
}

/** No image has this path. */
const emptyFolder = '/shared volume';

/** The mounts within the folder are no part of the volume. */
function seedOf({ system, ...image }: DiskImage, path: string): Seed {
  const volumes = (system?.volumes ?? []).filter(([target, real]) => target === path && real !== fromImage);
  return { image: { ...image, initialFiles: [], mountModes: [], system: system && { ...system, volumes } }, path };
}

/** Compose creates all containers before it starts any, each after those that it depends on. */
function inOrderOfCreation<Each extends Program>(programs: readonly Each[]): readonly Each[] {
  const ordered = new Set<Each>();
  const add = (program: Each) => {
    if (ordered.has(program)) return;
    for (const other of programs) if (program.after.some(({ name }) => name === other.name)) add(other);
    ordered.add(program);
  };
  programs.forEach(add);
  return [...ordered];
}

/** Whether the files after a first start differ from `image` in a shared volume. */
export function changesSharedFiles(saved: SavedNode, image: DiskImage, uses: readonly VolumeUse[]): boolean {
  return uses.some(({ path }) => {
    const root = find(new SourceTree(realFiles, image.sourceRoot, image.mountPoint, image.system), path, true);
    const names = (root instanceof SourceNode ? root.path : path).split('/').slice(1);
    return names.reduce<SavedNode | undefined>((node, name) => node?.entries.get(name), saved) !== undefined;
  });
}
