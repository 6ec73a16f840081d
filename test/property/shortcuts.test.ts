/** The shortcuts of the wait change no finding (`src/run/recovery/README.md`). */

import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { prepareScenario } from '../../src/api/inputs.ts';
import type { RunOptions, RunResult } from '../../src/run/index.ts';
import { caseOfSeed } from '../../src/search/load/generated.ts';
import { ReferenceSystem } from '../detection/seeded-bugs/systems.ts';
import { chatFile, chatProgram, lateCrash } from '../support/fixture-chat.ts';
import { mutants } from '../support/mutants.ts';
import { run } from '../support/run.ts';
import { statedOptions } from '../support/run-options.ts';
import { runs } from './runs.ts';

/** Leaves out times and descriptions, which depend on the length of the waits. So do the exits in a crash loop. */
function findingsOf({ verdict, findings }: RunResult) {
  const ownFindings = findings.filter(({ check, causedBy }) => check !== 'threw' || !causedBy?.isCertain);
  const identities = ownFindings.map(({ key, test, faults, messageId }) => ({ key, test, faults, messageId }));
  return { verdict, identities };
}

/** Returns the result with the shortcuts, and whether they have made the run shorter. */
function expectEqualFindings(options: RunOptions) {
  const result = run(options);
  const patient = run({ ...options, takesShortcuts: false });
  expect(findingsOf(result)).toEqual(findingsOf(patient));
  return { verdict: result.verdict, isShorter: result.virtualUs < patient.virtualUs };
}

it('protocols have the same findings without shortcuts', async () => {
  // Without replicas, a protocol has no invariant that waits. Only then can it take a shortcut.
  const ofPeers = ['best-effort', 'eager-reliable', 'uniform-reliable', 'causal', 'fixed-sequencer', 'skeen'];
  const systems = fc.oneof(
    fc.constantFrom(...ofPeers.map((protocol) => ({ protocol, mutant: undefined }))),
    fc.constantFrom(...mutants.map(({ protocol, name }) => ({ protocol: protocol.name, mutant: name }))),
  );
  let shorterCount = 0;
  const law = fc.property(systems, fc.integer({ min: 1, max: 10_000 }), ({ protocol, mutant }, seed) => {
    // The harsher model makes correct protocols fail too.
    const model = { links: 'fair-loss', failures: 'crash-recovery', detector: 'none' } as const;
    const prepared = prepareScenario({ protocol, chaos: 'everything', ...(mutant === undefined && { model }) }, {});
    const options = { system: { ...prepared, mutant }, case: caseOfSeed(prepared, String(seed)) };
    if (expectEqualFindings(options).isShorter) shorterCount++;
  });
  await fc.assert(law, { numRuns: runs(600, 24), seed: 1 });
  expect(shorterCount).toBeGreaterThan(0);
});

describe('programs have the same findings without shortcuts', () => {
  const reference = new ReferenceSystem('plain');
  const seededBugs = [
    ['single-messages', 'single-messages'],
    ['ignores-busy', 'all-send-at-once'],
    ['is-down', 'is-down/store'],
    ['is-away', 'is-away/client'],
    ['loses-power', 'loses-power/store'],
    ['link-is-cut', 'link-is-cut'],
    ['reconnects', 'reconnects/client'],
    ['restarts', 'restarts/client'],
    ['is-deployed', 'is-deployed/store'],
  ];

  it.each(seededBugs.slice(0, runs(seededBugs.length, 3)))('with the seeded bug %s', (mistake, prefix) => {
    const verdicts = reference
      .testsOf(prefix)
      .slice(0, 2)
      .map((test) => expectEqualFindings(reference.optionsOf([test], { mistake })).verdict);
    expect(verdicts).toContain('failed');
  });

  const threeMessages = { workload: { broadcasts: 3, every: '100ms', senders: ['c1'] }, heal: { within: '45s' } };
  const programs = {
    server: { ...chatProgram('server', 'reboot-error'), restart: '4s' },
    client: { ...chatProgram('client', ''), role: 'client', count: 2 },
  };

  it.each([
    ['the last message is lost', 'skip', {}],
    ['the server is in a crash loop', 'reboot-error', { ...lateCrash, programs }],
  ])('if %s', (_, traits, keys) => {
    const options = statedOptions(prepareScenario(chatFile(traits, { ...threeMessages, ...keys }), {}));
    expect(expectEqualFindings(options)).toEqual({ verdict: 'failed', isShorter: true });
  });
});
