/**
 * The profile: all that `chaos` knows about a system beyond its scenario. The plan's first run measures it. It is
 * plain data, so one profile serves all workers.
 */
import type { EventData } from './script.ts';

export interface ProfiledNode {
  readonly name: string;
  /** For a protocol, the role of the node. */
  readonly program: string;
  readonly isClient: boolean;
  /** It is a client that talks to other clients, so it gets the faults of a server. */
  readonly isPeer: boolean;
  readonly isReliable: boolean;
  /** The kinds of requests that it listens for, such as `broadcast` and `join`. */
  readonly requests: readonly string[];
  /** It is a client, and has delivered a message. */
  readonly hasDelivered: boolean;
  /** It is a `defineClient` with `receive`, or a client of a protocol. So it subscribes to any room that it is given. */
  readonly takesAnyRoom: boolean;
  readonly usesDisk: boolean;
  /** It has synced a file during the workload. */
  readonly syncs: boolean;
}

/** One event on the path of a message, in a reconnect or in a boot: the `nth` that matches `event`. */
export interface Step {
  /** Unique for its program, such as `truncated-1` or `sent-data-to-db-2`. */
  readonly label: string;
  /** The program at which the event happens. */
  readonly program: string;
  readonly event: EventData;
  readonly nth: number;
  /** It is a send, and its handler sends more. */
  readonly isInsideHandler: boolean;
  /** It is a send after which the node has reached some of its receivers, but not all. */
  readonly isInFanOut?: true;
  /** It is its program's first disk call of a kind, or comes before the last receiver of its widest fan-out. */
  readonly isBasic?: true;
}

export interface Profile {
  /** Those that a message uses most come first. Without final readers, and one-off jobs that have finished. */
  readonly nodes: readonly ProfiledNode[];
  /** The pairs of nodes that have exchanged data. */
  readonly links: readonly (readonly [string, string])[];
  readonly messageSteps: readonly Step[];
  /** The events at one client of each program, after it is online again. */
  readonly reconnectSteps: readonly Step[];
  /** Some of the disk calls of each server program before the workload. */
  readonly bootSteps: readonly Step[];
  /** The numbers of steps in the first run. The three lists have a sample of them. */
  readonly stepTotals: { readonly message: number; readonly reconnect: number; readonly boot: number };
  /** From a restart of all servers to the first new message that is acknowledged or delivered. Only deadlines use it. */
  readonly restartUs: number;
  /** The durations of the system's own timers, the roundest first. Those of pages are unknown. */
  readonly timersUs: readonly number[];
  /** The largest body that was delivered, and that later tests can afford. */
  readonly maxBytes: number;
  /** True once a run has shown that the service takes rooms of tutti's choice, and keeps them apart. */
  readonly keepsRoomsApart: boolean;
  /** The CPU time of one event, with its system calls. It follows from counts, and never from a clock. */
  readonly eventCostUs: number;
  /** Costs in events of the simulator: of a short message, of a restart, and of a second in which nobody sends. */
  readonly events: { readonly message: number; readonly restart: number; readonly idleSecond: number };
}

/** Every service must accept a body of this size. */
export const smallBytes = 200;

/** The profile before the first run. That run keeps a value that it cannot measure. */
export function guessProfile(
  nodes: readonly Pick<ProfiledNode, 'name' | 'program' | 'isClient' | 'isPeer' | 'isReliable'>[],
): Profile {
  return {
    nodes: nodes.map((node) => ({
      ...node,
      requests: node.isClient ? ['broadcast'] : [],
      hasDelivered: node.isClient,
      takesAnyRoom: false,
      usesDisk: false,
      syncs: false,
    })),
    links: [],
    messageSteps: [],
    reconnectSteps: [],
    bootSteps: [],
    stepTotals: { message: 0, reconnect: 0, boot: 0 },
    restartUs: 1_000_000,
    timersUs: [],
    maxBytes: smallBytes,
    keepsRoomsApart: false,
    eventCostUs: 400,
    events: { message: 30, restart: 500, idleSecond: 10 },
  };
}
