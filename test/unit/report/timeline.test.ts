import { describe, expect, it } from 'vitest';
import { makeMessage } from '../../../src/contract/index.ts';
import { timelineOf } from '../../../src/report/timeline/timeline.ts';
import type { TimelineFinding, TracedFailure } from '../../../src/report/timeline/types.ts';
import { firstReadNumber } from '../../../src/run/final-read.ts';
import { mentions } from '../../../src/run/mentions.ts';
import { type PartialEntry as Entry, entryWith } from '../../support/trace.ts';

/** Unless stated, each entry is an event of q1 that the previous one caused. The finding is in the last event. */
function linesOf(trace: readonly Entry[], finding: Partial<TimelineFinding>, options: Partial<TracedFailure> = {}) {
  const entries = trace.map((entry, at) => entryWith({ event: at + 1, cause: at, ...entry }));
  const steps = timelineOf({
    finding: { nodes: [], event: trace.length, atUs: 0, ...finding },
    entries,
    damage: new Map(),
    removals: new Map(),
    showsAllFaults: false,
    nameOf: (node) => ['the environment', 'q1', 'c1', 'c2', 'q2', 'q3'][node] ?? '?',
    isClient: (node) => node === 2 || node === 3,
    ...options,
  });
  return steps.map(({ text, mark }) => `${{ fault: '! ', violation: '✗ ', none: '' }[mark ?? 'none']}${text}`);
}

const message = makeMessage('c1-1', 'hi');
const sent: Entry = { node: 2, what: 'operation', detail: { kind: 'broadcast', room: 'general', message } };
const written: Entry = { name: 'write', diskArguments: ['data/log', 0, message.bytes] };
const report = (node: number, name: string, ...detail: unknown[]): Entry => ({ node, what: 'observe', name, detail });
const lost = { kind: 'lost', messageId: 'c1-1', room: 'general', nodes: [3] } as const;

describe('the timeline', () => {
  it('follows a lost message from its sender to the final read', () => {
    const trace: Entry[] = [
      sent,
      { what: 'receive', other: 2, detail: { kind: 'data', bytes: message.bytes } },
      { what: 'timer', name: 'heartbeat' },
      written,
      report(2, 'outcome', 'general', 'c1-1', 'accepted'),
      { what: 'power-loss' },
      { name: 'sync', diskArguments: ['data/log'] },
      { what: 'heal', node: 0 },
      { what: 'operation', node: 3, detail: { kind: 'read', room: 'general', read: firstReadNumber } },
      report(3, 'readReturned', firstReadNumber, 1, [makeMessage('c1-12', 'hi')]),
    ];
    expect(linesOf(trace, lost)).toEqual([
      'c1 sends c1-1',
      'q1 receives c1-1 from c1',
      'q1 writes c1-1 to data/log, without a sync',
      'c1 gets the confirmation of c1-1',
      '! q1 loses power',
      '✗ the final read returns 1 message, and not c1-1',
    ]);
  });

  it('ends with the final read of a duplicate, also if it is checked after later events', () => {
    const trace: Entry[] = [
      sent,
      { what: 'heal', node: 0 },
      { what: 'operation', node: 3, detail: { kind: 'read', room: 'general', read: firstReadNumber } },
      report(3, 'readReturned', firstReadNumber, 1, [message, message]),
      { what: 'operation', node: 3, detail: { kind: 'read', room: 'random', read: firstReadNumber + 1 } },
      report(3, 'readReturned', firstReadNumber + 1, 1, []),
      { what: 'timer', name: 'heartbeat' },
    ];
    expect(linesOf(trace, { ...lost, kind: 'duplicated' }).at(-1)).toBe(
      '✗ the final read returns 2 messages, including 2 copies of c1-1',
    );
  });

  it('shows one read of the workload, also if two return together after the faults', () => {
    const page = (read: number) => ({ ...report(3, 'readReturned', read, 1, [message, message]), event: 5 });
    const trace: Entry[] = [
      sent,
      { what: 'heal', node: 0 },
      { what: 'operation', node: 3, detail: { kind: 'read', room: 'general', read: 1 } },
      { what: 'operation', node: 3, detail: { kind: 'read', room: 'general', read: 2 } },
      page(1),
      page(2),
    ];
    expect(linesOf(trace, { ...lost, kind: 'duplicated', event: 5 })).toContain(
      '✗ a read of c2 returns 2 messages, including 2 copies of c1-1',
    );
  });

  it('does not say that a server receives a message on a connection that it no longer has', () => {
    const segment: Entry = {
      what: 'receive',
      other: 2,
      detail: { kind: 'data', connection: '2.1', sequence: 0, bytes: message.bytes },
    };
    const reset: Entry = { event: 3, what: 'send', other: 2, detail: { kind: 'rst', connection: '2.1', sequence: 0 } };
    expect(linesOf([sent, { what: 'crash' }, segment, reset], lost)).toContain(
      'q1 drops a packet with c1-1 from c1, because the connection is gone',
    );
  });

  it('shows the removal of a lost message, even if a file that recovery ignores has a copy', () => {
    const removal = { file: 'data/log', operation: 'deletes data/log', otherFile: 'dump' };
    const trace: Entry[] = [sent, written, { name: 'remove', diskArguments: ['data/log'] }];
    expect(linesOf(trace, lost, { removals: new Map([[3, removal]]) })).toContain(
      'q1 deletes data/log, which destroys c1-1 there (dump has a copy)',
    );
  });

  it('counts only a sync that was issued after the write, and succeeded', () => {
    const sync = { name: 'sync', diskArguments: ['data/log'] };
    expect(linesOf([written, sync], { ...lost, atUs: 1 })).toContain('q1 syncs data/log');
    for (const useless of [{ cause: 0 }, { detail: 'io' }]) {
      expect(linesOf([written, { ...sync, ...useless }], lost)[0]).toMatch(/without a sync$/);
    }
  });

  it('shows faults before the sending, and both deliveries of a duplicate', () => {
    const got = report(3, 'delivered', 'general', 1, message);
    const offline: Entry = { node: 3, what: 'operation', detail: { kind: 'disconnect' } };
    expect(linesOf([offline, sent, got, got], { ...lost, kind: 'duplicated' })).toEqual([
      '! c2 goes offline',
      'c1 sends c1-1',
      'c2 gets c1-1',
      '✗ c2 gets c1-1 (second time)',
    ]);
  });

  it('shows the causes of a finding without a message', () => {
    const trace: Entry[] = [
      { node: 2, what: 'operation', detail: { kind: 'connect' } },
      { node: 3, what: 'operation', detail: { kind: 'connect' } },
      { node: 2, what: 'timer', name: 'retry', cause: 1 },
      { other: 2, what: 'receive', detail: { kind: 'hello' } },
    ];
    expect(linesOf(trace, { nodes: [1] })).toEqual(['c1 is asked to connect', '✗ q1 receives hello from c1']);
  });

  it('follows the first message that a stuck client missed', () => {
    const got = report(3, 'delivered', 'general', 1, makeMessage('c2-1', 'hi'));
    expect(linesOf([got, { what: 'crash' }, sent], { kind: 'stuck', nodes: [3] })).toEqual([
      '! q1 crashes',
      'c1 sends c1-1',
      '✗ c2 still has not got c1-1',
    ]);
  });

  it('has every fault of a shrunk failure, and counts those of a long series otherwise', () => {
    const crashes = Array.from({ length: 100 }, (): Entry => ({ what: 'crash' }));
    expect(linesOf(crashes, { kind: 'stuck' }, { showsAllFaults: true })).toHaveLength(101);
    expect(linesOf(crashes, { kind: 'stuck' })[4]).toMatch(/^! 92 more faults \(crash 92\)/);
    const exits = crashes.map((crash) => ({ ...crash, name: 'exit' }));
    expect(linesOf(exits, { kind: 'stuck' })[4]).toMatch(/^! 92 more faults \(exit 92\)/);
    expect(linesOf(exits, { kind: 'stuck' }, { showsAllFaults: true })[4]).toBe(
      '! 92 more exits, each followed by a restart',
    );
  });
});

describe('the output of programs in a timeline', () => {
  const prints = (text: string) => report(1, 'printed', text);
  const boot: Entry = { what: 'boot' };
  const stuck = { kind: 'stuck', nodes: [1] } as const;

  it('lacks the lines that a server prints at each start', () => {
    const accepts: Entry = { what: 'send', other: 2, detail: { kind: 'syn-ack' } };
    const restart = [{ what: 'crash' }, boot, prints('pid 20 is ready'), prints('the log is damaged')] as const;
    const trace = [boot, prints('pid 1 is ready'), prints('cursor 0'), sent, ...restart, accepts, prints('cursor 7')];
    expect(linesOf(trace, stuck).filter((line) => line.includes('prints'))).toEqual([
      'q1 prints: the log is damaged',
      'q1 prints: cursor 7',
    ]);
  });

  it('lacks the progress of a recovery, and a line that an exit repeats', () => {
    const exit: Entry[] = [
      { node: 4, what: 'exit-reason', detail: 'it is starting up' },
      { node: 4, what: 'crash', name: 'exit' },
    ];
    const output = [
      '[3] LOG:  checkpoint complete',
      '[5] LOG:  invalid record length',
      '[9] FATAL:  it is starting up',
    ];
    expect(linesOf([sent, ...output.map(prints), ...exit], stuck).filter((line) => line.includes('prints'))).toEqual([
      'q1 prints: [5] LOG:  invalid record length',
    ]);
  });

  it('has the start of a server if no message was sent', () => {
    expect(linesOf([boot, prints('no configuration')], stuck)).toContain('q1 prints: no configuration');
  });

  it('has one line for an exit and its reason', () => {
    const note: Entry = { node: 1, what: 'exit-reason', detail: 'SIGTERM' };
    expect(linesOf([note, { what: 'crash', name: 'exit' }], stuck).slice(0, -1)).toEqual(['! q1 ends with SIGTERM']);
    expect(linesOf([note], stuck).slice(0, -1)).toEqual(['q1 ends with SIGTERM']);
    const violation: Entry = { event: 1, what: 'violation', detail: { description: 'q1 throws' } };
    expect(linesOf([note, violation], { nodes: [1], event: 1 })).toEqual(['✗ q1 throws']);
  });
});

describe('a server that exits at each start', () => {
  const boot: Entry = { what: 'boot' };
  const exit: Entry[] = [
    { node: 1, what: 'exit-reason', detail: 'no database' },
    { what: 'crash', name: 'exit' },
  ];
  const accepts: Entry = { what: 'send', other: 3, detail: { kind: 'syn-ack' } };
  const loop = [boot, ...exit, boot, ...exit, boot, ...exit, boot];
  const faultsOf = (trace: readonly Entry[]) => linesOf(trace, lost).filter((line) => /^!|restarts/.test(line));

  it('has one line for all exits in a row', () => {
    expect(faultsOf([boot, accepts, sent, ...exit, ...loop])).toEqual([
      '! q1 ends with no database',
      '! q1 ends with no database (the last of 3 failed starts)',
      'q1 restarts',
    ]);
  });

  it('has no line if it has come up before the message is sent', () => {
    expect(faultsOf([...loop, accepts, sent])).toEqual([]);
    expect(faultsOf([...loop.slice(0, -1), sent, boot])).toHaveLength(2);
  });

  it('keeps each exit of a process that has received a message', () => {
    const detail = { kind: 'data', connection: '1.1', sequence: 1, bytes: message.bytes };
    const life = [boot, { what: 'receive', other: 4, detail } as const, ...exit];
    expect(faultsOf([sent, ...life, ...life, ...life])).toHaveLength(5);
  });
});

describe('the requests of a client in a timeline', () => {
  const later = makeMessage('c1-2', 'hello');
  const sentLater: Entry = { ...sent, detail: { kind: 'broadcast', room: 'general', message: later } };
  const duplicated = { ...lost, kind: 'duplicated' } as const;
  const skipped = { ...lost, kind: 'not-delivered', related: 'c1-2' } as const;
  const gets = (position: number, got = message) => report(3, 'delivered', 'general', position, got);

  /** A TCP connection of c2 to q1. */
  function connection(id: string) {
    const sentBytes = { 1: 0, 3: 0 };
    const segment = (node: 1 | 3, kind: string, text?: string): [Entry, Entry] => {
      const bytes = text === undefined ? undefined : Buffer.from(text);
      const detail = { kind, connection: id, sequence: sentBytes[node], bytes, summary: text ?? kind };
      sentBytes[node] += bytes?.length ?? 0;
      return [
        { what: 'send', node, other: 4 - node, detail },
        { what: 'receive', node: 4 - node, other: node, detail },
      ];
    };
    return {
      opens: [...segment(3, 'syn'), ...segment(1, 'syn-ack')],
      asks: (text: string) => segment(3, 'data', text),
      answers: (text: string) => segment(1, 'data', text),
    };
  }

  const get = (path: string, header = '') => `GET ${path} HTTP/1.1\r\nHost: q1\r\n${header}\r\n`;
  const ok = (body: string) => `HTTP/1.1 200 OK\r\nDate: today\r\n\r\n${body}`;

  it('show the cursor of a reconnect, and the connection of each delivery', () => {
    const [old, fresh] = [connection('3.1'), connection('3.2')];
    const trace = [
      ...[...old.opens, ...old.asks(get('/')), ...old.answers(ok('c1-2 hello')), sentLater, sent],
      ...[...old.answers('c1-1 hi'), gets(2), gets(1, later), ...fresh.opens],
      ...fresh.asks(get('/', 'Last-Event-ID: 1\r\nAuthorization: secret\r\n')),
      ...[...fresh.answers(ok('')), ...fresh.answers('id: 2\ndata: c1-1 hi'), gets(2)],
    ];
    expect(linesOf(trace, duplicated)).toEqual([
      'c1 sends c1-1',
      'q1 sends a packet with c1-1 to c2  [connection 1]',
      'c2 gets c1-1  [position 2, connection 1]',
      'c2 gets c1-2  [position 1, connection 1]',
      'c2 connects to q1: GET / (Last-Event-ID: 1)  [connection 2]',
      'q1 answers c2: HTTP 200 id: 2 data: c1-1  [connection 2]',
      '✗ c2 gets c1-1 (second time)  [position 2, connection 2]',
    ]);
  });

  it('show the poll that skipped a message, with both ends of a long response', () => {
    const { opens, asks, answers } = connection('3.1');
    const page = `[c1-2 hello, ${'x'.repeat(200)}], next 9`;
    const trace = [...opens, ...asks(get('/?after=0')), ...answers(ok('[]')), sent, sentLater];
    expect(linesOf([...trace, ...asks(get('/?after=7')), ...answers(ok(page)), gets(0, later)], skipped)).toEqual([
      'c1 sends c1-1',
      'c2 asks q1: GET /?after=7',
      expect.stringMatching(/^q1 answers c2: HTTP 200 \[c1-2, x+…x+\], next 9$/),
      '✗ c2 gets c1-2, a later message, without having got c1-1',
    ]);
  });

  it('show the first bytes of any protocol after a restart, without heartbeats and retransmissions', () => {
    const { opens, asks } = connection('3.1');
    const boots: Entry[] = [{ what: 'boot', node: 3 }, { what: 'boot' }];
    const hello = asks('hello');
    const requests = [...hello, ...hello, ...asks('PING'), ...asks('resume 7')];
    expect(linesOf([...boots, { what: 'crash' }, ...opens, ...requests, sent], { ...lost, atUs: 1 })).toEqual([
      '! q1 crashes',
      'c2 connects to q1: hello',
      'c2 asks q1: resume 7',
      'c1 sends c1-1',
      '✗ no client has got c1-1',
    ]);
  });

  it('show the last poll of a client that waits in vain', () => {
    const { opens, asks, answers } = connection('3.1');
    const poll = () => [...asks(get('/?after=7')), ...answers(ok('[]'))];
    expect(linesOf([...opens, sent, ...poll(), ...poll()], { ...lost, atUs: 1 }).slice(1, -1)).toEqual([
      'c2 asks q1: GET /?after=7',
      'q1 answers c2: HTTP 200 []',
    ]);
  });

  it("show what the client's server asks its database, on a reconnect and in its last poll", () => {
    const { opens, asks } = connection('3.1');
    const toDatabase = (kind: string, sequence = 0, text = ''): Entry => {
      const bytes = text === '' ? undefined : Buffer.from(text);
      return { what: 'send', other: 4, detail: { kind, connection: '1.1', sequence, bytes, summary: text } };
    };
    const before: Entry[] = [toDatabase('syn'), { what: 'boot', node: 3 }, sent, { what: 'crash', node: 3 }];
    const untilRequest = [...before, ...opens, ...asks('resume 7')];
    const catchUp = { ...toDatabase('data', 0, 'XRANGE 7'), event: untilRequest.length };
    const polls = [toDatabase('data', 8, 'XREAD 9'), toDatabase('data', 15, 'XREAD $')];
    expect(linesOf([...untilRequest, catchUp, ...polls], { ...lost, atUs: 1 }).slice(-4, -1)).toEqual([
      'c2 connects to q1: resume 7',
      'q1 connects to q2: XRANGE 7',
      'q1 asks q2: XREAD $',
    ]);
  });

  it('match the copies that a client reads late to its deliveries, and leave out the confirmation', () => {
    const [first, second, upload] = [connection('3.1'), connection('3.2'), connection('3.3')];
    const trace = [
      ...[...first.opens, ...second.opens, ...upload.opens, sent, ...upload.asks('POST / HTTP/1.1\r\n\r\nc1-1 hi')],
      ...[...first.answers('c1-1 hi'), ...second.answers('c1-1 hi'), ...upload.answers(ok('c1-1 hi'))],
    ];
    expect(linesOf([...trace, gets(0), gets(0)], duplicated).slice(-2)).toEqual([
      'c2 gets c1-1  [connection 1]',
      '✗ c2 gets c1-1 (second time)  [connection 2]',
    ]);
  });

  it('show the claim of a job, and the error that came with it', () => {
    const { opens, answers } = connection('3.1');
    const claim = answers('DataRow (7, c1-1 hi); Error could not sync');
    const printed = (text: string) => report(3, 'printed', text);
    const output = [{ ...printed('claim failed'), event: 7 }, ...['a', 'b', 'c'].map(printed)];
    const finding = { ...lost, kind: 'not-delivered', nodes: [2, 3], atUs: 1 } as const;
    expect(linesOf([...opens, sent, ...claim, ...output], finding, { isQueue: true }).slice(1, 4)).toEqual([
      'q1 sends a packet with c1-1 (DataRow) to c2, together with Error could not sync',
      'c2 receives a packet with c1-1 (DataRow) from q1',
      'c2 prints: claim failed',
    ]);
  });

  it("show the latest connection of a stuck queue's worker, though the producer is named first", () => {
    const reconnects = ['3.1', '3.2'].flatMap((id): Entry[] => {
      const { opens, asks } = connection(id);
      return [{ what: 'crash' }, ...opens, ...asks(`LISTEN ${id}`)];
    });
    const trace: Entry[] = [{ what: 'boot', node: 3 }, gets(0, later), ...reconnects, sent];
    expect(linesOf(trace, { kind: 'stuck', nodes: [2, 3] }, { isQueue: true })).toEqual([
      '! q1 crashes',
      '! q1 crashes',
      'c2 connects to q1: LISTEN 3.2',
      'c1 sends c1-1',
      '✗ no client has got c1-1',
    ]);
  });
});

describe('a message that a server rejects', () => {
  const large = makeMessage('c1-1', 'x'.repeat(8_995));
  const segment = (node: number, other: number, summary: string, bytes = Buffer.from(summary)): Entry[] => {
    const detail = { kind: 'data', connection: `${Math.max(node, other)}.1`, sequence: 1, bytes, summary };
    return [
      { what: 'send', node, other, detail },
      { what: 'receive', node: other, other: node, detail },
    ];
  };
  const request = [
    { ...sent, detail: { kind: 'broadcast', room: 'general', message: large } },
    ...segment(2, 1, 'POST / c1-1 x'),
    ...segment(1, 4, 'Bind (c1-1 x)'),
  ];
  const rejection = [
    report(4, 'printed', 'ERROR:  payload string too long\nSTATEMENT:  select\n'),
    ...segment(4, 1, 'Error payload string too long; ReadyForQuery'),
    report(1, 'printed', 'cannot publish'),
    ...segment(1, 2, 'HTTP 500 Internal Server Error'),
  ];
  const later = report(1, 'printed', 'something else');

  it('has its size, the errors, and only the output from that time', () => {
    expect(linesOf([...request, ...rejection, later], lost)).toEqual([
      'c1 sends c1-1 (9,000 bytes)',
      'q1 receives c1-1 (POST /) from c1',
      'q2 receives c1-1 (Bind) from q1',
      'q2 answers q1: Error payload string too long',
      'q1 prints: cannot publish',
      'q1 answers c1: HTTP 500 Internal Server Error',
      '✗ no client has got c1-1',
    ]);
  });

  it('has the latest output if a retry gets through', () => {
    const retry = [...segment(2, 1, 'POST / c1-1 x'), ...segment(1, 2, 'HTTP 201 Created')];
    expect(linesOf([...request, ...rejection, ...retry, later], lost)).toContain('q1 prints: something else');
  });

  it('does not get the error of a later request', () => {
    const trace = [...request, ...segment(4, 1, 'INSERT 0 1'), ...segment(4, 1, 'Error syntax')];
    expect(linesOf(trace, lost).join()).not.toContain('Error');
  });
});

describe('a message that overtakes the missing one', () => {
  const [api, store, otherApi, client] = [1, 4, 5, 3];
  const later = makeMessage('c2-1', 'hello');
  const sentLater: Entry = { ...sent, node: client, detail: { kind: 'broadcast', room: 'general', message: later } };
  const packet = (from: number, to: number, text: string, segment = {}): Entry => ({
    what: 'receive',
    node: to,
    other: from,
    detail: { kind: 'data', bytes: Buffer.from(text), summary: text, ...segment },
  });
  const stores = (...ids: string[]): Entry[] => [
    ...ids.map((id) => packet(api, store, `rpush ${id} x`)),
    { node: store, name: 'write', diskArguments: ['log', 0, Buffer.from(ids.join(' '))] },
  ];
  const publishes = (id: string) => packet(api, store, `publish ${id} x`);
  const forwards = (id: string, to = api, segment = {}) => packet(store, to, `[${id} x]`, segment);
  const aboutLater = (trace: readonly Entry[]) => {
    const delivery = [packet(api, client, '[c2-1 x]'), report(client, 'delivered', 'general', 0, later)];
    const lines = linesOf([sent, sentLater, ...trace, ...delivery], { ...lost, kind: 'not-delivered' });
    return lines.filter((line) => line.includes('c2-1'));
  };

  it('is shown at the servers on the path to the client', () => {
    const forwarded = ['c2-1', 'c1-1'].flatMap((id) => [forwards(id), forwards(id, otherApi)]);
    expect(aboutLater([...stores('c1-1', 'c2-1'), publishes('c2-1'), publishes('c1-1'), ...forwarded])).toEqual([
      'q2 receives c2-1 (publish) from q1 before c1-1, which was stored first',
      'q1 receives c2-1 from q2 before c1-1, which was stored first',
      'c2 gets c2-1',
    ]);
  });

  it('is shown if the missing message has not arrived yet', () => {
    expect(aboutLater([...stores('c1-1', 'c2-1'), publishes('c2-1'), forwards('c2-1')])).toContain(
      'q1 receives c2-1 from q2, but not c1-1, which was stored first',
    );
  });

  it('has the order of the bytes in a TCP stream, not that of the segments', () => {
    const at = (sequence: number) => ({ connection: '1.1', sequence });
    const stored = stores('c1-1', 'c2-1');
    expect(aboutLater([...stored, forwards('c2-1', api, at(50)), forwards('c1-1', api, at(0))])).toEqual([]);
    expect(aboutLater([...stored, forwards('c1-1', api, at(50)), forwards('c2-1', api, at(0))])).toContain(
      'q1 receives c2-1 from q2, and reads it before c1-1, which was stored first',
    );
  });

  describe('with a higher position', () => {
    const probe = makeMessage('probe-general-c1', 'hi');
    /** c2-1 is stored first, and another client sent it: only the positions show that it is the later message. */
    const race = (position: number, ...others: Entry[]) =>
      aboutLaterIn([
        sent,
        sentLater,
        ...stores('c2-1'),
        forwards('c2-1'),
        packet(api, client, '[c2-1 x]'),
        report(client, 'delivered', 'general', position, later),
        ...stores('c1-1'),
        forwards('c1-1'),
        ...others,
        report(client, 'delivered', 'general', position + 1, probe),
      ]);
    const aboutLaterIn = (trace: readonly Entry[]) =>
      linesOf(trace, { ...lost, kind: 'not-delivered', related: probe.id }).filter((line) => line.includes('c2-1'));

    it('is shown if it leaves a gap that the missing message would fill', () => {
      expect(race(2)).toEqual([
        'q2 receives c2-1 (rpush) from q1 before c1-1',
        'q1 receives c2-1 from q2 before c1-1',
        'c2 gets c2-1, and skips position 1',
      ]);
    });

    it('is shown if another client has got the position of the missing message', () => {
      expect(race(900, report(2, 'delivered', 'general', 500, message)).at(-1)).toBe(
        'c2 gets c2-1, and skips position 500',
      );
    });

    it('is not claimed without a gap, or if the service leaves gaps anyway', () => {
      expect(race(1)).toEqual([]);
      expect(race(900)).toEqual([]);
      expect(race(2, report(2, 'delivered', 'general', 1, makeMessage('c1-0', 'hi')))).toEqual([]);
    });
  });

  it('is not claimed if the servers keep the stored order', () => {
    for (const ids of [
      ['c1-1', 'c2-1'],
      ['c2-1', 'c1-1'],
    ])
      expect(aboutLater([...stores(...ids), ...ids.map(publishes), ...ids.map((id) => forwards(id))])).toEqual([]);
  });
});

it('finds a message in the second of two masked WebSocket frames', () => {
  const mask = [7, 99, 200, 31];
  const frame = (text: string) => [
    0x81,
    0x80 | text.length,
    ...mask,
    ...Buffer.from(text).map((byte, at) => byte ^ mask[at & 3]!),
  ];
  const bytes = Uint8Array.from([...frame('ping'), ...frame('42["say","c1-12 hi"]')]);
  expect(['c1-12', 'c1-1'].map((messageId) => mentions({ bytes }, messageId))).toEqual([true, false]);
});

it('does not take the retry of a probe for the probe', () => {
  expect(mentions(makeMessage('probe-general-c1.2', 'hi'), 'probe-general-c1')).toBe(false);
});
