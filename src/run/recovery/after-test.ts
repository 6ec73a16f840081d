/**
 * Waits for the system to recover after each test. Faults may still occur at this point, so a timeout here does not
 * mean that the system is stuck. That is decided only at the end of the run, after all faults have ended.
 */
import { assert } from '../../base/assert.ts';
import { allowsMissedMessages } from '../../contract/guarantees.ts';
import { type Coroutine, unless } from '../coroutine.ts';
import { awaitRecovery, awaitUnlessDown, endProbes, type RecoveryOptions } from './await-recovery.ts';
import type { Probes } from './probes.ts';

export interface AfterTestOptions extends RecoveryOptions {
  /** The scenario's `deadlines.delivery`. */
  readonly latencyLimitUs: number;
}

/**
 * Prepares the run for its next test, and returns whether the system has recovered. Missing messages are declared lost,
 * so that no later test waits for them.
 */
export function* recoverBetweenTests(options: AfterTestOptions, createProbes: () => Probes): Coroutine<boolean> {
  options.wait.beginRecovery();
  const hasRecovered = yield* unless(() => needsHeal(options), recover(options, createProbes));
  endProbes(options);
  return hasRecovered === true;
}

/**
 * After the last test, gives active faults time to end. This wait sends nothing and reports nothing, so a replay without
 * test scripts can reproduce it.
 */
export function* awaitTimeToHeal(options: RecoveryOptions): Coroutine {
  options.wait.beginRecovery();
  yield* unless(() => needsHeal(options), awaitEndOfFaults(options));
}

function* recover(options: AfterTestOptions, createProbes: () => Probes): Coroutine<boolean> {
  const { simulator, checker, wait, stalledMessages } = options;
  assert(!stalledMessages.hasTimedOut, 'the previous test has left no wait open');
  if (!(yield* awaitEndOfFaults(options))) return false;
  const faultsEndUs = simulator.nowUs;
  const isPending = () => checker.history.pendingMessages().messageIds.size > 0;
  let { outcome } = yield* awaitRecovery(options, { createProbes, isPending });
  while (outcome === 'timed-out') {
    stalledMessages.reset();
    checker.history.add({ type: 'declared-lost', messages: [...checker.history.pendingMessages().messageIds] });
    // Wait again, because in a large room the list of pending messages above may have been incomplete.
    ({ outcome } = yield* awaitUnlessDown(wait, () => !isPending()));
  }
  if (outcome !== 'recovered') return false;
  stalledMessages.reset();
  endProbes(options);
  // A probe message may have triggered another fault.
  if (!(yield* awaitEndOfFaults(options))) return false;
  yield Math.max(0, faultsEndUs + exemptionUsOf(options) - simulator.nowUs);
  return true;
}

/** Returns false if a program is in a crash loop, or a backlog grows without end. */
function* awaitEndOfFaults(options: RecoveryOptions): Coroutine<boolean> {
  const { outcome } = yield* awaitUnlessDown(options.wait, () => !hasFaults(options));
  return outcome !== 'down';
}

/** Whether a fault is still active or undetected, or a process is about to stop or restart. */
function hasFaults({ simulator, nemesis }: RecoveryOptions): boolean {
  const { participants, nodeControl, detector, nowUs } = simulator;
  if (nowUs < (detector?.lastDueUs ?? 0) || nemesis.hasActiveFaults) return true;
  return participants.some(
    ({ id, isTerminating }) => isTerminating || nodeControl.startsBy(id, Number.MAX_SAFE_INTEGER),
  );
}

/** Whether waiting longer would prove nothing, so that the run should skip its remaining tests and end all faults. */
function needsHeal({ simulator, checker, nemesis, damage, heal, maxVirtualUs, wait }: RecoveryOptions): boolean {
  // Reserve the last third of the virtual time limit for the final recovery and reads.
  if (simulator.nowUs * 3 > maxVirtualUs * 2) return true;
  if (nemesis.hasActiveFaults) return false;
  const hasEndlessFaults = wait.stalledUs - wait.faultFreeUs >= heal.withinUs;
  return hasEndlessFaults || checker.breakage !== undefined || damage?.isExceeded === true;
}

/**
 * How long to wait between this test's faults and the next test. Some guarantees allow messages to be lost shortly
 * after a fault. Without this wait, real losses in the next test would be exempt too.
 */
function exemptionUsOf({ simulator, guarantees, latencyLimitUs }: AfterTestOptions): number {
  const toleratesLosses = allowsMissedMessages(guarantees) || !guarantees.persisted;
  return simulator.counters.all.size > 0 && toleratesLosses ? latencyLimitUs : 0;
}
