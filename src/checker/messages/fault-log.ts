/**
 * The faults of a history, and whether one can explain that a message is missing or late. A fault has effects after its
 * end: clients reconnect with a backoff. So it counts until a later message has been delivered along the same path.
 */

import { getOrCreate } from '../../base/maps.ts';
import type { NodeId } from '../../contract/index.ts';
import type { FaultScope, Moment } from './events.ts';
import { type Interval, type MessageCheckerOptions, type MessageRecord, never, type Receiver } from './records.ts';

export interface Fault extends Interval {
  readonly scope: FaultScope;
  readonly node: NodeId | undefined;
}

export class FaultLog {
  count = 0;
  /** All lists are in order of the starts. */
  readonly crashes: Fault[] = [];
  /** The faults of servers and of the network. */
  readonly #shared: Fault[] = [];
  readonly #byClient = new Map<NodeId | undefined, Fault[]>();
  readonly #options: MessageCheckerOptions;

  constructor(options: MessageCheckerOptions) {
    this.#options = options;
  }

  start(scope: FaultScope, node: NodeId | undefined, { seq, atUs }: Moment): void {
    const fault = { scope, node, startSeq: seq, startUs: atUs, endSeq: never, endUs: undefined };
    this.count++;
    (scope === 'client' ? getOrCreate(this.#byClient, node, () => []) : this.#shared).push(fault);
    if (scope === 'crash') this.crashes.push(fault);
  }

  end(scope: FaultScope, node: NodeId | undefined, { seq, atUs }: Moment): void {
    const faults = scope === 'client' ? this.ofClient(node) : this.#shared;
    const fault = faults.findLast((each) => each.endSeq === never && each.scope === scope && each.node === node);
    if (fault === undefined) return;
    fault.endSeq = seq;
    fault.endUs = atUs;
  }

  ofClient(node: NodeId | undefined): readonly Fault[] {
    return this.#byClient.get(node) ?? [];
  }

  /** The crashes that lasted beyond this event: `db lost power and server restarted`. Undefined without any. */
  describeCrashesAfter(seq: number): string | undefined {
    const { lostPower, nameOfNode } = this.#options;
    const poweredOff = new Set<NodeId>();
    const restarted = new Set<NodeId>();
    for (const crash of this.crashes) {
      const { node, endSeq } = crash;
      if (node !== undefined && endSeq > seq) (lostPower?.(node, crash) ? poweredOff : restarted).add(node);
    }
    for (const node of poweredOff) restarted.delete(node);
    const describe = ([node, another]: ReadonlySet<NodeId>, what: string) =>
      node === undefined ? [] : [`${another === undefined ? nameOfNode(node) : 'servers'} ${what}`];
    return [...describe(poweredOff, 'lost power'), ...describe(restarted, 'restarted')].join(' and ') || undefined;
  }

  /** Whether a server may have been down between the two events. Always true if the history may omit faults. */
  mayHaveCrashed(fromSeq: number, untilSeq = never): boolean {
    const crash = this.crashes.find(({ endSeq }) => endSeq > fromSeq);
    return !this.#options.listsAllFaults || (crash?.startSeq ?? never) < untilSeq;
  }

  /** Whether a fault that passes the filter may have hit the message on its way to the receiver. */
  affects(message: MessageRecord, receiver: Receiver, filter: (fault: Fault) => boolean = () => true): boolean {
    const { sender, sentUs = 0 } = message;
    let senderWorkedSeq: number | undefined;
    let receiverWorkedSeq: number | undefined;
    const isCause = (fault: Fault) => {
      const { scope, node, endSeq, endUs = never } = fault;
      if (!filter(fault)) return false;
      if (endSeq > message.sentSeq) return true;
      if (scope === 'client' && node !== sender) {
        receiverWorkedSeq ??= lastDeliveredSentSeq(message, receiver, ({ room, index }) => room.messages[index - 1]);
        return endSeq > receiverWorkedSeq;
      }
      senderWorkedSeq ??= lastDeliveredSentSeq(message, receiver, ({ previousOfSender }) => previousOfSender);
      // Messages may take different paths through the servers, so one delivery does not prove that all have recovered.
      // A server or network fault therefore also counts for `latencyLimitUs` after its end.
      return endSeq > senderWorkedSeq || (scope !== 'client' && sentUs - endUs < this.#options.latencyLimitUs);
    };
    // Latest faults first: they need no search for a message that got through after them.
    return [this.#shared, this.ofClient(sender), this.ofClient(receiver.node)].some((faults) =>
      faults.findLast(isCause),
    );
  }
}

/** The `sentSeq` of the latest message that the receiver got before `message` was sent; -1 without one. */
function lastDeliveredSentSeq(
  message: MessageRecord,
  { deliveries, node, mayEcho }: Receiver,
  previousOf: (message: MessageRecord) => MessageRecord | undefined,
): number {
  for (let each = previousOf(message); each !== undefined; each = previousOf(each)) {
    if (mayEcho && each.sender === node) continue;
    if ((deliveries.get(each) ?? never) < message.sentSeq) return each.sentSeq;
  }
  return -1;
}
