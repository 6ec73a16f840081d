import { expect, it } from 'vitest';
import { harderScenariosOf } from '../../../../src/search/failures/harder-variations.ts';
import { tryVariations } from '../../../../src/search/failures/variations.ts';
import { executePrepared, type PreparedScenario, prepareWith } from '../../../../src/search/load/prepare.ts';
import { ackBeforeSync, failing, powerLoss, preparedOf } from '../../../support/failures.ts';

const { failure } = failing(powerLoss, '1', ackBeforeSync);
const fixed = preparedOf(powerLoss);

it('the data of each harder variation is the scenario that runs', () => {
  const measure = (changed: PreparedScenario) => executePrepared(changed, failure.schedule, { keepsTrace: true });
  const harder = [...harderScenariosOf(failure, [], fixed, measure)];
  expect(harder.length).toBeGreaterThan(1);
  for (const { change, prepared } of harder) {
    if ('errors' in prepared) throw new Error(`${change}: ${prepared.errors[0]?.message}`);
    expect(prepareWith(fixed, prepared.data)?.scenario, change).toEqual(prepared.scenario);
  }
});

it('reports a harder variation that the scenario forbids', () => {
  const scenario = { ...failure.scenario, faults: [{ at: '5s', pause: 'c1' }], limits: { virtual: '40s' } };
  expect([...tryVariations({ ...failure, scenario }, fixed)].at(-1)).toMatchObject({
    change: '10 times the message counts and durations',
    verdict: 'inconclusive',
    questions: [{ reason: expect.stringContaining('50s is past the end of the run') }],
  });
});
