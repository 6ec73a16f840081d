import { describe, expect, it } from 'vitest';
import type { RunResult } from '../../../src/api/index.ts';
import type { FindingKind } from '../../../src/contract/index.ts';
import { colorsAt, survivalText } from '../../../src/report/index.ts';
import { type FaultClass, faultClasses } from '../../../src/scenario/index.ts';
import { classesOfSeed } from '../../../src/search/chaos/index.ts';
import { type Shard, unsharded } from '../../../src/search/results.ts';
import { SeedOrder } from '../../../src/search/seed-order.ts';
import { summarize } from '../../../src/search/summary.ts';
import { survivalOf } from '../../../src/search/survival.ts';
import { explorationWith, recordedAt, testCaseWith } from '../../support/exploration-results.ts';
import { resultWith, violationOf } from '../../support/results.ts';

const testCase = testCaseWith({ name: 'chat', file: 'chat.yaml', faultClasses });

const faultOf: Record<FaultClass, string> = {
  network: 'partition',
  disconnects: 'disconnect',
  deploys: 'deploy',
  crashes: 'crash',
  'power-loss': 'power-loss',
  'disk-errors': 'failed-sync',
  clocks: 'pause',
};

type System = (classes: readonly FaultClass[]) => FindingKind | undefined;

function runOf(seed: string, system: System, idle?: FaultClass): RunResult {
  const classes = classesOfSeed(seed).classes.filter((name) => name !== idle);
  const kind = system(classes);
  const violations = kind === undefined ? [] : [{ ...violationOf('persisted/accepted-lost'), kind }];
  return resultWith({ seed, violations, faults: new Map(classes.map((name) => [faultOf[name], 1])) });
}

function explore(count: number, system: System, given = testCase, shard: Shard = unsharded): RunResult[] {
  const order = new SeedOrder(given, 1, shard);
  const results: RunResult[] = [];
  while (results.length < count) {
    results.push(runOf(order.next(), system));
    order.learn(results.at(-1)!);
  }
  return results;
}

const sound: System = () => undefined;
const unsynced: System = (classes) => (classes.includes('power-loss') ? 'lost' : undefined);
const classesIn = (results: readonly RunResult[]) => results.map(({ seed }) => classesOfSeed(seed).classes.join('+'));

describe('the order of seeds', () => {
  it('begins without faults, and then tries each class alone from mild to harsh', () => {
    expect(classesIn(explore(8, sound))).toEqual(['', ...faultClasses]);
  });

  it('gives a red class a smaller share, and mixes only the classes that held', () => {
    const countIn = (system: System) => classesIn(explore(120, system)).filter((name) => name === 'power-loss').length;
    expect(countIn(unsynced)).toBeGreaterThan(countIn(sound) / 4);
    expect(countIn(unsynced)).toBeLessThan(countIn(sound) / 2);
    const mixes = classesIn(explore(120, unsynced)).filter((name) => name.includes('+'));
    expect(mixes.length).toBeGreaterThan(10);
    expect(mixes.join()).not.toContain('power-loss');
  });

  it('spends little on runs without faults if there is only one class', () => {
    const results = explore(10, sound, testCaseWith({ faultClasses: ['disk-errors'] }));
    expect(classesIn(results).filter((name) => name === '')).toHaveLength(2);
  });

  it('gives each shard all classes, and seeds of its own', () => {
    const shards = [1, 2, 3].map((index) => explore(30, sound, testCase, { index, of: 3 }));
    for (const results of shards) expect(classesIn(results)).toEqual(expect.arrayContaining([...faultClasses]));
    expect(new Set(shards.flat().map(({ seed }) => seed)).size).toBe(90);
  });
});

describe('the table', () => {
  const tableOf = (results: readonly RunResult[]) =>
    survivalOf(testCase, results, ({ row, column }) => `${column}-${row}.json`);

  it('advises nothing for CI if only the runs without faults hold', () => {
    expect(tableOf(explore(8, (classes) => (classes.length > 0 ? 'lost' : undefined))).passingSettings).toBeUndefined();
  });

  it('advises a weaker order only if no client got a message twice or missed one, as a cursor would cause', () => {
    const claimsOf = (kind: FindingKind | undefined) =>
      tableOf(explore(8, (classes) => (classes.includes('crashes') ? kind : 'out-of-order'))).weaker?.claims;
    expect(claimsOf(undefined)).toEqual({ order: 'per-sender' });
    expect(claimsOf('duplicated')).toBeUndefined();
    expect(claimsOf('not-delivered')).toBeUndefined();
  });

  it('reads as the answer to "what does my system survive?"', () => {
    const system: System = (classes) => (classes.includes('disconnects') ? 'duplicated' : unsynced(classes));
    const results = [...'1234567'].map((seed) => runOf(seed, system, 'disk-errors'));
    expect(survivalText(tableOf(results), 'failures', colorsAt(0))).toBe(`What the programs of chat.yaml survive

                runs   lost   duplicated   out of order   stuck
  no faults        2      ·            ·              ·       ·
  network          1      ·            ·              ·       ·
  disconnects      1      ·            1              ·       ·   failures/duplicated-disconnects.json
  deploys          1      ·            ·              ·       ·
  crashes          1      ·            ·              ·       ·
  power-loss       1      1            ·              ·       ·   failures/lost-power-loss.json
  clocks: not tried yet
  disk-errors: drawn, but no such fault happened
  power-loss: no unsynced data was lost or torn in 1 power loss, so recovery from that is untested
  a green row with fewer than 20 runs proves little: explore for longer
  disconnects: if this is by design, claim \`delivery: at-least-once\`, and explore again

Fix the failures first. Unless shrinking has shown that a failure needs its faults, the bug may also happen
without them, and a shorter \`chaos:\` list only hides it.
Only if the red rows are by design, run \`npx tutti explore chat.yaml --seeds 4\` in CI, with these lines in the scenario:

chaos: [network, deploys, crashes]
guarantees: { delivery: exactly-once, order: total, to: members, persisted: true }`);
  });

  it.each<[string, System, number]>([
    ['a class', unsynced, 1],
    ['a mix', (classes) => (classes.includes('network') && classes.includes('disconnects') ? 'lost' : undefined), 2],
  ])('names settings whose runs were all made and have held, if %s fails', (_, system, suspects) => {
    const results = explore(80, system);
    const { chaos, seeds } = tableOf(results).passingSettings!;
    const again = explore(seeds, system, { ...testCase, faultClasses: chaos });
    expect([chaos.length, seeds > 10]).toEqual([faultClasses.length - suspects, true]);
    expect(results.filter(({ verdict }) => verdict === 'held')).toEqual(expect.arrayContaining(again));
  });

  /** The first ten seeds, of which one fails. `left` are its faults after shrinking. */
  function summaryWith(seed: string, left?: readonly string[]) {
    const runs = explore(10, sound).map((held, seedIndex) => {
      const result = held.seed === seed ? runOf(seed, () => 'lost') : held;
      return { testCase: 0, seedIndex, result, selfCheck: undefined };
    });
    const ran = runs.find(({ result }) => result.seed === seed)!;
    const { failure, ...rest } = recordedAt(
      ran,
      left?.map((name) => `${name}-db #1`),
    );
    const recorded = {
      ...rest,
      failure: { ...failure, violation: { ...failure.violation, kind: 'lost' as const } },
      report: { ...ran.result, ...(left && { faults: new Map(left.map((name) => [name, 1])) }) },
    };
    const { survival, failures } = summarize(explorationWith({ testCases: [testCase], runs, recorded: [recorded] }));
    return { table: survival[0]!, failures, text: survivalText(survival[0]!, 'failures', colorsAt(0)) };
  }

  it('counts a failure that also happens without its faults under "no faults"', () => {
    const { table, failures, text } = summaryWith('7', []);
    expect(failures.map(({ cell }) => cell?.row)).toEqual(['no faults']);
    expect(text).toMatch(/no faults +2 +1 .* failures\/\S+-7-/);
    expect(text).not.toMatch(/disk-errors +\d/);
    expect(text).toContain('disk-errors: the `lost` failure of seed 7 also happens without faults');
    expect(table.passingSettings).toBeUndefined();
  });

  it('suspects every class of a failed mix, unless shrinking has removed it', () => {
    const leftOut = (left?: readonly string[]) =>
      faultClasses.filter((name) => !summaryWith('10', left).table.passingSettings?.chaos.includes(name));
    expect(leftOut()).toEqual(['power-loss', 'disk-errors']);
    expect(leftOut(['power-loss'])).toEqual(['power-loss']);
    expect(summaryWith('10', ['power-loss']).text).toMatch(/power-loss +2 +1 .* failures/);
  });

  it('advises to shrink a failed mix, unless each of its faults is known to be needed', () => {
    expect(summaryWith('10').text).toMatch(/shrinking may win some back: npx tutti shrink failures\/\S+-10-/);
    expect(summaryWith('10', ['power-loss', 'failed-sync']).text).not.toContain('tutti shrink');
  });

  describe('with several findings in one run', () => {
    const ranWith = (seed: string, kinds: readonly FindingKind[]) => {
      const violations = kinds.map((kind) => ({ ...violationOf(`persisted/${kind}`), kind }));
      const result = { ...runOf(seed, () => 'lost'), violations };
      return { testCase: 0, seedIndex: Number(seed), result, selfCheck: undefined };
    };
    const runs = [ranWith('1', ['altered']), ranWith('10', ['lost', 'altered'])];
    const recorded = [runs[0]!, runs[1]!, ranWith('10', ['altered'])].map((ran) => recordedAt(ran));
    const { batches, survival } = summarize(explorationWith({ testCases: [testCase], runs, recorded }));

    it('counts the same seeds as the lines above the table', () => {
      expect(batches[0]?.batch.problems.map(({ description }) => description)).toEqual([
        'expected held, but violated (altered) with 2 of 2 seeds (1, 10)',
        'expected held, but violated (lost) with 1 of 2 seeds (10)',
      ]);
    });

    it('explains a file whose failure is not printed', () => {
      expect(survivalText(survival[0]!, 'failures', colorsAt(0)).match(/.*probably.*/g)).toEqual([
        '  mixed: the `altered` failure of seed 10 probably repeats that of seed 1; replay its file for a timeline',
      ]);
    });

    it.each([
      [false, '1'],
      [true, undefined],
    ])('blames the faults that shrinking left only if each is needed: %s', (isMinimal, earlierSeed) => {
      const one = recorded[2]!;
      const counterexample = { elements: [], sizeBeforeShrinking: 9, runs: 5, isMinimal };
      const shrunk = recorded.with(2, { ...one, failure: { ...one.failure, counterexample } });
      const { failures } = summarize(explorationWith({ testCases: [testCase], runs, recorded: shrunk }));
      expect(failures.find(({ file }) => file?.recorded === shrunk[2])?.earlierSeed).toBe(earlierSeed);
    });
  });

  it('says so if no power loss has lost unsynced data', () => {
    const withFaults = (name: string) =>
      tableOf([
        resultWith({
          seed: '6',
          faults: new Map([
            ['power-loss', 40],
            [name, 2],
          ]),
        }),
      ]);
    expect(survivalText(withFaults('kept-sector'), 'failures', colorsAt(0))).toMatch(
      /lost or torn in 40 power losses.*too few runs to trust. Search further: npx tutti explore chat.yaml --for 5m$/s,
    );
    expect(withFaults('lost-sector').harmlessPowerLosses).toBe(0);
  });

  it('names the first seed if the exploration began later', () => {
    expect(tableOf(['18', '19', '23'].map((seed) => runOf(seed, unsynced))).passingSettings).toMatchObject({
      firstSeed: 18,
      seeds: 1,
    });
    expect(tableOf([runOf('6', unsynced)]).passingSettings).toBeUndefined();
  });

  it('does not pass vacuous runs off as proof', () => {
    const table = tableOf(explore(3, sound).map((result) => ({ ...result, verdict: 'vacuous' })));
    expect(survivalText(table, 'failures', colorsAt(0))).toMatch(
      /not counted: no faults \(1 run\).*no settings for CI/s,
    );
  });

  it('counts no vacuous run, and recommends no class that has only such runs', () => {
    const isVacuous = (seed: string) => seed === '5' || classesOfSeed(seed).classes.join() === 'deploys';
    const withVacuous = (results: readonly RunResult[]) =>
      results.map((result): RunResult => (isVacuous(result.seed) ? { ...result, verdict: 'vacuous' } : result));
    const results = withVacuous(explore(34, sound));
    const table = tableOf(results);
    const text = survivalText(table, 'failures', colorsAt(0));
    expect(text).not.toMatch(/deploys +\d/);
    expect(text).toMatch(/crashes +3 /);
    expect(text).toContain('deploys: not tested, because every run was vacuous');
    expect(text).toContain('not counted: deploys (2 runs), crashes (1 run); `tutti run --seed 4` says why');
    const { chaos, seeds } = table.passingSettings!;
    expect(chaos).toEqual(faultClasses.filter((name) => name !== 'deploys'));
    const again = withVacuous(explore(seeds, sound, { ...testCase, faultClasses: chaos }));
    expect(results).toEqual(expect.arrayContaining(again));
  });

  it('names no settings if the system fails without faults', () => {
    expect(tableOf(explore(10, () => 'altered'))).toMatchObject({ passingSettings: undefined });
  });
});
