/**
 * The waits that follow a test's script. Faults may still occur at this point, so these waits never report the system
 * as stuck. They give up instead, and the final recovery, after all faults have ended, decides.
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

/** A wait without progress is abandoned only after it has taken both this much virtual time and this many events. */
const patience = { us: 10_000_000, events: 4_000 };

/** If a message is already known to be lost, a further wait may cost only this fraction of the test's events. */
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

/**
 * `doubtful` means that the probe messages got through, but may have released a stalled message. A control run must
 * decide that.
 */
type Outcome = 'recovered' | 'doubtful' | 'given-up';

/** Prepares the run for its next test. Missing messages are declared lost, so that no later test waits for them. */
export function* recoverBetweenTests(options: AfterTestOptions, test: EndedTest): Steps<Outcome> {
  options.stall.begin();
  const outcome = yield* unless(() => needsHeal(options), recover(options, rulesOf(options, test)));
  endProbes(options);
  return outcome === 'cancelled' ? 'given-up' : outcome;
}

/**
 * Waits after the last test, whose recovery is the final recovery of the run. Active faults get time to end, and slow
 * retries get time to arrive, which avoids a control run. This wait sends nothing and decides nothing, so a fixed
 * schedule can reproduce it.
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
  // A probe message may have triggered another fault.
  yield* waitWhile(options, () => hasFaults(options));
  yield Math.max(0, faultsEndUs + exemptionUsOf(options) - simulator.nowUs);
  return 'recovered';
}

function rulesOf(options: RecoveryOptions, { startEvent, createProbes }: EndedTest): RecoveryRules {
  const { simulator, checker, stall, stalledMessages } = options;
  const hasCostItsShare = () => stall.events >= briefWaitShare * (simulator.events - stall.events - startEvent);
  return {
    createProbes,
    // If the run has already lost a message, a slow retry is unlikely, so send the probe messages sooner.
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

/** Whether waiting longer would prove nothing, so that the run should skip its remaining tests and end all faults. */
function needsHeal({ simulator, checker, nemesis, replicas, heal, maxVirtualUs, stall }: RecoveryOptions): boolean {
  // Reserve the last third of the virtual time limit for the final recovery and reads.
  if (simulator.nowUs * 3 > maxVirtualUs * 2) return true;
  if (nemesis.hasActiveFaults) return false;
  const hasEndlessFaults = stall.us - stall.faultFreeUs >= heal.withinUs;
  return hasEndlessFaults || checker.breakage !== undefined || replicas?.damage.isExceeded === true;
}

/** How long the next test must wait, so that this test's faults cannot exempt the messages that the next test loses. */
function exemptionUsOf({ simulator, guarantees, latencyLimitUs }: AfterTestOptions): number {
  const toleratesLosses = allowsMissedMessages(guarantees) || !guarantees.persisted;
  return simulator.counters.all.size > 0 && toleratesLosses ? latencyLimitUs : 0;
}
