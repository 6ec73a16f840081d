/** The short part of `npm run bugs`. Each of these bugs needs another kind of run, and no package. */
import { expect, it } from 'vitest';
import { catalogue } from '../../bugs/catalogue.ts';
import { attempts, findingsOf } from '../../bugs/search.ts';

const names = ['dedupe-forgotten', 'no-fsync'];
const maxSeeds = 30;

const tuned = Object.values(catalogue.tuned).flat();

it.each(names)(`finds %s within ${maxSeeds} seeds`, async (name) => {
  const bug = tuned.find((each) => each.name === name)!;
  const runs = attempts(bug, 1);
  let findings: readonly string[] = [];
  for (let count = 0; count < maxSeeds && findings.length === 0; count++) {
    findings = findingsOf(bug, runs.next().value);
    // Node frees the threads of ended processes only in its event loop.
    await new Promise(setImmediate);
  }
  expect(findings).not.toEqual([]);
});
