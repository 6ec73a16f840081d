/**
 * Says how the environment of a replay differs from the recorded environment, and which commands restore the recorded
 * one.
 */
import type { ChangedBinary, Changes } from '../search/failures/changes.ts';

/**
 * Describes the differences. Removes duplicate lines, because a scenario with both `run` and `exec: node` has two
 * builds of Node that usually get the same description.
 */
export function environmentLines({ changedBinaries, otherMachine }: Changes): string[] {
  const lines = [...new Set(changedBinaries.map(describeBinary))];
  if (otherMachine === undefined) return lines;
  return [...lines, `the failure was recorded on ${otherMachine.recorded}`, `this machine is ${otherMachine.current}`];
}

function describeBinary({ name, isNode, recorded, current }: ChangedBinary): string {
  if (recorded === undefined || recorded === current) return `the failure was recorded with another build of ${name}`;
  const build = isNode ? `Node ${recorded}` : `${recorded} as ${name}`;
  return `the failure was recorded with ${build}; this is ${current ?? 'another build'}`;
}

/** Returns the commands that restore the recorded environment, if any. `repeat` is the command line of the replay. */
export function restoreCommands({ changedBinaries }: Changes, repeat: string): string[] {
  const commands = [...new Set(changedBinaries.flatMap(({ restore }) => restore))];
  const node = changedBinaries.find(({ isNode, recorded, current }) => isNode && recorded !== current)?.recorded;
  if (node === undefined) return commands;
  // npm's package `node` has the official binaries, and npx puts it first on the PATH.
  return [...commands, repeat.replace(/^npx/, `npx --package node@${node.slice(1)}`)];
}
