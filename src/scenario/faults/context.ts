/** The state that all faults of a run share, and the timers that end them. */

import type { Model, NodeId } from '../../contract/index.ts';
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
  /** Default: the protocol tolerates no corrupted copy of its data. */
  readonly badCopies?: BadCopyLimit | undefined;
  readonly nodesByRegion?: ReadonlyMap<string, readonly NodeId[]>;
}

export class FaultContext {
  readonly simulator: SimulatorControl;
  /** Resolves a fault's target to nodes that are machines. */
  readonly targets: TargetResolver;
  /** Like `targets`, but also resolves to individual virtual users, of which several share one machine. */
  readonly userTargets: TargetResolver;
  readonly badCopies: BadCopyLimit;
  readonly nodesByRegion: ReadonlyMap<string, readonly NodeId[]>;
  readonly extensions: Extensions;
  /**
   * For each fault rule, by name: predicates that check whether its faults have had an effect, such as a partition
   * dropping a packet. A rule without an entry takes effect as soon as its fault is injected.
   */
  readonly effects = new Map<string, (() => boolean)[]>();
  /** The number of times that `admitsFailure` has returned false. */
  refusalCount = 0;
  /**
   * The latest time for which a fault has scheduled a callback, such as its end or the next step of a rolling deploy.
   */
  activeUntilUs = 0;
  readonly #faulty: Model['faulty'];
  readonly #votersOf: ClusterView['votersOf'];
  readonly #affected = new Map<string, Map<NodeId, number>>();
  readonly #onHealed: () => void;
  #pendingCount = 0;
  #isFrozen = false;

  /** `onHealed` is called when no fault is active any more. */
  constructor(options: FaultContextOptions, onHealed = () => {}) {
    this.#onHealed = onHealed;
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
   * Returns the mutable map of the nodes that currently have this fault, each with its incarnation at the time of
   * injection. A fault uses the map to avoid hitting a node that it already affects.
   */
  affectedBy(fault: string): Map<NodeId, number> {
    return this.#affected.getOrInsertComputed(fault, () => new Map());
  }

  /** Whether the fault model allows all these nodes to go down now. If not, the caller must not inject the fault. */
  admitsFailure(nodes: readonly FaultTarget[]): boolean {
    const isAdmitted = mayFail(nodes, this.simulator.participants, this.#faulty, this.#votersOf);
    if (!isAdmitted) this.refusalCount++;
    return isAdmitted;
  }

  /** Whether any fault still has a callback scheduled, such as its end or the next step of a rolling deploy. */
  get hasActiveFaults(): boolean {
    return this.#pendingCount > 0;
  }

  /**
   * Sets the node that the target keyword `it` refers to: the node at which the triggering event happened, or 0 for
   * none.
   */
  setEventNode(node: NodeId): void {
    this.targets.eventNode = this.simulator.nodes[node]?.runsOn.id ?? node;
    this.userTargets.eventNode = node;
  }

  /** Ends fault injection: no callback runs from now on. */
  freeze(): void {
    this.#isFrozen = true;
  }

  /** Runs `callback` after `delayUs`, but at least one microsecond from now. */
  runAfter(delayUs: number, callback: () => void): void {
    this.#pendingCount++;
    const atUs = this.simulator.nowUs + Math.max(1, delayUs);
    this.activeUntilUs = Math.max(this.activeUntilUs, atUs);
    this.simulator.schedule(atUs, () => {
      this.#pendingCount--;
      if (!this.#isFrozen) callback();
      if (this.#pendingCount === 0) this.#onHealed();
    });
  }
}
