import { chmodSync, realpathSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, it, vi } from 'vitest';
import { locateProgram } from '../../../src/programs/project.ts';
import { programsSchema } from '../../../src/scenario/programs.ts';
import { isWindows } from '../../support/platform.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

const planOf = (server: object) => programsSchema.parse({ server })[0]!;

/** A home folder with a stray `node_modules`, a project, and one binary on the PATH. */
function makeHome(): string {
  const files = ['node_modules/x', 'tools/store', 'chat/server', 'chat/test/start.sh'];
  const home = realpathSync(temporaryFolder(Object.fromEntries(files.map((file) => [file, '']))));
  for (const file of ['tools/store', 'chat/server']) chmodSync(join(home, file), 0o755);
  vi.stubEnv('HOME', home);
  vi.stubEnv('PATH', join(home, 'tools'));
  return home;
}

afterEach(() => void vi.unstubAllEnvs());

it.skipIf(isWindows)('the project of a command holds its files, but not the home folder', () => {
  const home = makeHome();
  expect(locateProgram(planOf({ exec: '../server', setup: 'store init' }), join(home, 'chat/test'))).toMatchObject({
    sourceRoot: join(home, 'chat'),
    file: '/app/server',
    cwd: '/app/test',
    setupFile: '/installed/store/bin/store',
    binaries: [],
  });
});

it.each([
  ['{ "workspaces": ["chat"] }', ''],
  ['\ufeff{ "workspaces": { "packages": ["chat"] }, "name": 1 }', ''],
  ['{\r\n  // Bun allows this.\r\n  "workspaces": ["chat"],\r\n}', ''],
  ['{ "config": { "workspaces": [] } }', 'chat'],
  ['{ "name": ', 'chat'],
  ['['.repeat(100_000), 'chat'],
])('the project of a package reaches up to its workspace: %#', (manifest, project) => {
  const root = realpathSync(temporaryFolder({ 'package.json': manifest, 'chat/package.json': '{}', 'chat/a.js': '' }));
  expect(locateProgram(planOf({ run: 'a.js' }), join(root, 'chat')).sourceRoot).toBe(join(root, project));
});

it.each([
  [{}, 'is missing'],
  [{ run: 'a.js', exec: 'a' }, 'has both'],
  [{ run: 'a.js', setup: 'a' }, 'write exec: node a.js'],
])('%j is no program', (program, message) => {
  expect(() => planOf(program)).toThrow(message);
});
