/** Gives a separate verdict for each claimed property, such as causal order, for the table of `tutti compare`. */

import { itemAt } from '../base/lists.ts';
import type { Persistence } from '../checker/index.ts';
import { describeKey } from '../checker/index.ts';
import { messageChecks } from '../checker/messages/checks.ts';
import type { Guarantees, Violation } from '../contract/index.ts';
import { unmet, untestedAgreement } from './expectations.ts';
import { doubtsOf, isHalted, type RunFacts } from './run.ts';
import { type Finding, type Judgement, merge, type OpenQuestion } from './verdict.ts';

/** The four guarantees, each with the individual properties that a system can claim. */
export const claimsByGuarantee = {
  ordered: ['total', 'per-sender', 'causal', 'real-time'],
  'exactly-once': ['exactly-once'],
  'all-or-nothing': ['reliable', 'uniform'],
  persisted: ['persisted'],
} as const;

export const claims = Object.values(claimsByGuarantee).flat();

export type Claim = (typeof claims)[number];

/** A check may refute two claims, because `causal` includes `per-sender`, and `uniform` includes `reliable`. */
const claimsOfChecks: Readonly<Record<string, readonly Claim[]>> = {
  'sender-order': ['per-sender', 'causal'],
  'causal-order': ['causal'],
  'real-time': ['real-time'],
  uniformity: ['uniform'],
} satisfies Partial<Record<keyof typeof messageChecks, readonly Claim[]>>;

/**
 * The claims refuted by checks that are not in `claimsOfChecks`. A stuck system violates validity, because the message
 * of a correct sender is never delivered.
 */
const claimsOfProperties: Readonly<Record<string, readonly Claim[]>> = {
  ordered: ['total'],
  'exactly-once': ['exactly-once'],
  'all-or-nothing': ['reliable', 'uniform'],
  liveness: ['reliable', 'uniform'],
  persisted: ['persisted'],
};

/** Returns an empty list for a violation that concerns no claim, such as an event handler that throws. */
export function claimsRefutedBy({ property, check }: Pick<Violation, 'property' | 'check'>) {
  return claimsOfChecks[check] ?? claimsOfProperties[property] ?? [];
}

export function isClaimed(claim: Claim, { delivery, order, uniform, persisted }: Guarantees): boolean {
  switch (claim) {
    case 'exactly-once':
      return delivery !== 'at-least-once';
    case 'reliable':
      return delivery !== 'at-most-once';
    case 'uniform':
      return uniform && delivery !== 'at-most-once';
    case 'persisted':
      return persisted;
    default:
      return order.includes(claim);
  }
}

export interface ClaimRun extends Judgement, RunFacts {
  readonly persistence: Persistence;
  readonly guarantees: Guarantees;
  readonly broadcasts: number;
  readonly deliveries: number;
  /** The names of all failed checks, including those whose violations are only consequences of another finding. */
  readonly failedChecks: readonly string[];
}

function failedChecksOf(claim: Claim, { failedChecks }: ClaimRun) {
  return Object.entries(messageChecks)
    .map(([check, rule]) => ({ ...rule, check }))
    .filter((rule) => failedChecks.includes(rule.check) && claimsRefutedBy(rule).includes(claim));
}

/**
 * Returns the run's finding that refutes the claim, if any. A lost message has one finding, which names only the first
 * check that it failed. It may have failed another check later, for example after a crash.
 */
export function findingAgainst(claim: Claim, run: ClaimRun): Finding | undefined {
  const causes = run.findings.filter(({ causedBy }) => causedBy === undefined);
  const own = causes.find((violation) => claimsRefutedBy(violation).includes(claim));
  const isAmongLosses = failedChecksOf(claim, run).some(({ kind }) => kind === 'lost');
  return own ?? (isAmongLosses ? causes.find(({ kind }) => kind === 'lost') : undefined);
}

/**
 * `questions` are reasons for an inconclusive verdict that apply to all runs. The claim is also inconclusive if no run
 * could have refuted it.
 */
export function judgeClaim(claim: Claim, runs: readonly ClaimRun[], questions: readonly OpenQuestion[]): Judgement {
  const findings = runs.flatMap((run) => {
    const refuting = findingAgainst(claim, run);
    return run.findings.filter(({ check, causedBy }) => check === refuting?.check && causedBy === undefined);
  });
  const claiming = runs.filter(({ guarantees }) => isClaimed(claim, guarantees));
  const doubts = claiming.flatMap((run) => doubtsAbout(claim, run));
  return merge({ findings, questions }, { questions: doubts }, { questions: gapsOf(claim, claiming) });
}

function doubtsAbout(claim: Claim, run: ClaimRun): readonly OpenQuestion[] {
  const doubt = (reason: string): OpenQuestion => ({
    kind: 'undecided',
    reason: `${reason} "${describeKey(itemAt(run.findings, 0).key)}"`,
    remedy: 'fix that finding first',
  });
  if (run.limit !== null) return doubtsOf(run);
  if (run.endedEarly) return [doubt('a run ended early because of the finding')];
  const isConsequence = run.findings.some(
    (each) => each.causedBy !== undefined && claimsRefutedBy(each).includes(claim),
  );
  if (isConsequence || failedChecksOf(claim, run).length > 0)
    return [doubt('the check of this guarantee failed, but that may be a consequence of the finding')];
  // The remaining reasons for an inconclusive verdict concern messages that have not arrived.
  const needsArrival = claim === 'reliable' || claim === 'uniform' || claim === 'persisted';
  return needsArrival ? doubtsOf(run) : [];
}

function gapsOf(claim: Claim, runs: readonly ClaimRun[]): readonly OpenQuestion[] {
  if (runs.length === 0) return [unmet('the system does not claim this guarantee', 'add it to `guarantees`')];
  if (runs.every(({ broadcasts }) => broadcasts < 2))
    return [unmet('no run had two messages', 'raise `workload.broadcasts`')];
  if (runs.every(({ deliveries, broadcasts }) => deliveries <= broadcasts))
    return [unmet('too few messages reached a second client', 'check that all clients report their deliveries')];
  if (runs.every((run) => run.unmet.some(({ kind }) => kind === 'agreement'))) return [untestedAgreement];
  if (claim !== 'persisted') return [];
  if (runs.every(({ persistence }) => persistence !== 'tested'))
    return [
      unmet(
        'persistence was not tested: no run inspected the disks, or had a crash that could lose a message',
        'add a `diskReader`',
      ),
    ];
  if (runs.some(isHalted))
    return [unmet('the system got stuck, so nothing shows which messages it has kept', 'lower `model.faulty`')];
  return [];
}
