/** The block of a race, for a server that numbers each message in a store and then sends it, in any order. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { expectInOrder } from '../../support/block.ts';
import { scenarioFolder, tuttiIn } from '../../support/scenario-folder.ts';

const files = {
  'store.cjs': `let count = 0;
    require('net').createServer((socket) => socket.on('data', () => socket.end('number ' + ++count))).listen(5000);`,
  'server.cjs': `const net = require('net'), sockets = new Set();
    net.createServer((socket) => {
      sockets.add(socket);
      require('readline').createInterface({ input: socket }).on('line', (text) => {
        const store = net.connect(5000, 'store', () => store.write('NEXT'));
        store.on('data', (answer) => sockets.forEach((each) => each.write(String(answer).slice(7) + ' ' + text + '\\n')));
      });
    }).listen(3000);`,
  'client.cjs': `const { user } = require('tutti/user');
    const socket = require('net').connect(3000, 'server'), mine = new Set();
    let cursor = 0;
    user.on('broadcast', ({ text }) => mine.add(text) && socket.write(text + '\\n'));
    require('readline').createInterface({ input: socket }).on('line', (line) => {
      const [, number, text] = /^(\\d+) (.*)/.exec(line);
      if (mine.has(text)) user.acknowledged(text);
      if (Number(number) > cursor) user.delivered('general', text);
      cursor = Math.max(cursor, Number(number));
    });`,
};

/** The server's first step is the message of c1, and its second step is the answer of the store. */
const hold = { at: '900ms', hold: 'server', step: 2, for: '100ms' };

function folderWith(faults: readonly object[]) {
  const scenario = {
    programs: {
      store: { run: './store.cjs' },
      server: { run: './server.cjs', after: ['store'] },
      client: { run: './client.cjs', role: 'client', count: 2, after: ['server'] },
    },
    topology: { rooms: ['general'] },
    guarantees: { persisted: false },
    workload: { broadcasts: 0 },
    operations: [
      { at: '1s', client: 'c1', broadcast: 'general', size: '16B' },
      { at: '1050ms', client: 'c2', broadcast: 'general', size: '16B' },
    ],
    faults,
    heal: { within: '2s' },
  };
  return scenarioFolder(scenario, files);
}

it('has a column for each operation, and the code frame of the held step', async () => {
  const { folder, replay } = folderWith([hold]);
  const page = join(folder, 'page.html');
  const { out } = await replay('--html', page);
  expectInOrder(
    out,
    /^1\) .* when two sends overlap/,
    /c1 sends c1-1, on server +c2 sends c2-2, on server$/,
    /s {2}NEXT → number 1 +:5$/,
    /s {2}┆ the answer is held for 100ms$/,
    /s {2}┆ {40,}NEXT → number 2 +:5$/,
    /s {2}server → c\d: 1 c1-1 +:6$/,
    /✗ .* c1-1/,
    /server\.cjs$/,
    /> 5 \| .*'NEXT'/,
  );
  expect(readFileSync(page, 'utf8')).toMatch(/<p>┆ <\/p><p>NEXT → number 2 <small>[^<]*server\.cjs:5/);
});

it('shows a hold as a row without a mark if a fault precedes the finding', async () => {
  const { out } = await tuttiIn(folderWith([{ at: '500ms', pause: 'store', for: '10ms' }, hold]).folder, ['run']);
  expect(out).toMatch(/^1\) .* after a pause {2}/m);
  expect(out).toMatch(/^ +[\d.]+s +one connection from store to server is held for 100ms$/m);
});
