/**
 * Sends probe messages, which test that each room works again. A system may lose a message or never acknowledge it, so
 * probes are repeated in numbered rounds, with a backoff. They stop when each sender has got a probe through, and each
 * receiver has received a probe from another client. A sender whose acknowledgements have stopped must get one again.
 *
 * Repeated probes may then still be under way, as in a system that publishes one message a second. The run waits for
 * each sender's latest probe, and repeats it only when nothing else arrives either.
 */
import { defined } from '../../base/assert.ts';
import type { MessageRecord, Receiver, RoomRecord } from '../../checker/index.ts';
import { allowsMissedMessages, type MessageId, makeMessage, type NodeId } from '../../contract/index.ts';
import type { Scenario } from '../../scenario/index.ts';
import type { StuckCause } from '../result.ts';
import type { StuckSymptom } from '../stuck.ts';
import { messageBody, usualBodyBytes } from '../workload/body.ts';
import type { Requests } from '../workload/requests.ts';
import { describeStall, type RecoveryContext } from './context.ts';

/** The delay before the first probe message, and between two probes, so that they neither race nor are a load. */
export const probeGapUs = 20_000;

/** A round of more probes than fit into this time sends them faster. */
const maxRoundUs = 5_000_000;

const firstBackoffUs = 1_000_000;

const maxProbersPerRoom = 50;
/** Each probe reaches every member, so a larger room has fewer probers. */
const deliveriesPerRound = maxProbersPerRoom ** 2;

const never = Number.POSITIVE_INFINITY;

type ProbeContext = Omit<RecoveryContext, 'requests'> & { readonly requests: Pick<Requests, 'perform'> };

interface ProbedRoom {
  readonly room: Readonly<RoomRecord>;
  readonly members: readonly Receiver[];
  /** The members that have sent a message before. If there are none, one member that is able to send. */
  readonly senders: ReadonlySet<Receiver>;
  readonly probers: readonly Receiver[];
  readonly probes: MessageRecord[];
  /** The members that may not have got a probe yet. */
  candidates: readonly Receiver[];
}

/** The members of a room that have not yet shown that they can send or receive. */
interface Waiting {
  readonly probed: ProbedRoom;
  readonly probers: readonly Receiver[];
  readonly cannotSend: readonly Receiver[];
  readonly cannotReceive: readonly Receiver[];
  /** Members whose probe messages are delivered, but who are still waiting for a required acknowledgement. */
  readonly unacknowledged: readonly Receiver[];
}

/** Has the usual size of a message, because a service that accepts only shorter messages has not recovered. */
export function usualProbeText({ workload }: Scenario): string {
  return messageBody(0, Math.min(usualBodyBytes, workload.sizeBytes.max));
}

/**
 * Returns the latest message of each member in each room, if the system has not answered it. The outcome `unknown` is
 * no answer, because the client's own timeout reports it. Skips senders that never got any acknowledgement.
 */
export function unansweredMessages(context: ProbeContext): readonly MessageRecord[] {
  const { checker, guarantees, replicas } = context;
  // If the guarantees allow missed messages, they do not promise an answer to the sender either.
  if (allowsMissedMessages(guarantees)) return [];
  const acknowledged = [...checker.messages.messages.values()].filter(({ outcome }) => outcome === 'acknowledged');
  const acknowledgedSenders = new Set(acknowledged.map(({ sender }) => sender));
  // In a protocol, the invariant `available` already waits for each message that has no outcome at all.
  const isUnanswered = ({ outcome }: MessageRecord) =>
    outcome === 'unknown' || (outcome === undefined && replicas === undefined);
  return [...checker.messages.rooms.values()].flatMap((room) => {
    const notRejected = room.messages.filter(({ outcome }) => outcome !== 'rejected');
    const latest = new Map(notRejected.map((message) => [message.sender, message]));
    return probedMembersOf(room, context)
      .filter(({ node }) => acknowledgedSenders.has(node))
      .flatMap(({ node }) => latest.get(node) ?? [])
      .filter(isUnanswered);
  });
}

function probedMembersOf(room: Readonly<RoomRecord>, context: ProbeContext): readonly Receiver[] {
  const { queries } = context.checker.messages;
  // Leave out clients that may not be in the room, because a fault may have dropped their join request. Clients that
  // declare themselves receivers stay in, because they are known to retry the join.
  const mayBeOutside = (member: Receiver) => !isDeclaredReceiver(member, context) && queries.mayHaveLostJoin(member);
  return room.clients
    .map((node) => defined(room.receiverOf(node), 'the receiver'))
    .filter((member) => member.state === 'member' && !mayBeOutside(member));
}

function isDeclaredReceiver({ node }: Receiver, { simulator }: ProbeContext): boolean {
  return simulator.node(node).spec.program?.isReceiver === true;
}

interface Round {
  /** Counts from 1. */
  readonly nth: number;
  /** The first of the message numbers that the round has reserved. */
  readonly firstNumber: number;
}

interface Turn {
  readonly probed: ProbedRoom;
  readonly node: NodeId;
  /** The place of the sender among those of its room. */
  readonly turn: number;
}

export class Probes {
  readonly #context: ProbeContext;
  /** The senders of these messages must get an acknowledgement, whereas a delivery is enough for other senders. */
  readonly #unanswered: readonly MessageRecord[];
  #rooms: readonly ProbedRoom[];
  readonly #retries = new Set<MessageId>();
  #round = 0;
  #nextRoundUs = 0;
  #wasLastRound = false;
  /** It doubles without a limit, so that it outgrows the pace of a slow system, whose backlog then ends. */
  #overdueAfterUs = firstBackoffUs;

  constructor(context: ProbeContext) {
    this.#unanswered = unansweredMessages(context);
    this.#context = context;
    this.#rooms = Array.from(context.checker.messages.rooms.values(), (room) => this.#plan(room));
  }

  /** How many members have yet to show that they can send, or that they can receive. */
  get waitingCount(): number {
    return this.#waiting().reduce((sum, each) => sum + countOf(each), 0);
  }

  /** Whether `waitingCount` is above 0. The last rooms get their probes last, so the search begins with them. */
  get isWaiting(): boolean {
    return this.#rooms.findLast((probed) => this.#waitingIn(probed) !== undefined) !== undefined;
  }

  /** Whether the latest probe of a sender has neither arrived nor failed. */
  get isUnderWay(): boolean {
    return this.#rooms.some((probed) => this.#underWayIn(probed).length > 0);
  }

  /** Whether the message is a probe of a later round than the first. */
  isRetry(messageId: MessageId): boolean {
    return this.#retries.has(messageId);
  }

  /**
   * Whether a round is due. `stalledUs` is the time without progress. When it reaches `limitUs`, there is one last
   * round, because the system may have recovered just in time.
   */
  isDue(stalledUs: number, limitUs: number): boolean {
    return stalledUs >= limitUs ? !this.#wasLastRound : this.#context.simulator.nowUs >= this.#nextRoundUs;
  }

  /** Sends a round of probe messages if one is due. */
  send(stalledUs: number, limitUs: number): void {
    if (!this.isDue(stalledUs, limitUs)) return;
    this.#wasLastRound = stalledUs >= limitUs;
    const due = this.#waiting().flatMap(({ probed, probers, cannotSend, cannotReceive, unacknowledged }) =>
      turnsOf(probed, cannotReceive.length > 0 ? probers : [...cannotSend, ...unacknowledged]),
    );
    this.#sendRound(due, limitUs);
  }

  /** Repeats the probes that are under way, if the time without progress suggests that they are lost. */
  repeatOverdue(stalledUs: number, limitUs: number): void {
    if (stalledUs < this.#overdueAfterUs || this.#context.simulator.nowUs < this.#nextRoundUs) return;
    this.#overdueAfterUs *= 2;
    const due = this.#rooms.flatMap((probed) => turnsOf(probed, this.#underWayIn(probed)));
    this.#sendRound(due, limitUs);
  }

  #sendRound(due: Turn[], limitUs: number): void {
    const { simulator } = this.#context;
    const round = this.#beginRound();
    const gapUs = Math.min(probeGapUs, Math.floor(maxRoundUs / Math.max(1, due.length)));
    // The rooms take turns, so that the probes of one room are far apart.
    for (const [index, { probed, node }] of due.sort((one, other) => one.turn - other.turn).entries())
      simulator.schedule(simulator.nowUs + (index + 1) * gapUs, () => this.#sendIfDue(probed, node, round));
    const backoffUs = Math.min(firstBackoffUs * 2 ** (round.nth - 1), Math.floor(limitUs / 8));
    this.#nextRoundUs = simulator.nowUs + Math.max(backoffUs, (due.length + 1) * gapUs);
  }

  /**
   * Reserves a number for each client in each room. Faults and earlier messages decide which clients send a probe, and
   * must not change the ids of the other probes, because randomness is keyed by id.
   */
  #beginRound(): Round {
    const { numbers, clients } = this.#context;
    return { nth: ++this.#round, firstNumber: numbers.reserve(this.#rooms.length * clients.length) };
  }

  #numberOf(probed: ProbedRoom, node: NodeId, { firstNumber }: Round): number {
    const { numbers, clients } = this.#context;
    const place = clients.indexOf(node);
    // A fresh client of the final reads is not one of `clients`.
    return place < 0 ? numbers.reserve() : firstNumber + this.#rooms.indexOf(probed) * clients.length + place;
  }

  /** Cancels the probe messages that are scheduled but not sent yet. */
  cancel(): void {
    this.#rooms = [];
  }

  /**
   * Stops probing, and returns the symptom of the first room that is stuck. Stuck clients are reported to the checker,
   * so that their missing messages, which may still arrive, do not count as violations.
   */
  giveUp(): StuckSymptom | undefined {
    const { history, messages } = this.#context.checker;
    const rooms = this.#waiting();
    const symptom = rooms[0] && this.#symptomOf(rooms[0]);
    this.cancel();
    for (const waiting of rooms) {
      const { probed, cannotSend, cannotReceive } = waiting;
      // Whether missing messages may still arrive, and so are not reported as violations. That is assumed only for real
      // programs after a fault, because the checker cannot see their internal state.
      const mayRecover = messages.queries.hasFaults && this.#context.replicas === undefined;
      // A receiver to which no probe message is due, such as an unsubscribed one, has no missing delivery that the
      // checker could report. So it must be marked as stuck explicitly.
      const expectsNoProbe = (member: Receiver) =>
        !probed.probes.some((probe) => messages.queries.isAwaited(probe, member));
      const withoutProbe = this.#context.guarantees.to === 'one' ? [] : cannotReceive.filter(expectsNoProbe);
      const stuck = mayRecover ? [...cannotSend, ...cannotReceive] : withoutProbe;
      for (const { node, state } of new Set(acceptsNothing(waiting) ? probed.members : stuck)) {
        if (state === 'member') history.add({ type: 'stuck', node, room: probed.room.name });
      }
    }
    return symptom;
  }

  #plan(room: Readonly<RoomRecord>): ProbedRoom {
    const members = probedMembersOf(room, this.#context);
    const senders = members.filter(({ node }) => room.senders.has(node));
    const substitute = senders.length > 0 ? undefined : this.#substituteAmong(members);
    if (substitute !== undefined) senders.push(substitute);
    const probers = this.#probersAmong(senders, room, members.length);
    return { room, members, senders: new Set(senders), probers, probes: [], candidates: members };
  }

  /** The senders that one round can afford, and those that lack an acknowledgement. */
  #probersAmong(senders: readonly Receiver[], room: Readonly<RoomRecord>, memberCount: number): readonly Receiver[] {
    const unanswered = new Set(this.#unanswered.filter((message) => message.room === room).map(({ sender }) => sender));
    const affordable = Math.max(1, Math.floor(deliveriesPerRound / memberCount));
    return senders.filter(({ node }, index) => index < affordable || unanswered.has(node)).slice(0, maxProbersPerRoom);
  }

  /**
   * Chooses a member to send probes. Prefers those in `workload.senders`, because the service may reject messages from
   * other clients.
   */
  #substituteAmong(members: readonly Receiver[]): Receiver | undefined {
    const { senders, clients } = this.#context;
    const stated = typeof senders === 'string' ? [] : senders.map((number) => clients[number - 1]);
    const able = members.filter((member) => this.#canSend(member));
    return able.find(({ node }) => stated.includes(node)) ?? able[0];
  }

  #sendIfDue(probed: ProbedRoom, node: NodeId, round: Round): void {
    if (!this.#rooms.includes(probed)) return;
    const isUnderWay = this.#underWayIn(probed).some((prober) => prober.node === node);
    if (isUnderWay || this.#waitingIn(probed) !== undefined) this.#sendOne(probed, node, round);
  }

  #sendOne(probed: ProbedRoom, node: NodeId, round: Round): void {
    const { simulator, requests, checker, probeText } = this.#context;
    const room = probed.room.name;
    const messageId = `${simulator.node(node).name}-${this.#numberOf(probed, node, round)}`;
    if (round.nth > 1) this.#retries.add(messageId);
    requests.perform(node, { kind: 'broadcast', room, message: makeMessage(messageId, probeText), isProbe: true });
    const probe = checker.messages.messages.get(messageId);
    if (probe !== undefined) probed.probes.push(probe);
  }

  #waiting(): readonly Waiting[] {
    return this.#rooms.flatMap((probed) => this.#waitingIn(probed) ?? []);
  }

  #underWayIn(probed: ProbedRoom): readonly Receiver[] {
    return probed.probers.filter((prober) => {
      const latest = probed.probes.findLast(({ sender }) => sender === prober.node);
      const isOpen = latest !== undefined && latest.outcome === undefined && !isAccepted(latest, probed);
      return isOpen && this.#mustWork(prober, probed);
    });
  }

  #mustWork({ node, state }: Receiver, { room }: ProbedRoom): boolean {
    const { checker, damage } = this.#context;
    return state === 'member' && !(damage?.isExceeded && checker.isOutsideModel({ nodes: [node], room: room.name }));
  }

  #waitingIn(probed: ProbedRoom): Waiting | undefined {
    const { probes } = probed;
    const mustWork = (member: Receiver) => this.#mustWork(member, probed);
    const probers = probed.probers.filter(mustWork);
    // A failed probe is a doubt until a later one arrives, even if an earlier one did.
    const isDecisive = (probe: MessageRecord) => isAccepted(probe, probed) || probe.outcome === 'unknown';
    const cannotSend = probers.filter(({ node }) => {
      const latest = probes.findLast((probe) => probe.sender === node && isDecisive(probe));
      return latest === undefined || !isAccepted(latest, probed);
    });
    const working = probers.filter((prober) => !cannotSend.includes(prober));
    const cannotReceive = probers.length === 0 ? [] : this.#findCannotReceive(probed, working).filter(mustWork);
    const unacknowledged = working.filter((prober) => this.#awaitsAcknowledgement(probed, prober));
    const waiting = { probed, probers, cannotSend, cannotReceive, unacknowledged };
    return countOf(waiting) === 0 ? undefined : waiting;
  }

  #awaitsAcknowledgement({ room, probes }: ProbedRoom, { node }: Receiver): boolean {
    const earlier = this.#unanswered.find((message) => message.room === room && message.sender === node);
    if (earlier === undefined) return false;
    return ![earlier, ...probes].some(({ sender, outcome }) => sender === node && outcome === 'acknowledged');
  }

  /**
   * Returns the members that still need to receive a probe. `working` are the senders that have got a probe through.
   */
  #findCannotReceive(probed: ProbedRoom, working: readonly Receiver[]): readonly Receiver[] {
    const { to } = this.#context.guarantees;
    const { members, senders, probes } = probed;
    // In a queue, one consumer that gets a probe is enough.
    if (to === 'one') return probes.some(({ firstReceiver }) => firstReceiver !== undefined) ? [] : members;
    // Most members of many rooms wait for their room's turn, and each poll would visit them twice.
    if (to === 'members' && probes.length === 0) return members;
    const hasGot = ({ node, deliveries }: Receiver, isOwn: boolean) => {
      for (const probe of probes) if ((probe.sender === node) === isOwn && deliveries.has(probe)) return true;
      return false;
    };
    const isAway = (member: Receiver) => to === 'connected' && isUnsubscribed(member);
    // Stop checking members that have received a probe. Not under the guarantee `to: connected`, because a member's
    // connection may break again at any time.
    if (to !== 'connected') probed.candidates = probed.candidates.filter((member) => !hasGot(member, false));
    const sendersOnlyPublish = to !== 'members' && ![...senders].some((sender) => this.#isReceiver(sender));
    return probed.candidates.filter((member) => {
      if (senders.has(member) && (sendersOnlyPublish || (to === 'subscribed' && !this.#isReceiver(member))))
        return false;
      if (to === 'subscribed' && isUnsubscribed(member)) return false;
      if (isAway(member)) return true;
      const hasWorkingPeer = working.length > (working.includes(member) ? 1 : 0);
      const lacksProbe = to !== 'connected' || !hasGot(member, false);
      return lacksProbe && (hasWorkingPeer || !hasGot(member, true));
    });
  }

  #canSend({ node }: Receiver): boolean {
    return this.#context.simulator.node(node).handles('broadcast');
  }

  #isReceiver(member: Receiver): boolean {
    return member.hasListened || isDeclaredReceiver(member, this.#context);
  }

  #symptomOf(waiting: Waiting): StuckSymptom {
    const { probed, cannotSend, cannotReceive, unacknowledged } = waiting;
    const room = probed.room.name;
    const symptom = (cause: StuckCause, members: readonly Receiver[], text: string): StuckSymptom => {
      const nodes = members.map(({ node }) => node);
      const names = nodes.slice(0, 3).map((node) => this.#context.simulator.node(node).name);
      const others = nodes.length > names.length ? ` and ${nodes.length - names.length} more` : '';
      return { cause, nodes, ...describeStall(this.#context, room, `${names.join(', ')}${others} ${text}`) };
    };
    if (acceptsNothing(waiting)) {
      const isRejected = probed.probes.at(-1)?.outcome === 'rejected';
      const result = isRejected ? 'only rejections' : 'no message acknowledged or delivered';
      return symptom('probe-unaccepted', cannotSend, `got ${result} in ${room}`);
    }
    const unsubscribed = cannotReceive.filter(isUnsubscribed);
    if (unsubscribed.length > 0) return symptom('not-resubscribed', unsubscribed, `did not subscribe to ${room} again`);
    // The producers of a queue are not expected to receive anything.
    const isQueue = this.#context.guarantees.to === 'one';
    const consumers = cannotReceive.filter((member) => !isQueue || this.#isReceiver(member) || !this.#canSend(member));
    const silent = consumers.length > 0 ? consumers : cannotReceive;
    // A client may still deliver its own messages.
    const origin = probed.members.length > 1 && !isQueue ? `from another member of ${room}` : `of ${room}`;
    if (silent.length > 0) return symptom('cannot-receive', silent, `delivered no new message ${origin}`);
    if (cannotSend.length > 0) return symptom('cannot-send', cannotSend, `could not send to ${room}`);
    return symptom('not-acknowledged', unacknowledged, `got no acknowledgement for a delivered message of ${room}`);
  }
}

function turnsOf(probed: ProbedRoom, senders: readonly Receiver[]): Turn[] {
  return senders.map(({ node }, turn) => ({ probed, node, turn }));
}

/** The only member of a room is its only receiver, so a delayed echo of its own message counts as a delivery. */
function isAccepted(probe: MessageRecord, { members }: ProbedRoom): boolean {
  return probe.committedSeq !== never || (members.length === 1 && probe.hasLateEcho);
}

function countOf({ cannotSend, cannotReceive, unacknowledged }: Waiting): number {
  return cannotSend.length + cannotReceive.length + unacknowledged.length;
}

function acceptsNothing({ probers, cannotSend }: Waiting): boolean {
  return cannotSend.length === probers.length;
}

export function isUnsubscribed({ subscriptions }: Receiver): boolean {
  return (subscriptions.at(-1)?.endSeq ?? never) !== never;
}
