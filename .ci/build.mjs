// Builds `dist`, unless it was built from the same inputs. So each npm script can ask for a build, and
// `npm ci && npm test` still builds only once. Delete `dist` to force a build. `npm run lint` checks the types.
import { spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { existsSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

const configuration = [
  '.ci/build.mjs',
  'package.json',
  'package-lock.json',
  'rolldown.config.mjs',
  'tsconfig.build.json',
  'tsconfig.json',
];
/** Written last, so that an interrupted build does not count. */
const stampFile = 'dist/inputs.sha256';

// In a clone, `npx tutti` runs `prepare` and hides its output. Ctrl-C during that silence would break the cache of npx.
const isPreparedByNpx = process.env.npm_command === 'exec' && process.env.npm_lifecycle_event === 'prepare';
if (!isPreparedByNpx) await buildIfStale();

async function buildIfStale() {
  const hash = hashOfInputs();
  if (existsSync(stampFile) && readFileSync(stampFile, 'utf8') === hash) return;
  rmSync('dist', { recursive: true, force: true });
  await compile('tsconfig.build.json');
  await compile('src/clients/browser/dom');
  const { build } = await import('rolldown');
  const { default: bundles } = await import('../rolldown.config.mjs');
  await build(bundles);
  writeFileSync(stampFile, hash);
}

function hashOfInputs() {
  const sources = readdirSync('src', { recursive: true })
    .map((name) => join('src', name))
    .filter((path) => !path.endsWith('.md') && statSync(path, { throwIfNoEntry: false })?.isFile());
  const hash = createHash('sha256');
  for (const path of [...configuration, ...sources.sort()]) hash.update(`\0${path}\0`).update(readFileSync(path));
  return hash.digest('hex');
}

async function compile(project) {
  const words = ['node_modules/typescript/bin/tsc', '--noCheck', '-p', project];
  const [code] = await once(spawn(process.execPath, words, { stdio: 'inherit' }), 'close');
  if (code !== 0) process.exit(code ?? 1);
}
