import { describe, expect, it } from 'vitest';
import { prepareScenario } from '../../../src/api/inputs.ts';
import type { RunResult } from '../../../src/run/index.ts';
import { runAndClimb } from '../../../src/search/ladders.ts';
import { Deadline } from '../../../src/search/load/deadline.ts';
import { describeRung, heightOf, largeSizes, parseLargeSeed, type Rung } from '../../../src/search/plan/index.ts';
import { resultWith, stuckFor } from '../../support/results.ts';

/** The jobs of the smoke tests whose ladders have the usual steps. */
const jobs = { members: 41, missed: 47, rooms: 53, senders: 59, bytes: 65, seconds: 71 };
const jobOfLargestPair = 113;

const prepared = prepareScenario({ protocol: 'chat-server', chaos: 'everything' }, {});

/** The rungs that a job runs, if a run ends as `ending` says. The count of a small world is 0. */
async function rungsOf(
  jobIndex: number,
  ending: (count: number, rung: Rung | undefined) => Partial<RunResult> | undefined,
  keys?: object,
) {
  const system = keys ? prepareScenario({ protocol: 'chat-server', chaos: 'everything', ...keys }, {}) : prepared;
  const rungs: Rung[] = [];
  const runner = {
    reject: () => {},
    async attempt(request: Parameters<typeof runAndClimb>[1]) {
      const rung = parseLargeSeed(request.seed)?.rung;
      const ended = ending(rung?.[0]?.count ?? 0, rung);
      if (rung !== undefined && ended !== undefined) rungs.push(rung);
      return ended && { request, result: { ...resultWith({ events: 100 }), ...ended } };
    },
  };
  await runAndClimb(runner, { suite: 0, jobIndex, seed: String(jobIndex + 1), deadline: new Deadline() }, system);
  return rungs;
}

const climb = async (...given: Parameters<typeof rungsOf>) => (await rungsOf(...given)).map(([first]) => first!.count);

async function rungsOfJobs(from: number, until: number, ending: Parameters<typeof rungsOf>[1]) {
  const indices = Array.from({ length: until - from }, (_, nth) => from + nth);
  return (await Promise.all(indices.map((job) => rungsOf(job, ending)))).flat();
}

const free = () => ({});
const linear = (count: number, rung?: Rung) => ({ events: 500 + count * (30 + (rung?.[1]?.count ?? 0)) });

describe('a ladder', () => {
  it('follows only every sixth job', async () => {
    expect(await climb(8, free)).toEqual([]);
    expect(await climb(jobs.members, free)).toEqual([5, 18, 70, 280, 1_100, 4_500, 18_000, 70_000, 100_000]);
  });

  it('ends sooner if each member sends to all', async () => {
    expect((await climb(jobs.members, linear)).at(-1)).toBe(1_100);
    expect((await climb(jobs.members, (count) => ({ events: 500 + 10 * count ** 2 }))).at(-1)).toBe(70);
  });

  it('counts bytes, which cost no events', async () => {
    expect((await climb(jobs.bytes, (count) => ({ handledBytes: 150 * count }))).at(-1)).toBe(280_000);
  });

  it('of a pair doubles both sizes, and leaves one at the limit of the scenario', async () => {
    const topOf = async (keys?: object) => describeRung((await rungsOf(jobOfLargestPair, linear, keys)).at(-1)!);
    expect(await topOf()).toBe('140 members and 140 messages in a row');
    expect(await topOf({ topology: { retention: 20 } })).toBe('560 members and 20 messages in a row');
  });

  it('tries a world that has failed once more, without its faults', async () => {
    const failed = resultWith({ ...stuckFor('no progress'), faults: new Map([['crash', 1]]) });
    const seeds: string[] = [];
    const attempt = async (request: Parameters<typeof runAndClimb>[1]) => {
      seeds.push(request.seed);
      return { request, result: request.isRung ? failed : resultWith() };
    };
    const request = { suite: 0, jobIndex: jobs.rooms, seed: '7', deadline: new Deadline() };
    await runAndClimb({ attempt, reject() {} }, request, prepared);
    expect(seeds).toEqual(['7', '7-rooms-18', '7-rooms-18-no-faults']);
  });

  it('ends at a run that does not pass, and at a world that does not exist', async () => {
    const questions = [{ kind: 'undecided', reason: 'a message is missing', remedy: '' }] as const;
    expect(await climb(jobs.rooms, (count) => (count === 70 ? { questions } : {}))).toEqual([18, 70]);
    expect(await climb(jobs.rooms, (count) => (count === 0 ? { questions } : {}))).toEqual([]);
    expect(await climb(jobs.rooms, (count) => (count < 280 ? {} : undefined))).toEqual([18, 70]);
  });

  it.each([
    ['seconds', { limits: { absence: '2m' } }, [5, 18, 70, 120]],
    ['bytes', { workload: { size: '16B..20000B' } }, [4_500, 18_000, 20_000]],
    ['missed', { topology: { retention: 300 } }, [70, 280, 300]],
    ['missed', { workload: { broadcasts: 20 } }, []],
    ['senders', { workload: { every: '1s' } }, []],
    ['members', { protocol: 'zab' }, [5, 18, 70, 280, 1_100, 4_500]],
    ['rooms', { limits: { events: 1_000 } }, []],
  ] as const)('of %s ends at %j', async (size, keys, counts) => {
    expect(await climb(jobs[size], free, keys)).toEqual(counts);
  });
});

describe('the smoke tests', () => {
  it.each(['members', 'missed', 'rooms', 'senders'])('leave no gap of a quarter up to 280 %s', async (wanted) => {
    const singles = (await rungsOfJobs(0, 300, linear)).filter((rung) => rung.length === 1).flat();
    const all = singles.filter(({ size, count }) => size === wanted && count <= 280).map(({ count }) => count);
    const counts = all.filter((count) => count >= 20).sort((a, b) => a - b);
    expect([counts[0]! < 25, counts.at(-1)]).toEqual([true, 280]);
    expect(Math.max(...counts.slice(1).map((count, nth) => count / counts[nth]!))).toBeLessThan(1.25);
  });

  it('pair the members with each other size, and a backlog with a long absence', async () => {
    const pairs = (await rungsOfJobs(0, 300, linear)).filter((rung) => rung.length === 2);
    const names = new Set(pairs.map((rung) => rung.map(({ size }) => size).join()));
    expect([...names]).toEqual([...largeSizes.slice(1).map((size) => `members,${size}`), 'missed,seconds']);
  });
});

describe('a longer search', () => {
  const costOf = (rung: Rung) => {
    const scaled = rung.map((each) => ({ ...each, count: heightOf([each]) }));
    return linear(scaled[0]!.count, scaled);
  };
  const packets = { sent: 0, heartbeats: 0, broadcasts: 0 };
  const costing = (smallEvents: number) => (_count: number, rung: Rung | undefined) =>
    rung === undefined ? { events: smallEvents, packets } : { ...costOf(rung), packets };

  it.each([300, 3_000, 30_000])('gives large worlds at most a third, if a small one has %i events', async (small) => {
    const rungs = await rungsOfJobs(300, 10_300, costing(small));
    const large = rungs.reduce((sum, rung) => sum + costOf(rung).events, 0);
    expect(large).toBeGreaterThan(0);
    expect(large / (large + 10_000 * small)).toBeLessThan(1 / 3);
  });

  it('draws every pair, and climbs to rooms of tens of thousands', async () => {
    const rungs = await rungsOfJobs(300, 25_000, costing(30_000));
    const pairs = rungs.filter((rung) => rung.length === 2);
    expect(new Set(pairs.map((rung) => rung.map(({ size }) => size).join())).size).toBe(15);
    const members = rungs.flat().filter(({ size }) => size === 'members');
    expect(Math.max(...members.map(({ count }) => count))).toBeGreaterThan(18_000);
  });
});
