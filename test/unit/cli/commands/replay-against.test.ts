import { execFileSync, spawn } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { InputError } from '../../../../src/api/inputs.ts';
import { replayFailure } from '../../../../src/cli/commands/replay.ts';
import { type CompareRequest, compareRuns } from '../../../../src/cli/commands/replay-against.ts';
import { runScenarios } from '../../../../src/cli/commands/run.ts';
import { failureText } from '../../../../src/failures/file.ts';
import { ackBeforeSync, failing, forgets, powerLoss, twoPeople } from '../../../support/failures.ts';
import { fakeTerminal } from '../../../support/fake-terminal.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';

async function diffed(a: string, b: string, options: CompareRequest = {}) {
  const { terminal, printed } = fakeTerminal();
  const code = await compareRuns(a, b, options, terminal);
  return { code, printed: printed.join('\n') };
}

/** A trace that `run` writes of a scenario with its own seed. */
async function traced(file: string, given: { readonly mutant?: string } = {}) {
  const trace = join(temporaryFolder(), 'trace.jsonl');
  await runScenarios([file], { ...given, trace, keepGoing: true }, fakeTerminal().terminal);
  return trace;
}

function failureFile(): string {
  const { failure } = failing(powerLoss, '1', ackBeforeSync);
  return join(temporaryFolder({ 'failure.json': failureText(failure) }), 'failure.json');
}

describe('tutti replay --trace', () => {
  it('writes a complete trace of the replayed run', async () => {
    const [file, trace] = [failureFile(), join(temporaryFolder(), 'trace.jsonl')];
    expect(await replayFailure(file, { trace }, fakeTerminal().terminal)).toBe(1);
    expect(readFileSync(trace, 'utf8')).toMatch(/"format":"tutti-trace-end".*\n$/);
    expect(await diffed(trace, file)).toMatchObject({ code: 0 });
  });

  it('does not overwrite the failure file', async () => {
    const file = failureFile();
    await expect(replayFailure(file, { trace: file }, fakeTerminal().terminal)).rejects.toThrow(/^--trace: /);
  });
});

describe('tutti replay --against', () => {
  it('exits with 0 for equal runs', async () => {
    const { code, printed } = await diffed(`${twoPeople}:1`, twoPeople);
    expect(code).toBe(0);
    expect(printed).toBe(
      '✓  the runs are the same\n\nA  test/fixtures/scenarios/two-people.yaml:1  two-people  chat-server  seed 1\nB  test/fixtures/scenarios/two-people.yaml    two-people  chat-server  seed 1',
    );
  });

  it('exits with 1 for runs that differ, and shows events before and after the difference', async () => {
    const { code, printed } = await diffed(twoPeople, `${twoPeople}+ack-before-sync`);
    expect(code).toBe(1);
    expect(printed).toMatch(/^✗ {2}the runs differ from event 15\n/);
    expect(printed).toContain('\n   0.020536s  15  chat1: the disk completes a write of changes\n');
    expect(printed).toContain('\nA  0.021176s  16  chat1: the disk completes a sync of changes\n');
    expect(printed).toContain('\nB  0.020536s  15  chat1 reports applied general 1 c1-1\n');
  });

  it('finds the same difference between traces, and between a trace and a run', async () => {
    const [sound, mutant] = [await traced(twoPeople), await traced(twoPeople, ackBeforeSync)];
    const told = async (a: string, b: string) => {
      const { printed } = await diffed(a, b, { json: true });
      return (JSON.parse(printed) as { difference: object | null }).difference;
    };
    const expected = await told(twoPeople, `${twoPeople}+ack-before-sync`);
    expect(expected).toMatchObject({ event: 15 });
    expect(await told(sound, mutant)).toEqual(expected);
    expect(await told(sound, `${twoPeople}+ack-before-sync`)).toEqual(expected);
    expect(await told(twoPeople, mutant)).toEqual(expected);
    expect(await told(sound, sound)).toBeNull();
    expect(await told(twoPeople, sound)).toBeNull();
    expect(await told(sound, twoPeople)).toBeNull();
  });

  it('compares a failure up to its last event', async () => {
    const failure = failureFile();
    const trace = await traced(powerLoss, ackBeforeSync);
    for (const [a, b] of [
      [failure, failure],
      [failure, `${powerLoss}+ack-before-sync`],
      [failure, trace],
      [trace, failure],
    ] as const) {
      expect((await diffed(a, b)).code).toBe(0);
    }
    expect((await diffed(failure, `${powerLoss}+ack-before-sync:2`)).code).toBe(1);
  });

  it('compares a failure with a longer run that is expected to fail', async () => {
    const file = join(temporaryFolder({ 'failure.json': failureText(failing(forgets, '1').failure) }), 'failure.json');
    expect((await diffed(file, forgets)).code).toBe(0);
  });

  it('applies --set to scenarios', async () => {
    expect((await diffed(twoPeople, `${twoPeople}:1`, { set: ['network.loss=1%'] })).code).toBe(0);
    const trace = await traced(twoPeople);
    expect((await diffed(trace, twoPeople, { set: ['network.loss=1%'] })).code).toBe(1);
  });

  it.skipIf(process.platform === 'win32')('reads traces, but no failures, from a pipe', async () => {
    const pipe = join(temporaryFolder(), 'pipe');
    execFileSync('sh', ['-c', 'mkfifo "$0"', pipe]);
    const through = (file: string) => spawn('sh', ['-c', 'cat "$0" > "$1"', file, pipe]);
    through(await traced(twoPeople));
    expect((await diffed(pipe, twoPeople)).code).toBe(0);
    through(failureFile());
    await expect(diffed(pipe, twoPeople)).rejects.toThrow('this pipe contains no trace');
  });

  it('refuses a trace that ends early, unless it differs before', async () => {
    const trace = await traced(twoPeople);
    const text = readFileSync(trace, 'utf8');
    const cut = join(temporaryFolder(), 'cut.jsonl');
    writeFileSync(cut, text.slice(0, text.length / 2));
    for (const [a, b] of [
      [trace, cut],
      [cut, trace],
      [cut, cut],
      [twoPeople, cut],
      [cut, twoPeople],
    ] as const) {
      await expect(diffed(a, b)).rejects.toThrow('this trace ends before its run did');
    }
    expect((await diffed(cut, `${twoPeople}+ack-before-sync`)).code).toBe(1);
  });

  it('reports traces that differ only in their digests', async () => {
    const trace = await traced(twoPeople);
    const text = readFileSync(trace, 'utf8');
    const other = join(temporaryFolder(), 'other.jsonl');
    writeFileSync(other, text.replace(/"digest":"[0-9a-f]{16}"/, '"digest":"0000000000000000"'));
    const { code, printed } = await diffed(trace, other);
    expect([code, printed.split('\n')[0]]).toEqual([
      1,
      '✗  all events look the same, but the digests differ: the difference is in data that traces leave out',
    ]);
  });

  it.each([
    ['no such file', 'nowhere.json', 'there is no such file'],
    ['a folder', 'scenarios', 'found a folder'],
    ['no such scenario', 'scenarios/none.yaml:7', 'there is no such file or folder'],
    ['no such mutant', `${twoPeople}+nobody:7`, 'chat-server has no mutant "nobody"'],
    ['something else', 'package.json', 'is not a failure file'],
  ])('refuses %s', async (_, given, message) => {
    const refused = compareRuns(given, twoPeople, {}, fakeTerminal().terminal);
    await expect(refused).rejects.toThrow(message);
  });

  it('refuses an invalid line, and a trace of another format', async () => {
    const header = {
      format: 'tutti-trace',
      version: 1,
      scenario: 's',
      protocol: 'p',
      mutant: null,
      seed: '1',
      nodes: [],
    };
    const folder = temporaryFolder({
      'garbled.jsonl': `${JSON.stringify(header)}\nwhat?\n`,
      'newer.jsonl': `${JSON.stringify({ ...header, version: 2 })}\n`,
    });
    const trace = await traced(twoPeople);
    await expect(diffed(join(folder, 'garbled.jsonl'), trace)).rejects.toThrow(
      'this line is not part of a trace: what?',
    );
    await expect(diffed(join(folder, 'newer.jsonl'), trace)).rejects.toThrow(
      'is a trace of format 2, but this version of tutti reads format 1',
    );
  });

  it('reports a node that the protocol lacks at its place in the scenario', async () => {
    const text = `${readFileSync(twoPeople, 'utf8')}faults: [{ at: 1ms, crash: q9 }]\n`;
    const file = join(temporaryFolder({ 's.yaml': text }), 's.yaml');
    const error = await diffed(file, file).catch((thrown: unknown) => thrown);
    if (!(error instanceof InputError)) throw new Error('it is not refused');
    const line = text.trimEnd().split('\n').length;
    expect(error.errors).toMatchObject([{ file, line, message: expect.stringContaining('there is no node "q9"') }]);
  });
});
