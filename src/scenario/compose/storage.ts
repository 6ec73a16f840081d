/**
 * Translates volumes, bind mounts, configs and secrets. A volume or bind mount of one container is a folder on its
 * program's own disk. A source that several containers mount becomes a shared volume.
 */

import { sortedEntries } from '../values/fields.ts';
import { type Draft, leaveOut, programNameOf } from './draft.ts';
import { type ComposeMount, type FileSource, type FileUse, type Project, replicasOf } from './project.ts';

/** Mounts of these files are ignored, because every simulated machine uses UTC. */
const timeZoneFiles = ['/etc/localtime', '/etc/timezone'];

export function addMount(draft: Draft, mount: ComposeMount): void {
  const { type, source = '', target } = mount;
  if (timeZoneFiles.includes(source)) return;
  if (mount.read_only) draft.readOnly.push(target);
  if (type === 'tmpfs') draft.tmpfs.push(target);
  else if (type === 'volume') addVolume(draft, mount);
  else if (type === 'bind') addBindMount(draft, mount);
  else draft.issues.push({ problem: `a mount of type ${type} is not supported`, remedy: 'use a bind mount' });
}

/** `entry` is `SERVICE` or `container:NAME`, and may end with `:ro` or `:rw`. */
export function addVolumesFrom(draft: Draft, entry: string): void {
  const [service = '', mode] = entry.replace(/^service:/, '').split(':');
  if (draft.project.services?.[service] !== undefined) {
    draft.volumesFrom.push(programNameOf(service) + (mode === 'ro' ? ':ro' : ''));
    return;
  }
  const problem = `volumes_from names ${entry}, which is not a service of this run`;
  draft.issues.push({ problem, remedy: 'mount its volumes by name, under `volumes`' });
}

function addVolume(draft: Draft, { source, target, volume: options = {} }: ComposeMount): void {
  const { project } = draft;
  draft.volumes.push(target);
  if (source === undefined) return;
  const volume = project.volumes?.[source];
  if (volume?.external || volume?.driver_opts) {
    const problem = `the volume ${source} has its data outside of the project`;
    draft.issues.push({ problem, remedy: 'use a plain volume, or a bind mount of a folder in the project' });
  }
  // Two keys of `volumes` may name the same volume.
  const nameOf = (key: string) => project.volumes?.[key]?.name ?? key;
  const uses = usesOf(project, 'volume').filter((use) => nameOf(use.source) === nameOf(source));
  if (uses.length === 1 && uses[0]?.replicas === 1) return;
  draft.shared[target] = { volume: uses[0]?.source, subpath: options.subpath, nocopy: options.nocopy };
}

function addBindMount(draft: Draft, { source = '', target }: ComposeMount): void {
  const { path, isInProject, kind } = draft.placeOf(source);
  if (source.endsWith('/docker.sock')) {
    draft.issues.push({ problem: `it mounts ${source}, but a simulation has no container engine`, remedy: leaveOut });
  } else if (!isInProject) {
    const problem = `it mounts ${source}, which is outside of the project`;
    draft.issues.push({ problem, remedy: `use a volume, or copy the files into the project, or ${leaveOut}` });
  } else {
    // Docker creates a missing source as a folder.
    if (kind === undefined) draft.volumes.push(target);
    else draft.mounts[target] = path;
    shareBindMount(draft, source, target);
  }
}

/**
 * Turns a bind mount into a shared volume if containers can see each other's writes through it. The volume's root is
 * the outermost shared folder that contains `source`.
 */
function shareBindMount(draft: Draft, source: string, target: string): void {
  const uses = usesOf(draft.project, 'bind').filter((use) => draft.placeOf(use.source).isInProject);
  const shared = uses.filter((use) => uses.some((other) => seesChangesOf(use, other) || seesChangesOf(other, use)));
  if (!shared.some((use) => use.service === draft.name && use.source === source)) return;
  const [root = source] = shared
    .flatMap((use) => (isWithin(source, use.source) ? use.source : []))
    .sort((a, b) => a.length - b.length);
  const { path, kind } = draft.placeOf(root);
  draft.shared[target] = {
    // Prefix the path with `./`, so that it cannot collide with a named volume, whose name never starts with a dot.
    volume: /^\.\.?(\/|$)/.test(path) ? path : `./${path}`,
    subpath: source.slice(root.length).replace(/^\//, '') || undefined,
    nocopy: kind === undefined || undefined,
  };
}

interface Use {
  readonly service: string;
  readonly replicas: number;
  readonly source: string;
  readonly mayWrite: boolean;
}

function usesOf({ services }: Project, type: 'volume' | 'bind'): readonly Use[] {
  return sortedEntries(services).flatMap(([name, service]) =>
    (service.volumes ?? []).flatMap(({ source, ...mount }) =>
      mount.type === type && source !== undefined
        ? { service: name, replicas: replicasOf(service), source, mayWrite: !mount.read_only }
        : [],
    ),
  );
}

/** Whether `reader` sees the writes of `writer`: their paths overlap, and they are mounted in different containers. */
function seesChangesOf(reader: Use, writer: Use): boolean {
  const overlaps = isWithin(reader.source, writer.source) || isWithin(writer.source, reader.source);
  return writer.mayWrite && overlaps && (reader.service !== writer.service || writer.replicas > 1);
}

function isWithin(path: string, folder: string): boolean {
  return `${path}/`.startsWith(folder.replace(/\/?$/, '/'));
}

const defaultFolders = { configs: '', secrets: '/run/secrets' };

export function addFile(draft: Draft, kind: 'configs' | 'secrets', { source, target = source }: FileUse): void {
  const path = target.startsWith('/') ? target : `${defaultFolders[kind]}/${target}`;
  const { file, content, environment }: FileSource = draft.project[kind]?.[source] ?? {};
  const text = environment === undefined ? content : draft.project['x-variables']?.[environment];
  const reject = (problem: string, remedy: string) =>
    void draft.issues.push({ problem: `${kind}.${source} ${problem}`, remedy });
  // Compose mounts a config or secret read-only if it comes from a file. Inline content is copied into the container
  // instead, and stays writable.
  if (text === undefined) draft.readOnly.push(path);
  if (text !== undefined) draft.files[path] = text;
  else if (file === undefined) reject('is external', 'give it a file in the project');
  else {
    const place = draft.placeOf(file);
    if (!place.isInProject) reject(`is ${file}, which is outside of the project`, 'give it a file in the project');
    else draft.mounts[path] = place.path;
  }
}
