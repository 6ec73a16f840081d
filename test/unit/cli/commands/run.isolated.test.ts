import { readdirSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { isMainThread } from 'node:worker_threads';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { replay } from '../../../../src/api/index.ts';
import { InputError } from '../../../../src/api/inputs.ts';
import { type RunCommandOptions, runScenarios } from '../../../../src/cli/commands/run.ts';
import { type ReportJson, reportSchema } from '../../../../src/report/index.ts';
import type { RunOptions } from '../../../../src/run/index.ts';
import { checksum } from '../../../../src/search/totals/aggregates.ts';
import { failing, forgets, powerLoss } from '../../../support/failures.ts';
import { fakeTerminal } from '../../../support/fake-terminal.ts';
import { isWindows } from '../../../support/platform.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';

const small = `
summary: A few words.
protocol: chat-server
topology: { clients: 2, rooms: 1 }
workload: { broadcasts: 4, every: 5ms }
`;

const stuck = `${small}faults: [{ at: 10ms, crash: chat1, restart: never }]`;

function fileWith(text: string): string {
  return join(temporaryFolder({ 'small.yaml': text }), 'small.yaml');
}

/** From within a run, which it ends. */
function interruptNow(signal = 'SIGINT'): never {
  process.kill(process.pid, signal);
  for (;;);
}

/** The seed whose run meets a bug of ours. */
const broken = vi.hoisted(() => ({ seed: '' }));
const executions = vi.hoisted(() => ({ count: 0 }));

vi.mock('../../../../src/run/index.ts', async (original) => {
  const actual = await original<typeof import('../../../../src/run/index.ts')>();
  const runCase = (options: RunOptions, mode?: 'unjudged') => {
    if (mode !== undefined) return actual.runCase(options, mode);
    if (options.case.seed === broken.seed) throw new Error(`the invariant is broken: ${broken.seed}`);
    executions.count++;
    return actual.runCase(options);
  };
  return { ...actual, runCase };
});

afterEach(() => {
  broken.seed = '';
});

describe('tutti run', () => {
  it('skips the large scenarios of a folder, and says so', async () => {
    const folder = temporaryFolder({ 'small.yaml': small, 'huge.yaml': `large: true\n${small.trimStart()}` });
    const { terminal, printed, logged } = fakeTerminal();
    expect(await runScenarios([folder], {}, terminal)).toBe(0);
    expect(printed.join('\n')).not.toContain('huge');
    expect(logged).toEqual(['skipped large scenarios: huge; to run one, name its file']);
    expect(await runScenarios([join(folder, 'huge.yaml')], {}, terminal)).toBe(0);
    expect(printed.join('\n')).toContain('huge');
    const lonely = temporaryFolder({ 'huge.yaml': `large: true\n${small.trimStart()}` });
    await expect(runScenarios([lonely], {}, terminal)).rejects.toThrow(InputError);
  });

  it('exits with 0 if every scenario passes', async () => {
    const { terminal, printed, logged } = fakeTerminal();
    expect(await runScenarios([fileWith(small)], {}, terminal)).toBe(0);
    expect(printed.join('\n')).toMatch(/\n✓ small passed: .* seed 1 /);
    expect(logged).toEqual([]);
  });

  it('exits with 1 for a finding, and with 3 if too little happened', async () => {
    const { terminal } = fakeTerminal();
    expect(await runScenarios([fileWith(stuck)], { out: temporaryFolder() }, terminal)).toBe(1);
    expect(await runScenarios([fileWith(`${small}expect: stuck`)], {}, terminal)).toBe(3);
    expect(await runScenarios([fileWith(`${small}at-least: { drop: 1 }`)], {}, terminal)).toBe(3);
  });

  it('prints one object under --json that fits the schema', async () => {
    const { terminal, printed } = fakeTerminal();
    await runScenarios([fileWith(small)], { json: true, seeds: '2' }, terminal);
    expect(printed).toHaveLength(1);
    const report: ReportJson = reportSchema.parse(JSON.parse(printed[0] ?? ''));
    expect(report.scenarios[0]?.counters.runs).toBe(2);
  });

  it('writes the reports of explore, each with all scenarios', async () => {
    const folder = temporaryFolder({ 'a.yaml': small, 'b.yaml': stuck });
    const out = temporaryFolder();
    const read = (name: string) => readFileSync(join(out, name), 'utf8');
    const { terminal, printed } = fakeTerminal();
    const request = { out, seeds: '2', reporter: ['junit,json', 'github'] };
    expect(await runScenarios([folder], request, terminal, { GITHUB_STEP_SUMMARY: join(out, 'job.md') })).toBe(1);
    expect(read('junit.xml')).toContain('tests="2" failures="1" errors="0"');
    expect(read('job.md')).toContain('| b | ✗ failed');
    expect(printed.at(-2)).toMatch(/^::error file=.*b\.yaml/);
    const { scenarios } = reportSchema.parse(JSON.parse(read('report.json')));
    expect(scenarios).toMatchObject([{ verdict: 'passed' }, { verdict: 'failed' }]);
  });

  it('exits with 4 if the first of several seeds gives another result when repeated', async () => {
    const given: RunCommandOptions = { protocol: 'test/support/fixtures/protocols/counts-boots.ts', seeds: '3' };
    const { terminal, printed } = fakeTerminal();
    expect(await runScenarios([fileWith(small)], given, terminal)).toBe(4);
    expect(printed.join('\n')).toMatch(/seed 1 runs differently.*\n\? small is inconclusive/s);
    const json = fakeTerminal();
    expect(await runScenarios([fileWith(small)], { ...given, json: true }, json.terminal)).toBe(4);
    const report: ReportJson = reportSchema.parse(JSON.parse(json.printed.join('')));
    expect(report).toMatchObject({
      exitCode: 4,
      scenarios: [{ questions: [{ kind: 'diverged' }] }],
    });
  });

  it('says that the first of several seeds ran twice', async () => {
    const { terminal, printed } = fakeTerminal();
    const progress: string[] = [];
    const watching = { ...terminal, progress: (text: string) => progress.push(text) };
    expect(await runScenarios([fileWith(small)], { seeds: '2', verbose: true }, watching)).toBe(0);
    expect(printed.join('\n')).toMatch(/Repeated +1 run/);
    expect(progress).toContainEqual(
      expect.stringMatching(/^small {2}seed 1 again {2}\S+s {2}waiting for .* \d+ events/),
    );
    expect(await runScenarios([fileWith(small)], {}, fakeTerminal().terminal)).toBe(0);
  });

  it('gives the same result for a seed, alone or in a batch', async () => {
    const digestOf = async (given: RunCommandOptions) => {
      const { terminal, printed } = fakeTerminal();
      const protocol = 'test/support/fixtures/protocols/counts-boots.ts';
      await runScenarios([fileWith(small)], { ...given, protocol, json: true }, terminal);
      return reportSchema.parse(JSON.parse(printed.join(''))).scenarios[0]!.counters.digest;
    };
    const inParts = checksum.add(await digestOf({ seeds: '2' }), await digestOf({ seed: '3' }));
    expect(await digestOf({ seeds: '3' })).toBe(inParts);
  });

  it.skipIf(isWindows).each(['SIGINT', 'SIGTERM'] as const)(
    'stops at an interrupt, and reports the results so far (%s)',
    async (signal) => {
      const interrupt = (progress: string) => {
        if (progress.endsWith('3 of 9')) interruptNow(signal);
      };
      const { terminal, printed } = fakeTerminal(interrupt);
      expect(await runScenarios([fileWith(small)], { json: true, seeds: '9' }, terminal)).toBe(130);
      const report: ReportJson = JSON.parse(printed[0] ?? '');
      expect(report).toMatchObject({ ended: 'interrupted', verdict: 'inconclusive', exitCode: 130 });
      expect(report.scenarios[0]?.counters.runs).toBe(2);
      const text = fakeTerminal(interrupt);
      await runScenarios([fileWith(small)], { seeds: '9' }, text.terminal);
      expect(text.printed.at(-1)).toMatch(/inconclusive: interrupted, .* 2 seeds\b/);
    },
  );

  it.runIf(!isWindows && isMainThread)('ends the current run at an interrupt', async () => {
    const { terminal, printed } = fakeTerminal((progress) => {
      if (progress.includes('events')) interruptNow();
    });
    expect(await runScenarios([fileWith(small)], {}, terminal)).toBe(130);
    expect(printed).toHaveLength(1);
    expect(printed[0]).toMatch(/^\? small is inconclusive: interrupted, no run /);
  });

  it.runIf(!isWindows && isMainThread)(
    'saves and prints a violation after one execution, before the self-check',
    async () => {
      const { terminal, printed } = fakeTerminal((progress) => {
        if (progress.includes('seed 1 again')) interruptNow();
      });
      const out = temporaryFolder();
      executions.count = 0;
      expect(await runScenarios([powerLoss], { mutant: 'ack-before-sync', out }, terminal)).toBe(130);
      expect(executions.count).toBe(1);
      expect(printed[0]).toMatch(/✗ lost after power-loss/);
      expect(replay(join(out, readdirSync(out)[0]!)).answer).toBe('occurs');
      expect(printed.at(-1)).toMatch(/lost after a power loss.*failed: interrupted/s);
    },
  );

  it.skipIf(isWindows)('begins no other scenario after an interrupt', async () => {
    const folder = temporaryFolder({ 'a.yaml': small, 'b.yaml': small, 'c.yaml': small });
    const { terminal, printed } = fakeTerminal((progress) => {
      expect(progress).not.toMatch(/^c /);
      if (progress.startsWith('b ')) interruptNow();
    });
    expect(await runScenarios([folder], { json: true }, terminal)).toBe(130);
    expect((JSON.parse(printed[0] ?? '') as ReportJson).scenarios.map(({ counters }) => counters.runs)).toEqual([
      1, 0, 0,
    ]);
  });

  it('continues after an expected violation', async () => {
    const { terminal, printed } = fakeTerminal();
    expect(await runScenarios([forgets], { json: true }, terminal)).toBe(0);
    const [scenario] = (JSON.parse(printed[0] ?? '') as ReportJson).scenarios;
    expect(scenario?.counters.events).toBeGreaterThan(failing(forgets, '1').failure.finding.event);
  });

  it('reports a bug in tutti, and the results before it', async () => {
    broken.seed = '3';
    const file = fileWith(small);
    const { terminal, printed, logged } = fakeTerminal();
    expect(await runScenarios([file], { seeds: '5' }, terminal)).toBe(70);
    expect(printed[0]).toContain('2 seeds');
    expect(logged.join('\n')).toMatch(/^the invariant is broken: 3\nThis is a bug in tutti/);
    const json = fakeTerminal();
    expect(await runScenarios([file], { seeds: '5', json: true }, json.terminal)).toBe(70);
    const report: ReportJson = reportSchema.parse(JSON.parse(json.printed.join('')));
    expect(report.scenarios[0]?.counters.runs).toBe(2);
    expect(report.errors[0]?.message).toContain('the invariant is broken: 3');
  });

  it.each([
    ['no such protocol', { protocol: 'chat-sever' }, 'there is no protocol "chat-sever"; did you mean "chat-server"?'],
    ['no such mutant', { mutant: 'ack-before-sink' }, 'no mutant "ack-before-sink"; did you mean "ack-before-sync"?'],
    ['no such file', { protocol: './nowhere.ts' }, 'there is no such file'],
    ['a wrong setting', { set: ['network.los=1%'] }, 'did you mean "network.loss"?'],
  ])('refuses %s', async (_, given: RunCommandOptions, message) => {
    const { terminal } = fakeTerminal();
    const refused = runScenarios([fileWith(small)], given, terminal);
    await expect(refused).rejects.toThrow(message);
  });

  it.each([
    ['does not load', 'export default {}\n  x', { line: 2, column: 3 }],
    ['throws', "const x = 1;\nthrow new RangeError('not today');", { line: 2, column: 7 }],
  ])('says where a protocol file %s', async (_, text, place) => {
    const file = join(temporaryFolder({ 'my.ts': text }), 'my.ts');
    const refused = runScenarios([fileWith(small)], { protocol: file }, fakeTerminal().terminal);
    const { errors } = (await refused.catch((error: InputError) => error)) as InputError;
    expect(errors).toMatchObject([{ file, ...place }]);
  });

  it.each([
    ['its property', "properties: [{ name: 'p', summary: 's', checks: {}, create() { throw new RangeError('no'); } }]"],
    ['its layout', "layout() { throw new RangeError('no'); }"],
  ])('blames the protocol when %s throws, and says where', async (_, member) => {
    const lines = [
      `import { relay } from '${resolve('test/support/fixtures/protocols/relay.ts')}';`,
      'export default {',
    ];
    lines.push("  ...relay('mine'),", `  ${member},`, '};');
    const file = join(temporaryFolder({ 'my.ts': lines.join('\n') }), 'my.ts');
    const { terminal, printed } = fakeTerminal();
    expect(await runScenarios([fileWith(small)], { protocol: file, json: true }, terminal)).toBe(2);
    const report: ReportJson = JSON.parse(printed.join(''));
    expect(report.errors).toMatchObject([
      { file, line: 4, message: expect.stringMatching(/it throws RangeError: no$/) },
    ]);
  });

  it('reports all errors before the first run', async () => {
    const folder = temporaryFolder({ 'a.yaml': small, 'b.yaml': 'sumary: x', 'c.yaml': `${small}sed: 7` });
    const { terminal, printed } = fakeTerminal();
    const refused = runScenarios([folder], {}, terminal);
    const { errors } = (await refused.catch((error: InputError) => error)) as InputError;
    expect(new Set(errors.map(({ file }) => file))).toEqual(new Set([join(folder, 'b.yaml'), join(folder, 'c.yaml')]));
    expect(printed).toEqual([]);
  });
});
