// The types of a parsed scenario. A `…Plan` is one section of the file, with units converted and defaults filled in.

import type { Deadlines, Guarantees, Role, RoomSpec } from '../contract/index.ts';
import type { FaultClass, FaultRule } from '../faults/kinds/index.ts';
import type { Target } from './values/targets.ts';
import type { AtLeast } from './values/timing.ts';
import type { Range } from './values/units.ts';

export type { FaultAction, FaultClass, FaultRule } from '../faults/kinds/index.ts';
export type { ClientTarget, CutShape, EventPattern, Target } from './values/targets.ts';
export type { AtLeast, RepeatedTiming, Timing, TriggeredTiming } from './values/timing.ts';
export type { Range } from './values/units.ts';

/** The latency of packets or disks: the name of a preset, or quantiles in microseconds. */
export type LatencyPlan = string | LatencyQuantiles;

/** Non-decreasing, in microseconds. `min` defaults to half of `p50`. */
export interface LatencyQuantiles {
  readonly minUs: number;
  readonly p50Us: number;
  readonly p90Us: number;
  readonly p99Us: number;
  readonly maxUs: number;
}

/**
 * Roles at the ends of a link: `client-server` if one end is a client, else `gateway-replica` if one is a gateway,
 * else `server-server`.
 */
export type RolePair = 'client-server' | 'gateway-replica' | 'server-server';

/** Latency and random faults of the links between two roles. */
export interface LinkPlan {
  readonly latency: LatencyPlan;
  readonly lossPpm: number;
  readonly duplicatePpm: number;
  /** Fraction of packets delayed by one to four extra median latencies, so that later ones overtake them. */
  readonly reorderPpm: number;
  readonly stragglePpm: number;
  /** Fraction of packets with flipped bits; needs `wire: encoded`. */
  readonly corruptPpm: number;
  readonly bandwidth: BandwidthPlan | undefined;
}

/** The limit of each link and direction. The queue holds at most `bufferBytes`, or a single packet. */
export interface BandwidthPlan {
  readonly bytesPerS: number;
  readonly bufferBytes: number;
}

export interface NetworkPlan extends Readonly<Record<RolePair, LinkPlan>> {
  /** `encoded`: every packet passes through the protocol's codec. */
  readonly wire: 'plain' | 'encoded';
  readonly stragglerUs: Range;
  /** In the order of their names. */
  readonly regions: readonly RegionPlan[];
}

/** Nodes that share a region. For a node without a region the latency of the link's pair of roles applies. */
export interface RegionPlan {
  readonly name: string;
  /** In the order of the file. A role means all its nodes that no region lists by name. */
  readonly members: readonly RegionMember[];
  /** Latencies to other regions. Default: `wan`. */
  readonly to: readonly { readonly region: string; readonly latency: LatencyPlan }[];
}

export type RegionMember = Extract<Target, { kind: 'named' | 'all' }>;

export interface DiskPlan {
  /** `ssd`, `hdd`, or quantiles of one write; a sync takes ten times as long, a read half. */
  readonly latency: LatencyPlan;
  readonly sectorBytes: number;
  /**
   * Fractions of reads, writes and syncs that fail, of syncs that report success but write nothing, and of writes that
   * go to a wrong offset.
   */
  readonly failReadPpm: number;
  readonly failWritePpm: number;
  readonly failSyncPpm: number;
  readonly liePpm: number;
  readonly misdirectPpm: number;
  /** Limit on the total number of failed reads, writes and syncs of each disk. */
  readonly maxErrors?: number;
  /** Fraction of the unsynced sectors that a power loss leaves half written. */
  readonly tearPpm: number;
}

/** Each node draws its own skew in ± skewUs and drift in ± driftPpm. */
export interface ClockPlan {
  readonly skewUs: number;
  readonly driftPpm: number;
}

export interface WorkloadPlan {
  /** Over all clients and rooms. */
  readonly broadcasts: number;
  /** Gap between one broadcast and the next. */
  readonly everyUs: Range;
  /** `even`; `skewed` (a few clients send most messages); or a list of clients, where 1 is `c1`. */
  readonly senders: 'even' | 'skewed' | readonly number[];
  /** Size of a message's body. */
  readonly sizeBytes: Range;
  /** The characters of generated bodies. `unicode` has characters of one to four bytes in UTF-8. */
  readonly alphabet: 'ascii' | 'unicode';
  /** The number of history reads, spread over the time of the broadcasts. `readLimit` is their page size. */
  readonly reads: number;
  readonly readLimit: Range;
  /** The number of joins and leaves, spread over the same time, each with a random client and room. */
  readonly membership: number;
  /** Fraction of the broadcasts that may be refused. Above it, the run is vacuous. */
  readonly refusedPpm: number;
}

/** A scripted operation. `node` is a node's name. */
export interface PlannedOperation {
  readonly atUs: number;
  readonly node: string;
  readonly operation:
    | PlannedBroadcasts
    | { readonly kind: 'join' | 'leave'; readonly room: string }
    | { readonly kind: 'connect' | 'disconnect' }
    | { readonly kind: 'read'; readonly room: string; readonly from: number; readonly limit: number }
    | {
        readonly kind: 'command';
        readonly name: string;
        readonly arguments: Readonly<Record<string, string | number | boolean>>;
      };
}

/** The expected verdict. */
export type Expectation =
  | { readonly kind: 'held' }
  | { readonly kind: 'stuck' }
  /** `names` are kinds of findings, such as `lost`, and checked properties, such as `persisted`. */
  | { readonly kind: 'violated'; readonly names: readonly string[] };

/** Numbers of nodes, rooms and members. Settings of the protocol may add nodes. */
export interface TopologyPlan {
  readonly shards: number;
  readonly replicas: number;
  readonly gateways: number;
  readonly clients: number;
  readonly rooms: readonly RoomSpec[];
  /** Messages kept per room; `Infinity` keeps all. */
  readonly retention: number;
}

/** How the system is healed after the chaos phase, and how long recovery may take. */
export interface HealPlan {
  /** `all`: everything heals. `quorum`: only a quorum of each shard's replicas heals, and the others never do. */
  readonly mode: 'all' | 'quorum';
  /** The recovery deadline: how long the run waits for a missing delivery or response, in virtual time. */
  readonly withinUs: number;
}

/** The name or path of a binary, and its arguments. */
export type Command = readonly [string, ...string[]];

/** A program that runs on one node, or on several. It has either `run` or `exec`. */
export interface ProgramPlan {
  /** Its host name. */
  readonly name: string;
  /**
   * The nodes of its copies: `name`, or `name1`, `name2` and so on. Clients are `c1`, `c2` and so on, over all
   * programs.
   */
  readonly nodes: readonly string[];
  /** How connections to its name are spread over the copies. */
  readonly balance: 'sticky' | 'round-robin';
  /** The file of a Node program, relative to the scenario's folder. */
  readonly run?: string | undefined;
  /** The command of a Linux program. Its paths are relative to the working directory. */
  readonly exec?: Command | undefined;
  /** Prepares the disk of a Linux program before the run. */
  readonly setup?: Command | undefined;
  /** The working directory, relative to the scenario's folder. Undefined: that folder, or the package of `run`. */
  readonly cwd?: string | undefined;
  /** The programs that must be ready before this one starts. */
  readonly after: readonly string[];
  readonly role: Extract<Role, 'server' | 'client'>;
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  /** Content of its disk at the start, by path. One that ends with a slash is an empty folder. */
  readonly files: readonly (readonly [string, string])[];
  /** Time until a supervisor starts it again after it has ended by itself. Undefined: never. */
  readonly restartUs: number | undefined;
  /** Packages whose native addons may be loaded, because they do no I/O. */
  readonly addons: readonly string[];
  /** `chaos` draws no faults for it, and its disk has no random errors. */
  readonly isReliable: boolean;
}

/** A scenario with every default filled in. Times are in microseconds, and fractions in parts per million. */
export interface Scenario {
  readonly name: string;
  readonly summary: string;
  readonly seed: string;
  /** Runs only if its file is named explicitly, not as part of its folder. */
  readonly large?: boolean | undefined;
  readonly protocol: string;
  /** The programs that run in place of a protocol. */
  readonly programs?: readonly ProgramPlan[] | undefined;
  readonly mutant: string | undefined;
  readonly guarantees: Guarantees;
  readonly topology: TopologyPlan;
  /** Settings in the file. The others have their defaults. */
  readonly settings: Readonly<Record<string, number>>;
  readonly network: NetworkPlan;
  readonly disk: DiskPlan;
  readonly clocks: ClockPlan;
  readonly workload: WorkloadPlan;
  readonly operations: readonly PlannedOperation[];
  readonly faults: readonly FaultRule[];
  /** Order of events in the same microsecond. */
  readonly eventOrder: 'fifo' | 'random';
  /** Each seed generates the workload and faults that the file leaves open. Only the generated scenario can run. */
  readonly chaos?: 'everything' | readonly FaultClass[] | undefined;
  /** Time limits for responses and deliveries. For programs, `deliveryUs` is checked only if the file sets it. */
  readonly deadlines: Deadlines & { readonly hasDeliveryDeadline?: true };
  readonly heal: HealPlan;
  /** Bounds on a run. `handlerMs` is the real CPU time that one event may take. */
  readonly limits: { readonly events: number; readonly virtualUs: number; readonly handlerMs: number };
  /** The coverage points that the run must reach. */
  readonly sometimes: readonly string[];
  /** Minimum counts of faults, by their names in the report. */
  readonly atLeast: Readonly<Record<string, AtLeast>>;
  readonly expect: Expectation;
}

/** `count` messages of one client, `everyUs` apart. With `sizeBytes`, their bodies are generated. */
export interface PlannedBroadcasts {
  readonly kind: 'broadcast';
  readonly room: string;
  readonly text: string;
  readonly sizeBytes?: number | undefined;
  readonly count?: number | undefined;
  readonly everyUs?: number | undefined;
}
