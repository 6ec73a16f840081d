/** The words of `tutti compare --scenario`: its table, its facts and its answer. The terminal and the page print these. */

import { itemAt, lastOf } from '../../base/lists.ts';
import { failsSearch } from '../../judge/gate.ts';
import { incomplete, type Verdict } from '../../judge/index.ts';
import { percents } from '../../scenario/deadlines.ts';
import { classOfFault } from '../../scenario/fault-catalogue.ts';
import type { VariantResult } from '../../search/compare/variants.ts';
import { gapFacts, questionFacts, warningFacts } from '../checked-facts.ts';
import { checkedLines } from '../checked-lines.ts';
import { commandOf, type FailureFiles, isOpen, waivedFacts } from '../entries.ts';
import { kindInWords } from '../finding.ts';
import { formatAverage, formatCount, pluralize } from '../format.ts';
import { latencyText, loadText } from '../latency.ts';
import { hasOnlyShortRun, nextCommandOf } from '../search-verdict.ts';
import { type Fact, fact, mergeFacts } from '../summary.ts';
import { verdictStyles } from '../text.ts';
import type { ScenarioComparison, ScenarioRow } from './rows.ts';

export interface ComparisonSummary {
  /** The heading of the values, such as `gateways`. */
  readonly heading: string;
  /** The headings of the figures that any row has. */
  readonly columns: readonly string[];
  readonly rows: readonly TableRow[];
  readonly facts: readonly Fact[];
  /** Names the values that pass. */
  readonly answer: string;
}

export interface TableRow {
  readonly value: string;
  readonly verdict: Verdict;
  /** Such as `✗ late`. */
  readonly outcome: string;
  readonly figures: readonly string[];
}

/** A cell is null if the row lacks that figure. */
const figures: readonly { readonly heading: string; cellOf(row: ScenarioRow): string | null }[] = [
  { heading: 'half within', cellOf: (row) => row.latencyUs && latencyText(row.latencyUs.p50, row.percentiles) },
  { heading: '99% within', cellOf: (row) => row.latencyUs && latencyText(row.latencyUs.p99, row.percentiles) },
  ...percents.map((percent) => ({
    heading: `on time (p${percent})`,
    cellOf({ percentiles }: ScenarioRow) {
      const checked = percentiles.find((each) => each.percent === percent);
      return checked === undefined ? null : `${checked.onTimePercent}%`;
    },
  })),
  { heading: 'on time', cellOf: ({ onTimePercent }) => (onTimePercent === null ? null : `${onTimePercent}%`) },
  {
    heading: 'busiest node',
    cellOf: ({ busiestNode }) => busiestNode && `${busiestNode.node} ${loadText(busiestNode.busyPpm).padStart(4)}`,
  },
  {
    heading: 'packets',
    cellOf: ({ packetsPerBroadcast }) => (packetsPerBroadcast === null ? null : formatAverage(packetsPerBroadcast)),
  },
];

export function comparisonSummary(
  comparison: ScenarioComparison,
  results: readonly VariantResult[],
  files: FailureFiles,
): ComparisonSummary {
  const { key, rows } = comparison;
  const shown = figures.filter(({ cellOf }) => rows.some((row) => cellOf(row) !== null));
  const heading = key === null ? 'protocol' : shortNameOf(key);
  return {
    heading,
    columns: shown.map((figure) => figure.heading),
    rows: rows.map((row) => ({
      value: row.value,
      verdict: row.verdict,
      outcome: `${verdictStyles[row.verdict].mark} ${outcomeOf(row)}`.trimEnd(),
      figures: shown.map(({ cellOf }) => cellOf(row) ?? '-'),
    })),
    facts: factsOf(results, key === null ? '' : `${heading} `, files),
    answer: answerOf(comparison),
  };
}

/** `gateways` for `topology.gateways`, and `faults.0` for `faults.0`. */
function shortNameOf(key: string): string {
  return /[^.]+(\.\d+)*$/.exec(key)?.[0] ?? key;
}

function outcomeOf({ verdict, ended, findings }: ScenarioRow): string {
  if (verdict === 'inconclusive') return ended === 'done' ? verdict : ended;
  const shown = findings.filter(verdict === 'failed' ? failsSearch : isWaived);
  const names = shown.map((each) => (isWaived(each) ? `${each.status}: ` : '') + kindInWords(each.kind));
  return [...new Set(names)].join(', ');
}

function isWaived({ status }: ScenarioRow['findings'][number]): boolean {
  return status === 'known' || status === 'expected';
}

/** Names only values that have run. It names those that fail only if none passes. */
function answerOf({ scenario, key, rows, passing }: ScenarioComparison): string {
  const named = rows.filter(({ verdict }) => verdict !== 'failed' || passing.length === 0);
  const clauses = predicates
    .map((predicate) => ({ predicate, own: named.filter((row) => predicateOf(row) === predicate) }))
    .filter(({ own }) => own.length > 0)
    .map(({ predicate, own }, index) => {
      const start = key !== null && index === 0 ? `${key} = ` : '';
      return `${predicate} with ${start}${listOf(own.map(({ value }) => value))}`;
    });
  return `${scenario} ${clauses.join(', and ')}.`;
}

/** In the order of the answer. */
const predicates = [
  'passes',
  'has only known findings',
  'has its expected findings',
  'fails',
  'is inconclusive',
  'has an error',
] as const;

/** A row with a waived finding has passed, but the reader must not take its value for a good one. */
function predicateOf({ verdict, ended, findings }: ScenarioRow): (typeof predicates)[number] {
  if (verdict === 'failed') return 'fails';
  if (verdict === 'inconclusive') return ended === 'error' ? 'has an error' : 'is inconclusive';
  if (findings.some(({ status }) => status === 'expected')) return 'has its expected findings';
  return findings.some(isWaived) ? 'has only known findings' : 'passes';
}

function listOf(words: readonly string[]): string {
  return words.length === 1 ? lastOf(words) : `${words.slice(0, -1).join(', ')} and ${lastOf(words)}`;
}

/** A line that is true of only some rows ends with `prefix` and their values. */
function factsOf(results: readonly VariantResult[], prefix: string, files: FailureFiles): readonly Fact[] {
  const namesOf = (some: readonly VariantResult[]) => prefix + some.map(({ variant }) => variant.label).join(', ');
  const withRuns = results.filter(({ scenario }) => scenario.counters.runs > 0);
  const [next] = results.flatMap(({ scenario, report }) =>
    scenario.verdict === 'inconclusive' ? (nextCommandOf(report) ?? []) : [],
  );
  return [
    ...mergeFacts(withRuns, coverageFacts, namesOf),
    ...mergeFacts(results, openFacts, namesOf),
    ...mergeFacts(results, (result) => findingFacts(result, files), namesOf),
    ...fact('Next', next === undefined ? [] : [next], 'command'),
  ];
}

function coverageFacts(result: VariantResult): Fact[] {
  const { verdict, counters } = result.scenario;
  const faults = Object.keys(counters.faults).filter((name) => classOfFault(name) !== undefined);
  return [
    ...fact('Checked', checkedLines(counters, false)),
    ...fact('Faults', [faults.join(', ') || 'none']),
    ...fact('Runs', [seedsText(result)]),
    ...fact('Gaps', samplingGaps(result), 'warning'),
    ...(verdict === 'passed' ? gapFacts(counters) : []),
    ...warningFacts(counters),
  ];
}

/** Programs with `chaos` may also have profiling runs. Those come first. */
function seedsText({ variant: { runs } }: VariantResult): string {
  const random = runs.filter(({ planned }) => planned === undefined);
  const { seed } = lastOf(runs);
  if (random.length <= 1) return `seed ${seed}`;
  return `seeds ${itemAt(random, 0).seed} to ${seed}; each latency and each load is the highest of these runs`;
}

function samplingGaps({ variant, scenario, report }: VariantResult): string[] {
  const { suite, counters } = scenario;
  if (report.ended === 'interrupted')
    return [`interrupted after ${formatCount(counters.runs)} of ${pluralize(variant.runs.length, 'run')}`];
  if (hasOnlyShortRun(scenario))
    return ['a short run checks only the setup; add a `workload` to the scenario, or use --seeds'];
  if (!suite.hasChaos) return [];
  const runs = pluralize(counters.randomRuns.count, 'random run');
  return [`a row has only ${runs} of \`chaos\`; --seeds makes more, and tutti explore searches further`];
}

/** The table says which rows were interrupted, and which have an error. */
function openFacts({ scenario: { verdict, questions } }: VariantResult): Fact[] {
  return questionFacts({ verdict, questions: questions.filter((question) => question !== incomplete) });
}

function findingFacts({ scenario }: VariantResult, files: FailureFiles): Fact[] {
  const commands = scenario.entries.filter(isOpen).map((entry) => commandOf(entry, files));
  return [...waivedFacts(scenario, files), ...fact('Replay', commands, 'command')];
}
