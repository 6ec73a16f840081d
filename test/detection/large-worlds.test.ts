/** Each limit of the board needs one or two large sizes. The small worlds of a search reach none of them. */
import { describe, expect, it } from 'vitest';
import { explore, replay, shrink, simulate } from '../../src/api/index.ts';
import { prepareScenario } from '../../src/api/inputs.ts';
import { reachedLines, sizeFacts } from '../../src/report/bounds.ts';
import type { PhasePlan } from '../../src/scenario/index.ts';
import { failureText, readFailure } from '../../src/search/failures/file-text.ts';
import { tryVariations } from '../../src/search/failures/variations.ts';
import { caseOfSeed } from '../../src/search/load/generated.ts';
import { largeSizes } from '../../src/search/plan/index.ts';
import { reachedCountOf } from '../../src/search/totals/counters.ts';
import { runExploration } from '../support/exploration.ts';

const board = { protocol: './test/support/fixtures/protocols/limited-board.ts', chaos: 'everything' } as const;

function searchOf(scenario: object, options: Parameters<typeof runExploration>[1], mutant?: string) {
  const prepared = prepareScenario(scenario, { mutant });
  return runExploration({ regressions: [], scenarios: [{ input: prepared.input, prepared }] }, options);
}

/** The first of the seeds that fails. */
function failingRun(mutant: string, rung: string) {
  for (let seed = 1; seed <= 20; seed++) {
    const run = simulate({ ...board, seed: `${seed}-${rung}` }, { mutant });
    if (run.verdict === 'failed') return run;
  }
  throw new Error(`${mutant} passes at ${rung}`);
}

describe('the smoke tests', () => {
  it.each(largeSizes)('find a limit of %s', async (size) => {
    const { scenarios } = await searchOf(board, { seeds: 300, stopOnFirst: true }, size);
    expect(scenarios[0]?.entries[0]?.run.seed).toMatch(new RegExp(`^\\d+-${size}-\\d+(-no-faults)?$`));
  });

  it.each([
    ['between-limits', /^\d+-members-1\d\d\b/],
    ['missed-in-a-large-room', /^\d+-members-\d+-missed-\d+\b/],
  ])('find the flaw %s', async (mutant, seed) => {
    const { scenarios } = await searchOf(board, { seeds: 300, stopOnFirst: true }, mutant);
    expect(scenarios[0]?.entries[0]?.run.seed).toMatch(seed);
  });

  it('say that a flaw of size needs no fault, even if they stop at the first failure', async () => {
    const { scenarios } = await searchOf(board, { seeds: 300, stopOnFirst: true }, 'between-limits');
    expect(scenarios[0]?.entries.map(({ faults }) => faults)).toContainEqual([]);
  });

  it.each([
    ['ring-below-its-fast-path', /^\d+-missed-1\d\d\b/],
    ['ring-of-a-large-room', /^\d+-members-280-missed-70\b/],
  ])('find the flaw %s, which a restart of the server hides', async (mutant, seed) => {
    const { scenarios } = await searchOf(board, { seeds: 300, stopOnFirst: true }, mutant);
    expect(scenarios[0]?.entries[0]?.run.seed).toMatch(seed);
  });

  it('pass without a limit, and say what they have reached', async () => {
    const { scenarios, verdict } = await explore(board, { tests: ['smoke'] }).then(({ report }) => report);
    expect(verdict).toBe('passed');
    const { counters } = scenarios[0]!;
    expect(counters.runs - counters.largeRuns).toBe(300);
    expect(counters.bounds.members).toBeGreaterThanOrEqual(1_100);
    expect(counters.bounds.rooms).toBeGreaterThanOrEqual(280);
    expect(counters.bounds.missedMessages).toBeGreaterThanOrEqual(280);
    expect(counters.bounds.sendersAtOnce).toBeGreaterThanOrEqual(70);
    expect(counters.bounds.messageBytes).toBeGreaterThanOrEqual(1_100_000);
    expect(counters.bounds.offlineUs).toBeGreaterThanOrEqual(3_600e6);
    expect(reachedLines(counters)[0]).toMatch(
      /^samples up to [\d,]+ members, [\d,]+ rooms, [\d,]+ missed messages, .* and \d+[hd] offline; together \d+ [a-z ]+ and \d+/,
    );
  });
});

describe('large worlds', () => {
  const boundsOf = async (keys: object) => {
    const { scenarios, errors } = await searchOf({ ...board, ...keys }, { seeds: 40 });
    expect(errors).toEqual([]);
    return scenarios[0]!.counters.bounds;
  };

  it('keep the sizes that the scenario states', async () => {
    const bounds = await boundsOf({ topology: { clients: 4, rooms: 2 } });
    expect(bounds).toMatchObject({ clients: 4, members: 4, rooms: 2, sendersAtOnce: 4 });
    expect(bounds.missedMessages).toBeGreaterThanOrEqual(70);
  });

  it.each([
    ['topology.retention', { topology: { retention: 20 } }],
    ['workload.broadcasts', { workload: { broadcasts: 20 } }],
    ['topology.clients', { topology: { clients: 4 } }],
    ['limits.virtual', { limits: { virtual: '1s' } }],
    ['protocol', { settings: { maxClients: 50 } }],
  ] as const)('refuse a seed whose size %s does not allow', (key, keys) => {
    const run = () => simulate({ ...board, ...keys, seed: '1-members-70-missed-70' });
    expect(run).toThrow(`\`${key}\` does not allow 70 members and 70 messages in a row`);
  });

  it('let one client catch up before the servers restart, and one after it', () => {
    const prepared = prepareScenario({ ...board, chaos: ['disconnects', 'crashes'] }, {});
    const scripts = Array.from(
      { length: 20 },
      (_, nth) => caseOfSeed(prepared, `${nth + 1}-missed-70`).tests[0]!.phases,
    );
    const isRestart = ({ until, faults }: PhasePlan) => until === 'healed' && faults.length > 0;
    const withRestart = scripts.filter((phases) => phases.some(isRestart));
    expect(withRestart.length).toBeGreaterThan(5);
    for (const phases of withRestart) {
      const ends = phases.flatMap(({ faults }) => faults.flatMap(({ through }) => through ?? []));
      expect(ends.map((end) => end > phases.findIndex(isRestart))).toEqual([false, true]);
    }
  });

  it('keep the stated members of a room in a burst of many senders', () => {
    const run = simulate({ ...board, topology: { members: 2 }, seed: '100-senders-18' });
    expect(run.bounds).toMatchObject({ clients: 18, members: 2 });
  });

  it('keep each fault within the stated absence, as the small worlds do', async () => {
    expect((await boundsOf({ limits: { absence: '1s' } })).faultUs).toBe(1_000_000);
  });

  it('run the next version', async () => {
    const upgrade = './test/support/fixtures/protocols/limited-board-next.ts';
    const { scenarios } = await searchOf({ ...board, upgrade }, { seeds: 300, stopOnFirst: true });
    expect(scenarios[0]?.entries[0]?.run.seed).toMatch(/-members-/);
  });

  it('begin no rollout that would wait for an absent replica', () => {
    const protocol = 'viewstamped-replication';
    const run = (seed: number) =>
      simulate({ protocol, upgrade: protocol, chaos: 'everything', seed: `${seed}-members-5` });
    const questions = Array.from({ length: 70 }, (_, nth) => run(nth + 1).questions).flat();
    expect(questions.map(({ kind }) => kind)).not.toContain('no-effect');
  });

  it('end at a topology that the protocol refuses', async () => {
    expect(await boundsOf({ settings: { maxClients: 50 } })).toMatchObject({ clients: 39 });
  });

  it('have no capacity and no deadline, which hold for the stated load', () => {
    const limits = { topology: { capacity: { replica: 200 } }, deadlines: { delivery: '500ms' } } as const;
    const run = simulate({ ...board, ...limits, seed: '1-members-280' });
    expect(run).toMatchObject({ verdict: 'passed', busiestNode: null, deliveryDeadlineUs: null });
  });

  it('have only the faults of the scenario', () => {
    const faultsOf = (keys: object) =>
      new Set(
        [1, 2, 3, 4, 5, 6].flatMap((seed) => [
          ...simulate({ ...board, ...keys, seed: `${seed}-rooms-18` }).faults.keys(),
        ]),
      );
    expect(faultsOf({})).toContain('crash');
    expect([...faultsOf({ chaos: ['crashes'] })]).toEqual(['crash', 'restart']);
    expect([...faultsOf({ chaos: [] })]).toEqual([]);
  });

  it.each(['eager-reliable', 'chain-replication', 'zab'])('run among the peers of %s', (protocol) => {
    const run = (rung: string) => simulate({ protocol, chaos: 'everything', seed: `2-${rung}` });
    const runs = ['members-18', 'missed-70', 'rooms-18', 'senders-18', 'bytes-70000', 'seconds-70'].map(run);
    expect(runs.map(({ verdict }) => verdict)).toEqual(Array(6).fill('passed'));
    expect([runs[0]?.bounds.clients, runs[2]?.bounds.rooms]).toEqual([18, 18]);
    expect(runs[4]?.bounds.messageBytes).toBeGreaterThan(70_000);
  });

  it.each(largeSizes.flatMap((one, nth) => largeSizes.slice(nth + 1).map((other) => [one, other])))(
    'reach both %s and %s',
    (...sizes) => {
      const countOf = (size: string) => (size === 'bytes' ? 9_000 : 18);
      const rung = sizes.map((size) => `${size}-${countOf(size)}`).join('-');
      const runs = [1, 2, 3, 4].map((seed) => simulate({ ...board, seed: `${seed}-${rung}` }));
      expect(runs.map(({ verdict }) => verdict)).toEqual(Array(4).fill('passed'));
      expect(runs.some(({ bounds }) => sizes.every((size) => reachedCountOf(size, bounds) >= countOf(size)))).toBe(
        true,
      );
    },
  );

  it('count as missed only what a client did not get while it was away', () => {
    const missedBy = (keys: object) =>
      simulate({ protocol: board.protocol, topology: { clients: 3, rooms: 1 }, ...keys }).bounds.missedMessages;
    const workload = { broadcasts: 50, every: '10ms', senders: ['c1'] };
    expect(missedBy({ workload, faults: [{ at: '1ms', disconnect: 'c3', for: '205ms' }] })).toBe(20);
    expect(missedBy({ workload, faults: [{ at: '1ms', partition: { between: ['c2', 'c3'] }, for: '205ms' }] })).toBe(0);
  });
});

describe('the failure of a large world', () => {
  it.each([
    ['members', 'members-70', 'a run with 50 members passed, and one with 51 failed'],
    ['seconds', 'seconds-70', 'a run with 59 seconds of silence passed, and one with 60 failed'],
  ])('shrinks to the limit of %s, and replays from its file', (mutant, rung, sentence) => {
    const shrunk = shrink(failingRun(mutant, rung), { runs: 40 });
    expect(sizeFacts(shrunk)[0]?.lines).toEqual([sentence]);
    const read = readFailure(failureText(shrunk, 'failure.json'), 'failure.json');
    expect(read).toMatchObject({ bisection: shrunk.bisection });
    expect(replay(shrunk, { scenario: board }).answer).toBe('occurs');
  });

  it('shrinks in both sizes of a pair, and is varied in both', () => {
    const shrunk = shrink(failingRun('missed-in-a-room-of-ten', 'members-18-missed-18'), { runs: 80 });
    expect(sizeFacts(shrunk)[0]?.lines).toEqual([
      expect.stringMatching(/^a run with 9 members passed, and one with 10 failed, both with 1\d messages in a row$/),
      expect.stringMatching(/^a run with 1\d messages in a row passed, and one with 1\d failed, both with 10 members$/),
    ]);
    expect(readFailure(failureText(shrunk, 'failure.json'), 'failure.json')).toMatchObject({
      bisection: shrunk.bisection,
    });
    expect(replay(shrunk, { scenario: board }).answer).toBe('occurs');
    const changes = Array.from(tryVariations(shrunk, prepareScenario(board, {})), ({ change }) => change);
    expect(changes).toContain('72 members and 18 messages in a row');
    expect(changes).toContain('18 members and 72 messages in a row');
  });

  it('passes at each higher count after a fix, although another client is away there', () => {
    const shrunk = shrink(failingRun('missed-in-a-room-of-ten', 'members-18-missed-18'), { runs: 1 });
    const tried = Array.from(tryVariations(shrunk, prepareScenario(board, {}))).filter(({ rung }) => rung);
    expect(tried.map(({ verdict }) => verdict)).toEqual(['passed', 'passed', 'passed']);
  });

  it('names no limit if it needs none', () => {
    const run = simulate({ protocol: 'newsfeed', chaos: 'everything', seed: '21-missed-70' });
    expect(run.verdict).toBe('failed');
    expect(sizeFacts(shrink(run, { runs: 60 }))).toEqual([]);
  });

  it('still fails a fix that only raises the limit', () => {
    const shrunk = shrink(failingRun('members', 'members-70'), { runs: 40 });
    const tried = [...tryVariations(shrunk, prepareScenario(board, { mutant: 'more-members' }))];
    expect(tried.filter(({ verdict }) => verdict === 'failed').map(({ change }) => change)).toEqual(['280 members']);
  });
});
