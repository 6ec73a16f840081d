// Builds `dist`, unless it was built from the same inputs. So each npm script can ask for a build, and
// `npm ci && npm test` still builds only once. Delete `dist` to force a build. `npm run lint` checks the types.
// With `--sourcemaps`, the code that runs in Node gets source maps.
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { chmodSync, existsSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

const configuration = [
  '.ci/build.mjs',
  '.ci/lower-async.ts',
  '.ci/rolldown.config.mjs',
  '.ci/scenario-types.ts',
  '.ci/tsconfig.build.json',
  'package.json',
  'package-lock.json',
  'tsconfig.json',
];
const generatedFile = join('src/api/scenario-types.ts');
/** Written last, so that an interrupted build does not count. */
const stampFile = 'dist/inputs.sha256';
const hasSourceMaps = process.argv.includes('--sourcemaps');
/** The bundles contain installed packages, which may have lagged behind the lock file at the last build. */
const followsInstall = ['ci', 'install'].includes(process.env.npm_command);

// In a clone, `npx tutti` runs `prepare` and hides its output. Ctrl-C during that silence would break the cache of npx.
const isPreparedByNpx = process.env.npm_command === 'exec' && process.env.npm_lifecycle_event === 'prepare';
const { engines } = JSON.parse(readFileSync('package.json', 'utf8'));
const oldestNode = engines.node.replace('>=', '');
if (process.versions.node.localeCompare(oldestNode, 'en', { numeric: true }) < 0) {
  console.error(`tutti needs Node ${oldestNode} or newer; this is Node ${process.versions.node}.`);
  process.exitCode = 2;
} else if (!isPreparedByNpx) await buildIfStale();

async function buildIfStale() {
  const sources = readdirSync('src', { recursive: true })
    .map((name) => join('src', name))
    .filter((path) => path !== generatedFile && !path.endsWith('.md'))
    .filter((path) => statSync(path, { throwIfNoEntry: false })?.isFile())
    .sort();
  const inputs = [...configuration, ...sources];
  const hash = hashOf(inputs);
  const isCurrent = existsSync(generatedFile) && existsSync(stampFile) && readFileSync(stampFile, 'utf8') === hash;
  if (isCurrent && !followsInstall) return;
  rmSync('dist', { recursive: true, force: true });
  const { build } = await import('rolldown');
  const { scripts, types } = await import('./rolldown.config.mjs');
  await build(scripts(sources, hasSourceMaps));
  execFileSync(process.execPath, ['.ci/scenario-types.ts', generatedFile], { stdio: 'inherit' });
  await build(types);
  chmodSync('dist/cli/main.js', 0o755);
  // After an edit during the build, `dist` may be a mix of both versions.
  if (hashOf(inputs) === hash) writeFileSync(stampFile, hash);
}

function hashOf(paths) {
  const hash = createHash('sha256').update(String(hasSourceMaps));
  for (const path of paths) hash.update(`\0${path}\0`).update(readFileSync(path));
  return hash.digest('hex');
}
