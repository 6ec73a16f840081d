/**
 * A client's cursor (the last sequence number, or *position*, that it got in a room) shows that a message is missing,
 * but not whether it is lost or late. This file follows the first missing message of a run until that is known. The
 * findings of the message checker, which follows every message by its id, take precedence. Rooms that are too large for
 * the message checker get their finding from the deliveries of the one client.
 *
 * The check `gap` fails if the client skipped a position, and `differs` if two clients got different messages at one
 * position. A finding's `related` message overtook or replaced the missing one.
 */
import { messageIdOf } from '../contract/bytes/index.ts';
import type { FindingKind, Message, MessageId, NodeId, RoomId, Violation } from '../contract/index.ts';
import type { HistoryRecorder } from './history/history.ts';

export interface MissingMessageOptions {
  readonly history: HistoryRecorder;
  /** The findings of the message checker so far. */
  findingsById(): readonly Violation[];
  /** The client has skipped a message that it must deliver. */
  onSkipped(client: NodeId, message: MessageId): void;
  event(): number;
}

export class MissingMessage {
  readonly #detected: Violation;
  readonly #options: MissingMessageOptions;
  /** Set once the rest of the run cannot change the finding. */
  #decided: Violation | undefined;
  /** Set if the check of *persisted* reports the message as lost, at the deadline for recovery. */
  #loss: Violation | undefined;
  /** Whether the client had to get the message and had not got it at detection, not even before a restart. */
  readonly #wasUndelivered: boolean;
  #hasArrived = false;

  constructor(detected: Violation, options: MissingMessageOptions) {
    this.#detected = detected;
    this.#options = options;
    const {
      nodes: [client = 0],
      room,
      messageId = '',
    } = detected;
    const position = options.history.positionOf(messageId);
    this.#wasUndelivered =
      room !== undefined && position !== undefined && options.history.room(room).members.lacks(client, position);
    if (this.#wasUndelivered && detected.check === 'gap') options.onSkipped(client, messageId);
  }

  get isDecided(): boolean {
    return this.#decided !== undefined;
  }

  /** The history must have the delivery already. */
  delivered(node: NodeId, room: RoomId, message: Message): void {
    const { history, event, findingsById } = this.#options;
    const { nodes, check, related, messageId: missing } = this.#detected;
    if (node !== nodes[0] || room !== this.#detected.room || this.isDecided) return;
    const messageId = messageIdOf(message.bytes);
    // `currentMessage` compares this delivery with the client's cursor. `behind`: the client had skipped its position.
    if (missing === undefined ? history.currentMessage?.placement !== 'behind' : messageId !== missing) return;
    this.#hasArrived = true;
    // If two clients differ at a position, the other client may be the one that skipped a message.
    if (check !== 'gap') return;
    this.#decided = this.#findAmong(findingsById(), 'out-of-order') ?? {
      ...this.#detected,
      kind: 'out-of-order',
      description: `${this.#clientName} got ${messageId} after ${related}, but ${messageId} has the lower position`,
      messageId,
      affectedMessageIds: [messageId],
      event: event(),
      atUs: history.context.nowUs(),
    };
  }

  /**
   * A later violation of any property. After protocol code has thrown or hung (`contract`), the run proves nothing.
   * `overwritten` and `accepted-lost` show that a message is gone from the replicas.
   */
  violated(violation: Violation): void {
    if (violation.property === 'contract') this.#decided ??= this.#detected;
    else if (violation.check === 'overwritten') this.#decided ??= this.#findAmong([violation], 'lost');
    else if (violation.check === 'accepted-lost') this.#loss ??= this.#findAmong([violation], 'lost');
  }

  /** `byId` are the findings of the message checker. Only a finished run shows that a message never comes. */
  finding(byId: readonly Violation[], isFinished: boolean): Violation {
    if (this.#decided !== undefined || !isFinished) return this.#decided ?? this.#detected;
    const loss = this.#findAmong(byId, 'lost') ?? this.#loss;
    const { property } = this.#detected;
    // Deliveries do not explain why a read lacks a message.
    if (property === 'no-stale-reads' || property === 'persisted') return loss ?? this.#detected;
    return loss ?? this.#findAmong(byId, 'not-delivered') ?? this.#findAmong(byId, 'out-of-order') ?? this.#byCursor();
  }

  #byCursor(): Violation {
    const { property, kind, messageId, related, description } = this.#detected;
    const isSkipped = messageId !== undefined && (kind === 'not-delivered' || this.#wasUndelivered);
    if (property !== 'ordered' || !isSkipped || this.#hasArrived) return this.#detected;
    return {
      ...this.#detected,
      property: 'all-or-nothing',
      check: 'undelivered',
      kind: 'not-delivered',
      description: this.#wasUndelivered
        ? `${this.#clientName} never got ${messageId}, and went on with ${related}`
        : description,
    };
  }

  /** If the cursors do not know which message is missing, any message of the room matches. */
  #findAmong(findings: readonly Violation[], kind: FindingKind): Violation | undefined {
    const { room, messageId, related, check } = this.#detected;
    const suspects = check === 'differs' ? [messageId, related] : [messageId];
    const matches = (finding: Violation) =>
      messageId === undefined
        ? finding.room === room
        : (finding.affectedMessageIds ?? [finding.messageId]).some((message) => suspects.includes(message));
    return findings.find((finding) => finding.kind === kind && matches(finding));
  }

  get #clientName(): string | undefined {
    return this.#options.history.context.nodes[this.#detected.nodes[0] ?? 0]?.name;
  }
}
