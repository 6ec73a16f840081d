/**
 * The fault catalogue: every fault that can be simulated, with its setting, its default and the IDs of its random
 * decisions. `tutti list` prints it, and scenarios use its names in `at-least` (minimum counts of faults).
 */
import type { Scenario } from '../scenario/types.ts';

/** A fault, or a counted consequence of one. */
export interface CatalogueEntry {
  /** The name in the report's `faults` and in a scenario's `at-least`. */
  readonly name: string;
  readonly category: 'network' | 'node' | 'client' | 'disk' | 'clock';
  readonly summary: string;
  /** How a scenario file turns it on. */
  readonly setting: string;
  /** The value without that setting, as the scenario parser fills it in. A `rule` is an item of `faults:`. */
  readonly default: string;
  /**
   * Patterns of the IDs by which a replay sets the fault's random decisions; undefined if it follows from other faults.
   * `#n` counts occurrences, and `…` repeats the common part of the first ID. `happens` is whether the fault is
   * injected, `gap` the time since the previous one, and `lasts` its duration. Capitals are placeholders: `TARGET` for
   * the nodes to hit, `KIND` for a packet's type, `KEY` for a protocol's own label for the packet, `BOOT` for a node's
   * boot count, and `FILES` for a file name with its numbers masked, such as `log-#`.
   */
  readonly decisionId: string | undefined;
  /** Whether runs count it. */
  readonly isCounted: boolean;
  /** The faults that it follows from. */
  readonly causes?: readonly string[];
  /**
   * The part of a protocol's `FaultBudget` (the damage that it claims to survive) that the fault uses: corrupted data
   * on one replica, a lost node, or more than any budget allows. Undefined if every protocol must tolerate it.
   */
  readonly budget?: 'bad-copy' | 'lost-node' | 'beyond';
  /** A shipped scenario in which it happens with the scenario's own seed. */
  readonly scenario: string;
}

type Defaults = Pick<CatalogueEntry, 'default' | 'decisionId' | 'isCounted'>;

/** Most consequences of other faults need no setting and no decision, and most faults are counted. */
const defaults: Defaults = { default: 'none', decisionId: undefined, isCounted: true };

function entriesOf(
  category: CatalogueEntry['category'],
  entries: readonly (Omit<CatalogueEntry, 'category' | keyof Defaults> & Partial<Defaults>)[],
): readonly CatalogueEntry[] {
  return entries.map((entry) => ({ category, ...defaults, ...entry }));
}

const clientFaults = entriesOf('client', [
  {
    name: 'disconnect',
    summary: 'A client disconnects, and connects again later.',
    setting: 'faults: [{ every: 1s..2s, disconnect: client, for: 2s }]',
    default: 'no rule; for: 100ms..1s',
    decisionId: 'fault disconnect-TARGET #n happens, … gap, … target, … lasts',
    scenario: 'reconnects',
  },
  {
    name: 'storm',
    summary: 'Many clients disconnect at the same moment, and connect again within a small window.',
    setting: 'faults: [{ every: 1s..2s, storm: clients, fraction: 80%, for: 500ms, jitter: 0ms..20ms }]',
    default: 'no rule; fraction: 100%, for: 100ms..1s, jitter: 0ms..50ms',
    decisionId: 'fault storm-TARGET #n happens, … gap, … target, … joins NODE, … lasts, … connect NODE',
    scenario: 'reconnect-storm',
  },
  {
    name: 'burst',
    summary: 'A client sends many short messages, for example right when another one connects again.',
    setting: 'faults: [{ after: { observed: connected }, burst: client, messages: 20, for: 5ms }]',
    default: 'no rule; messages: 10, for: 0s',
    decisionId: 'fault burst-TARGET #n happens, … gap, … target, … lasts, … NODE sends n',
    scenario: 'burst-at-reconnect',
  },
  {
    name: 'stop-reading',
    summary: 'A client receives no packets; its timers and requests continue.',
    setting: 'faults: [{ every: 1s..2s, stop-reading: client, for: 1s }]',
    default: 'no rule; for: 300ms..2s',
    decisionId: 'fault stop-reading-TARGET #n happens, … gap, … target, … lasts',
    scenario: 'slow-readers',
  },
  {
    name: 'slow-reader',
    summary: 'A client receives its packets one at a time, slowly.',
    setting: 'faults: [{ every: 1s..2s, slow-reader: client, cost: 20ms, for: 2s }]',
    default: 'no rule; cost: 5ms..50ms, for: 500ms..3s',
    decisionId: 'fault slow-reader-TARGET #n happens, … gap, … target, … cost, … lasts',
    scenario: 'slow-readers',
  },
]);

const clockFaults = entriesOf('clock', [
  {
    name: 'clock-skew',
    summary: "A node's wall clock is wrong by a constant.",
    setting: 'clocks: { skew: 50ms }',
    default: '0s',
    decisionId: 'clock NODE skew',
    isCounted: false,
    scenario: 'wall-clocks',
  },
  {
    name: 'clock-drift',
    summary: "Both of a node's clocks run fast or slow.",
    setting: 'clocks: { drift: 100ppm }',
    default: '0ppm',
    decisionId: 'clock NODE drift',
    isCounted: false,
    scenario: 'clock-speed',
  },
  {
    name: 'clock-step',
    summary: "A node's wall clock jumps forward or back, permanently. The monotonic clock is not affected.",
    setting: 'faults: [{ every: 1s..2s, clock-step: node, by: 10s, direction: back }]',
    default: 'no rule; by: 1s..1m, direction: either',
    decisionId: 'fault clock-step-TARGET #n happens, … gap, … target, … by, … direction',
    scenario: 'wall-clocks',
  },
  {
    name: 'clock-freeze',
    summary: 'One clock of a node stops for a while. With the monotonic clock, its timers stop too.',
    setting: 'faults: [{ every: 1s..2s, clock-freeze: node, clock: monotonic, for: 1s }]',
    default: 'no rule; clock: wall, for: 200ms..2s',
    decisionId: 'fault clock-freeze-TARGET #n happens, … gap, … target, … lasts',
    scenario: 'clock-speed',
  },
  {
    name: 'clock-rate',
    summary: 'Both clocks of a node, and its timers, run fast or slow for a while.',
    setting: 'faults: [{ every: 1s..2s, clock-rate: node, by: 10%, direction: fast, for: 1s }]',
    default: 'no rule; by: 1%..10%, direction: either, for: 500ms..3s',
    decisionId: 'fault clock-rate-TARGET #n happens, … gap, … target, … by, … direction, … lasts',
    scenario: 'clock-speed',
  },
]);

const diskFaults = entriesOf('disk', [
  {
    name: 'disk-latency',
    summary: 'A disk operation takes more or less time than the median, so writes can overtake each other.',
    setting: 'disk: { latency: hdd }',
    default: 'ssd',
    decisionId: 'OPERATION NODE FILES #n latency',
    isCounted: false,
    scenario: 'power-loss',
  },
  {
    name: 'disk-landed',
    summary: 'A disk operation in flight when its process crashed takes effect, or not.',
    setting: 'follows from crash and power-loss',
    decisionId: 'OPERATION NODE FILES #n landed',
    isCounted: false,
    causes: ['crash', 'power-loss'],
    scenario: 'single-replica',
  },
  {
    name: 'lost-sector',
    summary: 'An unsynced sector is lost in a power loss.',
    setting: 'follows from power-loss and roll-back; disk: { sector: 512B }',
    default: '512B',
    decisionId: 'write NODE FILES #n sector i kept, truncate NODE FILES #n kept',
    causes: ['power-loss', 'roll-back'],
    scenario: 'power-loss',
  },
  {
    name: 'kept-sector',
    summary: 'An unsynced sector survives a power loss.',
    setting: 'follows from power-loss and roll-back',
    decisionId: 'write NODE FILES #n sector i kept, truncate NODE FILES #n kept',
    causes: ['power-loss', 'roll-back'],
    scenario: 'power-loss',
  },
  {
    name: 'torn-write',
    summary: 'Some sectors of a write survive a power loss, others are lost.',
    setting: 'follows from power-loss and roll-back',
    causes: ['power-loss', 'roll-back'],
    scenario: 'power-loss',
  },
  {
    name: 'lost-directory-entry',
    summary: 'A power loss undoes creating, renaming or removing a file, because the directory was not synced.',
    setting: 'follows from power-loss and roll-back',
    decisionId: 'write NODE FILES #n name kept, rename …, remove …',
    causes: ['power-loss', 'roll-back'],
    scenario: 'small-log',
  },
  {
    name: 'torn-sector',
    summary: 'After a power loss, half of an unsynced sector is new and half is old.',
    setting: 'disk: { tear: 10% }',
    default: '0%',
    decisionId: 'write NODE FILES #n sector i torn',
    scenario: 'power-loss',
  },
  {
    name: 'failed-read',
    summary: 'A read, or a query for size or names, fails.',
    setting: 'disk: { fail-read: 0.1% }',
    default: '0%',
    decisionId: 'OPERATION NODE FILES #n failure',
    scenario: 'disk-errors',
  },
  {
    name: 'failed-write',
    summary: 'A write, truncation, rename or removal fails; it may have taken effect.',
    setting: 'disk: { fail-write: 0.1% }',
    default: '0%',
    decisionId: 'OPERATION NODE FILES #n failure',
    scenario: 'disk-errors',
  },
  {
    name: 'failed-sync',
    summary: 'A sync fails, and the disk forgets that the data still has to be written: a later sync does not help.',
    setting: 'disk: { fail-sync: 0.1% }',
    default: '0%',
    decisionId: 'sync NODE FILES #n failure',
    scenario: 'disk-errors',
  },
  {
    name: 'lying-sync',
    summary: 'A sync reports success but syncs nothing. Exceeds every fault budget.',
    setting: 'disk: { lie: 0.1% }',
    default: '0%',
    decisionId: 'sync NODE FILES #n lie',
    budget: 'beyond',
    scenario: 'lying-sync',
  },
  {
    name: 'misdirected-write',
    summary:
      'A write goes to a wrong offset in the file; until the next power loss, reads do not show it. Exceeds every fault budget.',
    setting: 'disk: { misdirect: 0.1% }',
    default: '0%',
    decisionId: 'write NODE FILES #n misdirected',
    budget: 'beyond',
    scenario: 'misdirected-write',
  },
  {
    name: 'disk-stall',
    summary: 'No disk operation completes until the stall ends.',
    setting: 'faults: [{ every: 1s..2s, disk-stall: replica, for: 500ms }]',
    default: 'no rule; for: 100ms..1s',
    decisionId: 'fault disk-stall-TARGET #n happens, … gap, … target, … lasts',
    scenario: 'overload',
  },
  {
    name: 'disk-full',
    summary: 'No file on a disk can grow or be created, until there is space again.',
    setting: 'faults: [{ every: 1s..2s, disk-full: replica, for: 500ms }]',
    default: 'no rule; for: 100ms..1s',
    decisionId: 'fault disk-full-TARGET #n happens, … gap, … target, … lasts',
    scenario: 'disk-errors',
  },
  {
    name: 'refused-write',
    summary: 'A write fails because the disk is full.',
    setting: 'follows from disk-full',
    causes: ['disk-full'],
    scenario: 'disk-errors',
  },
  {
    // `last-batch` exempts the data of the last sync. `budget` also exempts all data whose loss the protocol does not
    // claim to survive.
    name: 'rot',
    summary: 'Bits of one stored byte flip, in any file.',
    setting: 'faults: [{ every: 1s..2s, rot: replica, exempt: last-batch }]',
    default: 'no rule; exempt: budget',
    // `place` is the offset of the byte.
    decisionId: 'fault rot-TARGET #n happens, … gap, … target, … file, … place, … bits',
    budget: 'bad-copy',
    scenario: 'rot',
  },
  {
    name: 'rot-of-last-batch',
    summary: 'Rot hits the latest sync of files such as log-#. Exceeds every fault budget.',
    setting: 'faults: [{ every: 1s..2s, rot: replica, exempt: nothing }]',
    decisionId: 'fault rot-TARGET #n place',
    budget: 'beyond',
    scenario: 'rot-of-last-batch',
  },
  {
    name: 'roll-back',
    summary: 'A node loses power, and one of its files returns to an older state. Exceeds every fault budget.',
    setting: 'faults: [{ every: 1s..2s, roll-back: replica, age: 100ms..1s, restart: 100ms }]',
    default: 'no rule; age: 100ms..1s, restart: 50ms..500ms',
    decisionId: 'fault roll-back-TARGET #n happens, … gap, … target, … file, … age, … lasts',
    budget: 'beyond',
    scenario: 'roll-back',
  },
]);

const networkFaults = entriesOf('network', [
  {
    // `zone` is a preset: the latency between availability zones.
    name: 'latency',
    summary: 'A packet takes more or less time than the median.',
    setting: 'network: { latency: zone }',
    default: 'zone',
    decisionId: 'send FROM>TO KIND [KEY] #n latency',
    isCounted: false,
    scenario: 'steady',
  },
  {
    name: 'drop',
    summary: 'A packet is lost.',
    setting: 'network: { loss: 1% }',
    default: '0%',
    decisionId: 'send FROM>TO KIND [KEY] #n loss',
    scenario: 'flaky-network',
  },
  {
    name: 'duplicate',
    summary: 'A packet arrives twice; the copy has its own latency and is not duplicated again.',
    setting: 'network: { duplicate: 1% }',
    default: '0%',
    decisionId: 'send FROM>TO KIND [KEY] #n duplicate, … copy 2 latency',
    scenario: 'flaky-network',
  },
  {
    name: 'reorder',
    summary: 'A packet is delayed by one to four additional latencies, so that later ones overtake it.',
    setting: 'network: { reorder: 1% }',
    default: '0%',
    decisionId: 'send FROM>TO KIND [KEY] #n reorder, … copy 2 reorder',
    scenario: 'flaky-network',
  },
  {
    // `heal` is the point of a run at which all faults end.
    name: 'straggler',
    summary: 'Another copy of a packet arrives seconds or minutes later, even after heal.',
    setting: 'network: { straggle: 0.1%, straggle-delay: 10s..10m }',
    default: '0%; straggle-delay: 10s..10m',
    decisionId: 'send FROM>TO KIND [KEY] #n straggle',
    scenario: 'stragglers',
  },
  {
    name: 'corrupt',
    summary: "One to three bits of an encoded packet are flipped, and the protocol's codec rejects it.",
    setting: 'network: { wire: encoded, corrupt: 1% }',
    default: 'wire: plain; 0%',
    decisionId: 'send FROM>TO KIND [KEY] #n corrupt, … copy 2 corrupt',
    scenario: 'corruption',
  },
  {
    name: 'queued',
    summary: 'A packet waits behind others, because the bandwidth of its link is limited.',
    setting: 'network: { bandwidth: { rate: 100KiB/s, buffer: 64KiB } }',
    default: 'no bound; buffer: 64KiB',
    scenario: 'congestion',
  },
  {
    name: 'tail-drop',
    summary: 'A packet does not fit into the buffer of its link.',
    setting: 'follows from bandwidth',
    causes: ['queued'],
    scenario: 'congestion',
  },
  {
    name: 'region',
    summary: 'Nodes are in regions, with latencies between them.',
    setting: 'network: { regions: { eu: { nodes: [r1, c1..c4], to: { us: wan } } } }',
    default: 'none; between regions wan',
    decisionId: 'send FROM>TO KIND [KEY] #n latency',
    isCounted: false,
    scenario: 'zone-loss',
  },
]);

const linkFaults = entriesOf('network', [
  {
    // A zone is a `region` here. The decision `other` picks the nodes opposite the target, `side` a node's half, and
    // `place` its position in the ring.
    name: 'partition',
    summary:
      'Nodes are cut off from others: both ways, one way, in halves with a bridge, in a ring, at random, by zone. Packets in flight still arrive.',
    setting: 'faults: [{ every: 1s..2s, partition: { isolate: leader }, for: 500ms }]',
    default: 'no rule; for: 200ms..2s',
    decisionId:
      'fault partition-TARGET #n happens, … gap, … target, … other, … side NODE, … place NODE, … zone, … lasts',
    scenario: 'partition',
  },
  {
    name: 'cut',
    summary: 'A packet is lost to a partition.',
    setting: 'follows from partition, flap and half-open',
    causes: ['partition', 'flap', 'half-open'],
    scenario: 'partition',
  },
  {
    name: 'clog',
    summary: 'Packets on a link are held, and all arrive when the clog is released.',
    setting: 'faults: [{ every: 1s..2s, clog: { isolate: replica }, for: 500ms }]',
    default: 'no rule; for: 200ms..2s',
    decisionId: 'fault clog-TARGET #n happens, … gap, … target, … other, … lasts',
    scenario: 'clogs',
  },
  {
    name: 'held',
    summary: 'A packet is held by a clog.',
    setting: 'follows from clog, hold and swizzle',
    causes: ['clog', 'hold', 'swizzle'],
    scenario: 'clogs',
  },
  {
    name: 'hold',
    summary: 'Packets are held until a chosen event happens, or for a maximum time.',
    setting: 'faults: [{ at: 0s, hold: { from: gw1, to: r1 }, release-on: { observed: applied, of: r2 }, for: 5s }]',
    default: 'no rule; for: 1s..2s',
    decisionId: 'fault hold-TARGET #n happens, … gap, … target, … other, … lasts',
    scenario: 'clogs',
  },
  {
    name: 'swizzle',
    summary: 'Randomly chosen nodes are clogged one by one, and released in another order.',
    setting: 'faults: [{ every: 3s..5s, swizzle: servers, for: 2s }]',
    default: 'no rule; for: 500ms..2s',
    decisionId: 'fault swizzle-TARGET #n happens, … gap, … clogs NODE, … begins NODE, … ends NODE, … lasts',
    scenario: 'clogs',
  },
  {
    name: 'flap',
    summary: 'Links go down and up repeatedly.',
    setting: 'faults: [{ every: 2s..4s, flap: { isolate: replica }, down: 50ms, up: 50ms, for: 1s }]',
    default: 'no rule; down and up: 20ms..100ms, for: 500ms..2s',
    decisionId: 'fault flap-TARGET #n happens, … gap, … target, … other, … down #n, … up #n, … lasts',
    scenario: 'partition',
  },
  {
    name: 'grey',
    summary: 'The links of nodes are slow and lossy, not dead.',
    setting: 'faults: [{ every: 1s..2s, grey: replica, loss: 20%, delay: 10ms..100ms, for: 1s }]',
    default: 'no rule; loss: 20%, delay: 10ms..100ms, for: 500ms..2s',
    decisionId: 'fault grey-TARGET #n happens, … gap, … target, … lasts; send FROM>TO KIND [KEY] #n grey delay',
    scenario: 'grey-network',
  },
  {
    name: 'grey-drop',
    summary: 'A packet is lost by a grey link.',
    setting: 'follows from grey',
    decisionId: 'send FROM>TO KIND [KEY] #n grey loss',
    causes: ['grey'],
    scenario: 'grey-network',
  },
  {
    name: 'half-open',
    summary: 'The links of a client fail in one direction, chosen at random.',
    setting: 'faults: [{ every: 1s..2s, half-open: client, for: 1s }]',
    default: 'no rule; for: 200ms..2s',
    decisionId: 'fault half-open-TARGET #n happens, … gap, … target, … direction NODE, … lasts',
    scenario: 'half-open',
  },
]);

const nodeFaults = entriesOf('node', [
  {
    name: 'event-order',
    summary: 'Events that are due in the same microsecond happen in a random order.',
    setting: 'event-order: random',
    default: 'fifo',
    decisionId:
      'send FROM>TO KIND [KEY] #n order, … copy 2 order; OPERATION NODE FILES #n order; timer NODE/BOOT NAME #n order',
    isCounted: false,
    scenario: 'flaky-network',
  },
  {
    name: 'crash',
    summary: 'The process is gone. Its written data is kept, synced or not.',
    setting: 'faults: [{ every: 1s..2s, crash: leader, restart: 50ms..300ms }]',
    default: 'no rule; restart: 50ms..500ms (never: not even by heal)',
    decisionId: 'fault crash-TARGET #n happens, … gap, … target, … lasts',
    scenario: 'leader-crash',
  },
  {
    name: 'power-loss',
    summary: 'Nodes lose power at the same time. Their processes are gone, and any part of their unsynced data.',
    setting: 'faults: [{ at: 1s, power-loss: replicas, restart: 1s }]',
    default: 'no rule; restart: 50ms..500ms (never: not even by heal)',
    decisionId: 'fault power-loss-TARGET #n happens, … gap, … target, … lasts NODE',
    scenario: 'power-loss',
  },
  {
    name: 'restart',
    summary: 'A new process boots on a node that was down.',
    setting: 'follows from crash, power-loss, roll-back, signal and deploy',
    causes: ['crash', 'power-loss', 'roll-back', 'signal', 'deploy'],
    scenario: 'leader-crash',
  },
  {
    name: 'pause',
    summary: 'The process is paused: packets queue, timers fire late.',
    setting: 'faults: [{ every: 1s..2s, pause: replica, for: 2s }]',
    default: 'no rule; for: 100ms..1s',
    decisionId: 'fault pause-TARGET #n happens, … gap, … target, … lasts',
    scenario: 'stale-routes',
  },
  {
    name: 'slow',
    summary: 'Each handler of a process takes time, and events queue behind it.',
    setting: 'faults: [{ every: 1s..2s, slow: replica, cost: 2ms, for: 1s }]',
    default: 'no rule; cost: 1ms..5ms, for: 200ms..2s',
    decisionId: 'fault slow-TARGET #n happens, … gap, … target, … cost, … lasts',
    scenario: 'slow-nodes',
  },
  {
    name: 'signal',
    summary: 'A program gets a signal. If that ends the process, a new one starts.',
    setting: 'faults: [{ at: 1s, signal: server, name: SIGHUP }]',
    default: 'no rule; name: SIGTERM, restart: 50ms..500ms',
    decisionId: 'fault signal-TARGET #n happens, … gap, … target, … lasts',
    scenario: 'deploy-drains',
  },
  {
    name: 'deploy',
    summary: 'Each copy of a program in turn gets SIGTERM, SIGKILL after the grace period, and a restart.',
    setting: 'faults: [{ at: 1s, deploy: server, grace: 5s }]',
    default: 'no rule; grace: 10s, restart: 50ms..500ms',
    decisionId: 'fault deploy-TARGET #n happens, … gap, … target, … grace, … lasts',
    scenario: 'deploy-drains',
  },
  {
    name: 'wipe',
    summary: 'A node loses its disk and never comes back. No guarantee applies to it any more.',
    setting: 'faults: [{ at: 1s, wipe: r3 }]',
    default: 'no rule',
    decisionId: 'fault wipe-TARGET #n happens, … gap, … target',
    budget: 'lost-node',
    scenario: 'replace',
  },
  {
    name: 'retire',
    summary: 'A node is never restarted or healed. No guarantee applies to it any more.',
    setting:
      'heal: { mode: quorum }, for all replicas but a quorum; faults: [{ at: 1s, crash: replica, restart: never }]',
    default: 'mode: all, which heals every node',
    // Each decision picks one replica that is not healed. The IDs end with `without`, `without 2` and so on.
    decisionId: 'heal quorum of SHARD without, … without n',
    budget: 'lost-node',
    scenario: 'heal-quorum',
  },
]);

export const catalogue: readonly CatalogueEntry[] = [
  ...networkFaults,
  ...linkFaults,
  ...nodeFaults,
  ...clientFaults,
  ...diskFaults,
  ...clockFaults,
];

/** The names that a scenario's `at-least` may use. */
export const faultCounterNames: readonly string[] = catalogue
  .filter(({ isCounted }) => isCounted)
  .map(({ name }) => name);

const allPpm = 1_000_000;

/** The random faults of a scenario, with their probability per packet or disk operation in parts per million. */
export function randomFaultRates({ network, disk }: Scenario): readonly (readonly [string, number])[] {
  // A gateway is a server between clients and replicas.
  const links = [network['client-server'], network['gateway-replica'], network['server-server']];
  return [
    ['drop', Math.max(...links.map(({ lossPpm }) => lossPpm))],
    ['duplicate', Math.max(...links.map(({ duplicatePpm }) => duplicatePpm))],
    ['reorder', Math.max(...links.map(({ reorderPpm }) => reorderPpm))],
    ['failed-read', disk.failReadPpm],
    ['failed-write', disk.failWritePpm],
    ['failed-sync', disk.failSyncPpm],
    ['lying-sync', disk.liePpm],
    ['misdirected-write', disk.misdirectPpm],
    ['torn-sector', disk.tearPpm],
    ['straggler', Math.max(...links.map(({ stragglePpm }) => stragglePpm))],
    ['corrupt', Math.max(...links.map(({ corruptPpm }) => corruptPpm))],
    ['queued', links.some(({ bandwidth }) => bandwidth !== undefined) ? allPpm : 0],
  ];
}
