/**
 * Crashes inside a handler. A crash point lies before each effect of a process: a send or a disk call. Reports, timers
 * and clock readings are no crash points, because no other node can see them. For example:
 *
 * 1. A handler sends to the first of three nodes. A crash has waited for that send, and is now due.
 * 2. The handler reports a delivery. The report counts.
 * 3. The handler reaches the crash point of its second send, and is interrupted. Nothing that it does from here counts.
 * 4. The handler returns, and the crash is injected before any other event.
 */
import { assert } from '../../base/assert.ts';
import type { NodeId } from '../../contract/index.ts';
import type { EventLog } from '../engine/event-log.ts';
import type { EventQueue } from '../engine/event-queue.ts';
import type { EffectKind, Interruption } from '../engine/trace.ts';
import { guard } from '../sandbox/guard.ts';
import type { SimNode } from './node.ts';

/** A process is about to have an effect. Faults can wait for this as for a trace entry, but no trace stores it. */
export interface CrashPoint {
  readonly what: 'crash-point';
  readonly effect: EffectKind;
  readonly node: NodeId;
  readonly atUs: number;
}

/** A fault that has become due during a handler. */
export interface DueFault {
  endsProcessOf(node: NodeId): boolean;
  inject(): void;
}

export class CrashPoints {
  /** False in a run without a watcher, whose sends then skip `pass`. */
  isWatched = false;
  /** Whether the running handler is past the crash of its process. */
  isInterrupted = false;
  /** Whether `endHandler` has work. */
  hasDueFault = false;
  readonly #queue: EventQueue;
  readonly #log: EventLog;
  #watcher: ((point: CrashPoint) => void) | undefined;
  /** The watcher gets this object for each crash point. */
  readonly #point: { -readonly [Key in keyof CrashPoint]: CrashPoint[Key] } = {
    what: 'crash-point',
    effect: 'send',
    node: 0,
    atUs: 0,
  };
  readonly #dueFaults: DueFault[] = [];
  /** The fault that has interrupted the handler, and the number of contract violations until then. */
  #crash: { readonly fault: DueFault; readonly violationCount: number } | undefined;
  /** The sends of the event numbered `#countedEvent`. */
  #sendCount = 0;
  #countedEvent = 0;

  constructor(queue: EventQueue, log: EventLog) {
    this.#queue = queue;
    this.#log = log;
  }

  watch(onCrashPoint: (point: CrashPoint) => void): void {
    assert(!this.isWatched, 'crash points have one watcher');
    this.isWatched = true;
    this.#watcher = onCrashPoint;
  }

  /**
   * If the fault ends the running process, it is injected at the next crash point, or at the end of the handler. Any other
   * fault is dropped here. Only the watcher may call this.
   */
  offer(fault: DueFault): void {
    this.hasDueFault = true;
    this.#dueFaults.push(fault);
  }

  /** Whether the running process lives to have this effect. */
  pass(node: SimNode, effect: EffectKind): boolean {
    if (this.isInterrupted) return false;
    if (this.#countedEvent !== this.#log.event) this.#sendCount = 0;
    this.#countedEvent = this.#log.event;
    let fault = this.#takeCrashOf(node);
    if (fault === undefined) {
      const point = this.#point;
      point.effect = effect;
      point.node = node.id;
      point.atUs = this.#queue.nowUs;
      this.#watcher?.(point);
      fault = this.#takeCrashOf(node);
    }
    if (fault !== undefined) this.#interrupt(node, fault, { sendCount: this.#sendCount, before: effect });
    else if (effect === 'send') this.#sendCount++;
    return fault === undefined;
  }

  /** Returns the fault that must now end the node's process, if there is one. */
  endHandler(node: SimNode): DueFault | undefined {
    const fault = this.#crash?.fault ?? this.#takeCrashOf(node);
    if (this.#crash !== undefined) guard.contractViolations.splice(this.#crash.violationCount);
    this.#crash = undefined;
    this.#dueFaults.length = 0;
    this.isInterrupted = false;
    this.hasDueFault = false;
    return fault;
  }

  #takeCrashOf({ id }: SimNode): DueFault | undefined {
    return this.hasDueFault ? this.#dueFaults.splice(0).find((fault) => fault.endsProcessOf(id)) : undefined;
  }

  #interrupt(node: SimNode, fault: DueFault, interruption: Interruption): void {
    this.isInterrupted = true;
    this.#crash = { fault, violationCount: guard.contractViolations.length };
    node.interruption = interruption;
  }
}
