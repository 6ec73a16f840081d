/** In each shard, at most one node leads in an epoch, even across restarts (Raft, figure 3: Election Safety). */

import type { NodeId } from '../../contract/index.ts';
import type { Invariant, InvariantReporter } from './invariant.ts';

export const oneLeader: Invariant<'two-leaders', InvariantReporter<'two-leaders'>> = {
  checks: { 'two-leaders': { property: 'one-leader', rule: 'at most one leader per shard and epoch' } },
  needs: [['two-leaders', 'whether each epoch has only one leader', 'becameLeader']],
  create({ nameOf, report }) {
    const leaders = new Map<string, NodeId>();
    return {
      becameLeader(node, shard, epoch) {
        const leader = leaders.getOrInsert(`${shard} ${epoch}`, node);
        if (leader === node) return;
        const description = `${nameOf(node)} leads shard ${shard} in epoch ${epoch}, which ${nameOf(leader)} led before`;
        report('two-leaders', { description, nodes: [node, leader] });
      },
    };
  },
};
