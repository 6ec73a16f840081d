import { describe, expect, it } from 'vitest';
import type { CheckOptions } from '../../../../src/run/logs/check.ts';
import { checkLogs } from '../../../support/history-shorthand.ts';

function found(...texts: string[]): string[] {
  return checkLogs(texts).findings.map(({ kind, description }) => `${kind}: ${description}`);
}

const sent = `
  a broadcast 1=one
  a broadcast 2=two
  a broadcast 3=three
  a delivered 1
  a delivered 2
  a delivered 3`;

describe('a recorded history', () => {
  it('passes if all are shown the same', () => {
    const { verdict, findings, nodes, messages, deliveries } = checkLogs([
      `${sent}
       b delivered 1
       b delivered 2=two
       b delivered 3`,
    ]);
    expect({ verdict, findings, nodes, messages, deliveries }).toEqual({
      verdict: 'passed',
      findings: [],
      nodes: 2,
      messages: 3,
      deliveries: 6,
    });
  });

  it.each([
    ['a missing message', ['1', '3'], ['not-delivered: b never delivered 2, which a delivered']],
    ['a missing last message', ['1', '2'], ['not-delivered: b never delivered 3, which a delivered']],
    ['a doubled message', ['1', '2', '1', '3'], ['duplicated: b delivered 1 twice']],
    [
      'a reordered message',
      ['1', '3', '2'],
      [
        'out-of-order: b delivered 2 after 3, but a sent 2 first',
        expect.stringMatching(/^out-of-order: .*, but (a delivered 2|b delivered 3) first$/),
      ],
    ],
    [
      'an altered message',
      ['1', '2=too', '3'],
      ['altered: b delivered 2 as "too" instead of "two" (3 characters instead of 3; the first difference is at 2)'],
    ],
    ['an invented message', ['1', '2', '3', '4'], ['not-delivered: a never delivered 4, which b delivered']],
  ])('shows %s', (_, messages, findings) => {
    const deliveries = messages.map((message) => `b delivered ${message}`).join('\n');
    expect(found(`${sent}\n${deliveries}`)).toEqual(findings);
    // The order of the files does not matter.
    expect(found(deliveries, sent)).toEqual(findings);
  });

  it.each([
    [
      'messages of one sender in another order',
      ['a broadcast 1', 'a broadcast 2', 'a delivered 2', 'a delivered 1'],
      ['out-of-order: a delivered 1 after 2, but a sent 1 first'],
    ],
    [
      'a message before one that was acknowledged when it was sent',
      ['a broadcast 1', '1 acknowledged', 'b broadcast 2', 'a delivered 2', 'a delivered 1'],
      ['out-of-order: a delivered 1 after 2, but 1 was acknowledged or delivered before 2 was sent'],
    ],
    [
      'an acknowledged message that nobody is shown',
      ['a broadcast 1', '1 acknowledged', 'a broadcast 2', 'a delivered 2'],
      ['lost: 1 was acknowledged to a, and no client ever delivered it'],
    ],
    [
      'an acknowledged message that the only member skips before it leaves',
      ['a broadcast 1', 'a broadcast 2', '2 acknowledged', 'a broadcast 3', 'b delivered 1', 'b delivered 3', 'b left'],
      ['lost: 2 was acknowledged to a, and no client ever delivered it'],
    ],
    [
      'two members that get different messages next, and leave',
      ['a delivered 1', 'a delivered 2', 'a left', 'b delivered 1', 'b delivered 3', 'b left'],
      [
        'not-delivered: a client missed a message: every possible order of 2 and 3 leaves a gap in the deliveries of some client',
      ],
    ],
    [
      'a rejected message that somebody is shown',
      ['a broadcast 1', '1 rejected', 'a delivered 1'],
      ['unexpected: a delivered 1, which was rejected'],
    ],
    [
      'a message of another room',
      ['a broadcast 1 in x', 'a delivered 1 in y'],
      ['unexpected: a delivered 1 in y, but it was sent in x'],
    ],
    [
      'a message for somebody who has left',
      ['a broadcast 1', 'a delivered 1', 'a left', 'a broadcast 2', 'a delivered 2'],
      ['unexpected: a delivered 2 in general, but is not a member'],
    ],
    [
      'a member that is shown nothing',
      ['b joined', 'a broadcast 1', 'a delivered 1'],
      ['not-delivered: b never delivered 1, which a delivered'],
    ],
  ])('shows %s', (_, lines, findings) => {
    expect(found(lines.join('\n'))).toEqual(findings);
  });

  it.each([
    [
      'a member that comes later',
      ['a broadcast 1', 'a delivered 1', 'b joined', 'a broadcast 2', 'a delivered 2', 'b delivered 2'],
    ],
    ['a member that starts again', ['a broadcast 1', 'a delivered 1', 'a joined', 'a delivered 1']],
    [
      'a late member that replays older messages after a restart',
      ['a broadcast 1', 'b joined', 'a broadcast 2', 'b delivered 2', 'b restarted', 'b delivered 1', 'b delivered 2'],
    ],
    [
      'a message that takes effect after its sender gave up',
      ['a broadcast 1', '1 unknown', 'a broadcast 2', '1 acknowledged', 'b delivered 2', 'b delivered 1'],
    ],
    ['a log without broadcasts', ['a delivered 1', 'b delivered 1']],
    ['a broadcast that is logged late', ['a delivered 1', 'a broadcast 1', 'b delivered 1']],
    [
      'a message that is acknowledged while nobody is there',
      ['a broadcast 1', '1 acknowledged', 'b joined', 'a broadcast 2', 'b delivered 2'],
    ],
  ])('passes with %s', (_, lines) => {
    expect(found(lines.join('\n'))).toEqual([]);
  });

  it('blames the few who disagree, also if they come first', () => {
    const shown = (node: string, ...messages: number[]) =>
      messages.map((message) => `${node} delivered ${message}`).join('\n');
    const logs = [
      shown('x', 2, 1, 3),
      shown('a', 1, 2, 3),
      shown('b', 1, 2, 3),
      's broadcast 1\ns broadcast 2\ns broadcast 3',
    ];
    expect(checkLogs(logs).findings.map(({ nodeNames }) => nodeNames)).toEqual([['x'], ['a', 'x']]);
  });

  it('names the lines that show a violation: of the node, and of another one', () => {
    const [violation] = checkLogs([`${sent}\nb delivered 1`, 'b delivered 3\nb delivered 2\nc joined']).findings;
    expect(violation?.at).toEqual({ file: '2.jsonl', line: 2, description: 'b delivers 2' });
    expect(violation?.lines.map(({ file, line, description }) => `${file}:${line} ${description}`)).toEqual([
      '1.jsonl:2 a sends 2',
      '1.jsonl:3 a sends 3',
      '1.jsonl:5 a delivers 2',
      '1.jsonl:6 a delivers 3',
      '2.jsonl:1 b delivers 3',
      '2.jsonl:2 b delivers 2',
    ]);
  });

  it('says what it could not check', () => {
    expect(checkLogs(['a delivered 1', 'a delivered 2\nb joined'], { isUnfinished: true }).skippedChecks).toEqual([
      'whether anyone sent the delivered messages: no line has the event `broadcast`',
      'whether messages reach b: no line shows a delivery there',
      'whether acknowledged messages are kept: no line has the event `acknowledged`',
      'whether messages are altered: no line has a `body`',
      'whether all get the same order: no room has two nodes with deliveries',
      'whether messages keep real-time order: several files have no common order',
      'whether the first and last messages reach everyone: the recording is unfinished',
    ]);
    expect(checkLogs(['a broadcast 1']).verdict).toBe('inconclusive');
  });

  it.each([
    ['a broadcast 1; a delivered 1; a left; b joined; b delivered 2', 'anything is missing before 2'],
    ['b delivered 1; a broadcast 1', 'the order of sending holds for 1'],
    ['a broadcast 1; b delivered 1; a broadcast 2; 2 rejected', '2 would have arrived: the send was rejected'],
  ])('names the messages of %s that it has not tested', (events, line) => {
    expect(checkLine(events).skippedChecks.join()).toContain(`whether ${line}`);
  });

  it.each([
    [
      'is shown messages again',
      `${sent}\nb delivered 1\nb delivered 2\nb delivered 1\nb delivered 2\nb delivered 3`,
      'if b restarted and forgot the messages that it had delivered, log `restarted` at that time',
    ],
    ['comes late', `${sent}\nb delivered 3`, 'if b joined after the first message, log `joined` at that time'],
    ['is shown too little', `${sent}\nb delivered 1`, 'if the log ends while messages are in flight, use --unfinished'],
    [
      'shows its own messages at once',
      `${sent}\nb broadcast 4\nb delivered 1\nb delivered 4\nb delivered 2\nb delivered 3\na delivered 4`,
      'if b shows its own messages at once, log `delivered` when the server acknowledges them',
    ],
    ['has an own message altered', `${sent}\na broadcast 4=four\na delivered 4=for\nb joined`, null],
    ['misses a message', `${sent}\nb delivered 1\nb delivered 3`, null],
  ])('says what the log may lack if a client %s', (_, text, remedy) => {
    expect(checkLogs([text]).findings[0]?.remedy).toBe(remedy);
  });

  it('counts very many violations in one finding', () => {
    const lines = Array.from({ length: 1_200 }, (_, number) => `a delivered ${number}\na delivered ${number}`);
    const { findings, counts } = checkLogs([lines.join('\n')]);
    expect([findings.length, counts.violated]).toEqual([1, { duplicated: 1_200 }]);
  });

  it('cannot judge a loss under at-most-once, unless the log has all faults', () => {
    const log = ['b joined\na broadcast 1\na broadcast 2\nb delivered 2'];
    const guarantees = { delivery: 'at-most-once' } as const;
    expect(checkLogs(log, { guarantees }).verdict).toBe('inconclusive');
    expect(checkLogs(log, { guarantees, isComplete: true }).counts.violated).toEqual({ lost: 1 });
  });

  it.each(['connected', 'subscribed'] as const)('does not pass a gap in several files under to: %s', (to) => {
    const logs = ['a broadcast 1\na broadcast 2\na broadcast 3', 'b subscribed\nb delivered 1\nb delivered 3'];
    expect(checkLogs(logs, { guarantees: { to } }).verdict).toBe('inconclusive');
  });

  describe('under to: subscribed', () => {
    const check = (...lines: string[]) => checkLogs([lines.join('\n')], { guarantees: { to: 'subscribed' } }).counts;
    const send = (message: number) => `a broadcast ${message}\n${message} acknowledged`;
    const get = (...messages: number[]) => messages.map((message) => `b delivered ${message}`).join('\n');

    it('lets a restarted client replay what was sent between its subscriptions', () => {
      const before = ['b subscribed', send(1), get(1), 'b unsubscribed', send(2), 'b subscribed', send(3), get(3)];
      expect(check(...before, 'b restarted', get(1, 2, 3)).violated).toEqual({});
    });

    it('checks the order across the restart of a client that reports no subscription', () => {
      const counts = check('b joined', send(1), get(1), send(2), send(3), get(3), 'b restarted', get(2));
      expect(counts.violated).toEqual({ 'out-of-order': 1 });
    });

    it('keeps the subscription of a client that joins again without a leave', () => {
      const counts = check('b subscribed', 'b restarted', send(1), 'b joined', 'b subscribed', send(2), get(2));
      expect(counts.violated).toEqual({ lost: 1 });
    });

    it('expects no message before a subscription begins, or when it ends', () => {
      expect(check('b joined', send(1), 'b subscribed', send(2), 'b unsubscribed').exempted).toEqual([
        { kind: 'lost', reason: 'absent', count: 2 },
      ]);
    });
  });

  it('expects at a subscriber only the messages of its subscriptions', () => {
    const verdictOf = (...lines: string[]) =>
      checkLogs([lines.join('\n')], { guarantees: { to: 'connected' } }).verdict;
    const [missed, next] = ['a broadcast 1\n1 acknowledged', 'a broadcast 2\nb delivered 2'];
    expect(verdictOf('b subscribed', 'b unsubscribed', missed, 'b subscribed', next)).toBe('passed');
    expect(verdictOf('b subscribed', missed, next, 'b unsubscribed')).toBe('inconclusive');
    const complete = ['b joined', 'b subscribed', missed, next, 'b unsubscribed'].join('\n');
    expect(checkLogs([complete], { guarantees: { to: 'connected' }, isComplete: true }).verdict).toBe('failed');
  });
});

const checkLine = (events: string, options?: CheckOptions) => checkLogs([events.replaceAll(';', '\n')], options);

const toBoth = (message: number) => `a broadcast ${message}; a delivered ${message}; b delivered ${message}`;

describe('a node without deliveries', () => {
  const peers = 'a peer; b peer; c peer';
  const fromC = 'c broadcast 1; a delivered 1; b delivered 1';

  it.each([
    ['that sends', `${peers}; ${fromC}`, false],
    ['that sends nothing', `${peers}; ${toBoth(1)}`, false],
    ['that sends in a complete log', `${peers}; a joined; b joined; ${fromC}`, true],
    ['with deliveries in another room', `${peers}; c broadcast 0 in x; c delivered 0; ${fromC}`, false],
  ])('fails as a peer %s', (_, events, isComplete) => {
    expect(checkLine(events, { isComplete }).findings).toMatchObject([
      { description: 'c never delivered 1, which a delivered' },
    ]);
  });

  it.each([
    ['a client that only sends', fromC, 'c'],
    ['a peer that has stopped', `${peers}; c stopped; ${toBoth(1)}`, 'c'],
    ['a peer that joins later', `${peers}; ${toBoth(1)}; c joined`, 'c'],
    [
      'a peer of another room',
      `${peers}; ${toBoth(1)}; c broadcast 2 in x; c delivered 2; a delivered 2`,
      'c in general',
    ],
  ])('is named as %s', (_, events, name) => {
    const { verdict, skippedChecks } = checkLine(events);
    expect(verdict).toBe('passed');
    expect(skippedChecks.join()).toContain(`whether messages reach ${name}`);
  });
});

describe('a message that only its sender got', () => {
  const last = `${toBoth(1)}; a broadcast 2; a delivered 2`;
  const skipped = `${last}; ${toBoth(3)}`;
  const guarantees = { order: 'per-sender' } as const;

  it.each([
    ['inconclusive', 'without an outcome', skipped, false],
    ['inconclusive', 'if it is skipped in an unfinished log', skipped, true],
    ['inconclusive', 'if the log shows nobody else', 'a broadcast 1; a delivered 1', false],
    ['inconclusive', 'beside a healthy room', `${toBoth(1)}; a broadcast 2 in x; a delivered 2`, false],
    ['failed', 'if it is acknowledged', `${last}; 2 acknowledged`, false],
    ['passed', 'if it is rejected', `${last}; 2 rejected`, false],
    ['passed', 'if it may be in flight', last, true],
    ['passed', 'if the others have left', `${last}; b left`, false],
  ])('gives the verdict %s %s', (verdict, _, events, isUnfinished) => {
    expect(checkLine(events, { guarantees, isUnfinished }).verdict).toBe(verdict);
  });

  it('is a doubt also if the guarantees may allow its loss', () => {
    const { verdict } = checkLine(skipped, { guarantees: { ...guarantees, delivery: 'at-most-once' } });
    expect(verdict).toBe('inconclusive');
  });
});

it('is inconclusive if a final read has failed', () => {
  expect(checkLine(`${toBoth(1)}; c read-failed`)).toMatchObject({
    verdict: 'inconclusive',
    counts: { ledger: { total: 3, undecided: 1 } },
  });
});

it('finds a loss whose acknowledgement is in an earlier file than its broadcast', () => {
  const { findings } = checkLogs(['2 acknowledged', 'a broadcast 1\na broadcast 2\nb delivered 1']);
  expect(findings).toMatchObject([{ kind: 'lost', messageId: '2' }]);
});

describe('a log of 2,000 visitors without `joined`', () => {
  const count = 2_000;

  /** Visitor n gets the messages n and n + 1, and then logs `end`. Nobody gets the message "gone". */
  function visits(end: string | undefined): string {
    const lines = ['s broadcast 0'];
    for (let n = 0; n < count; n++) {
      if (n === count - 10) lines.push('t broadcast gone', 'gone acknowledged');
      lines.push(`s broadcast ${n + 1}`, `c${n} delivered ${n}`, `c${n} delivered ${n + 1}`);
      if (end !== undefined) lines.push(`c${n} ${end}`);
    }
    return lines.join('\n');
  }

  it.each([
    [undefined, count + 1],
    ['left', count - 1],
    ['stopped', count - 1],
  ])('names the first violation and each missing message, from few receivers, if visits end with %s', (end, missed) => {
    const { findings, counts } = checkLogs([visits(end)]);
    expect(findings.map(({ kind, messageId, nodeNames }) => [kind, messageId, nodeNames[0]])).toEqual([
      ['not-delivered', '0', 'c1'],
      ['lost', 'gone', expect.any(String)],
    ]);
    expect(findings[0]?.affectedMessageIds).toHaveLength(missed);
    expect(counts.isLowerBound).toBe(true);
    expect(counts.ledger.findings).toBeLessThan(50_000);
  });

  it.each(['left', 'stopped'])('names a skipped message that a receiver need not get, because it has %s', (end) => {
    const late = ['w', 'x', 'y', 'z'].map((node) => `${node} delivered ${count}`);
    const sent = ['u broadcast skipped', 'w delivered skipped', 'u broadcast last', 'w delivered last'];
    const skip = [...sent, 'y delivered last', `x ${end}`, `z ${end}`];
    const { findings } = checkLogs([[visits(end), ...late, ...skip].join('\n')]);
    expect(findings.flatMap(({ affectedMessageIds }) => affectedMessageIds)).toContain('skipped');
  });

  it('names each skipped message if the log is unfinished', () => {
    const { findings } = checkLogs([visits(undefined)], { isUnfinished: true });
    expect(findings[0]?.affectedMessageIds).toHaveLength(count - 1);
  });
});
