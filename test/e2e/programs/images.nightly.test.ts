/** The image store with real tools, processes and disks. */
import { execFile, execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { promisify } from 'node:util';
import { beforeEach, expect, it, onTestFinished } from 'vitest';
import { imageOf } from '../../../src/programs/images/store.ts';
import { pullableNameOf, pullCommands } from '../../../src/programs/images/tools.ts';
import { describeLinux } from '../../fidelity/linux/compare.ts';
import { tutti } from '../../support/command.ts';
import { busyboxContext, craftedImage, imageTools, isolateImages, tarOf } from '../../support/images.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

const instructions = `ARG WORD
RUN mkdir -p /data/old && echo $WORD >/data/a && ln /data/a /data/b && chown 70:71 /data/a && chmod 0 /data/a
RUN rmdir /data/old
USER 70
STOPSIGNAL SIGINT
HEALTHCHECK CMD test -e /data/a
ENTRYPOINT ["echo"]`;

const buildah = (...args: string[]) => execFileSync('buildah', args, { encoding: 'utf8', stdio: 'pipe' });

/** Arguments of Node for a process that prints the digest of an image. */
function unpacking(reference: string, before = ''): string[] {
  const store = new URL('../../../src/programs/images/store.ts', import.meta.url);
  const script = `import { imageOf } from '${store}'; ${before}; console.log(imageOf('${reference}', '.').digest)`;
  return ['--input-type=module', '-e', script];
}

async function startRegistry() {
  const folder = temporaryFolder({
    'config.yml': 'version: 0.1\nstorage: { inmemory: {} }\nhttp: { addr: 127.0.0.1:0 }',
  });
  const registry = spawn('docker-registry', ['serve', join(folder, 'config.yml')]);
  onTestFinished(() => void registry.kill());
  registry.stdout.resume();
  for await (const line of createInterface(registry.stderr)) {
    const address = /listening on ([\d.:]+)/.exec(line)?.[1];
    if (address !== undefined) return { registry, address };
  }
  throw new Error('the registry did not start');
}

describeLinux('images', [...imageTools, 'skopeo', 'docker-registry', 'zstd'], () => {
  let cache: string;
  beforeEach(() => {
    cache = isolateImages();
  });

  it('are the same whether built, exported or pulled, and need the registry only once', async () => {
    const built = imageOf({ build: '.', args: { WORD: 'hello' } }, busyboxContext(instructions));
    expect(readFileSync(`${built.root}/data/b`, 'utf8')).toBe('hello\n');
    expect(statSync(`${built.root}/data/b`).nlink).toBe(2);
    expect(readdirSync(`${built.root}/data`)).toEqual(['a', 'b']);
    expect(built.files.get('/data/b')).toMatchObject({ uid: 70, gid: 71, mode: 0 });
    const healthcheck = ['/bin/sh', '-c', 'test -e /data/a'];
    expect(built.config).toMatchObject({ entrypoint: ['echo'], user: '70', stopSignal: 'SIGINT', healthcheck });

    const { registry, address } = await startRegistry();
    registry.stderr.resume();
    const id = built.digest.replace('sha256:', '');
    const [remote, archive, layout] = [`${address}/app:1`, `docker-archive:${cache}/a.tar`, `oci:${cache}/layout:1`];
    buildah('tag', id, 'local-app');
    expect(imageOf('local-app', '.').digest).toBe(built.digest);
    expect(pullableNameOf('local-app', built)).toBeUndefined();
    for (const target of [`docker://${remote}`, archive, layout])
      await promisify(execFile)('buildah', ['push', '--tls-verify=false', id, target]);
    for (const reference of [layout, archive, remote]) {
      isolateImages();
      const { files, digest } = imageOf(reference, '.');
      expect(files).toEqual(built.files);
      if (reference !== layout) expect(digest).toBe(built.digest);
    }
    const pullable = pullableNameOf(remote, imageOf(remote, '.'))!;
    expect(imageOf(pullable, '.').digest).toBe(built.digest);
    expect(pullCommands(remote, pullable)[1]).toContain(` tag ${pullable} ${remote}`);
    expect(pullCommands('redis:7', pullable)).toEqual([]);
    expect(() => imageOf(`${address}/app:2`, '.')).toThrow(/manifest unknown/);
    registry.kill();
    await once(registry, 'exit');
    expect(execFileSync(process.execPath, unpacking(remote), { encoding: 'utf8' })).toContain(built.digest);
  });

  it('are recorded in a failure file', async () => {
    const main = { image: { build: '.' }, exec: 'sleep 5.5; false', ready: 'true' };
    const operations = [{ at: '1s', node: 'main', command: 'end' }];
    const scenario = JSON.stringify({ name: 'x', programs: { main }, workload: { broadcasts: 0 }, operations });
    const folder = busyboxContext('', { 'tutti.yaml': scenario });
    const command = (...words: string[]) => tutti(folder, words, { environment: process.env });
    await command('run');
    const file = `failures/${readdirSync(join(folder, 'failures')).find((name) => name.endsWith('.json'))}`;
    const failure = JSON.parse(readFileSync(join(folder, file), 'utf8'));
    expect(Object.values(failure.binaries)).toEqual([imageOf(main.image, folder).digest]);

    appendFileSync(join(folder, 'Dockerfile'), 'ENV A=1');
    const { changes } = JSON.parse((await command('replay', file, '--json')).out);
    expect(changes.changedBinaries).toMatchObject([{ name: 'the image of main' }]);
  });

  it('are evicted after a rebuild, unless another process uses them', async () => {
    const scenario = { programs: { main: { image: { build: '.' }, exec: 'true' } }, workload: { broadcasts: 0 } };
    const folder = busyboxContext('', { 'tutti.yaml': JSON.stringify(scenario) });
    const entries = () => readdirSync(`${cache}/tutti/images`).filter((name) => name.startsWith('sha256-'));
    const rebuild = async () => {
      appendFileSync(join(folder, 'Dockerfile'), 'ENV A=1\n');
      await tutti(folder, ['run'], { environment: { ...process.env, TUTTI_CACHE_SIZE: '1MB' } });
      return entries();
    };
    imageOf({ build: '.' }, folder);
    const [used] = entries();
    const [first, second] = [await rebuild(), await rebuild()];
    expect([first.length, second.length]).toEqual([2, 2]);
    expect(first.filter((entry) => second.includes(entry))).toEqual([used]);
    expect(readdirSync(`${cache}/tutti/images/aliases`)).toHaveLength(2);
  });

  it('report why a build failed', () => {
    const build = busyboxContext('RUN seq 50 >&2\nRUN echo $((6 * 111)); false');
    expect(() => imageOf({ build }, '.')).toThrow(/666/);
  });

  it('may be compressed with zstd', () => {
    const text = 'tutti'.repeat(100_000);
    const reference = craftedImage([tarOf({ path: 'a', text })], {}, (input) => execFileSync('zstd', { input }));
    expect(readFileSync(`${imageOf(reference, '.').root}/a`, 'utf8')).toBe(text);
  });

  it('survive a kill, and a process that stores the same image first', () => {
    const reference = craftedImage([tarOf({ path: 'a', text: 'a' }), tarOf({ path: 'b', text: 'b' })]);
    const midway = (code: string) =>
      unpacking(reference, `(await import('node:diagnostics_channel')).subscribe('tutti:progress', () => ${code})`);
    expect(spawnSync(process.execPath, midway(`process.kill(process.pid, 'SIGKILL')`)).signal).toBe('SIGKILL');
    const rival = `process.getBuiltinModule('child_process').execFileSync(process.execPath, ${JSON.stringify(unpacking(reference))})`;
    const printed = execFileSync(process.execPath, midway(rival), { encoding: 'utf8' });
    const { digest, root } = imageOf(reference, '.');
    expect([printed.trim(), readdirSync(root)]).toEqual([digest, ['a', 'b']]);
    expect(readdirSync(`${cache}/tutti/images/work`, { recursive: true })).toHaveLength(1);
  });

  it('report a full disk', () => {
    const reference = craftedImage([tarOf({ path: 'a', text: 'a'.repeat(2 ** 21) })]);
    const smallDisk = ['--dev-bind', '/', '/', '--size', String(2 ** 20), '--tmpfs', cache];
    const { stderr } = spawnSync('bwrap', [...smallDisk, process.execPath, ...unpacking(reference)]);
    expect(String(stderr)).toMatch(/cannot use the image .*disk is full/);
  });
});
