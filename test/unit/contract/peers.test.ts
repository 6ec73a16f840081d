import { expect, it } from 'vitest';
import { simulate } from '../../../src/api/index.ts';
import { messageOf } from '../../../src/contract/bytes/index.ts';
import { defineProtocol, type PeerHost, type PropertyFactory, type Protocol } from '../../../src/contract/index.ts';
import { execute } from '../../../src/run/execution.ts';
import { traceOf } from '../../../src/run/index.ts';
import { caseOf } from '../../../src/scenario/index.ts';

type Data = { kind: 'data'; bytes: Uint8Array };

/** Each message goes through a timer and a file, whose names are the same in every room. */
const spooler = defineProtocol<Data>({
  name: 'spooler',
  model: { links: 'reliable', failures: 'none' },
  guarantees: { order: 'none', persisted: false },
  peer({ peers, disk, send, setTimer, deliver }) {
    const queue: Uint8Array[] = [];
    let fileCount = 0;
    function spool(bytes: Uint8Array): void {
      const file = `spool-${++fileCount}`;
      const sendToAll = (_error: unknown, stored: Uint8Array) => {
        for (const peer of peers) send(peer, { kind: 'data', bytes: stored });
      };
      const readIfListed = (_error: unknown, files: readonly string[]) => {
        if (files.includes(file) && files.length <= fileCount) disk.read(file, 0, bytes.length, sendToAll);
      };
      disk.write(file, 0, bytes, () => disk.list(readIfListed));
    }
    return {
      broadcast({ bytes }) {
        queue.push(bytes);
        setTimer('flush', 20_000, () => queue.splice(0).forEach(spool));
      },
      receive: (_from, { bytes }) => deliver(messageOf(bytes)),
    };
  },
});

it('gives each room its own peers, packets, timers and files', () => {
  const topology = { clients: 3, rooms: { all: {}, pair: { members: ['c2', 'c3'] } } };
  const run = simulate({ protocol: 'spooler', topology, workload: { every: '1ms' } }, { protocol: spooler });
  expect([run.verdict, run.outcomes.acknowledged]).toEqual(['passed', 100]);
});

/** Each peer reports its count of deliveries, and the property demands that a count grows within its room. */
function counting(roomOf: (host: PeerHost<Data>) => string) {
  const counts: PropertyFactory = {
    name: 'counts',
    summary: 'The count of a peer in a room grows.',
    checks: { grows: 'Each report exceeds the previous one.' },
    create({ reportViolation }) {
      const latest = new Map<string, number>();
      return {
        custom(node, _name, room, count) {
          if (count <= (latest.get(`${node} ${room}`) ?? 0))
            reportViolation('grows', { description: 'the count went back', nodes: [node] });
          latest.set(`${node} ${room}`, count);
        },
      };
    },
  };
  return defineProtocol<Data>({
    name: 'counting',
    model: { links: 'reliable', failures: 'none' },
    guarantees: { order: 'none', persisted: false },
    observes: ['custom'],
    properties: [counts],
    peer(host) {
      let count = 0;
      return {
        broadcast({ bytes }) {
          for (const peer of host.peers) host.send(peer, { kind: 'data', bytes });
        },
        receive(_from, { bytes }) {
          host.deliver(messageOf(bytes));
          host.observe.custom('count', roomOf(host), ++count);
        },
      };
    },
  });
}

it('lets a peer name its room in a report', () => {
  const verdictOf = (protocol: Protocol) => simulate({ protocol, topology: { clients: 3, rooms: 2 } }).verdict;
  expect(verdictOf(counting(({ room }) => room))).toBe('passed');
  expect(verdictOf(counting(() => 'general'))).toBe('failed');
});

it.each([
  ['200ms', 1],
  ['600ms', 2],
] as const)('counts a peer as faulty until it has recovered in all its rooms: a second crash at %s', (at, crashes) => {
  const protocol = defineProtocol<Data>({
    name: 'recovering',
    model: { faulty: 1 },
    observes: ['recoveryEnded'],
    peer({ room, setTimer, observe }) {
      setTimer('recovery', room === 'slow' ? 400_000 : 1_000, observe.recoveryEnded);
      return { broadcast() {}, receive() {} };
    },
  });
  const run = simulate({
    protocol,
    topology: { clients: 2, rooms: ['fast', 'slow'] },
    workload: { broadcasts: 0 },
    faults: [
      { at: '10ms', crash: 'c1', restart: '1ms' },
      { at, crash: 'c2' },
    ],
  });
  expect(run.faults.get('crash')).toBe(crashes);
});

it('types the packets', () => {
  defineProtocol<{ kind: 'ping' }>({
    name: 'typed',
    // @ts-expect-error: there is no such packet.
    peer: (host) => ({ broadcast: () => host.send(1, { kind: 'pong' }), receive() {} }),
  });
});

it('rejects a protocol with both peers and a layout', () => {
  const peer = () => ({ broadcast() {}, receive() {} });
  expect(() => defineProtocol({ name: 'both', peer, layout: () => [] })).toThrow('either `peer` or `layout`');
});

it.each(['workload.membership=3', 'operations=[{ at: 1s, client: c1, leave: general }]'])('rejects %s', (set) => {
  expect(() => simulate({ protocol: spooler }, { set: [set] })).toThrow(
    'spooler does not support joining or leaving rooms',
  );
});

it('lets faults hit the disks of peers', () => {
  const run = simulate({ protocol: spooler, faults: [{ after: { wrote: 'client' }, times: 1, 'disk-stall': 'it' }] });
  expect(run.faults.get('disk-stall')).toBe(1);
});

/** The first peer of a room leads in epoch 1. A command makes any peer the leader. */
const appointed = defineProtocol<Data>({
  name: 'appointed',
  model: { links: 'reliable', failures: 'none' },
  guarantees: { order: 'none', persisted: false },
  observes: ['becameLeader'],
  commands: { client: ['lead'] },
  peer({ id, peers, observe, send, deliver }) {
    if (id === peers[0]) observe.becameLeader(1, 1);
    return {
      broadcast({ bytes }) {
        for (const peer of peers) send(peer, { kind: 'data', bytes });
      },
      receive: (_from, { bytes }) => deliver(messageOf(bytes)),
      command: (_name, { epoch }) => observe.becameLeader(1, Number(epoch)),
    };
  },
});

const inTwoRooms = {
  protocol: appointed,
  topology: { clients: 4, rooms: { all: {}, pair: { members: ['c2', 'c3'] } } },
  workload: { broadcasts: 4 },
};

it('finds two leaders of an epoch only within one room', () => {
  expect(simulate(inTwoRooms).verdict).toBe('passed');
  const run = simulate({
    ...inTwoRooms,
    operations: [{ at: '1ms', node: 'c4', command: 'lead', arguments: { epoch: 1 } }],
  });
  expect(run.findings.map(({ check }) => check)).toEqual(['two-leaders']);
});

it.each([
  { shard: 1, values: { epoch: 2 }, leader: 'c3' },
  { shard: 1, values: { epoch: 2, room: 'pair' }, leader: 'c1' },
  { shard: 2, values: { epoch: 2, room: 'pair' }, leader: 'c3' },
  { shard: 2, values: { epoch: 2, room: 'all' }, leader: 'c2' },
])('hits $leader as the leader of room $shard after the command $values', ({ shard, values, leader }) => {
  const run = simulate({
    ...inTwoRooms,
    operations: [{ at: '1ms', node: 'c3', command: 'lead', arguments: values }],
    faults: [{ at: '5ms', pause: { leader: { shard } }, for: '1ms' }],
  });
  const { entries } = traceOf(execute({ system: run.prepared, case: caseOf(run.prepared.scenario), keepsTrace: true }));
  expect(entries.flatMap(({ what, node }) => (what === 'pause' ? `c${node}` : []))).toEqual([leader]);
});

it.each([
  [inTwoRooms, 'there is no shard 3; peers have one shard for each room'],
  [{ protocol: 'raft-chat' }, 'there is no shard 3; topology.shards is 1'],
])('rejects the leader of an unknown shard (%#)', (scenario, message) => {
  expect(() => simulate({ ...scenario, faults: [{ at: '1ms', pause: { leader: { shard: 3 } } }] })).toThrow(message);
});

it('gives all peers one list, and each its `others`, also in a copy of the host', () => {
  const hosts: PeerHost<Data>[] = [];
  const protocol = defineProtocol<Data>({
    name: 'idle',
    peer(host) {
      hosts[host.id - 1] = host;
      return { broadcast() {}, receive() {} };
    },
  });
  simulate({ protocol, topology: { clients: 3, rooms: 1 }, workload: { broadcasts: 0 } });
  expect(new Set(hosts.map(({ peers }) => peers)).size).toBe(1);
  expect(Object.isFrozen(hosts[0]?.peers)).toBe(true);
  expect(hosts.map((host) => ({ ...host }).others.join())).toEqual(['2,3', '1,3', '1,2']);
  expect(hosts[0]?.others).toBe(hosts[0]?.others);
});

it('says how to change the shared list of peers', () => {
  const protocol = defineProtocol<Data>({
    name: 'sorts',
    peer(host) {
      (host.peers as number[]).reverse();
      return { broadcast() {}, receive() {} };
    },
  });
  expect(simulate({ protocol }).finding?.description).toContain('are frozen, so change a copy');
});
