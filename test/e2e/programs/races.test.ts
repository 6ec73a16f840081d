/** Race tests on a chat whose server waits between the history and the subscription. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, it } from 'vitest';
import { tutti } from '../../support/command.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

const exampleOf = (name: string) => readFileSync(`scenarios/examples/node/http-chat/${name}.mjs`, 'utf8');
const racy = exampleOf('server-with-a-gap');
const correct = exampleOf('server-with-history');

const wait = '    const session = await newSessionId();\n';
const history = '    for (let id = Number(';
const fixed = racy.replace(wait, '').replace(history, wait + history);
const withEarlierStep = racy.replace(history, `    await newSessionId();\n${history}`);

function chatWith(server: string, keys = 'chaos: [disconnects]') {
  const folder = temporaryFolder({
    'server.mjs': server,
    'tutti.yaml': `programs:
  server: { run: ./server.mjs }
  client: { run: ${resolve('scenarios/examples/node/http-chat/client.mjs')}, role: client, count: 2, after: [server] }
topology: { rooms: [general] }
guarantees: { persisted: false, history: all }
heal: { within: 10s }
${keys}
`,
  });
  return {
    folder,
    run: (...words: string[]) => tutti(folder, words),
    setServer: (text: string) => writeFileSync(join(folder, 'server.mjs'), text),
  };
}

it('a race is a finding without a fault, which shrinks to one hold and replays', async () => {
  const { folder, run } = chatWith(racy);
  const { out } = await run('explore', '--test', 'races/join-c1/send-c2', '-w', '0');
  const [, file = ''] = /not delivered without a fault +(\S+)/.exec(out) ?? [];
  expect(file, out).not.toBe('');
  // The search's own budget may end before the last hold is tried.
  const { out: smallest } = JSON.parse((await run('replay', file, '--shrink', '--json')).out);
  const shrunk = JSON.parse(readFileSync(resolve(folder, smallest), 'utf8')).case;
  expect(shrunk.faults).toMatchObject([{ hold: ['server'], 'waits-for': 'thread-pool' }]);
  expect((await run('replay', file)).out).toContain('reproduced');
});

it('a race within one turn of the event loop shrinks to a hold of that turn, and replays', async () => {
  const { folder, run } = chatWith(
    `let draft;\n${correct}`.replace(
      'messages.push(await text(request));',
      'draft = await text(request); await new Promise(setImmediate); messages.push(draft);',
    ),
  );
  const { out } = await run('explore', '--test', 'races/send-c1/send-c2', '-w', '0');
  const [, file = ''] = /duplicated without a fault +(\S+)/.exec(out) ?? [];
  expect(file, out).not.toBe('');
  const { faults } = JSON.parse(readFileSync(resolve(folder, file), 'utf8')).case;
  expect(faults).toMatchObject([{ hold: ['server'], 'waits-for': 'turn' }]);
  const replayed = (await run('replay', file)).out;
  expect(replayed).toMatch(/when two sends overlap.*┆ the event loop of server is held.*reproduced/s);
});

it('a race that needs a client without a cursor is found by a fresh join', async () => {
  const { run } = chatWith(
    racy.replace(
      wait,
      `    const session = Number(request.headers['last-event-id']) ? response : await newSessionId();\n`,
    ),
  );
  const { out } = await run('explore', '--test', 'races/fresh-join-c1/send-c2', '-w', '0', '--no-shrink');
  expect(out).toMatch(/c1 joins without a cursor, on server +c2 sends/);
});

it('a correct server passes each pair', async () => {
  const { out } = await chatWith(correct).run('explore', '--test', 'races', '-w', '0');
  expect(out).toMatch(/✓ \S+ passed/);
  expect(out).not.toContain('no race has a join');
});

it('a system that fails a plain reconnect gets no race with a join', async () => {
  const { run } = chatWith(exampleOf('server'));
  const { out } = await run('list', 'tests', '--test', 'races');
  expect(out).toContain('races/send-c1/send-c2');
  expect(out).not.toContain('join');
});

it('keep moves a hold to the other steps', async () => {
  const { run, setServer } = chatWith(
    racy,
    `workload: { broadcasts: 10, every: 400ms, senders: [c1] }
faults:
  - { at: 300ms, disconnect: c2, for: 500ms }
  - { at: 800ms, hold: server, waits-for: thread-pool, for: 1s }`,
  );
  const [file = ''] =
    /failures\/\S+\.json/.exec((await run('explore', '--seeds', '1', '-w', '0', '--no-shrink')).out) ?? [];
  const keep = async () => JSON.parse((await run('keep', file, '--json')).out).files[0];
  setServer(withEarlierStep);
  expect((await keep()).variations.at(-1)).toMatchObject({ change: 'hold-server at another step', verdict: 'failed' });
  setServer(fixed);
  expect(await keep()).toMatchObject({ exitCode: 0 });
});
