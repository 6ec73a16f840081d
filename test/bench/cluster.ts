/**
 * Small clusters as one runs them in CI: how much faster than real time, with faults and checks on,
 * on the machine that the goals were set on; what this one reached stands beside it.
 */
import { run } from '../../src/run/index.ts';
import { allocatedBytes } from './allocation.ts';
import { cpuUs } from './cpu.ts';
import { calmFaults, optionsOf } from './options.ts';
import { bareNsNow, speedThere } from './reference-machine.ts';
import { median, type Row } from './table.ts';

const rounds = 7;
/**
 * Of each run. At its end every member says something once more in each of its rooms: beside so many
 * broadcasts that counts for little.
 */
const broadcasts = 2_000;
/** Events in a round, at least: a run of its own is too short for a compiler to warm up, or for a clock. */
const roundEvents = 100_000;

/** Three replicas and twelve clients, under each of a scenario's rules of faults now and then. */
interface Cluster {
  readonly protocol: string;
  readonly scenario: string;
  readonly rules: number;
}

const rooms: Cluster = { protocol: 'rooms', scenario: 'scenarios/protocols/replicas/leader-crash.yaml', rules: 2 };

function clusterRow({ protocol, scenario, rules }: Cluster, perSecond: number, goal: number): Row {
  const everyUs = 1_000_000 / perSecond;
  const options = optionsOf(scenario, [
    ...calmFaults(rules),
    'topology.clients=12',
    `workload.broadcasts=${broadcasts}`,
    `workload.every=${everyUs}us`,
  ]);
  const { events, virtualUs } = run(options);
  const runs = Math.ceil(roundEvents / events);
  const round = () => {
    const startUs = cpuUs();
    for (let nth = 0; nth < runs; nth++) run(options);
    return (runs * virtualUs) / (cpuUs() - startUs);
  };
  bareNsNow();
  round();
  const turns = Array.from({ length: rounds }, () => ({ ns: bareNsNow(), speed: round() }));
  const here = median(turns.map(({ speed }) => speed));
  const ns = median(turns.map((turn) => turn.ns)).toFixed(0);
  const kilobytes = allocatedBytes(() => run(options)) / (1000 * broadcasts);
  return {
    figure: `${protocol}, 3 replicas, 12 clients, ${perSecond} broadcasts per virtual second`,
    value: median(turns.map((turn) => speedThere(turn.speed, turn.ns))),
    goal,
    better: 'more',
    unit: '× real time',
    detail: [
      `${here.toFixed(0)} × here, where a bare loop takes ${ns} ns`,
      `${(events / (virtualUs / 1_000_000)).toFixed(0)} events per virtual second`,
      `${(everyUs / here).toFixed(0)} us and ${kilobytes.toFixed(0)} kB for a broadcast`,
    ].join('; '),
  };
}

export function* clusterRows(): Iterable<Row> {
  yield clusterRow(rooms, 10, 700);
  yield clusterRow(rooms, 100, 150);
}
