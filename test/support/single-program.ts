/** Runs one program alone in the simulator, and collects its output. */
import { join } from 'node:path';
import { type RunOptions, type RunResult, runCase, SetupError } from '../../src/run/index.ts';
import { caseOf } from '../../src/scenario/index.ts';
import { prepare } from '../../src/search/load/prepare.ts';
import type { TraceEntry } from '../../src/simulator/index.ts';
import { outputOf } from './trace.ts';

export interface LoneOptions {
  readonly seed?: number;
  readonly key?: 'run' | 'exec';
  readonly limits?: object;
  readonly faults?: readonly object[];
  /** Further keys of the program in the scenario, such as `env`. */
  readonly program?: object;
  /** The virtual time that the program gets. */
  readonly within?: string;
  /** Replaces keys of the scenario. */
  readonly scenario?: object;
}

export interface LoneRun {
  /** Standard output and standard error. */
  readonly lines: readonly string[];
  /** The supervisor's line about the end of the process. Undefined if the process still runs. */
  readonly ending: string | undefined;
  readonly result: RunResult;
  readonly runOptions: RunOptions;
}

export function runAlone(folder: string, file: string, options: LoneOptions = {}, printed: string[] = []): LoneRun {
  const { seed = 1, key = 'run', program, limits, faults, within = '120s' } = options;
  const text = JSON.stringify({
    summary: 'One program.',
    programs: { main: { [key]: `./${file}`, ...program } },
    workload: { broadcasts: 0 },
    limits,
    faults,
    operations: [{ at: within, node: 'main', command: 'end' }],
    ...options.scenario,
  });
  const prepared = prepare({ file: join(folder, 'tutti.yaml'), text });
  if ('errors' in prepared) throw new Error(prepared.errors[0]?.message);
  const record = (entry: TraceEntry) => {
    const output = outputOf(entry);
    if (output !== undefined) printed.push(output);
  };
  const runOptions = { system: prepared, case: caseOf(prepared.scenario, String(seed)) };
  const { result } = runCase({ ...runOptions, tracer: { record }, rejectsMisuse: true });
  const ending = printed.at(-1)?.startsWith('ends with ') ? printed.pop() : undefined;
  return { lines: linesOf(printed.join('')), ending, result, runOptions };
}

/** Runs a program that makes a call that tutti refuses, and returns the message of that error in the setup. */
export function runRefused(folder: string, file: string, options?: LoneOptions) {
  const printed: string[] = [];
  try {
    runAlone(folder, file, options, printed);
  } catch (error) {
    if (!(error instanceof SetupError)) throw error;
    return {
      lines: linesOf(printed.filter((text) => !text.startsWith('ends with ')).join('')),
      message: error.message,
    };
  }
  throw new Error('tutti has refused nothing');
}

export function linesOf(output: string): string[] {
  return output === '' ? [] : output.replace(/\n$/, '').split('\n');
}
