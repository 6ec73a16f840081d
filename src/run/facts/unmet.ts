/**
 * Finds the expectations of a scenario that a run has not met. Every fault that the scenario lists is expected to
 * happen, even if it also uses `chaos`. The faults generated for a random run have `at-least: 0`, so they need not
 * happen.
 */

import type { ChangeKind } from '../../contract/index.ts';
import { allRunsPpm, anyRunPpm, type UnmetExpectation } from '../../judge/index.ts';
import { catalogue, classOfFault, randomFaultRates } from '../../scenario/fault-catalogue.ts';
import type { FaultTarget } from '../../scenario/faults/control.ts';
import { type FailingNode, mayAnyFail, mayFail } from '../../scenario/faults/faulty-nodes.ts';
import { kindOf } from '../../scenario/faults/index.ts';
import { isOfRole } from '../../scenario/faults/target-resolver.ts';
import { isRepeated, type Scenario, type ScheduledFault, targetsOf } from '../../scenario/index.ts';
import { ruleName } from '../../simulator/random/index.ts';
import type { Nemesis } from '../nemesis/nemesis.ts';
import type { ChangeCounts } from '../result.ts';

/** The counts of a run that are compared with the scenario's expectations. */
export interface RunCounts {
  readonly deliveries: number;
  /**
   * Whether no message reached any client other than its sender, although no message was reported as lost or
   * undelivered.
   */
  readonly isSilent: boolean;
  /** The name of a sender that reports outcomes, and never got an acknowledgement. */
  readonly unacknowledgedSender?: string | undefined;
  /** The messages that clients were asked to send, and how many of them the system rejected. */
  readonly broadcasts: number;
  readonly rejected: number;
  readonly requestedChanges: readonly ChangeKind[];
  readonly acknowledgedChanges: ChangeCounts;
  readonly isAgreementUntested?: boolean;
  readonly isPersistenceUntestable?: boolean;
  readonly faults: ReadonlyMap<string, number>;
  readonly sometimes: ReadonlyMap<string, number>;
  readonly nemesis: Pick<Nemesis, 'rules' | 'faultCounts' | 'labels' | 'rulesOutsideModel'>;
  readonly nodes: readonly Pick<FaultTarget, 'spec'>[];
}

/** A fault that the scenario configures, and that should therefore happen. */
interface ConfiguredFault {
  readonly kind: 'fault-rule' | 'outside-model' | 'fault-setting';
  readonly name: string;
  readonly found: number;
  /** Whether the fault is random, so that a single run may not have it. */
  readonly isRandom: boolean;
  readonly action?: ScheduledFault;
}

/** Everything that the scenario requires and this run did not show. */
export function unmetExpectations(scenario: Scenario, runCounts: RunCounts): readonly UnmetExpectation[] {
  const { labels, rules } = runCounts.nemesis;
  const unmet: UnmetExpectation[] = [];
  const require = (kind: UnmetExpectation['kind'], name: string, found: number, wanted = 1, ofPpm = allRunsPpm) => {
    if (found < wanted) unmet.push({ kind, name, found, wanted, ofPpm });
  };
  if (runCounts.isSilent) require(runCounts.deliveries > 0 ? 'echoes' : 'deliveries', 'deliveries', 0);
  if (runCounts.unacknowledgedSender !== undefined) require('acknowledgement', runCounts.unacknowledgedSender, 0);
  if (runCounts.isPersistenceUntestable) require('persistence', 'history', 0);
  const rejectedAtMost = Math.floor((runCounts.broadcasts * scenario.workload.rejectedPpm) / 1_000_000);
  if (runCounts.rejected > rejectedAtMost) {
    const counts = { found: runCounts.rejected, wanted: rejectedAtMost };
    unmet.push({ kind: 'rejected', name: 'rejected', ...counts, ofPpm: allRunsPpm });
  }
  // A scenario that `chaos` generated uses only some of the faults and features. So the coverage requirements below
  // need to be met by only one run of the batch, and not by every run.
  const sometimesPpm = scenario.isDrawn ? anyRunPpm : allRunsPpm;
  for (const kind of runCounts.requestedChanges)
    require('change', kind, runCounts.acknowledgedChanges[kind], 1, sometimesPpm);
  // A silent run is inconclusive by itself, but must not pass for the one run of a batch that has tested agreement.
  const lacksAgreement = runCounts.isAgreementUntested && (scenario.isDrawn || !runCounts.isSilent);
  if (lacksAgreement) require('agreement', 'receivers', 0, 1, sometimesPpm);
  for (const name of scenario.sometimes)
    require('sometimes', name, runCounts.sometimes.get(name) ?? 0, 1, sometimesPpm);
  const configured = configuredFaults(scenario, runCounts);
  // If this run had any configured fault, a probabilistic fault may be absent from it, and needs to occur only in some
  // run of the batch. A run with no fault at all has not tested fault tolerance, so it gets no such allowance.
  const hasFaults = configured.some(({ found }) => found > 0);
  for (const { kind, name, found, isRandom, action } of configured) {
    if (found > 0) continue;
    const ofPpm = isRandom && hasFaults ? anyRunPpm : allRunsPpm;
    const missingRole = action && missingRoleOf(action, runCounts.nodes);
    unmet.push({ kind, name, found, wanted: 1, ofPpm, ...(missingRole && { missingRole }) });
  }
  for (const [rule, { atLeast }] of rules.entries()) {
    if (atLeast !== undefined) {
      require('at-least', labels[rule] ?? '', countOfRule(rule, runCounts), atLeast.count, atLeast.ofPpm);
    }
  }
  for (const [name, { count, ofPpm }] of Object.entries(scenario.atLeast)) {
    require('at-least', name, runCounts.faults.get(name) ?? 0, count, ofPpm);
  }
  return unmet;
}

/** The first role that the fault hits or waits for, and that no node has. */
function missingRoleOf(action: ScheduledFault, nodes: RunCounts['nodes']): string | undefined {
  return targetsOf(action)
    .flatMap(([target]) => {
      if (target.kind === 'minority' || target.kind === 'majority') return 'replica' as const;
      return 'role' in target ? target.role : [];
    })
    .find((role) => !nodes.some((node) => isOfRole(node, role)));
}

/** Counts the faults of a rule. A fault of a tab or a handler counts only if the client has confirmed it. */
function countOfRule(rule: number, { faults, nemesis }: RunCounts): number {
  const injected = nemesis.faultCounts[rule] ?? 0;
  const { verb = '' } = nemesis.rules[rule] ?? {};
  const needsConfirmation = classOfFault(verb) === 'tabs' || verb === 'handler-error';
  return needsConfirmation ? Math.min(injected, faults.get(verb) ?? 0) : injected;
}

/**
 * Returns the faults that the run is expected to inject. Leaves out optional faults (`at-least: 0`), and faults in the
 * phases of a test script, because the script itself waits for those. The adversary's crashes are optional beside
 * stated ones, which may need all of `faulty`.
 */
function configuredFaults(scenario: Scenario, runCounts: RunCounts): readonly ConfiguredFault[] {
  const { faults, nemesis } = runCounts;
  const configured: ConfiguredFault[] = [];
  const crashes = nemesis.rules.filter((action) => kindOf(action).victims !== undefined);
  const hasStatedCrash = crashes.some(({ timing }) => timing.kind !== 'adversary');
  for (const [rule, action] of nemesis.rules.entries()) {
    const { id, atLeast, timing, isInStartup } = action;
    if (timing.kind === 'adversary' && hasStatedCrash && crashes.includes(action)) continue;
    const isInPhase = rule >= scenario.faults.length && !isInStartup;
    if (atLeast?.count === 0 || isInPhase) continue;
    const kind = nemesis.rulesOutsideModel.has(rule) ? 'outside-model' : 'fault-rule';
    const found = countOfRule(rule, runCounts);
    configured.push({ kind, name: ruleName(id), found, isRandom: isRepeated(timing), action });
  }
  const addNamed = (name: string, found: number, isRandom: boolean) => {
    if (scenario.atLeast[name]?.count !== 0) configured.push({ kind: 'fault-setting', name, found, isRandom });
  };
  if (scenario.heal.mode === 'quorum') {
    // The mode `quorum` tests nothing unless a replica is retired or loses its disk.
    addNamed('retire', (faults.get('retire') ?? 0) + (faults.get('wipe') ?? 0), false);
  }
  for (const [name, ppm] of randomFaultRates(scenario)) {
    if (ppm > 0) addNamed(name, occurrencesOf(name, faults), true);
  }
  return configured;
}

/**
 * Counts how often a probabilistic fault happened, including the other faults that it turned into. For example, if a
 * link has no buffer, a packet that would be queued is dropped instead.
 */
function occurrencesOf(randomFault: string, faults: RunCounts['faults']): number {
  return catalogue
    .filter(({ name, causes }) => name === randomFault || causes?.includes(randomFault))
    .reduce((sum, { name }) => sum + (faults.get(name) ?? 0), 0);
}

/**
 * Returns a warning for each listed fault that was sometimes skipped because it would have exceeded the fault model.
 */
export function skippedFaultWarnings({ model }: Scenario, nemesis: RunCounts['nemesis']): readonly string[] {
  return [...nemesis.rulesOutsideModel]
    .filter((rule) => nemesis.rules[rule]?.atLeast?.count !== 0 && nemesis.faultCounts[rule] !== 0)
    .map((rule) => `fault "${nemesis.labels[rule]}" was skipped whenever it would exceed \`faulty: ${model.faulty}\``);
}

/**
 * Warns if the cluster is too small for any node, or any node of a tier, to fail. A random run gets no warning,
 * because it may choose such a cluster on purpose.
 */
export function smallClusterWarnings(
  { model, isDrawn, tests }: Scenario,
  nodes: readonly FailingNode[],
): readonly string[] {
  const isRandomRun = isDrawn === true && tests.length === 0;
  if (model.faulty !== 'minority' || isRandomRun) return [];
  const specs = nodes.map(({ spec }) => spec);
  if (!mayAnyFail(specs, model.faulty))
    return ['no server or peer may crash: with `faulty: minority`, a crash needs at least three servers or peers'];
  const healthy = specs.filter(({ role }) => role !== 'client').map((spec) => ({ spec }));
  const spared = healthy.filter(
    (node) => node.spec.tier && !node.spec.isReliable && !mayFail([node], healthy, 'minority'),
  );
  return Array.from(
    new Set(spared.map(({ spec }) => spec.tier)),
    (tier) => `no server of the tier ${tier} may crash: with \`faulty: minority\`, a crash needs at least three`,
  );
}
