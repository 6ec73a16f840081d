/** The `guarantees:` section: the claims of the system. The default is atomic broadcast. */
import { completeGuarantees, findContradiction, type Guarantees, guaranteeValues } from '../contract/index.ts';
import { addIssue, flag, keyword, mapping } from '../values/fields.ts';
import { historySchema } from '../values/history.ts';

export const guaranteesSchema = mapping({
  delivery: keyword(guaranteeValues.delivery)
    .prefault('exactly-once')
    .describe('at-least-once tolerates duplicates. at-most-once tolerates losses that a fault can explain.'),
  order: keyword(guaranteeValues.order)
    .optional()
    .describe('Order of first deliveries: total, per-sender or none. With `to: one` the default is none.')
    .meta({ default: 'total' }),
  to: keyword(guaranteeValues.to)
    .prefault('members')
    .describe(
      'Receivers of a message: members (all of them), subscribed (durable subscriptions), connected (pub/sub) or one (a work queue).',
    ),
  persisted: flag()
    .optional()
    .describe('Messages survive restarts of servers. With at-most-once or `to: connected` the default is false.')
    .meta({ default: true }),
  history: historySchema
    .optional()
    .describe(
      'Messages that a new reader gets: all, the newest (100), the recent (1d) or none. The default is none unless a room of members is persisted. For a protocol, set topology.retention.',
    )
    .meta({ default: 'all' }),
}).transform((stated, context) => {
  const contradiction = findContradiction(stated);
  if (contradiction !== undefined) {
    const { key, reason } = contradiction;
    addIssue(context, { problem: reason, remedy: `remove \`${key}\`` }, [key]);
  }
  return completeGuarantees(stated);
});

/** A protocol claims as much history as `topology.retention` makes it keep. */
export function withRetention(guarantees: Guarantees, retention: number): Guarantees {
  return guarantees.history === 'all' && Number.isFinite(retention)
    ? { ...guarantees, history: retention }
    : guarantees;
}
