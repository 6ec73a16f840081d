/**
 * Detects stalled messages, which arrive only because a probe follows them:
 *
 * 1. A server stores m1, and forgets to notify its clients.
 * 2. The run waits, and sends nothing. m1 becomes overdue.
 * 3. A probe makes the server read its backlog, and m1 arrives.
 *
 * The diagnosis is made in step 2, because the probe may remove the cause.
 */
import { assert } from '../../base/assert.ts';
import { explainStalledMessage, type StalledMessage, type StuckReason } from '../stuck.ts';
import type { LoopWatch } from './loops.ts';
import type { RecoveryWait, WaitContext } from './wait.ts';

/** Limits how many overdue messages are explained, because each explanation runs the diagnosis. */
const maxStalledMessages = 100;

export class StalledMessageWatch {
  readonly #context: WaitContext;
  readonly #wait: RecoveryWait;
  readonly #loops: LoopWatch;
  /** For each earlier recovery of this run, its first stalled message, if it had one. */
  readonly #earlier: StuckReason[] = [];
  /** The messages that were overdue before the next probes. Undefined unless the wait for them has timed out. */
  #overdue: readonly StalledMessage[] | undefined;

  constructor(context: WaitContext, wait: RecoveryWait, loops: LoopWatch) {
    this.#context = context;
    this.#wait = wait;
    this.#loops = loops;
  }

  get earlier(): readonly StuckReason[] {
    return this.#earlier;
  }

  /** The first overdue message that has arrived since. The checker reports a message that never arrives. */
  get latest(): StuckReason | undefined {
    const { history } = this.#context.checker;
    return this.#overdue?.find(({ messageId }) => !history.pendingMessages().messageIds.has(messageId))?.stuck;
  }

  get hasTimedOut(): boolean {
    return this.#overdue !== undefined;
  }

  /** Call this when the wait for pending messages has timed out, before the next probes. */
  onTimeout(): void {
    const { checker, heal, guarantees } = this.#context;
    assert(!this.hasTimedOut, 'probes wait for pending messages only until the first timeout');
    const run = { ...this.#context, loop: this.#loops.findCause() };
    this.#overdue = checker.history
      .pendingMessages()
      .awaited.filter(({ messageId }) => this.#wait.isOverdue(messageId))
      .slice(0, maxStalledMessages)
      .map((message) => explainStalledMessage(run, message, guarantees, heal.withinUs));
  }

  /** Saves the result of the current recovery, so that the next test can begin. */
  reset(): void {
    const { latest } = this;
    if (latest !== undefined) this.#earlier.push(latest);
    this.#overdue = undefined;
  }
}
