import type { Protocol } from '../../src/contract/index.ts';
import type { PreparedScenario } from '../../src/search/load/prepare.ts';
import { type PrepareOptions, prepareText, protocolOfScenario } from './failures.ts';

/**
 * Prepares a scenario from the keys of a scenario file in one line, such as
 * `protocol: raft-chat, topology: { clients: 2 }`.
 */
export function inlineScenario(
  keys: string,
  tried?: PrepareOptions,
): PreparedScenario & { readonly protocol: Protocol } {
  const { prepared } = prepareText({ file: 'inline.yaml', text: `{ summary: A test., ${keys} }` }, tried);
  return { ...prepared, protocol: protocolOfScenario(prepared) };
}

/** A chat server that acknowledges before it syncs, and loses power in between. It loses a message with seeds 1, 2 and 3. */
export const forgetfulServer = `protocol: chat-server, mutant: ack-before-sync, topology: { clients: 3, rooms: 2 },
  workload: { broadcasts: 60, every: 5ms..15ms },
  network: { latency: { min: 10us, p50: 10us, p90: 10us, p99: 10us, max: 10us } },
  faults: [{ after: { sent: ack }, wait: 11us, nth: 6, times: 5, power-loss: it, restart: 50ms..200ms }]`;
