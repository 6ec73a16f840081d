import { describe, expect, it } from 'vitest';
import { prepareScenario } from '../../../src/api/inputs.ts';
import type { Failure } from '../../../src/search/failures/failure.ts';
import { shrink } from '../../../src/search/failures/shrink/index.ts';
import { failureOfSeed } from '../../support/failures.ts';

function shrunk(scenario: Parameters<typeof prepareScenario>[0], mutant?: string, runs = 100) {
  const prepared = { ...prepareScenario(scenario, {}), mutant };
  const found = failureOfSeed(prepared, '1') as Failure;
  expect(found.finding.kind).toBe('stuck');
  const small = shrink(prepared, found, { runs }) as Failure;
  expect(small.finding.key).toEqual(found.finding.key);
  return { small, elements: small.counterexample?.elements.map(({ description }) => description) };
}

describe('a stuck cluster', () => {
  const cluster = {
    protocol: 'raft-chat',
    topology: { replicas: 3, gateways: 1, clients: 2, rooms: 1 },
    network: { latency: 'zone', loss: '2%' },
    workload: { broadcasts: 40, every: '50ms', rejected: '100%' },
    heal: { within: '20s' },
  } as const;
  const wipe = { at: '300ms', wipe: 's1r3' } as const;
  const onlyWipe = [expect.stringContaining('s1r3 is wiped')];

  it('loses most faults within few runs, and keeps its time limit', () => {
    const noise = [
      { every: '50ms..100ms', pause: 'client', for: '10ms' },
      { every: '100ms..200ms', crash: 'gateway', restart: '10ms' },
    ] as const;
    const { small, elements } = shrunk({ ...cluster, faults: [wipe, ...noise] }, 'waits-for-everyone', 15);
    expect(elements?.length).toBeLessThan(5);
    expect(small.finding.description).toContain('within 20s');
  });

  it('is not replaced by one whose gateway is drained for good', () => {
    const operations = [
      { at: '10ms', node: 'gw1', command: 'drain' },
      { at: '1s', node: 'gw1', command: 'serve' },
    ] as const;
    expect(
      shrunk({ ...cluster, faults: [{ ...wipe, at: '1500ms' }], operations }, 'waits-for-everyone').elements,
    ).toEqual(onlyWipe);
  });

  it('is not replaced by one that only recovers slowly', () => {
    const slow = { ...cluster, settings: { helloUs: 8_000_000, retryUs: 8_000_000 } };
    const faults = [
      { at: '200ms', crash: 'gw1', restart: '1ms' },
      { ...wipe, at: '1500ms' },
    ] as const;
    expect(shrunk({ ...slow, faults }, 'waits-for-everyone', 200).elements).toEqual(onlyWipe);
  });
});
