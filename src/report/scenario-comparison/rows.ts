/** The result of `tutti compare --scenario`, as `--json` prints it. The table and the plot are made from these rows. */

import { itemAt } from '../../base/lists.ts';
import type { PercentileDeadline } from '../../contract/property.ts';
import type { EntryStatus } from '../../judge/gate.ts';
import type { OpenQuestion, Verdict } from '../../judge/index.ts';
import type { Percentiles } from '../../run/index.ts';
import type { BusiestNode } from '../../run/result.ts';
import { numbersOf } from '../../scenario/varied-key.ts';
import type { VariantResult } from '../../search/compare/variants.ts';
import { checkedLines, gapLines } from '../checked-lines.ts';
import { protocolLabel } from '../command.ts';
import { commandOf, type FailureFiles, pathOf } from '../entries.ts';
import { checkedPercentiles, percentWithinDeadline } from '../latency.ts';

export interface ScenarioComparison {
  readonly scenario: string;
  /** Null if the rows are protocols. */
  readonly key: string | null;
  /** The values of `--set`, which apply to all rows. */
  readonly set: readonly string[];
  /** The values of the rows whose verdict is `passed`. */
  readonly passing: readonly string[];
  readonly rows: readonly ScenarioRow[];
}

/** A figure is null if the row's runs have not measured it. */
export interface ScenarioRow {
  /** The key's value as the user wrote it, or the protocol's name. */
  readonly value: string;
  /** The value in its smallest unit. Null unless all values are numbers, or quantities of one kind. */
  readonly number: number | null;
  /** With its mutant, if it has one. */
  readonly protocol: string;
  readonly verdict: Verdict;
  /** Why runs are missing, if any are. */
  readonly ended: 'done' | 'error' | 'interrupted';
  /** The number of runs that have finished. */
  readonly runs: number;
  /** The sum of the runs' digests. */
  readonly digest: string;
  /** The highest of any run, like `busiestNode`. */
  readonly latencyUs: Percentiles | null;
  /** The deadline that the scenario states. Those that `chaos` draws differ between rows, so they give no figure. */
  readonly deadlineUs: number | null;
  readonly onTimePercent: number | null;
  /** The percentiles that the runs have checked, in ascending order. Each share is the lowest of any run. */
  readonly percentiles: readonly (PercentileDeadline & { readonly onTimePercent: number })[];
  readonly busiestNode: BusiestNode | null;
  readonly packetsPerBroadcast: number | null;
  /** Worst first. */
  readonly findings: readonly RowFinding[];
  readonly questions: readonly OpenQuestion[];
  readonly checked: readonly string[];
}

interface RowFinding {
  /** Such as `late without a fault`. */
  readonly name: string;
  /** Such as `late`. */
  readonly kind: string;
  readonly status: EntryStatus;
  readonly reason: string;
  readonly file: string | null;
  /** Repeats the run. */
  readonly command: string;
}

export function scenarioComparisonOf(
  { key, set }: Pick<ScenarioComparison, 'key' | 'set'>,
  results: readonly VariantResult[],
  files: FailureFiles,
): ScenarioComparison {
  // A seed is a name, even if it has only digits.
  const numbers = key === null || key === 'seed' ? undefined : numbersOf(results.map(({ variant }) => variant.label));
  const rows = results.map((result, index) => rowOf(result, numbers?.[index] ?? null, files));
  const passing = rows.filter(({ verdict }) => verdict === 'passed').map(({ value }) => value);
  return { scenario: itemAt(results, 0).scenario.suite.name, key, set, passing, rows };
}

function rowOf(result: VariantResult, number: number | null, files: FailureFiles): ScenarioRow {
  const { verdict, questions, entries, counters } = result.scenario;
  const { runs, digest, slowestDelivery, latencyUs, deliveriesByDeadline, busiestNode, packets } = counters;
  const { hasDeliveryDeadline, deliveryUs } = result.variant.prepared.scenario.deadlines;
  const deadlineUs = hasDeliveryDeadline ? deliveryUs : null;
  const isTimed = deadlineUs !== null && deliveriesByDeadline.within + deliveriesByDeadline.after > 0;
  return {
    value: result.variant.label,
    number,
    protocol: protocolLabel(result.scenario.suite),
    verdict,
    ended: endOf(result),
    runs,
    digest,
    latencyUs: slowestDelivery === null ? null : latencyUs,
    deadlineUs,
    onTimePercent: isTimed ? percentWithinDeadline(deliveriesByDeadline) : null,
    percentiles: checkedPercentiles(counters.checked).map((each) => ({
      percent: each.percent,
      limitUs: each.limitUs,
      onTimePercent: percentWithinDeadline(each),
    })),
    busiestNode: busiestNode && { node: busiestNode.node, busyPpm: busiestNode.busyPpm },
    packetsPerBroadcast: packets.broadcasts === 0 ? null : packets.sent / packets.broadcasts,
    findings: entries.map((entry) => ({
      name: entry.name,
      kind: entry.key.name,
      status: entry.status,
      reason: entry.failure.finding.description,
      file: pathOf(entry, files) ?? null,
      command: commandOf(entry, files),
    })),
    questions,
    checked: runs === 0 ? [] : [...checkedLines(counters), ...gapLines(counters)],
  };
}

function endOf({ report }: VariantResult): ScenarioRow['ended'] {
  if (report.errors.length > 0 || report.bug !== null) return 'error';
  return report.ended === 'interrupted' ? 'interrupted' : 'done';
}
