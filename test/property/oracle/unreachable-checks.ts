/** Checks that no random history violates, each with the reason. */

const ofContract = 'contract: histories have no contractViolations; its unit test has one of each';
const timed = 'timed: histories have no deadlines; its unit test has them';

export const unreachableChecks: ReadonlyMap<string, string> = new Map([
  ...[
    'threw',
    'asserted',
    'limit-exceeded',
    'flood',
    'not-quiescent',
    'asynchronous',
    'banned',
    'misused',
    'impure',
    'misread',
  ].map((check) => [`contract/${check}`, ofContract] as const),
  ...['ordered/total-order', 'all-or-nothing/validity'].map(
    (check) => [check, 'only the message checker reports it'] as const,
  ),
  ...['liveness/late', 'bounded-latency/late', 'bounded-latency/connected-late'].map(
    (check) => [check, timed] as const,
  ),
]);
