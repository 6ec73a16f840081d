/** One run with an undecided acknowledged message is no pass, through every entry point. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, vi } from 'vitest';
import { explore, simulate } from '../../../src/api/index.ts';
import '../../../src/api/vitest.ts';
import { exploreScenarios } from '../../../src/cli/commands/explore.ts';
import { mergeShards } from '../../../src/cli/commands/merge.ts';
import { replayFailure } from '../../../src/cli/commands/replay.ts';
import { runScenarios } from '../../../src/cli/commands/run.ts';
import type { Terminal } from '../../../src/cli/terminal.ts';
import type { RunOptions } from '../../../src/run/index.ts';
import { failureText } from '../../../src/search/failures/file-text.ts';
import { ackBeforeSync, failing, powerLoss, twoPeople } from '../../support/failures.ts';
import { fakeTerminal } from '../../support/fake-terminal.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

// Seed 2 and shrunk runs are undecided.
vi.mock('../../../src/run/run.ts', async (original) => {
  const actual = await original<typeof import('../../../src/run/run.ts')>();
  const { judgeRun } = await import('../../../src/judge/index.ts');
  const { undecidedFor } = await import('../../support/results.ts');
  const runCase = (options: RunOptions, mode?: 'unjudged') => {
    if (mode !== undefined) return actual.runCase(options, mode);
    const finished = actual.runCase(options);
    const { result, details } = finished;
    const facts = { ...result, ...(['2', 'defaults'].includes(result.seed) && undecidedFor()) };
    return { ...finished, result: { ...facts, ...judgeRun(facts, details.scenario.expect) } };
  };
  return { ...actual, runCase };
});

const namesSeed = /c2 never delivered c1-1.*(--seed 2.*inconclusive|inconclusive.*seed 2)/s;

async function expectNoProof(text: RegExp, command: (terminal: Terminal) => Promise<number>): Promise<void> {
  const { terminal, printed } = fakeTerminal();
  expect(await command(terminal)).toBe(3);
  expect(printed.join('\n')).toMatch(text);
}

it.each([{ seed: '2' }, { seeds: '3' }])('run with %o', async (options) => {
  await expectNoProof(namesSeed, (terminal) => runScenarios([twoPeople], options, terminal));
});

it('explore, a shard of it, and merge', async () => {
  const out = temporaryFolder();
  const exploreWith = (shard: { shard?: string }) => (terminal: Terminal) =>
    exploreScenarios([twoPeople], { seeds: '4', workers: '0', shrink: false, out, ...shard }, terminal, {});
  await expectNoProof(namesSeed, exploreWith({}));
  expect(await exploreWith({ shard: '1/2' })(fakeTerminal().terminal)).toBe(0);
  await expectNoProof(namesSeed, exploreWith({ shard: '2/2' }));
  await expectNoProof(namesSeed, (terminal) => mergeShards(out, { out }, terminal, {}));
});

it('run and replay of a shrunk regression', async () => {
  const { mutant: _, ...failure } = failing(powerLoss, '1', ackBeforeSync).failure;
  const file = join(temporaryFolder(), 'old.json');
  writeFileSync(file, failureText({ ...failure, expect: 'passed', case: { ...failure.case, seed: undefined } }, file));
  const namesFile = /c2 never delivered c1-1.*npx tutti replay \S+old.json.*inconclusive/s;
  await expectNoProof(namesFile, (terminal) => runScenarios([file], {}, terminal));
  await expectNoProof(/c2 never delivered c1-1.*inconclusive/s, (terminal) => replayFailure(file, {}, terminal));
});

it('toPass(), even if it allows gaps in coverage', async () => {
  const explored = await explore(twoPeople, { seeds: 3 });
  expect(explored.verdict).toBe('inconclusive');
  expect(() => expect(explored).toPass({ allowCoverageGaps: true })).toThrow(namesSeed);
  const run = simulate(twoPeople, { seed: 2 });
  expect(() => expect(run).toPass({ allowCoverageGaps: true })).toThrow(/verdict is inconclusive.*seed 2/s);
});
