import { describe, expect, it } from 'vitest';
import { checkHistory } from '../../../../src/run/logs/check.ts';
import { Recording } from '../../../../src/run/logs/recording.ts';
import { findTimeError } from '../../../../src/run/logs/time-errors.ts';
import { formatError } from '../../../../src/scenario/index.ts';

function read(...lines: string[]): Recording {
  const recording = new Recording();
  recording.read('chat.jsonl', lines);
  return recording;
}

/** The first line of each error. */
function errorsOf(...lines: string[]): string[] {
  return read(...lines).errors.map((error) => formatError(error).split('\n')[0]!);
}

const shown = '{"event":"delivered","node":"ann","message":"m1"}';

describe('a log', () => {
  it.each([
    ['{"event":"deliverd","node":"ann","message":"m1"}', 'unknown event "deliverd"; did you mean "delivered"?'],
    ['{"event":"delivered","message":"m1"}', '"node" is missing'],
    ['{"event":"delivered","node":"ann","message":""}', 'expected a name as "message", found ""'],
    ['{"event":"delivered","node":"ann","message":"m1","body":7}', 'expected text as "body", found 7'],
  ])('names file and line of the mistake in %s', (line, message) => {
    expect(errorsOf(shown, '', line, shown)).toEqual([`chat.jsonl:3:1: ${message}`]);
  });

  it('has each message once', () => {
    const sent = (node: string) => `{"event":"broadcast","node":"${node}","message":"hi"}`;
    expect(errorsOf(sent('ann'), shown, sent('bob'))).toEqual([
      'chat.jsonl:3:1: message "hi" is broadcast again, after line 1 of chat.jsonl',
    ]);
  });

  it('of another format is named once', () => {
    expect(errorsOf('\u001f\ufffd\b', 'x')).toEqual(['chat.jsonl:1:1: the file is compressed with gzip']);
    expect(errorsOf('\ufffd\ufffd{\0"\0', '\0')).toEqual(['chat.jsonl:1:1: the file is UTF-16 text']);
    expect(errorsOf('(\ufffd/\ufffd\0', 'x')).toEqual(['chat.jsonl:1:1: the file is compressed with zstd']);
    expect(errorsOf('\x7fELF\0', 'x')).toEqual(['chat.jsonl:1:1: the file is not UTF-8 text']);
    for (const heading of ['time,event,node', 'Time Stamp;event;node', 'event\tnode'])
      expect(errorsOf(heading, 'x')).toEqual(['chat.jsonl:1:1: the file is CSV or TSV']);
    expect(errorsOf('[', '{', '"event": "delivered"')).toEqual(['chat.jsonl:1:1: the file is one JSON list']);
  });

  it.each([
    [JSON.stringify({ log: `${shown}\n`, stream: 'stdout' }), "Docker's json-file", 'jq -j .log'],
    [JSON.stringify({ MESSAGE: shown, __CURSOR: 's=1' }), 'journalctl', '-o cat'],
    [`[pod/client-1/app] ${shown}`, 'kubectl logs', '--prefix=false'],
    [`\x1b[36mapp-1  | \x1b[0m${shown}`, 'docker compose logs', '--no-log-prefix'],
    [`2026-06-01T10:00:00.1Z stdout F ${shown}`, 'CRI', 'perl -pe'],
    [`  "message": ${JSON.stringify(shown)},`, 'inside a JSON document', 'strings'],
    [`2026-06-01T10:00:00.1Z ${shown}`, 'timestamp', '-f2-'],
    ['  "event": "delivered",', 'several lines', 'jq -c .'],
    ['time=2026-06-01T10:00:00Z level=INFO event=fault scope=crash', 'logfmt', 'slog.NewJSONHandler'],
    ['2026/06/01 10:00:00 INFO got event=delivered node=ann message=m1', 'logfmt', 'slog.NewJSONHandler'],
  ])('with lines such as %s has one error, with their format and its remedy', (line, format, remedy) => {
    expect(read('level=info msg=listening', line, line).errors).toMatchObject([
      { line: 2, message: expect.stringContaining(format), remedy: expect.stringContaining(remedy) },
    ]);
  });

  it('may begin with a byte order mark, have Windows line ends, or be empty', () => {
    const recording = read(`\ufeff${shown}\r`, `${shown}\r`, '\r');
    recording.read('empty.jsonl', []);
    expect([recording.errors, recording.length, recording.files.length]).toEqual([[], 2, 1]);
  });

  it('may not use an id in two rooms', () => {
    const sent = (room: string) => `{"event":"broadcast","node":"ann","message":1,"room":"${room}"}`;
    expect(read(sent('x'), sent('y')).errors.map(({ remedy }) => remedy)).toEqual([
      'ids must be unique in all rooms: log room and id, such as "y/1"',
    ]);
  });

  it('reports five mistakes at most', () => {
    expect(errorsOf(...Array.from({ length: 9 }, () => '{"event":"joined"}'))).toHaveLength(5);
  });

  it('may end with half a line, and then nothing is missing at its end', () => {
    const lines = ['{"event":"broadcast","node":"ann","message":"m1"}', shown, shown.replace('ann', 'bob')];
    const next = '{"event":"broadcast","node":"ann","message":"m2"}';
    const last = '{"event":"delivered","node":"ann","message":"m2"}';
    expect(checkHistory(read(...lines, next, last), { isUnfinished: false }).verdict).toBe('failed');
    const recording = read(...lines, next, last, '{"event":"deliv');
    expect(recording.errors).toEqual([]);
    const { verdict, skippedChecks } = checkHistory(recording, { isUnfinished: false });
    expect(verdict).toBe('passed');
    expect(skippedChecks).toContain(
      'whether the last messages reach everyone: chat.jsonl:6 is cut off; 1 is in flight',
    );
    expect(errorsOf(...lines, '{"event":"deliv', last)).toHaveLength(1);
  });

  it('may end at any character of its last line', () => {
    const line = JSON.stringify({ event: 'read', node: 'ann', messages: [{ message: 'm1', body: '\\"}{' }] });
    for (let length = 1; length < line.length; length++) {
      const { errors, files } = read(shown, line.slice(0, length));
      expect([errors, files[0]?.cutOffLine], line.slice(0, length)).toEqual([[], 2]);
    }
  });

  it.each(['{event: "joined"}', '{"event":"joined","node":"bob"},', '{"event":"joined","room":"{"}'])(
    'reports a mistake in the complete last line %s',
    (line) => {
      expect(errorsOf(shown, line)).toHaveLength(1);
    },
  );
});

describe('a time', () => {
  const shownAt = (time: string) => shown.replace('}', `,"time":${time}}`);

  it.each(['"01/02/2026 10:00:00"', '"2026-13-01T10:00:00Z"', '"17"', '-1', '1767261600000000', '{}'])(
    'like %s is an error that names the accepted forms',
    (time) => {
      const { errors } = read(shownAt('1.5'), shownAt('"2026-01-01T10:00:00+01:00"'), shownAt(time));
      expect(errors.map((error) => formatError(error))).toEqual([
        expect.stringMatching(/^chat.jsonl:3:1: expected a time.*milliseconds.*ISO 8601/s),
      ]);
    },
  );

  it('must be on every line under a latency limit', () => {
    expect(findTimeError(read('{"event":"options","latencyMs":1}', shown), {})).toMatchObject({ line: 2 });
    expect(findTimeError(read(shown), {})).toBeUndefined();
    expect(findTimeError(read(shownAt('1')), { latencyMs: 1 })).toBeUndefined();
  });
});

describe('a 64-bit integer', () => {
  const low = '9223372036854775001';
  const high = '9223372036854775002';

  it('stays exact as an id, and unchanged in a text', () => {
    const body = `":${low}, \\`;
    const recording = read(
      `{"event":"broadcast","body":${JSON.stringify(body)},"node":-${low},"room": ${low},"message":${low},"time":0.${low}}`,
      `{"event":"read","node":${high},"room":"${low}","messages":[${low},{"message":${high}}]}`,
    );
    expect(recording.nodes.texts).toEqual([`-${low}`, high]);
    expect(recording.rooms.texts).toEqual([low]);
    expect(recording.messages.texts).toEqual([low, high]);
    expect(recording.bodyOf(0)).toBe(body);
  });

  it.each([
    [low, high, 'passed'],
    [high, low, 'failed'],
    [`"${high}"`, '7', 'failed'],
  ])('stays exact as a position: %s before %s is %s', (first, second, verdict) => {
    const recording = read(
      '{"event":"options","complete":true}',
      '{"event":"joined","node":"ann"}',
      '{"event":"broadcast","node":"bob","message":"m1"}',
      '{"event":"broadcast","node":"cy","message":"m2"}',
      `{"event":"delivered","node":"ann","message":"m1","position":${first}}`,
      `{"event":"delivered","node":"ann","message":"m2","position":${second}}`,
    );
    expect(checkHistory(recording, {}).verdict).toBe(verdict);
  });
});

it('refuses seconds since 1970 as times', () => {
  const recording = new Recording();
  recording.read('chat.jsonl', ['{"event":"joined","node":"a","time":1767261600.25}']);
  expect(recording.errors).toMatchObject([{ line: 1, message: expect.stringContaining('looks like seconds') }]);
});

it('keeps no token of a log, and still tells two tokens apart', () => {
  const tokenOf = (user: string) => `${btoa('{"alg":"HS256"}')}.${btoa(`{"sub":"${user}"}`)}.signature-of-${user}`;
  const lines = ['ann', 'bob', 'ann'].map((user) => shown.replace('ann', tokenOf(user)));
  const { texts } = read(...lines).nodes;
  expect(texts).toHaveLength(2);
  expect(texts.join()).not.toMatch(/eyJ|signature/);
  expect(errorsOf(`{"event":"delivered","node":["${tokenOf('ann')}"]}`).join()).not.toContain('eyJ');
});
