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

describeLinux('the written scenario', ['go', 'micromamba', 'python3'], () => {
  for (const bug of inRotation(9, bugs)) {
    it(`of ${bug.name} fails, and passes with the fixed version`, () => {
      install(folderOf(bug));
      const causes = causesOf(simulate(fileOf(bug)).findings);
      const isShown = causes.some((finding) => canCause(bug, finding));
      expect.soft(isShown, `the findings are [${causes.map(({ description }) => description)}]`).toBe(true);
      const { verdict, findings, questions } = simulate(fileOf(bug), { set: bug.fixed ?? [] });
      expect({ verdict, findings, questions }).toEqual({ verdict: 'passed', findings: [], questions: [] });
    });
  }
});
