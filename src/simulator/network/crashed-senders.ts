/**
 * Decides which packets in flight are lost with their sender. A reliable link retransmits from the sender's memory, so
 * it promises nothing once the sender has crashed (Cachin, Guerraoui and Rodrigues 2011, section 2.4.4). A fair-loss
 * link promises even less, so the same rule serves all links. Under `fifo` the receiver also discards all packets that
 * the crashed process sent after a lost one.
 *
 * A crash inside a handler has already chosen which of that handler's packets leave, so it loses only earlier ones.
 */
import type { Model, NodeId } from '../../contract/index.ts';
import type { SimNode } from '../nodes/node.ts';
import type { Decisions } from '../random/index.ts';

interface Crash {
  readonly node: string;
  readonly incarnation: number;
  /** The packets that the process has sent up to and including this event are at risk. */
  readonly lastEvent: number;
  /** Whether the packets of `lastEvent` arrive unless they follow a gap. */
  readonly keepsLastEvent: boolean;
  /** Whether all packets at risk are lost. Undefined until the first one is due. */
  losesAll?: boolean;
  /** Whether the seed spares all packets. An override can still lose one. */
  sparesAll?: boolean;
  /** The packets that have been decided, by kind and receiver. */
  readonly counts: Map<string, number>;
  /** The receivers that have missed a packet. */
  readonly gaps: Set<NodeId>;
}

export class CrashedSenders {
  /** Saves the lookup for each packet of a run without such a crash. */
  hasAny = false;
  readonly #links: Model['links'];
  readonly #decisions: Decisions;
  /** The oldest first. */
  readonly #crashes = new Map<NodeId, Crash[]>();

  constructor(links: Model['links'], decisions: Decisions) {
    this.#links = links;
    this.#decisions = decisions;
  }

  /** The node is about to fail, after the event `lastEvent`. */
  add({ id, name, incarnation, spec, interruption }: SimNode, fault: 'crash' | 'power-loss', lastEvent: number): void {
    if (spec.hasSendBuffers) return;
    const keepsLastEvent = fault === 'crash' && interruption !== undefined;
    const crash: Crash = { node: name, incarnation, lastEvent, keepsLastEvent, counts: new Map(), gaps: new Set() };
    this.#crashes.getOrInsertComputed(id, () => []).push(crash);
    this.hasAny = true;
  }

  /** Call it once for each packet, when that is due. `sendEvent` is the event in which it was sent. */
  losesPacket(from: NodeId, to: SimNode, kind: string, sendEvent: number): boolean {
    const crash = this.#crashes.get(from)?.find(({ lastEvent }) => sendEvent <= lastEvent);
    if (crash === undefined) return false;
    if (this.#links === 'fifo' && crash.gaps.has(to.id)) return true;
    if (crash.keepsLastEvent && sendEvent === crash.lastEvent) return false;
    crash.losesAll ??= this.#losesAll(crash);
    const isLost = crash.losesAll || this.#losesOne(crash, to, kind);
    if (isLost) crash.gaps.add(to.id);
    return isLost;
  }

  #losesOne(crash: Crash, to: SimNode, kind: string): boolean {
    const name = `${kind} to ${to.name}`;
    const nth = (crash.counts.get(name) ?? 0) + 1;
    crash.counts.set(name, nth);
    const decision = { about: 'in-flight', node: crash.node, incarnation: crash.incarnation, name, nth } as const;
    return this.#decisions.decide(decision, 0, (word) => (crash.sparesAll ? 0 : word & 1)) !== 0;
  }

  /** Independent losses would hardly ever take a whole fan-out, or spare one. So each gets a third of the crashes. */
  #losesAll(crash: Crash): boolean {
    const { node, incarnation } = crash;
    const decision = { about: 'in-flight', node, incarnation, name: 'each packet in flight', nth: 1 } as const;
    const draw = (word: number) => {
      crash.sparesAll = word % 3 === 1;
      return Number(word % 3 === 0);
    };
    return this.#decisions.decide(decision, 0, draw) !== 0;
  }
}
