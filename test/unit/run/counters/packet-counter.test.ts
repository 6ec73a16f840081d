import { expect, it } from 'vitest';
import { makeMessage } from '../../../../src/contract/index.ts';
import { PacketCounter } from '../../../../src/run/counters/packet-counter.ts';
import { protocolSystem } from '../../../../src/run/index.ts';
import { inlineScenario } from '../../../support/inline-scenario.ts';
import { run } from '../../../support/run.ts';
import { optionsOf } from '../../../support/run-options.ts';

function runOf(keys: string) {
  const { scenario, protocol } = inlineScenario(`${keys}, workload: { broadcasts: 10, every: 300ms }`);
  return run(optionsOf(protocolSystem(protocol), scenario));
}

it('divides by all broadcasts, with the probes', () => {
  const { packets } = runOf('protocol: newsfeed, topology: { clients: 4, gateways: 3, rooms: 1 }');
  expect(packets.broadcasts).toBeGreaterThan(10);
  // One post, two packets between gateways, and one for each client.
  expect(packets.sent / packets.broadcasts).toBe(1 + 2 + 4);
});

it('counts declared heartbeats apart', () => {
  const { packets } = runOf('protocol: chat-server, topology: { clients: 2, rooms: 1 }');
  expect(packets.heartbeats).toBeGreaterThan(0);
});

it('counts no loopback, and takes no packet with a message for a heartbeat', () => {
  const counter = new PacketCounter(['append']);
  const empty = { kind: 'append', entries: [] };
  const full = { kind: 'append', entries: [makeMessage('a', '')] };
  for (const to of [1, 2, 3]) counter.onSend(1, to, full);
  for (const to of [1, 2]) counter.onSend(1, to, empty);
  expect(counter).toMatchObject({ sent: 2, heartbeats: 1 });
});
