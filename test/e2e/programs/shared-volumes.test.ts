import { expect, it } from 'vitest';
import { tuttiIn } from '../../support/scenario-folder.ts';
import { runAlone } from '../../support/single-program.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

it('Node programs see and watch a shared volume, which begins with the files of the project', () => {
  const folder = temporaryFolder({
    'data/old': 'old',
    'main.cjs': `const fs = require('fs');
      console.log(fs.readFileSync('data/old', 'utf8'));
      fs.watch('data', (_, name) => console.log(name, fs.readFileSync('data/old', 'utf8')));`,
    'other.cjs': "setTimeout(() => require('fs').appendFileSync('/mnt/old', 'er'), 1000); setTimeout(() => {}, 1e9);",
  });
  const programs = {
    main: { run: 'main.cjs', shared: { '/app/data': 'data' } },
    other: { run: 'other.cjs', shared: { '/mnt': 'data' } },
  };
  expect(runAlone(folder, '', { within: '5s', scenario: { programs } }).lines).toEqual(['old', 'old older']);
});

/** It acknowledges a message without a sync. */
const server = `import fs from 'node:fs';
  import { createServer } from 'node:http';
  import { text } from 'node:stream/consumers';
  fs.appendFileSync('/data/log', '');
  createServer(async (request, response) => {
    if (request.method === 'GET') return response.end(fs.readFileSync(process.env.SERVES ?? '/data/log'));
    fs.appendFileSync('/data/log', await text(request));
    response.end();
  }).listen(3000);`;

/** It publishes the log, and has no network. */
const worker = `import fs from 'node:fs';
  setInterval(() => { fs.copyFileSync('/data/log', '/data/new'); fs.renameSync('/data/new', '/data/published'); }, 1000);`;

const client = `import { setTimeout as sleep } from 'node:timers/promises';
  import { defineClient } from 'tutti/user';
  defineClient({
    send: async (_, { text }) => void (await fetch('http://server:3000', { method: 'POST', body: text + '\\n' })),
    async *receive(_, { after = 0 }) {
      for (; ; await sleep(2000))
        for (const text of (await (await fetch('http://server:3000')).text()).split('\\n').slice(after, -1))
          yield { text, cursor: ++after };
    },
  });`;

function runChat(programs: object, keys: object, ...words: string[]) {
  const scenario = {
    programs: { ...programs, client: { run: 'client.mjs', role: 'client', count: 2, after: ['server'] } },
    topology: { rooms: ['general'] },
    workload: { broadcasts: 5, every: '100ms' },
    heal: { within: '10s' },
    ...keys,
  };
  const files = { 'server.mjs': server, 'worker.mjs': worker, 'client.mjs': client };
  return tuttiIn(temporaryFolder({ ...files, 'tutti.yaml': JSON.stringify(scenario) }), [
    'run',
    'tutti.yaml',
    ...words,
  ]);
}

const keys = { run: 'server.mjs', shared: { '/data': 'messages' } };
const faults = [{ at: '600ms', 'power-loss': 'servers', restart: '1s' }];

it('a power loss loses the unsynced messages in a volume with one writer', async () => {
  const { code, out } = await runChat({ server: keys }, { faults });
  expect({ code, out }).toEqual({ code: 1, out: expect.stringContaining('/data/log') });
});

it('a report says that a volume with several writers was not tested', async () => {
  const { code, out } = await runChat({ server: { ...keys, count: 2 } }, { faults });
  expect({ code, out }).toEqual({
    code: 0,
    out: expect.stringMatching(/not tested for the volume messages.*server1,\s+server2/s),
  });
});

it('a fault exempts a delay if the messages reach its node only through a volume', async () => {
  const programs = {
    server: { ...keys, env: { SERVES: '/data/published' }, files: { '/data/published': '' } },
    worker: { ...keys, run: 'worker.mjs' },
  };
  const more = { workload: { broadcasts: 5, every: '1s' }, deadlines: { delivery: '5s' } };
  const { code, out } = await runChat(programs, { ...more, faults: [{ at: '2500ms', pause: 'worker', for: '30s' }] });
  expect(code, out).toBe(0);
});
