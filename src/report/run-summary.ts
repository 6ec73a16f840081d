/** The summary of a single run. The API, `replay` and `keep` add their own facts and outcome to it. */

import { isSameKey } from '../contract/finding-key.ts';
import {
  covers,
  type Finding,
  findingsWithEntry,
  isUnwaived,
  type Judgement,
  mergeAll,
  nameOfEntry,
  withoutCoverageGaps,
} from '../judge/index.ts';
import { type FailureReport, nameOfRun, type RunResult } from '../run/index.ts';
import { type Counters, sumOfCounters } from '../search/totals/counters.ts';
import { countersOf } from '../search/totals/of-run.ts';
import type { CommandCall } from './arguments.ts';
import { blockOf } from './block.ts';
import { checkedFacts, questionFacts, warningFacts } from './checked-facts.ts';
import { commandLine } from './command.ts';
import { pluralize } from './format.ts';
import { isAboutTime, latencyFacts } from './latency.ts';
import { type Fact, fact, type Summary } from './summary.ts';

export interface ShownFinding {
  readonly report: FailureReport;
  /** The facts of its block. */
  readonly facts?: readonly Fact[];
  /** Whether its block may have more than 40 lines. */
  readonly hasAllRows?: boolean | undefined;
}

interface RunParts extends Partial<Pick<Summary, 'counts' | 'facts' | 'next'>> {
  /** The findings that get a block. All others are only named. */
  readonly shown: readonly ShownFinding[];
  /** Replaces the run's figures in the verdict line. */
  readonly outcome?: string | undefined;
  /** Default: those of the run. */
  readonly counters?: Counters;
  readonly isVerbose?: boolean | undefined;
}

export function runSummary(run: RunResult, parts: RunParts): Summary {
  const { shown, counts = [], facts = [], next, outcome = figuresOf(run), isVerbose = false } = parts;
  const { verdict, scenario } = run;
  const counters = parts.counters ?? countersOf(run);
  return {
    findings: shown.map((each) => blockOf(each.report, each.facts, each.hasAllRows)),
    counts,
    facts: [
      ...fact('Also', entryNames(unshownFindings(run, shown))),
      ...waivedFacts(run),
      ...(verdict !== 'failed' || isVerbose ? checkedFacts(counters, isVerbose) : failureFacts(run, counters)),
      ...facts,
      ...questionFacts(run),
    ],
    next,
    verdict: { verdict, subject: scenario, outcome },
  };
}

function failureFacts({ findings }: Judgement, counters: Counters): Fact[] {
  return [...(findings.some(isAboutTime) ? latencyFacts(counters) : []), ...warningFacts(counters)];
}

function figuresOf(run: RunResult): string {
  const { length } = entryNames(findingsWithEntry(run.findings).filter(isUnwaived));
  const figure = length > 0 ? pluralize(length, 'finding') : pluralize(run.deliveries, 'delivery', 'deliveries');
  // A shrunk run has no seed.
  return run.seed === 'defaults' ? figure : `${figure}, ${nameOfRun(run)}`;
}

function unshownFindings({ findings }: Judgement, shown: readonly ShownFinding[]): readonly Finding[] {
  const isShown = (other: Finding) =>
    shown.some(({ report: { finding } }) => covers(finding, other) || isSameKey(other.causedBy?.key, finding.key));
  return findingsWithEntry(findings).filter((finding) => isUnwaived(finding) && !isShown(finding));
}

function waivedFacts({ findings }: Judgement): Fact[] {
  const waived = findingsWithEntry(findings).filter((finding) => !isUnwaived(finding));
  return [
    ...fact('Expected', entryNames(waived.filter(({ waiver }) => waiver?.by === 'expect'))),
    ...fact('Known', entryNames(waived.filter(({ waiver }) => waiver?.by !== 'expect')), 'warning'),
  ];
}

function entryNames(findings: readonly Finding[]): string[] {
  return [...new Set(findings.map(nameOfEntry))];
}

export function replayFact(file: string, options: CommandCall['options'] = {}): Fact[] {
  return fact('Replay', [commandLine({ command: 'replay', file, options })], 'command');
}

/** A run, or the search of a scenario. */
export interface PassedResult extends Judgement {
  readonly scenario: string;
  readonly counters: Counters;
}

/** Sums up all that one test of vitest has seen pass. */
export function passSummary(passes: readonly PassedResult[]): Summary {
  const scenarios = [...new Set(passes.map(({ scenario }) => scenario))];
  const counters = sumOfCounters(passes.map((pass) => pass.counters));
  const judgement = withoutCoverageGaps(mergeAll(passes));
  return {
    findings: [],
    counts: [],
    facts: [...waivedFacts(judgement), ...checkedFacts(counters, false)],
    verdict: {
      verdict: judgement.verdict,
      subject: scenarios.length === 1 ? scenarios.join('') : pluralize(scenarios.length, 'scenario'),
      outcome: `${pluralize(counters.deliveries, 'delivery', 'deliveries')}, in ${pluralize(counters.runs, 'run')}`,
    },
  };
}
