/** Each exemption with a history that it covers, and with the nearest histories that it must not cover. */

import { describe, expect, it } from 'vitest';
import { LedgerBuilder } from '../../../../src/checker/messages/ledger.ts';
import { type CheckOptions, checkHistory } from '../../../../src/run/logs/check.ts';
import { Recording } from '../../../../src/run/logs/recording.ts';
import { logLine } from '../../../support/history-shorthand.ts';
import { causesOf } from '../../../support/results.ts';

type Line = Readonly<Record<string, unknown>> & { readonly time: number };

const at = (seconds: number, events: string): Line[] =>
  events.split(';').map((event) => ({ ...JSON.parse(logLine(event)), time: seconds * 1000 }));

const fault = (fromSeconds: number, toSeconds: number, place: object = {}): Line[] => [
  { event: 'fault', scope: 'crash', node: 'db', ...place, time: fromSeconds * 1000 },
  { event: 'recovered', scope: 'crash', node: 'db', ...place, time: toSeconds * 1000 },
];

const acknowledged = (seconds: number, id = 'm') => at(seconds, `a broadcast ${id}; ${id} acknowledged`);
const arrives = (seconds: number, id = 'm') => at(seconds, `a delivered ${id}; b delivered ${id}`);
const works = (seconds: number, id: string) => [...acknowledged(seconds, id), ...arrives(seconds + 0.1, id)];
const fails = (seconds: number, id = 'm') => [...at(seconds, `a broadcast ${id}`), ...at(seconds + 1, `${id} unknown`)];

/** Both clients reach `db` through `api`. `metrics` talks only to `dashboard`. */
const start: readonly Line[] = [
  { event: 'contact', scope: 'client', node: 'a', peer: 'api', time: 0 },
  { event: 'contact', scope: 'client', node: 'b', peer: 'api', time: 0 },
  { event: 'contact', scope: 'server', node: 'api', peer: 'db', time: 0 },
  { event: 'contact', scope: 'server', node: 'metrics', peer: 'dashboard', time: 0 },
  ...at(0, 'a joined; b joined; a subscribed; b subscribed'),
  ...works(1, 'first'),
];

function checkFiles(files: readonly (readonly object[])[], options: CheckOptions) {
  const recording = new Recording();
  // Lines with equal times keep their order, as in an export.
  const inSequence = (line: object) =>
    'event' in line && line.event === 'options' ? { ...line, sequenced: true } : line;
  for (const [index, lines] of files.entries())
    recording.read(
      `${index}.jsonl`,
      [{ event: 'options' }, ...lines].map((line) => JSON.stringify(inSequence(line))),
    );
  expect(recording.errors).toEqual([]);
  return checkHistory(recording, options);
}

function check(options: CheckOptions, ...parts: readonly Line[][]) {
  // A queue gives the first message only to b.
  const isExtra = ({ event, node }: Line) => options.guarantees?.to === 'one' && event === 'delivered' && node === 'a';
  const lines = [...start.filter((line) => !isExtra(line)), ...parts.flat()].sort(
    (one, other) => one.time - other.time,
  );
  return checkFiles([lines], { isComplete: true, healWithinMs: 60_000, ...options });
}

/** The kinds of findings, or else the verdict and its exemptions. */
function outcome(options: CheckOptions, ...parts: readonly Line[][]): string {
  const { verdict, findings, counts } = check(options, ...parts);
  const reasons = new Set(counts.exempted.map(({ reason }) => reason));
  return findings.map(({ kind }) => kind).join() || [verdict, ...reasons].join(' ');
}

const atMostOnce = { guarantees: { delivery: 'at-most-once' } } as const;
const connected = { guarantees: { to: 'connected' } } as const;
const queue = { guarantees: { to: 'one', persisted: false, delivery: 'at-least-once' } } as const;
const inMemory = { guarantees: { persisted: false } } as const;
const withinASecond = { latencyMs: 1000 };

describe('a fault near a message that is lost at 100 s', () => {
  it.each([
    ['of a server behind another', fault(99, 101)],
    ['of the sender', fault(99, 101, { scope: 'client', node: 'a' })],
    ['of a used link', fault(99, 101, { scope: 'server', peers: ['api'] })],
    ['that ends heal.within before', fault(30, 40)],
    ['that begins heal.within later', fault(160, 161)],
  ])('exempts it: %s', (_, lines) => {
    expect(outcome(atMostOnce, lines, acknowledged(100))).toMatch(/^passed (may-miss|not-persisted)$/);
  });

  it.each([
    ['of a server that no traffic has reached', fault(99, 101, { node: 'metrics' })],
    ['of another client', fault(99, 101, { scope: 'client', node: 'c' })],
    ['of an unused link', fault(99, 101, { scope: 'client', node: 'a', peers: ['db'] })],
    ['that only delays', fault(99, 101, { scope: 'network', onlyDelays: true })],
    ['that ends too early', fault(30, 39)],
    ['that begins too late', fault(161, 162)],
    ['after which the path has worked', [...fault(70, 80), ...works(90, 'proof')]],
    ['that begins after the skip', [...works(101, 'later'), ...fault(102, 103)]],
  ])('does not exempt it: %s', (_, lines) => {
    expect(outcome(atMostOnce, lines, acknowledged(100))).toBe('lost');
  });

  it('does not exempt it if the program has exited by itself', () => {
    const exit = fault(99, 101, { name: 'exit', node: 'api' });
    expect(outcome(inMemory, exit, acknowledged(100))).toBe('lost');
    expect(outcome({}, exit, fails(100))).toBe('send-failed');
    expect(outcome(inMemory, fault(99, 101, { name: 'exit', node: undefined }), acknowledged(100))).toBe('lost');
    expect(outcome(inMemory, fault(90, 91), exit, acknowledged(100))).toBe('passed not-persisted');
  });

  it('leaves it undecided if no line has a time', () => {
    const lines = [...start, ...fault(30, 40), ...acknowledged(100)].map(({ time: _, ...line }) => line);
    expect(checkFiles([lines], { ...atMostOnce, isComplete: true }).questions[0]?.remedy).toContain(
      'give each line a `time`',
    );
  });
});

describe('a loss 3 s after a restart, once a later message has passed', () => {
  const isOfDatabase = ({ peer }: Line) => peer === 'db';
  const verdictOf = (options: CheckOptions, contacts: readonly Line[], lost: readonly Line[]) => {
    const lines = [...contacts, ...fault(96, 97, { node: 'api' }), ...works(98, 'proof'), ...lost];
    const { verdict, findings } = checkFiles([lines], { isComplete: true, ...options });
    return findings.map(({ kind }) => kind).join() || verdict;
  };
  const oneServer = start.filter((line) => !isOfDatabase(line));

  it.each([atMostOnce, connected])('is a finding if the only server has acknowledged the message: %j', (options) => {
    expect(verdictOf(options, oneServer, acknowledged(100))).toBe('lost');
  });

  it.each([atMostOnce, connected])('is exempt if the message may have taken another route: %j', (options) => {
    expect(verdictOf(options, start, acknowledged(100))).toBe('passed');
    expect(verdictOf(options, oneServer, fails(100))).toBe('passed');
  });
});

describe('an exit of a server', () => {
  it.each([
    ['of a client', { scope: 'client', node: 'a' }],
    ["of a client's link", { scope: 'client', node: 'a', peers: ['api'] }],
    ['that is a command', { scope: 'server', node: 'api', name: 'command' }],
  ])('exempts no loss after a fault %s', (_, place) => {
    const exit = fault(99, 101, { name: 'exit', node: 'api' });
    expect(outcome(inMemory, fault(90, 91, place), exit, acknowledged(100))).toMatch(/^(lost|passed unacknowledged)$/);
  });
});

describe("an operator's command", () => {
  const command = (from: number, to: number, node = 'db') =>
    fault(from, to, { scope: 'server', node, name: 'command' });

  it('exempts a tolerated loss on its path, until the path works again', () => {
    expect(outcome(atMostOnce, command(99, 101), acknowledged(100))).toBe('passed may-miss');
    expect(outcome({}, command(99, 101), acknowledged(100))).toBe('lost');
    expect(outcome(atMostOnce, command(99, 101, 'metrics'), acknowledged(100))).toBe('lost');
    expect(outcome(atMostOnce, command(70, 80), works(90, 'proof'), acknowledged(100))).toBe('lost');
  });

  it('exempts no delay, and does not end another fault', () => {
    expect(outcome(withinASecond, command(99, 105), acknowledged(100), arrives(105))).toBe('late');
    const pause = fault(91, 105, { scope: 'server' });
    expect(outcome(withinASecond, command(90, 92), pause, acknowledged(100), arrives(105))).toBe('passed delayed');
  });
});

describe('under a history of an hour, a step of a clock', () => {
  const anHour = { guarantees: { history: { ageUs: 3_600_000_000 } } };
  const step = (seconds: number, bySeconds: number, node = 'db', scope = 'server') =>
    fault(seconds, seconds, { scope, node, name: 'clock-step', stepMs: bySeconds * 1000 });
  const read = (seconds: number) => ({ event: 'read', node: 'a', extent: 'final', time: seconds * 1000 });
  /** The read at 200 s lacks the message of 100 s. */
  const unread = [...works(100, 'm'), { ...read(200), messages: ['first'] }];

  it.each([
    ['that takes its age to an hour', step(150, 3500)],
    ['in two parts', [...step(150, 2000), ...step(150, 2000)]],
    ['that is undone later', [...step(150, 4000), ...step(160, -4000)]],
    ['before the sending, if another server may stamp it', step(50, 4000)],
    ['back, of a server that may stamp it', step(50, -4000, 'api')],
  ])('exempts a message that a read lacks: %s', (_, lines) => {
    expect(outcome(anHour, lines, unread)).toBe('passed clock-step');
  });

  it.each([
    ['that is a second too small', step(150, 3499)],
    ['back', step(150, -4000)],
    ['of all servers, before the sending', [...step(50, 4000), ...step(50, 4000, 'api')]],
    ['after the read', step(201, 4000)],
    ['of a server that no traffic has reached', step(150, 4000, 'metrics')],
    ['of a client', step(150, 4000, 'a', 'client')],
  ])('does not exempt it: %s', (_, lines) => {
    expect(outcome(anHour, lines, unread)).toBe('lost');
  });

  it('exempts a missing delivery, unless it was skipped or overdue before', () => {
    expect(outcome(anHour, acknowledged(100), step(110, 4000))).toBe('passed clock-step');
    expect(outcome({}, acknowledged(100), step(110, 4000))).toBe('lost');
    expect(outcome(anHour, acknowledged(100), works(105, 'later'), step(110, 4000))).toBe('lost');
    expect(outcome(anHour, acknowledged(100), step(170, 4000))).toBe('lost');
  });
});

describe('a message is overdue', () => {
  it('even if it comes later', () => {
    expect(outcome({}, fault(90, 110), acknowledged(100), arrives(170))).toBe('passed');
    expect(outcome({}, fault(90, 110), acknowledged(100), arrives(171))).toBe('late');
  });

  it('even if a second fault follows', () => {
    expect(outcome({}, acknowledged(100), fault(150, 300), arrives(301))).toBe('passed');
    expect(outcome({}, acknowledged(100), fault(170, 300), arrives(301))).toBe('late');
  });

  it('even if the client then leaves', () => {
    const missed = [...acknowledged(100), ...at(101, 'a delivered m')];
    expect(outcome({}, missed, at(150, 'b left'))).toBe('inconclusive absent');
    expect(outcome({}, missed, at(170, 'b left'))).toBe('late');
  });

  it('even if a restarted client gets it behind a duplicate', () => {
    const missed = [...acknowledged(100), ...at(101, 'a delivered m')];
    expect(outcome({}, missed, at(300, 'b restarted; b delivered first; b delivered m'))).toBe('late');
  });

  it('even at its sender, where it may be a local echo', () => {
    const deliveries = [...at(101, 'b delivered m'), ...at(300, 'a delivered m')];
    expect(outcome({ guarantees: { order: 'none' } }, acknowledged(100), deliveries)).toBe('late');
  });

  it('unless the backlog before it shrinks', () => {
    const job = (sentSeconds: number) => [...acknowledged(sentSeconds, 'job'), ...at(150, 'b delivered job')];
    expect(outcome(queue, job(99), acknowledged(100), fault(200, 201))).toContain('passed');
    expect(outcome(queue, job(140), acknowledged(100), fault(200, 201))).toBe('lost');
  });
});

describe('a wait that no delivery ends', () => {
  const p99 = (limitUs: number) => ({ percentiles: [{ percent: 99, limitUs }] });
  const missed = [...acknowledged(100), ...at(100.1, 'a delivered m')];

  it('misses a percentile once it is over the limit', () => {
    expect(outcome(p99(500_000), missed, at(101, 'b left'))).toBe('late');
    expect(outcome(p99(500_000), missed, at(100.2, 'b left'))).toBe('passed absent');
    expect(outcome({ ...p99(500_000), isUnfinished: true }, missed, at(101, 'c joined'))).toBe('late');
  });

  it('is in flight for as long as a percentile allows', () => {
    expect(outcome({ ...p99(30_000_000), isUnfinished: true }, missed, at(110, 'c joined'))).toBe('passed unfinished');
  });

  it('is a doubt after 5 s, also in a complete log', () => {
    expect(outcome({}, missed, at(107, 'b left'))).toBe('inconclusive absent');
  });
});

it('lets a fault explain a line of the same time, in either order', () => {
  const [begins, ends] = fault(101, 102);
  const [skips] = at(101, 'b delivered next');
  const before = [...start, ...works(99, 'other'), ...acknowledged(100), ...acknowledged(100.5, 'next')];
  for (const tied of [
    [begins, skips],
    [skips, begins],
  ]) {
    const recording = new Recording();
    const lines = [...before, ...at(100.6, 'a delivered m; a delivered next'), ...tied, ends];
    recording.read(
      'log.jsonl',
      lines.map((line) => JSON.stringify(line)),
    );
    expect(checkHistory(recording, { ...atMostOnce, isComplete: true }).verdict).toBe('passed');
  }
});

it('reads the pending entry of an export that has no text yet', () => {
  const listed = (seconds: number, node: string, entry: object) => ({
    event: 'listed',
    node,
    messages: ['first', entry],
    time: seconds * 1000,
  });
  const streams = [
    listed(100.1, 'b', { message: '(empty)', body: '', pending: true }),
    listed(100.2, 'b', { message: 'm' }),
  ];
  expect(outcome({}, acknowledged(100), streams, at(100.3, 'a delivered m'))).toBe('passed');
});

describe('a fault without an end', () => {
  const open = (place: object = {}) => fault(50, 51, { scope: 'network', ...place }).slice(0, 1);

  it('exempts a loss soon after it', () => {
    expect(outcome(atMostOnce, open(), acknowledged(100))).toBe('passed may-miss');
  });

  it('leaves a later loss in doubt, unless it is permanent', () => {
    const { verdict, questions } = check(atMostOnce, open(), acknowledged(1000));
    expect([verdict, questions[0]?.remedy]).toEqual(['inconclusive', expect.stringContaining('log `recovered`')]);
    expect(outcome(atMostOnce, open({ permanent: true }), acknowledged(1000))).toBe('passed may-miss');
  });
});

describe('an error of a handler', () => {
  const error = (seconds: number) =>
    fault(seconds, seconds, { scope: 'client', node: 'b', onlyDelays: true, failedMessage: 'm' });
  const again = (seconds: number) => at(seconds, 'b delivered m');

  it('explains one further delivery of its message', () => {
    expect(outcome({}, works(100, 'm'), error(101), again(102))).toBe('passed handler-error');
    expect(outcome({}, works(100, 'm'), error(101), again(102), again(103))).toBe('duplicated');
    expect(outcome({}, works(100, 'm'), error(101), again(102), error(102.5), again(103))).toBe('passed handler-error');
  });
});

describe('an overload', () => {
  const overload = (seconds: number): Line[] => [{ event: 'node-overloaded', time: seconds * 1000 }];

  it('excuses a send that fails within its second, and no loss', () => {
    expect(outcome({}, overload(99.5), fails(100))).toBe('passed unacknowledged');
    expect(outcome({}, overload(98.5), fails(100))).toBe('send-failed');
    expect(outcome(atMostOnce, overload(99.5), acknowledged(100))).toBe('lost');
  });

  it('restarts heal.within, and exempts no deadline', () => {
    expect(outcome({}, acknowledged(100), overload(150), arrives(200))).toBe('passed');
    expect(outcome(withinASecond, acknowledged(100), overload(100.5), arrives(102))).toBe('late');
  });
});

describe('a stated latency', () => {
  it.each([
    ['the log ends', { isUnfinished: true }, (seconds: number) => at(seconds, 'c joined')],
    ['the clients leave', {}, (seconds: number) => at(seconds, 'a left; b left')],
    ['a server forgets it', inMemory, (seconds: number) => fault(seconds, 110)],
    ['a fault delays it', {}, (seconds: number) => [...fault(seconds, 110), ...arrives(111)]],
  ])('holds for a missing message until %s', (_, options, end) => {
    expect(outcome({ ...withinASecond, ...options }, acknowledged(100), end(101))).toContain('passed');
    expect(outcome({ ...withinASecond, ...options }, acknowledged(100), end(102))).toBe('late');
  });

  it('does not hold for a tolerated loss, even if the clients leave much later', () => {
    const lost = [...fault(99, 101), ...acknowledged(100)];
    expect(outcome({ ...withinASecond, ...inMemory }, lost, at(300, 'a left; b left'))).toBe('passed not-persisted');
  });

  it('holds again after a fault', () => {
    expect(outcome(withinASecond, fault(10, 11), acknowledged(100), arrives(102))).toBe('late');
  });
});

describe('a subscription that ends instead of bringing the message', () => {
  const missed = [...acknowledged(100), ...at(100.1, 'a delivered m')];
  it.each([
    ['inconclusive connection-ended', at(101, 'b unsubscribed')],
    ['not-delivered', at(110, 'b unsubscribed')],
    ['passed may-miss', [...fault(90, 91, { scope: 'client', node: 'b' }), ...at(110, 'b unsubscribed')]],
    ['not-delivered', [...fault(109, 111, { scope: 'client', node: 'b' }), ...at(110, 'b unsubscribed')]],
    ['passed absent', at(101, 'b joining in other; b unsubscribed')],
    ['passed absent', at(99, 'b unsubscribed')],
  ])('is %s', (expected, lines) => {
    expect(outcome(connected, missed, lines)).toBe(expected);
  });
});

describe('a complete log is no pass', () => {
  it('if a member joins again instead of getting a message', () => {
    expect(check({}, acknowledged(100), at(101, 'a delivered m; b joined')).questions).toMatchObject([
      { remedy: 'log `left`' },
    ]);
  });

  it('if a member never subscribes', () => {
    expect(check(connected, at(50, 'c joined'), works(100, 'm')).questions).toMatchObject([
      { remedy: 'log `subscribed` or `left`' },
    ]);
  });
});

it('counts a queue as recovered once a job has arrived, and its idle consumers are back', () => {
  const options = { guarantees: { to: 'one', delivery: 'at-most-once' } } as const;
  const history = [fault(70, 80), acknowledged(90, 'job'), at(91, 'b delivered job'), acknowledged(100)];
  expect(check(options, ...history).counts.violated.lost).toBeUndefined();
  expect(check(options, ...history, at(81, 'a subscribed')).counts.violated.lost).toBe(1);
});

it('does not call an undelivered job late while any worker that may hold it has not recovered', () => {
  const options = { ...queue, ...withinASecond };
  const job = (seconds: number, id: string, worker: string) => [
    ...acknowledged(seconds, id),
    ...at(seconds + 0.1, `${worker} delivered ${id}`),
  ];
  const history = [
    at(2, 'c joined; c subscribed'),
    fault(70, 80, { scope: 'network' }),
    job(90, 'one', 'a'),
    job(91, 'two', 'b'),
    acknowledged(100),
    fault(103, 104),
  ];
  expect(check(options, ...history).counts.violated.late).toBeUndefined();
  expect(check(options, ...history, job(92, 'three', 'c')).counts.violated.late).toBe(1);
});

it('counts the backlog of other rooms as progress', () => {
  const older = at(99, 'a joined in side; b joined in side; a broadcast older in side');
  expect(outcome({}, older, acknowledged(100), arrives(150, 'older'), arrives(200))).toBe('passed');
});

describe('a job that is sent at 100 s, and repeats at 400 s', () => {
  const repeated = [
    ...at(100, 'a broadcast m'),
    ...at(101, 'm acknowledged; b delivered m'),
    ...at(400, 'b delivered m'),
  ];
  /** Here, a is only a producer. */
  const outcomeWith = (lines: readonly Line[], options: CheckOptions = {}) => {
    const ofQueue = start.filter(
      ({ event, node }) => node !== 'a' || (event !== 'delivered' && event !== 'subscribed'),
    );
    const all = [...ofQueue, ...repeated, ...lines].sort((one, other) => one.time - other.time);
    const { findings, counts } = checkFiles([all], { isComplete: true, healWithinMs: 60_000, ...queue, ...options });
    return [...findings.map(({ check }) => check), ...counts.exempted.map(({ reason }) => reason)].join();
  };
  const otherWorker = at(2, 'c joined; c subscribed');

  it.each([
    ['a crash of a server, long after the job', fault(390, 391)],
    ['a pause of its worker', fault(100.5, 110, { scope: 'client', node: 'b' })],
    ['a crash of another worker', [...otherWorker, ...fault(102, 103, { scope: 'client', node: 'c' })]],
    ['a delay', fault(101, 101, { scope: 'network', onlyDelays: true })],
    ['a fault shortly before the send', fault(90, 91)],
    ['a retried send', at(100.5, 'm unknown')],
    ['a restart of its worker', at(102, 'b restarted')],
    ['a leave of its worker', at(102, 'b left; b joined')],
  ])('is tolerated after %s', (_, lines) => {
    expect(outcomeWith(lines)).toBe('at-least-once');
  });

  it.each([
    ['no fault', []],
    ['a fault of a server that no traffic has reached', fault(102, 103, { node: 'metrics' })],
    [
      'a fault of another producer',
      [...at(2, 'c joined; c broadcast x; x rejected'), ...fault(102, 103, { scope: 'client', node: 'c' })],
    ],
    ['a fault that ends too early', fault(30, 39)],
    ['a fault that another job has passed', [...fault(80, 81), ...acknowledged(90, 'x'), ...at(91, 'b delivered x')]],
    ['a fault after the repeat', fault(401, 402)],
    ['a leave of another worker', [...otherWorker, ...at(102, 'c left')]],
  ])('is a finding with %s', (_, lines) => {
    expect(outcomeWith(lines)).toBe('repeated');
  });

  it('has no deadline at the second worker', () => {
    const again = [...otherWorker, ...fault(390, 391), ...at(400, 'c delivered m')];
    expect(outcomeWith(again, withinASecond)).toBe('at-least-once');
  });

  it('is undecided if the log may lack faults', () => {
    expect(outcomeWith([], { isComplete: false })).toBe('unknown-fault');
  });
});

it('takes a join for a new membership if a late `subscribed` has followed the leave', () => {
  const rejoin = at(50, 'b left; b subscribed; b joined; b subscribed');
  expect(outcome({ guarantees: { to: 'subscribed' } }, rejoin, works(100, 'm'))).toBe('passed');
});

describe('a hold or a load', () => {
  const hold = (fromSeconds: number, toSeconds: number): Line[] => [
    { event: 'hold-started', time: fromSeconds * 1000 },
    { event: 'hold-ended', time: toSeconds * 1000 },
  ];
  const underLoad = (lines: readonly Line[]) => lines.map((line) => ({ ...line, underLoad: true }));

  const timesOut = (seconds: number) => [...at(seconds, 'a broadcast m'), ...at(seconds + 1.001, 'm unknown')];

  it('excuses a refusal', () => {
    expect(outcome({}, underLoad(fails(100)))).toBe('passed refused');
    expect(outcome({}, fails(100), hold(100.2, 100.4))).toBe('passed unacknowledged');
    expect(outcome({}, fails(100), hold(99, 102), hold(99.2, 99.4))).toBe('passed unacknowledged');
    expect(outcome({}, hold(98, 99), fails(100), hold(102, 103))).toBe('send-failed');
  });

  it('excuses a send that has waited in vain only if it is a hold', () => {
    expect(outcome({}, underLoad(timesOut(100)))).toBe('send-failed');
    expect(outcome({}, underLoad(timesOut(100)), hold(100.2, 100.4))).toBe('passed unacknowledged');
  });

  it('excuses a refusal that a client with an outbox reports', () => {
    const refused = [{ event: 'refused', message: 'm', time: 101_001 }];
    expect(outcome({}, refused, underLoad(timesOut(100)))).toBe('passed refused');
    expect(outcome({}, refused, timesOut(100))).toBe('send-failed');
  });

  it('excuses the sends that fail with a refused one, and no later send', () => {
    expect(outcome({}, underLoad(fails(100)), fails(100.5, 'next'))).toBe('passed refused');
    expect(outcome({}, underLoad(fails(100)), fails(102, 'next'))).toBe('send-failed');
    expect(outcome({}, underLoad(works(100, 'm')), fails(100, 'next'))).toBe('send-failed');
  });

  describe('and a connection that ends while a message is in flight', () => {
    const missed = [...at(100.1, 'a delivered m'), ...at(100.2, 'b unsubscribed; b subscribed')];
    const large = (lines: readonly Line[]) => lines.map((line) => ({ ...line, body: 'x'.repeat(2_000) }));

    it('is a doubt for an ordinary message', () => {
      expect(outcome(connected, acknowledged(100), missed)).toBe('inconclusive connection-ended');
      expect(outcome(connected, acknowledged(100), hold(99, 100.1), missed)).toBe('inconclusive connection-ended');
    });

    it('is a finding for a large message, or under load', () => {
      expect(outcome(connected, underLoad(acknowledged(100)), missed)).toBe('not-delivered');
      expect(outcome(connected, large(acknowledged(100)), large(missed))).toBe('not-delivered');
    });

    it("is allowed only after a refusal of the receiver's own send", () => {
      const refusalOf = (client: string) => underLoad(at(100.2, `${client} broadcast own; own unknown`));
      expect(outcome(connected, underLoad(acknowledged(100)), refusalOf('b'), missed)).toMatch(/^passed .*may-miss/);
      expect(outcome(connected, underLoad(acknowledged(100)), refusalOf('a'), missed)).toBe('not-delivered');
    });

    it('counts a refused message once, although its sender misses it for another reason', () => {
      const refusal = underLoad(at(100.2, 'b broadcast own; own unknown'));
      const { counts } = check(connected, refusal, at(101, 'b unsubscribed'));
      expect(counts.exempted).toEqual([{ kind: 'lost', reason: 'refused', count: 1 }]);
    });
  });

  it('exempts no loss', () => {
    const atMostOnce = { guarantees: { delivery: 'at-most-once' } } as const;
    expect(outcome(atMostOnce, underLoad(acknowledged(100)), hold(99, 101))).toBe('lost');
    expect(outcome({}, underLoad(fails(100)), hold(99, 101), at(102, 'a delivered m'))).toBe('not-delivered');
  });

  it('extends a deadline by the time in which any hold was active', () => {
    const holds = [...hold(100.2, 101), ...hold(100.5, 101.2)];
    expect(outcome(withinASecond, acknowledged(100), holds, arrives(101.9))).toBe('passed');
    expect(outcome(withinASecond, acknowledged(100), holds, arrives(102.1))).toBe('late');
    expect(outcome({}, acknowledged(100), holds, arrives(160.9))).toBe('passed');
    expect(outcome({}, acknowledged(100), holds, arrives(161.1))).toBe('late');
  });
});

describe('a failed send', () => {
  it('is a finding of its own without a fault, unless the message arrives', () => {
    expect(outcome({}, fails(100))).toBe('send-failed');
    expect(outcome({}, fails(100), arrives(102))).toBe('passed');
  });

  it('is expected at the members once a read returns it', () => {
    const read = { event: 'read', node: 'a', messages: ['first', 'm'], time: 200_000 };
    expect(outcome({}, fails(100), fault(100, 101), [read])).toBe('not-delivered');
  });

  it('is not exempted by a fault long after the next message has arrived', () => {
    expect(outcome({}, fails(100), fault(140, 141))).toBe('passed unacknowledged');
    expect(outcome({}, fails(100), works(102, 'next'), fault(140, 141))).toBe('send-failed');
  });

  it('needs a fault, and a delay counts only while the sender waits', () => {
    const delay = (seconds: number) => fault(seconds, seconds, { scope: 'network', onlyDelays: true });
    expect(outcome({}, fails(100), delay(100.5))).toBe('passed unacknowledged');
    expect(outcome({}, delay(99), fails(100), delay(102))).toBe('send-failed');
  });

  it('may find a dead connection long after the fault, but only once', () => {
    expect(outcome({}, fault(10, 11), fails(1000))).toBe('passed unacknowledged');
    expect(outcome({}, fault(10, 11), fails(1000), fails(1100, 'second'))).toBe('send-failed');
    const steady = Array.from({ length: 40 }, (_, nth) => fails(12 + 2 * nth, `m${nth}`));
    expect(outcome({}, fault(10, 11), ...steady)).toBe('send-failed');
  });
});

describe('a probe', () => {
  const probe = acknowledged(100).map((line) => ({ ...line, probe: true }));

  it('has no deadline but heal.within', () => {
    expect(outcome(withinASecond, probe, arrives(159))).toBe('passed');
    expect(outcome(withinASecond, probe, arrives(161))).toBe('late');
  });
});

describe('a log that may lack lines', () => {
  it('is inconclusive for a room without members', () => {
    const { verdict, questions } = check({ isComplete: false }, at(5, 'a broadcast m in attic; m acknowledged'));
    expect([verdict, questions[0]?.reason]).toEqual(['inconclusive', expect.stringContaining('room attic')]);
  });

  it.each([undefined, 'total', 'per-sender', 'none'] as const)(
    'expects at a subscriber the messages between two that it got: %s',
    (order) => {
      const sender = ['m1', 'm2', 'm3'].flatMap((id) => acknowledged(0, id));
      const verdictOf = (got: string) =>
        checkFiles([sender, at(0, `b subscribed; ${got}`)], { guarantees: { to: 'subscribed', order } }).verdict;
      expect(verdictOf('b delivered m2; b delivered m3')).toBe('inconclusive');
      expect(verdictOf('b delivered m1; b delivered m3')).toBe('failed');
    },
  );
});

describe('the ledger', () => {
  it('has one state for each message and receiver, and the fault behind each tolerated loss', () => {
    const cut = fault(9, 11, { scope: 'client', node: 'b', name: 'cut' });
    const rejected = at(20, 'a broadcast spam; spam rejected');
    expect(check(atMostOnce, cut, acknowledged(10), rejected, at(30, 'c joined')).counts.ledger).toEqual({
      total: 9,
      delivered: 2,
      notExpected: 5,
      tolerated: 1,
      findings: 1,
      undecided: 0,
      toleratedLosses: [
        {
          message: 'm',
          room: 'general',
          receiver: 'b',
          reason: 'may-miss',
          fault: { name: 'cut', nodes: ['b'], startUs: 9e6, endUs: 11e6 },
        },
      ],
      undecidedLosses: [],
    });
  });

  it('lists only the first losses', () => {
    const many = Array.from({ length: 60 }, (_, nth) => acknowledged(10, `m${nth}`));
    const { tolerated, toleratedLosses } = check(atMostOnce, fault(9, 11), ...many).counts.ledger;
    expect([tolerated, toleratedLosses.length]).toEqual([120, 100]);
  });

  it('asserts its sum', () => {
    expect(() => new LedgerBuilder({ nameOfNode: String }).close(1)).toThrow('assertion failed');
  });
});

describe('the longest outage', () => {
  const outageOf = (...parts: Line[][]) => check({}, ...parts).counts.longestOutage;

  it('leaves out the idle time around it', () => {
    const failures = [...fails(100, 'm1'), ...fails(130, 'm2')];
    expect(outageOf(fault(10, 11), failures, works(900, 'm3'), fails(999))?.durationUs).toBe(30e6);
  });

  it('begins when the fault has ended', () => {
    expect(outageOf(acknowledged(100), arrives(140))).toBeNull();
    expect(outageOf(fault(90, 130), acknowledged(100), arrives(140))).toMatchObject({
      startUs: 130e6,
      durationUs: 10e6,
    });
  });

  it('names the one receiver that gets nothing', () => {
    const onlyToA = [20, 50, 80].flatMap((time) => at(time, `a broadcast m${time}; a delivered m${time}`));
    const outage = outageOf(fault(10, 11), onlyToA, works(90, 'last'));
    expect(outage).toEqual({ receiver: 'b', room: 'general', startUs: 20e6, durationUs: 60e6 });
  });
});

it('a silent member in a file of its own leaves acknowledged messages undecided', () => {
  const sender = [...at(0, 'a joined'), ...acknowledged(1), ...at(2, 'a delivered m')];
  const files = [sender, at(0, 'b joined; b delivered m'), at(0, 'c joined')];
  expect(checkFiles(files, { isComplete: true }).questions).toMatchObject([
    { reason: expect.stringMatching(/^c never delivered m .*several files/) },
  ]);
});

describe('under crash-stop, a server without persistence', () => {
  const crashStop = [{ event: 'options', crashStop: true, time: 0 }];
  const stops = fault(101, 102).slice(0, 1);

  it('may take a message with it, but not a later one', () => {
    expect(outcome(inMemory, crashStop, acknowledged(100), stops)).toBe('passed not-persisted');
    expect(outcome(inMemory, crashStop, stops, acknowledged(200))).toBe('lost');
  });

  it('exempts no disagreement among correct clients', () => {
    const history = [...acknowledged(100), ...at(100.5, 'b delivered m'), ...stops];
    expect(outcome(inMemory, history)).toBe('passed not-persisted');
    expect(outcome(inMemory, crashStop, history)).toBe('not-delivered');
  });

  it('violates only uniformity if the client with the message stops too', () => {
    const history = [...crashStop, ...acknowledged(100), ...at(100.5, 'b delivered m; b stopped'), ...stops];
    expect(check(inMemory, history).findings).toMatchObject([{ check: 'uniformity' }]);
    expect(outcome({ guarantees: { persisted: false, uniform: false } }, history)).toBe('passed not-persisted');
  });
});

describe('among peers', () => {
  const peers = at(0, 'a peer; b peer; c peer');
  const outageOf = (node: string, untilSeconds = 102) => fault(101, untilSeconds, { scope: 'client', node });

  it('no fault exempts the loss of the message of a correct sender', () => {
    const { findings } = check({}, peers, at(100, 'a broadcast m'), outageOf('b'));
    expect(causesOf(findings)).toMatchObject([
      {
        check: 'validity',
        description: 'm was sent by a, which has not crashed since, and no client ever delivered it',
      },
    ]);
  });

  it('a fault of a third peer exempts a delay, but its end for good does not', () => {
    const slow = [...peers, ...acknowledged(100), ...arrives(300)];
    expect(outcome({}, slow, outageOf('c', 290))).toBe('passed');
    expect(outcome({}, slow, outageOf('c').slice(0, 1), at(101, 'c stopped'))).toBe('late');
  });

  it('only persistence is violated if each peer with the message has restarted', () => {
    const history = (node: string) => [
      ...peers,
      ...at(100, 'a broadcast m; a delivered m; m acknowledged'),
      ...outageOf(node),
      ...at(101, `${node} restarted`),
    ];
    expect(check({}, history('a')).findings).toMatchObject([{ check: 'acknowledged-lost' }]);
    expect(outcome(inMemory, history('a'))).toBe('passed not-persisted');
    expect(outcome(inMemory, history('b'))).toBe('not-delivered');
  });
});

it('expects a message that a server has acknowledged, even if its sender stops and nothing is uniform', () => {
  expect(outcome({ guarantees: { uniform: false } }, acknowledged(100), at(101, 'a delivered m; a stopped'))).toBe(
    'lost',
  );
});
