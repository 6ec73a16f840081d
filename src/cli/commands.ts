/** The command `tutti`: parses the command line, runs one command, and turns errors into exit codes. */

import { Command, CommanderError } from 'commander';
import { FileError } from '../files/file-error.ts';
import { ignoreReportedRejections } from '../loader/rejections.ts';
import { InputError } from '../scenario/errors.ts';
import { commanderError, fileProblem, reportBug, reportUsageErrors, toError } from './errors.ts';
import { ExitCode } from './exit-codes.ts';
import type { CommandSetup } from './options.ts';
import { processTerminal, type Terminal, version } from './terminal.ts';

interface CommandEntry {
  readonly name: string;
  readonly summary: string;
  /** Imports the command's code, which takes up to a second. */
  readonly load: () => Promise<CommandSetup>;
}

/** In the order of `--help`. */
const commands: readonly CommandEntry[] = [
  {
    name: 'tour',
    summary: 'see in half a minute how tutti finds a lost message',
    load: async () => (await import('./commands/tour.ts')).tourCommand,
  },
  {
    name: 'init',
    summary: 'write an example to start from: a scenario with a protocol, or with a Node service (--program)',
    load: async () => (await import('./commands/init.ts')).initCommand,
  },
  {
    name: 'run',
    summary: 'run scenarios and check that all guarantees are kept',
    load: async () => (await import('./commands/run.ts')).runCommand,
  },
  {
    name: 'explore',
    summary: 'run scenarios with many seeds on all cores, and shrink what fails',
    load: async () => (await import('./commands/explore.ts')).exploreCommand,
  },
  {
    name: 'replay',
    summary: 'repeat the run of a failure file, and check that it fails in the same way',
    load: async () => (await import('./commands/replay.ts')).replayCommand,
  },
  {
    name: 'shrink',
    summary: 'reduce a failure to the few faults and operations that it needs',
    load: async () => (await import('./commands/shrink.ts')).shrinkCommand,
  },
  {
    name: 'explain',
    summary: 'show why a run fails: compare it with a similar run that holds',
    load: async () => (await import('./commands/explain.ts')).explainCommand,
  },
  {
    name: 'diff',
    summary: 'find the first event at which two runs differ',
    load: async () => (await import('./commands/diff.ts')).diffCommand,
  },
  {
    name: 'exhaust',
    summary: 'try every order of events in a tiny scenario, up to a number of deviations from the default order',
    load: async () => (await import('./commands/exhaust.ts')).exhaustCommand,
  },
  {
    name: 'merge',
    summary: 'combine the results of an exploration that ran on several machines',
    load: async () => (await import('./commands/merge.ts')).mergeCommand,
  },
  {
    name: 'judge',
    summary: 'check a recorded history of any system: who sent what, and who was shown what',
    load: async () => (await import('./commands/judge.ts')).judgeCommand,
  },
  {
    name: 'serve',
    summary: 'run the chat protocol for real, on sockets and files: one node, or a local cluster (--local)',
    load: async () => (await import('./commands/serve.ts')).serveCommand,
  },
  {
    name: 'chat',
    summary: 'chat in the terminal, on a cluster of tutti serve',
    load: async () => (await import('./commands/chat.ts')).chatCommand,
  },
  {
    name: 'soak',
    summary: 'kill, pause and cut off the servers of a real local cluster, and judge what its clients saw',
    load: async () => (await import('./commands/soak.ts')).soakCommand,
  },
  {
    name: 'list',
    summary: 'list the available scenarios, protocols, properties, faults or keys',
    load: async () => (await import('./commands/list.ts')).listCommand,
  },
  {
    name: 'schema',
    summary: 'print the JSON Schema of a file format',
    load: async () => (await import('./commands/schema.ts')).schemaCommand,
  },
];

/** Runs the command line of this process. */
export function main(words: readonly string[]): Promise<ExitCode> {
  ignoreReportedRejections();
  return runCommandLine(words, processTerminal());
}

/** Runs a command line, and prints its results and errors. */
export async function runCommandLine(words: readonly string[], terminal: Terminal): Promise<ExitCode> {
  const isJson = words.includes('--json');
  let errorOutput = '';
  let exitCode: ExitCode = ExitCode.asExpected;
  const program = createProgram();
  for (const command of [program, ...program.commands]) {
    command.exitOverride().configureOutput({
      writeOut: (text) => terminal.print(text.trimEnd()),
      writeErr: (text) => {
        errorOutput += text;
      },
    });
  }
  const chosenName = words.find((word) => !word.startsWith('-'));
  try {
    requireNoEmptyWord(words);
    requireCurrentFolder();
    for (const { name, load } of commands.filter(({ name }) => name === chosenName)) {
      const setUp = await load();
      const command = program.commands.find((known) => known.name() === name) as Command;
      setUp(command, terminal, (code) => {
        exitCode = code;
      });
    }
    await program.parseAsync(words, { from: 'user' });
    return exitCode;
  } catch (error) {
    if (error instanceof InputError) return reportUsageErrors(error.errors, isJson, terminal);
    if (error instanceof FileError) return reportUsageErrors([fileProblem(error)], isJson, terminal);
    if (!(error instanceof CommanderError)) return reportBug(toError(error), isJson, terminal);
    if (error.exitCode === 0) return ExitCode.asExpected;
    if (error.code === 'commander.help' && !isJson) {
      terminal.log(errorOutput.trimEnd());
      return ExitCode.usage;
    }
    return reportUsageErrors([commanderError(error, errorOutput)], isJson, terminal);
  }
}

/** @throws InputError if the current folder was deleted. */
function requireCurrentFolder(): void {
  try {
    process.cwd();
  } catch {
    throw InputError.of('tutti', 'the current folder was deleted', 'go to another one: cd FOLDER');
  }
}

/** @throws InputError. No argument may be empty, and most empty ones come from the shell. */
function requireNoEmptyWord(words: readonly string[]): void {
  const at = words.findIndex((word) => /^(--[a-z-]+=)?$/.test(word));
  if (at < 0) return;
  const place = ['tutti', ...words.slice(0, at), words[at] || '""'].join(' ');
  throw InputError.of(place, 'the last word is empty', 'is a variable of the shell not set?');
}

/** Its commands have a name and a summary only. */
function createProgram(): Command {
  const program = new Command('tutti')
    .description('Finds the messages that your system loses: runs it with simulated faults and checks every delivery.')
    .version(version, '-V, --version', 'print the version')
    .helpOption('-h, --help', 'print this help')
    .helpCommand(false)
    .showSuggestionAfterError()
    .addHelpText('after', '\nExample:\n  tutti run scenarios\n\ntutti COMMAND --help explains a command.');
  for (const { name, summary } of commands) program.command(name).description(summary);
  return program;
}
