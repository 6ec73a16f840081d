/** Performs the operations of a race test, and says when the online clients have got all that is due to them. */
import { defined } from '../../../base/assert.ts';
import type { MessageRecord } from '../../../checker/index.ts';
import type { MessageId, NodeId, Operation, RoomId } from '../../../contract/index.ts';
import type { PlannedOperation } from '../../../scenario/index.ts';
import type { RaceOperation } from '../../../scenario/race.ts';
import { isUnsubscribed } from '../../recovery/probes.ts';
import { usualBodyBytes } from '../../workload/body.ts';
import type { ScriptContext } from '../context.ts';

const readLimit = 100;

export class RaceClients {
  readonly #context: ScriptContext;
  readonly #test: string;
  readonly #offline = new Set<NodeId>();
  /** The clients that have joined, and from which no server has heard since. */
  readonly #connecting = new Set<NodeId>();
  /** The messages that some client has yet to get, or to have answered. */
  #open: readonly MessageRecord[] = [];
  /** The edits, deletions and reads without an answer, each with its client. */
  readonly #requests = new Map<MessageId | number, NodeId>();
  readonly #changedRooms = new Set<RoomId>();
  #hasFailures = false;

  constructor(context: ScriptContext, test: string) {
    this.#context = context;
    this.#test = test;
    context.checker.addObserver({
      outcome: (_node, _room, id, outcome) => {
        this.#requests.delete(id);
        this.#hasFailures ||= outcome !== 'acknowledged';
      },
      readReturned: (_node, read) => void this.#requests.delete(read),
    });
  }

  nodeOf(client: string): NodeId {
    return defined(this.#context.nodeId(client), 'the client of a race');
  }

  receives(node: NodeId): boolean {
    const { program } = this.#context.simulator.node(node).spec;
    return program?.isReceiver === true || (program?.deliveredIds.size ?? 0) > 0;
  }

  /** Whether a request has failed since the last call. */
  takeFailures(): boolean {
    const hasFailures = this.#hasFailures;
    this.#hasFailures = false;
    return hasFailures;
  }

  onArrivalFrom(node: NodeId): void {
    this.#connecting.delete(node);
  }

  /** Returns the id of the message that the operation is about, if there is one. */
  begin({ kind, client, room }: RaceOperation): MessageId | undefined {
    const node = this.nodeOf(client);
    if (kind === 'send') return this.#send(client, room);
    if (kind === 'leave' || kind === 'rejoin') this.leave(node);
    if (kind === 'join' || kind === 'rejoin') this.#join(node);
    if (kind === 'fresh-join') this.#join(node, { kind: 'connect', isFresh: true });
    if (kind === 'read') return this.#request(client, { kind, room, from: 1, limit: readLimit });
    if (kind === 'edit' || kind === 'delete') this.#changedRooms.add(room);
    if (kind === 'edit') return this.#request(client, { kind, name: client, text: 'edited' });
    return kind === 'delete' ? this.#request(client, { kind, name: client }) : undefined;
  }

  #send(client: string, room: RoomId): MessageId | undefined {
    const { min, max } = this.#context.scenario.workload.sizeBytes;
    const sizeBytes = Math.max(min, Math.min(max, usualBodyBytes));
    return this.#request(client, { kind: 'broadcast', room, text: '', sizeBytes, name: client, isUnderLoad: true });
  }

  leave(node: NodeId): void {
    if (this.#offline.has(node) || !this.#context.perform(node, { kind: 'disconnect', isVoluntary: true })) return;
    this.#offline.add(node);
    this.#connecting.delete(node);
  }

  joinAll(): void {
    for (const node of [...this.#offline]) this.#join(node);
  }

  #join(node: NodeId, operation: Operation = { kind: 'connect' }): void {
    if (!this.#offline.delete(node)) return;
    this.#context.perform(node, operation);
    if (this.receives(node)) this.#connecting.add(node);
  }

  /** Whether the online clients are subscribed, have their answers, and have each message and change. */
  get areServed(): boolean {
    const { rooms, queries } = this.#context.checker.messages;
    this.#open = this.#open.filter((message) => this.#isAwaited(message, () => true));
    const isOnline = (node: NodeId) => !this.#offline.has(node);
    const awaitsAnswer = [...this.#requests.values()].some(isOnline);
    if (this.#connecting.size > 0 || awaitsAnswer || this.#open.some((each) => this.#isAwaited(each, isOnline)))
      return false;
    return [...rooms.values()].every(({ name, receivers }) =>
      receivers.every((receiver) => {
        const isOutdated = () => this.#changedRooms.has(name) && queries.isOutdated(receiver.node, name);
        return receiver.state !== 'member' || !isOnline(receiver.node) || !(isUnsubscribed(receiver) || isOutdated());
      }),
    );
  }

  #isAwaited(message: MessageRecord, counts: (node: NodeId) => boolean): boolean {
    const { checker, scenario } = this.#context;
    const { sender = 0, outcome, committedUs, firstReceiver, room } = message;
    if (committedUs === undefined) return outcome === undefined && counts(sender);
    const members = room.receivers.filter(({ node, state }) => state === 'member' && counts(node));
    if (scenario.guarantees.to !== 'one')
      return members.some((member) => checker.messages.queries.isAwaited(message, member));
    return firstReceiver === undefined && members.some(({ node }) => this.receives(node));
  }

  #request(client: string, planned: PlannedOperation['operation']): MessageId | undefined {
    const { scripted, perform, checker } = this.#context;
    const node = this.nodeOf(client);
    const operation = scripted.create({ atUs: 0, node: client, operation: planned }, this.#test);
    if (operation === undefined || !perform(node, operation)) return undefined;
    if (operation.kind === 'read') this.#requests.set(operation.read, node);
    if (operation.kind === 'edit' || operation.kind === 'delete') {
      this.#requests.set(operation.request, node);
      return operation.messageId;
    }
    if (operation.kind !== 'broadcast') return undefined;
    const message = checker.messages.messages.get(operation.message.id);
    if (message !== undefined) this.#open = [...this.#open, message];
    return operation.message.id;
  }
}
