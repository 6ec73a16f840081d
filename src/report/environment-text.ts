/** Says how the environment of a replay differs from the recorded one, and which commands restore that one. */
import type { ChangedBinary, Changes } from '../failures/changes.ts';

/** A scenario with `run` and `exec: node` has two builds of Node, which usually get the same line. */
export function environmentLines({ changedBinaries, otherMachine }: Changes): string[] {
  const lines = [...new Set(changedBinaries.map(describeBinary))];
  if (otherMachine === undefined) return lines;
  return [...lines, `the file was written on ${otherMachine.recorded}`, `this machine is ${otherMachine.current}`];
}

function describeBinary({ name, isNode, recorded, current }: ChangedBinary): string {
  if (recorded === undefined || recorded === current) return `the file was written with another build of ${name}`;
  const build = isNode ? `Node ${recorded}` : `${recorded} as ${name}`;
  return `the file was written with ${build}; this is ${current ?? 'another build'}`;
}

/** `repeat` is the command line of the replay. Empty if no command restores anything. */
export function restoreCommands({ changedBinaries }: Changes, repeat: string): string[] {
  const commands = [...new Set(changedBinaries.flatMap(({ restore }) => restore))];
  const node = changedBinaries.find(({ isNode, recorded, current }) => isNode && recorded !== current)?.recorded;
  if (node === undefined) return commands;
  // npm's package `node` has the official binaries, and npx puts it first on the PATH.
  return [...commands, repeat.replace(/^npx/, `npx --package node@${node.slice(1)}`)];
}
