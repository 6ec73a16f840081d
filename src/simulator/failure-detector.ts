/**
 * The perfect failure detector (Cachin, Guerraoui and Rodrigues 2011, section 2.6.2). Each process with a `crashed`
 * handler learns of each crash once, after its own random delay. The detector is an oracle and sends no packets, so link
 * faults do not affect it. Its events wait for a paused or slow process, as timers do.
 */
import { assert } from '../base/assert.ts';
import { itemAt } from '../base/lists.ts';
import type { EventLog } from './engine/event-log.ts';
import { type EventQueue, encodeEvent, QueuedEvent } from './engine/event-queue.ts';
import type { Network } from './network/packet-fate.ts';
import type { HandlerRunner } from './nodes/handler-runner.ts';
import type { SimNode } from './nodes/node.ts';
import { type Decisions, mix32, uniformBelow } from './random/index.ts';

interface DetectorParts {
  readonly queue: EventQueue;
  readonly log: EventLog;
  readonly runner: HandlerRunner;
  readonly network: Network;
  readonly decisions: Decisions;
}

export class FailureDetector {
  /** When the last detection so far is due. */
  lastDueUs = 0;
  readonly #parts: DetectorParts;
  /** The running nodes with a `crashed` handler. All other nodes cost nothing. */
  readonly #listeners = new Set<SimNode>();
  /** For each crashed node, the number of the event of its crash. */
  readonly #crashEvents = new Map<SimNode, number>();

  constructor(parts: DetectorParts) {
    this.#parts = parts;
  }

  /** The process also learns of crashes before its boot. */
  addListener(listener: SimNode): void {
    this.#listeners.add(listener);
    for (const crashed of this.#crashEvents.keys()) this.#schedule(listener, crashed);
    this.#reportDelay();
  }

  /** Only the first call for a node counts: a node that is down may still lose its power or its disk. */
  onCrash(crashed: SimNode): void {
    assert(crashed.state === 'down', 'the detector learns only of a node that is down');
    if (this.#crashEvents.has(crashed)) return;
    this.#crashEvents.set(crashed, this.#parts.log.event);
    this.#listeners.delete(crashed);
    for (const listener of this.#listeners) this.#schedule(listener, crashed);
    this.#reportDelay();
  }

  /** Handles a detection that is due. */
  notify(listener: SimNode, crashed: SimNode): void {
    assert(crashed.state === 'down', 'the detector never reports a node that lives');
    if (listener.state === 'down') return;
    const { log, runner } = this.#parts;
    const cause = this.#crashEvents.get(crashed);
    log.recordEvent({ what: 'detection', detail: { crashed: crashed.id } }, listener.id, crashed.id, 0, cause);
    runner.run(listener, 'the crash of', crashed.name, () => listener.process?.crashed?.(crashed.id));
  }

  /** No protocol can react to a crash before it learns of it, so the checker's deadlines wait. */
  #reportDelay(): void {
    const { queue, log } = this.#parts;
    if (this.lastDueUs <= queue.nowUs) return;
    log.observer.detectionStarted(this.lastDueUs);
    queue.schedule(this.lastDueUs, () => log.observer.detectionEnded());
  }

  #schedule(listener: SimNode, crashed: SimNode): void {
    const { queue, network, decisions } = this.#parts;
    const latencyUs = network.medianLatencyUs(crashed.id, listener.id);
    const decision = { about: 'detection', node: listener.name, crashed: crashed.name } as const;
    // Without a seed, the detection follows the node's last packets. So a shrunk run names each early or late one.
    const delayUs = decisions.decide(decision, 2 * latencyUs, (word) => drawDelayUs(word, latencyUs));
    const dueUs = queue.nowUs + Math.max(1, delayUs);
    queue.push(dueUs, encodeEvent(QueuedEvent.detection, listener.id), crashed.id);
    this.lastDueUs = Math.max(this.lastDueUs, dueUs);
  }
}

/** A detection overtakes the crashed node's last packets, races with them, or comes after a short or a long timeout. */
function drawDelayUs(word: number, latencyUs: number): number {
  const racingUs = 4 * latencyUs;
  const limitsUs = [Math.floor(latencyUs / 4), racingUs, racingUs + 30_000, racingUs + 1_000_000];
  const limitUs = itemAt(limitsUs, uniformBelow(word, limitsUs.length));
  return 1 + uniformBelow(mix32(word), limitUs + 1);
}
