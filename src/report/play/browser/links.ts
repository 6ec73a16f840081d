/** Chooses the links to draw at the cursor. All other links stay hidden, because together they would be a tangle. */
import { type Flight, hasHappened, type Scene } from '../scene.ts';
import type { PlaybackFrame, Selection } from './frame.ts';

export interface NetworkLink {
  readonly from: string;
  readonly to: string;
}

export interface BusyLink extends NetworkLink {
  readonly messageId: string;
  readonly isSelected: boolean;
  /** Whether the link has lost the message in this direction, and has carried no other packet with it. */
  readonly isLost: boolean;
  /** 1 while the link carries the message. It then falls to 0, unless the message is selected. */
  readonly strength: number;
}

/** Equal for both directions. */
export function keyOf({ from, to }: NetworkLink): string {
  return [from, to].sort().join(' ');
}

/** The links that the selected message has taken so far, and those that carried any message within `fadeUs`. */
export function busyLinksOf(
  frame: PlaybackFrame,
  { flight: selected }: Selection,
  fadeUs: number,
): readonly BusyLink[] {
  const [selectedId] = selected?.messageIds ?? [];
  // A line for the answer to a read would run into a client whose window lacks the message.
  const isDrawn = (flight: Flight) => !flight.answersRead || frame.atUs < flight.endUs;
  const flights = frame.scene.flights.filter((flight) => hasHappened(flight, frame) && isDrawn(flight));
  const hasFailed = ({ isLost, fate, endUs }: Flight) => isLost && (fate === 'dropped' || endUs <= frame.atUs);
  const hopOf = ({ from, to }: NetworkLink, messageId: string) => `${from} ${to} ${messageId}`;
  const carriers = flights.filter((flight) => !hasFailed(flight));
  const carried = new Set(carriers.flatMap(({ packet, messageIds }) => messageIds.map((id) => hopOf(packet, id))));
  const linkOf = (flight: Flight): BusyLink | [] => {
    const { packet, messageIds, endUs } = flight;
    const { from, to } = packet;
    const isSelected = selectedId === undefined ? flight === selected : messageIds.includes(selectedId);
    const messageId = isSelected ? (selectedId ?? '') : messageIds[0];
    const strength = isSelected ? 1 : Math.min(1, 1 - (frame.atUs - endUs) / fadeUs);
    if (messageId === undefined || strength <= 0) return [];
    const isLost = hasFailed(flight) && !carried.has(hopOf(packet, messageId));
    return { from, to, messageId, isSelected, isLost, strength };
  };
  // Both directions share a line, which shows the loss if either has one.
  const byPriority = (one: BusyLink, other: BusyLink) =>
    +one.isSelected - +other.isSelected || one.strength - other.strength || +one.isLost - +other.isLost;
  return lastOfEachLink(flights.flatMap(linkOf).sort(byPriority));
}

/** Each pair of nodes that exchanges a packet in the run. */
export function usedLinksOf({ flights }: Scene): ReadonlySet<string> {
  return new Set(flights.map(({ packet }) => keyOf(packet)));
}

/** The links with a fault. Of each fault, only the links in use are drawn, unless it affects none of those. */
export function faultyLinksOf({ outages }: PlaybackFrame, used: ReadonlySet<string>): readonly NetworkLink[] {
  const links = outages.flatMap(({ nodes, receivers }) => {
    const affected = nodes.flatMap((from) => receivers.flatMap((to) => (to === from ? [] : { from, to })));
    const inUse = affected.filter((link) => used.has(keyOf(link)));
    return inUse.length > 0 ? inUse : affected;
  });
  return lastOfEachLink(links);
}

function lastOfEachLink<Item extends NetworkLink>(links: readonly Item[]): readonly Item[] {
  return [...new Map(links.map((link) => [keyOf(link), link])).values()];
}
