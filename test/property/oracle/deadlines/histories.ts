/** Random histories of a protocol that reports its connections: outages, backlogs that shrink or grow, and faults. */
import type { HistoryEvent, HistoryFact } from '../../../../src/checker/index.ts';
import { completeGuarantees } from '../../../../src/contract/index.ts';
import { runs } from '../../runs.ts';
import { type Choices, choicesOf } from '../choices.ts';
import { verdictOf as verdictUnder } from '../messages/histories.ts';
import { room } from '../messages/system.ts';

export type Deadline = 'while-reachable' | 'from-commit';

const sender = 1;
const receivers = [2, 3];

type Timed = readonly [atMs: number, fact: HistoryFact];

/** No span is a multiple of 100 ms, which the limit is, so few waits end exactly at a deadline. */
function msUpTo(choices: Choices, maxMs: number): number {
  return 7 + (choices.below(256) * maxMs) / 256;
}

/** One sender, whose messages each receiver gets in order. Some steps take far longer than the others. */
function trafficOf(choices: Choices): readonly Timed[] {
  const stepMs = () => msUpTo(choices, choices.once(6) ? 2_500 : choices.pick([30, 600])!);
  const latestMs = new Map<number | 'sent' | 'committed', number>();
  const after = (key: number | 'sent' | 'committed', fromMs: number, waitMs: number) => {
    latestMs.set(key, Math.max(latestMs.get(key) ?? 0, fromMs) + waitMs);
    return latestMs.get(key)!;
  };
  return Array.from({ length: 3 + choices.below(10) }, (_, nth): readonly Timed[] => {
    const copy = { room, message: `m${nth}`, content: 'as sent' };
    const sentMs = after('sent', 0, msUpTo(choices, 900));
    const committedMs = after('committed', sentMs, choices.once(4) ? stepMs() : 7);
    return [
      [sentMs, { type: 'sent', node: sender, ...copy }],
      [committedMs, { type: 'outcome', message: copy.message, outcome: 'acknowledged' }],
      ...receivers.map((node): Timed => [after(node, committedMs, stepMs()), { type: 'delivered', node, ...copy }]),
    ];
  }).flat();
}

function disturbanceOf(choices: Choices, fromMs: number, untilMs: number): readonly Timed[] {
  const during = (start: HistoryFact, end: HistoryFact): readonly Timed[] => [
    [fromMs, start],
    [untilMs, end],
  ];
  const outageOf = (node: number) =>
    during({ type: 'room-reachable', node, room }, { type: 'room-reachable', node, room, sinceUs: usOf(untilMs) });
  const place = { scope: choices.pick(['crash', 'network'] as const)! };
  return choices.pick<readonly Timed[]>([
    outageOf(sender),
    outageOf(2),
    [sender, ...receivers].flatMap(outageOf),
    during({ type: 'fault', ...place }, { type: 'recovered', ...place }),
    during({ type: 'hold-started' }, { type: 'hold-ended' }),
    [[fromMs, { type: 'node-overloaded' }]],
  ])!;
}

function usOf(ms: number): number {
  return Math.round(ms * 1_000);
}

export function* histories(deadline: Deadline) {
  for (let seed = 0; seed < runs(10_000, 1_000); seed++) {
    const choices = choicesOf([deadline, seed]);
    const timed = [...receivers.map((node): Timed => [0, { type: 'joined', node, room }]), ...trafficOf(choices)];
    for (let count = choices.below(4), untilMs = 0; count > 0; count--) {
      const fromMs = untilMs + msUpTo(choices, 3_000);
      untilMs = fromMs + msUpTo(choices, 2_000);
      timed.push(...disturbanceOf(choices, fromMs, untilMs));
    }
    const events = timed
      .sort(([oneMs], [otherMs]) => oneMs - otherMs)
      .map(([atMs, fact], seq): HistoryEvent => ({ ...fact, seq, atUs: usOf(atMs) }));
    yield { seed, events };
  }
}

export function verdictOf(events: readonly HistoryEvent[], deadline: Deadline) {
  return verdictUnder(events, completeGuarantees({}), { deadline });
}
