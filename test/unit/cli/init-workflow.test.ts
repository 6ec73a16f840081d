/** Executes the shell steps of the workflow in a repository, with package managers that only print their calls. */
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { assert, describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { githubWorkflow } from '../../../src/cli/init/workflow.ts';
import { packagesOf } from '../../../src/scenario/packages.ts';
import { readSource, SourceDocument } from '../../../src/scenario/source.ts';
import { describeLinux } from '../../linux/compare.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

type Files = Record<string, string>;

const options = { templates: [], prepare: undefined, hasChaos: true, packages: [] };
const withTutti = '{ "devDependencies": { "tutti": "file:tutti.tgz" } }';

/** The base has only `baseFiles`. */
function callsOf(job: string, baseFiles: string, hasChaos = true, files: Files = {}): readonly string[] {
  const root = temporaryFolder({ 'change/chat/tutti.yaml': '', 'change/README.md': '', variables: '', ...files });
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
  mkdirSync(`${root}/change/node_modules/.bin`, { recursive: true });
  writeFileSync(`${root}/change/node_modules/.bin/tutti`, '#!/bin/sh\necho tutti "$@"', { mode: 0o755 });
  const { jobs, env, defaults } = parse(githubWorkflow(`${root}/change/chat`, { ...options, hasChaos }).text);
  const runner = `set -a; . "$GITHUB_ENV"; sudo() { :; }; xargs() { :; }
    pnpm() { echo pnpm "$@" in "$PWD"; }
    npm() { echo npm "$@" in "$PWD" $TAG_SUFFIX; }
    GITHUB_PATH=$RUNNER_TEMP/path; touch "$GITHUB_PATH"; PATH=$(paste -sd: "$GITHUB_PATH"):$PATH`;
  const steps: readonly { run?: string }[] = jobs[job].steps;
  const outputs = steps.map(({ run = '' }) => shell(`${runner}\n${run}`, defaults.run['working-directory'], env));
  return outputs.flatMap((output) => output.replaceAll(root, '').match(/^(p?npm|tutti) .*/gm) ?? []);
}

describe.skipIf(process.platform === 'win32')('the steps', () => {
  it('builds both sides of a pull request, and compares their smoke tests', () => {
    expect(callsOf('pull-request', 'chat')).toEqual([
      'npm ci in /change/chat',
      'npm ci in /base/chat -base',
      'tutti explore tutti.yaml --test smoke --base /base/chat/ --reporter html',
    ]);
  });

  it('names no base without a scenario there, and no smoke tests without chaos', () => {
    expect(callsOf('pull-request', 'README.md', false).at(-1)).toBe('tutti explore tutti.yaml --reporter html');
  });

  it("saves the base's report under its commit, also if the gate fails", () => {
    const { steps } = parse(githubWorkflow(temporaryFolder({}), options).text).jobs['pull-request'];
    const [restore, save] = steps.filter(({ uses = '' }) => uses.startsWith('actions/cache'));
    expect(restore.with.key).toContain('env.BASE_COMMIT');
    expect(save).toMatchObject({ if: expect.stringContaining('always()'), with: restore.with });
  });

  it('searches for longer at night', () => {
    expect(callsOf('nightly', 'chat').at(-1)).toBe('tutti explore tutti.yaml --for 1h --reporter html');
  });

  it('installs a workspace from its root, on both sides', () => {
    const files = { 'change/pnpm-workspace.yaml': 'packages: [chat]', 'change/chat/package.json': withTutti };
    expect(callsOf('pull-request', 'chat', true, files)).toEqual([
      'npm install --global pnpm@10 in /change/chat',
      'pnpm install --frozen-lockfile in /change',
      'pnpm install --frozen-lockfile in /base',
      'tutti explore tutti.yaml --test smoke --base /base/chat/ --reporter html',
    ]);
  });
});

/** `init` is about to write a package into apps/chat. */
function workflowFor(files: Files): string {
  const folder = `${temporaryFolder({ '.git': '', ...files })}/apps/chat`;
  const templates = [{ path: `${folder}/package.json`, text: withTutti, about: '' }];
  return githubWorkflow(folder, { ...options, templates }).text;
}

const workspace = (keys = {}) => ({ 'package.json': JSON.stringify({ workspaces: ['apps/*'], ...keys }, null, '\t') });
const inRoot = (command: string) => `(cd ../.. && ${command})`;
const pnpm = 'pnpm install --frozen-lockfile';
const classic = 'yarn install --frozen-lockfile';
const berry = 'YARN_NODE_LINKER=node-modules yarn install --immutable';
const projects: [Files, string[]][] = [
  [workspace(), [inRoot('npm ci')]],
  [workspace({ workspaces: { packages: ['./{apps,libs}/**'] }, packageManager: 'yarn@1.22.22' }), [inRoot(classic)]],
  [workspace({ packageManager: 'yarn@4.9.2' }), [inRoot(berry)]],
  [{ ...workspace(), 'yarn.lock': '__metadata:', '.nvmrc': '24' }, [inRoot(berry)]],
  [{ 'apps/chat/yarn.lock': '', 'package.json': '{' }, [classic]],
  [{ 'pnpm-workspace.yaml': 'packages: [apps/*, "!**/chat"]' }, [inRoot(pnpm), 'npm ci']],
  [
    { 'pnpm-workspace.yaml': 'packages: ["*"]', 'apps/chat/pnpm-lock.yaml': '' },
    [inRoot(pnpm), `${pnpm} --ignore-workspace`],
  ],
];

it.each(projects)('installs the packages of %j', (files, commands) => {
  expect(parse(workflowFor(files)).env.BUILD).toBe(`${commands.join('\n')}\n`);
});

it.each<[Files, string]>([
  [workspace({ packageManager: 'pnpm@9.15.0+sha512.abc' }), "'pnpm@9.15.0'"],
  [workspace({ devEngines: { packageManager: { name: 'pnpm', version: '>=11' } } }), "'pnpm@>=11'"],
  [{ 'apps/chat/pnpm-lock.yaml': "lockfileVersion: '6.0'" }, "'pnpm@8'"],
  [{ '.nvmrc': 'v22.12.0', 'apps/package.json': '{ "engines": { "node": "24" } }' }, 'node-version-file: ".nvmrc"'],
  [{ '.nvmrc': '22', 'apps/.node-version': '24' }, 'node-version-file: "apps/.node-version"'],
  [{ '.tool-versions': 'ruby 3\nnodejs 24.1.0' }, 'node-version-file: ".tool-versions"'],
  [{ '.tool-versions': 'ruby 3', 'mise.toml': '[tools]\nnode = "24"' }, 'node-version-file: "mise.toml"'],
  [workspace({ engines: { node: '>=18' } }), 'node-version-file: "package.json"'],
  [{ '.nvmrc': '22.11.0' }, `node-version: ${process.versions.node.split('.')[0]}`],
])('takes the versions from %j', (files, text) => {
  expect(workflowFor(files)).toContain(text);
});

it('cancels the superseded job of a pull request, but no nightly job', () => {
  expect(parse(workflowFor({})).concurrency).toEqual({
    group: expect.stringContaining('github.event.pull_request.number || github.run_id'),
    'cancel-in-progress': true,
  });
});

it('installs the servers that the scenario names outside of images', () => {
  const text = `programs:
  cache: { exec: [/usr/bin/redis-server, --port, 6380] }
  db: { setup: initdb -D /data, exec: 'cd /data && exec postgres -D .' }
  app: { exec: ./app nginx, upgrade: { exec: java -jar app.jar } }
  bus: { image: nats, exec: nats-server }`;
  const scenario = readSource(text, 'tutti.yaml');
  assert(scenario instanceof SourceDocument);
  const workflow = githubWorkflow(temporaryFolder({ '.git': '' }), { ...options, packages: packagesOf(scenario) });
  expect(parse(workflow.text).env.PACKAGES).toBe('bubblewrap redis-server postgresql default-jre-headless');
});

describeLinux('actionlint', ['actionlint'], () => {
  const expectValid = (input = '') =>
    expect(spawnSync('actionlint', ['-'], { input, encoding: 'utf8' })).toMatchObject({ status: 0, stdout: '' });

  it('accepts the generated workflows', () => {
    for (const [files] of projects) expectValid(workflowFor(files));
  });

  it("accepts the manual's example of shards", () => {
    expectValid(/```yaml\n(.*?)```/s.exec(readFileSync('scenarios/manual/ci.md', 'utf8'))?.[1]);
  });

  it.each(['ci', 'nightly'])('accepts our own workflow %s', (name) =>
    expectValid(readFileSync(`.github/workflows/${name}.yml`, 'utf8')),
  );
});
