/**
 * Many clients resume from the number of messages that they have got. One finding then causes others:
 *
 * 1. c2 gets m1 and m2. A power loss takes m2 from the server.
 * 2. m3 gets position 2.
 * 3. c2 reconnects, and asks for the messages after 2. It never gets m3.
 *
 * A duplicate also puts the count ahead. A miss puts it behind, so that the client gets a message again. Such a
 * follow-up is no bug of its own. The evidence is the client's request, which must have that very number, or
 * for a miss the next position.
 */

import { itemAt, partitionPoint } from '../../base/lists.ts';
import { getOrCreate } from '../../base/maps.ts';
import type { MessageId, NodeId, RoomId, Violation } from '../../contract/index.ts';
import { hasNumber } from '../trace/mentions.ts';
import type { Evidence } from './explanation.ts';
import { positionsIn } from './positions.ts';
import type { Report, Trail } from './trails.ts';

/** A reconnect in which a client has sent the number of its deliveries, or the next one. */
interface Resumption {
  readonly count: number;
  /** The highest position among those messages that the log still has. */
  readonly lastPosition: number;
  /** The loss or the duplicate of a message that it has counted. */
  readonly surplus: Violation | undefined;
  /** The miss of the oldest message that it has not counted. */
  readonly deficit: { readonly finding: Violation; readonly position: number } | undefined;
}

/** The time of the fault that has taken the message of a loss. Undefined if none has, so that its position stays in use. */
export type TakenUsOf = (loss: Violation) => number | undefined;

/** Maps each follow-up to the finding that has first moved the count. All findings are about single messages. */
export function followUpsOf(
  evidence: Evidence,
  findings: readonly Violation[],
  takenUsOf: TakenUsOf,
): ReadonlyMap<Violation, Violation> {
  const cursors = new Cursors(evidence, findings, takenUsOf);
  const causes = new Map<Violation, Violation>();
  const rootOf = (finding: Violation): Violation => {
    const cause = causes.get(finding);
    return cause === undefined ? finding : rootOf(cause);
  };
  for (const finding of findings) {
    const cause = cursors.causeOf(finding);
    // Two findings must not explain each other.
    if (cause !== undefined && rootOf(cause) !== finding) causes.set(finding, rootOf(cause));
  }
  return new Map(Array.from(causes.keys(), (followUp) => [followUp, rootOf(followUp)]));
}

class Cursors {
  readonly #evidence: Evidence;
  readonly #findings: readonly Violation[];
  readonly #takenUs = new Map<MessageId, number>();
  readonly #positions = new Map<RoomId, ReadonlyMap<MessageId, number>>();
  /** By client and room, in order. */
  readonly #reports = new Map<string, readonly Report[]>();
  /** By the entry of the reconnect, and room. */
  readonly #resumptions = new Map<string, Resumption | undefined>();

  constructor(evidence: Evidence, findings: readonly Violation[], takenUsOf: TakenUsOf) {
    this.#evidence = evidence;
    this.#findings = findings;
    for (const finding of findings) {
      const { kind, messageId = '' } = finding;
      // A retry has brought a duplicate back, in a new position.
      const ofDuplicate = kind === 'duplicated' ? evidence.disks.lossOfLastCopy(messageId)?.atUs : undefined;
      const takenUs = kind === 'lost' ? takenUsOf(finding) : ofDuplicate;
      if (takenUs !== undefined) this.#takenUs.set(messageId, takenUs);
    }
  }

  causeOf(finding: Violation): Violation | undefined {
    const { check, messageId = '', nodes, event } = finding;
    if (check !== 'undelivered' && check !== 'delivered-twice') return undefined;
    const { trails, reconnects } = this.#evidence;
    const client = itemAt(nodes, 0);
    const trail = trails.byId.get(messageId);
    const index = reconnects.lastBefore(client, trails.endOfWait(client, event));
    if (trail === undefined || index === undefined) return undefined;
    const { room } = trail;
    const resumption = getOrCreate(this.#resumptions, `${index} ${room}`, () =>
      this.#resumptionAt(index, client, room),
    );
    if (resumption === undefined) return undefined;
    const position = this.#positionsIn(room).get(messageId);
    if (position === undefined) return undefined;
    const isAskedFor = position > resumption.count;
    const isSkipped = !isAskedFor && position > resumption.lastPosition;
    if (check === 'undelivered') return isSkipped ? resumption.surplus : undefined;
    const { deficit } = resumption;
    const isShifted = isAskedFor && deficit !== undefined && deficit.position < position;
    return isShifted && isFirstRepetition(trail, index, client, trails.endOf(event)) ? deficit.finding : undefined;
  }

  #resumptionAt(index: number, client: NodeId, room: RoomId): Resumption | undefined {
    const { transfers } = this.#evidence.trails;
    const reports = this.#reportsOf(client, room);
    const before = reports.filter((report) => report.index < index);
    const deliveries = before.filter(({ pass }) => pass === before.at(-1)?.pass);
    const untilIndex = reports[before.length]?.index ?? Number.POSITIVE_INFINITY;
    const meanwhile = transfers.slice(
      partitionPoint(transfers, (each) => each.index < index),
      partitionPoint(transfers, (each) => each.index < untilIndex),
    );
    const hasSent = (number: number) =>
      meanwhile.some(
        ({ from, content }) => from === client && content instanceof Uint8Array && hasNumber(content, number),
      );
    const hasSentCount = hasSent(deliveries.length);
    if (!hasSentCount && !hasSent(deliveries.length + 1)) return undefined;
    const counts = countsOf(deliveries);
    const isSurplus = ({ kind, messageId = '' }: Violation) => {
      const count = counts.get(messageId) ?? 0;
      const isTaken = count > 0 && this.#isTakenBefore(messageId, index);
      return kind === 'duplicated' ? isTaken || count > 1 : kind === 'lost' && isTaken;
    };
    const positions = this.#positionsIn(room);
    const kept = [...counts.keys()].filter((id) => !this.#isTakenBefore(id, index));
    const uncounted = this.#findings.flatMap((finding) => {
      const { kind, messageId = '' } = finding;
      const position = kind === 'not-delivered' && !counts.has(messageId) ? positions.get(messageId) : undefined;
      return position === undefined ? [] : { finding, position };
    });
    return {
      count: deliveries.length,
      lastPosition: kept.reduce((last, id) => Math.max(last, positions.get(id) ?? 0), 0),
      surplus: this.#findings.find(isSurplus),
      // After one miss, the next number is also the correct position of the last message.
      deficit: hasSentCount ? uncounted.sort((one, other) => one.position - other.position)[0] : undefined,
    };
  }

  #positionsIn(room: RoomId): ReadonlyMap<MessageId, number> {
    return getOrCreate(this.#positions, room, () => positionsIn(room, this.#evidence.trails, this.#takenUs));
  }

  #isTakenBefore(id: MessageId, index: number): boolean {
    return (this.#takenUs.get(id) ?? Number.POSITIVE_INFINITY) <= this.#evidence.trails.timeOf(index);
  }

  #reportsOf(client: NodeId, room: RoomId): readonly Report[] {
    return getOrCreate(this.#reports, `${client} ${room}`, () =>
      this.#evidence.trails.reportsOf(client).filter((report) => report.room === room),
    );
  }
}

/** The count explains one more copy of a message that the client had before, and no further one. */
function isFirstRepetition({ reports }: Trail, index: number, client: NodeId, untilIndex: number): boolean {
  const own = reports.filter((report) => report.node === client && report.index < untilIndex);
  return own.filter((report) => report.index > index).length === 1;
}

function countsOf(deliveries: readonly Report[]): ReadonlyMap<MessageId, number> {
  const counts = new Map<MessageId, number>();
  for (const { message } of deliveries) counts.set(message.id, (counts.get(message.id) ?? 0) + 1);
  return counts;
}
