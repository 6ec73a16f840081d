/**
 * Compares the findings of one run with the base: the old version of the code that `--base` names. The run's own worker
 * does this without data from other runs, so the result does not depend on the number of workers or shards.
 */
import { groupBy } from '../../base/lists.ts';
import { compareWithBase, comparisonOf, isNewOrWorse, notCompared, withBaseWaivers } from '../../judge/base.ts';
import type { BaseComparison } from '../../judge/comparison.ts';
import { type Finding, withQuestions } from '../../judge/index.ts';
import { countIn, symptomIdOf, symptomOf } from '../../judge/symptom.ts';
import type { RunResult } from '../../run/index.ts';
import { unlessAborted } from '../load/deadline.ts';
import { BaseRuns, type BaseRunsOptions } from './base-runs.ts';

interface AskOptions extends BaseRunsOptions {
  /** Repeat this run on the base version even if it has no finding, so that a broken base is always detected. */
  readonly provesBase: boolean;
}

/** The findings of one symptom. */
type Group = readonly [Finding, ...Finding[]];

const fixOrAccept = 'replay its failure file, then fix or accept the finding';
const causes = {
  aborted: {
    reason: 'a time limit or an interrupt has ended its comparison with the base',
    remedy: 'raise --for or --timeout',
  },
  skipped: { reason: 'its run already has a new or worse finding', remedy: 'fix that finding first' },
  unclear: { reason: 'it seems worse than in the base, but not clearly', remedy: 'search again with another --seed' },
};

/**
 * Returns the run's result, in which only new or worse findings are not waived. If a hook aborts a run, the remaining
 * findings are not compared, and the result is inconclusive.
 */
export function askBase(options: AskOptions): RunResult {
  const { result, prepared } = options.ran;
  // A finding that is certainly caused by another one needs no comparison, because it inherits the waiver of its cause.
  const toCompare = result.findings.filter(({ waiver, causedBy }) => waiver?.by !== 'expect' && !causedBy?.isCertain);
  // Runs of protocols are cheap. So the base makes each random run, and has the same chance to show a rare bug.
  const isRandomRunOfProtocol = prepared.scenario.programs === undefined && options.scenariosAlone === undefined;
  if (toCompare.length === 0 && !options.provesBase && !isRandomRunOfProtocol) return result;

  const runs = new BaseRuns(options);
  const groups = groupBy(toCompare, symptomIdOf);
  const decided = new Map<Group, BaseComparison>();
  const defect = unlessAborted(() => {
    const whyBroken = runs.whyBroken();
    if (whyBroken !== undefined) return whyBroken;
    const symptoms = groups.map((group) => ({ group, ...runs.experimentsFor(group) }));
    for (const [{ group }, comparison] of compareWithBase(symptoms)) decided.set(group, comparison);
    runs.lookForFixedHalt();
    return undefined;
  });
  if (defect !== undefined)
    return { ...result, warnings: [...result.warnings, `only \`known\` waives findings, because the base ${defect}`] };

  const whyUndecided = [...decided.values()].some(isNewOrWorse) ? causes.skipped : causes.aborted;
  const questions = groups.flatMap((group) => {
    const comparison = decided.get(group);
    if (comparison === undefined) return notCompared(group[0], whyUndecided);
    return comparison.result === 'unknown' ? notCompared(group[0], whyUnknown(runs.obstacleTo(group))) : [];
  });
  const findings = result.findings.map((finding) => {
    const group = groups.find((each) => each.includes(finding));
    if (group === undefined) return finding;
    const compared = { ...finding, comparison: decided.get(group) ?? undecided(group, options) };
    return compared.comparison.result === 'worse' ? withNewMessage(compared, group, runs) : compared;
  });
  return withQuestions(withBaseWaivers({ ...result, findings, base: runs.facts() }), questions);
}

/** A finding describes the first of its messages. If the base harms that one too, a note names a newly harmed one. */
function withNewMessage(finding: Finding, group: Group, runs: BaseRuns): Finding {
  const { messageId, notes = [] } = finding;
  const old = runs.messagesAffectedBy(finding);
  if (messageId === undefined || !old.has(messageId)) return finding;
  const added = group.flatMap(({ affectedMessageIds = [] }) => affectedMessageIds).find((id) => !old.has(id));
  const advice = added === undefined ? '' : `, but not for ${added}: replay with --follow ${added}`;
  return { ...finding, notes: [...notes, `in this run, the base also fails for ${messageId}${advice}`] };
}

function whyUnknown(obstacle: string | undefined) {
  if (obstacle === undefined) return causes.unclear;
  return { reason: `the base revision could not be tested (${obstacle})`, remedy: fixOrAccept };
}

function undecided(group: Group, { ran: { result }, base }: AskOptions): BaseComparison {
  return comparisonOf('unknown', { change: countIn(result, symptomOf(group, result, base.renames)), base: null });
}
