/** A block shows the deciding fact, and blames no bystander. */
import { describe, expect, it } from 'vitest';
import { completeGuarantees } from '../../../../src/contract/index.ts';
import { blockOf } from '../../../../src/report/block.ts';
import { expectInOrder, factsOf } from '../../../support/block.ts';
import { factsAfter, lost, missed, reportOf, type Steps, stuck } from '../../../support/chat-evidence.ts';
import {
  acknowledged,
  asked,
  c1,
  c2,
  c3,
  db,
  first,
  idle,
  message,
  operation,
  outage,
  passed,
  powerCycle,
  reader,
  report,
  restart,
  sender,
  server,
  socket,
  text,
  uploaded,
  writes,
} from '../../../support/chat-trace.ts';
import type { PartialEntry as Entry } from '../../../support/trace.ts';

const sent = [...uploaded('c1-2'), ...acknowledged('c1-2')];
const finalRead = socket(reader, server);

describe('the title', () => {
  it.each<[string, string, Steps]>([
    ['', 'after which the path has worked', [restart(server), passed('c1-1'), sent]],
    ['', 'of another client', [passed('c1-1'), outage(c3), sent]],
    ['', 'of a server off the path', [passed('c1-1'), restart(db), sent]],
    ['', 'of the sender after its acknowledgement', [passed('c1-1'), sent, outage(c1)]],
    [' after a crash', 'since the path has worked', [outage(c2), passed('c1-1'), restart(server), sent]],
    [' after a disconnect', 'of the sender before the send', [passed('c1-1'), outage(c1), sent]],
    [' after a power loss', 'of a disk, however early', [powerCycle(server), passed('c1-1'), sent]],
    [' after a pause', 'that has not ended', [{ what: 'pause' }, passed('c1-1'), sent]],
  ])('says "%s" for a fault %s', (end, _, steps) => {
    expect(blockOf(reportOf(steps, missed)).title).toBe(`A client misses a message${end}`);
  });

  it('names the fault of a replica that only the earlier message has reached', () => {
    const backend = socket(server, db);
    const steps = [
      backend.connect,
      passed('c1-1'),
      backend.asks(text('c1-1')),
      { node: db, what: 'crash' } as const,
      sent,
    ];
    expect(blockOf(reportOf(steps, missed)).title).toBe('A client misses a message after a crash');
  });

  it('of a stall names all faults', () => {
    expect(blockOf(reportOf([restart(server), passed('c1-1'), sent], stuck)).title).toMatch(/progress after a crash$/);
  });

  it('of a shrunk case names all its faults', () => {
    const shrunk = { ...reportOf([restart(server), passed('c1-1'), outage(c3), sent], missed), isShrunk: true };
    expect(blockOf(shrunk).title).toBe('A client misses a message after a crash and a disconnect');
  });

  it('names only the final crash if a read before it had the message', () => {
    const before = [finalRead.connect, ...finalRead.answers(text('c1-2'))];
    const steps = [
      sent,
      { what: 'pause' } as const,
      { what: 'resume' } as const,
      before,
      restart(server),
      restart(reader).slice(1),
    ];
    const read = report(reader, 'readReturned', 'general', 0, [message('c1-2')]);
    const block = blockOf(reportOf(steps.toSpliced(4, 0, [read]), { ...lost, faults: ['crashes'] }));
    expect(block.title).toBe('A message is lost after a crash');
  });
});

it('many bystanders share one row', () => {
  const bystanders = [1, 2, 3, 4].flatMap(() => [...outage(c3), ...restart(db)]);
  const facts = factsAfter([passed('c1-1'), bystanders, restart(server), sent], missed);
  expect(facts.match(/^!.*/gm)).toEqual([
    '!  the first of 8 other faults: a disconnect, a crash',
    expect.stringMatching(/^! server crashes/),
  ]);
});

describe('a message whose text the receiver has read', () => {
  const steps = [
    powerCycle(server),
    sent,
    writes('other'),
    restart(server),
    finalRead.connect,
    finalRead.answers(text('c1-2')),
  ];

  it('is not called lost, and its block begins with that fact, and is silent about files', () => {
    const block = blockOf(reportOf(steps, { ...lost, faults: ['crashes'] }));
    expect(block.title).toBe('A client misses a message that it was sent');
    expect(block.sentences[0]).toMatch(/^reader received the text of c1-2 from server at [\d.]+s$/);
    expect(block.custody).toEqual([]);
  });

  it("may have gone with the receiver's process", () => {
    const block = blockOf(reportOf([passed('c1-1'), sent, first.answers(text('c1-2')), restart(c2)], missed));
    expect(block.title).toBe('A client misses a message after a crash');
  });
});

it('the answer to the last packet with the message has a row, although it lacks the id', () => {
  const packet = (node: number, other: number, cause: number, detail: object): Entry[] => [
    { what: 'send', node, other, cause, detail },
    { what: 'receive', node: other, other: node, cause, detail },
  ];
  const fanout = (cause: number) => packet(server, db, cause, { kind: 'fanout', message: message('c1-2') });
  const post = packet(c1, server, 1, { kind: 'post', message: message('c1-2') });
  const steps = [asked('c1-2'), post, fanout(2), fanout(3), packet(db, server, 4, { kind: 'ack', upTo: 1 }), idle];
  expectInOrder(factsAfter(steps, missed, { sendsBytes: false }), /^server → db fanout/, /^db → server ack \(upTo 1\)/);
});

describe('after the last fault', () => {
  it('a stalled client that sends nothing has a row', () => {
    const facts = factsAfter([passed('c1-1'), restart(server), sent, idle], stuck);
    expectInOrder(facts, /^! server crashes/, /^c2 has sent no data since 0.020s$/);
  });

  it('the first write of the last holder stays in a full block', () => {
    const backend = socket(server, db);
    const words = [...'abcdefghijklmnopqrst'].map((letter) => letter.repeat(5));
    const chatter = words.flatMap((word) => [
      ...first.asks(`get ${word}`),
      ...first.answers(`has ${word} `.repeat(12)),
    ]);
    const steps = [passed('c1-1'), sent, restart(server), backend.connect, backend.asks('resume at 7'), chatter];
    const block = blockOf(reportOf(steps, missed));
    expect(block.omitted).toBeGreaterThan(0);
    expect(factsOf(block)).toContain('server → db resume at 7');
  });
});

it('no sentence repeats a note of the checker', () => {
  const notes = ['c1-2 was acknowledged to c1, and no client ever delivered it'];
  const { sentences } = blockOf(reportOf([sent, idle], { ...stuck, notes }));
  expect(sentences.filter((sentence) => sentence.includes('c1-2 was acknowledged'))).toEqual(notes);
});

describe('`‹was›`', () => {
  it("compares a proxy's request with the last one of the same user", () => {
    const backend = socket(server, db);
    const polls = (client: typeof first, cursor: number) => [
      ...client.asks('poll'),
      ...backend.asks(`read after ${cursor}`),
    ];
    const other = socket(c3, server);
    const before = [backend.connect, other.connect, ...polls(first, 5), ...polls(other, 900)];
    const facts = factsAfter([before, passed('c1-1'), sent, polls(first, 7)], missed);
    expect(facts).toContain('read after 7‹was 5›');
    expect(facts).not.toContain('‹was 900›');
  });

  it('does not compare what a server passes on for two senders', () => {
    const [backend, other] = [socket(server, db), socket(c3, server)];
    const ofC3 = [other.connect, operation(c3, { kind: 'broadcast', room: 'general', message: message('c3-1') })];
    const stored = [
      ...other.asks(text('c3-1')),
      ...backend.asks(`add c3 9 ${text('c3-1')}`),
      ...backend.answers(text('c3-1')),
    ];
    const delivered = [...first.answers(text('c3-1')), report(c2, 'delivered', 'general', 0, message('c3-1'))];
    const facts = factsAfter(
      [backend.connect, ofC3, stored, delivered, sent, backend.asks(`add c1 4 ${text('c1-2')}`)],
      missed,
    );
    expectInOrder(facts, /add c3 9 c3-1/, /add c1 4 c1-2/);
  });

  it('does not compare the senders of two messages', () => {
    const other = socket(c3, server);
    const ofC3 = [other.connect, operation(c3, { kind: 'broadcast', room: 'general', message: message('c3-1') })];
    const earlier = [...other.asks(text('c3-1')), ...first.answers(`from c3 at 1: ${text('c3-1')}`)];
    const delivered = report(c2, 'delivered', 'general', 0, message('c3-1'));
    const facts = factsAfter([ofC3, earlier, delivered, sent, first.answers(`from c1 at 2: ${text('c1-2')}`)], missed);
    expect(facts).toContain('from c1 at 2‹was 1›');
  });
});

it('a finding under at-most-once does not name the guarantee that was given up', () => {
  const guarantees = completeGuarantees({ delivery: 'at-most-once' });
  expect(blockOf(reportOf([sent], missed)).guarantee).toBe('all-or-nothing');
  expect(blockOf({ ...reportOf([sent], missed), guarantees }).guarantee).toBe('delivery');
});

it('a stall names the client that has not subscribed, if another has', () => {
  const facts = factsAfter([report(c3, 'subscribed', 'general'), sent, idle], stuck, { needsSubscriptions: true });
  expect(facts).toMatch(/^c2 never reported a subscription/);
});

it('the row of a fault counts only the faults of its node', () => {
  const crashes = [db, db, db, ...Array<number>(7).fill(server)].flatMap(restart);
  expect(factsAfter([crashes, sent], stuck).match(/^!.*\(1 of.*/gm)).toEqual([
    expect.stringMatching(/^! server crashes.*\(1 of 7\)$/),
  ]);
});

it('the answer to the last write with the message comes before other requests, although another request has come between', () => {
  const requests = [
    sender.write(c1, text('c1-2')),
    sender.write(c1, 'sync'),
    sender.read(server, `${text('c1-2')}sync`),
  ];
  const steps = [passed('c1-1'), asked('c1-2'), requests, sender.answers('known already'), idle];
  const answer = reportOf(steps, missed).evidence?.steps.find((row) => row.text.includes('known already'));
  const ofTarget = reportOf([...steps, first.asks('poll')], missed).evidence?.steps.find((row) => row.text === 'poll');
  expect(answer?.rank).toBeLessThan(ofTarget!.rank);
});

it('an exit has one row, even if other entries lie between its reason and the end of its process', () => {
  const exit: Steps = [
    { what: 'exit-reason', detail: 'exit code 1' },
    { node: db, what: 'timer' },
    { what: 'crash', name: 'exit' },
    { what: 'boot' },
  ];
  const facts = factsAfter([passed('c1-1'), ...exit, sent], missed);
  expect(facts.match(/.*restarts at/g)).toEqual([expect.stringContaining('ends with exit code 1')]);
});
