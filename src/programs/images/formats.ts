/** Finds the configuration and the layers in an OCI layout, in a Docker archive, and in a folder of skopeo. */
import { createHash } from 'node:crypto';
import { readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { defined } from '../../base/assert.ts';
import { processor } from '../linux/processor/index.ts';
import { quoted } from './file-tree.ts';
import { DamagedImage, type ImageConfig, ImageError } from './image.ts';
import { checkDigest, type TarFile, unpack } from './unpacker.ts';

export interface PackedImage {
  readonly digest: string;
  readonly config: ImageConfig;
  readonly layers: readonly TarFile[];
}

/** The only platform on which tutti runs Linux programs. */
export const platform = `linux/${processor.names.image}`;
const maxJsonBytes = 16 * 2 ** 20;
const tagAnnotation = 'org.opencontainers.image.ref.name';

/** Digests become file names. */
const digestSchema = z.string().regex(/^sha256:[0-9a-f]{64}$/);
const platformSchema = z.object({ os: z.string(), architecture: z.string() });
const descriptorSchema = z.object({
  digest: digestSchema,
  platform: platformSchema.optional(),
  annotations: z.record(z.string(), z.string()).nullish(),
});
const indexSchema = z.object({ manifests: z.array(descriptorSchema) });
const manifestSchema = z.object({ config: descriptorSchema, layers: z.array(descriptorSchema).nullish() });
const words = z.array(z.string()).nullish();
const archiveSchema = z.array(z.object({ Config: z.string(), RepoTags: words, Layers: words }));
const configSchema = platformSchema.extend({
  rootfs: z.object({ diff_ids: z.array(digestSchema).nullish() }),
  config: z
    .object({
      Entrypoint: words,
      Cmd: words,
      Env: words,
      Shell: words,
      User: z.string().nullish(),
      WorkingDir: z.string().nullish(),
      StopSignal: z.string().nullish(),
      Volumes: z.record(z.string(), z.unknown()).nullish(),
      Healthcheck: z.object({ Test: words }).nullish(),
    })
    .nullish(),
});

type Descriptor = z.infer<typeof descriptorSchema>;

export function readOciLayout(folder: string, tag: string | undefined): PackedImage {
  const blobOf = (digest: string) => fileIn(folder, `blobs/${digest.replace(':', '/')}`);
  const tagsOf = ({ annotations }: Descriptor) => [annotations?.[tagAnnotation] ?? []].flat();
  const { manifests } = readJson(fileIn(folder, 'index.json'), indexSchema, 'its index').value;
  let found: z.infer<typeof indexSchema | typeof manifestSchema> = { manifests: withTag(manifests, tagsOf, tag) };
  // Digests rule out a cycle.
  while ('manifests' in found) {
    const { digest }: Descriptor = forOurPlatform(found.manifests);
    found = readJson(blobOf(digest), z.union([indexSchema, manifestSchema]), 'its manifest', digest).value;
  }
  return fromManifest(found, blobOf);
}

/** The format `dir:` keeps an image as its registry has it. Converting it to OCI would drop the health check. */
export function readSkopeoFolder(folder: string): PackedImage {
  const manifest = readJson(fileIn(folder, 'manifest.json'), manifestSchema, 'its manifest').value;
  return fromManifest(manifest, (digest) => fileIn(folder, digest.slice('sha256:'.length)));
}

export function readDockerArchive(file: string, tag: string | undefined, work: string, label: string): PackedImage {
  const tree = unpack([{ path: file }], work, label);
  const contentOf = (name: string) => tree.contentOf(name) ?? missing(name);
  const images = readJson(contentOf('manifest.json'), archiveSchema, 'its manifest').value;
  const shortName = (name: string) => name.replace(/^docker\.io\/(library\/)?/, '');
  const tagged = withTag(images, ({ RepoTags }) => (RepoTags ?? []).map(shortName), tag && shortName(tag));
  const image = defined(tagged[0], 'the image with the tag');
  const hex = /([0-9a-f]{64})(\.json)?$/.exec(image.Config)?.[1];
  const layers = (image.Layers ?? []).map((name) => ({ path: contentOf(name) }));
  return fromConfig(contentOf(image.Config), hex && `sha256:${hex}`, layers);
}

/** At least one. Several images have the same tag if they are for different platforms. */
function withTag<T>(images: readonly T[], tagsOf: (image: T) => readonly string[], tag: string | undefined): T[] {
  const chosen = images.filter((image) => tag === undefined || tagsOf(image).includes(tag));
  if (new Set(chosen.map((image) => tagsOf(image).join())).size === 1) return chosen;
  const tags = [...new Set(images.flatMap(tagsOf))].map(quoted).join(', ');
  throw new ImageError(
    chosen.length > 0 ? 'it holds several images' : `it holds no image${tag ? ` with the tag ${quoted(tag)}` : ''}`,
    tags === '' ? 'export one image, and give no tag' : `end the reference with a colon and one of its tags: ${tags}`,
  );
}

function forOurPlatform(manifests: readonly Descriptor[]): Descriptor {
  const platforms = manifests.map((each) => (each.platform ? nameOf(each.platform) : platform));
  return manifests[platforms.indexOf(platform)] ?? wrongPlatform(platforms);
}

function nameOf({ os, architecture }: z.infer<typeof platformSchema>): string {
  return `${os}/${architecture}`;
}

function wrongPlatform(platforms: readonly string[]): never {
  const message = `it is for ${platforms.map(quoted).join(', ') || 'no platform'}, but tutti runs only ${platform}`;
  throw new ImageError(message, `pull or build it with --platform ${platform}`);
}

function fromManifest({ config, layers }: z.infer<typeof manifestSchema>, blobOf: (digest: string) => string) {
  const files = (layers ?? []).map(({ digest }) => ({ path: blobOf(digest), digest }));
  return fromConfig(blobOf(config.digest), config.digest, files);
}

function fromConfig(file: string, expected: string | undefined, layers: readonly TarFile[]): PackedImage {
  const { value, digest } = readJson(file, configSchema, 'its configuration', expected);
  if (nameOf(value) !== platform) wrongPlatform([nameOf(value)]);
  const diffIds = value.rootfs.diff_ids ?? [];
  if (diffIds.length !== layers.length)
    throw new DamagedImage(`it has ${layers.length} layers, but its configuration lists ${diffIds.length}`);
  const config = configOf(value.config ?? {});
  return { digest, config, layers: layers.map((layer, index) => ({ ...layer, diffId: diffIds[index] })) };
}

function configOf(config: NonNullable<z.infer<typeof configSchema>['config']>): ImageConfig {
  const [kind, ...test] = config.Healthcheck?.Test ?? [];
  const shell = config.Shell ?? ['/bin/sh', '-c'];
  const variables = (config.Env ?? []).filter((each) => each.includes('=')).map((each) => each.split('='));
  return {
    entrypoint: config.Entrypoint ?? [],
    command: config.Cmd ?? [],
    env: Object.fromEntries(variables.map(([name, ...value]) => [name, value.join('=')])),
    user: config.User || undefined,
    workingDir: config.WorkingDir || undefined,
    stopSignal: config.StopSignal || undefined,
    volumes: Object.keys(config.Volumes ?? {}),
    healthcheck: kind === 'CMD' ? test : kind === 'CMD-SHELL' ? [...shell, ...test] : undefined,
  };
}

/** Reading a device or a FIFO might never end. */
function fileIn(folder: string, name: string): string {
  const path = join(folder, name);
  return statSync(path, { throwIfNoEntry: false })?.isFile() ? path : missing(name);
}

function missing(name: string): never {
  throw new DamagedImage(`it lacks the file ${quoted(name)}`);
}

function readJson<T>(file: string, schema: z.ZodType<T>, subject: string, expected?: string) {
  if (statSync(file).size > maxJsonBytes) throw new DamagedImage(`${subject} has more than ${maxJsonBytes} bytes`);
  const bytes = readFileSync(file);
  const hex = createHash('sha256').update(bytes).digest('hex');
  checkDigest(subject, hex, expected);
  try {
    return { value: schema.parse(JSON.parse(bytes.toString())), digest: `sha256:${hex}` };
  } catch {
    throw new DamagedImage(`${subject} is not in the format of OCI or Docker`);
  }
}
