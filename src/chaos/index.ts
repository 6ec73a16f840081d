/** Generates scenarios for the key `chaos`: first a plan of tests, then random runs. */
export { Chaos } from './chaos.ts';
export type { GeneratedScenario } from './scenario-builder.ts';
export { measureProfile, withTrial } from './measure-profile.ts';
export {
  isMeant,
  type Plan,
  type PlanEntry,
  randomStage,
  generators,
  roomsRow,
  rowNames,
  type Stage,
  stages,
} from './plan.ts';
export type { Profile } from './profile.ts';
