/** tutti and its manual as users get them: the archive of `npm pack`, installed in an empty project. */
import { execFileSync } from 'node:child_process';
import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { chromium } from 'playwright-core';
import { beforeAll, expect, it, onTestFinished } from 'vitest';
import { describeLinux } from '../../fidelity/linux/compare.ts';
import { fixedToday } from '../../support/command.ts';
import { chromiumPath } from '../../support/executables.ts';
import { openPlayPage } from '../../support/play-page.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';
import { expectScenarioOfReadmeToPass } from '../../support/user-project.ts';

let project = '';
let root = '';
let archive = '';

beforeAll(() => {
  project = mkdtempSync(join(tmpdir(), 'tutti-'));
  // npm runs `prepare` even with --ignore-scripts, and a build would replace dist under the other tests.
  const flags = ['--silent', '--ignore-scripts', '--script-shell=true', `--pack-destination=${project}`];
  archive = join(project, execFileSync('npm', ['pack', ...flags], { encoding: 'utf8' }).trim());
  writeFileSync(join(project, 'package.json'), '{}');
  shell(`npm install --prefer-offline --no-audit --no-fund ${archive}`);
  root = join(project, 'node_modules/tutti');
  return () => rmSync(project, { recursive: true });
});

/** Runs a command in the project, and returns its output. Throws unless it exits with 0. */
function shell(command: string, cwd = project): string {
  return execFileSync('sh', ['-c', command], {
    cwd,
    env: { ...process.env, NO_COLOR: '1', ...(command.includes(' init ') && fixedToday) },
    encoding: 'utf8',
  });
}

/** Not `npx`, which would fetch another package of this name if ours had no command. */
const tutti = 'node_modules/.bin/tutti';

it('`init` writes a protocol that passes', () => {
  shell(`${tutti} init my-room`);
  expect(shell(`${tutti} run my-room/tutti.yaml`)).toMatch(/✓ \S+ passed/);
});

it("runs the README's scenario", () => expectScenarioOfReadmeToPass(project));

it.skipIf(chromiumPath === undefined)("`play` runs a user's protocol, and `replay` repeats the saved run", async () => {
  shell(`${tutti} init played && ${tutti} play played/tutti.yaml --set workload.broadcasts=5`);
  const browser = await chromium.launch({ executablePath: chromiumPath ?? '' });
  onTestFinished(() => browser.close());
  const { click, save, digests } = await openPlayPage(browser, join(project, 'play.html'));
  await click('Send');
  const file = await save();
  shell(`mkdir -p failures && mv ${file} failures`);
  // The added message meets the race that `init` has written, so the replay records a failure.
  expect(shell(`${tutti} replay failures/${file}; test $? = 1`)).toContain('played failed: reproduced');
  const { digest } = JSON.parse(shell('cat failures/played-out-of-order-*.json'));
  expect(await digests()).toEqual([digest]);
});

describeLinux('a client', ['python3', 'go'], () => {
  beforeAll(() => cpSync('test/support/fixtures/clients', project, { recursive: true }));

  function runClient(exec: string): string {
    const env = { TRAITS: 'plain' };
    const programs = {
      server: { run: './server.mjs', env },
      client: { exec, env, role: 'client', count: 2, after: ['server'] },
    };
    const scenario = { programs, topology: { rooms: ['general'] }, workload: { broadcasts: 10 } };
    writeFileSync(join(project, 'client.yaml'), JSON.stringify(scenario));
    return shell(`${tutti} run client.yaml`);
  }

  it('in Python runs with the packed library', () => {
    expect(runClient('python3 -S client.py')).toContain('passed: 20 deliveries');
  });

  it('in Go runs with the packed library', () => {
    cpSync(join(root, 'src/clients/user/tutti.go'), join(project, 'tutti/tutti.go'));
    writeFileSync(join(project, 'go.mod'), 'module client\ngo 1.27\n');
    shell('go build -o main');
    expect(runClient('./main')).toContain('passed: 20 deliveries');
  });
});

const { devDependencies, peerDependencies, exports } = JSON.parse(readFileSync('package.json', 'utf8'));

it.each([
  ['npm', 'npm install --prefer-offline --no-audit --no-fund'],
  ['pnpm', 'npx --yes pnpm@10 add --prefer-offline'],
])('each export works, with its types, after an installation with %s', (_manager, install) => {
  const uses = readFileSync('test/support/fixtures/each-export.ts', 'utf8');
  for (const name of Object.keys(exports)) expect(uses).toContain(`'${join('tutti', name)}'`);
  const folder = temporaryFolder({ 'package.json': '{ "type": "module" }', 'exports.test.ts': uses });
  const packages = [...Object.keys(peerDependencies), '@types/node'].map((name) => `${name}@${devDependencies[name]}`);
  shell(`${install} ${archive} ${packages.join(' ')}`, folder);
  shell(
    `${resolve('node_modules/.bin/tsc')} --noEmit --strict --module nodenext --types node exports.test.ts >&2`,
    folder,
  );
  expect(shell('node_modules/.bin/vitest run', folder)).toMatch(/Tests +4 passed/);
  const report = shell(`${tutti} init --program && ${tutti} run tutti.yaml --reporter html; echo "exit $?"`, folder);
  expect(report).toMatch(/✗ not delivered.*exit 1\n$/s);
});

it('has less than 10 MB, and no source maps', () => {
  const files = readdirSync(root, { recursive: true, encoding: 'utf8' }).map((file) => join(root, file));
  const sizes = files.map((file) => statSync(file)).map((stats) => (stats.isFile() ? stats.size : 0));
  expect(sizes.reduce((sum, size) => sum + size)).toBeLessThan(10_000_000);
  expect(files.filter((file) => file.endsWith('.map'))).toEqual([]);
});

it('has no tests, benchmarks or studies', () => {
  expect(readdirSync(root)).not.toContain('test');
});
