/** The inputs of a run, and the hooks for tools that watch or stop it. */
import type { HistoryEvent } from '../checker/index.ts';
import type { Violation } from '../contract/index.ts';
import type { Case, Scenario } from '../scenario/index.ts';
import type { CheckpointOptions, Diagnosis, Simulator, SystemUnderTest, Tracer } from '../simulator/index.ts';
import type { RecordingMode } from '../simulator/random/index.ts';
import type { TrafficSample } from './counters/traffic-sampler.ts';
import type { Focus } from './focus.ts';
import type { Milestone } from './milestones.ts';
import type { Stuck } from './result.ts';

/** How far a run has come. */
export interface Progress {
  readonly virtualUs: number;
  readonly events: number;
  readonly deliveries: number;
  /** Whether the workload and all faults have ended. */
  readonly isHealed?: boolean;
  /** Such as `c1 to log in`. */
  readonly waitsFor?: () => string;
  /** Says what each program is doing. */
  readonly activities?: () => readonly string[];
  /** The last lines that the programs have printed. */
  readonly lastOutput?: () => Stuck['output'];
  readonly usage?: Diagnosis['usage'];
  readonly traffic?: (() => TrafficSample) | undefined;
  /** Ends the run after its next event, with a result. Set only with `RunOptions.mayBeCutOff`. */
  readonly cutOff?: (() => void) | undefined;
}

/** The code under test. It always comes from the current scenario. */
export interface System {
  /** The loaded protocol or programs. */
  readonly code: SystemUnderTest;
  readonly mutant?: string | undefined;
  /** A run takes the programs, the topology and the settings from it, and the judge `known` and `expect`. */
  readonly scenario: Scenario;
}

/** The inputs of a run come first. The later options choose what it records, and who watches it. */
export interface RunOptions<Loaded extends System = System> {
  readonly system: Loaded;
  readonly case: Case;
  /**
   * Ends the run as soon as this check reports this key. Only for the shrinker, and for the replay of its runs. Most
   * checks of messages report at the end of the run, and so stop nothing.
   */
  readonly stopsAt?: Pick<Violation, 'key' | 'check'> | undefined;
  /** Repeats a run that wall time or memory has cut off: the run ends after this event. */
  readonly cutOffEvent?: number | undefined;
  /** Offers `Progress.cutOff`, because the caller can use the result of an unfinished run. */
  readonly mayBeCutOff?: boolean | undefined;
  /**
   * True for the first run of a command: if its programs do not start, that is an error in the setup. False if they have
   * started in an earlier run: then even a client that never logs in is a finding.
   */
  readonly isFirstStart?: boolean | undefined;
  /** Makes a misuse of tutti's API an error in the setup, where it would otherwise be a finding. */
  readonly rejectsMisuse?: boolean;
  /** A debugger must see each event once, so the run is never restarted, and a failed program is no error. */
  readonly isDebugged?: boolean;
  /** Called periodically during the run. */
  readonly onProgress?: ((progress: Progress) => void) | undefined;
  /** Called when a system that `hasStartup` reaches a milestone, such as the first delivery; again after a restart. */
  readonly onMilestone?: ((milestone: Milestone) => void) | undefined;
  /** If false, the checker stores each delivery separately. This does not change the result. */
  readonly compressesDeliveries?: boolean;
  /** For tests. If false, no wait ends early (`recovery/README.md`). The findings must stay the same. */
  readonly takesShortcuts?: boolean;
  /** Receives every event. */
  readonly tracer?: Tracer | undefined;
  /**
   * Keeps the trace and a record of each node, even if this system keeps no trace by default (`RunCost.keepsTrace`).
   */
  readonly keepsTrace?: boolean | undefined;
  /**
   * Adds each process's `state()` and the source lines to the trace. That may change the run, so its result counts only
   * if it equals a run without them.
   */
  readonly describes?: boolean;
  /** The findings that need a trace. Without them, the trace of a long run has only its first events. */
  readonly focuses?: readonly Focus[];
  /** Selects the events at which an intermediate digest of the run is saved. */
  readonly checkpoints?: CheckpointOptions | undefined;
  /** Records the decisions that differ from their defaults, and the events that faults waited for. */
  readonly recordDecisions?: RecordingMode;
  /**
   * Maps the id of a decision or the name of an event in this run to the one that the case uses. Like
   * `IdTranslation`, but also gets the virtual time.
   */
  readonly translateAt?: ((id: string, series: string, nowUs: number) => string) | undefined;
  /** If false, the run leaves out `RunResult.series`, which only a chart needs. */
  readonly keepsSeries?: boolean;
  /** Keeps a sample of the packets, which describes a run that does not finish. */
  readonly samplesTraffic?: boolean;
  /** Fills `FinishedRun.sightings`. */
  readonly listsSightings?: boolean;
  /** Called before the first event. */
  readonly onStart?: ((run: LiveRun) => void) | undefined;
  /** Gets each event of the message checker. */
  readonly onHistoryEvent?: (event: HistoryEvent) => void;
  /** Evaluates the protocol's code again for every process, unless there are too many. */
  readonly isolateProcesses?: boolean;
}

/** A run in progress, for the tools that stop it or look into its machines. */
export interface LiveRun {
  readonly simulator: Simulator;
  /** From now on, no fault begins or ends. */
  freezeFaults(): void;
}
