/** Command lines that users can paste into a shell, such as the one that repeats a run. */

import { tuttiCommand } from '../base/files/package-manager.ts';
import { isShortRun, type RunIdentity } from '../run/index.ts';
import type { RunSource } from '../search/failures/failure.ts';
import type { Suite } from '../search/report.ts';
import { argumentsOf, type CommandCall, type GivenOptions } from './arguments.ts';

/** Returns the command-line options that make another command load the same scenario, protocol and overrides. */
export function scenarioOptionsOf({ protocolSpecifier, mutant, sets }: Suite): GivenOptions {
  return { protocol: protocolSpecifier ?? undefined, mutant: mutant ?? undefined, set: sets };
}

/** The upper limit of `--seed`. */
export const maxFirstSeed = 1e12;

/** Whether a command can count up from this seed. A scenario or a test may have any text as its seed. */
export function isSeedNumber(seed: string): boolean {
  return /^[1-9]\d*$/.test(seed) && Number(seed) <= maxFirstSeed;
}

/**
 * Returns the command that repeats a run. A run shared by several tests needs `explore`, because `tutti run` would run
 * each test separately.
 */
export function repeatCall(file: string, { seed, planned = [] }: RunIdentity, options: GivenOptions = {}): CommandCall {
  if (isShortRun({ planned })) return { command: 'run', file, options };
  const command = planned.length <= 1 ? 'run' : 'explore';
  if (isSeedNumber(seed)) return { command, file, options: { test: planned, seed, ...options } };
  const sets = Array.isArray(options.set) ? options.set : [];
  return { command, file, options: { test: planned, ...options, set: [...sets, `seed=${JSON.stringify(seed)}`] } };
}

/** The call as a line for a shell in the current folder. */
export function commandLine(call: CommandCall): string {
  return `${tuttiCommand()} ${argumentsOf(call)}`;
}

/**
 * The command that replays a failure file. A scenario or a protocol that a test gave as a value has no path, so only
 * that test can replay the file. The result is then a call of the API.
 */
export function replayLine(file: string, { scenario, fingerprint, set }: RunSource): string {
  const values = [...(scenario === undefined ? ['scenario'] : []), ...(fingerprint === '' ? ['protocol'] : [])];
  if (values.length === 0) return commandLine({ command: 'replay', file, options: { set } });
  const options = set === undefined ? values : [...values, `set: ${JSON.stringify(set)}`];
  return `replay(${JSON.stringify(file)}, { ${options.join(', ')} })`;
}

export function pathInFolder(folder: string, name: string): string {
  return folder === '.' ? name : `${folder.replace(/[/\\]+$/, '')}/${name}`;
}

/** The protocol, and its mutant if there is one: `raft-chat`, `raft-chat+ack-before-sync`. */
export function protocolLabel({ protocol, mutant }: Pick<Suite, 'protocol' | 'mutant'>): string {
  return mutant === null ? protocol : `${protocol}+${mutant}`;
}
