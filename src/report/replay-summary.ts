/** The summaries of the commands that repeat a failure file: `replay`, `replay --shrink` and `keep`. */

import { groupBy, itemAt } from '../base/lists.ts';
import { describeKeyUnder } from '../checker/index.ts';
import {
  type EntryId,
  incomplete,
  isInDoubt,
  type Judgement,
  judgementOf,
  merge,
  nameOfEntry,
  occursIn,
} from '../judge/index.ts';
import { faultsOf } from '../scenario/index.ts';
import type { Changes } from '../search/failures/changes.ts';
import {
  type Counterexample,
  type ExplainedFailure,
  type Failure,
  failingRungOf,
  missesPercentile,
} from '../search/failures/failure.ts';
import type { RecheckChoices } from '../search/failures/recheck.ts';
import type { Replay } from '../search/failures/replay.ts';
import { boundsOf, type PassedBounds, type TriedVariation } from '../search/failures/variations.ts';
import { describeRung } from '../search/plan/index.ts';
import { sumOfCounters } from '../search/totals/counters.ts';
import { countersOf } from '../search/totals/of-run.ts';
import { blockOf } from './block.ts';
import { shrunkSizesText, sizeFacts } from './bounds.ts';
import { changeFacts, restoreFacts } from './change-facts.ts';
import { commandLine } from './command.ts';
import { formatCount, pluralize } from './format.ts';
import { replayFact, runSummary, type ShownFinding } from './run-summary.ts';
import { type Fact, fact, type Summary } from './summary.ts';

interface ReplayParts {
  readonly shown: readonly ShownFinding[];
  /** The command of this replay. */
  readonly command?: string | undefined;
  readonly next?: string | undefined;
  readonly isVerbose?: boolean | undefined;
}

export function replaySummary(replay: Replay, parts: ReplayParts): Summary {
  const { shown, command, next, isVerbose } = parts;
  const { failure, answer, changes } = replay;
  const isUnexplained = changes.changed === 'nothing';
  const facts = [
    ...(isUnexplained && answer === 'occurs' ? sizeFacts(failure) : []),
    ...recordedFacts(replay, replay),
    ...changeFacts(changes, failure),
    ...(answer === 'occurs' || command === undefined ? [] : restoreFacts(changes, command)),
    ...fact('Differs', isUnexplained || isVerbose ? divergenceLines(replay) : [], 'warning'),
    ...(isVerbose ? neededFacts(failure.counterexample) : []),
  ];
  const run = { ...replay.result, ...judgementOf(replay) };
  return runSummary(run, { shown, facts, next, outcome: outcomeOfReplay(replay), isVerbose });
}

/**
 * The next step after the replay of one file. `keep` tests a fix, and a search gives another finding its own file, which
 * `keep` and `accept` need. If a change has not helped, the run's details may show why.
 */
export function commandAfterReplay(replay: Replay, file: string, choices: RecheckChoices): string | undefined {
  const { answer, changes, failure, finding, result, verdict } = replay;
  const { protocol, set } = choices;
  if (verdict !== 'failed')
    return isInDoubt(replay) ? undefined : commandLine({ command: 'keep', file, options: { protocol, set } });
  if (answer !== 'occurs') {
    const options = { protocol: protocol ?? failure.protocol, mutant: failure.mutant, set };
    return failure.scenario && commandLine({ command: 'explore', file: failure.scenario, options });
  }
  if (changes.changed !== 'system') return undefined;
  const details = result.protocol === 'programs' ? { logs: true } : { until: `${finding?.event}` };
  return commandLine({ command: 'replay', file, options: { ...choices, ...details } });
}

const onlyAnotherFinding = 'the recorded finding does not occur, but another one does';

function outcomeOfReplay({ verdict, answer, changes, divergence }: Replay): string {
  if (answer === 'occurs') {
    const isSameRun = changes.changed !== 'system' && divergence === undefined;
    return isSameRun ? 'reproduced' : 'the recorded finding still occurs';
  }
  if (answer === 'not-deterministic') return 'the run is not deterministic';
  if (verdict === 'failed') return onlyAnotherFinding;
  return answer === 'gone' ? 'this run no longer fails, but one run proves little' : 'the case cannot run as recorded';
}

/** Names the recorded finding if no block shows it. */
function recordedFacts(judgement: Judgement, { failure, result, isKnown }: Replay): Fact[] {
  const { finding, otherKeys = [], found } = failure;
  if (occursIn(judgement, finding))
    return fact('Note', isKnown ? ['`known` accepts this finding in a search, but not in a replay'] : []);
  const recorded = nameOfEntry(finding);
  if (judgement.verdict !== 'failed') return fact('Recorded', [recorded]);
  const others = [...otherKeys, ...(found?.otherKeys ?? [])].map((key) => describeKeyUnder(result.guarantees.to, key));
  return [
    ...fact('Recorded', [recorded, ...[...new Set(others)].map((other) => `and ${other}`)]),
    ...fact('Note', ['A bad fix can turn one symptom into another, so fix or accept each other finding too.']),
  ];
}

function divergenceLines({ divergence }: Replay): string[] {
  if (divergence === undefined) return [];
  const { after, by } = divergence;
  return [
    by - after > 1 ? `between events ${formatCount(after)} and ${formatCount(by)}` : `from event ${formatCount(by)}`,
  ];
}

/** The faults, operations and random choices that remain after shrinking. */
export function neededFacts(counterexample: Counterexample | undefined): Fact[] {
  if (!counterexample?.isMinimal) return [];
  const { elements, values = [] } = counterexample;
  const lines = [...elements.map(({ description }) => description), ...values];
  return fact('Needs', lines.length === 0 ? ['no fault and no operation'] : firstLines(lines));
}

const maxLines = 10;

function firstLines(lines: readonly string[]): readonly string[] {
  if (lines.length <= maxLines) return lines;
  return [...lines.slice(0, maxLines), `and ${formatCount(lines.length - maxLines)} more`];
}

interface KeepParts {
  /** The judgement of all runs together. */
  readonly judgement: Judgement;
  readonly variations: readonly TriedVariation[];
  readonly harder: readonly TriedVariation[];
  readonly shown: readonly ShownFinding[];
  /** The path of the regression file. */
  readonly kept: string | null;
  /** The command that runs the regressions. */
  readonly explore: string;
  readonly command: string;
}

const maxGaps = 3;

export function keepSummary(replay: Replay, parts: KeepParts): Summary {
  const { judgement, variations, harder, shown, kept, explore, command } = parts;
  const { changes } = replay;
  const recorded = replay.failure.finding;
  const counts = Object.entries({ replay: [replay], 'other timing': variations, harder })
    .filter(([, runs]) => runs.length > 0)
    .map(([name, runs]) => ({ name, text: tally(runs.map((run) => resultOfVariation(run, recorded))) }));
  const isInconclusive = judgement.verdict === 'inconclusive';
  const gaps = new Set(
    [...variations, ...harder].flatMap(({ verdict, questions }) =>
      verdict === 'inconclusive' ? itemAt(questions, 0).reason : [],
    ),
  );
  const facts = [
    ...recordedFacts(judgement, replay),
    ...changeFacts(changes, replay.failure),
    ...(isInconclusive ? restoreFacts(changes, command) : []),
    ...fact('Untested', judgement.verdict === 'failed' ? [] : [...gaps].slice(0, maxGaps), 'warning'),
    ...fact('Commit', kept === null ? [] : [kept], 'command'),
  ];
  const next = kept === null ? undefined : explore;
  const outcome = outcomeOfKeep(judgement, replay, boundsOf([...variations, ...harder]));
  const results = [replay, ...variations, ...harder].map(({ result }) => result);
  const counters = sumOfCounters(results.map((result) => countersOf(result)));
  return runSummary({ ...replay.result, ...judgement }, { shown, counts, counters, facts, next, outcome });
}

function resultOfVariation(run: Judgement, recorded: EntryId): string {
  if (occursIn(run, recorded)) return 'failed';
  return run.verdict === 'failed' ? 'with another finding' : run.verdict;
}

function outcomeOfKeep(judgement: Judgement, { answer, failure }: Replay, bounds: PassedBounds): string {
  if (judgement.verdict === 'passed') return `the change passes ${boundsText(bounds)}`;
  if (judgement.verdict === 'inconclusive') return 'the runs do not show that the bug is gone';
  if (answer === 'occurs') return 'the recorded finding still occurs';
  return occursIn(judgement, failure.finding) ? 'a variation still has the recorded finding' : onlyAnotherFinding;
}

function boundsText({ variations, messages, factor, rung }: PassedBounds): string {
  if (rung !== undefined) return `${pluralize(variations, 'variation')}, with samples up to ${describeRung(rung)}`;
  const most = factor > 1 ? `${formatCount(factor)} times the messages` : pluralize(messages, 'message');
  return `${pluralize(variations, 'variation')}${messages > 0 ? `, with up to ${most}` : ''}`;
}

/** Such as `7 passed, 1 failed`. */
export function tally(words: readonly string[]): string {
  return groupBy(words, (word) => word)
    .map((group) => `${formatCount(group.length)} ${group[0]}`)
    .join(', ');
}

interface ShrinkParts {
  readonly changes: Changes;
  /** The file with the shrunk failure, unless it could not be written. */
  readonly out: string | undefined;
  readonly isInterrupted: boolean;
}

/** An interrupted shrinker has no `report`. */
export function shrinkSummary(
  { failure, report }: Pick<ExplainedFailure, 'failure'> & Partial<ExplainedFailure>,
  { changes, out, isInterrupted }: ShrinkParts,
): Summary {
  const { counterexample, name, finding } = failure;
  // The recorded finding is never waived, even if the scenario expects it.
  const { verdict } = merge({ findings: [{ ...finding, waiver: null }] });
  const facts = [
    ...sizeFacts(failure),
    ...neededFacts(counterexample),
    ...(out === undefined ? [] : replayFact(out, { set: failure.set })),
  ];
  const options = { shrink: true, set: failure.set };
  const isUnfinished = counterexample === undefined ? isInterrupted : !counterexample.isMinimal;
  const canContinue = out !== undefined && isUnfinished;
  return {
    findings: report === undefined ? [] : [blockOf(report, facts)],
    counts: [],
    facts: [...(report === undefined ? facts : []), ...changeFacts(changes, failure)],
    next: canContinue ? commandLine({ command: 'replay', file: out, options }) : undefined,
    verdict: { verdict, subject: name, outcome: outcomeOfShrink(failure) },
  };
}

function outcomeOfShrink({ counterexample, bisection, sharedRunDigest, finding, case: given }: Failure): string {
  const { tests, workload } = given;
  if (missesPercentile(finding))
    return `shrunk to ${pluralize(faultsOf(given).length, 'fault')}; a percentile needs all the messages`;
  if (counterexample === undefined && bisection !== undefined)
    return `partly shrunk to ${describeRung(failingRungOf(bisection))}`;
  if (counterexample === undefined && sharedRunDigest !== undefined)
    return `partly shrunk to ${tests.length > 0 ? pluralize(tests.length, 'test') : pluralize(workload.broadcasts, 'message')}`;
  if (counterexample === undefined) return 'not shrunk, because no simpler case that fits into a file has failed';
  const { runs, isMinimal } = counterexample;
  return `${isMinimal ? 'shrunk' : 'partly shrunk'} ${shrunkSizesText(counterexample)}, in ${pluralize(runs, 'run')}`;
}

/** `replay --shrink` has no result, because Ctrl-C came first, after this many runs. */
export function unshrunkSummary(file: string, runs: number): Summary {
  const { verdict } = merge({ questions: [incomplete] });
  const effort =
    runs === 0 ? 'before its first run had ended' : `after ${pluralize(runs, 'run')}, and no shorter one has failed`;
  return {
    findings: [],
    counts: [],
    facts: [],
    next: commandLine({ command: 'replay', file }),
    verdict: { verdict, subject: 'shrink', outcome: `interrupted ${effort}` },
  };
}
