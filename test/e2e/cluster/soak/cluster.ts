import { dirname, join } from 'node:path';
import { readText } from '../../../../src/base/files/read.ts';
import { writeAtomically } from '../../../../src/base/files/write.ts';
import type { ClusterConfig } from '../../../../src/cluster/config.ts';
import { privateFileMode } from '../../../../src/cluster/disk.ts';
import { type ServerProcess, spawnServer } from '../../../../src/cluster/local.ts';
import { TcpProxy } from './proxy.ts';

export class SoakCluster {
  readonly names: readonly string[];
  readonly proxies: TcpProxy[] = [];
  readonly urls: string[] = [];
  /** The files in which the processes record their events for the checker, oldest first. */
  readonly histories: string[] = [];
  /** A description of each unexpected exit of a server. */
  readonly crashes: string[] = [];
  /** The winner of each election. */
  readonly leaders: string[] = [];
  /** The servers that listen, paused or not. */
  readonly running = new Map<string, ServerProcess>();
  readonly #processes = new Set<ServerProcess>();
  readonly #config: ClusterConfig;
  readonly #args: readonly string[];
  readonly #log: (line: string) => void;

  /** `args` are further options of `tutti cluster serve`. */
  constructor(config: ClusterConfig, args: readonly string[], log: (line: string) => void) {
    this.names = Object.keys(config.nodes);
    this.#config = config;
    this.#args = args;
    this.#log = log;
  }

  async open(): Promise<void> {
    // A paused child does not notice that its parent has ended.
    process.on('exit', this.killAll);
    const nodes = Object.entries(this.#config.nodes);
    let shared = readText(this.#config.file);
    for (const [name, { websocket }] of nodes) {
      if (websocket === undefined) continue;
      const url = `ws://${await this.#addProxy('clients', name, websocket.port)}`;
      shared = shared.replace(websocket.text, `${websocket.text}, url: '${url}'`);
      this.urls.push(url);
    }
    for (const from of this.names) {
      let own = shared;
      for (const [to, { address }] of nodes)
        if (to !== from) own = own.replace(address.text, await this.#addProxy(from, to, address.port));
      writeAtomically(this.#pathOf(`${from}.yaml`), [own], privateFileMode);
    }
  }

  start(name: string): void {
    const history = this.#pathOf(`${name}.${this.histories.length + 1}.jsonl`);
    this.histories.push(history);
    const args = [this.#pathOf(`${name}.yaml`), name, '--history', history, ...this.#args];
    const server = spawnServer(args, (line) => {
      if (line.includes(' leads shard ')) this.leaders.push(name);
      this.#log(line);
    });
    this.#processes.add(server);
    void server.isListening.then((isListening) => isListening && this.running.set(name, server));
    void server.ended.then((end) => {
      this.#processes.delete(server);
      this.running.delete(name);
      if (!expectedExits.includes(end)) this.crashes.push(`${name} has ended by itself (${end})`);
    });
  }

  /** Sends every SIGKILL synchronously, so it also works in an `exit` handler. */
  readonly killAll = async (): Promise<void> => {
    for (const { child } of this.#processes) child.kill('SIGKILL');
    await Promise.all([...this.#processes].map(({ ended }) => ended));
  };

  async close(): Promise<void> {
    await this.killAll();
    process.off('exit', this.killAll);
    for (const proxy of this.proxies) proxy.close();
  }

  #addProxy(from: string, to: string, port: number): Promise<string> {
    const proxy = new TcpProxy(from, to);
    this.proxies.push(proxy);
    return proxy.listen(port);
  }

  #pathOf(name: string): string {
    return join(dirname(this.#config.file), name);
  }
}

/** Exit codes and signals that are no crash. A terminal sends its signals to the servers too. */
const expectedExits: readonly (number | string)[] = [0, 'SIGKILL', 'SIGINT', 'SIGTERM', 'SIGHUP'];
