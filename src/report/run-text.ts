/** Formats single runs for the API and for tests, and the names of runs for all reports. */

import { type Finding, isUnwaived, type Judgement, mergeAll, withoutCoverageGaps } from '../judge/index.ts';
import { findingToShow, type RunReport, type RunResult } from '../run/index.ts';
import type { Replay } from '../search/failures/replay.ts';
import { type Counters, sumOfCounters } from '../search/totals/counters.ts';
import { countersOf } from '../search/totals/of-run.ts';
import { checkedLines } from './checked-lines.ts';
import { commandLine } from './command.ts';
import { type Colors, colorsAt, pluralize } from './format.ts';
import { generatedLines } from './generated-text.ts';
import { exercisedSections, faultsSection } from './run-sections.ts';
import { section } from './sections.ts';
import { findingLabel, findingTexts, questionLines, verdictInWords, verdictStyles } from './verdict.ts';
import { checkedSection, counterexampleSection, violationLines } from './violation.ts';

export function waivedLines({ findings }: Judgement, colors: Colors): string[] {
  return findingTexts(findings.filter(isWaivedCause)).map((text) => colors.faint(`   ${text}`));
}

/** Lists only the labels of the waived findings, for use above a report that describes them in full. */
function waivedLabels({ findings }: Judgement, colors: Colors): string[] {
  const labels = new Set(findings.filter(isWaivedCause).map(findingLabel));
  return labels.size === 0 ? [] : [colors.faint(`   ${[...labels].join(', ')}`)];
}

/** The protocol, and its mutant if there is one: `rooms`, `rooms+ack-before-sync`. */
export function protocolLabel({
  protocol,
  mutant,
}: {
  readonly protocol: string;
  readonly mutant: string | null;
}): string {
  return mutant === null ? protocol : `${protocol}+${mutant}`;
}

/** Scenario, protocol and seed, for a headline. Programs show no protocol, and a shrunk failure has no seed. */
export function runTitle(
  run: Pick<RunResult, 'scenario' | 'protocol' | 'mutant'> & { readonly seed?: string | undefined },
  colors: Colors = noColors,
): string {
  // The seed `defaults` means that the run has no seed.
  const { scenario, protocol, seed = 'defaults' } = run;
  return [
    colors.strong(scenario),
    ...(protocol === 'programs' ? [] : [protocolLabel(run)]),
    ...(seed === 'defaults' ? [] : [`seed ${seed}`]),
  ].join('  ');
}

/** Formats one run: its verdict, its violations, and what it exercised. There is no trailing newline. */
export function runText(run: RunResult & Partial<RunReport>, colors: Colors = noColors): string {
  return [
    runHeadline(run, colors),
    ...waivedLabels(run, colors),
    '',
    ...violationLines({ finding: findingToShow(run), timeline: [], shortTimeline: [], ...run }, colors),
    ...exercisedSections(countersOf(run), colors, false),
    ...section('generated', generatedLines(run.generatedScenario ?? {}), colors.strong),
    ...section('digest', [run.digest], colors.strong),
  ].join('\n');
}

/** A run, or the search of a scenario. */
export interface Pass extends Judgement {
  readonly scenario: string;
  readonly counters: Counters;
}

/** Formats the runs of a passed test: what was checked, and under which faults. There is no trailing newline. */
export function passText(passes: readonly Pass[]): string {
  const scenarios = [...new Set(passes.map(({ scenario }) => scenario))];
  const counters = sumOfCounters(passes.map((pass) => pass.counters));
  const { runs, deliveries, warnings } = counters;
  const judgement = withoutCoverageGaps(mergeAll(passes));
  const verdict = verdictInWords(judgement);
  const title = scenarios.length > 3 ? pluralize(scenarios.length, 'scenario') : scenarios.join(', ');
  return [
    [verdict, title, pluralize(runs, 'run'), pluralize(deliveries, 'delivery', 'deliveries')].join('  '),
    ...waivedLines(judgement, noColors),
    ...section('checked', checkedLines(counters, false), noColors.strong),
    ...faultsSection(counters, noColors),
    ...section('warning', warnings, noColors.warn),
  ].join('\n');
}

export interface CounterexampleTextOptions {
  /** Default: no colours. */
  readonly colors?: Colors | undefined;
  /** The failure file, if there is one. */
  readonly file?: string | undefined;
}

/** A replayed failure: its violation, its timeline, what remains after shrinking, and how to repeat it. */
export function counterexampleText(
  { failure, result, report }: Pick<Replay, 'failure' | 'result' | 'report'>,
  { colors = noColors, file }: CounterexampleTextOptions = {},
): string {
  // A protocol that was passed as an object has no fingerprint and no known file, so the command gets a placeholder.
  const options = failure.fingerprint === '' ? { protocol: 'FILE' } : {};
  const commands = file === undefined ? [] : [commandLine({ command: 'replay', file, options })];
  return [
    runHeadline(result, colors),
    '',
    ...(report === undefined ? questionLines(result, colors) : violationLines(report, colors)),
    ...checkedSection(result, colors),
    ...counterexampleSection(failure, colors),
    ...section('repeat', commands, colors.strong),
  ].join('\n');
}

const noColors = colorsAt(0);

function runHeadline(run: RunResult, colors: Colors): string {
  return `${colors[verdictStyles[run.verdict].color](verdictInWords(run))}  ${runTitle(run, colors)}`;
}

function isWaivedCause(finding: Finding): boolean {
  return !isUnwaived(finding) && finding.causedBy === undefined;
}
