import { InputError } from '../api/inputs.ts';
import type { TraceLines } from '../failures/difference.ts';
import { type TraceEntry, type TraceHeader, traceEndLine, traceHeaderLine, traceLine } from '../report/index.ts';
import { describeEvent, nodeNamesOf, type RunOptions, type RunResult } from '../run/index.ts';
import { errorAt } from '../scenario/errors.ts';
import { readCompleteLines } from '../scenario/files/read.ts';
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

/** `schedule` holds the random decisions of the run. */
export interface TracedRun extends Pick<RunOptions, 'scenario' | 'protocol' | 'schedule'> {
  /** The deliberate bug in the protocol, if any. */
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
      const { scenario, protocol } = run;
      const nodes = nodeNamesOf(run);
      // Node ids count from 1. An event that belongs to no node has 0.
      const nameOf = (node: number) => nodes[node - 1] ?? 'the environment';
      const header = {
        toolVersion: nameAndVersion,
        scenario: scenario.name,
        protocol: protocol.name,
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

/** Reads a trace file line by line. */
export interface TraceReader extends TraceLines {
  readonly header: TraceHeader;
  /** The hash of the run, from the last line. Undefined before that is read, and in an incomplete trace. */
  digest(): string | undefined;
  /** Whether the end was reached without the last line of a complete trace. */
  isTruncated(): boolean;
}

/** Undefined if the file is no trace. @throws InputError for another version of the format, and FileError. */
export function readTrace(file: string): TraceReader | undefined {
  const all = readCompleteLines(file);
  const first = all.next();
  const header = first.done === true ? undefined : parseObject(first.value);
  if (header?.format !== 'tutti-trace') {
    all.return('');
    return undefined;
  }
  if (header.version !== 1) {
    const message = `is a trace of format ${header.version}, but this version of tutti reads format 1`;
    throw new InputError([errorAt({ file, line: 1, column: 1 }, message, 'write it again with run --trace')]);
  }
  let digest: string | undefined;
  let isAtEnd = false;
  function* entryLines(): Generator<string> {
    for (const line of all) {
      const isLast = line.startsWith('{"format":"tutti-trace-end"');
      if (isLast) digest = String(parseObject(line)?.digest);
      else yield line;
    }
    isAtEnd = true;
  }
  return {
    header: header as unknown as TraceHeader,
    lines: entryLines(),
    digest: () => digest,
    isTruncated: () => isAtEnd && digest === undefined,
    parseLine(line) {
      const { event, atUs, text } = parseObject(line) ?? {};
      if (typeof event === 'number' && typeof atUs === 'number' && typeof text === 'string')
        return { event, atUs, text };
      const message = `this line is not part of a trace: ${line.slice(0, 60)}`;
      throw InputError.of(file, message, 'take the trace as it was written');
    },
  };
}

function parseObject(line: string): Readonly<Record<string, unknown>> | undefined {
  try {
    const value: unknown = JSON.parse(line);
    return typeof value === 'object' && value !== null ? (value as Readonly<Record<string, unknown>>) : undefined;
  } catch {
    return undefined;
  }
}
