/**
 * Finds the rare events of a run. An event is rare if its like has not happened for one unit of time, at the same node
 * and from the same sender. So a vote is rare, and so is the first heartbeat of a new leader.
 */
import type { NodeId } from '../../../contract/index.ts';
import type { FaultTarget } from '../../../scenario/faults/control.ts';
import type { TriggerEvent } from '../../../scenario/faults/match-event.ts';

export interface RareEvent {
  /** A kind of packet, of report or of operation. For a packet that the node sends, it is `sends` and the kind. */
  readonly kind: string;
  readonly isSend: boolean;
  readonly node: FaultTarget;
  /** The server or peer from which a packet came, or else the node itself. */
  readonly sender: FaultTarget;
}

/** For each kind, the time of the latest event by node and sender. */
type LatestTimes = Map<string, Map<number, number>>;

/** More nodes than any run has. */
const maxNodes = 2 ** 24;

export class RareEvents {
  readonly #unitUs: number;
  readonly #watched: ReadonlyMap<NodeId, FaultTarget>;
  readonly #sends: LatestTimes = new Map();
  readonly #others: LatestTimes = new Map();

  constructor(unitUs: number, watched: ReadonlyMap<NodeId, FaultTarget>) {
    this.#unitUs = unitUs;
    this.#watched = watched;
  }

  /** Call it for each event of a watched node. */
  recognize(event: TriggerEvent, node: FaultTarget): RareEvent | undefined {
    const kind = kindOfEvent(event);
    if (kind === undefined) return undefined;
    const isSend = event.what === 'send';
    const sender = (event.what === 'receive' && this.#watched.get(event.other)) || node;
    const latestUs = (isSend ? this.#sends : this.#others).getOrInsertComputed(kind, createTimes);
    const link = node.id * maxNodes + sender.id;
    const silenceUs = event.atUs - (latestUs.get(link) ?? Number.NEGATIVE_INFINITY);
    latestUs.set(link, event.atUs);
    return silenceUs < this.#unitUs ? undefined : { kind: isSend ? `sends ${kind}` : kind, isSend, node, sender };
  }
}

function createTimes(): Map<number, number> {
  return new Map();
}

function kindOfEvent(event: TriggerEvent): string | undefined {
  switch (event.what) {
    case 'send':
    case 'receive':
      return event.other === event.node ? undefined : event.detail.kind;
    case 'operation':
      return event.detail.kind;
    case 'observe':
      return event.name === 'sometimes' ? event.detail[0] : event.name;
    case 'detection':
      return event.what;
    default:
      return undefined;
  }
}
