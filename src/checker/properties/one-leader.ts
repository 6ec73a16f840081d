/** **one-leader**: in each shard, at most one node leads in an epoch (in Raft: a term), even across restarts. */
import type { NodeId, PropertyFactory } from '../../contract/index.ts';
import { getOrCreate } from '../../contract/maps.ts';
import { BuiltInProperty, type CheckerContext, impossibleChecks } from './context.ts';

/** The rules that a run can violate, by name. */
const checks = {
  'two-leaders': 'at most one leader per shard and epoch',
};

class OneLeader extends BuiltInProperty<keyof typeof checks> {
  /** By shard and epoch. */
  readonly #leaders = new Map<number, Map<number, NodeId>>();

  becameLeader(node: NodeId, shard: number, epoch: number): void {
    const leaders = getOrCreate(this.#leaders, shard, () => new Map<number, NodeId>());
    const leader = leaders.get(epoch);
    if (leader === undefined) leaders.set(epoch, node);
    if (leader === undefined || leader === node) return;
    const description = `${this.nameOf(node)} leads shard ${shard} in epoch ${epoch}, which ${this.nameOf(leader)} led before`;
    this.context.reportViolation('two-leaders', { description, nodes: [node, leader] });
  }
}

export const oneLeader: PropertyFactory = {
  name: 'one-leader',
  summary: 'at most one node leads a shard in an epoch',
  checks,
  create: (context: CheckerContext<keyof typeof checks>) => new OneLeader(context),
  // Nothing can be checked unless the protocol reports `becameLeader`.
  skippedChecks: (context) => impossibleChecks(context, [['who leads', 'becameLeader']]),
};
