/**
 * Explorations by the build, with threads: what is found is the same whatever their number, what one
 * thread dies of costs one seed, and an interrupt leaves whole files.
 */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { describe, expect, it } from 'vitest';
import { planScenarios } from '../../../src/cli/inputs.ts';
import type { ReportJson } from '../../../src/report/json-schema.ts';
import { defaultOptions, explore as explorePlan } from '../../../src/search/explore.ts';
import { readFailure } from '../../../src/search/failures/file-text.ts';
import { Deadline } from '../../../src/search/load/deadline.ts';
import { tutti } from '../../support/command.ts';
import { smallChaosChat } from '../../support/fixture-chat.ts';
import { parseReport, reportOf, scenarioOf } from '../../support/json-report.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

const relay = resolve('test/support/fixtures/protocols/relay.ts');

const small = `
summary: A few words.
protocol: newsfeed
topology: { clients: 2, rooms: 1 }
workload: { broadcasts: 4, every: 5ms }
`;

/** Leaves out all that depends on the machine. */
function withoutMeasurements(report: ReportJson): unknown {
  return JSON.parse(
    JSON.stringify(report, (key, value) => (key === 'measured' || key === 'wallMs' ? undefined : value)),
  );
}

describe('an exploration with worker threads', () => {
  it.each([
    { kind: 'seeds', text: `${small.replace('broadcasts: 4', 'broadcasts: 2')}network: { loss: 40% }`, options: [] },
    { kind: 'random runs', text: 'protocol: newsfeed\nchaos: [disconnects]', options: ['--no-shrink'] },
    {
      kind: 'a test plan',
      text: JSON.stringify(smallChaosChat('no-dedupe', ['disconnects'])),
      options: ['--no-shrink', '--seeds', '2'],
    },
  ])('has the same report of $kind without threads, and in merged shards', async ({ text, options }) => {
    const folder = temporaryFolder({ 's/lossy.yaml': text, 's/calm.yaml': small });
    const explore = (...words: readonly string[]) =>
      reportOf(folder, 'explore', 's', '--seeds', '4', ...options, ...words);
    const whole = await explore('--workers', '2');
    expect(whole.exitCode).toBe(1);
    expect(scenarioOf(whole).entries[0]?.counterexample === null).toBe(options.length > 0);
    expect(withoutMeasurements(await explore('--workers', '0'))).toEqual(withoutMeasurements(whole));
    for (const shard of ['2/2', '1/2']) await explore('--workers', '0', '--shard', shard, '--out', 'parts');
    expect(withoutMeasurements(await reportOf(folder, 'merge', 'parts'))).toEqual(withoutMeasurements(whole));
  });

  it('ends with the same first failure for any number of threads', async () => {
    const folder = temporaryFolder({ 'a.yaml': `${small}network: { loss: 10% }` });
    const words = ['explore', 'a.yaml', '--stop-on-first', '--no-shrink'];
    const report = await reportOf(folder, ...words, '-w', '0');
    expect(withoutMeasurements(await reportOf(folder, ...words, '-w', '2'))).toEqual(withoutMeasurements(report));
    const { entries } = scenarioOf(report);
    expect(new Set(entries.flatMap(({ seeds }) => seeds)).size).toBe(1);
    expect(readdirSync(join(folder, 'failures'))).toHaveLength(entries.length);
  });

  it('loses only one seed if a thread runs out of memory or does not answer', async () => {
    const odd = (name: string, deed: string) =>
      `import { relay } from '${relay}';
      export default relay('${name}', (host) => { if (host.random('x') < 0.05) { ${deed} } });`;
    const folder = temporaryFolder({
      'a.yaml': small,
      'hoards.ts': odd('hoards', 'const kept: unknown[] = []; for (;;) kept.push(new Array(100_000).fill({}));'),
      'hangs.ts': odd('hangs', 'for (;;) Math.imul(3, 3);'),
    });
    const plan = planScenarios([join(folder, 'a.yaml')], { protocol: join(folder, 'hangs.ts') });
    const options = { ...defaultOptions, seeds: 3, workers: 1, heartbeatTimeoutMs: 1_000, deadline: new Deadline() };
    const hanging = await explorePlan(plan, options);
    expect(hanging.scenarios).toMatchObject([
      { counters: { runs: 2 }, unfinished: [{ seed: '2', why: 'its worker did not respond for 1s' }] },
    ]);
    // Slow, because a thread collects garbage for long before it gives up.
    const words = ['explore', 'a.yaml', '-n', '3', '-w', '1', '--json', '-p', './hoards.ts'];
    const environment = { NODE_OPTIONS: '--max-old-space-size=64' };
    expect(parseReport((await tutti(folder, words, { environment })).out)).toMatchObject({
      exitCode: 3,
      scenarios: [
        { counters: { runs: 2 }, unfinished: [{ seed: '2', why: expect.stringContaining('out of memory') }] },
      ],
    });
  });

  it.each(['SIGINT', 'SIGTERM'] as const)('leaves complete reports and failure files at %s', async (signal) => {
    const folder = temporaryFolder({ 'a.yaml': `${small}network: { loss: 40% }` });
    const words = [
      'explore',
      'a.yaml',
      '-n',
      '100000',
      '-w',
      '2',
      '--json',

      '--reporter',
      'junit,json',
    ];
    const found = () => existsSync(join(folder, 'failures')) && names().some((name) => name.startsWith('a-'));
    const names = () => readdirSync(join(folder, 'failures'));
    const ended = await tutti(folder, words, { interruptAt: found, signal });
    expect(ended.code).toBe(130);
    const report = parseReport(ended.out);
    const { entries, counters } = scenarioOf(report);
    expect(report).toMatchObject({ ended: 'interrupted', exitCode: 130 });
    expect(names()).toEqual(expect.arrayContaining(['junit.xml', 'report.json']));
    for (const { file } of entries) {
      expect(readFailure(readFileSync(join(folder, file ?? ''), 'utf8'), 'f')).toHaveProperty('case');
    }
    expect(entries.length).toBeGreaterThan(0);
    const saved = parseReport(readFileSync(join(folder, 'failures/report.json'), 'utf8'));
    expect(scenarioOf(saved).counters).toEqual(counters);
    expect(names().filter((name) => name.endsWith('.part'))).toEqual([]);
  });
});
