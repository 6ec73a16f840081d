/** Launches Chromium with the project's Playwright, and with a profile on the simulated disk. */
import { existsSync, realpathSync } from 'node:fs';
import { createRequire } from 'node:module';
import { resolve } from 'node:path';
import type { BrowserContext, BrowserType, Selectors } from 'playwright-core';
import { simulation } from '../user/index.ts';
import type { PageDefinition } from './definition.ts';
import { configureFonts } from './fonts.ts';

const profileFolder = '/data/profile';
/** The simulator makes this path a link to the real machine's Chromium, if one is installed. */
const browserLink = '/var/lib/tutti/chromium';
const viewport = { width: 800, height: 600 };

const playwrightPackages = ['playwright-core', 'playwright', '@playwright/test'];

const unwantedFlagsOfPlaywright = [
  // A real browser throttles a hidden tab.
  '--disable-background-timer-throttling',
  '--disable-backgrounding-occluded-windows',
  '--disable-renderer-backgrounding',
  // Shared memory does not belong on the disk, where faults would hit it.
  '--disable-dev-shm-usage',
];

/** Full Chromium contacts these hosts by itself, and tutti would warn about each as an unknown host. */
const hostsOfGoogle = [
  'accounts.google.com',
  '*clients*.google.com',
  'content-autofill.googleapis.com',
  'update.googleapis.com',
];

const resolverFlag = '--host-resolver-rules=';

/** Chromium has no unwind tables, so tutti cannot always hide `rdrand` from its BoringSSL. */
const withoutRdrand = { OPENSSL_ia32cap: '~0x4000000000000000' };

const flags = [
  // Each process is costly to simulate, so these flags leave only two. `--single-process` does not work: Chromium then
  // often aborts while it quits, and loses the latest cookies and localStorage.
  '--no-zygote',
  '--in-process-gpu',
  '--renderer-process-limit=1',
  '--disable-site-isolation-trials',
  // This flag overrides Playwright's own `--enable-features`, so it repeats Playwright's CDPScreenshotNewSurface.
  '--enable-features=NetworkServiceInProcess2,CDPScreenshotNewSurface',
  '--disable-gpu',
  '--disable-software-rasterizer',
  // `ignoreHTTPSErrors` does not cover the scripts of service workers.
  '--ignore-certificate-errors',
];

/** A blinking caret draws two frames per second, which is nearly all the cost of an idle page. */
const steadyCaret = `{
  const sheet = new CSSStyleSheet();
  sheet.replaceSync(':root { caret-animation: manual }');
  document.adoptedStyleSheets.push(sheet);
}`;

/**
 * A Playwright selector engine that finds a message by the text that `dom/watcher.ts` reads. Playwright's `hasText`
 * would join the id `c1-7` and the time `12:03` into one word.
 */
const messageEngine = `({
  query: (root, pattern) => globalThis.tuttiMatches?.(pattern)[0],
  queryAll: (root, pattern) => globalThis.tuttiMatches?.(pattern) ?? [],
})`;

let chromium: Promise<BrowserType> | undefined;

export async function launchChromium({ url, launch = {} }: PageDefinition): Promise<BrowserContext> {
  const executablePath = findBrowser(launch.executablePath);
  chromium ??= loadChromium();
  const context = await (await chromium).launchPersistentContext(profileFolder, {
    viewport,
    reducedMotion: 'reduce',
    ignoreHTTPSErrors: true,
    ignoreDefaultArgs: unwantedFlagsOfPlaywright,
    ...launch,
    executablePath,
    env: { ...process.env, ...withoutRdrand, FONTCONFIG_FILE: configureFonts(), ...launch.env },
    args: argumentsOf(url, launch.args),
  });
  await context.addInitScript(steadyCaret);
  return context;
}

/** Chromium uses only the last occurrence of a flag, so this merges the user's host resolver rules with ours. */
function argumentsOf(url: string, stated: readonly string[] = []): string[] {
  const statedRules = stated
    .filter((flag) => flag.startsWith(resolverFlag))
    .map((flag) => flag.slice(resolverFlag.length));
  const rules = [...statedRules, ...hostsOfGoogle.map((host) => `MAP ${host} ~NOTFOUND`)];
  const secureOrigin = `--unsafely-treat-insecure-origin-as-secure=${new URL(url).origin}`;
  // The headless shell does not pass that flag on to its renderer.
  const renderer = `--renderer-cmd-prefix=/proc/self/exe ${secureOrigin}`;
  return [secureOrigin, renderer, ...flags, ...stated, resolverFlag + rules.join(',')];
}

function findBrowser(stated: string | undefined): string {
  if (existsSync(stated ?? browserLink)) return realpathSync(stated ?? browserLink);
  return fail(
    stated === undefined
      ? 'finds no Chromium; run `npx playwright-core install --with-deps --only-shell chromium`, or install the package chromium'
      : `its machine has no ${stated}; give \`executablePath\` a binary in /usr, in /opt/google/chrome or in the project`,
  );
}

async function loadChromium(): Promise<BrowserType> {
  const playwright = loadPlaywright();
  await playwright.selectors.register('message', messageEngine);
  return playwright.chromium;
}

function loadPlaywright(): { readonly chromium: BrowserType; readonly selectors: Selectors } {
  const require = createRequire(resolve(process.argv[1] ?? 'index.js'));
  for (const name of playwrightPackages) {
    try {
      return require(name);
    } catch (error) {
      if (Object(error).code !== 'MODULE_NOT_FOUND') throw error;
    }
  }
  return fail('finds no Playwright; run `npm install --save-dev playwright-core`');
}

/** Ends the run, because no retry can help. */
function fail(problem: string): never {
  const description = `calls definePage, but ${problem}`;
  simulation()?.misused(description);
  throw new Error(description);
}
