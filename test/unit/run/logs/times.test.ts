import { describe, expect, it } from 'vitest';
import { checkHistory } from '../../../../src/run/logs/check.ts';
import { findTimeError } from '../../../../src/run/logs/time-errors.ts';
import { tuttiIn } from '../../../support/scenario-folder.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';
import { checkTimed, linesOf, sortedRecording } from '../../../support/timed-log.ts';

function permutations<Item>(items: readonly Item[]): Item[][] {
  if (items.length === 0) return [[]];
  return items.flatMap((item, index) => permutations(items.toSpliced(index, 1)).map((rest) => [item, ...rest]));
}

const late = '2020 bob delivered m1; 0 ann broadcast m1; 10 ann delivered m1';
const healthy = `200 ann broadcast m2; 205 m2 acknowledged; 100 ann broadcast m1; 105 m1 acknowledged;
  110 cy delivered m1; 210 cy delivered m2`;
const deadline = { latencyMs: 500 };

const inIso = (line: string, usPerUnit: number) => {
  const { time, ...rest } = JSON.parse(line);
  const us = time * usPerUnit;
  const ms = new Date(Date.UTC(2026, 0, 1) + Math.floor(us / 1_000)).toISOString();
  return JSON.stringify({ ...rest, time: ms.replace('Z', `${String(us % 1_000).padStart(3, '0')}+00:00`) });
};

describe('one file with a time on each line', () => {
  it.each([
    ['a healthy log', healthy, 'passed'],
    ['a late delivery', late, 'failed'],
    ['a wrong order', healthy.replace('110 cy', '220 cy'), 'failed'],
    ['a message that reached nobody', '0 a broadcast m1; 5 b delivered m1; 9 a broadcast m2', 'inconclusive'],
  ])('has one verdict for each order of the lines of %s', (_, log, verdict) => {
    const verdicts = permutations(linesOf(log)).map((lines) => checkHistory(sortedRecording(lines), deadline).verdict);
    expect(new Set(verdicts)).toEqual(new Set([verdict]));
  });

  it.each([1, 1_000])('is sorted by ISO times, in steps of %d µs', (usPerUnit) => {
    const recording = sortedRecording(linesOf(healthy).map((line) => inIso(line, usPerUnit)));
    expect(checkHistory(recording, {})).toMatchObject({ verdict: 'passed', spanUs: 110 * usPerUnit });
  });

  it('keeps the order of lines with equal times', () => {
    const sent = '0 a broadcast m1; 0 a broadcast m2';
    expect(checkTimed(`5 b delivered m1; 5 b delivered m2; ${sent}`).verdict).toBe('passed');
    expect(checkTimed(`5 b delivered m2; 5 b delivered m1; ${sent}`).verdict).toBe('failed');
  });

  it('takes no order from equal times at different nodes', () => {
    const ann = '5 ann delivered m1; 5 ann broadcast m3; 9 ann delivered m2; 9 ann delivered m3';
    const bob = '0 bob broadcast m1; 5 bob broadcast m2; 9 bob delivered m1; 9 bob delivered m2; 9 bob delivered m3';
    const overtaken = (log: string) => log.replaceAll(/delivered m([12])/g, (_, nth) => `delivered m${3 - nth}`);
    const cy = '0 cy broadcast m1; 5 m1 acknowledged; 9 cy delivered m2; 9 cy delivered m1';
    const di = '5 di broadcast m2; 9 di delivered m2; 9 di delivered m1';
    for (const log of [`${cy}; ${di}`, `${di}; ${cy}`, `${ann}; ${bob}`, '7 b delivered m; 7 a broadcast m'])
      expect(checkTimed(log).verdict, log).toBe('passed');
    expect(checkTimed(`${cy}; ${di.replace('5 di', '6 di')}`).verdict).toBe('failed');
    expect(checkTimed(overtaken(`${ann}; ${bob}`)).verdict).toBe('failed');
  });

  it('keeps the causes of an answer that is sent at the time of its question', () => {
    const bot = '0 a broadcast q; 5 bot delivered q; 5 bot broadcast r; 9 bot delivered r';
    const { findings } = checkTimed(`${bot}; 9 a delivered r; 9 a delivered q`, { guarantees: { order: 'causal' } });
    expect(findings).toMatchObject([{ check: 'causal-order' }]);
  });

  it('doubts the loss of a message that is sent at the time of a join', () => {
    const others = '0 a joined; 6 a delivered m';
    for (const tie of ['5 b joined; 5 a broadcast m', '5 a broadcast m; 5 b joined'])
      expect(checkTimed(`${others}; ${tie}`, { isComplete: true }).questions[0]?.reason).toContain('same time');
  });

  it('keeps the line numbers of the file', () => {
    const [finding] = checkTimed(late, deadline).findings;
    expect([finding?.at?.line, finding?.lines.map(({ line }) => line)]).toEqual([1, [2, 3, 1]]);
  });

  it('keeps the fields of each line', () => {
    const delivery = (time: number, message: string, position: string) =>
      `${time} {"event":"delivered","node":"b","message":"${message}","position":"${position}"}`;
    const recording = sortedRecording(
      linesOf(`${delivery(30, 'm', '9223372036854775001')}; 20 {"event":"fault","scope":"network"};
        ${delivery(15, 'm', '7')}; 10 {"event":"broadcast","node":"a","message":"m","underLoad":true,"body":"hi"}`),
    );
    expect([recording.marksOf(0).mayBeRefused, recording.bodyOf(0), recording.sentSeq(0)]).toEqual([true, 'hi', 0]);
    expect([recording.positionOf(1), recording.positionOf(3)]).toEqual([7, 9223372036854775001n]);
    expect(recording.detailsOf<'fault'>(2).scope).toBe('network');
  });

  it.each([
    [2, 'passed'],
    [5, 'failed'],
  ])('lets a read begin at its startLine %d', (startLine, verdict) => {
    const read = `{"event":"read","node":"c","messages":[],"startLine":${startLine}}`;
    const log = `40 a joined in x; 10 a broadcast m; 20 m acknowledged; 21 b delivered m; 30 ${read}`;
    expect(checkTimed(log).verdict).toBe(verdict);
  });

  it.each([
    ['100 a broadcast m; 60 b delivered m', 'line 2 delivers message "m" 40 ms before its broadcast in line 1'],
    ['60 b delivered m; 100 a broadcast m', 'line 1 delivers message "m" 40 ms before its broadcast in line 2'],
    ['9 a broadcast m; 8 {"event":"listed","node":"b","messages":["m"]}', 'line 2 delivers message "m" 1 ms before'],
  ])('is refused if a delivery precedes its broadcast: %s', (log, message) => {
    expect(findTimeError(sortedRecording(linesOf(log)), {})).toMatchObject({
      message: expect.stringContaining(message),
      remedy: expect.stringContaining('one file for each machine'),
    });
  });
});

it.each([
  [`cy joined; dan joined; ${healthy}`, '1.jsonl', 1],
  [`${healthy}; cy joined; dan joined`, '1.jsonl', 7],
  ['a broadcast m1 | 5 b delivered m1; b left', '2.jsonl', 2],
])('refuses a file in which only some events have a time: %s', (log, file, line) => {
  const error = findTimeError(sortedRecording(...log.split('|').map(linesOf)), {});
  expect(error).toMatchObject({ file, line, message: expect.stringContaining('this event has no time') });
});

it('accepts a file with times beside one without', () => {
  expect(findTimeError(sortedRecording(linesOf('a broadcast m1'), linesOf('5 b delivered m1')), {})).toBeUndefined();
});

it('does not sort several files', () => {
  const files = ['100 a broadcast m1; 90 a broadcast m2', '5 b delivered m1; 6 b delivered m2'].map(linesOf);
  const recording = sortedRecording(...files);
  expect([findTimeError(recording, {}), checkHistory(recording, {}).verdict]).toEqual([undefined, 'passed']);
});

describe('the command', () => {
  async function check(log: string, ...options: string[]) {
    const folder = temporaryFolder({ 'chat.jsonl': `${linesOf(log).join('\n')}\n` });
    return await tuttiIn(folder, ['check', 'chat.jsonl', ...options]);
  }

  it.each([
    [late, 1, '2.02s'],
    [late.replace('2020', '2.02').replace('10 ann', '0.01 ann'), 0, '2.02ms'],
  ])('names the span in a verdict about a deadline: %s', async (log, exitCode, span) => {
    const { code, out } = await check(log, '--set', 'deadlines.delivery=500ms');
    expect([code, out.trim().split('\n').at(-1)]).toEqual([exitCode, expect.stringContaining(`spans ${span}`)]);
  });

  it('exits with 2 if the clocks disagree', async () => {
    const { code, err } = await check('100 a broadcast m; 60 b delivered m');
    expect([code, err]).toEqual([2, expect.stringContaining('chat.jsonl:2:1: line 2 delivers')]);
  });
});
