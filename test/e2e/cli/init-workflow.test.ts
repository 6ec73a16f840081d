/** Executes the shell steps of the workflow in a repository, with an npm that only prints its calls. */
import { execFileSync, spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { githubWorkflow } from '../../../src/cli/init/workflow.ts';
import { type Needs, needsOf } from '../../../src/cli/init/workflow-needs.ts';
import { describeLinux } from '../../fidelity/linux/compare.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

const needs = { packages: ['bubblewrap'], build: ['npm ci'], usesGo: true, gaps: [] };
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
    npx() { echo "$@"; }
    npm() { echo npm "$@" in "$PWD" $TAG_SUFFIX; }`;
  const steps: readonly { run?: string }[] = jobs[job].steps;
  const outputs = steps.map(({ run = '' }) => shell(`${runner}\n${run}`, defaults.run['working-directory'], env));
  return outputs.flatMap((output) => output.replaceAll(root, '').match(/^(npm|tutti) .*/gm) ?? []);
}

describe.skipIf(process.platform === 'win32')('the steps', () => {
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

function needsFor(exec: string, files: Readonly<Record<string, string>> = {}) {
  const scenario = JSON.stringify({ todo: 'later', programs: { app: { exec, role: 'client' } } });
  const folder = temporaryFolder({ '.git': '', 'tutti.yaml': scenario, ...files });
  return needsOf(folder, [join(folder, 'tutti.yaml')]);
}

describe.skipIf(process.platform === 'win32')('the needs of a scenario', () => {
  it.each<[string, Partial<Needs>, Record<string, string>?]>([
    ['if true; then env A=1 postgres; fi', { packages: expect.arrayContaining(['postgresql']) }],
    ["sh -c 'cd /; redis-server'", { packages: ['bubblewrap', 'redis-server'], gaps: [] }],
    ['node a.js', { build: ['corepack enable && pnpm install'], gaps: [] }, { 'pnpm-lock.yaml': '' }],
    [
      'api/.venv/bin/uvicorn',
      {
        build: ['npm ci', '(cd api && python3 -m venv .venv)', '(cd api && .venv/bin/pip install -r requirements.txt)'],
      },
      { 'api/requirements.txt': '' },
    ],
    [
      'bin/chat',
      { usesGo: true, build: ['npm ci', 'go build -o ./bin/chat ./cmd/chat'] },
      { 'go.mod': '', 'cmd/chat/main.go': 'func main() {}' },
    ],
  ])('provide %s', (exec, expected, files) => expect(needsFor(exec, files)).toMatchObject(expected));

  it.each(['no-such-command', './start.sh', 'target/server'])('name %s as missing', (exec) => {
    expect(needsFor(exec).gaps).toEqual([expect.stringContaining(exec)]);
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

  it("accepts the manual's example of shards", () => {
    expectValid(/```yaml\n(.*?)```/s.exec(readFileSync('scenarios/manual/ci.md', 'utf8'))?.[1]);
  });

  it.each(['ci', 'nightly'])('accepts our own workflow %s', (name) =>
    expectValid(readFileSync(`.github/workflows/${name}.yml`, 'utf8')),
  );
});
