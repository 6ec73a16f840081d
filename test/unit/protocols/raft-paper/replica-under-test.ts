/**
 * One replica of a shard, as itself: a test plays everybody else, and holds its clock and its disk.
 * Logs are told by the terms of their entries, as in figure 7 of the Raft paper: `112` is two entries of term 1, then
 * one of term 2.
 */
import type { NodeId, Operation, Process } from '../../../../src/contract/index.ts';
import { RoomsDiskReader } from '../../../../src/protocols/raft-chat/disk-reader.ts';
import { bootReplica } from '../../../../src/protocols/raft-chat/replica/replica.ts';
import type { VoterSets } from '../../../../src/protocols/raft-chat/state/configuration.ts';
import { type EntryBody, type LogEntry, makeEntry } from '../../../../src/protocols/raft-chat/state/entry.ts';
import { correctRules } from '../../../../src/protocols/raft-chat/state/rules.ts';
import { initialChecksum, logStart, writeBatch } from '../../../../src/protocols/raft-chat/storage/batch.ts';
import { segmentFile } from '../../../../src/protocols/raft-chat/storage/files.ts';
import { hardStateFile, hardStateFiles } from '../../../../src/protocols/raft-chat/storage/hard-state.ts';
import { initialFiles } from '../../../../src/protocols/raft-chat/storage/recovery.ts';
import type { PacketOf, RaftChatPacket, ReplicaPacketBody } from '../../../../src/protocols/raft-chat/wire/packets.ts';
import { FakeHost } from '../fake-host.ts';
import { readingOf } from '../raft-chat/entries.ts';
import { knobs } from '../raft-chat/settings.ts';

/** What stands on the disk, and who votes. */
export interface Given {
  readonly id?: NodeId;
  readonly log?: string;
  /** At these indexes; everywhere else stand no-ops. */
  readonly bodies?: Readonly<Record<number, EntryBody>>;
  /** The last of the log unless told otherwise. */
  readonly term?: number;
  readonly vote?: NodeId;
  readonly voters?: readonly NodeId[];
  /** Voters and spares. */
  readonly replicas?: readonly NodeId[];
  /** All of the disk, instead of log, term and vote. */
  readonly files?: ReadonlyMap<string, Uint8Array>;
  readonly settings?: Readonly<Record<string, number>>;
}

/** The shortest election timeout, and the gap between heartbeats. */
export const { electionUs, heartbeatUs } = knobs();

export const gateway = 90;
const group = 1;

/** The entries behind `after`, told by their terms. */
export function entries(
  after: number,
  terms: string,
  bodies: Readonly<Record<number, EntryBody>> = {},
): readonly LogEntry[] {
  return [...terms].map((term, nth) => {
    const index = after + nth + 1;
    return makeEntry(index, Number(term), bodies[index] ?? { kind: 'no-op' });
  });
}

function filesOf({ log = '', bodies, term = Number(log.at(-1) ?? 0), vote = 0 }: Given): Map<string, Uint8Array> {
  const files = new Map(initialFiles());
  for (const file of hardStateFiles) files.set(file, hardStateFile({ term, vote }));
  const head = { segment: 1, from: 0, previousChecksum: initialChecksum, previousTerm: 0, damagedThrough: logStart };
  if (log !== '') files.set(segmentFile(1), writeBatch(head, entries(0, log, bodies)));
  return files;
}

export class ReplicaUnderTest {
  readonly id: NodeId;
  readonly host: FakeHost<RaftChatPacket>;
  /** While it is held, nothing becomes durable. */
  isDiskHeld = false;
  /** Acts of its disk that do not complete, by their names: `write log-000002` and the like. */
  slow: RegExp | undefined;
  readonly #process: Process<RaftChatPacket>;
  readonly #firstVoters: readonly NodeId[];

  constructor({ id = 1, voters = [1, 2, 3], replicas = voters, settings, ...given }: Given = {}) {
    this.id = id;
    this.#firstVoters = voters;
    // No two of a group wait equally long.
    this.host = new FakeHost(id, given.files ?? filesOf(given), id / 10);
    this.#process = bootReplica(this.host, {
      rules: correctRules,
      settings: knobs(settings),
      shard: 1,
      shards: [replicas],
      group,
      voters,
      members: new Map([['general', [7]]]),
      retention: Number.POSITIVE_INFINITY,
    });
    this.host.runDisk();
  }

  /** Packets arrive, from another replica. */
  hears(from: NodeId, ...packets: readonly ReplicaPacketBody[]): this {
    for (const packet of packets) this.receive(from, { group, ...packet });
    return this;
  }

  /** From anybody, and as it is. */
  receive(from: NodeId, packet: RaftChatPacket): void {
    this.#process.receive(from, packet);
    this.runDisk();
  }

  perform(operation: Operation): void {
    this.#process.perform?.(operation);
    this.runDisk();
  }

  runDisk(): void {
    if (!this.isDiskHeld) this.host.runDisk((act) => !this.slow?.test(act));
  }

  wait(us: number): this {
    this.host.wait(us, () => this.runDisk());
    return this;
  }

  /** What it has sent of this kind; all that it has sent is forgotten then. */
  says<Kind extends RaftChatPacket['kind']>(kind: Kind): readonly (PacketOf<Kind> & { readonly to: NodeId })[] {
    return this.host.sent.splice(0).flatMap(({ to, packet }) => {
      return packet.kind === kind ? [{ ...(packet as PacketOf<Kind>), to }] : [];
    });
  }

  /** Waits until it stands, and gives it these votes; it leads then if they are enough. */
  stands(...voters: readonly NodeId[]): this {
    this.wait(2 * electionUs);
    const { term } = this.says('requestVote').at(-1)!;
    for (const isPreVote of [true, false]) {
      for (const voter of voters) this.hears(voter, { kind: 'requestVoteResponse', term, isPreVote, granted: true });
    }
    return this;
  }

  /** These have all of its log, durably, and have said so. */
  isFollowedBy(...followers: readonly NodeId[]): this {
    this.wait(heartbeatUs);
    for (let sent = this.says('appendEntries'); sent.length > 0; sent = this.says('appendEntries')) {
      for (const { to, term, round, prevLogIndex, entries: more } of sent) {
        const comparedIndex = prevLogIndex + more.length;
        if (followers.includes(to))
          this.hears(to, {
            kind: 'appendEntriesResponse',
            term,
            round,
            rejected: false,
            comparedIndex,
            index: comparedIndex,
          });
      }
    }
    return this;
  }

  /** The terms of its log, as its disk has them. */
  get log(): string {
    return readingOf([this.host.files.get(segmentFile(1))]).terms;
  }

  /** Who votes, as its disk has it. */
  get voters(): VoterSets {
    const reader = new RoomsDiskReader(1, this.#firstVoters);
    const bytes = this.host.files.get(segmentFile(1))!;
    reader.changed(segmentFile(1), 0, bytes.length, bytes);
    return reader.votersAt(reader.head() ?? { log: 's1', epoch: 0, index: 0 });
  }

  /** How far it knows the log to be committed. */
  get commit(): number {
    const earlier = this.host.sent.splice(0);
    this.receive(gateway, { kind: 'memberships', clients: [] });
    const [visited] = this.says('membershipsResponse');
    this.host.sent.push(...earlier);
    return visited!.index;
  }

  /** The terms in which it has led. */
  get led(): readonly number[] {
    return this.host.log.flatMap((line) => Number(/^observe becameLeader 1 (\d+)$/.exec(line)?.[1] ?? []) || []);
  }
}
