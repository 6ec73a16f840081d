/** Runs the variations of a replayed failure (the same faults with other timing), and saves those that fail. */
import { dirname } from 'node:path';
import type { ExplainedFailure, Failure } from '../failures/failure.ts';
import { failureFileName, fileNamePartsOf } from '../failures/file-names.ts';
import {
  needsVariations,
  type Replay,
  type TriedVariation,
  tryVariations,
  withVariations,
} from '../failures/replay.ts';
import { type ExitCode, exitCodeOfReplay } from '../judge/exit-codes.ts';
import { formatError } from '../scenario/index.ts';
import { describeSeed } from '../simulator/random/index.ts';
import { type PreparedFailure, withErrorsInFile } from './inputs.ts';
import { watchInterruptsDuringRuns } from './interruptible-runs.ts';
import { defaultFolder } from './options.ts';
import { OutputFolder, saveFailure } from './output-folder.ts';
import { type Terminal, toolVersion } from './terminal.ts';

export interface DecidedReplay {
  readonly replayed: Replay;
  /** The path of the failure file that was written for each failing variation. */
  readonly saved: ReadonlyMap<ExplainedFailure, string>;
  /**
   * The path of a newly recorded failure file. It is written if the finding occurred again, but a changed environment
   * made the replay differ from the recorded run.
   */
  readonly recordedAgain: string | undefined;
  readonly exitCode: ExitCode;
}

/**
 * Computes the exit code of a replay. If the replay alone is not decisive, first runs variations: the same faults with
 * other timing. After an interrupt, the result covers only the variations that have finished.
 */
export async function decideReplay(
  opened: PreparedFailure,
  recorded: Replay,
  terminal: Terminal,
): Promise<DecidedReplay> {
  const { file, failure, prepared } = opened;
  const varied = needsVariations(recorded) ? await tryUntilInterrupt(opened, recorded, terminal) : undefined;
  const isInterrupted = varied?.isInterrupted === true;
  const replayed = varied ? withVariations(recorded, varied.tried, isInterrupted) : recorded;
  const folder = failure.expect === 'passed' ? defaultFolder : dirname(file);
  const output = new OutputFolder(folder, (problem) => terminal.log(formatError(problem)), prepared.system.projects);
  const save = (found: Failure, run: string) => {
    const name = failureFileName(found, { ...fileNamePartsOf(prepared), run });
    return output.pathOf(saveFailure(output, name, { ...found, toolVersion }));
  };
  const saved = new Map<ExplainedFailure, string>();
  for (const found of [replayed.variations?.sameFinding, replayed.variations?.newFinding])
    if (found !== undefined) saved.set(found, save(found.failure, describeSeed(found.failure.schedule)));
  const recordedAgain = replayed.recordedAgain && save(replayed.recordedAgain, replayed.result.digest.slice(0, 8));
  const mishaps = { isInterrupted, hasErrors: output.problems.length > 0 };
  const exitCode = exitCodeOfReplay(replayed, mishaps);
  return { replayed, saved, recordedAgain, exitCode };
}

async function tryUntilInterrupt(opened: PreparedFailure, recorded: Replay, terminal: Terminal) {
  const interrupts = await watchInterruptsDuringRuns();
  const variations = tryVariations(recorded, opened.prepared, toolVersion);
  const tried: TriedVariation[] = [];
  try {
    for (;;) {
      terminal.progress(`${opened.file}  the recorded run passes; variation ${tried.length + 1}`);
      const step = interrupts.withInterrupts(() => withErrorsInFile(opened, () => variations.next()));
      if (step === undefined || step.done) return { tried, isInterrupted: step === undefined };
      tried.push(step.value);
    }
  } finally {
    interrupts.stop();
  }
}
