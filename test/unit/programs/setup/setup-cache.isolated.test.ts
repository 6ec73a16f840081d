import { resolve } from 'node:path';
import { afterEach, expect, it, vi } from 'vitest';
import type { MachineSetup } from '../../../../src/programs/setup/run-setup.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';

const { runSetup, changedFiles } = vi.hoisted(() => ({ runSetup: vi.fn(() => ({})), changedFiles: new Set() }));

vi.mock('../../../../src/programs/setup/run-setup.ts', () => ({ runSetup }));
vi.mock('node:fs', async (importOriginal) => {
  const fs = await importOriginal<typeof import('node:fs')>();
  const readFileSync = (path: string) => (changedFiles.has(path) ? Buffer.from('changed') : fs.readFileSync(path));
  return { ...fs, readFileSync };
});

afterEach(() => {
  vi.unstubAllEnvs();
  changedFiles.clear();
});

/** Loads the cache as a new process of tutti does. */
async function runsSetup(): Promise<boolean> {
  vi.resetModules();
  runSetup.mockClear();
  const { cachedSetupResult } = await import('../../../../src/programs/setup/setup-cache.ts');
  cachedSetupResult({ processSpec: {}, diskImage: {} } as MachineSetup);
  return runSetup.mock.calls.length > 0;
}

it.each(['search/workers/worker.js', 'programs/node/thread/main.cjs', 'contract/bytes/index.js'])(
  'a setup runs again after a change of %s',
  async (file) => {
    vi.stubEnv('XDG_CACHE_HOME', temporaryFolder());
    expect([await runsSetup(), await runsSetup()]).toEqual([true, false]);
    changedFiles.add(resolve('dist', file));
    expect(await runsSetup()).toBe(true);
  },
);
