/** Explorations for tests: in this thread and with few seeds. */
import { type ExplorationOptions, type ExplorePlan, explore } from '../../src/search/explore.ts';
import type { ExplorationResults } from '../../src/search/results.ts';
import { type PrepareOptions, prepareText } from './failures.ts';

export function optionsWith(given: Partial<ExplorationOptions> = {}): ExplorationOptions {
  return {
    toolVersion: 'tutti 0',
    seeds: 3,
    forMs: undefined,
    untilCovered: false,
    shard: undefined,
    selfCheckPpm: 0,
    stopOnFirst: false,
    shrinkRuns: 0,
    workers: 0,
    heartbeatTimeoutMs: 60_000,
    memoryMb: undefined,
    signal: undefined,
    onShrinkRun: () => undefined,
    onOutput: () => undefined,
    listener: {},
    ...given,
  };
}

/** Scenarios of a few messages, by name: the text behind what all of them have. */
export function planOf(texts: Readonly<Record<string, string>>, tried: PrepareOptions = {}): ExplorePlan {
  const scenarios = Object.entries(texts).map(([name, text]) => {
    return prepareText({ file: `${name}.yaml`, text: `${small}${text}` }, tried);
  });
  return { regressions: [], scenarios };
}

export function runExploration(
  plan: ExplorePlan,
  given: Partial<ExplorationOptions> = {},
): Promise<ExplorationResults> {
  return explore(plan, optionsWith(given));
}

const small = `
summary: A few words.
topology: { clients: 2, rooms: 1 }
workload: { broadcasts: 4, every: 5ms }
`;
