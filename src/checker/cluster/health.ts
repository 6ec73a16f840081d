/**
 * Tracks sessions and connectivity, which decide when the deadlines for responses and deliveries apply.
 */
import type { LinkOutage, NodeId, NodeInfo, Operation, Property, PropertyContext } from '../../contract/index.ts';
import { Connectivity } from './connectivity.ts';

export class ClusterHealth implements Property {
  readonly connectivity: Connectivity;
  readonly sessions: Sessions;
  readonly #nowUs: () => number;

  constructor({ nodes, deadlines, nowUs }: Pick<PropertyContext, 'nodes' | 'deadlines' | 'nowUs'>) {
    this.connectivity = new Connectivity(nodes, Math.max(deadlines.responseUs, deadlines.deliveryUs));
    this.sessions = new Sessions(nodes);
    this.#nowUs = nowUs;
  }

  /** A client connects by itself when it boots. */
  booted(node: NodeId): void {
    this.connectivity.nodeUp(node, this.#nowUs());
    this.sessions.booted(node, this.#nowUs());
    this.sessions.startWanting(node, this.#nowUs());
  }

  crashed(node: NodeId): void {
    this.connectivity.nodeDown(node, this.#nowUs());
    this.sessions.stopWanting(node);
    this.sessions.close(node, this.#nowUs());
  }

  paused(node: NodeId): void {
    this.connectivity.nodeDown(node, this.#nowUs());
  }

  unpaused(node: NodeId): void {
    this.connectivity.nodeUp(node, this.#nowUs());
  }

  degraded(node: NodeId): void {
    this.connectivity.degrade(node, this.#nowUs());
  }

  recovered(node: NodeId): void {
    this.connectivity.recover(node, this.#nowUs());
  }

  outageStarted(outage: LinkOutage): void {
    this.connectivity.addOutage(outage, this.#nowUs());
  }

  outageEnded(outage: LinkOutage): void {
    this.connectivity.endOutage(outage, this.#nowUs());
  }

  connected(client: NodeId, gateway: NodeId): void {
    this.sessions.open(client, gateway, this.#nowUs());
  }

  disconnected(client: NodeId): void {
    this.sessions.close(client, this.#nowUs());
  }

  requested(node: NodeId, { kind }: Operation): void {
    if (kind === 'connect') this.sessions.startWanting(node, this.#nowUs());
    else if (kind === 'disconnect') this.sessions.stopWanting(node);
  }
}

/**
 * Which clients want to be connected, which are, to which gateway, and since when. Times are
 * virtual microseconds, and `Infinity` if the condition does not hold now. A client wants to be
 * connected from its boot on, until its user disconnects.
 */
class Sessions {
  readonly #isClient: readonly boolean[];
  readonly #wantsConnectionSinceUs: Float64Array;
  readonly #waitingSinceUs: Float64Array;
  readonly #connectedSinceUs: Float64Array;
  readonly #gateways: Int32Array;
  readonly #waiting = new Set<NodeId>();
  readonly #serverBootsUs = new Map<NodeId, number>();

  constructor(nodes: readonly (NodeInfo | undefined)[]) {
    this.#isClient = nodes.map((node) => node?.role === 'client');
    this.#wantsConnectionSinceUs = new Float64Array(nodes.length).fill(Number.POSITIVE_INFINITY);
    this.#waitingSinceUs = new Float64Array(nodes.length).fill(Number.POSITIVE_INFINITY);
    this.#connectedSinceUs = new Float64Array(nodes.length).fill(Number.POSITIVE_INFINITY);
    this.#gateways = new Int32Array(nodes.length);
  }

  booted(node: NodeId, nowUs: number): void {
    if (!this.#isClient[node]) this.#serverBootsUs.set(node, nowUs);
  }

  startWanting(client: NodeId, nowUs: number): void {
    if (!this.#isClient[client] || this.#wantsConnectionSinceUs[client] !== Number.POSITIVE_INFINITY) return;
    this.#wantsConnectionSinceUs[client] = nowUs;
    if (!this.isConnected(client)) this.#startWaiting(client, nowUs);
  }

  /** Called when the user disconnects the client, or when the client's process ends. */
  stopWanting(client: NodeId): void {
    this.#wantsConnectionSinceUs[client] = Number.POSITIVE_INFINITY;
    this.#waiting.delete(client);
  }

  /** If the client is already connected to this gateway, its current session continues. */
  open(client: NodeId, gateway: NodeId, nowUs: number): void {
    const continuesSession = this.#gateways[client] === gateway && this.connectedSinceUs(client) <= nowUs;
    if (!this.#isClient[client] || continuesSession) return;
    this.#connectedSinceUs[client] = nowUs;
    this.#gateways[client] = gateway;
    this.#waiting.delete(client);
  }

  /** The session ends. A client that still wants to be connected starts to wait. */
  close(client: NodeId, nowUs: number): void {
    this.#connectedSinceUs[client] = Number.POSITIVE_INFINITY;
    if (this.#isClient[client] && this.#wantsConnectionSinceUs[client] !== Number.POSITIVE_INFINITY)
      this.#startWaiting(client, nowUs);
  }

  isConnected(client: NodeId): boolean {
    return this.#connectedSinceUs[client] !== Number.POSITIVE_INFINITY;
  }

  wantsConnectionSinceUs(client: NodeId): number {
    return this.#wantsConnectionSinceUs[client] ?? Number.POSITIVE_INFINITY;
  }

  /** Since when the client has been waiting for a connection. Only meaningful for a client in `waiting`. */
  waitingSinceUs(client: NodeId): number {
    return this.#waitingSinceUs[client] ?? Number.POSITIVE_INFINITY;
  }

  /** A session does not survive a restart of its gateway, even if the client has not noticed that restart yet. */
  connectedSinceUs(client: NodeId): number {
    const sinceUs = this.#connectedSinceUs[client] ?? Number.POSITIVE_INFINITY;
    const bootUs = this.#serverBootsUs.get(this.gatewayOf(client)) ?? 0;
    return sinceUs < bootUs ? Number.POSITIVE_INFINITY : sinceUs;
  }

  /** The gateway of the current or last session; 0 before the first. */
  gatewayOf(client: NodeId): NodeId {
    return this.#gateways[client] ?? 0;
  }

  /** The clients that want to be connected but are not, longest wait first. */
  get waiting(): ReadonlySet<NodeId> {
    return this.#waiting;
  }

  /**
   * A client may report `disconnected` after each failed connection attempt. That does not restart its waiting time.
   */
  #startWaiting(client: NodeId, nowUs: number): void {
    if (this.#waiting.has(client)) return;
    this.#waitingSinceUs[client] = nowUs;
    this.#waiting.add(client);
  }
}
