/** The `guarantees:` section: the claims of the system. The default is atomic broadcast. */

import { findContradiction, type Guarantees, guaranteeValues, type StatedGuarantees } from '../contract/index.ts';
import { errorAt, type ScenarioError } from './errors.ts';
import type { Source } from './stated.ts';
import { flag, keyword, mapping } from './values/fields.ts';
import { historySchema } from './values/history.ts';
import { orderSchema } from './values/order.ts';

export const guaranteesSchema = mapping({
  delivery: keyword(guaranteeValues.delivery)
    .optional()
    .describe('at-least-once tolerates duplicates. at-most-once tolerates losses that a fault can explain.')
    .meta({ default: 'exactly-once' }),
  order: orderSchema
    .optional()
    .describe(
      'Order of first deliveries: none, or one or a list of total (receivers agree), per-sender, causal and real-time. The default is all four, and none with `to: one`.',
    )
    .meta({ default: guaranteeValues.order }),
  uniform: flag()
    .optional()
    .describe('false: the all-or-nothing and order checks ignore deliveries at clients that crash and never restart.')
    .meta({ default: true }),
  to: keyword(guaranteeValues.to)
    .optional()
    .describe(
      'Receivers of a message: members (all of them), subscribed (durable subscriptions), connected (pub/sub) or one (a work queue).',
    )
    .meta({ default: 'members' }),
  persisted: flag()
    .optional()
    .describe('Messages survive restarts of servers. With at-most-once or `to: connected` the default is false.')
    .meta({ default: true }),
  history: historySchema
    .optional()
    .describe(
      'The old messages that a client without stored state must get: all, a number of the newest (100), those of a recent period (1d), or none. The default is none, unless messages go to members and are persisted. For a protocol, set topology.retention.',
    )
    .meta({ default: 'all' }),
});

/**
 * Checks that the guarantees do not contradict each other. `own` has the protocol's guarantees, and `stated` has the
 * scenario's, which override them key by key.
 */
export function checkGuarantees(
  stated: StatedGuarantees | undefined,
  own: StatedGuarantees | undefined,
  source: Source,
): readonly ScenarioError[] {
  const contradiction = stated && findContradiction({ ...own, ...stated });
  if (contradiction === undefined) return [];
  const { key, reason } = contradiction;
  const path = ['guarantees', key];
  const remedy = source.has(path) ? `remove \`${key}\`` : `the protocol states \`${key}\`, so override that key too`;
  return [errorAt(source.locationOf(path), reason, remedy)];
}

/**
 * Reduces the guarantee `history: all` to the number of messages that `topology.retention` keeps, if that is limited.
 */
export function withRetention(guarantees: Guarantees, retention: number): Guarantees {
  return guarantees.history === 'all' && Number.isFinite(retention)
    ? { ...guarantees, history: retention }
    : guarantees;
}
