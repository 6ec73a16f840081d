/**
 * Faults of clients: they send a burst of messages, or disconnect and reconnect later, alone or many at once (a storm).
 * A client that has restarted in between has reconnected by itself, and is left alone.
 */

import type { NodeId } from '../../contract/index.ts';
import type { BurstAction, ClientAction, StormAction } from '../../scenario/types.ts';
import { bernoulli } from '../../simulator/random/index.ts';
import { drawInRange, type FaultContext, type FaultTarget, type Injectors, parameterId } from './context.ts';

/** A paused client cannot connect, so the injector retries after this time. */
const retryDelayUs = 10_000;

export type SendMessage = (client: NodeId, decisionId: string) => void;

export class ClientInjector {
  readonly #context: FaultContext;
  readonly #sendMessage: SendMessage;
  /** Clients disconnected by a fault, each with its incarnation at that time. */
  readonly #disconnected = new Map<NodeId, number>();
  readonly injectors: Injectors<ClientAction | StormAction | BurstAction> = {
    burst: (action, decisionId) => this.#burst(action, decisionId),
    disconnect: (action, decisionId) => this.#disconnectTargets(action, decisionId),
    storm: (action, decisionId) => this.#storm(action, decisionId),
  };

  constructor(context: FaultContext, sendMessage: SendMessage) {
    this.#context = context;
    this.#sendMessage = sendMessage;
  }

  get disconnected(): readonly NodeId[] {
    return [...this.#disconnected.keys()].filter((id) => this.#isDisconnected(this.#context.node(id)));
  }

  /** Decides `target` and `lasts`. In a group, each client has its own duration: `lasts c1`. */
  #disconnectTargets(action: ClientAction, decisionId: string): boolean {
    const { targets, simulator } = this.#context;
    const targetIds = targets.resolve(action.target, `${decisionId} target`, (node) => this.#isEligible(node));
    for (const id of targetIds) this.#disconnect(this.#context.node(id), action.isSilent);
    for (const id of targetIds) {
      const node = this.#context.node(id);
      const { incarnation } = node;
      const durationId = parameterId(decisionId, 'lasts', action.target, node);
      this.#context.runAfter(drawInRange(simulator, durationId, action.durationUs), () => this.#undo(id, incarnation));
    }
    return targetIds.length > 0;
  }

  /**
   * Decides `target` and `lasts`, and for each client whether it disconnects (`joins c1`, default: no) and how much
   * later than `lasts` it reconnects (`connect c1`).
   */
  #storm(action: StormAction, decisionId: string): boolean {
    const { targets, simulator } = this.#context;
    const isIncluded = ({ name }: FaultTarget) =>
      simulator.decisions.decide(`${decisionId} joins ${name}`, 0, (randomBits) =>
        bernoulli(randomBits, action.fractionPpm) ? 1 : 0,
      ) === 1;
    const targetIds = targets
      .resolve(action.target, `${decisionId} target`, (node) => this.#isEligible(node))
      .filter((id) => isIncluded(this.#context.node(id)));
    if (targetIds.length === 0) return false;
    simulator.counters.count('storm');
    for (const id of targetIds) this.#disconnect(this.#context.node(id));
    const offlineUs = this.#context.drawDurationUs(decisionId, action.durationUs);
    for (const id of targetIds) {
      const { name, incarnation } = this.#context.node(id);
      const laterUs = drawInRange(simulator, `${decisionId} connect ${name}`, action.jitterUs);
      this.#context.runAfter(offlineUs + laterUs, () => this.#undo(id, incarnation));
    }
    return true;
  }

  /** Decides `target` and `lasts`. Each message has a decision too (`c1 sends 3`), so that shrinking can remove it. */
  #burst({ target, messages, durationUs }: BurstAction, decisionId: string): boolean {
    const { targets, simulator } = this.#context;
    const isClient = ({ spec, state }: FaultTarget) => spec.role === 'client' && state === 'up';
    const targetIds = targets.resolve(target, `${decisionId} target`, isClient);
    if (targetIds.length === 0) return false;
    simulator.counters.count('burst');
    const spanUs = this.#context.drawDurationUs(decisionId, durationUs);
    for (const id of targetIds) {
      const { name } = this.#context.node(id);
      for (let nth = 1; nth <= messages; nth++) {
        const sends = `${decisionId} ${name} sends ${nth}`;
        if (simulator.decisions.decide(sends, 0, () => 1) === 0) continue;
        this.#context.runAfter(Math.floor((spanUs * (nth - 1)) / messages), () => this.#sendMessage(id, sends));
      }
    }
    return true;
  }

  #isEligible(node: FaultTarget): boolean {
    return node.spec.role === 'client' && node.state === 'up' && !this.#isDisconnected(node);
  }

  /** `isSilent`: the machine loses every packet, and the process is not notified. */
  #disconnect({ id, incarnation }: FaultTarget, isSilent?: true): void {
    this.#disconnected.set(id, incarnation);
    this.#context.simulator.counters.count('disconnect');
    this.#context.simulator.perform(id, isSilent ? { kind: 'disconnect', isSilent } : { kind: 'disconnect' });
  }

  #undo(id: NodeId, incarnation: number): void {
    const node = this.#context.node(id);
    if (node.incarnation !== incarnation) return;
    if (this.#context.simulator.perform(id, { kind: 'connect' })) this.#disconnected.delete(id);
    else if (node.state === 'paused') this.#context.runAfter(retryDelayUs, () => this.#undo(id, incarnation));
  }

  #isDisconnected(node: FaultTarget): boolean {
    return this.#disconnected.get(node.id) === node.incarnation;
  }
}
