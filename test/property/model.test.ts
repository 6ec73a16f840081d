/**
 * The simulator keeps the system model, whatever faults a scenario lists. Peers exchange numbered packets, and the laws
 * read nothing but the trace.
 */

import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { prepareScenario } from '../../src/api/inputs.ts';
import { defineProtocol, type Model, type NodeId } from '../../src/contract/index.ts';
import { execute } from '../../src/run/execution.ts';
import { traceOf } from '../../src/run/index.ts';
import type { TraceEntry } from '../../src/simulator/index.ts';
import { statedOptions } from '../support/run-options.ts';
import { runs } from './runs.ts';

/** Each process sends four rounds of packets, two to each peer. Several rounds are in flight at once. */
const protocol = defineProtocol<{ kind: 'data'; serial: number }>({
  name: 'numbered-packets',
  peer(host) {
    let serial = 0;
    const sendRound = () => {
      for (const peer of [...host.peers, ...host.peers]) host.send(peer, { kind: 'data', serial: ++serial });
    };
    for (const round of [1, 2, 3, 4]) host.setTimer(`round ${round}`, round * 10_000, sendRound);
    return { broadcast: host.deliver, receive() {} };
  },
});

function traceWith(model: Partial<Model>, set: readonly string[], seed: number): readonly TraceEntry[] {
  const scenario = {
    protocol,
    model,
    topology: { clients: 4, rooms: 1 },
    network: { latency: 'wan' },
    // The run lasts until all packets have arrived.
    operations: [{ at: '10s', client: 'c1', broadcast: 'general' }],
  } as const;
  const options = statedOptions(prepareScenario(scenario, { set }), String(seed));
  return traceOf(execute({ ...options, keepsTrace: true })).entries;
}

const peer = fc.constantFrom('c1', 'c2', 'c3');
const time = fc.noBias(fc.integer({ min: 1, max: 60 })).map((ms) => `${ms}ms`);
/** A bias to small numbers would put most crashes in the first round, when no earlier packet is in flight. */
const nth = fc.noBias(fc.integer({ min: 1, max: 100 }));

/** A template literal whose values are drawn. */
function drawn(parts: TemplateStringsArray, ...values: readonly fc.Arbitrary<unknown>[]): fc.Arbitrary<string> {
  return fc.tuple(...values).map((chosen) => String.raw(parts, ...chosen));
}

function crashesUnder(failures: Model['failures']): fc.Arbitrary<string> {
  const restart = failures === 'crash-stop' ? fc.constant('never') : fc.oneof(time, fc.constantFrom('1us', 'never'));
  const verb = fc.constantFrom('crash', 'power-loss');
  const event = fc.constantFrom('sent: data', 'received: data', 'crash-point: client');
  return fc.oneof(
    { weight: 3, arbitrary: drawn`{ after: { ${event} }, nth: ${nth}, times: 3, ${verb}: it, restart: ${restart} }` },
    drawn`{ at: ${time}, ${verb}: ${fc.oneof(peer, drawn`[${peer}, c4]`)}, restart: ${restart} }`,
    drawn`{ every: ${time}, until: 100ms, ${verb}: client, restart: ${restart} }`,
    drawn`{ at: ${time}, wipe: ${peer} }`,
  );
}

const cut = fc.oneof(drawn`{ isolate: ${peer} }`, drawn`{ from: ${peer}, to: c4 }`);
const delay = fc.oneof(
  drawn`{ at: ${time}, ${fc.constantFrom('partition', 'clog')}: ${cut}, for: ${time} }`,
  drawn`{ at: ${time}, ${fc.constantFrom('pause', 'slow', 'stop-reading', 'grey')}: ${peer}, for: ${time} }`,
);
const environment = fc.subarray([
  'event-order=random',
  'network.bandwidth={ rate: 4KiB/s, buffer: 64B }',
  // Packets then arrive in the same microsecond in which faults begin and end.
  'network.latency={ min: 15ms, p50: 15ms, p90: 15ms, p99: 15ms, max: 15ms }',
]);

function faultsOf(fault: fc.Arbitrary<string>): fc.Arbitrary<string> {
  return drawn`faults=[${fc.uniqueArray(fault, { minLength: 1, maxLength: 6 })}]`;
}

async function forAllTraces(model: Partial<Model>, check: (trace: readonly TraceEntry[]) => void): Promise<void> {
  const faults = faultsOf(fc.oneof(crashesUnder(model.failures ?? 'crash-recovery'), delay));
  await fc.assert(
    fc.property(faults, environment, fc.nat(), (listed, set, seed) => check(traceWith(model, [listed, ...set], seed))),
    { numRuns: runs(1_000) },
  );
}

function endsProcess({ what }: TraceEntry): boolean {
  return what === 'crash' || what === 'power-loss' || what === 'wipe';
}

/** The packets from one incarnation to another, of those that were sent while both were up. */
interface Link {
  readonly sent: string[];
  readonly received: string[];
  /** Whether both incarnations live until the end of the run. */
  readonly isCorrect: () => boolean;
}

/** `cause` is the event that sent the packet. */
function packetOf({ cause, detail }: TraceEntry): string {
  return `${cause} ${JSON.stringify(detail)}`;
}

function linksOf(trace: readonly TraceEntry[]): readonly Link[] {
  // The event of its boot identifies an incarnation.
  const boots = new Map<NodeId, number>();
  const links = new Map<string, Link>();
  const linkOfPacket = new Map<string, Link>();
  for (const entry of trace) {
    const { what, node, other, event, cause } = entry;
    if (what === 'boot') boots.set(node, event);
    if (endsProcess(entry)) boots.delete(node);
    if (what === 'receive' && cause > boots.get(node)!)
      linkOfPacket.get(packetOf(entry))!.received.push(packetOf(entry));
    if (!isSend(entry) || !boots.has(other)) continue;
    const sender = boots.get(node);
    const receiver = boots.get(other);
    const isCorrect = () => boots.get(node) === sender && boots.get(other) === receiver;
    const link = links.getOrInsertComputed(
      `${sender}>${receiver}`,
      (): Link => ({ sent: [], received: [], isCorrect }),
    );
    link.sent.push(packetOf(entry));
    linkOfPacket.set(packetOf(entry), link);
  }
  return [...links.values()];
}

/** A packet that the network drops at once has no entry `send`. */
function isSend({ what, name }: TraceEntry): boolean {
  return what === 'send' || (what === 'lost' && name !== 'down' && name !== 'sender-down');
}

function arrivalsOf(trace: readonly TraceEntry[]): readonly string[] {
  return trace.filter(({ what }) => what === 'receive').map(packetOf);
}

it.each(['crash-stop', 'crash-recovery'] as const)(
  'a FIFO link delivers a prefix between two incarnations, under %s',
  async (failures) => {
    await forAllTraces({ links: 'fifo', failures }, (trace) => {
      for (const { sent, received } of linksOf(trace)) expect(received).toEqual(sent.slice(0, received.length));
    });
  },
);

it.each(['reliable', 'fifo'] as const)(
  'a %s link never duplicates, and loses nothing between correct nodes',
  async (links) => {
    await forAllTraces({ links }, (trace) => {
      const arrivals = arrivalsOf(trace);
      expect(new Set(arrivals).size).toBe(arrivals.length);
      const correctLinks = linksOf(trace).filter((link) => link.isCorrect());
      for (const { sent, received } of correctLinks) expect(received.toSorted()).toEqual(sent.toSorted());
    });
  },
);

it('a crash loses the same packets on fair-loss links as on reliable links', async () => {
  await fc.assert(
    fc.property(faultsOf(crashesUnder('crash-recovery')), fc.nat(), (faults, seed) => {
      const arrivalsOn = (links: Model['links']) => arrivalsOf(traceWith({ links }, [faults], seed));
      expect(arrivalsOn('fair-loss')).toEqual(arrivalsOn('reliable'));
    }),
    { numRuns: runs(400) },
  );
});

function mostDownIn(trace: readonly TraceEntry[]): number {
  const down = new Set<NodeId>();
  let most = 0;
  for (const entry of trace) {
    if (endsProcess(entry)) down.add(entry.node);
    if (entry.what === 'boot') down.delete(entry.node);
    most = Math.max(most, down.size);
  }
  return most;
}

it.each<[Partial<Model>, number]>([
  [{ failures: 'crash-recovery', faulty: 2 }, 2],
  [{ failures: 'crash-stop', faulty: 'minority' }, 1],
])('%j lets %i of four peers be down at once, and no more', async (model, limit) => {
  const counts = new Set<number>();
  await forAllTraces(model, (trace) => {
    counts.add(mostDownIn(trace));
    expect(mostDownIn(trace)).toBeLessThanOrEqual(limit);
  });
  expect(counts).toContain(limit);
});

it.each<[Model['faulty'], number]>([
  [1, 1],
  ['minority', 2],
])(
  '`faulty: %s` lets at most %i of five replicas be down at once, also if only a quorum heals',
  async (faulty, limit) => {
    const scenario = {
      protocol: 'viewstamped-replication',
      model: { faulty },
      topology: { replicas: 5, clients: 1, rooms: 1 },
      workload: { broadcasts: 2, every: '100ms' },
      heal: { mode: 'quorum' },
    } as const;
    const target = fc.constantFrom('replica', 'leader', 'minority', 'majority');
    const crash = drawn`{ every: ${time}, ${fc.constantFrom('crash', 'power-loss')}: ${target}, restart: ${time} }`;
    await fc.assert(
      fc.property(faultsOf(crash), fc.nat(), (faults, seed) => {
        const options = statedOptions(prepareScenario(scenario, { set: [faults] }), String(seed));
        expect(mostDownIn(traceOf(execute({ ...options, keepsTrace: true })).entries)).toBeLessThanOrEqual(limit);
      }),
      { numRuns: runs(200) },
    );
  },
);
