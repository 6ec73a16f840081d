/**
 * Tracks storage damage against the fault model's limits `lost` and `damaged`. If a shard exceeds them, liveness
 * violations that depend on this shard are exempted. The answer depends on the current voters, so a reconfiguration can
 * change it.
 *
 * A shard may have corrupt data on as many voters as the protocol declares. Two replicas with different corrupt entries
 * count as two, and repairs are not noticed. A shard may also lose the declared number of replicas to wiped disks. If
 * that number is `minority`, the remaining voters must be a majority, and every majority must include an undamaged
 * voter: then each committed entry has a good copy.
 *
 * Two faults exceed every model: a sync that falsely reports success, and bit rot in the most recently synced data.
 * Both lose the data synced last, and look like a torn write. The loss of a fixed leader also exceeds every model.
 */

import { assert } from '../../base/assert.ts';
import type { ClusterStatus } from '../../checker/index.ts';
import type { NodeId, Property, Protocol, ViolationDetails } from '../../contract/index.ts';
import type { ModelPlan } from '../../scenario/model.ts';
import type { DiskDamage, SimNodeSpec } from '../../simulator/index.ts';

type DamageLimits = Pick<ModelPlan, 'lost' | 'damaged'> & { readonly redundantFiles?: Protocol['redundantFiles'] };

type TrackedNode = Pick<SimNodeSpec, 'role' | 'shard' | 'isFixedLeader'>;

const alwaysExceeding: ReadonlySet<DiskDamage> = new Set(['lying-sync', 'rot-of-last-batch']);

/**
 * `requiredVoterSets` returns the voter sets in which a shard may still need a majority. A reconfiguration has several.
 */
type VoterStatus = Pick<ClusterStatus, 'requiredVoterSets' | 'shardsOf'>;

/** Implements `Property` only to receive the events of the run. It reports no violations. */
export class DamageTracker implements Property {
  readonly #badCopies: number;
  readonly #lostNodes: number | 'minority';
  /** Files of one node that are copies of each other. One of them must stay undamaged. */
  readonly #redundantFiles: readonly string[];
  readonly #nodes: readonly TrackedNode[];
  readonly #status: VoterStatus;
  readonly #badReplicas = new Set<NodeId>();
  readonly #lostReplicas = new Set<NodeId>();
  /** The damaged redundant files of each node. A file stays in the set even if it is rewritten. */
  readonly #badRedundantFiles = new Map<NodeId, Set<string>>();
  /** Nodes with damage that exceeds the model for any set of voters. */
  readonly #exceedingNodes = new Set<NodeId>();
  readonly #exceededBy = new Set<string>();
  /** For each shard, the name of the latest fault that damaged or removed one of its replicas. */
  readonly #latestFaults = new Map<number, string>();

  constructor(
    { lost, damaged, redundantFiles = [] }: DamageLimits,
    nodes: readonly TrackedNode[],
    status: VoterStatus,
  ) {
    assert(typeof lost !== 'object', 'only programs name their lost servers');
    this.#status = status;
    this.#badCopies = damaged;
    this.#lostNodes = lost;
    this.#redundantFiles = redundantFiles;
    this.#nodes = nodes;
  }

  /**
   * The faults that exceeded the fault model when they happened, in order, followed by those that exceed it with the
   * current voters.
   */
  get exceededBy(): readonly string[] {
    const now = [...this.#latestFaults].flatMap(([shard, fault]) => (this.#votersSurvive(shard) ? [] : [fault]));
    return [...new Set([...this.#exceededBy, ...now])];
  }

  /** Whether any shard or node exceeds the model now. */
  get isExceeded(): boolean {
    return this.#exceedingNodes.size > 0 || [...this.#latestFaults.keys()].some((shard) => !this.#votersSurvive(shard));
  }

  /**
   * Whether damage beyond the fault model explains a late or missing message. That is damage to one of these nodes, to
   * a gateway, or to a shard that these nodes or the room depend on.
   */
  exempts({ nodes, room }: Pick<ViolationDetails, 'nodes' | 'room'>): boolean {
    if (!this.isExceeded) return false;
    const exceeding = [...this.#exceedingNodes];
    if (exceeding.some((node) => nodes.includes(node) || this.#nodes[node - 1]?.role === 'gateway')) return true;
    const own = nodes.flatMap((node) => this.#shardOf(node) ?? []);
    const shards = room === undefined && own.length > 0 ? own : this.#status.shardsOf(room);
    return shards.some((shard) => this.#inShard(exceeding, shard).length > 0 || !this.#votersSurvive(shard));
  }

  recordDamage(node: NodeId, fault: DiskDamage, file = ''): void {
    const shard = this.#shardOf(node);
    // Only replicas hold copies that others rely on.
    if (shard === undefined && fault === 'wipe') return;
    if (shard === undefined || this.#exceedsForAnyVoters(node, shard, fault, file)) {
      this.#exceedingNodes.add(node);
      this.#exceededBy.add(fault);
    }
    if (shard === undefined) return;
    if (fault === 'wipe') this.#lostReplicas.add(node);
    else this.#badReplicas.add(node);
    if (this.#redundantFiles.includes(file))
      this.#badRedundantFiles.set(node, new Set(this.#badRedundantFiles.get(node)).add(file));
    this.#latestFaults.set(shard, fault);
    if (!this.#votersSurvive(shard)) this.#exceededBy.add(fault);
  }

  /**
   * A permanently removed replica counts as lost, because a later reconfiguration may need it for a majority. It does
   * not count if its removal alone leaves the voters without a majority: such a run is reported as stuck.
   */
  retired(node: NodeId): void {
    const shard = this.#shardOf(node);
    if (shard === undefined || this.#lostReplicas.has(node) || this.#lostNodes !== 'minority') return;
    const remains = (voter: NodeId) => voter !== node && !this.#lostReplicas.has(voter);
    if (!this.#status.requiredVoterSets(shard).every((set) => set.filter(remains).length * 2 > set.length)) return;
    this.#lostReplicas.add(node);
    this.#latestFaults.set(shard, 'retire');
  }

  /**
   * Whether the fault model allows corrupting this file of this node. Non-voters count too, because they may vote
   * later.
   */
  allowsBadCopy(node: NodeId, file = ''): boolean {
    const shard = this.#shardOf(node);
    if (shard === undefined || this.#isLastGoodFile(node, file)) return false;
    const bad = new Set(this.#badReplicas).add(node);
    return this.#inShard(bad, shard).length <= this.#badCopies && this.#votersSurvive(shard, bad);
  }

  hasDamagedDisk(node: NodeId): boolean {
    return this.#badReplicas.has(node);
  }

  #exceedsForAnyVoters(node: NodeId, shard: number, fault: DiskDamage, file: string): boolean {
    if (fault !== 'wipe') return alwaysExceeding.has(fault) || this.#isLastGoodFile(node, file);
    if (this.#nodes[node - 1]?.isFixedLeader === true) return true;
    return this.#lostNodes !== 'minority' && this.#inShard(this.#lostReplicas, shard).length >= this.#lostNodes;
  }

  #isLastGoodFile(node: NodeId, file: string): boolean {
    const bad = this.#badRedundantFiles.get(node);
    return (
      this.#redundantFiles.includes(file) && this.#redundantFiles.every((other) => other === file || bad?.has(other))
    );
  }

  #votersSurvive(shard: number, bad: ReadonlySet<NodeId> = this.#badReplicas): boolean {
    const sets = this.#status.requiredVoterSets(shard);
    if (new Set(sets.flat().filter((voter) => bad.has(voter))).size > this.#badCopies) return false;
    if (this.#lostNodes !== 'minority') return true;
    return sets.every((voters) => {
      const remaining = voters.filter((voter) => !this.#lostReplicas.has(voter));
      const good = remaining.filter((voter) => !bad.has(voter));
      return remaining.length * 2 > voters.length && good.length * 2 >= voters.length;
    });
  }

  #inShard(nodes: Iterable<NodeId>, shard: number): readonly NodeId[] {
    return [...nodes].filter((node) => this.#shardOf(node) === shard);
  }

  /** Returns undefined if the node is not a replica. */
  #shardOf(node: NodeId): number | undefined {
    const { role, shard = 1 } = this.#nodes[node - 1] ?? {};
    return role === 'replica' ? shard : undefined;
  }
}
