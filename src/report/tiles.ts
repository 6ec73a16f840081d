/**
 * Derives one tile for each of the four guarantees, and a fifth for the deadline. A tile says that a guarantee holds
 * only if the system claims it in full and the runs have tested it.
 */

import { describeKey } from '../checker/index.ts';
import { type Check, messageChecks } from '../checker/messages/checks.ts';
import type { FindingKey } from '../contract/finding-key.ts';
import { type Guarantees, guaranteeValues, withoutImpliedClaims } from '../contract/guarantees.ts';
import type { Deadlines } from '../contract/index.ts';
import { type Finding, isCoverageGap, type Judgement } from '../judge/verdict.ts';
import type { CheckResult } from '../run/logs/check.ts';
import type { Counters } from '../search/totals/counters.ts';
import { partlyCheckedProperties } from './checked-lines.ts';
import { shortDuration } from './format.ts';
import { checkedPercentiles, percentileClaims, percentWithinDeadline } from './latency.ts';

const names = ['ordered', 'exactly-once', 'all-or-nothing', 'persisted', 'on time'] as const;

export type TileName = (typeof names)[number];

export type Tile = { readonly name: TileName | 'liveness'; readonly text: string } & (
  | { readonly status: 'violated'; readonly finding: Finding }
  | { readonly status: 'holds' | 'weaker' | 'unclaimed' | 'unchecked' }
);

/** The facts that a run, a search and a log have in common. */
interface Checked extends Judgement {
  readonly guarantees: Guarantees;
  readonly failedChecks: readonly string[];
  /** Describes the deliveries that have met the deadline. Undefined without a deadline. */
  readonly punctuality: string | undefined;
  /** Returns the reason why this guarantee was not put to the test. */
  gapOf(name: TileName): string | undefined;
}

const checks = new Map<string, Check>(Object.entries(messageChecks));

const tilesOfOtherProperties: Readonly<Record<string, TileName>> = {
  'no-stale-reads': 'all-or-nothing',
  'bounded-latency': 'on time',
  liveness: 'on time',
};

const meanings: Readonly<Record<Exclude<TileName, 'on time'>, string>> = {
  ordered: 'one order for all',
  'exactly-once': 'never twice',
  'all-or-nothing': 'all members, or none',
  persisted: 'survives crashes',
};

/** The tiles of a run, or of the search of one scenario. There are none before its first run has ended. */
export function tilesOf(judgement: Judgement, counters: Counters): readonly Tile[] {
  const { guarantees, failedChecks } = counters.checked;
  return guarantees.slice(0, 1).flatMap((first) =>
    allTilesOf({
      ...judgement,
      guarantees: first,
      failedChecks,
      punctuality: withPercentiles(checkedPercentiles(counters.checked), punctualityOf(counters)),
      gapOf: (name) => gapOfRuns(name, counters),
    }),
  );
}

export function tilesOfLog(checked: CheckResult): readonly Tile[] {
  const { deadlineUs, counts } = checked;
  const ofEach = deadlineUs === null ? undefined : `within ${shortDuration(deadlineUs)}, unless a fault delays it`;
  return allTilesOf({
    ...checked,
    punctuality: withPercentiles(counts.percentiles, ofEach),
    gapOf: (name) => gapOfLog(name, checked),
  });
}

function allTilesOf(checked: Checked): readonly Tile[] {
  return names.map((name): Tile => {
    const { finding, key = finding?.key } = firstFindingOf(name, checked);
    if (finding !== undefined && key !== undefined) {
      const text = `${describeKey(key)}${finding.waiver === null ? '' : ' (waived)'}`;
      // Liveness is checked without a deadline too, and its findings share the deadline's tile.
      const isLiveness = name === 'on time' && !isClaimed(name, checked);
      return { name: isLiveness ? 'liveness' : name, status: 'violated', text, finding };
    }
    if (!isClaimed(name, checked))
      return { name, status: 'unclaimed', text: name === 'on time' ? 'no deadline' : 'not claimed' };
    const gap = doubtOf(name, checked) ?? checked.gapOf(name);
    if (gap !== undefined) return { name, status: 'unchecked', text: gap };
    const weaker = weakerClaimOf(name, checked.guarantees);
    if (weaker !== undefined) return { name, status: 'weaker', text: `only ${weaker}` };
    return { name, status: 'holds', text: name === 'on time' ? (checked.punctuality ?? '') : meanings[name] };
  });
}

function tileOfProperty(property: string): string {
  return tilesOfOtherProperties[property] ?? property;
}

/**
 * Returns the first finding that violates the guarantee `name`. One finding can violate several guarantees but is filed
 * under only one, so the result may be filed under another guarantee. `key` then says how this one is violated.
 */
function firstFindingOf(
  name: TileName,
  { findings, failedChecks }: Checked,
): { readonly finding: Finding | undefined; readonly key?: FindingKey } {
  const inOrder = findings.toSorted((one, other) => one.event - other.event);
  const own = inOrder.find(({ property }) => tileOfProperty(property) === name);
  const failed = failedChecks
    .flatMap((check) => checks.get(check) ?? [])
    .find(({ property }) => tileOfProperty(property) === name);
  if (own !== undefined || failed?.kind === undefined) return { finding: own };
  return { finding: inOrder.find(({ kind }) => kind === failed.kind) ?? inOrder.at(-1), key: { name: failed.kind } };
}

function isClaimed(name: TileName, { guarantees: { order, delivery, persisted }, punctuality }: Checked): boolean {
  return {
    ordered: order.length > 0,
    'exactly-once': delivery !== 'at-least-once',
    'all-or-nothing': delivery !== 'at-most-once',
    persisted,
    'on time': punctuality !== undefined,
  }[name];
}

/** Describes the claim if it is weaker than in atomic broadcast. */
function weakerClaimOf(name: TileName, { order, to, uniform }: Guarantees): string | undefined {
  const limits: string[] = [];
  if (name === 'ordered' && order.length < guaranteeValues.order.length)
    limits.push(`${withoutImpliedClaims(order).join(' and ')} order`);
  if (name === 'all-or-nothing' && to !== 'members') limits.push(to === 'one' ? 'for one worker' : `for ${to} clients`);
  if (needsAgreement(name) && !uniform) limits.push('for correct nodes');
  return limits.length === 0 ? undefined : limits.join(', ');
}

function needsAgreement(name: TileName): boolean {
  return name === 'ordered' || name === 'all-or-nothing';
}

/** Returns the reason why an open question, or a finding of another tile, leaves this guarantee undecided. */
function doubtOf(name: TileName, { findings, questions }: Checked): string | undefined {
  if (findings.some(({ kind }) => kind === undefined || kind === 'stuck')) return 'inconclusive: unfinished run';
  if (questions.some((question) => !isCoverageGap(question))) return 'inconclusive';
  // The checker attributes a lost message either to `all-or-nothing` or to `persisted`, but the loss may violate both.
  const mayHideLoss = name === 'all-or-nothing' || name === 'persisted' || name === 'on time';
  return mayHideLoss && findings.some(({ kind }) => kind === 'lost') ? 'inconclusive after a loss' : undefined;
}

function gapOfRuns(name: TileName, counters: Counters): string | undefined {
  const { runs, coverage, checked, outsideModel, deliveries } = counters;
  const isNeverMet = (kind: string) =>
    Object.values(coverage.unmet).some(
      ({ count, examples }) => examples[0]?.expectation.kind === kind && count === coverage.completeRuns,
    );
  if (coverage.completeRuns === 0) return 'inconclusive: unfinished run';
  if (outsideModel.runs === runs) return 'outside the model';
  if (deliveries === 0 || isNeverMet('echoes')) return 'not tested: too few deliveries';
  if (name === 'persisted' && !checked.persistence.tested) return 'not tested';
  if (name === 'ordered' && checked.mostArrivedMessages < 2) return 'not tested: one message';
  if (needsAgreement(name) && isNeverMet('agreement')) return 'not tested: one receiver';
  return partlyCheckedProperties(counters).map(tileOfProperty).includes(name) ? 'checked only in part' : undefined;
}

function gapOfLog(name: TileName, { persistence, messages, partlyChecked }: CheckResult): string | undefined {
  if (name === 'persisted' && persistence !== 'tested') return 'not tested';
  if (name === 'ordered' && messages < 2) return 'not tested: one message';
  return partlyChecked.map(tileOfProperty).includes(name) ? 'checked only in part; see Unchecked' : undefined;
}

function withPercentiles(percentiles: Deadlines['percentiles'], ofEach: string | undefined): string | undefined {
  return [percentileClaims(percentiles), ofEach ?? []].flat().join('; ') || undefined;
}

function punctualityOf({ checked: { deliveryDeadlineUs }, deliveriesByDeadline }: Counters): string | undefined {
  const { min, max } = deliveryDeadlineUs;
  if (min === null) return undefined;
  const deadline = min === max ? shortDuration(max) : 'the deadline';
  if (deliveriesByDeadline.after === 0) return `all within ${deadline}`;
  return `${percentWithinDeadline(deliveriesByDeadline)}% within ${deadline}; faults or backlogs delayed the rest`;
}
