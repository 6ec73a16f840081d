/**
 * Mutants of the protocol, most of them bugs from other systems. Each replaces a rule, or wraps the processes of a
 * role. The summaries cite the original reports.
 */
import {
  type Disk,
  type Host,
  type MessageId,
  type Mutant,
  type NodeId,
  type NodeSpec,
  type Observer,
  type Process,
  type Protocol,
  type RoomId,
  whenStarted,
} from '../../contract/index.ts';
import type { GatewayIdAndEpoch } from './gateway/clients.ts';
import {
  forgetsRenames,
  ignoresSyncErrors,
  ignoresWriteErrors,
  readsErrorsAsEmpty,
  repeatsSyncs,
  skipsEqualWrites,
} from './mutant-disks.ts';
import { correctRules, type Rules } from './state/rules.ts';
import type { PacketOf, RaftChatPacket } from './wire/packets.ts';

type Boot = (host: Host<RaftChatPacket>) => Process<RaftChatPacket>;

interface MutantEntry extends Pick<Mutant<RaftChatPacket>, 'summary'> {
  /** The bug must violate at least one of these guarantees. Default: `lossProperties`. */
  readonly breaks?: readonly string[];
  readonly rules?: Partial<Rules>;
  /** Wraps the processes of a role. */
  readonly wrap?: readonly [role: NodeSpec['role'], (boot: Boot) => Boot];
}

const lossProperties = ['persisted', 'all-or-nothing', 'ordered'];

const table: Readonly<Record<string, MutantEntry>> = {
  'ack-before-sync': {
    summary: 'Written entries count as durable before they are synced (nats-server#7564).',
    rules: { leaderMatchIndex: (_durable, last) => last, followerMatchIndex: (verified) => verified },
  },
  'rename-without-directory-sync': {
    summary: 'The name of a new segment is not made durable (etcd#6368).',
    rules: { needsDirectorySync: () => false },
  },
  'term-and-vote-apart': {
    summary:
      'Term and vote are written one after the other, and the vote is sent after the first write (hashicorp/raft#661).',
    breaks: ['one-leader', ...lossProperties],
    rules: {
      hardStateToWrite: (current, saved) => (saved?.term === current.term ? current : { ...current, vote: 0 }),
      isTermAndVoteDurable: (saved, { term }) => saved?.term === term,
    },
  },
  'vote-before-sync': {
    summary: 'A vote is sent before it is durable (robustmq PR#2039).',
    breaks: ['one-leader', ...lossProperties],
    rules: { isTermAndVoteDurable: () => true },
  },
  'bad-frame-is-end': {
    summary: 'A damaged frame in the middle of the log is taken for its end (harper#2016).',
    rules: { isTornTail: () => true },
  },
  'append-after-torn-tail': {
    summary: 'A torn write stays in the log, and new batches follow it (fak#11857).',
    rules: { nextBatchOffset: (_validEnd, sizeBytes) => sizeBytes, isTornTail: () => true },
  },
  'late-completion-confirms': {
    summary: 'A completed sync confirms entries that have replaced the synced ones (ra#516).',
    rules: { isSyncCurrent: () => true },
  },
  'epoch-before-history': {
    summary: 'A candidate reports its current term instead of its last entry’s (ZOOKEEPER-4643).',
    rules: { candidateLogEnd: ({ index }, term) => ({ index, term }) },
  },
  'keeps-uncommitted-tail': {
    summary: 'A follower keeps entries that conflict with the leader’s (ZOOKEEPER-1154).',
    rules: { conflicts: () => false },
  },
  'state-kept-over-election': {
    summary: 'A leader applies uncommitted entries, and keeps their effect when it is deposed (ZOOKEEPER-2845).',
    rules: { leaderApplyIndex: (committed, durable) => Math.max(committed, durable) },
  },
  'commit-unverified-tail': {
    summary:
      'A commit index is applied to entries that the append did not verify (copycat#265, ra#508, scylladb#9965).',
    rules: {
      followerCommitIndex: (commit, leaderCommit, _verified, last) => Math.max(commit, Math.min(leaderCommit, last)),
    },
  },
  'commit-older-term-by-count': {
    summary: 'Entries of earlier terms are committed by counting copies (CCF#5674; Raft, figure 8).',
    rules: { mayCommitByCounting: () => true },
  },
  'stale-append-truncates': {
    summary: 'A late append truncates the entries after it (akka-entity-replication#152).',
    rules: { conflicts: (own, _appended, isCommitted) => own !== undefined && !isCommitted },
  },
  'fresh-by-empty-log': {
    summary: 'A log that is completely covered by a snapshot ends in term 0 (NuRaft#668).',
    rules: { voterLogEnd: (last, isCoveredBySnapshot) => (isCoveredBySnapshot ? { ...last, term: 0 } : last) },
  },
  'log-under-snapshot': {
    summary: 'Old entries stay after a received snapshot, and count as the leader’s (openraft#753).',
    rules: {
      keepsSuffix: () => true,
      verifiedThrough: (end, last, followsSnapshot) => (followsSnapshot ? last : end),
    },
  },
  // A joint configuration would hide this bug, so the mutant does without it.
  'config-before-own-term': {
    summary: 'A leader changes the voters in one step, before it has committed anything (Ongaro on raft-dev, 2015).',
    rules: { mayChangeVoters: () => true, transitionalVoters: (_voters, wanted) => [wanted] },
  },
  'failover-forgets': {
    summary: 'A new leader begins with an empty state (redisraft#14).',
    rules: { initialLeaderState: (_applied, fresh) => fresh() },
  },
  'change-without-joint': {
    summary: 'New voters replace the old ones in one step, without a joint configuration.',
    breaks: ['one-leader', 'all-or-nothing', 'persisted', 'ordered'],
    rules: { transitionalVoters: (_voters, wanted) => [wanted] },
  },
  'one-majority-while-joint': {
    summary: 'While a change of voters is joint, the new majority decides alone.',
    breaks: ['all-or-nothing', 'persisted', 'one-leader', 'ordered'],
    rules: {
      isQuorum: (sets, agrees) => sets.slice(-1).every((voters) => voters.filter(agrees).length * 2 > voters.length),
    },
  },
  'change-upon-change': {
    summary: 'Voters are changed before the last change is committed.',
    breaks: ['one-leader', 'all-or-nothing', 'persisted', 'ordered'],
    rules: { mayChangeVoters: () => true },
  },
  'read-without-no-op': {
    summary: 'A leader answers reads before it knows what is committed (redisraft PR#22).',
    breaks: ['no-stale-reads'],
    rules: { knowsCommitIndex: () => true },
  },
  'staged-id-acknowledges': {
    summary: 'A repeated request is acknowledged before it is committed (nats-server PR#6415).',
    rules: { committedThrough: (applied, proposed) => Math.max(applied, proposed) },
  },
  'sessions-not-in-snapshot': {
    summary: 'A replica that restarts from a snapshot forgets which requests were applied (nats-server#3272).',
    breaks: ['exactly-once'],
    rules: { lastRequestInSnapshot: () => 0, isNext: (number, last) => number > last },
  },
  'dedupe-per-server': {
    summary: 'Only the server that received a request first recognises its repetition (mattermost PR#10006).',
    breaks: ['exactly-once'],
    rules: { lastKnownRequest: (_applied, proposed) => proposed, isNext: () => true },
  },
  'new-id-on-resend': {
    summary: 'A request that is repeated over a new connection gets a new number (element-ios#512).',
    breaks: ['exactly-once'],
    rules: { mayReplaceSession: () => true },
  },
  'numbers-used-again': {
    summary: 'A returning client numbers its requests from 1 in its old session, so they count as repetitions.',
    breaks: ['persisted', 'exactly-once', 'all-or-nothing'],
    // Also disables the comparison of request hashes, which would show that the requests are new.
    rules: { sessionAfter: (former) => former, isSameDigest: () => true },
  },
  'fetch-before-subscribe': {
    summary: 'Messages that arrive during a client’s membership lookup are lost (Rocket.Chat.ReactNative#7547).',
    breaks: ['all-or-nothing'],
    // The gateway drops the effects that arrive while it looks up the client's rooms.
    rules: { effectsSince: () => [] },
  },
  'resume-from-newest': {
    summary: 'A client resumes after the newest message that it has received, gaps or not (mattermost PR#3836).',
    breaks: ['all-or-nothing'],
    rules: { resumeCursor: (_delivered, newest) => newest },
  },
  'short-page-is-end': {
    summary: 'A client takes the end of a page for the end of the room (matrix sliding-sync#56).',
    breaks: ['all-or-nothing'],
    rules: { cursorAfterPage: (_lastOfPage, head) => head },
  },
  'old-link-delivers': {
    summary: 'A client accepts packets of its earlier connections (centrifuge-go PR#150).',
    breaks: ['exactly-once', 'ordered'],
    wrap: ['client', acceptsStaleConnection],
  },
  'two-links-share': {
    summary: 'Messages are split between a client’s old and new connection (cometd#511).',
    breaks: ['all-or-nothing'],
    wrap: ['gateway', mixesConnections],
  },
  'drop-when-full': {
    summary: 'Messages that a slow reader has no room for are dropped (tinode/chat#514).',
    breaks: ['all-or-nothing'],
    rules: { resumePoint: (_acknowledged, head) => head },
  },
  'votes-for-stale-logs': {
    summary: 'A replica votes without comparing the candidate’s log with its own.',
    rules: { isUpToDate: () => true },
  },
  'counts-before-own-sync': {
    summary: 'The leader counts its own copy of an entry before it is synced.',
    rules: { leaderMatchIndex: (_durable, last) => last },
  },
  'acknowledges-before-sync': {
    summary: 'A follower acknowledges entries before they are synced.',
    rules: { followerMatchIndex: (verified) => verified },
  },
  'applies-repeats': {
    summary: 'A repeated request is applied again.',
    breaks: ['exactly-once'],
    rules: { isNext: (number, last) => number <= last + 1 },
  },
  'ignores-sync-error': {
    summary: 'A failed sync is taken for a good one (postgres fsyncgate, 2018).',
    wrap: ['replica', onDisk(ignoresSyncErrors)],
  },
  'syncs-again': {
    summary: 'A failed sync is repeated until it succeeds, and the bytes are gone (Rebello et al., ATC 2020).',
    wrap: ['replica', onDisk(repeatsSyncs)],
  },
  'ignores-write-error': {
    summary: 'A failed write is taken for a good one, and synced.',
    wrap: ['replica', onDisk(ignoresWriteErrors)],
  },
  'believes-the-cache': {
    summary:
      'A replica that restarts finds bytes in the cache that a failed sync has dropped, and takes them for durable.',
    wrap: ['replica', onDisk(skipsEqualWrites)],
  },
  'unreadable-is-empty': {
    summary: 'A file that cannot be read is taken for an empty one.',
    wrap: ['replica', onDisk(readsErrorsAsEmpty)],
  },
  'snapshot-without-directory-sync': {
    summary: 'Old files are removed before the name of the snapshot that replaces them is durable.',
    breaks: ['liveness', ...lossProperties],
    wrap: ['replica', onDisk(forgetsRenames)],
  },
  'nonce-from-wall-clock': {
    summary: 'A client identifies its process by the time of its start, and a stopped clock gives the same time twice.',
    breaks: ['persisted', 'exactly-once', 'all-or-nothing'],
    wrap: ['client', withComputedRandom('nonce', (host) => (host.wallClockUs() % 2 ** 31) / 2 ** 31)],
    rules: { isSameDigest: () => true },
  },
  'nonce-outlives-process': {
    summary: 'A client that restarts counts from 1 again in the session of the process before it.',
    breaks: ['persisted', 'exactly-once', 'all-or-nothing'],
    wrap: ['client', withComputedRandom('nonce', () => 0.5)],
    rules: { isSameDigest: () => true },
  },
  'expires-by-wall-clock': {
    summary: 'A client reports a message as rejected after 30 s by its wall clock, but the message is committed.',
    breaks: ['all-or-nothing'],
    wrap: ['client', expiresByWallClock],
  },
  'takes-former-answer': {
    summary: 'A client accepts a response that was sent to its process before the restart.',
    breaks: ['persisted', 'all-or-nothing', 'liveness'],
    wrap: ['client', acceptsStaleResponses],
    rules: { isSameDigest: () => true },
  },
  'old-link-acknowledges': {
    summary: 'A gateway counts what a client acknowledged under a former connection, or before it restarted.',
    breaks: ['all-or-nothing'],
    wrap: ['gateway', acceptsStaleAcks],
  },
  'gateway-numbers-repeat': {
    summary:
      'A restarted gateway reuses the id of its previous process (the quiet time of RFC 9293 prevents that in TCP).',
    breaks: ['persisted', 'all-or-nothing', 'liveness', 'bounded-latency'],
    wrap: ['gateway', withComputedRandom('gatewayId', () => 0.5)],
  },
  'late-page-follows': {
    summary: 'A page that comes late is taken for the one that was asked for last.',
    breaks: ['ordered', 'all-or-nothing', 'persisted'],
    wrap: ['gateway', mixesUpPages],
  },
  'waits-for-everyone': {
    summary: 'An entry is committed once every voter holds it.',
    breaks: ['liveness'],
    rules: { isQuorum: (sets, agrees) => sets.every((voters) => voters.every(agrees)) },
  },
  'waits-for-lost-entries': {
    summary: 'A damaged replica waits for a candidate with all that it has lost, even if nobody else ever had it.',
    breaks: ['liveness'],
    rules: { isInEveryQuorum: () => false },
  },
  'answers-every-response': {
    summary:
      'A leader answers each response with another append, even an empty one; duplicated packets circulate for ever.',
    breaks: ['contract', 'liveness'],
    rules: { mayContinue: () => true },
  },
  'change-never-ends': {
    summary: 'A change of voters starts again when it is complete, and fills the log with configurations.',
    breaks: ['contract'],
    rules: { continuesChange: () => true },
  },
  'drops-second-command': {
    summary: 'A replica drops a change of voters while its previous one is in progress.',
    breaks: ['commands-applied'],
    rules: { queuedChange: () => [] },
  },
  'old-voters-after-change': {
    summary: 'The first voters commit entries, even after the voters have changed.',
    rules: { votersAt: (configurations) => configurations.at(0).sets },
  },
};

/** The mutants, by name. `raftChatWith` builds the protocol with the given rules. */
export function mutants(
  raftChatWith: (rules: Rules) => Protocol<RaftChatPacket>,
): Readonly<Record<string, Mutant<RaftChatPacket>>> {
  const asMutant = ({ breaks = lossProperties, rules, wrap, ...described }: MutantEntry): Mutant<RaftChatPacket> => ({
    ...described,
    breaks,
    apply(protocol) {
      const { layout } = raftChatWith({ ...correctRules, assert: () => {}, ...rules });
      if (wrap === undefined) return { ...protocol, layout };
      const [role, wrapBoot] = wrap;
      const wrapSpec = (spec: NodeSpec<RaftChatPacket>) =>
        spec.role === role ? { ...spec, boot: wrapBoot((host) => whenStarted(host, spec.boot(host))) } : spec;
      return { ...protocol, layout: (topology) => layout(topology).map(wrapSpec) };
    },
  });
  return Object.fromEntries(Object.entries(table).map(([name, entry]) => [name, asMutant(entry)]));
}

/** A client that accepts pages of its former connections as the next messages, whatever they contain. */
function acceptsStaleConnection(boot: Boot): Boot {
  return (host) => {
    const lastDelivered = new Map<RoomId, number>();
    let epoch: GatewayIdAndEpoch = { gatewayId: 0, connectionEpoch: 0 };
    const delivered: Observer['delivered'] = (room, position, message) => {
      lastDelivered.set(room, position);
      host.observe.delivered(room, position, message);
    };
    const inner = boot({ ...host, observe: { ...host.observe, delivered } });
    const asNextPage = (packet: PacketOf<'page'>): RaftChatPacket => {
      const from = (lastDelivered.get(packet.page.room) ?? packet.page.from - 1) + 1;
      return { ...packet, ...epoch, page: { ...packet.page, from } };
    };
    return withReceive(inner, (from, packet) => {
      if (packet.kind === 'helloResponse')
        epoch = { gatewayId: packet.gatewayId, connectionEpoch: packet.connectionEpoch };
      const isFormer =
        packet.kind === 'page' &&
        (packet.gatewayId !== epoch.gatewayId || packet.connectionEpoch < epoch.connectionEpoch);
      inner.receive(from, isFormer ? asNextPage(packet) : packet);
    });
  };
}

/** A gateway that sends every second page to a client's former connection, and never repeats one. */
function mixesConnections(boot: Boot): Boot {
  return (host) => {
    const connections = new Map<number, { former: number; newest: number; pageCount: number }>();
    const inner = boot({
      ...host,
      send: (to, packet) => {
        const known = connections.get(to);
        const isForFormer =
          packet.kind === 'page' && known !== undefined && known.former > 0 && ++known.pageCount % 2 === 0;
        host.send(to, isForFormer ? { ...packet, connectionEpoch: 0 } : packet);
      },
    });
    return withReceive(inner, (from, packet) => {
      if (packet.kind === 'hello') {
        const known = connections.get(from);
        if (known === undefined) connections.set(from, { former: 0, newest: packet.connectionNumber, pageCount: 0 });
        else if (packet.connectionNumber > known.newest)
          connections.set(from, { former: known.newest, newest: packet.connectionNumber, pageCount: 0 });
      }
      // Drops requests for retransmission.
      if (packet.kind !== 'ack' || !packet.needsRetransmission) inner.receive(from, packet);
    });
  };
}

/** A process whose disk is wrapped by `wrapDisk`. */
function onDisk(wrapDisk: (disk: Disk) => Disk): (boot: Boot) => Boot {
  return (boot) => (host) => boot({ ...host, disk: wrapDisk(host.disk) });
}

/** A process that does not draw the random number `name`, but computes it. The result is at least 0 and below 1. */
function withComputedRandom(name: string, compute: (host: Host<RaftChatPacket>) => number): (boot: Boot) => Boot {
  return (boot) => (host) =>
    boot({ ...host, random: (drawn) => (drawn === name ? compute(host) : host.random(drawn)) });
}

/** A client that reports a message as rejected once it has waited for 30 s by the wall clock. */
function expiresByWallClock(boot: Boot): Boot {
  return (host) => {
    const waiting = new Map<MessageId, { readonly room: RoomId; readonly fromUs: number }>();
    const broadcast: Observer['broadcast'] = (room, messageId) => {
      waiting.set(messageId, { room, fromUs: host.wallClockUs() });
      host.observe.broadcast(room, messageId);
    };
    const outcome: Observer['outcome'] = (room, messageId, ...rest) => {
      if (waiting.delete(messageId)) host.observe.outcome(room, messageId, ...rest);
    };
    const inner = boot({ ...host, observe: { ...host.observe, broadcast, outcome } });
    return withReceive(inner, (from, packet) => {
      for (const [messageId, { room, fromUs }] of waiting) {
        if (host.wallClockUs() - fromUs > 30_000_000) outcome(room, messageId, 'rejected', 'it waited for too long');
      }
      inner.receive(from, packet);
    });
  };
}

/** A client that accepts responses that were sent to its previous process. */
function acceptsStaleResponses(boot: Boot): Boot {
  return (host) => {
    let own = { nonce: 0, connectionNumber: 0 };
    const send: Host<RaftChatPacket>['send'] = (to, packet) => {
      if (packet.kind === 'hello') own = { nonce: packet.nonce, connectionNumber: packet.connectionNumber };
      host.send(to, packet);
    };
    const inner = boot({ ...host, send });
    return withReceive(inner, (from, packet) => {
      inner.receive(from, packet.kind === 'sessionProgress' ? { ...packet, ...own } : packet);
    });
  };
}

/** A gateway that counts what a client has acknowledged under a former connection, or before it restarted. */
function acceptsStaleAcks(boot: Boot): Boot {
  return (host) => {
    const newest = new Map<NodeId, { readonly nonce: number; readonly connectionNumber: number }>();
    const inner = boot(host);
    return withReceive(inner, (from, packet) => {
      const known = newest.get(from);
      if (
        packet.kind === 'hello' &&
        (packet.nonce !== known?.nonce || packet.connectionNumber > known.connectionNumber)
      ) {
        newest.set(from, { nonce: packet.nonce, connectionNumber: packet.connectionNumber });
      }
      inner.receive(from, packet.kind === 'ack' ? { ...packet, ...known } : packet);
    });
  };
}

/** A gateway that takes each fetched page for the one that it asked for last. */
function mixesUpPages(boot: Boot): Boot {
  return (host) => {
    const asked = new Map<RoomId, number>();
    const send: Host<RaftChatPacket>['send'] = (to, packet) => {
      if (packet.kind === 'fetch') asked.set(packet.room, packet.from);
      host.send(to, packet);
    };
    const inner = boot({ ...host, send });
    return withReceive(inner, (from, packet) => {
      const isPage = packet.kind === 'fetchResponse' && packet.items.length > 0;
      inner.receive(from, isPage ? { ...packet, from: asked.get(packet.room) ?? packet.from } : packet);
    });
  };
}

function withReceive(
  inner: Process<RaftChatPacket>,
  receive: Process<RaftChatPacket>['receive'],
): Process<RaftChatPacket> {
  return {
    receive,
    perform: (operation) => inner.perform?.(operation),
    failure: () => inner.failure?.(),
    state: () => inner.state?.(),
  };
}
