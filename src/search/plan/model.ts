/**
 * Keeps generated faults within the scenario's fault model (`model`). The simulator also enforces the model, by
 * skipping faults that violate it, but a search should not waste runs on faults that never happen.
 */

import { itemAt } from '../../base/lists.ts';
import { commandGroupsOf } from '../../contract/groups.ts';
import type { CommandSpec } from '../../contract/index.ts';
import { buildNodeLayout, topologyOf } from '../../run/index.ts';
import { classOfFault } from '../../scenario/fault-catalogue.ts';
import { isPermanent, retiresNode } from '../../scenario/faults/action.ts';
import { type FailingNode, mayFail } from '../../scenario/faults/faulty-nodes.ts';
import { wordOf } from '../../scenario/faults/print.ts';
import type { FaultClass } from '../../scenario/index.ts';
import type { ModelPlan } from '../../scenario/model.ts';
import { namesIn, placeOfEvent } from '../../scenario/values/targets.ts';
import type { SimNodeSpec } from '../../simulator/index.ts';
import type { ChaosInput } from './input.ts';
import { crashVerbs, endOfFault, type Script, type TimedFault } from './script.ts';

const deployVerbs: readonly string[] = ['deploy', 'upgrade'];

/** A process may react to these disk errors by exiting, and is then restarted. */
const diskErrorVerbs: readonly string[] = ['disk-fail', 'disk-full'];

/**
 * Returns the nodes that faults can hit. This excludes virtual users, which share another client's process, and the
 * fresh clients that only read the history at the end of a run.
 */
export function machinesOf({ scenario, code }: Pick<ChaosInput, 'scenario' | 'code'>): readonly SimNodeSpec[] {
  const { nodes, finalReaders } = buildNodeLayout(code, topologyOf(scenario, code));
  return nodes.filter(({ runsOn }, index) => runsOn === undefined && !finalReaders.includes(index + 1));
}

/** The minimum number of peers if the scenario does not set one: at least 3, and 2f + 1 if f may fail. */
export function minPeersOf({ faulty, lost }: ModelPlan): number {
  const failingCounts = [faulty, lost].filter((limit) => typeof limit === 'number');
  return 2 * Math.max(1, ...failingCounts) + 1;
}

/**
 * Removes the operator commands that take a list of replicas, under crash-stop or if the scenario itself loses a node.
 * Such a command could make the lost replicas the only voters, and they would never return.
 */
export function withCommandsOfModel(input: ChaosInput): ChaosInput {
  const { scenario, code } = input;
  const losesNodes = scenario.model.failures === 'crash-stop' || scenario.faults.some(retiresNode);
  if (!losesNodes || code.commands === undefined) return input;
  const isSafe = (spec: string | CommandSpec) =>
    typeof spec === 'string' || !Object.values(spec.arguments ?? {}).includes('replicas');
  const commands = Object.fromEntries(
    commandGroupsOf(code.commands).map((group) => [group, code.commands?.[group]?.filter(isSafe) ?? []]),
  );
  return { ...input, code: { ...code, commands } };
}

/** Whether a protocol's random run may have this fault. `fault` is a name from the fault catalogue. */
export function isAllowed(fault: string, model: ModelPlan, classes: readonly FaultClass[]): boolean {
  return isInModel(fault, model) && classes.some((name) => name === classOfFault(fault));
}

function isInModel(fault: string, { links, failures, faulty }: ModelPlan): boolean {
  switch (fault) {
    case 'drop':
    case 'duplicate':
    case 'straggler':
    case 'corrupt':
      return links === 'fair-loss';
    case 'reorder':
      return links !== 'fifo';
    case 'crash':
    case 'power-loss':
    case 'wipe':
      return failures !== 'none';
    // `heal.mode: quorum` must stop a replica, but other nodes may have used up a limit on faulty nodes.
    case 'retire':
      return failures !== 'none' && faulty === 'all';
    // Under crash-stop, one damaged replica plus one crashed replica may leave no intact majority.
    case 'rot':
      return failures !== 'crash-stop';
    // A disk error may make any number of processes exit and restart, so the model must allow that.
    case 'failed-sync':
    case 'disk-full':
      return failures === 'crash-recovery' && faulty === 'all';
    default:
      return true;
  }
}

type NamedSpec = FailingNode['spec'] & { readonly name: string };

/** Under crash-stop, so many peers never crash, because agreement needs two. */
const minCorrectPeers = 2;

/** The failures that a model allows in one cluster. */
export class AllowedFailures {
  readonly #model: ModelPlan;
  readonly #nodes: readonly { readonly spec: NamedSpec }[];

  constructor(model: ModelPlan, specs: readonly NamedSpec[]) {
    this.#model = model;
    this.#nodes = specs.map((spec) => ({ spec }));
  }

  /** Whether these nodes may be down at once. */
  allows(names: readonly string[]): boolean {
    const { failures, faulty } = this.#model;
    if (failures === 'none') return names.length === 0;
    const down = this.#nodes.filter(({ spec }) => names.includes(spec.name));
    const correctPeers = this.#nodes.filter((node) => node.spec.isPeer && !down.includes(node));
    const leavesTooFew = down.some(({ spec }) => spec.isPeer) && correctPeers.length < minCorrectPeers;
    if (failures === 'crash-stop' && leavesTooFew) return false;
    return mayFail(down, this.#nodes, faulty);
  }

  /** Returns as many of these nodes as may be down at once, preferring those early in the list. */
  mostOf(names: readonly string[]): readonly string[] {
    const chosen: string[] = [];
    for (const name of names) if (this.allows([...chosen, name])) chosen.push(name);
    return chosen;
  }

  /** Whether the fault model allows every fault in the test script, including those that overlap. */
  allowsScript(script: Script): boolean {
    const { failures, faulty } = this.#model;
    const mayRestart = failures === 'crash-recovery';
    if (mayRestart && faulty === 'all') return true;
    const outages: { readonly nodes: readonly string[]; readonly endUs: number }[] = [];
    const startsUs = script.phaseStartsUs();
    const faults = script.faults.map((each) => ({ ...each, atUs: itemAt(startsUs, each.phase - 1) + each.atUs }));
    for (const timed of faults.sort((one, other) => one.atUs - other.atUs)) {
      const { fault, atUs } = timed;
      const needsRestart = deployVerbs.includes(fault.verb) || diskErrorVerbs.includes(fault.verb);
      if (!needsRestart && !crashVerbs.includes(fault.verb)) continue;
      const down = outages.filter(({ endUs }) => endUs > atUs).flatMap(({ nodes }) => nodes);
      const nodes = this.#victimsOf(timed, down);
      const crashesAgain = nodes.some((name) => down.includes(name));
      if (!mayRestart && (needsRestart || crashesAgain)) return false;
      if (!this.allows([...down, ...nodes])) return false;
      outages.push({ nodes, endUs: isPermanent(fault) ? Number.POSITIVE_INFINITY : endOfFault(timed) });
    }
    return true;
  }

  /**
   * Returns the nodes that a fault takes down. A rolling deploy takes down only one node at a time, and so does a fault
   * that hits the node of its trigger event (`it`). For those, assume the worst case: a node that is not `down` yet.
   */
  #victimsOf({ fault, trigger }: TimedFault, down: readonly string[]): readonly string[] {
    if ('cut' in fault) return [];
    const { verb, target } = fault;
    const oneOf = (names: readonly string[]) => {
      const running = names.find((name) => !down.includes(name));
      return running === undefined ? names : [running];
    };
    if (target.kind === 'it' && trigger !== undefined) return oneOf(namesIn(placeOfEvent(trigger.event)));
    // A node's name may be a keyword, such as `server`.
    const names = [wordOf(target) ?? namesIn(target)].flat();
    return deployVerbs.includes(verb) ? oneOf(names) : names;
  }
}
