import type { Batch } from '../run/index.ts';
import { batchProvesNothing } from '../run/verdict/batch-problem.ts';

/** `--help` of each command explains its exit codes. */
export const ExitCode = {
  /** Each scenario got the verdict that it expects, which may be a violation. */
  asExpected: 0,
  notAsExpected: 1,
  /** Wrong options, a wrong scenario, a protocol that cannot be loaded or cannot create its nodes. */
  usage: 2,
  /** The runs proved nothing: they are neither a pass nor a finding. */
  vacuous: 3,
  /** A replayed or repeated run differs from the original one. */
  diverged: 4,
  /** A bug in tutti. */
  bug: 70,
  interrupted: 130,
} as const;

export type ExitCode = (typeof ExitCode)[keyof typeof ExitCode];

const bySeverity: readonly ExitCode[] = [
  ExitCode.interrupted,
  ExitCode.bug,
  ExitCode.usage,
  ExitCode.diverged,
  ExitCode.notAsExpected,
  ExitCode.vacuous,
];

/** The exit code if several apply. */
export function mostSevere(codes: readonly ExitCode[]): ExitCode {
  return bySeverity.find((code) => codes.includes(code)) ?? ExitCode.asExpected;
}

interface BatchOutcome {
  readonly batches: readonly Batch[];
  readonly errors: readonly unknown[];
  readonly bug: unknown;
}

export function batchExitCode({ batches, errors, bug }: BatchOutcome, isInterrupted: boolean): ExitCode {
  const codes: ExitCode[] = batches.map(({ asExpected, problems }) => {
    if (asExpected) return ExitCode.asExpected;
    if (problems.some(({ kind }) => kind === 'diverged')) return ExitCode.diverged;
    return batchProvesNothing({ problems }) ? ExitCode.vacuous : ExitCode.notAsExpected;
  });
  if (errors.length > 0) codes.push(ExitCode.usage);
  if (bug !== undefined) codes.push(ExitCode.bug);
  if (isInterrupted) codes.push(ExitCode.interrupted);
  return mostSevere(codes);
}
