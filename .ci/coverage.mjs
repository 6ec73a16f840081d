// Runs tests, prints the line coverage of each folder of src, and writes coverage/lcov.info.
// Arguments go to vitest: `npm run coverage -- --project nightly` measures the nightly set.
// V8 measures every process and worker thread; vitest's own coverage would miss the command and its workers.
// The figures are lower bounds, because *.isolated.test.ts run code that Vite has transformed, and are left out.
import { spawnSync } from 'node:child_process';
import { globSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { stripTypeScriptTypes } from 'node:module';
import { join, relative, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { mergeScriptCovs } from '@bcoe/v8-coverage';
import { convert } from 'ast-v8-to-istanbul';
import { parseSync } from 'oxc-parser';

/** V8 cannot measure this code: it runs in a browser, or in a simulated process without the real environment. */
const unmeasured = ['browser/dom/', 'pictures/browser/', 'play/browser/', 'play/worker/', 'programs/node/thread/'];
const rawFolder = resolve('coverage/raw');

rmSync('coverage', { recursive: true, force: true });
mkdirSync(rawFolder, { recursive: true });
const status = runTests(
  process.argv.length > 2 ? process.argv.slice(2) : ['--project', 'quick', '--project', 'commit'],
);
const scripts = readScripts();
rmSync(rawFolder, { recursive: true });

/** Tests run the sources, and the command and its workers run the build. */
const builtFiles = globSync('dist/**/*.js.map').map((map) => map.slice(0, -'.map'.length));
const linesByPath = new Map();
for (const file of [...globSync('src/**/*.ts'), ...builtFiles].sort()) {
  for (const { path, lines } of await linesOf(file)) {
    if (!path.startsWith('src/') || unmeasured.some((folder) => path.includes(folder))) continue;
    const sums = linesByPath.getOrInsert(path, new Map());
    for (const [line, count] of lines) sums.set(line, (sums.get(line) ?? 0) + count);
  }
}
const files = [...linesByPath].map(([path, lines]) => ({ path, lines }));
writeFileSync('coverage/lcov.info', files.map(lcovOf).join(''));
console.log('\nLines with a statement that ran:');
for (const folder of new Set(files.map(folderOf).sort())) {
  printRow(
    folder,
    files.filter((file) => folderOf(file) === folder),
  );
}
printRow('all', files);
console.log(`Not measured: ${unmeasured.join(', ')}`);
process.exitCode = status ?? 1;

function runTests(words) {
  const vitest = ['node_modules/vitest/vitest.mjs', 'run', '-c', 'test/vitest.config.ts'];
  return spawnSync(process.execPath, [...vitest, ...words], {
    stdio: 'inherit',
    env: { ...process.env, NODE_V8_COVERAGE: rawFolder },
  }).status;
}

/** The merged coverage of each script in src and dist, by URL. */
function readScripts() {
  const folders = ['src', 'dist'].map((folder) => `${pathToFileURL(folder)}/`);
  const merged = new Map();
  for (const name of readdirSync(rawFolder)) {
    const text = readFileSync(join(rawFolder, name), 'utf8');
    // A killed process may leave half a file.
    for (const script of parseOrEmpty(text).result ?? []) {
      if (!folders.some((folder) => script.url.startsWith(folder))) continue;
      const before = merged.get(script.url);
      merged.set(script.url, before === undefined ? script : mergeScriptCovs([before, script]));
    }
  }
  return merged;
}

function parseOrEmpty(text) {
  try {
    return JSON.parse(text);
  } catch {
    return {};
  }
}

/** The source files of a script, each with the execution counts of its lines. */
async function linesOf(file) {
  const isSource = file.endsWith('.ts');
  const text = readFileSync(file, 'utf8');
  // Node replaces types with spaces, so the positions stay.
  const code = isSource ? stripTypeScriptTypes(text) : text;
  const url = pathToFileURL(file).href;
  const coverage = scripts.get(url) ?? { url, functions: [] };
  const sourceMap = isSource ? undefined : JSON.parse(readFileSync(`${file}.map`, 'utf8'));
  const converted = await convert({ code, coverage, sourceMap, ast: parseSync(file, code).program });
  return Object.values(converted).map(({ path, statementMap, s: counts }) => {
    const lines = new Map();
    for (const [id, { start }] of Object.entries(statementMap)) {
      lines.set(start.line, Math.max(lines.get(start.line) ?? 0, counts[id]));
    }
    return { path: relative('.', path), lines };
  });
}

function folderOf({ path }) {
  return /^src\/([^/]+)\//.exec(path)?.[1] ?? '*.ts';
}

function lcovOf({ path, lines }) {
  return `SF:${path}\n${[...lines].map(([line, count]) => `DA:${line},${count}\n`).join('')}end_of_record\n`;
}

function printRow(name, group) {
  const counts = group.flatMap(({ lines }) => [...lines.values()]);
  const covered = counts.filter((count) => count > 0).length;
  const percent = ((100 * covered) / counts.length).toFixed(1);
  console.log(`  ${name.padEnd(14)} ${percent.padStart(5)}%  ${covered} of ${counts.length}`);
}
