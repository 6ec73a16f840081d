/** The tests of one server. README.md describes them. */
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { simulate } from '../../../src/api/index.ts';
import { prepareScenario } from '../../../src/api/inputs.ts';
import { caseOfSeed } from '../../../src/search/load/generated.ts';
import type { TraceEntry } from '../../../src/simulator/index.ts';
import { run } from '../../support/run.ts';
import { describeLinux, type Requirement } from '../linux/compare.ts';

export interface Server {
  /** The folder of its scenario. */
  readonly name: string;
  readonly needs: readonly Requirement[];
  /** Values of `--set` with which the server loses a message. */
  readonly unsafe?: readonly string[];
}

export const scenarioOf = (name: string) => join(import.meta.dirname, name, 'tutti.yaml');

export function describeServer({ name, needs, unsafe }: Server): void {
  describeLinux(name, needs, () => {
    it('delivers messages before and after its restarts, and repeats its digest', () => {
      const { verdict, questions, findings, crashes, before, after, persistence, digest } = runCounting(name);
      const problems = [...questions, ...findings, ...crashes];
      expect({ verdict, problems }).toEqual({ verdict: 'passed', problems: [] });
      expect(before, 'messages before the first restart').toBeGreaterThan(0);
      expect(after, 'messages after the last restart').toBeGreaterThan(0);
      expect(['tested', 'not-claimed']).toContain(persistence);
      expect(runCounting(name).digest).toBe(digest);
    });

    if (unsafe === undefined) return;
    it('loses a message with unsafe settings', () => {
      const { findings } = simulate(scenarioOf(name), { set: [...unsafe] });
      expect(findings.map(({ kind }) => kind)).toContainEqual(expect.stringMatching(/^(lost|not-delivered)$/));
    });
  });
}

/** Also counts the messages that were first delivered before the first restart, and after the last one. */
function runCounting(name: string) {
  const prepared = prepareScenario(scenarioOf(name), {});
  const delivered = new Set<string>();
  const countsAtCrashes: number[] = [];
  const record = (entry: TraceEntry) => {
    if (entry.what === 'crash' || entry.what === 'power-loss') countsAtCrashes.push(delivered.size);
    if (entry.what === 'observe' && entry.name === 'delivered') delivered.add(entry.detail[2].id);
  };
  const result = run({ system: prepared, case: caseOfSeed(prepared, prepared.scenario.seed), tracer: { record } });
  return { ...result, before: countsAtCrashes[0] ?? 0, after: delivered.size - (countsAtCrashes.at(-1) ?? 0) };
}
