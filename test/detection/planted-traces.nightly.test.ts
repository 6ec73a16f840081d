/**
 * The trace only explains: without it, each planted bug has the same findings and the same verdict. With it, each
 * finding has evidence.
 */

import { expect, it } from 'vitest';
import { explainFinding } from '../../src/explain/index.ts';
import { runCase, traceOf } from '../../src/run/index.ts';
import { caseOf } from '../../src/scenario/index.ts';
import { prepareText } from '../support/failures.ts';
import { inRotation } from '../support/rotation.ts';

const sends = (count: number, every: string, size = '40B') => ({
  workload: { broadcasts: count, every, size, senders: ['c1'] },
});
const powerLoss = { at: '1s', 'power-loss': 'server', restart: '100ms' };
const posixLoss = { ...powerLoss, 'file-system': 'posix' };
const gap = { ...sends(60, '200us'), faults: [{ at: '0s', crash: 'c2', restart: '1ms' }] };

/** The scenario keys that expose each variant. */
const scripts: Readonly<Record<string, object>> = {
  'async-gzip-order': sends(10, '1us', '10B..20kB'),
  'dedupe-forgotten': { ...sends(30, '1ms'), faults: [{ at: '10ms', crash: 'server', restart: '100ms' }] },
  'dedupe-race': {
    faults: [
      { at: '0s', 'disk-stall': 'server', for: '2s' },
      { at: '500ms', reset: { between: ['server', 'c1'] } },
    ],
  },
  'drop-when-slow': { ...sends(40, '10ms', '200kB'), faults: [{ at: '0s', pause: 'c2', for: '1s' }] },
  'fsync-error-ignored': { faults: [{ at: '0s', 'disk-fail': 'server', operation: 'sync', for: '500ms' }, powerLoss] },
  'no-dir-fsync': { faults: [posixLoss] },
  'no-fsync': { faults: [powerLoss] },
  'no-heartbeat': { faults: [powerLoss] },
  'no-reassembly': sends(1, '1ms', '100kB'),
  'rename-unsynced': { faults: [{ at: '500ms', crash: 'server', restart: '100ms' }, posixLoss] },
  'subscribe-gap-hash': gap,
  'subscribe-gap-read': gap,
  'subscribe-gap-timer': gap,
  'torn-tail': { ...sends(20, '500us', '10kB'), faults: [{ ...posixLoss, at: '12ms' }] },
  'wrong-dir-fsync': { faults: [posixLoss] },
};

const maxSeeds = 6;

it.each(inRotation(5, Object.entries(scripts)))('%s', (VARIANT, script) => {
  const programs = {
    server: { run: './server.mjs', restart: '300ms', files: { '/data/': '' }, env: { VARIANT } },
    client: { run: './client.mjs', role: 'client', count: 2, after: ['server'], env: { VARIANT } },
  };
  const scenario = {
    programs,
    topology: { rooms: ['general'] },
    heal: { within: '10s' },
    ...sends(3, '50ms'),
    ...script,
  };
  const { prepared } = prepareText({ file: 'test/bench/bugs/planted/tutti.yaml', text: JSON.stringify(scenario) });
  const outcomeOf = (seed: number, keepsTrace: boolean) => {
    const code = { ...prepared.code, cost: { ...prepared.code.cost, keepsTrace } };
    const options = { system: { ...prepared, code }, case: caseOf(prepared.scenario, String(seed)) };
    const { result, details } = runCase(options);
    const { verdict, findings } = result;
    for (const finding of keepsTrace ? findings : [])
      expect(explainFinding(traceOf(details), result, finding).evidence?.steps.length).toBeGreaterThan(0);
    return { verdict, findings };
  };
  for (let seed = 1; seed <= maxSeeds; seed++) {
    const traced = outcomeOf(seed, true);
    if (traced.verdict !== 'failed') continue;
    expect(outcomeOf(seed, false)).toEqual(traced);
    return;
  }
  expect.fail('no seed exposes the bug');
});
