/** Public bugs of real servers and drivers. Each `written.yaml` of the benchmark shows its bug, and passes with the fix. */
import { existsSync } from 'node:fs';
import { expect, it } from 'vitest';
import { simulate } from '../../src/api/index.ts';
import { type Bug, canCause, catalogue, folderOf } from '../bench/bugs/catalogue.ts';
import { install } from '../bench/bugs/install.ts';
import { describeLinux } from '../fidelity/linux/compare.ts';
import { causesOf } from '../support/results.ts';
import { inRotation } from '../support/rotation.ts';

const fileOf = (bug: Bug) => `${folderOf(bug)}/written.yaml`;
const bugs = Object.values(catalogue)
  .flatMap((groups) => Object.values(groups).flat())
  .filter((bug) => existsSync(fileOf(bug)));

/**
 * The scenario's own seed, and then others. A bug may need a certain leader, and a Go program can notice the real
 * processor, so the same seed may elect another leader on another machine. One seed in six shows `nats-5827`.
 */
const seeds = [undefined, ...Array.from({ length: 40 }, (_, index) => index + 1)];

describeLinux('the written scenario', ['go', 'micromamba', 'python3'], () => {
  for (const bug of inRotation(9, bugs)) {
    it(`of ${bug.name} fails, and passes with the fixed version`, () => {
      install(folderOf(bug));
      const showsBug = (seed: number | undefined) =>
        causesOf(simulate(fileOf(bug), { seed }).findings).some((finding) => canCause(bug, finding));
      const index = seeds.findIndex(showsBug);
      expect(index, 'the index of a seed that shows the bug').not.toBe(-1);
      const { verdict, findings, questions } = simulate(fileOf(bug), { seed: seeds[index], set: bug.fixed ?? [] });
      const run = `the fixed version with seed ${seeds[index] ?? 'of the scenario'}`;
      expect({ verdict, findings, questions }, run).toEqual({ verdict: 'passed', findings: [], questions: [] });
    });
  }
});
