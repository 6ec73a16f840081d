/**
 * The system under test as the test generators see it: which clients send or only receive, and which nodes faults may
 * hit.
 */

import { clientName, clientNumber, type FaultClass, type Scenario } from '../../../scenario/index.ts';
import type { ProgramPlan } from '../../../scenario/types.ts';
import type { AllowedFailures } from '../model.ts';
import { isPage } from '../pages.ts';
import type { Profile, ProfiledNode } from '../profile.ts';
import type { Sender } from '../script.ts';

/** Which scenario keys the user has set. Generated tests must not override them. */
export interface Stated {
  /** Whether the scenario sets the rooms, or has its own operations, which may refer to rooms. */
  readonly rooms: boolean;
  readonly members: boolean;
  /** The rooms that no other client may join. */
  readonly privateRooms: readonly string[];
  readonly size: boolean;
  readonly alphabet: boolean;
  readonly virtualLimit: boolean;
  /** The scenario's total number of clients, including virtual users. */
  readonly clients: number;
}

interface SystemOptions {
  readonly scenario: Scenario;
  readonly profile: Profile;
  readonly stated: Stated;
  /** The names of the rare branches that the programs mark with `sometimes`. */
  readonly sometimes: readonly string[];
  readonly failures: AllowedFailures;
  /** The fault classes that tests may use. */
  readonly classes: readonly FaultClass[];
}

/** More senders make a test more expensive without finding more bugs. */
const maxSendersPerProgram = 2;

/**
 * Several peers always send, because a fault may stop any one of them, and because a link between two peers may carry
 * only their own messages.
 */
const maxSendingPeers = 3;

export class ProfiledSystem {
  readonly scenario: Scenario;
  readonly profile: Profile;
  readonly stated: Stated;
  readonly sometimes: readonly string[];
  readonly failures: AllowedFailures;
  /** The few clients that send in tests. They all send to the same room: the first room that has a sender. */
  readonly senders: readonly Sender[];
  /** A subset of `senders`: one sender per client program, plus all senders that are peer-to-peer nodes. */
  readonly oneSender: readonly Sender[];
  /** One sender in a second room. Empty if there is none. */
  readonly secondRoom: readonly Sender[];
  readonly #classes: readonly FaultClass[];

  constructor({ scenario, profile, stated, sometimes, failures, classes }: SystemOptions) {
    this.#classes = classes;
    this.scenario = scenario;
    this.profile = profile;
    this.stated = stated;
    this.sometimes = sometimes;
    this.failures = failures;
    const inRooms = this.rooms.map((room) => this.sendersIn(room)).filter(({ length }) => length > 0);
    this.senders = inRooms[0] ?? [];
    this.oneSender = this.#firstOfEachProgram(this.senders, 1);
    this.secondRoom = inRooms[1]?.slice(0, 1) ?? [];
  }

  allows(...classes: readonly FaultClass[]): boolean {
    return classes.every((faultClass) => this.#classes.includes(faultClass));
  }

  /** The names of the clients that run in a browser. */
  get pages(): readonly string[] {
    return this.profile.nodes.filter(isPage).map(({ name }) => name);
  }

  get isQueue(): boolean {
    return this.scenario.guarantees.to === 'one';
  }

  /**
   * Whether tutti may choose the room names: the scenario sets none, and every receiver subscribes to any room that it
   * is given. Always false for a work queue, which has a single room.
   */
  get takesAnyRoom(): boolean {
    const receivers = this.profile.nodes.filter(({ hasDelivered }) => hasDelivered);
    const isFree = !this.stated.rooms && !this.isQueue;
    return isFree && receivers.length > 0 && receivers.every(({ takesAnyRoom }) => takesAnyRoom);
  }

  /** The client programs that have virtual users, that is, more simulated users than processes. */
  get virtualUserPrograms(): readonly ProgramPlan[] {
    const { programs = [] } = this.scenario;
    return programs.filter(({ clients, nodes }) => {
      const firstUser = clients[nodes.length];
      return firstUser !== undefined && clientNumber(firstUser, programs) <= this.stated.clients;
    });
  }

  get rooms(): readonly string[] {
    return this.scenario.topology.rooms.map(({ name }) => name);
  }

  /** The senders of ordinary traffic. */
  get talkers(): readonly Sender[] {
    return [...this.senders, ...this.secondRoom];
  }

  /**
   * A minimal set of senders: `oneSender`, plus one in a second room. The other clients only receive, because a client
   * whose send fails reconnects, and that could hide a broken subscription.
   */
  get fewTalkers(): readonly Sender[] {
    return [...this.oneSender, ...this.secondRoom];
  }

  sendersIn(room: string): readonly Sender[] {
    return this.#firstOfEachProgram(this.allSendersIn(room), maxSendersPerProgram);
  }

  /**
   * Returns the room's members that may send. If no client handles `broadcast` requests, every member counts as a
   * sender, so that the run reports the missing handler.
   */
  allSendersIn(room: string): readonly Sender[] {
    const { senders } = this.scenario.workload;
    const listed = typeof senders === 'string' ? undefined : senders.map((number) => this.clientName(number));
    const able = this.profile.nodes.filter(({ requests }) => requests.includes('broadcast')).map(({ name }) => name);
    const allowed = listed ?? (able.length > 0 ? able : undefined);
    const members = this.membersOf(room).filter((client) => allowed?.includes(client) ?? true);
    return members.map((client) => ({ client, room }));
  }

  /** The servers that faults may hit, starting with those that do the most work per message. */
  get servers(): readonly ProfiledNode[] {
    return this.profile.nodes.filter(({ isClient, isReliable }) => !isClient && !isReliable);
  }

  /** The peers that faults may hit. */
  get peers(): readonly ProfiledNode[] {
    return this.profile.nodes.filter(({ isPeer, isReliable }) => isPeer && !isReliable);
  }

  /** The clients that faults may hit, and that are in a room with a sender. */
  get clients(): readonly ProfiledNode[] {
    const rooms = this.rooms.filter((room) => this.sendersIn(room).length > 0);
    const members = new Set(rooms.flatMap((room) => this.membersOf(room)));
    return this.profile.nodes.filter(({ name, isClient, isReliable }) => isClient && !isReliable && members.has(name));
  }

  node(name: string): ProfiledNode | undefined {
    return this.profile.nodes.find((node) => node.name === name);
  }

  instancesOf(program: string): readonly string[] {
    return this.profile.nodes.filter((node) => node.program === program).map(({ name }) => name);
  }

  areLinked(one: string, other: string): boolean {
    return one !== other && this.profile.links.some((link) => link.includes(one) && link.includes(other));
  }

  /** Whether the instances of a program talk to each other. */
  isReplicated(program: string): boolean {
    const instances = this.instancesOf(program);
    return instances.some((one) => instances.some((other) => this.areLinked(one, other)));
  }

  /** The names of the operator commands that tests may send to a program. */
  commandsOf(program: string | undefined): readonly string[] {
    const { commands = [] } = this.scenario.programs?.find(({ name }) => name === program) ?? {};
    return commands.map(({ name }) => name);
  }

  /** Returns the room's members, limited to the clients in the system profile. */
  membersOf(room: string): readonly string[] {
    const { members = [] } = this.scenario.topology.rooms.find(({ name }) => name === room) ?? {};
    return members.map((number) => this.clientName(number)).filter((name) => this.node(name) !== undefined);
  }

  clientName(number: number): string {
    return clientName(number, this.scenario.programs);
  }

  #firstOfEachProgram(senders: readonly Sender[], count: number): readonly Sender[] {
    const programOf = ({ client }: Sender) => this.node(client)?.program;
    const placeOf = (sender: Sender) =>
      senders.filter((other) => programOf(other) === programOf(sender)).indexOf(sender);
    const countOf = ({ client }: Sender) => (this.node(client)?.isPeer ? maxSendingPeers : count);
    return senders.filter((sender) => placeOf(sender) < countOf(sender));
  }
}
