/** Proves each `Fix`: after it is applied to an example, `keep` passes. `cli/tour.test.ts` does that for the tour. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { reportOf, scenarioOf } from '../../support/json-report.ts';
import { scenarioFolder, tuttiIn } from '../../support/scenario-folder.ts';

const example = {
  'server.mjs': readFileSync('test/support/fixtures/evidence/unsynced-file/server.mjs', 'utf8'),
  'client.mjs': readFileSync('test/support/fixtures/evidence/unsynced-file/client.mjs', 'utf8'),
};

type Edit = readonly [file: keyof typeof example, before: string, after: string];

const syncFile: Edit = ['server.mjs', 'messages.push(text);', 'fsyncSync(file); $&'];
const syncDirectory: Edit = ['server.mjs', 'const followers', "fsyncSync(openSync('.', 'r')); $&"];
const importSync: Edit = ['server.mjs', 'openSync,', 'fsyncSync, $&'];
const withoutKeepAlive: Edit = ['client.mjs', 'keepAlive: true', 'keepAlive: false'];
const sendHeartbeats: Edit = [
  'client.mjs',
  '  try {',
  `const heartbeat = setInterval(() => socket.write('ping\\n'), 2000);
  socket.on('close', () => clearInterval(heartbeat)); $&`,
];

function apply(folder: string, edits: readonly Edit[]): void {
  for (const [name, before, after] of edits) {
    const source = readFileSync(join(folder, name), 'utf8');
    expect(source).toContain(before);
    writeFileSync(join(folder, name), source.replace(before, after));
  }
}

it.each<[RegExp, string, readonly Edit[], readonly Edit[]]>([
  [/^Sync the file[^.]*\.$/, 'ext4', [], [syncFile]],
  [/^Sync the directory[^.]*\.$/, 'posix', [syncFile], [syncDirectory]],
  [/^Sync the file.* Sync the directory/, 'posix', [], [syncFile, syncDirectory]],
  [/heartbeats/, 'ext4', [syncFile, withoutKeepAlive], [sendHeartbeats]],
])('the fix %s works on %s', async (fix, fileSystem, preparation, edits) => {
  const scenario = {
    programs: {
      server: { run: './server.mjs', restart: '200ms' },
      client: { run: './client.mjs', role: 'client', after: ['server'] },
    },
    topology: { rooms: ['general'] },
    operations: [{ at: '100ms', client: 'c1', broadcast: 'general' }],
    faults: [{ at: '500ms', 'power-loss': 'server', 'file-system': fileSystem, restart: '200ms' }],
    heal: { within: '15s' },
  };
  const { folder } = scenarioFolder(scenario, example);
  apply(folder, [importSync, ...preparation]);
  const { entries } = scenarioOf(
    await reportOf(folder, 'explore', '--seeds', '12', '--workers', '0', '--no-shrink', '--stop-on-first'),
  );
  expect(entries[0]?.fix).toMatch(fix);

  apply(folder, edits);
  const { code, out, err } = await tuttiIn(folder, ['keep', entries[0]!.file!]);
  expect(code, out + err).toBe(0);
});

it.each([
  ['reads it', 'readFileSync(log)', true],
  ['asks whether it exists', 'existsSync(log)', true],
  ['lists its folder', "readdirSync('data')", true],
  ['lists its folder, which has the code', "readdirSync('.')", false],
  ['only appends to it', "appendFileSync(log, '')", false],
])('a lost write is blamed only if its file is looked for: the next process %s', async (_, lookup, isBlamed) => {
  const server = `const fs = require('fs'), log = '${lookup.includes('data') ? 'data/' : ''}access.log';
    fs.mkdirSync('data', { recursive: true });
    try { fs.${lookup}; } catch {}
    require('net').createServer((socket) => socket.on('data', (line) => {
      fs.appendFileSync(log, line);
      socket.write(line);
    }).on('error', () => {})).listen(3000);`;
  const client = `const { user } = require('tutti/user');
    const socket = require('net').connect(3000, 'server').on('error', () => {});
    user.on('broadcast', ({ text }) => socket.write(text));
    socket.on('data', (text) => user.acknowledged(String(text)));`;
  const scenario = {
    programs: {
      server: { run: './server.cjs' },
      client: { run: './client.cjs', role: 'client', after: ['server'] },
    },
    topology: { rooms: ['general'] },
    operations: [{ at: '100ms', client: 'c1', broadcast: 'general' }],
    faults: [{ at: '500ms', 'power-loss': 'server', loses: 'all', restart: '200ms' }],
    heal: { within: '2s' },
  };
  const { folder } = scenarioFolder(scenario, { 'server.cjs': server, 'client.cjs': client });
  const { out } = await tuttiIn(folder, ['run']);
  expect(out).toMatch(/loses power, and with it .*c1-1/);
  expect(/> 5 .*appendFileSync/.test(out), out).toBe(isBlamed);
});
