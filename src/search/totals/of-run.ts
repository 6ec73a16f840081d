/** Reduces the result of one run to counters. */

import { groupBy } from '../../base/lists.ts';
import { divergence, isCutShort, type UnmetExpectation, withoutCoverageGaps } from '../../judge/index.ts';
import { isCoverageGap } from '../../judge/verdict.ts';
import { describeNonDeterminism, type SelfCheck } from '../../run/non-determinism.ts';
import { finalCrashName, labelOfRun, type RunResult } from '../../run/result.ts';
import { lostDataCounters } from '../../simulator/index.ts';
import { parseLargeSeed } from '../plan/index.ts';
import { type Counters, noCounters, type RunId, reachedCountOf } from './counters.ts';

/** `job` is the position of the run in its search, and `ownSeed` the seed that its scenario states. */
export function countersOf(result: RunResult, job = 0, ownSeed?: string): Counters {
  const { seed, planned, verdict, findings, questions, outsideModel, wallMs, events, usage } = result;
  const run = { job, seed, planned };
  const isRandom = planned.length === 0;
  const { count: reconnectCount, ...catchUpUs } = result.reconnects;
  const { restarted, stopped } = result.failedGroups;
  const [backlog] = result.backlogs.toSorted((one, other) => other.busyUs - one.busyUs);
  return {
    runs: 1,
    largeRuns: 0,
    verdicts: { [verdict]: 1 },
    runsWithoutFindings: Number(findings.length === 0),
    randomRuns: {
      count: Number(isRandom),
      withoutFindings: isRandom && findings.length === 0 ? { [verdict]: 1 } : {},
      inconclusive: runsOf(isRandom && verdict === 'inconclusive' ? [{ ...run, questions }] : []),
    },
    firstRun: { ...run, questions },
    digest: result.digest,
    events,
    virtualUs: result.virtualUs,
    broadcasts: result.broadcasts,
    deliveries: result.deliveries,
    outcomes: result.outcomes,
    acknowledgedChanges: result.acknowledgedChanges,
    packets: result.packets,
    faults: Object.fromEntries(result.faults),
    nodeFailures: { restarted: Number(restarted.length > 0), stopped: Number(stopped.length > 0) },
    mostFailed: result.mostFailed,
    outsideModel: { runs: Number(outsideModel.length > 0), faults: outsideModel },
    powerLosses: powerLossesOf(result),
    sometimes: Object.fromEntries(result.sometimes),
    unreached: result.unreachedCoveragePoints,
    latencyUs: result.latencyUs,
    deliveriesByDeadline: result.deliveriesByDeadline,
    busiestNode: result.busiestNode && { ...run, ...result.busiestNode },
    series: result.series && { ...run, ...result.series },
    reconnects: { count: reconnectCount, catchUpUs },
    slowestDelivery: slowestDeliveryOf(result, run),
    longestOutage: longestOutageOf(result, run),
    busiest: backlog ? { ...run, backlog } : null,
    crashes: onceByName(
      result.crashes.map((crash) => ({ ...run, ...crash })),
      ({ program, reason }) => `${program}: ${reason}`.replace(/\d+/g, '#'),
    ),
    warnings: result.warnings,
    notes: result.notes,
    coverage: coverageOf(result, run, ownSeed),
    checked: checkedOf(result, run),
    finalReads: finalReadsOf(result),
    bounds: withoutCoverageGaps(result).verdict === 'passed' ? boundsOf(result) : noCounters.bounds,
    largestPair: null,
    measured: { wallMs, repeatedRuns: 0, slowest: usage ? { wallMs, events, usage } : null },
  };
}

/** Counts a run of a large world. It adds no latencies, because those describe the load that the scenario states. */
export function countersOfRung(result: RunResult, job: number): Counters {
  const { latencyUs, deliveriesByDeadline, reconnects, slowestDelivery, longestOutage } = noCounters;
  const withoutTimes = { latencyUs, deliveriesByDeadline, reconnects, slowestDelivery, longestOutage };
  const counters = countersOf(result, job);
  const { seed, planned } = result;
  const sizes = parseLargeSeed(seed)?.rung ?? [];
  const rung = sizes.map(({ size }) => ({ size, count: Math.floor(reachedCountOf(size, counters.bounds)) }));
  const isPair = rung.length === 2 && rung.every(({ count }) => count > 0);
  return { ...counters, ...withoutTimes, largeRuns: 1, largestPair: isPair ? { job, seed, planned, rung } : null };
}

/** Counts the repetition of a run that checks its determinism. */
export function countersOfRepetition(run: RunId, { divergence: found }: SelfCheck): Counters {
  const diverged = runsOf(found ? [{ ...run, question: divergence(describeNonDeterminism(run, found)) }] : []);
  return {
    ...noCounters,
    coverage: { ...noCounters.coverage, diverged },
    measured: { ...noCounters.measured, repeatedRuns: 1 },
  };
}

function runsOf<Run extends RunId>(examples: readonly Run[]) {
  return { count: examples.length, examples };
}

/** Counts the run once for each name, with the first of its items that has that name. */
function onceByName<Item extends RunId>(items: readonly Item[], nameOf: (item: Item) => string) {
  return Object.fromEntries(groupBy(items, nameOf).map(([first]) => [nameOf(first), runsOf([first])]));
}

function coverageOf(result: RunResult, run: RunId, ownSeed: string | undefined): Counters['coverage'] {
  // A run that ended early might have met every expectation if it had continued.
  const isComplete = !isCutShort(result);
  const doubts = withoutCoverageGaps(result).questions.map((question) => ({ ...run, question }));
  const unmet = isComplete ? result.unmet.map((expectation) => ({ ...run, expectation })) : [];
  const noEffect = result.questions.find(({ kind }) => kind === 'no-effect');
  return {
    completeRuns: Number(isComplete),
    completeRunsTestingPersistence: Number(isComplete && result.persistence === 'tested'),
    doubts: onceByName(doubts, ({ question }) => question.kind),
    unmet: onceByName(unmet, ({ expectation }) => nameOfExpectation(expectation)),
    withoutEffect: runsOf(isComplete && noEffect ? [{ ...run, question: noEffect }] : []),
    gapsOfOwnSeed: labelOfRun(run) === ownSeed ? result.questions.filter(isCoverageGap) : [],
    violated: result.findings.flatMap(({ kind, property }) => (kind ? [kind, property] : property)),
    diverged: runsOf([]),
  };
}

function nameOfExpectation({ kind, name, wanted, ofPpm }: UnmetExpectation): string {
  // The runs of a search have different senders, so a run without one of them must not close its gap.
  if (kind === 'acknowledgement') return kind;
  return kind === 'at-least' ? `${kind} ${name} ${wanted} ${ofPpm}` : `${kind} ${name}`;
}

function checkedOf(result: RunResult, run: RunId): Counters['checked'] {
  const { protocol, model, counts, deliveryDeadlineUs, uncheckedEntries } = result;
  const exempted = groupBy(counts.exempted, ({ reason }) => reason).map(
    (group) => [group[0].reason, Object.fromEntries(group.map(({ kind, count }) => [kind, count]))] as const,
  );
  return {
    guarantees: [result.guarantees],
    models: [{ protocol, model }],
    reliableNodes: result.reliableNodes ?? [],
    versions: result.versions ?? { first: [], next: [] },
    deliveryDeadlineUs: { min: deliveryDeadlineUs, max: deliveryDeadlineUs ?? 0 },
    percentiles: Object.fromEntries(
      (counts.percentiles ?? []).map((each) => [`p${each.percent}`, { ...run, ...each }]),
    ),
    uncheckedPercentiles: Number(result.hasUncheckedPercentiles === true),
    ledger: counts.ledger,
    exempted: Object.fromEntries(exempted),
    persistence: { [result.persistence]: 1 },
    uncheckedDurability: result.uncheckedDurability ?? 0,
    saturatedGroups: result.saturatedGroups ?? [],
    skippedChecks: result.skippedChecks,
    failedChecks: result.failedChecks,
    mostArrivedMessages: result.arrivedMessages,
    uncheckedEntries: uncheckedEntries ? { ...run, ...uncheckedEntries } : null,
  };
}

function finalReadsOf(result: RunResult): Counters['finalReads'] {
  const { finalReads: reads, persistence, guarantees } = result;
  if (reads === null) return noCounters.finalReads;
  const spared = persistence === 'not-claimed' ? [] : (reads.sparedVolumes ?? []);
  const claimsDurableHistory = guarantees.persisted && guarantees.history !== 'none';
  // A message that the final crash has lost may be attributed to the test that sent it.
  const mayHaveFailed = result.findings.some(({ test, kind }) => test === finalCrashName || kind === 'lost');
  const hasHarmlessCrash = result.planned.length > 0 && reads.hasCrashedServers && !mayHaveFailed;
  return {
    // If a limit has stopped the read, the client is not at fault.
    uncheckedHistory: Number(reads.isHistoryUnchecked && result.limit === null),
    states: { [reads.states]: 1 },
    undefinedChanges: reads.undefinedChanges,
    instancesRead: reads.instancesRead,
    instancesNotRead: reads.instancesNotRead,
    restarted: persistence === 'tested' ? reads.restarted : [],
    notRestarted: persistence === 'tested' ? reads.notRestarted : [],
    sparedVolumes: Object.fromEntries(spared.map(({ name, writers }) => [name, writers])),
    quietUs: { min: reads.quietUs, max: reads.quietUs },
    crashedServers: Number(reads.hasCrashedServers),
    couldCrashServers: Number(claimsDurableHistory && result.isDrawn),
    finalCrashes: hasHarmlessCrash ? { [reads.isHistoryUnchecked ? 'inconclusive' : 'passed']: 1 } : {},
  };
}

function boundsOf({ bounds: { hasQuotes, hasLineBreaks, ...largest }, broadcasts }: RunResult): Counters['bounds'] {
  return { broadcasts, runsWithQuotes: Number(hasQuotes), runsWithLineBreaks: Number(hasLineBreaks), ...largest };
}

function powerLossesOf({ faults, findings, verdict }: RunResult): Counters['powerLosses'] {
  const hasPowerLoss = faults.has('power-loss') || faults.has('posix-power-loss');
  if (!hasPowerLoss || verdict === 'inconclusive') return noCounters.powerLosses;
  const hasLostData = lostDataCounters.some((name) => faults.has(name));
  return { runs: 1, harmful: Number(hasLostData || findings.length > 0) };
}

function slowestDeliveryOf({ deliveries, latencyUs, tests }: RunResult, run: RunId): Counters['slowestDelivery'] {
  if (deliveries === 0) return null;
  const test = tests.find(({ slowestDeliveryUs }) => slowestDeliveryUs === latencyUs.max);
  return { ...run, durationUs: latencyUs.max, test: test?.name ?? null, receiver: null };
}

function longestOutageOf({ counts, tests }: RunResult, run: RunId): Counters['longestOutage'] {
  if (counts.longestOutage === null) return null;
  const { durationUs, receiver, startUs } = counts.longestOutage;
  const test = tests.findLast((each) => each.startUs <= startUs);
  return { ...run, durationUs, test: test?.name ?? null, receiver };
}
