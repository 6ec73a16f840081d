/**
 * Runs the `setup` function of a client program. A setup may not be repeatable, so no new fault begins while it runs,
 * and it waits until the servers have recovered from earlier faults. A failed setup is never reported as a finding.
 */
import { formatDuration } from '../../scenario/index.ts';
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

/** `done` gets a failure if the setup fails in a run without a fault. */
export function runClientSetup(
  simulator: Simulator,
  setup: ClientSetup,
  done: (failure?: FailedProgram) => void,
): void {
  const followsFault = () => Number.isFinite(simulator.counters.firstInjectedFaultEvent);
  const limitUs = limit.baseUs + limit.perUserUs * setup.names.length;
  const beginUs = simulator.nowUs + (followsFault() ? afterFault.waitUs : 0);
  const attempt = () => {
    setup.begin();
    poll();
  };
  const poll = () => {
    const { state } = setup;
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
