/** `tutti explore` on programs that do not start. `../cli/explore-findings.test.ts` tests the reports. */

import { expect, it } from 'vitest';
import { tutti } from '../../support/command.ts';
import { chaosChat } from '../../support/fixture-chat.ts';
import { parseReport, scenarioOf } from '../../support/json-report.ts';

it('a server that fails at its start is shown with its error, after one run', async () => {
  const folder = chaosChat('boot-error', { heal: { within: '1s' } });
  const { code, out, err } = await tutti(folder, ['explore', 'chat.yaml', '--workers', '1', '--no-shrink', '--json']);
  expect(err).toContain('server failed at its start: Error: no configuration');
  expect([code, scenarioOf(parseReport(out)).counters.runs]).toEqual([1, 1]);
});
