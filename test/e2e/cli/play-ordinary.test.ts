import { join, resolve } from 'node:path';
import { chromium } from 'playwright-core';
import { expect, it, onTestFinished } from 'vitest';
import { tutti } from '../../support/command.ts';
import { chromiumPath } from '../../support/executables.ts';
import { openPlayPage } from '../../support/play-page.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

it
  .skipIf(chromiumPath === undefined)
  .each([
    'test/support/fixtures/ordinary/everyday.ts',
    'scenarios/examples/protocol/packages/yjs.ts',
    'scenarios/examples/protocol/packages/gossip.ts',
    'scenarios/examples/protocol/packages/liferaft.ts',
  ])('%s has the same digest in Chromium as in Node', async (file) => {
  const out = temporaryFolder();
  const words = ['play', `./${file}`, '--html', join(out, 'play.html')];
  expect(await tutti(resolve('.'), words)).toMatchObject({ code: 0 });
  const browser = await chromium.launch({ executablePath: chromiumPath ?? '' });
  onTestFinished(() => browser.close());
  // The page compares the digest of its first run with that of Node, and shows an alert if they differ.
  const { texts, digests } = await openPlayPage(browser, join(out, 'play.html'), {});
  expect(await texts('[role=alert]')).toEqual([]);
  expect(await digests()).toEqual([expect.stringMatching(/^\w+$/)]);
});
