/**
 * Decides each situation of one group of the plan. A group that holds needs one run. After a finding:
 *
 * 1. The group [a, b, c] fails in b.
 * 2. b runs alone. If it fails, its own short run is the failure.
 * 3. [a, c] run together. a has had no audit yet, and c has not begun.
 * 4. Each kind of finding that neither run has belongs to b, which keeps the group's run for it.
 *
 * A finding of the audit belongs to no one situation, so the group is split in halves. A run in doubt is split like a
 * failed one. All this depends only on the results of runs.
 */
import { itemAt, lastOf } from '../base/lists.ts';
import {
  type Effect,
  isUnwaived,
  type JudgedFinding,
  type Judgement,
  judgeSituation,
  merge,
  noResult,
  type SituationFacts,
  unwaivedKinds,
  type Waiver,
  waive,
  withoutCoverageGaps,
} from '../judge/index.ts';
import type { RunResult } from '../run/index.ts';
import type { JobId, SituationOutcome } from './results.ts';
import type { Attempt } from './seed-loop.ts';

export type Outcome = Omit<SituationOutcome, keyof JobId>;

export interface GroupContext {
  effectOf(name: string): Effect;
  /** Undefined if the search has ended. `mustFinish`: the run also begins after the end of `--for`. */
  attempt(names: readonly string[], mustFinish?: boolean): Promise<Attempt | undefined>;
  /** Null unless the scenario knows this kind of finding in one of these situations. */
  waiverOf(kind: string, names: readonly string[]): Waiver | null;
  /** Records these kinds of failures of the run as those of this situation. */
  blame(attempt: Attempt, name: string, kinds: readonly string[]): void;
  amend(attempt: Attempt, judgement: Judgement): void;
  settle(outcome: Outcome): void;
}

/** `attempt` is the run of all `names`. Returns the outcomes of the situations that the search has reached. */
export async function decideGroup(
  names: readonly string[],
  attempt: Attempt | undefined,
  context: GroupContext,
): Promise<readonly Outcome[]> {
  if (attempt === undefined) return [];
  const { result } = attempt;
  if (result === undefined) {
    const judgement = merge({ questions: [noResult(`its run has no result: ${attempt.why}`)] });
    return settleAll(
      names.map((name) => ({ name, ...judgement, needsOthers: false, refused: 0, slowestDeliveryUs: 0, wallMs: 0 })),
      context,
    );
  }
  const begun = names.length === 1 ? names : result.situations.map(({ name }) => name);
  const isClean = result.findings.length === 0 && withoutCoverageGaps(result).verdict === 'held';
  if (!isClean || begun.length === 0) return traceTrouble(names, { ...attempt, result }, context);
  // A client may retry an oversized message for ever, so its run decides no other situation.
  const decided = result.oversizedBytes === null ? begun : [lastOf(begun)];
  const outcomes = settleAll(
    decided.map((name) => outcomeOf(name, result, result, context)),
    context,
  );
  // An earlier situation may have moved the leader, and so have taken the effect from a later one.
  const lacksEffect = ({ questions }: Outcome) => questions.some(({ kind }) => kind === 'no-effect');
  const again = outcomes.slice(1).filter(lacksEffect);
  const rest = [...again.map(({ name }) => name), ...names.filter((name) => !decided.includes(name))];
  return [...outcomes, ...(await decidePart(rest, context))];
}

async function decidePart(part: readonly string[], context: GroupContext, mustFinish = false) {
  return part.length === 0 ? [] : decideGroup(part, await context.attempt(part, mustFinish), context);
}

/** Finds the situations behind the findings and doubts of a run. */
async function traceTrouble(
  names: readonly string[],
  attempt: Attempt & { readonly result: RunResult },
  context: GroupContext,
): Promise<readonly Outcome[]> {
  const { result } = attempt;
  const suspect = suspectOf(names, result);
  // A system that fails at its start would do so in each further run, and no situation is to blame.
  const hasStarted = names.length === 1 || result.situations.length > 0;
  const mayBeKnown = unwaivedKinds(result).some((kind) => context.waiverOf(kind, names) !== null);
  const ofParts: Outcome[] = [];
  for (const part of names.length > 1 && hasStarted ? partsOf(names, suspect, result) : [])
    ofParts.push(...(await decidePart(part, context, mayBeKnown)));

  const findingsOfParts = ofParts.flatMap(({ findings }) => findings);
  const inParts = (kind: string) => findingsOfParts.filter((finding) => finding.kind === kind);
  const judged = waive(result, ({ kind }) => {
    const [first, ...others] = inParts(kind);
    if (first === undefined) return hasStarted ? context.waiverOf(kind, [suspect]) : null;
    return others.some(isUnwaived) ? null : first.waiver;
  });
  context.amend(attempt, judged);

  const findings = judged.findings.filter(({ kind }) => inParts(kind).length === 0);
  const isExplainedByParts = result.findings.length > 0 || ofParts.some((part) => part.verdict !== 'held');
  if (findings.length === 0 && isExplainedByParts) return ofParts;
  const alone = ofParts.findLast(({ name }) => name === suspect);
  const outcome = {
    ...outcomeOf(suspect, result, withFindingsOf(alone, findings, result), context),
    needsOthers: result.situations.length > 1 && findings.some(isUnwaived),
  };
  context.settle(outcome);
  context.blame(attempt, suspect, unwaivedKinds({ findings }));
  return [...ofParts, outcome];
}

/** The suspect keeps what its own run has shown. */
function withFindingsOf(alone: Outcome | undefined, findings: readonly JudgedFinding[], { questions }: RunResult) {
  return merge({ findings: alone?.findings ?? [] }, { findings, questions });
}

function settleAll(outcomes: readonly Outcome[], context: GroupContext): readonly Outcome[] {
  for (const outcome of outcomes) context.settle(outcome);
  return outcomes;
}

/** The situation that has not recovered, or else the one in which the first finding has happened, or the last. */
function suspectOf(names: readonly string[], { situations, violations }: RunResult): string {
  const latest = situations.at(-1);
  const atUs = latest?.hasRecovered ? (violations[0]?.atUs ?? Number.POSITIVE_INFINITY) : Number.POSITIVE_INFINITY;
  return situations.findLast(({ startUs }) => startUs <= atUs)?.name ?? itemAt(names, 0);
}

function partsOf(names: readonly string[], suspect: string, { situations }: RunResult): readonly (readonly string[])[] {
  const isOfAudit = situations.length === names.length && lastOf(situations).hasRecovered && suspect === lastOf(names);
  const half = Math.ceil(names.length / 2);
  return isOfAudit ? [names.slice(0, half), names.slice(half)] : [[suspect], names.filter((name) => name !== suspect)];
}

function outcomeOf(name: string, result: RunResult, judgement: Judgement, context: GroupContext): Outcome {
  const { situations } = result;
  const facts = factsOfSituation(result, name);
  return {
    name,
    ...judgeSituation(judgement, context.effectOf(name), facts),
    needsOthers: false,
    refused: facts.refused,
    slowestDeliveryUs: situations.find((each) => each.name === name)?.slowestDeliveryUs ?? result.latencyUs.max,
    wallMs: result.wallMs / Math.max(1, situations.length),
  };
}

/** A run with a single situation may list none. All its faults and refusals then belong to that one. */
export function factsOfSituation(result: RunResult, name?: string): SituationFacts {
  const own = result.situations.find((each) => each.name === name);
  const { faults, refused } = own ?? { faults: result.faults, refused: result.outcomes.refused };
  // Only the first situation of a run can meet a system that does not work yet.
  const isFirst = own === undefined || own === result.situations[0];
  const earlyCountOf = (fault: string) => (isFirst ? (result.faultsBeforeTraffic.get(fault) ?? 0) : 0);
  return { faults: new Map(Array.from(faults, ([fault, count]) => [fault, count - earlyCountOf(fault)])), refused };
}
