/**
 * A client's connection to a gateway. The client periodically sends a hello with its cursors. If the gateway does not
 * answer, the client connects to the next one, with a new connection number, and ignores packets of earlier
 * connections. Retries back off exponentially, with jitter.
 */
import { defined } from '../../../base/assert.ts';
import type { Host, NodeId } from '../../../contract/index.ts';
import type { Settings } from '../state/settings.ts';
import type { Cursor, PacketOf, RaftChatPacket } from '../wire/packets.ts';

/** The client gives up a gateway after this many unanswered hellos. */
const maxMissedHellos = 3;

export interface ConnectionOwner {
  /** How far the client has delivered, by room. */
  cursors(): readonly Cursor[];
  /** The gateway has accepted the connection. */
  connected(): void;
}

export interface ClientConnectionOptions {
  readonly host: Host<RaftChatPacket>;
  readonly settings: Settings;
  readonly nonce: number;
  readonly gateways: readonly NodeId[];
  readonly owner: ConnectionOwner;
}

export class ClientConnection {
  readonly #host: Host<RaftChatPacket>;
  readonly #settings: Settings;
  readonly #nonce: number;
  readonly #gateways: readonly NodeId[];
  readonly #owner: ConnectionOwner;
  #gatewayIndex: number;
  #connectionNumber = 0;
  /** Whether the client wants to be connected. */
  #isOnline = false;
  /** Whether the gateway has answered on this connection. */
  #isUp = false;
  /** Unanswered hellos since the gateway was last heard. */
  #missedHellos = 0;
  /** Whether the last hello is unanswered. */
  #isHelloPending = false;
  /** Connection attempts since the last success. */
  #attempts = 0;

  /**
   * The gateway's process, and its connection count when it accepted this connection. Older packets are for
   * earlier connections.
   */
  #gatewayId = 0;
  #connectionEpoch = 0;

  constructor({ host, settings, nonce, gateways, owner }: ClientConnectionOptions) {
    this.#host = host;
    this.#settings = settings;
    this.#nonce = nonce;
    this.#gateways = gateways;
    this.#owner = owner;
    this.#gatewayIndex = Math.floor(host.random('gateway') * gateways.length);
  }

  get isUp(): boolean {
    return this.#isUp;
  }

  /** Whether a packet with a connection number belongs to this connection. */
  isCurrentConnection({
    nonce,
    connectionNumber,
  }: {
    readonly nonce: number;
    readonly connectionNumber: number;
  }): boolean {
    return this.#isOnline && nonce === this.#nonce && connectionNumber === this.#connectionNumber;
  }

  /** Whether a page was sent after this connection was accepted. If so, it counts as the gateway's answer. */
  accepts({ gatewayId, connectionEpoch }: PacketOf<'page'>): boolean {
    const isAccepted = this.#isUp && gatewayId === this.#gatewayId && connectionEpoch >= this.#connectionEpoch;
    if (isAccepted) this.onGatewayHeard();
    return isAccepted;
  }

  onHelloResponse(packet: PacketOf<'helloResponse'>): void {
    if (!this.isCurrentConnection(packet)) return;
    // Only the first response counts, unless the gateway has restarted.
    if (!this.#isUp || packet.gatewayId !== this.#gatewayId) this.#connectionEpoch = packet.connectionEpoch;
    this.#gatewayId = packet.gatewayId;
    this.onGatewayHeard();
  }

  connect(): void {
    if (this.#isOnline) return;
    this.#isOnline = true;
    this.#open();
  }

  disconnect(): void {
    if (!this.#isOnline) return;
    this.#isOnline = false;
    this.#host.clearTimer('hello');
    this.send({ kind: 'disconnect', nonce: this.#nonce, connectionNumber: this.#connectionNumber });
    this.#close();
  }

  onGatewayHeard(): void {
    this.#missedHellos = 0;
    this.#attempts = 0;
    if (this.#isHelloPending) {
      this.#isHelloPending = false;
      this.#host.setTimer('hello', backoffUs(this.#host, this.#settings.helloUs, 0), () => this.hello());
    }
    if (this.#isUp) return;
    this.#isUp = true;
    this.#host.observe.connected(this.#gateway);
    this.#owner.connected();
  }

  send(packet: RaftChatPacket): void {
    this.#host.send(this.#gateway, packet);
  }

  /** `needsRetransmission`: messages after the cursor are missing. */
  acknowledge(cursor: Cursor, needsRetransmission: boolean): void {
    if (this.#isUp)
      this.send({
        kind: 'ack',
        nonce: this.#nonce,
        connectionNumber: this.#connectionNumber,
        cursor,
        needsRetransmission,
      });
  }

  /**
   * Tells the gateway how far the client has delivered. Without an answer it is repeated, and then the next
   * gateway is tried.
   */
  hello(): void {
    this.send({
      kind: 'hello',
      nonce: this.#nonce,
      connectionNumber: this.#connectionNumber,
      cursors: this.#owner.cursors(),
    });
    if (this.#isHelloPending) return;
    this.#isHelloPending = true;
    const waitUs = backoffUs(this.#host, this.#settings.retryUs, this.#attempts + this.#missedHellos);
    this.#host.setTimer('hello', waitUs, () => {
      this.#isHelloPending = false;
      this.#missedHellos++;
      if (this.#missedHellos < maxMissedHellos) this.hello();
      else this.reconnect();
    });
  }

  get #gateway(): NodeId {
    return defined(this.#gateways[this.#gatewayIndex % this.#gateways.length], 'the gateway');
  }

  #open(): void {
    this.#connectionNumber++;
    this.#missedHellos = 0;
    this.#isHelloPending = false;
    this.hello();
  }

  /** The gateway accepts no clients. Tries the others, and pauses if none does. */
  onRedirect(): void {
    if (this.#attempts < this.#gateways.length) {
      this.reconnect();
      return;
    }
    this.#close();
    const waitUs = backoffUs(this.#host, this.#settings.retryUs, this.#attempts);
    this.#host.setTimer('hello', waitUs, () => this.reconnect());
  }

  /** Connects to the next gateway. */
  reconnect(): void {
    this.#close();
    this.#gatewayIndex++;
    this.#attempts++;
    this.#open();
  }

  #close(): void {
    if (this.#isUp) this.#host.observe.disconnected();
    this.#isUp = false;
  }
}

/** The longest delay, as a multiple of the first. */
const maxFactor = 4;

/** Exponential backoff with jitter: between half and all of `firstUs` · 2^`tries`, at most 4 · `firstUs`. */
export function backoffUs(host: Host<RaftChatPacket>, firstUs: number, tries: number): number {
  const fullUs = firstUs * Math.min(maxFactor, 2 ** Math.min(tries, 30));
  return Math.ceil(fullUs / 2 + (host.random('backoff') * fullUs) / 2);
}
