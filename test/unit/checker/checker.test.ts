import { describe, expect, it } from 'vitest';
import { commonProperties } from '../../../src/checker/index.ts';
import type { ObservationName, Property, PropertyContext, PropertyFactory } from '../../../src/contract/index.ts';
import { checkScript } from '../../support/history-script.ts';
import { modestProperties } from '../../support/property-suite.ts';

/** A property that keeps its context. */
function listening(
  property: (context: PropertyContext) => Property,
  checks: Record<string, string> = {},
): PropertyFactory {
  return { name: 'listening', summary: 'listens', checks, create: property };
}

const descriptions = (history: string) =>
  checkScript(history, { properties: modestProperties }).violations.map(({ description }) => description);

describe('PropertyChecker', () => {
  it('keeps event, time, nodes and position of a violation', () => {
    const { violations } = checkScript(
      `c1 broadcasts a b
       s1 applies a b at 1
       c2 delivers b at 2`,
      { properties: modestProperties },
    );
    expect(violations).toEqual([
      {
        property: 'ordered',
        check: 'gap',
        event: 3,
        atUs: 3000,
        description: 'c2 got b (general#2), but skipped a',
        kind: 'not-delivered',
        related: 'b',
        nodes: [2],
        room: 'general',
        position: 2,
        messageId: 'a',
      },
    ]);
  });

  it('lists violations of one event in the order of the properties', () => {
    const { violations } = checkScript(
      `c1 broadcasts a b
       s1 applies a at 1
       s2 applies b at 1`,
      { properties: modestProperties },
    );
    expect(violations.map(({ property, event }) => `${property} ${event}`)).toEqual(['ordered 3', 'persisted 3']);
  });

  it('names a message that is delivered at an empty position', () => {
    const { violations } = checkScript('c1 broadcasts a\n c2 delivers a at 1\n c2 delivers a at 2', {
      properties: modestProperties,
      observes: ['broadcast', 'delivered'],
    });
    expect(violations[0]?.description).toBe('c2 got a as general#2, which is not its position');
  });

  it('names the limit of what is late, and the key that sets it', () => {
    const history = `c2 connects to g1
       c1 broadcasts a
       s1 applies a at 1
       waits 6000
       c2 delivers a at 1
       c1 learns a accepted`;
    const { violations } = checkScript(history, { properties: commonProperties });
    const late = violations.filter(({ check }) => check === 'late');
    expect(late.map(({ property, description }) => `${property}: ${description.split('; ')[1]}`)).toEqual([
      'bounded-latency: the limit is 5000 ms (deadlines.delivery)',
      'liveness: the limit is 5000 ms (deadlines.response)',
    ]);
  });

  it('ends the descriptions about things that never came with the given limit', () => {
    const checker = checkScript('c1 broadcasts a', { properties: commonProperties });
    checker.onDeadline('the limit after heal is 30s (heal.within)');
    expect(checker.violations.map(({ description }) => description)).toContain(
      'a has no outcome; the limit after heal is 30s (heal.within)',
    );
  });

  it('keeps the first few violations of a check, without repetitions', () => {
    const twice = checkScript(
      `c1 broadcasts a
       s1 applies a at 1
       c2 delivers a a a at 1
       c2 delivers a at 1
       c2 delivers a at 1`,
      { properties: modestProperties },
    );
    expect(twice.violations.filter(({ check }) => check === 'delivered-twice').map(({ position }) => position)).toEqual(
      [2, 3, 1],
    );
    const gaps = Array.from(
      { length: 40 },
      (_, index) => `c1 broadcasts t${index}\n s2 applies t${index} at ${2 * index + 2}\n`,
    );
    const drowned = checkScript(gaps.join(''), { properties: modestProperties });
    expect(drowned.violations).toHaveLength(16);
  });

  it('rejects a check that a property does not declare', () => {
    const hasty = listening((context) => ({
      broadcast: () => context.reportViolation('unheard-of', { description: 'no', nodes: [] }),
    }));
    expect(() => checkScript('c1 broadcasts a', { properties: [hasty] })).toThrow(/listening reports .*unheard-of/);
  });

  it('reports no liveness violation beyond the fault budget, but all others', () => {
    const history = `c1 broadcasts a b c
       c1 learns a accepted
       s1 applies a at 1
       c1 delivers a at 1
       c1 delivers a at 1
       healed
       overdue`;
    const checks = (beyondBudget: boolean) => {
      const { violations } = checkScript(history, { properties: commonProperties, beyondBudget });
      return [...new Set(violations.map(({ property, check }) => `${property}/${check}`))].sort();
    };
    expect(checks(true)).toEqual(['exactly-once/delivered-twice']);
    const dues = ['all-or-nothing/undelivered', 'liveness/unresolved', 'bounded-latency/unconnected'];
    expect(checks(false)).toEqual(expect.arrayContaining(dues));
  });

  it('knows only liveness checks that are declared', () => {
    for (const { checks, livenessChecks = [] } of commonProperties)
      expect(Object.keys(checks)).toEqual(expect.arrayContaining([...livenessChecks]));
  });

  it('returns what is still due', () => {
    const due = `c1 broadcasts a
       c1 learns a accepted
       s1 s2 apply a at 1
       c1 c2 deliver a at 1`;
    expect(checkScript(due, { properties: modestProperties }).pending()).toBe('c3 lacks a (general#1)');
    expect(checkScript(due.replace('c1 c2', 'c1'), { properties: modestProperties }).pending()).toBe(
      'c2 lacks a (general#1)',
    );
    const unapplied = `${due.replace('s1 s2', 's1')}\n s2 restores 0\n c3 delivers a at 1`;
    const open = checkScript(unapplied, { properties: modestProperties }).pending();
    expect(open).toBe('s2 has not applied a (general#1), which was delivered');
    const lost = checkScript('c1 broadcasts a\n c1 learns a accepted', { properties: modestProperties }).pending();
    expect(lost).toBe('a was confirmed, but is not in general');
  });

  it('names three clients that lack something, and counts the rest', () => {
    const history = (who: string) => `c1 broadcasts a b in crowd
       s1 applies a b at 1 in crowd
       ${who} deliver a b at 1 in crowd
       c3 delivers a at 1 in crowd
       overdue`;
    expect(descriptions(history('c1 c2 c5'))).toEqual([
      'c3 lacks b (crowd#2), c4 lacks a (crowd#1), c6 lacks a (crowd#1)',
    ]);
    expect(descriptions(history('c5'))).toEqual([
      'c1 lacks a (crowd#1), c2 lacks a (crowd#1), c3 lacks b (crowd#2), and 2 more lack something',
    ]);
  });

  it('names the place of a contract violation once', () => {
    const checker = checkScript('s1 breaks banned', { properties: commonProperties });
    checker.contractBroken(0, { check: 'threw', description: 'layout throws at chat.ts:1:1', where: 'chat.ts:1:1' });
    checker.contractBroken(1, { check: 'limit-exceeded', description: 'c1 runs without end' });
    expect(checker.violations.map(({ description, nodes }) => [description, nodes])).toEqual([
      ['s1 banned (chat.ts:7:3)', [7]],
      ['layout throws at chat.ts:1:1', []],
      ['c1 runs without end', [1]],
    ]);
  });

  it('lists checks that are not possible', () => {
    const notCheckedWith = (observes: readonly 'applied'[], disks: boolean) =>
      checkScript('', { properties: commonProperties, observes, disks }).skippedChecks.map(
        (description) => description.split(':')[0],
      );
    expect(checkScript('', { properties: commonProperties, disks: true }).skippedChecks).toEqual([]);
    expect(notCheckedWith(['applied'], true)).not.toContain('ordered');
    expect(notCheckedWith([], false)).toEqual([
      'ordered',
      'exactly-once',
      'exactly-once',
      'all-or-nothing',
      'all-or-nothing',
      'all-or-nothing',
      'persisted',
      'persisted',
      'persisted',
      'no-stale-reads',
      'liveness',
      'liveness',
      'liveness',
      'bounded-latency',
      'one-leader',
    ]);
  });

  it('passes every kind of event to its listeners', () => {
    const heard: string[] = [];
    const names = [
      ...([
        'broadcast',
        'outcome',
        'delivered',
        'resumed',
        'truncated',
        'connected',
        'disconnected',
        'becameLeader',
      ] as const),
      ...([
        'readStarted',
        'readReturned',
        'applied',
        'restored',
        'memberJoined',
        'memberLeft',
        'roomDeleted',
        'sometimes',
      ] as const),
      ...(['booted', 'crashed', 'lostPower', 'paused', 'unpaused', 'degraded', 'recovered'] as const),
      ...(['retired', 'outageStarted', 'outageEnded'] as const),
      ...(['requested', 'healed', 'settled', 'contractBroken'] as const),
    ];
    const property: Record<string, () => void> = {};
    for (const name of names) property[name] = () => heard.push(name);
    const checker = checkScript('', { properties: [listening(() => property as Property)] });
    heard.length = 0;
    const message = { id: 'a', bytes: new Uint8Array([97]) };
    checker.broadcast(1, 'general', 'a');
    checker.outcome(1, 'general', 'a', 'unknown', 'no reason');
    checker.delivered(1, 'general', 1, message);
    checker.resumed(1, 'general', 0);
    checker.truncated(1, 'general', 1, 1);
    checker.connected(1, 7);
    checker.disconnected(1);
    checker.becameLeader(7, 1, 1);
    checker.readStarted(1, 1, 'general');
    checker.readReturned(1, 1, 1, [], 0, 1);
    checker.applied(7, 'general', 1, message);
    checker.restored(7, 'general', 1);
    checker.memberJoined(7, 'general', 1, 'j', 0);
    checker.memberLeft(7, 'general', 1, 'l', 0);
    checker.roomDeleted(7, 'general', 1);
    checker.sometimes(7, 'rare');
    checker.booted(1, 2);
    checker.crashed(1);
    checker.lostPower(1);
    checker.paused(2);
    checker.unpaused(2);
    checker.degraded(7);
    checker.recovered(7);
    checker.retired(2);
    const cut = { from: new Set([1]), to: new Set([2]) };
    checker.outageStarted(cut);
    checker.outageEnded(cut);
    checker.requested(1, { kind: 'connect' });
    checker.healed();
    checker.settled();
    checker.contractBroken(1, { check: 'threw', description: 's1 throws' });
    expect(heard).toEqual(names);
  });

  it('gives every property the history so far', () => {
    let history: PropertyContext['history'] | undefined;
    const looking = listening((context) => {
      history = context.history;
      return {};
    });
    checkScript(
      `c1 broadcasts a b
       c4 wants join j
       s1 applies a at 1
       s1 adds c4 by j behind 1
       c1 learns a accepted
       c2 crashes
       c2 boots
       c3 crashes`,
      { properties: [looking] },
    );
    expect(history?.messageAt('general', 1)?.id).toBe('a');
    expect(history?.messageAt('general', 2)).toBeUndefined();
    expect(history?.lengthOf('general')).toBe(1);
    expect(history?.lengthOf('nowhere')).toBe(0);
    expect([history?.positionOf('a'), history?.positionOf('b'), history?.positionOf('z')]).toEqual([
      1,
      undefined,
      undefined,
    ]);
    expect([history?.outcomeOf('a'), history?.outcomeOf('b')]).toEqual(['accepted', undefined]);
    expect([1, 2].map((position) => history?.isMember('general', 4, position))).toEqual([false, true]);
    expect(history?.isMember('nowhere', 4, 1)).toBe(false);
    expect([1, 2, 3].map((node) => history?.incarnationOf(node))).toEqual([1, 2, 1]);
    expect([1, 2, 3].map((node) => history?.isUp(node))).toEqual([true, true, false]);
  });

  it('says to whom the next message is due: to anybody if joins are not reported', () => {
    const history = 'c4 wants join j\n s1 adds c4 by j behind 0\n c3 wants leave l\n c5 wants join k';
    const may = (observes: readonly ObservationName[]) => {
      const checker = checkScript(history, { properties: [], observes });
      return [1, 3, 4, 5].filter((client) => checker.mustGetNextMessage('general', client));
    };
    expect(may(['applied', 'memberJoined', 'memberLeft'])).toEqual([1, 4]);
    expect(may(['applied'])).toEqual([1, 3, 4, 5]);
  });

  it('says that nothing is due in a deleted room, but again in a new one of the same name', () => {
    const history = `s1 wants delete
      s1 deletes behind 0
      c1 wants join j in general~2
      s1 adds c1 by j behind 0 in general~2`;
    const checker = checkScript(history, { properties: [] });
    const silent = checkScript('s1 wants delete\n s1 deletes behind 0', { properties: [], observes: ['roomDeleted'] });
    expect([checker, silent].map((each) => each.mustGetNextMessage('general', 1))).toEqual([false, false]);
    expect([1, 2].map((client) => checker.mustGetNextMessage('general~2', client))).toEqual([true, false]);
  });
});
