/** Executes the shell steps of the workflow in a repository, with an npm that only prints its calls. */
import { execFileSync, spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { runInNewContext } from 'node:vm';
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { githubWorkflow } from '../../../src/cli/init/workflow.ts';
import { needsOf, type WorkflowNeeds } from '../../../src/cli/init/workflow-needs.ts';
import { describeLinux } from '../../fidelity/linux/compare.ts';
import { tuttiIn } from '../../support/scenario-folder.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

const node = { version: '26' };
const needs = { node, packages: ['bubblewrap'], build: ['npm ci'], usesGo: true, gaps: [], doubts: [] };
const workflow = () => githubWorkflow(temporaryFolder({ '.git': '' }), 'tutti.yaml', needs).text;

/** The base has only `baseFiles`. */
function callsOf(job: string, baseFiles: string): readonly string[] {
  const root = temporaryFolder({ 'change/chat/tutti.yaml': '', 'change/README.md': '', variables: '' });
  const shell = (script: string, folder = '.', variables = {}) => {
    const env = { PATH: process.env.PATH, RUNNER_TEMP: root, GITHUB_ENV: `${root}/variables`, ...variables };
    return execFileSync('bash', ['--norc', '-ec', script], {
      cwd: `${root}/change/${folder}`,
      env,
      stdio: 'pipe',
    }).toString();
  };
  const commit = 'git -c user.name=a -c user.email=a@example.com commit -m a';
  shell(`git init; git add ${baseFiles}; ${commit}; git add .; ${commit}`);
  const { jobs, env, defaults } = parse(githubWorkflow(`${root}/change/chat`, 'tutti.yaml', needs).text);
  const runner = `set -a; . "$GITHUB_ENV"; sudo() { :; }; xargs() { :; }
    npx() { test "$1" = --no-install; shift; echo "$@"; }
    npm() { echo npm "$@" in "$PWD" $TAG_SUFFIX; }`;
  const steps: readonly { run?: string }[] = jobs[job].steps;
  const outputs = steps.map(({ run = '' }) => shell(`${runner}\n${run}`, defaults.run['working-directory'], env));
  return outputs.flatMap((output) => output.replaceAll(root, '').match(/^(npm|tutti) .*/gm) ?? []);
}

describe.skipIf(process.platform === 'win32')('the steps', () => {
  it("compare a merge group with the queue's base, which a shallow clone lacks", () => {
    const root = temporaryFolder({ 'origin/tutti.yaml': '', variables: '' });
    const bash = (script: string, variables = {}) => {
      const env = { PATH: process.env.PATH, RUNNER_TEMP: root, GITHUB_ENV: `${root}/variables`, ...variables };
      return execFileSync('bash', ['--norc', '-ec', script], { cwd: root, env, stdio: 'pipe' }).toString().trim();
    };
    const commit = 'git -c user.name=a -c user.email=a@example.com commit -q --allow-empty -m a';
    const base = bash(
      `cd origin; git init -q; git add .; ${commit}; ${commit}; ${commit}; ${commit}; git rev-parse HEAD~3`,
    );
    bash(`git clone --depth 2 file://${root}/origin change`);
    const { env, run } = parse(workflow()).jobs['pull-request'].steps.find(({ name = '' }) => name.endsWith('base'));
    expect(env).toEqual({ QUEUE_BASE: `\${{ github.event.merge_group.base_sha }}` });
    bash(`cd change\n${run}`, { QUEUE_BASE: base, BUILD: ':' });
    expect(readFileSync(`${root}/variables`, 'utf8')).toContain(`BASE_COMMIT=${base}`);
  });

  it('builds both sides of a pull request, and compares their smoke tests', () => {
    expect(callsOf('pull-request', 'chat')).toEqual([
      'npm ci in /change/chat',
      'npm ci in /base/chat -base',
      'tutti explore tutti.yaml --test smoke --base /base/chat/ --reporter html',
    ]);
  });

  it('names no base without a scenario there', () => {
    expect(callsOf('pull-request', 'README.md').at(-1)).toBe('tutti explore tutti.yaml --test smoke --reporter html');
  });

  it("saves the base's report under its commit, also if the gate fails", () => {
    const { steps } = parse(workflow()).jobs['pull-request'];
    const [restore, save] = steps.filter(({ uses = '' }) => uses.startsWith('actions/cache'));
    expect(restore.with.key).toContain('env.BASE_COMMIT');
    expect(save).toMatchObject({ if: expect.stringContaining('always()'), with: restore.with });
  });

  it('searches for longer at night', () => {
    expect(callsOf('nightly', 'chat').at(-1)).toBe('tutti explore tutti.yaml --for 1h --reporter html');
  });
});

it('cancels the superseded job of a pull request, but no nightly job', () => {
  expect(parse(workflow()).concurrency).toEqual({
    group: expect.stringContaining('github.event.pull_request.number || github.run_id'),
    'cancel-in-progress': true,
  });
});

it('starts one job for each of its events, and none for another event', () => {
  const { on, jobs } = parse(workflow());
  const jobsOf = (event_name: string) =>
    Object.keys(jobs).filter((name) => runInNewContext(jobs[name].if, { github: { event_name } }));
  expect(Object.fromEntries([...Object.keys(on), 'push'].map((event) => [event, jobsOf(event)]))).toEqual({
    pull_request: ['pull-request'],
    merge_group: ['pull-request'],
    schedule: ['nightly'],
    workflow_dispatch: ['nightly'],
    push: [],
  });
});

/** Runs `init --ci` in the folder `chat` of a repository. Its scenario is for a protocol, unless `files` replace it. */
async function initialized(files: Readonly<Record<string, string>>) {
  const root = temporaryFolder({
    '.git': '',
    'chat/tutti.yaml': '{ protocol: raft-chat, chaos: everything }',
    ...files,
  });
  const { out } = await tuttiIn(join(root, 'chat'), ['init', '--ci', 'github']);
  return { out, text: readFileSync(join(root, '.github/workflows/tutti.yml'), 'utf8') };
}

describe('the version of Node', () => {
  const inFile = (path: string) => ({ 'node-version-file': path });
  const stated = (version: string) => ({ 'node-version': version });
  const running = stated(`^${process.versions.node}`);
  const engines = (range: string) => JSON.stringify({ engines: { node: range } });

  it.each<[Record<string, string>, object]>([
    [{}, running],
    [{ 'chat/.nvmrc': 'v26.15.0\r\n', '.nvmrc': '27' }, inFile('chat/.nvmrc')],
    [{ '.nvmrc': 'node\n', 'chat/package.json': engines('>=18') }, inFile('.nvmrc')],
    [{ '.node-version': '27\n' }, inFile('.node-version')],
    [{ '.tool-versions': 'python 3.15.0\nnodejs 26.15.0\n' }, inFile('.tool-versions')],
    [{ '.tool-versions': 'python 3.15.0\n', 'package.json': engines('26.15.x') }, inFile('package.json')],
    [{ 'mise.toml': '[tools]\nnode = { version = "26.15" }' }, inFile('mise.toml')],
    [{ 'package.json': '{ "volta": { "node": "26.15.0" }, "engines": { "node": "18" } }' }, inFile('package.json')],
    [
      { 'package.json': '{ "devEngines": { "runtime": [{ "name": "node", "version": "^26.15" }] } }' },
      inFile('package.json'),
    ],
    [{ '.nvmrc': '#pinned\n26.15 # as in production\n' }, stated('26.15')],
    [{ '.tool-versions': 'nodejs 26.15.0 22.13.0\n' }, stated('26.15.0')],
    [{ 'package.json': `\ufeff${engines('>=26.15 <28')}` }, stated('>=26.15 <28')],
    [{ '.nvmrc': '22', 'package.json': engines('>=26.15') }, running],
    [{ '.nvmrc': '26.0.0' }, running],
    [{ '.nvmrc': '26' }, running],
    [{ '.nvmrc': 'lts/*' }, running],
    [{ '.nvmrc': 'lts/krypton' }, running],
    [{ '.nvmrc': 'system' }, running],
    [{ 'package.json': engines('>=18') }, running],
  ])('for %j is %j', async (files, inputs) => {
    const steps = Object.values<{ steps: { uses?: string; with?: object }[] }>(
      parse((await initialized(files)).text).jobs,
    ).flatMap((job) => job.steps.filter(({ uses }) => uses?.startsWith('actions/setup-node')));
    expect(steps.map((step) => step.with)).toEqual([inputs, inputs]);
  });

  it('is printed with its file', async () => {
    const { out } = await initialized({ 'chat/.nvmrc': '26.15' });
    expect(out).toContain('with Node 26.15, from .nvmrc.');
    expect(out).not.toContain('chaos');
  });

  it('may be refused by the package manager, if package.json excludes it', async () => {
    const outputWith = async (range: string) =>
      (await initialized({ '.nvmrc': '22', 'chat/package.json': engines(range) })).out;
    expect(await outputWith('22.x')).toContain('package.json allows only Node 22.x');
    expect(await outputWith('>=22')).not.toContain('allows only');
  });

  describe.each([[[]], [['--ci', 'github']]])('in the output of init %j', (options) => {
    async function notesFor(files: Readonly<Record<string, string>>) {
      const root = temporaryFolder({ '.git': '', 'chat/package.json': '{}', 'chat/server.js': '', ...files });
      const { code, out } = await tuttiIn(join(root, 'chat'), ['init', ...options]);
      expect(code).toBe(0);
      return out.match(/^.* asks for Node .*\n.*/gm) ?? [];
    }

    it.each<[Record<string, string>, string]>([
      [{ 'chat/.nvmrc': '22 # as in production' }, '.nvmrc asks for Node 22'],
      [{ 'chat/.nvmrc': 'lts/Krypton' }, '.nvmrc asks for Node lts/Krypton'],
      [{ '.node-version': '26.0.0' }, `${join('..', '.node-version')} asks for Node 26.0.0`],
      [{ 'chat/.tool-versions': 'nodejs 24.1.0' }, '.tool-versions asks for Node 24.1.0'],
      [{ 'chat/mise.toml': 'tools.node = "22"' }, 'mise.toml asks for Node 22'],
      [{ 'chat/package.json': '{ "volta": { "node": "22.13.0" } }' }, 'package.json asks for Node 22.13.0'],
      [{ 'chat/package.json': engines('^22 || ^24') }, 'package.json asks for Node ^22 || ^24'],
    ])('is too old for %j', async (files, pin) => {
      expect(await notesFor(files)).toEqual([
        `${pin}, but tutti runs each \`run:\` program on its own Node (>=26.15).\n` +
          'If your service needs the older Node, start it with `exec:` or an image.',
      ]);
    });

    it.each(['>=18', '26', 'lts/*', 'system'])('is not too old for %s', async (version) => {
      expect(await notesFor({ 'chat/.nvmrc': version })).toEqual([]);
    });
  });
});

it.each([
  ['protocol: raft-chat', false],
  ['programs: { a: { run: ./a.mjs, role: client } }', false],
  ['programs: { a: { run: ./a.mjs, role: client }, db: { image: redis } }', true],
  ['programs: { a: { exec: node a.mjs, role: client } }', true],
  ['programs: { a: { unknown: key } }', true],
])('whether %j gets the sandbox is %s', async (scenario, hasSandbox) => {
  const { text } = await initialized({ 'chat/tutti.yaml': scenario, 'chat/a.mjs': '' });
  const parts = ['bubblewrap', 'sysctl', 'apt-get'];
  expect(parts.filter((part) => text.includes(part))).toEqual(hasSandbox ? parts : []);
});

describe('the Python of the workflow', () => {
  const pyproject = (text: string) => ({ 'chat/pyproject.toml': text });
  const inFile = (file: string) => ({ 'python-version-file': file });

  it.each<[Record<string, string>, object | undefined]>([
    [pyproject('[project]\nrequires-python = ">=3.15"'), inFile('chat/pyproject.toml')],
    [pyproject('[tool.poetry.dependencies]\npython = "^3.14"'), inFile('chat/pyproject.toml')],
    [
      { ...pyproject('[project]\nrequires-python = ">=3.9"'), '.python-version': '# ours\r\n3.15\r\n' },
      inFile('.python-version'),
    ],
    [{ ...pyproject('[project]'), 'chat/.python-version': 'my-environment' }, undefined],
    [{ 'chat/requirements.txt': '' }, undefined],
  ])('for %j is %j', async (files, inputs) => {
    const scenario = 'programs: { a: { exec: .venv/bin/python a.py, role: client } }';
    const { text, out } = await initialized({ 'chat/tutti.yaml': scenario, ...files });
    const steps = Object.values<{ steps: { uses?: string; with?: object }[] }>(parse(text).jobs).flatMap((job) =>
      job.steps.filter(({ uses }) => uses?.startsWith('actions/setup-python')),
    );
    expect(steps.map((step) => step.with)).toEqual(inputs === undefined ? [] : [inputs, inputs]);
    expect(out.includes('It takes the version of Python from')).toBe(inputs !== undefined);
    expect(text.includes('python3-venv')).toBe(inputs === undefined);
  });
});

describeLinux('the build of a Go binary', ['go'], () => {
  function needsAfter(command: string): WorkflowNeeds {
    const folder = temporaryFolder({
      '.git/HEAD': '',
      'go.mod': 'module example.com/chat\ngo 1.27\n',
      'main.go': 'package main\nfunc main() {}',
      'tools/server/main.go': 'package main\nfunc main() {}',
      'tutti.yaml': 'programs: { app: { exec: ./app, role: client } }',
    });
    execFileSync('sh', ['-c', command], { cwd: folder, env: { ...process.env, GOFLAGS: '-buildvcs=false' } });
    return needsOf(folder, [join(folder, 'tutti.yaml')]);
  }

  it('has the recorded package, tags and flags', () => {
    const command = "CGO_ENABLED=0 go build -ldflags '-s -w' -tags store,fast -o ./app ./tools/server";
    expect(needsAfter(command)).toMatchObject({ build: ['npm ci', command], doubts: [] });
  });

  it('lacks the values of -X, and says so', () => {
    expect(needsAfter("CGO_ENABLED=1 go build -tags store -ldflags '-X main.key=hunter2' -o app")).toMatchObject({
      build: ['npm ci', 'go build -tags store -o ./app .'],
      doubts: [expect.stringMatching(/^\.\/app: .*-ldflags/)],
    });
  });
});

function needsFor(exec: string, files: Readonly<Record<string, string>> = {}) {
  const scenario = JSON.stringify({ todo: 'later', programs: { app: { exec, role: 'client' } } });
  const folder = temporaryFolder({ '.git': '', 'tutti.yaml': scenario, ...files });
  return needsOf(folder, [join(folder, 'tutti.yaml')]);
}

describe.skipIf(process.platform === 'win32')('the needs of a scenario', () => {
  it.each<[string, Partial<WorkflowNeeds>, Record<string, string>?]>([
    ['if true; then env A=1 postgres; fi', { packages: expect.arrayContaining(['postgresql']) }],
    ["sh -c 'cd /; redis-server'", { packages: ['bubblewrap', 'redis-server'], gaps: [] }],
    [
      'node a.js',
      { build: ['npm install --global corepack', 'corepack enable', 'pnpm install'], gaps: [] },
      { 'pnpm-lock.yaml': '' },
    ],
    ['node_modules/.bin/next start', { build: ['npm ci'], gaps: [] }, { 'package-lock.json': '' }],
    ['api/node_modules/.bin/next start', { build: ['npm ci'], gaps: [] }, { 'package-lock.json': '' }],
    [
      'tutti/node/node_modules/.bin/node a.js',
      {
        build: ['npm ci', '(cd tutti/node && npm ci)', 'export PATH="$PWD"/tutti/node/node_modules/.bin:"$PATH"'],
        gaps: [],
      },
      { 'tutti/node/package-lock.json': '' },
    ],
    [
      'api/.venv/bin/uvicorn',
      {
        build: ['npm ci', '(cd api && python3 -m venv .venv)', '(cd api && .venv/bin/pip install -r requirements.txt)'],
      },
      { 'api/requirements.txt': '' },
    ],
    [
      '.venv/bin/python',
      { build: ['npm ci', 'python3 -m venv .venv', '.venv/bin/pip install -e .'] },
      { 'pyproject.toml': 'build-system.requires = ["hatchling"]' },
    ],
    [
      'bin/chat',
      {
        usesGo: true,
        build: ['npm ci', 'go build -o ./bin/chat ./cmd/chat'],
        doubts: [expect.stringContaining('guessed')],
      },
      { 'go.mod': '', 'cmd/chat/main.go': 'func main() {}' },
    ],
  ])('provide %s', (exec, expected, files) => expect(needsFor(exec, files)).toMatchObject(expected));

  it.each(['no-such-command', './start.sh', 'target/server'])('name %s as missing', (exec) => {
    expect(needsFor(exec).gaps).toEqual([expect.stringContaining(exec)]);
  });
});

describe('the installation', () => {
  const corepack = ['npm install --global corepack', 'corepack enable'];
  const stating = (packageManager: string) => ({ 'package.json': JSON.stringify({ packageManager }) });

  it.each<[Record<string, string>, string[]]>([
    [{ 'bun.lockb': '' }, ['npm install --global bun', 'bun install --frozen-lockfile']],
    [{ ...stating('bun@1.3.0'), 'bun.lock': '' }, ['npm install --global bun@1.3.0', 'bun install --frozen-lockfile']],
    [{ ...stating('pnpm@10.1.0+sha512.ab'), 'package-lock.json': '' }, [...corepack, 'pnpm install']],
    [stating('yarn@4.9.0'), [...corepack, 'yarn install']],
  ])('for %j is %j', (files, build) => expect(needsFor('node a.js', files).build).toEqual(build));
});

describe('a file that git ignores', () => {
  const withBuild = JSON.stringify({ main: 'dist/a.js', scripts: { build: 'tsc', start: 'node dist/a.js' } });

  function needsOfApp(app: object, files: Readonly<Record<string, string>> = {}) {
    const folder = temporaryFolder({
      '.gitignore': 'dist/\nnode_modules\n',
      'package.json': withBuild,
      'tutti.yaml': JSON.stringify({ programs: { app: { ...app, role: 'client' } } }),
      ...files,
    });
    execFileSync('git', ['init', '--quiet'], { cwd: folder });
    return needsOf(folder, [join(folder, 'tutti.yaml')]);
  }

  it.each([
    { run: './dist/a.js' },
    { exec: 'node dist/a.js' },
    { exec: 'node -r dotenv/config dist/a' },
    { exec: 'node .' },
    { exec: 'npm start' },
    { exec: "sh -c 'A=1 node dist/a.js'" },
    { exec: 'node a.js', setup: 'node dist/migrate.js' },
  ])('is built for %j', (app) => {
    const doubts = [expect.stringMatching(/^dist.*npm run build/)];
    expect(needsOfApp(app)).toMatchObject({ build: ['npm ci', 'npm run build'], gaps: [], doubts });
  });

  it('is built in its own package, with the manager of that package', () => {
    const files = { 'api/package.json': withBuild, 'api/yarn.lock': '' };
    expect(needsOfApp({ run: './api/dist/a.js' }, files).build.slice(-2)).toEqual([
      '(cd api && yarn install)',
      '(cd api && yarn run build)',
    ]);
  });

  it.each([
    [{ run: './api/a.js' }, []],
    [{ run: './api/dist/a.js' }, ['(cd api && npm run build)']],
  ])('is built in each library of the repository that %j needs, dependencies first', (app, ownBuild) => {
    const manifest = (name: string, dependencies: object, scripts: object = { build: 'tsc' }) =>
      JSON.stringify({ name, dependencies, scripts });
    const { build } = needsOfApp(app, {
      'api/package.json': manifest('api', { '@my/store': '*', ms: '*' }),
      'store/package.json': manifest('@my/store', { plain: '*' }),
      'plain/package.json': manifest('plain', { types: '*', '@my/store': '*' }, {}),
      'types/package.json': manifest('types', {}),
      'web/package.json': manifest('web', { types: '*' }),
      'node_modules/ms/package.json': manifest('ms', {}),
    });
    expect(build).toEqual(['npm ci', '(cd types && npm run build)', '(cd store && npm run build)', ...ownBuild]);
  });

  it('is named as missing, if no script can build it', () => {
    const gaps = [expect.stringMatching(/^dist.a\.j.*git ignores/)];
    expect(needsOfApp({ run: './dist/a.js' }, { 'package.json': '{}' })).toMatchObject({ build: ['npm ci'], gaps });
    expect(needsOfApp({ exec: 'node a.js dist/a.jar' }, { 'dist/a.jar': '' })).toMatchObject({ gaps });
  });

  it.each([{ run: './a.ts' }, { exec: 'node node_modules/next/cli.js' }])('may be hidden behind %j', (app) => {
    const doubts = [expect.stringContaining('does not run `npm run build`')];
    expect(needsOfApp(app)).toMatchObject({ build: ['npm ci'], gaps: [], doubts });
  });
});

describeLinux("dpkg's database", ['dpkg', 'redis-cli'], () => {
  it('gives the package of a command, unless every system has it', () => {
    expect(needsFor('sleep 1; redis-cli ping')).toMatchObject({ packages: ['bubblewrap', 'redis-tools'], gaps: [] });
  });
});

describeLinux('actionlint', ['actionlint'], () => {
  const expectValid = (input = '') =>
    expect(spawnSync('actionlint', ['-'], { input, encoding: 'utf8' })).toMatchObject({ status: 0, stdout: '' });

  it('accepts the generated workflow', () => expectValid(workflow()));

  it('accepts the workflow of a protocol', async () => expectValid((await initialized({ '.nvmrc': '22' })).text));

  it("accepts the manual's example of shards", () => {
    expectValid(/```yaml\n(.*?)```/s.exec(readFileSync('scenarios/manual/ci.md', 'utf8'))?.[1]);
  });

  it.each(['ci', 'nightly'])('accepts our own workflow %s', (name) =>
    expectValid(readFileSync(`.github/workflows/${name}.yml`, 'utf8')),
  );
});
