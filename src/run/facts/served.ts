/** Tells a system that has stopped for all clients from one that has stopped only for some. */

import type { Served } from '../../scenario/known.ts';
import type { Execution } from '../execution.ts';

const never = Number.POSITIVE_INFINITY;

/** How far the probe messages got between the end of all faults and `shownUs`. The final crash is a fault too. */
export function servedAt(shownUs: number, { checker, phases, chaosEndUs }: Execution): Served {
  const { workloadStartUs = 0, finalReads } = phases;
  const sinceUs = finalReads.firstCrashUs < shownUs ? finalReads.firstCrashUs : workloadStartUs + chaosEndUs;
  const messages = [...checker.messages.messages.values()];
  const probes = messages.filter(({ isProbe, sentUs = 0 }) => isProbe && sinceUs <= sentUs && sentUs <= shownUs);
  if (probes.some(({ arrivedUs = never }) => arrivedUs <= shownUs)) return 'some';
  return probes.some(({ outcome }) => outcome === 'acknowledged') ? 'senders' : 'none';
}
