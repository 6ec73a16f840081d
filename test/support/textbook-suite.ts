import { expect, it } from 'vitest';
import { prepareScenario } from '../../src/api/inputs.ts';
import { type Claim, claimsRefutedBy } from '../../src/judge/claims.ts';
import { defaultOptions, explore } from '../../src/search/explore.ts';
import { Deadline } from '../../src/search/load/deadline.ts';
import { judgeReport } from '../../src/search/verdicts.ts';
import { causesOf } from './results.ts';
import { counterexamples } from './textbook.ts';

/** A part of the default search, without shrinking. It ends when a run refutes `wanted`. */
async function search(protocol: string, set: string, part: { seeds: number } | { tests: string[] }, wanted?: Claim) {
  const prepared = prepareScenario({ protocol, chaos: 'everything' }, { set: set.split(' ').filter(Boolean) });
  const deadline = new Deadline();
  const refuted = new Set<Claim | undefined>();
  const report = await explore(
    { regressions: [], scenarios: [{ input: prepared.input, prepared }] },
    {
      ...defaultOptions,
      ...part,
      shrinkRuns: 0,
      deadline,
      listener: {
        onRun(result) {
          for (const claim of causesOf(result.findings).flatMap(claimsRefutedBy)) refuted.add(claim);
          if (refuted.has(wanted)) deadline.interrupt();
        },
      },
    },
  );
  expect([report.bug, ...report.errors]).toEqual([null]);
  const { findings, questions } = judgeReport(report);
  return { findings, doubts: questions.filter(({ kind }) => kind !== 'no-smoke-tests'), refuted: [...refuted] };
}

/** Each row has a protocol, and values of `--set`. */
export function testTheorems(rows: readonly (readonly [string, string])[]): void {
  it.each(rows)('%s passes %s', async (name, set) => {
    expect(await search(name, set, { tests: ['smoke'] })).toEqual({ findings: [], doubts: [], refuted: [] });
  });
}

export function testCounterexamples(rows: typeof counterexamples): void {
  it.each(rows)('%s with %s violates %s', async (name, set, claim) => {
    expect((await search(name, set, { seeds: 400 }, claim)).refuted).toContain(claim);
  });
}

/** The first one of each protocol. */
export const firstCounterexamples = counterexamples.filter(
  (row) => row === counterexamples.find(([protocol]) => protocol === row[0]),
);
