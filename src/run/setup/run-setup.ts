/**
 * Prepares a run before its first event: lists the nodes, plans the operations, and sets the end of the fault-injection
 * phase.
 */

import { inputLimits } from '../../base/limits.ts';
import type { NodeId, Topology } from '../../contract/index.ts';
import { overridesOf } from '../../scenario/actions.ts';
import { assertValidCase } from '../../scenario/case.ts';
import { longestFaultUs } from '../../scenario/faults/action.ts';
import { type FaultRule, formatDuration, type Scenario, withCase } from '../../scenario/index.ts';
import type { SystemUnderTest } from '../../simulator/index.ts';
import { Decisions, type IdTranslation, type TimedOperation } from '../../simulator/random/index.ts';
import type { RunOptions } from '../options.ts';
import { type FurtherBroadcasts, furtherBroadcastsOf, planWorkload } from '../workload/index.ts';
import { MessageNumbers } from '../workload/message-numbers.ts';
import {
  buildNodeLayout,
  checkClients,
  checkCommands,
  checkDrawnValues,
  checkMembership,
  checkNodeNames,
  checkReliableNodes,
  type Layout,
  namedMachinesOf,
  nodesByRegionOf,
  SetupError,
  withCapacities,
} from './layout.ts';
import { requireMemoryForSetup } from './setup-memory.ts';
import { topologyOf } from './simulator-config.ts';
import { checkUpgrades } from './versions.ts';

/** Everything that is decided before the first event. */
export interface RunSetup {
  readonly system: SystemUnderTest;
  /** The system joined with the case. */
  readonly scenario: Scenario;
  readonly topology: Topology;
  readonly layout: Layout;
  readonly nodesByRegion: ReadonlyMap<string, readonly NodeId[]>;
  readonly nameOf: (id: NodeId) => string;
  readonly decisions: Decisions;
  readonly translate: IdTranslation | undefined;
  /** The planned operations, excluding those that test scripts issue. */
  readonly operations: readonly TimedOperation[];
  readonly broadcastOf: FurtherBroadcasts;
  readonly numbers: MessageNumbers;
  /** When the planned operations and faults are over. The adversary may go on after that. */
  readonly actionsEndUs: number;
  /** The planned end of the fault-injection phase. Tests and armed triggers may extend the phase beyond this time. */
  readonly chaosEndUs: number;
}

export function scenarioOfRun({ system: { scenario, code }, case: given }: Pick<RunOptions, 'system' | 'case'>) {
  return withCase(scenario, given, Object.keys(code.tiers ?? {}));
}

/** @throws SetupError when the system and the case do not fit each other. */
export function setUpRun(options: RunOptions, nowUs: () => number): RunSetup {
  const { case: given, isolateProcesses, describes: recordsSources } = options;
  const { recordDecisions: record = false, translateAt } = options;
  assertValidCase(given);
  const scenario = scenarioOfRun(options);
  const { code, mutant } = options.system;
  const system = code.instantiate({ seed: given.seed, mutant, isolateProcesses, recordsSources });
  checkDrawnValues(given, system);
  checkClients(scenario);
  requireMemoryForSetup(scenario);
  const topology = topologyOf(scenario, system);
  const ofSystem = buildNodeLayout(system, topology, scenario.limits.handlerMs, namedMachinesOf(scenario));
  const layout = withCapacities(ofSystem, scenario.topology.capacity);
  const nameOf = (id: NodeId) => layout.nodes[id - 1]?.name ?? `node-${id}`;
  const translate = translateAt && ((id: string, series: string) => translateAt(id, series, nowUs()));
  const overrides = [...given.pins, ...given.faults.flatMap(overridesOf)];
  const decisions = new Decisions(
    { seed: given.seed, overrides },
    { nameOf, idOf: layout.nodeId, record, nowUs, translate },
  );
  checkNodeNames(scenario, layout);
  checkReliableNodes(scenario, layout);
  checkUpgrades(scenario, system);
  checkMembership(scenario, system);
  checkCommands(scenario, layout, system);
  const nodesByRegion = nodesByRegionOf(scenario, layout);
  if (scenario.network.wire === 'encoded' && system.codec === undefined) {
    throw new SetupError(`\`wire: encoded\` needs a codec, and ${system.name} has none`, ['network', 'wire']);
  }
  const numbers = new MessageNumbers(given);
  const workload = {
    numbers,
    rooms: topology.rooms,
    clients: layout.clients,
    decisions,
    plan: scenario.workload,
    operations: scenario.operations,
    nodeId: layout.nodeId,
    nameOf,
    retention: topology.retention,
  };
  const planned = planWorkload(workload);
  // Allow at least 1 µs for each fault. If the fault-injection phase ended in the same microsecond, it would cancel an
  // instantaneous fault.
  const lastsUs = (rule: FaultRule) => Math.max(1, longestFaultUs(rule, layout.nodes));
  const actionsEndUs = chaosEndOf(planned, scenario.faults, lastsUs);
  const endUs = scenario.healAtUs ?? Math.max(actionsEndUs, scenario.adversary.forUs);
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
    broadcastOf: furtherBroadcastsOf(workload),
    numbers,
    actionsEndUs,
    chaosEndUs: endUs,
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
    if (timing.kind === 'recorded' && 'atUs' in timing.when) endUs = Math.max(endUs, timing.when.atUs + lastsUs(rule));
    if (timing.kind === 'after' && timing.untilUs !== undefined)
      endUs = Math.max(endUs, timing.untilUs + timing.delayUs.max + lastsUs(rule));
  }
  return endUs;
}

/** @throws SetupError if the repeating rules would inject too many faults. */
function checkFaultCounts(faults: readonly FaultRule[], endUs: number): void {
  let total = 0;
  for (const [rule, { timing }] of faults.entries()) {
    if (timing.kind !== 'every') continue;
    const { fromUs, untilUs = endUs, everyUs } = timing;
    const count = Math.floor((2 * (Math.min(untilUs, endUs) - fromUs)) / (everyUs.min + everyUs.max));
    total += Math.max(0, count);
    const excess = (subject: string, times: number, limit: number) => {
      const message = `${subject} would happen ${times} times in ${formatDuration(endUs)}; the limit is ${limit}`;
      return new SetupError(`${message}. Write a longer time after \`every\``, ['faults', rule, 'every']);
    };
    if (count > inputLimits.faultsOfRule) throw excess('this fault', count, inputLimits.faultsOfRule);
    if (total > inputLimits.faults) throw excess('this fault and those above it', total, inputLimits.faults);
  }
}
