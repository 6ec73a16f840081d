import { existsSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import {
  type AnyPacket,
  type Host,
  makeMessage,
  type NodeSpec,
  type ObservationName,
} from '../../../../src/contract/index.ts';
import { type Boot, testSimulator } from '../../../support/test-simulator.ts';

type Action = (host: Host<AnyPacket>) => void;
type Disks = readonly (ReadonlyMap<string, Uint8Array> | undefined)[];

const hello = makeMessage('t1', 'hello');
const noChange = { keptAbove: 0, entries: [], keptBelow: 0, isFromStart: false };

/** The digest of a run in which one node does this when it boots, and the number of its events. */
function runOf(
  act: Action,
  initialFiles: Disks = [],
  roles: readonly NodeSpec['role'][] = ['replica'],
): { digest: string; events: number } {
  const idle = () => ({ receive: () => undefined });
  const boot: Boot = (host) => {
    act(host);
    return idle();
  };
  const { simulator } = testSimulator([boot, ...roles.slice(1).map(() => idle)], { initialFiles, roles });
  simulator.run();
  return { digest: simulator.digest.hex(), events: simulator.events };
}

/** Two clients and two servers; the first node reports. */
function reportOf(name: string, act: Action): { digest: string; events: number } {
  const isServers = [
    'applied',
    'restored',
    'memberJoined',
    'memberLeft',
    'custom',
    'becameLeader',
    'sometimes',
    'printed',
  ].includes(name);
  return runOf(
    act,
    [],
    isServers ? ['replica', 'client', 'client', 'replica'] : ['client', 'client', 'replica', 'replica'],
  );
}

/** Every report there is, each followed by variants that differ from it in one argument. */
const reports: Readonly<Record<ObservationName, readonly Action[]>> = {
  broadcast: [
    ({ observe }) => observe.broadcast('a', 't1'),
    ({ observe }) => observe.broadcast('b', 't1'),
    ({ observe }) => observe.broadcast('a', 't2'),
    ({ observe }) => observe.broadcast('t1', 'a'),
  ],
  outcome: [
    ({ observe }) => observe.outcome('a', 't1', 'acknowledged'),
    ({ observe }) => observe.outcome('b', 't1', 'acknowledged'),
    ({ observe }) => observe.outcome('a', 't2', 'acknowledged'),
    ({ observe }) => observe.outcome('a', 't1', 'unknown'),
    ({ observe }) => observe.outcome('a', 't1', 'unknown', 'late'),
  ],
  refused: [
    ({ observe }) => observe.refused('a', 't1'),
    ({ observe }) => observe.refused('b', 't1'),
    ({ observe }) => observe.refused('a', 't2'),
  ],
  delivered: [
    ({ observe }) => observe.delivered('a', 1, hello),
    ({ observe }) => observe.delivered('b', 1, hello),
    ({ observe }) => observe.delivered('a', 2, hello),
    ({ observe }) => observe.delivered('a', 1, makeMessage('t1', 'hellu')),
    ({ observe }) => observe.delivered('a', 1, { ...hello, id: 't2' }),
  ],
  resumed: [
    ({ observe }) => observe.resumed('a', 1),
    ({ observe }) => observe.resumed('b', 1),
    ({ observe }) => observe.resumed('a', 2),
  ],
  truncated: [
    ({ observe }) => observe.truncated('a', 1, 2),
    ({ observe }) => observe.truncated('b', 1, 2),
    ({ observe }) => observe.truncated('a', 2, 2),
    ({ observe }) => observe.truncated('a', 1, 3),
  ],
  listed: [
    ...[
      {},
      { keptAbove: 1 },
      { keptBelow: 1 },
      { isFromStart: true },
      { entries: [{ message: hello, isPending: false }] },
      { entries: [{ message: hello, isPending: true }] },
    ].map(
      (part): Action =>
        ({ observe }) =>
          observe.listed('a', { ...noChange, ...part }),
    ),
    ({ observe }) => observe.listed('b', noChange),
  ],
  connected: [({ observe }) => observe.connected(3), ({ observe }) => observe.connected(4)],
  disconnected: [({ observe }) => observe.disconnected()],
  subscribed: [({ observe }) => observe.subscribed('general'), ({ observe }) => observe.subscribed('other')],
  unsubscribed: [({ observe }) => observe.unsubscribed('general'), ({ observe }) => observe.unsubscribed('other')],
  readStarted: [
    ({ observe }) => observe.readStarted(1, 'a'),
    ({ observe }) => observe.readStarted(2, 'a'),
    ({ observe }) => observe.readStarted(1, 'b'),
  ],
  readReturned: [
    ({ observe }) => observe.readReturned(1, 1, [hello], 1, 1),
    ({ observe }) => observe.readReturned(2, 1, [hello], 1, 1),
    ({ observe }) => observe.readReturned(1, 2, [hello], 1, 1),
    ({ observe }) => observe.readReturned(1, 1, [], 1, 1),
    ({ observe }) => observe.readReturned(1, 1, [hello, hello], 1, 1),
    ({ observe }) => observe.readReturned(1, 1, [hello], 2, 1),
    ({ observe }) => observe.readReturned(1, 1, [hello], 1, 2),
  ],
  applied: [
    ({ observe }) => observe.applied('a', 1, hello),
    ({ observe }) => observe.applied('b', 1, hello),
    ({ observe }) => observe.applied('a', 2, hello),
    ({ observe }) => observe.applied('a', 1, makeMessage('t1', 'hellu')),
  ],
  restored: [
    ({ observe }) => observe.restored('a', 1),
    ({ observe }) => observe.restored('b', 1),
    ({ observe }) => observe.restored('a', 2),
  ],
  memberJoined: [
    ({ observe }) => observe.memberJoined('a', 3, 'r1', 1),
    ({ observe }) => observe.memberJoined('b', 3, 'r1', 1),
    ({ observe }) => observe.memberJoined('a', 2, 'r1', 1),
    ({ observe }) => observe.memberJoined('a', 3, 'r2', 1),
    ({ observe }) => observe.memberJoined('a', 3, 'r1', 2),
  ],
  memberLeft: [
    ({ observe }) => observe.memberLeft('a', 3, 'r1', 1),
    ({ observe }) => observe.memberLeft('b', 3, 'r1', 1),
    ({ observe }) => observe.memberLeft('a', 2, 'r1', 1),
    ({ observe }) => observe.memberLeft('a', 3, 'r2', 1),
    ({ observe }) => observe.memberLeft('a', 3, 'r1', 2),
  ],
  recoveryEnded: [({ observe }) => observe.recoveryEnded()],
  custom: [
    ({ observe }) => observe.custom('x', 'a', 1),
    ({ observe }) => observe.custom('y', 'a', 1),
    ({ observe }) => observe.custom('x', 'b', 1),
    ({ observe }) => observe.custom('x', 'a', 2),
  ],
  becameLeader: [
    ({ observe }) => observe.becameLeader(1, 2),
    ({ observe }) => observe.becameLeader(2, 2),
    ({ observe }) => observe.becameLeader(1, 3),
    ({ observe }) => observe.becameLeader(2, 1),
  ],
  sometimes: [({ observe }) => observe.sometimes('x'), ({ observe }) => observe.sometimes('y')],
  printed: [({ observe }) => observe.printed('a'), ({ observe }) => observe.printed('b')],
};

describe('the digest', () => {
  it('depends on each observation and its arguments, which count as no event', () => {
    const runs = Object.entries(reports).flatMap(([name, acts]) =>
      [...acts, () => undefined].map((act) => reportOf(name, act)),
    );
    const silent = 1;
    expect(new Set(runs.map(({ digest }) => digest)).size).toBe(Object.values(reports).flat().length + silent);
    expect(new Set(runs.map(({ events }) => events))).toEqual(new Set([4]));
  });

  it('depends on the node, number and order of observations', () => {
    const once: Action = ({ observe }) => observe.becameLeader(1, 1);
    const twice: Action = (host) => [once(host), once(host)];
    const other: Action = ({ observe }) => observe.sometimes('x');
    const acts: Action[] = [once, twice, (host) => [once(host), other(host)], (host) => [other(host), once(host)]];
    expect(new Set(acts.map((act) => runOf(act).digest)).size).toBe(acts.length);
  });

  it('does not depend on the buffer of a message', () => {
    const digests = [true, false].map((afresh) => {
      const boot: Boot = (host) => {
        if (host.id === 1) host.send(2, { kind: 'said', message: hello } as AnyPacket);
        return {
          receive: (_from, packet) => {
            const { message } = packet as unknown as { message: typeof hello };
            host.observe.delivered('a', 1, afresh ? { ...message, bytes: message.bytes.slice() } : message);
          },
        };
      };
      const { simulator, notes } = testSimulator([boot, boot], { roles: ['replica', 'client'] });
      simulator.run();
      expect(notes.lines).toContainEqual(expect.stringMatching(/^delivered 2 a 1/));
      return simulator.digest.hex();
    });
    expect(digests[0]).toBe(digests[1]);
  });

  it('depends on disk operations', () => {
    const done = () => undefined;
    const acts: readonly Action[] = [
      ({ disk }) => disk.write('log-1', 0, new Uint8Array([1]), done),
      ({ disk }) => disk.write('log-2', 0, new Uint8Array([1]), done),
      ({ disk }) => disk.write('log-1', 1, new Uint8Array([1]), done),
      ({ disk }) => disk.write('log-1', 0, new Uint8Array([2]), done),
      ({ disk }) => disk.write('log-1', 0, new Uint8Array([1, 0]), done),
      ({ disk }) => disk.truncate('log-1', 0, done),
      ({ disk }) => disk.truncate('log-1', 1, done),
      ({ disk }) => disk.sync('log-1', done),
      ({ disk }) => disk.rename('log-1', 'log-2', done),
      ({ disk }) => disk.rename('log-2', 'log-1', done),
      ({ disk }) => disk.remove('log-1', done),
      ({ disk }) => disk.size('log-1', done),
      ({ disk }) => disk.read('log-1', 0, 1, done),
      ({ disk }) => disk.list(done),
      ({ disk }) => disk.syncDirectory(done),
    ];
    expect(new Set(acts.map((act) => runOf(act).digest)).size).toBe(acts.length);
  });

  it('depends on the results of disk operations', () => {
    const holding = (name: string, ...bytes: number[]): Disks => [new Map([[name, new Uint8Array(bytes)]])];
    const disks = [holding('f', 1, 2, 3), holding('f', 1, 2, 4), holding('f', 1), holding('g', 1, 2, 3), []];
    const seenBy = (act: Action) => new Set(disks.map((formatted) => runOf(act, formatted).digest)).size;
    const done = () => undefined;
    expect(seenBy(() => undefined)).toBe(1);
    // [1, 2, 3], [1, 2, 4], no such range, no such file.
    expect(seenBy(({ disk }) => disk.read('f', 0, 3, done))).toBe(4);
    // 3, 1, no such file.
    expect(seenBy(({ disk }) => disk.size('f', done))).toBe(3);
    // f, g, none.
    expect(seenBy(({ disk }) => disk.list(done))).toBe(3);
    expect(seenBy(({ disk }) => disk.sync('f', done))).toBe(2);
  });

  it('depends on contract violations, but not on their source position, which differs between machines', () => {
    const runs = [
      runOf(() => undefined),
      runOf(() => existsSync('.')),
      runOf(() => {
        throw new Error('here');
      }),
      runOf(() => {
        throw new Error('there');
      }),
    ].map(({ digest }) => digest);
    expect(new Set(runs).size).toBe(3);
    expect(runs[2]).toBe(runs[3]);
  });
});
