/** Failures that a run reports before it ends. */
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { Deadline } from '../../../src/search/load/deadline.ts';
import { openPool, type PoolOptions } from '../../../src/search/workers/pool.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

const sources = {
  'broken.cjs': `throw new Error('no driver for ' + process.env.DRIVER);`,
  'server.cjs': `const { STATUS = 200, START_MS = 0 } = process.env;
    const server = require('http').createServer((_, response) => response.writeHead(Number(STATUS)).end());
    setTimeout(() => server.listen(80), Number(START_MS));
    process.on('SIGHUP', () => process.exit(3));`,
  'client.mjs': `import { defineClient } from 'tutti/user';
    defineClient({
      async connect() {
        const { ok, status } = await fetch('http://server');
        if (!ok) throw new Error('status ' + status);
      },
      send() {},
    });`,
};

async function noticesOf(keys: object, options: Partial<PoolOptions> = {}) {
  const text = JSON.stringify({ workload: { broadcasts: 0 }, heal: { within: '5s' }, ...keys });
  const input = { file: join(temporaryFolder(sources), 'tutti.yaml'), text };
  const pool = openPool([{ kind: 'scenario', input, protocol: undefined }], {
    workers: 0,
    heartbeatTimeoutMs: 60_000,
    ...options,
  });
  const notices: string[] = [];
  const task = {
    kind: 'run',
    toolVersion: 't',
    seen: [],
    suite: 0,
    seed: '1',
    jobIndex: 0,
    deadline: new Deadline(),
  } as const;
  const reply = await pool.run(task, 0, (status) => status.kind === 'notice' && notices.push(status.text));
  await pool.close();
  expect(reply.kind).toMatch(/ran|setup-error/);
  return notices;
}

const broken = (DRIVER: string, keys: object = {}) => ({ run: 'broken.cjs', env: { DRIVER }, ...keys });
const client = { run: 'client.mjs', role: 'client', count: 2 };

it.each<[string, Partial<PoolOptions>]>([
  ['a worker', { workers: 1 }],
  ['a wrapped task', { wrapTask: (_, perform) => perform({ onProgress() {} }) }],
])('a crash loop gives one notice, in %s', async (_where, options) => {
  const programs = { server: broken('redis', { restart: '1s', count: 2 }), client: { ...client, after: ['server'] } };
  expect(await noticesOf({ programs }, options)).toEqual(['server failed at its start: Error: no driver for redis']);
});

it('a program without a supervisor gives a notice', async () => {
  expect(await noticesOf({ programs: { a: broken('a') } })).toEqual(['a failed at its start: Error: no driver for a']);
});

it('an exit after a fault gives none', async () => {
  const faults = [{ at: '1s', signal: 'server', name: 'SIGHUP' }];
  expect(await noticesOf({ programs: { server: { run: 'server.cjs', restart: '1s' } }, faults })).toEqual([]);
});

it.each([
  [{ STATUS: '401' }, ['client keeps failing to connect: status 401']],
  [{ START_MS: '25000' }, []],
])('the clients of a server with %j give %j', async (env, notices) => {
  const operations = [{ at: '30s', node: 'server', command: 'end' }];
  expect(await noticesOf({ programs: { server: { run: 'server.cjs', env }, client }, operations })).toEqual(notices);
});
