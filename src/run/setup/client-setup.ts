/**
 * Runs the `setup` function of a client program. A setup may not be repeatable, so no new fault begins while it runs,
 * and it waits until the servers have recovered from earlier faults. A failed setup is never reported as a finding.
 * The data that a setup creates stands for accounts and rooms that are old, so the system idles before the first login.
 */
import { formatDuration, type Scenario } from '../../scenario/index.ts';
import type { FailedProgram } from '../../simulator/diagnosis.ts';
import { type ClientSetup, OutOfResources, type Simulator } from '../../simulator/index.ts';

const pollIntervalUs = 10_000;

/**
 * The time limit grows per user, because a service may rate-limit registrations. Computation itself takes no virtual
 * time.
 */
const limit = { baseUs: 60_000_000, perUserUs: 1_000_000 };

/**
 * Waits and retries for a client setup that follows a fault. A server that reports ready may still hold dead
 * connections, and notice that only when it serves a request.
 */
const afterFault = { waitUs: 10_000_000, retryUs: 2_000_000 };

/** Outlasts a timer of one minute. A longer time would add to the cost of each run, and let short-lived tokens expire. */
const maxIdleUs = 70_000_000;

/** The idle time takes at most this share of a run's virtual time. */
const maxIdleShare = 0.1;

/**
 * Only a program itself can write the data that it buffers in its memory, so its timers need real idle time. The page
 * cache is then written back at once, as the kernel would do within 35 s. Data that is still only in memory stays there.
 */
function ageData(simulator: Simulator, { absenceUs, virtualUs }: Scenario['limits'], done: () => void): void {
  const idleUs = Math.min(maxIdleUs, absenceUs, Math.floor(maxIdleShare * virtualUs));
  simulator.schedule(simulator.nowUs + idleUs, () => {
    for (const node of simulator.nodes) node?.machine?.kernel.writeBack?.();
    done();
  });
}

/** `done` gets a failure if the setup fails in a run without a fault. */
export function runClientSetup(
  simulator: Simulator,
  setup: ClientSetup,
  limits: Scenario['limits'],
  done: (failure?: FailedProgram) => void,
): void {
  const followsFault = () => Number.isFinite(simulator.counters.firstInjectedFaultEvent);
  const limitUs = limit.baseUs + limit.perUserUs * setup.names.length;
  const beginUs = simulator.nowUs + (followsFault() ? afterFault.waitUs : 0);
  const attempt = () => {
    setup.begin();
    poll();
  };
  const release = () => {
    setup.release();
    done();
  };
  const poll = () => {
    const { state } = setup;
    if (state.name === 'succeeded') return ageData(simulator, limits, release);
    if (state.name !== 'running' && state.name !== 'failed') return done();
    const hasTimedOut = simulator.nowUs >= beginUs + limitUs;
    if (state.name === 'running' && !hasTimedOut) return simulator.schedule(simulator.nowUs + pollIntervalUs, poll);
    if (followsFault() && !hasTimedOut) return simulator.schedule(simulator.nowUs + afterFault.retryUs, retry);
    const problem =
      state.name === 'failed' ? `failed: ${state.error}` : `has not ended within ${formatDuration(limitUs)}`;
    const text = `the setup of the program ${state.program} ${problem}`;
    if (followsFault()) throw errorAfterFault(text);
    done({ node: state.node, message: text });
  };
  const retry = () => (simulator.nowUs < beginUs + limitUs ? attempt() : poll());
  simulator.schedule(beginUs, attempt);
}

/**
 * This error makes the run inconclusive and not failed. The service may be broken, but the setup may also just conflict
 * with its own earlier attempt.
 */
function errorAfterFault(text: string): Error {
  const causes = 'The service has not recovered from the fault in its startup, or the setup cannot be repeated';
  return new OutOfResources(`${text}. ${causes}`);
}
