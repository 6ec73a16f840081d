/** The sections of a text report that say what the runs exercised, with their warnings and notes. */

import { minOutageUs } from '../checker/index.ts';
import { nameOfRun, type Percentiles, packetsPerBroadcast, type RunResult } from '../run/index.ts';
import { capacityLines } from './backlogs.ts';
import { checkedLines } from './checked-lines.ts';
import { type Colors, formatAverage, formatCount, pluralize, shortDuration } from './format.ts';
import { generatedLines } from './generated-text.ts';
import { section, wrapItems } from './sections.ts';
import { slownessLines } from './slowness.ts';
import { crashGroups, sumCounts, sumOf, uniqueTexts, unreachedPoints, worstOf } from './totals.ts';

/**
 * Lists what the runs did, and the coverage points that they never reached. Counts are summed over the runs, and
 * latencies are those of the slowest run. With `isComplete`, also lists the skipped checks, such as those that need
 * events that the protocol does not report.
 */
export function exercisedSections(runs: readonly RunResult[], colors: Colors, isComplete: boolean): string[] {
  const deliveries = sumOf(runs, (run) => run.deliveries);
  const events = sumOf(runs, (run) => run.events);
  const virtualUs = sumOf(runs, (run) => run.virtualUs);
  const reconnects = runs.filter((run) => run.reconnects.count > 0).map((run) => run.reconnects);
  const reconnectCount = sumOf(runs, (run) => run.reconnects.count);
  const figures = [
    broadcastsText(runs),
    `${pluralize(deliveries, 'delivery', 'deliveries')}${deliveries === 0 ? '' : `, ${latencySummary(runs.map(({ latencyUs }) => latencyUs))}`}`,
    packetsText(runs),
    ...outageLines(runs),
    ...capacityLines(runs.flatMap(({ backlogs }) => backlogs)),
    ...(reconnectCount === 0
      ? []
      : [`clients caught up after ${pluralize(reconnectCount, 'disconnect')}, ${latencySummary(reconnects)}`]),
    `${shortDuration(virtualUs)} of virtual time, ${pluralize(events, 'event')}`,
  ];
  const sometimes = sumCounts(runs.map((run) => run.sometimes));
  return [
    ...section('checked', checkedLines(runs), colors.strong),
    ...section('exercised', figures, colors.strong),
    ...faultsSection(runs, colors),
    ...section('sometimes', wrapItems(formatCounts(sometimes)), colors.strong),
    ...unreachedSection(runs, colors),
    ...section('unchecked', isComplete ? uniqueTexts(runs.flatMap((run) => run.skippedChecks)) : [], colors.warn),
    ...section('generated', runs.length === 1 ? generatedLines(runs[0]?.generatedScenario ?? {}) : [], colors.strong),
    ...remarkSections(runs, colors),
  ];
}

/** The short form of `exercisedSections`. It still lists the coverage gaps, except for the skipped checks. */
export function briefSections(runs: readonly RunResult[], colors: Colors): string[] {
  return [
    ...section('checked', checkedLines(runs, false), colors.strong),
    ...section('exercised', [broadcastsText(runs)], colors.strong),
    ...faultsSection(runs, colors),
    ...unreachedSection(runs, colors),
    ...remarkSections(runs, colors),
  ];
}

function unreachedSection(runs: readonly RunResult[], colors: Colors): string[] {
  return section('unreached', neverLines('coverage points:', unreachedPoints(runs)), colors.warn);
}

/** Longer lists of names are shortened. */
const maxNames = 24;

export function neverLines(prefix: string, names: readonly string[]): string[] {
  const rest = names.length > maxNames ? [`and ${names.length - maxNames} more`] : [];
  return wrapItems([...names.slice(0, maxNames), ...rest].map((name, nth) => (nth === 0 ? `${prefix} ${name}` : name)));
}

function broadcastsText(runs: readonly RunResult[]): string {
  const count = (outcome: keyof RunResult['outcomes']) => formatCount(sumOf(runs, ({ outcomes }) => outcomes[outcome]));
  const sent = sumOf(runs, ({ broadcasts }) => broadcasts);
  return `${pluralize(sent, 'broadcast')}: ${count('acknowledged')} acknowledged, ${count('rejected')} rejected, ${count('unknown')} unknown`;
}

/** Returns a text such as `420 packets, 4 per broadcast or probe, and 96 heartbeats`. */
function packetsText(runs: readonly RunResult[]): string {
  const sent = sumOf(runs, ({ packets }) => packets.sent);
  const heartbeats = sumOf(runs, ({ packets }) => packets.heartbeats);
  const average = packetsPerBroadcast(runs);
  return [
    pluralize(sent, 'packet'),
    ...(average === undefined ? [] : [`${formatAverage(average)} per broadcast or probe`]),
    ...(heartbeats === 0 ? [] : [`and ${pluralize(heartbeats, 'heartbeat')}`]),
  ].join(', ');
}

/** Facts that need attention whatever the verdict. */
export function remarkSections(runs: readonly RunResult[], colors: Colors): string[] {
  return [
    ...section('crashed', crashLines(runs), colors.warn),
    ...section('warning', uniqueTexts(runs.flatMap(({ warnings }) => warnings)), colors.warn),
    ...section('slow', slownessLines(runs), colors.warn),
    ...section('note', uniqueTexts([...runs.flatMap(({ notes }) => notes), ...missedFaults(runs)]), colors.warn),
  ];
}

/** How often each fault happened in all runs together. */
export function faultsSection(runs: readonly Pick<RunResult, 'faults'>[], colors: Colors): string[] {
  const counts = formatCounts(sumCounts(runs.map(({ faults }) => faults)));
  return section('faults', counts.length === 0 ? ['none'] : wrapItems(counts), colors.strong);
}

/**
 * Names a run for a report. A run that executes several tests is called `a run of 3 tests`, because naming it after its
 * first test would wrongly blame that test.
 */
function placeOf(run: RunResult): string {
  return run.planned.length > 1 ? `a run of ${run.planned.length} tests` : nameOfRun(run);
}

/** The slowest delivery and the longest outage, each with its test or seed. Empty without a delivery. */
export function slowestLines(runs: readonly RunResult[]): string[] {
  if (runs.every(({ deliveries }) => deliveries === 0)) return [];
  const run = worstOf(runs, ({ latencyUs }) => latencyUs.max);
  const test = run.tests.find(({ slowestDeliveryUs }) => slowestDeliveryUs === run.latencyUs.max);
  return [`slowest delivery ${shortDuration(run.latencyUs.max)} ${placeAmong(runs, run, test)}`, ...outageLines(runs)];
}

/**
 * Returns a line such as `after a fault, c2 got nothing for 2m (crashes/db)`, or no lines if there were no faults. The
 * part in parentheses is omitted for a single run without planned tests.
 */
function outageLines(runs: readonly RunResult[]): string[] {
  if (runs.every(({ faults }) => faults.size === 0)) return [];
  const run = worstOf(runs, ({ counts }) => counts.longestOutage?.durationUs ?? 0);
  const outage = run.counts.longestOutage;
  if (outage === null) return [`after a fault, no receiver waited more than ${shortDuration(minOutageUs)}`];
  const subject = outage.receiver ?? 'the consumers';
  const text = `after a fault, ${subject} got nothing for ${shortDuration(outage.durationUs)}`;
  if (runs.length === 1 && run.planned.length === 0) return [text];
  const test = run.tests.findLast(({ startUs }) => startUs <= outage.startUs);
  return [`${text} ${placeAmong(runs, run, test)}`];
}

/**
 * Says in which test or seed something happened: `(crashes/db)`, or `(chat, seed 7)` if there are several scenarios. A
 * test is named only if it comes from the test plan.
 */
function placeAmong(runs: readonly RunResult[], run: RunResult, test: { readonly name: string } | undefined) {
  const hasSeveralScenarios = runs.some(({ scenario }) => scenario !== run.scenario);
  const place = run.planned.length > 0 && test !== undefined ? test.name : placeOf(run);
  return hasSeveralScenarios ? `(${run.scenario}, ${place})` : `(${place})`;
}

const maxCrashLines = 4;

/** The errors with which programs crashed by themselves, the most common first. */
export function crashLines(runs: readonly RunResult[]): string[] {
  const lines = crashGroups(runs).map(({ program, reason, runs: [first, ...others] }) => {
    const text = `${program}, by itself: ${reason}`;
    const count = others.length === 0 ? '' : `${pluralize(others.length + 1, 'run')}, such as `;
    return runs.length === 1 ? text : `${text} (${count}${first && placeOf(first)})`;
  });
  const rest = lines.length > maxCrashLines ? [`and ${pluralize(lines.length - maxCrashLines, 'other error')}`] : [];
  return [...lines.slice(0, maxCrashLines), ...rest];
}

function latencySummary(quantiles: readonly Percentiles[]): string {
  const slowest = shortDuration(quantiles.reduce((longest, { max }) => Math.max(longest, max), 0));
  const [only] = quantiles;
  if (quantiles.length > 1 || only === undefined) return `the slowest after ${slowest}`;
  return `half within ${shortDuration(only.p50)}, 99% within ${shortDuration(only.p99)}, all within ${slowest}`;
}

/**
 * For a single passed run, lists the configured faults that never happened. For several runs, their combined verdict
 * reports this.
 */
function missedFaults(runs: readonly RunResult[]): string[] {
  const [run] = runs;
  if (runs.length !== 1 || run === undefined || run.verdict !== 'passed') return [];
  const names = run.unmet
    .filter(({ kind }) => ['fault-rule', 'outside-model', 'fault-setting'].includes(kind))
    .map(({ name }) => name);
  return names.length === 0 ? [] : [`with this seed these faults never happened: ${names.join(', ')}`];
}

export function formatCounts(counts: ReadonlyMap<string, number>): string[] {
  return [...counts].map(([name, count]) => `${name} ${formatCount(count)}`);
}
