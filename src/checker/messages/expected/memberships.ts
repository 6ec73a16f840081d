/** Follows the memberships and subscriptions of clients through joins, leaves and restarts. Nothing is checked here. */
import type { NodeId } from '../../../contract/index.ts';
import type { EventOf, HistoryPosition, MemberEvent } from '../events.ts';
import {
  type MessageCheckerOptions,
  type MessageRecord,
  never,
  type Receiver,
  type RoomRecord,
  Sequence,
} from '../records.ts';

/** `changedUs` is the time at which the client last asked to join or leave any room. */
export function changeMembership(
  room: RoomRecord,
  event: MemberEvent,
  options: MessageCheckerOptions,
  changedUs: number | undefined,
): void {
  const { type, node, seq, atUs } = event;
  const current = room.receiverOf(node);
  // A durable subscription continues if the client joins or subscribes again, as it does after a reconnect.
  const isSubscribed = current?.state === 'member' && current.subscriptions.at(-1)?.endSeq === never;
  const isDurable = options.guarantees.to === 'subscribed' && isSubscribed;
  const isJoin = type === 'joined' || type === 'joining';
  const isEntry = isJoin || type === 'subscribed';
  if (isDurable && isEntry) return;
  if (isJoin) {
    const receiver = room.addReceiver(node);
    receiver.requestedUs = atUs ?? 0;
    if (type === 'joined') receiver.joinedSeq = seq;
    else if (current === undefined) receiver.unacknowledgedJoinUs = 0;
    // An earlier request to leave may still be in flight, and take effect after this join.
    else receiver.unacknowledgedJoinUs = (atUs ?? never) + options.latencyLimitUs;
    if (current === undefined) return;
    current.isReplaced = type === 'joined' && current.state === 'member';
    leave(current, 'left', event);
    return;
  }
  if (current === undefined) return;
  const hasTimes = changedUs !== undefined && atUs !== undefined;
  const followsChange = hasTimes && atUs - changedUs <= options.latencyLimitUs;
  if (type === 'subscribed') subscribe(current, event);
  else if (type === 'unsubscribed') endSubscription(current, event, followsChange);
  else if (type === 'resumed') resume(current);
  else leave(current, type, event);
}

export function restartClient(
  room: RoomRecord,
  event: EventOf<'restarted'>,
  { guarantees }: MessageCheckerOptions,
): void {
  room.lastSent.delete(event.node);
  for (let receiver = room.receiverOf(event.node); receiver !== undefined; receiver = receiver.previous) {
    receiver.hasDeliveredSinceBoot = false;
    receiver.gotSinceSending = undefined;
    if (guarantees.to !== 'subscribed') endSubscription(receiver, event, true);
    if (event.isDurable !== true) receiver.incarnation = new Sequence(event.node, room.newDeliveries());
  }
}

/** Returns the client's room membership under which it may receive the message, or undefined if there is none. */
export function receiverOf(node: NodeId, message: MessageRecord): Receiver | undefined {
  let receiver = message.room.receiverOf(node);
  if (receiver?.isPlacedByLog(message) !== true) return receiver?.state === 'left' ? undefined : receiver;
  while (receiver !== undefined && message.lastAppliedSeq < receiver.joinedSeq) receiver = receiver.previous;
  const isBeforeLeave = receiver !== undefined && message.appliedSeq < receiver.leftSeq;
  return isBeforeLeave ? receiver : undefined;
}

function subscribe(receiver: Receiver, position: HistoryPosition): void {
  const { seq, atUs } = position;
  endSubscription(receiver, position, false);
  receiver.subscriptions = [
    ...receiver.subscriptions,
    { startSeq: seq, startUs: atUs, endSeq: never, endUs: undefined },
  ];
  receiver.joinedSeq = Math.min(receiver.joinedSeq, seq);
}

function endSubscription({ subscriptions }: Receiver, { seq, atUs }: HistoryPosition, isEndedByClient: boolean): void {
  const open = subscriptions.at(-1);
  if (open?.endSeq !== never) return;
  open.endSeq = seq;
  open.endUs = atUs;
  open.isEndedByClient = isEndedByClient;
}

function resume(latest: Receiver): void {
  for (let receiver: Receiver | undefined = latest; receiver !== undefined; receiver = receiver.previous) {
    if (!receiver.hasDeliveredSinceBoot) receiver.incarnation = undefined;
  }
}

function leave(receiver: Receiver, state: 'stuck' | 'leaving' | 'left', position: HistoryPosition): void {
  endSubscription(receiver, position, state !== 'stuck');
  if (receiver.state === 'left') return;
  receiver.state = state;
  receiver.leavingSeq = Math.min(receiver.leavingSeq, position.seq);
  if (state === 'left') receiver.leftSeq = position.seq;
}
