/** The configuration that every process starts with: the addresses of the tiers, and the timers. */
import type { Host, NodeId, Setting } from '../../contract/index.ts';
import type { ChannelPacket } from './packets.ts';

const duration = { min: 1_000, max: 60_000_000, isDuration: true };

export const settings = {
  heartbeatUs: {
    ...duration,
    summary: 'Time between the heartbeats of servers, which also renew subscriptions and poll the database.',
    default: 200_000,
    chaos: { min: 100_000, max: 400_000 },
  },
  pingUs: {
    ...duration,
    summary: "Time between a gateway's pong and the client's next ping.",
    default: 200_000,
    chaos: { min: 100_000, max: 1_000_000 },
  },
  retryUs: {
    ...duration,
    summary: 'Time after which a client first retries a request or a ping. It doubles with each retry.',
    default: 300_000,
    chaos: { min: 100_000, max: 600_000 },
  },
  maxRetryUs: {
    ...duration,
    summary: 'Limit of that doubling.',
    default: 2_000_000,
    chaos: { min: 600_000, max: 2_000_000 },
  },
  batchUs: {
    ...duration,
    summary: 'Time for which a gateway collects messages before it fans them out.',
    default: 0,
    min: 0,
    chaos: { min: 0, max: 100_000 },
  },
} satisfies Record<string, Setting>;

export type TimerSettings = Readonly<Record<keyof typeof settings, number>>;

export interface Config extends TimerSettings {
  readonly database: NodeId;
  readonly ringManager: NodeId;
  readonly webServers: readonly NodeId[];
  readonly channelServers: readonly NodeId[];
  readonly gateways: readonly NodeId[];
}

/** A node is suspected after it has missed this many heartbeats or pings in a row. */
export const maxMissed = 3;

/**
 * How long a client waits for an answer, after `failures` attempts without one: exponential backoff with "equal jitter"
 * (Brooker, "Exponential Backoff And Jitter", 2015). The backoff lets an overloaded server catch up, and the jitter
 * separates the clients that have failed together.
 */
export function backoffUs(host: Host<ChannelPacket>, { retryUs, maxRetryUs }: Config, failures: number): number {
  if (failures === 0) return retryUs;
  const longestUs = Math.min(maxRetryUs, retryUs * 2 ** failures);
  return Math.max(retryUs, (longestUs * (1 + host.random('jitter'))) / 2);
}

/** Calls `fire` periodically, for as long as the process runs. */
export function setHeartbeat(host: Host<ChannelPacket>, periodUs: number, fire: () => void): void {
  host.setTimer('heartbeat', periodUs, () => {
    setHeartbeat(host, periodUs, fire);
    fire();
  });
}
