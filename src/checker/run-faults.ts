/** Translates the faults and network traffic of a simulated run to events of the message checker. */

import type { LinkOutage, MessageId, NodeId, Operation, Property } from '../contract/index.ts';
import type { FaultPlace, HistoryFact } from './messages/events.ts';
import { handlerReactionUs } from './messages/exempt/effects.ts';
import type { CheckerFacts } from './run-facts.ts';

/**
 * The effect of a random fault on one packet.
 * - `drop`: a datagram is lost, or is duplicated much later.
 * - `duplicate`: a datagram arrives twice.
 * - `retransmission`: TCP retransmits the bytes.
 * - `broken-connection`: TCP has not repaired the loss in time.
 */
export type PacketFault = 'drop' | 'duplicate' | 'retransmission' | 'broken-connection';

type NamedFault = FaultPlace & { readonly name: string };

/** After an instantaneous fault, identical faults are not recorded for this long. */
const instantFaultUs = 100_000;

export class RunFaults implements Property {
  /** For each server, the time of the latest packet that it sent or that was sent to it. */
  readonly #lastTrafficUs: Float64Array;
  /** For each server, whether it has had no packet since a fault. */
  readonly #isIdle: Uint8Array;
  readonly #lastServer: NodeId;
  readonly #facts: CheckerFacts;
  readonly #add: (fact: HistoryFact) => void;
  readonly #paused = new Map<NodeId, NamedFault>();
  readonly #disconnected = new Map<NodeId, NamedFault>();
  /** The nodes with the role `server` that are down permanently. */
  readonly #lostServers = new Set<NodeId>();
  readonly #outages = new Map<LinkOutage, readonly FaultPlace[]>();
  readonly #instantFaultsUs = new Map<string, number>();
  /** For each client, the time of a handler error after which it has not reconnected yet. */
  readonly #handlerErrorsUs = new Map<NodeId, number>();
  readonly #contacts = new Set<number>();
  /**
   * Caches the latest pair of nodes that exchanged a packet, as the lower id indexed by the higher id. This saves the
   * lookup in `#contacts` for nearly every packet of a client.
   */
  readonly #latestPeers: Int32Array;

  constructor(facts: CheckerFacts, add: (fact: HistoryFact) => void) {
    this.#facts = facts;
    this.#add = add;
    this.#lastServer = facts.nodes.findLastIndex((node) => node?.role !== 'client');
    this.#lastTrafficUs = new Float64Array(this.#lastServer + 1);
    this.#isIdle = new Uint8Array(this.#lastServer + 1);
    this.#latestPeers = new Int32Array(facts.nodes.length);
    if (!facts.hasWrongClocks) return;
    add({ type: 'fault', name: 'wrong-clocks', scope: 'server' });
    add({ type: 'recovered', scope: 'server' });
  }

  /** Records that two nodes have communicated, even if the network then loses the packet. */
  packetSent(from: NodeId, to: NodeId): void {
    const high = Math.max(from, to);
    const low = Math.min(from, to);
    if (low <= this.#lastServer) this.#onTraffic(low);
    if (high <= this.#lastServer) this.#onTraffic(high);
    if (this.#latestPeers[high] === low || from === to) return;
    this.#latestPeers[high] = low;
    const pair = low * this.#latestPeers.length + high;
    if (this.#contacts.has(pair)) return;
    this.#contacts.add(pair);
    for (const end of this.#endsOf(from, to)) this.#add({ type: 'contact', ...end });
  }

  #onTraffic(server: NodeId): void {
    this.#lastTrafficUs[server] = this.#facts.nowUs();
    if (this.#isIdle[server] === 0) return;
    this.#isIdle[server] = 0;
    this.#add({ type: 'first-packet', node: server });
  }

  /** The servers that a server depends on. Undefined for a client, which depends on all that it has reached. */
  needsOf(node: NodeId): readonly NodeId[] | undefined {
    const needs = this.#isClient(node) ? undefined : this.#facts.dependenciesOf?.(node);
    return needs && [...needs];
  }

  packetFailed(from: NodeId, to: NodeId, name: PacketFault): void {
    // A duplicate can explain a repeated job, and nothing else.
    const { guarantees } = this.#facts;
    if (name === 'duplicate' && (guarantees.to !== 'one' || guarantees.delivery !== 'at-least-once')) return;
    for (const { scope, node, peer } of this.#endsOf(from, to)) {
      const isOfNetwork = scope === 'server' && name !== 'broken-connection';
      this.#addInstant(name, {
        peers: [peer],
        onlyDelays: name === 'retransmission' || name === 'duplicate' || undefined,
        ...this.#placeOf(node),
        scope: isOfNetwork ? 'network' : scope,
      });
    }
  }

  /** Records an instantaneous fault, such as a signal. */
  injected(name: string, node: NodeId): void {
    this.#addInstant(name, this.#placeOf(node));
  }

  /** The error only delays other messages, as when a library waits before it calls the handler again. */
  handlerFailed(node: NodeId, message: MessageId): void {
    this.#handlerErrorsUs.set(node, this.#facts.nowUs());
    const place = { name: 'handler-error', scope: 'client', node, onlyDelays: true } as const;
    this.#start({ message, ...place });
    this.#add({ type: 'recovered', ...place });
  }

  /** A client may give up its connection once soon after a handler error. That is a disconnect. */
  clientFailed(node: NodeId): void {
    const errorUs = this.#handlerErrorsUs.get(node);
    this.#handlerErrorsUs.delete(node);
    if (errorUs === undefined || this.#facts.nowUs() - errorUs >= handlerReactionUs) return;
    const place = { name: 'reconnect', scope: 'client', node } as const;
    this.#start({ ...place });
    this.#add({ type: 'recovered', ...place });
  }

  clockStepped(node: NodeId, stepUs: number): void {
    const place = this.#placeOf(node);
    this.#start({ name: 'clock-step', stepUs, ...place });
    this.#add({ type: 'recovered', ...place });
  }

  detectionStarted(): void {
    this.#start({ name: 'undetected-crash', scope: 'network', onlyDelays: true });
  }

  detectionEnded(): void {
    this.#add({ type: 'recovered', scope: 'network' });
  }

  commandStarted(node: NodeId): void {
    this.#start({ name: 'command', ...this.#placeOf(node) });
  }

  commandEnded(node: NodeId): void {
    this.#add({ type: 'recovered', name: 'command', ...this.#placeOf(node) });
  }

  /** A normal disconnect affects only one virtual user. A silent loss of the network affects the whole machine. */
  requested(node: NodeId, operation: Operation): void {
    if (operation.kind === 'connect') this.#end(this.#disconnected, node);
    if (operation.kind !== 'disconnect') return;
    const place = operation.isSilent ? this.#placeOf(node) : { scope: this.#scopeOf(node), node };
    this.#begin(this.#disconnected, node, { ...place, name: operation.isVoluntary ? 'leave' : 'disconnect' });
  }

  booted(node: NodeId, incarnation: number): void {
    if (incarnation > 1) this.#add({ type: 'recovered', ...this.#placeOfCrash(node) });
  }

  crashed(node: NodeId, isExit?: boolean): void {
    this.#end(this.#paused, node);
    this.#end(this.#disconnected, node);
    for (const user of this.#facts.otherUsers?.get(node) ?? []) this.#end(this.#disconnected, user);
    this.#start({
      ...this.#placeOfCrash(node),
      name: isExit ? 'exit' : 'crash',
      needs: isExit ? this.needsOf(node) : undefined,
    });
  }

  retired(node: NodeId): void {
    if (this.#facts.nodes[node]?.role === 'server') this.#lostServers.add(node);
    if (!this.#isClient(node)) this.#add({ type: 'server-retired', node });
  }

  lostPower(node: NodeId): void {
    this.#add({ type: 'lost-power', node });
  }

  /**
   * Called when fault injection ends. Marks the crashes of permanently lost servers as ended, because the other servers
   * must now take over within the recovery limit. A fault that never ends would justify every later loss.
   */
  healed(): void {
    for (const node of this.#lostServers) this.#add({ type: 'recovered', scope: 'crash', node });
  }

  paused(node: NodeId): void {
    this.#begin(this.#paused, node, { ...this.#placeOf(node), name: 'pause' });
  }

  unpaused(node: NodeId): void {
    this.#end(this.#paused, node);
  }

  degraded(node: NodeId, name?: string): void {
    this.#start({ ...this.#placeOf(node), name });
  }

  recovered(node: NodeId, name?: string): void {
    this.#add({ type: 'recovered', ...this.#placeOf(node), name });
  }

  outageStarted(outage: LinkOutage): void {
    const places = this.#placesOf(outage);
    this.#outages.set(outage, places);
    for (const place of places) this.#start({ name: 'link-outage', ...place });
  }

  outageEnded(outage: LinkOutage): void {
    const places = this.#outages.get(outage) ?? this.#placesOf(outage);
    this.#outages.delete(outage);
    for (const place of places) this.#add({ type: 'recovered', name: 'link-outage', ...place });
  }

  /**
   * Returns the nodes and links that a network partition affects. A client is affected if it is cut off from a server,
   * or if the partition is only between clients. A peer is also affected if it is cut off from another peer.
   */
  #placesOf({ from, to }: LinkOutage): readonly FaultPlace[] {
    const serversIn = (side: ReadonlySet<NodeId>) => [...side].filter((node) => !this.#isClient(node));
    const clientsIn = (side: ReadonlySet<NodeId>) => [...side].filter((node) => this.#isClient(node));
    const fromServers = serversIn(from);
    const toServers = serversIn(to);
    if (fromServers.length + toServers.length === 0) return [...from, ...to].map((node) => this.#placeOf(node));
    const links = (nodes: readonly NodeId[], peers: readonly NodeId[]) =>
      peers.length === 0 ? [] : nodes.map((node) => ({ peers, ...this.#placeOf(node) }));
    const peersBySide = [from, to].map((side) => [...side].filter((node) => this.#facts.nodes[node]?.isPeer));
    const separated = peersBySide.every(({ length }) => length > 0) ? peersBySide.flat() : [];
    const ofServers = [...links([...from], toServers), ...links(clientsIn(to), fromServers)];
    return [...ofServers, ...separated.map((node) => this.#placeOf(node))];
  }

  /**
   * Returns the nodes under which an event on this link is recorded: the clients at its ends or, if both ends are
   * servers, the sender.
   */
  #endsOf(from: NodeId, to: NodeId) {
    const sender = { scope: this.#scopeOf(from), node: from, peer: to };
    const receiver = { scope: this.#scopeOf(to), node: to, peer: from };
    const clients = [sender, receiver].filter(({ scope }) => scope === 'client');
    return clients.length > 0 ? clients : [sender];
  }

  #start(fault: Omit<Extract<HistoryFact, { type: 'fault' }>, 'type'>): void {
    const { scope, node = 0 } = fault;
    const lastUs = scope === 'client' || node === 0 ? undefined : this.#lastTrafficUs[node];
    const isIdle = lastUs !== undefined && lastUs < this.#facts.nowUs() && this.#contacts.size > 0;
    if (isIdle) this.#isIdle[node] = 1;
    this.#add({ type: 'fault', ...fault, idleSinceUs: isIdle ? lastUs : undefined });
  }

  #addInstant(name: string, place: FaultPlace & { readonly onlyDelays?: boolean | undefined }): void {
    const key = `${name} ${place.node} ${place.peers}`;
    const nowUs = this.#facts.nowUs();
    if (nowUs < (this.#instantFaultsUs.get(key) ?? 0)) return;
    this.#instantFaultsUs.set(key, nowUs + instantFaultUs);
    this.#start({ name, ...place });
    this.#add({ type: 'recovered', ...place });
  }

  #begin(active: Map<NodeId, NamedFault>, node: NodeId, fault: NamedFault): void {
    if (active.has(node)) return;
    active.set(node, fault);
    this.#start({ ...fault });
  }

  #end(active: Map<NodeId, NamedFault>, node: NodeId): void {
    const fault = active.get(node);
    active.delete(node);
    if (fault !== undefined) this.#add({ type: 'recovered', ...fault });
  }

  /** Returns the location of a fault that hits the node's whole machine. */
  #placeOf(node: NodeId): FaultPlace {
    return { scope: this.#scopeOf(node), node, ...(this.#facts.otherUsers?.has(node) && { hitsAllUsers: true }) };
  }

  #placeOfCrash(node: NodeId): FaultPlace {
    return this.#isClient(node) ? this.#placeOf(node) : { scope: 'crash', node };
  }

  #scopeOf(node: NodeId): 'client' | 'server' {
    return this.#isClient(node) ? 'client' : 'server';
  }

  #isClient(node: NodeId): boolean {
    return this.#facts.nodes[node]?.role === 'client';
  }
}
