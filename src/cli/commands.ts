/** The command `tutti`: parses the command line, runs one command, and turns errors into exit codes. */

import { Command, CommanderError } from 'commander';
import { FileError } from '../base/files/file-error.ts';
import { ExitCode } from '../judge/exit-codes.ts';
import { CannotRunError, InputError } from '../scenario/errors.ts';
import { nearest } from '../scenario/values/wording.ts';
import { ignoreSandboxRejections } from '../search/load/rejections.ts';
import { OutOfResources } from '../simulator/nodes/machine.ts';
import { commanderError, fileProblem, reportBug, reportLimit, reportUsageErrors, toError } from './errors.ts';
import { withExecWordsAsValues } from './exec-words.ts';
import type { CommandSetup } from './options.ts';
import { processTerminal, type Terminal, version } from './terminal.ts';

interface CommandEntry {
  readonly name: string;
  readonly summary: string;
  /** The heading under which `--help` lists the command. */
  readonly group?: string;
  /** Imports the command's code, which takes up to a second. */
  readonly load?: () => Promise<CommandSetup>;
  readonly subcommands?: readonly CommandEntry[];
}

const clusterCommands: readonly CommandEntry[] = [
  {
    name: 'serve',
    summary: 'run a local cluster, or one node of a configuration',
    load: async () => (await import('./commands/cluster/serve.ts')).serveCommand,
  },
  {
    name: 'chat',
    summary: 'chat in the terminal',
    load: async () => (await import('./commands/cluster/chat.ts')).chatCommand,
  },
];

/** In the order of `--help`. */
const commands: readonly CommandEntry[] = [
  {
    name: 'run',
    group: 'Simulate:',
    summary: 'run scenarios and check their guarantees',
    load: async () => (await import('./commands/run.ts')).runCommand,
  },
  {
    name: 'explore',
    group: 'Simulate:',
    summary: 'run the test plan or many seeds on all cores, and shrink failures',
    load: async () => (await import('./commands/explore.ts')).exploreCommand,
  },
  {
    name: 'replay',
    group: 'Simulate:',
    summary: 'repeat or shrink a failure, or recheck all open failures',
    load: async () => (await import('./commands/replay.ts')).replayCommand,
  },
  {
    name: 'keep',
    group: 'Simulate:',
    summary: 'test a fix, and save the failure as a regression test',
    load: async () => (await import('./commands/keep.ts')).keepCommand,
  },
  {
    name: 'accept',
    group: 'Simulate:',
    summary: 'mark a failure as a known issue in its scenario file',
    load: async () => (await import('./commands/accept.ts')).acceptCommand,
  },
  {
    name: 'merge',
    group: 'Simulate:',
    summary: 'combine the results of a search that ran on several machines',
    load: async () => (await import('./commands/merge.ts')).mergeCommand,
  },
  {
    name: 'compare',
    group: 'Simulate:',
    summary: 'compare protocols, or the values of one key in a scenario',
    load: async () => (await import('./commands/compare.ts')).compareCommand,
  },
  {
    name: 'tour',
    group: 'Get started:',
    summary: 'see in half a minute how tutti finds a lost message',
    load: async () => (await import('./commands/tour.ts')).tourCommand,
  },
  {
    name: 'play',
    group: 'Get started:',
    summary: 'write a web page in which you break a protocol by hand',
    load: async () => (await import('./commands/play.ts')).playCommand,
  },
  {
    name: 'init',
    group: 'Get started:',
    summary: 'write a scenario and a client for your application, or an example',
    load: async () => (await import('./commands/init.ts')).initCommand,
  },
  {
    name: 'list',
    group: 'Get started:',
    summary: 'list scenarios, tests, protocols, properties, faults or keys',
    load: async () => (await import('./commands/list.ts')).listCommand,
  },
  {
    name: 'check',
    group: 'Real systems:',
    summary: 'check the recorded history of any system',
    load: async () => (await import('./commands/check.ts')).checkCommand,
  },
  {
    name: 'cluster',
    group: 'Real systems:',
    summary: "run tutti's chat protocol on real sockets and files",
    subcommands: clusterCommands,
  },
];

/** Runs the command line of this process. */
export function main(words: readonly string[]): Promise<ExitCode> {
  // When a protocol makes a nondeterministic call, the sandbox records the call and throws. In async code that causes
  // an unhandled rejection, which must not end the process.
  ignoreSandboxRejections();
  return runCommandLine(words, processTerminal());
}

/** Runs a command line, and prints its results and errors. */
export async function runCommandLine(words: readonly string[], terminal: Terminal): Promise<ExitCode> {
  const ownWords = withExecWordsAsValues(words);
  const isJson = ownWords.includes('--json');
  let errorOutput = '';
  let exitCode: ExitCode = ExitCode.ok;
  const program = createProgram()
    .exitOverride()
    .configureOutput({
      writeOut: (text) => terminal.print(text.trimEnd()),
      writeErr: (text) => {
        errorOutput += text;
      },
    });
  try {
    requireNoEmptyWord(words);
    requireCurrentFolder();
    const names = words.filter((word) => !word.startsWith('-'));
    await addCommands(program, commands, names, terminal, (code) => {
      exitCode = code;
    });
    await program.parseAsync(ownWords, { from: 'user' });
    return exitCode;
  } catch (error) {
    if (error instanceof CannotRunError)
      return reportUsageErrors(error.errors, isJson, terminal, ExitCode.inconclusive);
    if (error instanceof InputError) return reportUsageErrors(await saveScreenshots(error.errors), isJson, terminal);
    if (error instanceof FileError) return reportUsageErrors([fileProblem(error)], isJson, terminal);
    if (error instanceof OutOfResources) return reportLimit(error, isJson, terminal);
    if (!(error instanceof CommanderError)) return reportBug(toError(error), isJson, terminal);
    if (error.exitCode === 0) return ExitCode.ok;
    if (error.code === 'commander.help' && !isJson) {
      terminal.log(errorOutput.trimEnd());
      return ExitCode.usage;
    }
    const problem = commanderError(error, errorOutput, program);
    const meant = error.code === 'commander.unknownCommand' ? nearestCommand(program.args) : undefined;
    return reportUsageErrors([meant ? { ...problem, remedy: `did you mean ${meant}?` } : problem], isJson, terminal);
  }
}

/** Suggests a command for a mistyped one. Unlike Commander's suggestion, this searches commands and subcommands. */
function nearestCommand(words: readonly string[]): string | undefined {
  const lines = new Map(
    commands.flatMap(({ name, subcommands = [] }) => [
      [name, `tutti ${name}`] as const,
      ...subcommands.map((subcommand) => [subcommand.name, `tutti ${name} ${subcommand.name}`] as const),
    ]),
  );
  const unknown = commands.some(({ name }) => name === words[0]) ? words[1] : words[0];
  return lines.get(nearest(unknown ?? '', [...lines.keys()]) ?? '');
}

/** Saves the screenshots attached to errors. The imports are lazy, so that a plain usage error is printed quickly. */
async function saveScreenshots(errors: InputError['errors']): Promise<InputError['errors']> {
  if (errors.every(({ screenshot }) => screenshot === undefined)) return errors;
  const { defaultFolder } = await import('./options.ts');
  const { OutputFolder } = await import('./output-folder.ts');
  const { withSavedScreenshot } = await import('./screens.ts');
  return errors.map((error) => withSavedScreenshot(error, new OutputFolder(defaultFolder, () => {})));
}

/** @throws InputError if the current folder was deleted. */
function requireCurrentFolder(): void {
  try {
    process.cwd();
  } catch {
    throw InputError.of('tutti', 'the current folder was deleted', 'go to another one: cd FOLDER');
  }
}

/** @throws InputError if an argument is empty. The usual cause is an unset shell variable. */
function requireNoEmptyWord(words: readonly string[]): void {
  const index = words.findIndex((word) => /^(--[a-z-]+=)?$/.test(word));
  if (index < 0) return;
  const commandLine = ['tutti', ...words.slice(0, index), words[index] || '""'].join(' ');
  throw InputError.of(commandLine, 'the last argument shown is empty', 'is a shell variable not set?');
}

function createProgram(): Command {
  return new Command('tutti')
    .description('Finds the messages that your system loses: runs it with simulated faults and checks every delivery.')
    .version(version, '-V, --version', 'print the version')
    .helpOption('-h, --help', 'print this help')
    .helpCommand(false)
    .showSuggestionAfterError()
    .addHelpText('after', '\nExample:\n  tutti run scenarios\n\ntutti COMMAND --help explains a command.');
}

/**
 * Registers all commands, but imports the code of only the one named on the command line. The other commands get just a
 * name and a summary, for `--help`.
 */
async function addCommands(
  parent: Command,
  entries: readonly CommandEntry[],
  [selected, ...names]: readonly string[],
  terminal: Terminal,
  onExit: (code: ExitCode) => void,
): Promise<void> {
  for (const { name, summary, group, load, subcommands = [] } of entries) {
    const command = parent.command(name).description(summary).helpCommand(false);
    if (group !== undefined) command.helpGroup(group);
    if (name !== selected) continue;
    (await load?.())?.(command, terminal, onExit);
    await addCommands(command, subcommands, names, terminal, onExit);
  }
}
