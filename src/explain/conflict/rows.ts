/**
 * Selects the events that get a row in the table of a conflict. No rule reads the name of a field or of a packet. A
 * protocol may report no leaders, but elections and recoveries use kinds of packets that are rare in its traffic.
 */
import { groupBy } from '../../base/lists.ts';
import { isObservation, packetOf } from '../../simulator/index.ts';
import type { HopGraph } from '../graph/hop-graph.ts';
import { stateChanges } from '../trace/state-changes.ts';
import type { Conflict } from './conflict.ts';
import {
  byIndex,
  handlerOf,
  isInterruption,
  isLate,
  originIndexOf,
  sendOf,
  type TransitionHistory,
} from './history.ts';

const maxRows = 16;
/** Of one rule, so that many elections leave room for a restart. */
const maxPerRule = 3;
/** The share of the kinds of packets that count as rare. */
const rareShare = 2 / 3;

/** Returns one trace index for each row, the most important first. */
export function rowsOf(graph: HopGraph, conflict: Conflict): readonly number[] {
  const events = new ReplicaEvents(graph, conflict);
  return groupBy(byPriority(events, conflict), (index) => events.rowOf(index))
    .slice(0, maxRows)
    .map((same) => Math.max(...same));
}

function byPriority(events: ReplicaEvents, { rivals, lastIndex }: Conflict): readonly number[] {
  const commits = rivals.length === 0 ? events.rivalElections() : rivals.flatMap((rival) => rival.commitIndex ?? []);
  const proposals = rivals.flatMap(({ gains }) => indicesOf(gains.slice(0, 1)));
  const losses = rivals.flatMap((rival) => indicesOf(rival.losses)).slice(0, maxPerRule - 1);
  const anchors = [...commits.toReversed(), ...losses, ...proposals];
  const core = [
    lastIndex,
    ...anchors,
    ...commits.flatMap((index) => events.lastChange(index)),
    ...rivals.flatMap(({ gains, commitIndex = lastIndex }) => events.lastOf(gains, commitIndex)),
  ];
  const leaders = anchors.flatMap((anchor) => events.elections.findLast((index) => index <= anchor) ?? []);
  const lateSends = [...core, ...leaders].flatMap((index) => events.lateSendOf(index));
  const firstIndex = Math.min(...core, ...lateSends);
  const isDuring = (index: number) => index >= firstIndex;
  const leadUps = [...anchors, ...anchors.flatMap((index) => events.sendOf(index))].map((index) =>
    events.rare.flatMap((ofKind) => events.lastOf(ofKind, index)).filter(isDuring),
  );
  const restarts = events.abruptRestarts(firstIndex);
  return [
    ...core,
    ...leaders,
    ...lateSends,
    ...losses.flatMap((index) => events.beforeCrashOf(index)),
    ...events.forgetfulRestarts(Math.max(firstIndex, ...proposals)).slice(0, maxPerRule - 1),
    ...leadUps.flatMap((indices) => indices.slice(0, 1)),
    ...events.elections.filter(isDuring).slice(0, maxPerRule),
    ...restarts.slice(0, maxPerRule - 1).flatMap((index) => [...events.beforeCrashOf(index), index]),
    ...events.elections.filter(isDuring),
  ];
}

function indicesOf(transitions: TransitionHistory): readonly number[] {
  return transitions.map(({ index }) => index);
}

/** Queries about the replicas, up to the end of the conflict. They take and return trace indices. */
class ReplicaEvents {
  readonly elections: readonly number[];
  readonly restarts: TransitionHistory;
  /** The changes of state that each rare kind of packet has caused, with the rarest kind first. */
  readonly rare: readonly TransitionHistory[];
  readonly #graph: HopGraph;
  readonly #transitions: TransitionHistory;

  constructor(graph: HopGraph, { histories, lastIndex }: Conflict) {
    this.#graph = graph;
    this.#transitions = histories.flat().sort(byIndex);
    const replicas = new Set(this.#transitions.map(({ node }) => node));
    this.elections = graph.entries
      .slice(0, lastIndex + 1)
      .flatMap((entry, index) => (isObservation(entry, 'becameLeader') && replicas.has(entry.node) ? index : []));
    this.restarts = this.#transitions.filter(({ crash }) => crash !== undefined);
    this.rare = rareChangesOf(graph, this.#transitions);
  }

  /** The elections for the same shard and epoch as the last one. */
  rivalElections(): readonly number[] {
    const byEpoch = groupBy(this.elections.toReversed(), (index) => String(this.#graph.at(index).detail));
    return byEpoch[0]?.toReversed() ?? [];
  }

  /** Those of the transitions that are at the entry's node, up to the entry's event. */
  atNodeOf(transitions: TransitionHistory, index: number): readonly number[] {
    const { node, event } = this.#graph.at(index);
    const endIndex = this.#graph.endOf(event);
    return indicesOf(transitions.filter((each) => each.node === node && each.index < endIndex));
  }

  lastOf(transitions: TransitionHistory, index: number): readonly number[] {
    return this.atNodeOf(transitions, index).slice(-1);
  }

  lastChange(index: number): readonly number[] {
    return this.lastOf(this.#transitions, index);
  }

  /** The send of the packet that led to the entry, if a replica has sent it. */
  sendOf(index: number): readonly number[] {
    const sendIndex = sendOf(this.#graph, index);
    return sendIndex === undefined || this.lastChange(sendIndex).length === 0 ? [] : [sendIndex];
  }

  /** A late packet speaks for a state that its sender may have left. */
  lateSendOf(index: number): readonly number[] {
    return isLate(this.#graph, index) ? this.sendOf(index) : [];
  }

  /** For a restart, the last thing that the previous process did. */
  beforeCrashOf(index: number): readonly number[] {
    const crash = this.restarts.find((restart) => restart.index === index)?.crash;
    if (crash === undefined) return [];
    if (isInterruption(this.#graph.at(crash.index))) return [crash.index];
    return this.atNodeOf(this.#transitions, crash.index).slice(-2, -1);
  }

  /** The restarts of processes that were active from the entry on. A crash soon after a change comes first. */
  abruptRestarts(firstIndex: number): readonly number[] {
    const graph = this.#graph;
    const gaps = this.restarts.flatMap(({ index, crash }) => {
      const [last = 0] = this.beforeCrashOf(index);
      const wasActive = last >= firstIndex && !indicesOf(this.restarts).includes(last);
      return crash && wasActive ? { index, idleUs: graph.timeOf(crash.index) - graph.timeOf(last) } : [];
    });
    return gaps.sort((one, other) => one.idleUs - other.idleUs).map(({ index }) => index);
  }

  /** For each field that restarts change, one of them near the entry. The fields that they change rarely come first. */
  forgetfulRestarts(nearIndex: number): readonly number[] {
    const changes = this.restarts.flatMap(({ index, state, crash }) =>
      stateChanges(crash?.state, state).map(({ path }) => ({ index, path })),
    );
    const ofFields = groupBy(changes, ({ path }) => path).toSorted((one, other) => one.length - other.length);
    return [...new Set(ofFields.map((same) => (same.findLast(({ index }) => index < nearIndex) ?? same[0]).index))];
  }

  /** Identifies the entry's row. A report that has only waited for the disk shares the row of its change of state. */
  rowOf(index: number): number {
    const graph = this.#graph;
    const [change = index] = this.lastChange(index);
    return graph.at(originIndexOf(graph, change) === originIndexOf(graph, index) ? change : index).event;
  }
}

function rareChangesOf(graph: HopGraph, transitions: TransitionHistory): readonly TransitionHistory[] {
  const kinds = graph.entries.flatMap(({ what, detail }) => (what === 'receive' ? detail.kind : []));
  const counts = new Map(groupBy(kinds, (kind) => kind).map((same) => [same[0], same.length]));
  const changes = transitions.flatMap((transition) => {
    const packet = packetOf(graph.at(handlerOf(graph, transition.index)));
    return packet === undefined ? [] : { ...transition, packet: packet.kind, count: counts.get(packet.kind) ?? 0 };
  });
  const groups = groupBy(changes, ({ packet }) => packet).toSorted(([one], [other]) => one.count - other.count);
  return groups.slice(0, Math.round(groups.length * rareShare));
}
