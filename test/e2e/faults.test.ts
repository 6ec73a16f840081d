/**
 * Faults that runs do not count show among the decisions of the scenario that the catalogue names. `digests.test.ts`
 * checks those that are counted.
 */
import { expect, it } from 'vitest';
import { catalogue } from '../../src/faults/index.ts';
import { registry, scheduleOfSeed } from '../../src/index.ts';
import { recordedDecisions } from '../../src/run/index.ts';
import { shipped } from '../support/shipped.ts';

const decisionOf: ReadonlyMap<string, RegExp> = new Map([
  ['latency', /^send \S+>\S+ .* latency$/],
  ['disk-latency', /^(write|sync) \S+ \S+ #\d+ latency$/],
  ['disk-landed', /^(write|sync) \S+ \S+ #\d+ landed$/],
  ['clock-skew', /^clock \S+ skew$/],
  ['clock-drift', /^clock \S+ drift$/],
  ['order', /^timer \S+ \S+ #\d+ order$/],
]);

const uncounted = catalogue.filter(({ isCounted }) => !isCounted);

it.each(uncounted)('$name shows in the scenario $scenario', ({ name, scenario: file }) => {
  const scenario = shipped(file, ['workload.broadcasts=100']);
  // Where nodes stand is no decision.
  if (name === 'region') {
    expect(scenario.network.regions.length).toBeGreaterThan(1);
    return;
  }
  const protocol = registry.get(scenario.protocol);
  if (protocol === undefined) throw new Error(`${file} names no protocol that is known`);
  const decisions = recordedDecisions({ scenario, protocol, schedule: scheduleOfSeed(scenario.seed) });
  expect(decisions.some(({ decisionId }) => decisionOf.get(name)?.test(decisionId))).toBe(true);
});

it('the catalogue has at least forty faults with distinct names', () => {
  expect(catalogue.length).toBeGreaterThanOrEqual(40);
  expect(new Set(catalogue.map(({ name }) => name)).size).toBe(catalogue.length);
});
