/** Lists the faults of a history for its chart. */
import type { Facts } from './facts.ts';

export interface FaultPeriod {
  readonly name: string;
  readonly node: string | undefined;
  readonly startUs: number;
  /** Null if the fault never ends. */
  readonly endUs: number | null;
}

/**
 * Random faults of single packets are too many to draw, and the wait for a failure detector is part of its crash. A
 * user's leave excuses a delay, but tutti has injected nothing. `LinkOutages` records the outages of links.
 */
const undrawn = ['drop', 'duplicate', 'retransmission', 'undetected-crash', 'leave', 'link-outage', 'wrong-clocks'];

/** In no particular order. */
export function faultPeriodsOf({ disturbances, clients, nameOfNode }: Facts): readonly FaultPeriod[] {
  return disturbances.faults.flatMap(({ name, node, startSeq, startUs, endUs = null, isPowerLoss }): FaultPeriod[] => {
    if (startUs === undefined || undrawn.includes(name)) return [];
    if (node === undefined) return [{ name, node, startUs, endUs }];
    const kind = isPowerLoss ? 'power-loss' : name;
    const isFinal = name === 'crash' && startSeq >= disturbances.finalCrashSeq;
    // For the checker, the crash of a lost server ends with the other faults. But that server never restarts.
    const retiredUs = name === 'crash' ? clients.retiredServersUs.get(node) : undefined;
    const isPermanent = retiredUs !== undefined && retiredUs <= (endUs ?? retiredUs);
    return [
      { name: isFinal ? `final-${kind}` : kind, node: nameOfNode(node), startUs, endUs: isPermanent ? null : endUs },
    ];
  });
}
