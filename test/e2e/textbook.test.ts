import { describe, expect, it } from 'vitest';
import { simulate } from '../../src/api/index.ts';
import { prepareScenario } from '../../src/api/inputs.ts';
import { Deadline } from '../../src/harness/deadline.ts';
import { type Claim, claimsRefutedBy } from '../../src/judge/claims.ts';
import { packetsPerBroadcast } from '../../src/run/index.ts';
import { defaultOptions, explore } from '../../src/search/explore.ts';
import { summarize } from '../../src/search/summary.ts';
import { causesOf } from '../support/results.ts';
import { counterexamples, textbookProtocols, theorems } from '../support/textbook.ts';

/** The first jobs of the default search, without shrinking. It ends when a run refutes `wanted`. */
async function search(protocol: string, set: string, jobs: number, wanted?: Claim) {
  const prepared = prepareScenario({ protocol, chaos: 'everything' }, { set: set.split(' ').filter(Boolean) });
  const deadline = new Deadline();
  const refuted = new Set<Claim | undefined>();
  const results = await explore(
    { regressions: [], scenarios: [{ input: prepared.input, prepared }] },
    {
      ...defaultOptions,
      seeds: jobs,
      shrinkRuns: 0,
      deadline,
      listener: {
        onRun({ result }) {
          for (const claim of causesOf(result.findings).flatMap(claimsRefutedBy)) refuted.add(claim);
          if (refuted.has(wanted)) deadline.interrupt();
        },
      },
    },
  );
  expect([results.bug, ...results.errors]).toEqual([undefined]);
  const { findings, questions } = summarize(results);
  return { findings, doubts: questions.filter(({ kind }) => kind !== 'no-core'), refuted: [...refuted] };
}

describe('the default search agrees with the literature', () => {
  it.each([...textbookProtocols.map((name) => [name, ''] as const), ...theorems])('%s holds %s', async (name, set) => {
    expect(await search(name, set, 12)).toEqual({ findings: [], doubts: [], refuted: [] });
  });

  it.each(counterexamples)('%s with %s violates %s', async (name, set, claim) => {
    expect((await search(name, set, 300, claim)).refuted).toContain(claim);
  });
});

describe.each([4, 7])('the published costs with %i peers', (n) => {
  it.each([
    ['best-effort', n - 1, 1],
    ['eager-reliable', n * (n - 1), 1],
    ['uniform-reliable', n * (n - 1), 2],
    ['causal', n * (n - 1), 1],
    ['fixed-sequencer', n, 2],
    ['skeen', 3 * (n - 1), 3],
  ])('%s needs %i packets and %i message delays', (protocol, packets, delays) => {
    const run = simulate({
      protocol,
      topology: { clients: n, rooms: 1 },
      network: { latency: { min: '10ms', p50: '10ms', p90: '10ms', p99: '10ms', max: '10ms' } },
      workload: { broadcasts: 10, every: '100ms', senders: ['c2', 'c3'] },
    });
    expect(run.verdict).toBe('held');
    expect(packetsPerBroadcast([run])).toBe(packets);
    // A packet to oneself takes a microsecond.
    expect(run.latencyUs.max / 10_000).toBeCloseTo(delays, 3);
  });
});
