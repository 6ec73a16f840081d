/** Checks that the first delivery of a message to each client comes within the latency limit. */
import { defined } from '../../base/assert.ts';
import type { ExcuseReason } from '../../contract/guarantees.ts';
import type { Anomalies } from './anomalies.ts';
import type { Moment } from './events.ts';
import type { Fault, FaultLog } from './fault-log.ts';
import { type MessageCheckerOptions, type MessageRecord, nameOfMessage, never, type Receiver } from './records.ts';

export class LatencyCheck {
  readonly #options: MessageCheckerOptions;
  readonly #anomalies: Anomalies;
  readonly #faults: FaultLog;

  constructor(options: MessageCheckerOptions, anomalies: Anomalies, faults: FaultLog) {
    this.#options = options;
    this.#anomalies = anomalies;
    this.#faults = faults;
  }

  /** The receiver gets the message at this moment, or has waited for it until then. */
  check(message: MessageRecord, receiver: Receiver, { seq, atUs = 0 }: Moment): void {
    const { checksLatency, latencyLimitUs } = this.#options;
    const { sentUs = never } = message;
    if (checksLatency && atUs - sentUs > latencyLimitUs) this.#checkSlow(message, receiver, seq, atUs);
  }

  /** A method of its own, because V8 allocates the variables of a closure on each call. */
  #checkSlow(message: MessageRecord, receiver: Receiver, seq: number, atUs: number): void {
    const { latencyLimitUs, reachableSinceUs, isBeyondBudget, nameOfNode } = this.#options;
    const { room } = message;
    const wait = reachableSinceUs
      ? this.#waitSinceDue(message, receiver, atUs)
      : this.#waitSinceSent(message, receiver, atUs);
    if (wait === undefined) return;
    if (typeof wait === 'string' || isBeyondBudget?.(receiver.node, room.name)) {
      this.#anomalies.excuse('late', message, typeof wait === 'string' ? wait : 'beyond-budget');
      return;
    }
    const describe = () => {
      const waited = `${nameOfNode(receiver.node)} waited ${Math.ceil(wait.us / 1000)} ms for ${nameOfMessage(message.id)}`;
      return {
        description: `${waited}${wait.although}; the limit is ${latencyLimitUs / 1000} ms`,
        nodes: [receiver.node],
      };
    };
    this.#anomalies.add({ check: 'late', message, room: room.name, seq, describe });
  }

  #waitSinceSent(message: MessageRecord, receiver: Receiver, atUs: number): Wait | ExcuseReason | undefined {
    const { latencyLimitUs, listsAllFaults, recoveryLimitUs = never } = this.#options;
    if (message.sentSeq < receiver.joinedSeq) return undefined;
    const isRecent = ({ endUs = never }: Fault) => atUs - endUs <= recoveryLimitUs + latencyLimitUs;
    if (this.#faults.affects(message, receiver, isRecent)) return 'delayed';
    const although = this.#faults.affects(message, receiver)
      ? `, although nothing on its way had failed for over ${recoveryLimitUs / 1000} ms`
      : ', although nothing on its way failed';
    return { us: atUs - defined(message.sentUs, 'the time of sending'), although: listsAllFaults ? although : '' };
  }

  /**
   * A message is due once it is applied or confirmed. The time starts again with each delivery in its room, so a client
   * that catches up over a slow link is not late.
   */
  #waitSinceDue(message: MessageRecord, { node, state }: Receiver, atUs: number): Wait | ExcuseReason | undefined {
    const { latencyLimitUs } = this.#options;
    const reachableSinceUs = defined(this.#options.reachableSinceUs, 'the record of connections');
    const { appliedUs = never, committedUs = never, room } = message;
    const dueUs = Math.min(appliedUs, committedUs);
    if (state !== 'member' || atUs - dueUs <= latencyLimitUs) return undefined;
    const backlogUs = Math.max(dueUs, defined(room.receiverOf(node), 'the receiver').lastDeliveryUs);
    if (atUs - backlogUs <= latencyLimitUs) return 'delayed';
    const us = atUs - Math.max(backlogUs, reachableSinceUs(node, room.name));
    return us <= latencyLimitUs
      ? 'delayed'
      : { us, although: ', although it was connected and a quorum was reachable' };
  }
}

/** A wait that is too long. `although` completes its description. */
interface Wait {
  readonly us: number;
  readonly although: string;
}
