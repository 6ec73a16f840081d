// Bundles the command, the library and its types, so that the package is small and starts fast. Runs after `tsc`, whose
// single modules the tests use. `files` in package.json lists what ships.
import { chmodSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, dirname, join, relative, resolve, sep } from 'node:path';
import { defineConfig } from 'rolldown';
import { dts } from 'rolldown-plugin-dts';

const bundleFolder = 'dist/bundle';
/** Processes and threads start at these files. */
const entries = [
  'src/cli/main.ts',
  'src/cli/inspect-thread.ts',
  'src/search/workers/worker.ts',
  'src/search/gate/base-process.ts',
];
/** The example `scenarios/protocols/cluster` imports `commands.ts`. */
const libraries = ['src/api/index.ts', 'src/api/vitest.ts', 'src/api/fast-check.ts', 'src/cli/commands.ts'];
const manifest = JSON.parse(readFileSync('package.json', 'utf8'));
const peers = Object.keys(manifest.peerDependencies);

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
      chmodSync(file, 0o755);
      rmSync(`${file}.map`, { force: true });
    }
  },
};

/** The licenses of the bundled packages require their text in each copy. */
function licensesOf(moduleIds) {
  const files = [...moduleIds].filter((id) => !id.startsWith('\0'));
  const folders = files.flatMap((id) => /.*\/node_modules\/(?:@[^/]+\/)?[^/]+/.exec(posix(id)) ?? []);
  const texts = [...new Set(folders)].sort().map((folder) => {
    const file = readdirSync(folder).find((name) => /^licen[sc]e/i.test(name)) ?? 'README.md';
    return `# ${folder.split('/node_modules/').at(-1)}\n\n${readFileSync(join(folder, file), 'utf8')}\n`;
  });
  return texts.join('');
}

const licenses = {
  name: 'licenses',
  generateBundle() {
    this.emitFile({ type: 'asset', fileName: 'LICENSES.txt', source: licensesOf(this.getModuleIds()) });
  },
};

/**
 * Removes the single modules that `tsc` wrote beside the bundle of `tutti/user`. Otherwise they would ship, and each
 * Linux guest would get them, because `system-layer.ts` copies all scripts of that folder.
 */
const withoutSingleModules = {
  name: 'without-single-modules',
  writeBundle({ dir }, bundle) {
    const modules = readdirSync(dir).filter((name) => /\.js(?:\.map)?$/.test(name) && !(name in bundle));
    for (const name of modules) rmSync(join(dir, name));
  },
};

/** Gives the engine the platform of a Web Worker. Any other import of Node fails the build. */
const webPlatform = {
  name: 'web-platform',
  resolveId(name, importer) {
    if (name.endsWith('/platform/index.ts')) return resolve('src/base/platform/web-worker.ts');
    if (name === 'node:buffer') return this.resolve('buffer/index.js', importer);
    return name.startsWith('node:') ? this.error(`${importer} imports ${name}, which a browser lacks`) : null;
  },
};

const playBundle = (input, file) => ({
  input,
  platform: 'browser',
  tsconfig: 'src/report/play/browser/tsconfig.json',
  plugins: [webPlatform],
  checks: { bundlerTimings: false },
  output: {
    file,
    format: 'iife',
    // A write to a sealed packet must throw, as it does in a module.
    strict: true,
    minify: true,
    postFooter: ({ moduleIds }) => licensesOf(moduleIds).replaceAll('\r', '').replace(/^/gm, '// '),
  },
});

/** `./dist/types/api/index.d.ts` bundles `dist/api/index.d.ts`. */
const typeEntries = Object.values(manifest.exports).flatMap(({ types }) => {
  if (types === undefined) return [];
  const name = types.slice('./dist/types/'.length, -'.d.ts'.length);
  return [[name, `dist/${name}.d.ts`]];
});

export default defineConfig([
  {
    input: Object.fromEntries(typeEntries),
    platform: 'node',
    external: peers,
    // Types that several entries use stay in the entry that exports them, and need no further file.
    preserveEntrySignatures: 'allow-extension',
    checks: { bundlerTimings: false },
    plugins: [dts({ dtsInput: true, tsconfig: false })],
    output: { dir: 'dist/types', cleanDir: true },
  },
  playBundle('src/report/play/browser/main.tsx', 'dist/report/play/page.bundle.js'),
  playBundle('src/report/play/worker/main.ts', 'dist/report/play/worker.bundle.js'),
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
    input: 'src/clients/user/index.ts',
    platform: 'neutral',
    plugins: [withoutSingleModules],
    output: { dir: 'dist/clients/user', sourcemap: 'hidden', sourcemapExcludeSources: true },
  },
  {
    input: ['src/programs/node/thread/start.ts', 'src/programs/node/thread/main.ts'],
    platform: 'node',
    output: { dir: 'dist/programs/node/thread', format: 'cjs', entryFileNames: '[name].cjs' },
  },
  {
    input: [...entries, ...libraries],
    platform: 'node',
    // These are ordinary dependencies. `ws` and `prom-client` listen on the network, so users must get their updates.
    external: ['seedrandom', 'commander', 'chalk', 'ws', 'prom-client', ...peers],
    // The `main` of jsonc-parser hides its imports from a bundler.
    resolve: { mainFields: ['module', 'main'] },
    plugins: [layout, licenses],
    output: {
      dir: bundleFolder,
      chunkFileNames: '[name].js',
      cleanDir: true,
      // Only coverage and tests read the maps.
      sourcemap: 'hidden',
      sourcemapExcludeSources: true,
      comments: false,
    },
  },
]);
