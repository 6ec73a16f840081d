/** `tutti init` in a Node project whose compose file has only the database. */
import { execFileSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { shellQuoted } from '../../../src/base/shell.ts';
import { readCompose } from '../../../src/search/load/compose.ts';
import { describeLinux } from '../../fidelity/linux/compare.ts';
import { tuttiIn } from '../../support/scenario-folder.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

const project = {
  'compose.yaml': 'services: { postgres: { image: "postgres:16", environment: { POSTGRES_PASSWORD: example } } }',
  'package.json': '{ "scripts": { "start": "node server.mjs" } }',
  'server.mjs': '',
};
const pythonServer = `
import http.server, json, os, socket, urllib.parse
redis = urllib.parse.urlparse(os.environ["REDIS_URL"])
socket.create_connection((redis.hostname, redis.port))
messages = []
class Chat(http.server.BaseHTTPRequestHandler):
    def answer(self, value):
        self.send_response(200)
        self.end_headers()
        self.wfile.write(json.dumps(value).encode())
    def do_POST(self):
        messages.append({"id": len(messages) + 1, **json.loads(self.rfile.read(int(self.headers["content-length"])))})
        self.answer({})
    def do_GET(self):
        self.answer(messages[int(self.path.split("=")[1]):])
http.server.HTTPServer(("", int(os.environ["PORT"])), Chat).serve_forever()
`;
const yamlIn = (folder: string, file: string) => parse(readFileSync(join(folder, file), 'utf8'));

describeLinux('init beside a compose file', ['docker-compose'], () => {
  it.each([[[]], [['--client', 'sse']]])('with %j starts from the application', async (options) => {
    const folder = temporaryFolder(project);
    expect((await tuttiIn(folder, ['init', ...options])).out).toContain('The application is server.mjs');
    expect(yamlIn(folder, 'tutti.yaml')).toMatchObject({
      compose: './compose.yaml',
      programs: {
        app: { run: './server.mjs', after: ['postgres'] },
        client: { run: './tutti/client.mjs', after: ['app'], env: { SERVER: 'http://app:3000' } },
      },
    });
    expect(await tuttiIn(folder, ['explore'])).toMatchObject({ code: 2, err: expect.stringContaining('to do: adapt') });
  });

  it.each([
    ['a byte order mark', '\ufeffCOMPOSE_FILE=compose.yaml:durable.yaml\r\n'],
    ['a colon', 'COMPOSE_FILE: compose.yaml:durable.yaml\n'],
    ['references', `SECOND=durable\nCOMPOSE_FILE=\${FIRST:-compose}.yaml:$SECOND.yaml # both`],
    ['another separator', 'COMPOSE_PATH_SEPARATOR=#\nexport COMPOSE_FILE=compose.yaml#durable.yaml'],
  ])('takes the files that .env names with %s', async (_, text) => {
    const folder = temporaryFolder({ ...project, '.env': text, 'durable.yaml': 'services: {}' });
    await tuttiIn(folder, ['init']);
    expect(yamlIn(folder, 'tutti.yaml').compose).toEqual(['./compose.yaml', './durable.yaml']);
  });

  it('uses the variables of a .env that names compose files in another folder', () => {
    const folder = temporaryFolder({
      ...project,
      '.env': 'COMPOSE_FILE=deploy/db.yaml\nTAG=16',
      'deploy/.env': 'TAG=15\nNAME=postgres',
      'deploy/db.yaml': `services: { db: { image: "\${NAME:?}:\${TAG:?}", environment: { POSTGRES_PASSWORD: example } } }`,
    });
    const translation = readCompose({ compose: './deploy/db.yaml', counts: new Map() }, folder);
    expect(JSON.stringify(translation)).toContain('postgres:16');
  });

  it('reads the .env of the given folder', async () => {
    const files = { 'api/.env': 'COMPOSE_FILE=db.yaml', 'api/db.yaml': project['compose.yaml'] };
    const folder = temporaryFolder({ ...files, '.env': 'COMPOSE_FILE=other.yaml' });
    await tuttiIn(folder, ['init', 'api']);
    expect(yamlIn(folder, 'api/tutti.yaml').compose).toEqual(['./db.yaml']);
  });

  it.each([
    ['COMPOSE_FILE=gone.yaml', 'there is no file gone.yaml'],
    ['A=1\nB="open', '.env: line 2'],
  ])('names the mistake in the .env %j', async (text, cause) => {
    const folder = temporaryFolder({ ...project, '.env': text });
    expect(await tuttiIn(folder, ['init'])).toMatchObject({ code: 2, err: expect.stringContaining(cause) });
  });

  it('needs --app if package.json names no file', async () => {
    const folder = temporaryFolder({ ...project, 'package.json': '{}' });
    expect(await tuttiIn(folder, ['init'])).toMatchObject({ code: 2, err: expect.stringContaining('--app') });
    expect(readdirSync(folder).sort()).toEqual(Object.keys(project));
    await tuttiIn(folder, ['init', '--app', 'server.mjs']);
    expect(yamlIn(folder, 'tutti.yaml').programs.app.run).toBe('./server.mjs');
  });
});

it.each([
  ['tutti.yaml', 'tutti.yaml'],
  ['chat.yaml', 'chat.yaml'],
  ['tutti/tutti.yaml', 'tutti/tutti.yaml'],
  ['scenarios/chat.yaml', 'scenarios'],
])('an existing %s wins', async (file, path) => {
  const scenario = 'programs: {}\nchaos: everything\n';
  const folder = temporaryFolder({ ...project, '.git': '', [file]: scenario });
  expect(await tuttiIn(folder, ['init'])).toMatchObject({ code: 2, err: expect.stringContaining(path) });
  expect(await tuttiIn(folder, ['init', '--ci', 'github'])).toMatchObject({ code: 0 });
  const { defaults, jobs } = yamlIn(folder, '.github/workflows/tutti.yml');
  expect(defaults.run['working-directory']).toBe('.');
  expect(JSON.stringify(jobs['pull-request'])).toContain(`tutti explore ${path} `);
  expect(readFileSync(join(folder, file), 'utf8')).toBe(scenario);
  expect(existsSync(join(folder, 'tutti/client.mjs'))).toBe(false);
});

describe('without Docker Compose', () => {
  const init = (folder: string, ...options: string[]) => tuttiIn(folder, ['init', ...options], { PATH: folder });

  it.each([[[]], [['--app', 'server.mjs']]])('init %j skips the compose file, and says so', async (options) => {
    const folder = temporaryFolder(project);
    expect(await init(folder, ...options)).toMatchObject({ code: 0, out: expect.stringContaining('file is skipped') });
    expect(yamlIn(folder, 'tutti.yaml').programs.app.run).toBe('./server.mjs');
    expect(yamlIn(folder, 'tutti.yaml')).not.toHaveProperty('compose');
  });

  it('a service is an error that names the way around it', async () => {
    const { code, err } = await init(temporaryFolder(project), '--app', 'postgres');
    expect({ code, err }).toEqual({ code: 2, err: expect.stringMatching(/Docker\s+Compose.*--app/s) });
  });

  it('a stated file is never skipped', async () => {
    expect(await init(temporaryFolder(project), '--file', 'compose.yaml')).toMatchObject({ code: 2 });
  });
});

it.each([
  ['package-lock.json', 'npm install --save-dev ./tutti-'],
  ['pnpm-lock.yaml', `pnpm add --save-dev ${shellQuoted('--allow-build=!koffi')} tutti@file:./tutti-`],
  ['yarn.lock', 'yarn add --dev -W tutti@file:./tutti-'],
  ['bun.lock', 'bun add --dev tutti@file:./tutti-'],
])('beside %s, the next step is %s', async (lock, command) => {
  const folder = temporaryFolder({ [lock]: '', 'package.json': '{}', 'server.js': '' });
  expect((await tuttiIn(folder, ['init'])).out).toContain(command);
});

const yarnLock = '# generated\n\n__metadata:\n  version: 10\n';
const nodeLinker = { '.yarnrc.yml': 'nodeLinker: node-modules' };

it.each([
  [{ 'package.json': '{ "packageManager": "yarn@1.22.22" }' }, 'yarn add --dev -W tutti@'],
  [{ 'package.json': '{ "packageManager": "yarn@4.19.0" }' }, 'yarn add --dev tutti@'],
  [{ 'package.json': '{}', 'yarn.lock': yarnLock }, 'yarn add --dev tutti@'],
])('only Yarn 1 gets -W: %j', async (files, command) => {
  const folder = temporaryFolder({ ...files, ...nodeLinker, 'server.js': '' });
  expect((await tuttiIn(folder, ['init'])).out).toContain(command);
});

it.each([
  [{ name: 'pnpm' }, 'pnpm exec'],
  [{ name: 'yarn' }, 'yarn run'],
  [[{ name: 'pnpm' }, { name: 'npm' }], 'npx'],
])('if devEngines allows %j, each command starts with %s', async (packageManager, exec) => {
  const manifest = JSON.stringify({ devEngines: { packageManager } });
  const folder = temporaryFolder({ '.git': '', 'package.json': manifest, 'server.js': '' });
  const { out } = await tuttiIn(folder, ['init', '--ci', 'github', '--client', 'page']);
  for (const command of ['playwright-core install', 'tutti run']) expect(out).toContain(`  ${exec} ${command}`);
  const workflow = readFileSync(join(folder, '.github/workflows/tutti.yml'), 'utf8');
  expect(workflow).toMatch(new RegExp(`run: ${exec} .*tutti explore`));
  expect(workflow).toContain(`  ${exec} playwright-core install`);
  const crash = { protocol: 'newsfeed', faults: [{ at: '500ms', crash: 'gateway', restart: '200ms' }] };
  writeFileSync(join(folder, 'crash.yaml'), JSON.stringify(crash));
  expect((await tuttiIn(folder, ['run', 'crash.yaml'])).out).toContain(`${exec} tutti replay`);
});

describe("Yarn's Plug'n'Play", () => {
  const files = { 'package.json': '{}', 'yarn.lock': yarnLock, 'server.js': '' };
  const scenario = { 'tutti.yaml': 'programs: { app: { run: ./server.js, role: client } }' };

  it.each([
    [['init'], {}],
    [['init'], { '.yarnrc.yml': 'nodeLinker: pnp' }],
    [['init', '--ci', 'github'], scenario],
    [['run'], scenario],
  ])('stops %j with the setting that tutti needs', async (words, more) => {
    const { code, err } = await tuttiIn(temporaryFolder({ ...files, ...more }), words);
    expect({ code, err }).toEqual({ code: 2, err: expect.stringContaining('yarn config set nodeLinker node-modules') });
  });

  it('is off if Yarn has written node_modules', async () => {
    const folder = temporaryFolder({ ...files, 'node_modules/.yarn-state.yml': '' });
    expect(await tuttiIn(folder, ['init'])).toMatchObject({ code: 0 });
  });
});

it('says where to run --ci if the scenario is in another folder', async () => {
  const folder = temporaryFolder({ '.git': '', 'package.json': '{}', 'my-room/tutti.yaml': 'protocol: raft-chat' });
  expect((await tuttiIn(folder, ['init', '--ci', 'github'])).err).toMatch(/run\s+init\s+in\s+its\s+folder/);
});

describeLinux('init in a Python project', ['redis-server', 'python3'], () => {
  it('writes a database, an application and a client that run', async () => {
    const folder = temporaryFolder({ '.git': '', 'requirements.txt': 'Redis==5', 'server.py': pythonServer });
    expect((await tuttiIn(folder, ['init', '--ci', 'github'])).out).not.toContain('does not provide');
    expect(yamlIn(folder, '.github/workflows/tutti.yml').env.PACKAGES).toBe('bubblewrap python3-venv redis-server');
    execFileSync('python3', ['-m', 'venv', '--without-pip', '.venv'], { cwd: folder });
    const { todo, chaos, ...scenario } = yamlIn(folder, 'tutti.yaml');
    writeFileSync(join(folder, 'tutti.yaml'), JSON.stringify({ ...scenario, workload: { broadcasts: 2 } }));
    expect(await tuttiIn(folder, ['run'])).toMatchObject({ code: 0 });
  });
});

it('names the short run before the search', async () => {
  expect((await tuttiIn(temporaryFolder({ 'server.mjs': '' }), ['init', '--app', 'server.mjs'])).out).toMatch(
    /npx tutti run\s+npx tutti explore/,
  );
});

it('a new folder in a project gets the example of a protocol', async () => {
  const folder = temporaryFolder(project);
  await tuttiIn(folder, ['init', 'my-room']);
  expect(yamlIn(folder, 'my-room/tutti.yaml').protocol).toBe('./echo-room.ts');
});
