/** Percentiles as deadlines, through the commands. `property/oracle/percentiles` tests the counting. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { simulate } from '../../../src/api/index.ts';
import { scenarioFolder, tuttiIn } from '../../support/scenario-folder.ts';
import { linesOf } from '../../support/timed-log.ts';

/** 5 of the 100 deliveries wait for c2, which is paused for a second. The pause of c5 comes after them all. */
const room = {
  name: 'room',
  protocol: 'channel-servers',
  topology: { clients: 5, rooms: 1 },
  network: { latency: 'zone' },
  deadlines: { delivery: { p90: '100ms', p99: '100ms' } },
  workload: { broadcasts: 20, every: '200ms', senders: ['c1'] },
  faults: [
    { at: '1s', pause: 'c2', for: '1s' },
    { at: '6s', pause: 'c5', for: '10ms' },
  ],
} as const;

const failure = 'failures/room-late-clocks.json';

function project(scenario: object = room) {
  const { folder } = scenarioFolder(scenario);
  return {
    async tutti(...words: string[]) {
      const { code, out, err } = await tuttiIn(folder, words);
      return { code, out, text: `${out} ${err}`.replace(/\s+/g, ' ') };
    },
    read: (path: string) => readFileSync(join(folder, path), 'utf8'),
    write: (path: string, text: string) => writeFileSync(join(folder, path), text),
  };
}

describe('a run', () => {
  it('misses a percentile although a fault has delayed the messages, and so does its exported history', async () => {
    const { tutti, read } = project();
    const { code, text } = await tutti('run');
    const sentence = /The p99 latency is [\d.]+ ms, and 5 of 100 deliveries exceeded its limit of 100 ms\./;
    expect([code, text]).toEqual([1, expect.stringMatching(sentence)]);
    expect(text).toContain('95% of the deliveries arrived within the p99 limit, and 5 after it');
    expect(text).toContain('c2 waited longest: 1000 ms for c1-5');
    expect(text).not.toContain('p90 latency');
    await tutti('replay', failure, '--history', 'log.jsonl', '--html', 'page.html');
    expect(read('page.html')).toContain('deadline for 90%: 100ms, for 99%: 100ms');
    expect((await tutti('check', 'log.jsonl')).text).toContain(sentence.exec(text)![0]);
    expect(await tutti('check', 'log.jsonl', '--set', 'deadlines.delivery.p95=100ms')).toMatchObject({
      code: 0,
      text: expect.stringContaining('of all deliveries, 95% within 100ms'),
    });
  });

  it('is exact at the limit, and its line `Latency` agrees', async () => {
    const { counts } = simulate({ ...room, faults: [], deadlines: { delivery: { p99: '1us' } } });
    const valueUs = counts.percentiles![0]!.missedUs!;
    expect(valueUs % 10, 'a value that rounding would change').not.toBe(0);
    const { tutti } = project({ ...room, faults: [], deadlines: {} });
    for (const [limitUs, code] of [
      [valueUs, 0],
      [valueUs - 1, 1],
    ]) {
      expect(await tutti('run', '--set', `deadlines.delivery.p99=${limitUs}us`)).toMatchObject({
        code,
        text: expect.stringContaining(`, 99% within ${valueUs / 1_000}ms`),
      });
    }
  });

  it('takes a percentile by --set in place of the plain deadline, and checks `max` like that one', async () => {
    const { tutti } = project({ ...room, faults: [], deadlines: { delivery: '1us' } });
    const set = ['--set', 'deadlines.delivery.p99.9=1s'];
    const { code, text } = await tutti('run', ...set);
    expect([code, text]).toEqual([0, expect.stringContaining('of all deliveries, 99.9% within 1s')]);
    expect(text).not.toContain('unless a fault');
    expect((await tutti('run', ...set, '--set', 'deadlines.delivery.max=1us')).code).toBe(1);
  });

  it('that chaos draws checks no percentile, says so, and keeps its drawn deadline', async () => {
    const { name, protocol } = room;
    const { tutti } = project({ name, protocol, chaos: ['clocks'], deadlines: { delivery: { p50: '1us' } } });
    const { code, text } = await tutti('run');
    expect([code, text]).toEqual([0, expect.stringContaining('not checked: the percentiles')]);
    expect(text).toMatch(/delivery within \d\d+s unless/);
    expect(text).not.toContain('of all deliveries');
  });
});

it('shrinks only the faults of a missed percentile', async () => {
  const { tutti, read } = project();
  await tutti('explore', '--seeds', '1', '-w', '0');
  const { case: shrunk, found } = JSON.parse(read(failure));
  expect([shrunk.faults.length, found.case.faults.length]).toEqual([1, 2]);
  expect(shrunk).toMatchObject({ workload: found.case.workload, 'delivery-percentiles': room.deadlines.delivery });
  expect((await tutti('replay', failure)).text).toContain('5 of 100 deliveries');
});

it('keeps the fix of a missed percentile, without harder cases', async () => {
  const topology = { gateways: 1, clients: 40, rooms: 1, capacity: { gateway: 1000 } };
  const settings = { pingUs: 5_000_000, retryUs: 600_000 };
  const busy = { ...room, topology, settings, faults: [], workload: { broadcasts: 5, every: '10ms' } };
  const { tutti, write } = project(busy);
  const compared = await tutti('compare', '--scenario', 'tutti.yaml', '--vary', 'topology.gateways=1,3', '-w', '0');
  expect(compared.out).toMatch(/on time \(p90\) +on time \(p99\).*\n +1 +✗ late .*\n +3 +✓ .* 100% +100% /);
  await tutti('run');
  write('tutti.yaml', JSON.stringify({ ...busy, topology: { ...topology, gateways: 3 } }));
  const { code, text } = await tutti('keep', 'failures/room-late-no-fault.json');
  expect([code, text]).toEqual([0, expect.stringContaining('8 variations, with up to 5 messages')]);
});

it('leaves the percentiles out of the shrunk case of another finding', async () => {
  const { tutti, read } = project({ ...room, deadlines: { delivery: { p50: '1s', max: '1us' } }, faults: [] });
  await tutti('explore', '--seeds', '1', '-w', '0');
  const file = JSON.parse(read('failures/room-late-no-fault.json'));
  expect(file).toHaveProperty('counterexample');
  expect(file.case).not.toHaveProperty('delivery-percentiles');
});

it.each([
  ['p999=1s', 'unknown percentile "p999" the percentiles are p50, p75, p90, p95, p99, p99.9, p99.99'],
  ['p99=500', '500 has no unit'],
  ['p99=0s', 'expected more than 0s'],
])('refuses deadlines.delivery.%s', async (setting, message) => {
  const { code, text } = await project().tutti('run', '--set', `deadlines.delivery.${setting}`);
  expect([code, text]).toEqual([2, expect.stringContaining(message)]);
});

it.each([
  ['has no times', ['a broadcast m1; b delivered m1'], 2, '"time" is missing'],
  ['has several files', ['0 a broadcast m1; 1 a delivered m1', '5 b delivered m1'], 3, 'cannot be checked in several'],
  ['has no sends', ['1 a delivered m1; 5 b delivered m1'], 3, 'without the time of its send'],
  ['has a wrong percentile', ['{"event":"options","percentilesMs":{"p98":1}}'], 2, '"percentilesMs" takes positive'],
])('claims no percentile for a log that %s', async (_, logs, exitCode, message) => {
  const { tutti, write } = project();
  for (const [index, log] of logs.entries()) write(`${index}.jsonl`, `${linesOf(log).join('\n')}\n`);
  const files = logs.map((_, index) => `${index}.jsonl`);
  const { code, text } = await tutti('check', ...files, '--set', 'deadlines.delivery.p99=1s');
  expect([code, text]).toEqual([exitCode, expect.stringContaining(message)]);
  expect(text).not.toContain('of all deliveries');
});
