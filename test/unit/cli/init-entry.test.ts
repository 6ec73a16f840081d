/** How `tutti init` finds the entry file in `package.json`. */
import { relative } from 'node:path';
import { expect, it } from 'vitest';
import { withForwardSlashes } from '../../../src/base/files/folders.ts';
import { entryIn } from '../../../src/cli/init/entry.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

type Files = Record<string, string>;

const sources = { 'server.mjs': '', 'app.js': '', 'bin/www': '', 'src/main.ts': '' };

function entryOf(manifest: object, files: Files = {}) {
  const folder = temporaryFolder({ 'package.json': JSON.stringify(manifest), ...sources, ...files });
  const entry = entryIn(folder);
  return entry && { ...entry, file: withForwardSlashes(relative(folder, entry.file)) };
}

const scripts = { build: 'tsc', serve: 'node server.mjs', loop: 'npm start' };
const started = (start: string, files?: Files) => entryOf({ main: 'app.js', scripts: { ...scripts, start } }, files);

it.each<[string, string, Files?]>([
  ['node server.mjs', 'server.mjs'],
  ['node ./bin/www', 'bin/www'],
  ['node app', 'app.js'],
  ['node .', 'app.js'],
  ['nodemon', 'app.js'],
  ['nodemon --watch app.js -e js server.mjs --ignore test', 'server.mjs'],
  ['node --watch --max-old-space-size=512 "server.mjs" 2>&1 | pino-pretty', 'server.mjs'],
  ['npm run serve', 'server.mjs'],
  ['bun run serve', 'server.mjs'],
  ['npx tsx watch src/main.ts', 'src/main.ts'],
  ['nest start --watch', 'src/main.ts'],
  ['nest start', 'api/boot.ts', { 'nest-cli.json': '{ "sourceRoot": "api", "entryFile": "boot" }', 'api/boot.ts': '' }],
  ['node dist/main', 'src/main.ts', { 'dist/main.js': '' }],
  ['npm run build && node dist/src/main.js', 'src/main.ts'],
  ['node out/main.js', 'src/main.ts', { 'tsconfig.json': '{ "compilerOptions": { "outDir": "./out/", } } // output' }],
  ['node dist/bundle.js', 'dist/bundle.js', { 'dist/bundle.js': '' }],
])('%s starts %s', (start, file, files) => {
  expect(started(start, files)).toEqual({ file, args: [], env: {}, todos: [] });
});

it.each([
  'next start',
  'fastify start app.js',
  'node dist/missing.js',
  'cd api && node app.js',
  'node app.js & node server.mjs',
  'concurrently "node app.js" "node server.mjs"',
  'nest start admin',
  'nodemon --exec "python app.py"',
  'npm run loop',
])('%s has no evident entry file', (start) => {
  expect(started(start)).toBeUndefined();
});

it('takes server.js or main without a start script, if the file exists', () => {
  expect(entryOf({ main: 'app.js' }, { 'server.js': '' })?.file).toBe('server.js');
  expect(entryOf({ main: 'dist/main.js' })?.file).toBe('src/main.ts');
  expect(entryOf({ main: 'index.js' })).toBeUndefined();
  expect(entryOf({}, { 'package.json': '{' })).toBeUndefined();
});

it('follows a script that begins with cd, and names that command', () => {
  expect(started('cd dist && node src/main.js')).toMatchObject({
    file: 'src/main.ts',
    todos: [expect.stringContaining('cd dist')],
  });
  expect(started('cd api && node app.js', { 'api/app.js': '' })?.file).toBe('api/app.js');
  expect(started('cd api && node .', { 'api/app.js': '' })).toBeUndefined();
  expect(entryOf({ scripts: { prestart: 'cd api', start: 'node app.js' } }, { 'api/app.js': '' })).toBeUndefined();
});

it('takes main if the start script is unclear, but another script starts main', () => {
  const others = { start: 'pm2 start', migrate: 'tsx src/main.ts migrate', local: 'PORT=81 tsx watch src/main.ts' };
  expect(entryOf({ main: 'dist/main.js', scripts: others })).toEqual({
    file: 'src/main.ts',
    args: [],
    env: { PORT: '81' },
    todos: [expect.stringContaining('pm2 start')],
  });
  expect(entryOf({ main: 'app.js', scripts: others })).toBeUndefined();
});

it('keeps the variables, preloads and arguments of the script', () => {
  expect(started('cross-env PORT=8080 node -r dotenv/config server.mjs --verbose')).toMatchObject({
    env: { PORT: '8080', NODE_OPTIONS: '-r dotenv/config' },
    args: ['--verbose'],
  });
});

it('names the parts of the script that the scenario does not repeat', () => {
  const entry = entryOf({ scripts: { prestart: 'prisma migrate deploy', start: 'node --env-file=.env app.js' } });
  expect(entry?.todos).toEqual([expect.stringContaining('prisma migrate deploy'), expect.stringContaining('.env')]);
});

it('follows the script dev if nothing else names an entry', () => {
  const dev = 'nodemon --config nodemon.json src/main.ts';
  expect(entryOf({ main: 'index.js', scripts: { dev } })?.file).toBe('src/main.ts');
});
