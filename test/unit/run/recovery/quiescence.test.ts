import { describe, expect, it } from 'vitest';
import type { AnyPacket, Host, NodeSpec, Protocol } from '../../../../src/contract/index.ts';
import { protocolSystem } from '../../../../src/run/index.ts';
import { inlineScenario } from '../../../support/inline-scenario.ts';
import { reasonOf, withNotes } from '../../../support/results.ts';
import { run } from '../../../support/run.ts';
import { optionsOf } from '../../../support/run-options.ts';

/** Starts some work at boot, and may return a handler for packets. */
type Work = (host: Host<AnyPacket>) => (() => void) | undefined;

/** The violations of a chat server beside which one more node does some work. */
function violationsWith(work: Work, declared: Partial<Protocol> = {}, keys = ''): string {
  const { scenario, protocol } = inlineScenario(
    `protocol: chat-server, topology: { clients: 2 }, workload: { broadcasts: 5, every: 10ms }, heal: { within: 2s }, ${keys}`,
  );
  const worker: NodeSpec = { name: 'worker', role: 'gateway', boot: (host) => ({ receive: work(host) ?? (() => {}) }) };
  const { codec: _, heartbeats, heartbeatsNeedTimers, ...plain } = protocol;
  const busy: Protocol = { ...plain, ...declared, layout: (topology) => [...protocol.layout(topology), worker] };
  const result = run(optionsOf(protocolSystem(busy), scenario));
  return reasonOf(result) ?? result.findings.map((finding) => `${finding.check}: ${withNotes(finding)}`).join('\n');
}

function every(gapUs: number, act: (host: Host<AnyPacket>, nth: number) => void): Work {
  return (host) => {
    const tick = (nth: number): undefined => {
      act(host, nth);
      host.setTimer('tick', gapUs, () => tick(nth + 1));
    };
    return tick(0);
  };
}

const write = (host: Host<AnyPacket>, offset: number) => host.disk.write('notes', offset, Uint8Array.of(1), () => {});
const ping = (host: Host<AnyPacket>) => host.send(host.id, { kind: 'ping' });
const echo: Work = (host) => {
  ping(host);
  return () => host.disk.list(() => ping(host));
};

describe.each([1_000, 500_000])('work every %d µs', (gapUs) => {
  it('is not quiescent if a file grows without end', () => {
    expect(violationsWith(every(gapUs, write))).toMatch(/^not-quiescent: worker still adds data to its disk/);
  });

  it('is rest if the file stops growing', () => {
    expect(violationsWith(every(gapUs, (host, nth) => write(host, Math.min(nth, 2))))).toBe('');
  });

  it('may send heartbeats, and no other packets', () => {
    expect(violationsWith(every(gapUs, ping))).toBe('');
    expect(violationsWith(every(gapUs, ping), { heartbeats: [] })).toMatch(
      /^not-quiescent: .* not listed in `heartbeats`/,
    );
  });
});

it('packets that answer each other for ever are not quiescent, unless the protocol says neverQuiescent', () => {
  expect(violationsWith(echo)).toMatch(/^not-quiescent: worker still sends worker ping, although no timer fires/);
  expect(violationsWith(echo, { neverQuiescent: true })).toBe('');
});

describe('a token that circulates without a timer', () => {
  const heartbeats = ['heartbeat', 'alive', 'ping'];

  it('is quiescent if it is a declared heartbeat', () => {
    expect(violationsWith(echo, { heartbeats })).toBe('');
  });

  it('is not quiescent if heartbeats need timers', () => {
    expect(violationsWith(echo, { heartbeats, heartbeatsNeedTimers: true })).toMatch(/ping, although no timer fires/);
  });

  it.each([2, 200])('hides no other packet that is sent once in %d hops', (period) => {
    const pingPong: Work = (host) => {
      let hops = 0;
      ping(host);
      return () => host.disk.list(() => host.send(host.id, { kind: ++hops % period === 0 ? 'pong' : 'ping' }));
    };
    const slowHops = 'disk: { latency: { min: 5ms, p50: 5ms, p90: 5ms, p99: 5ms, max: 5ms } }';
    expect(violationsWith(pingPong, { heartbeats }, slowHops)).toMatch(
      /^not-quiescent: worker still sends worker pong/,
    );
  });
});

it('does not advise the protocol to turn the check off', () => {
  expect(violationsWith(echo)).toMatch(/^not-quiescent: (?!.*neverQuiescent)/s);
});

it('a client of raft-chat stops asking for the messages of a deleted room', () => {
  const { scenario, protocol } =
    inlineScenario(`protocol: raft-chat, topology: { clients: 2, rooms: 1 }, settings: { page: 1, window: 1 },
    network: { latency: wan }, workload: { broadcasts: 60, every: 5ms, rejected: 100% },
    operations: [{ at: 2s, node: gw1, command: delete, arguments: { room: general } }]`);
  expect(run(optionsOf(protocolSystem(protocol), scenario)).findings).toEqual([]);
});
