/**
 * Explorations by the build, with threads: what is found is the same whatever their number, what one
 * thread dies of costs one seed, and an interrupt leaves whole files.
 */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { describe, expect, it } from 'vitest';
import { planScenarios } from '../../src/cli/inputs.ts';
import { defaultOptions, explore as explorePlan } from '../../src/search/explore.ts';
import { readFailure } from '../../src/search/failures/file-text.ts';
import { Deadline } from '../../src/search/load/deadline.ts';
import { type CommandResult, tutti } from '../support/command.ts';
import { temporaryFolder } from '../support/temporary-folder.ts';
import { type VerboseReport, verboseReportSchema } from '../support/verbose-report.ts';

const relay = resolve('test/fixtures/protocols/relay.ts');

const small = `
summary: A few words.
protocol: newsfeed
topology: { clients: 2, rooms: 1 }
workload: { broadcasts: 4, every: 5ms }
`;

function reportOf({ out }: CommandResult): VerboseReport {
  return verboseReportSchema.parse(JSON.parse(out));
}

/** All but wall time. */
function lasting({ out }: CommandResult): unknown {
  const { measured: _, ...report } = JSON.parse(out, (key, value) => (key === 'wallMs' ? 0 : value)) as VerboseReport;
  return report;
}

describe('an exploration with worker threads', () => {
  it('finds the same with two threads, and in merged shards without threads', async () => {
    const lossy = small.replace('broadcasts: 4', 'broadcasts: 2');
    const folder = temporaryFolder({ 's/lossy.yaml': `${lossy}network: { loss: 40% }`, 's/calm.yaml': small });
    const explore = (...words: readonly string[]) =>
      tutti(folder, ['explore', 's', '--seeds', '4', '--self-check', '30%', '--json', '-v', ...words]);
    const whole = await explore('--workers', '2');
    expect(whole.code).toBe(1);
    expect(reportOf(whole).failures?.[0]?.counterexample?.elements.length).toBeGreaterThan(0);
    for (const part of ['1', '2']) {
      const { code } = await explore('--workers', '0', '--shard', `${part}/2`, '--reporter', 'blob', '--out', 'parts');
      expect([0, 1]).toContain(code);
    }
    const merged = await tutti(folder, ['merge', 'parts', '--json', '-v']);
    expect(merged.code).toBe(1);
    expect(lasting(merged)).toEqual(lasting(whole));
  });

  it('ends with the same first failure for any number of threads', async () => {
    const folder = temporaryFolder({ 'a.yaml': `${small}network: { loss: 10% }` });
    const words = ['explore', 'a.yaml', '--stop-on-first', '--no-shrink', '--json', '-v'];
    const [one, two] = [await tutti(folder, [...words, '-w', '0']), await tutti(folder, [...words, '-w', '2'])];
    expect(lasting(one)).toEqual(lasting(two));
    const { failures = [] } = reportOf(one);
    expect(new Set(failures.map(({ seed }) => seed)).size).toBe(1);
    expect(readdirSync(join(folder, 'failures'))).toHaveLength(
      failures.flatMap(({ file, furtherFiles }) => [file, ...furtherFiles]).length,
    );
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
    expect(hanging.runsWithoutResult).toMatchObject([{ seed: '2', why: 'its worker did not respond for 1s' }]);
    expect(hanging.runs.map(({ result }) => result.seed)).toEqual(['1', '3']);
    // Slow, because a thread collects garbage for long before it gives up.
    const words = ['explore', 'a.yaml', '-n', '3', '-w', '1', '--json', '-v', '-p', './hoards.ts'];
    const environment = { NODE_OPTIONS: '--max-old-space-size=64' };
    expect(reportOf(await tutti(folder, words, { environment }))).toMatchObject({
      exitCode: 3,
      runs: [{ seed: '1' }, { seed: '3' }],
      runsWithoutResult: [{ seed: '2', why: 'out of memory' }],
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
      '-v',
      '--reporter',
      'junit,json,ndjson,blob',
    ];
    const found = () => existsSync(join(folder, 'failures')) && names().some((name) => name.startsWith('a-'));
    const names = () => readdirSync(join(folder, 'failures'));
    const ended = await tutti(folder, words, { interruptAt: found, signal });
    expect(ended.code).toBe(130);
    const report = reportOf(ended);
    expect(report).toMatchObject({ interrupted: true, exitCode: 130 });
    expect(names()).toEqual(expect.arrayContaining(['junit.xml', 'report.json', 'runs.ndjson', 'shard-1-of-1.json']));
    for (const { file } of report.failures ?? []) {
      expect(readFailure(readFileSync(join(folder, file ?? ''), 'utf8'), 'f')).toHaveProperty('schedule');
    }
    expect(report.failures?.length).toBeGreaterThan(0);
    const lines = readFileSync(join(folder, 'failures/runs.ndjson'), 'utf8').trimEnd().split('\n');
    expect(lines).toHaveLength(report.runs.length);
    expect(names().filter((name) => name.endsWith('.part'))).toEqual([]);
  });
});
