import { readdirSync } from 'node:fs';
import { expect, it } from 'vitest';
import { checksum } from '../../../src/search/totals/aggregates.ts';
import { tutti } from '../../support/command.ts';
import { parseReport, scenarioOf } from '../../support/json-report.ts';
import { runAlone } from '../../support/single-program.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

/** Everything that it observes goes over the network, and so into the digest. It leaves traces for a later process. */
const observer = `
  const crypto = require('node:crypto');
  const { promisify } = require('node:util');
  const send = (...seen) => require('node:http').request('http://echo', { method: 'POST' }).end(JSON.stringify(seen));
  const inferred = { name: {} };
  inferred.name.of = function () { return new Error().stack; };
  Object.visits = (Object.visits ?? 0) + 1;
  process.on('uncaughtExceptionMonitor', () => {});
  send(Object.visits, process.listenerCount('uncaughtExceptionMonitor'), __filename, process.pid, Math.random());
  send(Date(), new Date().getHours(), (1234.5).toLocaleString(), new Event('a').timeStamp, inferred.name.of());
  [
    promisify(require('node:zlib').gzip)('text'),
    promisify(crypto.pbkdf2)('secret', 'salt', 100, 8, 'sha1'),
    crypto.subtle.digest('SHA-1', Buffer.alloc(1e5)),
    require('node:fs/promises').readFile(__filename),
  ].forEach((work, index) => work.then(() => send(index, performance.now(), process.hrtime())));
`;

const files = {
  'package.json': '{}',
  'observer.cjs': observer,
  'echo.cjs': `require('node:http').createServer((request, response) => request.pipe(response)).listen(80);`,
  'tutti.yaml': JSON.stringify({
    summary: 'A program sends all that could differ between runs.',
    programs: { echo: { run: './echo.cjs' }, observer: { run: './observer.cjs', after: ['echo'] } },
    workload: { broadcasts: 0 },
    operations: [{ at: '1s', node: 'echo', command: 'end' }],
  }),
};

/** V8 then rejects the code cache that comes with Node. */
const otherFlags = { NODE_OPTIONS: '--max-old-space-size=1000' };

/** The sum of the runs' digests. Each call runs in a new folder. */
async function digestOf(words: readonly string[], environment = {}): Promise<string> {
  const { out } = await tutti(temporaryFolder(files), [...words, 'tutti.yaml', '--json'], { environment });
  const { entries, counters } = scenarioOf(parseReport(out));
  expect(entries).toEqual([]);
  return counters.digest;
}

it('a seed has one digest: alone, after other runs, with two workers, in any folder, time zone and locale', async () => {
  const explore = ['explore', '--no-shrink', '--seeds'];
  const inSequence = await digestOf([...explore, '9', '--workers', '1']);
  const allButLast = await digestOf([...explore, '8', '--workers', '2'], {
    TZ: 'Asia/Kathmandu',
    LC_ALL: 'de_DE.UTF-8',
  });
  const last = await digestOf(['run', '--seed', '9'], otherFlags);
  expect(checksum.add(allButLast, last)).toBe(inSequence);
  expect(await digestOf(['run', '--seed', '1'])).not.toBe(last);
});

it('the seed decides which asynchronous call completes first', () => {
  const source = `for (const name of 'abcdef') require('node:zlib').gzip(name, () => console.log(name));`;
  const folder = temporaryFolder({ 'main.cjs': source });
  const orderOf = (seed: number) => runAlone(folder, 'main.cjs', { seed }).lines;
  expect(orderOf(1)).not.toEqual(orderOf(2));
});

it.runIf(process.platform === 'linux')('a run leaves no thread behind', async () => {
  const folder = temporaryFolder({ 'main.cjs': 'setInterval(() => {}, 1_000);' });
  const threadCount = () => readdirSync('/proc/self/task').length;
  runAlone(folder, 'main.cjs', { within: '1s' });
  const before = threadCount();
  for (const seed of [2, 3, 4]) runAlone(folder, 'main.cjs', { seed, within: '1s' });
  await expect.poll(threadCount, { timeout: 60_000 }).toBeLessThanOrEqual(before);
});
