import { describe, expect, it } from 'vitest';
import { describeCopiesBeforeLoss } from '../../../src/report/violation.ts';
import type { CopiesBeforeLoss, ReplicaCopy } from '../../../src/run/result.ts';

const replica = (node: string, given: Partial<ReplicaCopy> = {}): ReplicaCopy => ({
  node,
  onDisk: false,
  inMemory: false,
  unsynced: [],
  pendingOperations: 0,
  ...given,
});

function told(replicas: readonly ReplicaCopy[], given: Partial<CopiesBeforeLoss> = {}): readonly string[] {
  const faults = ['r1 loses power'];
  return describeCopiesBeforeLoss({
    atUs: 604_505,
    event: 9,
    messageId: 'c6-41',
    faults,
    affectedNodes: ['r1'],
    replicas,
    ...given,
  });
}

describe('the copies before a loss', () => {
  it('says which replicas have the message on disk or in memory, and what was not synced', () => {
    const unsynced = [{ file: 'log', sectors: 3 }];
    expect(told([replica('r1', { inMemory: true, unsynced, pendingOperations: 2 })])).toEqual([
      'at 0.604505s, when r1 loses power: c6-41 is on no disk',
      'r1 has it in memory only',
      'not synced: on r1 3 sectors (log), 2 disk operations in progress',
    ]);
  });

  it('lists replicas, and unsynced data only of the nodes that failed', () => {
    const unsynced = [{ file: 'log', sectors: 1 }];
    const replicas = [
      replica('r1', { inMemory: true }),
      replica('r2', { onDisk: true, inMemory: true, unsynced }),
      replica('r3', { unsynced }),
      replica('r4'),
    ];
    expect(told(replicas)).toEqual([
      'at 0.604505s, when r1 loses power: c6-41 is on the disk of r2 alone',
      'r1 has it in memory only; r3 and r4 have no copy',
    ]);
    const everywhere = ['r1', 'r2', 'r3'].map((node) => replica(node, { onDisk: true }));
    expect(told(everywhere)).toEqual(['at 0.604505s, when r1 loses power: c6-41 is on the disks of r1, r2 and r3']);
  });

  it('is the violating event if there was no fault', () => {
    const unsynced = ['a', 'b', 'c', 'd'].map((file) => ({ file, sectors: 0 }));
    const replicas = [replica('r1', { inMemory: true, unsynced }), replica('r2', { unsynced })];
    expect(told(replicas, { faults: [], affectedNodes: [] })).toEqual([
      'at 0.604505s, at the violation: c6-41 is on no disk',
      'r1 has it in memory only; r2 has no copy',
      'not synced: on r1 0 sectors (a, b, c and 1 more)',
    ]);
  });

  it('names at most five replicas', () => {
    const replicas = [1, 2, 3, 4, 5, 6, 7].map((n) => replica(`r${n}`));
    expect(told(replicas)[1]).toBe('r1, r2, r3, r4, r5 and 2 more have no copy');
  });
});
