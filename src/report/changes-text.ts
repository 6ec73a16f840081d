/** Says what has changed since a failure file was written: the code, the environment, the scenario or tutti. */

import type { Changes } from '../failures/changes.ts';
import type { Failure } from '../failures/failure.ts';
import { commandLine } from './command.ts';
import { environmentLines } from './environment-text.ts';
import type { Colors } from './format.ts';
import { section } from './sections.ts';

/** Differences between the code that wrote a failure file and the current code. */
export interface ChangesSinceRecording extends Changes {
  readonly failure: Pick<Failure, 'toolVersion'>;
  /** Name and version of this tutti. */
  readonly toolVersion: string;
}

const maxChangedFiles = 3;

/** Returns the report's `changed` section. `file` is the path of the failure file. */
export function changesSinceRecordingSection(changes: ChangesSinceRecording, file: string, colors: Colors): string[] {
  const { failure, isChanged, changedScenario, toolVersion } = changes;
  const entries = new Map(changes.changedEntries.map(({ path, change }) => [path, `${path} is ${change}`]));
  const paths = [...changes.changedFiles.filter((path) => !entries.has(path)), ...entries.values()];
  const more = paths.length > maxChangedFiles ? ` and ${paths.length - maxChangedFiles} more` : '';
  const names = paths.length === 0 ? '' : `: ${paths.slice(0, maxChangedFiles).join(', ')}${more}`;
  const lines = isChanged ? [`the code under test has changed since the failure was recorded${names}`] : [];
  lines.push(...environmentLines(changes));
  if (changedScenario !== undefined) {
    const keys = changedScenario.sections.map((key) => `\`${key}\``).join(', ');
    lines.push(
      `${changedScenario.file} now differs in ${keys}, but this run used the scenario stored in the failure file`,
      `to test the changed scenario, and save a regression test if the bug is fixed: ${commandLine({ command: 'keep', file })}`,
    );
  }
  if (failure.toolVersion !== toolVersion)
    lines.push(`the failure was recorded by ${failure.toolVersion}; this is ${toolVersion}`);
  return section('changed', lines, colors.warn);
}
