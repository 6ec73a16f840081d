import { describe, expect, it } from 'vitest';
import { makeMessage, type Violation } from '../../../src/contract/index.ts';
import { followUpsOf } from '../../../src/explain/evidence/cursors.ts';
import { Evidence } from '../../../src/explain/evidence/explanation.ts';
import { explainFinding } from '../../../src/run/signature.ts';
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
  const { signature, describe: headline } = explainFinding(evidence, violation);
  return { signature, facts: headline?.().replace(/^; /, '') ?? '' };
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

  it('has one signature wherever a reconnect meets it, and another without a reconnect', () => {
    const signatures = [
      missed(uploaded('c1-2'), reconnect, passed('c1-3', second)),
      missed(uploaded('c1-2'), first.write(server, text('c1-2')), reconnect, passed('c1-3', second)),
      missed(reconnect, passed('c1-0', second), uploaded('c1-2'), passed('c1-3', second)),
    ].map(({ signature }) => signature);
    expect([...new Set(signatures)]).toEqual(['a client that reconnects misses a message']);
    expect(missed(uploaded('c1-2'), passed('c1-3')).signature).toBe(
      'a connected client misses a message that gets as far as server',
    );
  });

  it('has vanished only if the list had it without the mark of a local echo', () => {
    const signatureWith = (isPending: boolean) =>
      missed(uploaded('c1-2'), report(c2, 'listed', 'general', { entries: [{ message: message('c1-2'), isPending }] }))
        .signature;
    expect(signatureWith(false)).toBe('a message vanishes from the list of a client');
    expect(signatureWith(true)).toBe('a client shows a delivered message only as pending');
  });

  it('does not take the first connection for a reconnect', () => {
    const late = socket(c3, server);
    const steps = [uploaded('c1-2'), late.connect, uploaded('c1-3'), late.answers(text('c1-3')), delivers(c3, 'c1-3')];
    expect(explain(steps, { ...skipped, nodes: [c3] }).facts).toBe('c1-2 got as far as server');
  });

  it('has no holder if encrypted bytes may have carried it, or another message has come unseen', () => {
    const nothing = { signature: undefined, facts: '' };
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
  const taken = 'a power loss takes a message from a file of server';

  it('is not blamed on a restart while a disk has it', () => {
    expect(lost([stored, restart(server)], text('c1-2'))).toEqual({
      signature: 'a new reader misses a delivered message that a disk still has',
      facts: 'the file log of server still has it',
    });
  });

  it.each<[string, Steps]>([
    ['a new reader misses a delivered message that was never on a disk', [restart(server)]],
    ['a new reader misses a delivered message', [write(noise)]],
    ['a message vanishes from the disk of server', [stored, disk('truncate', 'log', 0)]],
    ['a message is lost with a disk of server', [stored, { what: 'wipe', node: server }]],
    [taken, [stored, powerLoss('c1-2')]],
    [`${taken} whose name was not synced`, [stored, powerLoss('c1-2', true)]],
    [`${taken} whose sync had failed`, [stored, { ...disk('sync', 'log'), detail: 'io' }, powerLoss('c1-2')]],
    [
      `${taken} that was renamed before its sync`,
      [write(text('c1-2'), 'new'), disk('rename', 'new', 'log'), powerLoss('c1-2')],
    ],
  ])('has the signature: %s', (signature, steps) => {
    expect(lost(steps).signature).toBe(signature);
  });

  it('counts as delivered if it is stored, and has come back only to its sender', () => {
    const echoed = [uploaded('c1-2'), stored, sender.answers(text('c1-2')), delivers(c1, 'c1-2')];
    const finding = { kind: 'lost', messageId: 'c1-2', nodes: [reader] } as const;
    expect(explain(echoed, finding, text('c1-2')).signature).toMatch(/^a new reader misses a delivered message/);
    expect(explain(echoed.slice(0, 2), finding, text('c1-2')).signature).toMatch(/^no client gets a message/);
  });

  it('has the signature of the crash, if the reader crashes before it', () => {
    const exit = { what: 'exit-reason', node: reader, detail: 'SyntaxError', origin: 'in parse of lines.js' } as const;
    expect(lost([stored, exit], text('c1-2'))).toEqual({
      signature: 'client crashes in parse of lines.js',
      facts: 'the file log of server still has it; reader crashed with SyntaxError',
    });
  });

  it('comes twice, and has the signature of its loss, if a power loss takes it after it was passed on', () => {
    const again = [...sender.asks(text('c1-2')), stored, ...first.answers(text('c1-2')), delivers(c2, 'c1-2')];
    const signatureAfter = (...steps: Steps) =>
      explain([...steps, again], { kind: 'duplicated', messageId: 'c1-2', nodes: [c2] }, text('c1-2')).signature;
    expect(signatureAfter(passed('c1-2'), stored, powerLoss('c1-2'))).toBe(taken);
    expect(signatureAfter(passed('c1-2'), write(text('c1-2'), 'wal'), stored, powerLoss('c1-2'))).not.toBe(taken);
    expect(signatureAfter(uploaded('c1-2'), stored, powerLoss('c1-2'), again)).not.toBe(taken);
  });

  it('belongs to a power loss that has damaged its file, only if the recovery discards it', () => {
    const damage = [write(text('c1-1')), stored, powerLoss('c1-1')];
    expect(lost([damage, disk('truncate', 'log', 0)])).toEqual({
      signature: taken,
      facts: 'server discarded it after a power loss had damaged log',
    });
    const later = [...uploaded('c1-3'), write(text('c1-3'), 'log', 200), disk('truncate', 'log', 0)];
    expect(lost([damage, later]).signature).toBe('a message vanishes from the disk of server');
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
  expect(explain([...steps, shows(c2, 'c1-1')], late).signature).toBe('a client reads an edit, and does not show it');
  expect(explain([...steps, showsEdit], late).signature).toBeUndefined();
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
    ['client delivers a message twice that it reads once', [delivers(c2, 'c1-1')]],
    ['a client gets a message twice on one connection', [again()]],
    ['a client gets a message twice on one connection', [inOneRead, delivers(c2, 'c1-1'), delivers(c2, 'c1-1')]],
    ['a client gets a message twice on one connection', [beforeEndOfWrite]],
    ['a client gets a message again on another connection', [reconnect, again(second)]],
    ['a message that its sender retries is delivered twice', [retry, reconnect, again(second), read, read]],
    ['a client gets a message again on another connection', [retry, reconnect, again(second), read]],
    ['client delivers a message twice that it reads once', [shows(c2, 'c1-1', 'c1-1')]],
    [
      'a message that its sender retries is delivered twice',
      [retry, first.answers(text('c1-1')), shows(c2, 'c1-1', 'c1-1')],
    ],
    [
      'a message that its sender retries is delivered twice',
      [retry, first.answers(text('c1-1')), shows(c2, 'c1-1'), delivers(c2, 'c1-1')],
    ],
    ['a message that was sent once is delivered twice', [again(), read, read]],
    ['a message that was sent once is delivered twice', [...edited, again(), read, read]],
    ['a message that its sender retries is delivered twice', [retry, ...edited, again(), read, read]],
  ])('has the signature: %s', (signature, steps) => {
    expect(explain([passed('c1-1'), ...steps], { kind: 'duplicated', messageId: 'c1-1', nodes: [c2] }).signature).toBe(
      signature,
    );
  });

  it.each<[string, Steps]>([
    ['two writes', [first.answers(text('c1-1')), first.answers(text('c1-1'))]],
    ['one write', [first.answers('{"id":"c1-1","text":"c1-1"}')]],
  ])('blames only a retry if the id comes twice in %s before the first report', (_, reads) => {
    const finding = { kind: 'duplicated', messageId: 'c1-1', nodes: [c2] } as const;
    const steps = [...reads, shows(c2, 'c1-1'), shows(c2, 'c1-1')];
    expect(explain([uploaded('c1-1'), ...steps], finding)).toEqual({ signature: undefined, facts: '' });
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

describe('a client that resumes from a count', () => {
  const history = socket(reader, server);
  const read = (...ids: string[]) => ids.flatMap((id) => [...history.answers(text(id)), delivers(reader, id)]);
  const gets = (id: string, on = first) => [...on.answers(text(id)), delivers(c2, id)];
  const resumes = (cursor: string) => [first.call(c2, 'close'), second.connect, ...second.asks(`after ${cursor}`)];
  const checks = { lost: 'accepted-lost', 'not-delivered': 'undelivered', duplicated: 'delivered-twice' } as const;

  /** A string among the steps is a finding, such as `lost c1-2`, which shows in the step before it. */
  function followUps(...steps: readonly (readonly Entry[] | string)[]): readonly string[] {
    const entries: Entry[] = [];
    const names = new Map<Violation, string>();
    for (const step of steps) {
      if (typeof step !== 'string') {
        entries.push(...step);
        continue;
      }
      const [kind, messageId] = step.split(' ') as [keyof typeof checks, string];
      const place = {
        event: start.length + entries.length,
        room: 'general',
        nodes: [kind === 'lost' ? reader : c2, c3],
      };
      names.set({ ...violationOf(`any/${checks[kind]}`), kind, messageId, ...place }, step);
    }
    // The fault comes just before the reconnect.
    const faultUs = (start.length + entries.findIndex(({ name }) => name === 'close')) * 10_000;
    const takenUsOf = (loss: Violation) => (names.get(loss)?.endsWith('by a fault') ? faultUs : undefined);
    const found = followUpsOf(evidenceOf(entries), [...names.keys()], takenUsOf);
    return Array.from(found, ([followUp, cause]) => `${names.get(followUp)} follows ${names.get(cause)}`);
  }

  const missesThird = (cursor: string) => [
    uploaded('c1-3'),
    resumes(cursor),
    passed('c1-4', second),
    'not-delivered c1-3',
  ];

  it('misses a message whose position a lost one had', () => {
    const resumingAt = (cursor: string, ...ids: string[]) =>
      followUps(passed('c1-1'), passed('c1-2'), ...missesThird(cursor), read(...ids), 'lost c1-2 by a fault');
    expect(resumingAt('2', 'c1-1', 'c1-3', 'c1-4')).toEqual(['not-delivered c1-3 follows lost c1-2 by a fault']);
    expect(resumingAt('3', 'c1-1', 'c1-3', 'c1-4')).toEqual(['not-delivered c1-3 follows lost c1-2 by a fault']);
    expect(resumingAt('c1-2', 'c1-1', 'c1-3', 'c1-4')).toEqual([]);
  });

  it('misses a message that no member gets, also if a later one is lost too', () => {
    const later = [passed('c1-5', second), read('c1-1', 'c1-3', 'c1-4'), 'lost c1-2 by a fault', 'lost c1-5'];
    expect(followUps(passed('c1-1'), passed('c1-2'), ...missesThird('2'), ...later)).toEqual([
      'not-delivered c1-3 follows lost c1-2 by a fault',
    ]);
  });

  it('has a finding of its own for a message before one that it had, which may show only at the end', () => {
    const before = [passed('c1-1'), uploaded('c1-2'), passed('c1-3'), gets('c1-3'), 'duplicated c1-3'];
    expect(
      followUps(
        ...before,
        resumes('3'),
        passed('c1-4', second),
        'not-delivered c1-2',
        read('c1-1', 'c1-2', 'c1-3', 'c1-4'),
      ),
    ).toEqual([]);
  });

  it('has a finding of its own if only the reader lacks an earlier message', () => {
    const steps = [passed('c1-1'), passed('c1-2'), ...missesThird('2'), read('c1-1', 'c1-3', 'c1-4'), 'lost c1-2'];
    expect(followUps(...steps)).toEqual([]);
  });

  it('has a finding of its own if a bounded history has only moved the message to the front', () => {
    const before = [passed('c1-1'), passed('c1-2'), passed('c1-5'), uploaded('c1-0'), delivers(c3, 'c1-0')].flat();
    const steps = [before, ...missesThird('3'), read('c1-3', 'c1-4'), 'lost c1-2 by a fault'];
    expect(followUps(...steps)).toEqual([]);
  });

  it('misses a message after a duplicate, only if it has counted the duplicate', () => {
    const twice = [passed('c1-1'), passed('c1-2'), gets('c1-2'), 'duplicated c1-2'];
    const resumingAt = (cursor: string) =>
      followUps(...twice, ...missesThird(cursor), read('c1-1', 'c1-2', 'c1-3', 'c1-4'));
    expect(resumingAt('3')).toEqual(['not-delivered c1-3 follows duplicated c1-2']);
    expect(resumingAt('2')).toEqual([]);
  });

  it('has a finding of its own for a message that it has asked for', () => {
    const steps = [passed('c1-1'), passed('c1-2'), uploaded('c1-0'), ...missesThird('2'), 'not-delivered c1-0'];
    expect(followUps(...steps, read('c1-1', 'c1-0', 'c1-3', 'c1-4'), 'lost c1-2 by a fault')).toEqual([
      'not-delivered c1-0 follows lost c1-2 by a fault',
    ]);
  });

  it('gets one more copy after a miss, and only of the messages that it asks for', () => {
    const missed = [passed('c1-1'), uploaded('c1-2'), passed('c1-3'), 'not-delivered c1-2', resumes('2')];
    const repeats = (id: string) => [gets(id, second), `duplicated ${id}`];
    const steps = [...missed, ...repeats('c1-1'), ...repeats('c1-3'), ...repeats('c1-3')];
    expect(followUps(...steps, read('c1-1', 'c1-2', 'c1-3'))).toEqual(['duplicated c1-3 follows not-delivered c1-2']);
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
  ])('%s', (signature, facts, steps) => {
    const all = [asked('c1-1'), asked('c1-2'), ...steps, delivers(c2, 'c1-2'), delivers(c2, 'c1-1')];
    const finding = {
      kind: 'out-of-order',
      check: 'sender-order',
      messageId: 'c1-1',
      related: 'c1-2',
      nodes: [c2],
    } as const;
    expect(explain(all, finding)).toEqual({ signature: `${signature} (sender-order)`, facts });
  });

  it.each([swapped, inOrder])('unless the client shows a list, whose pages may come in any order: %s', (page) => {
    const steps = [uploaded('c1-1'), uploaded('c1-2'), first.answers(page), shows(c2, 'c1-2', 'c1-1')];
    const finding = { kind: 'out-of-order', messageId: 'c1-1', related: 'c1-2', nodes: [c2] } as const;
    expect(explain(steps, finding)).toEqual({ signature: undefined, facts: '' });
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
    expect(explain(steps, finding).signature).toBe('server passes messages on in the wrong order (total-order)');
  });
});

it.each([
  ['server alters the text of a message', ['c1-1 SOME words']],
  ['client reads the original text of a message, and delivers another', ['c1-1 some words']],
  ['client reads the original text of a message, and delivers another', ['c1-1 so', 'me words']],
  [undefined, ['c1-1 in an unknown encoding']],
])('an alteration has the signature: %s', (signature, writes) => {
  const altered = report(c2, 'delivered', 'general', 0, makeMessage('c1-1', 'SOME words'));
  const finding = { kind: 'altered', messageId: 'c1-1', nodes: [c2] } as const;
  expect(explain([uploaded('c1-1'), ...writes.map(first.answers), altered], finding).signature).toBe(signature);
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
  ['async Log.parse [as load]', 'in parse of log.js'],
  ['main.(*Store).save', 'in save of log.js'],
  ['Socket.<anonymous>', 'in log.js'],
])('the origin of an error in %s has no class and no folder', (functionName, origin) => {
  expect(originOf({ file: '/app/src/log.js', functionName })).toBe(origin);
});
