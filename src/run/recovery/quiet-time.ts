/**
 * Keeps programs running after their last delivery, to catch late duplicates. For example, a broker redelivers a
 * message when its acknowledgement times out. Idle programs cost CPU time too, so the wait is also limited by a number
 * of events.
 */
import type { Simulator } from '../../simulator/index.ts';
import type { Coroutine } from '../coroutine.ts';

const minQuietUs = 2_000_000;
const maxQuietUs = 120_000_000;
const minPollIntervalUs = 100_000;

/** The wait for late duplicates may take a tenth as many events as the run so far, or `minEvents` if that is more. */
const eventsDivisor = 10;
const minEvents = 2_000;

/** Waits for twice the longest timer of any program, within the limits above. Returns the time that has passed. */
export function* awaitQuietTime(simulator: Simulator, maxVirtualUs: number): Coroutine<number> {
  const startUs = simulator.nowUs;
  const timersUs = simulator.participants.flatMap(({ spec }) => [...(spec.program?.timersUs ?? [])]);
  const longestTimerUs = timersUs.reduce((a, b) => Math.max(a, b), simulator.longestTimerUs);
  // Use at most a quarter of the remaining virtual time, because the final reads need the rest.
  const spareUs = (maxVirtualUs - startUs) / 4;
  const wantedUs = Math.floor(Math.min(Math.max(minQuietUs, 2 * longestTimerUs), maxQuietUs, spareUs));
  const lastEvent = simulator.events + Math.max(minEvents, simulator.events / eventsDivisor);
  for (;;) {
    const quietUs = simulator.nowUs - startUs;
    const intervalUs = Math.max(minPollIntervalUs, Math.floor(quietUs / 4));
    if (quietUs >= wantedUs || simulator.events >= lastEvent) return quietUs;
    yield Math.min(wantedUs - quietUs, intervalUs);
  }
}
