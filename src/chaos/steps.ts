/**
 * Reads the steps of a message, a reconnect or a boot from a part of a trace. A step is an effect of a process: a send,
 * or a disk call that changes something. For a client, the arrival of a packet is a step too. Each kind of event has
 * its own count, so a further query renames no write.
 */
import { groupBy, itemAt, lastOf } from '../base/lists.ts';
import type { NodeId } from '../contract/index.ts';
import { diskOperationOf } from '../faults/match-event.ts';
import type { RunNode } from '../run/index.ts';
import type { TraceEntry } from '../simulator/index.ts';
import { diskEventKinds } from '../values/targets.ts';
import type { Step } from './profile.ts';
import type { EventData } from './script.ts';

type Trace = readonly TraceEntry[];

/** Of the events of one kind, the first and the last ones count. Those between are mostly a loop. */
const stepsAtEachEnd = 2;
const maxBootSteps = 6;

/** Further fan-outs of a program are mostly those of its other instances. */
const maxFanOuts = 2;

/** An event that a fault can wait for. `kind` is the label of its step, without the count. */
interface Effect {
  readonly kind: string;
  readonly event: EventData;
}

interface TracedStep {
  readonly entry: TraceEntry;
  /** Equal for the steps that share a count. */
  readonly series: string;
  readonly step: Step;
}

/** The steps that get faults, and the number from which they were chosen. */
interface StepSample {
  readonly steps: readonly Step[];
  readonly total: number;
}

/**
 * `path` has all events from the sending of a message until its arrival. `earlierPath` has those of another message, or
 * none. A step that the other message lacks is background traffic.
 */
export function messageStepsOf(path: Trace, earlierPath: Trace, nodes: readonly RunNode[]): StepSample {
  const earlierCounts = new Map(stepsOf(earlierPath, nodes).map(({ series, step }) => [series, step.nth]));
  const isCommon = ({ series, step }: TracedStep) => step.nth <= (earlierCounts.get(series) ?? 0);
  const steps = stepsOf(path, nodes).filter((each) => earlierCounts.size === 0 || isCommon(each));
  const fanOutsByProgram = groupBy(fanOutsOf(path, steps, nodes), ({ last }) => last.step.program);
  const fanOuts = fanOutsByProgram.flatMap((own) => own.slice(0, maxFanOuts));
  const cuts = fanOuts.flatMap((fanOut) => [itemAt(fanOut.cuts, 0), lastOf(fanOut.cuts)]);
  const basicCuts = fanOutsByProgram.map((own) => lastOf(itemAt(own, 0).cuts));
  const kept = new Set([...outerSteps(steps), ...cuts, ...fanOuts.map(({ last }) => last)]);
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

/** Evenly spaced, and with the last step. */
export function sampleOf(steps: readonly Step[], maxCount: number): readonly Step[] {
  const shareOf = (count: number) => Math.floor((count * maxCount) / steps.length);
  return steps.filter((_, index) => shareOf(index + 1) > shareOf(index));
}

/** For a protocol, the role stands for the program. */
export function programOf({ program, role }: Pick<RunNode, 'program' | 'role'>): string {
  return program?.name ?? role;
}

/** Of programs, only datagrams and segments with data count. */
export function hasPayload({ kind }: { readonly kind: string }, node: RunNode): boolean {
  return node.program === undefined || kind === 'data' || kind === 'udp';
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
    const step = { label: `${effect.kind}-${nth}`, program: programOf(node), event: effect.event, nth };
    // A packet to the node itself is no step, but the fault that waits for a step counts it.
    return entry.other === entry.node ? [] : { entry, series, step };
  });
  return counted.map(({ entry, series, step }, index) => {
    const isInsideHandler = 'sent' in step.event && counted[index + 1]?.entry.event === entry.event;
    return { entry, series, step: { ...step, isInsideHandler } };
  });
}

/** The event names all instances of a program, because the leader may be another one in a later run. */
function effectOf(entry: TraceEntry, node: RunNode, nodes: readonly RunNode[]): Effect | undefined {
  const instancesOf = (instance: RunNode) =>
    nodes.filter((each) => programOf(each) === programOf(instance)).map(({ name }) => name);
  if (entry.what === 'disk') {
    const kind = diskEventKinds.find((each) => diskOperationOf[each] === entry.name);
    const hasFailed = entry.detail !== undefined;
    return kind === undefined || hasFailed ? undefined : { kind, event: { [kind]: instancesOf(node) } };
  }
  const packet = packetKindOf(entry, node);
  const other = nodes.find(({ id }) => id === entry.other);
  if (packet === undefined || other === undefined) return undefined;
  const word = packet.replace(/\W+/g, '-');
  if (entry.what === 'receive') {
    const event = { received: packet, from: instancesOf(other), to: instancesOf(node) };
    return { kind: `received-${word}-from-${programOf(other)}`, event };
  }
  const event = { sent: packet, from: instancesOf(node), to: instancesOf(other) };
  return { kind: `sent-${word}-to-${programOf(other)}`, event };
}

/** The sends of a program are its writes and datagrams, and not the segments of its kernel. */
function packetKindOf({ what, name, detail }: TraceEntry, node: RunNode): string | undefined {
  if (what === 'socket') return name === 'write' ? 'data' : undefined;
  if (what === 'send') return node.program === undefined || detail.kind === 'udp' ? detail.kind : undefined;
  if (what === 'receive') return node.role === 'client' && hasPayload(detail, node) ? detail.kind : undefined;
  return undefined;
}

function outerSteps(steps: readonly TracedStep[]): readonly TracedStep[] {
  const counts = new Map(steps.map(({ series, step }) => [series, step.nth]));
  const isLast = ({ series, step }: TracedStep) => step.nth > (counts.get(series) ?? 0) - stepsAtEachEnd;
  return steps.filter((each) => each.step.nth <= stepsAtEachEnd || isLast(each));
}

/** A series of sends of one node to several others, during which the node receives nothing. */
interface FanOut {
  /** The sends after which the node turns to a further receiver. Never empty. */
  readonly cuts: readonly TracedStep[];
  readonly last: TracedStep;
}

/** The widest ones come first. */
function fanOutsOf(path: Trace, steps: readonly TracedStep[], nodes: readonly RunNode[]): readonly FanOut[] {
  const sends = new Map(steps.filter(({ step }) => 'sent' in step.event).map((each) => [each.entry, each]));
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
