/** The verdicts on whole runs of peers that crash. */
import { expect, it } from 'vitest';
import { simulate } from '../../../src/api/simulate.ts';
import protocol from '../../support/fixtures/logged-broadcast.ts';

/** c1 delivers its message while the others are down, and then fails too. */
function runAlone(restart: '100ms' | 'never', keys: object = {}) {
  return simulate(
    {
      protocol: 'logged-broadcast',
      topology: { clients: 3, rooms: 1 },
      workload: { broadcasts: 1, senders: ['c1'], every: '100ms' },
      faults: [
        { at: '0ms', crash: 'c2', restart: '2s' },
        { at: '0ms', crash: 'c3', restart: '2s' },
        { at: '1s', 'power-loss': 'c1', restart },
      ],
      ...keys,
    },
    { protocol },
  );
}

it('peers with disks keep a message through a restart of all', () => {
  expect(runAlone('100ms')).toMatchObject({ verdict: 'passed', persistence: 'tested' });
});

it('peers without disks violate persistence, if they claim it', () => {
  const settings = { disk: 0 };
  expect(runAlone('100ms', { settings }).findings).toMatchObject([{ property: 'persisted' }]);
  expect(runAlone('100ms', { settings, guarantees: { persisted: false } }).verdict).toBe('passed');
});

it('a peer that never returns violates only uniformity', () => {
  expect(runAlone('never').findings).toMatchObject([
    { property: 'all-or-nothing', check: 'uniformity', key: { name: 'not-delivered' } },
  ]);
  expect(runAlone('never', { guarantees: { uniform: false } }).findings).toEqual([]);
});

it('one correct peer has not tested agreement', () => {
  const faults = ['c2', 'c3'].map((crash) => ({ at: '1s', crash, restart: 'never' }));
  expect(runAlone('never', { faults })).toMatchObject({ verdict: 'inconclusive', unmet: [{ kind: 'agreement' }] });
});
