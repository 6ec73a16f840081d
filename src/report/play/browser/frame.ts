/** Computes the state of a run at the playback cursor: the packets in flight, the active faults and the leaders. */
import { itemAt } from '../../../base/lists.ts';
import { hueOf } from '../../pictures/chats/window.ts';
import { type Flight, hasHappened, type Instant, type Scene, type SceneOutage } from '../scene.ts';

/**
 * The playback position. `atUs` is the virtual time, which is the same for all runs on the page. If several events of a
 * run happen at that time, `selected` is the diagram row of one of them; the default is the last.
 */
export interface Playhead {
  readonly atUs: number;
  readonly selected?: { readonly diagram: Scene['diagram']; readonly row: number };
}

export interface PlaybackFrame extends Instant {
  readonly scene: Scene;
  readonly row: number;
  readonly flights: readonly Flight[];
  readonly outages: readonly SceneOutage[];
}

/** The user's selection. Nodes are selected by name in all runs, while a selected packet belongs to one run. */
export interface Selection {
  readonly nodes: readonly string[];
  readonly flight?: Flight;
}

export function frameOf(scene: Scene, { atUs, selected }: Playhead): PlaybackFrame {
  const { rows } = scene.diagram;
  const isSelected = selected?.diagram === scene.diagram;
  const row = isSelected ? selected.row : rows.findLastIndex((each) => each.atUs <= atUs);
  const event = isSelected ? itemAt(rows, row).event : scene.eventTimesUs.findLastIndex((us) => us <= atUs);
  const now = { atUs, event };
  return {
    ...now,
    scene,
    row,
    flights: scene.flights.filter((flight) => hasHappened(flight, now) && atUs < flight.endUs),
    outages: scene.outages.filter((outage) => hasHappened(outage, now) && !hasHappened(outage.end, now)),
  };
}

export function hasOutage({ outages }: PlaybackFrame, node: string, kind: SceneOutage['kind']): boolean {
  return outages.some((outage) => outage.kind === kind && outage.nodes.includes(node));
}

/**
 * Protocols do not report when a leader steps down. So a node counts as leader until it crashes, or until its shard
 * elects a leader in a later epoch.
 */
export function isLeader(frame: PlaybackFrame, node: string): boolean {
  const elections = frame.scene.elections.filter((election) => hasHappened(election, frame));
  const own = elections.findLast((election) => election.node === node);
  if (own === undefined || elections.some(({ shard, epoch }) => shard === own.shard && epoch > own.epoch)) return false;
  const crashes = frame.scene.outages.filter(({ kind, nodes }) => kind === 'down' && nodes.includes(node));
  return !crashes.some((crash) => crash.event > own.event && hasHappened(crash, frame));
}

/** The style that gives a packet the colour of its message's bubble. */
export function colorOf(messageId: string) {
  return { '--hue': String(hueOf(messageId)) };
}
