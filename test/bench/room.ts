/**
 * `npm run bench room`: the cost of an event in one room of ever more members, against a bare loop with as many pending
 * events. The scenario is `raft-100k` with fewer members. The times are those of whole runs, with crashes and losses.
 */
import { latencyDistribution } from '../../src/simulator/index.ts';
import { run } from '../support/run.ts';
import { bareLoop } from './bare-loop.ts';
import { cpuUs } from './cpu.ts';
import { optionsOf } from './options.ts';
import { bareNsNow, speedThere } from './reference-machine.ts';
import { median, type Row } from './table.ts';

const sizes = [10, 100, 1_000, 10_000, 100_000];
/** Deliveries that are timed at least: a small room runs again and again. */
const leastDeliveries = 300_000;
/** Of each member wait its next hello, and a page or a timer for it. */
const pendingEach = 2;
const bareEvents = 1_000_000;

function optionsFor(members: number, broadcasts = 100) {
  const gateways = Math.max(2, members / 2_000);
  return optionsOf('scenarios/protocols/large/raft-100k.yaml', [
    `topology.clients=${members}`,
    `topology.gateways=${gateways}`,
    `workload.broadcasts=${broadcasts}`,
  ]);
}

interface Cost {
  readonly members: number;
  readonly deliveryNs: number;
  readonly eventNs: number;
  readonly bareNs: number;
  readonly memberBytes: number;
}

function costOf(members: number): Cost {
  const options = optionsFor(members);
  const residentBytes = () => process.resourceUsage().maxRSS * 1024;
  const before = residentBytes();
  const first = run(options);
  const runs = Math.ceil(leastDeliveries / first.deliveries);
  const startUs = cpuUs();
  for (let nth = 0; nth < runs; nth++) run(options);
  const ns = ((cpuUs() - startUs) * 1000) / runs;
  const shape = latencyDistribution('mobile');
  const bareNs = bareLoop({
    events: bareEvents,
    pending: pendingEach * members,
    delayUs: (word) => shape.draw(word),
  });
  const memberBytes = (residentBytes() - before) / members;
  return { members, deliveryNs: ns / first.deliveries, eventNs: ns / first.events, bareNs, memberBytes };
}

function rowOf({ members, deliveryNs, eventNs, bareNs, memberBytes }: Cost): Row {
  const isLargest = members === sizes.at(-1);
  const memory = memberBytes >= 1 ? `, ${(memberBytes / 1000).toFixed(1)} kB more resident memory per member` : '';
  return {
    figure: `a room of ${members.toLocaleString('en')}, events handled`,
    value: bareNs / eventNs,
    goal: isLargest ? 0.5 : undefined,
    better: 'more',
    unit: '× bare loop',
    detail: `${deliveryNs.toFixed(0)} ns per delivery, ${(1000 / deliveryNs).toFixed(2)} million a second; ${eventNs.toFixed(0)} ns per event, bare loop ${bareNs.toFixed(0)} ns${memory}`,
  };
}

/**
 * Deliveries a second while people talk: what more of that costs. That all of them connect before,
 * and say once more at the end how far they are, costs the same however long it lasts.
 */
function fanOutRow(members: number): Row {
  const bare = [bareNsNow()];
  const timed = (broadcasts: number) => {
    const options = optionsFor(members, broadcasts);
    const startUs = cpuUs();
    const { deliveries } = run(options);
    const spentUs = cpuUs() - startUs;
    bare.push(bareNsNow());
    return { deliveries, spentUs };
  };
  const short = timed(100);
  const long = timed(300);
  const millions = (long.deliveries - short.deliveries) / (long.spentUs - short.spentUs);
  const ns = median(bare);
  return {
    figure: `a room of ${members.toLocaleString('en')}, checked deliveries while people talk`,
    value: speedThere(millions, ns),
    goal: 1,
    better: 'more',
    unit: 'million a second',
    detail: `${millions.toFixed(2)} million here, where a bare loop takes ${ns.toFixed(0)} ns`,
  };
}

function growthRow(small: Cost, large: Cost): Row {
  const growth = large.deliveryNs / small.deliveryNs;
  const bareGrowth = large.bareNs / small.bareNs;
  return {
    figure: `cost per delivery, ${large.members.toLocaleString('en')} members against ${small.members.toLocaleString('en')}`,
    value: growth / bareGrowth,
    goal: 1.5,
    better: 'less',
    unit: '× growth of bare loop',
    detail: `grows ${growth.toFixed(2)} ×; bare loop ${bareGrowth.toFixed(2)} ×`,
  };
}

export function* roomRows(): Iterable<Row> {
  const costs = new Map<number, Cost>();
  const costAt = (members: number) => costs.getOrInsertComputed(members, () => costOf(members));
  for (const members of sizes) yield rowOf(costAt(members));
  yield growthRow(costAt(1_000), costAt(100_000));
  yield fanOutRow(100_000);
}
