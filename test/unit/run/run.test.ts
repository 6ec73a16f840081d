import { describe, expect, it } from 'vitest';
import { explainFinding } from '../../../src/explain/index.ts';
import { runCase, traceOf } from '../../../src/run/index.ts';
import { inlineScenario } from '../../support/inline-scenario.ts';
import { violationOf } from '../../support/results.ts';
import { run } from '../../support/run.ts';
import { statedOptions } from '../../support/run-options.ts';

const forgetful = inlineScenario(
  `protocol: chat-server, mutant: ack-before-sync, topology: { clients: 2 }, workload: { broadcasts: 20 },
  faults: [{ after: { sent: ack }, nth: 3, power-loss: it, restart: 50ms }]`,
);
const options = statedOptions(forgetful);

describe('a run that fails', () => {
  it('goes on after a broken invariant, whatever the scenario waives', () => {
    const lying =
      'protocol: raft-chat, topology: { replicas: 1, clients: 2 }, disk: { lie: 50% }, workload: { broadcasts: 20 }';
    const resultOf = (text: string) => run(statedOptions(inlineScenario(text)));
    const { digest, verdict, endedEarly } = resultOf(lying);
    expect({ verdict, endedEarly }).toEqual({ verdict: 'failed', endedEarly: false });
    for (const more of ['known: [{ finding: impure, after: any, reason: r }]', 'large: true'])
      expect(resultOf(`${lying}, ${more}`).digest).toBe(digest);
  });

  it('stops only at the finding that the shrinker wants', () => {
    const { findings, digest } = run(options);
    const wanted = findings[0]!;
    expect(run({ ...options, stopsAt: wanted })).toMatchObject({ events: wanted.event, endedEarly: true });
    expect(run({ ...options, stopsAt: violationOf('contract/impure') }).digest).toBe(digest);
  });

  it('is not explained after too many events', () => {
    const { result, details } = runCase({ ...options, keepsTrace: true });
    const [violation = violationOf('persisted/lost')] = result.findings;
    expect(explainFinding(traceOf(details), result, violation).timeline.length).toBeGreaterThan(1);
    const late = { ...violation, event: 250_001 };
    expect(explainFinding(traceOf(details), result, late)).toMatchObject({
      timeline: [{ actor: '', mark: 'violation' }],
    });
  });
});
