/** `tutti explore` on programs: shrinking, and a failed start. `../cli/explore-findings.test.ts` tests the reports. */

import { expect, it } from 'vitest';
import { tutti } from '../../support/command.ts';
import { chaosChat } from '../../support/fixture-chat.ts';
import { parseReport, reportOf, scenarioOf } from '../../support/json-report.ts';

/** Without large messages, the first run of a plan without faults has one test. */
const small = { workload: { size: '40B' }, heal: { within: '20s' } };

it('a run with two kinds of findings is shrunk, and has a failure file for each', async () => {
  const folder = chaosChat('double no-dedupe skip', { ...small, chaos: [] });
  const { entries } = scenarioOf(await reportOf(folder, 'explore', 'chat.yaml', '--test', 'single-messages'));
  expect(entries.map(({ key }) => key.name)).toEqual(['not-delivered', 'duplicated']);
  for (const { key, file, counterexample } of entries) {
    expect(counterexample?.elements.length).toBeLessThan(10);
    // The random decisions count as one element.
    expect(counterexample?.sizeBeforeShrinking).toBeLessThan(100);
    const { out } = await tutti(folder, ['replay', `${file}`, '--json']);
    expect(JSON.parse(out)).toMatchObject({ answer: 'occurs', failures: [{ key }] });
  }
});

it('a server that fails at its start is shown with its error, after one run', async () => {
  const folder = chaosChat('boot-error', { heal: { within: '1s' } });
  const { code, out, err } = await tutti(folder, ['explore', 'chat.yaml', '--workers', '1', '--no-shrink', '--json']);
  expect(err).toContain('server failed at its start: Error: no configuration');
  expect([code, scenarioOf(parseReport(out)).counters.runs]).toEqual([1, 1]);
});
