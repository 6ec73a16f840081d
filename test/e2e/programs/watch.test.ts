import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join, resolve } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { runCommandLine } from '../../../src/cli/commands.ts';
import { fakeTerminal } from '../../support/fake-terminal.ts';
import { runAlone } from '../../support/single-program.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

function projectWith(server: string, client = '', keys = 'workload: { broadcasts: 0 }'): string {
  return temporaryFolder({
    '.git': '',
    'server.cjs': server,
    'client.cjs': `setInterval(() => {}, 1000); ${client}`,
    'tutti.yaml': `programs:
  server: { run: ./server.cjs, env: { DB_PASSWORD: Correct-Horse } }
  client: { run: ./client.cjs, role: client, count: 2, after: [server] }
${keys}`,
  });
}

const listen = "require('net').createServer().listen(80);";
const hangs =
  "console.log('\\x1b[2Jup', process.env.DB_PASSWORD); setTimeout(() => { console.log('last'); for (;;); }, 50)";

/** Sends the signal once stdout has `last`, so the log must appear while the program hangs. */
async function interrupt(signal: NodeJS.Signals, folder: string, ...words: string[]) {
  const child = spawn(process.execPath, [resolve('dist/cli/main.js'), ...words], { cwd: folder });
  onTestFinished(() => void child.kill('SIGKILL'));
  const texts = { out: '', err: '' };
  child.stderr.on('data', (bytes) => (texts.err += bytes));
  child.stdout.on('data', (bytes) => {
    texts.out += bytes;
    if (texts.out.endsWith('last\n')) child.kill(signal);
  });
  const [code] = await once(child, 'close');
  return { code, ...texts };
}

it.skipIf(process.platform === 'win32').each([
  ['SIGINT', 'run', 'tutti.yaml'],
  ['SIGTERM', 'replay', 'tutti.yaml:1'],
] as const)('prints the log of a run that hangs, and where %s has stopped `%s`', async (signal, ...words) => {
  const { code, out, err } = await interrupt(signal, projectWith(hangs), ...words, '--logs', 'server');
  expect(code).toBe(130);
  expect(out).toMatch(/^server \| 0\.0\d+s {2}\[2Jup \*{13}\nserver \| 0\.05\d+s last\n/);
  expect(err).toMatch(/at 5\d(\.\d+)?ms of virtual time, while tutti was waiting for server to be ready/);
  expect(err).toMatch(/server: is running.*\n +c1, c2: has not started/);
});

it.skipIf(process.platform === 'win32')('says what the short run was waiting for', async () => {
  const client = `require('tutti/user').user.on('broadcast', () => { console.log('last'); for (;;); })`;
  const { err } = await interrupt('SIGINT', projectWith(listen, client, ''), 'run', 'tutti.yaml', '--logs');
  expect(err).toContain('while tutti was waiting for the workload to end');
});

it('prints the log of each seed once, although the first is repeated, and shows what it waits for', async () => {
  const progress: string[] = [];
  const { terminal, printed } = fakeTerminal((line) => progress.push(line));
  const folder = projectWith(`console.log('up'); ${listen}`);
  await runCommandLine(
    ['run', join(folder, 'tutti.yaml'), '--seeds=2', '--logs', '--out', join(folder, 'out')],
    terminal,
  );
  const lines = printed.flatMap((text) => text.split('\n')).filter((line) => /s up$|seed \d:$/.test(line));
  expect(lines.map((line) => line.replace(/.*(up|seed)/, '$1'))).toEqual(['seed 1:', 'up', 'seed 2:', 'up']);
  expect(progress.join('\n')).toMatch(/seed 1 again {2}0us {2}waiting for server to be ready/);
});

it('masks a token that is printed before a header shows it', async () => {
  const token = 'f3a9c2e17b4d86a05c';
  const request = `require('http').get({ host: 'server', headers: { authorization: 'Bearer ${token}' } })`;
  const server = `console.log('issued ${token}'); ${listen}`;
  const { terminal, printed } = fakeTerminal();
  await runCommandLine(['replay', join(projectWith(server, request), 'tutti.yaml'), '--logs', 'server'], terminal);
  expect(printed.join('\n')).toContain(`issued ${'*'.repeat(token.length)}`);
});

it('lets a loop of setImmediate pass a minute in few events', () => {
  const main =
    'const end = Date.now() + 60_000; (function turn() { if (Date.now() < end) setImmediate(turn); else console.log("done"); })()';
  const { lines, result } = runAlone(temporaryFolder({ 'main.cjs': main }), 'main.cjs');
  expect(lines).toEqual(['done']);
  expect(result.events).toBeLessThan(10_000);
});
