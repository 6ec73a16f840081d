/** Finds the project's Playwright and a Chromium, and launches that with a profile on the simulated disk. */
import { existsSync } from 'node:fs';
import { createRequire } from 'node:module';
import { resolve } from 'node:path';
import type { BrowserContext, BrowserType } from 'playwright-core';
import type { PageDefinition } from './definition.ts';

const profileFolder = '/data/profile';
const viewport = { width: 800, height: 600 };

const playwrightPackages = ['playwright-core', 'playwright', '@playwright/test'];
const systemBrowsers = ['/usr/lib/chromium/chromium-headless-shell', '/usr/lib/chromium/chromium'];

/** Playwright turns off what a real browser does to a hidden tab. */
const flagsAgainstThrottling = [
  '--disable-background-timer-throttling',
  '--disable-backgrounding-occluded-windows',
  '--disable-renderer-backgrounding',
];

export function launchChromium({ url, launch }: PageDefinition): Promise<BrowserContext> {
  const executablePath = systemBrowsers.find((path) => existsSync(path));
  return loadChromium().launchPersistentContext(profileFolder, {
    ...(executablePath && { executablePath }),
    viewport,
    reducedMotion: 'reduce',
    ignoreHTTPSErrors: true,
    ignoreDefaultArgs: flagsAgainstThrottling,
    ...launch,
    args: [
      `--unsafely-treat-insecure-origin-as-secure=${new URL(url).origin}`,
      // The headless shell does not pass that flag on to other processes.
      '--single-process',
      '--ignore-certificate-errors',
      ...(launch?.args ?? []),
    ],
  });
}

function loadChromium(): BrowserType {
  const require = createRequire(resolve(process.argv[1] ?? 'index.js'));
  for (const name of playwrightPackages) {
    try {
      return require(name).chromium;
    } catch (error) {
      if (Object(error).code !== 'MODULE_NOT_FOUND') throw error;
    }
  }
  throw new Error('the project has no Playwright; run npm install --save-dev playwright-core');
}
