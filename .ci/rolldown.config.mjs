// Describes all JavaScript and types in `dist`, for `build.mjs`. Node strips no types under `node_modules`, so the
// package needs a build. Paths are from the root of the repository.
import { readdirSync, readFileSync } from 'node:fs';
import { dirname, join, relative, resolve, sep } from 'node:path';
import { dts } from 'rolldown-plugin-dts';
import { lowersProtocols } from './lower-async.ts';

const manifest = JSON.parse(readFileSync('package.json', 'utf8'));
const peers = Object.keys(manifest.peerDependencies);

/** `api/index` for the export `./dist/api/index.js`. */
const exported = Object.values(manifest.exports).flatMap((file) => /^\.\/dist\/(.+)\.js$/.exec(file)?.[1] ?? []);
/** Processes and threads start at these files. The example `scenarios/protocols/cluster` imports `cli/commands`. */
const started = ['cli/main', 'cli/commands', 'cli/inspect-thread', 'search/workers/worker', 'search/gate/base-process'];

const posix = (path) => path.replaceAll(sep, '/');

/** `cli/main` for `src/cli/main.ts`. Empty for a file that is no source. */
const nameOf = (file) => /^src\/(.+)\.ts$/.exec(posix(relative('.', file)))?.[1] ?? '';

/**
 * The sandbox knows protocols by their path, and reports their lines. Packages that a user's protocol imports must get
 * the same contract. The clients run in a user's program or page. The files of `base` are their imports.
 */
const singleModules =
  /^(?:protocols\/|contract\/|clients\/(?:browser\/(?!dom\/)|user\/index$)|cluster\/(?:client\/|host$)|base\/[^/]+$)/;

const shipsAsModule = (file) => singleModules.test(nameOf(file));

/** Leaves the single modules out of a build, and imports their built files. */
const importsModules = {
  name: 'imports-modules',
  resolveId(name, importer) {
    if (!name.startsWith('.') || importer === undefined) return null;
    const source = resolve(dirname(importer), name);
    // Rolldown makes the import relative to each output file, as if the output went to `src`, where the inputs are.
    return shipsAsModule(source) ? { id: resolve('src', `${nameOf(source)}.js`), external: true } : null;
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
    this.emitFile({ type: 'asset', fileName: 'bundle/LICENSES.txt', source: licensesOf(this.getModuleIds()) });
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
  plugins: [webPlatform, lowersProtocols],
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

const browserBundles = [
  {
    input: 'src/clients/browser/dom/watcher.ts',
    output: { file: 'dist/clients/browser/dom/watcher.js', format: 'iife', name: 'watch' },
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
];

/** The main thread of a simulated Node process. */
const threadBundle = {
  input: ['src/programs/node/thread/start.ts', 'src/programs/node/thread/main.ts'],
  platform: 'node',
  output: { dir: 'dist/programs/node/thread', format: 'cjs', entryFileNames: '[name].cjs' },
};

/** `tutti/user` is one file without imports. */
const userSource = resolve('src/clients/user/index.ts');
const userBundle = (maps) => ({
  input: userSource,
  platform: 'neutral',
  output: { file: 'dist/clients/user/index.js', ...maps },
});

const modules = (sources, maps) => ({
  input: Object.fromEntries(
    sources.filter((file) => shipsAsModule(file) && resolve(file) !== userSource).map((file) => [nameOf(file), file]),
  ),
  platform: 'node',
  external: [...Object.keys(manifest.dependencies), ...peers],
  experimental: { attachDebugInfo: 'none' },
  plugins: [importsModules, lowersProtocols],
  output: { dir: 'dist', ...maps },
});

/** Names a chunk after the layers that have a tenth of its files, so that a profile shows where the time goes. */
function chunkFileOf({ moduleIds }) {
  const layers = moduleIds.map((id) => nameOf(id).split('/')[0]).filter(Boolean);
  const groups = [...Map.groupBy(layers, String).values()].filter(({ length }) => length * 10 >= layers.length);
  const names = groups.sort((one, other) => other.length - one.length).map(([layer]) => layer);
  return `bundle/${names.join('-') || 'packages'}.js`;
}

/** The command and the library, bundled so that the package is small and starts fast. */
const mainBundle = (maps) => ({
  input: Object.fromEntries(
    [...started, ...exported].map((name) => [name, `src/${name}.ts`]).filter(([, file]) => !shipsAsModule(file)),
  ),
  platform: 'node',
  // These are ordinary dependencies. `ws` and `prom-client` listen on the network, so users must get their updates.
  external: ['seedrandom', 'commander', 'chalk', 'ws', 'prom-client', ...peers],
  // The `main` of jsonc-parser hides its imports from a bundler.
  resolve: { mainFields: ['module', 'main'] },
  plugins: [importsModules, licenses],
  output: { dir: 'dist', chunkFileNames: chunkFileOf, comments: false, ...maps },
});

export function scripts(sources, hasSourceMaps) {
  const maps = { sourcemap: hasSourceMaps && 'hidden', sourcemapExcludeSources: true };
  return [modules(sources, maps), mainBundle(maps), userBundle(maps), threadBundle, ...browserBundles];
}

export const types = {
  input: Object.fromEntries(exported.map((name) => [name, `src/${name}.ts`])),
  platform: 'node',
  // The declarations use no bundled package, which a test of the installed package checks.
  external: [...peers, ...Object.keys(manifest.devDependencies)],
  // Types that several entries use stay in the entry that exports them, and need no further file.
  preserveEntrySignatures: 'allow-extension',
  checks: { bundlerTimings: false },
  plugins: [dts({ dtsOnly: true, tsconfig: '.ci/tsconfig.build.json', logger: { ...console, info() {} } })],
  output: { dir: 'dist', chunkFileNames: 'types/[name].js' },
};
