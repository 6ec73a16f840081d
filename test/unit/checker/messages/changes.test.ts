/** The rules for edits, deletions, removals and `state`, through recorded logs. */

import { describe, expect, it } from 'vitest';
import { type CheckOptions, checkHistory } from '../../../../src/run/logs/check.ts';
import { Recording } from '../../../../src/run/logs/recording.ts';
import { causesOf } from '../../../support/results.ts';

type Line = Readonly<Record<string, unknown>>;

const acknowledged = (message: string): Line => ({ event: 'acknowledged', message });
const send = (message: string): Line[] => [
  { event: 'broadcast', node: 'a', message, body: 'v0' },
  acknowledged(message),
];
const edit = (body: string, outcome?: string): Line[] => [
  { event: 'edit', node: 'a', message: 'm2', change: body, body },
  ...(outcome === undefined ? [] : [{ event: outcome, message: body }]),
];
const remove = (outcome: string): Line[] => [
  { event: 'delete', node: 'a', message: 'm2', change: 'd' },
  { event: outcome, message: 'd' },
];

/** `m1 m2=v1 m3?`: `=` gives another body than the original, and `?` marks a pending entry. */
function entriesOf(short: string) {
  return short.split(' ').map((word) => {
    const [message, body = 'v0'] = word.replace('?', '').split('=');
    return { message, body, pending: word.endsWith('?') };
  });
}

const shows = (node: string, list: string, more: Line = {}): Line => ({
  event: 'listed',
  node,
  messages: entriesOf(list),
  fromStart: true,
  ...more,
});
const allShow = (list: string) => ['a', 'b', 'c'].map((node) => shows(node, list));
const read = (list: string): Line => ({ event: 'read', node: 'new', messages: entriesOf(list) });
const fault = (scope: string, node: string): Line[] => ['fault', 'recovered'].map((event) => ({ event, scope, node }));
/** Long after any recovery is due. */
const later = (lines: readonly (Line | Line[])[]) => lines.flat().map((line) => ({ ...line, time: 600_000 }));

const start = [
  ...['a', 'b', 'c'].map((node) => ({ event: 'joined', node })),
  ...['m1', 'm2', 'm3'].flatMap(send),
  ...allShow('m1 m2 m3'),
];

function record(lines: readonly (Line | Line[])[]): Recording {
  const recording = new Recording();
  recording.read(
    'log.jsonl',
    [...start, ...lines.flat()].map((line, nth) => JSON.stringify({ time: nth, ...line })),
  );
  return recording;
}

function findingsOf(lines: readonly (Line | Line[])[], guarantees: CheckOptions['guarantees'] = {}): readonly string[] {
  const recording = record(lines);
  expect(recording.errors).toEqual([]);
  return causesOf(checkHistory(recording, { isComplete: true, guarantees }).findings).map(
    ({ check, description }) => `${check}: ${description}`,
  );
}

describe('converges', () => {
  it('names the device, the message and both versions', () => {
    expect(
      findingsOf([
        edit('v1', 'acknowledged'),
        shows('a', 'm1 m2=v1 m3'),
        shows('b', 'm1 m2=v1 m3'),
        read('m1 m2=v1 m3'),
      ]),
    ).toEqual(['edit-missed: c shows the original of m2, but new shows the edit v1']);
  });

  it('compares devices with each other if there is no read', () => {
    expect(findingsOf([remove('unknown'), shows('a', 'm1 m3'), shows('b', 'm1 m3')])).toEqual([
      'deletion-missed: c shows the original of m2, but b shows the deletion d',
    ]);
  });

  it('lets no fault exempt both a missed message and its missed deletion', () => {
    const lines = [
      send('m4'),
      send('m5'),
      ...['a', 'c'].map((node) => shows(node, 'm1 m2 m3 m4 m5')),
      shows('b', 'm1 m2 m3 m5'),
      { event: 'delete', node: 'a', message: 'm4', change: 'd' },
      fault('client', 'a'),
      { event: 'unknown', message: 'd' },
    ];
    expect(findingsOf(lines)).toEqual([expect.stringMatching(/^deletion-missed: .* of m4, but b /)]);
  });

  it('does not claim to know why a list lacks a message', () => {
    expect(findingsOf([remove('unknown'), shows('b', 'm1 m3'), read('m1 m2 m3')])).toEqual([
      'change-not-made: b lacks m2 after the request for the deletion d, but new shows the original',
    ]);
  });

  it('accepts a change with an unknown outcome everywhere, or nowhere', () => {
    expect(findingsOf([edit('v1', 'unknown'), read('m1 m2 m3')])).toEqual([]);
    expect(
      findingsOf([
        edit('v1', 'unknown'),
        edit('v2', 'acknowledged'),
        allShow('m1 m2=v2 m3'),
        allShow('m1 m2=v1 m3'),
        read('m1 m2=v1 m3'),
      ]),
    ).toEqual([]);
  });

  it('demands that an optimistic change is taken back, or stays pending', () => {
    const optimistic = [edit('v1'), shows('a', 'm1 m2=v1 m3'), { event: 'rejected', message: 'v1' }];
    expect(findingsOf(optimistic)).toEqual([
      'change-not-made: a shows the edit v1 of m2, which was rejected, but b shows the original',
    ]);
    expect(findingsOf([...optimistic, shows('a', 'm1 m2 m3')])).toEqual([]);
    expect(findingsOf([...optimistic, shows('a', 'm1 m2=v1? m3')])).toEqual([]);
  });

  it('reports a change that only a late restart brings', () => {
    const restart = (time: number) => [{ event: 'restarted', node: 'c', time }, shows('c', 'm1 m2=v1 m3', { time })];
    const others = [edit('v1', 'acknowledged'), shows('a', 'm1 m2=v1 m3'), shows('b', 'm1 m2=v1 m3')];
    expect(findingsOf([...others, restart(1_000)])).toEqual([]);
    expect(findingsOf([...others, restart(600_000)])).toEqual([
      'edit-missed: c shows the original of m2, but the edit v1 was acknowledged to a',
    ]);
  });

  it('tolerates a missed change under at-most-once, but only at the client that a fault has hit', () => {
    const lines = (hit: string) => [
      { event: 'fault', scope: 'client', node: hit },
      edit('v1', 'acknowledged'),
      shows('a', 'm1 m2=v1 m3'),
      shows('b', 'm1 m2=v1 m3'),
    ];
    expect(findingsOf(lines('c'), { delivery: 'at-most-once' })).toEqual([]);
    expect(findingsOf(lines('b'), { delivery: 'at-most-once' })).toHaveLength(1);
  });

  it('lets no fault near an earlier edit exempt a later one', () => {
    const first = [fault('client', 'c'), edit('v1', 'acknowledged'), allShow('m1 m2=v1 m3')];
    const second = later([edit('v2', 'acknowledged'), shows('a', 'm1 m2=v2 m3'), shows('b', 'm1 m2=v2 m3')]);
    expect(findingsOf([...first, second], { delivery: 'at-most-once' })).toEqual([
      'edit-missed: c shows the edit v1 of m2, but b shows the edit v2',
    ]);
  });

  it('lets only the sender keep a message as pending, and only after a change that has failed', () => {
    const edited = [edit('v1', 'rejected'), edit('v2', 'acknowledged'), allShow('m1 m2=v2 m3')];
    expect(findingsOf([...edited, shows('b', 'm1 m2? m3')])).toEqual([expect.stringMatching(/^undelivered/)]);
    expect(findingsOf([remove('acknowledged'), allShow('m1 m3'), shows('a', 'm1 m3 m2?')])).toContain(
      'deletion-missed: a shows the original of m2, but b shows the deletion d',
    );
  });

  it('expects a change from between two memberships only after the join, and only with a whole history', () => {
    const away = [
      { event: 'left', node: 'c' },
      edit('v1', 'acknowledged'),
      ['a', 'b'].map((node) => shows(node, 'm1 m2=v1 m3')),
      later([{ event: 'joined', node: 'c' }]),
    ];
    expect(findingsOf([...away, later([shows('c', 'm1 m2=v1 m3')])])).toEqual([]);
    expect(findingsOf(away, { history: 'none' })).toEqual([]);
    expect(findingsOf(away)).toEqual([expect.stringMatching(/^edit-missed/)]);
  });

  it('tolerates a change that has met only one of two copies', () => {
    const copies = [
      allShow('m1 m2 m3 m2'),
      edit('v1', 'acknowledged'),
      allShow('m1 m2=v1 m3 m2'),
      read('m1 m2=v1 m3 m2'),
    ];
    expect(findingsOf(copies, { delivery: 'at-least-once' })).toEqual([]);
  });

  it('lets a server without persistence forget a change, or its message, at any time', () => {
    const weak = { persisted: false, history: 'all' } as const;
    const crash = later([fault('crash', 'server')]);
    expect(findingsOf([edit('v1', 'acknowledged'), allShow('m1 m2=v1 m3'), crash, read('m1 m2 m3')], weak)).toEqual([]);
    expect(findingsOf([crash, later([remove('acknowledged'), read('m1 m3')])], weak)).toEqual([]);
    expect(findingsOf([remove('acknowledged'), crash, read('m1 m3')], weak)).toEqual([
      expect.stringMatching(/^deletion-missed/),
    ]);
  });

  it('compares `state` whatever the order of its keys', () => {
    const lines = (state: object) => [
      shows('b', 'm1 m2 m3', { state: { seen: [1], unread: 2 } }),
      shows('b2', 'm1 m2 m3', { state }),
      { event: 'compared', node: 'b', peer: 'b2' },
    ];
    expect(findingsOf(lines({ unread: 2, seen: [1] }))).toEqual([]);
    expect(findingsOf(lines({ unread: 2, seen: [] }))).toEqual([
      'state-differs: in the room general, state.seen[0] is 1 at b, but missing at b2, another device of the same user',
    ]);
  });
});

describe('never back', () => {
  const edited = [edit('v1', 'acknowledged'), allShow('m1 m2=v1 m3')];

  it('reports an older text, also if the list recovers', () => {
    expect(findingsOf([...edited, shows('b', 'm1 m2 m3'), shows('b', 'm1 m2=v1 m3')])).toEqual([
      'edit-reverted: b took m2 from the edit v1 back to the original',
    ]);
  });

  it('lets a pending change roll back', () => {
    expect(
      findingsOf([
        edit('v1'),
        shows('a', 'm1 m2=v1 m3'),
        shows('a', 'm1 m2 m3'),
        acknowledged('v1'),
        allShow('m1 m2=v1 m3'),
      ]),
    ).toEqual([]);
  });

  it('lets a restarted device show its stored state', () => {
    expect(
      findingsOf([...edited, { event: 'restarted', node: 'b' }, shows('b', 'm1 m2 m3'), shows('b', 'm1 m2=v1 m3')]),
    ).toEqual([]);
  });

  it('takes a deletion for the last version, even against an edit with an unknown outcome', () => {
    expect(
      findingsOf([edit('v1', 'unknown'), remove('acknowledged'), allShow('m1 m3'), shows('b', 'm1 m2=v1 m3')]),
    ).toEqual(['deletion-reverted: b took m2 from the deletion d back to the edit v1']);
  });

  it('does not take a reload for a deletion', () => {
    const reload = [shows('b', 'm3', { fromStart: false }), shows('b', 'm1 m2 m3')];
    expect(findingsOf([remove('acknowledged'), reload, allShow('m1 m3')])).toEqual([]);
  });

  it('does not take the moving start of a bounded history for a deletion', () => {
    const scrolls = [shows('b', 'm2 m3'), shows('b', 'm3'), shows('b', 'm2 m3')];
    expect(findingsOf([remove('acknowledged'), scrolls, allShow('m1 m3')], { history: 1 })).toEqual([]);
  });
});

describe('last write', () => {
  it('reports the loss once, and not each device', () => {
    expect(findingsOf([remove('acknowledged'), read('m1 m2 m3')])).toEqual([
      'deletion-lost: the final read of new has the original of m2, but the deletion d was acknowledged to a',
    ]);
  });

  it('lets a crash take a change only if nothing is persisted', () => {
    const lines = [
      edit('v1', 'acknowledged'),
      allShow('m1 m2=v1 m3'),
      fault('crash', 'server'),
      allShow('m1 m2 m3'),
      read('m1 m2 m3'),
    ];
    expect(findingsOf(lines, { persisted: false, history: 'all' })).toEqual([]);
    expect(findingsOf(lines)).toEqual([expect.stringMatching(/^edit-lost/)]);
  });

  it('still expects a message whose deletion was rejected', () => {
    expect(findingsOf([remove('rejected'), read('m1 m3')])).toEqual([expect.stringMatching(/^acknowledged-lost/)]);
  });
});

describe('placeholders', () => {
  it.each(['m1 m2=deleted m3', 'm1 deleted m3'])('may stand for a deleted message: %s', (list) => {
    expect(findingsOf([remove('acknowledged'), allShow(list), read(list)])).toEqual([]);
  });

  it('show the deletion by their id, also at the top of a page', () => {
    const page = (node: string, list: string) => shows(node, list, { fromStart: false });
    expect(findingsOf([remove('unknown'), page('b', 'm2=deleted m3')])).toEqual([
      'deletion-missed: a shows the original of m2, but b shows the deletion d',
    ]);
    expect(
      findingsOf([remove('acknowledged'), page('b', 'm2=deleted m3'), page('b', 'm2 m3'), allShow('m1 m3')]),
    ).toEqual([expect.stringMatching(/^deletion-reverted/)]);
  });

  it('do not include an entry that has grown only to a part of an id', () => {
    const growing = shows('b', 'm1 deleted m3 m=m?');
    expect(findingsOf([remove('acknowledged'), growing, allShow('m1 deleted m3')])).toEqual([]);
  });

  it('are no more than the deletions', () => {
    expect(findingsOf([remove('acknowledged'), allShow('m1 deleted m3 other')])).toEqual([
      expect.stringMatching(/^never-broadcast/),
    ]);
  });

  it('are no more than the deletions in a read', () => {
    expect(findingsOf([remove('acknowledged'), allShow('m1 m3'), read('m1 deleted m3 other')])).toEqual([
      expect.stringMatching(/^never-broadcast/),
    ]);
  });

  it('take a place in a bounded history, also if another message was acknowledged later', () => {
    const crossing = [
      { event: 'broadcast', node: 'b', message: 'm4', body: 'v0' },
      ...send('m5'),
      acknowledged('m4'),
      { event: 'delete', node: 'a', message: 'm5', change: 'd' },
      acknowledged('d'),
      ...send('m6'),
      ...allShow('m1 m2 m3 m4 deleted m6'),
    ];
    expect(findingsOf([crossing, read('deleted m6')], { history: 2 })).toEqual([]);
    expect(findingsOf([crossing, read('deleted m6')], { history: 3 })).toEqual([
      expect.stringMatching(/^acknowledged-lost/),
    ]);
  });

  it('may fill a bounded list', () => {
    const deletion = [{ event: 'delete', node: 'a', message: 'm3', change: 'd' }, acknowledged('d')];
    expect(findingsOf([deletion, allShow('deleted')], { history: 1 })).toEqual([]);
  });

  it('do not exempt an altered edit', () => {
    expect(findingsOf([edit('v1', 'acknowledged'), allShow('m1 m2=v1x m3')])).toEqual([
      expect.stringMatching(/^bytes-changed: a shows m2 as "v1x" instead of "v1"/),
    ]);
  });
});

describe('excluded', () => {
  const removing = { event: 'removing', node: 'c', change: 'k' };

  it('forbids a message or an edit that is sent after the acknowledgement', () => {
    expect(findingsOf([removing, acknowledged('k'), send('m4'), allShow('m1 m2 m3 m4')])).toEqual([
      'excluded: c delivered m4, which was sent after its removal from general was acknowledged',
    ]);
    expect(findingsOf([removing, acknowledged('k'), edit('v1', 'acknowledged'), allShow('m1 m2=v1 m3')])).toEqual([
      expect.stringMatching(/^excluded: c delivered the edit v1/),
    ]);
  });

  it('forbids an edit also for a client without a list', () => {
    const gets = (body: string) => ({ event: 'delivered', node: 'd', message: 'm2', body });
    const member = [{ event: 'joined', node: 'd' }, gets('v0'), { ...removing, node: 'd' }, acknowledged('k')];
    expect(findingsOf([member, edit('v1', 'acknowledged'), allShow('m1 m2=v1 m3'), gets('v1')])).toEqual([
      expect.stringMatching(/^excluded: d delivered the edit v1/),
    ]);
  });

  it('applies to a member without any message once it has subscribed', () => {
    const leak = [{ ...removing, node: 'd' }, acknowledged('k'), ...send('m4'), ...allShow('m1 m2 m3 m4')];
    const lines = (...events: string[]) => [
      events.map((event) => ({ event, node: 'd' })),
      leak,
      { event: 'delivered', node: 'd', message: 'm4' },
    ];
    expect(findingsOf(lines('joined', 'subscribed'))).toEqual([expect.stringMatching(/^excluded: d delivered m4/)]);
    expect(checkHistory(record(lines('joined')), { isComplete: true, guarantees: {} }).counts.exempted).toEqual([
      { kind: 'unexpected', reason: 'logging-in', count: 1 },
    ]);
  });

  it('neither forbids nor expects what is sent before the acknowledgement', () => {
    const before = [removing, send('m4'), acknowledged('k'), shows('a', 'm1 m2 m3 m4'), shows('b', 'm1 m2 m3 m4')];
    expect(findingsOf(before)).toEqual([]);
    expect(findingsOf([...before, shows('c', 'm1 m2 m3 m4')])).toEqual([]);
  });
});

it('rejects a log in which two versions have one body', () => {
  expect(record([edit('v0')]).errors.map(({ message }) => message)).toEqual(['message "m2" has had this body before']);
});
