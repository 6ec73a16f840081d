/**
 * Commands and their options as data. Each command lists its options in a table. The table provides Commander's flags,
 * the text of `--help`, and the types of the values, so code that reads an undeclared option does not compile. Options
 * that several commands share are defined here.
 */

import { type Command, Option } from 'commander';
import { expandPattern } from '../base/files/patterns.ts';
import type { ExitCode } from '../judge/exit-codes.ts';
import { optionFlag } from '../report/arguments.ts';
import { maxFirstSeed } from '../report/command.ts';
import { InputError } from '../scenario/errors.ts';
import { duration, readQuantity } from '../scenario/values/units.ts';
import { setShowsSecrets } from '../search/load/show-secrets.ts';
import type { Terminal } from './terminal.ts';

/** One option. Its flag comes from its key in the table: `stopOnFirst` is `--stop-on-first`. */
interface OptionSpec {
  readonly help: string;
  /** The letter of the short flag. */
  readonly short?: string;
  /** The name of the value in `--help`; an option without one is a switch. */
  readonly value?: string;
  /** Whether the flag may be given without a value. The option's value is then `true`. */
  readonly isValueOptional?: true;
  /** Whether the option may be given several times. Its value is then a list. */
  readonly isList?: true;
  /** Whether the flag turns something off: the key `shrink` becomes `--no-shrink`, which sets the value to false. */
  readonly isNegated?: true;
  /** The heading under which `--help` lists the option. */
  readonly group?: string;
}

export type OptionTable = Readonly<Record<string, OptionSpec>>;

/** The parsed command-line values of the options in `Table`, under the same keys. */
export type OptionValues<Table extends OptionTable> = {
  readonly [Name in keyof Table]?: Table[Name] extends { isList: true }
    ? readonly string[]
    : Table[Name] extends { value: string }
      ? string | (Table[Name] extends { isValueOptional: true } ? true : never)
      : boolean;
};

interface ArgumentSpec {
  /** The argument in Commander's syntax, such as `<file>` or `[folder...]`. */
  readonly syntax: string;
  readonly help: string;
  readonly default?: string;
}

type ArgumentValues<Arguments extends readonly ArgumentSpec[]> = {
  [Index in keyof Arguments]: Arguments[Index]['syntax'] extends `${string}...${string}` ? readonly string[] : string;
};

interface CommandDefinition<Arguments extends readonly ArgumentSpec[], Options extends OptionTable> {
  readonly arguments: Arguments;
  readonly options: Options;
  readonly example: string;
  /** Printed at the end of `--help`. */
  readonly details?: string;
  action(...given: [...ArgumentValues<Arguments>, OptionValues<Options>, Terminal]): ExitCode | Promise<ExitCode>;
}

/** Gives a command its arguments, options and action. `onExit` gets the exit code once the command is done. */
export type CommandSetup = (command: Command, terminal: Terminal, onExit: (code: ExitCode) => void) => void;

export function defineCommand<const Arguments extends readonly ArgumentSpec[], const Options extends OptionTable>(
  definition: CommandDefinition<Arguments, Options>,
): CommandSetup {
  return (command, terminal, onExit) => {
    for (const { syntax, help, default: value } of definition.arguments) command.argument(syntax, help, value);
    for (const [name, spec] of Object.entries<OptionSpec>(definition.options)) {
      const flag = optionFlag(name, spec.isNegated !== true);
      const flags = `${spec.short === undefined ? '' : `-${spec.short}, `}${flag}`;
      const value = spec.isValueOptional ? `[${spec.value}]` : `<${spec.value}>`;
      const option = new Option(spec.value === undefined ? flags : `${flags} ${value}`, spec.help);
      if (spec.isList === true) option.argParser(appendValue);
      if (spec.group !== undefined) option.helpGroup(spec.group);
      command.addOption(option);
    }
    const details = definition.details === undefined ? '' : `\n\n${definition.details}`;
    command.addHelpText('after', `\nExample:\n  ${definition.example}${details}`).action(async (...given) => {
      const { showSecrets = false, ...own } = command.opts();
      // `--show-secrets` is handled here and not passed to the command, so it can be combined with any other option.
      setShowsSecrets(showSecrets);
      // Keep only the options that the user typed, because `allowOnly` would reject Commander's defaults. Commander
      // appends the options and the command to the positional arguments, so drop the last two of `given`.
      const typed = Object.entries(own).filter(([name]) => command.getOptionValueSource(name) === 'cli');
      const values = given.slice(0, -2).map(expandArgument) as ArgumentValues<Arguments>;
      onExit(await definition.action(...values, Object.fromEntries(typed) as OptionValues<Options>, terminal));
    });
  };
}

/** @throws InputError if a pattern matches several files, but the argument takes one. */
function expandArgument(given: string | readonly string[] | undefined): typeof given {
  if (typeof given !== 'string') return given?.flatMap(expandPattern);
  const paths = expandPattern(given);
  if (paths.length === 1) return paths[0];
  throw InputError.of(
    given,
    `this pattern matches ${paths.length} files, but this command takes one`,
    `name one, such as ${paths[0]}`,
  );
}

function appendValue(value: string, earlier: readonly string[] = []): string[] {
  return [...earlier, value];
}

/** Lists these options under a heading in `--help`. */
export function optionGroup<const Table extends OptionTable>(group: string, table: Table): Table {
  return Object.fromEntries(
    Object.entries(table).map(([name, spec]) => [name, { ...spec, group }]),
  ) as OptionTable as Table;
}

/** @throws InputError if an option other than those in `allowed` is combined with `mode`, such as `--exec`. */
export function allowOnly<Request extends object>(
  request: Request,
  mode: keyof Request & string,
  allowed: readonly string[],
): void {
  for (const [name, value] of Object.entries(request)) {
    if (value === undefined || name === mode || allowed.includes(name)) continue;
    throw conflictError(optionFlag(name, value !== false), optionFlag(mode));
  }
}

export function conflictError(flag: string, other: string, remedy = 'leave one of them out'): InputError {
  return InputError.of(flag, `cannot be used with ${other}`, remedy);
}

export const protocolOption = {
  short: 'p',
  value: 'name|file',
  help: 'use this protocol instead of the one that the file names',
} as const;

export const mutantOption = {
  short: 'm',
  value: 'name',
  help: 'use a variant of the protocol with a known bug (tutti list protocols -v)',
} as const;

export const setOption = {
  value: 'key=value',
  isList: true,
  help: 'change the scenario, for example --set network.loss=5% (repeatable)',
} as const;

export const repeatedSetOption = {
  ...setOption,
  help: 'repeat a --set of the system with which the failure was found (repeatable)',
} as const;

/** Options of every command that runs scenarios. */
export const scenarioOptions = optionGroup('Scenario:', {
  set: setOption,
  protocol: protocolOption,
  mutant: mutantOption,
});

export const verboseOption = {
  short: 'v',
  help: 'print all details, such as the full table and the counts of events',
} as const;

export const jsonOption = { help: 'print one JSON object instead of text' } as const;

export const showSecretsOption = { help: 'do not mask credentials in the output and in files' } as const;

export const workersOption = {
  short: 'w',
  value: 'count',
  help: 'number of worker threads; 0 runs everything in the main thread (default: one per core)',
} as const;

/** The default of `--out`. */
export const defaultFolder = 'failures';

export const folderOption = {
  short: 'o',
  value: 'folder',
  help: `folder for failure files and reports (default: ${defaultFolder})`,
} as const;

export const defaultScenariosHelp = './tutti.yaml and ./scenarios';

/** The argument of both `run` and `explore`. */
export const scenariosArgument = {
  syntax: '[file...]',
  help: `scenario files or names, folders with *.yaml and regressions/*.json, or a protocol file (default: ${defaultScenariosHelp})`,
} as const;

export const runAndExploreOptions = {
  ...optionGroup('Seeds:', {
    seeds: {
      short: 'n',
      value: 'count',
      help: 'number of runs for each scenario (default: 1 for run; 100 for explore without chaos or --for); for explore, this includes the runs of the test plan',
    },
    seed: {
      short: 's',
      value: 'number',
      help: "the first seed (default: 1; the scenario's own for run without --seeds, and for a test plan)",
    },
    test: {
      value: 'name',
      isList: true,
      help: 'run only the test NAME, the tests that begin with NAME/, or one stage of the test plan (smoke, steps, pairs, or for explore also random); explore always makes its profiling run too; a protocol has only smoke and random (repeatable)',
    },
  }),
  ...scenarioOptions,
  ...optionGroup('Output:', {
    out: folderOption,
    json: jsonOption,
    verbose: verboseOption,
    showSecrets: showSecretsOption,
  }),
} as const;

/** The upper limit of `--seeds`. */
export const maxSeeds = 1_000_000;

/** @throws InputError unless the text is a whole number within the bounds. */
export function parseCount(option: string, text: string, min: number, max: number): number {
  if (/^\d+$/.test(text) && Number(text) >= min && Number(text) <= max) return Number(text);
  throw InputError.of(option, `expected a number from ${min} to ${max}, found ${JSON.stringify(text)}`);
}

/** @throws InputError unless the value of `--seed` is a number from which a command can count up. */
export function parseSeedNumber(text: string): number {
  return parseCount('--seed', text, 1, maxFirstSeed);
}

export function parseMs(option: string, text: string): number {
  const read = readQuantity(duration, text);
  if (!('value' in read)) throw InputError.of(option, read.problem, read.remedy);
  if (read.value < 1_000) throw InputError.of(option, `expected at least 1ms, found ${JSON.stringify(text)}`);
  return read.value / 1_000;
}

/** The upper limit of `--workers`. */
export const maxWorkers = 256;
