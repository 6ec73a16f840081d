/** `tutti explain`: compares a failing run with a similar run that holds (has no violation). */

import { changedScenarioOf } from '../../failures/changed-scenario.ts';
import { changedBinariesOf, isProtocolChanged } from '../../failures/replay.ts';
import { changesSinceRecordingSection, commandLine, explainText } from '../../report/index.ts';
import { type Explanation, explain } from '../../search/explain/index.ts';
import { ExitCode } from '../exit-codes.ts';
import { openFailure, scenarioRunSyntax, withErrorsInFile } from '../inputs.ts';
import { defineCommand, jsonOption, type OptionValues, protocolOption } from '../options.ts';
import { type Terminal, toolVersion } from '../terminal.ts';

const explainOptions = { protocol: protocolOption, json: jsonOption } as const;

export type ExplainRequest = OptionValues<typeof explainOptions>;

export const explainCommand = defineCommand({
  arguments: [{ syntax: '<file>', help: `a failure file, or ${scenarioRunSyntax}` }],
  options: explainOptions,
  example: 'tutti explain failures/FILE.json',
  details: `A failure that was not shrunk yet is shrunk first.

Exit codes:
  0   explained
  2   wrong options, or a file that cannot be replayed
  4   the run does not fail any more
  70  a bug in tutti`,
  action: explainFailure,
});

export async function explainFailure(given: string, options: ExplainRequest, terminal: Terminal): Promise<ExitCode> {
  const { json = false, protocol } = options;
  const openedFailure = openFailure(given, protocol);
  const { file } = openedFailure;
  const progress = (activity: string) => terminal.progress(`${file}  ${activity}`);
  progress('replaying');
  // `prepared` is the failure's scenario and protocol, loaded and ready to run.
  const explanation = withErrorsInFile(openedFailure, () =>
    explain(openedFailure.prepared, openedFailure.failure, progress),
  );
  const isChanged = isProtocolChanged(openedFailure.failure, openedFailure.prepared);
  const changedBinaries = changedBinariesOf(openedFailure.failure, openedFailure.prepared);
  const changedScenario = changedScenarioOf(openedFailure.failure, openedFailure.prepared.folder);
  const fileChanges = { failure: openedFailure.failure, isChanged, changedBinaries, changedScenario, toolVersion };
  const exitCode = explanation === undefined ? ExitCode.diverged : ExitCode.asExpected;
  if (json) {
    terminal.print(
      JSON.stringify(
        { toolVersion, exitCode, file, codeChanged: isChanged, ...explainJson(explanation) },
        undefined,
        2,
      ),
    );
  } else if (explanation === undefined) {
    const { signature } = openedFailure.failure.violation;
    const replayCommand = commandLine({ command: 'replay', file });
    const message = `${file} does not violate ${signature} any more; to see what it does: ${replayCommand}`;
    terminal.print([message, ...changesSinceRecordingSection(fileChanges, terminal.colors)].join('\n'));
  } else {
    terminal.print(explainText(explanation, { colors: terminal.colors, file, protocol, changes: fileChanges }));
  }
  return exitCode;
}

/**
 * `contrast` compares both runs, with the rows in its middle `omitted` if it is long. `mutant` is a deliberate bug in
 * the protocol. A step's `mark` highlights it as a fault or a violation. `copiesBeforeLoss` says which disks had the
 * lost message.
 */
function explainJson(explanation: Explanation | undefined): object {
  if (explanation === undefined) return { reproduced: false };
  const { failure, wasShrunkFirst, result, contrast } = explanation;
  const { scenario, protocol, mutant, verdict, timeline, copiesBeforeLoss } = result;
  const stepJson = <Step extends { readonly mark: unknown }>({ mark, ...step }: Step) => ({
    ...step,
    mark: mark ?? null,
  });
  return {
    reproduced: true,
    scenario,
    protocol,
    mutant,
    verdict,
    violation: failure.violation,
    counterexample: failure.counterexample ?? null,
    shrunk: wasShrunkFirst,
    timeline: timeline.map(stepJson),
    copiesBeforeLoss,
    contrast: contrast
      ? {
          ...contrast,
          omitted: contrast.omitted ?? null,
          rows: contrast.rows.map(({ atUs, failing, holding }) => ({
            atUs,
            failing: failing ? stepJson(failing) : null,
            holding: holding ? stepJson(holding) : null,
          })),
        }
      : null,
  };
}
