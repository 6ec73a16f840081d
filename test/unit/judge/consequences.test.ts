import { expect, it } from 'vitest';
import { type Finding, findingsToReport } from '../../../src/judge/index.ts';
import { merge, waive } from '../../../src/judge/verdict.ts';
import { violationOf } from '../../support/results.ts';

const cause = violationOf('any/cause');
const after = ({ key }: Finding, isCertain: boolean): Finding => ({
  ...violationOf(`${key.name}-effect`),
  causedBy: { key, isCertain },
});

/** The keys to report, if only `cause` gets a waiver. */
function reported(waiver: Finding['waiver'], ...others: readonly Finding[]) {
  const judged = waive(merge({ findings: [cause, ...others] }), (each) => (each === cause ? waiver : null));
  return findingsToReport(judged).map(({ key }) => key);
}

const known = { by: 'known', entry: 0 } as const;
const certain = after(cause, true);
const likely = after(cause, false);

it('only a likely consequence gets an entry beside its cause', () => {
  expect(reported(null, certain, likely)).toEqual([cause.key, likely.key]);
});

it('`known` covers only the consequences that their cause implies', () => {
  expect(reported(known, certain, after(certain, true))).toEqual([]);
  expect(reported(known, likely)).toEqual([likely.key]);
});

it('`expect` covers all consequences', () => {
  expect(reported({ by: 'expect' }, certain, likely)).toEqual([]);
});

it('no waiver covers the key of a consequence where that key occurs by itself', () => {
  expect(reported(known, certain, violationOf(certain.key.name))).toEqual([certain.key]);
});
