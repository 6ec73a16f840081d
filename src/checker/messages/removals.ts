/**
 * Checks the removal of a member by another member. The removed member must not get any message that is sent after the
 * removal is acknowledged. From the removal request on, it need not get any message. Source: Complement's tests of a
 * left room.
 */
import type { MessageId } from '../../contract/index.ts';
import type { Anomalies } from './anomalies.ts';
import { isChange, nameOfVersion, type Version } from './changes.ts';
import type { EventOf, HistoryPosition } from './events.ts';
import { exemptionOfForgetting } from './exempt/table.ts';
import type { Facts } from './facts.ts';
import { nameOfMessage, never, type Receiver } from './records.ts';

interface Removal {
  readonly id: MessageId;
  readonly requestedSeq: number;
  acknowledgedSeq: number;
}

export class RemovalCheck {
  readonly #facts: Facts;
  readonly #anomalies: Anomalies;
  /** The removals by request id. One removal covers all devices of the removed user. */
  readonly #byId = new Map<MessageId, Removal>();
  readonly #byReceiver = new Map<Receiver, Removal>();
  /** A client that is still logging in may join the room again after its removal. */
  readonly #loggingIn = new Set<Receiver>();

  constructor(facts: Facts, anomalies: Anomalies) {
    this.#facts = facts;
    this.#anomalies = anomalies;
  }

  get hasAcknowledged(): boolean {
    return [...this.#byReceiver.values()].some(({ acknowledgedSeq }) => acknowledgedSeq !== never);
  }

  request(receiver: Receiver | undefined, { change: id, seq }: EventOf<'removing'>): void {
    const removal = this.#byId.getOrInsertComputed(id, () => ({ id, requestedSeq: seq, acknowledgedSeq: never }));
    if (receiver?.state !== 'member') return;
    this.#byReceiver.set(receiver, removal);
    const isSubscribed = receiver.subscriptions.at(-1)?.endSeq === never;
    if (!isSubscribed && !receiver.hasDeliveredSinceBoot) this.#loggingIn.add(receiver);
  }

  outcome({ message: id, outcome, seq }: EventOf<'outcome'>): void {
    const removal = this.#byId.get(id);
    if (removal !== undefined && outcome === 'acknowledged')
      removal.acknowledgedSeq = Math.min(removal.acknowledgedSeq, seq);
  }

  /**
   * Checks that a removed member does not get this message, edit or deletion. Those that the member sent itself are
   * ignored, because its client may display them without a server's help.
   */
  check(version: Version, receiver: Receiver, { seq }: HistoryPosition): void {
    const { nameOfNode } = this.#facts;
    const { node } = receiver;
    const removal = this.#byReceiver.get(receiver);
    if (removal === undefined || version.sentSeq < removal.acknowledgedSeq || version.sender === node) return;
    const message = isChange(version) ? version.target : version;
    // A message that disappears does not prove that the deletion leaked: a removed member's app may discard messages.
    if (isChange(version) && version.kind === 'delete') return;
    const forgetting = { message, receivers: [receiver], fromSeq: removal.requestedSeq };
    const reason = this.#loggingIn.has(receiver)
      ? 'logging-in'
      : exemptionOfForgetting(forgetting, this.#facts)?.reason;
    if (reason !== undefined) {
      this.#anomalies.exempt('unexpected', message, reason);
      return;
    }
    const room = message.room.name;
    const name = `${isChange(version) ? `${nameOfVersion(version)} of ` : ''}${nameOfMessage(message.id)}`;
    const description = `${nameOfNode(node)} delivered ${name}, which was sent after its removal from ${room} was acknowledged`;
    const related = { id: removal.id, isProbe: false };
    this.#anomalies.add({
      check: 'excluded',
      message,
      related,
      room,
      seq,
      describe: () => ({ description, nodes: [node] }),
    });
  }
}
