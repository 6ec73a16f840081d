/** `tutti keep`: tests a fix with the current scenario, and saves the failure as a regression test. */
import { basename, dirname, join, resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { createFolder, writeAtomically } from '../../base/files/write.ts';
import { ExitCode, exitCodeOf, mostSevere } from '../../judge/exit-codes.ts';
import { covers, isInDoubt, type Judgement, judgeFix, occursIn } from '../../judge/index.ts';
import { commandLine } from '../../report/command.ts';
import { findingJson } from '../../report/json.ts';
import { keepSummary } from '../../report/replay-summary.ts';
import { replayFact, type ShownFinding } from '../../report/run-summary.ts';
import { fact } from '../../report/summary.ts';
import { summaryText } from '../../report/text.ts';
import { InputError } from '../../scenario/errors.ts';
import { asFound, runSourceOf } from '../../search/failures/failure.ts';
import { prepareFailure, scenarioFileOf, withErrorsInFile } from '../../search/failures/file.ts';
import { availableFileName } from '../../search/failures/file-names.ts';
import { isInstalled } from '../../search/failures/file-paths.ts';
import { failureText } from '../../search/failures/file-text.ts';
import { asRegression, folderToKeepIn, regressionFolderName } from '../../search/failures/regressions.ts';
import { failingReports, replay } from '../../search/failures/replay.ts';
import { boundsOf, type PassedBounds, type TriedVariation, tryVariations } from '../../search/failures/variations.ts';
import type { PreparedScenario } from '../../search/load/prepare.ts';
import { isSameSetting, keyOfSetting, maskedSettingsOf, partHashesOf } from '../../search/load/system-parts.ts';
import { describeSeed } from '../../simulator/random/index.ts';
import { openFailure, type PreparedFailure, rejectUntrustedScenarios } from '../inputs.ts';
import { watchInterruptsDuringRuns } from '../interruptible-runs.ts';
import { defaultFolder, defineCommand, jsonOption, type OptionValues, protocolOption, setOption } from '../options.ts';
import { RerunFiles } from '../rerun-files.ts';
import { type Terminal, toolVersion } from '../terminal.ts';

const keepOptions = {
  protocol: protocolOption,
  set: { ...setOption, help: 'repeat a --set that the failure has recorded (repeatable)' },
  json: jsonOption,
} as const;

type KeepRequest = OptionValues<typeof keepOptions>;

export const keepCommand = defineCommand({
  arguments: [{ syntax: '<files...>', help: 'failure files, after your fix' }],
  options: keepOptions,
  example: 'tutti keep failures/FILE.json',
  details: `Replays the failure, and then runs eight variations: the same faults with other timing.
Harder cases then move the fault to each step of a message's path and to its acknowledgement,
send messages back to back before it, and raise counts, lengths and sizes.
A moved power loss takes all unsynced data. A fault whose connection no longer exists is skipped.
If the adversary has found the bug, it also attacks again.
If none fails, it saves the failure in regressions/ beside the scenario, where tutti explore picks it up.
A pass is no proof: the verdict says how far the runs went.

Exit codes:
  0    passed, and kept
  1    failed: a run has the recorded finding, or another one that is not listed as known
  2    wrong options, or a file that cannot be replayed
  3    inconclusive: the runs do not show that the bug is gone
  4    not deterministic: the replay differs, although nothing has changed
  70   a bug in tutti
  130  interrupted`,
  action: keepFailures,
});

export async function keepFailures(
  files: readonly string[],
  request: KeepRequest,
  terminal: Terminal,
): Promise<ExitCode> {
  rejectUntrustedScenarios(files);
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
  /** `change` describes a harder case or a new attack. */
  readonly variations: readonly Pick<TriedVariation, 'change' | 'verdict'>[];
  readonly bounds: PassedBounds;
  /** They name each fault that was skipped, because its connection no longer exists. */
  readonly warnings: readonly string[];
  readonly failures: readonly object[];
}

async function keepFailure(given: string, request: KeepRequest, terminal: Terminal): Promise<KeepResult> {
  const { protocol, json } = request;
  const opened = openForKeeping(given, request);
  const { file, failure, prepared } = opened;
  const set = request.set && maskedSettingsOf(prepared);
  terminal.progress(`${file}  replaying`);
  const replayed = withErrorsInFile(opened, () => replay(failure, prepared));
  const isDecided = replayed.answer === 'occurs' || isInDoubt(replayed);
  const { tried, isInterrupted } = isDecided
    ? { tried: [], isInterrupted: false }
    : await tryUntilInterrupt(opened, terminal);
  const recorded = failure.finding;
  const variations = tried.filter(({ change }) => change === undefined);
  const harder = tried.filter(({ change }) => change !== undefined);
  const judgement = judgeFix({ recorded, replayed, variations, harder, isInterrupted });
  const files = new RerunFiles(defaultFolder, prepared, terminal);
  const saved = saveFirstOfEachEntry(tried, files, set);
  const command = commandLine({ command: 'keep', file, options: { protocol, set } });
  const shown = saved.length > 0 ? saved : failingReports(replayed).map((report) => ({ report, command }));
  const scenarioFile = scenarioFileOf(opened);
  if (judgement.verdict === 'passed') requireSystemOfFile(opened, request);
  const kept = judgement.verdict === 'passed' ? writeRegression(opened, scenarioFile) : null;
  const explore = commandLine({
    command: 'explore',
    file: isInstalled(scenarioFile) ? 'scenarios' : scenarioFile,
    options: { set },
  });
  const summary = keepSummary(replayed, { judgement, variations, harder, shown, kept, explore, command });
  if (!json) terminal.print(summaryText(summary, terminal.colors));
  const exitCode = exitCodeOf(judgement, { isInterrupted, hasErrors: files.hasErrors });
  return {
    file,
    verdict: judgement.verdict,
    questions: judgement.questions,
    exitCode,
    hasRecordedFinding: occursIn(judgement, recorded),
    kept,
    variations: tried.map(({ change, verdict }) => ({ change, verdict })),
    bounds: boundsOf(tried),
    warnings: [...new Set([replayed, ...tried].flatMap(({ result }) => result.warnings))],
    failures: shown.map((each) => findingJson(each.report, each.command)),
  };
}

/**
 * If shrinking is unfinished, chooses the original run, because a partly shrunk case lists thousands of decisions. An
 * attack of the adversary is the exception: its hundreds of faults miss the bug after the smallest change of timing.
 */
function openForKeeping(given: string, request: KeepRequest): PreparedFailure {
  const opened = openFailure(given, request);
  const { failure } = opened;
  if (failure.expect === undefined) requireRecordedValues(opened);
  return failure.counterexample?.isMinimal || failure.attack ? opened : { ...opened, failure: asFound(failure) };
}

/** Another value could hide the finding, although the project is unchanged. */
function requireRecordedValues({ failure, prepared }: PreparedFailure): void {
  const other = runSourceOf(prepared).set?.find(
    (setting) => !failure.set?.some((recorded) => isSameSetting(recorded, setting)),
  );
  if (other === undefined) return;
  throw InputError.of(
    `--set ${keyOfSetting(other)}`,
    'the failure was not recorded with this value, and a value on the command line is no fix',
    'write the fix into the scenario or the code, and give only the recorded values',
  );
}

/**
 * The system that has passed must be the one that the failure file names without options. A regression test runs
 * without `--set`, so it could never fail if its bug needs such a value. And another protocol is no fix of this one.
 */
function requireSystemOfFile(opened: PreparedFailure, request: KeepRequest): void {
  const { failure, prepared } = opened;
  if (prepared.sets.length === 0 && request.protocol === undefined) return;
  // A protocol that was an object has no file, so only the option can name it.
  const protocol = failure.fingerprint === '' ? request.protocol : undefined;
  const named = prepareFailure({ ...opened, failure: { ...failure, set: [] } }, { protocol });
  const hashesOf = (system: PreparedScenario) => [system.fingerprint, partHashesOf(system)];
  if (!('errors' in named) && isDeepStrictEqual(hashesOf(named), hashesOf(prepared))) return;
  throw InputError.of(
    opened.file,
    'all runs pass, but nothing is kept, because the system is another one without --set and --protocol',
    `write each value into ${prepared.file}, and the fix into the protocol that this file names; then keep it again`,
  );
}

async function tryUntilInterrupt(opened: PreparedFailure, terminal: Terminal) {
  const interrupts = await watchInterruptsDuringRuns();
  const variations = tryVariations(opened.failure, opened.prepared);
  const tried: TriedVariation[] = [];
  try {
    for (;;) {
      terminal.progress(`${opened.file}  variation ${tried.length + 1}`);
      const next = interrupts.withInterrupts(() => withErrorsInFile(opened, () => variations.next()));
      if (next === undefined || next.done) return { tried, isInterrupted: next === undefined };
      tried.push(next.value);
    }
  } finally {
    interrupts.stop();
  }
}

interface SavedVariation extends ShownFinding {
  readonly command: string;
}

function saveFirstOfEachEntry(
  tried: readonly TriedVariation[],
  files: RerunFiles,
  set: KeepRequest['set'],
): readonly SavedVariation[] {
  const saved: SavedVariation[] = [];
  for (const { found, change = 'the same faults, with other timing' } of tried) {
    if (found === undefined) continue;
    const { failure, report } = found;
    if (saved.some((earlier) => covers(earlier.report.finding, failure.finding))) continue;
    const file = files.save(failure, describeSeed(failure.case));
    const facts = [...fact('Variation', [change]), ...replayFact(file, { set })];
    saved.push({ report, facts, command: commandLine({ command: 'replay', file, options: { set } }) });
  }
  return saved;
}

/** Returns the path of the regression file. */
function writeRegression({ file, failure, prepared }: PreparedFailure, scenarioFile: string): string {
  const folder = folderToKeepIn(scenarioFile);
  const regression = asRegression(failure, prepared);
  const isInPlace = basename(dirname(resolve(file))) === regressionFolderName;
  const name = basename(file).replace(/(\.json)?$/, '.json');
  const kept = isInPlace ? file : join(folder, availableFileName(folder, name, regression));
  // Unlike the files in `failures`, a regression file is part of the project's source. So do not mark its path as
  // tutti's output.
  createFolder(dirname(kept));
  writeAtomically(kept, [failureText(regression, kept)]);
  return kept;
}
