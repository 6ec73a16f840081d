/** The library interface: load, simulate, explore, replay and shrink, from a program or a test. */

export { type Exploration, type ExploreOptions, explore } from './explore.ts';
export { type FailureOptions, loadFailure, replay, shrink, writeFailureFile } from './failures.ts';
export {
  InputError,
  LoadedScenario,
  type LoadOptions,
  loadProtocol,
  loadScenario,
  type ProtocolSource,
  resolveProtocol,
  type ScenarioData,
  type ScenarioSource,
} from './inputs.ts';
export { type Run, type SimulateOptions, simulate } from './simulate.ts';
