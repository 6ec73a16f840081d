/** Drives the page of `tutti play` as a user does. */
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Browser, BrowserContextOptions } from 'playwright-core';
import { expect, onTestFinished } from 'vitest';

/** The test fails if the page logs anything, throws, or loads another file. */
export async function openPlayPage(browser: Browser, file: string, options: BrowserContextOptions = {}) {
  const page = await browser.newPage({ viewport: { width: 1200, height: 800 }, ...options });
  const url = pathToFileURL(file).href;
  const problems: string[] = [];
  page.on('console', (message) => problems.push(message.text()));
  page.on('pageerror', ({ message }) => problems.push(message));
  page.on('request', (request) => /^(?:blob:|file:.*\.html)/.test(request.url()) || problems.push(request.url()));
  onTestFinished(async () => {
    await page.close();
    expect(problems).toEqual([]);
  });
  const settled = () => page.locator('[aria-busy=false]').waitFor({ timeout: 300_000 });
  const button = (name: string | RegExp) => page.getByRole('button', { name, exact: true }).last();
  const click = async (...names: readonly (string | RegExp)[]) => {
    for (const name of names) {
      await button(name).click();
      await settled();
    }
  };
  await page.goto(url);
  await settled();
  return {
    page,
    url,
    settled,
    button,
    click,
    texts: (selector: string) => page.locator(selector).allTextContents(),
    digests: () => page.getByTitle('Digest of the run').allTextContents(),
    /** Saves the last run of the page beside the page, and returns the file's name. */
    async save() {
      const [download] = await Promise.all([page.waitForEvent('download'), click('Save')]);
      await download.saveAs(join(dirname(file), download.suggestedFilename()));
      return download.suggestedFilename();
    },
  };
}
