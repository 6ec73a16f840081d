/**
 * The host names and addresses in a run. A program with several instances (replicas) has a virtual address, like a Service
 * of Kubernetes: each connection to it goes to one instance that listens on the port. The load balancer knows at once which
 * instances listen, and knows nothing of partitions or pauses. With `balance: dns` the name has the addresses of all
 * instances instead, like a headless Service.
 */
import { defined } from '../../../base/assert.ts';
import type { NodeId } from '../../../contract/index.ts';
import { addressOf } from './addresses.ts';
import { Fences } from './fences.ts';
import type { LinkMeter } from './link-meter.ts';

type Transport = 'tcp' | 'udp';

interface Service {
  readonly name: string;
  /** The names of its instances. */
  readonly nodes: readonly string[];
  readonly balance: 'sticky' | 'round-robin' | 'dns';
  readonly aliases?: readonly string[];
  readonly hostname?: string | undefined;
}

interface Route {
  readonly name: string;
  readonly instances: readonly NodeId[];
  readonly isSticky: boolean;
  /** For each client, the index of the instance that it last connected to. */
  readonly latest: Map<NodeId, number>;
}

export class Hosts {
  readonly fences = new Fences();
  /** For each machine, the meter of its latest boot. */
  readonly linkMeters = new Map<NodeId, LinkMeter>();
  /** A machine opens a connection or a UDP flow to another. */
  onRoute: (from: NodeId, to: NodeId, transport: Transport) => void = () => undefined;
  /** A machine has a TCP port that is open to others. */
  onListen: (node: NodeId) => void = () => undefined;
  readonly #addresses = new Map<string, readonly string[]>();
  /** In lower case. Instances may share one. */
  readonly #ownNames = new Map<NodeId, string>();
  readonly #routes = new Map<string, Route>();
  readonly #openPorts = { tcp: new Map<NodeId, readonly number[]>(), udp: new Map<NodeId, readonly number[]>() };
  readonly #haveListened = new Set<NodeId>();
  /** For each client, the name that it tried to connect to before that target had ever listened. */
  readonly #earlyTargets = new Map<NodeId, string>();
  readonly #serials = new Map<string, number>();

  /** `names` are those of all nodes, in the order of their ids. A user without a machine has none. */
  constructor(names: readonly (string | undefined)[], services: readonly Service[]) {
    for (const [index, name] of names.entries())
      if (name !== undefined) this.#add(name, addressOf(index + 1), [index + 1], true);
    for (const [index, { name, nodes, balance }] of services.entries()) {
      const instances = nodes.map((node) => names.indexOf(node) + 1).filter((id) => id > 0);
      if (instances.length === 0 || this.#addresses.has(name)) continue;
      if (balance === 'dns') this.#addresses.set(name, instances.map(addressOf));
      else this.#add(name, `10.96.${(index + 1) >> 8}.${(index + 1) & 255}`, instances, balance === 'sticky');
    }
    for (const { name, nodes, aliases = [], hostname } of services) {
      for (const alias of aliases) this.#addAlias(alias, name);
      if (hostname === undefined) continue;
      this.#addAlias(hostname, name);
      for (const node of nodes) this.#ownNames.set(names.indexOf(node) + 1, hostname.toLowerCase());
    }
  }

  /** The first address depends on the client's id, so clients that use only the first spread over the instances. */
  resolve(client: NodeId, name: string): readonly string[] | undefined {
    if (name === this.#ownNames.get(client)) return [addressOf(client)];
    return this.#addresses.get(name)?.map((_, nth, all) => defined(all[(client - 1 + nth) % all.length], 'an address'));
  }

  reverse(address: string): string | undefined {
    return this.#routes.get(address)?.name;
  }

  /** The machine that gets a new connection or UDP flow. A client's first instance depends only on the client's id. */
  route(client: NodeId, address: string, transport: Transport, port: number): NodeId | undefined {
    const route = this.#routes.get(address);
    if (route === undefined) return undefined;
    const { instances, isSticky, latest } = route;
    const previous = latest.get(client);
    const first = previous === undefined ? client - 1 : previous + (isSticky ? 0 : 1);
    const order = instances.map((_, nth) => (first + nth) % instances.length);
    const instanceAt = (index: number) => defined(instances[index], 'an instance');
    const open = order.filter((each) => this.isOpen(instanceAt(each), transport, port));
    const admitting = open.find((each) => this.fences.wouldAdmit(client, instanceAt(each)));
    const index = admitting ?? open[0] ?? first % instances.length;
    if (open.length > 0) this.fences.connecting(client, instanceAt(index));
    latest.set(client, index);
    const node = instanceAt(index);
    this.onRoute(client, node, transport);
    if (transport === 'udp') return node;
    if (instances.some((instance) => this.#haveListened.has(instance))) this.#earlyTargets.delete(client);
    else this.#earlyTargets.set(client, route.name);
    return node;
  }

  /** The ports on which other machines can reach the node. */
  setOpenPorts(node: NodeId, transport: Transport, ports: readonly number[]): void {
    this.#openPorts[transport].set(node, ports);
    if (ports.length > 0) this.#haveListened.add(node);
    if (ports.length > 0 && transport === 'tcp') this.onListen(node);
  }

  isOpen(node: NodeId, transport: Transport, port: number): boolean {
    return this.#openPorts[transport].get(node)?.includes(port) ?? false;
  }

  portsOf(node: NodeId): readonly number[] {
    return Object.values(this.#openPorts).flatMap((ports) => ports.get(node) ?? []);
  }

  recordSuccessfulConnect(client: NodeId): void {
    this.#earlyTargets.delete(client);
  }

  /** The target of the client's latest connect, if that failed before the target had ever listened. */
  notYetListeningTargetOf(client: NodeId): string | undefined {
    return this.#earlyTargets.get(client);
  }

  /** Without a `port`, on any. */
  isListening(node: NodeId, port?: number): boolean {
    return Object.values(this.#openPorts).some((ports) => ports.get(node)?.some((open) => open === (port ?? open)));
  }

  /** Numbers a machine's connections or ephemeral ports, from 1. Each named counter survives a power loss. */
  nextSerial(counter: string): number {
    const serial = (this.#serials.get(counter) ?? 0) + 1;
    this.#serials.set(counter, serial);
    return serial;
  }

  /** A name that several programs have resolves to all of them, as in Docker. */
  #addAlias(alias: string, program: string): void {
    const name = alias.toLowerCase().replace(/\.$/, '');
    const addresses = [name, program].flatMap((each) => this.#addresses.get(each) ?? []);
    if (addresses.length > 0) this.#addresses.set(name, [...new Set(addresses)]);
  }

  #add(name: string, address: string, instances: readonly NodeId[], isSticky: boolean): void {
    this.#addresses.set(name, [address]);
    this.#routes.set(address, { name, instances, isSticky, latest: new Map() });
  }
}
