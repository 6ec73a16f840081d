/** Resolves targets, such as `leader` or `minority`, to nodes. */
import type { NodeId } from '../contract/index.ts';
import { type FaultDecision, uniformBelow } from '../simulator/random/index.ts';
import type { ClientTarget, Target } from '../values/targets.ts';
import { type FaultTarget, idsOf, type SimulatorControl } from './control.ts';

/**
 * The observed state of the cluster. A function is undefined if the protocol does not report that state. Then any
 * possible node may be drawn.
 */
export interface ClusterView {
  readonly leaderOf: ((shard: number) => NodeId | undefined) | undefined;
  readonly gatewayOf?: ((client: NodeId) => NodeId | undefined) | undefined;
  /** The sets of voters of a shard. A quorum needs a majority of each. Default: all its replicas. */
  readonly votersOf?: ((shard: number) => readonly (readonly NodeId[])[]) | undefined;
}

export type IsEligible = (node: FaultTarget) => boolean;

/**
 * A node that the state of the cluster selects, such as the leader. `reason` is the part of the decision: `led`
 * for a leader, `connected` for a client's gateway.
 */
interface Preferred {
  readonly id: NodeId | undefined;
  readonly reason: 'led' | 'connected';
}

type RoleName = Extract<Target, { kind: 'one' }>['role'];

export class TargetResolver {
  readonly #simulator: SimulatorControl;
  readonly #cluster: ClusterView;
  readonly #nodes: readonly FaultTarget[];
  readonly #byId: ReadonlyMap<NodeId, FaultTarget>;
  /** The node of the event that triggered the fault, or 0. Scenarios call it `it`. */
  eventNode: NodeId = 0;

  /** Targets mean only these `nodes`. */
  constructor(simulator: SimulatorControl, cluster: ClusterView, nodes = simulator.participants) {
    this.#simulator = simulator;
    this.#cluster = cluster;
    this.#nodes = nodes;
    this.#byId = new Map(nodes.map((node) => [node.id, node]));
  }

  /**
   * The nodes that the target means now and that are eligible; empty if there are none.
   *
   * A node is drawn from all nodes that the target could mean, in any state. If the drawn node is not eligible, the
   * next one by node id is taken. So a decision keeps its value when another fault is removed. If no leader is known,
   * `leader` draws a replica of the shard. If no gateway is known, `gateway-of` draws a gateway, or a replica if there
   * are none.
   *
   * `decision` picks one node (default 0: the leader, or the first node). Its part `2` picks the second node of a
   * minority or majority, `shard` the shard, and `client` the client of `gateway-of`.
   *
   * @throws Error if the target names an unknown node.
   */
  resolve(target: Target, decision: FaultDecision, isEligible: IsEligible): readonly FaultTarget[] {
    switch (target.kind) {
      case 'it': {
        const eventNode = this.#fromStateOrReplay(partOf(decision, 'it'), this.eventNode);
        return this.#nodes.filter((node) => node.id === eventNode && isEligible(node));
      }
      case 'named':
        return [...new Set(target.names)].map((name) => this.#nodeNamed(name)).filter(isEligible);
      case 'all':
        return this.#nodesOfRole(target.role).filter(isEligible);
      case 'one':
        return this.#draw(this.#nodesOfRole(target.role), 1, decision, isEligible);
      case 'instance': {
        const instances = this.#nodes.filter((node) => isInstance(node, target));
        return this.#draw(instances, 1, decision, isEligible);
      }
      case 'leader': {
        const shard = target.shard ?? this.#drawShard(decision);
        const preferred = { id: this.#cluster.leaderOf?.(shard), reason: 'led' } as const;
        return this.#draw(this.#replicasOf(shard), 1, decision, isEligible, preferred);
      }
      case 'gateway-of': {
        const preferred = { id: this.#gatewayOf(target.client, decision), reason: 'connected' } as const;
        return this.#draw(this.#gateways(), 1, decision, isEligible, preferred);
      }
      default: {
        const shard = this.#drawShard(decision);
        const voters = this.#votersOf(shard);
        const majority = majorityOf(voters);
        const count = target.kind === 'majority' ? majority : voters.length - majority;
        return this.#draw(
          this.#replicasOf(shard),
          count,
          decision,
          (node) => voters.includes(node.id) && isEligible(node),
        );
      }
    }
  }

  /**
   * Whether the target includes this node right now. If leaders or connections are not reported, that is every node
   * that `resolve` may draw.
   */
  matchesTarget(target: Target, id: NodeId): boolean {
    const { leaderOf, gatewayOf } = this.#cluster;
    const node = this.#byId.get(id);
    if (node === undefined) return false;
    switch (target.kind) {
      case 'it':
        // `it` is the node of the event itself, so it cannot select events.
        return false;
      case 'named':
        return target.names.includes(node.name);
      case 'instance':
        return isInstance(node, target);
      case 'all':
      case 'one':
        return isOfRole(node, target.role);
      case 'leader':
        if (leaderOf === undefined) return isOfShard(node, target.shard);
        return node.spec.role === 'replica' && leaderOf(target.shard ?? shardOf(node)) === id;
      case 'gateway-of': {
        const clients = this.#nodesOfRole('client').filter((client) => this.matchesTarget(target.client, client.id));
        if (gatewayOf === undefined) return clients.length > 0 && this.#gateways().includes(node);
        return clients.some((client) => gatewayOf(client.id) === id);
      }
      default:
        return node.spec.role === 'replica' && this.#votersOf(shardOf(node)).includes(id);
    }
  }

  /** Up to `count` different eligible nodes of the pool. `preferred` goes first. */
  #draw(
    pool: readonly FaultTarget[],
    count: number,
    decision: FaultDecision,
    isEligible: IsEligible,
    preferred?: Preferred,
  ): readonly FaultTarget[] {
    const chosen: FaultTarget[] = [];
    const isFree = (node: FaultTarget) => isEligible(node) && !chosen.includes(node);
    while (chosen.length < count && pool.some(isFree)) {
      const nodeDecision = chosen.length === 0 ? decision : partOf(decision, chosen.length + 1);
      const first = pool.find((node) => node.id === preferred?.id && isFree(node));
      // The preferred node has its own decision, so the random draw below never depends on the cluster's state.
      const replayed =
        preferred === undefined ? 0 : this.#fromStateOrReplay(partOf(nodeDecision, preferred.reason), first?.id ?? 0);
      const draw = (word: number) => (pool[uniformBelow(word, pool.length)] as FaultTarget).id;
      const drawn = replayed || this.#simulator.decisions.decideNode(nodeDecision, draw);
      const index = pool.findIndex((node) => node.id === drawn);
      const candidates = index < 0 ? pool : [...pool.slice(index), ...pool.slice(0, index)];
      chosen.push(candidates.find(isFree) as FaultTarget);
    }
    return chosen;
  }

  /** The node that the state selects, unless a replay fixes another. */
  #fromStateOrReplay(decision: FaultDecision, id: NodeId): NodeId {
    const replayed = this.#simulator.decisions.decideNode(decision, () => 0);
    if (replayed !== 0) return replayed;
    if (id !== 0) this.#simulator.decisions.recordDetermined(decision, id);
    return id;
  }

  /** Default: the first shard. */
  #drawShard(decision: FaultDecision): number {
    const shards = [...new Set(this.#nodesOfRole('replica').map(shardOf))];
    if (shards.length <= 1) return shards[0] ?? 1;
    const drawn = this.#simulator.decisions.decide(
      partOf(decision, 'shard'),
      shards[0] as number,
      (word) => shards[uniformBelow(word, shards.length)] as number,
    );
    return shards.includes(drawn) ? drawn : (shards[0] as number);
  }

  /** The gateway of the client that the target means. */
  #gatewayOf(target: ClientTarget, decision: FaultDecision): NodeId | undefined {
    const { gatewayOf } = this.#cluster;
    const isConnected = ({ id, spec }: FaultTarget) => spec.role === 'client' && gatewayOf?.(id) !== undefined;
    const [client] = this.resolve(target, partOf(decision, 'client'), isConnected);
    return client === undefined ? undefined : gatewayOf?.(client.id);
  }

  /** The nodes that clients connect to. */
  #gateways(): readonly FaultTarget[] {
    const gateways = this.#nodesOfRole('gateway');
    return gateways.length > 0 ? gateways : this.#nodesOfRole('server');
  }

  /** The set of voters that tolerates the fewest failures. There are two sets during joint consensus. */
  #votersOf(shard: number): readonly NodeId[] {
    const sets = this.#cluster.votersOf?.(shard) ?? [idsOf(this.#replicasOf(shard))];
    const [first = [], ...others] = sets;
    const toleratedFailures = (set: readonly NodeId[]) => set.length - majorityOf(set);
    return others.reduce(
      (tightest, set) => (toleratedFailures(set) < toleratedFailures(tightest) ? set : tightest),
      first,
    );
  }

  #replicasOf(shard: number): readonly FaultTarget[] {
    return this.#nodes.filter((node) => isOfShard(node, shard));
  }

  #nodesOfRole(role: RoleName): readonly FaultTarget[] {
    return this.#nodes.filter((node) => isOfRole(node, role));
  }

  #nodeNamed(name: string): FaultTarget {
    const node = this.#nodes.find((candidate) => candidate.name === name);
    if (node === undefined) throw new Error(`a fault targets '${name}', but the layout has no node with this name`);
    return node;
  }
}

function isInstance({ name, spec }: FaultTarget, target: Extract<Target, { kind: 'instance' }>): boolean {
  return target.names.includes(name) || spec.program?.name === target.program;
}

function majorityOf(voters: readonly NodeId[]): number {
  return Math.floor(voters.length / 2) + 1;
}

function isOfRole({ spec }: FaultTarget, role: RoleName): boolean {
  if (role === 'node') return true;
  return role === 'server' ? spec.role !== 'client' : spec.role === role;
}

/** Any shard if `shard` is undefined. */
function isOfShard(node: FaultTarget, shard: number | undefined): boolean {
  return node.spec.role === 'replica' && (shard ?? shardOf(node)) === shardOf(node);
}

/** Protocols with one shard need not number it. */
function shardOf({ spec }: FaultTarget): number {
  return spec.shard ?? 1;
}

function partOf(decision: FaultDecision, part: string | number): FaultDecision {
  return { ...decision, part: decision.part === undefined ? String(part) : `${decision.part} ${part}` };
}
