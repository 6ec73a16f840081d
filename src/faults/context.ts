/** The state that all faults of a run share, and the timers that end them. */

import { getOrCreate } from '../base/maps.ts';
import type { Model, NodeId } from '../contract/index.ts';
import type { FaultTarget, SimulatorControl } from './control.ts';
import { Extensions } from './extensions.ts';
import { mayFail } from './faulty-nodes.ts';
import { type ClusterView, TargetResolver } from './target-resolver.ts';

export interface BadCopyLimit {
  /** Whether the protocol tolerates one more corrupted copy of its replicated data, in this file of this node. */
  allowsBadCopy(node: NodeId, file: string): boolean;
}

export interface FaultContextOptions extends ClusterView {
  readonly simulator: SimulatorControl;
  /** Default: `all`. */
  readonly faulty?: Model['faulty'];
  /** Default: no bad copy is tolerated. */
  readonly badCopies?: BadCopyLimit | undefined;
  readonly nodesByRegion?: ReadonlyMap<string, readonly NodeId[]>;
}

export class FaultContext {
  readonly simulator: SimulatorControl;
  /** Resolves to machines. */
  readonly targets: TargetResolver;
  /** Also resolves to the users that share a machine. */
  readonly userTargets: TargetResolver;
  readonly badCopies: BadCopyLimit;
  readonly nodesByRegion: ReadonlyMap<string, readonly NodeId[]>;
  readonly extensions: Extensions;
  /** By the name of a rule, the signs that its faults have had an effect. For other rules, the injection is the effect. */
  readonly effects = new Map<string, (() => boolean)[]>();
  /** Called when no fault is active any more. */
  onHealed = () => {};
  /** How often `admitsFailure` has said no. */
  refusalCount = 0;
  /** The latest time at which a fault ends, or takes its next step. */
  activeUntilUs = 0;
  readonly #faulty: Model['faulty'];
  readonly #votersOf: ClusterView['votersOf'];
  readonly #affected = new Map<string, Map<NodeId, number>>();
  #pendingCount = 0;
  #isFrozen = false;

  constructor(options: FaultContextOptions) {
    this.simulator = options.simulator;
    this.extensions = new Extensions(options.simulator);
    this.#faulty = options.faulty ?? 'all';
    this.#votersOf = options.votersOf;
    this.targets = new TargetResolver(options.simulator, options);
    const { participants, participantsAndUsers: all } = options.simulator;
    this.userTargets =
      all.length > participants.length ? new TargetResolver(options.simulator, options, all) : this.targets;
    this.badCopies = options.badCopies ?? { allowsBadCopy: () => false };
    this.nodesByRegion = options.nodesByRegion ?? new Map();
  }

  /**
   * The nodes that have this fault now, each with the incarnation that it hit. A fault that must not overlap with
   * itself adds and deletes its nodes here.
   */
  affectedBy(fault: string): Map<NodeId, number> {
    return getOrCreate(this.#affected, fault, () => new Map());
  }

  /** Whether the model lets all these nodes go down now. If not, the fault must not happen. */
  admitsFailure(nodes: readonly FaultTarget[]): boolean {
    const isAdmitted = mayFail(nodes, this.simulator.participants, this.#faulty, this.#votersOf);
    if (!isAdmitted) this.refusalCount++;
    return isAdmitted;
  }

  /** Whether a fault has yet to end, or to take its next step. */
  get hasActiveFaults(): boolean {
    return this.#pendingCount > 0;
  }

  /** Sets the meaning of `it`: the node of the event that has triggered a fault, or 0. */
  setEventNode(node: NodeId): void {
    this.targets.eventNode = this.simulator.nodes[node]?.runsOn.id ?? node;
    this.userTargets.eventNode = node;
  }

  /** Ends fault injection: no callback runs from now on. */
  freeze(): void {
    this.#isFrozen = true;
  }

  /** Runs `callback` after this time, at least one microsecond. */
  runAfter(delayUs: number, callback: () => void): void {
    this.#pendingCount++;
    const atUs = this.simulator.nowUs + Math.max(1, delayUs);
    this.activeUntilUs = Math.max(this.activeUntilUs, atUs);
    this.simulator.schedule(atUs, () => {
      this.#pendingCount--;
      if (!this.#isFrozen) callback();
      if (this.#pendingCount === 0) this.onHealed();
    });
  }
}
