/** Keeps a uniform sample of all packets, so that the report can describe the traffic of a run that does not finish. */
import type { Secrets } from '../../base/secrets.ts';
import type { AnyPacket, NodeId } from '../../contract/index.ts';
import type { Opening, Simulator } from '../../simulator/index.ts';
import { isTcpPacket } from '../../simulator/network/tcp-packet.ts';
import { mix32 } from '../../simulator/random/hash.ts';
import { Openings } from '../openings.ts';

export interface SampledPacket {
  readonly from: NodeId;
  readonly to: NodeId;
  readonly atUs: number;
  /** The data of a TCP segment, or the kind of another packet. */
  readonly content: Uint8Array | string;
  /** Set for a segment, unless it has the first bytes of its connection. */
  readonly opening?: Opening | undefined;
  /**
   * A hash of the packet's ordinal, which decides whether it is sampled. Sampling every nth packet could always hit the
   * same step of a periodic exchange.
   */
  readonly hash: number;
}

export interface TrafficSample {
  readonly packets: readonly SampledPacket[];
  /** How many packets of the run each sampled packet represents. */
  readonly weight: number;
  readonly virtualUs: number;
  readonly hasFaults: boolean;
  readonly secrets?: Secrets | undefined;
  /** By node id. */
  readonly nodeNames: readonly (string | undefined)[];
}

const maxPackets = 2_048;

export class TrafficSampler {
  readonly #simulator: Simulator;
  #packets: SampledPacket[] = [];
  readonly #openings = new Openings();
  #sentCount = 0;
  /** A power of two. */
  #weight = 1;

  constructor(simulator: Simulator) {
    this.#simulator = simulator;
  }

  onSend(from: NodeId, to: NodeId, packet: AnyPacket): void {
    const hash = mix32(++this.#sentCount);
    const content = this.#isSampled(hash) ? contentOf(packet) : undefined;
    let opening: Opening | undefined;
    if (packet.kind === 'data' && isTcpPacket(packet) && 'bytes' in packet && packet.bytes instanceof Uint8Array) {
      if (content !== undefined) opening = this.#openings.of(packet.connection, from);
      if (packet.sequence === 0 && opening?.length === 0) opening = undefined;
      this.#openings.add(packet.connection, from, packet.bytes);
    }
    if (content === undefined) return;
    this.#packets.push({ from, to, atUs: this.#simulator.nowUs, content, opening, hash });
    if (this.#packets.length < maxPackets) return;
    this.#weight *= 2;
    this.#packets = this.#packets.filter((each) => this.#isSampled(each.hash));
  }

  sample(secrets?: Secrets): TrafficSample {
    const { nowUs, counters, nodes } = this.#simulator;
    return {
      packets: this.#packets,
      weight: this.#weight,
      secrets,
      virtualUs: nowUs,
      hasFaults: Number.isFinite(counters.firstFaultEvent),
      nodeNames: nodes.map((node) => node?.name),
    };
  }

  #isSampled(hash: number): boolean {
    return (hash & (this.#weight - 1)) === 0;
  }
}

/** Returns undefined for TCP segments that are neither a SYN nor carry data, such as a pure ACK. */
function contentOf(packet: AnyPacket): SampledPacket['content'] | undefined {
  if (!isTcpPacket(packet)) return packet.kind;
  if (packet.kind === 'syn') return 'SYN';
  // Copy the bytes, because a view would keep the whole send buffer alive.
  return 'bytes' in packet && packet.bytes instanceof Uint8Array ? new Uint8Array(packet.bytes) : undefined;
}
