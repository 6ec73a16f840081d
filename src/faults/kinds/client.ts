/**
 * Faults caused by users of clients: they send a burst, or they disconnect and connect again later. A client that has
 * restarted since has connected by itself, and is left alone.
 */

import type { NodeId } from '../../contract/index.ts';
import { bernoulli } from '../../random/index.ts';
import type { BurstAct, ClientAct, StormAct } from '../../scenario/types.ts';
import { aspectId, drawInRange, type FaultContext, type FaultTarget, type Injectors } from './context.ts';

/** A paused client cannot connect. Try again after this time. */
const retryDelayUs = 10_000;

/** Asks a client to broadcast a new message. */
export type SendMessage = (client: NodeId) => void;

export class ClientInjector {
  readonly #context: FaultContext;
  readonly #sendMessage: SendMessage;
  /** Clients disconnected by an act, with the incarnation that was disconnected. */
  readonly #disconnected = new Map<NodeId, number>();
  readonly injectors: Injectors<ClientAct | StormAct | BurstAct> = {
    burst: (act, decisionId) => this.#burst(act, decisionId),
    disconnect: (act, decisionId) => this.#inject(act, decisionId),
    storm: (act, decisionId) => this.#storm(act, decisionId),
  };

  constructor(context: FaultContext, sendMessage: SendMessage) {
    this.#context = context;
    this.#sendMessage = sendMessage;
  }

  get disconnected(): readonly NodeId[] {
    return [...this.#disconnected.keys()].filter((id) => this.#isDisconnected(this.#context.node(id)));
  }

  /** Decision IDs: `target`, and `lasts`, or `lasts c1` for each node of a group. */
  #inject(act: ClientAct, decisionId: string): boolean {
    const { targets, simulator } = this.#context;
    const targetIds = targets.resolve(act.target, `${decisionId} target`, (node) => this.#isEligible(node));
    for (const id of targetIds) this.#disconnect(this.#context.node(id), act.isSilent);
    for (const id of targetIds) {
      const node = this.#context.node(id);
      const { incarnation } = node;
      const durationId = aspectId(decisionId, 'lasts', act.target, node);
      this.#context.undoAfter(drawInRange(simulator, durationId, act.durationUs), () => this.#undo(id, incarnation));
    }
    return targetIds.length > 0;
  }

  /**
   * Decision IDs: `target` and `lasts`; for each client `joins c1` (default 0: it stays connected)
   * and `connect c1`.
   */
  #storm(act: StormAct, decisionId: string): boolean {
    const { targets, simulator } = this.#context;
    const isIncluded = ({ name }: FaultTarget) =>
      simulator.decisions.decide(`${decisionId} joins ${name}`, 0, (word) =>
        bernoulli(word, act.sharePpm) ? 1 : 0,
      ) === 1;
    const targetIds = targets
      .resolve(act.target, `${decisionId} target`, (node) => this.#isEligible(node))
      .filter((id) => isIncluded(this.#context.node(id)));
    if (targetIds.length === 0) return false;
    simulator.counters.count('storm');
    for (const id of targetIds) this.#disconnect(this.#context.node(id));
    const awayUs = this.#context.drawDurationUs(decisionId, act.durationUs);
    for (const id of targetIds) {
      const { name, incarnation } = this.#context.node(id);
      const laterUs = drawInRange(simulator, `${decisionId} connect ${name}`, act.jitterUs);
      this.#context.undoAfter(awayUs + laterUs, () => this.#undo(id, incarnation));
    }
    return true;
  }

  /** Decision IDs: `target` and `lasts`; for each message `c1 sends 3` (default 0), so that shrinking can remove it. */
  #burst({ target, messages, durationUs }: BurstAct, decisionId: string): boolean {
    const { targets, simulator } = this.#context;
    const isClient = ({ spec, state }: FaultTarget) => spec.role === 'client' && state === 'up';
    const targetIds = targets.resolve(target, `${decisionId} target`, isClient);
    if (targetIds.length === 0) return false;
    simulator.counters.count('burst');
    const spanUs = this.#context.drawDurationUs(decisionId, durationUs);
    for (const id of targetIds) {
      const { name } = this.#context.node(id);
      for (let nth = 1; nth <= messages; nth++) {
        if (simulator.decisions.decide(`${decisionId} ${name} sends ${nth}`, 0, () => 1) === 0) continue;
        this.#context.undoAfter(Math.floor((spanUs * (nth - 1)) / messages), () => this.#sendMessage(id));
      }
    }
    return true;
  }

  #isEligible(node: FaultTarget): boolean {
    return node.spec.role === 'client' && node.state === 'up' && !this.#isDisconnected(node);
  }

  #disconnect({ id, incarnation }: FaultTarget, isSilent?: true): void {
    this.#disconnected.set(id, incarnation);
    this.#context.simulator.counters.count('disconnect');
    this.#context.simulator.perform(id, isSilent ? { kind: 'disconnect', isSilent } : { kind: 'disconnect' });
  }

  #undo(id: NodeId, incarnation: number): void {
    const node = this.#context.node(id);
    if (node.incarnation !== incarnation) return;
    if (this.#context.simulator.perform(id, { kind: 'connect' })) this.#disconnected.delete(id);
    else if (node.state === 'paused') this.#context.undoAfter(retryDelayUs, () => this.#undo(id, incarnation));
  }

  #isDisconnected(node: FaultTarget): boolean {
    return this.#disconnected.get(node.id) === node.incarnation;
  }
}
