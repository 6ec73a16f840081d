/** Logs whose latencies lie close to the limits of their percentiles, with faults, probes and repeated deliveries. */
import type { PercentileDeadline } from '../../../../src/contract/property.ts';
import { checkHistory } from '../../../../src/run/logs/check.ts';
import { sortedRecording } from '../../../support/timed-log.ts';
import { runs } from '../../runs.ts';
import { choicesOf } from '../choices.ts';

export interface Line {
  readonly event: 'joined' | 'broadcast' | 'delivered' | 'fault' | 'recovered';
  readonly atUs: number;
  readonly node?: string;
  readonly message?: string;
  readonly probe?: boolean;
  readonly scope?: 'server';
}

export interface History {
  readonly lines: readonly Line[];
  readonly percentiles: readonly PercentileDeadline[];
}

const limitsUs = [100_000, 503_000];

export function* histories(): Iterable<History> {
  for (let seed = 0; seed < runs(2_000, 200); seed++) {
    const choices = choicesOf(['percentiles', seed]);
    const nodes = ['a', 'b', 'c', 'd'].slice(0, 2 + choices.below(3));
    const lines: Line[] = nodes.map((node) => ({ event: 'joined', node, atUs: 0 }));
    const rarity = choices.pick([2, 5, 20, 100])!;
    for (let nth = choices.pick([1, 5, 10, 25, 50])!; nth > 0; nth--) {
      const message = `m${nth}`;
      const atUs = nth * 1_000_000;
      lines.push({ event: 'broadcast', node: 'a', message, probe: choices.once(30), atUs });
      if (choices.once(10))
        lines.push({ event: 'fault', scope: 'server', atUs }, { event: 'recovered', scope: 'server', atUs: atUs + 9 });
      for (const node of nodes) {
        const latencyUs = choices.once(rarity) ? choices.pick(limitsUs)! - 1 + choices.below(4) : 1_000;
        lines.push({ event: 'delivered', node, message, atUs: atUs + latencyUs });
        if (choices.once(20)) lines.push({ event: 'delivered', node, message, atUs: atUs + 900_000 });
      }
    }
    const percents = [50, 75, 90, 95, 99, 99.9].filter((percent) => percent === 99 || choices.once(3));
    yield { lines, percentiles: percents.map((percent) => ({ percent, limitUs: choices.pick(limitsUs)! })) };
  }
}

export function verdictOf({ lines, percentiles }: History) {
  const texts = lines.map(({ atUs, ...line }) => JSON.stringify({ ...line, time: atUs / 1_000 }));
  return checkHistory(sortedRecording(texts), { percentiles, guarantees: { delivery: 'at-least-once' } });
}
