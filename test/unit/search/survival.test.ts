import { describe, expect, it } from 'vitest';
import type { RunResult } from '../../../src/api/index.ts';
import { classesOfSeed } from '../../../src/chaos/index.ts';
import type { FindingKind } from '../../../src/contract/index.ts';
import { colorsAt } from '../../../src/report/index.ts';
import { resultTable, tableText } from '../../../src/report/table.ts';
import { type FaultClass, faultClasses } from '../../../src/scenario/index.ts';
import { type Shard, unsharded } from '../../../src/search/results.ts';
import { SeedOrder } from '../../../src/search/seed-order.ts';
import { survivalOf } from '../../../src/search/survival.ts';
import { testCaseWith } from '../../support/exploration-results.ts';
import { resultWith, violationOf } from '../../support/results.ts';

const testCase = testCaseWith({ name: 'chat', file: 'chat.yaml', faultClasses });

const firstClasses = faultClasses.filter((name) => name !== 'posix-power-loss');

const faultOf: Record<FaultClass, string> = {
  network: 'partition',
  disconnects: 'disconnect',
  deploys: 'deploy',
  crashes: 'crash',
  'power-loss': 'power-loss',
  'posix-power-loss': 'posix-power-loss',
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
    expect(classesIn(explore(8, sound))).toEqual(['', ...firstClasses]);
    expect(classesIn(explore(11, sound))).toContain('posix-power-loss');
  });

  it('gives a red class a smaller share, and mixes only the classes that held', () => {
    const countIn = (system: System) => classesIn(explore(120, system)).filter((name) => name === 'power-loss').length;
    expect(countIn(unsynced)).toBeGreaterThan(countIn(sound) / 4);
    expect(countIn(unsynced)).toBeLessThan(countIn(sound) / 2);
    const mixes = classesIn(explore(120, unsynced)).filter((name) => name.includes('+'));
    expect(mixes.length).toBeGreaterThan(10);
    expect(mixes.flatMap((mix) => mix.split('+'))).not.toContain('power-loss');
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
  const survivalIn = (results: readonly RunResult[], seedsWithoutResult: readonly string[] = []) =>
    survivalOf(testCase, results, ({ row, column }) => `${column}-${row}.json`, seedsWithoutResult);
  const tableOf = (results: readonly RunResult[]) => resultTable(survivalIn(results), 'failures');
  const textOf = (results: readonly RunResult[]) => tableText(tableOf(results), colorsAt(0));
  const withChecks = (seed: string, kind: FindingKind, ...failedChecks: string[]): RunResult => {
    return { ...runOf(seed, () => kind), violations: [{ ...violationOf(`x/${failedChecks[0]}`), kind }], failedChecks };
  };

  it('has runs, faults and findings for each class, and the file of a failing cell', () => {
    const system: System = (classes) => (classes.includes('disconnects') ? 'duplicated' : unsynced(classes));
    const text = textOf([...'1234567'].map((seed) => runOf(seed, system, 'disk-errors')));
    expect(text.split('\n').slice(0, 7)).toEqual([
      '                runs   faults   lost   duplicated   out of order   stuck   crashed',
      '  no faults        2        0      ·            ·              ·       ·         ·',
      '  network          1        1      ·            ·              ·       ·         ·',
      '  disconnects      1        1      ·            1              ·       ·         ·   failures/duplicated-disconnects.json',
      '  deploys          1        1      ·            ·              ·       ·         ·',
      '  crashes          1        1      ·            ·              ·       ·         ·',
      '  power-loss       1        1      1            ·              ·       ·         ·   failures/lost-power-loss.json',
    ]);
    expect(text).toMatch(/Not tested: .*clocks .* disk-errors/);
  });

  it('counts every finding of a run, also after the crash of a program', () => {
    const [lost, altered] = (['lost', 'altered'] as const).map((kind) => ({ ...violationOf('a/b'), kind }));
    const run = resultWith({ violations: [violationOf('contract/threw'), lost!, altered!] });
    expect(survivalIn([run]).rows[0]?.findings.map(({ kind }) => kind)).toEqual(['lost', 'altered', 'crashed']);
  });

  it('counts a program that exits by itself in a run that holds, and shows its error', () => {
    const crashes = [{ program: 'client', reason: 'TypeError: no list' }];
    const runs = explore(8, sound).map((run) => (run.seed === '8' ? { ...run, crashes } : run));
    const crashed = tableOf(runs).rows.filter(({ cells }) => cells.at(-1)?.mark === 'warn');
    expect(crashed.map(({ name }) => name)).toEqual(['clocks']);
    expect(textOf(runs)).toMatch(/crashed +client.*TypeError: no list \(seed 8\)/);
    expect(survivalIn(runs).passingSettings?.chaos).toEqual(firstClasses);
  });

  it('states the largest of each bound, and never more than has held', () => {
    const { bounds } = resultWith();
    const runs = [
      resultWith({ broadcasts: 2_400, bounds: { ...bounds, messageBytes: 1_599_999, offlineUs: 5, hasQuotes: true } }),
      resultWith({ broadcasts: 3, bounds: { ...bounds, offlineUs: 7_200e6, clockStepUs: 3 * 86_400e6 } }),
      {
        ...runOf('3', sound),
        verdict: 'violated' as const,
        violations: [violationOf('contract/threw')],
        broadcasts: 9_000,
      },
    ];
    expect(textOf(runs)).toMatch(
      /tried +up to 2,400 messages, the largest 1.5 MB, with quotes and no line breaks\s+clients away for 2 h, clock steps of 3 d\n/,
    );
  });

  it('ends with at most five lines of advice, the most urgent first', () => {
    const runs = [
      withChecks('1', 'duplicated', 'delivered-twice'),
      runOf('2', sound),
      { ...runOf('3', sound), verdict: 'vacuous' as const },
    ];
    const advice = tableText(resultTable(survivalIn(runs, ['9']), '.'), colorsAt(0)).split('\n\n');
    expect(advice.at(-1)?.split('\n')).toHaveLength(5);
    expect(advice.at(-1)).toMatch(/^.*tutti run chat.yaml --seed 9\n/);
  });

  const unfinished = { ...resultWith().counts, excused: [{ kind: 'lost', reason: 'unfinished', count: 1 }] } as const;

  it.each<[string, RunResult[], string | undefined]>([
    ['two senders', [withChecks('2', 'out-of-order', 'total-order')], 'order: per-sender'],
    ['one sender', [withChecks('2', 'out-of-order', 'sender-order')], 'order: none'],
    ['a hidden check', [withChecks('2', 'out-of-order', 'real-time', 'sender-order')], 'order: none'],
    ['duplicates', [withChecks('2', 'duplicated', 'delivered-twice')], 'delivery: at-least-once'],
    ['a loss in another run', [withChecks('2', 'duplicated', 'delivered-twice'), runOf('6', unsynced)], undefined],
    ['an undecided loss', [{ ...withChecks('2', 'duplicated', 'delivered-twice'), counts: unfinished }], undefined],
    ['a stuck run', [withChecks('2', 'duplicated', 'delivered-twice'), resultWith({ verdict: 'stuck' })], undefined],
  ])('advises only a guarantee that no run breaks: %s', (_, runs, claim) => {
    expect(/claim `(.*?)`/.exec(textOf(runs))?.[1]).toBe(claim);
  });

  it.each<[string, System, number]>([
    ['a class', unsynced, 1],
    ['a mix', (classes) => (classes.join() === 'network,disconnects' ? 'lost' : undefined), 2],
  ])('names settings whose runs were all made and have held, if %s fails', (_, system, suspects) => {
    const results = explore(80, system);
    const { chaos, seeds } = survivalIn(results).passingSettings!;
    const again = explore(seeds, system, { ...testCase, faultClasses: chaos });
    expect([chaos.length, seeds > 10]).toEqual([faultClasses.length - suspects, true]);
    expect(results.filter(({ verdict }) => verdict === 'held')).toEqual(expect.arrayContaining(again));
  });

  it.each<[string, RunResult[]]>([
    ['only the runs without faults hold', explore(8, (classes) => (classes.length > 0 ? 'lost' : undefined))],
    ['the system fails without faults', explore(10, () => 'altered')],
    ['every run is vacuous', explore(30, sound).map((result) => ({ ...result, verdict: 'vacuous' }))],
    ['a few runs of each class hold', explore(34, sound)],
    ['a few runs hold beside a red row', explore(34, unsynced)],
  ])('advises nothing for CI if %s', (_, runs) => {
    expect(textOf(runs)).not.toContain('in CI');
  });

  it('advises a command for CI once each green row has enough runs', () => {
    expect(textOf(explore(600, sound))).toMatch(/in CI: .* --seeds \d{3}$/);
    expect(textOf(explore(600, unsynced))).toMatch(/in CI: .* --seeds \d{3} --set 'chaos=\[network,/);
  });

  it('says so if no power loss hit unsynced data, unless the row is red', () => {
    const held = runOf('6', sound);
    expect(textOf([held])).toContain('unsynced');
    expect(textOf([{ ...held, faults: new Map([...held.faults, ['lost-sector', 2]]) }])).not.toContain('unsynced');
    expect(textOf([held, runOf('23', unsynced)])).not.toContain('unsynced');
  });

  it('names the first seed if the exploration began later', () => {
    const { passingSettings } = survivalIn(['18', '19', '23'].map((seed) => runOf(seed, unsynced)));
    expect(passingSettings).toMatchObject({ firstSeed: 18, seeds: 1 });
  });

  it('counts no vacuous run, and recommends no class that has only such runs', () => {
    const isVacuous = (seed: string) => seed === '5' || classesOfSeed(seed).classes.join() === 'deploys';
    const withVacuous = (results: readonly RunResult[]) =>
      results.map((result): RunResult => (isVacuous(result.seed) ? { ...result, verdict: 'vacuous' } : result));
    const results = withVacuous(explore(34, sound));
    const text = textOf(results);
    expect(text).not.toMatch(/deploys +\d/);
    expect(text).toMatch(/crashes +3 /);
    expect(text).toMatch(/leaves out 3 runs .* --seed 4\n/);
    const { chaos, seeds } = survivalIn(results).passingSettings!;
    expect(chaos).toEqual(faultClasses.filter((name) => name !== 'deploys'));
    const again = withVacuous(explore(seeds, sound, { ...testCase, faultClasses: chaos }));
    expect(results).toEqual(expect.arrayContaining(again));
  });
});

describe('for a protocol', () => {
  const protocol = testCaseWith({ faultClasses: ['network', 'crashes'], hasPrograms: false });
  const faults = new Map([faultOf.network, faultOf.crashes].map((name) => [name, 1]));
  const held = ['1', '2', '3', '4', '5'].map((seed) => resultWith({ seed, faults }));

  it('no seed is skipped, and the seeds after the single classes count as mixed', () => {
    expect(explore(40, () => 'lost', protocol).at(-1)?.seed).toBe('40');
    const { rows, passingSettings } = survivalOf(protocol, held, () => undefined);
    expect(rows.map(({ faults, runs }) => `${faults} ${runs}`)).toEqual([
      'no faults 1',
      'network 1',
      'crashes 1',
      'mixed 2',
    ]);
    expect(passingSettings).toEqual({ chaos: ['network', 'crashes'], firstSeed: 1, seeds: 5 });
  });

  it('no shorter list of classes is advised, because its seeds would make other runs', () => {
    const failed = resultWith({ seed: '3', faults, violations: [violationOf('persisted/accepted-lost')] });
    expect(survivalOf(protocol, held.with(2, failed), () => undefined).passingSettings).toBeUndefined();
  });
});
