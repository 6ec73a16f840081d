/** The parts of a run that its scripts use. */
import type { Checker } from '../../checker/index.ts';
import type { NodeId, Operation } from '../../contract/index.ts';
import type { Scenario } from '../../scenario/index.ts';
import type { Simulator } from '../../simulator/index.ts';
import type { Nemesis } from '../nemesis/nemesis.ts';
import type { ScriptedOperations } from '../workload/scripted.ts';
import type { ScriptWatch } from './watch.ts';

export interface ScriptContext {
  readonly scenario: Scenario;
  readonly simulator: Simulator;
  readonly checker: Checker;
  readonly nemesis: Nemesis;
  readonly watch: ScriptWatch;
  readonly scripted: ScriptedOperations;
  readonly clients: readonly NodeId[];
  readonly nodeId: (name: string) => NodeId | undefined;
  /** Returns whether the operation has reached a running node. */
  readonly perform: (node: NodeId, operation: Operation) => boolean;
}
