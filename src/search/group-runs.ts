/**
 * Decides each situation of one group of the plan. A group that holds needs one run. After a finding:
 *
 * 1. The group [a, b, c] fails in b.
 * 2. b runs alone. If it fails, its own short run is the failure.
 * 3. [a, c] run together. a has had no audit yet, and c has not begun.
 * 4. If neither run fails, b has failed, and keeps the group's run.
 *
 * A finding of the audit belongs to no one situation, so the group is split in halves. All this depends only on the
 * results of runs. A known finding of a part explains that kind of finding in the group's run, and no other kind.
 */
import { itemAt, lastOf } from '../base/lists.ts';
import type { Plan } from '../chaos/index.ts';
import { isFailed, isUndecided, type RunResult } from '../run/index.ts';
import { kindOfFailed, resultsByFinding } from './failure-groups.ts';
import type { JobId, SituationOutcome } from './results.ts';
import type { Attempt } from './seed-loop.ts';

export type Outcome = Omit<SituationOutcome, keyof JobId>;

export interface GroupContext {
  readonly plan: Pick<Plan, 'hasHappened'>;
  /** Undefined if the search has ended. */
  attempt(names: readonly string[]): Promise<Attempt | undefined>;
  /** Records these kinds of failures of the run as those of this situation. */
  blame(attempt: Attempt, name: string, kinds: readonly string[]): void;
  /** Whether the scenario knows this kind of finding in one of these situations. */
  isKnown(kind: string, names: readonly string[]): boolean;
  /** The run has only known findings. */
  accept(attempt: Attempt): void;
  settle(outcome: Outcome): void;
}

/** These expectations concern the scenario's own faults and coverage points, which need not occur in each run. */
const ofWholeSearch = ['fault-rule', 'fault-setting', 'trigger', 'at-least', 'sometimes'];

const sharedRunReason = 'the run has other situations too, so test a fix with the failure file';

const untracedReason =
  'its shared run has failed, and the search ended before it could test whether the finding is known';

/** From good to bad. */
const Trouble = { none: 0, undecided: 1, failed: 2 } as const;

interface Decision {
  /** The worst that a situation was blamed for. */
  readonly trouble: number;
  /** Whether one of these situations has had this kind of finding as a known one. */
  explains(kind: string): boolean;
  /** The situations that the end of the search has left without a run of their own. */
  readonly notRun: readonly string[];
}

const noTrouble: Decision = { trouble: Trouble.none, explains: () => false, notRun: [] };

/** `attempt` is the run of all `names`. */
export async function decideGroup(
  names: readonly string[],
  attempt: Attempt | undefined,
  context: GroupContext,
): Promise<Decision> {
  if (attempt === undefined) return { ...noTrouble, notRun: names };
  const { result } = attempt;
  const decide = async (part: readonly string[]) =>
    part.length === 0 ? noTrouble : decideGroup(part, await context.attempt(part), context);
  if (result === undefined) {
    for (const name of names) context.settle({ ...noOutcome(name), reason: attempt.why ?? null });
    return noTrouble;
  }
  const begun = names.length === 1 ? names : result.situations.map(({ name }) => name);
  const hasLimit = result.unmet.some(({ kind }) => kind === 'size');
  if (hasLimit) {
    // The run has ended at a message that the service does not take, before its audit.
    context.settle(outcomeOf(lastOf(begun), result, context));
    return decide(names.filter((name) => name !== lastOf(begun)));
  }
  if (!isFailed(result.verdict) && !isUndecided(result) && begun.length > 0) {
    const outcomes = begun.map((name) => outcomeOf(name, result, context));
    for (const outcome of outcomes) context.settle(outcome);
    // An earlier situation may have moved the leader, and so have taken the effect from a later one.
    const again = outcomes.slice(1).filter(({ state }) => state === 'without effect');
    return decide([...again.map(({ name }) => name), ...names.slice(begun.length)]);
  }
  const suspect = suspectOf(names, result);
  const trouble = isFailed(result.verdict) ? Trouble.failed : Trouble.undecided;
  const parts: Decision[] = [];
  // A system that fails at its start would do so in each further run.
  for (const part of names.length > 1 && begun.length > 0 ? partsOf(names, suspect, result) : [])
    parts.push(await decide(part));
  const ofParts = {
    trouble: Math.max(Trouble.none, ...parts.map((part) => part.trouble)),
    explains: (kind: string) => parts.some((part) => part.explains(kind)),
    notRun: parts.flatMap((part) => part.notRun),
  };
  if (ofParts.trouble >= trouble) return ofParts;
  const outcome = outcomeOf(suspect, result, context);
  const findings = outcome.findings.filter((kind) => !ofParts.explains(kind));
  const unknown = findings.filter((kind) => begun.length === 0 || !context.isKnown(kind, [suspect]));
  if (outcome.state === 'failed' && unknown.length === 0) {
    if (findings.length > 0) context.settle({ ...outcome, state: 'known', findings });
    context.accept(attempt);
    return { ...ofParts, explains: (kind) => findings.includes(kind) || ofParts.explains(kind) };
  }
  if (outcome.state === 'failed' && unknown.every((kind) => context.isKnown(kind, ofParts.notRun))) {
    context.settle({ ...noOutcome(suspect), reason: untracedReason });
    context.accept(attempt);
    return ofParts;
  }
  const isShared = outcome.state === 'failed' && begun.length > 1;
  context.settle({ ...outcome, findings: unknown, ...(isShared && { reason: sharedRunReason }) });
  context.blame(attempt, suspect, unknown);
  return { ...ofParts, trouble };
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

function noOutcome(name: string): Outcome {
  return { name, state: 'undecided', findings: [], reason: null, slowestDeliveryUs: 0, wallMs: 0 };
}

function outcomeOf(name: string, result: RunResult, { plan }: GroupContext): Outcome {
  const { verdict, situations, reason } = result;
  const whole = { faults: result.faults, slowestDeliveryUs: result.latencyUs.max };
  const { faults, slowestDeliveryUs } = situations.find((each) => each.name === name) ?? whole;
  const outcome = { ...noOutcome(name), slowestDeliveryUs, wallMs: result.wallMs / Math.max(1, situations.length) };
  const isHeld =
    verdict === 'held' || (verdict === 'vacuous' && result.unmet.every(({ kind }) => ofWholeSearch.includes(kind)));
  if (isHeld) {
    // Only the first situation of a run can meet a system that does not work yet.
    const early = (situations[0]?.name ?? name) === name ? result.faultsBeforeTraffic : undefined;
    const inTraffic = new Map(Array.from(faults, ([fault, count]) => [fault, count - (early?.get(fault) ?? 0)]));
    return { ...outcome, state: plan.hasHappened(name, inTraffic) ? 'held' : 'without effect' };
  }
  const isSilent = result.unmet.some(({ kind }) => kind === 'deliveries' || kind === 'echoes');
  if (verdict === 'vacuous' || verdict === 'cut-short') return { ...outcome, reason, ...(isSilent && { isSilent }) };
  return { ...outcome, state: 'failed', findings: resultsByFinding(result).map(kindOfFailed) };
}
