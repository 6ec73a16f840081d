import { assert } from '../../base/assert.ts';
import type { LinkOutage, NodeId } from '../../contract/index.ts';
import type { EventLog } from '../engine/event-log.ts';
import type { Links } from '../engine/trace.ts';
import type { AffectedTraffic, Clog, Cut, GreyLink, GreyStrength, LinkFault } from '../network/link-faults.ts';
import type { Network } from '../network/packet-fate.ts';
import type { Transport } from '../network/transport.ts';

type LinkEnds = readonly [from: readonly NodeId[], to: readonly NodeId[]];

/**
 * Injects link faults, and records each as an event. A fault applies from a set of senders to a set of receivers, and
 * is reported to the checker as an outage.
 */
export class LinkControl {
  readonly #log: EventLog;
  readonly #network: Network;
  readonly #transport: Transport;
  readonly #ids = new WeakMap<AffectedTraffic, number>();
  #lastId = 0;

  constructor(log: EventLog, network: Network, transport: Transport) {
    this.#log = log;
    this.#network = network;
    this.#transport = transport;
  }

  hasMetTraffic(fault: LinkFault): boolean {
    return this.#network.linkFaults.hasMetTraffic(fault);
  }

  /** Packets sent from now on are lost: all, or those of the kind `packets`. Reliable links hold them instead. */
  cut(from: readonly NodeId[], to: readonly NodeId[], packets?: string): Cut | Clog {
    const traffic = { isPartition: true, packets, ...linksBetween([from, to]) } as const;
    if (this.#network.links !== 'fair-loss') return this.#startFault({ kind: 'clog', held: [], ...traffic });
    return this.#startFault({ kind: 'cut', ...traffic });
  }

  /** Packets sent from now on are held until the clog ends. */
  clog(from: readonly NodeId[], to: readonly NodeId[], packets?: string): Clog {
    return this.#startFault({ kind: 'clog', held: [], packets, ...linksBetween([from, to]) });
  }

  grey(from: readonly NodeId[], to: readonly NodeId[], strength: GreyStrength): GreyLink {
    return this.#startFault({ kind: 'grey', ...strength, ...linksBetween([from, to]) });
  }

  end(fault: LinkFault): void {
    this.#log.recordEvent({ what: 'link-restored', detail: this.#detailOf(fault) }, 0, 0, hashOfEnds(fault));
    this.#endFault(fault);
  }

  allowRandomFaults(isAllowed: boolean): void {
    this.#network.allowRandomFaults(isAllowed);
  }

  /** Ends all random packet faults, and all link faults except those that block a link of a retired node. */
  heal(retired: ReadonlySet<NodeId>): void {
    this.#network.disableRandomFaults();
    for (const fault of this.#network.linkFaults.all) {
      // A replica can still lead over a slow link, or one that blocks only some kinds of packets. The checker would
      // take it for cut off, so it would not be crashed. These faults therefore end for retired nodes too.
      const { packets }: AffectedTraffic = fault;
      const blocksLink = fault.kind !== 'grey' && packets === undefined;
      for (const rest of blocksLink ? restrictedTo(fault, retired) : []) {
        this.#network.linkFaults.add(rest);
        this.#log.observer.outageStarted(rest);
      }
      this.#endFault(fault);
    }
    const isOfRetired = ({ from, to }: LinkFault) =>
      [from, to].some((ends) => [...ends].every((id) => retired.has(id)));
    assert(this.#network.linkFaults.all.every(isOfRetired), 'the heal leaves only the link faults of retired nodes');
    // A link of limited bandwidth also counts as an outage while its queue is full and drops packets.
    this.#network.endFullBufferOutages();
  }

  #startFault<Fault extends LinkFault>(fault: Fault): Fault {
    const detail = this.#detailOf(fault);
    this.#log.recordEvent({ what: fault.kind, detail }, detail.from[0] ?? 0, detail.to[0] ?? 0, hashOfEnds(fault));
    this.#network.linkFaults.add(fault);
    this.#log.observer.outageStarted(fault);
    return fault;
  }

  #detailOf(fault: LinkFault): Links {
    const { from, to, packets }: AffectedTraffic = fault;
    const isLossy = fault.kind === 'grey' && fault.lossPpm > 0;
    const id = this.#ids.getOrInsertComputed(fault, () => ++this.#lastId);
    const isPartition = fault.kind === 'clog' && fault.isPartition;
    const traits = { ...(isLossy && { isLossy }), ...(isPartition && { isPartition }) };
    return { id, from: [...from], to: [...to], ...(packets !== undefined && { packets }), ...traits };
  }

  #endFault(fault: LinkFault): void {
    if (!this.#network.linkFaults.remove(fault)) return;
    this.#log.observer.outageEnded(fault);
    if (fault.kind === 'clog') this.#transport.release(fault);
  }
}

function linksBetween([from, to]: LinkEnds): LinkOutage {
  return { from: new Set(from), to: new Set(to) };
}

/**
 * The part of a fault on links from or to these nodes. A new clog starts empty, and takes over the held packets when
 * the original clog ends.
 */
function restrictedTo(fault: LinkFault, nodes: ReadonlySet<NodeId>): readonly LinkFault[] {
  // The checker would take the node for cut off, although it may still lead through its other packets.
  if (fault.kind !== 'grey' && fault.packets !== undefined) return [];
  const { from, to } = fault;
  const fromThem = linksBetween([[...from].filter((id) => nodes.has(id)), [...to]]);
  const toThem = linksBetween([[...from].filter((id) => !nodes.has(id)), [...to].filter((id) => nodes.has(id))]);
  const rest = [fromThem, toThem].filter((ends) => ends.from.size > 0 && ends.to.size > 0);
  return rest.map((ends) => (fault.kind === 'clog' ? { ...fault, ...ends, held: [] } : { ...fault, ...ends }));
}

function hashOfEnds({ from, to }: LinkOutage): number {
  return from.size * 65536 + to.size;
}
