import { describe, expect, it } from 'vitest';
import { makeMessage, type Violation } from '../../../src/contract/index.ts';
import { explainFinding } from '../../../src/explain/index.ts';
import type { TimelineStep } from '../../../src/run/index.ts';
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
  outage,
  passed,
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

/** Each entry is an event, 10 ms after the one before. Without a finding, c2 is stuck a minute later. */
function reportOf(trace: readonly (Entry | readonly Entry[])[], finding?: Partial<Violation>, isShrunk = false) {
  const entries = trace.flat().map((entry, at) => entryWith({ event: at + 1, cause: at, atUs: at * 10_000, ...entry }));
  const { event, atUs } = entries.at(-1)!;
  const stuck: Violation = {
    key: { name: 'stuck' },
    kind: 'stuck',
    property: 'liveness',
    check: 'cannot-receive',
    description: '',
    nodes: [3],
    event,
    atUs: atUs + 60_000_000,
  };
  const found = { ...violationOf('all-or-nothing/undelivered'), event, atUs, ...finding };
  return explainFinding(
    {
      entries: [...entries, entryWith({ what: 'timer', event: event + 1, atUs: 1e9 })],
      nodes,
      firstEvent: 0,
      lastEvent: event,
    },
    reportedFacts,
    { ...(finding ? found : stuck), test: null, faults: [], waiver: null },
    isShrunk,
  );
}

function linesOf(steps: readonly TimelineStep[]): string[] {
  return steps.map(
    ({ actor, text, mark }) => `${{ fault: '! ', violation: '✗ ', none: '' }[mark ?? 'none']}${actor} ${text}`,
  );
}

const timeline = (...given: Parameters<typeof reportOf>) => linesOf(reportOf(...given).timeline);

/** The patterns match lines in this order. Other lines may come between them. */
function expectInOrder(lines: readonly string[], ...patterns: readonly RegExp[]): void {
  expect(lines.join('\n')).toMatch(new RegExp(patterns.map(({ source }) => source).join('.*\n[^]*?')));
}

const prints = (line: string) => report(server, 'printed', `${line}\n`);
const heal: Entry = { what: 'heal' };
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
    const [sent, delivered] = [/server → c2 c1-2/, /c2 delivers c1-2/];
    expectInOrder(lines, /c1 → server c1-2/, sent, delivered, sent, /✗ c2 delivers c1-2/);
    expect(lines.join()).not.toMatch(/c1-[13]|some words/);
  });

  it('shows who has ended the connection of that write, and no later probe', () => {
    const again = socket(c1, server, 2);
    const later = [again.connect, asked('c1-3'), ...again.asks(text('c1-3')), ...again.answers(text('c1-3'))];
    const unread = [sender.call(server, 'close'), asked('c1-2'), sender.write(c1, text('c1-2'))];
    const lines = timeline([start, unread, later, delivers(c1, 'c1-3'), heal], {
      kind: 'lost',
      messageId: 'c1-2',
      nodes: [c1],
      atUs: 9e6,
    });
    expectInOrder(lines, /server closes its connection to c1/, /c1 → server c1-2/);
    expect(lines.join()).not.toContain('c1-3');
  });

  it('leaves out the later snapshots of a message', () => {
    const snapshot = (): Entry[] => [
      { name: 'write', diskArguments: ['new', 0, message('c1-2').bytes] },
      { name: 'sync', diskArguments: ['new'], cause: 1_000 },
      { name: 'rename', diskArguments: ['new', 'state'] },
    ];
    const trace = [
      start,
      passed('c1-1'),
      uploaded('c1-2'),
      outage(c2),
      snapshot(),
      snapshot(),
      snapshot(),
      passed('c1-3'),
    ];
    const lines = timeline(trace, skipped).join('\n');
    expect(lines.match(/writes c1-2/g)).toHaveLength(1);
    expect(lines).not.toContain('had c1-2');
  });

  it('finds an id that two writes split', () => {
    const trace = [start, asked('c1-2'), sender.asks('c1'), delivers(c1, 'c1-0'), sender.asks('-2 some words')];
    expectInOrder(timeline(trace, skipped), /c1 → server c1-2/);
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
    expectInOrder(timeline(trace, skipped), /c1 → server post/, /! server → c2 dropped: show/, /✗.*c1-3.*without c1-2/);
  });

  it('runs on to the delivery that makes a skip a violation', () => {
    const trace = [
      start,
      asked('c1-2'),
      passed('c1-3'),
      sender.asks(text('c1-2')),
      delivers(c1, 'c1-2'),
      passed('c1-4'),
    ];
    const lines = timeline(trace, { ...skipped, nodes: [c2, c1], event: 11, atUs: 100_000 });
    expectInOrder(lines, /✗ c2 delivers c1-3 to its user, without c1-2/, /c1 → server c1-2/);
    expect(lines.at(-1)).toBe('c1 delivers c1-2 to its user');
  });

  it('shows the unusual characters of the text', () => {
    const broadcast = { kind: 'broadcast', room: 'general', message: makeMessage('c1-2', 'a\nb 🎻 🎺') };
    expect(timeline([operation(c1, broadcast)], skipped)[0]).toMatch(/c1-2 \(with the characters \\n 🎻\)/);
  });

  it('has the deletion of a copy, but no truncation that spares it', () => {
    const write: Entry = { name: 'write', diskArguments: ['log', 0, message('c1-2').bytes] };
    const erasuresBy = (size: number) => {
      const truncation: Entry = { name: 'truncate', diskArguments: ['log', size] };
      const lines = timeline([asked('c1-2'), write, truncation, heal], { ...skipped, kind: 'lost' });
      return lines.filter((line) => line.includes('had c1-2'));
    };
    expect(erasuresBy(0)).toHaveLength(1);
    expect(erasuresBy(100)).toHaveLength(0);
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

  it('have a line each if they are nearest, and else share one', () => {
    const pause: Entry = { what: 'pause' };
    const trace = [start, pause, many, asked('c1-2'), outage(c2), restart(c3), many, passed('c1-3')];
    const lines = timeline(trace, skipped);
    expectInOrder(lines, /\(73 other faults, .* not shown/, /c2 goes offline, until/);
    expect(lines.filter((line) => line.startsWith('!'))).toHaveLength(10);
    expect(lines.length).toBeLessThanOrEqual(14);
  });

  it('have no line if other messages have got through since, unless shrinking has kept them', () => {
    const survived = [1, 2, 3, 4, 5, 6].flatMap((nth) => [...restart(server), ...passed(`c1-1${nth}`)]);
    const trace = [start, survived, outage(c2), uploaded('c1-2'), passed('c1-3')];
    const lines = timeline(trace, skipped);
    expect(timeline(trace, skipped, true).filter((line) => line.startsWith('!'))).toHaveLength(7);
    expect(lines.filter((line) => line.startsWith('!'))).toEqual([expect.stringContaining('c2 goes offline')]);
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
    expectInOrder(lines, /c1 → server \{"say":/, /! server ends with bad JSON.*the first of 3/);
    expect(lines.filter((line) => line.startsWith('!'))).toHaveLength(1);
  });
});

describe('rule 3: the commands next to the timeline', () => {
  it('have the request that an outage leaves without a reply', () => {
    const polls = [1, 2, 3].flatMap(() => [...first.asks('take job'), ...first.answers('none')]);
    const trace = [start, polls, first.asks('take job'), uploaded('c1-1'), outage(c2)];
    const lines = timeline(trace, { kind: 'lost', messageId: 'c1-1', nodes: [c2] });
    expectInOrder(lines, /c2 → server take job/, /! c2 goes offline/);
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
    expectInOrder(lines, /c2 goes offline/, /c2 → server subscribe general after 2/, /server → db select/, /✗/);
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
      /server → db c1-2/,
      /db → server ERR out/,
    );
  });

  it('have the request with which a worker takes a job', () => {
    const trace = [start, first.asks('BRPOP jobs'), uploaded('c1-2'), first.answers(text('c1-2')), restart(c2)];
    const lines = timeline(trace, { kind: 'lost', messageId: 'c1-2', nodes: [c1] });
    expectInOrder(lines, /c2 → server BRPOP/, /server → c2 c1-2/, /! c2 crashes/);
  });

  it('have the end of the connection that a stuck client has used', () => {
    const reconnect = [first.call(c2, 'error', { errno: 'ECONNRESET' }), second.connect, ...second.asks('hello')];
    const lines = timeline([start, passed('c1-1'), reconnect, uploaded('c1-2'), pings(second)]);
    expectInOrder(lines, /subscribe general/, /ECONNRESET/, /hello/, /c1 → server c1-2/);
  });

  it('have what a program prints about the message, and about no other', () => {
    const logged = (id: string) => [...uploaded(id), prints(`${id} is stored`)];
    const trace = [
      start,
      logged('c1-1'),
      first.answers(text('c1-1')),
      delivers(c2, 'c1-1'),
      logged('c1-2'),
      passed('c1-3'),
    ];
    expect(timeline(trace, skipped).filter((line) => line.includes('prints'))).toEqual([
      'server prints: c1-2 is stored',
    ]);
  });

  it('are the causes of an event, if the finding has no message', () => {
    const received: Entry = { what: 'receive', other: c1, detail: { kind: 'vote' } };
    const lines = timeline(
      [{ what: 'boot', node: c1 } as const, received, report(server, 'becameLeader', 1, 2)].map((each, at) => ({
        ...each,
        event: Math.min(at + 1, 2),
      })),
      { nodes: [server], kind: undefined as never },
    );
    expectInOrder(lines, /c1 boots/, /server receives vote/, /✗ server becomes the leader/);
  });
});

describe('rule 4: the differences from healthy traffic', () => {
  const backend = socket(server, db);
  const unusual = (...given: Parameters<typeof timeline>) => timeline(...given).filter((line) => /prints/.test(line));
  const stored = (id: string) => [...uploaded(id), ...backend.asks(`count ${id.length}`), prints('row 7 is stored')];
  const handled = (id: string) => [...stored(id), ...first.answers(text(id)), delivers(c2, id)];

  it('have new output, but not those of each message or each start', () => {
    const trouble = [
      ...restart(server),
      prints('pid 2 starts'),
      prints('room is empty'),
      ...backend.asks('forget general'),
    ];
    const trace = [
      prints('pid 1 starts'),
      start,
      backend.connect,
      handled('c1-1'),
      trouble,
      stored('c1-2'),
      handled('c1-3'),
    ];
    expect(unusual(trace, skipped)).toEqual(['server prints: room is empty']);
    expect(timeline(trace, skipped)).toContain('server → db forget general');
  });

  it('have a new command in a fault, although other jobs get through meanwhile', () => {
    const other = socket(c3, server);
    const job = (id: string) => [...uploaded(id), ...other.answers(text(id)), delivers(c3, id)];
    const taken = [...uploaded('c1-2'), ...first.answers(text('c1-2'))];
    const deploy: Entry[] = [{ node: c2, what: 'signal', name: 'SIGTERM' }, ...first.asks('delete consumer')];
    const meanwhile = [...uploaded('c1-4'), ...deploy, ...other.answers(text('c1-4')), delivers(c3, 'c1-4')];
    const trace = [start, other.connect, job('c1-1'), taken, job('c1-3'), meanwhile, job('c1-5'), heal];
    expect(timeline(trace, { kind: 'lost', messageId: 'c1-2', nodes: [c1], atUs: 9e6 })).toContain(
      'c2 → server delete consumer',
    );
  });

  it('are at most four lines of output', () => {
    const words = ['one', 'two', 'three', 'four', 'five', 'six', 'refused'];
    const chatter = words.flatMap((word) => [
      prints(word),
      ...backend.asks(`${word}?`),
      ...backend.answers(`${word}!`),
    ]);
    const lines = unusual(
      [start, backend.connect, passed('c1-1'), outage(c2), uploaded('c1-2'), chatter, passed('c1-3')],
      skipped,
    );
    expect(lines).toHaveLength(4);
  });

  /** The entries happen in this second. */
  const at = (second: number, ...entries: (Entry | readonly Entry[])[]) =>
    entries.flat().map((entry) => ({ ...entry, atUs: second * 1_000_000 }));
  const seconds = (from: number, to: number) => Array.from({ length: to - from }, (_, nth) => from + nth);

  it('have neither the banner of each boot, nor a migration just before a fault', () => {
    const banner = (pid: number) => [{ what: 'boot' } as const, prints(`pid ${pid} listens`)];
    const migrations = seconds(0, 9).flatMap((nth) => at(nth / 100, backend.asks(`migrate to ${nth}`)));
    const retries = seconds(2, 6).flatMap((nth) =>
      at(nth, socket(server, db, nth).connect, socket(server, db, nth).asks('ping')),
    );
    const trace = [
      at(0, banner(1), start, backend.connect),
      migrations,
      at(0.09, uploaded('c1-2'), { what: 'crash' }),
      at(1, banner(2)),
      retries,
      seconds(6, 10).flatMap((second) => at(second, passed(`c1-1${second}`))),
      at(60, heal),
    ];
    expect(unusual(trace, { kind: 'not-delivered', messageId: 'c1-2', nodes: [c2], atUs: 99e6 })).toEqual([]);
  });

  it('have the end of a connection between servers, and the request that was on it', () => {
    const listener = socket(server, db, 2);
    const notified = [stored('c1-1'), backend.asks(text('c1-1')), listener.answers(text('c1-1'))].flat();
    const healthy = [
      listener.connect,
      ...listener.asks('listen general'),
      ...notified,
      ...first.answers(text('c1-1')),
      delivers(c2, 'c1-1'),
    ];
    const lines = timeline([
      start,
      healthy,
      restart(db),
      listener.call(server, 'close'),
      stored('c1-2'),
      backend.asks(text('c1-2')),
    ]);
    expectInOrder(lines, /listen general/, /db crashes/, /server → db \[2] c1-2/);
  });
});

it('shows the last leave and join in the room of a missing message', () => {
  const changes = ['leave', 'join'].map((kind) => operation(c1, { kind, room: 'general', request: kind }));
  expectInOrder(timeline([changes, asked('c1-1')]), /c1 .*leave general/, /c1 .*join general/, /c1-1/);
});

it('ends at the step back of a message, although its edits have more hops than a timeline has lines', () => {
  const shows = (words: string) =>
    report(c2, 'listed', 'general', { keptAbove: 0, keptBelow: 0, entries: [{ message: makeMessage('c1-1', words) }] });
  const store = socket(server, db);
  const edits = Array.from({ length: 10 }, (_, nth) => {
    const request = `c1-edit-${nth}`;
    const edit = { kind: 'edit', room: 'general', messageId: 'c1-1', request, text: `c1-1 ${request}` };
    const hops = [sender.asks, store.asks, store.answers, store.asks, store.answers, first.answers];
    return [operation(c1, edit), ...hops.flatMap((hop) => hop(edit.text)), shows(request)];
  });
  const finding = { kind: 'reverted', messageId: 'c1-1', related: 'c1-edit-9', room: 'general', nodes: [c2] } as const;
  const lines = timeline([store.connect, start, passed('c1-1'), ...edits, shows('some words')], finding);
  expectInOrder(lines, /c2 shows \[the edit c1-edit-9/, /✗ c2 shows \[the original of c1-1/);
});

it('does not say that a power loss took a message that another file still has', () => {
  const { bytes } = message('c1-2');
  const ranges = [{ before: bytes, after: Buffer.alloc(0) }];
  const loss: Entry[] = [
    { what: 'power-loss' },
    { what: 'data-loss', detail: { file: 'new', isNameLost: true, ranges } },
  ];
  const write = (file: string): Entry => ({ name: 'write', diskArguments: [file, 0, bytes] });
  const withFiles = (...files: string[]) => timeline([uploaded('c1-2'), files.map(write), loss, heal], skipped).join();
  expect(withFiles('new')).toContain('file new, with c1-2');
  expect(withFiles('old', 'new')).not.toContain('file new, with c1-2');
});

it('rule 5: shows a change of leader, and the step at which a state drops the message', () => {
  const state = (...log: string[]): Entry => ({ what: 'state', detail: { log } });
  const trace = [uploaded('c1-2'), state('c1-2'), report(db, 'becameLeader', 1, 2), state(), heal];
  const lines = timeline(trace, { kind: 'lost', messageId: 'c1-2', nodes: [db] });
  expectInOrder(lines, /db becomes the leader/, /server log loses c1-2/);
});

describe('the short timeline', () => {
  const short = (...given: Parameters<typeof reportOf>) => reportOf(...given).shortTimeline;

  it('has the way of the message, the faults on it, the later request with its answer, and no plain log line', () => {
    const back = [
      first.call(c2, 'close'),
      second.connect,
      ...second.asks('subscribe after 2'),
      ...second.answers('ok'),
    ];
    const trace = [start, passed('c1-1'), uploaded('c1-2'), prints('c1-2 is stored'), restart(c3), outage(c2), back];
    const steps = short([...trace, passed('c1-3', second)], skipped);
    expect(steps.map(({ actor, mark }) => mark ?? actor)).toEqual([
      'c1 → server',
      'fault',
      'c2',
      'c2 → server',
      'server → c2',
      'violation',
    ]);
  });

  it('has at most 12 steps, and ends with the violation', () => {
    const steps = short(
      Array.from({ length: 40 }, () => restart(server)),
      { kind: undefined as never, nodes: [server] },
      true,
    );
    expect(steps.length).toBeLessThanOrEqual(12);
    expect(steps.at(-1)?.mark).toBe('violation');
  });

  it('has one step for servers that crash together, and the source line of a write', () => {
    const source = { file: 'server.mjs', line: 7 };
    const stored = socket(server, db)
      .asks(text('c1-2'))
      .map((entry) => ({ ...entry, source }));
    const crashes = [server, db].map((node): Entry => ({ node, what: 'crash', atUs: 1e6 }));
    const steps = short([uploaded('c1-2'), stored, crashes, { ...heal, atUs: 2e6 }], { ...skipped, kind: 'lost' });
    expect(steps.filter(({ mark }) => mark === 'fault')).toMatchObject([{ actor: 'server, db' }]);
    expect(steps.find(({ actor }) => actor === 'server → db')?.source).toEqual(source);
  });
});
