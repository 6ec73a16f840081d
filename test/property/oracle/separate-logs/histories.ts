/** A sender and a durable subscriber write a log each, so no line shows when a message was sent. */
import { checkLogs } from '../../../support/history-shorthand.ts';
import { causesOf } from '../../../support/results.ts';
import { runs } from '../../runs.ts';
import { choicesOf } from '../choices.ts';

export const ids = ['m1', 'm2', 'm3', 'm4', 'm5', 'm6'];

/** Yields the events of the subscriber. */
export function* histories(): Iterable<readonly string[]> {
  for (let seed = 0; seed < runs(2_000, 200); seed++) {
    const choices = choicesOf(['separate logs', seed]);
    const events = ['joined'];
    for (const id of ids) {
      const isSubscribed = events.lastIndexOf('subscribed') > events.lastIndexOf('unsubscribed');
      if (choices.once(3)) events.push(isSubscribed ? 'unsubscribed' : 'subscribed');
      if (!choices.once(3)) events.push(`delivered ${id}`);
    }
    yield events;
  }
}

export function verdictOf(events: readonly string[]) {
  const logs = [ids.flatMap((id) => [`a broadcast ${id}`, `${id} acknowledged`]), events.map((event) => `b ${event}`)];
  const guarantees = { to: 'subscribed', order: 'per-sender' } as const;
  const { findings, counts, questions } = checkLogs(
    logs.map((lines) => lines.join('\n')),
    { guarantees, isComplete: true },
  );
  return { findings: causesOf(findings), counts, questions };
}
