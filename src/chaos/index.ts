/** Generates scenarios for the key `chaos`: first a plan of situations, then random runs. */
export { Chaos } from './chaos.ts';
export type { GeneratedScenario } from './generator.ts';
export { measureProfile, type TracedRun } from './measure-profile.ts';
export { isMeant, kindNames, type Plan, type PlanEntry } from './plan.ts';
export type { Profile } from './profile.ts';
