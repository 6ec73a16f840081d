/**
 * The default scenario of `tutti play` if only a protocol is given: a short conversation on slow links, without faults.
 */

import { InputError } from '../../scenario/errors.ts';
import { registry } from '../../search/load/built-in-protocols.ts';
import { chooseProtocol, type PreparedScenario, prepare } from '../../search/load/prepare.ts';
import { scheduleOfSeed } from '../../simulator/random/index.ts';
import { baseRunOf } from './base-run.ts';
import type { Setup } from './scene.ts';

/** The first message leaves time for a leader election. The gaps are long enough that even gossip delivers in order. */
const conversation = [
  { at: '1s', client: 'c1', text: 'Lunch?' },
  { at: '1.5s', client: 'c2', text: 'Yes! Where?' },
  { at: '2s', client: 'c3', text: 'The noodle bar' },
  { at: '2.5s', client: 'c1', text: 'See you at 12' },
];

const healAtUs = 4_500_000;

/** @throws InputError */
export function prepareStarter(protocolSpecifier: string, set?: readonly string[]): PreparedScenario {
  const chosen = chooseProtocol(protocolSpecifier);
  const data = {
    name: 'play',
    topology: { shards: 1, replicas: 3, gateways: 2, clients: 3, rooms: ['general'] },
    network: { latency: { p50: '20ms', p90: '24ms', p99: '28ms', max: '30ms' } },
    // The probe messages at the end of a run are sent simultaneously, so gossip would violate total order without any
    // fault. Claim only per-sender order, so that the run passes until the user injects a fault.
    ...(protocolSpecifier === 'newsfeed' && { guarantees: { order: 'per-sender' } }),
    operations: conversation.map((line) => ({ ...line, broadcast: 'general' })),
  };
  const prepared = prepare({ file: protocolSpecifier, text: JSON.stringify(data), set }, chosen);
  if ('errors' in prepared) throw new InputError(prepared.errors);
  return prepared;
}

export function starterSetupOf(prepared: PreparedScenario): Setup {
  const schedule = { ...scheduleOfSeed(prepared.scenario.seed), healAtUs };
  const summary = 'Can you break a guarantee? Select a node or a packet, inject a fault, and press Play.';
  return { name: prepared.system.name, summary, runs: [baseRunOf(prepared, { schedule })] };
}

export function shippedSetups(set?: readonly string[]): readonly Setup[] {
  const singles = Array.from(registry.keys(), (name) => starterSetupOf(prepareStarter(name, set)));
  const pair: Setup = {
    name: 'newsfeed and rooms',
    summary: 'Both chats get the same faults. Select gw2, crash it, and press Play.',
    runs: singles.filter(({ name }) => name === 'newsfeed' || name === 'rooms').flatMap(({ runs }) => runs),
  };
  return [pair, ...singles];
}
