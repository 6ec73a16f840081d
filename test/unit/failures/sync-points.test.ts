import { describe, expect, it } from 'vitest';
import { formatSyncPoint, parseSyncPoint, syncPointsOf, withPowerLossAt } from '../../../src/failures/sync-points.ts';
import { runOptionsOf } from '../../../src/harness/prepare.ts';
import { run } from '../../../src/run/index.ts';
import { scheduleOfSeed } from '../../../src/simulator/random/index.ts';
import { preparedOf, twoPeople } from '../../support/failures.ts';

describe('sync points', () => {
  it('are the syncs of each node until the faults end', () => {
    const points = syncPointsOf(preparedOf(twoPeople), '1');
    expect(points.length).toBeGreaterThanOrEqual(5);
    expect(points.slice(0, 2)).toEqual([
      { node: 'chat1', nth: 1 },
      { node: 'chat1', nth: 2 },
    ]);
    expect(syncPointsOf(preparedOf(twoPeople, { protocol: 'newsfeed' }), '1')).toEqual([]);
  });

  it('each crash the node once, right after the sync', () => {
    const prepared = preparedOf(twoPeople);
    const last: number[] = [];
    for (const point of syncPointsOf(prepared, '1')) {
      const { faults, verdict, digest } = run({
        ...runOptionsOf(withPowerLossAt(prepared, point), scheduleOfSeed('1')),
      });
      expect([formatSyncPoint(point), verdict, faults.get('power-loss')]).toEqual([formatSyncPoint(point), 'held', 1]);
      last.push(Number.parseInt(digest.slice(0, 8), 16));
    }
    expect(new Set(last).size).toBe(last.length);
  });

  it('survive writing and reading', () => {
    expect(formatSyncPoint({ node: 'r1', nth: 17 })).toBe('r1#17');
    expect(parseSyncPoint('r1#17')).toEqual({ node: 'r1', nth: 17 });
    for (const none of ['r1', 'r1#0', '#3', 'r1#x', 'r1#17 ']) expect(parseSyncPoint(none)).toBeUndefined();
  });

  it('catch a mutant that answers before its sync', () => {
    const prepared = preparedOf(twoPeople, {
      protocol: 'rooms',
      mutant: 'ack-before-sync',
      set: ['topology.replicas=1'],
    });
    const [first] = syncPointsOf(prepared, '1');
    if (first === undefined) throw new Error('it syncs, if late');
    const { violations } = run(runOptionsOf(withPowerLossAt(prepared, first), scheduleOfSeed('1')));
    expect(violations.map(({ property }) => property)).toContain('all-or-nothing');
  });
});
