/** The web platform in the Linux guest, and the ways to find a browser. */

import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { copyFileSync, cpSync, mkdirSync, readdirSync, symlinkSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { afterEach, expect, it, vi } from 'vitest';
import { prepare } from '../../../src/search/load/prepare.ts';
import { describeLinux } from '../../fidelity/linux/compare.ts';
import { inRotation } from '../../support/rotation.ts';
import { runAlone } from '../../support/single-program.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

const installation = '/usr/lib/chromium';

function projectWith(packages: readonly string[]): string {
  const folder = temporaryFolder({ 'package.json': '{}' });
  cpSync('test/support/fixtures/web-platform', folder, { recursive: true });
  mkdirSync(join(folder, 'node_modules'));
  for (const name of packages) symlinkSync(resolve('node_modules', name), join(folder, 'node_modules', name));
  const request = 'req -x509 -newkey rsa:2048 -nodes -subj /CN=chat -keyout key.pem -out cert.pem';
  execFileSync('openssl', request.split(' '), { cwd: folder, stdio: 'ignore' });
  return folder;
}

/** Debian's full Chromium, laid out as by `playwright install`. */
function imitateDownload(): string {
  const root = temporaryFolder({ 'chromium-1/INSTALLATION_COMPLETE': '' });
  const folder = join(root, 'chromium-1/chrome-linux64');
  mkdirSync(folder);
  for (const name of readdirSync(installation)) symlinkSync(join(installation, name), join(folder, name));
  copyFileSync(join(installation, 'chromium'), join(folder, 'chrome'));
  return root;
}

function visit(folder: string, url: string, faults: readonly object[] = []) {
  const programs = {
    chat: { exec: 'node server.mjs' },
    client: { exec: 'node user.mjs', role: 'client', after: ['chat'], env: { URL: url } },
  };
  const scenario = { programs, topology: { rooms: ['general'] }, guarantees: { persisted: false }, operations: [] };
  return runAlone(folder, '', { faults, scenario });
}

const faults = [
  { at: '1s', 'second-tab': 'c1', for: '2s' },
  { at: '5s', 'restart-browser': 'c1' },
  { at: '35s', crash: 'c1', restart: '1s' },
  { at: '38s', 'power-loss': 'c1', restart: '1s' },
  { at: '42s', disconnect: 'c1', for: '4s' },
  { at: '50s', disconnect: 'c1', silent: true, for: '4s' },
];

afterEach(() => void vi.unstubAllEnvs());

describeLinux('Chromium', ['openssl', `${installation}/chromium`, `${installation}/chromium-headless-shell`], () => {
  it.each(
    inRotation(2, [
      { browser: "the system's headless shell", url: 'http://chat:3000/', downloads: () => temporaryFolder() },
      { browser: "Playwright's full browser", url: 'https://chat/', downloads: imitateDownload },
    ]),
  )('runs a real page at $url in $browser', ({ url, downloads }) => {
    vi.stubEnv('PLAYWRIGHT_BROWSERS_PATH', downloads());
    const { lines, result } = visit(projectWith(['playwright-core', 'ws']), url, faults);
    const logged = lines.filter((line) => /^page|failed|error/.test(line));
    expect(logged.map((line) => line.replace('page: ', ''))).toEqual([
      'visit 1, stored 0, tabs 1, leader true, broken []',
      'visit 2, stored 2, tabs 2, leader false, broken []',
      'hello from another tab',
      'visit 3, stored 2, tabs 1, leader true, broken []',
      'visit 4, stored 2, tabs 1, leader true, broken []',
      'visit 5, stored 2, tabs 1, leader true, broken []',
      'offline, worker false',
      'online, worker true',
    ]);
    expect({ findings: result.findings, warnings: result.warnings }).toEqual({ findings: [], warnings: [] });
  });

  it('is among the binaries that a failure file records', () => {
    vi.stubEnv('PLAYWRIGHT_BROWSERS_PATH', temporaryFolder({ 'chromium-1/chrome-linux64/chrome': 'one build' }));
    const folder = temporaryFolder({ 'package.json': '{}', 'user.mjs': "import 'tutti/browser';" });
    const programs = { chat: { exec: 'true' }, client: { exec: 'node user.mjs', role: 'client' } };
    const prepared = prepare({ file: join(folder, 'tutti.yaml'), text: JSON.stringify({ programs }) });
    const hash = createHash('sha256').update('one build').digest('hex').slice(0, 16);
    expect('errors' in prepared ? prepared.errors : prepared.binaries().get('Chromium')?.id).toBe(hash);
  });

  it('says how to install Playwright', () => {
    expect(() => visit(projectWith(['ws']), 'http://chat:3000/')).toThrow(
      'finds no Playwright; run `npm install --save-dev playwright-core`',
    );
  });
});
