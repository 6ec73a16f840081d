/** The configuration that every process starts with: the addresses of the tiers, and the timers. */
import type { Host, NodeId, Setting } from '../../contract/index.ts';
import type { Packet } from './packets.ts';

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
    summary: 'Time after which a client retries a request or a ping.',
    default: 300_000,
    chaos: { min: 100_000, max: 600_000 },
  },
  batchUs: {
    ...duration,
    summary: 'Time for which a gateway collects messages before it fans them out.',
    default: 0,
    min: 0,
    chaos: { min: 0, max: 100_000 },
  },
} satisfies Record<string, Setting>;

export type Timers = Readonly<Record<keyof typeof settings, number>>;

export interface Config extends Timers {
  readonly database: NodeId;
  readonly ringManager: NodeId;
  readonly webServers: readonly NodeId[];
  readonly channelServers: readonly NodeId[];
  readonly gateways: readonly NodeId[];
}

/** A node is suspected after it has missed this many heartbeats or pings in a row. */
export const maxMissed = 3;

/** Calls `fire` periodically, for as long as the process runs. */
export function setHeartbeat(host: Host<Packet>, periodUs: number, fire: () => void): void {
  host.setTimer('heartbeat', periodUs, () => {
    setHeartbeat(host, periodUs, fire);
    fire();
  });
}
