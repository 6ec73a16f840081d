/**
 * Prepares a run before its first event: lists the nodes, plans the operations, and sets the end of the fault-injection
 * phase.
 */

import type { NodeId, Topology } from '../../contract/index.ts';
import { longestFaultUs } from '../../scenario/faults/action.ts';
import { type FaultRule, formatDuration, type Scenario } from '../../scenario/index.ts';
import type { InstanceOptions, SystemUnderTest } from '../../simulator/index.ts';
import { Decisions, type IdTranslation, type Schedule, type TimedOperation } from '../../simulator/random/index.ts';
import { planWorkload } from '../workload/index.ts';
import {
  buildNodeLayout,
  checkCommands,
  checkMembership,
  checkNodeNames,
  checkReliableNodes,
  checkScheduledFaults,
  type Layout,
  namedMachinesOf,
  nodesByRegionOf,
  resolveOperations,
  SetupError,
} from './layout.ts';
import { type PlannedTest, plannedTestsOf } from './planned-tests.ts';
import { topologyOf } from './simulator-config.ts';

/** Everything that is decided before the first event. */
export interface RunSetup {
  readonly system: SystemUnderTest;
  readonly scenario: Scenario;
  readonly topology: Topology;
  readonly layout: Layout;
  readonly nodesByRegion: ReadonlyMap<string, readonly NodeId[]>;
  readonly nameOf: (id: NodeId) => string;
  readonly decisions: Decisions;
  readonly translate: IdTranslation | undefined;
  /** The planned operations, excluding those that test scripts issue. */
  readonly operations: readonly TimedOperation[];
  /** The planned end of the fault-injection phase. Tests may extend the phase beyond this time. */
  readonly chaosEndUs: number;
  /**
   * The test scripts to run. Empty when replaying a schedule that lists its operations, because that list already
   * includes the operations of the tests.
   */
  readonly tests: readonly PlannedTest[];
}

interface SetupOptions extends InstanceOptions {
  readonly system: SystemUnderTest;
  readonly scenario: Scenario;
  readonly schedule: Schedule;
}

interface DecisionOptions {
  readonly nowUs: () => number;
  readonly recordDecisions?: boolean;
  readonly translateAt?: ((id: string, series: string, nowUs: number) => string) | undefined;
}

/** @throws SetupError when protocol, scenario and schedule do not fit each other. */
export function setUpRun(
  options: SetupOptions,
  { nowUs, recordDecisions: record = false, translateAt }: DecisionOptions,
): RunSetup {
  const { scenario, schedule } = options;
  // A scenario with the key `chaos` is a template, from which each seed generates a scenario that can run.
  if (scenario.chaos !== undefined) {
    throw new SetupError('`chaos` needs a seed to generate the scenario: use simulate() or explore() with seeds', [
      'chaos',
    ]);
  }
  const system = options.system.instantiate(options);
  const topology = topologyOf(scenario, system);
  const layout = buildNodeLayout(system, topology, scenario.limits.handlerMs, namedMachinesOf(scenario));
  const nameOf = (id: NodeId) => layout.nodes[id - 1]?.name ?? `node-${id}`;
  const translate = translateAt && ((id: string, series: string) => translateAt(id, series, nowUs()));
  const decisions = new Decisions(schedule, { nameOf, idOf: layout.nodeId, record, nowUs, translate });
  checkNodeNames(scenario, layout);
  checkReliableNodes(scenario, layout);
  checkMembership(scenario, system);
  checkCommands(scenario, layout, system);
  const nodesByRegion = nodesByRegionOf(scenario, layout);
  if (scenario.network.wire === 'encoded' && system.codec === undefined) {
    throw new SetupError(`\`wire: encoded\` needs a codec, and ${system.name} has none`, ['network', 'wire']);
  }
  checkScheduledFaults(schedule, scenario.faults);
  const planned =
    schedule.operations === undefined
      ? planWorkload({
          rooms: topology.rooms,
          clients: layout.clients,
          decisions,
          plan: scenario.workload,
          operations: scenario.operations,
          nodeId: layout.nodeId,
          nameOf,
          retention: topology.retention,
        })
      : resolveOperations(schedule.operations, layout);
  const faults = scenario.faults.filter(({ test }) => test === undefined);
  const tests = schedule.operations === undefined ? plannedTestsOf(scenario) : [];
  // Allow at least 1 µs for each fault. If the fault-injection phase ended in the same microsecond, it would cancel an
  // instantaneous fault.
  const lastsUs = (rule: FaultRule) => Math.max(1, longestFaultUs(rule, layout.nodes));
  const endUs = schedule.healAtUs ?? chaosEndOf(planned, faults, lastsUs);
  checkFaultCounts(scenario.faults, endUs);
  const operations = planned.filter(({ atUs }) => atUs <= endUs);
  return {
    system,
    scenario,
    topology,
    layout,
    nodesByRegion,
    nameOf,
    decisions,
    translate,
    operations,
    chaosEndUs: endUs,
    tests,
  };
}

/**
 * The fault-injection phase ends after the last operation, and after each fault with a fixed time or window has ended.
 */
function chaosEndOf(
  operations: readonly TimedOperation[],
  faults: readonly FaultRule[],
  lastsUs: (rule: FaultRule) => number,
): number {
  let endUs = operations.at(-1)?.atUs ?? 0;
  for (const rule of faults) {
    const { timing } = rule;
    if (timing.kind === 'at') endUs = Math.max(endUs, timing.atUs + lastsUs(rule));
    if (timing.kind === 'after' && timing.untilUs !== undefined)
      endUs = Math.max(endUs, timing.untilUs + timing.delayUs.max + lastsUs(rule));
  }
  return endUs;
}

/** A rule that injects more faults than this would dominate the run's events. */
const maxFaultsPerRule = 100_000;

/** @throws SetupError if a repeating rule would inject more than `maxFaultsPerRule` faults. */
function checkFaultCounts(faults: readonly FaultRule[], endUs: number): void {
  for (const [rule, { timing }] of faults.entries()) {
    if (timing.kind !== 'every') continue;
    const { fromUs, untilUs = endUs, everyUs } = timing;
    const count = Math.floor((2 * (Math.min(untilUs, endUs) - fromUs)) / (everyUs.min + everyUs.max));
    if (count <= maxFaultsPerRule) continue;
    const message = `this fault would happen ${count} times in ${formatDuration(endUs)}; the limit is ${maxFaultsPerRule}`;
    throw new SetupError(`${message}. Write a longer time after \`every\``, ['faults', rule, 'every']);
  }
}
