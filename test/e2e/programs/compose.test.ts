/** Compose files, parsed by the real Compose, with an image that buildah builds. */
import { spawnSync } from 'node:child_process';
import { appendFileSync, chmodSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { ReportCache } from '../../../src/search/gate/cache.ts';
import { prepare } from '../../../src/search/load/prepare.ts';
import { describeLinux } from '../../fidelity/linux/compare.ts';
import { tutti } from '../../support/command.ts';
import { busyboxContext, imageTools, isolateImages } from '../../support/images.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

const compose = `
include: [jobs.yaml]
services:
  Web_1:
    extends: { file: jobs.yaml, service: job }
    command: ['echo "[web starts]"; httpd -h /www; sleep 2; echo "[web is healthy]"; touch /up; exec sleep 9999']
    healthcheck: { test: 'test -f /up -a \${PASSWORD}' }
    deploy: { replicas: 2 }
    volumes: ['./www:/www:ro', /www/lib]
    networks: { back: { aliases: [site] } }
    ports: ['80']
  early: { build: ., entrypoint: [echo, '[early starts]'], depends_on: [Web_1] }
  late: { build: ., entrypoint: [echo, '[late starts]'], depends_on: { Web_1: { condition: service_healthy } } }
  unchecked: { build: ., command: [sleep 9999], healthcheck: { disable: true } }
  debug: { image: absent, profiles: [debug] }
  proxy: { image: absent, volumes: ['/var/run/docker.sock:/var/run/docker.sock'] }
  db:
    build: .
    command: ['. /db.sh']
    user: '70:71'
    working_dir: /data
    hostname: primary
    environment: { PASSWORD: '\${PASSWORD}' }
    env_file: db.env
    configs: [db.sh]
    secrets: [key, token]
    volumes: ['data:/data']
    tmpfs: /scratch
    depends_on: { job: { condition: service_completed_successfully } }
networks: { back: }
volumes: { data: }
configs: { db.sh: { file: db.sh } }
secrets: { key: { file: key.txt }, token: { environment: TOKEN } }
`;

const jobs = `
services:
  job:
    build: .
    command: ['sleep 3; test -f /tried || { touch /tried; exit 1; }; echo "[job is done]"']
    restart: on-failure
`;

/** A second start ends with exit code 42. */
const db = `
test "$PASSWORD $LOGIN $(cat /run/secrets/key /run/secrets/token)" = 'hunter1 hunter2 hunter3hunter$4'
echo "$PASSWORD $(cat /run/secrets/key /run/secrets/token)"
echo "[db is $(id -u) on $(hostname) in $MODE, with $(nslookup -type=a site | grep -c '^Address: 10') copies]"
echo "[$(wget -qO- http://site/page), $(wget -qO- http://Web_1/lib/page)]"
test -f mark && test ! -f /scratch/mark && exit 42
touch mark /scratch/mark; sync; exec sleep 9999
`;

const scenario = `
compose: ../compose.yaml
programs: { proxy: { count: 0 }, db: { ready: test -f mark } }
operations: []
workload: { broadcasts: 0 }
heal: { within: 20s }
faults: [{ at: 1s, pause: web-1, for: 1s }, { at: 3s, power-loss: db, restart: 1s }]
`;

const instructions = `
COPY lib /www/lib
RUN mkdir /data && chown 70:71 /data
HEALTHCHECK CMD false
ENTRYPOINT ["sh", "-ec"]`;

/** Returns the folder of the scenario, and a function that runs tutti there. */
function project() {
  isolateImages();
  const root = busyboxContext(instructions, {
    'compose.yaml': compose,
    'compose.override.yaml': 'services: { db: { environment: { MODE: development } } }',
    'jobs.yaml': jobs,
    '.env': "PASSWORD=hunter1\nTOKEN='hunter$4'",
    '.dockerignore': 'test',
    'db.env': 'LOGIN=hunter2',
    'key.txt': 'hunter3',
    'db.sh': db,
    'lib/page': 'of the image',
    'www/page': 'of the project',
    'www/lib/page': 'hidden by the volume',
    'test/tutti.yaml': scenario,
    'test/unhealthy.yaml': scenario.replace('programs: {', 'programs: { web-1: { args: [sleep 9999] },'),
  });
  const folder = join(root, 'test');
  const names = ['XDG_CACHE_HOME', 'CONTAINERS_STORAGE_CONF', 'BUILDAH_ISOLATION'];
  const environment = Object.fromEntries(names.map((name) => [name, process.env[name]!]));
  return { folder, run: (...words: string[]) => tutti(folder, words, { environment }) };
}

const hasPlugin = spawnSync('docker', ['compose', 'version']).status === 0;

describeLinux('a compose file', [...imageTools, ...(hasPlugin ? [] : ['docker-compose'])], () => {
  it("has secrets whose edit makes the gate's cache stale", () => {
    const { folder } = project();
    const openCache = () => {
      const prepared = prepare({ file: join(folder, 'tutti.yaml'), text: scenario });
      if ('errors' in prepared) throw new Error(prepared.errors[0]?.message);
      return new ReportCache([prepared], { seeds: 1 });
    };
    const code = { fingerprint: '', binaries: {}, files: {}, folders: {} };
    const counts = { findingCounts: [], finishedTests: [], nextSeed: 2, unfinishedSeeds: [], runs: 1 };
    const report = {
      ...counts,
      code,
      known: [],
      weakerClaims: [],
      isCached: false,
      hasScenario: true,
      scenarioHash: '',
    };
    const before = process.cwd();
    process.chdir(folder);
    onTestFinished(() => process.chdir(before));
    for (const name of ['key.txt', 'db.env']) {
      openCache().write([report]);
      expect(openCache().read()).toBeDefined();
      appendFileSync(join(folder, '..', name), '5');
      expect(openCache().read(), name).toBeUndefined();
    }
  });

  it('runs, and its failure shrinks and replays without a secret in its file', async () => {
    const { folder, run } = project();
    const first = await run('run', 'tutti.yaml');
    expect(first.out + first.err).toMatch(/code 42.*networks back, default/s);
    await run('replay', 'tutti.yaml', '--trace', 'trace.jsonl');
    const trace = readFileSync(join(folder, 'trace.jsonl'), 'utf8').split('\n');
    expect(trace.join()).toContain('prints: ******* ***************');
    const lines = trace.flatMap((entry) => /"printed".* prints: \[(.*?)\]/.exec(entry)?.[1] ?? []);
    const start = ['db is 70 on primary in development, with 2 copies', 'of the project, of the image'];
    const web = ['web starts', 'web starts', 'early starts', 'web is healthy', 'web is healthy', 'late starts'];
    expect(lines).toEqual([...web, 'job is done', ...start, ...start]);

    const { out: shrunk } = JSON.parse((await run('replay', 'tutti.yaml', '--shrink', '--json')).out);
    const text = readFileSync(join(folder, shrunk), 'utf8');
    expect(text).not.toContain('hunter');
    expect(JSON.parse(text)).toMatchObject({
      secretFiles: ['../.env', '../db.env', '../key.txt'],
      case: { faults: [expect.anything()] },
    });
    expect(await run('replay', shrunk)).toMatchObject({ code: 1, out: expect.stringContaining('code 42') });

    const { file } = JSON.parse((await run('replay', 'unhealthy.yaml', '--json')).out);
    const stuck = readFileSync(join(folder, file), 'utf8');
    expect(JSON.parse(stuck).finding.check).toBe('not-ready');
    expect(stuck).not.toContain('hunter');

    const fingerprintAfterChanging = (...names: string[]) => {
      for (const name of names) appendFileSync(join(folder, '..', name), '\n');
      const prepared = prepare({ file: join(folder, 'tutti.yaml'), text: scenario });
      return 'errors' in prepared ? prepared : prepared.fingerprint;
    };
    writeFileSync(join(folder, '../.env'), 'PASSWORD=other\nTOKEN=other');
    expect(fingerprintAfterChanging('key.txt')).toBe(JSON.parse(text).fingerprint);
    expect(fingerprintAfterChanging('compose.yaml')).not.toBe(JSON.parse(text).fingerprint);

    rmSync(join(folder, '../key.txt'));
    expect((await run('replay', shrunk)).err).toContain('key.txt');
  });

  it('gets each error once, with the file that causes it', async () => {
    const folder = temporaryFolder({
      'tutti.yaml': 'compose: [first.yaml, second.yaml, third.yaml]',
      'first.yaml': 'include: [sub/part.yaml]\nservices: { a: { image: a, volumes: ["/etc/ssl:/ssl"] } }',
      'second.yaml': 'services: { b: &b { image: b, pid: host }, c: { <<: *b }, a: { volumes: [/data] } }',
      'third.yaml': 'services: { b: { user: me }, e: { extends: { file: sub/base.yaml, service: base } } }',
      'sub/part.yaml': 'services: { d: { image: d, uts: host } }',
      'sub/base.yaml': 'services: { base: { image: e, ipc: host } }',
    });
    const { err } = await tutti(folder, ['run', 'tutti.yaml']);
    expect(err.match(/^\S+: [^:]+/gm)).toEqual([
      'first.yaml: service a',
      'second.yaml: services b, c',
      'sub/part.yaml: service d',
      'sub/base.yaml: service e',
    ]);
  });

  it('gets the error of Compose', async () => {
    const files = { 'tutti.yaml': 'compose: compose.yaml', 'compose.yaml': 'services: { a: { imgae: b } }' };
    const { code, err } = await tutti(temporaryFolder(files), ['run', 'tutti.yaml']);
    expect({ code, err }).toEqual({ code: 2, err: expect.stringMatching(/tutti.yaml:1:10: .*imgae/) });
  });
});

it.each([
  ['missing', 'exit 127'],
  ['old', 'echo 1.29.2'],
])('a Compose that is %s is one error', async (_, script) => {
  const files = { 'tutti.yaml': 'compose: compose.yaml', 'compose.yaml': '', 'docker-compose': `#!/bin/sh\n${script}` };
  const folder = temporaryFolder(files);
  chmodSync(join(folder, 'docker-compose'), 0o755);
  const { code, err } = await tutti(folder, ['run', 'tutti.yaml'], { environment: { PATH: folder } });
  expect({ code, err }).toEqual({ code: 2, err: expect.stringMatching(/version 2 or newer.*install/s) });
});
