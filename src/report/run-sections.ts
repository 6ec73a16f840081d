/** The sections of a text report that say what the runs exercised, with their warnings and notes. */

import { minOutageUs } from '../checker/index.ts';
import { nameOfRun, type Percentiles } from '../run/index.ts';
import type { Counters, RunId } from '../search/totals/counters.ts';
import { capacityLines } from './backlogs.ts';
import { checkedLines } from './checked-lines.ts';
import { type Colors, formatAverage, formatCount, pluralize, shortDuration } from './format.ts';
import { section, wrapItems } from './sections.ts';
import { slowestRunLines } from './slowness.ts';

/**
 * Lists what the runs did, and the coverage points that they never reached. Counts are summed over the runs, and
 * latencies are those of the slowest run. With `isComplete`, also lists the skipped checks, such as those that need
 * events that the protocol does not report.
 */
export function exercisedSections(counters: Counters, colors: Colors, isComplete: boolean): string[] {
  const { runs, deliveries, latencyUs, busiest, reconnects, virtualUs, events, sometimes } = counters;
  const figures = [
    broadcastsText(counters),
    `${pluralize(deliveries, 'delivery', 'deliveries')}${deliveries === 0 ? '' : `, ${latencySummary(latencyUs, runs)}`}`,
    packetsText(counters),
    ...outageLines(counters),
    ...capacityLines(busiest ? [busiest.backlog] : []),
    ...(reconnects.count === 0
      ? []
      : [
          `clients caught up after ${pluralize(reconnects.count, 'disconnect')}, ${latencySummary(reconnects.catchUpUs, runs)}`,
        ]),
    `${shortDuration(virtualUs)} of virtual time, ${pluralize(events, 'event')}`,
  ];
  return [
    ...section('checked', checkedLines(counters), colors.strong),
    ...section('exercised', figures, colors.strong),
    ...faultsSection(counters, colors),
    ...section('sometimes', wrapItems(formatCounts(sometimes)), colors.strong),
    ...unreachedSection(counters, colors),
    ...section('unchecked', isComplete ? counters.checked.skippedChecks : [], colors.warn),
    ...remarkSections(counters, colors),
  ];
}

/** The short form of `exercisedSections`. It still lists the coverage gaps, except for the skipped checks. */
export function briefSections(counters: Counters, colors: Colors): string[] {
  return [
    ...section('checked', checkedLines(counters, false), colors.strong),
    ...section('exercised', [broadcastsText(counters)], colors.strong),
    ...faultsSection(counters, colors),
    ...unreachedSection(counters, colors),
    ...remarkSections(counters, colors),
  ];
}

function unreachedSection(counters: Counters, colors: Colors): string[] {
  return section('unreached', neverLines('coverage points:', counters.unreached ?? []), colors.warn);
}

/** Longer lists of names are shortened. */
const maxNames = 24;

export function neverLines(prefix: string, names: readonly string[]): string[] {
  const rest = names.length > maxNames ? [`and ${names.length - maxNames} more`] : [];
  return wrapItems([...names.slice(0, maxNames), ...rest].map((name, nth) => (nth === 0 ? `${prefix} ${name}` : name)));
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

/** Facts that need attention whatever the verdict. */
export function remarkSections(counters: Counters, colors: Colors): string[] {
  return [
    ...section('crashed', crashLines(counters), colors.warn),
    ...section('warning', counters.warnings, colors.warn),
    ...section('slow', slowestRunLines(counters), colors.warn),
    ...section('note', [...counters.notes, ...missedFaults(counters)], colors.warn),
  ];
}

/** How often each fault happened in all runs together. */
export function faultsSection({ faults }: Pick<Counters, 'faults'>, colors: Colors): string[] {
  const counts = formatCounts(faults);
  return section('faults', counts.length === 0 ? ['none'] : wrapItems(counts), colors.strong);
}

/**
 * Names a planned test or a run. A run that executes several tests is called `a run of 3 tests`, because naming it after its
 * first test would wrongly blame that test.
 */
function placeOf({ test, ...run }: RunId & { readonly test?: string | null }): string {
  if (test && run.planned.length > 0) return test;
  return run.planned.length > 1 ? `a run of ${run.planned.length} tests` : nameOfRun(run);
}

/** The slowest delivery and the longest outage, each with its test or seed. Empty without a delivery. */
export function slowestLines(counters: Counters): string[] {
  const slowest = counters.slowestDelivery;
  if (slowest === null) return [];
  return [`slowest delivery ${shortDuration(slowest.durationUs)} (${placeOf(slowest)})`, ...outageLines(counters)];
}

/**
 * Returns a line such as `after a fault, c2 got nothing for 2m (crashes/db)`, or no lines if there were no faults. The
 * part in parentheses is omitted for a single run without planned tests.
 */
function outageLines({ runs, faults, longestOutage: outage }: Counters): string[] {
  if (Object.keys(faults).length === 0) return [];
  if (outage === null) return [`after a fault, no receiver waited more than ${shortDuration(minOutageUs)}`];
  const subject = outage.receiver ?? 'the consumers';
  const text = `after a fault, ${subject} got nothing for ${shortDuration(outage.durationUs)}`;
  return [runs === 1 && outage.planned.length === 0 ? text : `${text} (${placeOf(outage)})`];
}

const maxCrashLines = 4;

/** The errors with which programs crashed by themselves, the most common first. */
export function crashLines({ runs, crashes }: Counters): string[] {
  const groups = Object.values(crashes).sort((one, other) => other.count - one.count);
  const lines = groups.flatMap(({ count, examples: [first] }) => {
    if (first === undefined) return [];
    const text = `${first.program}, by itself: ${first.reason}`;
    const others = count === 1 ? '' : `${pluralize(count, 'run')}, such as `;
    return runs === 1 ? text : `${text} (${others}${placeOf(first)})`;
  });
  const rest = lines.length > maxCrashLines ? [`and ${pluralize(lines.length - maxCrashLines, 'other error')}`] : [];
  return [...lines.slice(0, maxCrashLines), ...rest];
}

function latencySummary({ p50, p99, max }: Percentiles, runs: number): string {
  if (runs > 1) return `the slowest after ${shortDuration(max)}`;
  return `half within ${shortDuration(p50)}, 99% within ${shortDuration(p99)}, all within ${shortDuration(max)}`;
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

export function formatCounts(counts: Readonly<Record<string, number>>): string[] {
  return Object.keys(counts)
    .sort()
    .map((name) => `${name} ${formatCount(counts[name] ?? 0)}`);
}
