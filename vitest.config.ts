import { readdirSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { defineConfig, type Plugin } from 'vitest/config';

const source = (file: string) => fileURLToPath(new URL(`./src/${file}`, import.meta.url));

/** With `--mode build` tests run the build in `dist`: that is what users get, and it is faster. */
const built: Plugin = {
  name: 'built',
  enforce: 'pre',
  async resolveId(name, importer) {
    const found = await this.resolve(name, importer, { skipSelf: true });
    const isSource = found?.id.startsWith(source('')) && found.id.endsWith('.ts');
    return isSource ? source(`../dist/${found.id.slice(source('').length, -'.ts'.length)}.js`) : found;
  },
};

const files = readdirSync('test', { recursive: true, encoding: 'utf8' })
  .filter((file) => file.endsWith('.test.ts') && !file.includes('node_modules'))
  .map((file) => ({ path: `test/${file}`, text: readFileSync(`test/${file}`, 'utf8') }));

/** `npm run test:all` runs what `npm test` leaves out (`*.slow.test.ts`) or shortens (`test/support/runs.ts`). */
const isSlow = ({ path }: { path: string }) => path.endsWith('.slow.test.ts');
const selected = files.filter((file) =>
  process.env.TUTTI_TEST_ALL === '1' ? isSlow(file) || /reference\/runs\.ts/.test(file.text) : !isSlow(file),
);

/**
 * Tests that mock modules, install the guard or send signals need a process of their own. So does Playwright, which
 * turns on hooks for all promises. All others share one.
 */
const needsProcess = ({ text }: { text: string }) =>
  /vi\.mock\(|installGuard\(|process\.kill\(|playwright-core/.test(text);
const isolated = selected.filter(needsProcess).map(({ path }) => path);
const shared = selected.filter((file) => !needsProcess(file)).map(({ path }) => path);

export default defineConfig(({ mode }) => ({
  // Protocols in test/fixtures import the package by its name.
  resolve: {
    alias: [
      { find: /^tutti$/, replacement: source('index.ts') },
      { find: /^tutti\/(contract|bytes)$/, replacement: source('$1/index.ts') },
      { find: /^tutti\/(.+)$/, replacement: source('$1.ts') },
    ],
  },
  test: {
    projects: [
      { extends: true, test: { name: 'isolated', include: isolated } },
      {
        extends: true,
        plugins: mode === 'build' ? [built] : [],
        test: {
          name: 'shared',
          include: shared,
          isolate: false,
          server: { deps: { external: [/\/dist\//] } },
        },
      },
    ],
    // The default leaves one core idle.
    maxWorkers: '100%',
    // Ends tests that hang. No test waits for time to pass.
    testTimeout: 400_000,
    hookTimeout: 400_000,
  },
}));
