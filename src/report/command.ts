/** Command lines that users can paste into a shell, such as the one that repeats a run. */

/** Values of a command's options by name: `keepGoing: true` is `--keep-going`. */
type OptionValues = Readonly<Record<string, string | boolean | readonly string[] | undefined>>;

/** An invocation of the command line. */
export interface CommandCall {
  readonly command: 'run' | 'replay' | 'explore' | 'shrink';
  readonly file: string;
  readonly options?: OptionValues;
}

/** The call as a line for a shell, with quotes where needed. */
export function commandLine({ command, file, options = {} }: CommandCall): string {
  const optionWords = Object.entries(options).flatMap(([name, value]) => {
    if (value === undefined) return [];
    if (typeof value === 'boolean') return [optionFlag(name, value)];
    return [value].flat().flatMap((one) => [optionFlag(name), one]);
  });
  return ['npx', 'tutti', command, fileArgument(file), ...optionWords].map(shellQuoted).join(' ');
}

/** `--keep-going` for `keepGoing`, or `--no-keep-going`. */
export function optionFlag(name: string, isOn = true): string {
  return `--${isOn ? '' : 'no-'}${name.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`;
}

/** A path that commander does not take for an option: `./-a.yaml` for `-a.yaml`. */
function fileArgument(file: string): string {
  return file.startsWith('-') ? `./${file}` : file;
}

/** The path of a file in a folder. */
export function pathInFolder(folder: string, name: string): string {
  return folder === '.' ? name : `${folder.replace(/[/\\]+$/, '')}/${name}`;
}

/** One word for a POSIX shell. */
export function shellQuoted(word: string): string {
  return /^[A-Za-z0-9_@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", `'\\''`)}'`;
}
