/** Runs a case on a system, and builds the result. */

import { defined } from '../base/assert.ts';
import { masked } from '../base/secrets.ts';
import type { Persistence } from '../checker/index.ts';
import { groupOf, hasServersBesidePeers, neverFails } from '../contract/groups.ts';
import { nameOfReceiver } from '../contract/guarantees.ts';
import { changeKinds, type Violation } from '../contract/index.ts';
import { type Finding, judgeRun, type ReachedLimit } from '../judge/index.ts';
import { locatedActions } from '../scenario/actions.ts';
import { classOfFault } from '../scenario/fault-catalogue.ts';
import { mayHaveCallback } from '../scenario/faults/kinds/handler.ts';
import { clientNumber, type FaultClass, formatDuration } from '../scenario/index.ts';
import { describeFullMemory, type SimNode } from '../simulator/index.ts';
import { describeSeed } from '../simulator/random/index.ts';
import { faultBandsOf } from './counters/fault-bands.ts';
import { detailsOf, lacksSecondReceiver, type RunDetails } from './details.ts';
import { type Execution, execute, isCutOff, isEarlyEnd } from './execution.ts';
import { boundsOfRun } from './facts/bounds.ts';
import { failedGroupsOf, mostFailedOf } from './facts/failed-groups.ts';
import { allowedExitsOf, findingsOf } from './facts/findings.ts';
import { finalReadsOf } from './facts/read-coverage.ts';
import { type RunCounts, skippedFaultWarnings, smallClusterWarnings, unmetExpectations } from './facts/unmet.ts';
import type { RunOptions } from './options.ts';
import { recordedAttackOf } from './recorded-case.ts';
import type { FinalReads, RunResult } from './result.ts';
import { maskedResult, maskingErrors } from './secrets.ts';
import { SetupError } from './setup/layout.ts';
import { ProgramSetupError } from './setup/program-setup-error.ts';

/** A run that has ended and was judged, as plain data. */
export interface FinishedRun {
  readonly result: RunResult;
  readonly details: RunDetails;
  /** The program exits that do not fail the run. */
  readonly allowedExits: readonly Finding[];
  /** A finding names one client and one message. With `listsSightings`, this has a violation for each such pair. */
  readonly sightings?: readonly Violation[];
}

/**
 * Executes one run, from system and case to its verdict. Every run begins here. Synchronous, and a pure function of the
 * system and the case. The result has no evidence.
 *
 * An `unjudged` run has no findings and no verdict, which saves the checker's pass over the history.
 *
 * @throws SetupError if the system and the case do not fit each other, or as `rejectsMisuse` says.
 */
export function runCase(options: RunOptions): FinishedRun;
export function runCase(options: RunOptions, mode: 'unjudged'): Pick<FinishedRun, 'details'>;
export function runCase(options: RunOptions, mode?: 'unjudged'): Pick<FinishedRun, 'details'> {
  const execution = execute(options);
  return mode === 'unjudged' ? { details: detailsOf(execution, options) } : judged(execution, options);
}

function judged(execution: Execution, options: RunOptions): FinishedRun {
  const allowedExits = allowedExitsOf(execution);
  const result = resultOf(options, execution);
  if (execution.system.isUncompiled) rejectRealPromises(result);
  const { secrets } = execution;
  if (options.rejectsMisuse) maskingErrors(secrets, () => rejectMisuse(result, execution, options));
  // Only a failure file needs the attack, which costs 4% of a short run.
  const attack = result.findings.length + allowedExits.length > 0 ? recordedAttackOf(execution) : undefined;
  const details = { ...detailsOf(execution, options), attack };
  const finished = { result: maskedResult(secrets, result), details, allowedExits: masked(secrets, allowedExits) };
  if (!options.listsSightings) return finished;
  return { sightings: masked(secrets, execution.checker.findings(execution.isFinished).sightings()), ...finished };
}

function rejectRealPromises({ findings }: RunResult): void {
  if (!findings.some(({ check }) => check === 'asynchronous')) return;
  const remedy = "pass the protocol by its path from the current folder, as in { protocol: './room.ts' }";
  throw new SetupError(`tutti must compile a protocol that has \`async\` functions, so ${remedy}`);
}

function resultOf(options: RunOptions, execution: Execution): RunResult {
  const { code, mutant } = options.system;
  const { end, simulator, checker, phases, statistics, reconnectTimes, damage, system, scenario } = execution;
  const { broadcasts, outcomes, sometimesCounts } = statistics;
  const { sent, heartbeats } = execution.packets;
  const deliveries = checker.messages.deliveryCount;
  const faults = simulator.counters.all;
  const { findings, failedChecks, counts, hasDelivered, ...found } = findingsOf(execution);
  const finalReads = finalReadsOf(execution);
  const persistence = persistenceOf(found.persistence, finalReads, execution);
  // Do not report untested persistence if there is a more specific problem: a finding, or a history that was not read.
  const isExplained = findings.length > 0 || finalReads?.isHistoryUnchecked === true;
  const unmet = unmetOf(execution, {
    isSilent:
      !hasDelivered &&
      !findings.some(({ kind }) => kind === 'lost' || kind === 'not-delivered' || kind === 'send-failed'),
    isPersistenceUntestable: persistence === 'untestable' && !isExplained,
  });
  const facts = {
    findings: findings.map((each) => withMissedBy(each, execution)),
    counts,
    finalReads,
    limit: limitReached(execution),
    stuck: phases.stuck?.details ?? null,
    tests: phases.tests.results(),
    unmet,
    endedEarly: isEarlyEnd(end),
  };
  const judgement = judgeRun(facts, scenario.expect, scenario.known);
  const coveragePoints = system.sometimes ?? system.sometimesInSource ?? [];
  return {
    scenario: scenario.name,
    protocol: code.name,
    mutant: mutant ?? null,
    seed: describeSeed(options.case),
    planned: [],
    ...facts,
    ...judgement,
    guarantees: scenario.guarantees,
    model: scenario.model,
    ...reliableNodesOf(execution),
    ...(system.nextVersion && { versions: versionsOf(execution) }),
    deliveryDeadlineUs: execution.latencies.deadlineUs,
    ...(scenario.isDrawn && options.system.scenario.deadlines.percentiles && { hasUncheckedPercentiles: true }),
    persistence,
    ...(found.uncheckedDurability > 0 && { uncheckedDurability: found.uncheckedDurability }),
    ...(phases.saturatedGroups.length > 0 && { saturatedGroups: phases.saturatedGroups }),
    backlogs: phases.backlogs,
    ...diagnosisOf(execution, judgement.verdict === 'passed' && findings.length === 0),
    failedChecks,
    digest: simulator.digest.hex(),
    events: simulator.events,
    virtualUs: simulator.nowUs,
    wallMs: 0,
    broadcasts,
    deliveries,
    arrivedMessages: checker.messages.queries.arrivedMessages().length,
    packets: { sent, heartbeats, broadcasts: broadcasts + statistics.probes },
    outcomes,
    acknowledgedChanges: phases.tests.changes.acknowledged,
    faults,
    bounds: boundsOfRun(execution),
    handledBytes: statistics.handledBytes,
    failedGroups: failedGroupsOf(simulator),
    mostFailed: mostFailedOf(simulator),
    sometimes: sometimesCounts,
    unreachedCoveragePoints: coveragePoints.filter((name) => !sometimesCounts.has(name)),
    outsideModel: damage?.exceededBy ?? [],
    ...latencyAndLoadOf(execution, counts, options),
    reconnects: { count: reconnectTimes.count, ...reconnectTimes.durationsUs.percentiles },
    skippedChecks: checker.skippedChecks,
    isDrawn: scenario.isDrawn === true,
    notes: [],
  };
}

function persistenceOf(found: Persistence, finalReads: FinalReads | null, { simulator }: Execution): Persistence {
  // Persistence is not tested if the history could not be read back, even if messages were delivered after a restart.
  if (found === 'tested' && finalReads?.isHistoryUnchecked) return 'untestable';
  // If no peer could replay the history (`peer-replay.ts`), no peer of this run needed an old message from a server.
  const hasPeers = hasServersBesidePeers(simulator.participants.map(({ spec }) => spec));
  return found === 'untestable' && hasPeers ? 'not-exercised' : found;
}

function unmetOf(execution: Execution, gaps: Pick<RunCounts, 'isSilent' | 'isPersistenceUntestable'>) {
  const { scenario, simulator, checker, phases, nemesis, statistics, operations } = execution;
  const sender = checker.messages.queries.unacknowledgedSender;
  return unmetExpectations(scenario, {
    ...gaps,
    unacknowledgedSender: sender === undefined ? undefined : simulator.node(sender).name,
    isAgreementUntested: lacksSecondReceiver(execution),
    deliveries: checker.messages.deliveryCount,
    broadcasts: statistics.broadcasts,
    rejected: statistics.outcomes.rejected,
    requestedChanges: changeKinds.filter((kind) => operations.some(({ operation }) => operation.kind === kind)),
    acknowledgedChanges: phases.tests.changes.acknowledged,
    faults: simulator.counters.all,
    sometimes: statistics.sometimesCounts,
    nemesis,
    nodes: simulator.participantsAndUsers,
  });
}

function diagnosisOf(execution: Execution, isFlawless: boolean) {
  const { diagnosis, scenario, nemesis, simulator } = execution;
  const { warnings: ofPrograms, crashes, uncheckedEntries } = diagnosis.remarks();
  const warnings = [
    ...ofPrograms,
    ...skippedFaultWarnings(scenario, nemesis),
    ...smallClusterWarnings(scenario, simulator.participants),
  ];
  const brokenClient = isFlawless ? undefined : diagnosis.findBrokenClient();
  return {
    warnings: brokenClient === undefined ? warnings : [brokenClient.message, ...warnings],
    crashes,
    ...(uncheckedEntries && { uncheckedEntries }),
    failedCommands: diagnosis.failedCommandCount(),
    usage: diagnosis.usage(),
  };
}

function withMissedBy(violation: Finding, { scenario, simulator }: Execution): Finding {
  if (violation.kind !== 'not-delivered') return violation;
  const node = simulator.nodes[violation.nodes[0] ?? 0];
  return { ...violation, missedBy: nameOfReceiver(scenario.guarantees, node?.name) };
}

/**
 * @throws SetupError if the scenario or its programs misuse tutti's API. A misuse after a fault or another violation
 * stays a violation instead, because a bug in the system may have caused it.
 */
function rejectMisuse(result: RunResult, execution: Execution, options: RunOptions): void {
  const { findings } = result;
  const { simulator, scenario, diagnosis } = execution;
  rejectUnfitTargets(execution);
  rejectBrokenClient(result, execution, options);
  const violation = findings.find(({ property }) => property === 'contract');
  const node = violation?.check === 'misused' ? simulator.nodes[violation.nodes[0] ?? 0] : undefined;
  if (violation === undefined || node === undefined) return;
  const followsViolation = findings.some(({ event }) => event < violation.event);
  if (followsViolation || simulator.counters.firstFaultEvent <= violation.event) return;
  const { senders } = scenario.workload;
  const isListed = typeof senders !== 'string' && senders.includes(clientNumber(node.name, scenario.programs));
  const mistake = diagnosis.explainMisuse(node.id, violation, isListed);
  if (mistake !== undefined) throw new SetupError(mistake.message, mistake.path, mistake.where, mistake.screenshot);
}

/** The kind of client that the faults of a class need. Only a client that runs shows whether it is of that kind. */
const neededClients: Partial<Record<FaultClass, { text: string; remedy: string; mayFit(node: SimNode): boolean }>> = {
  tabs: {
    text: 'a browser client (definePage)',
    remedy: 'Use crash or pause',
    mayFit: ({ spec: { role, program } }) =>
      role === 'client' && (!program?.hasLoggedIn || program.handledRequests.has('tab')),
  },
  'handler-errors': {
    text: 'a client that passes single messages to `deliver`',
    remedy:
      'A generator, a list or a page has no such callback, and an older copy of tutti.py or tutti.go lacks the fault',
    mayFit: mayHaveCallback,
  },
};

/** Rejects the faults whose target is not the kind of client that they need. */
function rejectUnfitTargets({ scenario, simulator, nemesis }: Execution): void {
  for (const [rule, path] of locatedActions(scenario, 'faults')) {
    const faultClass = classOfFault(rule.verb);
    const needed = faultClass && neededClients[faultClass];
    if (needed === undefined || !('target' in rule)) continue;
    const nodes = simulator.participantsAndUsers.filter(({ id }) => nemesis.matchesTarget(rule.target, id));
    const isWrong = rule.target.kind === 'named' || !nodes.some(needed.mayFit);
    const other = isWrong ? nodes.find((node) => !needed.mayFit(node)) : undefined;
    if (other === undefined) continue;
    const message = `${rule.verb} needs ${needed.text}, but ${other.name} is not one. ${needed.remedy}`;
    throw new SetupError(message, [...path, rule.verb]);
  }
}

/**
 * Treats a client that has never worked as a setup error, unless a fault, a crash or an unready server may be the
 * cause.
 */
function rejectBrokenClient(result: RunResult, execution: Execution, { isFirstStart }: RunOptions): void {
  const { verdict, findings, questions, stuck, crashes } = result;
  const hasOtherCause =
    Number.isFinite(execution.simulator.counters.firstFaultEvent) ||
    execution.end === 'resources' ||
    isCutOff(execution.end) ||
    crashes.length > 0 ||
    findings.some(({ kind }) => kind === undefined) ||
    ['crash-loop', 'exited', 'not-ready', 'overloaded'].includes(stuck?.cause ?? '');
  // If messages arrive without an acknowledgement, the client does reach the service, so its setup is right.
  const kinds = questions.map(({ kind }) => kind);
  const hasArrived = kinds.includes('no-acknowledgement') && !kinds.includes('no-delivery');
  const isFlawless = verdict === 'passed' && findings.length === 0;
  const mistake = isFlawless || hasArrived || hasOtherCause ? undefined : execution.diagnosis.findBrokenClient();
  if (mistake === undefined) return;
  const hasLoggedIn = execution.simulator.node(mistake.node).spec.program?.hasLoggedIn;
  if (hasLoggedIn || isFirstStart !== false) throw new ProgramSetupError(mistake, execution);
}

function latencyAndLoadOf(
  { latencies, loads, linkOutages, checker, simulator }: Execution,
  counts: RunResult['counts'],
  { keepsSeries = true }: RunOptions,
) {
  const endUs = simulator.nowUs;
  const { busiestNode, series: load } = loads.measure(endUs);
  const seriesOf = () => {
    const ofLinks = linkOutages.periods((id) => simulator.node(id).name);
    const faults = faultBandsOf([...checker.messages.faultPeriods, ...ofLinks], endUs);
    return { endUs, faults, latency: latencies.series(), load };
  };
  return {
    latencyUs: latencies.percentiles(counts.percentiles),
    deliveriesByDeadline: latencies.byDeadline,
    busiestNode,
    series: keepsSeries ? seriesOf() : null,
  };
}

function limitReached({ end, simulator, checker, scenario: { limits } }: Execution): ReachedLimit | null {
  const { events, nowUs } = simulator;
  if (end === 'resources') return { key: null, description: defined(simulator.exhaustedResource, 'the resource') };
  if (isCutOff(end)) {
    const reached = `after ${events} events, at ${formatDuration(nowUs)} of virtual time`;
    if (end === 'memory') return { key: 'memory', description: `the run ${describeFullMemory()} ${reached}` };
    return { key: 'cut-off', description: `the run was cut off ${reached}` };
  }
  if (end === 'duplicates')
    return { key: 'duplicates', description: defined(checker.messages.duplicateFlood, 'the flood') };
  if (end === 'event-timeout') {
    const slowEvent = `event ${events} took more than ${limits.handlerMs} ms of CPU time`;
    return { key: 'handler', description: `${slowEvent}, outside the protocol's handlers` };
  }
  if (end === 'events') {
    const reached = `the limit of ${limits.events} events was reached at ${formatDuration(nowUs)} of virtual time`;
    return { key: 'events', description: `${reached}; still queued: ${simulator.pending.join(', ')}` };
  }
  if (end === 'virtual-time') {
    const reached = `the limit of ${formatDuration(limits.virtualUs)} of virtual time was reached`;
    return { key: 'virtual', description: `${reached} after ${events} events` };
  }
  return null;
}

function versionsOf({ simulator: { participants, nodeControl } }: Execution): NonNullable<RunResult['versions']> {
  const groupsIn = (isNext: boolean) => [
    ...new Set(participants.filter(({ id }) => nodeControl.isUpgraded(id) === isNext).map(({ spec }) => groupOf(spec))),
  ];
  return { first: groupsIn(false), next: groupsIn(true) };
}

function reliableNodesOf({ simulator }: Execution): Pick<RunResult, 'reliableNodes'> {
  const reliableNodes = simulator.participants.filter(({ spec }) => neverFails(spec)).map(({ name }) => name);
  return reliableNodes.length > 0 ? { reliableNodes } : {};
}
