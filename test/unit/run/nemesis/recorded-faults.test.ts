import { expect, it } from 'vitest';
import { runCase } from '../../../../src/run/run.ts';
import { inlineScenario } from '../../../support/inline-scenario.ts';
import { recordedCase, statedOptions } from '../../../support/run-options.ts';

// The shrinker ties a fault to the last event of its node, whatever that is.
it('a recorded crash right after a boot waits for the handler of that boot', () => {
  const system =
    inlineScenario(`protocol: chat-server, topology: { clients: 2 }, workload: { broadcasts: 4, every: 200ms },
    faults: [{ at: 10ms, crash: chat1, restart: 10ms }, { at: 300ms, crash: chat1, restart: 10ms }]`);
  const recorded = recordedCase(statedOptions(system));
  const when = { after: 'chat1 boot #2', delayUs: 0 };
  const faults = recorded.faults.map((action, nth) =>
    nth === 0 ? action : { ...action, timing: { ...action.timing, when } },
  );
  expect(runCase({ system, case: { ...recorded, faults } }).result.verdict).toBe('passed');
});
