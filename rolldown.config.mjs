// Bundles the code that starts often, because Node needs almost a millisecond for each module. Runs after `tsc`.
// The library and the tests use the single modules.
import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, dirname, join, relative, resolve, sep } from 'node:path';
import { defineConfig } from 'rolldown';

const bundleFolder = 'dist/bundle';
const entries = ['src/cli/main.ts', 'src/search/workers/worker.ts'];

/**
 * These folders stay single modules. The sandbox knows protocols by their path, and reports their lines. Packages that a
 * user's protocol imports must get the same contract.
 */
const unbundled = /^(?:contract|protocols)\//;

const posix = (path) => path.replaceAll(sep, '/');
const builtFileOf = (source) => resolve('dist', relative('src', source).replace(/\.ts$/, '.js'));

/** Keeps the layout of `dist`: `import.meta.url` is the file that `tsc` wrote, and entries lead from there to the bundle. */
const layout = {
  name: 'layout',
  resolveId(name, importer) {
    if (!name.startsWith('.') || importer === undefined) return null;
    const source = resolve(dirname(importer), name);
    if (!unbundled.test(posix(relative('src', source)))) return null;
    return { id: posix(relative(bundleFolder, builtFileOf(source))), external: 'absolute' };
  },
  transform: {
    filter: { id: /\.ts$/, code: 'import.meta' },
    handler(code, source) {
      const url = `new URL('${posix(relative(bundleFolder, builtFileOf(source)))}', import.meta.url)`;
      return { code: code.replaceAll('import.meta.url', `${url}.href`), map: null };
    },
  },
  writeBundle() {
    for (const entry of entries) {
      const file = builtFileOf(entry);
      const bundled = posix(relative(dirname(file), join(bundleFolder, basename(file))));
      writeFileSync(file, `#!/usr/bin/env node\nimport '${bundled}';\n`);
      rmSync(`${file}.map`, { force: true });
    }
  },
};

/** The licenses of the bundled packages require their text in each copy. */
const licenses = {
  name: 'licenses',
  generateBundle() {
    const folders = [...this.getModuleIds()].flatMap(
      (id) => /.*\/node_modules\/(?:@[^/]+\/)?[^/]+/.exec(posix(id)) ?? [],
    );
    const texts = [...new Set(folders)].sort().map((folder) => {
      const files = readdirSync(folder);
      const file = files.find((name) => /^licen[sc]e/i.test(name)) ?? 'README.md';
      return `# ${posix(relative('node_modules', folder))}\n\n${readFileSync(join(folder, file), 'utf8')}\n`;
    });
    this.emitFile({ type: 'asset', fileName: 'LICENSES.txt', source: texts.join('') });
  },
};

export default defineConfig([
  {
    input: 'src/report/pictures/browser/main.tsx',
    tsconfig: 'src/report/pictures/browser/tsconfig.json',
    output: {
      file: 'dist/report/pictures/viewer.js',
      minify: true,
      // Each HTML report is a copy of Preact.
      postBanner: `/* Preact: ${readFileSync('node_modules/preact/LICENSE', 'utf8').replaceAll('\r', '')} */`,
    },
  },
  {
    input: ['src/programs/node/thread/start.ts', 'src/programs/node/thread/main.ts'],
    platform: 'node',
    output: { dir: 'dist/programs/node/thread', format: 'cjs', entryFileNames: '[name].cjs' },
  },
  {
    input: entries,
    platform: 'node',
    // These packages listen on the network, so users must get their updates. Few commands load them.
    external: ['ws', 'prom-client'],
    // The `main` of jsonc-parser hides its imports from a bundler.
    resolve: { mainFields: ['module', 'main'] },
    plugins: [layout, licenses],
    output: {
      dir: bundleFolder,
      chunkFileNames: '[name].js',
      sourcemap: true,
      sourcemapExcludeSources: true,
      comments: false,
    },
  },
]);
