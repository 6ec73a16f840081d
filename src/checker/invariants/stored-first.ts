/**
 * Checks that no message is acknowledged, or delivered by a peer, before its first copy is durable in the stable
 * storage of a server or a peer. A message may be stored in an encoding that tutti cannot read, so a missing copy proves
 * nothing. The violation is therefore reported when the late copy appears.
 */
import type { Message, MessageId, NodeId, Operation, Outcome, Property, RoomId } from '../../contract/index.ts';
import type { CheckerFacts } from '../run-facts.ts';
import { StableCopies } from '../stable-copies.ts';
import type { InvariantReporter } from './invariant.ts';

export const storedFirstChecks = {
  'acknowledged-before-stored': {
    property: 'persisted',
    kind: 'not-durable',
    rule: 'without a disk reader, a message is acknowledged only after some stable storage has it',
  },
  'delivered-before-stored': {
    property: 'persisted',
    kind: 'not-durable',
    rule: 'under uniform agreement, a peer delivers a message only after some stable storage has it',
  },
} as const;

type Check = keyof typeof storedFirstChecks;

/** The first acknowledgement of a message, or its first delivery by a peer. */
interface Effect {
  readonly check: Check;
  readonly node: NodeId;
  readonly room: RoomId;
  readonly atUs: number;
}

export class StoredFirst implements Property {
  /** A large room has millions of deliveries, so only a run with peers listens to them. */
  readonly delivered?: NonNullable<Property['delivered']>;
  readonly #nodes: CheckerFacts['nodes'];
  readonly #nowUs: CheckerFacts['nowUs'];
  readonly #reporter: InvariantReporter<Check>;
  readonly #copies: StableCopies;
  readonly #withoutEffect = new Set<MessageId>();
  /** The messages that have taken effect while no disk can have had them. */
  readonly #early = new Map<MessageId, Effect>();
  readonly #retired = new Set<NodeId>();
  /** The messages that have taken effect, and whose first copy is known to have come before or after that. */
  readonly #checked = new Map<RoomId, MessageId[]>();
  /** The number of messages that each room must keep. */
  readonly #retention: number;
  #uncheckedCount = 0;

  constructor(
    { nodes, rooms, nowUs, retention, guarantees: { history } }: CheckerFacts,
    reporter: InvariantReporter<Check>,
  ) {
    this.#nodes = nodes;
    this.#nowUs = nowUs;
    this.#reporter = reporter;
    const guaranteedCount = history === 'none' ? 0 : history;
    this.#retention = typeof guaranteedCount === 'number' ? guaranteedCount : retention;
    this.#copies = new StableCopies(rooms.map(({ name }) => name));
    if (nodes.some((node) => node?.isPeer)) this.delivered = this.#delivered.bind(this);
  }

  get checkedCount(): number {
    return [...this.#checked.values()].reduce((sum, ids) => sum + ids.length, 0);
  }

  /** The number of messages that have taken effect, and whose first copy may have come before or after that. */
  get uncheckedCount(): number {
    return this.#uncheckedCount;
  }

  /** Whether each message was checked, and stable storage still has as many of them as each room must keep. */
  hasTestedPersistence(): boolean {
    if (this.#checked.size === 0 || this.#uncheckedCount > 0) return false;
    const holders = this.#copies.holdersAmong((node) => !this.#retired.has(node));
    return [...this.#checked.values()].every(
      (ids) => ids.filter((id) => holders.has(id)).length >= Math.min(ids.length, this.#retention),
    );
  }

  requested(_node: NodeId, operation: Operation): void {
    if (operation.kind !== 'broadcast' || this.#copies.isKnown(operation.message.id)) return;
    this.#copies.add(operation.message);
    this.#withoutEffect.add(operation.message.id);
  }

  outcome(node: NodeId, room: RoomId, messageId: MessageId, outcome: Outcome): void {
    if (outcome !== 'acknowledged' || !this.#withoutEffect.delete(messageId)) return;
    this.#tookEffect(messageId, { check: 'acknowledged-before-stored', node, room });
  }

  retired(node: NodeId): void {
    this.#retired.add(node);
  }

  /** For each message that is in the stable storage of a server now, one such server. A retired server does not count. */
  holders(): ReadonlyMap<MessageId, NodeId> {
    return this.#copies.holdersAmong((node) => this.#nodes[node]?.role !== 'client' && !this.#retired.has(node));
  }

  /** The durable bytes of a file have changed. The arguments are those of `DiskReader.changed`. */
  fileChanged(node: NodeId, file: string, from: number, to: number, bytes: Uint8Array): void {
    if (!this.#keepsMessages(node)) return;
    for (const messageId of this.#copies.fileChanged(node, file, from, to, bytes)) {
      const effect = this.#early.get(messageId);
      if (effect !== undefined) this.#reportLateCopy(messageId, effect, node);
    }
  }

  /** The protocol has waited for its store, so it is not at fault if the disk has only pretended to sync. */
  syncLied(node: NodeId): void {
    if (this.#keepsMessages(node)) this.#copies.addUnreadableChange();
  }

  #delivered(node: NodeId, room: RoomId, _position: number, { id }: Message): void {
    if (!this.#nodes[node]?.isPeer || !this.#withoutEffect.delete(id)) return;
    this.#tookEffect(id, { check: 'delivered-before-stored', node, room });
  }

  #tookEffect(messageId: MessageId, effect: Omit<Effect, 'atUs'>): void {
    if (this.#copies.hasAppeared(messageId)) {
      this.#checked.getOrInsertComputed(effect.room, () => []).push(messageId);
      return;
    }
    this.#uncheckedCount++;
    if (!this.#copies.mayBeHidden(messageId)) this.#early.set(messageId, { atUs: this.#nowUs(), ...effect });
  }

  #reportLateCopy(messageId: MessageId, { check, node, room, atUs }: Effect, store: NodeId): void {
    const { nameOf, report } = this.#reporter;
    this.#uncheckedCount--;
    this.#checked.getOrInsertComputed(room, () => []).push(messageId);
    this.#early.delete(messageId);
    const effect =
      check === 'delivered-before-stored'
        ? `${nameOf(node)} delivered ${messageId}`
        : `${messageId} was acknowledged to ${nameOf(node)}`;
    const noun = this.#nodes[store]?.isPeer ? 'peer' : 'server';
    const copy = `${nameOf(store)} had it there ${(this.#nowUs() - atUs) / 1000} ms later`;
    const description = `${effect} before any ${noun} had it in stable storage; ${copy}`;
    report(check, { description, nodes: [...new Set([store, node])], room, messageId });
  }

  /** A client's outbox does not count, because a client stops retrying at the acknowledgement. */
  #keepsMessages(node: NodeId): boolean {
    const info = this.#nodes[node];
    return info !== undefined && (info.role !== 'client' || info.isPeer === true);
  }
}
