import { describe, expect, it } from 'vitest';
import { makeMessage, type Violation } from '../../../src/contract/index.ts';
import { timelineOf } from '../../../src/timeline/causes.ts';
import { violationOf } from '../../support/results.ts';
import { type PartialEntry as Entry, entryWith } from '../../support/trace.ts';

const [server, c1, c2, db, c3] = [1, 2, 3, 4, 5];
const names = [undefined, 'server', 'c1', 'c2', 'db', 'c3'];
const nodes = names.map((name) => (name === undefined ? undefined : { name, isClient: /^c\d/.test(name) }));

/** Each entry is an event, 10 ms after the one before. Without a finding, c2 is stuck a minute later. */
function stepsOf(trace: readonly (Entry | readonly Entry[])[], finding?: Partial<Violation>) {
  const entries = trace.flat().map((entry, at) => entryWith({ event: at + 1, cause: at, atUs: at * 10_000, ...entry }));
  const { event, atUs } = entries.at(-1)!;
  const stuck: Violation = {
    kind: 'stuck',
    property: 'liveness',
    check: 'cannot-receive',
    description: '',
    nodes: [3],
    event,
    atUs: atUs + 60_000_000,
  };
  const found = { ...violationOf('all-or-nothing/undelivered'), event, atUs, ...finding };
  return timelineOf({ entries, nodes, lastEvent: event }, { violations: [finding ? found : stuck], events: event });
}

function timeline(...given: Parameters<typeof stepsOf>): string[] {
  return stepsOf(...given).map(
    ({ text, mark }) => `${{ fault: '! ', violation: '✗ ', none: '' }[mark ?? 'none']}${text}`,
  );
}

/** The patterns match lines in this order. Other lines may come between them. */
function expectInOrder(lines: readonly string[], ...patterns: readonly RegExp[]): void {
  expect(lines.join('\n')).toMatch(new RegExp(patterns.map(({ source }) => source).join('.*\n[^]*?')));
}

const message = (id: string) => makeMessage(id, 'some words');
const text = (id: string) => `${id} some words\n`;
const report = (node: number, name: string, ...detail: unknown[]): Entry => ({ node, what: 'observe', name, detail });
const delivers = (node: number, id: string) => report(node, 'delivered', 'general', 0, message(id));
const operation = (node: number, detail: object): Entry => ({ node, what: 'operation', detail });
const asked = (id: string) => operation(c1, { kind: 'broadcast', room: 'general', message: message(id) });
const outage = (node: number) => [operation(node, { kind: 'disconnect' }), operation(node, { kind: 'connect' })];
const restart = (node: number): Entry[] => [
  { node, what: 'crash' },
  { node, what: 'boot' },
];

/** The calls of both programs on one connection. `asks` and `answers` are a write and its read. */
function socket(opener: number, peer: number, nth = 1) {
  const call = (node: number, name: string, detail = {}): Entry => {
    const other = node === opener ? peer : opener;
    return { what: 'socket', node, other, name, detail: { connection: `${opener}.${nth}`, ...detail } };
  };
  const write = (node: number, data: string) => call(node, 'write', { bytes: Buffer.from(data, 'latin1') });
  const read = (node: number, data: string) => call(node, 'read', { length: data.length });
  return {
    call,
    write,
    read,
    connect: call(opener, 'connect'),
    asks: (data: string) => [write(opener, data), read(peer, data)],
    answers: (data: string) => [write(peer, data), read(opener, data)],
  };
}

const [sender, first, second] = [socket(c1, server), socket(c2, server), socket(c2, server, 2)];
const start = [sender.connect, first.connect, ...first.asks('subscribe general after 0')];
const uploaded = (id: string) => [asked(id), ...sender.asks(text(id))];
const passed = (id: string, on = first) => [...uploaded(id), ...on.answers(text(id)), delivers(c2, id)];
const skipped = { kind: 'not-delivered', messageId: 'c1-2', related: 'c1-3', nodes: [c2] } as const;

describe('rule 1: the path of the message', () => {
  it('ends at the duplicate, although the same event delivers another message', () => {
    const inOneEvent = [delivers(c2, 'c1-1'), delivers(c2, 'c1-2')].map((entry) => ({ ...entry, event: 100 }));
    const trace = [start, passed('c1-1'), uploaded('c1-2'), first.answers(text('c1-1') + text('c1-2')), inOneEvent];
    const lines = timeline(trace, { kind: 'duplicated', messageId: 'c1-1', nodes: [c2] });
    expect(lines.at(-1)).toBe('✗ c2 delivers c1-1 to its user again');
  });

  it('has each hop, and no other message', () => {
    const trace = [
      start,
      passed('c1-1'),
      passed('c1-2'),
      passed('c1-3'),
      first.answers(text('c1-2')),
      delivers(c2, 'c1-2'),
    ];
    const lines = timeline(trace, { kind: 'duplicated', messageId: 'c1-2', nodes: [c2] });
    const [sent, delivered] = [/server sends c1-2 to c2/, /c2 delivers c1-2/];
    expectInOrder(
      lines,
      /c1 sends c1-2 to server/,
      /server receives c1-2/,
      sent,
      delivered,
      sent,
      /✗ c2 delivers c1-2/,
    );
    expect(lines.join()).not.toMatch(/c1-[13]|some words/);
  });

  it('says that a write is never read', () => {
    const lines = timeline([start, passed('c1-1'), uploaded('c1-2'), first.write(server, text('c1-2'))]);
    expectInOrder(lines, /server sends c1-2 to c2.*never reads/, /✗/);
  });

  it('finds an id that two writes split', () => {
    const trace = [start, asked('c1-2'), sender.asks('c1'), delivers(c1, 'c1-0'), sender.asks('-2 some words')];
    expectInOrder(timeline(trace, skipped), /c1 sends c1-2 to server/, /server receives c1-2/);
  });

  it('follows the packets of a protocol, and shows the fault that hits one', () => {
    const [post, show] = ['post', 'show'].map((kind) => ({ kind, message: message('c1-2') }));
    const trace: Entry[] = [
      asked('c1-2'),
      { what: 'send', node: c1, other: server, detail: post, cause: 1 },
      { what: 'receive', node: server, other: c1, detail: post, cause: 1 },
      { what: 'lost', name: 'drop', node: server, other: c2, detail: show },
      delivers(c2, 'c1-3'),
    ];
    expectInOrder(
      timeline(trace, skipped),
      /c1 sends c1-2 to server: post/,
      /! the network loses show/,
      /✗.*c1-3.*without c1-2/,
    );
  });

  it('runs on to the delivery that makes a skip a violation', () => {
    const trace = [
      start,
      asked('c1-2'),
      passed('c1-3'),
      sender.asks(text('c1-2')),
      delivers(c1, 'c1-2'),
      passed('c1-4'),
    ];
    const lines = timeline(trace, { ...skipped, nodes: [c2, c1], event: 11, atUs: 100_000 });
    expectInOrder(lines, /c2 delivers c1-3 to its user, without c1-2/, /c1 sends c1-2 to server/);
    expect(lines.filter((line) => line.startsWith('✗'))).toEqual(['✗ c1 delivers c1-2 to its user']);
    expect(lines.at(-1)).toMatch(/^✗/);
  });

  it('shows the unusual characters of the text', () => {
    const broadcast = { kind: 'broadcast', room: 'general', message: makeMessage('c1-2', 'a\nb 🎻 🎺') };
    expect(timeline([operation(c1, broadcast)], skipped)[0]).toMatch(/c1-2 \(with the characters \\n 🎻\)/);
  });

  it('has each deletion of a copy, but no truncation that spares it', () => {
    const disk = (name: string, ...diskArguments: (string | number | Uint8Array)[]) =>
      ({ name, diskArguments }) as Entry;
    const copies = ['a', 'b', 'c', 'd'].map((file) => disk('write', file, 0, message('c1-2').bytes));
    const deletions = [
      disk('truncate', 'a', 100),
      disk('remove', 'b'),
      disk('truncate', 'c', 0),
      disk('rename', 'x', 'd'),
    ];
    expect(timeline([asked('c1-2'), copies, deletions], skipped).filter((line) => line.includes('had c1-2'))).toEqual([
      'server deletes b  (b had c1-2; a still has it)',
      'server truncates c  (c had c1-2; a still has it)',
      '✗ server renames x to d  (d had c1-2; a still has it)',
    ]);
  });

  it('counts only a sync that was issued after the write', () => {
    const write: Entry = { name: 'write', diskArguments: ['log', 0, message('c1-2').bytes] };
    const withSyncFrom = (cause: number) =>
      timeline([asked('c1-2'), write, { name: 'sync', diskArguments: ['log'], cause }], { ...skipped, kind: 'lost' });
    expect(withSyncFrom(1).join()).toContain('without a sync');
    expectInOrder(withSyncFrom(2), /server writes c1-2 to log/, /server syncs log/);
  });
});

describe('rule 2: the faults', () => {
  const many = Array.from({ length: 40 }, () => restart(server)).flat();

  it('are all named if they hit the path: the nearest singly, and the others by kind', () => {
    const pause: Entry = { what: 'pause' };
    const trace = [start, pause, many, asked('c1-2'), outage(c2), restart(c3), many, passed('c1-3')];
    const lines = timeline(trace, skipped);
    const shown = lines.filter((line) => line.startsWith('!'));
    expectInOrder(shown, /server is paused/, /server crashes.*the first of 73 such faults/, /c2 goes offline, until/);
    expect(shown.filter((line) => line.includes('server crashes'))).toHaveLength(8);
    expect(lines).toContain('(1 other fault is not shown)');
    expect(lines.length).toBeLessThanOrEqual(20);
  });

  it('have one line for a crash loop, with its error and the input before the first exit', () => {
    const exit: Entry[] = [
      { what: 'exit-reason', detail: 'bad JSON' },
      { what: 'crash', name: 'exit', atUs: 40_000 },
      { what: 'boot' },
    ];
    const later = exit.map((entry) => ({ ...entry, atUs: 1_000_000 }));
    const lines = timeline([
      start.slice(0, 2),
      sender.asks('').slice(0, 1),
      sender.asks('{"say":'),
      exit,
      later,
      later,
    ]);
    expectInOrder(lines, /c1 sends to server: \{"say":/, /! server ends with bad JSON.*the first of 3/);
    expect(lines.filter((line) => line.startsWith('!'))).toHaveLength(1);
  });
});

describe('rule 3: the commands next to the story', () => {
  it('have the request that an outage leaves without a reply', () => {
    const polls = [1, 2, 3].flatMap(() => [...first.asks('take job'), ...first.answers('none')]);
    const trace = [start, polls, uploaded('c1-1'), first.asks('take job'), outage(c2)];
    const lines = timeline(trace, { kind: 'lost', messageId: 'c1-1', nodes: [c2] });
    expectInOrder(lines, /c2 sends to server: take job {2}\(no reply yet\)/, /! c2 goes offline/);
  });

  const pings = (on: typeof first) =>
    Array.from({ length: 5 }, () => [...on.asks('ping'), ...on.answers('pong')]).flat();

  it('have the cursor of a reconnect and the request that it causes, but no heartbeats', () => {
    const backend = socket(server, db);
    const reconnect = [second.connect, ...second.asks('subscribe general after 2'), ...backend.asks('select from 3')];
    const trace = [
      start,
      backend.connect,
      passed('c1-1'),
      outage(c2),
      uploaded('c1-2'),
      reconnect,
      pings(second),
      passed('c1-3', second),
    ];
    const lines = timeline(trace, skipped);
    expectInOrder(
      lines,
      /c2 goes offline/,
      /c2 sends to server: subscribe general after 2/,
      /server sends to db: select/,
      /✗/,
    );
    expect(lines.join()).not.toMatch(/p[io]ng/);
  });

  it('have the reply to a message that goes no further', () => {
    const backend = socket(server, db);
    const trace = [
      start,
      backend.connect,
      uploaded('c1-2'),
      backend.asks(text('c1-2')),
      backend.answers('-ERR out of memory\r\n'),
    ];
    expectInOrder(
      timeline(trace, { kind: 'lost', messageId: 'c1-2', nodes: [c1] }),
      /server sends c1-2 to db/,
      /db sends to server: ERR out/,
    );
  });

  it('have the request with which a worker takes a job', () => {
    const trace = [start, first.asks('BRPOP jobs'), uploaded('c1-2'), first.answers(text('c1-2')), restart(c2)];
    const lines = timeline(trace, { kind: 'lost', messageId: 'c1-2', nodes: [c1] });
    expectInOrder(lines, /c2 sends to server: BRPOP/, /c2 receives c1-2/, /! c2 crashes/);
  });

  it('have the last words of a stuck run, and the request that never comes again', () => {
    const reconnect = [first.call(c2, 'error', { errno: 'ECONNRESET' }), second.connect, ...second.asks('hello')];
    const lines = timeline([start, passed('c1-1'), outage(c2), reconnect, uploaded('c1-2'), pings(second)]);
    expectInOrder(
      lines,
      /subscribe general.*not repeated/,
      /ECONNRESET/,
      /hello/,
      /server receives c1-2/,
      /ping.*5 times/,
      /pong.*5 times/,
    );
  });

  it('have a warning, but not the lines of each start', () => {
    const prints = (line: string) => report(server, 'printed', line);
    const trace = [
      prints('pid 1: no errors'),
      start,
      uploaded('c1-2'),
      restart(server),
      prints('pid 2: no errors'),
      prints('the log is corrupt'),
      passed('c1-3'),
    ];
    expect(timeline(trace, skipped).filter((line) => line.includes('prints'))).toEqual([
      'server prints: the log is corrupt',
    ]);
  });

  it('have what a program prints in a step of the path, unless it is about another message', () => {
    const inOneStep = [
      sender.read(server, text('c1-2')),
      report(server, 'printed', 'row 2 waits'),
      report(server, 'printed', 'c1-1 is done'),
    ];
    const trace = [
      start,
      passed('c1-1'),
      report(server, 'printed', 'idle'),
      asked('c1-2'),
      sender.write(c1, text('c1-2')),
      inOneStep.map((entry) => ({ ...entry, atUs: 135_000 })),
      passed('c1-3'),
    ];
    expect(timeline(trace, skipped).filter((line) => line.includes('prints'))).toEqual(['server prints: row 2 waits']);
  });

  it('are the causes of an event, if the finding has no message', () => {
    const received: Entry = { what: 'receive', other: c1, detail: { kind: 'vote' } };
    const lines = timeline(
      [{ what: 'boot', node: c1 } as const, received, report(server, 'becameLeader', 1, 2)].map((each, at) => ({
        ...each,
        event: Math.min(at + 1, 2),
      })),
      { nodes: [server] },
    );
    expectInOrder(lines, /c1 boots/, /server receives vote/, /✗ server reports becameLeader/);
  });
});

describe('the last program that had a missing message', () => {
  const holder = (...trace: (Entry | readonly Entry[])[]) =>
    stepsOf([start, passed('c1-1'), ...trace], skipped).at(-1)?.remark;
  const backend = socket(server, db);
  const noise = '\x17\x03\x03\0\x14\x9a\xe1k\xc4\x85\xfb\x90+\xd7\xa3\xee\xb2q\xf6\x8c\xc9\xd0Z\xab\xf1';

  it.each([
    ['c1 had c1-2 last, and did not send it on', [asked('c1-2')]],
    ['server had c1-2 last, and did not send it to c2', uploaded('c1-2')],
    [
      'server had c1-2 last, and sent it to c2, which never read it',
      [...uploaded('c1-2'), first.write(server, text('c1-2'))],
    ],
    ['c2 read c1-2 from server, and did not deliver it', [...uploaded('c1-2'), ...first.answers(text('c1-2'))]],
    [
      'c2 read c1-2 from server, which never completed the exchange #7',
      [...uploaded('c1-2'), ...first.answers('\x34\x09\0\x01a\0\x07c1-2'), ...first.asks('\x50\x02\0\x07')],
    ],
  ])('is named: %s', (expected, trace) => {
    expect(holder(trace)).toBe(expected);
  });

  it('may read it only after the skip', () => {
    const trace = [start, uploaded('c1-2'), passed('c1-3'), first.answers(text('c1-2'))];
    expect(stepsOf(trace, { ...skipped, event: 13 }).at(-1)).toMatchObject({
      text: 'c2 receives c1-2 from server',
      remark: 'c2 read c1-2 from server, and did not deliver it',
    });
  });

  it('is not named if encrypted bytes may have carried the message', () => {
    expect(holder(uploaded('c1-2'), backend.asks(noise))).toBeUndefined();
  });

  it('is not named if another message has come unseen', () => {
    expect(holder(uploaded('c1-2'), uploaded('c1-3'), first.answers('3f9a1c'), delivers(c2, 'c1-3'))).toBeUndefined();
  });
});

it('shows the last leave and join in the room of a missing message', () => {
  const changes = ['leave', 'join'].map((kind) => operation(c1, { kind, room: 'general', request: kind }));
  expectInOrder(timeline([changes, asked('c1-1')]), /c1 .*leave general/, /c1 .*join general/, /c1-1/);
});
