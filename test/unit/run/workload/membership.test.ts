import { describe, expect, it } from 'vitest';
import { Membership, wrapOneBased } from '../../../../src/run/workload/choices.ts';

describe('requested membership', () => {
  const five = [11, 12, 13, 14, 15];

  it('begins with the members of the topology, and follows joins and leaves', () => {
    const membership = new Membership([{ name: 'general', members: [5, 2] }], five);
    membership.apply(13, { kind: 'join', room: 'general', request: 'c3-join-1' });
    membership.apply(12, { kind: 'leave', room: 'general', request: 'c2-leave-2' });
    membership.apply(99, { kind: 'join', room: 'general', request: 'not-a-client' });
    expect(membership.size('general')).toBe(2);
    expect([1, 2, 3, 4, 5].filter((client) => membership.isMember('general', client))).toEqual([3, 5]);
    expect(membership.size('nowhere')).toBe(0);
  });

  it('finds the next member upwards, wrapping around', () => {
    const membership = new Membership([{ name: 'general', members: [4, 2] }], five);
    expect([1, 2, 3, 4, 5].map((wanted) => membership.firstMemberFrom('general', wanted))).toEqual([2, 2, 4, 4, 2]);
    expect(membership.firstMemberFrom('general', 1, new Set([4, 5]))).toBe(4);
    expect(membership.firstMemberFrom('general', 2, new Set([4, 5]))).toBe(4);
    expect(membership.firstMemberFrom('general', 2, new Set([3]))).toBeUndefined();
    expect(membership.firstMemberFrom('nowhere', 2)).toBeUndefined();
  });

  it('wraps numbers around', () => {
    expect([-1, 0, 1, 5, 6, 11].map((number) => wrapOneBased(number, 5))).toEqual([4, 5, 1, 5, 1, 1]);
  });
});
