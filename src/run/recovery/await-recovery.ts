/**
 * Waits until the system works again, both between two tests and after all faults have ended. It is modelled on the
 * liveness mode of TigerBeetle's `vopr.zig`. Each step is a wait:
 *
 * 1. Programs start and become ready.
 * 2. Each pending message arrives, or is skipped by its receiver. No new message is sent meanwhile, because new traffic
 *    could release a stalled message.
 * 3. Probe messages get through, and nothing is pending or under way. Each further round of probes first waits for the
 *    earlier ones, as in step 2.
 */
import { assert } from '../../base/assert.ts';
import type { Coroutine } from '../coroutine.ts';
import type { TierLoads } from '../counters/tier-loads.ts';
import { findNotReady, watchStartup } from '../setup/startup.ts';
import type { StuckSymptom } from '../stuck.ts';
import { type Probes, probeGapUs } from './probes.ts';
import type { StalledMessageWatch } from './stalled-messages.ts';
import type { RecoveryWait, WaitContext } from './wait.ts';

export interface RecoveryOptions extends WaitContext {
  readonly maxVirtualUs: number;
  readonly loads: Pick<TierLoads, 'onProbesEnd'>;
  readonly wait: RecoveryWait;
  readonly stalledMessages: StalledMessageWatch;
}

export interface RecoveryRules {
  createProbes(): Probes;
  /** Whether a delivery or an answer is still expected. */
  isPending(): boolean;
}

export type Recovery =
  | { readonly outcome: 'recovered' }
  /** The system works, but a delivery or an answer has not come. */
  | { readonly outcome: 'timed-out' }
  | { readonly outcome: 'probes-failed'; readonly probes: Probes }
  /** A program does not become ready or keeps crashing, or a backlog grows without end. */
  | { readonly outcome: 'down'; readonly symptom: StuckSymptom };

/** The caller must call `endProbes` afterwards, even if it abandons this generator. */
export function* awaitRecovery(options: RecoveryOptions, rules: RecoveryRules): Coroutine<Recovery> {
  const { simulator, heal, wait, stalledMessages } = options;
  assert(wait.probes === undefined, 'the probes of the previous recovery have ended');
  const startup = yield* awaitUnlessDown(wait, watchStartup(simulator, heal.withinUs));
  if (startup.outcome === 'down') return startup;
  const notReady = startup.outcome === 'timed-out' ? findNotReady(simulator, heal.withinUs) : undefined;
  if (notReady !== undefined) return { outcome: 'down', symptom: notReady };

  const drain = yield* awaitUnlessDown(wait, () => hasDrained(options));
  if (drain.outcome === 'down') return drain;
  if (drain.outcome === 'timed-out') stalledMessages.onTimeout();

  return yield* probe(options, rules);
}

export function endProbes({ wait, loads }: RecoveryOptions): void {
  loads.onProbesEnd();
  wait.probes?.cancel();
  wait.probes = undefined;
}

/** Waits until `isDone`, or until a program is in a crash loop. A timeout with a growing backlog counts as `down` too. */
export function* awaitUnlessDown(wait: RecoveryWait, isDone: () => boolean): Coroutine<Recovery> {
  let symptom: StuckSymptom | undefined;
  const hasEnded = yield* wait.until(() => {
    if (isDone()) return true;
    symptom = wait.findCrashLoop();
    return symptom !== undefined;
  });
  if (!hasEnded) symptom = wait.findOverload();
  if (symptom !== undefined) return { outcome: 'down', symptom };
  return { outcome: hasEnded ? 'recovered' : 'timed-out' };
}

function* probe(options: RecoveryOptions, rules: RecoveryRules): Coroutine<Recovery> {
  const { heal, wait, stalledMessages } = options;
  const probes = rules.createProbes();
  wait.probes = probes;
  probes.send(0, heal.withinUs);
  yield probeGapUs;
  const isDone = () => {
    // A connection may break at any time, so check on each poll whether more probe messages are needed.
    if (!wait.awaitsProbes) {
      if (probes.isUnderWay && hasDrained(options)) probes.repeatOverdue(wait.stalledUs, heal.withinUs);
      return !(probes.isUnderWay || rules.isPending()) || wait.awaitsOnlyOverdue;
    }
    if (probes.isDue(wait.faultFreeUs, heal.withinUs) && hasDrained(options))
      probes.send(wait.faultFreeUs, heal.withinUs);
    return false;
  };
  for (;;) {
    const recovery = yield* awaitUnlessDown(wait, isDone);
    if (recovery.outcome === 'down') return recovery;
    if (!wait.awaitsProbes) return { outcome: rules.isPending() ? 'timed-out' : 'recovered' };
    if (hasDrained(options)) return { outcome: 'probes-failed', probes };
    // A probe has stalled and has held back the next round, which may release it.
    stalledMessages.onTimeout();
  }
}

/** Whether the next probe messages may be sent. After one timeout, they no longer wait for pending messages. */
function hasDrained({ simulator, checker, damage, maxVirtualUs, stalledMessages }: RecoveryOptions): boolean {
  // Reserve the last tenth of the virtual time limit for the probe messages.
  const isOutOfTime = simulator.nowUs * 10 > maxVirtualUs * 9;
  if (stalledMessages.hasTimedOut || isOutOfTime || damage?.isExceeded) return true;
  return checker.history.pendingMessages().awaited.length === 0;
}
