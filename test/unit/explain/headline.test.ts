import { describe, expect, it } from 'vitest';
import { makeMessage, type Violation } from '../../../src/contract/index.ts';
import { Evidence } from '../../../src/explain/evidence/explanation.ts';
import { explainFinding } from '../../../src/explain/headline.ts';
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
import { violationOf } from '../../support/results.ts';
import { type PartialEntry as Entry, entryWith } from '../../support/trace.ts';

type Steps = readonly (Entry | readonly Entry[])[];

/** `log` is the server's file at the end. */
function evidenceOf(steps: Steps, log = ''): Evidence {
  const entries = [start, ...steps]
    .flat()
    .map((entry, at) => entryWith({ event: at + 1, atUs: at * 10_000, ...entry }));
  const files = [{ node: server, file: 'log', bytes: Buffer.from(log) }];
  return new Evidence({ entries, nodes, lastEvent: entries.length }, entries.length, files);
}

/** The finding shows in the last entry. */
function explain(steps: Steps, finding: Partial<Violation>, log = '') {
  const evidence = evidenceOf(steps, log);
  const event = evidence.trace.lastEvent;
  const violation = {
    ...violationOf('all-or-nothing/undelivered'),
    description: '',
    event,
    atUs: event * 10_000,
    ...finding,
  };
  const { describe: headline } = explainFinding(evidence, violation);
  return { facts: headline?.().replace(/^; /, '') ?? '' };
}

const backend = socket(server, db);
const noise = '\x17\x03\x03\0\x14\x9a\xe1k\xc4\x85\xfb\x90+\xd7\xa3\xee\xb2q\xf6\x8c\xc9\xd0Z\xab\xf1';
const shows = (node: number, ...ids: string[]) =>
  report(node, 'listed', 'general', { entries: ids.map((id) => ({ message: message(id) })) });
const reconnect = [first.call(c2, 'close'), second.connect, ...second.asks('subscribe general after 2')];

describe('a message that a client misses', () => {
  const skipped = { kind: 'not-delivered', messageId: 'c1-2', related: 'c1-3', nodes: [c2] } as const;
  const missed = (...steps: Steps) => explain([passed('c1-1'), ...steps], skipped);

  it.each([
    ['c1 had c1-2 last, and did not send it on', [asked('c1-2')]],
    ['server had c1-2 last, and did not send it to c2', uploaded('c1-2')],
    [
      'server had c1-2 last, and sent it to c2, which never read it',
      [...uploaded('c1-2'), first.write(server, text('c1-2'))],
    ],
    [
      'server had c1-2 last, and did not send it to c2 before their connection ended',
      [...uploaded('c1-2'), ...first.answers('go away'), first.call(c2, 'close')],
    ],
    ['c2 read c1-2 from server, and did not deliver it', [...uploaded('c1-2'), ...first.answers(text('c1-2'))]],
    [
      'c2 read c1-2 from server, which never completed the exchange #7',
      [...uploaded('c1-2'), ...first.answers('\x34\x09\0\x01a\0\x07c1-2'), ...first.asks('\x50\x02\0\x07')],
    ],
  ])('has a last holder: %s', (expected, steps) => {
    expect(missed(steps).facts).toBe(expected);
  });

  it('is not dropped by a client that has read only its edit', () => {
    const edit = { kind: 'edit', room: 'general', request: 'c1-edit-1', messageId: 'c1-2', text: 'c1-2 c1-edit-1' };
    const edited = [...uploaded('c1-2'), operation(c1, edit)];
    expect(missed(edited, first.answers(edit.text)).facts).toBe('');
    expect(missed(edited, first.answers(text('c1-2') + edit.text)).facts).toMatch(/did not deliver it/);
  });

  it('names the client that lacks it, also if that client skips it with a message of its own', () => {
    const own = [operation(c2, { kind: 'broadcast', message: message('c2-1') }), ...first.asks(text('c2-1'))];
    const steps = [passed('c1-1'), uploaded('c1-2'), own, sender.answers(text('c2-1')), delivers(c2, 'c2-1')];
    expect(explain(steps, { ...skipped, related: 'c2-1' }).facts).toMatch(/did not send it to c2$/);
  });

  it('blames no server after a request, which may not have asked for it', () => {
    const asksBeyond = first.asks('GET /?after=2');
    expect(missed(asksBeyond, uploaded('c1-2'), passed('c1-3')).facts).toBe('c1-2 got as far as server');
    expect(missed(uploaded('c1-2'), reconnect, passed('c1-3', second)).facts).toBe(
      'c2 reconnected at that time; c1-2 got as far as server',
    );
  });

  it('names a reconnect just before the sending', () => {
    const { facts } = missed(reconnect, passed('c1-0', second), uploaded('c1-2'), passed('c1-3', second));
    expect(facts).toContain('c2 reconnected at that time');
  });

  it('does not take the first connection for a reconnect', () => {
    const late = socket(c3, server);
    const steps = [uploaded('c1-2'), late.connect, uploaded('c1-3'), late.answers(text('c1-3')), delivers(c3, 'c1-3')];
    expect(explain(steps, { ...skipped, nodes: [c3] }).facts).toBe('c1-2 got as far as server');
  });

  it('has no holder if encrypted bytes may have carried it, or another message has come unseen', () => {
    const nothing = { facts: '' };
    expect(missed(uploaded('c1-2'), backend.asks(noise), passed('c1-3'))).toEqual(nothing);
    expect(missed(uploaded('c1-2'), uploaded('c1-3'), first.answers('3f9a1c'), delivers(c2, 'c1-3'))).toEqual(nothing);
  });
});

describe('a message that a new reader misses', () => {
  const disk = (name: string, ...diskArguments: unknown[]): Entry => ({
    what: 'disk',
    node: server,
    name,
    diskArguments,
  });
  const write = (data: string, file = 'log', offset = 0) => disk('write', file, offset, Buffer.from(data, 'latin1'));
  const stored = write(text('c1-2'), 'log', 100);
  const powerLoss = (id: string, isNameLost = false): Entry => {
    const ranges = [{ before: Buffer.from(text(id)), after: Buffer.alloc(0) }];
    return { what: 'data-loss', node: server, detail: { file: 'log', isNameLost, ranges } };
  };
  const lost = (steps: Steps, log = '') =>
    explain([passed('c1-1'), passed('c1-2'), ...steps], { kind: 'lost', messageId: 'c1-2', nodes: [reader] }, log);
  const taken = 'a power loss of server took it from log';

  it('is not blamed on a restart while a disk has it', () => {
    expect(lost([stored, restart(server)], text('c1-2'))).toEqual({
      facts: 'the file log of server still has it',
    });
  });

  it.each<[string, Steps]>([
    ['no server has written it to a disk', [restart(server)]],
    ['', [write(noise)]],
    ['server wrote it to log, but no disk has it any more', [stored, disk('truncate', 'log', 0)]],
    ['it was on the lost disk of server', [stored, { what: 'wipe', node: server }]],
    [taken, [stored, powerLoss('c1-2')]],
    [`${taken}, a file whose name was not synced`, [stored, powerLoss('c1-2', true)]],
    [`${taken}, a file whose sync had failed`, [stored, { ...disk('sync', 'log'), detail: 'io' }, powerLoss('c1-2')]],
    [
      `${taken}, a file that was renamed before its sync`,
      [write(text('c1-2'), 'new'), disk('rename', 'new', 'log'), powerLoss('c1-2')],
    ],
  ])('has the facts: %s', (facts, steps) => {
    expect(lost(steps).facts).toBe(facts);
  });

  it('names the crash, if the reader crashes before it', () => {
    const exit = { what: 'exit-reason', node: reader, detail: 'SyntaxError', origin: { status: 1 } } as const;
    expect(lost([stored, exit], text('c1-2'))).toEqual({
      facts: 'the file log of server still has it; reader crashed with SyntaxError',
    });
  });

  it('comes twice, and names its loss, if a power loss takes it after it was passed on', () => {
    const again = [...sender.asks(text('c1-2')), stored, ...first.answers(text('c1-2')), delivers(c2, 'c1-2')];
    const factsAfter = (...steps: Steps) =>
      explain([...steps, again], { kind: 'duplicated', messageId: 'c1-2', nodes: [c2] }, text('c1-2')).facts;
    expect(factsAfter(passed('c1-2'), stored, powerLoss('c1-2'))).toContain(taken);
    expect(factsAfter(passed('c1-2'), write(text('c1-2'), 'wal'), stored, powerLoss('c1-2'))).not.toContain(taken);
    expect(factsAfter(uploaded('c1-2'), stored, powerLoss('c1-2'), again)).not.toContain(taken);
  });

  it('belongs to a power loss that has damaged its file, only if the recovery discards it', () => {
    const damage = [write(text('c1-1')), stored, powerLoss('c1-1')];
    expect(lost([damage, disk('truncate', 'log', 0)])).toEqual({
      facts: 'server discarded it after a power loss had damaged log',
    });
    const later = [...uploaded('c1-3'), write(text('c1-3'), 'log', 200), disk('truncate', 'log', 0)];
    expect(lost([damage, later]).facts).toBe('server wrote it to log, but no disk has it any more');
  });
});

it('blames a client for an edit that it has read, but not if it shows that edit', () => {
  const edit = makeMessage('c1-1', 'c1-edit-1');
  const steps = [uploaded('c1-1'), first.answers(text('c1-1')), shows(c2, 'c1-1'), first.answers('c1-1 c1-edit-1')];
  const showsEdit = report(c2, 'listed', 'general', { entries: [{ message: edit }] });
  const late = {
    kind: 'diverged',
    check: 'edit-missed',
    messageId: 'c1-1',
    related: 'c1-edit-1',
    nodes: [c2],
  } as const;
  expect(explain([...steps, shows(c2, 'c1-1')], late).facts).toBe('c2 has read that edit from server');
  expect(explain([...steps, showsEdit], late).facts).toBe('');
});

describe('a duplicate', () => {
  const again = (on = first) => [...on.answers(text('c1-1')), delivers(c2, 'c1-1')];
  const history = socket(reader, server);
  const read = [...history.answers(text('c1-1')), delivers(reader, 'c1-1')];
  const retry = sender.asks(text('c1-1'));
  const edited = [
    operation(c1, { kind: 'edit', room: 'general', request: 'c1-edit-1', messageId: 'c1-1', text: 'c1-1 c1-edit-1' }),
    report(c1, 'outcome', 'general', 'c1-1', 'accepted'),
    sender.asks('c1-1 c1-edit-1'),
  ];
  const write = first.write(server, text('c1-1'));
  const beforeEndOfWrite = [
    first.write(server, `${text('c1-1')}rest`),
    first.read(c2, text('c1-1')),
    delivers(c2, 'c1-1'),
    first.read(c2, 'rest'),
  ];
  const inOneRead = [write, write, first.read(c2, text('c1-1').repeat(2))];

  it.each<[string, Steps]>([
    ['c2 read it once', [delivers(c2, 'c1-1')]],
    ['server sent it twice on one connection', [again()]],
    ['server sent it twice on one connection', [inOneRead, delivers(c2, 'c1-1'), delivers(c2, 'c1-1')]],
    ['server sent it twice on one connection', [beforeEndOfWrite]],
    ['c2 read it from server on each of two connections', [reconnect, again(second)]],
    ['c1 sent it 2 times', [retry, reconnect, again(second), read, read]],
    ['c2 read it from server on each of two connections', [retry, reconnect, again(second), read]],
    ['c2 read it once', [shows(c2, 'c1-1', 'c1-1')]],
    ['c1 sent it 2 times', [retry, first.answers(text('c1-1')), shows(c2, 'c1-1', 'c1-1')]],
    ['c1 sent it 2 times', [retry, first.answers(text('c1-1')), shows(c2, 'c1-1'), delivers(c2, 'c1-1')]],
    ['c1 sent it once, and a new reader got it twice too', [again(), read, read]],
    ['c1 sent it once, and a new reader got it twice too', [...edited, again(), read, read]],
    ['c1 sent it 2 times', [retry, ...edited, again(), read, read]],
  ])('has the facts: %s', (facts, steps) => {
    expect(explain([passed('c1-1'), ...steps], { kind: 'duplicated', messageId: 'c1-1', nodes: [c2] }).facts).toBe(
      facts,
    );
  });

  it.each<[string, Steps]>([
    ['two writes', [first.answers(text('c1-1')), first.answers(text('c1-1'))]],
    ['one write', [first.answers('{"id":"c1-1","text":"c1-1"}')]],
  ])('blames only a retry if the id comes twice in %s before the first report', (_, reads) => {
    const finding = { kind: 'duplicated', messageId: 'c1-1', nodes: [c2] } as const;
    const steps = [...reads, shows(c2, 'c1-1'), shows(c2, 'c1-1')];
    expect(explain([uploaded('c1-1'), ...steps], finding)).toEqual({ facts: '' });
    expect(explain([uploaded('c1-1'), retry, ...steps], finding).facts).toBe('c1 sent it 2 times');
  });

  it('tells a member from the new reader that has the same duplicate', () => {
    const steps = [passed('c1-1'), again(), read, read];
    const { facts } = explain(steps, { kind: 'duplicated', messageId: 'c1-1', nodes: [c2] });
    expect(facts).toBe('c1 sent it once, and a new reader got it twice too');
  });

  it('is a retry also for its sender, which reads only the second copy', () => {
    const steps = [passed('c1-1'), retry, again(), sender.answers(text('c1-1')), shows(c1, 'c1-1', 'c1-1')];
    expect(explain(steps, { kind: 'duplicated', messageId: 'c1-1', nodes: [c1] }).facts).toBe('c1 sent it 2 times');
  });
});

describe('a wrong order names the first program whose output has it', () => {
  const inOrder = text('c1-1') + text('c1-2');
  const swapped = text('c1-2') + text('c1-1');
  const parallel = socket(c1, server, 2);
  const race = [sender.write(c1, text('c1-1')), ...parallel.asks(text('c1-2')), sender.read(server, text('c1-1'))];

  it.each<[string, string, Steps]>([
    [
      'client sends its messages in the wrong order',
      'c2 got c1-1 after c1-2: c1 was asked for c1-1 first, and wrote it after c1-2',
      [sender.asks(swapped), first.answers(swapped)],
    ],
    [
      'messages of client overtake each other on two connections',
      'c1 wrote c1-1 first, but c1-2 overtook it on another connection',
      [race, first.answers(swapped)],
    ],
    [
      'db passes messages on in the wrong order',
      'db is the first program that wrote c1-2 before c1-1',
      [sender.asks(inOrder), backend.asks(inOrder), backend.answers(swapped), first.answers(swapped)],
    ],
    [
      'client delivers messages in another order than it reads them',
      'c2 read c1-1 first',
      [sender.asks(inOrder), first.answers(inOrder)],
    ],
  ])('%s', (_, facts, steps) => {
    const all = [asked('c1-1'), asked('c1-2'), ...steps, delivers(c2, 'c1-2'), delivers(c2, 'c1-1')];
    const finding = {
      kind: 'out-of-order',
      check: 'sender-order',
      messageId: 'c1-1',
      related: 'c1-2',
      nodes: [c2],
    } as const;
    expect(explain(all, finding)).toEqual({ facts });
  });

  it.each([swapped, inOrder])('unless the client shows a list, whose pages may come in any order: %s', (page) => {
    const steps = [uploaded('c1-1'), uploaded('c1-2'), first.answers(page), shows(c2, 'c1-2', 'c1-1')];
    const finding = { kind: 'out-of-order', messageId: 'c1-1', related: 'c1-2', nodes: [c2] } as const;
    expect(explain(steps, finding)).toEqual({ facts: '' });
  });

  it('is not a sender that has read its confirmations in the right order', () => {
    const answers = [sender.answers(inOrder), sender.answers(text('c1-2')), delivers(c1, 'c1-2')];
    const steps = [uploaded('c1-1'), uploaded('c1-2'), ...answers, sender.answers(text('c1-1')), delivers(c1, 'c1-1')];
    const finding = {
      kind: 'out-of-order',
      messageId: 'c1-1',
      related: 'c1-2',
      check: 'total-order',
      nodes: [c1],
    } as const;
    expect(explain(steps, finding).facts).toBe('server is the first program that wrote c1-2 before c1-1');
  });
});

it.each([
  ['server is the first program that wrote the altered text', ['c1-1 SOME words']],
  ['c2 read the original text', ['c1-1 some words']],
  ['c2 read the original text', ['c1-1 so', 'me words']],
  ['', ['c1-1 in an unknown encoding']],
])('an alteration has the facts: %s', (facts, writes) => {
  const altered = report(c2, 'delivered', 'general', 0, makeMessage('c1-1', 'SOME words'));
  const finding = { kind: 'altered', messageId: 'c1-1', nodes: [c2] } as const;
  expect(explain([uploaded('c1-1'), ...writes.map(first.answers), altered], finding).facts).toBe(facts);
});

it('a stuck client is explained by a message after its reconnect', () => {
  const inFlight = [uploaded('c1-2'), first.write(server, text('c1-2'))];
  const later = uploaded('c1-3').map((entry) => ({ ...entry, atUs: 9_000_000 }));
  expect(
    explain([passed('c1-1'), ...inFlight, reconnect, second.answers(text('c1-1')), later], {
      kind: 'stuck',
      nodes: [c2],
    }).facts,
  ).toMatch(/^c2 had reconnected; .*c1-3/);
});

it.each([
  ['async Log.parse [as load]', 'parse'],
  ['main.(*Store).save', 'save'],
  ['Socket.<anonymous>', undefined],
])('the origin of an error in %s has no class and no folder', (functionName, name) => {
  expect(originOf({ file: '/app/src/log.js', functionName })).toEqual({ function: name, file: 'log.js' });
});
