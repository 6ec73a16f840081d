/** The inputs of a run, and the hooks for tools that watch or stop it. */
import type { HistoryEvent } from '../checker/index.ts';
import type { FindingKey } from '../contract/finding-key.ts';
import type { Scenario } from '../scenario/index.ts';
import type { CheckpointOptions, Diagnosis, Simulator, SystemUnderTest, Tracer } from '../simulator/index.ts';
import type { Schedule } from '../simulator/random/index.ts';
import type { TrafficSample } from './counters/traffic-sampler.ts';
import type { Milestone } from './milestones.ts';
import type { FindingPlace, Stuck } from './result.ts';
import type { Trace } from './trace.ts';

/** How far a run has come. */
export interface Progress {
  readonly virtualUs: number;
  readonly events: number;
  readonly deliveries: number;
  /** Whether the workload and all faults have ended. */
  readonly isHealed?: boolean;
  /** The last lines that the programs have printed. */
  readonly lastOutput?: () => Stuck['output'];
  readonly usage?: Diagnosis['usage'];
  readonly traffic?: () => TrafficSample;
}

export interface RunOptions {
  readonly system: SystemUnderTest;
  readonly mutant?: string | undefined;
  readonly scenario: Scenario;
  readonly schedule: Schedule;
  /** Goes on after a broken invariant or contract. Default: true with a mutant, `expect`, or a protocol's `known`. */
  readonly keepGoing?: boolean | undefined;
  /** Receives every event. */
  readonly tracer?: Tracer | undefined;
  /** Called periodically during the run. */
  readonly onProgress?: ((progress: Progress) => void) | undefined;
  /** Called at once if a program fails, or a client keeps failing, before any fault. Gets each text once. */
  readonly onNotice?: ((text: string) => void) | undefined;
  /** Called during a run of programs, in order with the notices. A run that starts over repeats its milestones. */
  readonly onMilestone?: ((milestone: Milestone) => void) | undefined;
  /** A finding with this key comes first. An allowed exit with this key counts as a finding. */
  readonly leadingKey?: FindingKey | undefined;
  /** Chooses among several findings with that key. */
  readonly leadingPlace?: FindingPlace | undefined;
  /** False makes the checker store each delivery by itself. The result is the same. */
  readonly compressesDeliveries?: boolean;
}

export type RepetitionSupervisor = (
  repeat: (onProgress: RunOptions['onProgress']) => Trace | undefined,
) => Trace | undefined;

/** Options for recording an execution. They do not change its events. */
export interface ExecutionOptions {
  readonly tracer?: Tracer | undefined;
  /** Keeps the trace even if the system's runs do not (`RunCost.keepsTrace`), and a record of each node. */
  readonly keepsTrace?: boolean | undefined;
  /** Adds each `state()` to the kept trace. Only for `withStates`, because a faulty `state()` does change events. */
  readonly recordsStates?: boolean;
  /** The trace covers this event, even if it must leave out the start of the run. */
  readonly focusEvent?: number;
  /** Makes the repetition for `traceAround`, which may come long after the run. Default: with the run's `onProgress`. */
  readonly superviseRepetition?: RepetitionSupervisor | undefined;
  /** Nobody reads the trace of a control run, and that of its original is still in memory. */
  readonly isControlRun?: boolean;
  /** The checkpoints that the digest keeps. */
  readonly checkpoints?: CheckpointOptions | undefined;
  /** Records the decisions that differ from their defaults, and the events that faults waited for. */
  readonly recordDecisions?: boolean;
  /** An `IdTranslation` for decisions and events, which also gets the virtual time. */
  readonly translateAt?: ((id: string, series: string, nowUs: number) => string) | undefined;
  /** Called before the first event. */
  readonly onStart?: ((run: LiveRun) => void) | undefined;
  /** Gets each event of the message checker. */
  readonly onHistoryEvent?: (event: HistoryEvent) => void;
  /** Keeps the inputs of each process, so that an exhaustive search can recognize equal states. */
  readonly hashesStates?: boolean;
  /** Evaluates the protocol's code again for every process, unless there are too many. */
  readonly isolateProcesses?: boolean;
}

/** A run in progress, for the tools that stop it or look into its machines. */
export interface LiveRun {
  readonly simulator: Simulator;
  /** From now on, no fault begins or ends. */
  freezeFaults(): void;
}
