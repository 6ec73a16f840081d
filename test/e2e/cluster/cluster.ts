import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, vi } from 'vitest';
import { stringify } from 'yaml';
import { type ChatMessage, type ConnectOptions, connect } from '../../../src/cluster/client/index.ts';
import { clusterOf, readConfig, urlOf } from '../../../src/cluster/config.ts';
import { initFolder } from '../../../src/cluster/data-folder.ts';
import { type ServeOptions, serve } from '../../../src/cluster/server.ts';
import type { Protocol } from '../../../src/contract/index.ts';
import { raftChat } from '../../../src/protocols/raft-chat/index.ts';
import { type CommandOptions, startTutti } from '../../support/command.ts';
import { freePorts } from '../../support/free-ports.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

/** Only a failing test waits so long. */
const patienceMs = 120_000;

export const until = <Value>(check: () => Value | Promise<Value>) =>
  vi.waitFor(check, { timeout: patienceMs, interval: 10 });

export const secret = 'the-secret-of-the-servers';
export const tokenOf = (user: string) => `the-long-token-of-${user}`;

/** The command as a process that ends with the test. */
export function spawnTutti(folder: string, words: readonly string[], options?: CommandOptions) {
  const command = startTutti(folder, words, options);
  const kill = async () => {
    command.child.kill('SIGKILL');
    await command.ended;
  };
  onTestFinished(kill);
  return { ...command, kill };
}

export type TestCluster = Awaited<ReturnType<typeof newCluster>>;

/** Writes the configuration and the data folders. The last node takes the clients: ann, eve and bob, in this order. */
export async function newCluster(
  changes: object = {},
  names = ['s1r1', 's1r2', 's1r3', 'gw1'],
  protocol: Protocol = raftChat,
) {
  const folder = temporaryFolder();
  const file = join(folder, 'cluster.yaml');
  writeFileSync(file, stringify({ ...(await configOf(names)), ...changes }));
  const config = clusterOf(readConfig(file), protocol);
  await Promise.all(config.servers.map((server) => initFolder(config, server)));
  const node = (name: string) => config.servers.find(({ spec }) => spec.name === name)!;
  const url = urlOf(config.servers.at(-1)!, config)!;
  const lines: string[] = [];
  const admin = (name: string, path: string, init?: RequestInit) =>
    fetch(`http://${node(name).admin?.text}${path}`, init);
  /** Resolves to a function that stops the node. */
  const start = (name: string, options: Partial<ServeOptions> = {}, own = config) =>
    new Promise<() => Promise<void>>((resolve, reject) => {
      const controller = new AbortController();
      const served = serve(own, node(name), {
        signal: controller.signal,
        log: (line) => lines.push(`${name} ${line}`),
        ...options,
        onListening() {
          const stop = () => Promise.resolve(controller.abort()).then(() => served);
          onTestFinished(stop);
          resolve(stop);
        },
      });
      served.catch(reject);
    });
  return {
    folder,
    config,
    node,
    url,
    admin,
    start,
    startAll: (some = names) => Promise.all(some.map((name) => start(name))),
    spawn: (name: string, options?: CommandOptions) => spawnTutti(folder, ['cluster', 'serve', file, name], options),
    logs: (text: string) => until(() => expect(lines.join('\n')).toContain(text)),
    join: (user: string, options?: Partial<ConnectOptions>) => joinAs({ url, token: tokenOf(user), ...options }),
    async metric(name: string, series: string) {
      const text = await (await admin(name, '/metrics')).text();
      return Number.parseFloat(text.split(`\ntutti_${series} `)[1] ?? '0');
    },
  };
}

async function configOf(names: readonly string[]) {
  let [port = 0] = await freePorts(2 * names.length + 1);
  const address = () => `127.0.0.1:${port++}`;
  const ports = (name: string) => ({
    address: address(),
    admin: address(),
    ...(name === names.at(-1) && { websocket: address() }),
  });
  const users = ['ann', 'eve', 'bob'].map((name, nth) => [name, { slot: nth + 1, token: tokenOf(name) }]);
  return {
    cluster: 'test',
    secret,
    topology: { gateways: 1, slots: 3 },
    nodes: Object.fromEntries(names.map((name) => [name, ports(name)])),
    users: Object.fromEntries(users),
  };
}

async function joinAs(options: ConnectOptions) {
  const messages: ChatMessage[] = [];
  const client = await connect({ timeoutMs: patienceMs, onMessage: (message) => messages.push(message), ...options });
  onTestFinished(() => client.close());
  return {
    client,
    messages,
    async say(...texts: string[]) {
      const results = await Promise.all(texts.map((text) => client.send('general', text, { timeoutMs: patienceMs })));
      expect(results.filter(({ outcome }) => outcome !== 'acknowledged')).toEqual([]);
    },
    /** Exactly these, in this order. */
    async hears(...texts: string[]) {
      await until(() => expect(messages.length).toBeGreaterThanOrEqual(texts.length));
      expect(messages.map(({ text }) => text)).toEqual(texts);
    },
  };
}

export const numbered = (count: number, length = 0) =>
  Array.from({ length: count }, (_, nth) => `message ${nth}`.padEnd(length, '.'));
