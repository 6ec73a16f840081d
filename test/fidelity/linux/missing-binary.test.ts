import { chmodSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, it, vi } from 'vitest';
import { programsSchema } from '../../../src/scenario/programs.ts';
import { missingPartOf } from '../../../src/search/load/program-files.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';
import { describeLinux } from './compare.ts';

afterEach(() => void vi.unstubAllEnvs());

describeLinux('a missing binary', [], () => {
  it.each([
    [{ exec: 'redis-server' }, /^exec: redis-server is not on the PATH: .*apt-get install redis-server$/],
    [{ exec: 'store', setup: './start.sh' }, /^setup: .\/start.sh is not executable: chmod/],
    [{ exec: '../servr' }, /^exec: there is no file ..\/servr; did you mean "server"/],
  ])('%j is an error with a remedy', (server, expected) => {
    const folder = temporaryFolder({ 'tools/store': '', 'chat/server': '', 'chat/test/start.sh': '' });
    chmodSync(join(folder, 'tools/store'), 0o755);
    vi.stubEnv('PATH', join(folder, 'tools'));
    const missing = missingPartOf(programsSchema.parse({ server })[0]!, join(folder, 'chat/test'));
    expect(`${missing?.key}: ${missing?.message}: ${missing?.remedy}`).toMatch(expected);
  });
});
