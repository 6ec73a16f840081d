/** Builds the nemesis of a run, and gives it what the checker knows about leaders, gateways and damage. */

import type { Checker, ClusterStatus } from '../checker/index.ts';
import { faultsOf, type Scenario } from '../scenario/index.ts';
import type { Simulator } from '../simulator/index.ts';
import type { DamageTracker } from './nemesis/damage-tracker.ts';
import { Nemesis } from './nemesis/nemesis.ts';
import { EventNames, needsEvents } from './nemesis/triggers.ts';
import { shortestLengthUs } from './script/length.ts';
import { observationsOf } from './setup/create-checker.ts';
import type { RunSetup } from './setup/run-setup.ts';
import type { Requests } from './workload/requests.ts';

/** What the nemesis must see of a run. Each of these costs time in every event. */
export function needsOfFaults(scenario: Scenario, recordDecisions: boolean): { events: boolean; eventNames: boolean } {
  const faults = faultsOf(scenario);
  const hasTriggers = needsEvents(faults);
  const hasAdversary = faults.some(({ timing }) => timing.kind === 'adversary');
  // The failure of a run with the adversary lists all faults, and so names their triggers.
  const listsTriggers = recordDecisions || (hasAdversary && hasTriggers);
  const eventNames = listsTriggers || faults.some(({ timing }) => timing.kind === 'recorded' && 'after' in timing.when);
  return { events: eventNames || hasTriggers || hasAdversary, eventNames };
}

export function createNemesis(
  parts: {
    readonly setup: RunSetup;
    readonly checker: Checker;
    readonly replicas: ClusterStatus | undefined;
    readonly damage: DamageTracker | undefined;
    readonly simulator: Simulator;
    readonly requests: Requests;
  },
  /** A recorded fault refers to the event that it waits for by a name such as `c1 observes outcome #3`. */
  needsEventNames: boolean,
): Nemesis {
  const { setup, checker, replicas, damage, simulator, requests } = parts;
  const { scenario, system } = setup;
  const observes = observationsOf(system);
  return new Nemesis({
    simulator,
    actions: scenario,
    sendsBytes: system.sendsBytes,
    nodesByRegion: setup.nodesByRegion,
    leaderOf: observes.has('becameLeader') ? (shard) => checker.leaders.of(shard) : undefined,
    ledShards: () => checker.leaders.shards,
    gatewayOf: replicas && observes.has('connected') ? (client) => replicas.gatewayOf(client) : undefined,
    votersOf: replicas && ((shard) => replicas.voterSetsOf(shard)),
    faulty: scenario.model.faulty,
    badCopies: damage,
    chaosEndUs: Math.max(setup.chaosEndUs, shortestLengthUs(scenario.tests)),
    adversary: {
      settings: scenario.adversary,
      model: scenario.model,
      earliestEndUs: setup.actionsEndUs,
      broadcastOf: setup.broadcastOf,
      perform: (node, operation) => requests.perform(node, operation),
    },
    eventNames: needsEventNames ? new EventNames(setup.nameOf) : undefined,
    translate: setup.translate,
  });
}
