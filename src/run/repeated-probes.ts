/**
 * Probes (test messages after all faults have ended) for systems that may lose or never confirm a message. They repeat
 * in numbered rounds, with a backoff, until each sender has got one through, and each receiver has got one from another
 * client.
 */
import {
  type Message,
  type MessageId,
  makeMessage,
  type NodeId,
  type Operation,
  type Outcome,
  type RoomId,
} from '../contract/index.ts';
import { getOrCreate } from '../contract/maps.ts';
import { describeStall, type PostHealContext, type Probes, probeGapUs } from './probes.ts';
import type { StuckCause } from './result.ts';
import type { Symptom } from './stuck.ts';
import { currentMembers, maxProbersPerRoom } from './workload/index.ts';

const firstBackoffUs = 1_000_000;

/** One client in one room. */
interface Member {
  readonly node: NodeId;
  readonly room: RoomId;
  isSender?: boolean;
  /** The client has delivered or subscribed at some time. */
  isReceiver?: boolean;
  isUnsubscribed?: boolean;
  /** Nothing has shown yet that its request to join took effect. */
  isJoining?: boolean;
  isProbeAccepted?: boolean;
  hasGotOwnProbe?: boolean;
  hasGotOtherProbe?: boolean;
}

/** The members of a room, and those that have not yet shown that they can send or receive. */
interface RoomState {
  readonly room: RoomId;
  readonly members: readonly Member[];
  readonly senders: readonly Member[];
  readonly cannotSend: readonly Member[];
  readonly cannotReceive: readonly Member[];
}

export class RepeatedProbes implements Probes {
  readonly #context: PostHealContext;
  readonly #members = new Map<string, Member>();
  readonly #rooms = new Map<RoomId, readonly Member[]>();
  readonly #sent = new Map<MessageId, { readonly sender: Member; readonly atUs: number }>();
  #round = 0;
  #nextRoundUs = 0;

  constructor(context: PostHealContext) {
    this.#context = context;
  }

  get isPending(): boolean {
    return this.#pendingRooms().length > 0;
  }

  start(): void {
    const { simulator, roomMembers, checker, heal } = this.#context;
    const canSend = ({ node }: Member) => simulator.node(node).handles('broadcast');
    for (const [room, nodes] of currentMembers(roomMembers)) {
      // If the run had faults, a request to join may have been lost, so clients that are still joining are left out.
      // `checker.messages` follows each message by its id, and records the faults of the run.
      const members = nodes
        .map((node) => this.#member(node, room))
        .filter(({ isJoining }) => !(isJoining && checker.messages?.hasFaults));
      const substitute = members.some(({ isSender }) => isSender) ? undefined : members.find(canSend);
      if (substitute !== undefined) substitute.isSender = true;
      this.#rooms.set(room, members);
    }
    this.repeat(0, heal.withinUs);
  }

  /**
   * `stalledUs` is the time without progress. At `limitUs` the run is stuck. No round starts in the last quarter of
   * that time, so that the last probes can arrive.
   */
  repeat(stalledUs: number, limitUs: number): void {
    const { simulator } = this.#context;
    if (simulator.nowUs < this.#nextRoundUs || stalledUs * 4 > limitUs * 3) return;
    const round = ++this.#round;
    this.#nextRoundUs = simulator.nowUs + Math.min(firstBackoffUs * 2 ** (round - 1), Math.floor(limitUs / 8));
    for (const { senders, cannotSend, cannotReceive } of this.#pendingRooms()) {
      for (const [index, sender] of (cannotReceive.length > 0 ? senders : cannotSend).entries()) {
        simulator.schedule(simulator.nowUs + (index + 1) * probeGapUs, () => this.#send(sender, round));
      }
    }
  }

  /** Ends the probing and returns what is stuck. Messages that a stuck client lacks may yet come: no violation. */
  giveUp(): Symptom | undefined {
    const { messages } = this.#context.checker;
    const rooms = this.#pendingRooms();
    this.#rooms.clear();
    for (const state of rooms) {
      const stuck = acceptsNothing(state)
        ? state.members
        : messages?.hasFaults
          ? [...state.cannotSend, ...state.cannotReceive]
          : [];
      // The checker expects no deliveries to a client that is leaving.
      for (const { node, room } of new Set(stuck)) messages?.add({ type: 'leaving', node, room });
    }
    return rooms[0] && this.#symptomOf(rooms[0]);
  }

  requested(node: NodeId, operation: Operation): void {
    if (operation.kind === 'broadcast') this.#member(node, operation.room).isSender = true;
    if (operation.kind === 'join') this.#member(node, operation.room).isJoining = true;
  }

  memberJoined(_replica: NodeId, room: RoomId, client: NodeId): void {
    this.#member(client, room).isJoining = false;
  }

  outcome(_node: NodeId, _room: RoomId, messageId: MessageId, outcome: Outcome): void {
    const probe = this.#sent.get(messageId);
    if (probe !== undefined && outcome === 'accepted') probe.sender.isProbeAccepted = true;
  }

  delivered(node: NodeId, room: RoomId, _position: number, { id: messageId }: Message): void {
    const { simulator, guarantees } = this.#context;
    const member = Object.assign(this.#member(node, room), { isReceiver: true, isJoining: false });
    const probe = this.#sent.get(messageId);
    if (probe === undefined) return;
    const isOwn = probe.sender === member;
    member[isOwn ? 'hasGotOwnProbe' : 'hasGotOtherProbe'] = true;
    // A local echo (the sender shows its own message without the system) proves nothing. It comes at the instant of
    // sending or, without a total order, at any time. But in a work queue (`to: one`) or a room with one member, the
    // sender may be the only receiver, so there a later delivery counts as real.
    const mayEchoLate = guarantees.order !== 'total' && guarantees.to !== 'one' && this.#rooms.get(room)?.length !== 1;
    const isLocalEcho = isOwn && (probe.atUs === simulator.nowUs || mayEchoLate);
    probe.sender.isProbeAccepted ||= !isLocalEcho;
  }

  subscribed(node: NodeId, room: RoomId): void {
    Object.assign(this.#member(node, room), { isReceiver: true, isJoining: false, isUnsubscribed: false });
  }

  unsubscribed(node: NodeId, room: RoomId): void {
    Object.assign(this.#member(node, room), { isReceiver: true, isUnsubscribed: true });
  }

  #member(node: NodeId, room: RoomId): Member {
    return getOrCreate(this.#members, `${node} ${room}`, () => ({ node, room }));
  }

  #send(sender: Member, round: number): void {
    const { simulator, requests } = this.#context;
    const { node, room } = sender;
    if (!this.#pendingRooms().some((state) => state.room === room)) return;
    const messageId = `probe-${room}-${simulator.node(node).name}${round === 1 ? '' : `.${round}`}`;
    this.#sent.set(messageId, { sender, atUs: simulator.nowUs });
    requests.perform(node, { kind: 'broadcast', room, message: makeMessage(messageId, 'still there?') });
  }

  /** The rooms in which some member has not yet shown that it can send or receive. */
  #pendingRooms(): readonly RoomState[] {
    const { checker, budget } = this.#context;
    return [...this.#rooms].flatMap(([room, all]) => {
      // `budget` excuses a client that depends on nodes with more disk damage than the system claims to survive.
      const members = all.filter(
        ({ node }) => checker.mustGetNextMessage(room, node) && !budget.excuses({ nodes: [node], room }),
      );
      const senders = members.filter(({ isSender }) => isSender).slice(0, maxProbersPerRoom);
      const cannotSend = senders.filter(({ isProbeAccepted }) => !isProbeAccepted);
      const cannotReceive = senders.length === 0 ? [] : this.#findCannotReceive(members, senders);
      return cannotSend.length + cannotReceive.length === 0
        ? []
        : [{ room, members, senders, cannotSend, cannotReceive }];
    });
  }

  #findCannotReceive(members: readonly Member[], senders: readonly Member[]): readonly Member[] {
    const { to } = this.#context.guarantees;
    // In a queue, one consumer that gets a probe is enough.
    if (to === 'one') return members.some((each) => each.hasGotOwnProbe || each.hasGotOtherProbe) ? [] : members;
    // `to: connected` owes messages only to subscribed clients, and senders need not subscribe.
    const sendersOnlyPublish = to === 'connected' && !senders.some(({ isReceiver }) => isReceiver);
    return members.filter((member) => {
      if (member.isSender && sendersOnlyPublish) return false;
      if (to === 'connected' && member.isUnsubscribed) return true;
      const hasWorkingPeer = senders.some((sender) => sender !== member && sender.isProbeAccepted);
      return !member.hasGotOtherProbe && (hasWorkingPeer || !member.hasGotOwnProbe);
    });
  }

  #symptomOf(state: RoomState): Symptom {
    const { room, cannotSend, cannotReceive } = state;
    const symptom = (cause: StuckCause, members: readonly Member[], text: string): Symptom => {
      const nodes = members.map(({ node }) => node);
      const names = nodes.slice(0, 3).map((node) => this.#context.simulator.node(node).name);
      const others = nodes.length > names.length ? ` and ${nodes.length - names.length} more` : '';
      return { cause, nodes, reason: `${names.join(', ')}${others} ${text} ${describeStall(this.#context, room)}` };
    };
    if (acceptsNothing(state))
      return symptom('probe-unaccepted', cannotSend, `got no message confirmed or delivered in ${room}`);
    const unsubscribed = cannotReceive.filter(({ isUnsubscribed }) => isUnsubscribed);
    if (unsubscribed.length > 0) return symptom('not-resubscribed', unsubscribed, `did not subscribe to ${room} again`);
    // The producers of a queue are not expected to receive anything.
    const isQueue = this.#context.guarantees.to === 'one';
    const consumers = cannotReceive.filter(({ isReceiver, isSender }) => !isQueue || isReceiver || !isSender);
    const waiting = consumers.length > 0 ? consumers : cannotReceive;
    if (waiting.length > 0) return symptom('cannot-receive', waiting, `received no new message of ${room}`);
    return symptom('cannot-send', cannotSend, `could not send to ${room}`);
  }
}

function acceptsNothing({ senders, cannotSend }: RoomState): boolean {
  return cannotSend.length === senders.length;
}

/** The id of a message, without the round if it is a repeated probe. */
export function withoutProbeRound(messageId: MessageId): MessageId {
  return messageId.replace(/^(probe-.*)\.\d+$/, '$1');
}
