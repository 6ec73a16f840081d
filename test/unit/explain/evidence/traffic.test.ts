import { describe, expect, it } from 'vitest';
import { makeMessage } from '../../../../src/contract/index.ts';
import { expectInOrder, factsOf } from '../../../support/block.ts';
import { evidenceOf, factsAfter, lost, missed, type Steps, stuck } from '../../../support/chat-evidence.ts';
import {
  acknowledged,
  asked,
  c1,
  c2,
  db,
  delivers,
  first,
  idle,
  message,
  operation,
  outage,
  passed,
  reader,
  reconnect,
  report,
  restart,
  second,
  sender,
  server,
  socket,
  text,
  uploaded,
} from '../../../support/chat-trace.ts';
import type { PartialEntry as Entry } from '../../../support/trace.ts';

const backend = socket(server, db);
const pings = (on: typeof first) => Array.from({ length: 5 }, () => [...on.asks('ping'), ...on.answers('pong')]).flat();

describe('what else happened', () => {
  it('has the cursor of a reconnect with its earlier value, its answer, and one row for all heartbeats', () => {
    const back = [...reconnect, ...second.answers('nothing new')];
    const facts = factsAfter([passed('c1-1'), outage(c2), uploaded('c1-2'), back, pings(second)], missed);
    expectInOrder(facts, /^! c2 goes offline, until/, /^c2 → server subscribe general after 2.*was 0/, /nothing new/);
    expect(facts.match(/ping.*/g)).toEqual([expect.stringContaining('(5 times)')]);
  });

  it('has the answer to a message that goes no further', () => {
    const rejected = [backend.connect, ...backend.asks(text('c1-2')), ...backend.answers('-ERR out of memory\r\n')];
    expectInOrder(factsAfter([uploaded('c1-2'), rejected], lost), /^server → db c1-2/, /^db → server .*out of memory/);
  });

  it('has the final read, and the query behind it', () => {
    const history = socket(reader, server);
    const stored = [backend.connect, ...uploaded('c1-2'), ...backend.asks(`RPUSH ${text('c1-2')}`), ...restart(db)];
    const again = socket(server, db, 2);
    const query = [again.connect, ...again.asks('LRANGE log'), ...again.answers('empty')];
    const facts = factsAfter([stored, history.connect, history.asks('history'), query, history.answers('none')], lost);
    expectInOrder(facts, /^! db crashes/, /^reader → server history/, /LRANGE log/, /^db → server empty/, /none/);
  });

  it('has the request with which a worker takes a job, and its crash', () => {
    const steps = [first.asks('BRPOP jobs'), uploaded('c1-2'), first.answers(text('c1-2')), restart(c2)];
    const facts = factsAfter(steps, { ...lost, nodes: [c1] });
    expectInOrder(facts, /^c2 → server BRPOP/, /^server → c2 c1-2/, /^! c2 crashes/);
  });

  it('has the end of the connection on which a write was never read', () => {
    const steps = [sender.call(server, 'close'), asked('c1-2'), sender.write(c1, text('c1-2'))];
    const facts = factsAfter(steps, { ...lost, nodes: [c1] });
    expectInOrder(facts, /^server closes its connection to c1/, /^c1 → server c1-2, never read/);
  });

  it('has the last leave and join', () => {
    const changes = ['leave', 'join'].map((kind) => operation(c1, { kind, room: 'general', request: kind }));
    expectInOrder(factsAfter([changes, asked('c1-2')], missed), /^c1 .*leave general/, /^c1 .*join general/, /c1-2/);
  });

  it('has the edit that a list has shown before it steps back', () => {
    const shows = (words: string) => {
      const entries = [{ message: makeMessage('c1-1', words) }];
      return report(c2, 'listed', 'general', { keptAbove: 0, keptBelow: 0, entries });
    };
    const edits = Array.from({ length: 10 }, (_, nth) => {
      const request = `c1-edit-${nth}`;
      const edit = { kind: 'edit', room: 'general', messageId: 'c1-1', request, text: `c1-1 ${request}` };
      return [operation(c1, edit), ...sender.asks(edit.text), ...first.answers(edit.text), shows(request)];
    });
    const reverted = {
      kind: 'reverted',
      messageId: 'c1-1',
      related: 'c1-edit-9',
      room: 'general',
      nodes: [c2],
    } as const;
    const facts = factsAfter([passed('c1-1'), ...edits, shows('some words')], reverted);
    expectInOrder(facts, /^c2 shows \[the edit c1-edit-9/, /^✗ c2 shows \[the original of c1-1/);
  });

  it('has the page in which a final read gets the old version of an edited message', () => {
    const edit = { kind: 'edit', room: 'general', messageId: 'c1-1', request: 'c1-edit-1', text: 'c1-1 c1-edit-1' };
    const history = socket(reader, server);
    const page = (cursor: number, content: string) => [...history.asks(`page ${cursor}`), ...history.answers(content)];
    const pages = [page(3, text('c1-4')), page(2, text('c1-3')), page(1, text('c1-2')), page(0, text('c1-1'))];
    const sent = ['c1-1', 'c1-2', 'c1-3', 'c1-4'].map((id) => passed(id));
    const steps = [...sent, operation(c1, edit), sender.asks(edit.text), history.connect, ...pages];
    const facts = factsAfter(steps, { ...lost, kind: 'lost-update', messageId: 'c1-1', related: 'c1-edit-1' });
    expect(facts).toMatch(/^server → reader c1-1$/m);
  });

  it('keeps the changes of a state that differs before the requests of its client', () => {
    const has = (state: string) => report(c2, 'listed', 'general', { keptAbove: 0, keptBelow: 0, entries: [], state });
    const steps = [has('1 unread'), first.asks('page'), first.answers('empty'), has('2 unread')];
    const rows = evidenceOf(steps, { kind: 'diverged', check: 'state-differs', room: 'general', nodes: [c2] }).steps;
    const rankOf = (words: string) => rows.find((row) => row.text.includes(words))!.rank;
    expect(rankOf('1 unread')).toBeLessThan(rankOf('page'));
  });

  it('counts all requests of a shape, whatever their answers', () => {
    const answers = ['nothing new', 'nothing new', 'busy', 'nothing new', 'nothing new', 'nothing new'];
    const polls = answers.map((answer, nth) => [...first.asks(`poll ${nth}`), ...first.answers(answer)]);
    expect(factsAfter([passed('c1-1'), uploaded('c1-2'), ...polls], missed)).toContain('(1 of 6)');
  });

  it('compares a retry with the one before it, and counts the first try too', () => {
    const tries = [1, 2, 3, 4].map((nth) => sender.asks(`key ${nth} ${text('c1-2')}`));
    expect(factsAfter([passed('c1-1'), asked('c1-2'), ...tries], missed)).toMatch(/key 4‹was 3›.*\(1 of 4\)/);
  });

  it('does not give the new entries of a list as all that it shows', () => {
    const ids = ['c1-1', 'c1-2', 'c1-3', 'c1-4'];
    const entries = ids.map((id) => ({ message: message(id) }));
    const shows = report(c2, 'listed', 'general', { keptAbove: 0, keptBelow: 10, entries });
    const finding = { kind: 'out-of-order', messageId: 'c1-1', related: 'c1-2', nodes: [c2] } as const;
    expect(factsAfter([...ids.map((id) => uploaded(id)), shows], finding)).toContain('shows, among others, 4 messages');
  });

  it('has the causes of an event, if the finding has no message', () => {
    const vote: Entry = { what: 'receive', other: c1, detail: { kind: 'vote' } };
    const inOneEvent = [vote, report(server, 'becameLeader', 1, 2)].map((entry) => ({ ...entry, event: 100 }));
    const facts = factsAfter([inOneEvent], { nodes: [server] });
    expectInOrder(facts, /^server receives vote/, /^✗ server becomes the leader/);
  });

  it('has the packet after which a client acknowledges too early', () => {
    const progress: Entry = { what: 'receive', node: c1, other: server, detail: { kind: 'progress' } };
    const inOneEvent = [progress, acknowledged('c1-2')].flat().map((entry) => ({ ...entry, event: 100 }));
    const finding = { kind: 'not-durable', messageId: 'c1-2', nodes: [c1] } as const;
    expect(factsAfter([uploaded('c1-2'), inOneEvent], finding)).toMatch(/^c1 receives progress/m);
  });

  it('has one row for a crash loop, and the input before its first exit', () => {
    const exit: Entry[] = [
      { what: 'exit-reason', detail: 'bad JSON' },
      { what: 'crash', name: 'exit' },
      { what: 'boot' },
    ];
    const facts = factsAfter([sender.asks('{"say":'), exit, exit, exit], stuck);
    expectInOrder(facts, /^c1 → server \{"say":/, /^! server ends with bad JSON.*of 3/);
    expect(facts.match(/^!/gm)).toHaveLength(1);
  });

  it('has a successful exit only if it comes after the first message', () => {
    const exit: Entry = { what: 'exit-reason', node: db, detail: 'exit code 0' };
    expect(factsAfter([passed('c1-1'), exit, idle], stuck)).toContain('db ends with exit code 0');
    expect(factsAfter([exit, passed('c1-1'), idle], stuck)).not.toContain('exit code 0');
  });
});

it('equal requests on two connections are not called a repetition', () => {
  const third = socket(c2, server, 3);
  const again = [first.call(c2, 'close'), second.connect, second.asks('hello'), third.connect, third.asks('hello')];
  expect(factsAfter([...again, uploaded('c1-2'), idle], stuck)).toMatch(/hello.* \(1 of 2\)/);
});

describe('the requests of an ended connection', () => {
  const notesAfter = (...steps: Steps) =>
    evidenceOf([passed('c1-1'), idle, ...steps, uploaded('c1-2'), idle], stuck).connections.map(
      ({ text, requests }) => ({
        text,
        requests: requests.map((request) => request.text),
      }),
    );
  const unrepeated = {
    text: expect.stringMatching(/^c2 wrote .* no later one/),
    requests: ['subscribe general after 0'],
  };

  it('are listed if no connection follows', () => {
    expect(notesAfter(first.call(c2, 'close'))).toEqual([unrepeated]);
  });

  it('are listed if the next connection has only heartbeats', () => {
    expect(notesAfter(first.call(c2, 'error', { errno: 'ECONNRESET' }), second.connect, pings(second))).toEqual([
      unrepeated,
    ]);
  });

  it('are not listed if the next connection has them with another cursor', () => {
    expect(notesAfter(reconnect)).toEqual([]);
  });

  it('are not listed if the next connection has them with a further word', () => {
    const again = second.asks('subscribe general after 0 with token');
    expect(notesAfter(first.call(c2, 'close'), second.connect, again)).toEqual([]);
  });

  it('are not listed if a message has arrived without them', () => {
    expect(notesAfter(first.call(c2, 'close'), second.connect, second.asks('resume'), passed('c1-0', second))).toEqual(
      [],
    );
  });

  it('are not listed for a link that the message never needed', () => {
    const cleanup = [backend.connect, ...backend.asks('delete expired')];
    const steps = [cleanup, passed('c1-1'), idle, restart(db), uploaded('c1-2'), idle];
    expect(evidenceOf(steps, missed).connections.filter(({ text }) => text.includes('wrote'))).toEqual([]);
  });

  it('are not listed for a connection that a pool has released', () => {
    const [other, idleOne] = [socket(c1, db), socket(server, db, 2)];
    const stored = [asked('c1-2'), other.connect, ...other.asks(text('c1-2'))];
    const steps = [idleOne.connect, idleOne.asks('count rows'), stored, idle, idleOne.call(server, 'close'), idle];
    expect(factsAfter(steps, { ...missed, nodes: [c2, server] })).not.toContain('server wrote');
  });

  it('are listed between servers too', () => {
    const listener = socket(server, db, 2);
    const stored = (id: string) => [...uploaded(id), ...backend.asks(text(id))];
    const relayed = [...listener.answers(text('c1-1')), ...first.answers(text('c1-1')), delivers(c2, 'c1-1')];
    const healthy = [
      backend.connect,
      listener.connect,
      ...listener.asks('listen general'),
      ...stored('c1-1'),
      ...relayed,
    ];
    const facts = factsAfter([healthy, idle, listener.call(server, 'close'), stored('c1-2'), idle], stuck);
    expectInOrder(facts, /^db → server .* never$/, /^server wrote .* to db .*listen general/);
  });
});

describe('a write with many ids', () => {
  const ids = ['c1-3', 'c1-4', 'c1-5', 'c1-6'];
  const history = socket(reader, server);
  const rowAfter = (before: Steps, answer: string) =>
    /^server → reader .*/m.exec(
      factsAfter([uploaded('c1-2'), ...before, history.connect, history.asks('read'), history.answers(answer)], lost),
    )?.[0];
  const edit = (request: string) =>
    operation(c1, { kind: 'edit', room: 'general', messageId: 'c1-6', request, text: `c1-6 ${request}` });

  it('does not count edits as messages', () => {
    const edits = ['c1-edit-1', 'c1-edit-2', 'c1-edit-3'];
    const before = [ids.map(asked), edits.map(edit)];
    expect(rowAfter(before, [...ids, ...edits].join(' '))).toContain('(4 messages from c1-3 to c1-6, without c1-2)');
    expect(rowAfter(before, ['c1-6', ...edits].join(' '))).toContain('(c1-6 and 3 edits, without c1-2)');
  });

  it('says that it has the text of the message twice, but not that it has the id twice', () => {
    const others = ids.map(text).join('');
    expect(rowAfter([ids.map(asked)], text('c1-2') + others + text('c1-2'))).toContain('with c1-2 twice)');
    expect(rowAfter([ids.map(asked)], `id=c1-2 ${text('c1-2')}${others}`)).toContain('with c1-2)');
  });

  it('does not lack a message of another room', () => {
    const elsewhere = ids.map((id) => operation(c1, { kind: 'broadcast', room: 'random', message: message(id) }));
    expect(rowAfter([elsewhere], ids.join(' '))).toContain('(4 messages from c1-3 to c1-6)');
  });
});

it('marks the change of a list that has the message, although the same event shows another one', () => {
  const shows = (id: string, keptAbove: number): Entry => ({
    ...report(c2, 'listed', 'general', { keptAbove, keptBelow: 0, entries: [{ message: message(id) }] }),
    event: 100,
    atUs: 1e6,
  });
  const reverted = { kind: 'reverted', messageId: 'c1-1', room: 'general', nodes: [c2] } as const;
  const facts = factsAfter([uploaded('c1-1'), uploaded('c1-2'), shows('c1-1', 0), shows('c1-2', 1)], reverted);
  expect(facts.match(/^✗.*/gm)).toEqual([expect.stringContaining('c1-1')]);
});

it('a row adds only the ids that its text lacks', () => {
  const frame = `${text('c1-2')}${'filler '.repeat(3_000)}${text('c1-3')}`;
  const facts = factsAfter([asked('c1-2'), asked('c1-3'), sender.asks(frame)], missed);
  expect(facts).toMatch(/^c1 → server .*c1-2.* \(also c1-3\)$/m);
});

it('counts each heartbeat of a WebSocket in one row, although a ping follows each pong', () => {
  const upgrade = [
    second.connect,
    ...second.asks('GET / HTTP/1.1\r\nUpgrade: websocket\r\n\r\n'),
    ...second.answers('HTTP/1.1 101 Switching\r\nUpgrade: websocket\r\n\r\n'),
  ];
  const beats = Array.from({ length: 6 }, () => [...second.answers('\x89\0'), ...second.asks('\x8a\x80\0\0\0\0')]);
  const facts = factsAfter([upgrade, passed('c1-1'), uploaded('c1-2'), ...beats], missed);
  expect(facts.match(/WebSocket p.ng.*/g)).toEqual(['WebSocket ping (6 times)', 'WebSocket pong (6 times)']);
});

it('a timer that has set itself again has one row among the causes of an event', () => {
  const timer: Entry = { what: 'timer', name: 'poll' };
  const last = [timer, report(server, 'becameLeader', 1, 2)].map((entry) => ({ ...entry, event: 8, cause: 7 }));
  expect(factsAfter([timer, timer, timer, last], { nodes: [server] }).match(/timer poll/g)).toHaveLength(1);
});

it('a race has one row for a request that an operation repeats with the same answer', () => {
  const hold: Entry = { what: 'hold', name: 'connection', detail: { forUs: 30_000, from: c1, connection: `${c1}.1` } };
  const join = [operation(c2, { kind: 'connect' }), first.write(c2, 'join')];
  const polls = Array.from({ length: 4 }, () => [...backend.asks('poll'), ...backend.answers('nil')]);
  const held = [asked('c1-2'), sender.write(c1, text('c1-2')), hold, ...join, sender.read(server, text('c1-2'))];
  const evidence = evidenceOf([backend.connect, held, ...polls, idle], missed);
  expect(evidence.race).toBeDefined();
  expect(factsOf(evidence).match(/poll.*/g)).toEqual(['poll → nil (1 of 4)']);
});
