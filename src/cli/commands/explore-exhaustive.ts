/** `explore --exhaustive`: tries every order of events, up to a number of deviations from the default order. */

import { availableParallelism } from 'node:os';
import { InputError } from '../../api/inputs.ts';
import { itemAt } from '../../base/lists.ts';
import { availableFileName, failureFileName, fileNamePartsOf } from '../../failures/file-names.ts';
import { failureText } from '../../failures/file-text.ts';
import { replay } from '../../failures/replay.ts';
import { asScenarioError } from '../../harness/prepare.ts';
import { type ExitCode, exitCodeOf } from '../../judge/exit-codes.ts';
import { judgeExhaustiveSearch, judgeRun } from '../../judge/index.ts';
import {
  type CommandCall,
  type ExhaustiveReport,
  exhaustiveJson,
  exhaustiveText,
  pluralize,
} from '../../report/index.ts';
import { SetupError } from '../../run/index.ts';
import { formatError } from '../../scenario/index.ts';
import { ignoredSections } from '../../search/exhaustive/deviations.ts';
import { defaultOptions } from '../../search/explore.ts';
import { type SearchProgress, type SearchResult, searchExhaustively } from '../../search/search-exhaustively.ts';
import { errorJson } from '../errors.ts';
import { planScenarios } from '../inputs.ts';
import {
  allowOnly,
  defaultFolder,
  folderOption,
  jsonOption,
  maxWorkers,
  type OptionValues,
  optionGroup,
  parseCount,
  scenarioOptions,
  workersOption,
} from '../options.ts';
import { OutputFolder } from '../output-folder.ts';
import { stopSignals, type Terminal, toolVersion, watchInterrupts } from '../terminal.ts';

export const exhaustiveOptions = optionGroup('Exhaustive search:', {
  exhaustive: { help: 'instead of seeds, try every order of events in one tiny scenario' },
  deviations: {
    short: 'd',
    value: 'count',
    help: 'maximum number of delayed or lost packets, crashes and power losses per run (default: 2)',
  },
});

/** All options that apply to `--exhaustive`. */
const applicableOptions = {
  ...exhaustiveOptions,
  ...scenarioOptions,
  workers: workersOption,
  out: folderOption,
  json: jsonOption,
} as const;

export type ExhaustiveRequest = OptionValues<typeof applicableOptions>;

const defaultDeviations = 2;

export async function exploreExhaustively(
  files: readonly string[],
  request: ExhaustiveRequest,
  terminal: Terminal,
): Promise<ExitCode> {
  allowOnly(request, 'exhaustive', Object.keys(applicableOptions));
  const deviations =
    request.deviations === undefined ? defaultDeviations : parseCount('--deviations', request.deviations, 0, 9);
  const workers =
    request.workers === undefined ? availableParallelism() : parseCount('--workers', request.workers, 0, maxWorkers);
  const { regressions, scenarios } = planScenarios(files, request);
  const [scenario] = scenarios;
  if (scenario === undefined || scenarios.length + regressions.length > 1) {
    throw InputError.of('--exhaustive', 'searches one scenario at a time', 'give one scenario file');
  }
  const { prepared } = scenario;
  const output = new OutputFolder(request.out ?? defaultFolder, (problem) => terminal.log(formatError(problem)));
  if (request.out !== undefined) output.requireWritable();
  const interrupts = watchInterrupts(stopSignals);
  const startedMs = performance.now();
  try {
    const result = await searchExhaustively(prepared, {
      deviations,
      workers,
      toolVersion,
      heartbeatTimeoutMs: defaultOptions.heartbeatTimeoutMs,
      deadline: interrupts.deadline,
      onOutput: (text) => terminal.log(text.trimEnd()),
      onProgress: (progress) => terminal.progress(`${prepared.scenario.name}  ${describeProgress(progress)}`),
    });
    const wallMs = performance.now() - startedMs;
    const { scenario, system, mutant = null } = prepared;
    const ignored = ignoredSections(prepared);
    const notes =
      ignored.length === 0 ? [] : [`--exhaustive ignores these parts of the scenario: ${ignored.join(', ')}`];
    const labels = { scenario: scenario.name, protocol: system.name, model: scenario.model, mutant, notes };
    const found = saveFailures(result, output);
    const { expect } = scenario;
    const failures = found.map(({ replay }) => judgeRun(replay.result, expect));
    const judgement = judgeExhaustiveSearch({ ...result, failures, expect });
    const searched = { ...labels, ...judgement, result, deviations, workers, wallMs, found };
    const exitCode = exitCodeOf(judgement, {
      isInterrupted: result.isInterrupted,
      hasErrors: output.problems.length > 0,
    });
    if (request.json) {
      const errors = output.problems.map(errorJson);
      terminal.print(JSON.stringify(exhaustiveJson(searched, { toolVersion, exitCode, errors }), undefined, 2));
    } else terminal.print(exhaustiveText(searched, terminal.colors, searchCommand(prepared.file, request)));
    return exitCode;
  } catch (error) {
    throw error instanceof SetupError ? new InputError([asScenarioError(error, prepared)]) : error;
  } finally {
    interrupts.stop();
  }
}

/** Writes a file for each failure, and replays it for the report. */
function saveFailures({ found }: SearchResult, output: OutputFolder): ExhaustiveReport['found'] {
  return found.map(({ failure, prepared }) => {
    const replayed = replay(failure, prepared);
    // These runs have no seed, so the file is named after the violated check.
    const { check } = itemAt(replayed.result.findings, 0);
    const preferredName = failureFileName(failure, { ...fileNamePartsOf(prepared), run: check });
    const name = availableFileName(output.path, preferredName, failure);
    output.write(name, failureText(failure));
    return { replay: replayed, file: output.pathOf(name) };
  });
}

function describeProgress({ deviations, done, total, runs, states }: SearchProgress): string {
  const part = `${Math.floor((done * 100) / total)}% of the runs with ${pluralize(deviations, 'deviation')}`;
  return `${part}  ${pluralize(runs, 'run')}  ${pluralize(states, 'state')}`;
}

/** The command that repeats the search. */
function searchCommand(file: string, request: ExhaustiveRequest): CommandCall {
  const { workers, out, json, ...options } = request;
  return { command: 'explore', file, options };
}
