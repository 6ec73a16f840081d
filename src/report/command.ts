/** Command lines that users can paste into a shell, such as the one that repeats a run. */

import type { RunIdentity } from '../run/index.ts';
import type { Suite } from '../search/report.ts';

/** A browser has no `process`. */
const isWindows = Reflect.get(globalThis, 'process')?.platform === 'win32';

/** Values of a command's options by name: `stopOnFirst: true` is `--stop-on-first`. */
type OptionValues = Readonly<Record<string, string | boolean | readonly string[] | undefined>>;

/** An invocation of the command line. */
export interface CommandCall {
  readonly command: 'accept' | 'run' | 'replay' | 'explore' | 'shrink' | 'keep';
  readonly file: string | readonly string[];
  readonly options?: OptionValues;
}

/** Returns the command-line options that make another command load the same scenario, protocol and overrides. */
export function scenarioOptionsOf({ protocolSpecifier, mutant, sets }: Suite): OptionValues {
  return { protocol: protocolSpecifier ?? undefined, mutant: mutant ?? undefined, set: sets };
}

/**
 * Returns the command that repeats a run. A run shared by several tests needs `explore`, because `tutti run` would run
 * each test separately.
 */
export function repeatCall(file: string, { seed, planned = [] }: RunIdentity, options: OptionValues = {}): CommandCall {
  if (planned.length <= 1) return { command: 'run', file, options: { test: planned, seed, ...options } };
  // `explore --seed` accepts only a positive integer. Any other seed must be the one in the scenario file, which
  // `explore` uses by default, so the option can be omitted.
  const count = /^[1-9]\d{0,11}$/.test(seed) ? seed : undefined;
  return { command: 'explore', file, options: { test: planned, seed: count, ...options } };
}

/** The call as a line for a shell, with quotes where needed. */
export function commandLine({ command, file, options = {} }: CommandCall): string {
  const optionWords = Object.entries(options).flatMap(([name, value]) => {
    if (value === undefined) return [];
    if (typeof value === 'boolean') return [optionFlag(name, value)];
    return [value].flat().flatMap((one) => [optionFlag(name), one]);
  });
  return ['npx', 'tutti', command, ...[file].flat().map(fileArgument), ...optionWords].map(shellQuoted).join(' ');
}

/** `--stop-on-first` for `stopOnFirst`, or `--no-shrink`. */
export function optionFlag(name: string, isOn = true): string {
  return `--${isOn ? '' : 'no-'}${name.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`;
}

/** Returns a path that commander cannot mistake for an option: `./-a.yaml` for `-a.yaml`. */
function fileArgument(file: string): string {
  // Use forward slashes on Windows, because backslashes would need quotes in Git Bash.
  const path = isWindows ? file.replaceAll('\\', '/') : file;
  return path.startsWith('-') ? `./${path}` : path;
}

export function pathInFolder(folder: string, name: string): string {
  return folder === '.' ? name : `${folder.replace(/[/\\]+$/, '')}/${name}`;
}

/**
 * Quotes one shell argument if necessary. On Windows, only double quotes work in cmd, PowerShell and Git Bash alike.
 */
export function shellQuoted(word: string): string {
  if (/^[A-Za-z0-9_@%+=:,./-]+$/.test(word)) return word;
  return isWindows ? `"${word.replaceAll('"', '\\"')}"` : `'${word.replaceAll("'", `'\\''`)}'`;
}

/** The protocol, and its mutant if there is one: `rooms`, `rooms+ack-before-sync`. */
export function protocolLabel({ protocol, mutant }: Pick<Suite, 'protocol' | 'mutant'>): string {
  return mutant === null ? protocol : `${protocol}+${mutant}`;
}
