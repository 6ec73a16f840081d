// The types of a parsed scenario. A `…Plan` is one section of the file, with units converted and defaults filled in.

import type { Deadlines, Guarantees, Role, RoomSpec } from '../contract/index.ts';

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

/** Inclusive bounds; equal for a fixed value. */
export interface Range {
  readonly min: number;
  readonly max: number;
}

/**
 * The nodes that a fault hits. One node: a name, `leader`, or a random one of a role (`replica`, `gateway`, `client`,
 * `server` (any non-client), `node`). Several: `replicas`, `gateways`, `clients`, `servers`, `nodes` (all of them),
 * `minority`, `majority` (of a shard's replicas), or a list of names. After an event: `it`, the node where the event
 * happened. `gateway-of`: the gateway that a client is connected to, or any gateway if that one cannot be hit. `copy`:
 * a random one of a program's nodes.
 */
export type Target =
  | { readonly kind: 'it' }
  | { readonly kind: 'named'; readonly names: readonly string[] }
  | { readonly kind: 'copy'; readonly program: string; readonly names: readonly string[] }
  | { readonly kind: 'leader'; readonly shard: number | undefined }
  | { readonly kind: 'one'; readonly role: 'replica' | 'gateway' | 'client' | 'server' | 'node' }
  | { readonly kind: 'all'; readonly role: 'replica' | 'gateway' | 'client' | 'server' | 'node' }
  | { readonly kind: 'minority' | 'majority'; readonly shard: number | undefined }
  | { readonly kind: 'gateway-of'; readonly client: ClientTarget };

export type ClientTarget =
  | { readonly kind: 'it' }
  | { readonly kind: 'named'; readonly names: readonly [string] }
  | { readonly kind: 'one'; readonly role: 'client' };

/** When a fault happens: once, repeatedly until the chaos ends, or after an event. */
export type Timing = { readonly kind: 'at'; readonly atUs: number } | RepeatedTiming | TriggeredTiming;

export interface RepeatedTiming {
  readonly kind: 'every';
  readonly everyUs: Range;
  readonly fromUs: number;
  readonly untilUs: number | undefined;
  /** An event that enables the fault, and one that disables it. While disabled, the fault is skipped. */
  readonly between: readonly [EventPattern, EventPattern] | undefined;
}

export interface TriggeredTiming {
  readonly kind: 'after';
  readonly event: EventPattern;
  /** Earlier events do not count. */
  readonly fromUs?: number;
  /** Which of the matching events, from 1. */
  readonly nth: number;
  /** How many consecutive matching events trigger the fault, beginning with the nth. */
  readonly times: number;
  /** 0: at once, before any process learns of the event. */
  readonly delayUs: Range;
}

/** Describes events of a run by kind and nodes. */
export type EventPattern =
  | { readonly kind: 'observed' | 'sometimes'; readonly name: string; readonly of: Target | undefined }
  | {
      readonly kind: 'sent' | 'received';
      readonly packet: string;
      readonly from: Target | undefined;
      readonly to: Target | undefined;
    }
  | { readonly kind: 'wrote' | 'synced'; readonly of: Target };

/** One entry of `faults:`, with exactly one verb, such as `crash`. `durationUs` is the time until the fault ends. */
export type FaultRule = {
  readonly timing: Timing;
  /** Minimum number of these faults; below it the run is vacuous. */
  readonly atLeast: AtLeast | undefined;
} & FaultAction;

export type FaultAction =
  | NodeAction
  | WipeAction
  | SignalAction
  | DeployAction
  | LinkAction
  | ClientAction
  | StormAction
  | BurstAction
  | SlowdownAction
  | ClockAction
  | DiskAction;

/** A fault of nodes. `durationUs` is the time until it ends; unused if it never does. */
export interface ActionOnNodes<Verb extends string> {
  readonly verb: Verb;
  readonly target: Target;
  readonly durationUs: Range;
}

/** A fault of the links that cross a cut. */
export interface ActionOnCut<Verb extends string> {
  readonly verb: Verb;
  readonly cut: CutShape;
  readonly durationUs: Range;
}

export interface NodeAction extends ActionOnNodes<'crash' | 'power-loss' | 'pause'> {
  /** The nodes never restart, not even after the chaos phase. */
  readonly isPermanent?: true;
}

/** The nodes and their disks are permanently lost. */
export type WipeAction = ActionOnNodes<'wipe'>;

/** `durationUs` is the time until the restart, if the signal ends the process. */
export interface SignalAction extends ActionOnNodes<'signal'> {
  readonly name: string;
}

/** `durationUs` is the time for which each node is down. */
export interface DeployAction extends ActionOnNodes<'deploy'> {
  readonly graceUs: Range;
}

export type LinkAction = CutAction | HoldAction | FlapAction | GreyAction | SwizzleAction | HalfOpenAction;

/** Packets over the cut are lost (`partition`), or held until the end (`clog`). */
export type CutAction = ActionOnCut<'partition' | 'clog'>;

/** Packets are held until the event, or for `durationUs` at most. */
export interface HoldAction extends ActionOnCut<'hold'> {
  readonly releaseOn: EventPattern;
}

/** The links are repeatedly down for `downUs` and up for `upUs`. */
export interface FlapAction extends ActionOnCut<'flap'> {
  readonly downUs: Range;
  readonly upUs: Range;
}

/** All links of the target are slow and lossy, both ways. */
export interface GreyAction extends ActionOnNodes<'grey'> {
  readonly lossPpm: number;
  readonly delayUs: Range;
}

/** Each node of the target is clogged with probability 1/2, one after another, and released in another order. */
export type SwizzleAction = ActionOnNodes<'swizzle'>;

/** The links of clients fail in one direction. */
export type HalfOpenAction = ActionOnNodes<'half-open'>;

/**
 * `isolate`: the target on one side, all others on the other. `one-way`: packets from the first group do not
 * reach the second. `bridge`: all others form two halves, and only the target reaches both. `ring`: each node of the
 * target reaches a different majority of it. `zone`: one region and the rest; undefined means a random region.
 * `split`: each node of the target is on a random side. `between`: `a` and `b` do not reach each other.
 */
export type CutShape =
  | { readonly kind: 'bridge' | 'ring' | 'split'; readonly target: Target }
  | { readonly kind: 'zone'; readonly zone: string | undefined }
  | { readonly kind: 'isolate'; readonly target: Target }
  | { readonly kind: 'between'; readonly a: Target; readonly b: Target }
  | { readonly kind: 'one-way'; readonly from: Target; readonly to: Target };

/** Clients disconnect, because their users do. If `isSilent`, their machines lose every packet instead. */
export type ClientAction = ActionOnNodes<'disconnect'> & { readonly isSilent?: true };

/** Clients send extra messages. */
export interface BurstAction extends ActionOnNodes<'burst'> {
  /** For each client, spread evenly over `durationUs`. */
  readonly messages: number;
}

/**
 * Many clients disconnect at once, each with probability `fractionPpm`. They return after `durationUs` plus `jitterUs`.
 */
export interface StormAction extends ActionOnNodes<'storm'> {
  readonly fractionPpm: number;
  readonly jitterUs: Range;
}

/** Faults that make processes slow. `costUs` is the time per event (`slow`), or per packet (`slow-reader`). */
export type SlowdownAction =
  | ActionOnNodes<'stop-reading'>
  | (ActionOnNodes<'slow' | 'slow-reader'> & { readonly costUs: Range });

export type ClockAction =
  | (ActionOnNodes<'clock-step'> & { readonly byUs: Range; readonly direction: 'forward' | 'back' | 'either' })
  | (ActionOnNodes<'clock-freeze'> & { readonly clock: 'wall' | 'monotonic' })
  | (ActionOnNodes<'clock-rate'> & { readonly byPpm: Range; readonly direction: 'fast' | 'slow' | 'either' });

/** Faults of disks. `ageUs` is how far a file is rolled back. */
export type DiskAction =
  | ActionOnNodes<'disk-stall' | 'disk-full'>
  | (ActionOnNodes<'rot'> & { readonly exempt: RotExemption })
  | (ActionOnNodes<'roll-back'> & { readonly ageUs: Range });

/**
 * Data that is exempt from bit rot. `last-batch`: the data of the last sync, because damage there looks like a torn
 * write. `budget`: also data whose corruption is more than the protocol claims to survive (its `FaultBudget`).
 * `nothing`: any byte may rot.
 */
export type RotExemption = 'budget' | 'last-batch' | 'nothing';

/** A minimum count, and the fraction of seeds that must reach it. */
export interface AtLeast {
  readonly count: number;
  /** In parts per million of the seeds; 1,000,000 means every one. */
  readonly ofPpm: number;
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

export type FaultClass = 'network' | 'disconnects' | 'deploys' | 'crashes' | 'power-loss' | 'disk-errors' | 'clocks';
