/**
 * A client sends through the web tier, and receives through a gateway. Its pings carry its cursors, so each pong repairs
 * its gaps. It keeps no state across a restart, and then gets its rooms from the first message on.
 */
import { itemAt } from '../../base/lists.ts';
import type { Host, NodeId, Operation, Process, RoomId } from '../../contract/index.ts';
import { backoffUs, type Config, maxMissed } from './config.ts';
import { TrackedCursor } from './cursor.ts';
import type { ChannelPacket, ChannelPacketOf, PositionRange } from './packets.ts';
import { WebRequests } from './web-requests.ts';

export class ChannelClient implements Process<ChannelPacket> {
  protected readonly host: Host<ChannelPacket>;
  protected readonly config: Config;
  readonly #cursors: ReadonlyMap<RoomId, TrackedCursor>;
  /** Created on first use, because most members of a large room never send. */
  #requests: WebRequests | undefined;
  /** Whether the user wants to be connected. */
  #isOnline = true;
  #gateway: NodeId;
  /** The boot id of the gateway's process; undefined while disconnected. */
  #gatewayBootId: number | undefined;
  /** The pings since the last pong that have timed out, at whichever gateway. */
  #missedPings = 0;

  constructor(host: Host<ChannelPacket>, config: Config, rooms: readonly RoomId[]) {
    this.host = host;
    this.config = config;
    this.#cursors = new Map(rooms.map((room) => [room, new TrackedCursor()]));
    this.#gateway = itemAt(config.gateways, host.id % config.gateways.length);
    this.#ping();
  }

  perform(operation: Operation): void {
    switch (operation.kind) {
      case 'broadcast': {
        const { room, message } = operation;
        this.host.observe.broadcast(room, message.id);
        if (this.#cursors.has(room)) this.#webRequests().post(room, message);
        else this.host.observe.outcome(room, message.id, 'rejected', 'not a member');
        break;
      }
      case 'read':
        this.#webRequests().read(operation);
        break;
      case 'connect':
      case 'disconnect':
        this.#setOnline(operation.kind === 'connect');
        break;
    }
  }

  receive(sender: NodeId, packet: ChannelPacket): void {
    if (!this.#isOnline) return;
    switch (packet.kind) {
      case 'messages':
        this.#receiveRanges([packet]);
        break;
      case 'pong':
        this.#receivePong(sender, packet);
        break;
      case 'ack':
        this.#requests?.receiveAck(sender, packet);
        break;
      case 'page':
        this.#requests?.receivePage(sender, packet);
        break;
    }
  }

  state() {
    return {
      connected: this.#gatewayBootId !== undefined,
      unacknowledged: this.#requests?.unacknowledged ?? [],
      cursors: new Map(Array.from(this.#cursors, ([room, { position }]) => [room, position])),
    };
  }

  protected deliver(range: PositionRange, cursor: TrackedCursor): void {
    const first = cursor.position + 1;
    const next = cursor.advance(range);
    // Iterators over the frozen lists of packets are slow.
    for (let index = 0; index < next.length; index++)
      this.host.observe.delivered(range.room, first + index, itemAt(next, index));
  }

  protected timeoutUs(failures: number): number {
    return backoffUs(this.host, this.config, failures);
  }

  #receiveRanges(ranges: readonly PositionRange[]): void {
    let hasGap = false;
    for (const range of ranges) {
      const cursor = this.#cursors.get(range.room);
      if (cursor === undefined) continue;
      this.deliver(range, cursor);
      if (cursor.startsRepair(range.head)) hasGap = true;
    }
    if (hasGap) this.#ping();
  }

  #receivePong(gateway: NodeId, { boot, missed }: ChannelPacketOf<'pong'>): void {
    // On a slow network, each pong may arrive after the client has given up on its sender. So any gateway will do.
    if (this.#gatewayBootId === undefined) this.#gateway = gateway;
    if (gateway !== this.#gateway) return;
    this.#missedPings = 0;
    this.#setConnection(boot);
    this.host.setTimer('ping', this.config.pingUs, () => this.#ping());
    this.#receiveRanges(missed);
  }

  #ping(): void {
    const cursors = Array.from(this.#cursors, ([room, { position }]) => ({ room, cursor: position }));
    this.host.send(this.#gateway, { kind: 'ping', cursors });
    this.host.setTimer('ping', this.timeoutUs(this.#missedPings), () => {
      if (++this.#missedPings >= maxMissed) this.#failOver();
      this.#ping();
    });
  }

  /**
   * The first choice is random, so that the members of a dead gateway spread over all others. The further ones follow in
   * turn, so that the client reaches the last gateway that lives.
   */
  #failOver(): void {
    const { gateways } = this.config;
    const isFirst = this.#missedPings === maxMissed;
    const skipped = isFirst ? Math.floor(this.host.random('gateway') * (gateways.length - 1)) : 0;
    this.#setConnection(undefined);
    this.#gateway = itemAt(gateways, (gateways.indexOf(this.#gateway) + 1 + skipped) % gateways.length);
  }

  #setOnline(isOnline: boolean): void {
    if (isOnline === this.#isOnline) return;
    this.#isOnline = isOnline;
    this.#requests?.setOnline(isOnline);
    this.#missedPings = 0;
    this.#setConnection(undefined);
    if (isOnline) this.#ping();
    else this.host.clearTimer('ping');
  }

  #setConnection(bootId: number | undefined): void {
    if (bootId === this.#gatewayBootId) return;
    if (this.#gatewayBootId !== undefined) this.host.observe.disconnected();
    this.#gatewayBootId = bootId;
    if (bootId !== undefined) this.host.observe.connected(this.#gateway);
  }

  #webRequests(): WebRequests {
    this.#requests ??= new WebRequests(this.host, this.config, this.#isOnline);
    return this.#requests;
  }
}
