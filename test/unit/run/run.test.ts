import { describe, expect, it } from 'vitest';
import { withTimeline } from '../../../src/explain/index.ts';
import { runWithDetails, traceOf } from '../../../src/run/index.ts';
import { scheduleOfSeed } from '../../../src/simulator/random/index.ts';
import { inlineScenario } from '../../support/inline-scenario.ts';
import { resultWith, violationOf } from '../../support/results.ts';

const forgetful = inlineScenario(
  `protocol: chat-server, mutant: ack-before-sync, topology: { clients: 2 }, workload: { broadcasts: 20 },
  faults: [{ after: { sent: ack }, nth: 3, power-loss: it, restart: 50ms }]`,
);
const { scenario } = forgetful;
const options = { ...forgetful, schedule: scheduleOfSeed('1') };

describe('a run that fails', () => {
  it('goes on after a violation if a mutant is tested, but not in a large scenario', () => {
    expect(runWithDetails(options, {}).result.endedEarly).toBe(false);
    const large = { ...options, scenario: { ...scenario, large: true } };
    expect(runWithDetails(large, {}).result.endedEarly).toBe(true);
    expect(runWithDetails({ ...large, keepGoing: true }, {}).result.endedEarly).toBe(false);
  });

  it('is not explained after too many events', () => {
    const { result, details } = runWithDetails(options, { keepsTrace: true });
    const [violation = violationOf('persisted/lost')] = result.findings;
    expect(withTimeline(traceOf(details), result).timeline.length).toBeGreaterThan(1);
    const late = resultWith({ findings: [{ ...violation, event: 250_001 }] });
    expect(withTimeline(traceOf(details), late)).toMatchObject({
      timeline: [{ text: expect.stringContaining('no timeline') }],
    });
  });
});
