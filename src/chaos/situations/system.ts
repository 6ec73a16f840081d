/** The system as situations see it: who can send, and which nodes faults may hit. */
import { clientName, clientNumber, type FaultClass, type Scenario } from '../../scenario/index.ts';
import type { ProgramPlan } from '../../scenario/types.ts';
import type { Profile, ProfiledNode } from '../profile.ts';
import type { Sender } from '../script.ts';

/** One thing to which a kind of situation applies: a node, a link, a step, or the whole system. */
export interface Subject {
  /** Follows the name of the kind: `crashes-in-traffic/db2`. Empty for the whole system. */
  readonly label: string;
  /** Its column in the table. Undefined for the whole system. */
  readonly program?: string | undefined;
  /** A further copy of a program, or a further link between the same programs. */
  readonly isRepeat?: boolean;
}

export interface NodeSubject extends Subject {
  readonly program: string;
  readonly node: ProfiledNode;
  /** The name of the node. */
  readonly name: string;
}

export interface ClientSubject extends NodeSubject {
  readonly room: string;
  /** The client itself, if it can send. */
  readonly own: readonly Sender[];
  /** Other senders in its room. */
  readonly peers: readonly Sender[];
}

/** The keys of the scenario that the user has written, and that situations must keep. */
export interface Stated {
  readonly rooms: boolean;
  readonly size: boolean;
  readonly alphabet: boolean;
  /** With all `users`. */
  readonly clients: number;
}

/** More senders make a situation dearer, and find no more. */
const maxSendersPerProgram = 2;
const maxCopies = 3;

export class System {
  readonly scenario: Scenario;
  readonly profile: Profile;
  readonly stated: Stated;
  /** The classes of faults that situations may use. */
  readonly #classes: readonly FaultClass[];
  /** A few senders in the first room that has any. */
  readonly senders: readonly Sender[];
  /** The first of `senders` from each program. */
  readonly oneSender: readonly Sender[];

  constructor(scenario: Scenario, profile: Profile, stated: Stated, classes: readonly FaultClass[]) {
    this.#classes = classes;
    this.scenario = scenario;
    this.profile = profile;
    this.stated = stated;
    this.senders = this.rooms.map((room) => this.sendersIn(room)).find(({ length }) => length > 0) ?? [];
    this.oneSender = this.#firstOfEachProgram(this.senders, 1);
  }

  allows(faultClass: FaultClass): boolean {
    return this.#classes.includes(faultClass);
  }

  get hasPrograms(): boolean {
    return this.scenario.programs !== undefined;
  }

  /** The client programs that have more users than copies. */
  get crowdPrograms(): readonly ProgramPlan[] {
    const { programs = [] } = this.scenario;
    return programs.filter(({ clients, nodes }) => {
      const firstUser = clients[nodes.length];
      return firstUser !== undefined && clientNumber(firstUser, programs) <= this.stated.clients;
    });
  }

  get rooms(): readonly string[] {
    return this.scenario.topology.rooms.map(({ name }) => name);
  }

  /** If no client handles `broadcast`, all are senders, and the run reports the mistake. */
  sendersIn(room: string): readonly Sender[] {
    const { senders } = this.scenario.workload;
    const listed = typeof senders === 'string' ? undefined : senders.map((number) => this.#clientName(number));
    const able = this.profile.nodes.filter(({ requests }) => requests.includes('broadcast')).map(({ name }) => name);
    const allowed = listed ?? (able.length > 0 ? able : undefined);
    const members = this.#membersOf(room).filter((client) => allowed?.includes(client) ?? true);
    return this.#firstOfEachProgram(
      members.map((client) => ({ client, room })),
      maxSendersPerProgram,
    );
  }

  /** All servers that faults may hit. */
  get serverNames(): readonly string[] {
    return this.#targets.filter(({ isClient }) => !isClient).map(({ name }) => name);
  }

  /** Includes reliable ones. */
  get hasSeveralServers(): boolean {
    return this.profile.nodes.filter(({ isClient }) => !isClient).length > 1;
  }

  /** The first copies of each server program. */
  servers(): readonly NodeSubject[] {
    return this.#subjectsOf(this.#targets.filter(({ isClient }) => !isClient));
  }

  /** The consumers of a work queue are part of the service. */
  serversAndWorkers(): readonly NodeSubject[] {
    const isQueue = this.scenario.guarantees.to === 'one';
    return [...this.servers(), ...this.clients().filter(({ node }) => isQueue && node.hasDelivered)];
  }

  /** One member of a room from each client program. It is not the first sender, if there is a choice. */
  clients(): readonly ClientSubject[] {
    const clients = this.#targets.filter(({ isClient, name }) => isClient && this.#roomOf(name) !== undefined);
    const isFirstSender = ({ name }: ProfiledNode) => Number(this.oneSender.some(({ client }) => client === name));
    const firsts = this.#subjectsOf(clients.toSorted((one, other) => isFirstSender(one) - isFirstSender(other)));
    return firsts.filter(({ isRepeat }) => !isRepeat).map((subject) => this.#withSenders(subject));
  }

  /** The clients that faults may hit, and that get messages. */
  get receiverNames(): readonly string[] {
    const receivers = this.#targets.filter(({ hasDelivered }) => hasDelivered).map(({ name }) => name);
    const others = receivers.filter((name) => this.oneSender.every(({ client }) => client !== name));
    return others.slice(0, maxCopies);
  }

  node(name: string): ProfiledNode | undefined {
    return this.profile.nodes.find((node) => node.name === name);
  }

  copiesOf(program: string): readonly string[] {
    return this.profile.nodes.filter((node) => node.program === program).map(({ name }) => name);
  }

  get #targets(): readonly ProfiledNode[] {
    return this.profile.nodes.filter(({ isReliable }) => !isReliable);
  }

  #subjectsOf(nodes: readonly ProfiledNode[]): readonly NodeSubject[] {
    return nodes.flatMap((node) => {
      const { name, program } = node;
      const copy = nodes.filter((other) => other.program === program).indexOf(node);
      return copy < maxCopies ? { label: name, program, isRepeat: copy > 0, node, name } : [];
    });
  }

  #withSenders(subject: NodeSubject): ClientSubject {
    const { name, node } = subject;
    const room = this.#roomOf(name) ?? '';
    const { senders } = this.scenario.workload;
    const isListed = typeof senders === 'string' || senders.some((number) => this.#clientName(number) === name);
    const own = isListed && node.requests.includes('broadcast') ? [{ client: name, room }] : [];
    const others = this.sendersIn(room).filter(({ client }) => client !== name);
    return { ...subject, room, own, peers: this.#firstOfEachProgram(others, 1) };
  }

  /** The first room of the client that has a sender. */
  #roomOf(client: string): string | undefined {
    return this.rooms.find((room) => this.#membersOf(room).includes(client) && this.sendersIn(room).length > 0);
  }

  #membersOf(room: string): readonly string[] {
    const { members = [] } = this.scenario.topology.rooms.find(({ name }) => name === room) ?? {};
    return members.map((number) => this.#clientName(number)).filter((name) => this.node(name) !== undefined);
  }

  #clientName(number: number): string {
    return clientName(number, this.scenario.programs);
  }

  #firstOfEachProgram(senders: readonly Sender[], count: number): readonly Sender[] {
    const programOf = ({ client }: Sender) => this.node(client)?.program;
    const placeOf = (sender: Sender) =>
      senders.filter((other) => programOf(other) === programOf(sender)).indexOf(sender);
    return senders.filter((sender) => placeOf(sender) < count);
  }
}
