/** Each doubt of a log, beside the nearest logs that pass or fail. */

import { describe, expect, it } from 'vitest';
import type { CheckOptions } from '../../../../src/run/logs/check.ts';
import { checkTimed } from '../../../support/timed-log.ts';

/** The verdict. For an inconclusive one, its reasons and remedies instead. */
function outcome(log: string, options?: CheckOptions): string {
  const { verdict, questions } = checkTimed(log, options);
  return verdict === 'inconclusive' ? questions.map(({ reason, remedy }) => `${reason}; ${remedy}`).join() : verdict;
}

type Row = readonly [name: string, log: string, expected: 'passed' | 'failed' | RegExp, options?: CheckOptions];

function table(rows: readonly Row[], defaults: CheckOptions = {}): void {
  for (const [name, log, expected, options] of rows)
    it(name, () => expect(outcome(log, { ...defaults, ...options })).toMatch(new RegExp(expected)));
}

const each = (from: number, to: number, events: (nth: number) => string) =>
  Array.from({ length: to - from + 1 }, (_, index) => events(from + index)).join(';');
const sent = (from: number, to = from) => each(from, to, (nth) => `a broadcast m${nth}`);
const got = (node: string, from: number, to = from) => each(from, to, (nth) => `${node} delivered m${nth}`);
const toB = (from: number, to = from) => each(from, to, (nth) => `${sent(nth)}; ${got('b', nth)}`);
const toBoth = (from: number, to = from) => each(from, to, (nth) => `${toB(nth)}; ${got('a', nth)}`);
const acknowledged = (nth: number) => `${sent(nth)}; m${nth} acknowledged`;
const timed = (stepMs: number, log: string) =>
  log
    .split(';')
    .map((event, index) => `${index * stepMs} ${event.trim()}`)
    .join(';');

const crash = '{"event":"fault","scope":"crash"}';
const anyOrder = { guarantees: { order: 'none' } } as const;
const queue = { guarantees: { to: 'one' } } as const;
const connected = { guarantees: { to: 'connected' } } as const;
const atMostOnce = { guarantees: { delivery: 'at-most-once' } } as const;

describe('a message that reached nobody', () => {
  const lost = `${toBoth(1)}; ${sent(2)}`;
  const underLoad = `${toBoth(1)}; {"event":"broadcast","node":"a","message":"m2","underLoad":true}; m2 unknown`;
  table([
    [
      'has no outcome',
      `${toBoth(1)}; ${sent(2, 10)}`,
      /^nobody delivered m2 \(1.jsonl:4\).*9 such.*log `acknowledged`/,
    ],
    ['is acknowledged', `${lost}; m2 acknowledged`, 'failed'],
    ['is rejected', `${lost}; m2 rejected`, 'passed'],
    ['is given up', `${lost}; m2 unknown`, /no fault that explains.*log `rejected`/],
    ['fails at once under load', timed(10, underLoad), 'passed'],
    ['fails late under load', timed(2_000, underLoad), /no fault that explains/],
    ['fails under load, at an unknown time', underLoad, /no fault that explains/],
    ['is given up after a fault', `${lost}; ${crash}; m2 unknown`, 'passed'],
    ['meets a fault, in a log with acknowledgements', `${lost}; m1 acknowledged; ${crash}`, 'passed'],
    ['meets a fault, in a log without them', `${lost}; ${crash}`, /log `acknowledged`/],
    ['meets a fault of its own file', `${sent(1, 2)}; ${crash}; m2 unknown | ${got('b', 1)}`, /join the files/],
    ['meets a fault of another file', `${sent(1, 2)}; m2 unknown | ${got('b', 1)}; ${crash}`, /join the files/],
    ['is in a complete log', `a joined; b joined; ${lost}`, 'failed', { isComplete: true }],
    ['is a job', `${toB(1)}; ${sent(2)}`, /log `acknowledged`/, queue],
    ['may be lost in a fault', `${toBoth(1)}; ${acknowledged(2)}`, /log each `fault`/, atMostOnce],
    ['is lost in a fault', `${toBoth(1)}; ${acknowledged(2)}; ${crash}`, 'passed', atMostOnce],
    ['has only an acknowledgement', `m0 acknowledged; ${toB(1)}`, /nobody delivered m0.*log `broadcast`/, queue],
    ['is not the only one', `b joined; ${sent(1, 3)}`, /nothing was delivered/],
  ]);
});

describe('a client that leaves', () => {
  const lacksLast = `${toBoth(1)}; ${sent(2)}; ${got('a', 2)}; m2 acknowledged; b left`;
  const lacksMost = `${toBoth(1)}; ${sent(2, 9)}; ${got('a', 2, 9)}`;
  table([
    ['lacks the last message', lacksLast, 'passed'],
    ['lacks a message of the last second', timed(100, lacksLast), 'passed'],
    ['has waited for a minute', timed(20_000, lacksLast), /^b never delivered m2.*before the client left/],
    ['lacks most messages', `${lacksMost}; b left`, /before the client left/],
    [
      'lacks 6 after 200',
      `${toBoth(1, 200)}; ${sent(201, 206)}; ${got('a', 201, 206)}; b left`,
      /before the client left/,
    ],
    ['lacks 5 after 1', `${toBoth(1)}; ${sent(2, 6)}; ${got('a', 2, 6)}; b left`, 'passed'],
    ['has crashed, and lacks most messages', `${lacksMost}; b stopped`, 'passed'],
    ['lacks a message that nobody delivered', `${toBoth(1)}; ${sent(2)}; a left; b left`, /log `acknowledged`/],
    ['joins again, and catches up', `${lacksMost}; b joined; ${got('b', 2, 9)}`, 'passed'],
    ['joins again, and does not catch up', `${lacksMost}; b joined`, /log `left`/],
  ]);
});

describe('rejections', () => {
  const rejected = (from: number, to: number) => each(from, to, (nth) => `${sent(nth)}; m${nth} rejected`);
  table([
    ['of most messages', `${toBoth(1)}; ${rejected(2, 20)}`, /rejected 19 messages.*workload.rejected/],
    ['of a tenth', `${toBoth(1, 18)}; ${rejected(19, 20)}`, 'passed'],
    ['within a stated share', `${toBoth(1)}; ${rejected(2, 20)}`, 'passed', { rejectedPpm: 950_000 }],
  ]);
});

describe('a sender that never receives', () => {
  const talk = 'a broadcast m1; b delivered m1; b broadcast m2; b delivered m2';
  table([
    ['lacks the messages of another', talk, /^a never delivered m2.*log `joined` for each client that receives/],
    ['is the only sender', toB(1), 'passed'],
    ['has no line `joined`, unlike the others', `b joined; ${talk}`, 'passed'],
  ]);
});

describe('a subscriber that lacks the first messages', () => {
  const late = `${sent(1, 3)}; ${got('a', 1, 3)}`;
  table(
    [
      ['logs no subscription', `${late}; ${toBoth(4)}`, /^b never delivered m1.*log `subscribed`/],
      [
        'logs none in a complete log',
        `a joined; b joined; ${late}; ${toBoth(4)}`,
        /`subscribed`/,
        { isComplete: true },
      ],
      ['logs a later subscription', `${late}; b subscribed; ${toBoth(4)}`, 'passed'],
    ],
    connected,
  );
});

describe('a message without a broadcast', () => {
  const ghost = 'a delivered ghost; b delivered ghost';
  table([
    ['may be invented', `${toBoth(1)}; ${ghost}`, /^a delivered ghost \(1.jsonl:4\).*log `broadcast`/],
    ['may be invented at the start', `${ghost}; ${toBoth(1)}`, /log `broadcast`/],
    [
      'may be invented by a read',
      `${toBoth(1)}; {"event":"read","node":"c","messages":["x","m1"]}`,
      /^a read delivered x/,
    ],
    ['is invented in a complete log', `a joined; b joined; ${toBoth(1)}; ${ghost}`, 'failed', { isComplete: true }],
    ['is in a log of receivers', `${got('a', 1, 3)}; ${got('b', 1, 3)}`, 'passed'],
    ['is missing at a member', `${got('a', 1, 3)}; ${got('b', 3)}`, /^b never delivered m1.*`joined`/],
    ['is missing at a member that has left', `${got('a', 1, 3)}; ${got('b', 2)}; b left`, /^b never delivered m1/],
    ['is older than a member', `${got('a', 1, 2)}; b joined; ${got('a', 3)}; ${got('b', 3)}`, 'passed'],
  ]);
});

describe('other anomalies that a fault would allow', () => {
  const repeated = `${toB(1)}; c delivered m1`;
  const atLeastOnce = { guarantees: { to: 'one', delivery: 'at-least-once' } } as const;
  const inMemory = { guarantees: { persisted: false, history: 'all' } } as const;
  const state = (node: string) => `{"event":"listed","node":"${node}","messages":["m1"],"state":"${node}"}`;
  const compared = `${sent(1)}; ${state('a')}; ${state('b')}; {"event":"compared","node":"a","peer":"b"}`;
  table([
    ['a repeated job', repeated, 'passed', atLeastOnce],
    [
      'a repeated job in a complete log',
      `b joined; c joined; ${repeated}`,
      'failed',
      { ...atLeastOnce, isComplete: true },
    ],
    ['a duplicate in a room', `${toBoth(1)}; b delivered m1`, 'passed', { guarantees: { delivery: 'at-least-once' } }],
    ['a gap in a read', `${toBoth(1)}; {"event":"read","node":"c","messages":[]}`, /^a read lacks m1/, inMemory],
    ['different states', compared, /different states/, inMemory],
  ]);
});

describe('several files', () => {
  const ofA = `${sent(1, 9)}; ${got('a', 1, 9)}`;
  const unfinished = { isUnfinished: true };
  table([
    ['have every delivery', `a joined; ${ofA} | b joined; ${got('b', 1, 9)}`, 'passed'],
    ['do not show when a client joined', `${ofA} | b joined; ${got('b', 9)}`, /^b never delivered m1.*join the files/],
    ['show that a client left', `${ofA} | b joined; ${got('b', 1, 2)}; b left`, 'passed'],
    ['show that a client came back', `${ofA} | b joined; ${got('b', 1, 8)}; b joined; ${got('b', 9)}`, 'passed'],
    ['begin and end at different times', `${ofA} | ${got('b', 3, 7)}`, 'passed', unfinished],
    ['end a minute apart', `${timed(6_000, sent(1, 11))} | 0 ${got('b', 1)}`, /^nobody delivered/, unfinished],
    [
      'go on long after a client got its last message',
      `${timed(6_000, sent(1, 20))} | ${timed(6_000, got('b', 1, 12))}; 200000 b disconnected`,
      /^nobody delivered m13/,
      unfinished,
    ],
    ['share only the last message', `${ofA} | ${got('b', 9)}`, /^b never delivered/, unfinished],
    ['share only the first message', `${ofA} | ${got('b', 1)}`, /^b never delivered/, unfinished],
  ]);
});

describe('an unfinished log', () => {
  const unanswered = `${toB(1, 4)}; ${sent(5)}; ${toB(6, 9)}`;
  const dropped = `${toB(1, 6)}; ${acknowledged(7)}; ${toB(8, 12)}`;
  const stalled = `${toBoth(1)}; ${each(2, 9, (nth) => `${acknowledged(nth)}; ${got('a', nth)}`)}`;
  const goesDeaf = `${toBoth(1, 50)}; ${each(51, 95, (nth) => `${acknowledged(nth)}; ${got('a', nth)}`)}`;
  const manyInFlight = `${toBoth(1)}; ${toB(2)}; ${toBoth(3, 5)}; ${each(6, 150, acknowledged)}`;
  const history = `{"event":"read","node":"c","messages":["old","m1","m2"]}`;
  table(
    [
      ['ends with unanswered sends', `${toBoth(1)}; ${sent(2, 6)}`, 'passed'],
      [
        'has no times, and hardly anything but unanswered sends',
        `${toBoth(1)}; ${sent(2, 100)}`,
        /^nobody delivered m2/,
      ],
      ['has no times, and a client that stops in the middle', goesDeaf, /^b never delivered m51/],
      [
        'has a fault that never ends',
        `${timed(1, `${toBoth(1)}; ${crash}; ${acknowledged(2)}`)}; 3000000 c joined`,
        /in flight/,
      ],
      ['ends with the sends of the last second', timed(100, `${toBoth(1)}; ${sent(2, 10)}`), 'passed'],
      ['ends with the sends of a minute', timed(6_000, `${toBoth(1)}; ${sent(2, 10)}`), /^nobody delivered m2/],
      ['ends with concurrent sends', `${toBoth(1)}; ${sent(2)}; b broadcast x; a delivered x`, 'passed'],
      ['ends during a fault', `${timed(1, `${toBoth(1)}; ${acknowledged(2)}; ${crash}`)}; 60000 c joined`, 'passed'],
      ['ends a minute after a send', `${timed(1, `${toBoth(1)}; ${acknowledged(2)}`)}; 60000 c joined`, /in flight/],
      ['ends within the deadline', timed(6_000, `${toBoth(1)}; ${acknowledged(2)}`), 'passed', { latencyMs: 20_000 }],
      ['lacks an unanswered message in the middle', unanswered, /^nobody delivered m5/],
      ['lacks one, in any order', unanswered, /^nobody delivered m5/, anyOrder],
      ['lacks an acknowledged message in the middle', dropped, 'failed'],
      ['lacks one, in any order and within a second', timed(1, dropped), /^nobody delivered m7.*in flight/, anyOrder],
      ['lacks a job in the middle', dropped, /^nobody delivered m7/, queue],
      ['has a client that got only the first message', stalled, /^b never delivered m2/],
      [
        'has a gap, and more messages in flight than the ledger lists',
        timed(1, manyInFlight),
        /^a never delivered m2/,
        anyOrder,
      ],
      ['begins with an older message', `${sent(1)}; b delivered old; ${got('b', 1)}`, 'passed'],
      ['has an older message in a history', `${toBoth(1, 2)}; ${history}`, 'passed'],
      ['has an unsent message in the middle', `${toB(1, 3)}; b delivered x; ${toB(4, 6)}`, /^b delivered x/],
    ],
    { isUnfinished: true },
  );
});

describe('a deadline', () => {
  const unsent = (time: number) => `0 a joined in x; ${time} b delivered old; 900 ${sent(1)}; 910 ${got('b', 1)}`;
  table(
    [
      ['needs one file', `0 ${sent(1)} | 10 ${got('b', 1)}`, /deadline cannot be checked.*join the files/],
      ['needs the time of the send', timed(1, `${got('a', 1)}; ${got('b', 1)}`), /deadline cannot.*`broadcast`/],
      ['needs a send before the acknowledgement', timed(1, `m1 acknowledged; ${toB(1)}`), /deadline cannot/],
      ['spares a message at the start of an unfinished log', unsent(100), 'passed', { isUnfinished: true }],
      ['spares no later one', unsent(800), /^b delivered old.*deadline cannot/, { isUnfinished: true }],
    ],
    { latencyMs: 500 },
  );
});
