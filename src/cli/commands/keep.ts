/** `tutti keep`: replays a failure with the current scenario to verify a fix, and saves it as a regression test. */
import { basename, dirname, join, relative, sep } from 'node:path';
import { changesSinceRecording } from '../../failures/changes.ts';
import { isInRegressionFolder, regressionFolderName, regressionFoldersOf } from '../../failures/file.ts';
import { availableFileName } from '../../failures/file-names.ts';
import { failureText } from '../../failures/file-text.ts';
import { asRegression } from '../../failures/regressions.ts';
import { replay } from '../../failures/replay.ts';
import { createFolder, writeAtomically } from '../../files/write.ts';
import { ExitCode, mostSevere } from '../../judge/exit-codes.ts';
import { commandLine, replayText } from '../../report/index.ts';
import { openFailure, withErrorsInFile } from '../inputs.ts';
import { defineCommand, type OptionValues, protocolOption } from '../options.ts';
import { type Terminal, toolVersion } from '../terminal.ts';
import { decideReplay } from '../variations.ts';

const keepOptions = { protocol: protocolOption } as const;

type KeepRequest = OptionValues<typeof keepOptions>;

export const keepCommand = defineCommand({
  arguments: [{ syntax: '<files...>', help: 'failure files of fixed bugs' }],
  options: keepOptions,
  example: 'tutti keep failures/FILE.json',
  details: `Replays the failure with the scenario's current programs, and then runs variations: the same faults with other timing.
If all pass, it saves the failure in regressions/ beside the scenario, where tutti explore picks it up.

Exit codes:
  0    passed, and kept
  1    failed: the recorded finding still occurs, in the run or in a variation
  2    wrong options, or a file that cannot be replayed
  3    inconclusive: the runs do not show that the bug is gone
  4    there is a different finding, which is not listed as known
  70   a bug in tutti
  130  interrupted`,
  action: keepFailures,
});

export async function keepFailures(
  files: readonly string[],
  request: KeepRequest,
  terminal: Terminal,
): Promise<ExitCode> {
  const codes: ExitCode[] = [];
  for (const file of files)
    if (!codes.includes(ExitCode.interrupted)) codes.push(await keepFailure(file, request, terminal));
  return mostSevere(codes);
}

async function keepFailure(given: string, { protocol }: KeepRequest, terminal: Terminal): Promise<ExitCode> {
  const opened = openFailure(given, { ...(protocol !== undefined && { protocol }) }, asRegression);
  const { file, failure, prepared } = opened;
  terminal.progress(`${file}  replaying`);
  const recorded = withErrorsInFile(opened, () => replay(failure, prepared));
  // If the replay passes although only the environment has changed, that does not prove a fix. To detect this case,
  // compare with the original failure file, because a regression file does not record the environment.
  const changes = changesSinceRecording(opened.original, prepared);
  const hasOtherPrograms = changes.changedScenario?.sections.some((name) => name === 'programs' || name === 'compose');
  const isUnfixed = changes.isOnlyEnvironment && !hasOtherPrograms;
  const { replayed, saved, exitCode } = await decideReplay(
    opened,
    { ...recorded, ...(isUnfixed && changes) },
    terminal,
  );
  let next = 'nothing was kept';
  if (exitCode === ExitCode.ok) {
    const scenarioFile = ownScenarioFile(prepared.scenarioFile);
    const folder =
      scenarioFile === undefined ? join('scenarios', regressionFolderName) : regressionFoldersOf(scenarioFile)[0];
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
    next = `kept as ${kept}: commit it; it runs with ${commandLine({ command: 'explore', file: scenarioFile ?? 'scenarios' })}`;
  }
  terminal.print(replayText(replayed, { colors: terminal.colors, file, protocol, toolVersion, saved, next }));
  return exitCode;
}

/** Returns undefined for a scenario inside `node_modules`, because a regression saved there would be lost. */
function ownScenarioFile(file: string | undefined): string | undefined {
  return file === undefined || relative('.', file).split(sep).includes('node_modules') ? undefined : file;
}
