/** Parses command lines, such as that of `exec:`. As in make(1), a line goes to the shell only if it needs one. */

import { list, oneOf, text } from './values/fields.ts';
import { quoteValue } from './values/wording.ts';

/** The name or path of a binary, and its arguments. */
export type Command = readonly [string, ...string[]];

/** The valid names of administrative commands. */
export const commandNamePattern = /^[a-z][a-z0-9-]*$/;

/** `-e` stops a script at the first command that fails. */
const shell = ['/bin/sh', '-ec'] as const;
const hostNameVariable = /\$HOSTNAME\b|\$\{HOSTNAME\}/g;
const literalInQuotes = /'([^']*)'|"([^"$`\\]*)"/g;
const shellSyntax = /[|&;<>()$`\\"'*?[#~\n]|^\w+=|^exec\s/;
const operator = /[|;()\n]|(?<![<>])&/;
/**
 * Matches the variable assignments (`A=1 B=2 `) at the start of a command line, unless the command is a shell builtin.
 */
const beforeBinary =
  /^(?:\w+=[\w$./:,-]*\s+)*(?!\w+=|(?:\.|cd|command|echo|eval|exec|exit|kill|printf|read|test|trap)\s)(?=[\w$./"])/;

/**
 * The schema of a program's main command. If a shell line has only one command, `exec` is inserted, so that the program
 * replaces the shell and receives signals directly.
 */
export function mainCommand() {
  return command((line) =>
    operator.test(line.replace(literalInQuotes, '-')) ? line : line.replace(beforeBinary, '$&exec '),
  );
}

export function command(scriptOf?: (line: string) => string) {
  const line = text().transform((value) => splitLine(value.trim(), scriptOf));
  const words = list('words', text()).transform(([name = '', ...args]): Command => [name, ...args]);
  return oneOf([line, words], (value) => {
    if (typeof value === 'string' && value.trim() !== '') return line;
    if (Array.isArray(value) && value.length > 0) return words;
    return { problem: `expected a command as a line or a list of words, found ${quoteValue(value)}` };
  });
}

export function splitLine(line: string, scriptOf = (script: string) => script): Command {
  if (shellSyntax.test(withHostName(line, '-').replace(literalInQuotes, '-'))) return [...shell, scriptOf(line)];
  const words = line.match(/(?:'[^']*'|"[^"]*"|\S)+/g) ?? [];
  const [name = '', ...args] = words.map((word) => word.replace(/(['"])(.*?)\1/gs, '$2'));
  return [name, ...args];
}

export function withHostName(word: string, hostName: string): string {
  return word.replace(hostNameVariable, hostName);
}

/**
 * Splits a shell line into its commands, each a list of words. The parsing is approximate, but good enough to find
 * binaries and scripts.
 */
export function simpleCommandsOf(words: readonly string[]): readonly (readonly string[])[] {
  if (words[0] !== shell[0] || !/^-e?c$/.test(words[1] ?? '')) return [words];
  const parts = (words[shell.length] ?? '').replace(literalInQuotes, '').split(/[|&;()\n]/);
  return [shell, ...parts.map((part) => part.replace(/^(?:\s|exec\s|\w+=(?:"[^"]*"|\S)*)*/, '').split(/\s+/))];
}

/**
 * Returns the name of the binary that the command runs. For a shell line, that is its first command instead of the
 * shell.
 */
export function commandNameOf(words: Command): string {
  return simpleCommandsOf(words)[1]?.[0] || words[0];
}
