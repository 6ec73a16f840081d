/** Says what has changed since a failure file was written: the code, the scenario, the environment or tutti. */

import { toolVersion } from '../base/installation/version.ts';
import type { ChangedBinary, Changes } from '../search/failures/changes.ts';
import type { Failure, ScenarioEdits } from '../search/failures/failure.ts';
import { type Fact, fact } from './summary.ts';

export function changeFacts(changes: Changes, recorded: Pick<Failure, 'toolVersion'>): Fact[] {
  const { edits, sets, changedBinaries, otherMachine } = changes;
  const lines = [
    ...codeLines(changes),
    ...editLines(edits),
    ...sets.map((setting) => `--set ${setting}, which is not in the scenario yet`),
    // A scenario with both `run` and `exec: node` has two builds of Node.
    ...new Set(changedBinaries.map(describeBinary)),
    ...(otherMachine ? [`the machine is ${otherMachine.current}, and was ${otherMachine.recorded}`] : []),
    ...(recorded.toolVersion === toolVersion ? [] : [`this is ${toolVersion}, and was ${recorded.toolVersion}`]),
  ];
  return fact('Changed', lines, 'warning');
}

function codeLines({ isChanged, changedFiles, changedEntries }: Changes): string[] {
  if (!isChanged) return [];
  const entries = new Map(changedEntries.map(({ path, change }) => [path, `${path} is ${change}`]));
  const paths = [...changedFiles.filter((path) => !entries.has(path)), ...entries.values()];
  return [paths.length === 0 ? 'the code under test' : `the code under test: ${listSome(paths)}`];
}

/** Says which edits of the scenario file a run has. */
export function editLines(edits: ScenarioEdits | undefined): string[] {
  if (edits === undefined) return [];
  const { file, applied, conflicts, problem } = edits;
  const lines = [
    applied.length > 0 && `${file}: ${listSome(applied)}`,
    conflicts.length > 0 &&
      `${file}: ${listSome(conflicts)}; not applied, because the recorded value was drawn, or comes from --set or --protocol`,
    problem !== undefined && `${file}, but its edits cannot be applied: ${problem}`,
  ];
  return lines.filter((line) => line !== false);
}

function describeBinary({ name, isNode, recorded, current }: ChangedBinary): string {
  if (recorded === undefined || recorded === current) return `${name} is another build`;
  return `${isNode ? 'Node' : name} is ${current ?? 'another build'}, and was ${recorded}`;
}

/** The commands that restore the recorded environment, if nothing else has changed. `command` is the one to repeat. */
export function restoreFacts({ isOnlyEnvironment, changedBinaries }: Changes, command: string): Fact[] {
  if (!isOnlyEnvironment) return [];
  const commands = [...new Set(changedBinaries.flatMap(({ restore }) => restore))];
  const node = changedBinaries.find(({ isNode, recorded, current }) => isNode && recorded !== current)?.recorded;
  // npm's package `node` has the official binaries, and npx puts it first on the PATH.
  if (node !== undefined) commands.push(command.replace(/^npx/, `npx --package node@${node.slice(1)}`));
  return fact('Restore', commands, 'command');
}

const maxNames = 3;

function listSome(names: readonly string[]): string {
  const more = names.length > maxNames ? ` and ${names.length - maxNames} more` : '';
  return names.slice(0, maxNames).join(', ') + more;
}
