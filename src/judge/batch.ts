/**
 * Combines several runs of one scenario into one verdict. Every finding counts, and so does every problem that may hide
 * a finding, such as a reached limit. A coverage gap counts only if no other run covers it.
 */

import { assert } from '../base/assert.ts';
import { groupBy } from '../base/lists.ts';
import type { Persistence } from '../checker/index.ts';
import { idOfKey } from '../contract/finding-key.ts';
import type { Expectation } from '../scenario/index.ts';
import { missingFinding, questionOfUnmet, tooRare, type UnmetExpectation } from './expectations.ts';
import { isCutShort, type RunFacts } from './run.ts';
import {
  type Finding,
  isCoverageGap,
  type Judgement,
  judgementOf,
  merge,
  type OpenQuestion,
  withoutCoverageGaps,
} from './verdict.ts';

/**
 * What reports call the members of a batch: `seed` if they differ only by seed, `run` if some execute the test plan.
 */
export type BatchDimension = 'seed' | 'run';

export interface BatchRun extends Judgement, RunFacts {
  readonly persistence: Persistence;
  /** The number of acknowledged operations by kind: edit, delete or kick. */
  readonly acknowledgedChanges: Readonly<Record<string, number>>;
  /** The run's name in reports: its seed, or the names of its tests. */
  readonly label: string;
}

export interface BatchOptions {
  readonly expect: Expectation;
  /** The scenario's own seed. */
  readonly seed: string;
  readonly unit: BatchDimension;
  /** Whether some runs are missing. Coverage gaps are then not reported, because the missing runs might cover them. */
  readonly isPartial: boolean;
}

/**
 * Combines the runs of a scenario into one judgement. Findings are merged if they have the same key, the same cause and
 * the same kind of waiver. Reasons for an inconclusive verdict are merged if they are of the same kind. Each merged
 * entry names the runs in which it occurred.
 */
export function judgeBatch(runs: readonly BatchRun[], options: BatchOptions): Judgement {
  const [first] = runs;
  assert(first !== undefined, 'a batch has at least one run');
  if (runs.length === 1) return options.isPartial ? withoutCoverageGaps(first) : judgementOf(first);
  const nameRuns = (some: readonly BatchRun[]) => describeRuns(some, runs.length, options.unit);
  const judgement = merge(
    { findings: findingsOf(runs, nameRuns) },
    { questions: doubtsOf(runs, nameRuns) },
    { questions: options.isPartial ? [] : [...coverageGapsOf(runs, options), ...missingFindings(runs, options)] },
  );
  const hasFailedRun = runs.some(({ verdict }) => verdict === 'failed');
  assert(hasFailedRun === (judgement.verdict === 'failed'), 'a batch fails if one of its runs does');
  return judgement;
}

type NameRuns = (runs: readonly BatchRun[]) => string;

function findingsOf(runs: readonly BatchRun[], nameRuns: NameRuns): readonly Finding[] {
  const keyOf = ({ key, waiver, causedBy }: Finding) =>
    `${idOfKey(key)} ${waiver?.by} ${causedBy && idOfKey(causedBy.key)}`;
  return groupsOf(runs, (run) => run.findings, keyOf).map(({ first, runs: own }) => {
    return { ...first, description: `with ${nameRuns(own)}` };
  });
}

function doubtsOf(runs: readonly BatchRun[], nameRuns: NameRuns): readonly OpenQuestion[] {
  const doubtsIn = (run: BatchRun) => withoutCoverageGaps(run).questions;
  return groupsOf(runs, doubtsIn, ({ kind }) => kind).map(({ first, runs: own }) => {
    return { ...first, reason: `${first.reason}; with ${nameRuns(own)}` };
  });
}

function coverageGapsOf(all: readonly BatchRun[], { unit }: BatchOptions): readonly OpenQuestion[] {
  // Ignore runs that ended early, because they might have met every expectation if they had continued.
  const runs = all.filter((run) => !isCutShort(run));
  const isKnown = ({ waiver }: Finding) => waiver?.by === 'known' || waiver?.by === 'base';
  if (runs.length === 0 && all.every(({ findings }) => findings.some(isKnown))) return [alwaysHalted];
  const keyOf = ({ kind, name, wanted, ofPpm }: UnmetExpectation) =>
    kind === 'at-least' ? `${kind} ${name} ${wanted} ${ofPpm}` : `${kind} ${name}`;
  const unmet = groupsOf(runs, (run) => run.unmet, keyOf).flatMap(({ first, runs: lacking }) => {
    const metCount = runs.length - lacking.length;
    if (first.kind === 'at-least') return tooFewRuns(first, metCount, runs.length, unit);
    if (first.kind === 'change')
      return all.some((run) => acknowledges(run, first.name)) ? [] : [questionOfUnmet(first)];
    // A run in which no server restarts does not report persistence as untested, but has not tested it either. So look
    // for a run that did test it.
    const isMet = first.kind === 'persistence' ? runs.some((run) => run.persistence === 'tested') : metCount > 0;
    return isMet ? [] : [questionOfUnmet(first)];
  });
  const withoutEffect = runs.flatMap(({ questions }) => questions.find(({ kind }) => kind === 'no-effect') ?? []);
  return withoutEffect.length === runs.length ? [...withoutEffect.slice(0, 1), ...unmet] : unmet;
}

function acknowledges({ acknowledgedChanges }: BatchRun, kind: string): boolean {
  return (acknowledgedChanges[kind] ?? 0) > 0;
}

const alwaysHalted: OpenQuestion = {
  kind: 'no-effect',
  reason: 'every run ended before its final reads, because of a known or pre-existing finding',
  remedy: 'fix that finding, or leave out the faults that cause it',
};

function tooFewRuns(atLeast: UnmetExpectation, metCount: number, runCount: number, unit: BatchDimension) {
  const needed = Math.ceil((runCount * atLeast.ofPpm) / 1_000_000);
  if (metCount >= needed) return [];
  const { name, wanted } = atLeast;
  return [tooRare(`"${name}" reached ${wanted} with ${metCount} of ${runCount} ${unit}s, ${needed} required`)];
}

/**
 * Each expected finding must occur in at least one run. Other seeds may miss it, but the scenario's own seed must also
 * pass when it is run alone.
 */
function missingFindings(runs: readonly BatchRun[], { expect, seed, unit }: BatchOptions): readonly OpenQuestion[] {
  if (expect.kind === 'passed') return [];
  const shown = runs.flatMap(({ findings }) => findings).flatMap(({ kind, property }) => [kind, property]);
  const missing = expect.names.filter((name) => !shown.includes(name));
  if (missing.length > 0) return missing.map((name) => missingFinding([name], `with any of ${runs.length} ${unit}s`));
  const gapsOfOwnSeed = runs.find(({ label }) => label === seed)?.questions.filter(isCoverageGap) ?? [];
  return gapsOfOwnSeed.map((gap) => ({ ...gap, reason: `${gap.reason} with its own seed ${seed}` }));
}

/** Groups the items of all runs by key. Each group has its first item, and the runs that have an item with that key. */
function groupsOf<Item>(
  runs: readonly BatchRun[],
  itemsOf: (run: BatchRun) => readonly Item[],
  keyOf: (item: Item) => string,
): readonly { readonly first: Item; readonly runs: readonly BatchRun[] }[] {
  const occurrences = runs.flatMap((run) => itemsOf(run).map((item) => ({ run, item })));
  return groupBy(occurrences, ({ item }) => keyOf(item)).map((group) => ({
    first: group[0].item,
    runs: [...new Set(group.map(({ run }) => run))],
  }));
}

const maxLabels = 5;

/** Formats a subset of the runs, such as `2 of 20 seeds (4, 9)` or `12 of 20 seeds (1, 2, 3, 4, 5, …)`. */
function describeRuns(runs: readonly BatchRun[], total: number, unit: BatchDimension): string {
  const labels = runs.slice(0, maxLabels).map(({ label }) => label);
  if (runs.length > maxLabels) labels.push('…');
  return `${runs.length} of ${total} ${unit}s (${labels.join(', ')})`;
}
