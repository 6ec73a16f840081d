import { describe, expect, it } from 'vitest';
import { makeMessage, type Violation } from '../../../src/contract/index.ts';
import { timelineOf } from '../../../src/timeline/causes.ts';
import { resultWith, violationOf } from '../../support/results.ts';
import { type PartialEntry as Entry, entryWith } from '../../support/trace.ts';

const [server, c1, c2, db] = [1, 2, 3, 4];
const names = [undefined, 'server', 'c1', 'c2', 'db'];
const nodes = names.map((name) => (name === undefined ? undefined : { name, isClient: /^c\d/.test(name) }));

/** Each entry is an event, 10 ms after the one before. Without a finding, c2 is stuck a minute later. */
function timeline(trace: readonly (Entry | readonly Entry[])[], finding?: Partial<Violation>): string[] {
  const entries = trace.flat().map((entry, at) => entryWith({ event: at + 1, cause: at, atUs: at * 10_000, ...entry }));
  const { event, atUs } = entries.at(-1)!;
  const result = resultWith({
    violations:
      finding === undefined ? [] : [{ ...violationOf('all-or-nothing/undelivered'), event, atUs, ...finding }],
    stuck: { cause: 'cannot-receive', nodes: ['c2'], output: [] },
    undecidedCheck: { property: 'liveness', check: 'cannot-receive' },
    events: event,
    virtualUs: atUs + 60_000_000,
  });
  const steps = timelineOf({ entries, nodes, lastEvent: event }, result);
  return steps.map(({ text, mark }) => `${{ fault: '! ', violation: '✗ ', none: '' }[mark ?? 'none']}${text}`);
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
  const write = (node: number, data: string) => call(node, 'write', { bytes: Buffer.from(data) });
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

  it('are the nearest ones, and the others are counted', () => {
    const lines = timeline([start, many, asked('c1-2'), outage(c2), many, passed('c1-3')], skipped);
    const shown = lines.filter((line) => line.startsWith('!'));
    expect(shown).toContainEqual(expect.stringMatching(/c2 goes offline, until 0\.\d+s/));
    expect(lines.join()).toContain(`${81 - shown.length} faults`);
    expect(lines.length).toBeLessThanOrEqual(16);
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

it('shows the last leave and join in the room of a missing message', () => {
  const changes = ['leave', 'join'].map((kind) => operation(c1, { kind, room: 'general', request: kind }));
  expectInOrder(timeline([changes, asked('c1-1')]), /c1 .*leave general/, /c1 .*join general/, /c1-1/);
});
