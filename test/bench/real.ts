/**
 * Real processes, sockets and syncs on this machine. Each sender has a connection of its own, sends its next message when
 * the last one is acknowledged, and receives the messages of all. Data goes to `.bench`, because /tmp is often in memory.
 */
import { closeSync, fsyncSync, mkdtempSync, openSync, rmSync, writeSync } from 'node:fs';
import { availableParallelism, loadavg } from 'node:os';
import { join, resolve } from 'node:path';
import {
  canSyncAlways,
  type Defer,
  natsVersion,
  type RealCluster,
  startNats,
  startTutti,
  waitUntil,
} from './real-clusters.ts';
import type { Row } from './table.ts';

const messageBytes = 100;
const warmUpMs = 3_000;
const measuredMs = 5_000;
/** The least rate of tutti, as a multiple of JetStream's, by the number of senders. */
const ratioGoals = new Map([
  [1, 0.5],
  [100, 1],
]);

export async function* realRows(): AsyncIterable<Row> {
  const nats = natsVersion();
  const systems = new Map([['tutti', startTutti]]);
  const isComparable = nats !== undefined && canSyncAlways(nats);
  if (isComparable) systems.set('JetStream', startNats);
  const missing = `no comparison: it needs nats-server 2.10 or newer, and the PATH has ${nats ?? 'none'}`;
  const machine = `${availableParallelism()} cores; ${isComparable ? nats : missing}`;
  yield { ...row('load average at the start', loadavg()[0] ?? 0, '', machine), better: 'less' };
  for (const senders of [1, 10, 100]) {
    yield await inFolder(async (folder) => diskRow(folder));
    const rates: number[] = [];
    for (const [name, start] of systems) {
      const rows = await inFolder(async (folder, defer) => measure(name, await start(folder, senders, defer), senders));
      rates.push(rows[0]!.value);
      yield* rows;
    }
    const [tutti = 0, jetStream] = rates;
    if (jetStream === undefined) continue;
    yield {
      ...row('tutti / JetStream', tutti / jetStream, 'times', 'of the rates above'),
      goal: ratioGoals.get(senders),
    };
  }
}

async function inFolder<Value>(act: (folder: string, defer: Defer) => Promise<Value>): Promise<Value> {
  const folder = mkdtempSync(resolve('.bench/data-'));
  const cleanUps: (() => unknown)[] = [() => rmSync(folder, { recursive: true })];
  try {
    return await act(folder, (cleanUp) => cleanUps.unshift(cleanUp));
  } finally {
    for (const cleanUp of cleanUps) await cleanUp();
  }
}

function diskRow(folder: string): Row {
  const file = openSync(join(folder, 'log'), 'a');
  const startMs = performance.now();
  let syncs = 0;
  for (; performance.now() < startMs + 1_000; syncs++) {
    writeSync(file, 'x'.repeat(messageBytes));
    fsyncSync(file);
  }
  const rate = (1_000 * syncs) / (performance.now() - startMs);
  closeSync(file);
  return row('the disk alone', rate, 'syncs/s', `one writer appends ${messageBytes} bytes and syncs`);
}

async function measure(name: string, cluster: RealCluster, senders: number): Promise<readonly Row[]> {
  let delaysMs: number[] = [];
  const onText = (text: string) => delaysMs.push(performance.now() - Number(text));
  const sends = await Promise.all(Array.from({ length: senders }, (_, nth) => cluster.connect(nth, onText)));
  /** The time runs until everybody has every message: a backlog is no throughput. */
  const sendFor = async (durationMs: number) => {
    const startMs = performance.now();
    let broadcasts = 0;
    delaysMs = [];
    await Promise.all(
      sends.map(async (send) => {
        for (; performance.now() < startMs + durationMs; broadcasts++)
          await send(String(performance.now()).padEnd(messageBytes));
      }),
    );
    await waitUntil(`${broadcasts * senders} deliveries of ${name}`, () => delaysMs.length === broadcasts * senders);
    return { broadcasts, rate: (1_000 * broadcasts) / (performance.now() - startMs) };
  };
  await sendFor(warmUpMs);
  const before = await cluster.syncs();
  const { broadcasts, rate } = await sendFor(measuredMs);
  const after = await cluster.syncs();
  const sorted = Float64Array.from(delaysMs).sort();
  const within = (share: number) => `${sorted[Math.floor(share * sorted.length)]?.toFixed(1)} ms`;
  const figure = `${name}, ${senders} ${senders === 1 ? 'sender' : 'senders'}`;
  const times = `${sorted.length} deliveries, half within ${within(0.5)}, 99% within ${within(0.99)}`;
  const speed = row(figure, rate, 'broadcasts/s', times);
  if (after.length === 0) return [speed];
  const syncs = Math.max(...after.map((count, nth) => count - (before[nth] ?? 0)));
  if (syncs === 0) throw new Error(`${name} reports no syncs`);
  const batching = row(figure, broadcasts / syncs, 'broadcasts/sync', `${syncs} syncs on the replica with the most`);
  return [speed, batching];
}

function row(figure: string, value: number, unit: string, detail: string): Row {
  return { figure, value, goal: undefined, better: 'more', unit, detail };
}
