/**
 * Faults of links between nodes: partitions, clogs, flapping, grey and half-open links. Faults may overlap, and each
 * ends on its own.
 */

import type { NodeId } from '../../contract/index.ts';
import type {
  CutShape,
  FlapAction,
  GreyAction,
  HalfOpenAction,
  HoldAction,
  LinkAction,
  SwizzleAction,
  Target,
} from '../../scenario/types.ts';
import type { LinkFault } from '../../simulator/index.ts';
import { uniformBelow } from '../../simulator/random/index.ts';
import {
  anyNode,
  drawInRange,
  type FaultContext,
  type FaultTarget,
  type Injectors,
  isRunning,
  isSingleNode,
} from './context.ts';

export class LinkInjector {
  readonly #context: FaultContext;
  readonly #shapes: PartitionShapes;
  readonly injectors: Injectors<Exclude<LinkAction, SwizzleAction>> = {
    partition: (action, decisionId) => this.#inject(action, decisionId),
    clog: (action, decisionId) => this.#inject(action, decisionId),
    hold: (action, decisionId) => this.#inject(action, decisionId),
    flap: (action, decisionId) => this.#inject(action, decisionId),
    grey: (action, decisionId) => this.#inject(action, decisionId),
    'half-open': (action, decisionId) => this.#inject(action, decisionId),
  };

  constructor(context: FaultContext) {
    this.#context = context;
    this.#shapes = new PartitionShapes(context);
  }

  /** Decision IDs: `lasts`, and those that the methods below list. */
  #inject(action: Exclude<LinkAction, SwizzleAction>, decisionId: string): boolean {
    const isInjected = this.#begin(action, decisionId);
    if (isInjected) this.#context.simulator.counters.count(action.verb);
    return isInjected;
  }

  /**
   * Swizzle-clogging, as in FoundationDB. Each node of the target is clogged in both directions, or left alone. Clogs
   * begin one by one in the first third of the time, and end one by one in the last third. `onInjected` is called with
   * the first clog. Returns false if no node is to be clogged.
   *
   * Decision IDs: `clogs NODE` (default 0), `begins NODE`, `ends NODE`.
   */
  swizzle(action: SwizzleAction, decisionId: string, onInjected: () => void): boolean {
    const { simulator, targets } = this.#context;
    const isEligible = isSingleNode(action.target) ? isRunning : anyNode;
    const nodes = targets.resolve(action.target, `${decisionId} target`, isEligible);
    const chosen = nodes.filter((id) => {
      const { name } = this.#context.node(id);
      return simulator.decisions.decide(`${decisionId} clogs ${name}`, 0, (word) => uniformBelow(word, 2)) !== 0;
    });
    const thirdUs = Math.floor(this.#context.drawDurationUs(decisionId, action.durationUs) / 3);
    let clogCount = 0;
    for (const id of chosen) {
      this.#clogNode(id, thirdUs, decisionId, () => {
        if (clogCount++ > 0) return;
        simulator.counters.count(action.verb);
        onInjected();
      });
    }
    return chosen.length > 0;
  }

  #clogNode(id: NodeId, thirdUs: number, decisionId: string, onClogged: () => void): void {
    const { simulator } = this.#context;
    const { name } = this.#context.node(id);
    const others = simulator.participants.map((node) => node.id).filter((other) => other !== id);
    const within = { min: 0, max: thirdUs };
    const beginsUs = drawInRange(simulator, `${decisionId} begins ${name}`, within);
    const endsUs = 2 * thirdUs + drawInRange(simulator, `${decisionId} ends ${name}`, within);
    this.#context.runAfter(beginsUs, () => {
      const clogs = [simulator.links.clog([id], others), simulator.links.clog(others, [id])];
      onClogged();
      this.#context.runAfter(endsUs - beginsUs, () => this.#endAll(clogs));
    });
  }

  #begin(action: Exclude<LinkAction, SwizzleAction>, decisionId: string): boolean {
    const { links } = this.#context.simulator;
    switch (action.verb) {
      case 'partition':
        return this.#breakLinks(
          this.#shapes.of(action.cut, decisionId),
          (ends) => links.cut(...ends),
          action,
          decisionId,
        );
      case 'clog':
        return this.#breakLinks(
          this.#shapes.of(action.cut, decisionId),
          (ends) => links.clog(...ends),
          action,
          decisionId,
        );
      case 'hold':
        return this.#hold(action, decisionId);
      case 'grey':
        return this.#grey(action, decisionId);
      case 'flap':
        return this.#flap(action, decisionId);
      case 'half-open':
        return this.#halfOpen(action, decisionId);
    }
  }

  #breakLinks(
    oneWayLinks: readonly OneWayLinks[],
    begin: (ends: OneWayLinks) => LinkFault,
    { durationUs }: Pick<LinkAction, 'durationUs'>,
    decisionId: string,
  ): boolean {
    if (oneWayLinks.length === 0) return false;
    const linkFaults = oneWayLinks.map(begin);
    this.#context.runAfter(this.#context.drawDurationUs(decisionId, durationUs), () => this.#endAll(linkFaults));
    return true;
  }

  /** Releases the packets once: at the first event that matches `releaseOn`, or when the duration ends. */
  #hold({ cut, releaseOn, durationUs }: HoldAction, decisionId: string): boolean {
    const oneWayLinks = this.#shapes.of(cut, decisionId);
    if (oneWayLinks.length === 0) return false;
    const clogs = oneWayLinks.map((ends) => this.#context.simulator.links.clog(...ends));
    let isReleased = false;
    const release = () => {
      if (!isReleased) this.#endAll(clogs);
      isReleased = true;
    };
    this.#context.runAfter(this.#context.drawDurationUs(decisionId, durationUs), release);
    this.#context.undoOnEvent(releaseOn, release);
    return true;
  }

  #grey(action: GreyAction, decisionId: string): boolean {
    const { links } = this.#context.simulator;
    const { lossPpm, delayUs } = action;
    const oneWayLinks = this.#shapes.isolating(action.target, decisionId);
    return this.#breakLinks(
      oneWayLinks,
      ([from, to]) => links.grey(from, to, { lossPpm, delayUs }),
      action,
      decisionId,
    );
  }

  /** Decision IDs: `down #n` and `up #n` for the nth cut. */
  #flap(action: FlapAction, decisionId: string): boolean {
    const oneWayLinks = this.#shapes.of(action.cut, decisionId);
    if (oneWayLinks.length === 0) return false;
    const endUs = this.#context.simulator.nowUs + this.#context.drawDurationUs(decisionId, action.durationUs);
    this.#cutOnce(action, oneWayLinks, endUs, decisionId, 1);
    return true;
  }

  #cutOnce(
    action: FlapAction,
    oneWayLinks: readonly OneWayLinks[],
    endUs: number,
    decisionId: string,
    nth: number,
  ): void {
    const { simulator } = this.#context;
    const cuts = oneWayLinks.map((ends) => simulator.links.cut(...ends));
    const downUs = drawInRange(simulator, `${decisionId} down #${nth}`, action.downUs);
    this.#context.runAfter(Math.min(downUs, endUs - simulator.nowUs), () => {
      this.#endAll(cuts);
      const upUs = drawInRange(simulator, `${decisionId} up #${nth}`, action.upUs);
      if (simulator.nowUs + upUs < endUs) {
        this.#context.runAfter(upUs, () => this.#cutOnce(action, oneWayLinks, endUs, decisionId, nth + 1));
      }
    });
  }

  /** Decision ID: `direction NODE`. With 0 the client's packets are lost, with 1 the packets to it. */
  #halfOpen(action: HalfOpenAction, decisionId: string): boolean {
    const { simulator, targets } = this.#context;
    const clients = targets.resolve(action.target, `${decisionId} target`, (node) => {
      return node.spec.role === 'client' && (!isSingleNode(action.target) || isRunning(node));
    });
    const servers = targets.resolve({ kind: 'all', role: 'server' }, `${decisionId} other`, anyNode);
    const oneWayLinks = clients.map((id): OneWayLinks => {
      const directionId = `${decisionId} direction ${this.#context.node(id).name}`;
      return simulator.decisions.decide(directionId, 0, (word) => uniformBelow(word, 2)) === 0
        ? [[id], servers]
        : [servers, [id]];
    });
    return this.#breakLinks(oneWayLinks, (ends) => simulator.links.cut(...ends), action, decisionId);
  }

  #endAll(linkFaults: readonly LinkFault[]): void {
    for (const linkFault of linkFaults) this.#context.simulator.links.end(linkFault);
  }
}

/** Packets from the first nodes to the second do not pass. */
type OneWayLinks = readonly [from: readonly NodeId[], to: readonly NodeId[]];

const allNodes: Target = { kind: 'all', role: 'node' };

/** Large enough that two nodes seldom draw the same position. */
const ringPositions = 65_536;

class PartitionShapes {
  readonly #context: FaultContext;

  constructor(context: FaultContext) {
    this.#context = context;
  }

  /**
   * The links of a partition; empty if a side has no nodes. Sides and ring positions are drawn per node, so they stay
   * the same when another node or fault is removed.
   *
   * Decision IDs: `target`, `other` for the second side, `side NODE` for a bridge or split, `place NODE` for the
   * position in a ring, `zone` for any zone.
   */
  of(cut: CutShape, decisionId: string): readonly OneWayLinks[] {
    switch (cut.kind) {
      case 'isolate':
        return this.#between(cut.target, allNodes, decisionId);
      case 'between':
        return this.#between(cut.a, cut.b, decisionId);
      case 'one-way':
        return this.#between(cut.from, cut.to, decisionId).slice(0, 1);
      case 'bridge':
        return this.#bridge(cut.target, decisionId);
      case 'ring':
        return this.#ring(cut.target, decisionId);
      case 'split':
        return this.#split(cut.target, decisionId);
      case 'zone':
        return this.#zone(cut.zone, decisionId);
    }
  }

  /** Both directions between a target and all other nodes; empty if a side has no nodes. */
  isolating(target: Target, decisionId: string): readonly OneWayLinks[] {
    return this.#between(target, allNodes, decisionId);
  }

  #between(first: Target, second: Target, decisionId: string): readonly OneWayLinks[] {
    const a = this.#side(first, `${decisionId} target`, new Set());
    return bothWays(a, this.#side(second, `${decisionId} other`, new Set(a)));
  }

  /** A single node is drawn among running ones. A group includes nodes that are down. */
  #side(target: Target, decisionId: string, others: ReadonlySet<NodeId>): readonly NodeId[] {
    const isEligible = isSingleNode(target) ? isRunning : anyNode;
    return this.#context.targets.resolve(target, decisionId, (node) => !others.has(node.id) && isEligible(node));
  }

  /**
   * Jepsen's bridge: two halves that cannot reach each other, while the target reaches both. Each role is halved
   * separately. If the side that a node draws is already full, the node goes to the other side.
   */
  #bridge(target: Target, decisionId: string): readonly OneWayLinks[] {
    const bridge = this.#side(target, `${decisionId} target`, new Set());
    if (bridge.length === 0) return [];
    const rest = this.#side(allNodes, `${decisionId} other`, new Set(bridge)).map((id) => this.#context.node(id));
    const sides: readonly [NodeId[], NodeId[]] = [[], []];
    for (const role of ['server', 'replica', 'gateway', 'client'] as const) {
      const nodes = rest.filter(({ spec }) => spec.role === role);
      const half = Math.ceil(nodes.length / 2);
      const counts = [0, 0];
      for (const { id, name } of nodes) {
        const drawn = this.#context.simulator.decisions.decide(`${decisionId} side ${name}`, 0, (word) =>
          uniformBelow(word, 2),
        );
        const side = (counts[drawn === 0 ? 0 : 1] as number) < half ? drawn : 1 - drawn;
        counts[side === 0 ? 0 : 1]!++;
        sides[side === 0 ? 0 : 1].push(id);
      }
    }
    return bothWays(...sides);
  }

  /**
   * Jepsen's majorities ring: each node receives only from itself and its neighbours in the ring, which together are a
   * bare majority. Nodes outside the target are not affected.
   */
  #ring(target: Target, decisionId: string): readonly OneWayLinks[] {
    const nodes = this.#side(target, `${decisionId} target`, new Set()).map((id) => this.#context.node(id));
    if (nodes.length < 3) return [];
    const ring = this.#shuffled(nodes, decisionId);
    const neighbours = Math.floor(nodes.length / 2);
    const ahead = Math.floor(neighbours / 2);
    return ring.map((id, position): OneWayLinks => {
      const cutOff = ring.filter((_, other) => {
        const behind = (position - other + ring.length) % ring.length;
        return behind > neighbours - ahead && ring.length - behind > ahead;
      });
      return [cutOff, [id]];
    });
  }

  /** Each node of the target draws its side. Nodes outside the target reach both sides. */
  #split(target: Target, decisionId: string): readonly OneWayLinks[] {
    const { decisions } = this.#context.simulator;
    const sides: readonly [NodeId[], NodeId[]] = [[], []];
    for (const id of this.#side(target, `${decisionId} target`, new Set())) {
      const side = decisions.decide(`${decisionId} side ${this.#context.node(id).name}`, 0, (word) =>
        uniformBelow(word, 2),
      );
      sides[side === 0 ? 0 : 1].push(id);
    }
    return bothWays(...sides);
  }

  #shuffled(nodes: readonly FaultTarget[], decisionId: string): readonly NodeId[] {
    const { decisions } = this.#context.simulator;
    const positioned = nodes.map(({ id, name }) => {
      return {
        id,
        position: decisions.decide(`${decisionId} place ${name}`, 0, (word) => uniformBelow(word, ringPositions)),
      };
    });
    return positioned.sort((a, b) => a.position - b.position || a.id - b.id).map(({ id }) => id);
  }

  /** Cuts off a zone, which is one of the network's regions. */
  #zone(zone: string | undefined, decisionId: string): readonly OneWayLinks[] {
    const { nodesByRegion, simulator } = this.#context;
    const names = [...nodesByRegion.keys()];
    const nth =
      zone === undefined
        ? simulator.decisions.decide(`${decisionId} zone`, 0, (word) => uniformBelow(word, names.length))
        : 0;
    const inside = nodesByRegion.get(zone ?? names[nth] ?? '') ?? [];
    return bothWays(inside, this.#side(allNodes, `${decisionId} other`, new Set(inside)));
  }
}

function bothWays(a: readonly NodeId[], b: readonly NodeId[]): readonly OneWayLinks[] {
  return a.length === 0 || b.length === 0
    ? []
    : [
        [a, b],
        [b, a],
      ];
}
