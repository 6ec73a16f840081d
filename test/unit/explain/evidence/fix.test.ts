import { describe, expect, it } from 'vitest';
import { factsOf } from '../../../support/block.ts';
import { evidenceOf, lost, missed, type Steps, stuck } from '../../../support/chat-evidence.ts';
import {
  acknowledged,
  asked,
  c1,
  c2,
  c3,
  db,
  delivers,
  disk,
  first,
  idle,
  leaves,
  losesWrite,
  passed,
  powerCycle,
  report,
  restart,
  second,
  server,
  socket,
  start,
  text,
  uploaded,
  writes,
} from '../../../support/chat-trace.ts';
import type { PartialEntry as Entry } from '../../../support/trace.ts';

describe('a write that a power loss has taken', () => {
  const stored = writes(text('c1-2'));
  const synced = disk('sync', 'log');
  const answered = acknowledged('c1-2');
  const loss = losesWrite('c1-2');
  const lossOfName = (fileSystem: string) => losesWrite('c1-2', { isNameLost: true, fileSystem });
  const following = (...steps: Steps) => evidenceOf([uploaded('c1-2'), ...steps], lost);

  it.each<[string, Steps, readonly string[]]>([
    ['an old file', [stored, answered, loss], ['file']],
    ['a new file on ext4', [stored, answered, lossOfName('ext4')], ['file']],
    ['a new file on POSIX', [stored, answered, lossOfName('posix')], ['file', 'directory']],
    ['a new file that is synced', [stored, synced, answered, lossOfName('posix')], ['directory']],
  ])('in %s has a fix, and the code frame of the write', (_, steps, targets) => {
    const { fix, codeFrame } = following(...steps);
    expect(fix?.match(/(?<=Sync the )\w+/g)).toEqual(targets);
    expect(codeFrame?.source.line).toBe([...start, ...uploaded('c1-2')].length);
  });

  const compaction = [writes(text('c1-2'), 'new'), disk('rename', 'new', 'log')];

  it.each<[string, Steps]>([
    ['has no outcome', [stored, loss]],
    ['was rejected', [stored, report(c1, 'outcome', 'general', 'c1-2', 'rejected'), loss]],
    ['was acknowledged before the write', [answered, stored, loss]],
    ['was synced, on a disk that lies', [stored, synced, answered, loss]],
    ['had a sync that failed', [stored, { ...synced, detail: 'io' }, answered, lossOfName('posix')]],
    ['was durable before a compaction', [stored, synced, compaction, answered, loss]],
    ['may be encoded in a synced file', [writes('3f9a1c', 'store'), disk('sync', 'store'), stored, answered, loss]],
    ['is still in another file', [stored, writes(text('c1-2'), 'wal'), answered, loss]],
    ['is still at another server', [stored, { ...stored, node: db }, answered, loss]],
    ['was only in memory', [answered, powerCycle(server)]],
    ['was only in the file of a client', [[stored, ...loss].map((entry) => ({ ...entry, node: c1 })), answered]],
    ['was deleted before', [stored, answered, disk('truncate', 'log', 0), loss]],
  ])('has no fix if the message %s', (_, steps) => {
    expect(following(...steps).fix).toBeUndefined();
  });

  it('has neither a fix nor a code frame if no program has looked for the file since', () => {
    const { fix, codeFrame } = following(stored, answered, losesWrite('c1-2', { isLookedFor: false }));
    expect([fix, codeFrame]).toEqual([undefined, undefined]);
  });

  it.each(['not-delivered', 'duplicated'] as const)('has no fix if the finding is %s', (kind) => {
    expect(evidenceOf([uploaded('c1-2'), stored, answered, loss], { ...missed, kind }).fix).toBeUndefined();
  });
});

describe('a connection whose end one side never saw', () => {
  const heartbeats = (node: string) => expect.stringMatching(new RegExp(`heartbeats.* ${node} reconnect`));
  const newSender = socket(c1, server, 2);
  const sent = (id: string) => [asked(id), newSender.connect, ...newSender.asks(text(id))];
  const dead = [passed('c1-1'), powerCycle(server)];

  it('has a fix, and a note with its last request', () => {
    const evidence = evidenceOf([...dead, sent('c1-2'), idle], stuck);
    expect(evidence).toMatchObject({ fix: heartbeats('c2'), codeFrame: undefined });
    expect(factsOf(evidence)).toMatch(/no FIN or RST reached c2.* subscribe general/);
  });

  it.each([
    ['after a healthy message', ['c1-1']],
    ['before any message', []],
  ])('has a fix between two servers, %s', (_, healthy) => {
    const feed = socket(server, db);
    const publish = (id: string, on: typeof feed) => [...uploaded(id), on.connect, ...on.asks(text(id))];
    const relay = (id: string) => [...feed.answers(text(id)), ...first.answers(text(id)), delivers(c2, id)];
    const before = healthy.map((id) => [...publish(id, socket(server, db, 2)), ...relay(id)]);
    const later = [powerCycle(db), publish('c1-2', socket(server, db, 3)), idle];
    const finding = { ...stuck, check: 'dead-connection', nodes: [server, db] };
    const evidence = evidenceOf([feed.connect, feed.asks('SUBSCRIBE chat'), ...before, ...later], finding);
    expect(evidence.fix).toEqual(heartbeats('server'));
    expect(factsOf(evidence)).toMatch(/reached server.* SUBSCRIBE chat/);
  });

  const fin: Entry = {
    what: 'receive',
    node: c2,
    other: server,
    detail: { kind: 'fin', connection: '3.1', sequence: 20 },
  };

  it.each<[string, Steps]>([
    ['a FIN has arrived', [fin, sent('c1-2'), idle]],
    ['the client has closed the connection', [first.call(c2, 'close'), sent('c1-2'), idle]],
    ['the client has left', [leaves(c2), sent('c1-2'), idle]],
    ['the client has crashed', [restart(c2), sent('c1-2'), idle]],
    ['the client has sent a heartbeat', [first.write(c2, 'ping'), sent('c1-2'), idle]],
    ['the server has not read the message', [asked('c1-2'), idle]],
    ['a message has come on another connection', [sent('c1-2'), sent('c1-3'), second.answers(text('c1-3')), idle]],
    ['a FIN may still be on its way', [sent('c1-2')]],
  ])('has no fix if %s', (_, steps) => {
    expect(evidenceOf([...dead, ...steps], missed).fix).toBeUndefined();
  });

  it('has no fix if the connection never had a request', () => {
    const silent = socket(c3, server);
    const steps = [silent.connect, powerCycle(server), sent('c1-2'), idle];
    expect(evidenceOf(steps, { ...missed, nodes: [c3] }).fix).toBeUndefined();
  });
});
