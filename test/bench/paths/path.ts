/** What a row of the benchmark runs. */
import type { Files, Version } from './inputs.ts';

/** Commands are lines of `sh`, in a project that has the files. `tutti` is the command of the measured checkout. */
export interface Invocation {
  readonly files: Files;
  /** Not measured. Invocations with equal files and an equal setup share its result. */
  readonly setup?: string;
  /** Written after the setup, such as the fix of a bug. */
  readonly edits?: Files;
  readonly command: string;
}

export interface Path {
  readonly name: string;
  /** The usual size of the input. Undefined if the path has no input that can grow. */
  readonly size?: Size;
  /** Any other exit code is an error, because the time would belong to another path. */
  readonly exitCode: number;
  invocation(size: number): Invocation;
}

export type Size = readonly [count: number, unit: string];

/** The paths NAME/pass and NAME/fail. */
export function passAndFail(
  name: string,
  size: Size,
  invocation: (size: number, version: Version) => Invocation,
  exitCodeOfFailure = 1,
): readonly Path[] {
  return [
    { name: `${name}/pass`, size, exitCode: 0, invocation: (count) => invocation(count, 'pass') },
    { name: `${name}/fail`, size, exitCode: exitCodeOfFailure, invocation: (count) => invocation(count, 'fail') },
  ];
}
