export { messageBody } from './body.ts';
export { planWorkload, type WorkloadOptions } from './plan.ts';
export {
  currentMembers,
  finalReads,
  isProbe,
  maxProbersPerRoom,
  nextPage,
  type PostHealOperation,
  type PostHealOptions,
  probes,
  repeatedProbe,
} from './probes.ts';
