import { describe, expect, it } from 'vitest';
import { lazySecrets } from '../../../src/base/secrets.ts';
import { makeMessage, type Violation } from '../../../src/contract/index.ts';
import { explanationOf } from '../../../src/explain/index.ts';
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
import { checkedExplanation } from '../../support/title-evidence.ts';
import { type PartialEntry as Entry, entryWith } from '../../support/trace.ts';

type Steps = readonly (Entry | readonly Entry[])[];

/** The finding shows in the last step. The run goes on for a while. */
function runOf(steps: Steps, finding: Partial<Violation>) {
  const given = [start, ...steps, { what: 'timer', atUs: 60e6 } as const].flat();
  const entries = given.map((entry, at) => entryWith({ event: at + 1, cause: at, atUs: at * 10_000, ...entry }));
  const { event, atUs } = entries.at(-2)!;
  const violation = { ...violationOf('all-or-nothing/undelivered'), event, atUs, ...finding };
  return [{ entries, nodes, firstEvent: 0, lastEvent: entries.length }, violation] as const;
}

const explain = (steps: Steps, finding: Partial<Violation>) => checkedExplanation(...runOf(steps, finding));

const backend = socket(server, db);
const history = socket(reader, server);
const read = (id: string) => [...history.answers(text(id)), delivers(reader, id)];
const reconnect = [first.call(c2, 'close'), second.connect, ...second.asks('subscribe general after 2')];
const prints = (line: string) => report(server, 'printed', line);
const pause = Array.from({ length: 30 }, (): Entry => ({ what: 'timer' }));

describe('a message that a client misses', () => {
  const skipped = { kind: 'not-delivered', messageId: 'c1-2', nodes: [c2] } as const;
  const missed = (...steps: Steps) => explain([passed('c1-1'), pause, ...steps], skipped);
  const edit = { kind: 'edit', room: 'general', request: 'c1-edit-1', messageId: 'c1-2', text: 'c1-2 c1-edit-1' };
  const lastSeen = 'c1-2 was last seen at server, which read it from c1';

  it.each<[string, Steps]>([
    ['c1 was asked to send c1-2, and did not send it to server', [asked('c1-2')]],
    ['c1 sent c1-2 to server, which never read that write', [asked('c1-2'), sender.write(c1, text('c1-2'))]],
    ['server read c1-2 from c1, and did not send it to c2', [uploaded('c1-2')]],
    ['server read c1-2 from c1, printed `full`, and did not send it to c2', [uploaded('c1-2'), prints('full')]],
    ['server read c1-2 from c1, and did not send it to c2', [uploaded('c1-2'), sender.answers('no')]],
    ['server sent c1-2 to c2, which never read that write', [uploaded('c1-2'), first.write(server, text('c1-2'))]],
    ['c2 read c1-2 from server, and did not deliver it', [uploaded('c1-2'), first.answers(text('c1-2'))]],
    [
      'c2 read an edit of c1-2 from server, and did not deliver it',
      [uploaded('c1-2'), operation(c1, edit), first.answers(edit.text)],
    ],
  ])('%s', (sentence, steps) => {
    expect(missed(...steps)).toBe(sentence);
  });

  it('stops at the last hop that it shares with a healthy message', () => {
    const stored = (id: string) => [...uploaded(id), ...backend.asks(text(id)), ...backend.answers('done')];
    const healthy = [stored('c1-1'), backend.answers(text('c1-1')), first.answers(text('c1-1')), delivers(c2, 'c1-1')];
    expect(explain([...healthy, stored('c1-2')], skipped)).toBe(
      'db read c1-2 from server, and did not send it to server',
    );
  });

  it('has no absence without a healthy message, or if one has come unseen', () => {
    expect(explain([uploaded('c1-2')], skipped)).toBe(lastSeen);
    expect(missed(uploaded('c1-2'), uploaded('c1-3'), first.answers('3f9a1c'), delivers(c2, 'c1-3'))).toBe(lastSeen);
    expect(explain([asked('c1-2'), sender.asks('3f9a1c')], skipped)).toMatch(/^tutti cannot follow c1-2/);
  });

  it('does not blame a sender that has read only its acknowledgement', () => {
    const acknowledged = [sender.answers('ok c1-2'), report(c1, 'outcome', 'general', 'c1-2', 'acknowledged')];
    expect(explain([passed('c1-2'), ...acknowledged], { ...skipped, nodes: [c1] })).toBe(
      'server read c1-2 from c1, and sent c1 its id without its text',
    );
  });

  it('does not take a broadcast for an acknowledgement', () => {
    const echo = [sender.answers(text('c1-2')), report(c1, 'outcome', 'general', 'c1-2', 'acknowledged')];
    expect(explain([passed('c1-2'), ...echo], { ...skipped, nodes: [c1] })).toMatch(/^c1 read c1-2.*not deliver it$/);
  });

  it('does not blame a restarted client for the read of its former process', () => {
    const crashed = [uploaded('c1-2'), first.answers(text('c1-2')), restart(c2), second.connect];
    expect(missed(...crashed)).toBe('c2 read c1-2 from server, restarted, and did not read it again');
    expect(missed(...crashed, second.answers(text('c1-2')))).toBe('c2 read c1-2 from server, and did not deliver it');
    expect(missed(...crashed, second.write(server, text('c1-2')))).toMatch(/which never read that write$/);
  });

  it('may be encoded in a new kind of write', () => {
    const encoded = first.answers('ZSzbUNVIozs9NVSjPL0opBgA=');
    const typing = first.answers('typing');
    expect(missed(uploaded('c1-2'), encoded)).toBe(
      'server read c1-2 from c1, and tutti cannot find it in what server then sent to c2',
    );
    expect(missed(asked('c1-2'), sender.asks('3f9a1c'))).toMatch(/cannot find it in what c1 then sent to server$/);
    expect(missed(typing, uploaded('c1-2'), typing, passed('c1-3'))).toMatch(/did not send it to c2$/);
    expect(missed(uploaded('c1-2'), pause, typing)).toMatch(/did not send it to c2$/);
  });

  it.each(['c1-2| some words', 'c1-2 |some words', 'c1-2 s|o|me words'])('has its text in the writes %s', (writes) => {
    expect(missed(uploaded('c1-2'), ...writes.split('|').map(first.answers))).toMatch(/^c2 read c1-2/);
  });

  it('says if the receiver tried to reconnect', () => {
    const close = first.call(c2, 'close');
    const syn: Entry = {
      what: 'send',
      node: c2,
      other: server,
      detail: { kind: 'syn', connection: '3.2', epoch: 0, sequence: 0, acknowledged: 0, windowEnd: 0 },
    };
    expect(missed(close, uploaded('c1-2'), syn)).toMatch(/c2 tried to reconnect without success$/);
    expect(missed(syn, close, uploaded('c1-2'))).toMatch(/c2 never reconnected$/);
  });

  it.each([
    'During handling of the above exception, another exception occurred:',
    'The above exception was the direct cause of the following exception:',
  ])('quotes the error after "%s"', (link) => {
    const traceback = 'Traceback (most recent call last):\n  File "a.py", line 7\n';
    const output = `${traceback}KeyError: cache\n\n${link}\n\n${traceback}db.Full: no room\n`;
    expect(missed(uploaded('c1-2'), prints(output))).toContain('printed `db.Full: no room`');
  });

  it('says if the receiver never reconnected', () => {
    const close = first.call(c2, 'close');
    expect(missed(close, uploaded('c1-2'))).toMatch(/c2 never reconnected$/);
    expect(missed(restart(server), uploaded('c1-2'))).toMatch(/c2 never reconnected$/);
    expect(missed(close, uploaded('c1-2'), second.connect)).not.toContain('reconnected');
    expect(missed(second.connect, close, uploaded('c1-2'))).not.toContain('reconnected');
    expect(missed(uploaded('c1-2'), pause, close)).not.toContain('reconnected');
  });

  it.each([
    ['db.Full: no room', 'Traceback (most recent call last):\n  File "a.py", line 7\n    check()\n%\n'],
    ['TypeError: no room', '%\n    at save (/a.js:1:1)\n'],
    ['panic: no room', '%\n\ngoroutine 1 [running]:\nmain.save()\n\t/a.go:7\n'],
    ['java.io.IOException: no room', '%\n\tat A.save(A.java:7)\n'],
  ])('quotes the error %s, however the output is split', (error, stack) => {
    const output = `handler failed\n${stack.replace('%', error)}`;
    for (const pieces of [[output], output.split(/(?<=\s)/)]) {
      const atOnce = pieces.map((piece) => ({ ...prints(piece), atUs: 430_000 }));
      expect(missed(uploaded('c1-2'), atOnce)).toContain(`printed \`${error}\``);
    }
  });

  it.each([
    ['none', text('c1-2'), /^c2 read c1-2/],
    ['zstd', '3f9a1c', /tutti cannot read what it then sent to c2$/],
  ])('in a body with the encoding %s', (encoding, body, sentence) => {
    const response = second.answers(`HTTP/1.1 200 OK\r\nContent-Encoding: ${encoding}\r\n\r\n${body}`);
    const [trace, finding] = runOf([uploaded('c1-2'), response], skipped);
    const secrets = lazySecrets(
      () => [],
      () => [],
    );
    expect(checkedExplanation({ ...trace, secrets }, finding)).toMatch(sentence);
  });

  it('follows a job to the consumer that has taken it', () => {
    const steps = [passed('c1-1'), uploaded('c1-2'), socket(c3, server).answers(text('c1-2'))];
    expect(explain(steps, { ...skipped, kind: 'lost', nodes: [c1] })).toMatch(/^c3 read c1-2/);
  });

  it('is one after the new subscription, if the client is stuck', () => {
    const away = [operation(c2, { kind: 'disconnect' }), uploaded('c1-2'), operation(c2, { kind: 'connect' })];
    const back = [uploaded('c1-3'), reconnect, report(c2, 'subscribed', 'general'), uploaded('c1-4'), uploaded('c1-5')];
    expect(explain([passed('c1-1'), ...away, ...back], { kind: 'stuck', nodes: [c2] })).toMatch(/^server read c1-4/);
  });
});

describe('a message that leaves a node', () => {
  const disk = (name: string, ...diskArguments: unknown[]): Entry => ({ name, diskArguments });
  const write = (data: string, file = 'log', offset = 0) => disk('write', file, offset, Buffer.from(data, 'latin1'));
  const stored = write(text('c1-2'), 'log', 100);
  const powerLoss = (id: string, isNameLost = false): Entry[] => {
    const ranges = [{ before: Buffer.from(text(id)), after: Buffer.alloc(0) }];
    return [{ what: 'power-loss' }, { what: 'data-loss', detail: { file: 'log', isNameLost, ranges } }];
  };
  const lost = { kind: 'lost', messageId: 'c1-2', nodes: [reader] } as const;
  const wrote = 'server wrote c1-2 to log,';
  const notSent = 'server read c1-2 from c1, and did not send it to reader';

  it.each<[string, Steps]>([
    ['server read c1-2 from c1, did not write it to its disk, and did not send it to reader', [write(text('c1-1'))]],
    [notSent, [stored, restart(server)]],
    ['server read c1-2 from c1, restarted, and did not send it to reader', [write('3f9a1c'), restart(server)]],
    [notSent, [stored, write(text('c1-2'), 'wal'), powerLoss('c1-2')]],
    [
      'server read c1-2 from c1, restarted, did not write it to its disk, and did not send it to reader',
      [write(text('c1-1')), restart(server)],
    ],
    [
      'server wrote c1-2 to stable-storage.new, and its process ended before that store was complete',
      [write(text('c1-2'), 'stable-storage.new'), restart(server), write(text('c1-1'), 'stable-storage.new')],
    ],
    [`${wrote} and later truncated log`, [stored, disk('truncate', 'log', 0)]],
    [
      `${wrote} and truncated log after a power loss had damaged it`,
      [stored, powerLoss('c1-1'), disk('truncate', 'log', 0)],
    ],
    [`${wrote} and never came back with that disk`, [stored, { what: 'wipe' }]],
    [`${wrote} and a power loss took it before a sync`, [stored, powerLoss('c1-2')]],
    [`${wrote} and a power loss took log before its directory was synced`, [stored, powerLoss('c1-2', true)]],
    [
      `${wrote} the sync failed, and a power loss took it`,
      [stored, { ...disk('sync', 'log'), detail: 'io' }, powerLoss('c1-2')],
    ],
    [
      'server wrote c1-2 to a file that became log, and a power loss took it before a sync',
      [write(text('c1-2'), 'new'), disk('rename', 'new', 'log'), powerLoss('c1-2')],
    ],
  ])('%s', (sentence, steps) => {
    expect(explain([passed('c1-1'), passed('c1-2'), ...steps, read('c1-1')], lost)).toBe(sentence);
  });

  it('names the field of a state that has dropped it', () => {
    const states = [['c1-2'], []].map((log): Entry => ({ what: 'state', detail: { log } }));
    expect(explanationOf(...runOf([passed('c1-2'), states], { ...lost, nodes: [db] }))).toEqual({
      text: 'server removed c1-2 from `log` in its state',
      messageId: 'c1-2',
      difference: { step: 'erased', program: 'server' },
    });
  });
});

describe('a duplicate', () => {
  const again = (on = first) => [...on.answers(text('c1-1')), delivers(c2, 'c1-1')];
  const retry = sender.asks(text('c1-1'));
  const edit = { kind: 'edit', room: 'general', request: 'c1-edit-1', messageId: 'c1-1', text: 'c1-1 c1-edit-1' };
  const edited = [operation(c1, edit), ...sender.asks(edit.text)];
  const inHistory = [...read('c1-1'), ...read('c1-1')];
  const sent = 'server sent c1-1 to c2, and again on';

  it.each<[string, Steps]>([
    ['c2 read c1-1 once from server, and gave it to its user twice', [delivers(c2, 'c1-1')]],
    [
      'c2 read c1-1 once from server after its restart, and gave it to its user twice',
      [restart(c2), again(second), delivers(c2, 'c1-1')],
    ],
    [`${sent} another connection`, [restart(c2), again(second)]],
    [`${sent} the same connection`, [again()]],
    [`${sent} the same connection`, [again(), retry, inHistory]],
    [`${sent} the same connection`, [edited, again(), inHistory]],
    [`${sent} another connection`, [retry, reconnect, again(second), read('c1-1')]],
    ['c1 sent c1-1 again, and server read both attempts', [retry, reconnect, again(second), inHistory]],
  ])('%s', (sentence, steps) => {
    expect(explain([passed('c1-1'), ...steps], { kind: 'duplicated', messageId: 'c1-1', nodes: [c2] })).toBe(sentence);
  });
});

describe('a wrong order names the first program whose output has it', () => {
  const inOrder = text('c1-1') + text('c1-2');
  const swapped = text('c1-2') + text('c1-1');
  const parallel = socket(c1, server, 2);
  const race = [sender.write(c1, text('c1-1')), ...parallel.asks(text('c1-2')), sender.read(server, text('c1-1'))];

  it.each<[string, Steps]>([
    [
      'c1 was asked to send c1-1 before c1-2, and sent them in the other order',
      [sender.asks(swapped), first.answers(swapped)],
    ],
    [
      'c1 sent c1-1 before c1-2 on two connections, and server read them in the other order',
      [race, first.answers(swapped)],
    ],
    [
      'db read c1-1 before c1-2, and sent c1-2 before c1-1 to server',
      [sender.asks(inOrder), backend.asks(inOrder), backend.answers(swapped), first.answers(swapped)],
    ],
    ['c2 read c1-1 before c1-2, and delivered c1-2 before c1-1', [sender.asks(inOrder), first.answers(inOrder)]],
  ])('%s', (sentence, steps) => {
    const all = [asked('c1-1'), asked('c1-2'), ...steps, delivers(c2, 'c1-2'), delivers(c2, 'c1-1')];
    expect(explain(all, { kind: 'out-of-order', messageId: 'c1-1', related: 'c1-2', nodes: [c2] })).toBe(sentence);
  });

  it('is a gap of the server, if the client had not read both', () => {
    const afterRestart = [restart(c2), second.answers(inOrder), delivers(c2, 'c1-1')];
    const finding = { kind: 'out-of-order', messageId: 'c1-1', related: 'c1-2', nodes: [c2] } as const;
    expect(explain([uploaded('c1-1'), passed('c1-2'), ...afterRestart], finding)).toMatch(
      /^server read c1-1 from c1, and did not send it to c2 until/,
    );
  });
});

describe('packets', () => {
  function packet(id: string, from = server, to = c2, kind = 'show') {
    const fields = { cause: 1, node: from, other: to, detail: { kind, message: message(id) } };
    const send: Entry = { ...fields, what: 'send' };
    const receive: Entry = { ...fields, what: 'receive', node: to, other: from };
    const drop: Entry = { ...fields, what: 'lost', name: 'cut' };
    return { send, receive, drop, pass: [send, receive] };
  }
  const textOf = (finding: Partial<Violation>, ...steps: Steps) =>
    explanationOf(...runOf([uploaded('c1-1'), uploaded('c1-2'), ...steps], finding))?.text;
  const missing = { kind: 'not-delivered', messageId: 'c1-1', nodes: [c2] } as const;
  const reordered = { ...missing, kind: 'out-of-order', related: 'c1-2' } as const;
  const overtaking = [...packet('c1-2').pass, delivers(c2, 'c1-2')];

  it('were sent, even if a partition drops them', () => {
    const { drop } = packet('c1-1');
    expect(textOf(missing, drop)).toBe('server sent c1-1 to c2, and a partition dropped that packet');
    expect(textOf(reordered, drop, overtaking, packet('c1-1').pass, delivers(c2, 'c1-1'))).toBe(
      'server sent c1-1 to c2, a partition dropped that packet, and c2 read c1-2 before c1-1',
    );
  });

  it('overtake each other, whatever a later read of the history returns', () => {
    const { send, receive } = packet('c1-1');
    const laterRead = [...packet('c1-1').pass, report(c2, 'readReturned', 'general', 1, [message('c1-1')])];
    expect(textOf(reordered, send, overtaking, receive, delivers(c2, 'c1-1'), laterRead)).toBe(
      'server sent c1-1 before c1-2, and c2 read them in the other order',
    );
  });

  it('do not oblige a peer to deliver', () => {
    const { send, receive } = packet('c1-2', c1, c2, 'commit');
    const inOneEvent = [receive, delivers(c2, 'c1-2')].map((entry) => ({ ...entry, event: 14 }));
    expect(textOf(missing, packet('c1-1', c1, c2, 'propose').pass, send, inOneEvent)).toBe(
      'c2 last read c1-1 in `propose` from c1, and last delivered c1-2, on `commit` from c1',
    );
  });
});

it.each([
  ['server read the original text of c1-1 from c1, and sent the altered text to c2', ['c1-1 SOME words']],
  ['c2 read the original text of c1-1 from server, and delivered the altered text', ['c1-1 so', 'me words']],
  ['c2 read c1-1 from server', ['c1-1 in an unknown encoding']],
])('an alteration: %s', (sentence, writes) => {
  const altered = report(c2, 'delivered', 'general', 0, makeMessage('c1-1', 'SOME words'));
  const finding = { kind: 'altered', messageId: 'c1-1', nodes: [c2] } as const;
  expect(explain([uploaded('c1-1'), ...writes.map(first.answers), altered], finding)).toBe(sentence);
});

it('a late message has its longest wait', () => {
  const steps = [uploaded('c1-1'), pause, first.answers(text('c1-1')), delivers(c2, 'c1-1')];
  const late = { kind: 'late', messageId: 'c1-1', nodes: [c2] } as const;
  expect(explanationOf(...runOf(steps, late))?.text).toBe('c1-1 waited at server from 0.060s to 0.370s');
});

it.each([
  ['async Log.parse [as load]', 'parse'],
  ['main.(*Store).save', 'save'],
  ['Socket.<anonymous>', undefined],
])('the origin of an error in %s has no class and no folder', (functionName, name) => {
  expect(originOf({ file: '/app/src/log.js', functionName })).toEqual({ function: name, file: 'log.js' });
});

describe('the right node is named despite', () => {
  const textOf = (steps: Steps, kind: 'not-delivered' | 'duplicated' | 'altered') =>
    explanationOf(...runOf([passed('c1-1'), uploaded('c1-2'), ...steps], { kind, messageId: 'c1-2', nodes: [c2] }))
      ?.text;

  it('an id that another message quotes', () => {
    const quote = operation(c1, { kind: 'broadcast', room: 'general', message: makeMessage('c1-3', 'got c1-2 ?') });
    const steps = [quote, sender.asks('c1-3 got c1-2 ?'), first.answers('c1-3 got c1-2 ?')];
    expect(textOf(steps, 'not-delivered')).toMatch(/did not send it to c2$/);
  });

  it('an id that two chunks split', () => {
    const response = 'HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nc1\r\nd\r\n-2 some words\r\n';
    expect(textOf([second.answers(response)], 'not-delivered')).toMatch(/^c2 read c1-2/);
  });

  it('text that the server has appended', () => {
    const longer = report(c2, 'delivered', 'general', 0, makeMessage('c1-2', 'some words more'));
    expect(textOf([first.answers('c1-2 some words more'), longer], 'altered')).toMatch(/^server read the original/);
  });

  it('a first copy in a write that was read in part', () => {
    const part = [first.write(server, `${text('c1-2')}rest`), first.read(c2, text('c1-2')), delivers(c2, 'c1-2')];
    expect(textOf([part, second.answers(text('c1-2')), delivers(c2, 'c1-2')], 'duplicated')).toMatch(/^server sent/);
  });

  it('a packet that the network has duplicated', () => {
    const packet = { cause: 1, detail: { kind: 'show', message: message('c1-2') } };
    const arrival: Entry[] = [{ ...packet, what: 'receive', node: c2, other: server }, delivers(c2, 'c1-2')];
    expect(textOf([{ ...packet, what: 'send', other: c2 }, arrival, arrival], 'duplicated')).toMatch(/more than once$/);
  });
});
