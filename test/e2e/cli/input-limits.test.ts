/** Files and pipes beyond a limit. The large files are sparse, and the heap is too small for a read of them. */

import { mkdirSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { inputLimits } from '../../../src/base/limits.ts';
import { startTutti, tutti } from '../../support/command.ts';
import { isWindows } from '../../support/platform.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

const environment = { NODE_OPTIONS: '--max-old-space-size=100' };

function folderWith(file: string, sizeBytes: number, others: Record<string, string> = {}): string {
  const folder = temporaryFolder(others);
  mkdirSync(join(folder, 'shards'));
  writeFileSync(join(folder, file), '');
  truncateSync(join(folder, file), sizeBytes);
  return folder;
}

it.skipIf(isWindows).each([
  ['run big.yaml', 'big.yaml', inputLimits.fileBytes, '64 MB'],
  ['replay big.json', 'big.json', inputLimits.fileBytes, '64 MB'],
  ['merge shards', 'shards/report-1-of-1.json', inputLimits.fileBytes, '64 MB'],
  ['check big.jsonl', 'big.jsonl', inputLimits.logBytes, '8 GB'],
  ['run tutti.yaml', 'compose.yaml', inputLimits.fileBytes, '64 MB'],
  ['run tutti.yaml', '.env', inputLimits.envFileBytes, '1 MB'],
  ['run node.yaml', '.env', inputLimits.envFileBytes, '1 MB'],
  ['run node.yaml', '.env.local', inputLimits.envFileBytes, '1 MB'],
  ['run outer.yaml', 'included.yaml', inputLimits.fileBytes, '64 MB'],
  ['run outer.yaml', 'extended.yaml', inputLimits.fileBytes, '64 MB'],
  ['run outer.yaml', 'variables', inputLimits.envFileBytes, '1 MB'],
])('%s refuses %s by its size', async (command, file, limit, stated) => {
  const folder = folderWith(file, limit + 1, {
    'tutti.yaml': 'compose: compose.yaml',
    'compose.yaml': '',
    'outer.yaml': 'compose: including.yaml',
    'including.yaml': 'include: [included.yaml, { path: extending.yaml, env_file: variables }]',
    'extending.yaml': 'services: { db: { extends: { file: extended.yaml, service: db } } }',
    'node.yaml': 'programs: { client: { run: ./client.mjs, role: client } }',
  });
  const { code, err } = await tutti(folder, command.split(' '), { environment });
  expect([code, err]).toEqual([
    2,
    expect.stringContaining(`${file}: the file is larger than the limit of ${stated}\n  `),
  ]);
});

it.skipIf(isWindows).each([
  ['replay', '/dev/zero: the file is larger than the limit of 64 MB'],
  ['check', '/dev/zero:1:1: the line is longer than the limit of 32 MB'],
])('%s refuses an endless input', async (command, error) => {
  const { code, err } = await tutti(temporaryFolder(), [command, '/dev/zero'], { environment });
  expect([code, err]).toEqual([2, expect.stringContaining(error)]);
});

it.each([
  ['replay deep.json', 'deep.json:2:1000: more than 1000 lists or objects are nested'],
  ['merge .', 'report-1-of-1.json: is incomplete or damaged: more than 1000 lists or objects are nested'],
])('%s refuses deep JSON', async (command, error) => {
  const text = `{"format":9,"case":\n${'['.repeat(100_000)}${']'.repeat(100_000)}}`;
  const { code, err } = await tutti(
    temporaryFolder({ 'deep.json': text, 'report-1-of-1.json': text }),
    command.split(' '),
  );
  expect([code, err]).toEqual([2, expect.stringContaining(error)]);
});

const listOf = (item: string, count: number) => `[${`${item},`.repeat(count - 1)}${item}]`;
/** Each `{}` counts twice. */
const mostObjects = inputLimits.jsonValues / 2 - 100;
const tooMany = 'the JSON has more than 2000000 keys and values';

it.each([
  ['check', tooMany, () => `{"level":30,"data":${listOf('{}', 10_000_000)}}`],
  ['replay', tooMany, () => `{"data":${listOf('{}', 20_000_000)}}`],
  ['check', 'expected a list of names', () => `{"event":"read","node":"a","messages":${listOf('{}', mostObjects)}}`],
  ['replay', 'toolVersion: ', () => `{"format":14,"case":{"pins":${listOf('{}', mostObjects)}}}`],
  ['replay', 'big.json:60000001:1: ', () => `${'\n'.repeat(60_000_000)}x`],
])('%s ends with "%s" under a heap of 512 MB', async (command, error, textOf) => {
  const { code, err } = await tutti(temporaryFolder({ 'big.json': textOf() }), [command, 'big.json'], {
    environment: { NODE_OPTIONS: '--max-old-space-size=512' },
  });
  expect([code, err]).toEqual([2, expect.stringContaining(error)]);
});

it.each([
  'topology: { clients: 1000000, rooms: 1 }',
  'topology: { clients: 10000, rooms: 1000 }',
  'workload: { broadcasts: 10000000, every: 1ms }',
])('run is inconclusive before %s fills a heap of 512 MB', async (size) => {
  const { code, out, err } = await tutti(
    temporaryFolder({ 'a.yaml': `protocol: newsfeed\n${size}` }),
    ['run', 'a.yaml'],
    {
      environment: { NODE_OPTIONS: '--max-old-space-size=512' },
    },
  );
  expect([code, out + err]).toEqual([3, expect.stringMatching(/too many for a\s+heap of 512 MB/)]);
});

it('Node does not abort if the repetition of a failing run has no room beside the first', async () => {
  const folder = temporaryFolder({ 'a.yaml': 'protocol: newsfeed\nworkload: { broadcasts: 70000, every: 1ms }' });
  expect((await tutti(folder, ['run', 'a.yaml'], { environment })).code).toBeOneOf([1, 3]);
});

it('with a large heap, replay reads a file as large as those of earlier releases', async () => {
  const text = `{"format":12,"scenario":"a.yaml","data":${listOf('1', inputLimits.jsonValues + 1)}${' '.repeat(inputLimits.fileBytes)}}`;
  const { err } = await tutti(temporaryFolder({ 'big.json': text }), ['replay', 'big.json'], {
    environment: { NODE_OPTIONS: '--max-old-space-size=2048' },
  });
  expect(err).toMatch(/big\.json:1:\d+: (toolVersion|unknown key)/);
});

it('check ends with an error before a log fills the heap', async () => {
  const body = 'x'.repeat(100_000);
  const lineOf = (_: unknown, message: number) => JSON.stringify({ event: 'broadcast', node: 'ann', message, body });
  const log = Array.from({ length: 1_200 }, lineOf).join('\n');
  const { code, err } = await tutti(temporaryFolder({ log }), ['check', 'log'], { environment });
  expect([code, err]).toEqual([2, expect.stringContaining('log: the check ran out of memory (the heap has 100 MB)')]);
});

it('replay needs little memory to find where a large file breaks off', async () => {
  const text = `{"format":11,"case":[\n${'{"a":1,"b":[2,3]},\n'.repeat(200_000)}`;
  const { code, err } = await tutti(temporaryFolder({ 'cut.json': text }), ['replay', 'cut.json'], { environment });
  expect([code, err]).toEqual([2, expect.stringContaining('cut.json:200002:1: the file is incomplete')]);
});

it('a compose file has the limits of YAML, before Compose sees it', async () => {
  const levels = Array.from({ length: 7 }, (_, nth) => `x-${nth + 1}: &a${nth + 1} [${Array(9).fill(`*a${nth}`)}]`);
  const compose = ['x-0: &a0 !reset [x]', ...levels].join('\n');
  const folder = temporaryFolder({ 'tutti.yaml': 'compose: compose.yaml', 'compose.yaml': compose });
  const { code, err } = await tutti(folder, ['run', 'tutti.yaml']);
  expect([code, err]).toEqual([2, expect.stringContaining('compose.yaml:7: the aliases expand to more than 500000')]);
});

it('check reads standard input for -', async () => {
  const { child, ended } = startTutti(temporaryFolder(), ['check', '-']);
  const got = '{"event":"delivered","node":"bob","message":"m1"}\n';
  child.stdin.end(`{"event":"broadcast","node":"ann","message":"m1"}\n${got}${got}`);
  expect(await ended).toMatchObject({ code: 1, out: expect.stringMatching(/✗ bob delivers m1.* stdin:3/) });
});
