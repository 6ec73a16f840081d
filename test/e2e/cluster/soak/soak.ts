/**
 * A soak test: clients send messages to a real local cluster while servers are killed, paused and cut off. Then all
 * servers are killed at once and started again, and a new client reads everything. The result is a history for the
 * checker. A kill leaves the page cache intact, so only the simulator finds a missing sync.
 */
import { randomInt } from 'node:crypto';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { exists, readCompleteLines } from '../../../../src/base/files/read.ts';
import { appendText, writeAtomically } from '../../../../src/base/files/write.ts';
import { type ClusterConfig, readConfig } from '../../../../src/cluster/config.ts';
import { privateFileMode } from '../../../../src/cluster/disk.ts';
import { HistoryFile } from '../../../../src/cluster/history.ts';
import { ensureLocalCluster } from '../../../../src/cluster/local.ts';
import { raftChat } from '../../../../src/protocols/raft-chat/index.ts';
import { freePorts } from '../../../support/free-ports.ts';
import { SoakClients } from './clients.ts';
import { SoakCluster } from './cluster.ts';
import { type FaultKind, faults, pickVictim } from './faults.ts';

export interface SoakOptions {
  /** Must be new or empty. */
  readonly folder: string;
  /** At most 30 minutes, or the rooms exceed their retention and drop messages. */
  readonly forMs: number;
  /** The name of a mutant, to run in place of the correct protocol. */
  readonly mutant?: string;
  readonly signal?: AbortSignal;
}

export interface SoakResult {
  /** A fault counts once a message that was sent after its end is acknowledged. */
  readonly faults: Readonly<Record<FaultKind, number>>;
  readonly history: string;
  /** Whether the clients had time to read everything after the restart. */
  readonly isFinished: boolean;
  /** Failures that a history cannot show, such as a crashed server. */
  readonly problems: readonly string[];
}

/** How many faults of each kind a soak test needs to pass. */
export const minFaults = (forMs: number): number => Math.ceil(forMs / 3_000);

const sendEveryMs = 10;
/** A slow machine gets this much more time to reach `minFaults`. */
const maxOvertimeMs = 30_000;
/** The longest wait without any progress. */
const stallTimeoutMs = { start: 60_000, clients: 20_000 };
const senders = ['ann', 'bob', 'cleo', 'dan'];
const newcomer = 'newcomer';
/** Small files, so that a short soak has snapshots and new segments. */
const settings = { snapshotBytes: 16_384, segmentBytes: 16_384 };

/** Leaves no process behind. @throws InputError or FileError if the folder cannot be used. */
export async function soak(options: SoakOptions): Promise<SoakResult> {
  const local = { ports: await freePorts(), users: [...senders, newcomer], settings };
  return new Soak(readConfig(await ensureLocalCluster(join(options.folder, 'cluster'), local)), options).run();
}

class Soak {
  readonly #config: ClusterConfig;
  readonly #options: SoakOptions;
  readonly #log: string;
  readonly #clientHistory: HistoryFile;
  readonly #cluster: SoakCluster;
  readonly #clients: SoakClients;
  readonly #faults = { kill: 0, pause: 0, cut: 0 };
  readonly #problems = new Set<string>();
  #faultsMs = 0;
  #hasHistoryFailed = false;

  constructor(config: ClusterConfig, options: SoakOptions) {
    const { folder, mutant } = options;
    this.#config = config;
    this.#options = options;
    this.#log = join(folder, 'soak.log');
    this.#clientHistory = new HistoryFile(config.pathOf('clients.jsonl'), () => {
      this.#hasHistoryFailed = true;
    });
    this.#cluster = new SoakCluster(config, mutant ? ['--mutant', mutant] : [], (line) => this.#write(line));
    const protocol = mutant ? raftChat.mutants?.[mutant]?.apply(raftChat) : undefined;
    this.#clients = new SoakClients(config, this.#clientHistory, protocol);
  }

  async run(): Promise<SoakResult> {
    let isFinished = false;
    try {
      await this.#cluster.open();
      if (await this.#start(senders)) {
        await this.#sendUnderFaults();
        isFinished = !this.#isStopped && (await this.#restartAndRead());
      }
    } finally {
      this.#clients.close();
      await this.#cluster.close();
      this.#clientHistory.close();
    }
    const history = join(this.#options.folder, 'history.jsonl');
    writeAtomically(history, this.#allLines(), privateFileMode);
    const problems = [...this.#cluster.crashes, ...this.#problems];
    return { faults: this.#faults, history, isFinished, problems };
  }

  get #isStopped(): boolean {
    return this.#options.signal?.aborted || this.#hasHistoryFailed || this.#cluster.crashes.length > 0;
  }

  /** Starts all servers, and connects these users. */
  async #start(users: readonly string[]): Promise<boolean> {
    const { names, running, urls } = this.#cluster;
    for (const name of names) this.#cluster.start(name);
    if (!(await this.#waitFor('the servers to start', () => names.length - running.size, stallTimeoutMs.start)))
      return false;
    const results = await Promise.allSettled(users.map((user) => this.#clients.connect(user, urls)));
    const failure = results.find((result) => result.status === 'rejected');
    if (failure && !this.#isStopped) this.#problems.add(`a client cannot connect: ${failure.reason.message}`);
    return failure === undefined;
  }

  /** Each kind of fault has its own random schedule, so faults can overlap. */
  async #sendUnderFaults(): Promise<void> {
    const { forMs } = this.#options;
    const startMs = performance.now();
    const sendTimer = setInterval(() => {
      this.#faultsMs = performance.now() - startMs;
      this.#clients.sendOne();
    }, sendEveryMs);
    const repeat = async (kind: FaultKind) => {
      const endMs = () => forMs + (this.#faults[kind] < minFaults(forMs) ? maxOvertimeMs : 0);
      let dueMs = randomInt(1_500);
      for (; this.#faultsMs < endMs() && !this.#isStopped && this.#problems.size === 0; await sleep(20)) {
        // No kind may get far ahead: on a slow machine, restarts would leave no time for the other faults.
        const isAhead = this.#faults[kind] > Math.min(...Object.values(this.#faults)) + 1;
        if (isAhead || this.#faultsMs < dueMs || !(await this.#inject(kind))) continue;
        this.#faults[kind]++;
        dueMs += randomInt(1_500, 3_500);
      }
    };
    await Promise.all((Object.keys(faults) as FaultKind[]).map(repeat)).finally(() => clearInterval(sendTimer));
  }

  /** Whether the fault happened, and the cluster acknowledged a message after it. */
  async #inject(kind: FaultKind): Promise<boolean> {
    const cluster = this.#cluster;
    const fault = cluster.running.size > 0 ? faults[kind](cluster, pickVictim(cluster)) : undefined;
    if (fault === undefined) return false;
    this.#write(
      `${new Date().toISOString()} ${fault.description}${fault.durationMs > 0 ? ` for ${fault.durationMs}ms` : ''}`,
    );
    await sleep(fault.durationMs);
    await fault.end();
    const { sent } = this.#clients;
    const missing = () => Math.max(0, sent + 1 - this.#clients.highestAcknowledgedNumber);
    return this.#waitFor('a new message to be acknowledged', missing);
  }

  async #restartAndRead(): Promise<boolean> {
    const clients = this.#clients;
    this.#write(`${new Date().toISOString()} kill of all servers`);
    await this.#cluster.killAll();
    if (!(await this.#start([newcomer]))) return false;
    clients.sendToAllRooms();
    await this.#waitFor('answers and deliveries after the restart', () => clients.unanswered + clients.undelivered);
    return !this.#isStopped;
  }

  /** Waits until nothing is missing. The timeout counts polls, so a pause of this process does not trigger it. */
  async #waitFor(goal: string, missing: () => number, maxIdleMs = stallTimeoutMs.clients): Promise<boolean> {
    const pollMs = 20;
    for (let idleMs = 0; missing() > 0 && !this.#isStopped;) {
      if (idleMs >= maxIdleMs) {
        this.#problems.add(`no progress in ${maxIdleMs / 1_000}s of waiting for ${goal}`);
        return false;
      }
      const before = missing();
      await sleep(pollMs);
      idleMs = missing() === before ? idleMs + pollMs : 0;
    }
    return !this.#isStopped;
  }

  /**
   * Merges all histories, because the checker verifies real-time order only within one file. The servers' lines come
   * last. They record each applied message as a delivery, and a delivery that is listed late causes no false violation.
   */
  *#allLines(): Generator<string> {
    for (const file of [this.#config.pathOf('clients.jsonl'), ...this.#cluster.histories.filter(exists)])
      for (const line of readCompleteLines(file)) yield `${line}\n`;
    // A follower may lag at the final kill. A `left` event tells the checker to expect no more deliveries from it.
    // Only the nodes without a `websocket` address for clients are replicas.
    for (const [node, { websocket }] of Object.entries(this.#config.nodes))
      for (const room of websocket ? [] : this.#config.topology.rooms)
        yield `${JSON.stringify({ event: 'left', node, room, time: new Date() })}\n`;
  }

  #write(line: string): void {
    try {
      appendText(this.#log, `${line}\n`, privateFileMode);
    } catch (error) {
      this.#problems.add((error as Error).message);
    }
  }
}
