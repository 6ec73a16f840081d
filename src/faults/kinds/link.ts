/**
 * Faults of links between nodes: partitions, clogs, flapping, grey and half-open links. Each act
 * only undoes what it did itself.
 */

import type { NodeId } from '../../contract/index.ts';
import { uniformBelow } from '../../random/index.ts';
import type {
  CutShape,
  FlapAct,
  GreyAct,
  HalfOpenAct,
  HoldAct,
  LinkAct,
  SwizzleAct,
  Target,
} from '../../scenario/types.ts';
import type { LinkFault } from '../../simulator/index.ts';
import {
  anyNode,
  drawInRange,
  type FaultContext,
  type FaultTarget,
  type Injectors,
  isRunning,
  isSingle,
} from './context.ts';

export class LinkInjector {
  readonly #context: FaultContext;
  readonly #shapes: PartitionShapes;
  readonly injectors: Injectors<Exclude<LinkAct, SwizzleAct>> = {
    partition: (act, decisionId) => this.#inject(act, decisionId),
    clog: (act, decisionId) => this.#inject(act, decisionId),
    hold: (act, decisionId) => this.#inject(act, decisionId),
    flap: (act, decisionId) => this.#inject(act, decisionId),
    grey: (act, decisionId) => this.#inject(act, decisionId),
    'half-open': (act, decisionId) => this.#inject(act, decisionId),
  };

  constructor(context: FaultContext) {
    this.#context = context;
    this.#shapes = new PartitionShapes(context);
  }

  /** Decision IDs: those of `PartitionShapes`, `lasts`, and those at the methods below. */
  #inject(act: Exclude<LinkAct, SwizzleAct>, decisionId: string): boolean {
    const isInjected = this.#begin(act, decisionId);
    if (isInjected) this.#context.simulator.counters.count(act.verb);
    return isInjected;
  }

  /**
   * Each node of the target is clogged in both directions, or left alone. Clogs begin one by one in
   * the first third of the time, and end one by one in the last third. `onInjected` is called with
   * the first clog. Returns false if no node is to be clogged.
   *
   * Decision IDs: `clogs NODE` (default 0), `begins NODE`, `ends NODE`.
   */
  swizzle(act: SwizzleAct, decisionId: string, onInjected: () => void): boolean {
    const { simulator, targets } = this.#context;
    const nodes = targets.resolve(act.target, `${decisionId} target`, isSingle(act.target) ? isRunning : anyNode);
    const chosen = nodes.filter((id) => {
      const { name } = this.#context.node(id);
      return simulator.decisions.decide(`${decisionId} clogs ${name}`, 0, (word) => uniformBelow(word, 2)) !== 0;
    });
    const thirdUs = Math.floor(this.#context.drawDurationUs(decisionId, act.durationUs) / 3);
    let clogCount = 0;
    for (const id of chosen) {
      this.#clogNode(id, thirdUs, decisionId, () => {
        if (clogCount++ > 0) return;
        simulator.counters.count(act.verb);
        onInjected();
      });
    }
    return chosen.length > 0;
  }

  #clogNode(id: NodeId, thirdUs: number, decisionId: string, onClogged: () => void): void {
    const { simulator } = this.#context;
    const { name } = this.#context.node(id);
    const others = simulator.nodes.flatMap((node) =>
      node === undefined || node.id === id || node.spec.isSpare ? [] : [node.id],
    );
    const within = { min: 0, max: thirdUs };
    const beginsUs = drawInRange(simulator, `${decisionId} begins ${name}`, within);
    const endsUs = 2 * thirdUs + drawInRange(simulator, `${decisionId} ends ${name}`, within);
    this.#context.undoAfter(beginsUs, () => {
      const clogs = [simulator.links.clog([id], others), simulator.links.clog(others, [id])];
      onClogged();
      this.#context.undoAfter(endsUs - beginsUs, () => this.#endAll(clogs));
    });
  }

  #begin(act: Exclude<LinkAct, SwizzleAct>, decisionId: string): boolean {
    const { links } = this.#context.simulator;
    switch (act.verb) {
      case 'partition':
        return this.#breakLinks(this.#shapes.of(act.cut, decisionId), (ends) => links.cut(...ends), act, decisionId);
      case 'clog':
        return this.#breakLinks(this.#shapes.of(act.cut, decisionId), (ends) => links.clog(...ends), act, decisionId);
      case 'hold':
        return this.#hold(act, decisionId);
      case 'grey':
        return this.#grey(act, decisionId);
      case 'flap':
        return this.#flap(act, decisionId);
      case 'half-open':
        return this.#halfOpen(act, decisionId);
    }
  }

  #breakLinks(
    oneWayLinks: readonly OneWayLinks[],
    begin: (ends: OneWayLinks) => LinkFault,
    { durationUs }: Pick<LinkAct, 'durationUs'>,
    decisionId: string,
  ): boolean {
    if (oneWayLinks.length === 0) return false;
    const linkFaults = oneWayLinks.map(begin);
    this.#context.undoAfter(this.#context.drawDurationUs(decisionId, durationUs), () => this.#endAll(linkFaults));
    return true;
  }

  /** Opens once: with the event, or after its time. */
  #hold({ cut, releaseOn, durationUs }: HoldAct, decisionId: string): boolean {
    const oneWayLinks = this.#shapes.of(cut, decisionId);
    if (oneWayLinks.length === 0) return false;
    const clogs = oneWayLinks.map((ends) => this.#context.simulator.links.clog(...ends));
    let isOpen = false;
    const open = () => {
      if (!isOpen) this.#endAll(clogs);
      isOpen = true;
    };
    this.#context.undoAfter(this.#context.drawDurationUs(decisionId, durationUs), open);
    this.#context.undoOnEvent(releaseOn, open);
    return true;
  }

  #grey(act: GreyAct, decisionId: string): boolean {
    const { links } = this.#context.simulator;
    const { lossPpm, delayUs } = act;
    const oneWayLinks = this.#shapes.isolating(act.target, decisionId);
    return this.#breakLinks(oneWayLinks, ([from, to]) => links.grey(from, to, { lossPpm, delayUs }), act, decisionId);
  }

  /** Decision IDs: `down #n` and `up #n` for the nth cut. */
  #flap(act: FlapAct, decisionId: string): boolean {
    const oneWayLinks = this.#shapes.of(act.cut, decisionId);
    if (oneWayLinks.length === 0) return false;
    const endUs = this.#context.simulator.nowUs + this.#context.drawDurationUs(decisionId, act.durationUs);
    this.#cutOnce(act, oneWayLinks, endUs, decisionId, 1);
    return true;
  }

  #cutOnce(act: FlapAct, oneWayLinks: readonly OneWayLinks[], endUs: number, decisionId: string, nth: number): void {
    const { simulator } = this.#context;
    const cuts = oneWayLinks.map((ends) => simulator.links.cut(...ends));
    const downUs = drawInRange(simulator, `${decisionId} down #${nth}`, act.downUs);
    this.#context.undoAfter(Math.min(downUs, endUs - simulator.nowUs), () => {
      this.#endAll(cuts);
      const upUs = drawInRange(simulator, `${decisionId} up #${nth}`, act.upUs);
      if (simulator.nowUs + upUs < endUs) {
        this.#context.undoAfter(upUs, () => this.#cutOnce(act, oneWayLinks, endUs, decisionId, nth + 1));
      }
    });
  }

  /** Decision ID: `direction NODE`. With 0 the client's packets are lost, with 1 the packets to it. */
  #halfOpen(act: HalfOpenAct, decisionId: string): boolean {
    const { simulator, targets } = this.#context;
    const clients = targets.resolve(act.target, `${decisionId} target`, (node) => {
      return node.spec.role === 'client' && (!isSingle(act.target) || isRunning(node));
    });
    const servers = targets.resolve({ kind: 'all', role: 'server' }, `${decisionId} other`, anyNode);
    const oneWayLinks = clients.map((id): OneWayLinks => {
      const directionId = `${decisionId} direction ${this.#context.node(id).name}`;
      return simulator.decisions.decide(directionId, 0, (word) => uniformBelow(word, 2)) === 0
        ? [[id], servers]
        : [servers, [id]];
    });
    return this.#breakLinks(oneWayLinks, (ends) => simulator.links.cut(...ends), act, decisionId);
  }

  #endAll(linkFaults: readonly LinkFault[]): void {
    for (const linkFault of linkFaults) this.#context.simulator.links.end(linkFault);
  }
}

/** Packets from the first nodes to the second do not pass. */
type OneWayLinks = readonly [from: readonly NodeId[], to: readonly NodeId[]];

const allNodes: Target = { kind: 'all', role: 'node' };

/** Enough places that two nodes seldom draw the same. */
const ringPlaces = 65_536;

class PartitionShapes {
  readonly #context: FaultContext;

  constructor(context: FaultContext) {
    this.#context = context;
  }

  /**
   * The links of a partition; empty if a side has no nodes. Sides of a bridge and places in a ring
   * are drawn per node, so they stay the same when another node or act is removed.
   *
   * Decision IDs: `target`, `other` for the second side, `side NODE` for a bridge or split, `place NODE` for
   * a ring, `zone` for any zone.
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
    const isEligible = isSingle(target) ? isRunning : anyNode;
    return this.#context.targets.resolve(target, decisionId, (node) => !others.has(node.id) && isEligible(node));
  }

  /**
   * All nodes except the bridge are split into halves, each role for itself. If a half is full, the
   * node goes to the other.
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
   * Each node receives from itself and its neighbours in the ring, which together are just a
   * majority. Nodes outside the target are not affected.
   */
  #ring(target: Target, decisionId: string): readonly OneWayLinks[] {
    const nodes = this.#side(target, `${decisionId} target`, new Set()).map((id) => this.#context.node(id));
    if (nodes.length < 3) return [];
    const ring = this.#shuffled(nodes, decisionId);
    const neighbours = Math.floor(nodes.length / 2);
    const ahead = Math.floor(neighbours / 2);
    return ring.map((id, place): OneWayLinks => {
      const unheard = ring.filter((_, other) => {
        const behind = (place - other + ring.length) % ring.length;
        return behind > neighbours - ahead && ring.length - behind > ahead;
      });
      return [unheard, [id]];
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
    const placed = nodes.map(({ id, name }) => {
      return {
        id,
        place: decisions.decide(`${decisionId} place ${name}`, 0, (word) => uniformBelow(word, ringPlaces)),
      };
    });
    return placed.sort((a, b) => a.place - b.place || a.id - b.id).map(({ id }) => id);
  }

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
