/** The `guarantees:` section: the claims of the system. The default is atomic broadcast. */
import { completeGuarantees, findContradiction, guaranteeValues } from '../contract/index.ts';
import { addIssue, flag, keyword, mapping } from '../values/fields.ts';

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
}).transform((stated, context) => {
  const contradiction = findContradiction(stated);
  if (contradiction !== undefined) {
    const { key, reason } = contradiction;
    addIssue(context, { problem: reason, remedy: `remove \`${key}\`` }, [key]);
  }
  return completeGuarantees(stated);
});
