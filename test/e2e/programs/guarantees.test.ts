/** For each guarantee, a service that keeps it passes, and the same service with a planted bug fails. */
import { describe, expect, it } from 'vitest';
import { lateCrash, offline, oneSender, outcomeOf, runChat } from '../../support/fixture-chat.ts';

const lateOffline = { faults: [{ at: '750ms', disconnect: 'c2', for: '250ms' }] };

describe.each([
  // Guarantees, the service that keeps them, its scenario, its outcome under atomic broadcast, a bug, and its finding.
  [{ delivery: 'exactly-once' }, 'plain', offline, 'passed', 'no-dedupe', 'duplicated'],
  [{ delivery: 'at-least-once' }, 'no-dedupe', offline, 'duplicated', 'live', 'not-delivered'],
  [{ delivery: 'at-most-once' }, 'live', offline, 'not-delivered', 'double no-dedupe', 'duplicated'],
  [{ delivery: 'at-most-once' }, 'live', lateOffline, 'not-delivered', 'memory drop', 'lost'],
  [{ order: ['total', 'causal', 'real-time'] }, 'plain', offline, 'passed', 'echo', 'out-of-order'],
  [{ order: 'per-sender' }, 'echo', offline, 'out-of-order', 'swap', 'out-of-order'],
  [{ order: 'none' }, 'swap', {}, 'out-of-order', 'skip', 'not-delivered'],
  [{ to: 'members' }, 'plain', offline, 'passed', 'live', 'not-delivered'],
  [{ to: 'connected' }, 'live', lateOffline, 'not-delivered', 'skip', 'not-delivered'],
  [{ to: 'connected' }, 'live roles', oneSender, 'not-delivered, stuck', 'memory drop', 'lost'],
  [{ to: 'one' }, 'queue', {}, 'not-delivered, stuck', 'double', 'duplicated'],
  [{ to: 'one' }, 'queue roles', oneSender, 'not-delivered, stuck', 'memory drop', 'lost'],
  [{ persisted: true }, 'plain', lateCrash, 'passed', 'memory', 'lost'],
  [{ persisted: false }, 'memory', lateCrash, 'lost', 'drop', 'lost'],
])('%j, kept by the chat "%s"', (guarantees, traits, keys, strictOutcome, bug, finding) => {
  it('passes', () => {
    expect(outcomeOf(runChat(traits, { ...keys, guarantees }))).toBe('passed');
  });

  it(`is ${strictOutcome} under atomic broadcast`, () => {
    expect(outcomeOf(runChat(traits, keys))).toBe(strictOutcome);
  });

  it(`is ${finding} with the bug "${bug}"`, () => {
    expect(outcomeOf(runChat(`${traits} ${bug}`, { ...keys, guarantees }))).toBe(finding);
  });

  it('does not pass if nothing is delivered', () => {
    expect(runChat(`${traits} silent live`, { ...keys, guarantees }).verdict).not.toBe('passed');
  });
});
