/** The plain data that the command, the page and its workers exchange. Nodes are identified by name, not by id. */
import type { Model, Role, Violation } from '../../contract/index.ts';
import type { Finding } from '../../judge/index.ts';
import type { Scenario } from '../../scenario/index.ts';
import type { SavedRun } from '../../search/failures/failure.ts';
import type { ProtocolModule } from '../../search/load/protocol-modules.ts';
import type { FaultDecision, PacketId } from '../../simulator/random/index.ts';
import type { ChartData } from '../pictures/chart.ts';
import type { ChatEvent } from '../pictures/chats/chat.ts';
import type { DiagramData, Span } from '../pictures/diagram-data.ts';
import type { Tile } from '../tiles.ts';
import type { PlayEdit } from './actions.ts';

export const drawingLimits = { nodes: 32, events: 30_000 };

/** The paths in a saved run are relative to this folder, inside the folder in which `tutti play` ran. */
export const savedFolder = 'failures';

export interface PageData {
  readonly setups: readonly MenuEntry[];
  /** The source code of the user's protocol. Empty for a built-in protocol. */
  readonly modules: readonly ProtocolModule[];
  readonly workerCode: string;
}

/** JSON has no `Infinity`, which a scenario uses for "forever" and "all". */
export function encodeInfinity(_key: string, value: unknown): unknown {
  return value === Number.POSITIVE_INFINITY ? { isInfinity: true } : value;
}

export function decodeInfinity(_key: string, value: unknown): unknown {
  return typeof value === 'object' && value !== null && 'isInfinity' in value ? Number.POSITIVE_INFINITY : value;
}

/**
 * One entry of the page's protocol menu: one run, or two side by side. Each run includes the hash (digest) that it had
 * in Node, so that the page can check that the browser reproduces it.
 */
export interface MenuEntry {
  readonly name: string;
  readonly summary: string;
  readonly runs: readonly BaseRun[];
}

/** A run before the user's actions. Its case has only recorded actions. */
export interface BaseRun {
  readonly saved: Omit<SavedRun, 'case'>;
  /** From `printCase`, because JSON cannot hold the bytes of a message. */
  readonly printedCase: object;
  /** A browser cannot load the scenario that `saved` names. */
  readonly scenario: Scenario;
}

export interface WorkerRequest {
  /** Each reply carries this id, so that the page can ignore replies to earlier requests. */
  readonly id: number;
  readonly base: BaseRun;
  readonly edits: readonly PlayEdit[];
  readonly modules: PageData['modules'];
}

/**
 * The worker's replies, in the order of sending. `edited` is sent before the run starts, so that the user can save even
 * a run that never ends.
 */
export type WorkerReply =
  | { readonly kind: 'edited'; readonly saved: SavedRun; readonly switches: readonly FaultSwitch[] }
  | { readonly kind: 'running'; readonly handlerMs: number }
  | { readonly kind: 'finished'; readonly digest: string }
  | { readonly kind: 'picture'; readonly picture: Picture }
  | { readonly kind: 'explaining' }
  | ({ readonly kind: 'explained' } & Pick<Scene, 'diagram' | 'findings'>)
  | { readonly kind: 'error'; readonly message: string };

/** A fault that the user can turn on and off: an action of the case, or a pin for a packet, a disk or a clock. */
export interface FaultSwitch {
  readonly id: string;
  readonly label: string;
  readonly isOn: boolean;
}

/** A point in a run. Several events may share a time, and time may pass without an event. */
export interface Instant {
  readonly event: number;
  readonly atUs: number;
}

export function hasHappened(instant: Instant | undefined, now: Instant): boolean {
  return instant !== undefined && instant.event <= now.event && instant.atUs <= now.atUs;
}

/** All data for drawing a run. With it, the page can draw any instant without asking the worker. */
export interface Scene extends Picture {
  readonly diagram: DiagramData;
}

/**
 * The part of a scene that is available after one execution of the run. The worker sends it first, after about a third
 * of the time that the complete scene takes.
 */
export interface Picture {
  readonly protocol: string;
  readonly summary: string;
  readonly model: Pick<Model, 'links' | 'failures'>;
  readonly healUs: number;
  readonly endUs: number;
  /** The virtual time of each event, indexed by event number. */
  readonly eventTimesUs: readonly number[];
  readonly nodes: readonly SceneNode[];
  readonly flights: readonly Flight[];
  readonly outages: readonly SceneOutage[];
  readonly elections: readonly Election[];
  readonly guarantees: readonly Tile[];
  readonly chart: ChartData;
  readonly findings: readonly Finding[];
  /** A violation for each client and message that has a problem. A finding names only the first such pair. */
  readonly sightings: readonly Violation[];
  /** For each edit of the request, whether it has taken effect. A later action at an earlier time may prevent that. */
  readonly hasEditHappened: readonly boolean[];
  readonly warnings: readonly string[];
}

export interface SceneNode {
  readonly name: string;
  readonly role: Role;
  readonly tier?: string | undefined;
  readonly isReliable?: boolean | undefined;
  /** Findings name a node by this id. */
  readonly id: number;
  readonly screen: readonly ChatEvent[];
  /** For a client, all rooms of the scenario, beginning with those in which it is a member. Empty for a server. */
  readonly rooms: readonly string[];
}

/** A packet in flight; a duplicate is a separate flight. The inherited `event` and `atUs` are those of the send. */
export interface Flight extends Instant {
  readonly packet: PacketId;
  /**
   * The name of the event that sent this packet. A fault with this name as its `after` trigger begins right after the
   * send.
   */
  readonly sendName: string;
  readonly endUs: number;
  /** `dropped`: the network lost the packet when it was sent. `endUs` then only says how long the page shows it. */
  readonly fate: 'sent' | 'duplicated' | 'dropped';
  /** Whether the receiver never gets the packet: it is dropped, or lost at `endUs`, as when the receiver is down. */
  readonly isLost: boolean;
  readonly messageIds: readonly string[];
  readonly isHeartbeat: boolean;
  /** Whether the packet only answers a read of the history. The reader's window does not show its messages. */
  readonly answersRead: boolean;
}

export interface SceneOutage extends Instant {
  readonly kind: Span['kind'];
  /** The affected nodes. For a link fault, these are the senders. */
  readonly nodes: readonly string[];
  readonly receivers: readonly string[];
  readonly end: Instant | undefined;
  /**
   * The decision that sets the fault's duration. The page overrides it to end the fault early. Undefined if the user
   * cannot end the fault.
   */
  readonly duration: FaultDecision | undefined;
}

export interface Election extends Instant {
  readonly node: string;
  readonly shard: number;
  readonly epoch: number;
}
