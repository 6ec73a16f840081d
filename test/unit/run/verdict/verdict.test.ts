import { describe, expect, it } from 'vitest';
import type { Violation } from '../../../../src/contract/index.ts';
import type { UnmetExpectation } from '../../../../src/run/index.ts';
import { decideVerdict } from '../../../../src/run/verdict/verdict.ts';
import type { Expectation } from '../../../../src/scenario/index.ts';

const held = { kind: 'held' } as const;
const lack: UnmetExpectation = { kind: 'sometimes', name: 'torn-tail', found: 0, wanted: 1, ofPpm: 1_000_000 };
const ofShare: UnmetExpectation = { kind: 'at-least', name: 'lost-sector', found: 0, wanted: 1, ofPpm: 500_000 };

function by(property: string): Violation {
  return { property, check: 'c', description: 's', nodes: [], event: 1, atUs: 1 };
}

describe('decideVerdict', () => {
  it('prefers violated to stuck, stuck to vacuous, and vacuous to held', () => {
    const stuck = 'general accepts nothing';
    const all = { violations: [by('ordered')], stuck, unmet: [lack], expect: held };
    expect(decideVerdict(all)).toEqual({ verdict: 'violated', reason: null, asExpected: false });
    expect(decideVerdict({ ...all, violations: [] })).toEqual({ verdict: 'stuck', reason: stuck, asExpected: false });
    expect(decideVerdict({ ...all, violations: [], stuck: undefined })).toEqual({
      verdict: 'vacuous',
      reason: '"torn-tail" never happened (to allow this, remove it from `sometimes`)',
      asExpected: false,
    });
    expect(decideVerdict({ violations: [], stuck: undefined, unmet: [], expect: held })).toEqual({
      verdict: 'held',
      reason: null,
      asExpected: true,
    });
  });

  it('ignores counts that only a share of many seeds must reach', () => {
    const { verdict } = decideVerdict({ violations: [], stuck: undefined, unmet: [ofShare], expect: held });
    expect(verdict).toBe('held');
  });

  it('expects violations by the named properties and by no other', () => {
    const expectPersisted = { kind: 'violated', names: ['persisted', 'ordered'] } as const;
    const accepts = (...violations: Violation[]) =>
      decideVerdict({ violations, stuck: undefined, unmet: [], expect: expectPersisted }).asExpected;
    expect(accepts(by('persisted'))).toBe(true);
    expect(accepts(by('persisted'), by('exactly-once'))).toBe(false);
    expect(accepts()).toBe(false);
  });

  it('counts a stuck run as a violation of the undecided property', () => {
    const stuck = (property: string, ...violations: Violation[]) => {
      const undecidedCheck = { property, check: 'probe-unaccepted' };
      const expect = { kind: 'violated', names: ['liveness'] } as const;
      return decideVerdict({ violations, stuck: 'nothing is accepted', undecidedCheck, unmet: [], expect });
    };
    expect(stuck('liveness')).toMatchObject({ verdict: 'stuck', asExpected: true });
    expect(stuck('persisted')).toMatchObject({ verdict: 'stuck', asExpected: false });
    expect(stuck('liveness', by('ordered'))).toMatchObject({ verdict: 'violated', asExpected: false });
  });

  it('expects a stuck run if the scenario says so', () => {
    const expectStuck = { violations: [], unmet: [], expect: { kind: 'stuck' } } as const;
    expect(decideVerdict({ ...expectStuck, stuck: 'no quorum' }).asExpected).toBe(true);
    expect(decideVerdict({ ...expectStuck, stuck: undefined }).asExpected).toBe(false);
  });

  it('never expects a run that a limit cut short', () => {
    const limit = 'the bound of 500 events was reached';
    const cut = (expect: Expectation) =>
      decideVerdict({ violations: [], limit, stuck: undefined, undecidedCheck: null, unmet: [], expect });
    const found = { verdict: 'cut-short', reason: limit, asExpected: false };
    expect(cut({ kind: 'stuck' })).toEqual(found);
    expect(cut({ kind: 'violated', names: ['liveness'] })).toEqual(found);
  });
});
