/** The shipped chat that streams answers. `examples.nightly.test.ts` runs it and its twin with their own fault. */
import { cpSync } from 'node:fs';
import { expect, it } from 'vitest';
import { reportOf, scenarioOf } from '../../support/json-report.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

async function smokeTestsWith(env: object) {
  const programs = {
    model: { run: './model.mjs' },
    server: { run: './server.mjs', after: ['model'], restart: '200ms', env },
    client: { run: './client.mjs', role: 'client', count: 2, after: ['server'] },
  };
  const keys = { topology: { rooms: ['general'] }, workload: { size: '40B' }, chaos: ['disconnects'] };
  const folder = temporaryFolder({ 'tutti.yaml': JSON.stringify({ programs, ...keys }) });
  cpSync('scenarios/examples/node/streamed-answers', folder, { recursive: true });
  return scenarioOf(await reportOf(folder, 'explore', '--test', 'smoke', '--no-shrink', '--stop-on-first'));
}

it('passes the smoke tests', async () => {
  expect(await smokeTestsWith({})).toMatchObject({ verdict: 'passed', entries: [] });
});

it('fails them if it repeats a piece after a reconnect', async () => {
  const { entries } = await smokeTestsWith({ BUG: 'repeats-a-piece' });
  expect(entries).toMatchObject([{ key: { name: 'altered' }, faults: ['disconnects'] }]);
});
