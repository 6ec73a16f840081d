/** Pictures as the command writes them, and as a real browser shows them. */
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { type Browser, chromium } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { protocolTemplate } from '../../src/cli/commands/init.ts';
import { tutti } from '../support/command.ts';
import { chromiumPath } from '../support/executables.ts';

const folder = mkdtempSync(join(tmpdir(), 'tutti-'));
afterAll(() => rmSync(folder, { recursive: true }));
const failing = [resolve('scenarios/chat-server.yaml'), '--mutant', 'ack-before-sync'];
let failureFile = '';
let replayed = '';

beforeAll(async () => {
  await tutti(folder, ['explore', ...failing, '--seeds', '1', '--workers', '0', '--reporter', 'html']);
  failureFile = `failures/${readdirSync(join(folder, 'failures')).find((name) => name.endsWith('.json'))}`;
  replayed = (await tutti(folder, ['replay', failureFile, '--html', 'run.html', '--svg', 'run.svg'])).out;
}, 120_000);

it('the picture of the README is what --svg writes', async () => {
  await tutti(folder, ['init', '--program', 'my-chat']);
  await tutti(folder, ['run', 'my-chat/tutti.yaml', '--svg', 'lost.svg']);
  const svg = readFileSync(join(folder, 'lost.svg'), 'utf8');
  if (process.env.UPDATE_TRANSCRIPTS === '1') writeFileSync('scenarios/lost.svg', svg);
  // The microseconds of a program depend on the version of Node.
  const withoutTimes = (text: string) => text.replace(/\d\.\d{6}s/g, '');
  expect(withoutTimes(svg)).toBe(withoutTimes(readFileSync('scenarios/lost.svg', 'utf8')));
});

it('the picture of the manual is what --svg writes', () => {
  const svg = readFileSync(join(folder, 'run.svg'), 'utf8');
  if (process.env.UPDATE_TRANSCRIPTS === '1') writeFileSync('scenarios/manual/power-loss.svg', svg);
  expect(svg).toBe(readFileSync('scenarios/manual/power-loss.svg', 'utf8'));
  expect(svg).toMatch(/loses power/);
});

it('a picture never replaces the failure file', async () => {
  symlinkSync(failureFile, join(folder, 'link.json'));
  const { code, err } = await tutti(folder, ['replay', failureFile, '--perfetto', 'link.json']);
  expect([code, err]).toEqual([2, expect.stringContaining('would be overwritten')]);
});

it.each([
  ['run', 'SIGINT'],
  ['explore', 'SIGTERM'],
] as const)('the page of %s has its pictures after %s', async (command, signal) => {
  const out = join(folder, signal);
  const words = [command, ...failing, '--seeds', '100000', '--reporter', 'html', '--out', out];
  const interruptAt = () => existsSync(out) && readdirSync(out).some((name) => name.endsWith('.json'));
  expect((await tutti(folder, [...words, '--set', 'expect=held'], { signal, interruptAt })).code).toBe(130);
  expect(readFileSync(join(out, 'report.html'), 'utf8')).toMatch(/was interrupted.*✗ lost.*<figure/s);
});

/** Keeps the texts of the latest frame that lie within the canvas. */
const spyOnCanvas = `{
  const { prototype } = CanvasRenderingContext2D, { fillText, setTransform } = prototype;
  prototype.setTransform = function (...values) { window.texts = []; setTransform.apply(this, values); };
  prototype.fillText = function (text, x, y) {
    const top = this.canvas.getBoundingClientRect().top, at = y + this.getTransform().f;
    if (at > 0 && at < this.canvas.height && top + at < innerHeight) texts.push(text);
    fillText.call(this, text, x, y);
  };
}`;

describe.skipIf(chromiumPath === undefined)('in a browser (skipped if Chromium is not on the PATH)', () => {
  let browser: Browser;
  beforeAll(async () => {
    browser = await chromium.launch({ executablePath: chromiumPath ?? '' });
    return () => browser.close();
  }, 120_000);

  /** The test fails if the page logs anything, throws, or loads another file. */
  async function open(file: string, width = 1366) {
    const page = await browser.newPage({ viewport: { width, height: 768 } });
    const url = pathToFileURL(join(folder, file)).href;
    const problems: string[] = [];
    page.on('console', (message) => problems.push(message.text()));
    page.on('pageerror', ({ message }) => problems.push(message));
    page.on('request', (request) => request.url() === url || problems.push(request.url()));
    onTestFinished(() => expect(problems).toEqual([]));
    await page.addInitScript(spyOnCanvas);
    await page.goto(url);
    if (file.endsWith('.html')) await page.waitForSelector('.live');
    return { page, drawn: () => page.evaluate<string>('texts.join("|")') };
  }

  it('the violation and the names of nodes are in view', async () => {
    const { page, drawn } = await open('run.html');
    expect(await drawn()).toMatch(/✗ lost: c1-13 .*\|chat1\|c1$/);
    await page.selectOption('[name=level]', 'all');
    expect(await drawn()).toMatch(/timer heartbeat fires.*✗ lost: c1-13 .*\|chat1\|c1$/);
  });

  it('the story has the words of the terminal, and is in view', async () => {
    const { page } = await open('failures/report.html');
    const story = await page.locator('article').first().locator('h2, .terminal > div').allTextContents();
    const timeline = story.filter((line) => /^. +\d+\.\d{3}s /.test(line));
    expect(timeline.length).toBeGreaterThan(3);
    for (const line of [story[0], ...timeline]) expect(replayed).toContain(line);
    const { y, height } = (await page.locator('article').first().boundingBox())!;
    expect(y + height).toBeLessThan(768);
  });

  it('fits the width of a phone', async () => {
    const { page } = await open('failures/report.html', 390);
    expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(390);
  });

  it('follows a message', async () => {
    const { page, drawn } = await open('run.html');
    expect(await drawn()).toContain('|ack|');
    await page.selectOption('[name=message]', 'c1-13');
    expect(await drawn()).toMatch(/send c1-13.*delivers c1-13.*loses power/);
    expect(await drawn()).not.toContain('|ack|');
  });

  it('searches and steps by keyboard, and describes the event under the mouse', async () => {
    const { page } = await open('run.html');
    await page.focus('.scroller');
    await page.keyboard.type('/loses power\n');
    expect(await page.textContent('.event')).toContain('not synced');
    for (const key of ['Escape', 'ArrowDown']) await page.keyboard.press(key);
    expect(await page.textContent('.event')).toContain('chat1 boots');
    await page.hover('canvas', { position: { x: 200, y: 40 } });
    expect(await page.textContent('.event')).toContain('is asked to broadcast');
  });

  it('an exploration lists verdicts and faults, and prints each failure as a picture', async () => {
    const { page } = await open('failures/report.html');
    expect(await page.textContent('body')).toMatch(/chat-server +✗.violated.*power-loss \d/s);
    await page.emulateMedia({ media: 'print' });
    expect([await page.isVisible('svg'), await page.isVisible('canvas')]).toEqual([true, false]);
  });

  it('has the logs beside the picture, folds a long one, and shows no handshake', async () => {
    await tutti(folder, ['init', '--program', 'noisy']);
    const server = join(folder, 'noisy/server.mjs');
    const noise = "for (let nth = 0; nth < 5000; nth++) console.log('<img src=x>', nth);";
    writeFileSync(server, `${readFileSync(server, 'utf8')}\n${noise}`);
    await tutti(folder, ['run', 'noisy/tutti.yaml', '--html', 'noisy.html']);
    const { page, drawn } = await open('noisy.html', 1900);
    expect(await page.title()).toBe('noisy');
    await page.locator('.lines .violation').hover();
    expect(await page.textContent('.event')).toContain('never got');
    expect(await drawn()).toContain('GET /general');
    expect(await drawn()).not.toMatch(/SYN|timer|prints/);
    await page.evaluate('document.querySelector(".scroller").scrollTop = 0');
    await page.getByText('4998 more lines of server').click();
    await page.getByText('<img src=x> 3', { exact: false }).first().waitFor();
    expect(await page.locator('.lines > div').count()).toBeLessThan(50);
    expect(await page.locator('img').count()).toBe(0);
  });

  it('hostile packets, errors and seeds stay text', async () => {
    const hostile = `</script></title></svg>"'><img src=x onerror=alert(1)><!--]]>&x;`;
    const literal = JSON.stringify(`${hostile}\u0001`);
    const protocol = protocolTemplate
      .replace("kind: 'say', position", `kind: ${literal}, position`)
      .replace('heads.set(room, position);', `throw new Error(${literal});`);
    writeFileSync(join(folder, 'hostile.ts'), protocol);
    await tutti(folder, ['run', './hostile.ts', '--seed', hostile, '--html', 'hostile.html', '--svg', 'hostile.svg']);
    const { page } = await open('hostile.html');
    expect(await page.textContent('h2')).toContain(hostile);
    expect(await page.locator('img').count()).toBe(0);
    const svg = (await open('hostile.svg')).page;
    expect(await svg.evaluate('document.querySelectorAll("img, parsererror").length')).toBe(0);
    expect(await svg.title()).toContain(hostile);
  });
});
