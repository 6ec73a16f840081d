/**
 * The system profile: everything that `chaos` knows about a system beyond its scenario. The test plan's first run
 * measures it. It is plain data, so it can be sent to all worker threads.
 */

import type { EventPattern } from '../../scenario/values/targets.ts';

export interface ProfiledNode {
  readonly name: string;
  readonly program: string;
  readonly isClient: boolean;
  /** Whether the node is a client that talks directly to other clients. Such a client gets the faults of a server. */
  readonly isPeer: boolean;
  readonly isReliable: boolean;
  /** The request types that the node handles, such as `broadcast` and `join`. */
  readonly requests: readonly string[];
  /** Whether the node is a client that has delivered a message to its user. */
  readonly hasDelivered: boolean;
  /** Whether the node subscribes to any room that it is given, as a `defineClient` with `receive` does. */
  readonly takesAnyRoom: boolean;
  readonly usesDisk: boolean;
  /** Whether the node has synced a file while it handled messages. */
  readonly syncs: boolean;
  /** Whether the node has written into the middle or to the end of a file while it handled messages. */
  readonly keepsLog: boolean;
  /** About how many turns in a row its event loop has spent on immediates, at most. 0 outside the Node guest. */
  readonly turnsInRow: number;
  /**
   * Whether no earlier peer of the program has sent and received the same numbers of packets of each kind. Always false
   * for a server, whose tests are too expensive to repeat for each instance.
   */
  readonly hasOwnTraffic?: boolean;
}

/**
 * A send, receive or disk call that can trigger a fault during a message's delivery, a reconnect or a boot. It is
 * identified as the `nth` event that matches `event`.
 */
export interface Step {
  /** A name that is unique within the step's program, such as `truncated-1` or `sent-data-to-db-2`. */
  readonly label: string;
  /** The program at which the event happens. */
  readonly program: string;
  readonly event: EventPattern;
  readonly nth: number;
  /** Whether the step is a send that is followed by another send or disk call in the same handler. */
  readonly isInsideHandler: boolean;
  /** Set if the step is a send after which the node has reached some of its receivers, but not all. */
  readonly isInFanOut?: true;
  /**
   * Set if the smoke tests inject a crash at this step. They do so at a program's first disk call of each type. They
   * also do so where the program sends a message to the most receivers, just before the last receiver gets its copy.
   */
  readonly isBasic?: true;
}

export interface Profile {
  /**
   * Servers come first, ordered by their work per message, and then clients. Excludes finished one-off jobs, most
   * virtual users, and the fresh clients that only read the history at the end of a run.
   */
  readonly nodes: readonly ProfiledNode[];
  /** The sender and the receiver of each link that has carried data. */
  readonly links: readonly (readonly [string, string])[];
  readonly messageSteps: readonly Step[];
  /** The steps of a reconnect, at one client of each program. */
  readonly reconnectSteps: readonly Step[];
  /** A sample of the disk calls that each program makes during its first boot. */
  readonly bootSteps: readonly Step[];
  /**
   * How many sends, receives and disk calls the profiling run saw. `messageSteps`, `reconnectSteps` and `bootSteps`
   * hold only a sample of them.
   */
  readonly stepTotals: { readonly message: number; readonly reconnect: number; readonly boot: number };
  /**
   * The durations of the timers that the programs set, except in browser clients. Only multiples of 50 ms are kept.
   * Durations with fewer significant digits come first, so 30 s precedes 2.5 s.
   */
  readonly timersUs: readonly number[];
  /** The largest message body that the service is known to deliver, whatever its characters are. */
  readonly maxBytes: number;
  /** True once a run has shown that the service accepts room names chosen by tutti, and keeps the rooms apart. */
  readonly keepsRoomsApart: boolean;
  /** Whether the first run has passed its tests of a reconnect. */
  readonly survivesReconnects: boolean;
  /** Whether a fresh client of each program has delivered the whole history in the first run, message by message. */
  readonly replaysHistory: boolean;
  /**
   * The estimated CPU time of one simulator event, including its system calls. It is computed from counts rather than
   * measured with a clock, so it is deterministic.
   */
  readonly eventCostUs: number;
  /** The estimated CPU time of one second in which all clients are connected, and nobody sends. */
  readonly silentSecondCostUs: number;
  /** Costs in simulator events: of one short message, of a restart, and of one idle second. */
  readonly events: { readonly message: number; readonly restart: number; readonly idleSecond: number };
}

/** Every service must accept a body of this size. */
export const smallBytes = 200;

/**
 * Returns the profile to assume before the first run. Its values are also the defaults for what that run cannot
 * measure.
 */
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
      keepsLog: false,
      turnsInRow: 0,
    })),
    links: [],
    messageSteps: [],
    reconnectSteps: [],
    bootSteps: [],
    stepTotals: { message: 0, reconnect: 0, boot: 0 },
    timersUs: [],
    maxBytes: smallBytes,
    keepsRoomsApart: false,
    survivesReconnects: true,
    replaysHistory: false,
    eventCostUs: 400,
    silentSecondCostUs: 4_000,
    events: { message: 30, restart: 500, idleSecond: 10 },
  };
}
