/**
 * Smaller runs with other timing. One instance of a race may need many messages and faults by coincidence, so that none
 * can be removed. If the race is frequent, another instance needs fewer.
 */
import { type PreparedScenario, prepareWith } from '../../../scenario/loader/prepare.ts';
import { isBurst, type ScheduleElement, withoutElements } from '../elements.ts';
import { withNewSeed } from '../new-seeds.ts';
import type { Candidate } from '../trials.ts';
import type { ElementGroup, FailingRun } from './priors.ts';

/** An element with a lower prior is probably not needed. */
const likelyPrior = 0.06;

/**
 * The guesses take turns: only the likely elements, and no faults. The first has the default timing, and the others
 * have `nth` as their seed. Undefined if the guess would remove too little.
 */
export function guessOf(run: FailingRun, groups: readonly ElementGroup[], nth: number): Candidate | undefined {
  const { prepared, schedule } = run.failing;
  const without = (elements: readonly ScheduleElement[]) =>
    withoutElements(schedule, new Set(elements.map(({ name }) => name)));
  const timing = run.elements.filter(({ kind }) => kind === 'random');
  if (nth % 2 === 1) {
    // Clients must still send the messages of a burst.
    const faults = run.elements.filter((element) => element.kind === 'fault' && !isBurst(element));
    const faultFree = timing.length > 0 && faults.length > 0 ? withoutRandomFaults(prepared) : undefined;
    return faultFree && { prepared: faultFree, schedule: withNewSeed(without(faults), nth) };
  }
  const unlikely = groups.filter(({ prior }) => prior < likelyPrior);
  if (2 * unlikely.length < groups.length) return undefined;
  const likely = without([...timing, ...unlikely.flatMap(({ elements }) => elements)]);
  return { prepared, schedule: nth === 0 ? likely : withNewSeed(likely, nth) };
}

/** The probabilities of faults that `chaos` sets for programs, by section of the scenario. */
const rateKeys = { network: ['loss', 'duplicate', 'reorder'], disk: ['fail-read', 'fail-write', 'fail-sync'] } as const;

/** A new seed would otherwise draw faults again. */
function withoutRandomFaults(prepared: PreparedScenario): PreparedScenario | undefined {
  let { data } = prepared;
  for (const [section, keys] of Object.entries(rateKeys)) {
    for (const key of keys) {
      const values = (data[section] ?? {}) as object;
      if (key in values) data = { ...data, [section]: { ...values, [key]: '0%' } };
    }
  }
  return data === prepared.data ? prepared : prepareWith(prepared, data);
}
