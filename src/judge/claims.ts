/** Judges each claim by itself, for the table of `tutti compare`. */
import { messageChecks } from '../checker/messages/checks.ts';
import type { Guarantees, Violation } from '../contract/index.ts';
import type { BatchRun } from './batch.ts';
import { doubtsOf, isHalted } from './run.ts';

/** The four guarantees, each with the claims that make it up. */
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

/** For all other checks. A stuck system violates validity: the message of a correct sender is never delivered. */
const claimsOfProperties: Readonly<Record<string, readonly Claim[]>> = {
  ordered: ['total'],
  'exactly-once': ['exactly-once'],
  'all-or-nothing': ['reliable', 'uniform'],
  liveness: ['reliable', 'uniform'],
  persisted: ['persisted'],
};

/** Empty for a finding about something else, such as a handler that throws. */
export function claimsRefutedBy({ property, check, kind }: Pick<Violation, 'property' | 'check' | 'kind'>) {
  const owner = kind === 'not-durable' ? 'persisted' : property;
  return claimsOfChecks[check] ?? claimsOfProperties[owner] ?? [];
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

/** `untested`: no run could have refuted the claim. `unknown`: a run may hide a violation. */
export type UnrefutedClaim =
  | { readonly verdict: 'held' }
  | { readonly verdict: 'untested' | 'unknown'; readonly reason: string };

export interface ClaimRun extends Omit<BatchRun, 'label'> {
  readonly guarantees: Guarantees;
  readonly broadcasts: number;
  readonly deliveries: number;
  /** Also those whose violations count as consequences of another finding. */
  readonly failedChecks: readonly string[];
}

function failedChecksOf(claim: Claim, { failedChecks }: ClaimRun) {
  return Object.entries(messageChecks)
    .map(([check, rule]) => ({ ...rule, check }))
    .filter((rule) => failedChecks.includes(rule.check) && claimsRefutedBy(rule).includes(claim));
}

/**
 * The finding of a run that refutes the claim. All lost messages of a run share one finding, which names the check of
 * the first. A crash may have taken the others.
 */
export function findingAgainst(claim: Claim, run: ClaimRun): ClaimRun['violations'][number] | undefined {
  const own = run.violations.find((violation) => claimsRefutedBy(violation).includes(claim));
  const isAmongLosses = failedChecksOf(claim, run).some(({ kind }) => kind === 'lost');
  return own ?? (isAmongLosses ? run.violations.find(({ kind }) => kind === 'lost') : undefined);
}

/** The verdict about a claim that no finding of these runs refutes. */
export function judgeUnrefuted(claim: Claim, runs: readonly ClaimRun[]): UnrefutedClaim {
  const claiming = runs.filter(({ guarantees }) => isClaimed(claim, guarantees));
  if (claiming.length === 0) return { verdict: 'untested', reason: 'it is not claimed' };
  const [doubt] = claiming.flatMap((run) => doubtAbout(claim, run) ?? []);
  if (doubt !== undefined) return { verdict: 'unknown', reason: doubt };
  const gaps = claiming.map((run) => gapOf(claim, run));
  const [gap] = gaps;
  if (gap !== undefined && !gaps.includes(undefined)) return { verdict: 'untested', reason: gap };
  if (claim === 'persisted' && claiming.some(isHalted))
    return { verdict: 'untested', reason: 'the system got stuck, so nothing shows which messages it has kept' };
  return { verdict: 'held' };
}

function doubtAbout(claim: Claim, run: ClaimRun): string | undefined {
  const cause = `"${run.violations[0]?.signature}"`;
  if (run.limit !== null) return run.limit.description;
  if (run.endedEarly) return `a run has ended early, at ${cause}`;
  const consequences = run.violations.flatMap((violation) => violation.consequences ?? []);
  const isConsequence = consequences.some((property) => claimsOfProperties[property]?.includes(claim));
  if (isConsequence || failedChecksOf(claim, run).length > 0)
    return `its check has failed only as a consequence of ${cause}`;
  // The other doubts are about messages that have not arrived.
  const needsArrival = claim === 'reliable' || claim === 'uniform' || claim === 'persisted';
  return needsArrival ? doubtsOf(run)[0]?.reason : undefined;
}

function gapOf(claim: Claim, { unmet, persistence, broadcasts, deliveries }: ClaimRun): string | undefined {
  if (deliveries <= broadcasts) return 'too few messages reached a second client';
  if (unmet.some(({ kind }) => kind === 'agreement')) return 'no room had two correct receivers';
  if (claim === 'persisted' && persistence !== 'tested')
    return 'persistence needs a disk reader, or a crash that could lose a message';
  return undefined;
}
