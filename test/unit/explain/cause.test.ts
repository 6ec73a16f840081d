import { describe, expect, it } from 'vitest';
import { lazySecrets } from '../../../src/base/secrets.ts';
import { makeMessage, type Violation } from '../../../src/contract/index.ts';
import { explainFinding, explanationOf } from '../../../src/explain/index.ts';
import { originOf } from '../../../src/simulator/sandbox/stack-trace.ts';
import {
  asked,
  c1,
  c2,
  c3,
  db,
  delivers,
  first,
  message,
  nodes,
  operation,
  passed,
  reader,
  report,
  restart,
  second,
  sender,
  server,
  socket,
  start,
  text,
  uploaded,
} from '../../support/chat-trace.ts';
import { reportedFacts, violationOf } from '../../support/results.ts';
import { type PartialEntry as Entry, entryWith } from '../../support/trace.ts';

type Steps = readonly (Entry | readonly Entry[])[];

/** The finding shows in the last step. Each entry has its place in the trace as its source line. */
function runOf(steps: Steps, finding: Partial<Violation>) {
  const entries = [start, ...steps].flat().map((entry, at) => {
    const source = { file: entry.name ?? '', line: at };
    return entryWith({ event: at + 1, cause: at, atUs: at * 10_000, source, ...entry });
  });
  const { event, atUs } = entries.at(-1)!;
  const violation = { ...violationOf('all-or-nothing/undelivered'), event, atUs, ...finding };
  return [{ entries, nodes, firstEvent: 0, lastEvent: entries.length }, violation] as const;
}

/** Returns the step and the program of the cause, such as `not-synced server`, and whether it has a fix. */
function causeOf(steps: Steps, finding: Partial<Violation>): string | undefined {
  const { difference, fix } = explanationOf(...runOf(steps, finding)) ?? {};
  return difference && `${difference.step} ${difference.program}${fix === undefined ? '' : ', with a fix'}`;
}

function reportOf(steps: Steps, finding: Partial<Violation>) {
  const [trace, violation] = runOf(steps, finding);
  return explainFinding(trace, reportedFacts, { ...violation, test: null, faults: [], waiver: null });
}

const backend = socket(server, db);
const history = socket(reader, server);
const read = (id: string) => [...history.answers(text(id)), delivers(reader, id)];
const reconnect = [first.call(c2, 'close'), second.connect, ...second.asks('subscribe general after 2')];
const prints = (line: string) => report(server, 'printed', line);
const pause = Array.from({ length: 30 }, (): Entry => ({ what: 'timer' }));
const acknowledged = (id: string) => report(c1, 'outcome', 'general', id, 'acknowledged');
const powerCycle = (node: number): Entry[] => [
  { node, what: 'power-loss' },
  { node, what: 'boot' },
];
const segment = (what: string, node: number, kind: string, connection: string) =>
  ({ what, node, other: node === c2 ? server : c2, detail: { kind, connection, sequence: 20 } }) as Entry;
const skipped = { kind: 'not-delivered', messageId: 'c1-2', nodes: [c2] } as const;

describe('a message that a client misses', () => {
  const missed = (...steps: Steps) => causeOf([passed('c1-1'), pause, ...steps, pause], skipped);
  const unread = [uploaded('c1-2'), first.write(server, text('c1-2'))];
  const data = (what: string, node = server) => segment(what, node, 'data', '3.1');

  it.each<[string, string, Steps]>([
    ['stays at its sender', 'not-sent client', [asked('c1-2')]],
    ['is not read by the server', 'not-read client', [asked('c1-2'), sender.write(c1, text('c1-2'))]],
    ['stays at the server', 'not-sent server', [uploaded('c1-2')]],
    ['is not read by the client', 'not-read server', unread],
    ['waits for TCP', 'retransmitting server', [...unread, data('send'), data('send')]],
    ['has got through TCP', 'not-read server', [...unread, data('send'), data('send'), data('receive', c2)]],
    ['is read, and not shown', 'not-delivered client', [uploaded('c1-2'), first.answers(text('c1-2'))]],
    ['is read before a crash', 'last-seen client', [uploaded('c1-2'), first.answers(text('c1-2')), restart(c2)]],
    ['finds no connection', 'not-reopened client', [first.call(c2, 'close'), uploaded('c1-2')]],
    ['is not in the answer', 'not-answered server', [uploaded('c1-2'), reconnect, second.answers('ok')]],
    ['finds a dead connection', 'dead-connection client, with a fix', [powerCycle(server), uploaded('c1-2')]],
    [
      'finds a connection that was closed with a FIN',
      'not-reopened client',
      [restart(server), segment('receive', c2, 'fin', '3.1'), uploaded('c1-2')],
    ],
  ])('%s', (_, cause, steps) => {
    expect(missed(...steps)).toBe(cause);
  });

  it('blames the client whose response has ended, although it uses the connection again', () => {
    const head = 'HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n';
    const feed = [second.connect, second.asks('GET /0 HTTP/1.1\r\n\r\n'), second.answers(head), uploaded('c1-1')];
    const chunk = [second.answers(`10\r\n${text('c1-1')}\r\n`), delivers(c2, 'c1-1')];
    const end = [second.answers('0\r\n\r\n'), second.asks('POST /typing HTTP/1.1\r\n\r\n')];
    expect(causeOf([...feed, ...chunk, ...end, uploaded('c1-2'), pause], skipped)).toBe('not-reopened client');
    expect(causeOf([...feed, ...chunk, uploaded('c1-2'), pause], skipped)).toBe('not-sent server');
  });

  it('does not say that an answer lacks the message, if its rest has it', () => {
    const before = [passed('c1-1'), uploaded('c1-2'), reconnect, second.answers('ok'), delivers(c2, 'c1-3')];
    const [, finding] = runOf(before, skipped);
    const [trace] = runOf([...before, second.answers(text('c1-2'))], skipped);
    expect(explanationOf(trace, finding)?.difference?.step).not.toBe('not-answered');
  });

  it('does not take the end of a subscription in JSON for a new one', () => {
    const subscribe = '{"id":1,"method":"subscription","params":{"input":{"seen":0},"path":"said"}}';
    const feed = [second.connect, second.asks(subscribe), passed('c1-1', second), second.call(c2, 'close')];
    const stop = first.asks('{"id":1,"method":"subscription.stop"}');
    expect(causeOf([...feed, uploaded('c1-2'), stop, pause], skipped)).toBe('not-reopened client');
  });

  it('does not say that a client never asked again, if a later message has reached it', () => {
    const back = [first.call(c2, 'close'), uploaded('c1-2'), second.connect, second.asks('resume')];
    expect(missed(...back, passed('c1-3', second))).toBe('not-answered server');
  });

  it('blames nobody without a healthy message, or if one has come unseen', () => {
    expect(causeOf([uploaded('c1-2')], skipped)).toBe('last-seen server');
    const encoded = [uploaded('c1-3'), first.answers('3f9a1c'), delivers(c2, 'c1-3')];
    expect(missed(uploaded('c1-2'), ...encoded)).toBe('last-seen server');
    expect(causeOf([asked('c1-2'), sender.asks('3f9a1c')], skipped)).toBeUndefined();
  });

  it.each(['ok c1-2', `confirmed ${text('c1-2')}`])('does not blame a sender that has read only %j', (answer) => {
    const steps = [passed('c1-2'), sender.answers(answer), acknowledged('c1-2')];
    expect(causeOf(steps, { ...skipped, nodes: [c1] })).toBe('not-sent server');
  });

  it.each(['c1-2| some words', 'c1-2 |some words', 'c1-2 s|o|me words'])('has its text in the writes %s', (writes) => {
    expect(missed(uploaded('c1-2'), ...writes.split('|').map(first.answers))).toBe('not-delivered client');
  });

  it.each([
    ['db.Full: no room', 'Traceback (most recent call last):\n  File "a.py", line 7\n    check()\n%\n'],
    ['TypeError: no room', '%\n    at save (/a.js:1:1)\n'],
    ['panic: no room', '%\n\ngoroutine 1 [running]:\nmain.save()\n\t/a.go:7\n'],
    ['java.io.IOException: no room', '%\n\tat A.save(A.java:7)\n'],
  ])('quotes the error %s, however the output is split', (error, stack) => {
    const output = `handler failed\n${stack.replace('%', error)}`;
    for (const pieces of [[output], output.split(/(?<=\s)/)]) {
      const atOnce = pieces.map((piece) => ({ ...prints(piece), atUs: 130_000 }));
      const explanation = explanationOf(...runOf([passed('c1-1'), uploaded('c1-2'), atOnce], skipped));
      expect(explanation?.difference?.output).toBe(error);
    }
  });

  it.each([
    ['none', text('c1-2'), 'not-delivered'],
    ['zstd', '3f9a1c', 'last-seen'],
  ])('in a body with the encoding %s', (encoding, body, step) => {
    const response = second.answers(`HTTP/1.1 200 OK\r\nContent-Encoding: ${encoding}\r\n\r\n${body}`);
    const [trace, finding] = runOf([uploaded('c1-2'), response], skipped);
    const secrets = lazySecrets(
      () => [],
      () => [],
    );
    expect(explanationOf({ ...trace, secrets }, finding)?.difference?.step).toBe(step);
  });
});

describe('a stall', () => {
  it('names the dead connection on which a server waits for an answer', () => {
    const steps = [
      passed('c1-1'),
      backend.connect,
      uploaded('c1-2'),
      backend.asks(text('c1-2')),
      powerCycle(db),
      pause,
    ];
    expect(causeOf(steps, { kind: 'stuck', nodes: [c2] })).toBe('dead-connection server, with a fix');
  });

  it('follows a message after the new subscription', () => {
    const away = [operation(c2, { kind: 'disconnect' }), uploaded('c1-2'), operation(c2, { kind: 'connect' })];
    const back = [uploaded('c1-3'), reconnect, report(c2, 'subscribed', 'general'), uploaded('c1-4'), uploaded('c1-5')];
    const run = runOf([passed('c1-1'), ...away, ...back], { kind: 'stuck', nodes: [c2] });
    expect(explanationOf(...run)?.messageId).toBe('c1-4');
  });

  it.each([
    ['after a healthy message', ['c1-1']],
    ['before any message', []],
  ])('names the dead connection between two servers, %s', (_, healthy) => {
    const publish = (id: string, nth: number) => [...uploaded(id), ...socket(server, db, nth).asks(text(id))];
    const relay = (id: string) => [...publish(id, 2), ...backend.answers(text(id)), ...first.answers(text(id))];
    const steps = [
      backend.connect,
      backend.asks('SUBSCRIBE chat'),
      ...healthy.map((id) => [...relay(id), delivers(c2, id)]),
      powerCycle(db),
      publish('c1-2', 3),
      pause,
    ];
    const stall = { kind: 'stuck', check: 'dead-connection', nodes: [server, db] } as const;
    const { finding, source } = reportOf(steps, stall);
    expect(causeOf(steps, stall)).toBe('dead-connection server, with a fix');
    expect(finding.explanation?.messageId).toBe('c1-2');
    expect(source).toEqual({ file: 'write', line: start.length + 1 });
  });
});

describe('the last holder of a lost message', () => {
  const disk = (name: string, ...diskArguments: unknown[]): Entry => ({ name, diskArguments });
  const write = (data: string, file = 'log', offset = 0) => disk('write', file, offset, Buffer.from(data, 'latin1'));
  const stored = write(text('c1-2'), 'log', 100);
  const powerLoss = (id: string, isNameLost = false): Entry[] => {
    const ranges = [{ before: Buffer.from(text(id)), after: Buffer.alloc(0) }];
    return [{ what: 'power-loss' }, { what: 'data-loss', detail: { file: 'log', isNameLost, ranges } }];
  };
  const lost = { kind: 'lost', messageId: 'c1-2', nodes: [reader] } as const;
  const answered = [...sender.answers('ok'), acknowledged('c1-2')];
  const synced = { ...disk('sync', 'log'), cause: 1_000 };

  it.each<[string, string, Steps]>([
    ['has it only in memory', 'not-stored server, with a fix', [restart(server)]],
    ['may have encoded it', 'last-seen server', [write('3f9a1c'), restart(server)]],
    ['still has it in a file', 'not-sent server', [stored, restart(server)]],
    ['still has it in another file', 'not-sent server', [stored, write(text('c1-2'), 'wal'), powerLoss('c1-2')]],
    ['has not synced it', 'not-synced server, with a fix', [stored, powerLoss('c1-2')]],
    ['has not synced the directory', 'name-not-synced server, with a fix', [stored, powerLoss('c1-2', true)]],
    ['has failed to sync', 'disk-error server, with a fix', [stored, { ...synced, detail: 'io' }, powerLoss('c1-2')]],
    ['has failed to write', 'disk-error server, with a fix', [{ ...stored, detail: 'full' }]],
    ['has a lying disk', 'disk-error server', [stored, synced, powerLoss('c1-2')]],
    ['truncates the file', 'erased server', [stored, disk('truncate', 'log', 0)]],
    ['loses its disk', 'disk-lost server', [stored, { what: 'wipe' }]],
    ['drops it from its state', 'erased server', [['c1-2'], []].map((log) => ({ what: 'state', detail: { log } }))],
  ])('%s', (_, cause, steps) => {
    expect(causeOf([passed('c1-1'), passed('c1-2'), answered, ...steps, read('c1-1')], lost)).toBe(cause);
  });

  it('has the source line of its unsynced write', () => {
    expect(reportOf([uploaded('c1-2'), stored, answered, powerLoss('c1-2')], lost).source?.line).toBe(start.length + 3);
  });

  it('is not asked to sync before it acknowledges, if it has replaced a synced file', () => {
    const compacted = [stored, synced, answered, write(text('c1-2'), 'new'), disk('rename', 'new', 'log')];
    const fixOf = (...steps: Steps) =>
      explanationOf(...runOf([uploaded('c1-2'), ...steps, powerLoss('c1-2')], lost))?.fix;
    expect(fixOf(...compacted)).toBeDefined();
    expect(fixOf(...compacted)).not.toBe(fixOf(stored, answered));
  });

  it('gets no fix if it has synced bytes that may be the message', () => {
    const encoded = [write('3f9a1c', 'store'), disk('sync', 'store')];
    expect(causeOf([uploaded('c1-2'), encoded, stored, answered, powerLoss('c1-2')], lost)).toBe('last-seen server');
  });

  it('is not a program that nobody reads', () => {
    const audited = [backend.connect, ...backend.asks(text('c1-2')), { ...stored, node: db }];
    const erased = { ...disk('truncate', 'log', 0), node: db };
    const steps = [passed('c1-1'), uploaded('c1-2'), audited, answered, erased, read('c1-1')];
    expect(causeOf(steps, lost)).toBe('not-sent server');
  });

  it('gets no fix if the message was never acknowledged', () => {
    expect(causeOf([uploaded('c1-2'), stored, powerLoss('c1-2')], lost)).toBe('not-synced server');
  });

  describe('behind the application', () => {
    const pushed = [backend.connect, ...uploaded('c1-2'), ...backend.asks(`RPUSH ${text('c1-2')}`)];
    const again = socket(server, db, 2);
    const query = [
      history.connect,
      history.asks('history'),
      again.connect,
      again.asks('LRANGE log'),
      again.answers('empty'),
      history.answers('empty'),
    ];

    it.each([
      ['alone', [db]],
      ['before the application', [db, server]],
    ])('is the store that crashes %s', (_, crashed) => {
      const steps = [pushed, backend.answers('1'), answered, ...crashed.map(restart), ...query];
      expect(causeOf(steps, lost)).toBe('not-stored db, with a fix');
      const texts = reportOf(steps, lost).shortTimeline.map((step) => `${step.actor}: ${step.text}`);
      expect(texts).toEqual(expect.arrayContaining(['server → db: LRANGE log', 'db → server: empty']));
    });

    it('is not blamed if it has rejected the message', () => {
      const steps = [pushed, backend.answers('-ERR too long\r\n'), answered, restart(db), ...query];
      expect(causeOf(steps, lost)).toBe('last-seen db');
    });

    it('gets another fix if the application has not waited for its answer', () => {
      const fixAfter = (...steps: Steps) =>
        explanationOf(...runOf([pushed, ...steps, restart(db), ...query], lost))?.fix;
      expect(fixAfter(answered)).toBeDefined();
      expect(fixAfter(answered)).not.toBe(fixAfter(backend.answers('1'), answered));
    });
  });

  describe('in a queue', () => {
    const job = { ...lost, nodes: [c1] };

    it('is the worker that crashes, without a fix about storage', () => {
      const taken = [uploaded('c1-2'), answered, socket(c3, server).answers(text('c1-2')), restart(c3)];
      expect(causeOf([passed('c1-1'), ...taken], job)).toBe('last-seen client');
    });

    it('is a queue that has synced the job, and sent it on a connection that ends', () => {
      const sent = [
        first.write(server, text('c1-2')),
        first.call(c2, 'error', { errno: 'ECONNRESET' }),
        ...reconnect.slice(1),
        ...second.answers('none'),
      ];
      expect(causeOf([passed('c1-1'), uploaded('c1-2'), stored, synced, answered, sent], job)).toBe('not-read server');
    });
  });
});

describe('a duplicate', () => {
  const duplicated = { kind: 'duplicated', messageId: 'c1-1', nodes: [c2] } as const;
  const again = (on = first) => [...on.answers(text('c1-1')), delivers(c2, 'c1-1')];
  const retry = sender.asks(text('c1-1'));
  const edit = { kind: 'edit', room: 'general', request: 'c1-edit-1', messageId: 'c1-1', text: 'c1-1 c1-edit-1' };
  const edited = [operation(c1, edit), ...sender.asks(edit.text)];
  const inHistory = [...read('c1-1'), ...read('c1-1')];

  it.each<[string, string, Steps]>([
    ['of one read', 'delivered-again client', [delivers(c2, 'c1-1')]],
    ['of one read after a restart', 'delivered-again client', [restart(c2), again(second), delivers(c2, 'c1-1')]],
    ['on another connection', 'sent-again server', [restart(c2), again(second)]],
    ['before a retry', 'sent-again server', [again(), retry, inHistory]],
    ['after an edit', 'sent-again server', [edited, again(), inHistory]],
    ['despite a recognized retry', 'sent-again server', [retry, reconnect, again(second), read('c1-1')]],
    ['of a retry', 'retried server', [retry, reconnect, again(second), inHistory]],
  ])('%s', (_, cause, steps) => {
    expect(causeOf([passed('c1-1'), ...steps], duplicated)).toBe(cause);
  });

  it.each([
    ['5e1f0c9a77d24b0e8a31c2d4', 'retried server'],
    ['90b7aa3412fe4c66b0d97e15', 'retried server, with a fix'],
  ])('of a retry with the id %s', (id, cause) => {
    const attempt = (key: string) => [...sender.asks(`${key} ${text('c1-1')}`), ...again()];
    expect(causeOf([asked('c1-1'), attempt('5e1f0c9a77d24b0e8a31c2d4'), attempt(id)], duplicated)).toBe(cause);
  });

  it('begins in a client whose list each answer replaces, unless the answer has it', () => {
    const shows = (count: number) => {
      const entries = Array.from({ length: count }, () => ({ message: message('c1-1') }));
      return report(c2, 'listed', 'general', { keptAbove: 0, keptBelow: 0, entries });
    };
    const polls = [uploaded('c1-1'), first.answers(text('c1-1')), shows(1), first.answers(text('c1-1'))];
    const poll = (request: string, count: number) => [
      ...first.asks(request),
      ...first.answers(text('c1-1')),
      shows(count),
    ];
    expect(causeOf([uploaded('c1-1'), poll('all', 1), poll('all', 2)], duplicated)).toBe('delivered-again client');
    expect(causeOf([uploaded('c1-1'), poll('after 0', 1), poll('after 1', 2)], duplicated)).toBe('sent-again server');
    expect(causeOf([...polls, first.answers(text('c1-1')), shows(2)], duplicated)).toBe('delivered-again client');
    expect(causeOf([...polls, first.answers(text('c1-1').repeat(2)), shows(2)], duplicated)).toBe('sent-again server');
  });
});

describe('a wrong order begins at the first program whose output has it', () => {
  const inOrder = text('c1-1') + text('c1-2');
  const swapped = text('c1-2') + text('c1-1');
  const parallel = socket(c1, server, 2);
  const race = [sender.write(c1, text('c1-1')), ...parallel.asks(text('c1-2')), sender.read(server, text('c1-1'))];
  const reordered = { kind: 'out-of-order', messageId: 'c1-1', related: 'c1-2', nodes: [c2] } as const;

  it.each<[string, Steps]>([
    ['swapped client', [sender.asks(swapped), first.answers(swapped)]],
    ['raced client', [race, first.answers(swapped)]],
    ['swapped db', [sender.asks(inOrder), backend.asks(inOrder), backend.answers(swapped), first.answers(swapped)]],
    ['swapped client', [sender.asks(inOrder), first.answers(inOrder)]],
  ])('%s', (cause, steps) => {
    const all = [asked('c1-1'), asked('c1-2'), ...steps, delivers(c2, 'c1-2'), delivers(c2, 'c1-1')];
    expect(causeOf(all, reordered)).toBe(cause);
  });

  it('is a gap of the server, if the client had not read both', () => {
    const afterRestart = [restart(c2), second.answers(inOrder), delivers(c2, 'c1-1')];
    expect(causeOf([uploaded('c1-1'), passed('c1-2'), ...afterRestart], reordered)).toBe('not-sent server');
  });
});

describe('packets', () => {
  function packet(id: string) {
    const fields = { cause: 1, node: server, other: c2, detail: { kind: 'show', message: message(id) } };
    const send: Entry = { ...fields, what: 'send' };
    const receive: Entry = { ...fields, what: 'receive', node: c2, other: server };
    const drop: Entry = { ...fields, what: 'lost', name: 'cut' };
    return { send, receive, drop, pass: [send, receive] };
  }
  const causeAfter = (finding: Partial<Violation>, ...steps: Steps) =>
    causeOf([uploaded('c1-1'), uploaded('c1-2'), ...steps], finding);
  const missing = { kind: 'not-delivered', messageId: 'c1-1', nodes: [c2] } as const;
  const reordered = { ...missing, kind: 'out-of-order', related: 'c1-2' } as const;
  const overtaking = [...packet('c1-2').pass, delivers(c2, 'c1-2')];

  it('were sent, even if a partition drops them', () => {
    const { drop } = packet('c1-1');
    expect(causeAfter(missing, drop)).toBe('not-read server');
    expect(causeAfter(reordered, drop, overtaking, packet('c1-1').pass, delivers(c2, 'c1-1'))).toBe('not-read server');
  });

  it('overtake each other, whatever a later read of the history returns', () => {
    const { send, receive } = packet('c1-1');
    const laterRead = [...packet('c1-1').pass, report(c2, 'readReturned', 'general', 1, [message('c1-1')])];
    expect(causeAfter(reordered, send, overtaking, receive, delivers(c2, 'c1-1'), laterRead)).toBe('raced server');
  });
});

it.each([
  ['altered server', ['c1-1 SOME words']],
  ['altered client', ['c1-1 so', 'me words']],
  [undefined, ['c1-1 in an unknown encoding']],
])('an alteration has the cause %s', (cause, writes) => {
  const altered = report(c2, 'delivered', 'general', 0, makeMessage('c1-1', 'SOME words'));
  const finding = { kind: 'altered', messageId: 'c1-1', nodes: [c2] } as const;
  expect(causeOf([uploaded('c1-1'), ...writes.map(first.answers), altered], finding)).toBe(cause);
});

describe('a late message', () => {
  const late = { kind: 'late', messageId: 'c1-1', nodes: [c2] } as const;

  it('has its longest wait', () => {
    const steps = [uploaded('c1-1'), pause, first.answers(text('c1-1')), delivers(c2, 'c1-1')];
    expect(causeOf(steps, late)).toBe('waited server');
  });

  it('may have waited for TCP', () => {
    const retries = [1, 2].map(() => segment('send', server, 'data', '3.1'));
    const arrival = [first.read(c2, text('c1-1')), delivers(c2, 'c1-1')];
    const steps = [uploaded('c1-1'), first.write(server, text('c1-1')), retries, pause, arrival];
    expect(causeOf(steps, late)).toBe('retransmitting client');
  });
});

it.each([
  ['async Log.parse [as load]', 'parse'],
  ['main.(*Store).save', 'save'],
  ['Socket.<anonymous>', undefined],
])('the origin of an error in %s has no class and no folder', (functionName, name) => {
  expect(originOf({ file: '/app/src/log.js', functionName })).toEqual({ function: name, file: 'log.js' });
});

describe('the right node is named despite', () => {
  const causeAfter = (steps: Steps, kind: 'not-delivered' | 'duplicated' | 'altered') =>
    causeOf([passed('c1-1'), uploaded('c1-2'), ...steps], { kind, messageId: 'c1-2', nodes: [c2] });

  it('an id that another message quotes', () => {
    const quote = operation(c1, { kind: 'broadcast', room: 'general', message: makeMessage('c1-3', 'got c1-2 ?') });
    const steps = [quote, sender.asks('c1-3 got c1-2 ?'), first.answers('c1-3 got c1-2 ?')];
    expect(causeAfter(steps, 'not-delivered')).toBe('not-sent server');
  });

  it('an id that two chunks split', () => {
    const response = 'HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nc1\r\nd\r\n-2 some words\r\n';
    expect(causeAfter([second.answers(response)], 'not-delivered')).toBe('not-delivered client');
  });

  it('text that the server has appended', () => {
    const longer = report(c2, 'delivered', 'general', 0, makeMessage('c1-2', 'some words more'));
    expect(causeAfter([first.answers('c1-2 some words more'), longer], 'altered')).toBe('altered server');
  });

  it('a first copy in a write that was read in part', () => {
    const part = [first.write(server, `${text('c1-2')}rest`), first.read(c2, text('c1-2')), delivers(c2, 'c1-2')];
    expect(causeAfter([part, second.answers(text('c1-2')), delivers(c2, 'c1-2')], 'duplicated')).toBe(
      'sent-again server',
    );
  });

  it('a packet that the network has duplicated', () => {
    const packet = { cause: 1, detail: { kind: 'show', message: message('c1-2') } };
    const arrival: Entry[] = [{ ...packet, what: 'receive', node: c2, other: server }, delivers(c2, 'c1-2')];
    expect(causeAfter([{ ...packet, what: 'send', other: c2 }, arrival, arrival], 'duplicated')).toBe(
      'delivered-again client',
    );
  });
});
