/**
 * The workload: the operations that simulated users perform. *Post-heal* operations run after all faults have ended.
 * A *probe* is a test message that checks that a room works again, and a *prober* is a client that sends one. A *final
 * read* fetches the whole history of a room, page by page.
 */
export { messageBody } from './body.ts';
export { planWorkload, type WorkloadOptions } from './plan.ts';
export {
  currentMembers,
  finalReads,
  isLivenessProbe,
  maxProbersPerRoom,
  nextPage,
  type PostHealOperation,
  type PostHealOptions,
  probes,
  repeatedProbe,
} from './probes.ts';
