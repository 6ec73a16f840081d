/**
 * A `Host` on real clocks and timers. It runs in Node and browsers. The caller supplies network and disk. Handlers
 * never overlap, because JavaScript has one thread and no callback here is synchronous.
 */
import {
  type AnyPacket,
  type Disk,
  type Host,
  type NodeId,
  type Observer,
  observationNames,
} from '../contract/index.ts';
import { queueEvent } from './events.ts';

export interface HostOptions<Packet extends AnyPacket> {
  readonly id: NodeId;
  readonly send: (to: NodeId, packet: Packet) => void;
  readonly disk: Disk;
  readonly observers: readonly Partial<Observer>[];
}

interface Timer {
  /** Undefined for a timer without a delay. */
  timeout?: ReturnType<typeof setTimeout>;
}

/** The longest delay that `setTimeout` supports. With a longer delay, it fires at once. */
const maxDelayMs = 2 ** 31 - 1;

/**
 * Creates a `Host` with real clocks and timers. After `stop`, none of its timers fires. The protocol's own timers and
 * promises may still run then, so the host drops their packets and observations.
 */
export function realHost<Packet extends AnyPacket>({
  id,
  send,
  disk,
  observers,
}: HostOptions<Packet>): Host<Packet> & { stop(): void } {
  const timers = new Map<string, Timer>();
  let isStopped = false;
  const monotonicUs = () => Math.floor(performance.now() * 1_000);
  const clearTimer = (name: string) => {
    clearTimeout(timers.get(name)?.timeout);
    timers.delete(name);
  };
  const setTimer = (name: string, delayUs: number, fire: () => void) => {
    clearTimer(name);
    if (isStopped) return;
    const dueUs = monotonicUs() + delayUs;
    const timer: Timer = {};
    const onTimeout = () => {
      if (timers.get(name) !== timer) return;
      timers.delete(name);
      // Timers of Node may fire a millisecond early.
      if (monotonicUs() < dueUs) setTimer(name, dueUs - monotonicUs(), fire);
      else fire();
    };
    timers.set(name, timer);
    // `setTimeout` waits for at least a millisecond.
    if (delayUs <= 0) queueEvent(onTimeout);
    else timer.timeout = setTimeout(onTimeout, Math.min(maxDelayMs, Math.ceil(delayUs / 1_000)));
  };
  return {
    id,
    send(to, packet) {
      if (!isStopped) send(to, packet);
    },
    disk,
    monotonicUs,
    setTimer,
    clearTimer,
    wallClockUs: () => Date.now() * 1_000,
    random: () => Math.random(),
    observe: combineObservers(observers, () => isStopped),
    stop() {
      isStopped = true;
      for (const name of timers.keys()) clearTimer(name);
    },
  };
}

function combineObservers(observers: readonly Partial<Observer>[], isStopped: () => boolean): Observer {
  const entries = observationNames.map((name) => [
    name,
    (...values: unknown[]) => {
      if (isStopped()) return;
      for (const observer of observers)
        if (observer[name] !== undefined) Reflect.apply(observer[name], observer, values);
    },
  ]);
  return Object.fromEntries(entries);
}
