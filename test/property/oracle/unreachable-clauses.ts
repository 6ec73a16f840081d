/** Clauses that no random history violates, each with the reason. */

const ofContract = 'contract: histories have no contractViolations; its unit test has one of each';
const timed = 'timed: histories have no deadlines; its unit test has them';

export const unreachableClauses: ReadonlyMap<string, string> = new Map([
  ...[
    'threw',
    'asserted',
    'endless',
    'flood',
    'not-quiescent',
    'asynchronous',
    'banned',
    'misused',
    'impure',
    'misread',
  ].map((clause) => [`contract/${clause}`, ofContract] as const),
  ...['ordered/total-order', 'all-or-nothing/validity'].map(
    (clause) => [clause, 'only the message checker reports it'] as const,
  ),
  ...['liveness/late', 'bounded-latency/late', 'bounded-latency/connected-late'].map(
    (clause) => [clause, timed] as const,
  ),
]);
