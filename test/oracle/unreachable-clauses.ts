/** Clauses that no random history violates, each with the reason. */

const ofSound = 'sound: histories have no contract breaches; its unit test has one of each';
const timed = 'timed: histories have no deadlines; its unit test has them';

export const unreachableClauses: ReadonlyMap<string, string> = new Map([
  ...[
    'threw',
    'asserted',
    'endless',
    'flood',
    'restless',
    'asynchronous',
    'banned',
    'misused',
    'impure',
    'misread',
  ].map((clause) => [`sound/${clause}`, ofSound] as const),
  ...['answered/late', 'prompt/late', 'prompt/connected-late'].map((clause) => [clause, timed] as const),
]);
