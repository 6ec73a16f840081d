/** The short run of `tutti run`, and the errors that a first start shows. */
import { existsSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { tutti } from '../../support/command.ts';
import { parseReport, scenarioOf } from '../../support/json-report.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

const relay = `const { createServer } = require('node:net');
  const sockets = new Set();
  const server = createServer((socket) => {
    sockets.add(socket.on('error', () => {}).on('close', () => sockets.delete(socket)));
    socket.write(greeting + '\\n');
    require('node:readline').createInterface(socket).on('error', () => {}).on('line', (line) => {
      onLine();
      for (const each of sockets) each.write((line + '\\n').repeat(copies));
    });
  });`;

const client = `import { on, once } from 'node:events';
  import { connect } from 'node:net';
  import { createInterface } from 'node:readline';
  import { defineClient } from 'tutti/user';
  defineClient({
    async connect({ lost }) {
      const socket = connect(80, 'server').on('error', lost).on('close', lost);
      const lines = createInterface(socket).on('error', lost);
      if ((await once(lines, 'line'))[0] !== 'hello') throw new Error('no greeting');
      return { socket, lines, close: () => socket.destroy() };
    },
    async send({ socket, lines }, { text }) {
      socket.write(text + '\\n');
      for await (const [line] of on(lines, 'line')) if (line === text) return;
    },
    async *receive({ lines }, { subscribed }) {
      subscribed();
      for await (const [text] of on(lines, 'line')) yield { text };
    },
  });`;

const listen = 'server.listen(80);';
const loadAddon = `require('fast')`;
const start = (call: string) => `require('node:child_process').${call}`;
const printsRefusal = (call: string) => `try { ${call} } catch (error) { console.error(error.message) }`;

const serverOf = (main: string) => `let greeting = 'hello', copies = 1, onLine = () => {}; ${relay}\n${main}`;

function projectOf(main: string, server: object = {}, keys: { programs?: object; [key: string]: unknown } = {}) {
  const programs = {
    server: { run: './server.cjs', ...server },
    client: { run: './client.mjs', role: 'client', count: 2 },
    ...keys.programs,
  };
  return temporaryFolder({
    'server.cjs': serverOf(main),
    'client.mjs': client,
    'db.cjs': `setTimeout(() => require('node:http').createServer((_, response) => {
      console.log('a login');
      response.writeHead(Number(process.env.STATUS)).end();
    }).listen(80), 3000);`,
    'node_modules/fast/package.json': '{ "name": "fast" }',
    'node_modules/fast/index.node': '',
    'tutti.yaml': JSON.stringify({
      name: 'chat',
      topology: { rooms: ['general'] },
      guarantees: { to: 'connected' },
      ...keys,
      programs,
    }),
  });
}

async function errorOf(folder: string, words = ['run']): Promise<string> {
  const { code, out, err } = await tutti(folder, words);
  expect({ code, out, hasFiles: existsSync(join(folder, 'failures')) }, err).toEqual({
    code: 2,
    out: '',
    hasFiles: false,
  });
  expect(err.match(/^tutti\.yaml:/gm)).toHaveLength(1);
  return err;
}

describe('tutti run', () => {
  it.each([
    [{ chaos: 'everything' }, 'npx tutti explore tutti.yaml\n'],
    [{}, 'npx tutti explore tutti.yaml --set chaos=everything\n'],
  ])('starts the programs once, and names the next step, with %j', async (keys, next) => {
    const { code, out } = await tutti(projectOf(listen, {}, keys), ['run']);
    expect(out).toContain('only the setup: 4 messages');
    expect(out).toContain(next);
    expect([code, out]).toEqual([0, expect.stringContaining('passed: 8 deliveries, short run')]);
  });

  it.each([
    [{ workload: { broadcasts: 4 } }, []],
    [{ faults: [{ at: '10ms', pause: 'server', for: '10ms' }] }, []],
    [{}, ['--seed', '1']],
  ])('makes no short run with %j and %j', async (keys, options) => {
    expect((await tutti(projectOf(listen, {}, keys), ['run', ...options])).out).toContain('deliveries, seed 1');
  });

  it('has source lines for a finding without a repetition, and a file that replays', async () => {
    const folder = projectOf(`copies = 2; ${listen}`, {}, { chaos: 'everything' });
    const { code, out } = await tutti(folder, ['run', '--json']);
    expect([code, out]).toEqual([1, expect.stringContaining('server.cjs')]);
    expect(scenarioOf(parseReport(out)).counters).toMatchObject({ runs: 1, measured: { repeatedRuns: 0 } });
    const [file] = readdirSync(join(folder, 'failures')).filter((name) => name.endsWith('.json'));
    expect((await tutti(folder, ['replay', `failures/${file}`])).out).toContain('reproduced');

    writeFileSync(join(folder, 'server.cjs'), `throw new Error('a typo');`);
    const replay = await tutti(folder, ['replay', `failures/${file}`]);
    expect(replay).toMatchObject({ code: 2, err: expect.stringContaining('server fails at its start') });
  });
});

describe('an error in the setup', () => {
  const broken = `console.log('reading the settings'); throw new Error('no driver');`;

  it.each([
    [['run'], {}],
    [['run', '--seed', '2'], { chaos: 'everything' }],
    [['explore', '-w', '0'], { chaos: 'everything' }],
    [['explore', '-w', '2'], { faults: [{ at: '1s', disconnect: 'client', for: '1s' }] }],
  ])('is one message of %j', async (words, keys) => {
    const err = await errorOf(projectOf(broken, {}, keys), words);
    expect(err).toMatch(/server fails at its start: it ends with Error: no driver \(server.cjs:\d+:\d+\)/);
    expect(err).toMatch(/last output of server:\s+reading the settings/);
  });

  it('comes at the second exit of a program that waits for no other', async () => {
    expect(await errorOf(projectOf(broken, { restart: '1s' }))).toContain('it has exited 2 times');
  });

  it('quotes the answer that a client got at its login', async () => {
    const err = await errorOf(projectOf(`greeting = 'go away'; console.log('no accounts'); ${listen}`));
    expect(err).toContain('c1 cannot log in: connect failed: no greeting');
    expect(err).toMatch(/last answer of server to c1: "go away".*last output of server:\s+no accounts/s);
  });

  it.each([{}, { ready: 80 }])('names a server that listens on localhost, with %j', async (server) => {
    const err = await errorOf(projectOf(`server.listen(80, 'localhost');`, server, { heal: { within: '5s' } }));
    expect(err).toMatch(/server is .*listening on localhost does not count/);
  });

  describe('of a server that exits until its database accepts it', () => {
    const main = `fetch('http://db').then(({ ok }) => (ok ? server.listen(80) : process.exit(1)));`;
    const projectWith = (STATUS: string) =>
      projectOf(main, { restart: '1s' }, { programs: { db: { run: './db.cjs', env: { STATUS } } } });

    it('does not occur if the database is only slow', async () => {
      expect((await tutti(projectWith('200'), ['run'])).code).toBe(0);
    });

    it('quotes the database if that never does', async () => {
      const err = await errorOf(projectWith('401'));
      expect(err).toMatch(/server fails at its start.*last answer of db to server: "401 .*last output of db/s);
    });
  });

  it.each([
    ['at its start', loadAddon],
    ['as the cause of its own error', `try { ${loadAddon} } catch (cause) { throw new Error('no driver', { cause }) }`],
    [
      'later',
      `onLine = () => { try { ${loadAddon} } catch (e) { console.log(e.message); process.exit(1) } }; ${listen}`,
    ],
    [
      'after a delay for its logger',
      `try { ${loadAddon} } catch (e) { console.log(e.message); setTimeout(() => process.exit(1), 100) }`,
    ],
    ['that it has survived before', `${printsRefusal(loadAddon)} onLine = () => ${loadAddon}; ${listen}`],
  ])('is the end of a program over a refusal %s', async (_when, main) => {
    const err = await errorOf(projectOf(main, { restart: '1s' }));
    expect(err).toContain('server ends after this error: it may not load the native addon of fast');
  });

  it('names the command that the program has ended of, and not one that it has survived', async () => {
    const later = `onLine = () => { ${printsRefusal(start(`execSync('convert')`))} process.exit(1) };`;
    const err = await errorOf(projectOf(`${printsRefusal(start(`execSync('git describe')`))} ${later} ${listen}`));
    expect(err).toContain('server ends after this error: it may not start `convert`');
  });
});

describe('a finding', () => {
  const codeOf = async (folder: string, words = ['run']) => (await tutti(folder, words)).code;

  it('is a crash after a refusal that the program has caught', async () => {
    const main = `onLine = () => { try { ${loadAddon} } catch (error) { console.log(error) } null.x }; ${listen}`;
    expect(await codeOf(projectOf(main, {}, { heal: { within: '5s' } }))).toBe(1);
  });

  const describeGit = printsRefusal(start(`execFileSync('git', ['describe'])`));
  const exitsAtSecondLine = 'if (++lineCount === 2) process.exit(1)';

  it.each([
    ['a command at its start', `${describeGit} onLine = () => { ${exitsAtSecondLine} };`],
    ['an addon', `${printsRefusal(loadAddon)} onLine = () => { ${exitsAtSecondLine} };`],
    [
      'a command with a callback',
      `${start(`exec('git describe', (error) => console.error(error))`)}; onLine = () => { ${exitsAtSecondLine} };`,
    ],
    ['a command at each message', `onLine = () => { ${describeGit} ${exitsAtSecondLine} };`],
    [
      'a command at each start',
      `${describeGit} if (fs.existsSync('used')) process.exit(1);
      onLine = () => { fs.writeFileSync('used', ''); process.exit(1) };`,
    ],
  ])('is an exit after the program has printed and survived the refusal of %s', async (_what, main) => {
    const code = `const fs = require('node:fs'); let lineCount = 0; ${main} ${listen}`;
    const keys = { workload: { broadcasts: 3, every: '50ms' }, heal: { within: '5s' } };
    const { code: exitCode, out } = await tutti(projectOf(code, { restart: '100ms' }, keys), ['run']);
    expect(out).toMatch(/server (crashes|is in a crash loop)/);
    expect(exitCode).toBe(1);
  });

  it('is a restart that fails', async () => {
    const main = `require('node:fs').writeFileSync('lock', '', { flag: 'wx' }); ${listen}`;
    const faults = [{ at: '100ms', crash: 'server', restart: '100ms' }];
    expect(await codeOf(projectOf(main, {}, { faults, workload: { broadcasts: 2 }, heal: { within: '5s' } }))).toBe(1);
  });

  it.each([`throw new Error('unlucky')`, `greeting = 'no'`])(
    'is a failed start in a later run: %s',
    async (failure) => {
      const keys = { workload: { broadcasts: 2 }, heal: { within: '5s' } };
      const folder = projectOf(`if (Math.random() < 0.5) ${failure}; ${listen}`, {}, keys);
      const codes = [];
      for (let seed = 1; seed < 10 && !/0.*2/.test(codes.join()); seed++)
        codes.push(await codeOf(folder, ['run', '--seed', `${seed}`]));
      const options = ['--seed', `${codes.indexOf(0) + 1}`, '--seeds', `${codes.length - codes.indexOf(0)}`];
      expect(await codeOf(folder, ['run', ...options])).toBe(1);
    },
  );
});
