/**
 * Finds Chromium on the real machine, for `tutti/browser`. A program sees the folder of the chosen browser at a path
 * that is equal for all users, and nothing else of the home folder, where Playwright's downloads lie.
 */
import { existsSync, readdirSync, readFileSync, realpathSync } from 'node:fs';
import { createRequire } from 'node:module';
import { homedir } from 'node:os';
import { basename, dirname, join, resolve } from 'node:path';
import { type MovedFiles, orUndefined } from '../../machine/files/source-tree.ts';

/** `tutti/browser` follows this link. */
const browserLink = '/var/lib/tutti/chromium';
const browserMount = '/var/lib/tutti/browser';

export const chromeFolder = '/opt/google/chrome';

/** The headless shells come first, because they start faster. The commands on the PATH are scripts that read /etc. */
const systemBrowsers = [
  '/usr/lib/chromium/chromium-headless-shell',
  '/usr/lib64/chromium-browser/headless_shell',
  '/usr/lib/chromium/chromium',
  '/usr/lib64/chromium-browser/chromium-browser',
  `${chromeFolder}/chrome`,
];
const downloadedNames = ['chrome-headless-shell', 'headless_shell', 'chrome'];

interface BrowserFiles extends MovedFiles {
  /** On the real machine. */
  readonly binary?: string;
}

const byProject = new Map<string, BrowserFiles>();

export function browserFilesOf(project: string): BrowserFiles {
  return byProject.getOrInsertComputed(project, () => {
    const binary = findDownload(project) ?? systemBrowsers.find(existsSync);
    if (binary === undefined) return { mounts: [], links: [], linkFolders: [] };
    const links = [[browserLink, `${browserMount}/${basename(binary)}`] as const];
    return { binary, mounts: [[browserMount, realpathSync(dirname(binary))]], links, linkFolders: [] };
  });
}

/** The layout is `chromium_headless_shell-REVISION/PLATFORM/BINARY`. Prefers the project's revision, then the newest. */
function findDownload(project: string): string | undefined {
  const root = downloadsFolder();
  const namesIn = (folder: string) => orUndefined(() => readdirSync(folder).sort()) ?? [];
  const revisions = namesIn(root).flatMap((name) => /^chromium(?:_headless_shell)?-(\d+)$/.exec(name)?.[1] ?? []);
  if (revisions.length === 0) return undefined;
  return [revisionOf(project), ...revisions.sort((a, b) => Number(b) - Number(a))]
    .flatMap((revision) => [`chromium_headless_shell-${revision}`, `chromium-${revision}`])
    .flatMap((name) => namesIn(join(root, name)).map((platform) => join(root, name, platform)))
    .flatMap((folder) => downloadedNames.map((name) => join(folder, name)))
    .find(existsSync);
}

function downloadsFolder(): string {
  const { PLAYWRIGHT_BROWSERS_PATH, XDG_CACHE_HOME } = process.env;
  return resolve(PLAYWRIGHT_BROWSERS_PATH || join(XDG_CACHE_HOME || join(homedir(), '.cache'), 'ms-playwright'));
}

function revisionOf(project: string): string | undefined {
  return orUndefined(() => {
    const manifest = createRequire(join(project, 'package.json')).resolve('playwright-core/package.json');
    const text = readFileSync(join(dirname(manifest), 'browsers.json'), 'utf8');
    const { browsers }: { browsers: readonly { name: string; revision: string }[] } = JSON.parse(text);
    return browsers.find(({ name }) => name === 'chromium')?.revision;
  });
}
