/** `tutti init` beside a compose file, which the real Compose parses. */
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { parse } from 'yaml';
import { knownNamesOf } from '../../../src/run/index.ts';
import { parseScenario } from '../../../src/scenario/index.ts';
import { readCompose } from '../../../src/search/load/compose.ts';
import { describeLinux } from '../../fidelity/linux/compare.ts';
import { tutti } from '../../support/command.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

async function initialized(services: object, files: Record<string, string> = {}, options: readonly string[] = []) {
  const secrets = { key: { file: 'key.txt' } };
  const root = temporaryFolder({
    'compose.yaml': JSON.stringify({ services, secrets }),
    'key.txt': 'hunter/2\n',
    ...files,
  });
  const { code, out, err } = await tutti(root, ['init', ...options]);
  expect(code, err).toBe(0);
  const read = (path: string) => readFileSync(join(root, path), 'utf8');
  return { root, read, out };
}

/** Only parses the scenario, without its `todo`, because its images do not exist. */
function scenarioIn(folder: string) {
  const file = join(folder, 'tutti.yaml');
  const parsed = parseScenario(readFileSync(file, 'utf8').replace(/^todo:.*\n( .*\n)*/m, ''), file, knownNamesOf([]), {
    absolutePath: file,
    readCompose: (request) => readCompose(request, folder),
  });
  if ('errors' in parsed) throw new Error(parsed.errors[0]?.message);
  return parsed.scenario;
}

const password = 'hunter%2F2';

describeLinux('init with a compose file', ['docker-compose'], () => {
  it.each([
    [
      `postgres://shop:${password}@db:5433/shop`,
      'pg',
      {
        image: 'postgres:17-alpine',
        command: 'postgres -c port=5433',
        environment: { POSTGRES_USER: 'shop', POSTGRES_PASSWORD_FILE: '/run/secrets/key' },
        secrets: ['key'],
      },
    ],
    [
      `redis://:${password}@db:6379`,
      'ioredis',
      { image: 'valkey/valkey', command: ['sh', '-c', 'valkey-server --requirepass "$$KEY"'], env_file: 'db.env' },
    ],
    [`redis://:${password}@db:7000`, 'ioredis', { build: '.', volumes: ['./redis.conf:/etc/redis.conf'] }],
    [`nats://${password}@db:4222`, '@nats-io/jetstream', { image: 'host:5000/nats', command: '-js --auth hunter/2' }],
    [`nats://shop:${password}@db:4222`, '@nats-io/jetstream', { image: 'nats', volumes: ['./nats.conf:/nats.conf'] }],
    [
      'kafka://db:19092',
      '@platformatic/kafka',
      { image: 'apache/kafka', environment: { KAFKA_ADVERTISED_LISTENERS: 'OUT://localhost:9092,IN://db:19092' } },
    ],
  ])('gives the client %s, and copies no secret', async (url, library, db) => {
    const files = {
      'db.env': 'KEY=hunter/2',
      'redis.conf': 'port 7000\nrequirepass hunter/2',
      'nats.conf': 'cluster {\n port: 6222\n}\nauthorization: {\n user: shop\n password: "hunter/2"\n}',
      Dockerfile: 'FROM redis:8',
    };
    const { root, read, out } = await initialized({ db }, files, ['--app', 'db']);
    const scenario = scenarioIn(root);
    expect(scenario.programs?.find(({ role }) => role === 'client')?.env.SERVER).toBe(url);
    expect(read('tutti.yaml') + out).not.toContain('hunter');
    expect(out).toContain(` ${library}@`);
  });

  it.each<[string, string[], Record<string, string>, Record<string, string>]>([
    ['-f', ['-f', 'compose.yaml', '-f', 'ports.yaml'], {}, {}],
    ['COMPOSE_FILE', [], { COMPOSE_FILE: 'compose.yaml:ports.yaml' }, {}],
    ['.env', [], {}, { '.env': 'COMPOSE_FILE="compose.yaml,ports.yaml"\nCOMPOSE_PATH_SEPARATOR=,' }],
  ])('takes several files from %s, and writes a valid scenario', async (_, options, environment, files) => {
    const root = temporaryFolder({
      'compose.yaml': 'name: my_chat\nservices: { chat: { image: chat, links: [db] }, db: { image: postgres } }',
      'compose.override.yaml': 'services: { chat: { pid: host } }',
      'ports.yaml': 'services: { chat: { ports: [8065] }, client: { image: pages } }',
      ...files,
    });
    const { out } = await tutti(root, ['init', '--app', 'chat', ...options], { environment });
    expect(out).toContain('The application is the service chat');
    const scenario = scenarioIn(root);
    expect(scenario.programs?.at(-1)?.env.SERVER).toBe('http://chat:8065');
    expect(scenario.name).toBe('my-chat');
    expect(scenario.programs?.map(({ name }) => name)).toEqual(['chat', 'client', 'db', 'tutti-client']);
  });

  it('takes a volume that is bound to a folder as a bind mount', async () => {
    const volumes = { store: { driver_opts: { type: 'none', o: 'bind', device: './store' } } };
    const services = { chat: { image: 'chat', ports: [80] }, db: { image: 'redis', volumes: ['store:/data'] } };
    const root = temporaryFolder({ 'compose.yaml': JSON.stringify({ services, volumes }), 'store/dump.rdb': '' });
    expect((await tutti(root, ['init', '--app', 'chat'])).out).not.toContain('service db');
    const scenario = scenarioIn(root);
    expect(JSON.stringify(scenario.programs)).toContain('"store"');
  });

  it('names the example of a missing file', async () => {
    const files = { 'compose.yaml': 'services: { a: { image: a, env_file: .env.live } }', '.env.live.sample': '' };
    const { code, err } = await tutti(temporaryFolder(files), ['init']);
    expect({ code, err }).toEqual({ code: 2, err: expect.stringContaining('copy .env.live.sample to .env.live ') });
  });

  const application = { api: { build: '.', ports: ['80:8000'] }, cache: { image: 'redis' } };

  it("does not run a skeleton, and leaves the project's files alone", async () => {
    const files = { 'package.json': '{}', '.dockerignore': '.git' };
    const { root, read, out } = await initialized(application, files, ['--client', 'go']);
    for (const [path, text] of Object.entries(files)) expect(read(path)).toBe(text);
    expect(out).toContain('failures to .dockerignore');
    expect(parse(read('tutti.yaml')).programs.client.env.SERVER).toBe('http://api:8000');
    expect(await tutti(root, ['explore'])).toMatchObject({ code: 2, err: expect.stringContaining('tutti/client.go') });
  });

  it('gives the entry file the settings of its container, and copies no secret', async () => {
    const api = { ...application.api, environment: { REDIS_URL: 'redis://cache', KEY: `\${KEY}` } };
    const files = { 'package.json': '{}', 'server.js': '', '.env': 'KEY=hunter/2' };
    const { root, read } = await initialized({ ...application, api }, files);
    expect(read('tutti.yaml')).not.toContain('hunter');
    const { programs } = scenarioIn(root);
    expect(programs?.map(({ name }) => name)).toEqual(['app', 'cache', 'client']);
    expect(programs?.[0]?.env).toEqual({ KEY: 'hunter/2', PORT: '8000', REDIS_URL: 'redis://cache' });
  });
});

describeLinux('the Go skeleton', ['go'], () => {
  it('compiles', async () => {
    const folder = temporaryFolder({ 'server.mjs': '' });
    await tutti(folder, ['init', '--app', 'server.mjs', '--client', 'go']);
    execFileSync('go', ['build'], { cwd: join(folder, 'tutti') });
  });
});

it('init writes a page without a compose file, which runs only once it is adapted', async () => {
  const folder = temporaryFolder({ 'package.json': '{}', 'server.js': '' });
  expect((await tutti(folder, ['init', '--client', 'page'])).out).toContain('playwright-core install');
  expect(await tutti(folder, ['explore'])).toMatchObject({ code: 2, err: expect.stringContaining('tutti/user.mjs') });
  expect(scenarioIn(folder).programs?.map(({ name }) => name)).toEqual(['app', 'client']);
});
