/** tutti and its manual as users get them: the archive of `npm pack`, installed in an empty project. */
import { execFileSync } from 'node:child_process';
import { cpSync, existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { chromium } from 'playwright-core';
import { beforeAll, expect, it, onTestFinished } from 'vitest';
import { describeLinux } from '../linux/compare.ts';
import { chromiumPath } from '../support/executables.ts';
import { openPlayPage } from '../support/play-page.ts';

let project = '';
let root = '';

beforeAll(() => {
  project = mkdtempSync(join(tmpdir(), 'tutti-'));
  // npm runs `prepare` even with --ignore-scripts, and a build would replace dist under the other tests.
  const flags = ['--silent', '--ignore-scripts', '--script-shell=true', `--pack-destination=${project}`];
  const archive = execFileSync('npm', ['pack', ...flags], { encoding: 'utf8' }).trim();
  writeFileSync(join(project, 'package.json'), '{}');
  shell(`npm install --prefer-offline --no-audit --no-fund ./${archive}`);
  root = join(project, 'node_modules/tutti');
  return () => rmSync(project, { recursive: true });
});

/** Runs a command in the project, and returns its output. Throws unless it exits with 0. */
function shell(command: string): string {
  return execFileSync('sh', ['-c', command], {
    cwd: project,
    env: { ...process.env, NO_COLOR: '1' },
    encoding: 'utf8',
  });
}

/** Not `npx`, which would fetch another package of this name if ours had no command. */
const tutti = 'node_modules/.bin/tutti';

it('`init` writes a protocol that holds', () => {
  shell(`${tutti} init my-room`);
  expect(shell(`${tutti} run my-room/tutti.yaml`)).toMatch(/✓ +held/);
});

it.skipIf(chromiumPath === undefined)("`play` runs a user's protocol, and `replay` repeats the saved run", async () => {
  shell(`${tutti} init played && ${tutti} play played/tutti.yaml --set workload.broadcasts=5`);
  const browser = await chromium.launch({ executablePath: chromiumPath ?? '' });
  onTestFinished(() => browser.close());
  const { click, save, digests } = await openPlayPage(browser, join(project, 'play.html'));
  await click('Send');
  const { digest } = JSON.parse(shell(`${tutti} replay ${await save()} --json`));
  expect(await digests()).toEqual([digest]);
});

it('`init --program` writes a chat, and `run` finds its planted bug', () => {
  shell(`${tutti} init --program my-chat`);
  expect(shell(`${tutti} run my-chat/tutti.yaml; echo "exit $?"`)).toMatch(/✗ not delivered.*exit 1\n$/s);
});

describeLinux('a client', ['python3', 'go'], () => {
  beforeAll(() => cpSync('test/fixtures/clients', project, { recursive: true }));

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
    expect(runClient('python3 -S client.py')).toContain('10 confirmed');
  });

  it('in Go runs with the packed library', () => {
    cpSync(join(root, 'src/user/tutti.go'), join(project, 'tutti/tutti.go'));
    writeFileSync(join(project, 'go.mod'), 'module client\ngo 1.18\n');
    shell('go build -o main');
    expect(runClient('./main')).toContain('10 confirmed');
  });
});

it('has no tests, benchmarks or studies', () => {
  expect(readdirSync(root)).not.toContain('test');
});

function pages(): string[] {
  return readdirSync(root, { recursive: true, encoding: 'utf8' }).filter(
    (file) => file.endsWith('.md') && !file.startsWith('node_modules'),
  );
}

function proseOf(page: string): string {
  return readFileSync(join(root, page), 'utf8').replace(/^```.*?^```$/gms, '');
}

/** The links that stay in the package, as paths from its root. */
function linksOf(page: string): { file: string; anchor: string | undefined }[] {
  return Array.from(proseOf(page).matchAll(/\]\((?!https:)([^)#]*)(?:#([^)]*))?\)/g), ([, path, anchor]) => ({
    file: path ? join(dirname(page), path) : page,
    anchor,
  }));
}

/** As GitHub makes them from headings. */
function anchorsOf(page: string): string[] {
  return Array.from(proseOf(page).matchAll(/^#+ (.*)$/gm), ([, heading = '']) =>
    heading
      .toLowerCase()
      .replace(/[^\w -]/g, '')
      .replaceAll(' ', '-'),
  );
}

it('every link leads to a packed file, and to a heading of that file', () => {
  const dead = pages().flatMap((page) =>
    linksOf(page)
      .filter(({ file, anchor }) => !existsSync(join(root, file)) || (anchor && !anchorsOf(file).includes(anchor)))
      .map((link) => ({ page, ...link })),
  );
  expect(dead).toEqual([]);
});

it('links lead from the README to every page', () => {
  const reached = new Set(['README.md']);
  for (const page of reached) {
    for (const { file } of linksOf(page)) if (file.endsWith('.md')) reached.add(file);
  }
  expect([...reached].sort()).toEqual(pages().sort());
});

it('the README has at most 700 words', () => {
  expect(readFileSync(join(root, 'README.md'), 'utf8').match(/\S+/g)?.length).toBeLessThanOrEqual(700);
});
