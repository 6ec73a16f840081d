import { describe, expect, it } from 'vitest';
import { lazySecrets } from '../../../../src/base/secrets.ts';
import { makeMessage } from '../../../../src/contract/index.ts';
import { expectInOrder, factsOf } from '../../../support/block.ts';
import { evidenceOf, factsAfter, missed, type Steps, stuck } from '../../../support/chat-evidence.ts';
import {
  acknowledged,
  asked,
  c1,
  c2,
  c3,
  delivers,
  first,
  idle,
  message,
  operation,
  passed,
  reconnect,
  report,
  restart,
  second,
  sender,
  server,
  start,
  text,
  uploaded,
} from '../../../support/chat-trace.ts';
import type { PartialEntry as Entry } from '../../../support/trace.ts';

/** The cell of the second message or copy in each row of the paths, such as `server → c2: never`. A time is `yes`. */
function progressOf(...given: Parameters<typeof evidenceOf>): readonly string[] {
  const rows = evidenceOf(...given).paths?.rows ?? [];
  return rows.map(({ actor, cells }) => `${actor}: ${cells[1]?.replace(/^\d.*/, 'yes')}`);
}

describe('a missing message stands beside the last one that reached its receiver', () => {
  const following = (...steps: Steps) => [passed('c1-0'), passed('c1-1'), ...steps, idle];

  it.each<[string, Steps, RegExp]>([
    ['stays at its sender', [asked('c1-2')], /^c1 → server writes it .* never$/m],
    ['is not read by the server', [asked('c1-2'), sender.write(c1, text('c1-2'))], /^c1 → server c1-2, never read/m],
    ['stays at the server', [uploaded('c1-2')], /^server → c2 writes it .* never$/m],
    ['is not read by the client', [uploaded('c1-2'), first.write(server, text('c1-2'))], /→ c2 c1-2, never read/],
  ])('and %s', (_, steps, row) => {
    const evidence = evidenceOf(following(...steps), missed);
    expect(evidence.paths?.columns).toEqual(['c1-1', 'c1-2']);
    expect(factsOf(evidence)).toMatch(row);
    expect(factsOf(evidence)).not.toContain('some words');
    expect(evidence).toMatchObject({ fix: undefined, codeFrame: undefined });
  });

  const head = 'HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n';

  it.each([
    ['c1-2 some words'],
    ['c1-2| some words'],
    ['c1|-2 s|ome words'],
    [`${head}2\r\nc1\r\nd\r\n-2 some words\r\n`],
  ])('and has come to the client in the writes %j', (pieces) => {
    const progress = progressOf(following(uploaded('c1-2'), ...pieces.split('|').map(second.answers)), missed);
    expect(progress).toEqual(expect.arrayContaining(['server → c2: yes', 'c2: never']));
  });

  it('and has not come in another message that quotes its id', () => {
    const quote = operation(c1, { kind: 'broadcast', room: 'general', message: makeMessage('c1-3', 'got c1-2 ?') });
    const steps = following(uploaded('c1-2'), quote, sender.asks('c1-3 got c1-2 ?'), first.answers('c1-3 got c1-2 ?'));
    expect(progressOf(steps, missed)).toContain('server → c2: never');
  });

  it('and has not come to its sender in an acknowledgement', () => {
    const echoed = [...uploaded('c1-1'), ...sender.answers(text('c1-1')), delivers(c1, 'c1-1')];
    const steps = [echoed, uploaded('c1-2'), sender.answers('ok c1-2'), idle];
    expect(progressOf(steps, { ...missed, nodes: [c1] })).toContain('server → c1: never');
  });

  it('and is `not yet` there if the run has ended early', () => {
    const unread = following(asked('c1-2'), sender.write(c1, text('c1-2')));
    const facts = factsAfter(unread, missed, { endsEarly: true });
    expect(facts).toMatch(/c1-2, not read yet[\s\S]*^server → c2 .* not yet$/m);
    expect(facts.match(/.*never.*/g)).toEqual([expect.stringMatching(/^c2 delivers it/)]);
    expect(factsAfter(unread, { ...stuck, stalledId: 'c1-2' }, { endsEarly: true })).not.toContain('never');
  });

  it('and has the write that the first sentence names, if the client has read several', () => {
    const twice = [first.answers(text('c1-2')), second.connect, second.answers(text('c1-2'))];
    const { lead, paths } = evidenceOf(following(uploaded('c1-2'), ...twice), missed);
    expect(lead).toMatch(/ at 0.230s$/);
    expect(paths?.rows.find(({ actor }) => actor === 'server → c2')?.cells[1]).toMatch(/^0.220s/);
  });

  it('and comes `only later` if the server writes it after the finding', () => {
    const before = [passed('c1-1'), uploaded('c1-2'), passed('c1-3')];
    const finding = { ...missed, event: [start, ...before].flat().length };
    expect(progressOf([...before, first.answers(text('c1-2'))], finding)).toContain('server → c2: only later');
  });

  it('and is `not seen` on a link whose encoding hides messages', () => {
    const encoded = [uploaded('c1-3'), first.answers('3f9a1c'), delivers(c2, 'c1-3')];
    expect(progressOf(following(uploaded('c1-2'), ...encoded), missed)).toContain('server → c2: not seen');
    const compressed = second.answers('HTTP/1.1 200 OK\r\nContent-Encoding: lz4\r\n\r\n3f9a1c');
    const secrets = lazySecrets(
      () => [],
      () => [],
    );
    expect(progressOf(following(uploaded('c1-2'), compressed), missed, { secrets })).toContain('server → c2: not seen');
  });
});

describe('without an earlier message, the path joins the other events', () => {
  it('with the delivery that skips the message', () => {
    const evidence = evidenceOf([uploaded('c1-2'), passed('c1-3')], { ...missed, related: 'c1-3' });
    expect(evidence.paths).toBeUndefined();
    expectInOrder(factsOf(evidence), /^c1 → server c1-2/, /^✗ c2 delivers c1-3, without c1-2/);
  });

  it('with the delivery elsewhere that makes a skip a violation', () => {
    const skip = [asked('c1-2'), passed('c1-3')];
    const finding = { ...missed, related: 'c1-3', nodes: [c2, c1], event: [start, ...skip].flat().length, atUs: 0 };
    const facts = factsAfter([...skip, sender.asks(text('c1-2')), delivers(c1, 'c1-2')], finding);
    expectInOrder(facts, /^✗ c2 delivers c1-3/, /^c1 → server c1-2/, /^c1 delivers c1-2/);
  });

  it('with the unusual characters of the text', () => {
    const broadcast = { kind: 'broadcast', room: 'general', message: makeMessage('c1-2', 'a\nb 🎻 🎺') };
    expect(factsAfter([operation(c1, broadcast)], missed)).toMatch(/c1-2 \(its text contains "\\n", "🎻"\)/);
  });

  it('with the packet of a protocol that a partition drops', () => {
    const detail = { kind: 'show', message: message('c1-2') };
    const facts = factsAfter([uploaded('c1-2'), { what: 'lost', name: 'cut', other: c2, detail }], missed);
    expect(facts).toMatch(/^! server → c2 show .*c1-2.* partition/m);
  });
});

it('a stall follows a message that was sent after the new subscription', () => {
  const away = [operation(c2, { kind: 'disconnect' }), uploaded('c1-2'), operation(c2, { kind: 'connect' })];
  const back = [uploaded('c1-3'), reconnect, report(c2, 'subscribed', 'general'), uploaded('c1-4'), uploaded('c1-5')];
  const { paths, sentences } = evidenceOf([passed('c1-1'), ...away, ...back], { ...stuck, faults: ['disconnects'] });
  expect(paths?.columns).toEqual(['c1-1', 'c1-4']);
  expect(sentences).toContainEqual(expect.stringMatching(/^c1-4 was not acknowledged .* no client/));
});

describe('a stall', () => {
  const ids = (from: number, to: number) => Array.from({ length: to - from + 1 }, (_, nth) => `c1-${from + nth}`);

  it('without a fault has the last message that worked, and the first that did not', () => {
    const steps = [...ids(1, 60).map((id) => passed(id)), ...ids(61, 63).map(uploaded), reconnect, uploaded('c1-64')];
    const { paths, sentences } = evidenceOf(steps, stuck);
    expect(paths?.columns).toEqual(['c1-60', 'c1-61']);
    expect(sentences).toEqual([
      'c1-60 and 59 earlier messages were delivered, but none of the 4 later ones in time',
      'c1-61 was not acknowledged to c1, and reached no client',
    ]);
  });

  it('has only the steps before the finding, if the system recovers later', () => {
    const before = [passed('c1-1'), asked('c1-2'), asked('c1-3'), idle];
    const recovery = ['c1-2', 'c1-3'].flatMap((id) => [passed(id).slice(1), acknowledged(id)]);
    const finding = { ...stuck, stalledId: 'c1-3', event: [start, ...before].flat().length };
    const { paths, sentences } = evidenceOf([...before, ...recovery], finding);
    expect(sentences).toContain('By 0.410s, c1-3 was not acknowledged to c1, and reached no client');
    expect(paths?.columns).toEqual(['c1-1', 'c1-3']);
    expect(paths?.rows.slice(1).map(({ cells }) => cells[1])).toEqual(Array(3).fill('only later'));
  });

  it('is not total if only another sender has stopped', () => {
    const ofC3 = operation(c3, { kind: 'broadcast', room: 'general', message: makeMessage('c3-2', 'words') });
    expect(evidenceOf([passed('c1-1'), ofC3], stuck).sentences[0]).toMatch(/^The last delivery of c2 was c1-1/);
  });

  it('of one client names its last delivery', () => {
    const { sentences } = evidenceOf([passed('c1-1'), uploaded('c1-2'), delivers(c1, 'c1-2')], stuck);
    expect(sentences[0]).toMatch(/^The last delivery of c2 was c1-1, at /);
  });

  it('names the clients that never subscribed, and their request without an answer', () => {
    const facts = factsAfter([uploaded('c1-1')], stuck, { needsSubscriptions: true });
    expectInOrder(facts, /^No client ever reported a subscription/, /^c2 → server subscribe .*, without an answer/);
    const subscribed = [first.answers('ok'), report(c2, 'subscribed', 'general'), uploaded('c1-1')];
    expect(factsAfter(subscribed, stuck, { needsSubscriptions: true })).not.toMatch(/subscription|an answer/);
  });
});

it('a step that a message never made quotes nothing, and the earlier write has a row of its own', () => {
  const pushed = [...uploaded('c1-1'), ...first.answers(`push 7 ${text('c1-1')}`), delivers(c2, 'c1-1')];
  const facts = factsAfter([pushed, uploaded('c1-2')], missed);
  expectInOrder(facts, /^server → c2 writes it .* never$/, /^server → c2 push 7 c1-1$/);
});

it('a wrong order marks the delivery that breaks it', () => {
  const late = [...first.answers(text('c1-1')), delivers(c2, 'c1-1')];
  const finding = { kind: 'out-of-order', messageId: 'c1-1', related: 'c1-2', nodes: [c2] } as const;
  expect(factsAfter([uploaded('c1-1'), passed('c1-2'), late], finding)).toMatch(/^✗ c2 delivers it/m);
});

it('a duplicate has the request that its receiver has written twice', () => {
  const again = [...first.answers(text('c1-1')), delivers(c2, 'c1-1')];
  const steps = [first.asks('subscribe general after 0'), passed('c1-1'), again];
  const facts = factsAfter(steps, { kind: 'duplicated', messageId: 'c1-1', nodes: [c2] });
  expect(facts.match(/^c2 → server subscribe general after 0$/gm)).toHaveLength(2);
});

describe('a duplicate has its two copies', () => {
  const duplicated = { kind: 'duplicated', messageId: 'c1-1', nodes: [c2] } as const;
  const again = (on = first) => [...on.answers(text('c1-1')), delivers(c2, 'c1-1')];

  it.each<[string, Steps, string, string]>([
    ['of one read', [delivers(c2, 'c1-1')], 'same', 'same'],
    ['of two writes of the server', [again()], 'same', 'yes'],
    ['on two connections', [restart(c2), second.connect, again(second)], 'same', 'yes'],
    ['of a retry', [sender.asks(text('c1-1')), again()], 'yes', 'yes'],
  ])('%s', (_, steps, upload, download) => {
    const expected = [`c1 → server: ${upload}`, `server → c2: ${download}`, 'c2: yes'];
    expect(progressOf([passed('c1-1'), ...steps], duplicated)).toEqual(expected);
  });

  it('without a request for the second copy alone', () => {
    const steps = [passed('c1-1'), idle, sender.asks(text('c1-1')), again()];
    expect(factsAfter(steps, duplicated)).not.toContain('is asked to send');
  });

  it('in two rows if two lines of code have written them', () => {
    const from = (line: number, entries: readonly Entry[]) =>
      entries.map((entry) => ({ ...entry, source: { file: 'server.js', line } }));
    const steps = [uploaded('c1-1'), from(33, again()), from(45, again())];
    const rows = evidenceOf(steps, duplicated).paths?.rows.filter(({ actor }) => actor === 'server → c2');
    expect(rows?.map(({ source }) => source?.line)).toEqual([33, 45]);
  });

  it('of a packet that the network has duplicated', () => {
    const packet = { cause: 1, detail: { kind: 'show', message: message('c1-1') } };
    const arrival: Entry[] = [{ ...packet, what: 'receive', node: c2, other: server }, delivers(c2, 'c1-1')];
    const steps = [uploaded('c1-1'), { ...packet, what: 'send', other: c2 } as const, arrival, arrival];
    expect(progressOf(steps, duplicated)).toContain('server → c2: same');
  });

  it('with both ids of a retry that has changed its id', () => {
    const attempt = (key: string) => [...sender.asks(`key=${key} ${text('c1-1')}`), ...again()];
    expect(factsAfter([asked('c1-1'), attempt('5e1f0c'), attempt('90b7aa')], duplicated)).toMatch(/90b7aa.*5e1f0c/);
  });

  it('and marks only one row for a list that shows both', () => {
    const entries = [{ message: message('c1-1') }, { message: message('c1-1') }];
    const shows = report(c2, 'listed', 'general', { keptAbove: 0, keptBelow: 0, entries });
    const facts = factsAfter([uploaded('c1-1'), first.answers(text('c1-1')), shows], duplicated);
    expect(facts.match(/^✗/gm)).toHaveLength(1);
  });

  it('and marks the duplicate, although the same event delivers another message', () => {
    const inOneEvent = [delivers(c2, 'c1-1'), delivers(c2, 'c1-2')].map((entry) => ({ ...entry, event: 100 }));
    const steps = [passed('c1-1'), uploaded('c1-2'), first.answers(text('c1-1') + text('c1-2')), inOneEvent];
    expect(factsAfter(steps, duplicated).match(/^✗.*/gm)).toEqual([expect.stringMatching(/c2 delivers it/)]);
  });
});

describe('a wrong order has its two messages', () => {
  const reordered = { kind: 'out-of-order', messageId: 'c1-1', related: 'c1-2', nodes: [c2] } as const;
  const inOrder = (write: typeof first.asks) => [...write(text('c1-1')), ...write(text('c1-2'))];
  const swapped = (write: typeof first.asks) => [...write(text('c1-2')), ...write(text('c1-1'))];

  it.each<[string, Steps]>([
    ['c1 → server', [swapped(sender.asks), swapped(first.answers)]],
    ['server → c2', [inOrder(sender.asks), swapped(first.answers)]],
    ['c2', [inOrder(sender.asks), inOrder(first.answers)]],
  ])('whose times are first swapped at %s', (actor, steps) => {
    const all = [asked('c1-1'), asked('c1-2'), ...steps, delivers(c2, 'c1-2'), delivers(c2, 'c1-1')];
    const { columns, rows = [] } = evidenceOf(all, reordered).paths ?? {};
    expect(columns).toEqual(['c1-1', 'c1-2']);
    expect(rows.find(({ cells: [left = '', right = ''] }) => right !== '' && right < left)?.actor).toBe(actor);
  });
});

it('an altered message shows the write that has changed its text', () => {
  const altered = report(c2, 'delivered', 'general', 0, makeMessage('c1-2', 'SOME words'));
  const steps = [uploaded('c1-2'), first.answers('c1-2 SOME words'), altered];
  expectInOrder(
    factsAfter(steps, { ...missed, kind: 'altered' }),
    /^c1 → server c1-2, with the original/,
    /^server → c2 c1-2.* altered/,
    /^✗ c2/,
  );
});

it('a late message shows a read that has waited', () => {
  const steps = [uploaded('c1-2'), first.write(server, text('c1-2')), idle, first.read(c2, text('c1-2'))];
  const facts = factsAfter([...steps, delivers(c2, 'c1-2')], { ...missed, kind: 'late' });
  expectInOrder(facts, /^server → c2 c1-2/, /^c2 reads c1-2/, /c2 delivers c1-2/);
});
