/** Formats the arguments of a command. Pages use this file too, so it reads nothing of the user's project. */

import { isWindows, shellQuoted } from '../base/shell.ts';

/** Values of a command's options by name: `stopOnFirst: true` is `--stop-on-first`. */
export type GivenOptions = Readonly<Record<string, string | boolean | readonly string[] | undefined>>;

/** An invocation of the command line. */
export interface CommandCall {
  readonly command: 'accept' | 'run' | 'replay' | 'explore' | 'keep';
  readonly file: string | readonly string[];
  readonly options?: GivenOptions;
}

/** The words after `tutti`, for a shell, with quotes where needed. */
export function argumentsOf({ command, file, options = {} }: CommandCall): string {
  const optionWords = Object.entries(options).flatMap(([name, value]) => {
    if (value === undefined) return [];
    if (typeof value === 'boolean') return [optionFlag(name, value)];
    return [value].flat().flatMap((one) => [optionFlag(name), one]);
  });
  return [command, ...[file].flat().map(fileArgument), ...optionWords].map(shellQuoted).join(' ');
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
