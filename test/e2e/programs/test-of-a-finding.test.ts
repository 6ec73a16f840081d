/** A finding belongs to the test in which it became a violation, also if it involves messages of other tests. */

import { join } from 'node:path';
import { expect, it } from 'vitest';
import { withTests } from '../../support/cases.ts';
import { simulateWithoutTimeline } from '../../support/simulate-case.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

const client = `import { defineClient } from 'tutti/user';
  import { connect } from 'node:net';
  import { json } from 'node:stream/consumers';
  import { setTimeout as sleep } from 'node:timers/promises';
  const call = (text) => json(connect(3000, 'server').end(text));
  defineClient({
    async send(_, { text }) { await call(text); },
    async *receive() {
      for (;; await sleep(500)) yield { list: await call(''), fromStart: true };
    },
  });`;

/** c1 sends one message in each of the tests a, b and c, and c2 restarts in c. `mistake` stores the message of b. */
function findingsWith(mistake: string): readonly string[] {
  const send = (text: string) => [{ at: '1s', client: 'c1', broadcast: 'general', text }];
  const tests = {
    a: [{ operations: send('in-a') }],
    b: [{ operations: send('in-b') }],
    c: [{ operations: send('in-c'), faults: [{ at: '0s', crash: 'c2', restart: '100ms' }] }],
  };
  const scenario = {
    programs: {
      server: { run: './server.cjs' },
      client: { run: './client.mjs', role: 'client', count: 2, after: ['server'] },
    },
    topology: { rooms: ['general'] },
  };
  const server = `const texts = [];
    const store = (text) => (text.endsWith('in-b') ? ${mistake} : texts.push(text));
    require('net').createServer({ allowHalfOpen: true }, (socket) => {
      socket.setEncoding('utf8').on('error', () => {}).on('data', store);
      socket.on('end', () => socket.end(JSON.stringify(texts)));
    }).listen(3000);`;
  const folder = temporaryFolder({ 'client.mjs': client, 'server.cjs': server, 'chat.yaml': JSON.stringify(scenario) });
  const { findings } = simulateWithoutTimeline(join(folder, 'chat.yaml'), (given) => withTests(given, tests));
  return [...new Set(findings.map(({ test, kind }) => `${test}: ${kind}`))];
}

it.each([
  ['out-of-order', 'texts.unshift(text)'],
  ['duplicated', 'texts.push(texts[0], text)'],
  ['altered', 'texts.push(text + text)'],
])('%s: neither an earlier test is blamed, nor a later one that sees the damage again', (kind, mistake) => {
  expect(findingsWith(mistake)).toEqual([`b: ${kind}`]);
});
