/** The state that all faults of a run share, and the timers and events that end them. */

import { getOrCreate } from '../base/maps.ts';
import type { NodeId } from '../contract/index.ts';
import type { TraceEntry } from '../simulator/index.ts';
import type { EventPattern } from '../values/targets.ts';
import type { SimulatorControl } from './control.ts';
import { matchesEvent } from './match-event.ts';
import { type ClusterView, TargetResolver } from './target-resolver.ts';

export interface BadCopyBudget {
  /** Whether the protocol tolerates one more corrupted copy of its replicated data, in this file of this node. */
  allowsBadCopy(node: NodeId, file: string): boolean;
}

export interface FaultContextOptions extends ClusterView {
  readonly simulator: SimulatorControl;
  /** Default: no bad copy is tolerated. */
  readonly badCopies?: BadCopyBudget | undefined;
  readonly nodesByRegion?: ReadonlyMap<string, readonly NodeId[]>;
}

export class FaultContext {
  readonly simulator: SimulatorControl;
  /** Resolves to machines. */
  readonly targets: TargetResolver;
  /** Also resolves to the users that share a machine. */
  readonly userTargets: TargetResolver;
  readonly badCopies: BadCopyBudget;
  readonly nodesByRegion: ReadonlyMap<string, readonly NodeId[]>;
  readonly #affected = new Map<string, Map<NodeId, number>>();
  readonly #waiting = new Set<{ readonly pattern: EventPattern; readonly callback: () => void }>();
  /** Awaited patterns that have matched an event. */
  readonly #occurred = new Set<EventPattern>();
  #pendingCount = 0;
  #isFrozen = false;

  constructor(options: FaultContextOptions) {
    this.simulator = options.simulator;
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
    this.#runAt(this.simulator.nowUs + Math.max(1, delayUs), callback);
  }

  /** Runs `callback` after the first matching event. */
  runOnEvent(pattern: EventPattern, callback: () => void): void {
    this.#waiting.add({ pattern, callback });
  }

  /** Whether an event has matched this pattern since it was passed to `runOnEvent`. */
  hasOccurred(pattern: EventPattern): boolean {
    return this.#occurred.has(pattern);
  }

  onEvent(entry: TraceEntry): void {
    if (this.#waiting.size === 0) return;
    for (const awaited of this.#waiting) {
      if (!matchesEvent(awaited.pattern, entry, (target, node) => this.userTargets.matchesTarget(target, node)))
        continue;
      this.#waiting.delete(awaited);
      this.#occurred.add(awaited.pattern);
      this.#runAt(this.simulator.nowUs, awaited.callback);
    }
  }

  #runAt(timeUs: number, callback: () => void): void {
    this.#pendingCount++;
    this.simulator.schedule(timeUs, () => {
      this.#pendingCount--;
      if (!this.#isFrozen) callback();
    });
  }
}
