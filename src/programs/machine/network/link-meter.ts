/**
 * Measures how long a message and its answer are on the links of one machine. Encryption and compression may hide the
 * message, so the meter counts bytes, on all connections together. Left out: UDP, and the links behind the first server.
 *
 *     call ─ connect ─ bytes in flight ─▶ arrival ┄┄ the service works ┄┄ answer in flight ─▶ failure
 *     ╰─────────── link time ───────────╯                                 ╰── link time ──╯
 *
 * Before the arrival, time counts only while bytes are in flight, so a server that does not read gains nothing. After
 * it, only the machine's latest packet counts, so heartbeats and polls do not hide a server that hangs.
 */

import type { TcpSegment } from './packets.ts';
import type { TcpConnection } from './tcp.ts';
import { mssBytes } from './tcp-defaults.ts';

/** The way of one message to its server. */
export interface Upload {
  readonly startUs: number;
  readonly startBusyUs: number;
  /** The message cannot have arrived before the machine's peers have this many bytes. */
  readonly endBytes: number;
  arrival?: { readonly atUs: number; readonly linkUs: number };
}

export class LinkMeter {
  readonly #nowUs: () => number;
  /** For each open connection, its state at the latest update. */
  readonly #connections = new Map<TcpConnection, TcpConnection['outbound']>();
  readonly #inFlight = new Set<TcpConnection>();
  /** The connections with a full segment in flight. An encoding such as base64 makes a message longer than its text. */
  readonly #inBulk = new Set<TcpConnection>();
  #writtenBytes = 0;
  #settledBytes = 0;
  /** The total time with bytes in flight, up to `#advancedUs`. */
  #busyUs = 0;
  #advancedUs = 0;
  #lastBusyUs = 0;
  readonly #pending = new Set<Upload>();
  /** When the packets on their way to this machine have left. Undefined before the first upload, so a server pays little. */
  #departuresUs: Map<string, number> | undefined;
  #latestPacket = { departureUs: 0, arrivalUs: 0 };

  constructor(nowUs: () => number) {
    this.#nowUs = nowUs;
  }

  startUpload(sizeBytes: number): Upload {
    this.#advance();
    this.#departuresUs ??= new Map();
    const upload = { startUs: this.#nowUs(), startBusyUs: this.#busyUs, endBytes: this.#writtenBytes + sizeBytes };
    this.#pending.add(upload);
    return upload;
  }

  /** Splits the time since the start of the upload, if the machine's latest packet is the answer. */
  timesOf({ startUs, startBusyUs, arrival }: Upload): { readonly linkUs: number; readonly serviceUs: number } {
    this.#advance();
    const outbound = arrival ?? { atUs: Math.max(startUs, this.#lastBusyUs), linkUs: this.#busyUs - startBusyUs };
    const { departureUs, arrivalUs } = this.#latestPacket;
    const linkUs = outbound.linkUs + Math.max(0, arrivalUs - Math.max(departureUs, outbound.atUs));
    return { linkUs, serviceUs: this.#nowUs() - startUs - linkUs };
  }

  /** A peer sends a packet to this machine. Retransmitted bytes have been on their way since their first packet. */
  onDeparture(packet: TcpSegment): void {
    if (packet.kind === 'data') this.#departuresUs?.getOrInsert(keyOf(packet), this.#nowUs());
    else this.#departuresUs?.set(keyOf(packet), this.#nowUs());
  }

  onArrival(packet: TcpSegment): void {
    const departureUs = this.#departuresUs?.get(keyOf(packet));
    if (departureUs === undefined) return;
    this.#departuresUs?.delete(keyOf(packet));
    this.#latestPacket = { departureUs, arrivalUs: this.#nowUs() };
  }

  /** Call this after the connection has sent its due segments. */
  update(connection: TcpConnection): void {
    this.#advance();
    const before = this.#connections.get(connection) ?? { writtenBytes: 0, settledBytes: 0 };
    const { outbound } = connection;
    if (connection.state !== 'closed') this.#connections.set(connection, outbound);
    else if (!this.#connections.delete(connection)) return;
    this.#writtenBytes += outbound.writtenBytes - before.writtenBytes;
    this.#settledBytes += outbound.settledBytes - before.settledBytes;
    setMember(this.#inFlight, connection, outbound.isInFlight);
    setMember(
      this.#inBulk,
      connection,
      outbound.isInFlight && outbound.writtenBytes - outbound.settledBytes >= mssBytes,
    );
    if (outbound.settledBytes > before.settledBytes && this.#inBulk.size === 0) this.#noteArrivals();
  }

  /** A message has arrived when the peer sends its acknowledgement, which is the latest packet. */
  #noteArrivals(): void {
    for (const upload of this.#pending) {
      if (upload.endBytes > this.#settledBytes) continue;
      const { departureUs, arrivalUs } = this.#latestPacket;
      const nowUs = this.#nowUs();
      const atUs = arrivalUs === nowUs ? Math.max(upload.startUs, departureUs) : nowUs;
      upload.arrival = { atUs, linkUs: Math.max(0, this.#busyUs - upload.startBusyUs - (nowUs - atUs)) };
      this.#pending.delete(upload);
    }
  }

  #advance(): void {
    const nowUs = this.#nowUs();
    if (this.#inFlight.size > 0) {
      this.#busyUs += nowUs - this.#advancedUs;
      this.#lastBusyUs = nowUs;
    }
    this.#advancedUs = nowUs;
  }
}

function keyOf({ connection, kind, sequence, acknowledged }: TcpSegment): string {
  return `${connection} ${kind} ${kind === 'data' ? sequence : acknowledged}`;
}

function setMember<Item>(set: Set<Item>, item: Item, isMember: boolean): void {
  if (isMember) set.add(item);
  else set.delete(item);
}
