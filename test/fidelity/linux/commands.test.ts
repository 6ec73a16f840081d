import { expect, it } from 'vitest';
import { printableLines, RunLog } from '../../../src/explain/trace/run-log.ts';
import type { TraceEntry } from '../../../src/simulator/index.ts';
import { run } from '../../support/run.ts';
import { runAlone } from '../../support/single-program.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';
import { describeLinux } from './compare.ts';

function runWith(commands: object, operation: object = {}) {
  const programs = { main: { exec: 'touch state; sleep 2; cat state; sleep 1000', env: { KEY: 'word' }, commands } };
  const operations = [
    { at: '1s', node: 'main', command: 'work', ...operation },
    { at: '40s', node: 'main', command: 'end' },
  ];
  return runAlone(temporaryFolder(), '', { scenario: { programs, operations } });
}

describeLinux("an operator's command", [], () => {
  it("runs on the program's machine, with its arguments as variables", () => {
    const work = () => runWith({ work: 'echo $KEY $HOSTNAME $keep > state', end: 'sync' }, { arguments: { keep: 7 } });
    const { lines, result } = work();
    expect([lines, result.warnings]).toEqual([['word main 7'], []]);
    expect(work().result.digest).toBe(result.digest);
  });

  it('has its output in the trace, and not in the digest', () => {
    const { runOptions, result } = runWith({ work: 'echo first row', end: 'sync' });
    const outputs: unknown[] = [];
    const record = ({ what, name, detail }: TraceEntry) => what === 'output' && outputs.push([name, detail]);
    expect(run({ ...runOptions, tracer: { record } }).digest).toBe(run(runOptions).digest);
    expect([outputs, result.warnings]).toEqual([[['work', 'first row\n']], []]);
  });

  it('is in the log, as is the unfinished line of a killed program', () => {
    const programs = { main: { exec: 'printf begun; sleep 1000', commands: { work: 'printf row' } } };
    const operations = ['1s', '2s'].map((at) => ({ at, node: 'main', command: 'work' }));
    const faults = [{ at: '3s', 'power-loss': 'main', restart: '1s' }];
    const { runOptions } = runAlone(temporaryFolder(), '', { scenario: { programs, operations, faults } });
    const log = new RunLog(runOptions);
    run({ ...runOptions, tracer: log });
    const lines = log.entries.flatMap((each) => (each.output === undefined ? each.entry.what : printableLines(each)));
    expect(lines.join()).toMatch(/^operation,\[work] row,operation,\[work] row,begun,power-loss,.*boot.*,begun$/);
  });

  it.each([
    ['echo no leader >&2; exit 3', /command work.*exit code 3: "no leader"/],
    ['sleep 1000', /command work.*does not end/],
    ['request', /command work.*no listener/],
  ])('is in the trace and in the report if it fails: %s', (work, reason) => {
    const { lines, result } = runWith({ work, end: 'sync' });
    expect(lines.join()).toMatch(reason);
    expect(result.warnings).toEqual([expect.stringMatching(reason)]);
  });

  it.each([
    [{ work: 'no-such-tool -q', end: 'sync' }, 'no-such-tool is not on the PATH'],
    [{ works: 'sync', end: 'sync' }, 'did you mean "works"?'],
    [{ Work: 'sync' }, 'found "Work"'],
  ])('is an error of the scenario in %j', (commands, message) => {
    expect(() => runWith(commands)).toThrow(message);
  });
});
