/**
 * Translates volumes, bind mounts, configs and secrets. Each program has a disk of its own, which outlives its
 * processes. So a volume is a folder on that disk, and no two programs share one.
 */

import { sortedEntries } from '../../values/fields.ts';
import { type Draft, leaveOut } from './draft.ts';
import { type FileSource, type FileUse, type Mount, type Project, replicasOf } from './project.ts';

/** Every machine is in UTC. */
const timeZoneFiles = ['/etc/localtime', '/etc/timezone'];

export function addMount(draft: Draft, mount: Mount): void {
  const { type, source = '', target } = mount;
  if (timeZoneFiles.includes(source)) return;
  if (mount.read_only) draft.readOnly.push(target);
  if (type === 'tmpfs') draft.tmpfs.push(target);
  else if (type === 'volume') addVolume(draft, mount);
  else if (type === 'bind') addBindMount(draft, mount);
  else draft.issues.push({ problem: `a mount of type ${type} is not supported`, remedy: 'use a bind mount' });
}

function addVolume(draft: Draft, mount: Mount): void {
  const { source, target } = mount;
  const volume = source === undefined ? undefined : draft.project.volumes?.[source];
  if (volume?.external || volume?.driver_opts) {
    const problem = `the volume ${source} has its data outside of the project`;
    draft.issues.push({ problem, remedy: 'use a plain volume, or a bind mount of a folder in the project' });
  }
  const users = sharersOf(draft, mount);
  if (users !== undefined) {
    const problem = `${users} share the volume ${source}, but each program has a disk of its own`;
    draft.issues.push({ problem, remedy: 'give each a volume of its own, or an anonymous one' });
  }
  draft.volumes.push(target);
}

function addBindMount(draft: Draft, mount: Mount): void {
  const { source = '', target } = mount;
  const { path, isInProject, kind } = draft.placeOf(source);
  if (source.endsWith('/docker.sock')) {
    draft.issues.push({ problem: `it mounts ${source}, but a simulation has no container engine`, remedy: leaveOut });
  } else if (!isInProject) {
    const problem = `it mounts ${source}, which is outside of the project`;
    draft.issues.push({ problem, remedy: `use a volume, or copy the files into the project, or ${leaveOut}` });
  } else if (kind !== undefined) {
    draft.mounts[target] = path;
  } else {
    // Docker creates a missing source as a folder.
    draft.files[`${target.replace(/\/+$/, '')}/`] = '';
  }
  const users = sharersOf(draft, mount);
  if (users === undefined || !isInProject) return;
  const problem = `${users} mount ${path}, but none sees what another writes there`;
  // Services often share their source code or a configuration file without `:ro`.
  const isSource = `${draft.service.build?.context}/`.startsWith(`${source}/`);
  if (isSource || kind === 'file') draft.warnings.push(problem);
  else draft.issues.push({ problem, remedy: 'add `:ro` if none writes there, or give each a folder of its own' });
}

/** The containers that mount the same source, in words. Undefined if there is only one, or none may write. */
function sharersOf({ project }: Draft, mount: Mount): string | undefined {
  if (mount.source === undefined) return undefined;
  const uses = sortedEntries(project.services).flatMap(([name, service]) =>
    (service.volumes ?? [])
      .filter((other) => identityOf(other, project) === identityOf(mount, project))
      .map((other) => ({ name, replicas: replicasOf(service), mayWrite: !other.read_only })),
  );
  const isShared = uses.length > 1 || uses.some(({ replicas }) => replicas > 1);
  if (!isShared || !uses.some(({ mayWrite }) => mayWrite)) return undefined;
  return uses.map(({ name, replicas }) => (replicas > 1 ? `the replicas of ${name}` : name)).join(' and ');
}

/** Two keys of `volumes` may name the same volume. */
function identityOf({ type, source }: Mount, { volumes }: Project): string | undefined {
  return (type === 'volume' && source !== undefined ? volumes?.[source]?.name : undefined) ?? source;
}

const defaultFolders = { configs: '', secrets: '/run/secrets' };

export function addFile(draft: Draft, kind: 'configs' | 'secrets', { source, target = source }: FileUse): void {
  const path = target.startsWith('/') ? target : `${defaultFolders[kind]}/${target}`;
  const { file, content, environment }: FileSource = draft.project[kind]?.[source] ?? {};
  const text = environment === undefined ? content : draft.project['x-variables']?.[environment];
  const reject = (problem: string, remedy: string) =>
    void draft.issues.push({ problem: `${kind}.${source} ${problem}`, remedy });
  // Compose mounts a file, but copies a text into the container.
  if (text === undefined) draft.readOnly.push(path);
  if (text !== undefined) draft.files[path] = text;
  else if (file === undefined) reject('is external', 'give it a file in the project');
  else {
    const place = draft.placeOf(file);
    if (!place.isInProject) reject(`is ${file}, which is outside of the project`, 'give it a file in the project');
    else draft.mounts[path] = place.path;
  }
}
