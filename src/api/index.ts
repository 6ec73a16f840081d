/**
 * The entry point `tutti`: load, simulate, explore, replay and shrink, from a program or a test. Protocols import
 * `tutti/contract` and `tutti/bytes` instead. The type of a result's part has no name here: write `Run['counts']`.
 */

import '../base/installation/require-node.ts';

export type { Finding, OpenQuestion, Verdict } from '../judge/verdict.ts';
export type { ScenarioError } from '../scenario/errors.ts';
export type { Failure } from '../search/failures/failure.ts';
export type { Replay } from '../search/failures/replay.ts';
export type { ShrinkOptions } from '../search/failures/shrink/index.ts';
export type { ChosenProtocol as LoadedProtocol } from '../search/load/prepare.ts';
export { type Exploration, type ExploreOptions, explore, type ScenarioResult } from './explore.ts';
export { type FailureOptions, loadFailure, replay, shrink } from './failures.ts';
export {
  InputError,
  type LoadedScenario,
  type LoadOptions,
  loadProtocol,
  loadScenario,
  type ProtocolSource,
  type ScenarioData,
  type ScenarioSource,
} from './inputs.ts';
export type { ScenarioFault, ScenarioOperation } from './scenario-types.ts';
export { type Run, type SimulateOptions, simulate } from './simulate.ts';
export { type ReportTextOptions, reportText } from './texts.ts';
