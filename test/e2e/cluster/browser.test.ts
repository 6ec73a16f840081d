/** `tutti/client` in Chromium: the files of the build, without a bundler, on a page that forbids generated code. */
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { chromium } from 'playwright-core';
import { expect, it, onTestFinished } from 'vitest';
import { chromiumPath } from '../../support/executables.ts';
import { newCluster, tokenOf, until } from './cluster.ts';

const script = (url: string) => `import { connect } from '/cluster/client/index.js';
try { eval('1'); } catch (error) { console.log(error.name); }
const onMessage = ({ sender, text }) => console.log(sender, text);
const chat = await connect({ url: '${url}', token: '${tokenOf('bob')}', onMessage, timeoutMs: 120000 });
document.title = (await chat.send('general', 'Grüße 👋')).outcome;`;

it.skipIf(chromiumPath === undefined)('a page chats across a restart of its gateway', async () => {
  const cluster = await newCluster();
  const gateway = cluster.spawn('gw1');
  await cluster.startAll(['s1r1', 's1r2', 's1r3']);
  const files: Record<string, string> = {
    '/': '<script type="module" src="/page.js"></script>',
    '/page.js': script(cluster.url),
  };
  const site = createServer(async ({ url = '' }, response) => {
    response.setHeader('content-security-policy', `default-src 'self'; connect-src ${cluster.url}`);
    response.setHeader('content-type', url === '/' ? 'text/html' : 'text/javascript');
    response.end(files[url] ?? (await readFile(`dist${url}`).catch(() => '')));
  });
  await once(site.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void site.close());
  const browser = await chromium.launch({ executablePath: chromiumPath ?? '' });
  onTestFinished(() => browser.close(), 120_000);
  const page = await browser.newPage();
  const lines: string[] = [];
  page.on('console', (line) => line.type() === 'log' && lines.push(line.text()));
  page.on('pageerror', ({ message }) => lines.push(message));
  await page.goto(`http://127.0.0.1:${(site.address() as AddressInfo).port}/`);
  await until(async () => expect(await page.title(), lines.join()).toBe('acknowledged'));
  await gateway.kill();
  await cluster.start('gw1');
  const ann = await cluster.join('ann');
  await ann.say('welcome');
  await ann.hears('Grüße 👋', 'welcome');
  await until(() => expect(lines).toEqual(['EvalError', 'bob Grüße 👋', 'ann welcome']));
});
