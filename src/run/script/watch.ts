/**
 * Watches the events that test scripts wait for: answers to their requests, and new connections. All tests of a run
 * share one instance.
 */
import type { Checker } from '../../checker/index.ts';
import type { MessageId, NodeId, Outcome } from '../../contract/index.ts';
import { isPacketOfKind, type Simulator } from '../../simulator/index.ts';

/** `default` is the round-trip time that is assumed until one has been measured. `max` caps the measured value. */
const tripsUs = { default: 10_000, max: 1_000_000 };

export class ScriptWatch {
  /** Called at each answer, and when an awaited node connects. */
  onEvent = () => {};
  /**
   * For each awaited node, when it last opened or accepted a connection, or -1. For a protocol's node, sending any
   * packet counts.
   */
  readonly connectedUs = new Map<NodeId, number>();
  readonly #simulator: Simulator;
  /** The times at which the unanswered requests were made. */
  readonly #openUs = new Map<MessageId, number>();
  readonly #answers = new Map<MessageId, Outcome>();
  #shortestUs: number | undefined;

  constructor(simulator: Simulator) {
    this.#simulator = simulator;
  }

  /**
   * Starts watching. This costs a call for each packet and delivery, so it is called only in runs that have test
   * scripts.
   */
  start(checker: Checker): void {
    checker.addObserver({
      outcome: (_node, _room, id, outcome) => this.#onAnswer(id, outcome),
      delivered: (_node, _room, _position, { id }) => {
        const isFirst = this.#openUs.has(id) && checker.messages.messages.get(id)?.firstReceiver !== undefined;
        if (isFirst) this.#onAnswer(id, 'acknowledged');
      },
    });
    this.#simulator.watchPackets((from, _to, { kind }) => {
      if (!this.connectedUs.has(from)) return;
      if (!isPacketOfKind(this.#simulator.node(from).spec, 'opening', kind)) return;
      this.connectedUs.set(from, this.#simulator.nowUs);
      this.onEvent();
    });
  }

  /**
   * The shortest time so far from a request to its acknowledgement. Taking the minimum excludes delays from logins,
   * queues and faults.
   */
  get tripUs(): number {
    return Math.min(this.#shortestUs ?? tripsUs.default, tripsUs.max);
  }

  expect(id: MessageId): void {
    this.#openUs.set(id, this.#simulator.nowUs);
  }

  /**
   * Returns undefined while the request is unanswered. A delivery counts as `acknowledged`, unless it is a local echo.
   */
  answerTo(id: MessageId): Outcome | undefined {
    return this.#answers.get(id);
  }

  #onAnswer(id: MessageId, outcome: Outcome): void {
    const sentUs = this.#openUs.get(id);
    if (sentUs === undefined) return;
    const elapsedUs = this.#simulator.nowUs - sentUs;
    // An instant acknowledgement is local to the client, so measure the round trip by the first delivery instead.
    const isLocal = outcome === 'acknowledged' && elapsedUs === 0;
    if (outcome === 'acknowledged' && !isLocal) this.#shortestUs = Math.min(elapsedUs, this.#shortestUs ?? elapsedUs);
    if (outcome !== 'unknown' && !isLocal) this.#openUs.delete(id);
    this.#answers.set(id, outcome);
    this.onEvent();
  }
}
