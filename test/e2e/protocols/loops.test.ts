import { expect, it } from 'vitest';
import { type Host, type Process, type Protocol, whenStarted } from '../../../src/contract/index.ts';
import type { Case } from '../../../src/scenario/index.ts';
import { withTests } from '../../support/cases.ts';
import { type Packet, relay } from '../../support/fixtures/protocols/relay.ts';
import { simulateChanged } from '../../support/simulate-case.ts';

interface Traffic {
  /** While it holds the third message, the server sends so many packets to g1, with this gap. */
  readonly packets: number;
  readonly gapUs: number;
  /** The gap between the server's heartbeats to g2. */
  readonly heartbeatUs?: number;
}

const [g1, g2] = [4, 5];

function busyServer(host: Host<Packet>, server: Process<Packet>, traffic: Traffic): Process<Packet> {
  const { packets, gapUs, heartbeatUs } = traffic;
  const heartbeat = { kind: 'say', room: 'general', message: { id: '', bytes: new Uint8Array() } } as const;
  const beat = () => {
    host.send(g2, heartbeat);
    host.setTimer('heartbeat', heartbeatUs ?? 0, beat);
  };
  if (heartbeatUs !== undefined) beat();
  return {
    receive(from, packet) {
      const work = (left: number) => {
        if (left === 0) return server.receive(from, packet);
        host.send(g1, packet);
        host.setTimer('work', gapUs, () => work(left - 1));
      };
      work(packet.message.id.endsWith('3') ? packets : 0);
    },
  };
}

function run(traffic: Traffic, keys: object = {}, change = (given: Case) => given) {
  const sound = relay('busy');
  const protocol: Protocol<Packet> = {
    ...sound,
    layout: (topology) => [
      ...sound
        .layout(topology)
        .map((node) =>
          node.name === 's1'
            ? { ...node, boot: (host: Host<Packet>) => busyServer(host, whenStarted(host, node.boot(host)), traffic) }
            : node,
        ),
      ...['g1', 'g2'].map((name) => ({ name, role: 'gateway' as const, boot: () => ({ receive: () => undefined }) })),
    ],
  };
  const scenario = {
    protocol: 'busy',
    topology: { clients: 2, rooms: ['general'] },
    workload: { broadcasts: 3, every: '2s', senders: ['c1'] },
    heal: { within: '5m' },
    deadlines: { response: '5m', delivery: '5m' },
    limits: { events: 600_000, virtual: '1h' },
    ...keys,
  } as const;
  return simulateChanged(scenario, change, { protocol: protocol as Protocol });
}

const forEver = Number.POSITIVE_INFINITY;
const loop = { cause: 'loop', nodes: expect.toSatisfy((nodes: string[]) => nodes.toSorted().join() === 'g1,s1') };

it.each([
  ['of 10,000 events per second', 200],
  ['in which virtual time hardly advances', 1],
])('a loop %s is stuck, and its nodes are named', (_, gapUs) => {
  const { stuck, events } = run({ packets: forEver, gapUs });
  expect(stuck).toMatchObject(loop);
  expect(events).toBeLessThan(150_000);
});

it('a loop is stuck within a test', () => {
  const operations = [{ at: '0s', client: 'c1', broadcast: 'general', count: 3, every: '2s' }];
  const inTest = (given: Case) => withTests(given, { talk: [{ operations }] });
  const { stuck, events } = run({ packets: forEver, gapUs: 10 }, { workload: {} }, inTest);
  expect(stuck).toMatchObject({ cause: 'loop' });
  expect(events).toBeLessThan(150_000);
});

it('a loop during a fault reaches the limit of events instead', () => {
  const faults = [{ at: '1s', pause: 'g2', for: '10m' }];
  expect(run({ packets: forEver, gapUs: 200 }, { faults })).toMatchObject({ stuck: null, events: 600_000 });
});

it('a burst of work before a delivery is no loop', () => {
  expect(run({ packets: 40_000, gapUs: 200 })).toMatchObject({ stuck: null, deliveries: 6 });
});

it('frequent heartbeats during a long wait are no loop', () => {
  const { stuck, deliveries, events } = run({ packets: 1, gapUs: 100_000_000, heartbeatUs: 500 });
  expect({ stuck, deliveries }).toEqual({ stuck: null, deliveries: 6 });
  expect(events).toBeGreaterThan(400_000);
});
