/** The facts that say what the runs have checked and exercised, and why their verdict is open. */

import { minOutageUs } from '../checker/index.ts';
import type { Judgement, OpenQuestion } from '../judge/index.ts';
import { nameOfRun, type Percentiles } from '../run/index.ts';
import { classOfFault } from '../scenario/fault-catalogue.ts';
import { type FaultClass, faultClasses } from '../scenario/index.ts';
import type { Counters, RunId } from '../search/totals/counters.ts';
import { capacityLines } from './backlogs.ts';
import { checkedLines, gapLines } from './checked-lines.ts';
import { formatAverage, formatCount, pluralize, shortDuration } from './format.ts';
import { deadlineLines, hasLatencyFact, latencyFacts, percentilesText } from './latency.ts';
import { slowestRunLines } from './slowness.ts';
import { type Fact, fact } from './summary.ts';

/** Says what the runs have checked, under which faults, and what weakens that. */
export function checkedFacts(counters: Counters, isVerbose: boolean): Fact[] {
  if (counters.runs === 0) return [];
  return [
    ...fact('Checked', checkedLines(counters, isVerbose)),
    ...faultFacts(counters, isVerbose),
    ...latencyFacts(counters),
    ...gapFacts(counters),
    ...warningFacts(counters),
    ...(isVerbose ? verboseFacts(counters) : []),
  ];
}

/** Several runs get a line for each fault class. Only `isVerbose` adds the effects, such as restarts and lost sectors. */
export function faultFacts({ runs, faults }: Counters, isVerbose: boolean): Fact[] {
  const countsOf = (isShown: (faultClass: FaultClass | undefined) => boolean) =>
    countsText(Object.fromEntries(Object.entries(faults).filter(([name]) => isShown(classOfFault(name)))));
  const injected = countsOf((faultClass) => faultClass !== undefined);
  if (injected === '') return fact('Faults', [countsText(faults) || 'none']);
  if (runs === 1) return fact('Faults', [isVerbose ? countsText(faults) : injected]);
  const lines = [...faultClasses, ...(isVerbose ? [undefined] : [])].flatMap((name) => {
    const counts = countsOf((faultClass) => faultClass === name);
    return counts === '' ? [] : `${name ?? 'effects'}: ${counts}`;
  });
  return fact('Faults', lines);
}

export function gapFacts(counters: Counters): Fact[] {
  return fact('Gaps', [...gapLines(counters), ...missedFaults(counters)], 'warning');
}

/** The facts that need attention whatever the verdict. */
export function warningFacts(counters: Counters): Fact[] {
  return [
    ...fact('Crashed', crashLines(counters), 'warning'),
    ...fact('Warning', [...outsideModelLines(counters), ...counters.warnings], 'warning'),
    ...fact('Note', counters.notes, 'warning'),
  ];
}

function outsideModelLines({ runs, outsideModel }: Counters): string[] {
  if (outsideModel.runs === 0) return [];
  const inRuns = runs === 1 ? '' : ` in ${formatCount(outsideModel.runs)} of ${pluralize(runs, 'run')}`;
  return [`more faults than the system claims to survive${inRuns}: ${outsideModel.faults.join(', ')}`];
}

/**
 * Gives each reason for an inconclusive verdict, with its remedy. For other verdicts, gives only nondeterminism and
 * limits, because findings take priority.
 */
export function questionFacts({ verdict, questions }: Omit<Judgement, 'findings'>): Fact[] {
  return questions
    .filter(({ kind }) => verdict === 'inconclusive' || kind === 'diverged' || kind === 'limit')
    .flatMap(({ reason, remedy }) => [...fact('Open', [reason], 'warning'), ...fact('Remedy', [remedy])]);
}

export function questionText({ reason, remedy }: OpenQuestion): string {
  return `${reason}; ${remedy}`;
}

export function verboseFacts(counters: Counters): Fact[] {
  const { runs, sometimes, unreached, checked, measured, coverage, digest } = counters;
  const hasRepeated = measured.repeatedRuns > 0 && coverage.diverged.count === 0;
  const repeated = `${pluralize(measured.repeatedRuns, 'run')}, with the same result`;
  const facts = [
    ...fact('Exercised', exercisedLines(counters)),
    ...fact('Reached', [countsText(sometimes)].filter(Boolean)),
    ...fact('Unreached', [unreached?.join(', ') ?? ''].filter(Boolean), 'warning'),
    ...fact('Unchecked', checked.skippedChecks, 'warning'),
    ...fact('Slow', slowestRunLines(counters), 'warning'),
    ...fact('Repeated', hasRepeated ? [repeated] : []),
    ...fact('Digest', runs === 1 ? [digest] : []),
  ];
  return facts.map((each) => ({ ...each, isDetail: true }));
}

/** Counts are summed over the runs, and latencies are those of the slowest run. */
function exercisedLines(counters: Counters): string[] {
  const { runs, deliveries, latencyUs, busiest, reconnects, virtualUs, events } = counters;
  const hasPercentiles = runs === 1 && !hasLatencyFact(counters);
  const latency = deliveries === 0 ? '' : `, ${latencySummary(latencyUs, hasPercentiles)}${slowestPlace(counters)}`;
  const catchUp = `clients caught up after ${pluralize(reconnects.count, 'disconnect')}`;
  return [
    broadcastsText(counters),
    pluralize(deliveries, 'delivery', 'deliveries') + latency,
    ...(hasLatencyFact(counters) ? [] : deadlineLines(counters)),
    packetsText(counters),
    ...outageLines(counters),
    ...capacityLines(busiest ? [busiest.backlog] : []),
    ...(reconnects.count === 0 ? [] : [`${catchUp}, ${latencySummary(reconnects.catchUpUs, runs === 1)}`]),
    `${shortDuration(virtualUs)} of virtual time, ${pluralize(events, 'event')}`,
  ];
}

function slowestPlace({ runs, slowestDelivery }: Counters): string {
  return runs === 1 || slowestDelivery === null ? '' : ` (${placeOf(slowestDelivery)})`;
}

function broadcastsText({ broadcasts, outcomes }: Counters): string {
  const count = (outcome: keyof typeof outcomes) => `${formatCount(outcomes[outcome])} ${outcome}`;
  return `${pluralize(broadcasts, 'broadcast')}: ${count('acknowledged')}, ${count('rejected')}, ${count('unknown')}`;
}

/** Returns a text such as `420 packets, 4 per broadcast or probe, and 96 heartbeats`. */
function packetsText({ packets: { sent, heartbeats, broadcasts } }: Counters): string {
  return [
    pluralize(sent, 'packet'),
    ...(broadcasts === 0 ? [] : [`${formatAverage(sent / broadcasts)} per broadcast or probe`]),
    ...(heartbeats === 0 ? [] : [`and ${pluralize(heartbeats, 'heartbeat')}`]),
  ].join(', ');
}

/**
 * Names a planned test or a run. A run that executes several tests is called `a run of 3 tests`, because naming it after its
 * first test would wrongly blame that test.
 */
function placeOf({ test, ...run }: RunId & { readonly test?: string | null }): string {
  if (test && run.planned.length > 0) return test;
  return run.planned.length > 1 ? `a run of ${run.planned.length} tests` : nameOfRun(run);
}

/**
 * Returns a line such as `after the end of a fault, c2 got nothing for 2m (crashes/db)`, or no lines if there were no faults. The
 * part in parentheses is omitted for a single run without planned tests.
 */
function outageLines({ runs, faults, longestOutage: outage }: Counters): string[] {
  if (Object.keys(faults).length === 0) return [];
  if (outage === null) return [`after the end of a fault, no receiver waited more than ${shortDuration(minOutageUs)}`];
  const subject = outage.receiver ?? 'the consumers';
  const text = `after the end of a fault, ${subject} delivered nothing for ${shortDuration(outage.durationUs)}`;
  return [runs === 1 && outage.planned.length === 0 ? text : `${text} (${placeOf(outage)})`];
}

const maxCrashLines = 4;

/** The errors with which programs crashed by themselves, the most common first. */
function crashLines({ runs, crashes }: Counters): string[] {
  const groups = Object.values(crashes).sort((one, other) => other.count - one.count);
  const lines = groups.flatMap(({ count, examples: [first] }) => {
    if (first === undefined) return [];
    const text = `${first.program}: ${first.reason}`;
    const others = count === 1 ? '' : `${pluralize(count, 'run')}, such as `;
    return runs === 1 ? text : `${text} (${others}${placeOf(first)})`;
  });
  const rest = lines.length > maxCrashLines ? [`and ${pluralize(lines.length - maxCrashLines, 'other error')}`] : [];
  return [...lines.slice(0, maxCrashLines), ...rest];
}

function latencySummary(latencyUs: Percentiles, hasPercentiles: boolean): string {
  const slowest = shortDuration(latencyUs.max);
  return hasPercentiles ? `${percentilesText(latencyUs)}, all within ${slowest}` : `the slowest after ${slowest}`;
}

/**
 * For a single passed run, lists the configured faults that never happened. For several runs, their combined verdict
 * reports this.
 */
function missedFaults({ runs, verdicts, coverage }: Counters): string[] {
  if (runs !== 1 || !verdicts.passed) return [];
  const names = Object.values(coverage.unmet)
    .flatMap(({ examples }) => examples.map(({ expectation }) => expectation))
    .filter(({ kind }) => ['fault-rule', 'outside-model', 'fault-setting'].includes(kind))
    .map(({ name }) => name);
  return names.length === 0 ? [] : [`with this seed these faults never happened: ${names.join(', ')}`];
}

/** Such as `crash 1, restart 1`. */
function countsText(counts: Readonly<Record<string, number>>): string {
  return Object.keys(counts)
    .sort()
    .map((name) => `${name} ${formatCount(counts[name] ?? 0)}`)
    .join(', ');
}
