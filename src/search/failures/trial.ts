/**
 * One side of the gate tries a failure of the change. Any change of timing can move an old race to another seed or
 * step, so each side runs the variations of `tutti keep`, and counts those that fail. Nothing is scaled, because a
 * larger case could show another bug.
 */

import type { NoCount } from '../../judge/gate.ts';
import { occursIn } from '../../judge/index.ts';
import { SetupError } from '../../run/index.ts';
import type { Case } from '../../scenario/index.ts';
import { unlessAborted } from '../load/deadline.ts';
import type { ExplainableRun } from '../load/explainable-run.ts';
import { asFound, type Failure, type RunRecord } from './failure.ts';
import { decidingFaultsOf, withMovedFault } from './harder-variations.ts';
import { attackRuns, variationCount, variationOf } from './variations.ts';

/** The runs of one side. */
export interface Side {
  run(given: Case, keepsTrace?: boolean): ExplainableRun;
  /** Says why a limit of wall time has ended a run, if one has. */
  whyCutOff(): string | undefined;
}

export interface FailureCount {
  readonly outcome: 'counted';
  readonly variations: number;
  readonly failed: number;
  /** How many of the variations were new attacks of the adversary. */
  readonly attacks: number;
}

/** The attacks end after this many have failed, which is enough to tell a factor of three. */
const enoughFailedAttacks = 10;

/** The second side gets the number of `attacks` that the first side has made, so both try the same variations. */
export function countFailures(failure: Failure, side: Side, attacks?: number): FailureCount | NoCount {
  const found = asFound(failure);
  const hasFinding = ({ result }: ExplainableRun) => occursIn(result, found.finding);
  return measureOn(side, (run) => countOf(found, run, attacks), hasFinding);
}

/** Returns the result of `measure`, or why it has none. `isEnough` accepts a run although it was cut off. */
export function measureOn<Result>(
  side: Side,
  measure: (run: Side['run']) => Result,
  isEnough: (ran: ExplainableRun) => boolean = () => false,
): Result | NoCount {
  const run: Side['run'] = (given, keepsTrace) => {
    const ran = side.run(given, keepsTrace);
    if (ran.details.cutOffEvent !== undefined && !isEnough(ran)) throw new RunCutOff();
    return ran;
  };
  try {
    const result = unlessAborted(() => measure(run));
    if (result !== undefined) return result;
  } catch (error) {
    if (error instanceof SetupError) return { outcome: 'cannot-run', reason: error.message };
    if (!(error instanceof RunCutOff)) throw error;
  }
  return { outcome: 'unfinished', reason: side.whyCutOff() ?? 'an interrupt or a full heap has ended a run' };
}

/** A run has ended early, so any count would depend on the real machine. */
class RunCutOff extends Error {}

function countOf(found: Failure, run: Side['run'], attacks: number | undefined): FailureCount {
  const fails = ({ result }: ExplainableRun) => occursIn(result, found.finding);
  const results = Array.from(variationsOf(found, run), (cases) => someFails(cases, (given) => fails(run(given))));
  const ofAttacks: boolean[] = [];
  for (const ran of attacksOf(found, run, attacks)) {
    ofAttacks.push(fails(ran));
    if (attacks === undefined && ofAttacks.filter(Boolean).length === enoughFailedAttacks) break;
  }
  const all = [...results, ...ofAttacks];
  return { outcome: 'counted', variations: all.length, failed: all.filter(Boolean).length, attacks: ofAttacks.length };
}

/**
 * Makes the cases of each variation lazily. A moved fault is one variation, which fails if any of its positions does.
 * Each side finds those positions in its own trace, so their number says nothing about how often a bug occurs:
 *
 * 1. The base syncs 2 ms after its answer, so it fails at five positions, and with no other seed.
 * 2. The change never syncs, so it fails at six positions, and with all nine seeds.
 * 3. By positions, the base fails a third as often as the change, and the removed sync would pass as an old bug.
 */
function* variationsOf(found: Failure, run: Side['run']): Iterable<Iterable<Pick<RunRecord, 'case'>>> {
  yield [found];
  const short = withoutOtherTests(found);
  for (let nth = 1; nth <= variationCount; nth++) yield [{ case: variationOf(short.case, nth) }];
  for (const fault of decidingFaultsOf(short, short.case))
    yield withMovedFault(short, fault, (given) => run(given, true).details);
}

function someFails(cases: Iterable<Pick<RunRecord, 'case'>>, fails: (given: Case) => boolean): boolean {
  for (const each of cases) if (fails(each.case)) return true;
  return false;
}

function attacksOf({ attack }: Failure, run: Side['run'], runs: number | undefined): Iterable<ExplainableRun> {
  if (attack === undefined) return [];
  return attackRuns(attack, run, runs === undefined ? undefined : { runs, events: Number.POSITIVE_INFINITY });
}

/** Shortens a shared run to the failed test and the first one, which connects the clients. */
export function withoutOtherTests(found: RunRecord): RunRecord {
  const tests = found.case.tests.filter(({ name }, index) => index === 0 || name === found.finding.test);
  if (found.finding.test === null || tests.length === found.case.tests.length) return found;
  // The id of a message counts the tests before it.
  const { messageId: _, ...finding } = found.finding;
  return { ...found, case: { ...found.case, tests }, finding };
}
