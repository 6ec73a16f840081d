// The interface between a protocol's process and its environment. The simulator and the real server both provide it.

import type { Disk } from './disk.ts';
import type { Observer } from './observer.ts';
import type { NodeId, Operation } from './values.ts';

/**
 * The fields that all packets have. A packet must be plain data: primitives, arrays, plain objects and `Uint8Array`.
 * Sending a packet freezes it and copies its byte arrays.
 */
export interface AnyPacket {
  readonly kind: string;
  /** Reports print this instead of the packet's fields. */
  readonly summary?: string;
}

/**
 * Starts a process on its node. It is called at the start of the run, and at each restart after a crash. If it returns a
 * promise, the node's events wait for it in order.
 */
export type Boot<Packet extends AnyPacket> = (host: Host<Packet>) => Process<Packet> | Promise<Process<Packet>>;

/**
 * A running process. Its handlers may be `async`, and the next event may arrive while an earlier handler awaits. An
 * exception or an unhandled rejection ends the process, and is a finding.
 */
export interface Process<Packet extends AnyPacket> {
  /** A packet arrives. Packets may be lost, duplicated, delayed and reordered. */
  receive(from: NodeId, packet: Packet): void;
  /** The application or an operator requests an operation. */
  perform?(operation: Operation): void;
  /**
   * The failure detector reports that another node has crashed, once for each crash. The node's last packets may still
   * arrive afterwards. This handler needs `model.detector`.
   */
  crashed?(node: NodeId): void;
  /**
   * Returns a message for the operator if the process has stopped serving, or else undefined. The host calls this after
   * the callback of a failed disk operation. If there is a message, a real server exits, and the simulator restarts the
   * process after all faults have ended.
   */
  failure?(): string | undefined;
  /**
   * Returns the variables that help to debug this process, such as `{ role, term, log }`. Only reports use them: tutti
   * repeats the reported run, and calls this method after the boot and after each handler. In a long run, or if the
   * state is large, it calls the method only near the finding. The method must have no side effects, and cannot use the
   * host.
   *
   * Return plain data, maps and sets; tutti copies them. Reports show only the id of a `Message`, and only the last
   * items of a long list.
   */
  state?(): unknown;
}

/**
 * A process's access to packets and files. Only the process itself may use its host; a call from the code of another
 * node fails the run as a misuse.
 *
 * The host, its `disk` and its `observe` behave like plain objects of functions. So you can destructure them, as in
 * `const { send, random } = host`, and replace a method in a copy, as in `{ ...host, send }`.
 */
export interface Host<Packet extends AnyPacket> {
  readonly id: NodeId;
  /** True if the protocol or the scenario states a `model.detector`. Only then may a process handle `crashed`. */
  readonly assumesDetector?: boolean | undefined;
  /** Returns the time in microseconds since 1970. This clock may be skewed, and may drift, jump or freeze. */
  wallClockUs(): number;
  /**
   * Returns the microseconds since an arbitrary start. This clock may drift or freeze, but never goes back while the
   * process runs.
   */
  monotonicUs(): number;
  /**
   * Returns a random number in [0, 1). Each name has its own sequence, so a new call with one name does not change the
   * numbers for other names.
   */
  random(name: string): number;
  /** Sends a packet, without any guarantee. A node may send to itself. */
  send(to: NodeId, packet: Packet): void;
  /**
   * Calls `fire` once, after `delayUs` microseconds on the monotonic clock. It replaces any timer with the same name.
   *
   * @throws RangeError if the delay is negative or NaN.
   * @throws TypeError if `name` is no string, or `fire` is no function.
   */
  setTimer(name: string, delayUs: number, fire: () => void): void;
  /** Cancels the timer with this name, if there is one. */
  clearTimer(name: string): void;
  readonly disk: Disk;
  /** Reports events, such as a delivery, to the checker. */
  readonly observe: Observer;
}

/** Translates packets to bytes and back: `decode(encode(p))` equals `p`. */
export interface Codec<Packet extends AnyPacket> {
  encode(packet: Packet): Uint8Array;
  /** Returns undefined for invalid bytes, and must never throw. Use a checksum to detect flipped bits. */
  decode(bytes: Uint8Array): Packet | undefined;
  /**
   * Returns a key that distinguishes this packet from other packets of its kind. A replay uses the key to apply a
   * recorded loss or delay to the same packet, which helps shrinking. The key must have no spaces, and must not depend
   * on unrelated events. Without a key, the packets of a kind are numbered in the order of sending.
   */
  key?(packet: Packet): string | undefined;
}
