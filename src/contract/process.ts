// The interface between a protocol's process and its environment. The simulator and the real server both provide it.

import type { Disk } from './disk.ts';
import type { Observer } from './observer.ts';
import type { NodeId, Operation } from './values.ts';

/**
 * A packet is plain data: primitives, arrays, plain objects, `Uint8Array`. Sending a packet freezes it and
 * copies its byte arrays.
 */
export interface AnyPacket {
  readonly kind: string;
  /** Reports print this instead of the packet's fields. */
  readonly summary?: string;
}

/** Starts a process on its node: at the beginning, and after every crash. */
export type Boot<Packet extends AnyPacket> = (host: Host<Packet>) => Process<Packet>;

/** A running process. Its handlers are synchronous, return nothing and do not throw. */
export interface Process<Packet extends AnyPacket> {
  /** A packet arrives. Packets may be lost, duplicated, delayed and reordered. */
  receive(from: NodeId, packet: Packet): void;
  /** The application or an operator requests an operation. */
  perform?(operation: Operation): void;
  /**
   * A message for the operator if the process has stopped serving. The host asks after the callback of a failed disk
   * operation. A real server then exits, and the simulator restarts the process when all faults have ended.
   */
  failure?(): string | undefined;
  /**
   * The variables that explain this process, such as `{ role, term, log }`. Only reports see them: tutti repeats the run
   * of a report, and calls this after the boot and after each handler. It must change nothing, and cannot use the host.
   *
   * Return plain data, maps and sets; tutti copies them. A `Message` shows as its id, and a long list as its last items.
   */
  state?(): unknown;
}

/**
 * A process's only access to its environment; valid only while one of its handlers runs. Its methods and those of
 * `disk` and `observe` can be destructured: `const { send, random } = host`.
 */
export interface Host<Packet extends AnyPacket> {
  readonly id: NodeId;
  /** Microseconds since 1970. May be skewed, drift, jump or freeze. */
  wallClockUs(): number;
  /** Microseconds since an unknown time. May drift or freeze, but never goes back while the process runs. */
  monotonicUs(): number;
  /** A random number in [0, 1). Depends on the name and on how often this process has used that name. */
  random(name: string): number;
  /** Sends a packet, without any guarantee. A node may send to itself. */
  send(to: NodeId, packet: Packet): void;
  /** Sets the timer with this name to fire once, `delayUs` on the monotonic clock from now. Replaces an earlier one. */
  setTimer(name: string, delayUs: number, fire: () => void): void;
  /** Does nothing if no timer with this name is set. */
  clearTimer(name: string): void;
  readonly disk: Disk;
  /** Reports events, such as a delivery, to the checker. */
  readonly observe: Observer;
}

/** Translates packets to bytes and back: `decode(encode(p))` equals `p`. */
export interface Codec<Packet extends AnyPacket> {
  encode(packet: Packet): Uint8Array;
  /** Undefined for any invalid bytes; never throws. Use a checksum to detect flipped bits. */
  decode(bytes: Uint8Array): Packet | undefined;
  /**
   * Tells packets of one kind apart, so that a replay applies a recorded loss or delay to the same packet. This helps
   * shrinking. The key must have no spaces, and not depend on unrelated events. Without a key, the packets of a kind
   * are numbered in order of sending.
   */
  key?(packet: Packet): string | undefined;
}
