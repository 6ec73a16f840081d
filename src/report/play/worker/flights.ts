/**
 * Finds the id of each packet in a trace. The simulator's loss and latency decisions are keyed by that id, so the page
 * needs it to drop or delay exactly the packet that the user selects.
 */
import { itemAt } from '../../../base/lists.ts';
import { HopGraph } from '../../../explain/graph/hop-graph.ts';
import type { Trace } from '../../../run/index.ts';
import { EventNames } from '../../../run/nemesis/triggers.ts';
import { isObservation, type Simulator, type TraceEntry } from '../../../simulator/index.ts';
import type { PacketId } from '../../../simulator/random/index.ts';
import type { Flight } from '../scene.ts';

export class FlightRecorder {
  readonly #maxEvents: number;
  /**
   * Invariant: one element per trace entry that satisfies `isDeparture`, in order. `delayUs` is -1 for a lost packet.
   */
  #sends: { readonly packet: PacketId; readonly delayUs: number }[] = [];

  constructor(maxEvents: number) {
    this.#maxEvents = maxEvents;
  }

  watch(simulator: Simulator): void {
    this.#sends = [];
    simulator.watchPackets((from, to, _packet, { delayUs }) => {
      if (from === to || simulator.events > this.#maxEvents) return;
      this.#sends.push({ packet: simulator.decisions.packets.packetId(), delayUs });
    });
  }

  flightsOf(trace: Trace, heartbeats: readonly string[]): readonly Flight[] {
    const graph = HopGraph.of(trace);
    const names = new EventNames(graph.nameOf);
    const delaysUs = this.#sends.flatMap(({ delayUs }) => (delayUs < 0 ? [] : delayUs)).sort((a, b) => a - b);
    const medianUs = delaysUs[delaysUs.length >> 1] ?? 1_000;
    const eventsOf = (name: 'readReturned' | 'delivered') =>
      new Set(graph.entries.filter((entry) => isObservation(entry, name)).map(({ event }) => event));
    const readEvents = eventsOf('readReturned');
    const deliveryEvents = eventsOf('delivered');
    let sendCount = 0;
    return graph.entries.flatMap((entry, index): readonly Flight[] => {
      if (!isDeparture(entry)) return [];
      names.onEvent(entry);
      const { event, atUs } = entry;
      const { packet, delayUs } = itemAt(this.#sends, sendCount++);
      const { ids = [], reads = [], faults = [] } = graph.writtenAt(index) ?? {};
      const isHeartbeat = ids.length === 0 && heartbeats.includes(packet.kind);
      const arrivals = reads.map((read) => graph.at(read).event);
      const answersRead = arrivals.some((arrival) => readEvents.has(arrival) && !deliveryEvents.has(arrival));
      const messageIds = [...new Set(ids)];
      const flight = { event, atUs, packet, sendName: names.latest, messageIds, isHeartbeat, answersRead };
      if (entry.what === 'lost') return [{ ...flight, endUs: atUs + medianUs, fate: 'dropped', isLost: true }];
      if (reads.length === 0) {
        const loss = faults.map((fault) => graph.at(fault)).find(({ what }) => what === 'lost' || what === 'corrupt');
        return [{ ...flight, endUs: loss?.atUs ?? atUs + delayUs, fate: 'sent', isLost: loss !== undefined }];
      }
      return reads.map((read, copy) => {
        return { ...flight, endUs: graph.at(read).atUs, fate: copy === 0 ? 'sent' : 'duplicated', isLost: false };
      });
    });
  }
}

/**
 * Whether the entry is the send of a packet, even one that is lost at once. A packet that a node sends to itself does
 * not count, because it has no loss or latency decision.
 */
function isDeparture({ what, name, node, other }: TraceEntry): boolean {
  const isLostAtOnce = what === 'lost' && !['down', 'sender-down', 'unsent'].includes(name);
  return node !== other && (what === 'send' || isLostAtOnce);
}
