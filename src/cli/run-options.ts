/** The options of `tutti run`, and the check that the files they name can be written. */

import { InputError } from '../api/inputs.ts';
import { formatCount } from '../report/index.ts';
import { type OptionValues, optionGroup, runAndExploreOptions } from './options.ts';
import type { OutputFolder } from './output-folder.ts';
import { inputFilesOf, pictureFiles, pictureOptions, requireDistinctFiles } from './pictures.ts';
import { type Reporter, reporterOption, reportFiles } from './reporters.ts';
import type { RunPlan } from './run-plan.ts';
import { traceFiles, traceOptions } from './trace-file.ts';

export const runOptions = {
  ...runAndExploreOptions,
  ...optionGroup('Output:', {
    reporter: reporterOption,
  }),
  ...optionGroup('Files of a single run:', {
    ...traceOptions,
    ...pictureOptions,
  }),
} as const;

export type RunRequest = OptionValues<typeof runOptions>;

/**
 * Checks the output files of `tutti run`.
 * @throws InputError if an option such as `--trace` needs a single run but the command makes several, or if an output
 * would overwrite another file.
 */
export function checkOutputs(
  { regressions, scenarios, runCount: runs }: RunPlan,
  options: RunRequest,
  reporters: ReadonlySet<Reporter>,
  output: OutputFolder,
): void {
  const outputs = [...traceFiles(options), ...pictureFiles(options)];
  const [option] = outputs[0] ?? [];
  if (option !== undefined && runs !== 1) {
    const message = `${option === 'trace' ? 'a trace' : 'this file'} can hold only one run, but this command makes ${formatCount(runs)} runs`;
    throw InputError.of(
      `--${option}`,
      message,
      `give one scenario and one seed${option === 'html' ? ', or use --reporter html' : ''}`,
    );
  }
  const reports = [...reporters].flatMap((reporter) => reportFiles()[reporter] ?? []);
  requireDistinctFiles(
    [...outputs, ...reports.map((name) => ['reporter', output.pathOf(name)] as const)],
    [...regressions, ...scenarios].flatMap(({ prepared }) => inputFilesOf(prepared)),
  );
}
