/** Nodes, links and packets in flight. Nodes and packets are buttons, so the keyboard reaches them. */
import { useMemo } from 'preact/hooks';
import { defined } from '../../../base/assert.ts';
import { groupBy, itemAt } from '../../../base/lists.ts';
import { groupOf } from '../../../contract/groups.ts';
import type { Flight, Scene, SceneNode } from '../scene.ts';
import { colorOf, type Frame, hasOutage, isLeader, type Selection } from './frame.ts';
import { describeFlight } from './offers.ts';
import { reducedMotion } from './playback.ts';

export interface NetworkProps {
  readonly frame: Frame;
  readonly selection: Selection;
  onSelect(selection: Selection): void;
}

/** A position, in percent of the picture's width and height. */
interface Point {
  readonly x: number;
  readonly y: number;
}

const maxLargeNodes = 12;
const minRowPixels = 64;

export function Network(props: NetworkProps) {
  const { frame, selection, onSelect } = props;
  const { scene, outages } = frame;
  const points = useMemo(() => layOut(scene), [scene]);
  const rowCount = rowsOf(scene).length;
  const links = useMemo(() => linksOf(scene), [scene]);
  const keys = useMemo(() => new Map(scene.flights.map((flight, index) => [flight, index])), [scene]);
  const pointOf = (node: string) => defined(points.get(node), 'the place of a node');
  const isCut = (from: string, to: string) =>
    outages.some(({ nodes, receivers }) => nodes.includes(from) && receivers.includes(to));
  const select = (node: string, isAdded: boolean) => {
    const others = selection.nodes.filter((each) => each !== node);
    if (!isAdded) onSelect({ nodes: [node] });
    else onSelect({ nodes: selection.nodes.includes(node) ? others : [...others, node] });
  };
  return (
    <div
      class={`network ${scene.nodes.length > maxLargeNodes ? 'dense' : ''}`}
      style={{ minHeight: rowCount * minRowPixels }}
    >
      <svg viewBox="0 0 100 100" preserveAspectRatio="none" aria-hidden="true">
        {links.map(({ from, to }) => (
          <line
            key={`${from} ${to}`}
            class={isCut(from, to) || isCut(to, from) ? 'cut' : ''}
            x1={pointOf(from).x}
            y1={pointOf(from).y}
            x2={pointOf(to).x}
            y2={pointOf(to).y}
          />
        ))}
      </svg>
      {scene.nodes.map(({ name, role, tier, isReliable }) => {
        const state = statusOf(frame, name);
        const status = state ?? (isReliable ? 'reliable' : (tier ?? role));
        return (
          <button
            key={name}
            type="button"
            class={`node ${role} ${state ?? ''}`}
            style={placeAt(pointOf(name))}
            aria-label={`${name}, ${status}`}
            aria-pressed={selection.nodes.includes(name)}
            onClick={({ shiftKey }) => select(name, shiftKey)}
          >
            <b>{name}</b>
            <small>{status}</small>
          </button>
        );
      })}
      {frame.flights.map((flight) => (
        <Packet
          key={keys.get(flight)}
          flight={flight}
          from={pointOf(flight.packet.from)}
          to={pointOf(flight.packet.to)}
          {...props}
        />
      ))}
    </div>
  );
}

function statusOf(frame: Frame, node: string): string | undefined {
  if (hasOutage(frame, node, 'down')) return 'down';
  if (isLeader(frame, node)) return 'leader';
  return hasOutage(frame, node, 'slow') ? 'impaired' : undefined;
}

/** The fraction of a link's length that is hidden under the node at each end. */
const margin = 0.22;

function Packet({
  flight,
  from,
  to,
  frame,
  selection,
  onSelect,
}: NetworkProps & { readonly flight: Flight; readonly from: Point; readonly to: Point }) {
  const { atUs, endUs, messageIds, fate, isHeartbeat, packet } = flight;
  const progress = reducedMotion.matches ? 0.3 : (frame.atUs - atUs) / (endUs - atUs);
  const share = margin + (1 - 2 * margin) * (fate === 'dropped' ? Math.min(progress, 0.5) : progress);
  const point = { x: from.x + (to.x - from.x) * share, y: from.y + (to.y - from.y) * share };
  const [messageId] = messageIds;
  const more = messageIds.length > 1 ? ` +${messageIds.length - 1}` : '';
  const select = () => onSelect({ nodes: [], flight });
  return (
    <button
      type="button"
      class={`packet is-${fate} ${messageId ? 'message' : ''}`}
      style={{ ...placeAt(point), ...colorOf(messageId ?? '') }}
      title={[describeFlight(flight), ...messageIds].join(', ')}
      aria-label={describeFlight(flight)}
      aria-pressed={selection.flight === flight}
      // Select on pointer down, because a moving packet has left the pointer before the click completes.
      onPointerDown={select}
      onClick={select}
    >
      {!isHeartbeat && `${packet.kind}\n${messageId ?? ''}${more}`}
    </button>
  );
}

function placeAt({ x, y }: Point) {
  return { left: `${x}%`, top: `${y}%` };
}

/** Each pair of nodes that exchanges a packet in the run. */
function linksOf({ flights }: Scene) {
  return [...new Map(flights.map(({ packet }) => [[packet.from, packet.to].sort().join(), packet])).values()];
}

/** One row for each tier or role, from the replicas down to the clients. */
function rowsOf({ nodes }: Scene): readonly (readonly SceneNode[])[] {
  const sorted = ['replica', 'server', 'gateway', 'client'].flatMap((wanted) =>
    nodes.filter(({ role }) => role === wanted),
  );
  return groupBy(sorted, groupOf);
}

/** Positions the nodes. A single row becomes a ring. */
function layOut(scene: Scene): ReadonlyMap<string, Point> {
  const rows = rowsOf(scene);
  const links = linksOf(scene);
  return new Map(
    rows.flatMap((members, row) => {
      const names = members.map(({ name }) => name);
      const hasInnerLinks = links.some(({ from, to }) => from !== to && names.includes(from) && names.includes(to));
      const points = rows.length === 1 ? ringOf(names.length) : rowOf(names.length, row, rows.length, hasInnerLinks);
      return names.map((name, index) => [name, itemAt(points, index)]);
    }),
  );
}

function ringOf(count: number): readonly Point[] {
  const height = count % 2 === 1 && count > 1 ? 1 + Math.cos(Math.PI / count) : 2;
  return Array.from({ length: count }, (_, index) => {
    const angle = (2 * Math.PI * index) / count;
    return { x: 50 - 39 * Math.sin(angle), y: 10 + (80 * (1 - Math.cos(angle))) / height };
  });
}

/** Nodes that talk to each other zigzag, so that the links between them do not overlap. */
function rowOf(count: number, row: number, rowCount: number, hasInnerLinks: boolean): readonly Point[] {
  const zigzag = 50 / rowCount;
  const top = rowCount > 3 ? 6 + zigzag : 10 + zigzag;
  const y = top + ((90 - top) * row) / (rowCount - 1);
  // Among many rows, links skip rows. The inner rows shift left and right in turn, so that those links miss their nodes.
  const isShifted = rowCount > 3 && row > 0 && row < rowCount - 1;
  const shift = isShifted ? (row % 2 === 0 ? -0.24 : 0.24) : 0;
  return Array.from({ length: count }, (_, index) => ({
    x: (100 * (index + 0.5 + shift)) / count,
    y: hasInnerLinks && index % 2 === 1 ? y - zigzag : y,
  }));
}
