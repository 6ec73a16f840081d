/**
 * Shrinks a failure of programs. Their runs take seconds, so there is time for tens of runs, and not for thousands.
 * Each run therefore removes all elements that are probably not needed. Most bugs of programs are races, so the
 * remaining elements keep their timing.
 */
import {
  type Decision,
  faultName,
  idOf,
  isOfFault,
  patternOf,
  type Schedule,
} from '../../../simulator/random/index.ts';
import { isBurst, isBurstMessage, withoutElements } from '../elements.ts';
import type { Shrinker } from '../shrinker.ts';
import type { Candidate } from '../trials.ts';
import { departuresOf, withSameDepartures } from './departures.ts';
import { guessOf } from './guesses.ts';
import { type FailedRemoval, nextRemoval } from './next-removal.ts';
import { type ElementGroup, type FailingRun, groupsOf, timingCategory } from './priors.ts';

export interface ProgramShrinkOptions {
  /** Shrinking ends after this many attempts in a row that remove nothing. */
  readonly maxMisses: number;
  /** Whether to remove single latencies and the like, if the failure needs some of them. */
  readonly splitsTiming: boolean;
}

/** After this many failed removals in a row, one guess is tried. */
const missesPerGuess = 2;

export function reducePrograms(shrinker: Shrinker, { maxMisses, splitsTiming }: ProgramShrinkOptions): void {
  let failedRemovals: FailedRemoval[] = [];
  const splitCategories = new Set<string>();
  let [misses, guesses] = [0, 0];
  let run = failingRunOf(shrinker);
  while (misses < maxMisses && !shrinker.isOver) {
    const groups = groupsOf(run, (category) => splitCategories.has(category));
    const removal = nextRemoval(groups, failedRemovals);
    if (removal.length === 0) {
      // Every group is needed, but perhaps not all of a category.
      const next = groups.find(
        ({ name, elements }) => elements.length > 1 && (splitsTiming || name !== timingCategory),
      );
      if (next === undefined) return;
      splitCategories.add(next.name);
      continue;
    }
    shrinker.tryCandidate(candidateWithout(run, removal));
    if (shrinker.failing === run.failing) {
      failedRemovals.push(new Set(removal.map(({ name }) => name)));
      const nextGuess = () => guessOf(run, groups, guesses++) ?? guessOf(run, groups, guesses++);
      const guess = ++misses % missesPerGuess === 0 ? nextGuess() : withBurstsAsOperations(run);
      if (guess === undefined || !shrinker.tryIfShorter(guess)) continue;
      // The failed removals were about other elements, or another instance of the race.
      failedRemovals = [];
    }
    run = failingRunOf(shrinker);
    misses = 0;
  }
}

function failingRunOf({ failing, elements }: Shrinker): FailingRun {
  const trace = failing.trace!;
  const departures = departuresOf(trace.entries, trace.execution.phases.workloadStartUs ?? 0);
  return { failing, elements, trace, departures };
}

function candidateWithout({ failing, trace, departures }: FailingRun, removal: readonly ElementGroup[]): Candidate {
  const names = new Set(removal.flatMap(({ elements }) => elements.map(({ name }) => name)));
  const smaller = withoutEmptyBursts(withoutElements(failing.schedule, names));
  let schedule = withSameDepartures(smaller, failing.schedule, departures);
  if (removal.some(({ name }) => name === timingCategory)) schedule = withAllUnsyncedSectorsLost(schedule);
  return { prepared: failing.prepared, schedule, alignedTo: hasShiftingIds(schedule) ? trace.occurrences : undefined };
}

/**
 * A burst waits for an event, such as a reconnect, and so keeps the fault that causes this event. As operations, its
 * messages are sent at the same times without it. Undefined if there is no burst.
 */
function withBurstsAsOperations({ failing, trace, elements }: FailingRun): Candidate | undefined {
  const { requests, phases, simulator } = trace.execution;
  if (requests.ofBursts.size === 0) return undefined;
  const ofBursts = elements.flatMap((element) => (isBurst(element) || isBurstMessage(element) ? element.name : []));
  const schedule = withoutElements(failing.schedule, new Set(ofBursts));
  const messages = Array.from(requests.ofBursts.values(), ({ atUs, node, operation }) => {
    return { atUs: atUs - (phases.workloadStartUs ?? 0), node: simulator.node(node).name, operation };
  });
  const operations = [...(schedule.operations ?? []), ...messages].sort((one, other) => one.atUs - other.atUs);
  return { prepared: failing.prepared, schedule: { ...schedule, operations }, alignedTo: trace.occurrences };
}

function withoutEmptyBursts(schedule: Schedule): Schedule {
  const withMessages = new Set(
    schedule.overrides.flatMap(({ decision }) =>
      decision.about === 'burst' && decision.nth !== '*' ? faultName(decision.fault) : [],
    ),
  );
  const bursts = (schedule.faults ?? []).filter(isBurst).map(({ fault }) => faultName(fault));
  const empty = bursts.filter((name) => !withMessages.has(name));
  return withoutElements(schedule, new Set(empty));
}

/** Whether the schedule refers to packets, disk operations or events by their count. */
function hasShiftingIds({ overrides, faults = [] }: Schedule): boolean {
  return overrides.some(({ decision }) => !isOfFault(decision)) || faults.some(({ when }) => 'after' in when);
}

/**
 * Where a power loss drops one sector (`write s2 log #7 sector 1 kept`), replaces the numbers in the decision's id with
 * wildcards. Similarly named files then lose all unsynced sectors, whichever writes the new timing leaves unsynced.
 */
function withAllUnsyncedSectorsLost(schedule: Schedule): Schedule {
  const isLostSector = (decision: Decision) =>
    decision.about === 'disk' && decision.what === 'kept' && decision.sector !== undefined;
  const widened = schedule.overrides.map(({ decision, value }) => ({
    decision: isLostSector(decision) ? patternOf(decision) : decision,
    value,
  }));
  return { ...schedule, overrides: [...new Map(widened.map((one) => [idOf(one.decision), one])).values()] };
}
