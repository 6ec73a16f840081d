/** Says what has changed since a failure file was written: the code, the environment, the scenario or tutti. */

import { escapeLineBreaks } from '../base/escape.ts';
import type { Changes } from '../search/failures/changes.ts';
import type { Failure, ScenarioEdits } from '../search/failures/failure.ts';
import { environmentLines } from './environment-text.ts';
import type { Colors } from './format.ts';
import { section } from './sections.ts';

/** Differences between the code that wrote a failure file and the current code. */
export interface ChangesSinceRecording extends Changes {
  readonly failure: Pick<Failure, 'toolVersion'>;
  /** Name and version of this tutti. */
  readonly toolVersion: string;
}

const maxNames = 3;

function listSome(names: readonly string[]): string {
  const more = names.length > maxNames ? ` and ${names.length - maxNames} more` : '';
  return names.slice(0, maxNames).join(', ') + more;
}

/** Says which edits of the scenario file a run has. These lines come before its verdict. */
export function editLines(edits: ScenarioEdits | undefined, colors: Colors): string[] {
  if (edits === undefined) return [];
  const { file, applied, conflicts, problem } = edits;
  const lines = [
    applied.length > 0 && `applied the edits of ${file}: ${listSome(applied)}`,
    conflicts.length > 0 &&
      `not applied, because the recorded value comes from --set or --protocol, or was drawn at random: ${listSome(conflicts)}`,
    problem !== undefined && `used the recorded scenario, because the edits of ${file} cannot be applied: ${problem}`,
  ];
  return lines.filter((line) => line !== false).map((line) => colors.warn(escapeLineBreaks(line)));
}

/** Returns the report's `changed` section. */
export function changesSinceRecordingSection(changes: ChangesSinceRecording, colors: Colors): string[] {
  const { failure, isChanged, toolVersion } = changes;
  const entries = new Map(changes.changedEntries.map(({ path, change }) => [path, `${path} is ${change}`]));
  const paths = [...changes.changedFiles.filter((path) => !entries.has(path)), ...entries.values()];
  const names = paths.length === 0 ? '' : `: ${listSome(paths)}`;
  const lines = isChanged ? [`the code under test has changed since the failure was recorded${names}`] : [];
  lines.push(...environmentLines(changes));
  if (failure.toolVersion !== toolVersion)
    lines.push(`the failure was recorded by ${failure.toolVersion}; this is ${toolVersion}`);
  return section('changed', lines, colors.warn);
}
