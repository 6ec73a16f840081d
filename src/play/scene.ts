/** The plain data that the command, the page and its workers exchange. Nodes have their names here. */
import type { Model, Role } from '../contract/index.ts';
import type { SavedRun } from '../failures/saved-run.ts';
import type { ProtocolModule } from '../harness/protocol-modules.ts';
import type { Finding } from '../judge/index.ts';
import type { DiagramData, Span } from '../report/pictures/diagram-data.ts';
import type { FaultDecision, PacketId } from '../simulator/random/index.ts';
import type { Edit } from './actions.ts';

export const drawingLimits = { nodes: 32, events: 30_000 };

export interface PageData {
  readonly setups: readonly Setup[];
  /** Empty unless the protocol is the user's own. */
  readonly modules: readonly ProtocolModule[];
  readonly workerCode: string;
}

/** One run, or two side by side. Each has its digest from Node. */
export interface Setup {
  readonly name: string;
  readonly summary: string;
  readonly runs: readonly SavedRun[];
}

export interface WorkerRequest {
  /** Each reply repeats it. */
  readonly id: number;
  readonly base: SavedRun;
  readonly edits: readonly Edit[];
  readonly modules: PageData['modules'];
}

/** In their order. `edited` precedes the run, so that the user can also save a run that never ends. */
export type WorkerReply =
  | { readonly kind: 'edited'; readonly saved: SavedRun; readonly switches: readonly FaultSwitch[] }
  | { readonly kind: 'running'; readonly handlerMs: number }
  | { readonly kind: 'finished'; readonly digest: string }
  | { readonly kind: 'picture'; readonly picture: Picture }
  | { readonly kind: 'explaining' }
  | ({ readonly kind: 'explained' } & Pick<Scene, 'diagram' | 'findings'>)
  | { readonly kind: 'error'; readonly message: string };

/** A fault of the schedule, or an override that harms a packet or a disk. */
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

/** A whole run. The page draws any instant of it without the worker. */
export interface Scene extends Picture {
  readonly diagram: DiagramData;
}

/** The part of a scene that needs only one execution. It arrives first, after about a third of the time. */
export interface Picture {
  readonly protocol: string;
  readonly summary: string;
  readonly model: Pick<Model, 'links' | 'failures'>;
  readonly healUs: number;
  readonly endUs: number;
  /** By event. */
  readonly eventTimesUs: readonly number[];
  readonly nodes: readonly SceneNode[];
  readonly flights: readonly Flight[];
  readonly outages: readonly Outage[];
  readonly elections: readonly Election[];
  readonly guarantees: readonly GuaranteeStatus[];
  readonly findings: readonly Finding[];
  readonly warnings: readonly string[];
}

export interface SceneNode {
  readonly name: string;
  readonly role: Role | 'server';
  readonly screen: readonly ScreenLine[];
  /** For a client, the rooms of the scenario. Its own come first. */
  readonly rooms: readonly string[];
}

export interface ScreenLine extends Instant {
  readonly kind: 'sent' | 'delivered' | 'restarted';
  readonly messageId: string;
  readonly room: string;
  readonly text: string;
}

/** One copy of a packet, from the instant of its sending. */
export interface Flight extends Instant {
  readonly packet: PacketId;
  /** The name by which a fault can wait for this send. */
  readonly sendName: string;
  readonly endUs: number;
  /** `dropped`: the network has lost it at once. `endUs` then only says how long the page shows it. */
  readonly fate: 'sent' | 'duplicated' | 'dropped';
  readonly messageIds: readonly string[];
  readonly isHeartbeat: boolean;
}

export interface Outage extends Instant {
  readonly kind: Span['kind'];
  /** For links, the senders. */
  readonly nodes: readonly string[];
  readonly receivers: readonly string[];
  readonly end: Instant | undefined;
  /** The decision about its duration. Undefined if the user cannot end it. */
  readonly duration: FaultDecision | undefined;
}

export interface Election extends Instant {
  readonly node: string;
  readonly shard: number;
  readonly epoch: number;
}

export type GuaranteeStatus = { readonly name: string } & (
  | { readonly status: 'violated'; readonly since: Instant }
  | { readonly status: 'holds' | 'unclaimed' | 'unchecked'; readonly text: string }
);
