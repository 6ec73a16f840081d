/** Nodes, links and packets in flight. Nodes and packets are buttons, so the keyboard reaches them. */
import { useMemo } from 'preact/hooks';
import { defined } from '../../base/assert.ts';
import type { Flight, Scene } from '../scene.ts';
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

export function Network(props: NetworkProps) {
  const { frame, selection, onSelect } = props;
  const { scene, outages } = frame;
  const points = useMemo(() => layOut(scene), [scene]);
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
    <div class={`network ${scene.nodes.length > maxLargeNodes ? 'dense' : ''}`}>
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
      {scene.nodes.map(({ name, role }) => {
        const status = statusOf(frame, name) ?? role;
        return (
          <button
            key={name}
            type="button"
            class={`node ${role} ${status}`}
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

/**
 * Positions the nodes. If all have the same role, they form a ring. If not, each role gets a row, and replicas zigzag
 * so that the links between them do not overlap.
 */
function layOut({ nodes }: Scene): ReadonlyMap<string, Point> {
  const rows = ['replica', 'gateway', 'client']
    .map((wanted) => nodes.filter(({ role }) => role === wanted))
    .filter((row) => row.length > 0);
  const ringHeight = nodes.length % 2 === 1 && nodes.length > 1 ? 1 + Math.cos(Math.PI / nodes.length) : 2;
  const heights = rows.length === 3 ? [27, 58, 90] : [34, 90];
  const pointOf = (row: number, index: number, count: number, role: string): Point => {
    const angle = (2 * Math.PI * index) / count;
    if (rows.length === 1) return { x: 50 - 39 * Math.sin(angle), y: 10 + (80 * (1 - Math.cos(angle))) / ringHeight };
    const isRaised = role === 'replica' && index % 2 === 1;
    return { x: (100 * (index + 0.5)) / count, y: isRaised ? 10 : (heights[row] ?? 0) };
  };
  return new Map(
    rows.flatMap((members, row) =>
      members.map(({ name, role }, index) => [name, pointOf(row, index, members.length, role)]),
    ),
  );
}
