/**
 * Compares the findings of one run with the base: the old version of the code that `--base` names. The run's own worker
 * does this without data from other runs, so the result does not depend on the number of workers or shards.
 */
import { groupBy } from '../../base/lists.ts';
import { type FindingKey, includesKey } from '../../contract/finding-key.ts';
import { unlessAborted } from '../../harness/deadline.ts';
import {
  compareWithBase,
  comparisonOf,
  failsBuild,
  failsClearly,
  needsVariations,
  notCompared,
} from '../../judge/base.ts';
import type { BaseComparison } from '../../judge/comparison.ts';
import { type Finding, type OpenQuestion, waive, withQuestions } from '../../judge/index.ts';
import { knownWaiver } from '../../judge/known.ts';
import { countIn, symptomIdOf, symptomOf } from '../../judge/symptom.ts';
import type { RunResult } from '../../run/index.ts';
import { BaseRuns, type BaseRunsOptions } from './base-runs.ts';

interface AskOptions extends BaseRunsOptions {
  /** Repeat this run on the base version even if it has no finding, so that a broken base is always detected. */
  readonly provesBase: boolean;
}

/**
 * Returns the run's result, with findings waived if the base version has them too. These waivers replace those of
 * `known`. After a timeout or an interrupt, the remaining comparisons have the result `unknown`.
 *
 * @throws SetupError if the base does not work even without a fault.
 */
export function askBase(options: AskOptions): RunResult {
  const { result, prepared } = options.ran;
  const runs = new BaseRuns(options);
  const isKnown = (finding: Finding) => knownWaiver(prepared.scenario.known, finding) !== null;
  const comparisons = new Map<Finding, BaseComparison>();
  const questions: OpenQuestion[] = [];
  const failingKeys: FindingKey[] = [];
  // A finding that is certainly caused by another one needs no comparison, because it inherits the waiver of its cause.
  const toCompare = result.findings.filter(({ waiver, causedBy }) => waiver?.by !== 'expect' && !causedBy?.isCertain);
  const groups = groupBy(toCompare, symptomIdOf);
  const symptomOfGroup = (group: readonly Finding[]) => symptomOf(group, result, options.base.renames);
  let hasAborted = false;
  if (options.provesBase || groups.length > 0) unlessAborted(() => runs.rejectBrokenBase());

  const compare = (group: readonly Finding[], failsAnyway: boolean) => {
    const experiments = runs.experimentsFor(symptomOfGroup(group));
    // Findings with these keys have already failed the build, so it is not worth comparing them with more seeds.
    const isDecided = group.every(({ key }) => includesKey(failingKeys, key));
    if (isDecided && needsVariations(experiments.first)) return 'skipped';
    return compareWithBase({
      ...experiments,
      failsAnyway,
      isKnown: () => group.every(isKnown),
      hasBaseItsKeys: () => group.every(({ key }) => runs.hasBaseShown(key)),
    });
  };

  // First compare all findings cheaply, and look for one that is clearly new or worse. If there is one, the expensive
  // reruns of the entire run can be skipped. This matters because one new bug often causes many later findings.
  const failsCheaply = (group: readonly Finding[]) => {
    const answer = compare(group, true);
    return answer !== 'skipped' && failsClearly(answer);
  };
  let hasFailed = unlessAborted(() => groups.some(failsCheaply)) ?? false;

  for (const group of groups) {
    const [first] = group;
    const answer: ReturnType<typeof compare> | undefined = hasAborted
      ? undefined
      : unlessAborted(() => compare(group, hasFailed));
    if (answer === 'skipped') continue;
    hasAborted = answer === undefined;
    const comparison =
      answer ?? comparisonOf('unknown', { change: countIn(result, symptomOfGroup(group)), base: null });
    for (const finding of group) comparisons.set(finding, comparison);
    hasFailed ||= failsBuild(comparison);
    if (failsClearly(comparison)) failingKeys.push(...group.map(({ key }) => key));
    if (comparison.result === 'unknown') questions.push(notCompared(first, hasAborted ? aborted : runs.lastObstacle));
  }
  return withQuestions(withComparisons(result, comparisons), questions);
}

const aborted = 'a timeout or an interrupt has ended the comparison with the base version';

function withComparisons(result: RunResult, comparisons: ReadonlyMap<Finding, BaseComparison>): RunResult {
  const findings = result.findings.map((finding): Finding => {
    const comparison = comparisons.get(finding);
    const waiver = finding.waiver?.by === 'expect' ? finding.waiver : null;
    return { ...finding, waiver, ...(comparison && { comparison }) };
  });
  return waive({ ...result, findings }, ({ comparison }) =>
    comparison === undefined || failsBuild(comparison) ? null : { by: 'base' },
  );
}
