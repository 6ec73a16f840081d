/** Executes the shell steps of the workflow in a repository, with an `npm` and an `npx` that only print their calls. */
import { execFileSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { parse } from 'yaml';
import { githubWorkflow } from '../../../src/cli/init/workflow.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

/** The base has only `baseFiles`. */
function callsOf(job: string, baseFiles: string, hasChaos = true): readonly string[] {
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
  const { jobs, env, defaults } = parse(githubWorkflow(`${root}/change/chat`, undefined, hasChaos).text);
  const runner = `set -a; . "$GITHUB_ENV"; sudo() { :; }
    npm() { echo npm "$@" in "$PWD" $TAG_SUFFIX; }; npx() { echo npx "$@"; }`;
  const steps: readonly { run?: string }[] = jobs[job].steps;
  const outputs = steps.map(({ run = '' }) => shell(`${runner}\n${run}`, defaults.run['working-directory'], env));
  return outputs.flatMap((output) => output.replaceAll(root, '').match(/^np.*/gm) ?? []);
}

it('builds both sides of a pull request, and compares their core', () => {
  expect(callsOf('pull-request', 'chat')).toEqual([
    'npm ci in /change/chat',
    'npm ci in /base/chat -base',
    'npx tutti explore tutti.yaml --situation core --base /base/chat/ --reporter html',
  ]);
});

it('names no base without a scenario there, and no core without chaos', () => {
  expect(callsOf('pull-request', 'README.md', false).at(-1)).toBe('npx tutti explore tutti.yaml --reporter html');
});

it('searches for longer at night', () => {
  expect(callsOf('nightly', 'chat').at(-1)).toBe('npx tutti explore tutti.yaml --for 1h --reporter html');
});
