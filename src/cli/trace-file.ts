import { type TraceEntry, traceEndLine, traceHeaderLine, traceLine } from '../report/index.ts';
import { describeEvent, nodeNamesOf, type RunOptions, type RunResult } from '../run/index.ts';
import { openStream } from '../scenario/files/write.ts';
import type { ScenarioError } from '../scenario/index.ts';
import { fileProblem } from './errors.ts';
import { toolVersion as nameAndVersion } from './terminal.ts';

export const traceOption = { value: 'file', help: 'write every event of the run to a file, as JSON lines' } as const;

/** The file of `--trace`, if any, with the name of its option. */
export function traceFiles({ trace }: { readonly trace?: string | undefined }): (readonly ['trace', string])[] {
  return trace === undefined ? [] : [['trace', trace]];
}

/** Characters to collect before writing. */
const maxPendingCharacters = 1 << 18;

export interface TracedRun extends Pick<RunOptions, 'scenario' | 'system' | 'schedule'> {
  readonly mutant: string | undefined;
  readonly seed: string;
}

/** Writes the trace of one run while it happens, so that it survives a crash of this process. */
export interface TraceFile {
  begin(run: TracedRun): NonNullable<RunOptions['tracer']>;
  /** Writes the last line and closes the file. */
  end(result: RunResult): void;
  /** Returns the first write error. Nothing is written after one. */
  close(): ScenarioError | undefined;
}

/** @throws FileError if the file cannot be written. */
export function openTrace(path: string): TraceFile {
  const file = openStream(path);
  let pending = '';
  let isOpen = true;
  let problem: ScenarioError | undefined;
  const attempt = (action: () => void) => {
    try {
      if (problem === undefined) action();
    } catch (error) {
      problem = fileProblem(error, 'the trace is incomplete');
    }
  };
  const flush = () => {
    // Cleared first: an interrupt may end this function, and no line must be written twice.
    const lines = pending;
    pending = '';
    attempt(() => file.write(lines));
  };
  const write = (line: string) => {
    pending += `${line}\n`;
    if (pending.length > maxPendingCharacters) flush();
  };
  const close = () => {
    if (!isOpen) return problem;
    isOpen = false;
    flush();
    attempt(() => file.close());
    return problem;
  };
  return {
    begin({ mutant = null, seed, ...run }) {
      const { scenario, system } = run;
      const nodes = nodeNamesOf(run);
      const nameOf = (node: number) => nodes[node - 1] ?? 'the environment';
      const header = {
        toolVersion: nameAndVersion,
        scenario: scenario.name,
        protocol: system.name,
        mutant,
        seed,
        nodes,
      };
      write(traceHeaderLine(header));
      return { record: (entry: TraceEntry) => write(traceLine(entry, nameOf, describeEvent)) };
    },
    end(result) {
      write(traceEndLine(result));
      // Closes before results are printed, because printing to a closed pipe ends the process.
      close();
    },
    close,
  };
}
