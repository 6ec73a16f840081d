/** `tutti keep`: proves a fix with the current scenario, and saves the failure as a regression test. */
import { basename, dirname, join } from 'node:path';
import { createFolder, writeAtomically } from '../../base/files/write.ts';
import { ExitCode, exitCodeOfReplay, mostSevere } from '../../judge/exit-codes.ts';
import { covers, isInDoubt, type Judgement, judgeFix, occursIn } from '../../judge/index.ts';
import { commandLine } from '../../report/command.ts';
import { findingJson } from '../../report/json.ts';
import { failingReports, keepSummary } from '../../report/replay-summary.ts';
import { replayFact, type ShownFinding } from '../../report/run-summary.ts';
import { fact } from '../../report/summary.ts';
import { summaryText } from '../../report/text.ts';
import { changesSinceRecording } from '../../search/failures/changes.ts';
import { isInRegressionFolder } from '../../search/failures/file.ts';
import { availableFileName } from '../../search/failures/file-names.ts';
import { failureText } from '../../search/failures/file-text.ts';
import { asRegression, folderToKeepIn, ownScenarioFile } from '../../search/failures/regressions.ts';
import { replay } from '../../search/failures/replay.ts';
import { type TriedVariation, tryVariations } from '../../search/failures/variations.ts';
import { describeSeed } from '../../simulator/random/index.ts';
import { openFailure, type PreparedFailure, withErrorsInFile } from '../inputs.ts';
import { watchInterruptsDuringRuns } from '../interruptible-runs.ts';
import { defaultFolder, defineCommand, jsonOption, type OptionValues, protocolOption } from '../options.ts';
import { RerunFiles } from '../rerun-files.ts';
import { type Terminal, toolVersion } from '../terminal.ts';

const keepOptions = { protocol: protocolOption, json: jsonOption } as const;

type KeepRequest = OptionValues<typeof keepOptions>;

export const keepCommand = defineCommand({
  arguments: [{ syntax: '<files...>', help: 'failure files of fixed bugs' }],
  options: keepOptions,
  example: 'tutti keep failures/FILE.json',
  details: `Replays the failure, and then runs eight variations: the same faults with other timing.
Harder variations then move the fault to each step of a message's path, and raise counts, lengths and sizes.
If all pass, it saves the failure in regressions/ beside the scenario, where tutti explore picks it up.

Exit codes:
  0    passed, and kept
  1    failed: the recorded finding still occurs, in the run or in a variation
  2    wrong options, or a file that cannot be replayed
  3    inconclusive: the runs do not show that the bug is gone
  4    there is only another finding that is not listed as known
  70   a bug in tutti
  130  interrupted`,
  action: keepFailures,
});

export async function keepFailures(
  files: readonly string[],
  request: KeepRequest,
  terminal: Terminal,
): Promise<ExitCode> {
  const results: KeepResult[] = [];
  for (const file of files) {
    if (results.at(-1)?.exitCode === ExitCode.interrupted) break;
    if (results.length > 0 && !request.json) terminal.print('');
    results.push(await keepFailure(file, request, terminal));
  }
  const exitCode = mostSevere(results.map((each) => each.exitCode));
  if (request.json) terminal.print(JSON.stringify({ toolVersion, exitCode, files: results }, undefined, 2));
  return exitCode;
}

interface KeepResult extends Pick<Judgement, 'verdict' | 'questions'> {
  readonly file: string;
  readonly exitCode: ExitCode;
  readonly hasRecordedFinding: boolean;
  /** The path of the regression file. */
  readonly kept: string | null;
  /** `change` describes a harder variation. */
  readonly variations: readonly Pick<TriedVariation, 'change' | 'verdict'>[];
  readonly failures: readonly object[];
}

async function keepFailure(given: string, { protocol, json }: KeepRequest, terminal: Terminal): Promise<KeepResult> {
  const opened = openFailure(given, { ...(protocol !== undefined && { protocol }) }, asRegression);
  const { file, failure, prepared } = opened;
  terminal.progress(`${file}  replaying`);
  const replayed = withErrorsInFile(opened, () => replay(failure, prepared));
  const isDecided = replayed.hasRecordedFinding || isInDoubt(replayed);
  const { tried, isInterrupted } = isDecided
    ? { tried: [], isInterrupted: false }
    : await tryUntilInterrupt(opened, terminal);
  const recorded = failure.violation;
  const variations = tried.filter(({ change }) => change === undefined);
  const harder = tried.filter(({ change }) => change !== undefined);
  // Compare with the original failure, because a regression does not record its environment.
  const changes = changesSinceRecording({ ...opened.original, edits: failure.edits }, prepared);
  const { isOnlyEnvironment } = changes;
  const judgement = judgeFix({ recorded, replayed, variations, harder, isInterrupted, isOnlyEnvironment });
  const files = new RerunFiles(defaultFolder, prepared, terminal);
  const saved = saveFirstOfEachEntry(tried, files);
  const command = commandLine({ command: 'keep', file, options: { protocol } });
  const shown = saved.length > 0 ? saved : failingReports(replayed).map((report) => ({ report, command }));
  const kept = judgement.verdict === 'passed' ? writeRegression(opened, protocol) : null;
  const explore = commandLine({ command: 'explore', file: ownScenarioFile(prepared.scenarioFile) ?? 'scenarios' });
  const summary = keepSummary(replayed, { judgement, variations, harder, changes, shown, kept, explore, command });
  if (!json) terminal.print(summaryText(summary, terminal.colors));
  const hasRecordedFinding = occursIn(judgement, recorded);
  const exitCode = exitCodeOfReplay(
    { ...judgement, hasRecordedFinding },
    { isInterrupted, hasErrors: files.hasErrors },
  );
  return {
    file,
    verdict: judgement.verdict,
    questions: judgement.questions,
    exitCode,
    hasRecordedFinding,
    kept,
    variations: tried.map(({ change, verdict }) => ({ change, verdict })),
    failures: shown.map((each) => findingJson(each.report, each.command)),
  };
}

async function tryUntilInterrupt(opened: PreparedFailure, terminal: Terminal) {
  const interrupts = await watchInterruptsDuringRuns();
  const variations = tryVariations(opened.failure, opened.prepared);
  const tried: TriedVariation[] = [];
  try {
    for (;;) {
      terminal.progress(`${opened.file}  variation ${tried.length + 1}`);
      const step = interrupts.withInterrupts(() => withErrorsInFile(opened, () => variations.next()));
      if (step === undefined || step.done) return { tried, isInterrupted: step === undefined };
      tried.push(step.value);
    }
  } finally {
    interrupts.stop();
  }
}

interface SavedVariation extends ShownFinding {
  readonly command: string;
}

function saveFirstOfEachEntry(tried: readonly TriedVariation[], files: RerunFiles): readonly SavedVariation[] {
  const saved: SavedVariation[] = [];
  for (const { found, change = 'the same faults, with other timing' } of tried) {
    if (found === undefined) continue;
    const { failure, report } = found;
    if (saved.some((earlier) => covers(earlier.report.finding, failure.violation))) continue;
    const file = files.save(failure, describeSeed(failure.schedule));
    const facts = [...fact('Variation', [change]), ...replayFact(file)];
    saved.push({ report, facts, command: commandLine({ command: 'replay', file }) });
  }
  return saved;
}

/** Returns the path of the regression file. */
function writeRegression({ file, failure, prepared }: PreparedFailure, protocol: string | undefined): string {
  const scenarioFile = ownScenarioFile(prepared.scenarioFile);
  const folder = folderToKeepIn(scenarioFile);
  const { scenarioFile: _, ...withoutScenario } = failure;
  const regression = {
    ...(scenarioFile === undefined ? withoutScenario : failure),
    ...(protocol !== undefined && { protocol }),
  };
  const kept = isInRegressionFolder(file)
    ? file
    : join(folder, availableFileName(folder, basename(file).replace(/(\.json)?$/, '.json'), regression));
  // Unlike the files in `failures`, a regression file is part of the project's source. So do not mark its path as
  // tutti's output.
  createFolder(dirname(kept));
  writeAtomically(kept, [failureText(regression)]);
  return kept;
}
