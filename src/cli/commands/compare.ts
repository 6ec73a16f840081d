/**
 * `tutti compare`: prints a table of the guarantees that each protocol keeps under three fault models, with its costs.
 * `../compare-scenario.ts` has the comparison of `--scenario`.
 */
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { ExitCode } from '../../judge/exit-codes.ts';
import { comparisonJson, comparisonText } from '../../report/comparison.ts';
import { ComparisonProgress } from '../../report/index.ts';
import { formatError, InputError } from '../../scenario/errors.ts';
import { type ComparisonRow, compare, isCellInDoubt } from '../../search/compare/index.ts';
import { type ComparedProtocol, systemFile } from '../../search/compare/scenarios.ts';
import { defaultOptions } from '../../search/explore.ts';
import type { Failure } from '../../search/failures/failure.ts';
import { registry } from '../../search/load/built-in-protocols.ts';
import { chooseProtocol } from '../../search/load/prepare.ts';
import { isOfSystem } from '../../search/load/system-parts.ts';
import { setV8Flags } from '../../search/workers/engine-options.ts';
import { compareScenario } from '../compare-scenario.ts';
import { watchInterruptsOfSearch } from '../interruptible-runs.ts';
import {
  defaultFolder,
  defineCommand,
  folderOption,
  jsonOption,
  maxSeeds,
  maxWorkers,
  type OptionValues,
  parseCount,
  parseSeedNumber,
  setOption,
  workersOption,
} from '../options.ts';
import { OutputFolder } from '../output-folder.ts';
import { type Terminal, toolVersion } from '../terminal.ts';

const defaultSeeds = 40;

const compareOptions = {
  scenario: { value: 'file', help: 'run this scenario for each protocol, or for each value of --vary' },
  vary: {
    value: 'key=a,b,c',
    isList: true,
    help: 'with --scenario: the values of one key, each as --set takes it',
  },
  seeds: {
    short: 'n',
    value: 'count',
    help: `number of random runs for each protocol and fault model (default: ${defaultSeeds}); with --scenario, for each row (default: 1)`,
  },
  seed: {
    short: 's',
    value: 'number',
    help: "the first seed (default: 1; the scenario's own for --scenario without --seeds)",
  },
  set: { ...setOption, help: 'change the scenarios, for example --set topology.clients=9 (repeatable)' },
  out: folderOption,
  json: jsonOption,
  workers: workersOption,
} as const;

export const compareCommand = defineCommand({
  arguments: [
    {
      syntax: '[protocol...]',
      help: "names or files, each as PROTOCOL[+MUTANT] (default: all built-in protocols; with --vary, the scenario's own)",
    },
  ],
  options: compareOptions,
  example:
    'tutti compare ./my-protocol.ts skeen raft-chat\n  tutti compare --scenario large-room --vary topology.gateways=1,2,5,10,50',
  details: `Without --scenario, each protocol is tested for all guarantees under the same three fault models,
whatever it claims and assumes.

With --scenario, each row has the runs of tutti run for one protocol or one value, with the same
seeds. A page with a plot and the failure files are written to the subfolder compare of --out.
A comma inside brackets, braces or quotes separates no values: --vary 'chaos=[network, crashes],[]'

The exit code is 0 even if a guarantee is violated. It is 2 for wrong options or a value that the
system refuses, 3 if a cell or a row is inconclusive, 4 if a row is not deterministic, and 130
after an interrupt.`,
  action(given, request, terminal) {
    const { scenario, vary } = request;
    if (scenario !== undefined)
      return compareScenario(
        { ...request, ...commonOptionsOf(request), scenario, candidates: candidatesOf(given) },
        terminal,
      );
    if (vary !== undefined) throw InputError.of('--vary', 'there is no scenario to vary', 'add --scenario FILE');
    return compareProtocols(given, request, terminal);
  },
});

type CompareRequest = OptionValues<typeof compareOptions>;

/** The options that both kinds of comparison read in the same way. */
function commonOptionsOf({ out = defaultFolder, workers }: CompareRequest) {
  return {
    out: join(out, 'compare'),
    workers: workers === undefined ? availableParallelism() : parseCount('--workers', workers, 0, maxWorkers),
  };
}

async function compareProtocols(
  given: readonly string[],
  request: CompareRequest,
  terminal: Terminal,
): Promise<ExitCode> {
  const { set = [] } = request;
  const candidates = candidatesOf(given.length > 0 ? given : [...registry.keys()]);
  const firstSeed = parseSeedNumber(request.seed ?? '1');
  const seeds = parseCount('--seeds', request.seeds ?? String(defaultSeeds), 1, maxSeeds);
  const { out, workers } = commonOptionsOf(request);
  const output = new OutputFolder(out, (problem) => terminal.log(formatError(problem)));
  if (request.out !== undefined) output.requireWritable();
  setV8Flags();

  const { deadline, withInterrupts, stop } = await watchInterruptsOfSearch(workers);
  const progress = new ComparisonProgress(() => performance.now(), terminal.progress);
  const onOutput = (text: string) => terminal.log(text.trimEnd());
  try {
    const rows = await compare(candidates, {
      ...defaultOptions,
      seeds,
      firstSeed,
      set,
      workers,
      deadline,
      withInterrupts,
      listener: { onRun: progress.addRun },
      onRound: progress.startRound,
      onOutput,
    });
    const protocols = comparisonJson(rows, (name, failure) => saveFailure(output, name, failure));
    const exitCode = deadline.isInterrupted ? ExitCode.interrupted : exitCodeOfTable(rows, output);
    if (request.json) terminal.print(JSON.stringify({ toolVersion, exitCode, protocols }, undefined, 2));
    else terminal.print(comparisonText(protocols, seeds, terminal.colors));
    return exitCode;
  } finally {
    stop();
  }
}

/** Returns the path of the failure file. */
function saveFailure(output: OutputFolder, name: string, failure: Failure): string {
  const parts = Object.fromEntries(Object.entries(failure.parts).filter(([key]) => isOfSystem(key)));
  output.saveFailure(name, { ...failure, scenario: systemFile, parts });
  return output.pathOf(name);
}

/**
 * Loads the protocols to compare. If names repeat, as with a protocol and a modified copy, the later ones get a number:
 * `rooms_2`. @throws InputError
 */
function candidatesOf(given: readonly string[]): readonly ComparedProtocol[] {
  const counts = new Map<string, number>();
  return [...new Set(given)].map((word) => {
    const [, specifier = word, mutant] = /^(.+)\+([a-z0-9-]+)$/.exec(word) ?? [];
    const chosen = chooseProtocol(specifier, 'tutti compare');
    const name = mutant === undefined ? chosen.protocol.name : `${chosen.protocol.name}+${mutant}`;
    const count = (counts.get(name) ?? 0) + 1;
    counts.set(name, count);
    return { name: count === 1 ? name : `${name}_${count}`, chosen, mutant };
  });
}

function exitCodeOfTable(rows: readonly ComparisonRow[], output: OutputFolder): ExitCode {
  if (output.problems.length > 0) return ExitCode.usage;
  const cells = rows.flatMap(({ models }) => models.flatMap((result) => [...result.cells.values()]));
  return cells.some(isCellInDoubt) ? ExitCode.inconclusive : ExitCode.ok;
}
