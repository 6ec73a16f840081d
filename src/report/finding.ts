/** The words for guarantees, kinds of findings and counts of messages, which all reports share. */

import { exemptions, type Ledger, type LedgerState } from '../checker/index.ts';
import { withoutImpliedClaims } from '../contract/guarantees.ts';
import {
  completeGuarantees,
  type FindingKind,
  findingKinds,
  type Guarantees,
  guaranteeValues,
  isAtomicBroadcast,
} from '../contract/index.ts';
import type { Finding } from '../judge/index.ts';
import type { RunResult } from '../run/index.ts';
import { formatCount, pluralize, shortDuration } from './format.ts';

type Counts = RunResult['counts'];

/** Titles for the checks whose finding kind would be too vague, keyed by `property/check`. */
const titlesOfChecks = new Map([
  ['all-or-nothing/applied-before-durable', 'applied before it was durable'],
  ['all-or-nothing/delivered-before-durable', 'delivered before it was durable'],
  ['persisted/acknowledged-before-durable', 'acknowledged before it was durable'],
  ['persisted/acknowledged-before-stored', 'acknowledged before it was durable'],
  ['persisted/delivered-before-stored', 'delivered before it was durable'],
  ['contract/threw', 'crashed'],
]);

/** `lost`, `not delivered to c2`. A finding without a kind has the name of its check: `property/check`. */
export function findingTitle({ kind, property, check, missedBy }: Finding): string {
  const rule = `${property}/${check}`;
  if (kind === 'not-delivered' && missedBy !== undefined) return `not delivered to ${missedBy}`;
  return titlesOfChecks.get(rule) ?? (kind === undefined ? rule : kindInWords(kind));
}

const ledgerStates: readonly (readonly [LedgerState, string])[] = [
  ['notExpected', 'not expected'],
  ['tolerated', 'tolerated'],
  ['findings', 'missing'],
  ['undecided', 'undecided'],
];

/**
 * Counts the deliveries that did not happen, by the checker's judgement. The other ones have their count in the
 * verdict, which leaves out probes and final reads.
 */
export function undeliveredLines(ledger: Pick<Ledger, LedgerState>): string[] {
  const states = ledgerStates.flatMap(([state, text]) =>
    ledger[state] === 0 ? [] : `${formatCount(ledger[state])} ${text}`,
  );
  return states.length === 0 ? [] : [`not delivered, with probes and final reads: ${states.join(', ')}`];
}

/**
 * Returns one line for each reason why anomalies were exempted, such as `tolerated: 3 messages duplicated
 * (at-least-once allows it)`. A missing message that might still arrive is not called lost.
 */
export function exemptedLines(exempted: Counts['exempted'], atLeast = ''): string[] {
  return Object.entries(exemptions).flatMap(([reason, { state, text, remedy }]) => {
    const why = remedy === undefined ? text : `${text}; ${remedy}`;
    const counts: Partial<Record<FindingKind, number>> = {};
    for (const each of exempted) if (each.reason === reason) counts[each.kind] = (counts[each.kind] ?? 0) + each.count;
    const kinds = findingKinds.filter((kind) => counts[kind]);
    if (kinds.length === 0) return [];
    const anomalies = state === 'undecided' ? listUndecided(kinds, counts) : listCounts(kinds, counts);
    return [`${state}: ${atLeast}${anomalies} (${why})`];
  });
}

/** Counts the messages that could not be judged yet, such as `6 messages have not arrived, 2 messages late`. */
function listUndecided(kinds: readonly FindingKind[], counts: Counts['violated']): string {
  const missingCount = (counts.lost ?? 0) + (counts['not-delivered'] ?? 0);
  const missing = missingCount === 0 ? [] : [`${pluralize(missingCount, 'message has', 'messages have')} not arrived`];
  const others = kinds.filter((kind) => kind !== 'lost' && kind !== 'not-delivered');
  return [...missing, ...others.map((kind) => listCounts([kind], counts))].join(', ');
}

function listCounts(kinds: readonly FindingKind[], counts: Counts['violated']): string {
  return kinds.map((kind) => `${pluralize(counts[kind] ?? 0, 'message')} ${kindInWords(kind)}`).join(', ');
}

export function kindInWords(kind: string): string {
  return kind.replaceAll('-', ' ');
}

const receivers = {
  members: 'to all members',
  subscribed: 'to subscribers',
  connected: 'to connected clients',
  one: 'to one consumer',
};

/** The guarantees in words: `at-least-once, per-sender order, to all members, persisted`. */
export function guaranteesText(guarantees: Guarantees): string {
  const { delivery, order, uniform, to, persisted } = guarantees;
  const parts = [
    delivery,
    orderText(order),
    receivers[to],
    ...(uniform ? [] : ['not uniform']),
    persisted ? 'persisted' : 'not persisted',
    ...historyTexts(guarantees),
  ];
  return `${isAtomicBroadcast(guarantees) ? 'atomic broadcast: ' : ''}${parts.join(', ')}`;
}

function orderText(order: Guarantees['order']): string {
  if (order.length === guaranteeValues.order.length) return 'all four orders';
  return `${withoutImpliedClaims(order).join(' and ') || 'any'} order`;
}

/** Describes the history guarantee. Returns nothing if it is the default that the other guarantees imply. */
function historyTexts({ history, ...others }: Guarantees): string[] {
  if (history === completeGuarantees(others).history) return [];
  if (typeof history === 'number') return [`history of the newest ${formatCount(history)}`];
  if (typeof history === 'object') return [`history of ${shortDuration(history.ageUs)}`];
  return [history === 'all' ? 'whole history' : 'no history'];
}
