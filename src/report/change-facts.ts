/** Says what has changed since a failure file was written: the code, the scenario, the environment or tutti. */

import { isSupportedNode, toolVersion } from '../base/installation/version.ts';
import { type ChangedBinary, type Changes, isOfOtherTutti } from '../search/failures/changes.ts';
import type { Failure } from '../search/failures/failure.ts';
import { type Fact, fact } from './summary.ts';

type Writer = Pick<Failure, 'format' | 'toolVersion'>;

export function changeFacts(changes: Changes, recorded: Writer): Fact[] {
  const { editedKeys, unusedKeys, changedBinaries, otherMachine } = changes;
  const lines = [
    ...codeLines(changes),
    ...(editedKeys.length > 0 ? [`the scenario: ${listSome(editedKeys)}`] : []),
    // A scenario with both `run` and `exec: node` has two builds of Node.
    ...new Set(changedBinaries.map(describeBinary)),
    ...(otherMachine ? [`the machine is ${otherMachine.current}, and was ${otherMachine.recorded}`] : []),
    ...(isOfOtherTutti(recorded) ? [describeWriter(recorded)] : []),
  ];
  const unused =
    unusedKeys.length > 0 ? [`the edit of ${listSome(unusedKeys)}: the failure file has its own values`] : [];
  return [...fact('Changed', lines, 'warning'), ...fact('Not used', unused, 'warning')];
}

function describeWriter(recorded: Writer): string {
  if (recorded.toolVersion !== toolVersion) return `this is ${toolVersion}, and was ${recorded.toolVersion}`;
  return `an earlier build of tutti wrote the file, in format ${recorded.format}`;
}

function codeLines({ isCodeChanged, changedFiles, changedEntries }: Changes): string[] {
  if (!isCodeChanged) return [];
  const entries = new Map(changedEntries.map(({ path, change }) => [path, `${path} is ${change}`]));
  const paths = [...changedFiles.filter((path) => !entries.has(path)), ...entries.values()];
  return [paths.length === 0 ? 'the code under test' : `the code under test: ${listSome(paths)}`];
}

function describeBinary({ name, isNode, recorded, current }: ChangedBinary): string {
  if (recorded === undefined || recorded === current) return `${name} is another build`;
  return `${isNode ? 'Node' : name} is ${current ?? 'another build'}, and was ${recorded}`;
}

/** The commands that restore the recorded environment, if nothing else has changed. `command` is the one to repeat. */
export function restoreFacts({ changed, changedBinaries }: Changes, command: string): Fact[] {
  if (changed !== 'environment') return [];
  const commands = [...new Set(changedBinaries.flatMap(({ restore }) => restore))];
  const otherNode = changedBinaries.find(({ isNode, recorded, current }) => isNode && recorded !== current);
  const version = otherNode?.recorded?.slice(1);
  // npm's package `node` has the official binaries. npx puts it first on the PATH, so tutti itself runs on it too.
  const usesNpx = command.startsWith('npx ');
  if (usesNpx && version !== undefined && isSupportedNode(version))
    commands.push(command.replace(/^npx/, `npx --package node@${version}`));
  return fact('Restore', commands, 'command');
}

const maxNames = 3;

function listSome(names: readonly string[]): string {
  const more = names.length > maxNames ? ` and ${names.length - maxNames} more` : '';
  return names.slice(0, maxNames).join(', ') + more;
}
