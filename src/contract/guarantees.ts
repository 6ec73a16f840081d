/**
 * The guarantees that a system claims, and the ways to break them. The definitions follow Hadzilacos and Toueg, "A
 * Modular Approach to Fault-Tolerant Broadcasts and Related Problems" (1994), section 3. Integrity is always checked:
 * no message is altered, invented or delivered in another room.
 */

/** The first value of `delivery` and of `to` is its default. The default of `order` is all of its values. */
export const guaranteeValues = {
  delivery: ['exactly-once', 'at-least-once', 'at-most-once'],
  order: ['total', 'per-sender', 'causal', 'real-time'],
  to: ['members', 'subscribed', 'connected', 'one'],
} as const;

/**
 * A claim about the order in which a receiver first gets two messages of a room.
 *
 * - `total`: all receivers agree on one order, which may be any.
 * - `per-sender`: the messages of a sender keep the order of sending (FIFO), until the sender restarts.
 * - `causal`: a message also follows all that its sender had got, and their causes. It includes `per-sender`.
 * - `real-time`: a message follows all that were acknowledged or delivered anywhere before it was sent.
 */
export type OrderClaim = (typeof guaranteeValues.order)[number];

export interface Guarantees {
  /** `at-least-once` tolerates duplicates. `at-most-once` tolerates losses that a fault can explain. */
  readonly delivery: (typeof guaranteeValues.delivery)[number];
  /** Empty for any order. Invariant: sorted like `guaranteeValues.order`, and `causal` comes with `per-sender`. */
  readonly order: readonly OrderClaim[];
  /** False exempts the deliveries of clients that crash and never return, from all-or-nothing and from the order. */
  readonly uniform: boolean;
  /**
   * `members`: all members of the room. `subscribed`: those with a durable subscription, also while they are offline.
   * `connected`: those that are subscribed and online (pub/sub). `one`: any one of them (a work queue).
   */
  readonly to: (typeof guaranteeValues.to)[number];
  /** False tolerates the loss of messages that a restarted server had in memory. */
  readonly persisted: boolean;
  /** The messages that a fresh client gets. A number: so many of the newest. `ageUs`: all that are younger. */
  readonly history: 'all' | 'none' | number | { readonly ageUs: number };
}

/** Each key is optional, and `order` may also be one claim or `none`. */
export type StatedGuarantees = {
  readonly [Key in Exclude<keyof Guarantees, 'order'>]?: Guarantees[Key] | undefined;
} & {
  readonly order?: 'none' | OrderClaim | readonly OrderClaim[] | undefined;
};

/**
 * Fills in omitted keys so that they fit the stated ones.
 *
 * @example
 * completeGuarantees({ to: 'one' }).order; // []
 */
export function completeGuarantees(stated: StatedGuarantees): Guarantees {
  const { delivery = 'exactly-once', to = 'members', uniform = true } = stated;
  const order = completeOrder(stated.order ?? (to === 'one' ? 'none' : guaranteeValues.order));
  const { persisted = !allowsMissedMessages({ delivery, to }) } = stated;
  const { history = persisted && to === 'members' ? 'all' : 'none' } = stated;
  return { delivery, order, uniform, to, persisted, history };
}

function completeOrder(stated: NonNullable<StatedGuarantees['order']>): readonly OrderClaim[] {
  const claims = new Set([stated].flat());
  if (claims.has('causal')) claims.add('per-sender');
  return guaranteeValues.order.filter((claim) => claims.has(claim));
}

/** Leaves out `per-sender` if `causal` includes it. */
export function withoutImpliedClaims(order: readonly OrderClaim[]): readonly OrderClaim[] {
  return order.includes('causal') ? order.filter((claim) => claim !== 'per-sender') : order;
}

/** As a scenario states it: `none`, `causal` or `[total, per-sender]`. */
export function formatOrder(order: readonly OrderClaim[]): string {
  const claims = withoutImpliedClaims(order);
  return claims.length > 1 ? `[${claims.join(', ')}]` : (claims[0] ?? 'none');
}

/**
 * The stated key that contradicts another one, and why. Undefined for a valid combination.
 *
 * @example
 * findContradiction({ to: 'one', order: 'total' })?.key; // 'order'
 */
export function findContradiction(stated: StatedGuarantees): { key: keyof Guarantees; reason: string } | undefined {
  const { delivery, order, to, persisted } = completeGuarantees(stated);
  const { history = 'none' } = stated;
  if (to === 'one' && order.length > 0) {
    return {
      key: 'order',
      reason: `\`order: ${formatOrder(order)}\` contradicts \`to: one\`: consumers of a queue share no order`,
    };
  }
  if (history !== 'none' && (to === 'one' || delivery === 'at-most-once')) {
    const other = to === 'one' ? 'to: one' : 'delivery: at-most-once';
    return {
      key: 'history',
      reason: `a history contradicts \`${other}\`, under which a fresh client need not get anything`,
    };
  }
  if (!persisted || !allowsMissedMessages({ delivery, to })) return undefined;
  const other = to === 'connected' ? 'to: connected' : 'delivery: at-most-once';
  return {
    key: 'persisted',
    reason: `\`persisted: true\` contradicts \`${other}\`, which lets a restart lose messages`,
  };
}

/**
 * Whether a client may miss messages because it was offline.
 *
 * @example
 * allowsMissedMessages({ delivery: 'exactly-once', to: 'connected' }); // true
 */
export function allowsMissedMessages({ delivery, to }: Pick<Guarantees, 'delivery' | 'to'>): boolean {
  return delivery === 'at-most-once' || to === 'connected';
}

/**
 * Whether these are the default guarantees, which are the strongest. The history may have any length.
 *
 * @example
 * isAtomicBroadcast(completeGuarantees({ order: 'per-sender' })); // false
 */
export function isAtomicBroadcast({ delivery, order, uniform, to, persisted }: Guarantees): boolean {
  const isOrdered = order.length === guaranteeValues.order.length;
  const isAllOrNothing = to === 'members' && uniform;
  return delivery === 'exactly-once' && isOrdered && isAllOrNothing && persisted;
}

/**
 * `lost`: no client got the message, or the system no longer has it. `not-delivered`: the message exists, and a client
 * never got it. `unexpected`: delivered although nobody sent it in this room, it was rejected, or the client is not a
 * member. `not-durable`: acknowledged, applied or delivered before it was durable. `late`: a deadline was missed. `stuck`:
 * something that was due never happened. Of edits and deletions: `lost-update`: the system no longer has an acknowledged
 * one. `diverged`: two devices end with different versions. `reverted`: a device goes back to an older version.
 */
export const findingKinds = [
  'lost',
  'not-delivered',
  'duplicated',
  'out-of-order',
  'altered',
  'unexpected',
  'not-durable',
  'late',
  'stuck',
  'lost-update',
  'diverged',
  'reverted',
] as const;

export type FindingKind = (typeof findingKinds)[number];

/** How a report names the client that lacks a message. In a work queue, any consumer may take it. */
export function nameOfReceiver({ to }: Guarantees, client: string | undefined): string | undefined {
  return to === 'one' ? 'any consumer' : client;
}
