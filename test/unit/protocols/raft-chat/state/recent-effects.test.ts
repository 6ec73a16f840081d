import { describe, expect, it } from 'vitest';
import type { Effect } from '../../../../../src/protocols/raft-chat/state/entry.ts';
import { RecentEffects } from '../../../../../src/protocols/raft-chat/state/recent-effects.ts';

function effect(index: number): Effect {
  return { index, room: 'general', sender: undefined, change: { kind: 'movedIn', epoch: 1 } };
}

describe('the newest effects', () => {
  it('are returned after an index, possibly none', () => {
    const recent = new RecentEffects(10, 4);
    recent.add(9, [effect(6), effect(8)]);
    expect(recent.effectsAfter(6)).toEqual([effect(8)]);
    expect(recent.effectsAfter(9)).toEqual([]);
    expect(recent.effectsAfter(4, 1)).toEqual([effect(6)]);
  });

  it('are undefined if some of them were dropped or never known', () => {
    const recent = new RecentEffects(2, 4);
    expect(recent.effectsAfter(3)).toBeUndefined();
    for (let index = 5; index <= 9; index++) recent.add(index, [effect(index)]);
    expect(recent.effectsAfter(6)).toBeUndefined();
    expect(recent.effectsAfter(7)).toEqual([effect(8), effect(9)]);
    recent.resetTo(20);
    expect(recent.effectsAfter(19)).toBeUndefined();
    expect(recent.effectsAfter(20)).toEqual([]);
  });
});
