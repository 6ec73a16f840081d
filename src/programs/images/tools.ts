/** Pulls, builds and exports images with the container tools of the real machine. tutti has no registry client. */
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { findBinary } from '../binaries.ts';
import { addToCache, imageWithAlias, inWorkFolder, registryDigestOf, setAlias, setRegistryDigest } from './cache.ts';
import { platform, readDockerArchive, readSkopeoFolder } from './formats.ts';
import { type Image, type ImageBuild, ImageError } from './image.ts';
import { showProgress } from './progress.ts';

/** A tool with a store of images. The fields are its arguments. */
interface Engine {
  readonly name: string;
  /** Fails if the tool cannot work, as docker without its daemon. */
  readonly check: readonly string[];
  readonly printId: readonly string[];
  /** Prints the names of an image in registries. A local build has none, or only names in `localhost/`. */
  readonly printOrigins: readonly string[];
  readonly build: readonly string[];
  save(id: string, file: string): readonly string[];
}

/** The OCI format has no health check. */
const buildInDockerFormat = ['build', '--layers', '--format', 'docker'];
const docker: Engine = {
  name: 'docker',
  check: ['version'],
  printId: ['image', 'inspect', '--format', '{{.Id}}'],
  printOrigins: ['image', 'inspect', '--format', '{{range .RepoDigests}}{{println .}}{{end}}'],
  build: ['build'],
  save: (id, file) => ['save', '--output', file, id],
};
const podman: Engine = { ...docker, name: 'podman', check: ['info'], build: buildInDockerFormat };
const buildah: Engine = {
  name: 'buildah',
  check: ['info'],
  printId: ['inspect', '--type', 'image', '--format', '{{.FromImageID}}'],
  printOrigins: ['inspect', '--type', 'image', '--format', '{{with .FromImage}}{{.}}@{{$.FromImageDigest}}{{end}}'],
  build: buildInDockerFormat,
  save: (id, file) => ['push', id, `docker-archive:${file}`],
};
const engines = [docker, podman, buildah];

const queryTimeoutMs = 30_000;
const quotedLines = 10;

/** Its message has the last lines that the tool printed. */
class ToolFailure extends ImageError {
  constructor(message: string) {
    super(message, 'correct the error that the tool reports');
  }
}

/** Prefers an engine's image, which the user may just have built, then the cache, and only then the network. */
export function imageNamed(name: string): Image {
  for (const engine of engines) {
    const id = query(engine, [...engine.printId, name]);
    if (id) return setAlias(name, withRegistryDigest(exported(engine, id, name), engine, name));
  }
  return imageWithAlias(name) ?? setAlias(name, pulled(name));
}

/** How an image came into an engine's store. Some engines record a registry for a local build too. */
export function provenanceOf(name: string): 'absent' | 'built' | 'registry' {
  for (const engine of engines) {
    const origins = query(engine, [...engine.printOrigins, name])?.split('\n');
    if (origins) return origins.every((each) => each === '' || each.startsWith('localhost/')) ? 'built' : 'registry';
  }
  return 'absent';
}

/** Such as `docker.io/library/redis@sha256:…`. Undefined unless the image has come from a registry. */
export function pullableNameOf(name: string, image: Image): string | undefined {
  const digest = registryDigestOf(image, repositoryOf(name));
  return digest && `${repositoryOf(name)}@${digest}`;
}

/** The commands after which `name` means the image `pullable`. There are none for an image of another repository. */
export function pullCommands(name: string, pullable: string): readonly string[] {
  if (name.includes('@') || pullable !== `${repositoryOf(name)}@${digestIn(pullable)}`) return [];
  const tool = (engines.find(works) ?? docker).name;
  return [`${tool} pull ${pullable}`, `${tool} tag ${pullable} ${name}`];
}

function withRegistryDigest(image: Image, engine: Engine, name: string): Image {
  const repository = repositoryOf(name);
  if (hostOf(name) === 'localhost' || registryDigestOf(image, repository) !== undefined) return image;
  const origins = query(engine, [...engine.printOrigins, name])?.split('\n');
  const digest = digestIn(origins?.find((origin) => repositoryOf(origin) === repository) ?? '');
  if (digest !== undefined) setRegistryDigest(image, repository, digest);
  return image;
}

function digestIn(name: string): string | undefined {
  return /@(sha256:[\da-f]{64})$/.exec(name)?.[1];
}

/** Empty if the name leaves out Docker Hub. */
function hostOf(name: string): string {
  return /^([^/]*[.:][^/]*|localhost)\//.exec(name)?.[1] ?? '';
}

/** The full name without tag and digest: `docker.io/library/redis` for `redis:7`. */
function repositoryOf(name: string): string {
  const full = hostOf(name) === '' ? `docker.io/${name}` : name;
  return full.replace(/(:[^:/@]+)?(@.*)?$/, '').replace(/^docker\.io\/(?=[^/]+$)/, '$&library/');
}

/** Tries each tool, because each has its own logins. */
function pulled(name: string): Image {
  const host = hostOf(name);
  // Only docker assumes Docker Hub, accepts a tag beside a digest, and speaks plain HTTP on loopback.
  const reference = `${host ? '' : 'docker.io/'}${name.replace(/:[^:/]+@/, '@')}`;
  const verifiesTls = !/^(localhost|127(\.\d+){3})(:\d+)?$/.test(host);
  const pullWith = (engine: Engine, options: readonly string[]) => {
    run(engine.name, ['pull', '--platform', platform, ...options, reference], `pulling ${name}`);
    const id = query(engine, [...engine.printId, reference]) ?? reference;
    return withRegistryDigest(exported(engine, id, name), engine, reference);
  };
  const copy = (work: string) => {
    const options = verifiesTls ? [] : ['--src-tls-verify=false'];
    run('skopeo', ['copy', ...options, `docker://${reference}`, `dir:${work}/image`], `pulling ${name}`);
    const image = addToCache(readSkopeoFolder(join(work, 'image')), name);
    const manifest = readFileSync(join(work, 'image/manifest.json'));
    setRegistryDigest(image, repositoryOf(name), `sha256:${createHash('sha256').update(manifest).digest('hex')}`);
    return image;
  };
  const attempts = [
    () => works(docker) && pullWith(docker, []),
    () => works(podman) && pullWith(podman, verifiesTls ? [] : ['--tls-verify=false']),
    () => findBinary('skopeo', '.') !== undefined && inWorkFolder(copy),
  ];
  const failures: string[] = [];
  for (const attempt of attempts) {
    try {
      const image = attempt();
      if (image) return image;
    } catch (error) {
      if (!(error instanceof ToolFailure)) throw error;
      failures.push(error.message);
    }
  }
  if (failures.length === 0) throw missingTool('pull', 'skopeo');
  throw new ImageError(failures.join('\n'), 'check the name and the network, and log in if the registry is private');
}

/** Builds each time: only the engine knows whether its own cache is up to date. */
export function builtImage({ build: context, dockerfile, target, args = {} }: ImageBuild, label: string): Image {
  const engine = engines.find(works);
  if (engine === undefined) throw missingTool('build', 'buildah');
  const options = [
    ...(dockerfile === undefined ? [] : [`--file=${resolve(context, dockerfile)}`]),
    ...(target === undefined ? [] : [`--target=${target}`]),
    ...Object.entries(args).map(([name, value]) => `--build-arg=${name}=${value}`),
  ];
  return inWorkFolder((work) => {
    const idFile = join(work, 'id');
    run(engine.name, [...engine.build, ...options, `--iidfile=${idFile}`, context], `building ${label}`);
    return exported(engine, readFileSync(idFile, 'utf8').trim(), label);
  });
}

/** An engine's ID may be the digest of a manifest, so it is only an alias. */
function exported(engine: Engine, id: string, label: string): Image {
  const alias = `${engine.name} ${id}`;
  const save = (work: string) => {
    const file = join(work, 'image.tar');
    run(engine.name, engine.save(id.replace('sha256:', ''), file), `exporting ${label}`);
    return addToCache(readDockerArchive(file, undefined, work, label), label);
  };
  return imageWithAlias(alias) ?? setAlias(alias, inWorkFolder(save));
}

function missingTool(verb: string, tool: string): ImageError {
  return new ImageError(
    `none of docker, podman and ${tool} is installed and working, so tutti cannot ${verb} it`,
    `start Docker, or install ${tool}; on Debian and Ubuntu: sudo apt-get install ${tool}`,
  );
}

function works(engine: Engine): boolean {
  return query(engine, engine.check) !== undefined;
}

/** Undefined if the tool is missing or fails. */
function query({ name }: Engine, args: readonly string[]): string | undefined {
  const { status, stdout } = spawnSync(name, args, { encoding: 'utf8', timeout: queryTimeoutMs });
  return status === 0 ? stdout.trim() : undefined;
}

function run(tool: string, args: readonly string[], activity: string): void {
  showProgress(`${activity} with ${tool}`);
  // With one pipe for both streams, the last lines are those of the step that failed.
  const words = ['-c', 'exec "$@" 2>&1', 'sh', tool, ...args];
  const { status, signal, stdout, error } = spawnSync('/bin/sh', words, { encoding: 'utf8', maxBuffer: 2 ** 28 });
  if (status === 0) return;
  if (signal !== null) throw new ImageError(`${tool} was ended by ${signal}`, 'run tutti again');
  const lines = (error?.message ?? stdout).split('\n').filter((line) => line.trim() !== '');
  throw new ToolFailure([`\`${tool} ${args[0]}\` failed:`, ...lines.slice(-quotedLines)].join('\n  '));
}
