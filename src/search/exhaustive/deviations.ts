/**
 * The exhaustive search tries deviations from the default order of events (no faults, and every random choice has its
 * default value): a packet is lost or arrives after the receiver's next event; a node crashes, also inside a
 * handler, or loses power during a sync.
 * Each deviation overrides a few decisions and adds at most one fault, so a run with deviations replays like any
 * other.
 */

import { getOrCreate } from '../../base/maps.ts';
import type { AnyPacket, NodeId } from '../../contract/index.ts';
import { mayFail } from '../../faults/faulty-nodes.ts';
import { type PreparedScenario, prepareWith } from '../../harness/prepare.ts';
import { EventNames } from '../../run/nemesis/triggers.ts';
import type { ModelPlan } from '../../scenario/model.ts';
import type { CrashPoint, EntryOf, PowerLossDecisions, Simulator, TraceEntry } from '../../simulator/index.ts';
import {
  type Decision,
  diskDecision,
  type Override,
  type PacketId,
  packetDecision,
  ruleName,
  type Schedule,
  type ScheduledFault,
} from '../../simulator/random/index.ts';

export interface Deviation {
  readonly position: RunPosition;
  readonly overrides: readonly Override[];
  /** The crash or power loss. Undefined if the deviation is a lost or late packet. */
  readonly outage: NodeOutage | undefined;
}

/** A node goes down. */
export interface NodeOutage {
  readonly verb: 'crash' | 'power-loss';
  readonly node: string;
  /** From the start of the workload. */
  readonly atUs: number;
  /** The name of the crash point, for an outage that begins inside a handler. */
  readonly crashPoint?: string | undefined;
  /** Undefined in the crash-stop model, where the node never restarts. */
  readonly durationUs: number | undefined;
}

/**
 * A point in a run. Positions are compared element by element. There are three forms:
 * - `[time, 0, node]` for an outage between events, which comes first in its microsecond;
 * - `[time, 1, n]` for the nth trace entry;
 * - `[time, 1, n + 0.5]` for a crash inside a handler, between trace entries n and n + 1.
 */
export type RunPosition = readonly [atUs: number, rank: 0 | 1, nth: number];

export const endOfRun: RunPosition = [Number.MAX_SAFE_INTEGER, 1, 0];

/** Negative if `one` comes first. */
export function comparePositions(one: RunPosition, other: RunPosition): number {
  return one[0] - other[0] || one[1] - other[1] || one[2] - other[2];
}

export const startOfRun: RunPosition = [0, 0, 0];

/** The decisions and faults of a run in the default order with these deviations. Faults end at `healAtUs`. */
export function scheduleOf(deviations: readonly Deviation[], healAtUs: number): Schedule {
  const overrides = deviations.flatMap((deviation) => deviation.overrides);
  const faults: ScheduledFault[] = [];
  const counts = new Map<string, number>();
  for (const { outage } of deviations) {
    if (outage === undefined) continue;
    const { verb, node, atUs, crashPoint, durationUs } = outage;
    const rule = ruleName({ verb, target: node });
    const nth = (counts.get(rule) ?? 0) + 1;
    counts.set(rule, nth);
    const fault = { verb, target: node, nth };
    faults.push({ fault, when: crashPoint === undefined ? { atUs } : { after: crashPoint, delayUs: 0 } });
    if (durationUs === undefined) continue;
    overrides.push({ decision: { about: 'fault', fault, what: `lasts ${node}` }, value: durationUs });
  }
  return { base: 'defaults', overrides, faults, healAtUs };
}

/**
 * The exhaustive search injects its own faults. So it ignores the scenario's faults, its random `event-order`, and the
 * expectations that depend on them.
 */
const ignoredSectionNames: ReadonlySet<string> = new Set(['faults', 'chaos', 'event-order', 'at-least', 'sometimes']);

export function ignoredSections({ data }: PreparedScenario): readonly string[] {
  return Object.keys(data).filter((section) => ignoredSectionNames.has(section));
}

/** Replaces the scenario's faults with rules for these outages, or with none if its fault model allows no failures. */
export function withOutageFaults(
  prepared: PreparedScenario,
  outages: readonly Pick<NodeOutage, 'verb' | 'node'>[],
): PreparedScenario {
  const data = Object.fromEntries(
    Object.entries(prepared.data).filter(([section]) => !ignoredSectionNames.has(section)),
  );
  const allowed = prepared.scenario.model.failures === 'none' ? [] : outages;
  const rules = new Map(allowed.map(({ verb, node }) => [`${verb} ${node}`, { at: '0us', [verb]: node }]));
  const changed = prepareWith(prepared, { ...data, faults: [...rules.values()] });
  if (changed === undefined) throw new Error(`${prepared.file} is not a valid scenario after replacing its faults`);
  return changed;
}

/** `arrivalIndex`: the index of the arrival among the receiver's events. */
interface SentPacket {
  /** The common prefix of the ids of the random decisions about this packet. */
  readonly packetId: PacketId;
  readonly position: RunPosition;
  readonly to: NodeId;
  arrivalIndex: number | undefined;
}

interface NodeActivity {
  /** The number of packets that the node has sent, plus the observations that it has reported to the checker. */
  outputs: number;
  /** The node's output count, disk state and restart time at the last point where a crash was added, as a string. */
  lastCrashState: string;
  /** The node's unsynced data after its latest event, as the decisions that a power loss would make about that data. */
  atRisk: PowerLossDecisions;
  /** The time of each event. */
  readonly eventsUs: number[];
}

interface InspectedRun {
  readonly model: ModelPlan;
  /** The deviations that the run has already. */
  readonly earlier: readonly Deviation[];
  readonly workloadStartUs: number;
  readonly healAtUs: number;
}

const syncOperations: ReadonlySet<string | undefined> = new Set(['sync', 'syncDirectory']);

/** Nodes restart at multiples of this time, so that runs with different outages can reach the same state. */
const restartIntervalUs = 5_000;

/**
 * Collects the possible deviations of a run. Each packet can be lost or arrive one event later. A node can crash after
 * each event and before each send or disk call, if it has sent, reported or stored something since its last possible
 * crash, or would now restart later. Otherwise the two crashes would be equivalent.
 * A node can lose power just before a sync completes, or just after that and before its process is notified. All
 * unsynced data is then lost.
 *
 * The fault model limits the outages. Reliable links lose only the packets of a sender that has crashed, and on a FIFO
 * link a late packet also delays the packets sent after it.
 */
export class PossibleDeviations {
  readonly #simulator: Simulator;
  readonly #model: ModelPlan;
  readonly #earlier: readonly Deviation[];
  readonly #workloadStartUs: number;
  readonly #healAtUs: number;
  readonly #outages: Deviation[] = [];
  readonly #lossesWithSender: Deviation[] = [];
  readonly #packets: SentPacket[] = [];
  readonly #byPacket = new Map<AnyPacket, SentPacket[]>();
  readonly #activities = new Map<NodeId, NodeActivity>();
  readonly #names = new EventNames((id) => this.#simulator.node(id).name);
  #entryCount = 0;

  constructor(simulator: Simulator, { model, earlier, workloadStartUs, healAtUs }: InspectedRun) {
    this.#simulator = simulator;
    this.#model = model;
    this.#earlier = earlier;
    this.#workloadStartUs = workloadStartUs;
    this.#healAtUs = healAtUs;
    simulator.crashPoints.watch((point) => this.#onCrashPoint(point));
    if (model.links !== 'fair-loss') simulator.watchPacketsAtRisk((decision) => this.#addLossWithSender(decision));
  }

  /** All possible deviations, sorted by their position in the run. */
  get all(): readonly Deviation[] {
    const losses = this.#model.links === 'fair-loss' ? this.#packets.map(lossOf) : this.#lossesWithSender;
    const delays = this.#packets.flatMap((sent) => this.#delayOf(sent));
    return [...this.#outages, ...losses, ...delays]
      .filter(({ position: [atUs] }) => atUs >= this.#workloadStartUs)
      .sort((one, other) => comparePositions(one.position, other.position));
  }

  /** Called for each trace entry. `nth` counts from 1. */
  onEntry(entry: TraceEntry, nth: number): void {
    const { what, atUs, node, other, name } = entry;
    this.#entryCount = nth;
    if (node === 0) return;
    const activity = this.#activityOf(node);
    if (what === 'send' || what === 'lost' || what === 'observe') {
      activity.outputs++;
      if (what === 'send' && node !== other) this.#sent(entry, nth);
    } else if (what !== 'violation' && what !== 'duplicate' && what !== 'straggler') {
      // Record the time of an event. Violations, duplicates and stragglers are only entries within another event.
      activity.eventsUs.push(atUs);
      if (what === 'receive') this.#received(entry, activity);
      if (what === 'disk' && syncOperations.has(name)) this.#addPowerLosses(node, activity.atRisk, atUs);
    }
  }

  /** Called after each event of a node. */
  afterEvent(id: NodeId): void {
    this.#activityOf(id).atRisk = this.#simulator.node(id).disk.powerLossDecisions();
    this.#addCrashIfNew(id, this.#simulator.nowUs + 1);
  }

  /** Adds the loss of a crashed sender's packet, at the position of the next trace entry: the packet's arrival. */
  #addLossWithSender(decision: Decision): void {
    const position: RunPosition = [this.#simulator.nowUs, 1, this.#entryCount + 1];
    this.#lossesWithSender.push({ position, overrides: [{ decision, value: 1 }], outage: undefined });
  }

  #onCrashPoint(point: CrashPoint): void {
    this.#names.onEvent(point);
    // Skip time 0, because a fault cannot be triggered by an event of the first boot.
    if (point.atUs > 0) this.#addCrashIfNew(point.node, point.atUs, this.#names.latest);
  }

  #addCrashIfNew(id: NodeId, atUs: number, crashPoint?: string): void {
    const { state, disk } = this.#simulator.node(id);
    const activity = this.#activityOf(id);
    const restartsAtUs = restartUs(atUs - this.#workloadStartUs);
    const crashState = JSON.stringify([activity.outputs, disk.powerLossDecisions().inFlight, restartsAtUs]);
    if (state === 'down' || crashState === activity.lastCrashState) return;
    activity.lastCrashState = crashState;
    this.#addOutage('crash', id, atUs, [], crashPoint);
  }

  #addPowerLosses(id: NodeId, { kept, inFlight }: PowerLossDecisions, atUs: number): void {
    // 0 means no: an unsynced write is not `kept`, and an operation in flight has not `landed` on the disk.
    const lostOverrides = (operations: PowerLossDecisions['inFlight']) =>
      [...kept, ...operations.map(({ operationId }) => diskDecision(operationId, 'landed'))].map((decision) => ({
        decision,
        value: 0,
      }));
    const withoutSyncs = inFlight.filter(({ kind }) => !syncOperations.has(kind));
    for (const operations of [inFlight, withoutSyncs])
      this.#addOutage('power-loss', id, atUs, lostOverrides(operations));
  }

  #addOutage(
    verb: NodeOutage['verb'],
    id: NodeId,
    timeUs: number,
    overrides: Deviation['overrides'],
    crashPoint?: string,
  ): void {
    const atUs = timeUs - this.#workloadStartUs;
    const { failures, faulty } = this.#model;
    const victim = this.#simulator.node(id);
    const { participants } = this.#simulator;
    // Count earlier deviations' outages in the same microsecond too, because their nodes may not be down yet.
    const simultaneous = this.#earlier.flatMap(({ outage }) => (outage?.atUs === atUs ? outage.node : []));
    const failing = participants.filter((node) => node === victim || simultaneous.includes(node.name));
    const isInModel = failures !== 'none' && mayFail(failing, participants, faulty);
    if (!isInModel || atUs >= this.#healAtUs) return;
    const durationUs = failures === 'crash-stop' ? undefined : Math.min(this.#healAtUs, restartUs(atUs)) - atUs;
    const position: RunPosition = crashPoint === undefined ? [timeUs, 0, id] : [timeUs, 1, this.#entryCount + 0.5];
    this.#outages.push({ position, overrides, outage: { verb, node: victim.name, atUs, crashPoint, durationUs } });
  }

  #sent({ atUs, other, detail: packet }: EntryOf<'send' | 'lost'>, nth: number): void {
    const packetId = this.#simulator.decisions.packets.packetId();
    const sent: SentPacket = { packetId, position: [atUs, 1, nth], to: other, arrivalIndex: undefined };
    this.#packets.push(sent);
    this.#byPacket.set(packet, [...(this.#byPacket.get(packet) ?? []), sent]);
  }

  #received({ node, detail }: EntryOf<'receive'>, { eventsUs }: NodeActivity): void {
    const copies = this.#byPacket.get(detail) ?? [];
    const sent = copies.find(({ to, arrivalIndex }) => to === node && arrivalIndex === undefined);
    if (sent !== undefined) sent.arrivalIndex = eventsUs.length - 1;
  }

  /** Returns the deviation that delays the packet until after the receiver's next event, if there is such an event. */
  #delayOf({ packetId, position, to, arrivalIndex }: SentPacket): readonly Deviation[] {
    const nextUs = arrivalIndex === undefined ? undefined : this.#activityOf(to).eventsUs[arrivalIndex + 1];
    if (nextUs === undefined) return [];
    const [sentUs] = position;
    return [
      {
        position,
        overrides: [{ decision: packetDecision(packetId, 'latency'), value: nextUs + 1 - sentUs }],
        outage: undefined,
      },
    ];
  }

  #activityOf(node: NodeId): NodeActivity {
    const idle = () => ({ outputs: 0, lastCrashState: '', atRisk: { kept: [], inFlight: [] }, eventsUs: [] });
    return getOrCreate(this.#activities, node, idle);
  }
}

/** When a node that goes down at `atUs` restarts. Both times count from the start of the workload. */
function restartUs(atUs: number): number {
  return (Math.floor(atUs / restartIntervalUs) + 1) * restartIntervalUs;
}

function lossOf({ packetId, position }: SentPacket): Deviation {
  return { position, overrides: [{ decision: packetDecision(packetId, 'loss'), value: 1 }], outage: undefined };
}
