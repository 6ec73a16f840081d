/**
 * A leader's view of its followers (`nextIndex` and `matchIndex` in Raft, figure 2), and what it sends them. Entries
 * are pipelined, a few packets ahead of the acknowledgements. After a rejection the leader probes with empty appends
 * until the logs match, then continues from there.
 */
import { defined } from '../../../base/assert.ts';
import type { NodeId } from '../../../contract/index.ts';
import type { LogEntry } from '../state/entry.ts';
import { snapshotFile } from '../storage/files.ts';
import type { PacketOf } from '../wire/packets.ts';
import type { ReplicaState } from './replica-state.ts';

interface Progress {
  /** The follower has the log on disk up to here. Invariant: match <= sent. */
  match: number;
  /** Entries were sent up to here: `nextIndex - 1`. While probing: the index that the follower is asked about. */
  sent: number;
  isProbing: boolean;
  /** Its next entries are being read from disk. */
  isReadingDisk: boolean;
  /** The highest round that it has answered, and the time of its last answer. */
  round: number;
  heardUs: number;
}

export class ProgressTracker {
  readonly #replica: ReplicaState;
  readonly #progress = new Map<NodeId, Progress>();
  /** For followers whose next entry is only in the snapshot. */
  readonly snapshots: SnapshotSender;
  #round = 0;
  #sentThrough: number;
  /** The last append. Most followers get the same one. */
  #last: PacketOf<'appendEntries'> | undefined;
  /** `round` at the last heartbeat. */
  #roundAtHeartbeat = 0;

  constructor(replica: ReplicaState) {
    this.#replica = replica;
    this.snapshots = new SnapshotSender(replica);
    this.#sentThrough = replica.log.last;
    for (const node of replica.peers) this.#progressOf(node);
  }

  /** Entries up to here may be sent; later ones wait for the next batch. */
  get sentThrough(): number {
    return this.#sentThrough;
  }

  /**
   * Counts the rounds. A round is one append to each follower. A read waits until a majority has answered a new one.
   */
  get round(): number {
    return this.#round;
  }

  sendAll(): void {
    this.#sentThrough = this.#replica.log.last;
    this.sendRound();
  }

  /** Sends each follower its next entries, or an empty append. */
  sendRound(): void {
    this.#round++;
    for (const node of this.#replica.peers) this.#send(node, this.#progressOf(node));
  }

  /**
   * Repeats the current round. Skips followers that have all entries and have answered a round that began since the
   * last heartbeat.
   */
  sendHeartbeat(): void {
    const hasNewRound = this.#round > this.#roundAtHeartbeat;
    this.#roundAtHeartbeat = this.#round;
    for (const node of this.#replica.peers) {
      const progress = this.#progressOf(node);
      const isCurrent = progress.round === this.#round && progress.match >= this.#sentThrough;
      if (!hasNewRound || !isCurrent) this.#send(node, progress);
    }
  }

  matches(node: NodeId, index: number): boolean {
    return (this.#progress.get(node)?.match ?? 0) >= index;
  }

  /** The node with the longest matching log; 0 if none has any. */
  mostUpToDate(nodes: readonly NodeId[]): NodeId {
    let farthest = 0;
    for (const node of nodes) {
      const match = this.#progress.get(node)?.match ?? 0;
      if (match > (this.#progress.get(farthest)?.match ?? 0)) farthest = node;
    }
    return farthest;
  }

  hasAnsweredRound(node: NodeId, round: number): boolean {
    return (this.#progress.get(node)?.round ?? 0) >= round;
  }

  heardWithin(node: NodeId, us: number): boolean {
    const heardUs = this.#progress.get(node)?.heardUs;
    return heardUs !== undefined && this.#replica.host.monotonicUs() - heardUs < us;
  }

  /**
   * The logs match up to `comparedIndex`, and the follower has them on disk up to `index`. If `rejected`, they differ
   * at `comparedIndex`, and the leader should continue after `index`.
   */
  onAppendResponse(from: NodeId, { round, rejected, comparedIndex, index }: PacketOf<'appendEntriesResponse'>): void {
    const progress = this.#progress.get(from);
    if (progress === undefined) return;
    progress.heardUs = this.#replica.host.monotonicUs();
    progress.round = Math.max(progress.round, round);
    if (rejected) {
      // Ignores repeated rejections: only the first one counts, or while probing the one for the probed index.
      if (
        comparedIndex > progress.sent ||
        comparedIndex < progress.match ||
        (progress.isProbing && comparedIndex !== progress.sent)
      )
        return;
      // The follower may have lost entries that it had acknowledged.
      progress.match = Math.min(progress.match, index);
      progress.isProbing = true;
      progress.sent = Math.max(progress.match, Math.min(index, comparedIndex - 1));
      if (comparedIndex === this.#replica.log.base.index) this.snapshots.offer(from);
      else this.#send(from, progress);
      return;
    }
    const { log, options } = this.#replica;
    options.rules.assert(index <= log.last, 'a follower acknowledges only entries that the leader has');
    progress.match = Math.max(progress.match, index);
    if (comparedIndex >= progress.sent) {
      progress.sent = comparedIndex;
      progress.isProbing = false;
    }
    // Never an empty append here: leader and follower would answer each other for ever.
    if (!options.rules.mayContinue(this.#maySendEntries(progress))) return;
    const entries = this.#nextEntries(from, progress);
    if (entries !== undefined) this.#append(from, progress, entries);
  }

  #maySendEntries({ isReadingDisk, isProbing, match, sent }: Progress): boolean {
    const { append: maxPerPacket, pipeline: maxPackets } = this.#replica.options.settings;
    return !isProbing && !isReadingDisk && sent < this.#sentThrough && sent - match < maxPerPacket * maxPackets;
  }

  /** A new follower is probed at the end of the leader's log. */
  #progressOf(node: NodeId): Progress {
    let progress = this.#progress.get(node);
    if (progress === undefined) {
      const { host, log } = this.#replica;
      const fresh = { match: 0, sent: log.last, isProbing: true, isReadingDisk: false };
      progress = { round: 0, heardUs: host.monotonicUs(), ...fresh };
      this.#progress.set(node, progress);
    }
    return progress;
  }

  /** Sends the next entries, or an empty append. */
  #send(node: NodeId, progress: Progress): void {
    this.#append(node, progress, this.#nextEntries(node, progress) ?? []);
  }

  /** The entries to send now, none for a probe; undefined if they are first read from disk. */
  #nextEntries(node: NodeId, progress: Progress): readonly LogEntry[] | undefined {
    const { log, options } = this.#replica;
    if (progress.sent < log.base.index) {
      // The log does not have the next entry any more. Probes at the snapshot's end.
      progress.sent = log.base.index;
      progress.isProbing = true;
    }
    const after = progress.sent;
    const { append: maxPerPacket } = options.settings;
    const upTo = this.#maySendEntries(progress) ? Math.min(this.#sentThrough, after + maxPerPacket) : after;
    const entries = log.cachedEntries(after, upTo);
    if (entries === undefined) this.#read(node, progress, upTo);
    return entries;
  }

  /** Reads old entries from disk, and sends them. */
  #read(node: NodeId, progress: Progress, upTo: number): void {
    const { hardState, log } = this.#replica;
    const { sent: after } = progress;
    const { term } = hardState;
    progress.isReadingDisk = true;
    const indexes = Array.from({ length: upTo - after }, (_, nth) => after + 1 + nth);
    log.read(indexes, (entries) => {
      progress.isReadingDisk = false;
      if (entries === undefined || hardState.term !== term || progress.isProbing || progress.sent !== after) return;
      this.#append(node, progress, entries);
    });
  }

  #append(node: NodeId, progress: Progress, entries: readonly LogEntry[]): void {
    const { hardState, commitIndex, host, log, options } = this.#replica;
    options.rules.assert(progress.match <= progress.sent, 'matchIndex < nextIndex');
    const prevLogIndex = progress.sent;
    const round = this.#round;
    progress.sent += entries.length;
    const last = this.#last;
    // Within a term, a leader's entries never change.
    const isSame = last?.prevLogIndex === prevLogIndex && last.entries.length === entries.length;
    if (!isSame || last.round !== round || last.leaderCommit !== commitIndex) {
      const prevLogTerm = log.termAt(prevLogIndex) ?? 0;
      const { group } = options;
      this.#last = {
        group,
        kind: 'appendEntries',
        term: hardState.term,
        round,
        prevLogIndex,
        prevLogTerm,
        leaderCommit: commitIndex,
        entries,
      };
    }
    host.send(node, defined(this.#last, 'the packet'));
  }
}

/** An unanswered chunk is retransmitted after this many heartbeats. */
const retryHeartbeats = 3;

interface SentChunk {
  readonly index: number;
  readonly from: number;
  readonly atUs: number;
}

/** Sends the leader's snapshot chunk by chunk. A newer snapshot starts over. */
class SnapshotSender {
  readonly #replica: ReplicaState;
  readonly #sent = new Map<NodeId, SentChunk>();

  constructor(replica: ReplicaState) {
    this.#replica = replica;
  }

  /** The node needs entries that only the snapshot has. */
  offer(node: NodeId): void {
    const { host, log, options } = this.#replica;
    const sent = this.#sent.get(node);
    if (sent?.index !== log.base.index) this.#send(node, 0);
    else if (host.monotonicUs() - sent.atUs > retryHeartbeats * options.settings.heartbeatUs)
      this.#send(node, sent.from);
  }

  /** The node has everything before byte `nextOffset`, or it had the whole snapshot and found it corrupt. */
  onChunkResponse(node: NodeId, { index, nextOffset, isValid }: PacketOf<'snapshotChunkResponse'>): void {
    const { log } = this.#replica;
    const sent = this.#sent.get(node);
    if (sent?.index !== index || index !== log.base.index) return;
    if (!isValid) log.checkSnapshot();
    // Ignores repeated and late answers.
    if (nextOffset !== sent.from && nextOffset < log.snapshotBytes) this.#send(node, nextOffset);
  }

  #send(node: NodeId, from: number): void {
    const { host, log, options } = this.#replica;
    const { index } = log.base;
    const { snapshotBytes: sizeBytes } = log;
    this.#sent.set(node, { index, from, atUs: host.monotonicUs() });
    const length = Math.min(options.settings.chunkBytes, sizeBytes - from);
    host.disk.read(snapshotFile(index), from, length, (error, bytes) => {
      if (error === undefined) this.#replica.send(node, { kind: 'snapshotChunk', index, sizeBytes, from, bytes });
    });
  }
}
