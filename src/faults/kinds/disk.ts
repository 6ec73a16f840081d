/** Faults of disks: stalls, full disks, bit rot, and rolled-back files. */

import type { NodeId } from '../../contract/index.ts';
import { storesMessages } from '../../contract/values.ts';
import type { DiskAction } from '../../scenario/types.ts';
import { uniformBelow } from '../../simulator/random/index.ts';
import {
  type BadCopyBudget,
  drawInRange,
  type FaultContext,
  type FaultTarget,
  type Injectors,
  isSingleNode,
} from './context.ts';

type ActionWithVerb<Name extends DiskAction['verb']> = Extract<DiskAction, { verb: Name }>;

export class DiskInjector {
  readonly #context: FaultContext;
  readonly #badCopies: BadCopyBudget;
  readonly injectors: Injectors<DiskAction> = {
    'disk-stall': (action, decisionId) => this.#inject(action, decisionId),
    'disk-full': (action, decisionId) => this.#inject(action, decisionId),
    rot: (action, decisionId) => this.#inject(action, decisionId),
    'roll-back': (action, decisionId) => this.#inject(action, decisionId),
  };

  constructor(context: FaultContext, badCopies: BadCopyBudget) {
    this.#context = context;
    this.#badCopies = badCopies;
  }

  /**
   * Each decision appends a word to `decisionId`, as in `<decisionId> file`. If the target is a group, each node has
   * its own decisions: `<decisionId> <node name> file`.
   */
  #inject(action: DiskAction, decisionId: string): boolean {
    const { targets } = this.#context;
    const targetIds = targets.resolve(action.target, `${decisionId} target`, (node) => this.#isEligible(action, node));
    const idOf = (id: NodeId) =>
      isSingleNode(action.target) ? decisionId : `${decisionId} ${this.#context.node(id).name}`;
    if (action.verb === 'rot') return targetIds.filter((id) => this.#rot(id, action, idOf(id))).length > 0;
    if (action.verb === 'roll-back') return targetIds.filter((id) => this.#rollBack(id, action, idOf(id))).length > 0;
    for (const id of targetIds) this.#stallOrFill(id, action, idOf(id));
    return targetIds.length > 0;
  }

  #isEligible(action: DiskAction, { id, retired, spec }: FaultTarget): boolean {
    const { disks } = this.#context.simulator;
    if (retired || (!storesMessages(spec.role) && disks.files(id).length === 0)) return false;
    switch (action.verb) {
      case 'disk-stall':
        return !disks.isStalled(id);
      case 'disk-full':
        return !disks.isFull(id);
      case 'rot':
        return this.#rottableFiles(id, action).length > 0;
      case 'roll-back':
        return disks.files(id).length > 0;
    }
  }

  #stallOrFill(id: NodeId, { verb, durationUs }: ActionWithVerb<'disk-stall' | 'disk-full'>, decisionId: string): void {
    const { disks, counters } = this.#context.simulator;
    counters.count(verb);
    if (verb === 'disk-stall') disks.stall(id);
    else disks.setFull(id);
    this.#context.runAfter(this.#context.drawDurationUs(decisionId, durationUs), () => {
      if (verb === 'disk-stall') disks.resume(id);
      else disks.clearFull(id);
    });
  }

  #rot(id: NodeId, action: ActionWithVerb<'rot'>, decisionId: string): boolean {
    const { disks, decisions } = this.#context.simulator;
    const file = this.#drawFile(this.#rottableFiles(id, action), decisionId);
    if (file === undefined) return false;
    const target = { file, excludesLastBatch: action.exempt !== 'nothing' };
    const bytes = disks.rottableBytes(id, target);
    const offset = this.#drawBelow(bytes, `${decisionId} place`);
    const bits = decisions.decide(`${decisionId} bits`, 1, (random) => 1 + uniformBelow(random, 255));
    disks.rot(id, target, offset, bits);
    return true;
  }

  #rottableFiles(id: NodeId, { exempt }: ActionWithVerb<'rot'>): readonly string[] {
    const { disks } = this.#context.simulator;
    const excludesLastBatch = exempt !== 'nothing';
    return disks
      .files(id)
      .filter((file) => exempt !== 'budget' || this.#badCopies.allowsBadCopy(id, file))
      .filter((file) => disks.rottableBytes(id, { file, excludesLastBatch }) > 0);
  }

  /** Copies the file now. After `ageUs` the node loses power, and the copy replaces the file. */
  #rollBack(id: NodeId, { ageUs, durationUs }: ActionWithVerb<'roll-back'>, decisionId: string): boolean {
    const { simulator } = this.#context;
    const file = this.#drawFile(simulator.disks.files(id), decisionId);
    const copy = file === undefined ? undefined : simulator.disks.durableBytes(id, file);
    if (file === undefined || copy === undefined) return false;
    this.#context.runAfter(drawInRange(simulator, `${decisionId} age`, ageUs), () => {
      if (this.#context.node(id).retired) return;
      simulator.nodeControl.powerLoss([id]);
      simulator.disks.rollBack(id, file, copy);
      const { incarnation } = this.#context.node(id);
      this.#context.runAfter(this.#context.drawDurationUs(decisionId, durationUs), () => {
        const node = this.#context.node(id);
        if (node.state === 'down' && node.incarnation === incarnation) simulator.nodeControl.restart(id);
      });
    });
    return true;
  }

  #drawFile(files: readonly string[], decisionId: string): string | undefined {
    return files.length === 0 ? undefined : files[this.#drawBelow(files.length, `${decisionId} file`)];
  }

  /**
   * Records the random choice as a fraction, in units of 2^-32. The bound depends on other faults, and the recorded
   * value must stay the same when shrinking removes one.
   */
  #drawBelow(bound: number, decisionId: string): number {
    return uniformBelow(
      this.#context.simulator.decisions.decide(decisionId, 0, (random) => random),
      bound,
    );
  }
}
