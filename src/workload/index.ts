export { planWorkload, type WorkloadOptions } from './plan.ts';
export {
  isProbe,
  nextPage,
  type PostHealOperation,
  type PostHealOptions,
  probes,
  readBacks,
  repeatedProbe,
} from './probes.ts';
