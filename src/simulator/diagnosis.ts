/**
 * What a system knows about its own failures in one run. The run sees only symptoms, such as an unanswered probe, and
 * asks here for their cause. No check of a guarantee reads this.
 */
import type { ErrorOrigin } from '../contract/finding-key.ts';
import type { NodeId, Violation } from '../contract/index.ts';
import type { SimNode, SimNodes } from './nodes/node.ts';

export interface Symptom<Cause extends string = string> {
  readonly cause: Cause;
  /** The first one shows the cause. */
  readonly nodes: readonly NodeId[];
  readonly reason: string;
  /** Diagnoses and remedies. */
  readonly notes?: readonly string[];
  /** Of the exit that is the cause. */
  readonly origin?: ErrorOrigin | undefined;
}

export const rootCauses = ['crash-loop', 'exited', 'unknown-host', 'dead-connection'] as const;

export type RootCause = (typeof rootCauses)[number];

/** The last lines that a node has printed. */
export interface NodeOutput {
  readonly node: string;
  readonly lines: readonly string[];
}

interface Mistake {
  readonly message: string;
  /** The key to correct. */
  readonly path: readonly string[];
  /** The place in the user's code, if `path` is empty. */
  readonly where?: string | undefined;
  /** Of a page: a PNG as base64. */
  readonly screenshot?: string | undefined;
}

/** A program that does not work in the user's setup. */
export interface FailedProgram {
  readonly node: NodeId;
  readonly message: string;
  /** The message says what to do, so it needs no further hints. */
  readonly hasRemedy?: boolean;
}

/** Finds a program whose start has failed. Each method answers only if more time would not help. */
export interface StartDiagnosis {
  watchExits(listener: () => void): void;
  /** After an exit. */
  findFinalExit(hasWorkloadBegun: boolean): FailedProgram | undefined;
  /** When the wait for logins has timed out. */
  findFailedLogin(nowUs: number): FailedProgram | undefined;
  /** At the end of the run. */
  findNeverStarted(firstFaultEvent: number): FailedProgram | undefined;
  /** Observations and remedies for the failure of this node. `isAwaited`: another node waits until it is ready. */
  hintsFor(node: NodeId, isAwaited: boolean): readonly string[];
}

export interface Diagnosis {
  /** Undefined for a protocol. */
  readonly starts?: StartDiagnosis;
  onWorkloadStart(): void;
  /** Earlier exits are no part of a crash loop. */
  onProgress(): void;
  /** A crash loop that is certain enough to end the run early, after `stalledUs` without progress. */
  findCrashLoop(stalledUs: number): Symptom<RootCause> | undefined;
  /** The cause behind a symptom, if one is known, and the output that may show it. */
  explain(symptom: Symptom): { readonly root?: Symptom<RootCause> | undefined; readonly output: readonly NodeOutput[] };
  lastOutput(): readonly NodeOutput[];
  /** Says what the nodes of an unfinished run are doing. */
  activities(nodes: SimNodes, standbyNodes: readonly SimNode[]): readonly string[];
  /** The name of the code on a node, and the error that it last ended with. */
  lastExitOf(node: string | undefined): { readonly name: string; readonly error: string } | undefined;
  /** Undefined unless a misuse of tutti's API by this node is a mistake in the scenario. */
  explainMisuse(
    node: NodeId,
    misuse: Pick<Violation, 'description' | 'where'>,
    isListedSender: boolean,
  ): Mistake | undefined;
  /** A client program with a callback, such as `send`, that keeps failing and has never succeeded. */
  findBrokenClient(): FailedProgram | undefined;
  /** The names of the programs that have an instance whose start may have failed. */
  unstartedPrograms(): readonly string[];
  judgeExits(isAllowed: ExitRule): JudgedExits;
  remarks(): Remarks;
  usage(): RealUsage | undefined;
  /** Of all Linux programs so far. Unlike `usage`, it is equal in each execution of a run. */
  systemCallCount(): number;
  /** How many of an operator's commands have failed so far. */
  failedCommandCount(): number;
}

/** Whether a recent fault allows the program to exit at this time. */
export type ExitRule = (program: { readonly node: NodeId; readonly isClient: boolean }, atUs: number) => boolean;

export const allowedExitProperty = 'allowed-exit';

/** The checker turns the origin into a key. */
export type ProgramExit = Omit<Violation, 'key'> & { readonly origin?: ErrorOrigin };

export interface JudgedExits {
  /** All exits that fail the run, in order, even if every message has arrived. */
  readonly fatal: readonly ProgramExit[];
  /** Of each program, the first allowed exit before the workload, the first after a fault, and the first of a child. */
  readonly allowed: readonly ProgramExit[];
}

/** What a run of programs has cost so far. Its times are real, and differ between executions. */
export interface RealUsage {
  /** The CPU time of the simulator's thread, which also emulates the system calls of the programs. */
  readonly simulatorMs: number;
  readonly programs: readonly ProgramUsage[];
}

/** What all instances of a program have cost. */
export interface ProgramUsage {
  readonly program: string;
  /** Of its own threads. 0 on a system other than Linux, which does not report it. */
  readonly cpuMs: number;
  /** `wallMs` includes the system calls. */
  readonly boots: { readonly count: number; readonly wallMs: number };
  /** The events in which a timer or timeout woke it, and the `file:line:column` that has set many of these. */
  readonly timers: { readonly events: number; readonly place?: string | undefined };
}

/** Facts for the report of a run, whatever its verdict is. */
export interface Remarks {
  /** Likely mistakes in the set-up. */
  readonly warnings: readonly string[];
  /** The distinct errors with which programs have crashed by themselves and were restarted, or their children. */
  readonly crashes: readonly { readonly program: string; readonly reason: string }[];
  /** The most entries without a message id that a page has shown at once, and the text of the newest. */
  readonly uncheckedEntries?: { readonly count: number; readonly example: string } | undefined;
}

/** For code that neither prints nor exits. Its errors are contract violations, which name their own cause. */
export const noDiagnosis: Diagnosis = {
  onWorkloadStart() {},
  onProgress() {},
  findCrashLoop: () => undefined,
  explain: () => ({ output: [] }),
  lastOutput: () => [],
  activities: () => [],
  lastExitOf: () => undefined,
  explainMisuse: () => undefined,
  findBrokenClient: () => undefined,
  unstartedPrograms: () => [],
  judgeExits: () => ({ fatal: [], allowed: [] }),
  usage: () => undefined,
  systemCallCount: () => 0,
  failedCommandCount: () => 0,
  remarks: () => ({ warnings: [], crashes: [] }),
};

const maxNames = 3;

/** Such as `c1, c2, c3 and 5 more`. */
export function namesOf(nodes: readonly SimNode[]): string {
  const names = nodes.slice(0, maxNames).map(({ name }) => name);
  return `${names.join(', ')}${nodes.length > maxNames ? ` and ${nodes.length - maxNames} more` : ''}`;
}
