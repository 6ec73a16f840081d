/** Faults of clocks. A clock belongs to the machine, so the node's process need not run. */

import type { NodeId } from '../../contract/index.ts';
import { getOrCreate } from '../../contract/maps.ts';
import type { ClockAction } from '../../scenario/types.ts';
import { uniformBelow } from '../../simulator/random/index.ts';
import { drawInRange, type FaultContext, type FaultTarget, type Injectors, parameterId } from './context.ts';

export class ClockInjector {
  readonly #context: FaultContext;
  /** By kind of fault, the nodes that have it now. */
  readonly #busyByKind = new Map<string, Set<NodeId>>();
  readonly injectors: Injectors<ClockAction> = {
    'clock-step': (action, decisionId) => this.#inject(action, decisionId),
    'clock-freeze': (action, decisionId) => this.#inject(action, decisionId),
    'clock-rate': (action, decisionId) => this.#inject(action, decisionId),
  };

  constructor(context: FaultContext) {
    this.#context = context;
  }

  /**
   * Decides `target`, `by`, `direction` (0 is back or slow) and `lasts`. If the fault can hit several nodes, all but
   * `target` end with the name of the node.
   */
  #inject(action: ClockAction, decisionId: string): boolean {
    const { targets } = this.#context;
    const busy = this.#busyNodes(action);
    const targetIds = targets.resolve(
      action.target,
      `${decisionId} target`,
      ({ id, retired }) => !retired && !busy.has(id),
    );
    for (const id of targetIds) this.#injectOn(action, decisionId, this.#context.node(id), busy);
    return targetIds.length > 0;
  }

  #injectOn(action: ClockAction, decisionId: string, node: FaultTarget, busy: Set<NodeId>): void {
    const { simulator } = this.#context;
    const { clocks } = simulator;
    const { id } = node;
    const idOf = (parameter: string) => parameterId(decisionId, parameter, action.target, node);
    if (action.verb === 'clock-step') {
      clocks.step(id, this.#sign(action, idOf('direction')) * drawInRange(simulator, idOf('by'), action.byUs));
      return;
    }
    if (action.verb === 'clock-freeze') clocks.freeze(id, action.clock);
    else clocks.setDrift(id, this.#sign(action, idOf('direction')) * drawInRange(simulator, idOf('by'), action.byPpm));
    busy.add(id);
    this.#context.runAfter(drawInRange(simulator, idOf('lasts'), action.durationUs), () => {
      busy.delete(id);
      if (action.verb === 'clock-freeze') clocks.unfreeze(id, action.clock);
      else clocks.setDrift(id, 0);
    });
  }

  #sign({ direction }: Extract<ClockAction, { direction: string }>, decisionId: string): 1 | -1 {
    if (direction !== 'either') return direction === 'forward' || direction === 'fast' ? 1 : -1;
    return this.#context.simulator.decisions.decide(decisionId, 0, (word) => uniformBelow(word, 2)) === 0 ? -1 : 1;
  }

  /** Nodes that already have this fault. A clock step has no duration, so its set stays empty. */
  #busyNodes(action: ClockAction): Set<NodeId> {
    const what = action.verb === 'clock-freeze' ? `${action.verb} ${action.clock}` : action.verb;
    return getOrCreate(this.#busyByKind, what, () => new Set());
  }
}
