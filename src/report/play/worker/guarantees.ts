/**
 * Derives the status of each of the four guarantees from a run's result. A guarantee is shown as holding only if the
 * system claims it in full and the run has tested it.
 */
import { type Check, messageChecks } from '../../../checker/messages/checks.ts';
import { type Guarantees, guaranteeValues, withoutImpliedClaims } from '../../../contract/guarantees.ts';
import { type Finding, isCoverageGap } from '../../../judge/verdict.ts';
import type { FinishedRun, RunResult } from '../../../run/index.ts';
import type { GuaranteeStatus } from '../scene.ts';

const names = ['ordered', 'exactly-once', 'all-or-nothing', 'persisted'] as const;

type Name = (typeof names)[number];

const checks = new Map<string, Check>(Object.entries(messageChecks));

export function guaranteesOf(run: FinishedRun): readonly GuaranteeStatus[] {
  const { guarantees } = run.result;
  return names.map((name): GuaranteeStatus => {
    const finding = firstFindingOf(name, run.result);
    if (finding !== undefined) return { name, status: 'violated', since: { event: finding.event, atUs: finding.atUs } };
    if (!isClaimed(name, guarantees)) return { name, status: 'unclaimed', text: 'not claimed' };
    const gap = gapOf(name, run);
    if (gap !== undefined) return { name, status: 'unchecked', text: gap };
    const weaker = weakerClaimOf(name, guarantees);
    if (weaker !== undefined) return { name, status: 'weaker', text: `only ${weaker}` };
    return { name, status: 'holds', text: 'holds' };
  });
}

/**
 * Returns the first finding that violates the guarantee `name`. One finding can violate several guarantees but is filed
 * under only one, so the result may be filed under another guarantee.
 */
function firstFindingOf(name: Name, { findings, failedChecks }: RunResult): Finding | undefined {
  const inOrder = findings.toSorted((one, other) => one.event - other.event);
  const own = inOrder.find(({ property }) => property === name);
  const failed = failedChecks.map((check) => checks.get(check)).find((check) => check?.property === name);
  if (own !== undefined || failed === undefined) return own;
  return inOrder.find(({ kind }) => kind === failed.kind) ?? inOrder.at(-1);
}

function isClaimed(name: Name, { order, delivery, to, persisted }: Guarantees): boolean {
  return {
    ordered: order.length > 0,
    'exactly-once': delivery !== 'at-least-once',
    'all-or-nothing': delivery !== 'at-most-once' && to !== 'one',
    persisted,
  }[name];
}

/** Describes the claim if it is weaker than in atomic broadcast. */
function weakerClaimOf(name: Name, { order, to, uniform }: Guarantees): string | undefined {
  const limits: string[] = [];
  if (name === 'ordered' && order.length < guaranteeValues.order.length)
    limits.push(`${withoutImpliedClaims(order).join(' and ')} order`);
  if (name === 'all-or-nothing' && to !== 'members') limits.push(`for ${to} clients`);
  const needsAgreement = name === 'ordered' || name === 'all-or-nothing';
  if (needsAgreement && !uniform) limits.push('for correct nodes');
  return limits.length === 0 ? undefined : limits.join(', ');
}

/** Returns the reason why the run does not confirm the guarantee, or undefined if it does. */
function gapOf(name: Name, { result, details }: FinishedRun): string | undefined {
  const isOpen = result.questions.some((question) => !isCoverageGap(question));
  const isBroken = result.stuck !== null || result.findings.some(({ property }) => property === 'contract');
  const isSilent = result.deliveries === 0 || result.unmet.some(({ kind }) => kind === 'echoes');
  if (!details.isFinished || isBroken) return 'inconclusive: unfinished run';
  if (isOpen) return 'inconclusive';
  if (result.outsideModel.length > 0) return 'outside the model';
  // The checker attributes a lost message either to `all-or-nothing` or to `persisted`, but the loss may violate both.
  const forbidsLoss = name === 'all-or-nothing' || name === 'persisted';
  if (forbidsLoss && result.findings.some(({ kind }) => kind === 'lost')) return 'inconclusive after a loss';
  if (isSilent) return 'not tested: no delivery';
  if (name === 'persisted' && result.persistence !== 'tested') return 'not tested';
  if (name === 'ordered' && details.arrivedMessages.length < 2) return 'not tested: one message';
  const needsAgreement = name === 'ordered' || name === 'all-or-nothing';
  if (needsAgreement && details.isAgreementUntested) return 'not tested: one receiver';
  const lacksCopies = name === 'persisted' && result.uncheckedDurability !== undefined;
  return lacksCopies || result.skippedChecks.some((check) => check.startsWith(`${name}:`))
    ? 'checked only in part'
    : undefined;
}
