/**
 * The waits after the script of a test. They come before the heal, so they never find a system stuck. They give
 * up instead, and the recovery after the heal decides.
 */
import { assert } from '../../base/assert.ts';
import { allowsMissedMessages } from '../../contract/guarantees.ts';
import { type Steps, unless } from '../steps.ts';
import {
  areLossesCertain,
  awaitPending,
  awaitRecovery,
  diagnosisWaitUs,
  endProbes,
  type RecoveryOptions,
  type RecoveryRules,
} from './await-recovery.ts';
import type { Probes } from './probes.ts';
import { briefDrainUs } from './stalled-messages.ts';

/** A wait without progress is worth its cost until it has taken both this time and this many events. */
const patience = { us: 10_000_000, events: 4_000 };

/** In a run that has failed, a further wait may cost this share of the test's events. */
const briefWaitShare = 1 / 8;

const minPollIntervalUs = 20_000;

export interface AfterTestOptions extends RecoveryOptions {
  /** The scenario's `deadlines.delivery`. */
  readonly latencyLimitUs: number;
}

interface EndedTest {
  /** The number of the last event before the test. */
  readonly startEvent: number;
  createProbes(): Probes;
}

/** `doubtful`: probes got through, and a control run must decide whether they have released a stalled message. */
type Outcome = 'recovered' | 'doubtful' | 'given-up';

/** Prepares the run for its next test. Missing messages are declared lost, so that no later test waits for them. */
export function* recoverBetweenTests(options: AfterTestOptions, test: EndedTest): Steps<Outcome> {
  options.stall.begin();
  const outcome = yield* unless(() => needsHeal(options), recover(options, rulesOf(options, test)));
  endProbes(options);
  return outcome === 'cancelled' ? 'given-up' : outcome;
}

/**
 * The recovery of the last test is that of the run. Before the heal, its faults run their course, and slow retries
 * get time to spare the run a control run. This wait sends and decides nothing, so a plain timetable can repeat it.
 */
export function* awaitTimeToHeal(options: RecoveryOptions): Steps {
  const { checker, stall } = options;
  const awaitsRetry = () =>
    !checker.messages.queries.hasDeclaredLosses &&
    checker.history.pendingMessages().awaited.length > 0 &&
    isPatient(options);
  stall.begin();
  yield* waitWhile(options, () => !needsHeal(options) && (hasFaults(options) || awaitsRetry()));
}

function* recover(options: AfterTestOptions, rules: RecoveryRules): Steps<Outcome> {
  const { simulator, checker, stalledMessages } = options;
  assert(!stalledMessages.hasEndedWait, 'the previous test has left no wait open');
  yield* waitWhile(options, () => hasFaults(options));
  const faultsEndUs = simulator.nowUs;
  let { outcome } = yield* awaitRecovery(options, rules);
  while (outcome === 'overdue') {
    stalledMessages.reset();
    checker.history.declareLost([...checker.history.pendingMessages().messageIds]);
    // In a large room, further messages may be pending.
    ({ outcome } = yield* awaitPending(options, rules));
  }
  if (outcome !== 'recovered') return 'given-up';
  if (stalledMessages.doubtfulProbesUs !== undefined) return 'doubtful';
  assert(checker.history.pendingMessages().messageIds.size === 0, 'a recovered system has no pending message');
  stalledMessages.reset();
  endProbes(options);
  // A probe may have triggered a further fault.
  yield* waitWhile(options, () => hasFaults(options));
  yield Math.max(0, faultsEndUs + exemptionUsOf(options) - simulator.nowUs);
  return 'recovered';
}

function rulesOf(options: RecoveryOptions, { startEvent, createProbes }: EndedTest): RecoveryRules {
  const { simulator, checker, stall, stalledMessages } = options;
  const hasCostItsShare = () => stall.events >= briefWaitShare * (simulator.events - stall.events - startEvent);
  return {
    createProbes,
    // A run that has lost a message before expects no slow retry.
    mayProbeEarly: () =>
      checker.messages.queries.hasDeclaredLosses
        ? stall.faultFreeUs >= briefDrainUs && hasCostItsShare()
        : stall.faultFreeUs >= patience.us + briefDrainUs && stall.events >= patience.events,
    givesUp: () => !isPatient(options),
    isPending: () =>
      stalledMessages.doubtfulProbesUs === undefined && checker.history.pendingMessages().messageIds.size > 0,
    hasFailed: () => areLossesCertain(options) && (stall.us >= diagnosisWaitUs || hasCostItsShare()),
  };
}

/** The interval between two polls grows with the wait. */
function* waitWhile({ simulator, stall }: RecoveryOptions, isWaiting: () => boolean): Steps {
  const startUs = simulator.nowUs;
  while (isWaiting()) {
    yield Math.max(minPollIntervalUs, Math.floor((simulator.nowUs - startUs) / 50));
    stall.poll();
  }
}

function isPatient({ stall, heal }: RecoveryOptions): boolean {
  const isCheap = stall.us < patience.us || stall.events < patience.events;
  return isCheap && stall.us < heal.withinUs;
}

/** Whether a fault or a restart has yet to end by itself. The restarts of a crash loop never end. */
function hasFaults(options: RecoveryOptions): boolean {
  const { participants, nodeControl } = options.simulator;
  if (options.nemesis.hasActiveFaults || participants.some(({ isTerminating }) => isTerminating)) return true;
  return isPatient(options) && participants.some(({ id }) => nodeControl.startsBy(id, Number.MAX_SAFE_INTEGER));
}

/** Whether a further wait before the heal would prove nothing. */
function needsHeal({ simulator, checker, nemesis, replicas, heal, maxVirtualUs, stall }: RecoveryOptions): boolean {
  // The last third of the run's time is kept for its end.
  if (simulator.nowUs * 3 > maxVirtualUs * 2) return true;
  if (nemesis.hasActiveFaults) return false;
  const hasEndlessFaults = stall.us - stall.faultFreeUs >= heal.withinUs;
  return hasEndlessFaults || checker.breakage !== undefined || replicas?.damage.isExceeded === true;
}

/** For this long, a fault would exempt the losses of the next test. */
function exemptionUsOf({ simulator, guarantees, latencyLimitUs }: AfterTestOptions): number {
  const toleratesLosses = allowsMissedMessages(guarantees) || !guarantees.persisted;
  return simulator.counters.all.size > 0 && toleratesLosses ? latencyLimitUs : 0;
}
