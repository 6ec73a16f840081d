/**
 * Detects a flood: packets and timers that keep causing more of them, so that very many events happen in little virtual
 * time while processes report little progress, such as deliveries. Without this check, such a run would continue to its
 * event limit.
 */
import type { EventLog } from './engine/event-log.ts';
import { type EventQueue, nodeOf, QueuedEvent, unpackKind } from './engine/event-queue.ts';
import type { InFlightPackets } from './network/transport.ts';
import { nodeWithId, type SimNode, type SimNodes } from './nodes/node.ts';
import type { Timers } from './nodes/timers.ts';

const windowUs = 100_000;
/**
 * The budget of events per window: a base amount, plus some per pair of nodes and per end of a connection (all may
 * connect at once), plus some per observation, which may concern a message to every connection. A peer counts once for
 * each of its rooms, because each room runs its own instance of the protocol. A run that exceeds the budget is flooded.
 */
const baseEvents = 50_000;
const eventsPerPair = 10;
const eventsPerConnectionEnd = 50;
const eventsPerReport = 100;
const eventsBetweenChecks = 10_000;
const maxListed = 3;

export class FloodDetector {
  /** The event number at which to call `findFlood` next. */
  nextCheckEvent = eventsBetweenChecks;
  readonly #parts: FloodDetectorParts;
  /** The counts of events and reports when the current window began, and the most ends of connections since. */
  #window = { event: 0, reports: 0, startUs: 0, connectionEnds: 0 };
  readonly #programNodes: readonly SimNode[];
  readonly #pairCount: number;

  constructor(parts: FloodDetectorParts) {
    this.#parts = parts;
    this.#programNodes = parts.nodes.filter((node): node is SimNode => node?.spec.program !== undefined);
    const instanceCount = parts.nodes.reduce((sum, node) => sum + Math.max(1, node?.spec.rooms?.length ?? 0), 0);
    this.#pairCount = instanceCount * parts.nodes.length;
  }

  /** A description of the flood; undefined if there is none. */
  findFlood(): string | undefined {
    const { log, queue } = this.#parts;
    this.nextCheckEvent = log.event + eventsBetweenChecks;
    const elapsedUs = queue.nowUs - this.#window.startUs;
    const events = log.event - this.#window.event;
    const reports = log.reports - this.#window.reports;
    const connectionEnds = this.#programNodes.reduce(
      (sum, node) => sum + (node.machine?.kernel.connectionCount ?? 0),
      0,
    );
    const mostEnds = Math.max(this.#window.connectionEnds, connectionEnds);
    this.#window.connectionEnds = mostEnds;
    if (elapsedUs > windowUs || log.isDrainingBacklog)
      this.#window = { event: log.event, reports: log.reports, startUs: queue.nowUs, connectionEnds };
    const connectEvents = eventsPerPair * this.#pairCount + eventsPerConnectionEnd * mostEnds;
    if (events <= baseEvents + connectEvents + (eventsPerReport + mostEnds) * reports) return undefined;
    const pending = this.describePending().join(', ');
    return `events lead to more events without end: ${events} within ${Math.ceil(elapsedUs / 1000)} ms of virtual time, while processes made only ${reports} reports; still queued: ${pending}`;
  }

  /** The most frequent events in the queue, in descending order: "812 × appendEntries from s1r2 to s1r3". */
  describePending(): readonly string[] {
    const { queue } = this.#parts;
    const counts = new Map<string, number>();
    queue.forEach((kindAndNode, slot) => {
      const name = this.#describe(kindAndNode, slot);
      if (name !== undefined) counts.set(name, (counts.get(name) ?? 0) + 1);
    });
    const byCount = [...counts].sort(([, one], [, other]) => other - one);
    return byCount.slice(0, maxListed).map(([name, count]) => `${count} × ${name}`);
  }

  #describe(kindAndNode: number, slot: number): string | undefined {
    const { inFlight, nodes, timers } = this.#parts;
    const kind = unpackKind(kindAndNode);
    if (kind === QueuedEvent.callback) return undefined;
    const { name } = nodeWithId(nodes, nodeOf(kindAndNode));
    if (kind === QueuedEvent.disk) return `a disk operation of ${name}`;
    if (kind === QueuedEvent.detection) return `a report of the failure detector to ${name}`;
    if (kind === QueuedEvent.timer) return `timer ${timers.get(slot).name} of ${name}`;
    return `${inFlight.packet(slot).kind} from ${nodeWithId(nodes, inFlight.from(slot)).name} to ${name}`;
  }
}

export interface FloodDetectorParts {
  readonly queue: EventQueue;
  readonly log: EventLog;
  readonly nodes: SimNodes;
  readonly timers: Timers;
  readonly inFlight: InFlightPackets;
}
