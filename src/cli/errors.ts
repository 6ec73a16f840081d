import type { Command, CommanderError } from 'commander';
import { FileError } from '../base/files/file-error.ts';
import { ExitCode } from '../judge/exit-codes.ts';
import type { ErrorJson, ReportJson } from '../report/index.ts';
import { errorAt, formatError, InputError, type ScenarioError } from '../scenario/errors.ts';
import { didYouMean } from '../scenario/values/wording.ts';
import { type Terminal, toolVersion } from './terminal.ts';

/** A mistake on the command line. `option` names the option or argument. */
export function usageError(option: string, message: string, remedy?: string): ScenarioError {
  return errorAt({ file: option, line: 0, column: 0 }, message, remedy);
}

export function errorJson({ file, line, column, message, remedy }: ScenarioError): ErrorJson {
  const position = line === 0 ? { line: null, column: null } : { line, column };
  return { file, ...position, message, remedy: remedy ?? null };
}

/** Converts a FileError to an error for the user. Any other error is a bug, and is rethrown. */
export function fileProblem(error: unknown, remedy?: string): ScenarioError {
  if (!(error instanceof FileError)) throw error;
  const { path, description, line } = error;
  return { ...usageError(path, description, error.remedy ?? remedy), line, column: line === 0 ? 0 : 1 };
}

/** Returns `word` if it is in `known`. @throws InputError if it is not, suggesting the most similar known word. */
export function pickOne<Word extends string>(option: string, word: string, known: readonly Word[]): Word {
  const chosen = known.find((one) => one === word);
  if (chosen !== undefined) return chosen;
  const description = `there is no ${JSON.stringify(word)}${didYouMean(word, known)}`;
  throw InputError.of(option, description, `one of ${known.join(', ')}`);
}

/** Converts an error of commander to the format of our own errors. */
export function commanderError(error: CommanderError, errorOutput: string, program: Command): ScenarioError {
  const help = helpHintOf(program);
  if (error.code === 'commander.help') return usageError('tutti', 'the command is missing', help);
  const [first = error.message, ...rest] = errorOutput.trim().split('\n');
  const advice = rest.join(' ').replace(/^\(D(.*)\)$/, 'd$1');
  const description = first.replace(/^error: /, '').replaceAll("'", '"');
  return usageError('tutti', description, advice === '' ? help : advice);
}

/** Points to the help of the innermost command that the parser has reached. */
function helpHintOf(command: Command): string {
  const inner = command.commands.find((each) => each.name() === command.args[0]);
  if (inner !== undefined) return `${command.name()} ${helpHintOf(inner)}`;
  return `${command.name()} --help lists its ${command.commands.length > 0 ? 'commands' : 'arguments and options'}`;
}

export async function reportUsageErrors(
  errors: readonly ScenarioError[],
  json: boolean,
  terminal: Terminal,
  exitCode: ExitCode = ExitCode.usage,
): Promise<ExitCode> {
  if (json) await printErrorJson(errors, exitCode, terminal);
  else for (const error of errors) terminal.log(formatError(error));
  return exitCode;
}

/** Reports that a run which prepares the command's own run has exhausted a resource. */
export async function reportLimit({ message }: Error, json: boolean, terminal: Terminal): Promise<ExitCode> {
  const error = usageError('tutti', message, 'look for a memory leak, or make the scenario smaller');
  if (json) await printErrorJson([error], ExitCode.inconclusive, terminal);
  else terminal.log(formatError(error));
  return ExitCode.inconclusive;
}

export async function reportBug(error: Error, json: boolean, terminal: Terminal): Promise<ExitCode> {
  if (json) await printErrorJson([usageError('tutti', bugReport(error))], ExitCode.bug, terminal);
  else terminal.log(bugReport(error));
  return ExitCode.bug;
}

/**
 * With `--json`, errors are printed inside the usual report object. Its `scenarios` are empty, because nothing has run.
 */
async function printErrorJson(errors: readonly ScenarioError[], exitCode: ExitCode, terminal: Terminal): Promise<void> {
  const { incomplete, merge } = await import('../judge/index.ts');
  const { verdict, questions } = merge({ questions: [incomplete] });
  const report: ReportJson = {
    toolVersion,
    verdict,
    questions,
    exitCode,
    errors: errors.map(errorJson),
    scenarios: [],
  };
  terminal.print(JSON.stringify(report, undefined, 2));
}

export function toError(thrown: unknown): Error {
  return thrown instanceof Error ? thrown : new Error(String(thrown));
}

/** Asks the user to report a bug in tutti. */
export function bugReport(error: Pick<Error, 'message' | 'stack'>): string {
  return [
    `${error.message}`,
    `This is a bug in ${toolVersion}, not in your protocol or scenario. Please report it with the command, the scenario`,
    `and this stack (Node ${process.version}, ${process.platform}):`,
    error.stack ?? error.message,
  ].join('\n');
}
