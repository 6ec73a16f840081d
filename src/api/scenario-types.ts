/** The types of scenario objects. Generated from the schema by test/support/scenario-types.ts. Do not edit. */

export interface ScenarioKeys {
  /** Name of the scenario, [a-z0-9-]+. Default: the file's name; for tutti.yaml, its folder's. */
  readonly name?: string;
  /** Seed of all random decisions. Read as text. Default: 1. */
  readonly seed?: string | number;
  /** A one-sentence summary of the scenario: what happens, and what must hold. */
  readonly summary?: string;
  /** A note about unfinished work. The scenario does not run until this key is removed. */
  readonly todo?: string;
  /** true: the scenario takes long. It runs only if you name its file, and is skipped if you name its folder. */
  readonly large?: boolean;
  /** A compose file or a list of them, relative to the folder of this scenario. Each service becomes a program. Use programs to add keys to a service. */
  readonly compose?: string | readonly string[];
  /** Services and clients that run unchanged. The name of a program is its host name. */
  readonly programs?: {
    readonly [name: string]: {
      /** The file to run, relative to the folder of this scenario: JavaScript or TypeScript. */
      readonly run?: string;
      /** In place of run: the command of any Linux program. $HOSTNAME is the name of its node. */
      readonly exec?: string | readonly string[];
      /** In place of run: a container image, as a name, oci:FOLDER:TAG, docker-archive:FILE or { build: FOLDER }. exec replaces its entrypoint and command, and args its command. */
      readonly image?:
        | string
        | {
            /** The context of the build, relative to the folder of this scenario. */
            readonly build: string;
            /** Relative to the context. Default: Dockerfile. */
            readonly dockerfile?: string;
            /** The stage to build. Default: the last. */
            readonly target?: string;
            /** Build arguments. */
            readonly args?: { readonly [name: string]: string };
          };
      /** With exec or image: a command that prepares the disk, without network. Its result is cached. */
      readonly setup?: string | readonly string[];
      /** With exec or image: the user, as USER or USER:GROUP, by name or number. Default: app (1000), or the image's. */
      readonly user?: string | number;
      /** With exec or image. true: an init process runs as process 1, and forwards signals. false: the program is process 1. Default: false with image, and otherwise true. */
      readonly init?: boolean;
      /** Number of processors that the program sees. Default: 2. */
      readonly cpus?: number;
      /** Memory limit of each instance. Exceeding it ends the run. Default: 512MB of heap with run, and otherwise 2GB. */
      readonly memory?: Memory;
      /** Events per second that each instance handles: new connections, arrivals of data, and closes. Further events wait in a queue. Default: no limit. */
      readonly capacity?: number;
      /** Number of instances, each on a node of its own. 0 leaves the program out. Default: 1, or 3 if users is set. */
      readonly count?: number;
      /** For a client program that uses defineClient: number of virtual users, spread over its instances. Default: one per instance. */
      readonly users?: number;
      /** With users: number of devices per user. Each device is a client, and all log in with the name of the first device. Default: 1. */
      readonly devices?: number;
      /** With count: how connections are spread over the instances. sticky: a client stays with one instance while that instance listens. round-robin: each connection goes to the next instance. dns: the name resolves to all instances. Default: sticky. */
      readonly balance?: 'sticky' | 'round-robin' | 'dns';
      /** client: the program sends or receives messages, and reports through tutti/user. Its instances are always numbered: worker1, worker2. A program named client has the instances c1, c2. Default: server. */
      readonly role?: 'server' | 'client';
      /** Working directory, relative to the folder of this scenario. Default: this folder with exec, the root of the file's package with run. With image, a path in the image. */
      readonly cwd?: string;
      /** The program starts once these programs are ready. A client can also wait until another client has logged in. A mapping gives a condition for each program: started, ready or completed. */
      readonly after?: readonly string[] | { readonly [name: string]: 'started' | 'ready' | 'completed' };
      /** A port, an http URL, or with exec or image a command, that shows when the program is ready. Default: the health check of the image, or any open port. false ignores that health check. A program that exits with code 0 also counts as ready. */
      readonly ready?: number | string | string | readonly string[] | false;
      /** Administrative commands, by name, that operations and chaos can run. Each is a command line to execute on the program's machine, or the word request to pass the command to the program through tutti/user. */
      readonly commands?: { readonly [name: string]: string | readonly string[] | 'request' };
      /** The host name that the program sees. It is also a DNS alias. Default: the name of its node. */
      readonly hostname?: string;
      /** More names for the program in DNS. */
      readonly aliases?: readonly string[];
      /** The signal with which a deploy stops the program. Default: the STOPSIGNAL of the image, or SIGTERM. */
      readonly 'stop-signal'?:
        | 'SIGTERM'
        | 'SIGINT'
        | 'SIGQUIT'
        | 'SIGHUP'
        | 'SIGUSR1'
        | 'SIGUSR2'
        | 'SIGWINCH'
        | 'SIGKILL';
      /** Time from the stop signal to SIGKILL. Default: 10s. */
      readonly 'stop-grace'?: Duration;
      /** Arguments of the command line. */
      readonly args?: readonly string[];
      /** Environment variables. The program also gets HOME, HOSTNAME, PATH and the variables of its image, but none from the real machine. */
      readonly env?: { readonly [name: string]: string };
      /** Files on its disk at the start, by path from cwd. A path that ends with / is an empty folder. */
      readonly files?: { readonly [name: string]: string };
      /** With exec or image: files and folders of the project, as { /path/in/machine: ./path }. Writes go to the simulated disk. */
      readonly mounts?: { readonly [name: string]: string };
      /** With image: folders that exist at the start. They keep the image's files, even if they are inside a path of mounts. */
      readonly volumes?: readonly string[];
      /** Volumes that programs and their instances share, as { /path/in/machine: NAME }. A volume starts with the files of the first program that has files at the mount path. */
      readonly shared?: {
        readonly [name: string]:
          | string
          | {
              /** The name of the volume. */
              readonly volume: string;
              /** The folder of the volume to mount. Default: all of it. */
              readonly subpath?: string;
              /** true: this program's files at the mount path are not copied into the volume. */
              readonly nocopy?: boolean;
            };
      };
      /** Gives this program the volumes and mounts of the listed programs, at the same paths. PROGRAM:ro makes them read-only. */
      readonly 'volumes-from'?: readonly string[];
      /** With exec or image: folders in memory. They have no disk faults, and are empty after each restart. */
      readonly tmpfs?: readonly string[];
      /** With exec or image: paths in which each write fails with EROFS. Other mounts below them stay writable. */
      readonly 'read-only'?: readonly string[];
      /** Delay before a supervisor restarts the program after it has exited by itself. Default: never. */
      readonly restart?: Duration;
      /** With restart: which exits cause a restart. exit: all. failure: all but exit code 0. Default: exit. */
      readonly 'restart-on'?: 'exit' | 'failure';
      /** The next version of the program, which an upgrade fault deploys. */
      readonly upgrade?: {
        /** Replaces the program's run. The working directory stays. */
        readonly run?: string;
        /** Replaces the program's exec. */
        readonly exec?: string | readonly string[];
        /** Replaces the program's image. */
        readonly image?:
          | string
          | {
              /** The context of the build, relative to the folder of this scenario. */
              readonly build: string;
              /** Relative to the context. Default: Dockerfile. */
              readonly dockerfile?: string;
              /** The stage to build. Default: the last. */
              readonly target?: string;
              /** Build arguments. */
              readonly args?: { readonly [name: string]: string };
            };
        /** Replaces the program's args. */
        readonly args?: readonly string[];
        /** Merged over the program's env. */
        readonly env?: { readonly [name: string]: string };
      };
      /** true: chaos injects no faults into this program, and its disk has no errors. Default: false. */
      readonly reliable?: boolean;
      /** Packages whose native addons the program may load. List only addons that compute and do no I/O. */
      readonly addons?: readonly string[];
    };
  };
  /** The protocol to run: a name, or a file such as ./my-protocol.ts, relative to the folder of this scenario. */
  readonly protocol?: string;
  /** Known-bad variant of the protocol to run. */
  readonly mutant?: string;
  /** What the system claims. Default: the protocol's own claims, or atomic broadcast. */
  readonly guarantees?: {
    /** at-least-once tolerates duplicates. at-most-once tolerates losses that a fault can explain. */
    readonly delivery?: 'exactly-once' | 'at-least-once' | 'at-most-once';
    /** Order of first deliveries: none, or one or a list of total (receivers agree), per-sender, causal and real-time. The default is all four, and none with `to: one`. */
    readonly order?:
      | 'none'
      | 'total'
      | 'per-sender'
      | 'causal'
      | 'real-time'
      | readonly ('total' | 'per-sender' | 'causal' | 'real-time')[];
    /** false: the all-or-nothing and order checks ignore deliveries at clients that crash and never restart. */
    readonly uniform?: boolean;
    /** Receivers of a message: members (all of them), subscribed (durable subscriptions), connected (pub/sub) or one (a work queue). */
    readonly to?: 'members' | 'subscribed' | 'connected' | 'one';
    /** Messages survive restarts of servers. With at-most-once or `to: connected` the default is false. */
    readonly persisted?: boolean;
    /** The old messages that a client without stored state must get: all, a number of the newest (100), those of a recent period (1d), or none. The default is none, unless messages go to members and are persisted. For a protocol, set topology.retention. */
    readonly history?: 'all' | 'none' | number | (string & {});
  };
  /** The faults that the system claims to survive. Default: the protocol's own. */
  readonly model?: {
    /** fair-loss: packets are lost, duplicated and reordered. reliable: between correct nodes each arrives once, so a partition only delays it. fifo: also in order. */
    readonly links?: 'fair-loss' | 'reliable' | 'fifo';
    /** crash-recovery: a crashed node restarts. crash-stop: it never returns. none: no node crashes. */
    readonly failures?: 'crash-recovery' | 'crash-stop' | 'none';
    /** perfect: under crash-stop, each process learns of each crash, and never suspects a running node. */
    readonly detector?: 'none' | 'perfect';
    /** How many servers and peers may be down or recovering at once: all, minority or a number. */
    readonly faulty?: 'all' | 'minority' | number;
    /** How many servers may be lost permanently, with their disks. For a protocol: a number or minority, of each shard. For programs: { count: 1, of: [primary, standby] }, or a list of these. */
    readonly lost?:
      | 'minority'
      | number
      | {
          /** How many of them may be lost. Default: 1. */
          readonly count?: number;
          /** Server programs, or their instances. */
          readonly of: readonly string[];
        }
      | readonly {
          /** How many of them may be lost. Default: 1. */
          readonly count?: number;
          /** Server programs, or their instances. */
          readonly of: readonly string[];
        }[];
    /** How many voting replicas of a shard may have corrupted data on disk. */
    readonly damaged?: number;
  };
  /** Nodes, rooms and members. */
  readonly topology?: {
    /** Number of shards. Each room belongs to one. Default: 1. */
    readonly shards?: number;
    /** Replicas per shard. Default: 3. */
    readonly replicas?: number;
    /** Number of gateways: nodes between clients and replicas. Default: 2. */
    readonly gateways?: number;
    /** Number of servers in each of the protocol's tiers, such as { web: 3 }. The protocol has the defaults. */
    readonly tiers?: { readonly [name: string]: number };
    /** Number of clients. The clients of a protocol are named c1, c2, … Default with programs: all instances or virtual users of the client programs. Default: 12. */
    readonly clients?: number;
    /** Rooms: a number (they are named general, random, room-3, …), a list of names, or names with { members }. Default: 3. */
    readonly rooms?:
      | number
      | readonly string[]
      | {
          readonly [name: string]: {
            /** Initial members of this room. Default: topology.members. */
            readonly members?: 'all' | 'none' | 'skewed' | number | readonly string[];
          } | null;
        };
    /** Initial members of each room: all, none, skewed (1/n of all clients in the nth room), a number (the first clients), or a list of clients. Default: all. */
    readonly members?: 'all' | 'none' | 'skewed' | number | readonly string[];
    /** Number of messages that the protocol must keep in each room, or all. Default: all. */
    readonly retention?: 'all' | number;
  };
  /** Settings of the protocol, by name. */
  readonly settings?: { readonly [name: string]: number };
  /** Latency and random faults of the network. */
  readonly network?: {
    /** Packet latency: lan, zone, wan, mobile or quantiles { p50, p90, p99, max }; for all links or by pair of roles. Default: zone. */
    readonly latency?:
      | 'lan'
      | 'zone'
      | 'wan'
      | 'mobile'
      | {
          /** Minimum. Default: half of p50. */
          readonly min?: Duration;
          /** Median. */
          readonly p50: Duration;
          /** 90th percentile. */
          readonly p90: Duration;
          /** 99th percentile. */
          readonly p99: Duration;
          /** Maximum. */
          readonly max: Duration;
        }
      | {
          /** Links with a client at one end. */
          readonly 'client-server'?:
            | 'lan'
            | 'zone'
            | 'wan'
            | 'mobile'
            | {
                /** Minimum. Default: half of p50. */
                readonly min?: Duration;
                /** Median. */
                readonly p50: Duration;
                /** 90th percentile. */
                readonly p90: Duration;
                /** 99th percentile. */
                readonly p99: Duration;
                /** Maximum. */
                readonly max: Duration;
              };
          /** Links between a gateway and a replica. */
          readonly 'gateway-replica'?:
            | 'lan'
            | 'zone'
            | 'wan'
            | 'mobile'
            | {
                /** Minimum. Default: half of p50. */
                readonly min?: Duration;
                /** Median. */
                readonly p50: Duration;
                /** 90th percentile. */
                readonly p90: Duration;
                /** 99th percentile. */
                readonly p99: Duration;
                /** Maximum. */
                readonly max: Duration;
              };
          /** All other links: between replicas, or between server programs. */
          readonly 'server-server'?:
            | 'lan'
            | 'zone'
            | 'wan'
            | 'mobile'
            | {
                /** Minimum. Default: half of p50. */
                readonly min?: Duration;
                /** Median. */
                readonly p50: Duration;
                /** 90th percentile. */
                readonly p90: Duration;
                /** 99th percentile. */
                readonly p99: Duration;
                /** Maximum. */
                readonly max: Duration;
              };
        };
    /** Fraction of packets lost, for all links or by pair of roles. Default: 0%. */
    readonly loss?:
      | Fraction
      | {
          /** Links with a client at one end. */
          readonly 'client-server'?: Fraction;
          /** Links between a gateway and a replica. */
          readonly 'gateway-replica'?: Fraction;
          /** All other links: between replicas, or between server programs. */
          readonly 'server-server'?: Fraction;
        };
    /** Fraction of packets that arrive twice, for all links or by pair of roles. Default: 0%. */
    readonly duplicate?:
      | Fraction
      | {
          /** Links with a client at one end. */
          readonly 'client-server'?: Fraction;
          /** Links between a gateway and a replica. */
          readonly 'gateway-replica'?: Fraction;
          /** All other links: between replicas, or between server programs. */
          readonly 'server-server'?: Fraction;
        };
    /** Fraction of packets that later packets overtake, for all links or by pair of roles. Default: 0%. */
    readonly reorder?:
      | Fraction
      | {
          /** Links with a client at one end. */
          readonly 'client-server'?: Fraction;
          /** Links between a gateway and a replica. */
          readonly 'gateway-replica'?: Fraction;
          /** All other links: between replicas, or between server programs. */
          readonly 'server-server'?: Fraction;
        };
    /** Fraction of packets that arrive a second time, much later, for all links or by pair of roles. Default: 0%. */
    readonly straggle?:
      | Fraction
      | {
          /** Links with a client at one end. */
          readonly 'client-server'?: Fraction;
          /** Links between a gateway and a replica. */
          readonly 'gateway-replica'?: Fraction;
          /** All other links: between replicas, or between server programs. */
          readonly 'server-server'?: Fraction;
        };
    /** Delay of the late duplicates that straggle causes. Default: 10s..10m. */
    readonly 'straggle-delay'?: DurationRange;
    /** encoded: every packet is encoded to bytes and decoded. plain: packets stay objects. Default: plain. */
    readonly wire?: 'plain' | 'encoded';
    /** Fraction of packets in which one to three bits flip (needs wire: encoded), for all links or by pair of roles. Default: 0%. */
    readonly corrupt?:
      | Fraction
      | {
          /** Links with a client at one end. */
          readonly 'client-server'?: Fraction;
          /** Links between a gateway and a replica. */
          readonly 'gateway-replica'?: Fraction;
          /** All other links: between replicas, or between server programs. */
          readonly 'server-server'?: Fraction;
        };
    /** Bandwidth of each link and direction: { rate, buffer }, for all links or by pair of roles. */
    readonly bandwidth?:
      | {
          /** Bytes per second: 800B/s, 100KiB/s, 1MiB/s. */
          readonly rate: Rate;
          /** Size of the queue. Packets that do not fit are dropped. Default: 64KiB. */
          readonly buffer?: Size;
        }
      | {
          /** Links with a client at one end. */
          readonly 'client-server'?: {
            /** Bytes per second: 800B/s, 100KiB/s, 1MiB/s. */
            readonly rate: Rate;
            /** Size of the queue. Packets that do not fit are dropped. Default: 64KiB. */
            readonly buffer?: Size;
          };
          /** Links between a gateway and a replica. */
          readonly 'gateway-replica'?: {
            /** Bytes per second: 800B/s, 100KiB/s, 1MiB/s. */
            readonly rate: Rate;
            /** Size of the queue. Packets that do not fit are dropped. Default: 64KiB. */
            readonly buffer?: Size;
          };
          /** All other links: between replicas, or between server programs. */
          readonly 'server-server'?: {
            /** Bytes per second: 800B/s, 100KiB/s, 1MiB/s. */
            readonly rate: Rate;
            /** Size of the queue. Packets that do not fit are dropped. Default: 64KiB. */
            readonly buffer?: Size;
          };
        };
    /** Regions by name: { nodes, to }. */
    readonly regions?: {
      readonly [name: string]: {
        /** Nodes in this region: r1, c1..c20, clients. */
        readonly nodes: readonly string[];
        /** Latency to other regions. Default: wan. */
        readonly to?: {
          readonly [name: string]:
            | 'lan'
            | 'zone'
            | 'wan'
            | 'mobile'
            | {
                /** Minimum. Default: half of p50. */
                readonly min?: Duration;
                /** Median. */
                readonly p50: Duration;
                /** 90th percentile. */
                readonly p90: Duration;
                /** 99th percentile. */
                readonly p99: Duration;
                /** Maximum. */
                readonly max: Duration;
              };
        };
      };
    };
  };
  /** Latency and random faults of the disks. */
  readonly disk?: {
    /** Latency of a write: ssd, hdd or quantiles. A sync takes ten times as long, a read half as long. Default: ssd. */
    readonly latency?:
      | 'ssd'
      | 'hdd'
      | {
          /** Minimum. Default: half of p50. */
          readonly min?: Duration;
          /** Median. */
          readonly p50: Duration;
          /** 90th percentile. */
          readonly p90: Duration;
          /** 99th percentile. */
          readonly p99: Duration;
          /** Maximum. */
          readonly max: Duration;
        };
    /** Sector size. A power loss keeps or loses whole sectors. Default: 512B. */
    readonly sector?: Size;
    /** Fraction of reads that fail. Default: 0%. */
    readonly 'fail-read'?: Fraction;
    /** Fraction of writes, truncations, renames and removals that fail. A failed operation may still have taken effect. Default: 0%. */
    readonly 'fail-write'?: Fraction;
    /** Fraction of syncs that fail. The cache marks the data as clean, and may evict it. Default: 0%. */
    readonly 'fail-sync'?: Fraction;
    /** Fraction of syncs that report success but write nothing. Default: 0%. */
    readonly lie?: Fraction;
    /** Fraction of unsynced sectors that a power loss leaves half written. Default: 0%. */
    readonly tear?: Fraction;
  };
  /** Errors of the clocks. */
  readonly clocks?: {
    /** Largest error of a wall clock, in either direction. Default: 0s. */
    readonly skew?: Duration;
    /** Largest drift of a clock, fast or slow. Default: 0ppm. */
    readonly drift?: Fraction;
  };
  /** The date on which each run begins, at 00:00 UTC. Default: 2026-01-01. */
  readonly 'start-date'?: string;
  /** Generated operations: broadcasts, reads, joins and leaves. */
  readonly workload?: {
    /** Number of generated messages. With a broadcast in operations and no `every`, the default is 0. Default: 100. */
    readonly broadcasts?: number;
    /** Time between one broadcast and the next: 5ms or 2ms..9ms. Default: 10ms. */
    readonly every?: DurationRange;
    /** Who broadcasts: even, skewed (a few clients send most messages), or a list of clients or programs. Default: even. */
    readonly senders?: 'even' | 'skewed' | readonly string[];
    /** Size of a message's body. Default: 16B..200B. */
    readonly size?: SizeRange;
    /** The largest message that the system must acknowledge or reject; it may ignore larger ones. `chaos` sets this when it tries sizes that you have not configured. */
    readonly 'guaranteed-size'?: Size;
    /** The characters in generated message bodies. Each value includes the previous ones: ascii, unicode (up to four bytes in UTF-8), punctuation (all ASCII symbols, tabs, invisible characters, equal bodies), multiline (LF, U+0085, U+2028, U+2029). Default: ascii. */
    readonly alphabet?: 'ascii' | 'unicode' | 'punctuation' | 'multiline';
    /** Number of history reads, spread over the same period as the broadcasts. Default: 0. */
    readonly reads?: number;
    /** Largest fraction of broadcasts that the system may reject. If it rejects more, the run is inconclusive. Default: 10%. */
    readonly rejected?: Fraction;
    /** Number of joins and leaves, spread over the same period as the broadcasts. Default: 0. */
    readonly membership?: number;
  };
  /** Scripted operations. Scripted broadcasts replace the default of workload.broadcasts. */
  readonly operations?: readonly ScenarioOperation[];
  /** Planned faults. See tutti list faults. */
  readonly faults?: readonly ScenarioFault[];
  /** Settings for the faults with when: adversary. */
  readonly adversary?: {
    /** How long the protocol takes to react to a failure. Faults last a few times as long. Default: 300ms. */
    readonly timeout?: Duration;
    /** The attack lasts this long, or until the workload has ended. Default: 0s. */
    readonly for?: Duration;
    /** The most messages that the adversary sends itself. Default: 0. */
    readonly broadcasts?: number;
    /** The commands that the adversary may give. */
    readonly commands?: readonly {
      /** The node that gets the command. */
      readonly node: string;
      /** Name of the command. */
      readonly command: string;
      /** Arguments of the command, by name. */
      readonly arguments?: { readonly [name: string]: string | number | boolean };
    }[];
  };
  /** The fault classes that generated tests and random runs may inject: everything, or a list of network, disconnects, tabs, deploys, crashes, power-loss, posix-power-loss, disk-errors, clocks. */
  readonly chaos?:
    | 'everything'
    | readonly (
        | 'network'
        | 'disconnects'
        | 'tabs'
        | 'deploys'
        | 'crashes'
        | 'power-loss'
        | 'posix-power-loss'
        | 'disk-errors'
        | 'clocks'
      )[];
  /** Accepted findings: { finding, after, reason }. They do not fail a run. tutti accept writes them. */
  readonly known?: readonly {
    /** The kind of the finding, such as lost, or a check without a kind, such as threw. */
    readonly finding: string;
    /** The program that fails. */
    readonly program?: string;
    /** The exit code of the program, or the signal that ends it. */
    readonly status?: number | string;
    /** The innermost function of your code on the stack of the error. */
    readonly function?: string;
    /** The fault class that precedes the finding, no-fault, or any. network+crashes requires both classes. */
    readonly after: string;
    /** Why the finding is acceptable, or its ticket. */
    readonly reason: string;
  }[];
  /** Order of events in the same microsecond: fifo or random. Default: fifo. */
  readonly 'event-order'?: 'fifo' | 'random';
  /** Time limits for the liveness and bounded-latency checks. */
  readonly deadlines?: {
    /** Longest time without a response to a broadcast or an earlier request, while no fault interferes. Default: 5s. */
    readonly response?: Duration;
    /** Maximum time for a connected client to get its next message, and for a client to connect. For programs, it is checked only if the scenario sets it. Default: 5s. */
    readonly delivery?: Duration;
  };
  /** Which nodes recover when the faults end, and how long recovery may take. */
  readonly heal?: {
    /** After the faults have ended: how long to wait without progress for a missing delivery or response. Default: 10s. */
    readonly within?: Duration;
    /** Which nodes recover when the faults end. all: every node, except nodes that never return. quorum: only clients, gateways and a quorum of each shard; the other replicas stay faulty or crash, and the system must work without them. Default: all. */
    readonly mode?: 'all' | 'quorum';
  };
  /** The checks at the end of a run. */
  readonly 'final-reads'?: {
    /** true: at the end of a run, all servers that are not reliable crash, and a fresh client reads the history again. chaos sets it if persistence is claimed and crashes are allowed. Default: false. */
    readonly crash?: boolean;
  };
  /** Limits on the length of a run, and on the faults that chaos generates. */
  readonly limits?: {
    /** Maximum number of simulator events in a run. Default: 20000000. */
    readonly events?: number;
    /** Maximum virtual time of a run. With chaos, tutti raises the default as needed. Default: 30m. */
    readonly virtual?: Duration;
    /** Maximum length of a fault (such as a client being offline) or of an idle period, in generated tests and in variations of a failure. Default: 14d. */
    readonly absence?: Duration;
    /** Largest jump of a wall clock that chaos may inject. Default: 14d. */
    readonly 'clock-step'?: Duration;
    /** Maximum CPU time for handling one event, such as a packet or a timer. Default: 10s. */
    readonly handler?: Duration;
  };
  /** Names of rare events that the code under test must report. If one never happens, the run is inconclusive. */
  readonly sometimes?: readonly string[];
  /** Minimum number of times that each named fault must happen. With fewer, the run is inconclusive. 0: the fault need not happen. */
  readonly 'at-least'?: { readonly [name: string]: ScenarioAtLeast };
  /** Expected result: passed, stuck, a kind of finding such as lost, or { violated: [duplicated, persisted] }. Default: passed. */
  readonly expect?:
    | 'passed'
    | 'lost'
    | 'not-delivered'
    | 'duplicated'
    | 'out-of-order'
    | 'altered'
    | 'unexpected'
    | 'not-durable'
    | 'late'
    | 'unresolved'
    | 'stuck'
    | 'lost-update'
    | 'diverged'
    | 'reverted'
    | {
        /** The kinds of findings, or the violated properties, to expect. The run must show at least one of them, and no others. */
        readonly violated: readonly string[];
      };
}

export type ScenarioTarget =
  | 'it'
  | 'chosen'
  | 'leader'
  | 'minority'
  | 'majority'
  | 'replica'
  | 'gateway'
  | 'client'
  | 'server'
  | 'node'
  | 'replicas'
  | 'gateways'
  | 'clients'
  | 'servers'
  | 'nodes'
  | (string & {})
  | readonly string[]
  | {
      /** The node that leads a shard. */
      readonly leader: {
        /** Number of the shard, from 1. */
        readonly shard: number;
      };
    }
  | {
      /** The gateway of this client; any gateway if it is not connected. */
      readonly 'gateway-of': 'client' | 'it' | (string & {});
    };

export type ScenarioEvent =
  | {
      /** An observation that a process reports. */
      readonly observed:
        | 'broadcast'
        | 'outcome'
        | 'delivered'
        | 'listed'
        | 'resumed'
        | 'truncated'
        | 'connected'
        | 'disconnected'
        | 'subscribed'
        | 'unsubscribed'
        | 'readStarted'
        | 'readReturned'
        | 'applied'
        | 'restored'
        | 'memberJoined'
        | 'memberLeft'
        | 'becameLeader'
        | 'recoveryEnded'
        | 'custom';
      /** The nodes that report it. Default: any. */
      readonly of?: ScenarioTarget;
    }
  | {
      /** A rare event that the protocol reports. */
      readonly sometimes: string;
      /** The nodes where it happens. Default: any. */
      readonly of?: ScenarioTarget;
    }
  | {
      /** A packet of this kind is sent and not lost. For a program, data is a write to a connection. */
      readonly sent: string;
      /** Its senders. Default: any. */
      readonly from?: ScenarioTarget;
      /** Its receivers. Default: any. */
      readonly to?: ScenarioTarget;
    }
  | {
      /** A packet of this kind arrives. The fault is injected before the process handles the packet. */
      readonly received: string;
      /** Its senders. Default: any. */
      readonly from?: ScenarioTarget;
      /** Its receivers. Default: any. */
      readonly to?: ScenarioTarget;
    }
  | {
      /** One of these nodes has created a file or a directory (programs only). The fault is injected before the process gets the result. */
      readonly created: ScenarioTarget;
    }
  | {
      /** One of these nodes has written to a file. The fault is injected before the process gets the result. */
      readonly wrote: ScenarioTarget;
    }
  | {
      /** One of these nodes has written to several 4 KiB blocks of a file at once, so that a power loss can tear the write. The fault is injected before the process gets the result. */
      readonly 'wrote-across-blocks': ScenarioTarget;
    }
  | {
      /** One of these nodes has truncated a file. The fault is injected before the process gets the result. */
      readonly truncated: ScenarioTarget;
    }
  | {
      /** One of these nodes has synced a file. The fault is injected before the process gets the result. */
      readonly synced: ScenarioTarget;
    }
  | {
      /** One of these nodes has renamed a file. The fault is injected before the process gets the result. */
      readonly renamed: ScenarioTarget;
    }
  | {
      /** One of these nodes has removed a file. The fault is injected before the process gets the result. */
      readonly removed: ScenarioTarget;
    }
  | {
      /** One of these nodes has synced a directory. The fault is injected before the process gets the result. */
      readonly 'synced-directory': ScenarioTarget;
    }
  | {
      /** One of these nodes is about to send, or to call its disk. A crash is injected before that call. */
      readonly 'crash-point': ScenarioTarget;
    };

export type ScenarioAtLeast =
  | number
  | {
      /** Minimum count. Default: 1. */
      readonly count?: number;
      /** Fraction of seeds that must reach the count. */
      readonly of: Fraction;
    };

export type ScenarioCut =
  | {
      /** These nodes on one side, all others on the other. */
      readonly isolate: ScenarioTarget;
    }
  | {
      /** No packet passes between these two groups. */
      readonly between: readonly [ScenarioTarget, ScenarioTarget];
    }
  | {
      /** Packets from these nodes do not reach the nodes in `to`. */
      readonly from: ScenarioTarget;
      /** The receivers. The other direction works. */
      readonly to: ScenarioTarget;
    }
  | {
      /** All other nodes form two halves. Only these nodes reach both. */
      readonly bridge: ScenarioTarget;
    }
  | {
      /** Each of these nodes can reach a majority of them, but no two reach the same majority. */
      readonly ring: ScenarioTarget;
    }
  | {
      /** Each of these nodes is put on a random side of the partition. */
      readonly split: ScenarioTarget;
    }
  | {
      /** A region of network.regions on one side, all others on the other; or any, for a random region. */
      readonly zone: string;
    };

export type ScenarioFault = {
  /** Once, at this virtual time. */
  readonly at?: Duration;
  /** Repeatedly: the time between one fault and the next, such as 400ms..900ms. */
  readonly every?: DurationRange;
  /** With every or after: not before this time. Default: 0s. */
  readonly from?: Duration;
  /** With every or after: not after this time. Default: the end of the fault-injection phase. */
  readonly until?: Duration;
  /** With every: two events. The fault is injected only between the first event and the second. */
  readonly between?: readonly [ScenarioEvent, ScenarioEvent];
  /** Injects the fault after an event, such as a report of a process, a packet or a sync. */
  readonly after?: ScenarioEvent;
  /** With after: which occurrence of the event triggers the fault. Default: the first. */
  readonly nth?: number;
  /** With after: how many occurrences of the event each trigger the fault. Default: 1. */
  readonly times?: number;
  /** With after: the delay between the event and the fault. Default: none, so a crash happens before the next send or disk call. */
  readonly wait?: DurationRange;
  /** The adversary injects the fault, and may end it early. */
  readonly when?: 'adversary';
  /** Minimum number of these faults in a run; below it the run is inconclusive. Default: 1. */
  readonly 'at-least'?: ScenarioAtLeast;
} & (
  | {
      /** The process is killed. All data that it wrote is kept, synced or not. */
      readonly crash: ScenarioTarget;
      /** Time until a new process boots. never: the node stays down, even after all other faults have ended. Default: 50ms..500ms. */
      readonly restart?: DurationRange | 'never';
    }
  | {
      /** Nodes lose power at the same time. Their processes are killed, and any part of their unsynced data may be lost. */
      readonly 'power-loss': ScenarioTarget;
      /** Time until power returns. never: the node stays down, even after all other faults have ended. Default: 50ms..500ms. */
      readonly restart?: DurationRange | 'never';
      /** posix keeps only what fsync guarantees. Default: ext4. */
      readonly 'file-system'?: 'ext4' | 'posix';
      /** The unsynced changes that are lost: some, at random; all; data, but no names and truncations; or the tail of each file's last write, after its first 4 KiB block. Default: some. */
      readonly loses?: 'some' | 'all' | 'data' | 'tail';
    }
  | {
      /** The process is paused: packets queue, timers fire late. */
      readonly pause: ScenarioTarget;
      /** Time until the process resumes. Default: 100ms..1s. */
      readonly for?: DurationRange;
    }
  | {
      /** A node loses its disk and never comes back. No guarantee applies to it any more. */
      readonly wipe: ScenarioTarget;
    }
  | {
      /** A program gets a signal. If that ends the process, a new one starts. */
      readonly signal: ScenarioTarget;
      /** The signal. For SIGKILL use crash, for SIGSTOP use pause. Default: SIGTERM. */
      readonly name?: 'SIGTERM' | 'SIGINT' | 'SIGQUIT' | 'SIGHUP' | 'SIGUSR1' | 'SIGUSR2';
      /** If the signal ends the process: time until a new one starts. Default: 50ms..500ms. */
      readonly restart?: DurationRange;
    }
  | {
      /** A rolling restart: the instances of a program are stopped and restarted one by one, each after the previous one is ready. */
      readonly deploy: ScenarioTarget;
      /** Time from the stop signal to SIGKILL. Default: the program's stop-grace. */
      readonly grace?: DurationRange;
      /** Time from the end of a process to the start of the new one. Default: 50ms..500ms. */
      readonly restart?: DurationRange;
    }
  | {
      /** A rolling deploy of the version in the program's upgrade key. Each instance keeps its disk. */
      readonly upgrade: ScenarioTarget;
      /** Time from the stop signal to SIGKILL. Default: the program's stop-grace. */
      readonly grace?: DurationRange;
      /** Time from the end of a process to the start of the new one. Default: 50ms..500ms. */
      readonly restart?: DurationRange;
    }
  | {
      /** One TCP connection is reset at both ends. With { from, to }, only the `to` end is reset, and the `from` end notices when it next sends. Where: { isolate: a }, { between: [a, b] }, { from: a, to: b }, { bridge: a }, { ring: several }, { split: several } or { zone: eu }. */
      readonly reset: ScenarioCut;
    }
  | {
      /** A client disconnects, and connects again later. */
      readonly disconnect: ScenarioTarget;
      /** Time until it connects again. Default: 100ms..1s. */
      readonly for?: DurationRange;
      /** Packets vanish and no connection is reset, as on a phone without signal. Default: false. */
      readonly silent?: boolean;
    }
  | {
      /** Many clients disconnect at the same moment, and connect again within a small window. */
      readonly storm: ScenarioTarget;
      /** Probability for each client. Default: 100%. */
      readonly fraction?: Fraction;
      /** Time until the first client connects again. Default: 100ms..1s. */
      readonly for?: DurationRange;
      /** Additional delay of each client. Default: 0ms..50ms. */
      readonly jitter?: DurationRange;
    }
  | {
      /** A process takes extra time to handle each event, so events queue up. */
      readonly slow: ScenarioTarget;
      /** Time per handler. Default: 1ms..5ms. */
      readonly cost?: DurationRange;
      /** Time until normal speed. Default: 200ms..2s. */
      readonly for?: DurationRange;
    }
  | {
      /** A client receives no packets; its timers and requests continue. */
      readonly 'stop-reading': ScenarioTarget;
      /** Time until the client receives all queued packets at once. Default: 300ms..2s. */
      readonly for?: DurationRange;
    }
  | {
      /** A client that uses defineClient receives messages, but delays reporting and acknowledging them. The rest of the client keeps running. */
      readonly 'slow-handler': ScenarioTarget;
      /** Time until the client reports the delayed messages, in order. Default: 1s..15s. */
      readonly for?: DurationRange;
    }
  | {
      /** The simulated user of a web page (definePage) reloads the page. */
      readonly reload: ScenarioTarget;
    }
  | {
      /** The simulated user of a web page (definePage) opens a second tab and works in it. The first tab is hidden. */
      readonly 'second-tab': ScenarioTarget;
      /** Time until the user closes the second tab and returns to the first. Default: 1s..5s. */
      readonly for?: DurationRange;
    }
  | {
      /** The simulated user of a web page (definePage) leaves the tab in the background, and types nothing. */
      readonly 'hide-tab': ScenarioTarget;
      /** Time until the user returns. Default: 1s..15s. */
      readonly for?: DurationRange;
    }
  | {
      /** The simulated user of a web page (definePage) quits the browser. The browser profile stays on the disk. */
      readonly 'restart-browser': ScenarioTarget;
      /** Time until the user starts the browser again. Default: 1s..5s. */
      readonly for?: DurationRange;
    }
  | {
      /** A node's wall clock jumps forward or back, permanently. The monotonic clock is not affected. */
      readonly 'clock-step': ScenarioTarget;
      /** Size of the jump. Default: 1s..1m. */
      readonly by?: DurationRange;
      /** Direction. Default: either. */
      readonly direction?: 'forward' | 'back' | 'either';
    }
  | {
      /** One clock of a node stops for a while. */
      readonly 'clock-freeze': ScenarioTarget;
      /** The clock that stops. While the monotonic clock is stopped, no timer fires. Default: wall. */
      readonly clock?: 'wall' | 'monotonic';
      /** Time until the clock resumes from where it stopped. Default: 200ms..2s. */
      readonly for?: DurationRange;
    }
  | {
      /** Nodes are cut off from others. Packets in flight still arrive. Where: { isolate: a }, { between: [a, b] }, { from: a, to: b }, { bridge: a }, { ring: several }, { split: several } or { zone: eu }. */
      readonly partition: ScenarioCut;
      /** Time until the partition heals. Default: 200ms..2s. */
      readonly for?: DurationRange;
      /** Only packets of this kind. Default: all. */
      readonly packets?: string;
    }
  | {
      /** Packets on a link are held, and all arrive when the clog is released. Where: { isolate: a }, { between: [a, b] }, { from: a, to: b }, { bridge: a }, { ring: several }, { split: several } or { zone: eu }. */
      readonly clog: ScenarioCut;
      /** Time until all held packets are released at once. Default: 200ms..2s. */
      readonly for?: DurationRange;
      /** Only packets of this kind. Default: all. */
      readonly packets?: string;
    }
  | {
      /** The links of these nodes become slow and lossy, but still work. */
      readonly grey: ScenarioTarget;
      /** Additional fraction of packets lost. Default: 20%. */
      readonly loss?: Fraction;
      /** Additional latency of each packet. Default: 10ms..100ms. */
      readonly delay?: DurationRange;
      /** Only this fraction of the packets gets the delay. Default: all. */
      readonly late?: Fraction;
      /** Time until the links are normal. Default: 500ms..2s. */
      readonly for?: DurationRange;
    }
  | {
      /** No disk operation completes until the stall ends. */
      readonly 'disk-stall': ScenarioTarget;
      /** Time until the disk continues. Default: 100ms..1s. */
      readonly for?: DurationRange;
    }
  | {
      /** No file on a disk can grow or be created, until there is space again. */
      readonly 'disk-full': ScenarioTarget;
      /** Time until there is space again. Default: 100ms..1s. */
      readonly for?: DurationRange;
    }
  | {
      /** The next sync, write or read of a disk fails, once. */
      readonly 'disk-fail': ScenarioTarget;
      /** The kind of operation. It fails as with disk.fail-sync, disk.fail-write or disk.fail-read. Default: sync. */
      readonly operation?: 'sync' | 'write' | 'read';
      /** If no operation of this kind completes within this time, the fault has no effect. Default: 100ms..1s. */
      readonly for?: DurationRange;
    }
  | {
      /** Bits of one stored byte flip, in any file. */
      readonly rot: ScenarioTarget;
      /** Data that is never corrupted. last-batch: the data of the last sync. budget: also data whose corruption would exceed model.damaged. nothing: any data may be corrupted. Default: budget. */
      readonly exempt?: 'budget' | 'last-batch' | 'nothing';
    }
);

export type ScenarioOperation = {
  /** Virtual time of the operation. */
  readonly at: Duration;
} & (
  | {
      /** The client that performs the operation. */
      readonly client: string;
      /** The room to broadcast in. */
      readonly broadcast: string;
      /** The message's body. */
      readonly text?: string;
      /** In place of text: the size of a generated body. */
      readonly size?: Size;
      /** With size. Default: workload.alphabet. */
      readonly alphabet?: 'ascii' | 'unicode' | 'punctuation' | 'multiline';
      /** Number of messages. Default: 1. */
      readonly count?: number;
      /** With count: the time between two messages. Default: 0s. */
      readonly every?: Duration;
      /** Lets a later edit or delete refer to this message. */
      readonly name?: string;
    }
  | {
      /** The client that performs the operation. */
      readonly client: string;
      /** The room to join. */
      readonly join: string;
    }
  | {
      /** The client that performs the operation. */
      readonly client: string;
      /** The room to leave. */
      readonly leave: string;
    }
  | {
      /** The client that performs the operation. */
      readonly client: string;
      /** The name of the client's own message. */
      readonly edit: string;
      /** The new body. Default: edited. */
      readonly text?: string;
    }
  | {
      /** The client that performs the operation. */
      readonly client: string;
      /** The name of the client's own message. */
      readonly delete: string;
    }
  | {
      /** The client that performs the operation. */
      readonly client: string;
      /** The member that the client removes, with all its devices. */
      readonly kick: string;
      /** The room from which the member is removed. */
      readonly room: string;
    }
  | {
      /** The client that connects. */
      readonly connect: string;
    }
  | {
      /** The client that disconnects. */
      readonly disconnect: string;
    }
  | {
      /** The client that performs the operation. */
      readonly client: string;
      /** The room whose first ten messages are read. */
      readonly read: string;
    }
  | {
      /** The node that gets the command. */
      readonly node: string;
      /** Name of the command. */
      readonly command: string;
      /** Arguments of the command, by name. */
      readonly arguments?: { readonly [name: string]: string | number | boolean };
    }
);

export type Duration = 0 | `${number}${'us' | 'ms' | 's' | 'm' | 'min' | 'h' | 'd'}`;

export type Fraction = 0 | `${number}${'ppm' | '%'}`;

export type Size = 0 | `${number}${'B' | 'bytes' | 'kB' | 'KiB' | 'MB' | 'MiB'}`;

export type Memory = 0 | `${number}${'MB' | 'GB'}`;

export type Rate = 0 | `${number}${'B/s' | 'KiB/s' | 'MiB/s'}`;

export type DurationRange = Duration | `${Duration}..${Duration}`;

export type SizeRange = Size | `${Size}..${Size}`;
