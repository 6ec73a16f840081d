/**
 * Checks at the end of a run that the servers beside peers have kept the messages through a crash. A peer has no
 * `read`, so tutti restarts a peer that has stored nothing. That peer is like a fresh client: it must deliver the claimed
 * history again, and these deliveries count as a final read. A peer with files may resume from a cursor, so it shows
 * nothing.
 */

import type { Read, RoomRecord } from '../../checker/index.ts';
import { hasServersBesidePeers } from '../../contract/groups.ts';
import type { Model, NodeId } from '../../contract/index.ts';
import { mayFail } from '../../scenario/faults/faulty-nodes.ts';
import type { SimNode } from '../../simulator/index.ts';
import type { Coroutine } from '../coroutine.ts';
import type { RecoveryOptions } from './await-recovery.ts';
import type { Recover } from './final-reads.ts';

interface PeerReplayOptions extends RecoveryOptions {
  readonly scenario: { readonly model: Pick<Model, 'failures' | 'faulty'> };
}

/** Call this only if the system has recovered. */
export function* checkPeerReplay(options: PeerReplayOptions, recover: Recover): Coroutine {
  const { simulator, checker } = options;
  if (!needsReplay(options)) return;
  const unread = new Set([...checker.messages.rooms.values()].filter(({ messages }) => messages.length > 0));
  for (const room of unread) {
    const peer = peerToRestart(room, options);
    if (peer === undefined) continue;
    const startedSeq = checker.history.eventTimes.nextSeq;
    simulator.counters.close();
    simulator.nodeControl.crash(peer.id);
    simulator.nodeControl.restart(peer.id);
    // The peer may notice only at the next message that it lacks the earlier ones.
    if (!(yield* recover())) return;
    const ownRooms = [...unread].filter(({ clients }) => clients.includes(peer.id));
    const replays = () => ownRooms.flatMap((each) => replayOf(peer.id, each, startedSeq) ?? []);
    yield* awaitReplays(replays, options);
    for (const replay of replays()) checker.history.add(replay);
    for (const each of ownRooms) unread.delete(each);
  }
}

function needsReplay({ simulator, checker, damage, guarantees, scenario }: PeerReplayOptions): boolean {
  if (!hasServersBesidePeers(simulator.participants.map(({ spec }) => spec))) return false;
  const claimsHistory = guarantees.persisted && guarantees.history !== 'none';
  const mustWork = checker.breakage === undefined && !damage?.isExceeded;
  const hasServerCrashed = checker.messages.queries.restartedServers.size > 0;
  return claimsHistory && mustWork && hasServerCrashed && scenario.model.failures === 'crash-recovery';
}

function peerToRestart(
  { clients }: Readonly<RoomRecord>,
  { simulator, scenario }: PeerReplayOptions,
): SimNode | undefined {
  const running = clients.map((id) => simulator.node(id)).filter(({ state, retired }) => state === 'up' && !retired);
  const withoutFiles = running.filter(({ disk }) => disk.isEmpty);
  return withoutFiles.find((peer) => mayFail([peer], simulator.participants, scenario.model.faulty));
}

/** Returns the peer's deliveries since its restart. Undefined if the peer has reported that it resumes from a cursor. */
function replayOf(node: NodeId, room: Readonly<RoomRecord>, startedSeq: number): Read | undefined {
  const deliveries = room.receiverOf(node)?.incarnation?.deliveries;
  if (deliveries === undefined) return undefined;
  const items = deliveries.messages().map(({ id }) => ({ message: id }));
  return { type: 'read', node, room: room.name, extent: 'final', startedSeq, items, isReplay: true };
}

/** Waits until the replays are complete. A shorter list of missing messages counts as progress. */
function* awaitReplays(replays: () => readonly Read[], { checker, wait }: PeerReplayOptions): Coroutine {
  let fewestMissing = Number.POSITIVE_INFINITY;
  yield* wait.until(() => {
    const missing = replays().reduce((sum, replay) => sum + checker.history.gapsOf(replay).expected.size, 0);
    if (missing < fewestMissing) wait.onProgress();
    fewestMissing = Math.min(fewestMissing, missing);
    return missing === 0;
  });
}
