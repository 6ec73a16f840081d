/** The clusters that `real.ts` compares. Each has one room on three replicas, with syncs on. */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { jetstream, jetstreamManager } from '@nats-io/jetstream';
import { connect as connectToNats } from '@nats-io/transport-node';
import { connect } from '../../src/cluster/client/index.ts';
import { readConfig, urlOf } from '../../src/cluster/config.ts';
import { ensureLocalCluster, localPortCount, spawnServer } from '../../src/cluster/local.ts';
import { freePorts } from '../support/free-ports.ts';

export interface RealCluster {
  /** Returns a function that sends a text, and resolves when it is acknowledged. */
  connect(nth: number, onText: (text: string) => void): Promise<(text: string) => Promise<unknown>>;
  /** Of files and folders, for each server. Empty if the system does not count them. */
  syncs(): Promise<readonly number[]>;
}

/** Clean-ups run in reverse order, also after an error. */
export type Defer = (cleanUp: () => unknown) => void;

const room = 'general';
const timeoutMs = 60_000;

/** The cluster of a bare `tutti cluster serve`, without its limit on the rate of a user. */
export async function startTutti(folder: string, senders: number, defer: Defer): Promise<RealCluster> {
  const users = Array.from({ length: senders }, (_, nth) => `user${nth}`);
  const file = await ensureLocalCluster(folder, { ports: await freePorts(localPortCount), users });
  appendFileSync(file, 'limits: { rate: 1000000 }\n');
  const config = readConfig(file);
  for (const name of Object.keys(config.nodes)) {
    const lines: string[] = [];
    const { child, ended, isListening } = spawnServer([file, name], (line) => lines.push(line));
    defer(() => child.kill('SIGKILL') && ended);
    if (!(await isListening)) throw new Error(`${name} does not start: ${lines.join('\n')}`);
  }
  const nodes = Object.values(config.nodes);
  const url = nodes.flatMap((node) => urlOf(node, config) ?? []);
  return {
    async connect(nth, onText) {
      const token = config.users[`user${nth}`]?.token ?? '';
      const client = await connect({ url, token, timeoutMs, onMessage: ({ text }) => onText(text) });
      defer(() => client.close());
      return async (text) => {
        const { outcome, reason } = await client.send(room, text, { timeoutMs });
        if (outcome !== 'acknowledged') throw new Error(`a broadcast is ${outcome}: ${reason}`);
      };
    },
    syncs: () => Promise.all(nodes.map(({ admin }) => syncsOf(`http://${admin?.text}/metrics`))),
  };
}

async function syncsOf(url: string): Promise<number> {
  const metrics = await (await fetch(url)).text();
  const counts = metrics.matchAll(/^tutti_disk_seconds_count\{operation="sync\w*"\} (\d+)$/gm);
  return [...counts].reduce((sum, [, count]) => sum + Number(count), 0);
}

export function natsVersion(): string | undefined {
  return spawnSync('nats-server', ['--version'], { encoding: 'utf8' }).stdout?.trim();
}

/** Older servers reject `sync_interval`. Without that option they acknowledge unsynced messages, which is less work. */
export function canSyncAlways(version: string): boolean {
  const [, major = '0', minor = '0'] = /v(\d+)\.(\d+)/.exec(version) ?? [];
  return Number(major) > 2 || (major === '2' && Number(minor) >= 10);
}

/** As in tutti, each message has an id against repeats, and each client keeps its own position (an ordered consumer). */
export async function startNats(folder: string, _senders: number, defer: Defer): Promise<RealCluster> {
  const addresses = (await freePorts(6)).map((port) => `127.0.0.1:${port}`);
  const [servers, peers] = [addresses.slice(0, 3), addresses.slice(3)];
  for (const [nth, address] of servers.entries()) {
    const file = join(folder, `n${nth}.conf`);
    writeFileSync(
      file,
      `server_name: n${nth}
listen: ${address}
jetstream { store_dir: "${join(folder, `n${nth}`)}", sync_interval: always }
cluster { name: bench, listen: "${peers[nth]}", routes: [${peers.map((peer) => `"nats://${peer}"`).join(', ')}] }
`,
    );
    const child = spawn('nats-server', ['--config', file], { stdio: 'ignore' });
    defer(() => child.kill('SIGKILL') && once(child, 'close'));
  }
  const open = async (nth: number) => {
    const connection = await connectToNats({ servers: servers[nth % servers.length] ?? '' });
    defer(() => connection.close());
    return connection;
  };
  await waitUntil('a stream of JetStream', async () => {
    const { streams } = await jetstreamManager(await open(0), { timeout: 1_000 });
    return streams.add({ name: room, subjects: [room], storage: 'file', num_replicas: 3 });
  });
  return {
    async connect(nth, onText) {
      const client = jetstream(await open(nth), { timeout: timeoutMs });
      const consumer = await client.consumers.get(room);
      const messages = await consumer.consume({
        max_messages: 1_000,
        callback: (message) => void onText(message.string()),
      });
      defer(() => messages.stop());
      let sent = 0;
      return (text) => client.publish(room, text, { msgID: `${nth}:${++sent}` });
    },
    syncs: async () => [],
  };
}

/** An error means "not yet". */
export async function waitUntil(subject: string, isThere: () => unknown): Promise<void> {
  let cause: unknown;
  for (const endMs = performance.now() + timeoutMs; performance.now() < endMs; await sleep(10)) {
    try {
      if (await isThere()) return;
    } catch (error) {
      cause = error;
    }
  }
  throw new Error(`waited ${timeoutMs} ms for ${subject}`, { cause });
}
