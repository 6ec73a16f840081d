/**
 * Faults that runs do not count show among the decisions of the scenario that the catalogue names.
 * `digests.test.ts` checks those that are counted.
 */
import { expect, it } from 'vitest';
import { protocolSystem } from '../../../src/run/index.ts';
import { catalogue, usageOf } from '../../../src/scenario/fault-catalogue.ts';
import { scenarioKeys } from '../../../src/scenario/index.ts';
import { registry } from '../../../src/search/load/built-in-protocols.ts';
import { optionsOf, recordedDecisions } from '../../support/run-options.ts';
import { shipped } from '../../support/shipped.ts';

const decisionOf: ReadonlyMap<string, RegExp> = new Map([
  ['latency', /^send \S+>\S+ .* latency$/],
  ['disk-latency', /^(write|sync) \S+ \S+ #\d+ latency$/],
  ['disk-landed', /^(write|sync) \S+ \S+ #\d+ landed$/],
  ['clock-skew', /^clock \S+ skew$/],
  ['clock-drift', /^clock \S+ drift$/],
  ['event-order', /^timer \S+ \S+ #\d+ order$/],
]);

function decisionsIn(name: string) {
  const scenario = shipped(name, ['workload.broadcasts=100']);
  const protocol = registry.get(scenario.protocol);
  if (protocol === undefined) throw new Error(`${name} names an unknown protocol`);
  return recordedDecisions(optionsOf(protocolSystem(protocol), scenario, scenario.seed));
}

const uncounted = catalogue.filter(({ isCounted, name }) => !isCounted && name !== 'region' && name !== 'hold');

it.each(uncounted)('$name shows in the scenario $scenario', ({ name, scenario }) => {
  expect(decisionsIn(scenario).some(({ decisionId }) => decisionOf.get(name)?.test(decisionId))).toBe(true);
});

it('region shows as a higher latency between regions than within one', () => {
  const decisions = decisionsIn(catalogue.find(({ name }) => name === 'region')!.scenario);
  const medianUs = (link: string) => {
    const sends = decisions.filter(({ decisionId: id }) => id.startsWith(`send ${link} `) && id.endsWith(' latency'));
    return sends.map(({ value }) => Number(value)).sort((a, b) => a - b)[sends.length >> 1]!;
  };
  expect(medianUs('gw1>s1r2')).toBeGreaterThan(2 * medianUs('gw1>s1r1'));
});

it('the faults of the catalogue have distinct names', () => {
  expect(new Set(catalogue.map(({ name }) => name)).size).toBe(catalogue.length);
});

it('the catalogue names only faults and scenario keys that exist', () => {
  const known = new Set([...catalogue.map(({ name }) => name), ...scenarioKeys().map(({ path }) => path)]);
  const named = catalogue.flatMap(({ keys = [], causes = [] }) => [...keys, ...causes]);
  expect(named.filter((name) => !known.has(name))).toEqual([]);
});

it('the usage of a fault has the defaults of the schema', () => {
  const usage = (fault: string) => usageOf(catalogue.find(({ name }) => name === fault)!);
  expect(usage('pause')).toEqual([
    ['set by', 'faults: [{ at: 1s, pause: TARGET }]'],
    ['for', 'Time until the process resumes. Default: 100ms..1s.'],
  ]);
  expect(usage('lost-sector')).toEqual([
    ['follows from', 'power-loss'],
    ['disk.sector', expect.stringMatching(/ Default: 512B\.$/)],
  ]);
});
