/**
 * Checks deadlines such as `p99: 500ms`. Each delivery that has a latency counts, and no fault excuses one. So does a
 * wait beyond a limit that ends with a leave or with the history. A lost message is left to the other checks.
 * A percentile is the nearest rank: `p99` holds if
 * at least 99% of the deliveries take no longer than the limit.
 */
import { defined } from '../../base/assert.ts';
import type { NodeId } from '../../contract/index.ts';
import type { PercentileDeadline } from '../../contract/property.ts';
import type { Anomalies } from './anomalies.ts';
import type { Miss } from './facts.ts';
import type { PercentileResult } from './findings.ts';
import type { Exemption } from './reasons.ts';
import { isUnacknowledged, type MessageRecord, nameOfMessage } from './records.ts';

export interface TimedDelivery {
  readonly message: MessageRecord;
  readonly node: NodeId;
  /** Undefined at the end of the history. */
  readonly seq: number | undefined;
  readonly latencyUs: number;
}

export class PercentileCheck {
  readonly #deadlines: readonly PercentileDeadline[];
  readonly #nameOfNode: (node: NodeId) => string;
  readonly #shortestLimitUs: number;
  #count = 0;
  /** Only the latencies above the shortest limit, because no other can be the value of a missed percentile. */
  readonly #slowUs: number[] = [];
  #slowest: TimedDelivery | undefined;

  constructor(deadlines: readonly PercentileDeadline[], nameOfNode: (node: NodeId) => string) {
    this.#deadlines = deadlines;
    this.#nameOfNode = nameOfNode;
    this.#shortestLimitUs = Math.min(...deadlines.map(({ limitUs }) => limitUs));
  }

  add(message: MessageRecord, node: NodeId, seq: number, latencyUs: number): void {
    this.#count++;
    if (latencyUs <= this.#shortestLimitUs) return;
    this.#slowUs.push(latencyUs);
    this.#slowest = slowerOf(this.#slowest, { message, node, seq, latencyUs });
  }

  /**
   * Judges the deliveries so far. All missed percentiles make one anomaly, which is about the slowest delivery. Without
   * a delivery nothing is checked, so there are no results.
   */
  check(anomalies: Anomalies, endedWaits: readonly TimedDelivery[]): readonly PercentileResult[] {
    if (this.#count === 0) return [];
    const results = this.#deadlines.map((deadline) => {
      const waitsUs = endedWaits.map(({ latencyUs }) => latencyUs).filter((us) => us > deadline.limitUs);
      return resultOf(deadline, Float64Array.from(this.#slowUs.concat(waitsUs)).sort(), this.#count + waitsUs.length);
    });
    const misses = results.flatMap(describeMiss);
    if (misses.length === 0) return results;
    const { message, node, seq, latencyUs } = defined(
      endedWaits.reduce(slowerOf, this.#slowest),
      'the slowest delivery',
    );
    const waited = `${this.#nameOfNode(node)} waited longest: ${latencyUs / 1_000} ms for ${nameOfMessage(message.id)}`;
    const describe = () => ({ description: misses.join('; '), notes: [waited], nodes: [node] });
    anomalies.add({ check: 'percentile', message, room: message.room.name, seq, describe });
    return results;
  }
}

/** How long the receiver had waited for an accepted message when it left, or when the history ended. */
export function endedWaitOf(
  { message, receivers: [receiver] }: Miss,
  { reason, fromSeq: seq }: Exemption,
  timeOf: (seq: TimedDelivery['seq']) => number | undefined,
): readonly TimedDelivery[] {
  const hasLeft = reason === 'absent' && seq !== undefined;
  const endUs = timeOf(hasLeft ? seq : undefined);
  const { sentUs, isProbe } = message;
  if (!(hasLeft || reason === 'unfinished') || isProbe || isUnacknowledged(message)) return [];
  if (receiver === undefined || endUs === undefined || sentUs === undefined) return [];
  return [{ message, node: receiver.node, seq, latencyUs: endUs - sentUs }];
}

function slowerOf(one: TimedDelivery | undefined, other: TimedDelivery): TimedDelivery | undefined {
  return other.latencyUs > (one?.latencyUs ?? 0) ? other : one;
}

/** `sortedUs` are the slowest of `count` latencies, with all that exceed the limit. */
function resultOf({ percent, limitUs }: PercentileDeadline, sortedUs: Float64Array, count: number): PercentileResult {
  const after = sortedUs.length - 1 - sortedUs.findLastIndex((us) => us <= limitUs);
  // 99.9 is not exact as a float, so compute with whole hundredths of a percent.
  const allowed = Math.floor((count * (10_000 - Math.round(percent * 100))) / 10_000);
  const missedUs = after > allowed ? defined(sortedUs.at(-1 - allowed), 'the latency at the percentile') : null;
  return { percent, limitUs, within: count - after, after, missedUs };
}

function describeMiss({ percent, limitUs, within, after, missedUs }: PercentileResult): readonly string[] {
  if (missedUs === null) return [];
  const exceeded = `${after} of ${within + after} ${within + after === 1 ? 'delivery' : 'deliveries'} exceeded`;
  return [`the p${percent} latency is ${missedUs / 1_000} ms, and ${exceeded} its limit of ${limitUs / 1_000} ms`];
}
