/**
 * The catalogue of all faults that can be simulated. `tutti list faults` prints it, and scenarios use its names in
 * `at-least`. Faults that a scenario can schedule are defined in `scenario/faults/kinds/`. This file adds the random faults of
 * the simulator, such as packet loss, and the consequences of other faults.
 */

import {
  describeKeys,
  type KeyDescription,
  type LinkPlan,
  rolePairs,
  type Scenario,
  scenarioKeys,
} from '../scenario/index.ts';
import { type FaultClass, type FaultDescription, faultCategories } from './faults/define.ts';
import { faultKinds } from './faults/index.ts';
import { appliesTo, type SystemKind } from './values/system-kind.ts';
import { cutSchema } from './values/targets.ts';

export interface CatalogueEntry extends FaultDescription {
  /** The name in the report's `faults` and in a scenario's `at-least`. */
  readonly name: string;
  /** The scenario keys that enable this fault, such as `network.loss`, apart from the `faults` section. */
  readonly keys?: readonly string[];
  /** For a random fault: its probability per packet or disk operation, in parts per million. */
  readonly rate?: (scenario: Scenario) => number;
  /** The names of the faults that cause this one as a consequence. */
  readonly causes?: readonly string[];
  /**
   * The format of the IDs of this fault's random decisions. `#n` is an occurrence number, and `…` repeats the common
   * part of the first ID. Words in capitals are placeholders:
   *
   * - `KIND`: a packet's type.
   * - `KEY`: the protocol's own label for the packet.
   * - `BOOT`: the node's incarnation.
   * - `FILES`: a file name with its numbers masked, such as `log-#`.
   */
  readonly decisionId?: string;
  readonly onlyFor?: { readonly system: SystemKind };
  /** Whether a run counts how often this fault occurs. */
  readonly isCounted: boolean;
}

function entriesOf(
  category: CatalogueEntry['category'],
  entries: readonly (Omit<CatalogueEntry, 'category' | 'isCounted'> & { readonly isCounted?: false })[],
): readonly CatalogueEntry[] {
  return entries.map((entry) => ({ category, isCounted: true, ...entry }));
}

const allPpm = 1_000_000;

function onAnyLink(rateOf: (link: LinkPlan) => number) {
  return ({ network }: Scenario) => Math.max(...rolePairs.map((pair) => rateOf(network[pair])));
}

const networkFaults = entriesOf('network', [
  {
    name: 'latency',
    summary: 'A packet takes more or less time than the median.',
    keys: ['network.latency'],
    decisionId: 'send FROM>TO KIND [KEY] #n latency, … grey delay',
    isCounted: false,
    scenario: 'steady',
  },
  {
    name: 'drop',
    summary: 'A packet is lost.',
    keys: ['network.loss'],
    rate: onAnyLink(({ lossPpm }) => lossPpm),
    chaosClass: 'network',
    decisionId: 'send FROM>TO KIND [KEY] #n loss',
    scenario: 'flaky-network',
  },
  {
    name: 'duplicate',
    summary: 'A packet arrives twice; the duplicate has its own latency and is not duplicated again.',
    keys: ['network.duplicate'],
    rate: onAnyLink(({ duplicatePpm }) => duplicatePpm),
    chaosClass: 'network',
    decisionId: 'send FROM>TO KIND [KEY] #n duplicate, … copy 2 latency',
    scenario: 'flaky-network',
  },
  {
    name: 'reorder',
    summary: 'A packet is delayed by one to four additional latencies, so that later ones overtake it.',
    keys: ['network.reorder'],
    rate: onAnyLink(({ reorderPpm }) => reorderPpm),
    chaosClass: 'network',
    decisionId: 'send FROM>TO KIND [KEY] #n reorder, … copy 2 reorder',
    scenario: 'flaky-network',
  },
  {
    name: 'straggler',
    summary: 'A duplicate of a packet arrives seconds or minutes later, even after the faults have ended.',
    keys: ['network.straggle', 'network.straggle-delay'],
    rate: onAnyLink(({ stragglePpm }) => stragglePpm),
    chaosClass: 'network',
    decisionId: 'send FROM>TO KIND [KEY] #n straggle',
    scenario: 'stragglers',
  },
  {
    name: 'corrupt',
    summary: "One to three bits of an encoded packet are flipped, and the protocol's codec rejects it.",
    keys: ['network.corrupt'],
    rate: onAnyLink(({ corruptPpm }) => corruptPpm),
    chaosClass: 'network',
    decisionId: 'send FROM>TO KIND [KEY] #n corrupt, … copy 2 corrupt',
    scenario: 'corruption',
  },
  {
    name: 'queued',
    summary: 'A packet waits behind others, because the bandwidth of its link is limited.',
    keys: ['network.bandwidth'],
    rate: onAnyLink(({ bandwidth }) => (bandwidth === undefined ? 0 : allPpm)),
    chaosClass: 'network',
    scenario: 'congestion',
  },
  {
    name: 'tail-drop',
    summary: 'A packet does not fit into the buffer of its link.',
    causes: ['queued'],
    scenario: 'congestion',
  },
  {
    name: 'region',
    summary: 'Nodes are in regions, with latencies between them.',
    keys: ['network.regions'],
    decisionId: 'send FROM>TO KIND [KEY] #n latency',
    isCounted: false,
    scenario: 'zone-loss',
  },
  {
    name: 'cut',
    summary: 'A packet is lost to a partition.',
    causes: ['partition'],
    scenario: 'partition',
  },
  {
    name: 'held',
    summary: 'A packet is held by a clog.',
    causes: ['clog'],
    scenario: 'clogs',
  },
  {
    name: 'grey-drop',
    summary: 'A packet is lost by a grey link.',
    decisionId: 'send FROM>TO KIND [KEY] #n grey loss',
    causes: ['grey'],
    scenario: 'grey-network',
  },
]);

const nodeFaults = entriesOf('node', [
  {
    name: 'event-order',
    summary: 'Events that are due in the same microsecond happen in a random order.',
    keys: ['event-order'],
    decisionId:
      'send FROM>TO KIND [KEY] #n order, … copy 2 order; OPERATION NODE FILES #n order; timer NODE/BOOT NAME #n order',
    isCounted: false,
    scenario: 'flaky-network',
  },
  {
    name: 'posix-power-loss',
    onlyFor: { system: 'programs' },
    summary: 'A power loss with file-system: posix. It keeps only what fsync guarantees, which is less than ext4 does.',
    chaosClass: 'posix-power-loss',
    causes: ['power-loss'],
    scenario: 'file-replaced',
  },
  {
    name: 'restart',
    summary: 'A new process boots on a node that was down.',
    causes: ['crash', 'power-loss', 'signal', 'deploy', 'upgrade'],
    scenario: 'leader-crash',
  },
  {
    name: 'retire',
    summary:
      'A node stays down permanently (restart: never), even after all other faults have ended. No guarantee applies to it any more.',
    keys: ['heal.mode'],
    chaosClass: 'crashes',
    causes: ['crash', 'power-loss'],
    decisionId: 'heal quorum of SHARD without, … without n',
    budget: 'lost-node',
    scenario: 'heal-quorum',
  },
]);

const clientFaults = entriesOf('client', [
  {
    name: 'held-message',
    onlyFor: { system: 'programs' },
    summary: 'A client with a slow-handler fault has received a message, and delays handling it.',
    causes: ['slow-handler'],
    scenario: 'slow-job',
  },
]);

const diskFaults = entriesOf('disk', [
  {
    name: 'disk-latency',
    summary: 'A disk operation takes more or less time than the median, so writes can overtake each other.',
    keys: ['disk.latency'],
    decisionId: 'OPERATION NODE FILES #n latency',
    isCounted: false,
    scenario: 'power-loss',
  },
  {
    name: 'disk-landed',
    summary: 'A disk operation that was in flight when its process crashed may or may not take effect.',
    decisionId: 'OPERATION NODE FILES #n landed',
    isCounted: false,
    causes: ['crash', 'power-loss'],
    scenario: 'single-replica',
  },
  {
    name: 'lost-sector',
    summary: 'An unsynced sector is lost in a power loss.',
    keys: ['disk.sector'],
    decisionId: 'write NODE FILES #n sector i kept, truncate NODE FILES #n kept',
    causes: ['power-loss'],
    scenario: 'power-loss',
  },
  {
    name: 'kept-sector',
    summary: 'An unsynced sector survives a power loss.',
    decisionId: 'write NODE FILES #n sector i kept, truncate NODE FILES #n kept',
    causes: ['power-loss'],
    scenario: 'power-loss',
  },
  {
    name: 'torn-write',
    summary: 'Some sectors of a write survive a power loss, others are lost.',
    causes: ['power-loss'],
    scenario: 'power-loss',
  },
  {
    name: 'lost-directory-entry',
    summary: 'A power loss undoes creating, renaming or removing a file, because the directory was not synced.',
    decisionId: 'write NODE FILES #n name kept, rename …, remove …',
    causes: ['power-loss'],
    scenario: 'small-log',
  },
  {
    name: 'failed-read',
    summary: 'A read, or a query for size or names, fails.',
    keys: ['disk.fail-read'],
    rate: ({ disk }) => disk.failReadPpm,
    chaosClass: 'disk-errors',
    decisionId: 'OPERATION NODE FILES #n failure',
    scenario: 'disk-errors',
  },
  {
    name: 'failed-write',
    summary: 'A write, truncation, rename or removal fails; it may have taken effect.',
    keys: ['disk.fail-write'],
    rate: ({ disk }) => disk.failWritePpm,
    chaosClass: 'disk-errors',
    decisionId: 'OPERATION NODE FILES #n failure',
    scenario: 'disk-errors',
  },
  {
    name: 'failed-sync',
    summary: 'A sync fails, and the cache marks the unwritten data as clean, so a later sync does not write it either.',
    keys: ['disk.fail-sync'],
    rate: ({ disk }) => disk.failSyncPpm,
    chaosClass: 'disk-errors',
    decisionId: 'sync NODE FILES #n failure',
    scenario: 'disk-errors',
  },
  {
    name: 'lying-sync',
    summary: 'A sync reports success but syncs nothing. No fault model requires a system to survive this.',
    keys: ['disk.lie'],
    rate: ({ disk }) => disk.liePpm,
    chaosClass: 'disk-errors',
    decisionId: 'sync NODE FILES #n lie',
    budget: 'beyond',
    scenario: 'lying-sync',
  },
  {
    name: 'torn-sector',
    summary: 'After a power loss, half of an unsynced sector is new and half is old.',
    keys: ['disk.tear'],
    rate: ({ disk }) => disk.tearPpm,
    decisionId: 'write NODE FILES #n sector i torn',
    scenario: 'power-loss',
  },
  {
    name: 'refused-write',
    summary: 'A write fails because the disk is full.',
    causes: ['disk-full'],
    scenario: 'disk-errors',
  },
  {
    name: 'rot-of-last-batch',
    summary:
      'With exempt: nothing, rot corrupts the most recently synced data of files such as log-#. No fault model requires a system to survive this.',
    causes: ['rot'],
    decisionId: 'fault rot-TARGET #n place',
    budget: 'beyond',
    scenario: 'rot-of-last-batch',
  },
]);

const clockFaults = entriesOf('clock', [
  {
    name: 'clock-skew',
    summary: "A node's wall clock is off by a constant offset.",
    keys: ['clocks.skew'],
    chaosClass: 'clocks',
    decisionId: 'clock NODE skew',
    isCounted: false,
    scenario: 'wall-clocks',
  },
  {
    name: 'clock-drift',
    summary: "Both of a node's clocks run fast or slow.",
    keys: ['clocks.drift'],
    chaosClass: 'clocks',
    decisionId: 'clock NODE drift',
    isCounted: false,
    scenario: 'clock-speed',
  },
]);

const ruleFaults = faultKinds.map(({ verb, keys: _, decisions, ...description }): CatalogueEntry => {
  const decisionId = [`fault ${verb}-TARGET #n happens`, 'gap', 'target', ...decisions].join(', … ');
  return { isCounted: true, ...description, name: verb, decisionId };
});

export const catalogue: readonly CatalogueEntry[] = faultCategories.flatMap((category) =>
  [...ruleFaults, ...networkFaults, ...nodeFaults, ...clientFaults, ...diskFaults, ...clockFaults].filter(
    (entry) => entry.category === category,
  ),
);

export function faultsFor(system: SystemKind | undefined): readonly CatalogueEntry[] {
  return catalogue.filter(({ onlyFor }) => appliesTo(system, onlyFor?.system));
}

/** The names that a scenario's `at-least` may use. */
export const faultCounterNames: readonly string[] = catalogue
  .filter(({ isCounted }) => isCounted)
  .map(({ name }) => name);

/**
 * Returns the fault's class. Returns undefined if the name is not a fault, or if the fault has no class, like `latency`
 * and most consequences of other faults.
 */
export function classOfFault(name: string): FaultClass | undefined {
  return catalogue.find((entry) => entry.name === name)?.chaosClass;
}

/** The name and rate of each random fault. */
export function randomFaultRates(scenario: Scenario): readonly (readonly [string, number])[] {
  return catalogue.flatMap(({ name, rate }) => (rate === undefined ? [] : [[name, rate(scenario)] as const]));
}

type LabeledText = readonly [label: string, text: string];

/** Describes the scenario keys that cause the fault. Their descriptions and defaults come from the schema. */
export function usageOf({ name, keys = [], causes }: CatalogueEntry, system?: SystemKind): readonly LabeledText[] {
  const kind = faultKinds.find(({ verb }) => verb === name);
  if (kind !== undefined) {
    const subject = kind.takes === 'cut' ? 'CUT' : 'TARGET';
    return [
      ['set by', `faults: [{ at: 1s, ${name}: ${subject} }]`],
      ...(kind.takes === 'cut' ? [[subject, `${cutSchema.description}`] as const] : []),
      ...describeKeys(kind.keys, system).map(describeKey),
    ];
  }
  const isPossible = (cause: string) => faultsFor(system).some((entry) => entry.name === cause);
  const settings = scenarioKeys(system).filter(({ path }) => keys.includes(path));
  return [
    ...(causes === undefined ? [] : [['follows from', causes.filter(isPossible).join(', ')] as const]),
    ...settings.map(describeKey),
  ];
}

function describeKey({ path, summary, defaultValue }: KeyDescription): LabeledText {
  return [path, `${summary}${defaultValue === undefined ? '' : ` Default: ${defaultValue}.`}`];
}
