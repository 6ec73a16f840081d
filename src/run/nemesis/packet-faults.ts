/**
 * Reports to the checker which nodes communicate, and how each random packet fault can affect messages. TCP turns a
 * lost segment into a delay, unless an endpoint closes the connection before the retransmission. If the retransmission
 * is lost too, an endpoint may give up silently, so the connection then also counts as broken.
 */
import type { RunFaults } from '../../checker/index.ts';
import type { NodeId } from '../../contract/index.ts';
import type { PacketWatcher } from '../../simulator/index.ts';
import { isTcpPacket, type TcpPacket } from '../../simulator/network/tcp-packet.ts';

/**
 * The kinds of TCP segment that are retransmitted if lost. Other kinds consume no sequence number, and so never are.
 */
const retransmittedKinds = new Set(['syn', 'syn-ack', 'data', 'fin']);

interface LostSegment {
  readonly from: NodeId;
  readonly kind: string;
  readonly sequence: number;
  readonly atUs: number;
}

export function watchPacketFaults(
  faults: Pick<RunFaults, 'packetSent' | 'packetFailed'>,
  nowUs: () => number,
): PacketWatcher {
  const losses = new UnrepairedLosses();
  return (from, to, packet, fate) => {
    faults.packetSent(from, to);
    if (fate.arrivesNormally && losses.isEmpty) return;
    const isLost = fate.lossReason === 'drop' || fate.flips !== 0;
    if (!isTcpPacket(packet)) {
      if (isLost || fate.stragglerDelayUs >= 0) faults.packetFailed(from, to, 'drop');
      else if (fate.duplicateDelayUs >= 0) faults.packetFailed(from, to, 'duplicate');
    } else if (losses.breaksConnection(from, packet, isLost, nowUs())) {
      faults.packetFailed(from, to, 'broken-connection');
    } else if (isLost) {
      faults.packetFailed(from, to, 'retransmission');
    }
  };
}

class UnrepairedLosses {
  readonly #byConnection = new Map<string, Set<LostSegment>>();

  get isEmpty(): boolean {
    return this.#byConnection.size === 0;
  }

  /**
   * Records a segment that is being sent. Returns true if it is a lost retransmission, or closes a connection that
   * still has lost segments.
   */
  breaksConnection(from: NodeId, { connection, kind, sequence }: TcpPacket, isLost: boolean, atUs: number): boolean {
    const segments = this.#byConnection.getOrInsertComputed(connection, () => new Set<LostSegment>());
    const original = [...segments].find(
      (each) => each.from === from && each.kind === kind && each.sequence === sequence,
    );
    if (original !== undefined) segments.delete(original);
    const isClosing = kind === 'fin' || kind === 'rst';
    const abandonsBytes = isClosing && [...segments].some((each) => each.kind !== 'fin' && each.atUs < atUs);
    if (isLost && retransmittedKinds.has(kind)) segments.add({ from, kind, sequence, atUs });
    if (segments.size === 0) this.#byConnection.delete(connection);
    return abandonsBytes || (isLost && original !== undefined);
  }
}
