/** A line of `known` for one client that is stuck does not hide a server that serves nobody. */
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { parse } from 'yaml';
import { tuttiIn } from '../../support/scenario-folder.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

const fixture = (name: string) => readFileSync(`test/support/fixtures/format-9/${name}`, 'utf8');

/** The clients whose names match `deaf` never subscribe again after an error. */
const clientOf = (deaf: string) =>
  `import { hostname } from 'node:os';
let hasFailed = false;
${fixture('client.mjs')}`
    .replace('const stream =', `if (hasFailed && /^${deaf}$/.test(hostname())) await new Promise(() => {});\n$&`)
    .replace("let rest = '';", "$&\nstream.on('error', () => { hasFailed ||= !signal.aborted; });");

const scenario = `name: chat
programs:
  server: { run: ./server.mjs, restart: 1s }
  client: { run: ./client.mjs, role: client, count: 2, after: [server] }
topology: { rooms: [general] }
heal: { within: 10s }
final-reads: { crash: false }
workload: { broadcasts: 0 }
operations: [{ at: 100ms, broadcast: general, client: c1 }, { at: 200ms, broadcast: general, client: c2 }]
faults: [{ at: 1s, crash: server }]
`;

const healthy = fixture('server.mjs');
const dead = healthy.replace('process.env', "{ BUG: 'stuck' }");
/** The scenario has one run, and a known stall ends it before its final reads. So the search is inconclusive. */
const onlyKnown = { code: 3, out: expect.stringContaining('1 known finding') };
const file = 'failures/chat-stuck-crashes.json';

async function projectWithAcceptedClient() {
  const folder = temporaryFolder({ 'tutti.yaml': scenario, 'server.mjs': healthy, 'client.mjs': clientOf('c2') });
  const command = (...words: string[]) => tuttiIn(folder, words);
  const explore = (...words: string[]) => command('explore', '--seeds', '1', '--workers', '0', ...words);
  expect((await explore()).code).toBe(1);
  await command('accept', file, '--reason', 'later');
  const { known } = parse(readFileSync(join(folder, 'tutti.yaml'), 'utf8'));
  expect(known).toEqual([{ finding: 'stuck', after: 'crashes', at: ['server'], served: 'some', reason: 'later' }]);
  return { folder, command, explore, write: (name: string, text: string) => writeFileSync(join(folder, name), text) };
}

it('a dead server fails the search and the gate, and its fix can be kept although one client is still stuck', async () => {
  const { folder, command, explore, write } = await projectWithAcceptedClient();
  expect(await explore()).toMatchObject(onlyKnown);
  const base = temporaryFolder();
  cpSync(folder, base, { recursive: true });

  write('server.mjs', dead);
  expect(await explore('--base', base, '--no-shrink')).toMatchObject({
    code: 1,
    out: expect.stringMatching(/New +the base shows it neither/),
  });
  expect(await explore('--no-shrink')).toMatchObject({
    code: 1,
    out: expect.stringContaining('with no client served'),
  });
  expect((await command('replay', '--workers', '0')).code).toBe(1);

  write('server.mjs', healthy);
  expect(await command('replay', '--workers', '0')).toMatchObject({
    code: 0,
    out: expect.stringContaining('only accepted findings occur'),
  });
  expect((await command('keep', file)).code).toBe(0);
  expect((await command('replay', 'regressions', '--workers', '0')).code).toBe(0);
});

it('a system that only acknowledges is another finding, and a line without `served` accepts each', async () => {
  const { explore, write } = await projectWithAcceptedClient();
  write('client.mjs', clientOf('c.'));
  expect(await explore('--no-shrink')).toMatchObject({
    code: 1,
    out: expect.stringContaining('with only senders served'),
  });
  write('server.mjs', dead);
  write('tutti.yaml', `${scenario}known: [{ finding: stuck, after: crashes, reason: later }]`);
  expect(await explore()).toMatchObject(onlyKnown);
});
