/**
 * The guarantees that a system claims, and the ways to break them. The definitions follow Hadzilacos and Toueg, "A
 * Modular Approach to Fault-Tolerant Broadcasts and Related Problems" (1994), section 3. Integrity is always checked:
 * no message is altered, invented or delivered in another room.
 */

/** The allowed values of three guarantees. `delivery` and `to` default to their first value, and `order` to all. */
export const guaranteeValues = {
  delivery: ['exactly-once', 'at-least-once', 'at-most-once'],
  order: ['total', 'per-sender', 'causal', 'real-time'],
  to: ['members', 'subscribed', 'connected', 'one'],
} as const;

/**
 * A claim about the order in which a receiver first gets two messages of a room.
 *
 * - `total`: all receivers get the messages in the same order, which may be any order.
 * - `per-sender`: the messages of one sender arrive in the order of sending (FIFO), until the sender restarts.
 * - `causal`: a message also arrives after each message that its sender had received, and after the causes of those
 *   messages (Lamport, "Time, Clocks, and the Ordering of Events in a Distributed System", 1978). It includes
 *   `per-sender`.
 * - `real-time`: a message arrives after each message that was acknowledged or delivered anywhere before it was sent.
 */
export type OrderClaim = (typeof guaranteeValues.order)[number];

/** The guarantees that tutti checks, with all defaults filled in. */
export interface Guarantees {
  /**
   * `at-least-once` tolerates duplicates, so it gives up the guarantee exactly-once. `at-most-once` keeps that
   * guarantee, but gives up all-or-nothing: it tolerates losses that a fault can explain.
   */
  readonly delivery: (typeof guaranteeValues.delivery)[number];
  /**
   * The claimed orders, or an empty list if any order is allowed. Invariant: the list is sorted like
   * `guaranteeValues.order`, and has `per-sender` if it has `causal`.
   */
  readonly order: readonly OrderClaim[];
  /**
   * If false, the deliveries of a client that crashes and never returns are exempt from agreement (if one client gets a
   * message, all do) and from the order.
   */
  readonly uniform: boolean;
  /**
   * The clients that must get a message.
   *
   * - `members`: all members of the room.
   * - `subscribed`: the members with a durable subscription, even if they were offline when the message was sent.
   * - `connected`: the members that are subscribed and online (pub/sub).
   * - `one`: any one consumer (a work queue).
   */
  readonly to: (typeof guaranteeValues.to)[number];
  /** If false, a server that restarts may lose the messages that it had in memory. */
  readonly persisted: boolean;
  /**
   * The old messages that a fresh client must get: all, none, the given number of the newest messages, or all messages
   * that are younger than `ageUs` microseconds.
   */
  readonly history: 'all' | 'none' | number | { readonly ageUs: number };
}

/** The guarantees as a user writes them. Each key is optional, and `order` may also be one claim or `none`. */
export type StatedGuarantees = {
  readonly [Key in Exclude<keyof Guarantees, 'order'>]?: Guarantees[Key] | undefined;
} & {
  readonly order?: 'none' | OrderClaim | readonly OrderClaim[] | undefined;
};

/**
 * Fills in the omitted keys with defaults that do not contradict the stated keys.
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

/** Formats the order as a scenario states it: `none`, `causal` or `[total, per-sender]`. */
export function formatOrder(order: readonly OrderClaim[]): string {
  const claims = withoutImpliedClaims(order);
  return claims.length > 1 ? `[${claims.join(', ')}]` : (claims[0] ?? 'none');
}

/**
 * Returns a stated key that contradicts another key, with the reason. Returns undefined if the combination is valid.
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
 * Whether these are the default guarantees, which are the strongest. The key `history` is ignored.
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
 * The ways in which a system can violate its guarantees.
 *
 * - `lost`: no client got the message, or the system no longer has it.
 * - `not-delivered`: the message exists, but a client never got it.
 * - `duplicated`, `out-of-order`, `altered`: a client got a message twice, in a wrong order, or with wrong content.
 * - `unexpected`: a client got a message that nobody sent in this room or that was rejected, or the client is no
 *   member.
 * - `not-durable`: a message was acknowledged, applied or delivered before it was durable.
 * - `late`: a deadline was missed.
 * - `unresolved`: a sender never learned the outcome of a message.
 * - `send-failed`: a send has failed without a fault, and no client got the message.
 * - `still-pending`: after recovery, a client shows another user's message as pending.
 * - `stuck`: the system, or a part of it, has stopped.
 * - `lost-update`: the system no longer has an acknowledged edit or deletion.
 * - `diverged`: two devices end with different versions of a message.
 * - `reverted`: a device goes back to an older version of a message.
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
  'unresolved',
  'send-failed',
  'still-pending',
  'stuck',
  'lost-update',
  'diverged',
  'reverted',
] as const;

export type FindingKind = (typeof findingKinds)[number];

/** Whether findings of this kind are about a lack of progress. */
export function isLivenessKind(kind: FindingKind | undefined): boolean {
  return kind === 'late' || kind === 'unresolved' || kind === 'stuck';
}

/** Returns the name that reports use for a client that lacks a message. A work queue has no particular receiver. */
export function nameOfReceiver({ to }: Guarantees, client: string | undefined): string | undefined {
  return to === 'one' ? 'any consumer' : client;
}
