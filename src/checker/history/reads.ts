/**
 * The reads of a run, each with the state of its room when it began. A *position* is the sequence number of a message
 * in its room.
 */
import type { NodeId, Operation } from '../../contract/index.ts';
import type { BroadcastRecord, RoomRecord } from './room.ts';

type ReadOperation = Extract<Operation, { kind: 'read' }>;

/** A read that a user requested. */
export interface ReadRecord {
  readonly room: RoomRecord;
  readonly client: NodeId;
  /** The requested position. */
  readonly from: number;
  /** Whether this is the final read, which comes after all faults have ended. */
  readonly isFinalRead: boolean;
  readonly start: ReadStart;
}

/** The state of the room when the read began: when the client reported `readStarted`, or else at the request. */
interface ReadStart {
  /** The highest position at which a node had reported a message. */
  readonly length: number;
  /** The highest position that was accepted, delivered or read. */
  readonly highWaterMark: number;
  /** Messages that were accepted (confirmed to their sender), and had no position yet. */
  readonly unpositioned: readonly BroadcastRecord[];
}

/** By read number. */
export class Reads {
  readonly #records = new Map<number, ReadRecord>();

  /** Without a report of `readStarted`, the read begins here. */
  addRequest({ read, from }: ReadOperation, client: NodeId, room: RoomRecord, isFinalRead: boolean): void {
    this.#records.set(read, { room, client, from, isFinalRead, start: readStartNow(room) });
  }

  start(read: number, client: NodeId): void {
    const record = this.of(read, client);
    if (record !== undefined) this.#records.set(read, { ...record, start: readStartNow(record.room) });
  }

  /** `highest`: the highest position that the read returned, or reported as the room's newest. */
  finish(read: number, client: NodeId, highest: number): void {
    const room = this.of(read, client)?.room;
    if (room !== undefined && highest > room.highestRead) room.highestRead = highest;
  }

  /** Undefined if this client has no such read. */
  of(read: number, client: NodeId): ReadRecord | undefined {
    const record = this.#records.get(read);
    return record?.client === client ? record : undefined;
  }
}

function readStartNow(room: RoomRecord): ReadStart {
  return {
    length: room.length,
    highWaterMark: Math.max(room.highWaterMark, room.highestRead),
    unpositioned: [...room.unpositioned],
  };
}
