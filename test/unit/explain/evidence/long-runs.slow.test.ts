/** The trace of a long run is partial. Its evidence must not read "not recorded" as "did not happen". */
import { describe, expect, it, vi } from 'vitest';
import { prepareScenario } from '../../../../src/api/inputs.ts';
import { type Host as AnyHost, defineProtocol, type Message, type Process } from '../../../../src/contract/index.ts';
import { HopGraph } from '../../../../src/explain/graph/hop-graph.ts';
import { explainFinding, focusOn } from '../../../../src/explain/index.ts';
import type { Finding } from '../../../../src/judge/index.ts';
import { type Evidence, runCase, traceOf, withDescribingTrace } from '../../../../src/run/index.ts';
import { Outline } from '../../../../src/run/outline.ts';
import { protocolSystem } from '../../../../src/run/setup/protocol-system.ts';
import { evidenceOf, missed, stuck } from '../../../support/chat-evidence.ts';
import {
  asked,
  c2,
  disk,
  first,
  idle,
  passed,
  prints,
  server,
  socket,
  uploaded,
  writes,
} from '../../../support/chat-trace.ts';
import { statedOptions, withCode } from '../../../support/run-options.ts';
import { entryWith } from '../../../support/trace.ts';

type Packet = { kind: 'data'; room: string; message: Message; position: number };

type Host = AnyHost<Packet>;

const [hub, victim, relay] = [1, 4, 8];
const clients = Array.from({ length: 100 }, (_, index) => index + 2);
const faultyPosition = 30;

/** A server numbers the messages, and c7 passes them on to c3. It holds one back, which c3 then ignores or waits for. */
function relayedChat(bug: 'late' | 'dropped') {
  return defineProtocol<Packet>({
    name: 'relayed-chat',
    summary: 'One client gets its messages through another.',
    topologyOptions: [],
    layout: () => [
      {
        name: 's1',
        role: 'replica',
        boot(host) {
          let position = 0;
          return {
            receive(_from, packet) {
              position++;
              for (const client of clients) if (client !== victim) host.send(client, { ...packet, position });
            },
          };
        },
      },
      ...clients.map((id) => ({
        name: `c${id - 1}`,
        role: 'client' as const,
        boot: (host: Host) => clientOf(host, id, bug),
      })),
    ],
  });
}

function clientOf(host: Host, id: number, bug: 'late' | 'dropped'): Process<Packet> {
  const own = new Set<string>();
  return {
    perform(operation) {
      if (operation.kind !== 'broadcast') return;
      const { room, message } = operation;
      own.add(message.id);
      host.observe.broadcast(room, message.id);
      host.send(hub, { kind: 'data', room, message, position: 0 });
    },
    receive(_from, packet) {
      const { room, message, position } = packet;
      if (id === relay && position !== faultyPosition) host.send(victim, packet);
      else if (id === relay && bug === 'late') host.setTimer('late', 3_000_000, () => host.send(victim, packet));
      if (id === victim && (bug === 'late' ? position === faultyPosition : position > faultyPosition)) return;
      host.observe.delivered(room, position, message);
      if (own.delete(message.id)) host.observe.outcome(room, message.id, 'acknowledged');
    },
  };
}

/** Returns the evidence from the partial trace, and that from a complete one. */
function evidenceOfLongRun(bug: 'late' | 'dropped', kind: Finding['kind'], workload: object) {
  const scenario = {
    protocol: 'best-effort',
    guarantees: { order: 'none' },
    topology: { clients: clients.length, rooms: 1 },
    network: { latency: 'lan' },
    ...workload,
  } as const;
  const options = withCode(statedOptions(prepareScenario(scenario, {})), protocolSystem(relayedChat(bug)));
  const { result, details } = runCase({ ...options, keepsTrace: true });
  const finding = result.findings.find((each) => each.kind === kind)!;
  const trace = traceOf(withDescribingTrace(options, details, focusOn(finding, result.events)));
  expect(trace.firstEvent).toBeGreaterThan(0);
  const { stalledId: _, ...ofShortRun } = finding;
  return {
    partial: explainFinding(trace, result, finding).evidence!,
    complete: explainFinding(traceOf(details), result, ofShortRun).evidence!,
  };
}

const tableOf = ({ paths }: Evidence) => [paths?.columns, paths?.rows.map(({ actor, cells }) => [actor, ...cells])];

describe('a long run has the sentences and the table of a complete trace', () => {
  const steady = { workload: { broadcasts: 600, every: '10ms' } };

  it('for a stall', () => {
    const { partial, complete } = evidenceOfLongRun('dropped', 'stuck', steady);
    expect(partial.sentences[1]).toMatch(/reached 99 clients, but not c3$/);
    expect([partial.sentences, tableOf(partial)]).toEqual([complete.sentences, tableOf(complete)]);
  });

  it('for a message that another client passes on late', () => {
    const { partial, complete } = evidenceOfLongRun('late', 'not-delivered', steady);
    expect(partial.paths?.rows.find(({ actor }) => actor === 'c7 → c3')?.cells[1]).toBe('3.300s');
    expect([partial.sentences, tableOf(partial)]).toEqual([complete.sentences, tableOf(complete)]);
  });
});

describe('the evidence is silent about the part that a trace lacks', () => {
  const late = { firstEvent: 20, sendsBytes: false, printsStream: false };

  it('follows no message of that part for a stall', () => {
    expect(evidenceOf([asked('c1-1'), idle], stuck).sentences).toEqual([expect.stringContaining('reached no client')]);
    expect(evidenceOf([asked('c1-1'), idle], stuck, late).sentences).toEqual([]);
  });

  it('has no table and no receivers for a message that the trace has not followed', () => {
    const steps = [passed('c1-1'), asked('c1-2'), idle];
    expect(evidenceOf(steps, missed).paths).toBeDefined();
    expect(evidenceOf(steps, missed, late)).toMatchObject({ paths: undefined, sentences: [] });
  });

  it('compares with no message whose first hops are missing', () => {
    const steps = [asked('c1-1'), passed('c1-1').slice(3), idle, asked('c1-2')];
    expect(evidenceOf(steps, missed).paths).toBeDefined();
    expect(evidenceOf(steps, missed, late).paths).toBeUndefined();
  });

  it('does not say that a program has never written a message', () => {
    const steps = [passed('c1-1'), asked('c1-2'), idle];
    const { paths } = evidenceOf(steps, missed, { firstEvent: 20, followedIds: ['c1-2'] });
    expect(paths?.rows.find(({ actor }) => actor === 'server → c2')?.cells[1]).toBe('not seen');
  });

  it('does not say that the requests of a connection were never repeated', () => {
    const steps = [passed('c1-1'), idle, first.call(c2, 'close'), uploaded('c1-2'), idle];
    expect(evidenceOf(steps, stuck).connections).toHaveLength(1);
    expect(evidenceOf(steps, stuck, late).connections).toEqual([]);
  });

  it('gives a count as a lower bound', () => {
    const errors = [1, 2, 3].map(() => prints('Error: closed\n', c2));
    const { steps } = evidenceOf([idle, asked('c1-2'), errors], missed, late);
    expect(steps.map(({ text }) => text)).toContainEqual(expect.stringContaining('(at least three times)'));
  });
});

it('an outline keeps the first sync after a write of the message, however late it comes', () => {
  const outline = new Outline(1);
  const calls = [writes('c1-1'), ...Array(500).fill(writes('other')), disk('sync', 'log'), disk('sync', 'log')];
  for (const [event, call] of calls.entries())
    outline.add(entryWith({ ...call, event, cause: event }), event === 0 ? 'named' : 'other');
  expect(outline.entries.map(({ name }) => name)).toEqual(['write', 'sync']);
});

it('reads each entry a bounded number of times, however many connections a node opens', () => {
  const readsWith = (count: number) => {
    const redials = Array.from({ length: count }, (_, nth) => {
      const connection = socket(c2, server, nth + 2);
      return [connection.connect, ...connection.asks('hello'), connection.call(server, 'close')];
    });
    const at = vi.spyOn(HopGraph.prototype, 'at');
    evidenceOf([passed('c1-1'), uploaded('c1-2'), ...redials, idle], stuck);
    const reads = at.mock.calls.length;
    at.mockRestore();
    return reads;
  };
  expect(readsWith(400) / readsWith(100)).toBeLessThan(5);
});
