/**
 * Finds the operation of a client to which each trace entry belongs. An entry belongs to the operation of the input that
 * its process is handling: a write that it has read, a disk call, or a task in the thread pool. An entry that is in doubt
 * belongs to no operation, and neither does the work of a timer, such as a poll.
 */
import type { MessageId, NodeId } from '../../contract/index.ts';
import { type EntryOf, operationOf, type TraceEntry } from '../../simulator/index.ts';
import type { Transfer } from '../trace/transfers.ts';
import { connectionsOf } from './connections.ts';
import type { HopGraph } from './hop-graph.ts';

export interface ClientOperation {
  /** In a `join` the client comes online or enters a room. In a `rejoin` it goes offline and returns at once. */
  readonly kind: 'send' | 'join' | 'leave' | 'rejoin' | 'edit' | 'delete' | 'read';
  readonly client: NodeId;
  readonly index: number;
  /** The message that it sends, edits or deletes. */
  readonly messageId?: MessageId | undefined;
}

/** A timer that fires this soon is the end of a task in the thread pool. */
const maxTaskUs = 10_000;

/** A process may be ahead of its machine's clock by this much, so its hold may end that late. */
const maxLateTurnUs = 1_000;

export class Operations {
  /** In order of their start. */
  readonly all: ClientOperation[] = [];
  readonly #graph: HopGraph;
  readonly #ofEntries: (ClientOperation | undefined)[] = [];
  readonly #latestOfClients = new Map<NodeId, ClientOperation>();
  readonly #sends = new Map<MessageId | undefined, ClientOperation>();
  /** By node, the hold of a timer or a task that has not been released yet. */
  readonly #heldTimers = new Map<NodeId, number>();
  /** By node, the end of the latest hold of its event loop. Until then, a turn mixes the work of several operations. */
  readonly #heldTurnsUs = new Map<NodeId, number>();
  /** The request of each answer. A write counts as an answer if exactly one request has preceded it. */
  readonly #requests = new Map<Transfer, Transfer>();

  constructor(graph: HopGraph) {
    this.#graph = graph;
    for (const { writes } of connectionsOf(graph).values()) {
      for (const [nth, write] of writes.entries()) {
        const request = writes[nth - 1];
        const isAlone = request?.isRequest && !writes[nth - 2]?.isRequest;
        if (isAlone && !write.isRequest && (request.readIndex ?? write.index) < write.index)
          this.#requests.set(write, request);
      }
    }
    for (const [index, entry] of graph.entries.entries()) this.#ofEntries.push(this.#find(entry, index));
  }

  at(index: number): ClientOperation | undefined {
    return this.#ofEntries[index];
  }

  /** A write that another operation has pushed through the connection is no answer. */
  requestOf(answer: Transfer): Transfer | undefined {
    const request = this.#requests.get(answer);
    return request && this.at(request.index) === this.at(answer.index) ? request : undefined;
  }

  #find(entry: TraceEntry, index: number): ClientOperation | undefined {
    const graph = this.#graph;
    if (entry.what === 'operation') return this.#begin(entry, index);
    if (entry.what === 'hold') return this.#ofHold(entry, index);
    if (graph.entries[index - 1]?.event !== entry.event)
      return entry.what === 'timer' ? this.#ofTimer(entry) : this.#ofEvent(entry.cause);
    const written = graph.writtenAt(index);
    const isInHeldTurn = entry.atUs <= (this.#heldTurnsUs.get(entry.node) ?? -Infinity) + maxLateTurnUs;
    if (isInHeldTurn) return written && this.#ofWrite(written, undefined);
    if (written !== undefined) return this.#ofWrite(written, this.at(index - 1));
    const inputs = new Set(graph.readAt(index).map((input) => this.at(input.index)));
    if (inputs.size === 0) return this.at(index - 1);
    return inputs.size === 1 ? [...inputs][0] : undefined;
  }

  #begin({ node: client, detail, atUs }: EntryOf<'operation'>, index: number): ClientOperation | undefined {
    const latest = this.#latestOfClients.get(client);
    const isReturn = detail.kind === 'connect' && latest?.kind === 'rejoin';
    if (isReturn && this.#graph.timeOf(latest.index) === atUs) return latest;
    const kind = kindAt(this.#graph, index);
    if (kind === undefined) return undefined;
    const changed = 'messageId' in detail ? detail.messageId : undefined;
    const operation = { kind, client, index, messageId: detail.kind === 'broadcast' ? detail.message.id : changed };
    this.all.push(operation);
    this.#latestOfClients.set(client, operation);
    if (kind === 'send') this.#sends.set(operation.messageId, operation);
    return operation;
  }

  #ofEvent(event: number): ClientOperation | undefined {
    const index = this.#graph.endOf(event) - 1;
    return this.#graph.entries[index]?.event === event ? this.at(index) : undefined;
  }

  #ofHold({ name, node, cause }: EntryOf<'hold'>, index: number): ClientOperation | undefined {
    if (name === 'timer' || name === 'thread-pool') this.#heldTimers.set(node, index);
    if (name === 'turn') this.#heldTurnsUs.set(node, endOfHoldUs(this.#graph, index));
    const write = heldWriteOf(this.#graph, index);
    return write === undefined ? this.#ofEvent(cause) : this.at(write.index);
  }

  /** A process has one timer for all its deadlines, so the `cause` of a late timer may be any event. */
  #ofTimer({ node, cause, atUs }: TraceEntry): ClientOperation | undefined {
    const graph = this.#graph;
    const holdIndex = this.#heldTimers.get(node);
    if (holdIndex !== undefined && atUs >= endOfHoldUs(graph, holdIndex)) {
      this.#heldTimers.delete(node);
      if (atUs <= endOfHoldUs(graph, holdIndex) + maxTaskUs) return this.at(holdIndex);
    }
    const trigger = graph.entries[graph.endOf(cause - 1)];
    const isTask = trigger !== undefined && trigger.what !== 'timer' && atUs - trigger.atUs <= maxTaskUs;
    if (isTask) return this.#ofEvent(cause);
    // A client may wait for some time before it connects.
    const latest = this.#latestOfClients.get(node);
    const isConnecting = latest?.kind === 'rejoin' || operationOf(graph.at(latest?.index ?? 0))?.kind === 'connect';
    return isConnecting ? latest : undefined;
  }

  /**
   * One operation can wake another:
   *
   * 1. A takes a lock in the database, and B asks for that lock.
   * 2. A commits.
   * 3. The database answers B while it handles the commit of A.
   */
  #ofWrite(write: Transfer, current: ClientOperation | undefined): ClientOperation | undefined {
    const carries = (operation: ClientOperation | undefined) => write.ids.includes(operation?.messageId ?? '');
    // A timer or a poll may release a send from its client's queue.
    const released = write.ids.find((id) => this.#graph.paths.get(id)?.hops[0] === write);
    if (current === undefined && released !== undefined) return this.#sends.get(released);
    const isOfOtherSend = write.isRequest && current?.kind === 'send' && new Set(write.ids).size === 1;
    if (isOfOtherSend && !carries(current)) {
      const send = this.#sends.get(write.ids[0]);
      const isOpen = send !== undefined && (this.#graph.outcomes.get(send.messageId ?? '') ?? Infinity) > write.index;
      return isOpen ? send : current;
    }
    const asking = this.at(this.#requests.get(write)?.index ?? -1);
    if (asking === undefined || asking === current) return current;
    if (write.ids.length === 0 || carries(asking)) return asking;
    // The write may be a push on a connection whose last request needs no answer.
    return asking.kind === 'send' && carries(current) ? current : undefined;
  }
}

function kindAt(graph: HopGraph, index: number): ClientOperation['kind'] | undefined {
  const { node, atUs } = graph.at(index);
  const operation = operationOf(graph.at(index));
  switch (operation?.kind) {
    case 'broadcast':
      return 'send';
    case 'connect':
      return 'join';
    case 'disconnect': {
      if (!operation.isVoluntary) return undefined;
      const atOnce = graph.indicesOf(node, index, graph.endOfTime(atUs));
      return atOnce.some((each) => operationOf(graph.at(each))?.kind === 'connect') ? 'rejoin' : 'leave';
    }
    case 'kick':
    case 'command':
      return undefined;
    default:
      return operation?.kind;
  }
}

export function endOfHoldUs(graph: HopGraph, holdIndex: number): number {
  const entry = graph.at(holdIndex);
  return entry.atUs + (entry.what === 'hold' ? entry.detail.forUs : 0);
}

/** The first write that waits for the end of the hold. Undefined if the held step is no data, such as a FIN. */
export function heldWriteOf(graph: HopGraph, holdIndex: number): Transfer | undefined {
  const entry = graph.at(holdIndex);
  if (entry.what !== 'hold' || entry.detail.from === undefined) return undefined;
  const { connection, from } = entry.detail;
  const isUnread = ({ index, readIndex = Infinity }: Transfer) => index < holdIndex && holdIndex < readIndex;
  const writes = connectionsOf(graph).get(connection)?.writes ?? [];
  return writes.find((write) => graph.processOf(write.from) === graph.processOf(from) && isUnread(write));
}
