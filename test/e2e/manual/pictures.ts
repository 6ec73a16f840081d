/** `npm run pictures` draws the pictures of the README and the manual from real runs. It needs Chromium, and takes about a minute. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { chromium, type Page } from 'playwright-core';
import { assert, defined } from '../../../src/base/assert.ts';
import { chromiumPath } from '../../support/executables.ts';

const folder = mkdtempSync(join(tmpdir(), 'tutti-pictures-'));
const browser = await chromium.launch({ executablePath: defined(chromiumPath, 'Chromium on the PATH') });

function runNode(words: readonly string[], options: { cwd?: string; env?: NodeJS.ProcessEnv }): void {
  const { status } = spawnSync(process.execPath, words, { stdio: 'inherit', ...options });
  assert(status === 0, `${words.join(' ')} succeeds`);
}

async function pageOf(words: readonly string[], file: string, width: number): Promise<Page> {
  runNode([resolve('dist/cli/main.js'), ...words], { cwd: folder });
  const page = await browser.newPage({ viewport: { width, height: 1000 } });
  await page.goto(pathToFileURL(join(folder, file)).href);
  return page;
}

/** Saves the page from its top to the end of the element `last`. Playwright itself cannot write WebP. */
async function save(page: Page, last: string, name: string): Promise<void> {
  const box = defined((await page.locator(last).boundingBox()) ?? undefined, `the element ${last}`);
  const { width } = defined(page.viewportSize() ?? undefined, 'the size of the page');
  const clip = { x: 0, y: 0, width, height: Math.ceil(box.y + box.height) + 4, scale: 1.5 };
  const session = await page.context().newCDPSession(page);
  const { data } = await session.send('Page.captureScreenshot', { format: 'webp', quality: 90, clip });
  writeFileSync(`scenarios/manual/${name}.webp`, Buffer.from(data, 'base64'));
}

try {
  const run = await pageOf(['run', 'channel-100k', '--reporter', 'html'], 'failures/report.html', 900);
  await save(run, '.charts', 'channel-100k');

  const vary = ['compare', '--scenario', 'large-room', '--vary', 'topology.gateways=1,2,5,10,50'];
  await save(await pageOf(vary, 'failures/compare/large-room-topology-gateways.html', 900), '.charts', 'gateways');

  const play = await pageOf(['play', 'lost-push+no-gap-repair'], 'play.html', 1280);
  await play.locator('[aria-busy=false]').waitFor();
  await play.locator('.findings button').first().click();
  await save(play, '.panel', 'play');

  // A test compares the picture of the terminal with the real output, and records it on request.
  const test = ['run', '--mode', 'build', 'manual-pages', '-t', "README's picture"];
  runNode(['node_modules/vitest/vitest.mjs', ...test], { env: { ...process.env, UPDATE_TRANSCRIPTS: '1' } });
} finally {
  await browser.close();
  rmSync(folder, { recursive: true });
}
