/** https://github.com/socketio/socket.io/issues/5258: with `retries`, an event of the `connect` handler is sent twice. */

import { cpSync, symlinkSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, it } from 'vitest';
import { reportOf, scenarioOf } from '../support/json-report.ts';
import { isWindows } from '../support/platform.ts';
import { temporaryFolder } from '../support/temporary-folder.ts';

/** Runs a copy, so that the packages of `npm run bugs` play no part. Its symbolic link rules out Windows. */
async function searchWith(clientPackage: string) {
  const folder = temporaryFolder({ 'package.json': '{}' });
  for (const path of ['shared/log.mjs', 'sio-5258/tutti.yaml', 'sio-5258/client.mjs', 'sio-5258/server.mjs'])
    cpSync(join('test/bench/bugs', path), join(folder, path));
  symlinkSync(resolve('node_modules'), join(folder, 'node_modules'));
  const version = `programs.client.env.VERSION=${clientPackage}`;
  const options = ['--test', 'reconnects', '--stop-on-first', '--workers', '0', '--no-shrink'];
  return reportOf(folder, 'explore', 'sio-5258/tutti.yaml', '--set', version, ...options);
}

it.skipIf(isWindows)('explore finds that the client of Socket.IO 4.8.1 duplicates messages', async () => {
  const report = await searchWith('socket.io-client-4.8.1');
  expect(report.exitCode).toBe(1);
  expect(scenarioOf(report).entries.map(({ key }) => key.name)).toContain('duplicated');
});

it.skipIf(isWindows)('the same search passes with the fixed release', async () => {
  expect(await searchWith('socket.io-client')).toMatchObject({ exitCode: 0 });
});
