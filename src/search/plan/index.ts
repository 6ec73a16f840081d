/** Generates cases for the key `chaos`: first a plan of tests, then random runs. */

export { Chaos } from './chaos.ts';
export { measureProfile, withProfilingRun } from './measure-profile.ts';
export {
  generators,
  isMeant,
  type Plan,
  type PlanEntry,
  randomStage,
  roomsRow,
  rowNames,
  type Stage,
  stages,
} from './plan.ts';
export type { Profile } from './profile.ts';
export {
  countIn,
  describeRung,
  heightOf,
  type LargeSize,
  ladderOf,
  ladderOfPair,
  largeSizes,
  parseLargeSeed,
  type Rung,
  type SizeCount,
  seedOfRung,
  topOf,
  withCount,
  withoutFaults,
} from './protocols/large-sizes.ts';
export { EndOfLadder } from './protocols/large-worlds.ts';
