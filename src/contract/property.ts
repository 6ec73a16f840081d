// A property checks one guarantee during a run. This file has the events that it gets and the findings that it reports.

import type { DiskReader } from './disk.ts';
import type { ErrorOrigin, FindingKey } from './finding-key.ts';
import type { FindingKind } from './guarantees.ts';
import type { ObservationName, Observer } from './observer.ts';
import type { MessageId, NodeId, Operation, Role, RoomId, RoomSpec } from './values.ts';

/** A node, as properties see it. */
export interface NodeInfo {
  readonly id: NodeId;
  readonly name: string;
  readonly role: Role;
  readonly tier?: string | undefined;
  readonly shard: number | undefined;
  /** Parses the node's log from its durable bytes; undefined if the protocol supplies no such parser. */
  readonly disk: DiskReader | undefined;
  /** True if the node is always the leader of its shard. */
  readonly isFixedLeader?: boolean;
  /** True for a client that other clients rely on, as in a protocol without servers. */
  readonly isPeer?: boolean;
}

/** Time limits in virtual microseconds. */
export interface Deadlines {
  /** The limit from the request to send a message until its outcome: acknowledged, rejected or unknown. */
  readonly responseUs: number;
  /** The limit for delivering a message, and for establishing a requested connection. */
  readonly deliveryUs: number;
  /** In ascending order, and never empty. */
  readonly percentiles?: readonly PercentileDeadline[];
}

/** At least `percent` of all deliveries, such as 99.9, must take no longer than the limit. */
export interface PercentileDeadline {
  readonly percent: number;
  readonly limitUs: number;
}

/** Packets from any node of `from` to any node of `to` are lost, held or delayed. */
export interface LinkOutage {
  readonly from: ReadonlySet<NodeId>;
  readonly to: ReadonlySet<NodeId>;
}

/** Everything observed so far, including the current event. */
export interface History {
  /** Returns the highest position that is known in the room, or 0 if the room has no message. */
  lengthOf(room: RoomId): number;
  /** How often the node has booted. */
  incarnationOf(node: NodeId): number;
  isUp(node: NodeId): boolean;
}

/** The scenario and its run, as properties see them. */
export interface PropertyContext {
  /** The nodes, indexed by id. Ids start at 1, so `nodes[0]` is undefined. */
  readonly nodes: readonly (NodeInfo | undefined)[];
  readonly rooms: readonly RoomSpec[];
  /** The minimum number of messages that a room retains. */
  readonly retention: number;
  /** The kinds of events that the protocol reports. Always includes `broadcast`, `outcome` and `delivered`. */
  readonly observes: ReadonlySet<ObservationName>;
  readonly deadlines: Deadlines;
  readonly history: History;
  nowUs(): number;
  /** Records a violation at the current event. `check` is a key of the property's `checks`. */
  reportViolation(check: string, finding: ViolationDetails): void;
  /** Reports progress of a long task that an operator requested. This restarts the room's and the run's deadlines. */
  progressed(room: RoomId): void;
  /** Reports that an operator has closed the room. Its members leave, and its joins and reads need no answer. */
  closeRoom(room: RoomId): void;
}

/** The reports of processes, such as `delivered`: the methods of `Observer`, with the reporting node first. */
export type Observations = {
  [Name in ObservationName]: (node: NodeId, ...report: Parameters<Observer[Name]>) => void;
};

/** Events of nodes and links. The simulator reports them, not the protocol. */
export interface EnvironmentEvents {
  /** A process boots; incarnations count from 1. */
  booted(node: NodeId, incarnation: number): void;
  /** The process ends, for any reason. `isExit` is true if a program has exited by itself. */
  crashed(node: NodeId, isExit?: boolean): void;
  /** The node loses power. If its process was running, `crashed` is reported first. */
  lostPower(node: NodeId): void;
  /** The process is frozen: its packets queue, its timers fire late. */
  paused(node: NodeId): void;
  /** The process resumes. Not reported if it crashes instead. */
  unpaused(node: NodeId): void;
  /**
   * A fault other than a crash or a pause keeps the node from serving in time. Examples are a slow process, packets
   * that are not read, a frozen monotonic clock, a stalled or full disk, and a disk error. A process that reports a
   * `failure` stays degraded until it ends. Several causes may overlap.
   */
  degraded(node: NodeId, faultName?: string): void;
  /** One cause of `degraded` has ended. A crash ends the causes that belong to the process, such as slowness. */
  recovered(node: NodeId, faultName?: string): void;
  /**
   * The node is permanently removed: tutti never restarts it or ends its faults. It may be wiped, down, partitioned,
   * paused or still running. No guarantee applies to it any more.
   */
  retired(node: NodeId): void;
  /** An outage of links begins. Outages may overlap. */
  outageStarted(outage: LinkOutage): void;
  /** An outage ends. `outage` is the same object that `outageStarted` got. */
  outageEnded(outage: LinkOutage): void;
  /** The application requests an operation. Reported just before the process gets it. */
  requested(node: NodeId, operation: Operation): void;
  /** The fault-injection phase has ended. From now on, every node that is not retired runs and is connected. */
  healed(): void;
  /**
   * All expected deliveries and responses have arrived, or their deadline has passed. Next, clients read the rooms'
   * histories.
   */
  settled(): void;
  /** The run has ended without a violation. Check the whole history once more here. */
  ended(): void;
  /** A process broke the contract: the rules that protocol code must follow to run in the simulator. */
  contractBroken(node: NodeId, violation: ContractViolation): void;
}

/** Protocol code has violated a rule of the contract. `where` is `file:line:column`, if known. */
export interface ContractViolation extends Pick<ViolationDetails, 'notes'> {
  /**
   * The rule that was broken.
   *
   * - `asserted`, `threw`: an assertion failed, or the code threw
   * - `limit-exceeded`: a handler did not return in time
   * - `flood`: packets and timers cause more packets and timers without end
   * - `not-quiescent`: an idle system keeps writing, or sends more than heartbeats
   * - `asynchronous`: the code used a real promise, which tutti cannot schedule
   * - `banned`: the code called a function that tutti cannot simulate, such as `fs.readFile`
   * - `misused`: the code made an invalid call of the `Host`
   * - `impure`: a packet is not plain data, or a packet or message was mutated
   * - `misread`: a codec or the parser of a node's log (`DiskReader`) gave a wrong result, or none
   */
  readonly check:
    | 'asserted'
    | 'threw'
    | 'limit-exceeded'
    | 'flood'
    | 'not-quiescent'
    | 'asynchronous'
    | 'banned'
    | 'misused'
    | 'impure'
    | 'misread';
  readonly description: string;
  readonly where?: string;
  readonly origin?: ErrorOrigin;
  /** The exception or failed assertion of user code. */
  readonly error?: string;
}

/**
 * Checks one guarantee during a run. It receives events in order, and reports violations through its context. It sees
 * the reports of processes, events of nodes and links, and durable bytes, never the memory of a process. Each call
 * should take constant time.
 */
export interface Property extends Partial<Observations>, Partial<EnvironmentEvents> {
  /**
   * Describes an event that the property still waits for, such as "c7 lacks general#41". Returns undefined if it waits
   * for nothing. tutti calls this often, so it must be cheap.
   */
  pending?(): string | undefined;
  /**
   * Called when the faults have ended and the time for recovery has run out. Report a violation here for each event
   * that the property still waits for.
   */
  onDeadline?(): void;
}

/** Declares a property, and creates an instance of it for each run. */
export interface PropertyFactory {
  readonly name: string;
  readonly summary: string;
  /** The checks that make up the guarantee: a description of each, by name. Names must not change. */
  readonly checks: Readonly<Record<string, string>>;
  /**
   * The names of the checks that demand progress. tutti does not report them if the run had more damage than the
   * protocol claims to survive.
   */
  readonly livenessChecks?: readonly string[];
  create(context: PropertyContext): Property;
  /** Returns one sentence for each check that cannot run, because the protocol does not report the events for it. */
  skippedChecks?(context: PropertyContext): readonly string[];
}

/** The part of a violation that a property states. `description` is for people: no code parses it. */
export interface ViolationDetails {
  /** Undefined if no kind fits, as for two leaders or an exception in protocol code. */
  readonly kind?: FindingKind;
  /** One sentence with nodes and positions: "c7 delivered general#41 twice". */
  readonly description: string;
  /** Diagnoses and remedies. A report prints each on a line of its own. */
  readonly notes?: readonly string[];
  /** The nodes involved, beginning with the node at which the violation was observed. */
  readonly nodes: readonly NodeId[];
  readonly room?: RoomId;
  readonly position?: number;
  /** The id of the message that the description is about. */
  readonly messageId?: MessageId;
  /** A second message that is involved, because it overtook or replaced the message `messageId`. */
  readonly related?: MessageId;
  /** All messages with the same violation, beginning with `messageId`. */
  readonly affectedMessageIds?: readonly MessageId[];
  /** Set for a violation of the kind `altered`. */
  readonly difference?: ContentDifference;
  /** `file:line:column` in user code. */
  readonly where?: string;
  /** The exception or failed assertion of user code: `TypeError: x is not a function`. */
  readonly error?: string;
}

/** Where the content of a message first differs from what was sent. Offset and lengths count Unicode code points. */
export interface ContentDifference {
  readonly offset: number;
  readonly sentLength: number;
  readonly gotLength: number;
  /** A few characters of each text around the offset. */
  readonly sent: string;
  readonly got: string;
}

/** A failed check, with the event at which it failed. */
export interface Violation extends ViolationDetails {
  readonly property: string;
  readonly check: string;
  readonly key: FindingKey;
  /** The number of the simulator's event at which the check failed, counted from 1. */
  readonly event: number;
  readonly atUs: number;
  /** The name of the file with the key's `function`, without its directory. */
  readonly file?: string;
  /** True for a broken invariant, custom property or API contract. The crash of a program is no breach. */
  readonly isBreach?: boolean;
  /** True if the violation involves only tutti's probe messages, and no message of the workload. */
  readonly isAboutProbes?: boolean;
  /**
   * Set if this violation is a consequence of another violation in the same run. `isCertain` is true if the cause
   * implies this violation, as the loss of a message implies that a client misses it. If it is false, a second bug may
   * be the true cause.
   */
  readonly causedBy?: { readonly key: FindingKey; readonly isCertain: boolean };
}
