import { expect, it } from 'vitest';
import { raftChatWith } from '../../../../src/protocols/raft-chat/index.ts';
import { correctRules } from '../../../../src/protocols/raft-chat/state/rules.ts';
import { runSeeds, verdicts, violatedRules } from '../scenarios.ts';

/** Connections come and go while all clients talk. */
const scenario = `
topology: { shards: 1, replicas: 3, gateways: 2, clients: 5, rooms: 1 }
workload: { broadcasts: 120, every: 5ms..15ms }
faults: [{ every: 50ms..150ms, disconnect: client, for: 10ms..50ms }]
`;

it('clients that reuse request numbers notice it, and open a new session', () => {
  const clientsLoseCount = raftChatWith({ ...correctRules, sessionAfter: (former) => former });
  const results = runSeeds(clientsLoseCount, scenario, 2);
  expect(verdicts(results)).toEqual(['passed']);
  for (const { outcomes } of results) expect(outcomes.acknowledged + outcomes.rejected).toBe(120);

  const nobodyLooks = raftChatWith({ ...correctRules, sessionAfter: (former) => former, isSameDigest: () => true });
  expect(violatedRules(runSeeds(nobodyLooks, scenario, 1))).toContain('persisted/acknowledged-before-durable');
});
