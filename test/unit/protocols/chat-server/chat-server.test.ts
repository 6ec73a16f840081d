import { describe, expect, it } from 'vitest';
import type { Protocol } from '../../../../src/contract/index.ts';
import { findingsToReport } from '../../../../src/judge/index.ts';
import { chatServer } from '../../../../src/protocols/chat-server/index.ts';
import { runSeeds, verdicts, violatedRules } from '../scenarios.ts';

const busy = `
topology: { clients: 10, rooms: 3 }
network: { loss: 1%, duplicate: 1%, reorder: 1% }
workload: { broadcasts: 240, every: 10ms, reads: 15, membership: 15 }
`;

describe('chat-server', () => {
  it('passes whatever happens to the network, the clients and the clocks', () => {
    const scenario = `${busy}
clocks: { skew: 50ms, drift: 200ppm }
faults:
  - { every: 100ms..300ms, disconnect: client }
  - { every: 200ms..400ms, crash: client }
  - { every: 200ms..400ms, pause: server }
  - { every: 200ms..400ms, partition: { isolate: node } }
`;
    const results = runSeeds(chatServer, scenario, 6);
    expect(violatedRules(results)).toEqual([]);
    expect(verdicts(results)).toEqual(['passed']);
    for (const fault of ['disconnect', 'crash', 'pause', 'partition', 'drop']) {
      expect(results.some(({ faults }) => (faults.get(fault) ?? 0) > 0)).toBe(true);
    }
  });

  it('passes when the server crashes, loses power, and its disk fails', () => {
    const scenario = `${busy}
disk: { latency: hdd, sector: 64B, fail-read: 50%, fail-write: 10%, fail-sync: 20% }
faults:
  - { every: 200ms..400ms, power-loss: server, restart: 50ms..200ms }
  - { every: 200ms..400ms, crash: server, restart: 50ms..200ms }
`;
    const results = runSeeds(chatServer, scenario, 6);
    expect(violatedRules(results)).toEqual([]);
    for (const fault of ['lost-sector', 'failed-read', 'failed-write', 'failed-sync']) {
      expect(results.some(({ faults }) => (faults.get(fault) ?? 0) > 0)).toBe(true);
    }
  });

  it('forgets what everybody has seen when it acknowledges before it syncs', () => {
    const mutant = chatServer.mutants?.['ack-before-sync']?.apply(chatServer) as Protocol;
    const scenario = `${busy}
disk: { latency: hdd }
faults: [{ after: { sent: ack }, nth: 10, times: 12, power-loss: it, restart: 50ms..200ms }]
`;
    const results = runSeeds(mutant, scenario, 4);
    expect(verdicts(results)).toEqual(['failed']);
    expect(new Set(results.flatMap(findingsToReport).map(({ check }) => check))).toEqual(new Set(['overwritten']));
    expect(verdicts(runSeeds(mutant, busy, 2))).toEqual(['passed']);
  });
});
