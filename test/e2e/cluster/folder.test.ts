/** Data folders that are wrong, taken, damaged or full. */
import { readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { initFolder } from '../../../src/cluster/data-folder.ts';
import { realDisk } from '../../../src/cluster/disk.ts';
import { HistoryFile } from '../../../src/cluster/history.ts';
import { lockFolder } from '../../../src/cluster/lock.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';
import { newCluster, numbered, type TestCluster, until } from './cluster.ts';

const applies = (cluster: TestCluster, name: string, count: number) =>
  until(async () => expect(await cluster.metric(name, 'applied_total{room="general"}')).toBe(count));

it('a node leaves a foreign folder as it is', async () => {
  const cluster = await newCluster();
  const node = cluster.node('s1r1');
  const marker = join(node.folder, 'node.json');
  const right = readFileSync(marker, 'utf8');
  for (const [wrong, description] of [
    [right.replace('"format":1', '"format":0'), 'the data has format 0, and this tutti reads format 1'],
    [right.replace('s1r1', 's1r2'), 'belongs to node "s1r2", not to "s1r1"'],
    [right.replace('test', 'other'), 'belongs to cluster "other", not to "test"'],
    [right.replace('"slots":3', '"slots":4'), 'belongs to topology'],
    [right.slice(0, 20), 'is damaged'],
    ['null', 'is damaged'],
  ] as const) {
    writeFileSync(marker, wrong);
    await expect(cluster.start('s1r1')).rejects.toThrow(description);
    await expect(initFolder(cluster.config, node)).rejects.toThrow('is not empty');
    expect(readFileSync(marker, 'utf8')).toBe(wrong);
  }
  rmSync(marker);
  await expect(cluster.start('s1r1')).rejects.toThrow('is not a tutti data folder');
  await expect(initFolder(cluster.config, node)).rejects.toThrow('is not empty');
  expect(readdirSync(node.folder)).toEqual(['files']);
});

it.each([1, 200])('a paused process keeps its folder, a dead one does not (name of %i bytes)', async (length) => {
  const cluster = await newCluster({ data: 'd'.repeat(length) });
  const { child, err, kill } = cluster.spawn('s1r1');
  await until(() => expect(err()).toContain('runs as process'));
  await expect(cluster.start('s1r1')).rejects.toThrow(`is in use by process ${child.pid}`);
  child.kill('SIGSTOP');
  await expect(cluster.start('s1r1')).rejects.toThrow(`is in use by process ${child.pid}`);
  await kill();
  await cluster.start('s1r1');
});

it('only the owner can read data files, new segments and snapshots included', async () => {
  const cluster = await newCluster({ settings: { segmentBytes: 1, snapshotBytes: 1 } });
  const { folder } = cluster.node('s1r1');
  const stops = await cluster.startAll();
  await (await cluster.join('ann')).say('private');
  await until(() => expect(readdirSync(join(folder, 'files')).join()).toMatch(/snapshot-\d+(,|$)/));
  for (const stop of stops) await stop();
  new HistoryFile(join(folder, 'history.jsonl'), () => {}).close();
  for (const name of ['.', ...readdirSync(folder, { recursive: true, encoding: 'utf8' })]) {
    // The last disk operations of the stopped node may still remove a file.
    const stats = statSync(join(folder, name), { throwIfNoEntry: false });
    if (stats === undefined || stats.isSocket()) continue;
    expect((stats.mode & 0o777).toString(8), name).toBe(stats.isDirectory() ? '700' : '600');
  }
});

it('at most one of many simultaneous attempts gets the lock', async () => {
  const folder = temporaryFolder();
  const locks = await Promise.all(Array.from({ length: 8 }, () => lockFolder(folder)));
  const held = locks.filter((lock) => 'release' in lock);
  expect(held.length).toBeLessThanOrEqual(1);
  await held[0]?.release();
  expect(readdirSync(folder)).toEqual([]);
});

it('an attempt holds the lock alone, even if an earlier holder removed its socket before it listened', async () => {
  const folder = temporaryFolder();
  const attempt = lockFolder(folder);
  rmSync(join(folder, readdirSync(folder)[0]!));
  const lock = await attempt;
  expect(await lockFolder(folder)).toEqual({ holderPid: process.pid });
  if ('release' in lock) await lock.release();
  expect(readdirSync(folder)).toEqual([]);
});

it('only the holder of the lock removes sockets that refuse connections', async () => {
  const folder = temporaryFolder();
  const lock = await lockFolder(folder);
  writeFileSync(join(folder, 'lock-0-0'), '');
  await lockFolder(folder);
  if ('release' in lock) await lock.release();
  expect(readdirSync(folder)).toEqual(['lock-0-0']);
  const next = await lockFolder(folder);
  if ('release' in next) await next.release();
  expect(readdirSync(folder)).toEqual([]);
});

it('a replica repairs its log and one copy of its vote, and stops without both copies', async () => {
  const cluster = await newCluster();
  const damage = (name: string, change: (bytes: Buffer) => Buffer) => {
    const file = join(cluster.node('s1r3').folder, 'files', name);
    writeFileSync(file, change(readFileSync(file)));
  };
  const first = cluster.spawn('s1r3');
  // Without s1r2, each message is a batch of its own on the disk of s1r3.
  await cluster.startAll(['s1r1', 'gw1']);
  const ann = await cluster.join('ann');
  for (const text of numbered(10)) await ann.say(text);
  await first.kill();
  await cluster.start('s1r2');
  damage('log-000001', (bytes) => Buffer.concat([bytes.fill(0xff, 400, 410), Buffer.from('torn')]));
  damage('hard-state-1', (bytes) => bytes.fill(0xff));

  const second = cluster.spawn('s1r3');
  await applies(cluster, 's1r3', 10);
  await second.kill();
  expect(second.err()).toMatch(/found damage in its log.*incomplete write/s);

  for (const name of ['hard-state-1', 'hard-state-2']) damage(name, (bytes) => bytes.fill(0xff));
  const { code, err } = await cluster.spawn('s1r3').ended;
  expect([code, err]).toEqual([2, expect.stringContaining('damaged beyond repair; let a spare replace')]);
  await ann.say('later');
  await (await cluster.join('bob')).hears(...numbered(10), 'later');
});

it('a replica with a full disk says so and ends, and catches up when it has room', async () => {
  const cluster = await newCluster();
  const full = cluster.spawn('s1r1', { maxFileBlocks: 8 });
  await until(() => expect(full.err()).toContain('runs as process'));
  await cluster.startAll(['s1r2', 's1r3', 'gw1']);
  const texts = numbered(40, 500);
  await (await cluster.join('ann')).say(...texts);
  expect(await full.ended).toMatchObject({
    code: 2,
    err: expect.stringMatching(/the disk is full.*\n {2}free some space/),
  });
  await cluster.start('s1r1');
  await applies(cluster, 's1r1', texts.length);
  await (await cluster.join('bob')).hears(...texts);
});

it('other operations of a disk do not wait behind its reads', async () => {
  const ended: string[] = [];
  const disk = realDisk(temporaryFolder({ log: 'x' }), ({ operation }) => ended.push(operation));
  for (let nth = 0; nth < 2_000; nth++) disk.read('log', 0, 1, () => {});
  disk.size('log', () => {});
  await until(() => expect(ended.length).toBe(2_001));
  expect(ended.indexOf('size')).toBeLessThan(1_900);
});
