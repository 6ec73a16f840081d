/**
 * Extracts from a trace the steps at which faults can be injected during a message's delivery, a reconnect or a boot. A
 * step is a send, or a disk call that changes something. For a client, the arrival of a packet is a step too. Each
 * event type is numbered separately, so an additional database query does not change the names of the write steps.
 */
import { groupBy, itemAt, lastOf, sampleOf } from '../../base/lists.ts';
import { groupOf } from '../../contract/groups.ts';
import type { MessageId, NodeId } from '../../contract/index.ts';
import type { RunNode } from '../../run/index.ts';
import { mentions } from '../../run/mentions.ts';
import { diskOperationOf } from '../../scenario/faults/match-event.ts';
import { diskEventKinds, type EventPattern, targetOf } from '../../scenario/values/targets.ts';
import { isPacketOfKind, type TraceEntry } from '../../simulator/index.ts';
import type { Step } from './profile.ts';

type Trace = readonly TraceEntry[];

/**
 * If a trace has many sends or disk calls of one type, faults are injected only at this many of the first and of the
 * last, and around the sends of the message itself. The others are mostly iterations of a loop.
 */
const stepsAtEachEnd = 2;
const maxBootSteps = 6;

/**
 * The maximum number of fan-outs (one node sending a message to several others) to test per program. Further ones are
 * mostly the same fan-out on another instance.
 */
const maxFanOuts = 2;

/** An event that can trigger a fault. `kind` is the step's label without its number. */
interface Effect {
  readonly kind: string;
  readonly event: EventPattern;
}

interface TracedStep {
  readonly entry: TraceEntry;
  /** Identifies the event type. Steps with the same value are numbered together. */
  readonly series: string;
  readonly step: Step;
}

/** The steps at which faults are injected, and the total number of steps from which they were sampled. */
interface StepSample {
  readonly steps: readonly Step[];
  readonly total: number;
}

export interface MessageTrace {
  readonly id: MessageId;
  /** All events from the sending of the message until its arrival. */
  readonly entries: Trace;
}

/**
 * Returns the sends, receives and disk calls (steps) that deliver one message. `earlierPath` holds the events of an
 * earlier message, or is empty. A step that did not also occur for the earlier message is treated as background
 * traffic, and is left out.
 */
export function messageStepsOf(path: MessageTrace, earlierPath: Trace, nodes: readonly RunNode[]): StepSample {
  const earlierCounts = new Map(stepsOf(earlierPath, nodes).map(({ series, step }) => [series, step.nth]));
  const isCommon = ({ series, step }: TracedStep) =>
    earlierCounts.size === 0 || step.nth <= (earlierCounts.get(series) ?? 0);
  const all = stepsOf(path.entries, nodes);
  const essential = carriersOf(path, all).flatMap((carrier) => withFollowUps(carrier, all));
  const steps = all.filter((each) => isCommon(each) || essential.includes(each));
  const fanOutsByProgram = groupBy(fanOutsOf(path.entries, steps, nodes), ({ last }) => last.step.program);
  const fanOuts = fanOutsByProgram.flatMap((own) => own.slice(0, maxFanOuts));
  const cuts = fanOuts.flatMap((fanOut) => [itemAt(fanOut.cuts, 0), lastOf(fanOut.cuts)]);
  const basicCuts = fanOutsByProgram.map((own) => lastOf(itemAt(own, 0).cuts));
  const kept = new Set([...essential, ...outerSteps(steps), ...cuts, ...fanOuts.map(({ last }) => last)]);
  const marked = steps
    .filter((each) => kept.has(each))
    .map((each): Step => {
      const isFirstDiskCall = each.entry.what === 'disk' && each.step.nth === 1;
      const isBasic = isFirstDiskCall || basicCuts.includes(each);
      return { ...each.step, ...(cuts.includes(each) && { isInFanOut: true }), ...(isBasic && { isBasic }) };
    });
  return { steps: marked, total: steps.length };
}

export function reconnectStepsOf(entries: Trace, nodes: readonly RunNode[]): StepSample {
  const steps = stepsOf(entries, nodes).filter(({ step }) => !step.isInsideHandler);
  return { steps: outerSteps(steps).map(({ step }) => step), total: steps.length };
}

export function bootStepsOf(entries: Trace, nodes: readonly RunNode[]): StepSample {
  const steps = stepsOf(entries, nodes).map(({ step }) => step);
  const sample = groupBy(steps, ({ program }) => program).flatMap((own) => sampleOf(own, maxBootSteps));
  return { steps: sample, total: steps.length };
}

/** Returns the first step of each event type, such as a program's first send to each other program. */
export function firstOfEachKind(steps: readonly Step[]): readonly Step[] {
  return groupBy(steps, ({ event }) => JSON.stringify(event)).map((own) => itemAt(own, 0));
}

/**
 * Returns the first step of this type in the same handler. A signal follows the whole handler at either step. But in
 * another run a later send may wait for a new connection, and a signal after that send would miss the first call.
 */
export function firstInHandler(step: Step, steps: readonly Step[]): Step {
  const before = steps.slice(0, steps.indexOf(step));
  const ofHandler = before.slice(before.findLastIndex(({ isInsideHandler }) => !isInsideHandler) + 1);
  return ofHandler.find(({ event }) => JSON.stringify(event) === JSON.stringify(step.event)) ?? step;
}

/** Whether a packet carries application data. */
export function hasPayload({ kind }: { readonly kind: string }, node: RunNode): boolean {
  return isPacketOfKind(node, 'withPayload', kind);
}

/** Returns the id of the message that this trace entry acknowledges or delivers, if any. */
export function answeredIdOf({ what, name, detail }: TraceEntry): MessageId | undefined {
  if (what !== 'observe') return undefined;
  if (name === 'outcome') return detail[2] === 'acknowledged' ? detail[1] : undefined;
  return name === 'delivered' ? detail[2].id : undefined;
}

function stepsOf(entries: Trace, nodes: readonly RunNode[]): readonly TracedStep[] {
  const counts = new Map<string, number>();
  const counted = entries.flatMap((entry) => {
    const node = nodes.find(({ id }) => id === entry.node);
    const effect = node && effectOf(entry, node, nodes);
    if (node === undefined || effect === undefined) return [];
    const series = JSON.stringify(effect.event);
    const nth = (counts.get(series) ?? 0) + 1;
    counts.set(series, nth);
    const step = { label: `${effect.kind}-${nth}`, program: groupOf(node), event: effect.event, nth };
    // No fault is injected at a packet that a node sends to itself. The packet still counts towards `nth`, because the
    // fault's trigger counts it at run time too.
    return entry.other === entry.node ? [] : { entry, series, step };
  });
  return counted.map(({ entry, series, step }, index) => {
    const isInsideHandler = step.event.kind === 'sent' && counted[index + 1]?.entry.event === entry.event;
    return { entry, series, step: { ...step, isInsideHandler } };
  });
}

/**
 * Converts a trace entry to a trigger event, if it can be one. The event matches all instances of the program, because
 * a different instance may be the leader in a later run.
 */
function effectOf(entry: TraceEntry, node: RunNode, nodes: readonly RunNode[]): Effect | undefined {
  const instancesOf = (instance: RunNode) =>
    targetOf(nodes.filter((each) => groupOf(each) === groupOf(instance)).map(({ name }) => name));
  if (entry.what === 'disk') {
    const kind = diskEventKinds.find((each) => diskOperationOf[each] === entry.name);
    const hasFailed = entry.detail !== undefined;
    return kind === undefined || hasFailed ? undefined : { kind, event: { kind, of: instancesOf(node) } };
  }
  const packet = packetKindOf(entry, node);
  const other = nodes.find(({ id }) => id === entry.other);
  if (packet === undefined || other === undefined) return undefined;
  const word = packet.replace(/\W+/g, '-');
  if (entry.what === 'receive') {
    const event: EventPattern = { kind: 'received', packet, from: instancesOf(other), to: instancesOf(node) };
    return { kind: `received-${word}-from-${groupOf(other)}`, event };
  }
  const event: EventPattern = { kind: 'sent', packet, from: instancesOf(node), to: instancesOf(other) };
  return { kind: `sent-${word}-to-${groupOf(other)}`, event };
}

/**
 * Returns the packet type if the entry is a send or receive that counts as a step. For a program, sends are its socket
 * writes and datagrams, not the TCP segments that its kernel transmits.
 */
function packetKindOf({ what, name, detail }: TraceEntry, node: RunNode): string | undefined {
  if (what === 'socket') return name === 'write' ? 'data' : undefined;
  if (what === 'send') return isPacketOfKind(node, 'ofProcess', detail.kind) ? detail.kind : undefined;
  if (what === 'receive') return node.role === 'client' && hasPayload(detail, node) ? detail.kind : undefined;
  return undefined;
}

function outerSteps(steps: readonly TracedStep[]): readonly TracedStep[] {
  const counts = new Map(steps.map(({ series, step }) => [series, step.nth]));
  const isLast = ({ series, step }: TracedStep) => step.nth > (counts.get(series) ?? 0) - stepsAtEachEnd;
  return steps.filter((each) => each.step.nth <= stepsAtEachEnd || isLast(each));
}

/**
 * Returns the sends that carry the message. Of a node's sends to several instances of a program, it keeps those to the
 * first, because fan-outs have their own sample. If the message is compressed or encrypted everywhere, any send before
 * its first answer may carry it.
 */
function carriersOf({ id, entries }: MessageTrace, steps: readonly TracedStep[]): readonly TracedStep[] {
  const sends = steps.filter(({ step }) => step.event.kind === 'sent');
  const readable = sends.filter(({ entry }) => mentions(entry.detail, id));
  const firstAnswerEvent = entries.find((entry) => answeredIdOf(entry) === id)?.event ?? 0;
  const carriers = readable.length > 0 ? readable : sends.filter(({ entry }) => entry.event < firstAnswerEvent);
  return groupBy(carriers, ({ entry, series }) => `${entry.node} ${series}`).flatMap((own) =>
    own.filter(({ entry }) => entry.other === itemAt(own, 0).entry.other),
  );
}

/**
 * Returns a send and the next one on its connection, such as an INSERT and its COMMIT. A request may take several
 * writes, and a fault of the node hits only after the last. So the ends of both handlers are included too.
 */
function withFollowUps(send: TracedStep, steps: readonly TracedStep[]): readonly TracedStep[] {
  const isOnConnection = ({ entry, step }: TracedStep) =>
    step.event.kind === 'sent' && channelOf(entry) === channelOf(send.entry);
  const nextAfter = (earlier: TracedStep) => steps.slice(steps.indexOf(earlier) + 1).find(isOnConnection);
  const handlerEndOf = (first: TracedStep) =>
    steps.slice(steps.indexOf(first)).find(({ step }) => !step.isInsideHandler) ?? first;
  const sends = [send, nextAfter(send), nextAfter(handlerEndOf(send))];
  return sends.flatMap((each) => (each === undefined ? [] : [each, handlerEndOf(each)]));
}

/** Identifies one direction of a connection, or of a link if its packets use no connection. */
function channelOf({ what, node, other, detail }: TraceEntry): string {
  return `${node} ${other} ${what === 'socket' ? detail.connection : ''}`;
}

/** A series of sends from one node to several others, during which the node receives nothing. */
interface FanOut {
  /** The sends after which a crash would leave some receivers without the message. Never empty. */
  readonly cuts: readonly TracedStep[];
  readonly last: TracedStep;
}

/** Returns the fan-outs in a message's trace, starting with those that have the most receivers. */
function fanOutsOf(path: Trace, steps: readonly TracedStep[], nodes: readonly RunNode[]): readonly FanOut[] {
  const sends = new Map(steps.filter(({ step }) => step.event.kind === 'sent').map((each) => [each.entry, each]));
  const fanOuts = nodes.flatMap((node) => {
    const bursts: TracedStep[][] = [[]];
    for (const entry of path.filter((each) => each.node === node.id)) {
      const send = sends.get(entry);
      if (send !== undefined) lastOf(bursts).push(send);
      else if (entry.what === 'receive' && hasPayload(entry.detail, node)) bursts.push([]);
    }
    return bursts.flatMap((burst) => {
      const cuts = sendsBeforeNewReceivers(burst);
      return cuts.length === 0 ? [] : { cuts, last: lastOf(burst) };
    });
  });
  return fanOuts.sort((one, other) => other.cuts.length - one.cuts.length);
}

function sendsBeforeNewReceivers(sends: readonly TracedStep[]): readonly TracedStep[] {
  const reached = new Set<NodeId>();
  return sends.slice(0, -1).filter(({ entry }, index) => {
    reached.add(entry.other);
    return !reached.has(itemAt(sends, index + 1).entry.other);
  });
}
