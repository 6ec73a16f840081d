/**
 * Tracks whether storage damage stays within the fault model, that is, within what the protocol claims to tolerate. If
 * a shard's damage exceeds the model, liveness violations that depend on this shard are exempt. Only current voters
 * count, so a reconfiguration can change the answer. The model has two limits per shard:
 *
 * - `damaged`: how many voters may have corrupt data. Repairs are not noticed, so a voter stays counted.
 * - `lost`: how many replicas may have their disks wiped. `minority` means that a majority of voters must remain.
 *
 * Beside peers, each tier of servers counts as a shard in which all servers vote, because any tier may keep messages.
 *
 * With `minority`, every majority must also include an undamaged voter, so that each committed entry has a good copy.
 *
 * Three faults exceed every model: the loss of a fixed leader, a sync that falsely reports success, and bit rot in the
 * most recently synced data. The last two lose synced data in a way that a replica cannot tell from a torn write.
 */

import { assert, defined } from '../../base/assert.ts';
import type { ClusterStatus } from '../../checker/index.ts';
import { groupOf, hasServersBesidePeers } from '../../contract/groups.ts';
import type { NodeId, Property, Protocol, ViolationDetails } from '../../contract/index.ts';
import type { ModelPlan } from '../../scenario/model.ts';
import type { DiskDamage, SimNodeSpec } from '../../simulator/index.ts';

type DamageLimits = Pick<ModelPlan, 'lost' | 'damaged'> & { readonly redundantFiles?: Protocol['redundantFiles'] };

type TrackedNode = Pick<SimNodeSpec, 'role' | 'tier' | 'shard' | 'isFixedLeader' | 'isPeer'>;

/** The number of a shard of replicas, or the name of a tier beside peers. */
type Shard = number | string;

const alwaysExceeding: ReadonlySet<DiskDamage> = new Set(['lying-sync', 'rot-of-last-batch']);

/**
 * `requiredVoterSets` returns each set of voters from which a shard may still need a majority. There are several sets
 * during a reconfiguration.
 */
type VoterStatus = Pick<ClusterStatus, 'requiredVoterSets' | 'shardsOf'>;

/** Implements `Property` only to receive the events of the run. It reports no violations. */
export class DamageTracker implements Property {
  readonly #badCopies: number;
  readonly #lostNodes: number | 'minority';
  /** Files of one node that are copies of each other. One of them must stay undamaged. */
  readonly #redundantFiles: readonly string[];
  readonly #nodes: readonly TrackedNode[];
  /** Undefined if the protocol has no replicas. */
  readonly #status: VoterStatus | undefined;
  /** The servers beside peers, by tier. */
  readonly #tiers = new Map<Shard, NodeId[]>();
  readonly #badReplicas = new Set<NodeId>();
  readonly #lostReplicas = new Set<NodeId>();
  /** The damaged redundant files of each node. A file stays in the set even if it is rewritten. */
  readonly #badRedundantFiles = new Map<NodeId, Set<string>>();
  /** Nodes whose storage damage is more than the protocol claims to tolerate, no matter which replicas are voters. */
  readonly #exceedingNodes = new Set<NodeId>();
  readonly #exceededBy = new Set<string>();
  /** For each shard, the name of the latest fault that damaged or removed one of its replicas. */
  readonly #latestFaults = new Map<Shard, string>();

  constructor(
    { lost, damaged, redundantFiles = [] }: DamageLimits,
    nodes: readonly TrackedNode[],
    status: VoterStatus | undefined,
  ) {
    assert(typeof lost !== 'object', 'only programs name their lost servers');
    this.#status = status;
    this.#badCopies = damaged;
    this.#lostNodes = lost;
    this.#redundantFiles = redundantFiles;
    this.#nodes = nodes;
    if (!hasServersBesidePeers(nodes)) return;
    for (const [index, node] of nodes.entries())
      if (node.role === 'server') this.#tiers.getOrInsertComputed(groupOf(node), () => []).push(index + 1);
  }

  /**
   * The names of the storage faults that caused more damage than the protocol claims to tolerate. First come those that
   * did so when they happened, then those that do so only now, because the voters have changed.
   */
  get exceededBy(): readonly string[] {
    const now = [...this.#latestFaults].flatMap(([shard, fault]) => (this.#votersSurvive(shard) ? [] : [fault]));
    return [...new Set([...this.#exceededBy, ...now])];
  }

  /** Whether any shard or node now has more storage damage than the protocol claims to tolerate. */
  get isExceeded(): boolean {
    return this.#exceedingNodes.size > 0 || [...this.#latestFaults.keys()].some((shard) => !this.#votersSurvive(shard));
  }

  /**
   * Whether a late or missing message is exempt, because it may depend on storage with more damage than the protocol
   * claims to tolerate. That storage may belong to one of `nodes`, to any server outside the shards, or to a shard that
   * `nodes` or `room` use.
   */
  exempts({ nodes, room }: Pick<ViolationDetails, 'nodes' | 'room'>): boolean {
    if (!this.isExceeded) return false;
    const exceeding = [...this.#exceedingNodes];
    const servesAllShards = (node: NodeId) => ['gateway', 'server'].includes(this.#nodes[node - 1]?.role ?? '');
    if (exceeding.some((node) => nodes.includes(node) || servesAllShards(node))) return true;
    if ([...this.#tiers.keys()].some((tier) => !this.#votersSurvive(tier))) return true;
    const own = nodes.flatMap((node) => this.#shardOf(node) ?? []);
    const shards = room === undefined && own.length > 0 ? own : (this.#status?.shardsOf(room) ?? []);
    return shards.some((shard) => this.#inShard(exceeding, shard).length > 0 || !this.#votersSurvive(shard));
  }

  recordDamage(node: NodeId, fault: DiskDamage, file = ''): void {
    const shard = this.#shardOf(node);
    // Ignore a wiped disk on a node outside the shards, because no other node relies on its data.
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
   * With `lost: minority`, a permanently removed replica counts as lost, because a later reconfiguration may need it
   * for a majority. It does not count if its removal leaves the voters without a majority: such a run is reported as
   * stuck.
   */
  retired(node: NodeId): void {
    const shard = this.#shardOf(node);
    if (shard === undefined || this.#lostReplicas.has(node) || this.#lostNodes !== 'minority') return;
    const remains = (voter: NodeId) => voter !== node && !this.#lostReplicas.has(voter);
    if (!this.#requiredVoterSets(shard).every((set) => set.filter(remains).length * 2 > set.length)) return;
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

  #exceedsForAnyVoters(node: NodeId, shard: Shard, fault: DiskDamage, file: string): boolean {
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

  #votersSurvive(shard: Shard, bad: ReadonlySet<NodeId> = this.#badReplicas): boolean {
    const sets = this.#requiredVoterSets(shard);
    if (new Set(sets.flat().filter((voter) => bad.has(voter))).size > this.#badCopies) return false;
    if (this.#lostNodes !== 'minority') return true;
    return sets.every((voters) => {
      const remaining = voters.filter((voter) => !this.#lostReplicas.has(voter));
      const good = remaining.filter((voter) => !bad.has(voter));
      return remaining.length * 2 > voters.length && good.length * 2 >= voters.length;
    });
  }

  #inShard(nodes: Iterable<NodeId>, shard: Shard): readonly NodeId[] {
    return [...nodes].filter((node) => this.#shardOf(node) === shard);
  }

  #requiredVoterSets(shard: Shard): readonly (readonly NodeId[])[] {
    if (typeof shard === 'number') return defined(this.#status, 'the replicas').requiredVoterSets(shard);
    return [defined(this.#tiers.get(shard), 'the tier')];
  }

  /** Returns undefined if the node is neither a replica nor a server beside peers. */
  #shardOf(node: NodeId): Shard | undefined {
    const spec = this.#nodes[node - 1];
    if (spec?.role === 'replica') return spec.shard ?? 1;
    return spec?.role === 'server' && this.#tiers.size > 0 ? groupOf(spec) : undefined;
  }
}
