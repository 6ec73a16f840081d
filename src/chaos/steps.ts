/** Reads the steps of a message, a reconnect or a boot from a part of a trace. A fault can wait for each step. */
import { defined } from '../base/assert.ts';
import { itemAt, lastOf } from '../base/lists.ts';
import { getOrCreate } from '../base/maps.ts';
import type { NodeId } from '../contract/index.ts';
import type { SimNode, SimNodeSpec, TraceEntry } from '../simulator/index.ts';
import type { Step } from './profile.ts';
import type { EventData } from './script.ts';

type Trace = readonly TraceEntry[];

/** Of the events of one kind, the first and the last ones count. Those between are mostly a fan-out. */
const stepsAtEachEnd = 2;
const maxBootSteps = 6;

export function messageStepsOf(path: Trace, earlierPath: Trace, nodes: readonly SimNode[]) {
  const earlier = [...stepsOf(earlierPath, nodes).values()];
  return {
    messageSteps: outerSteps(commonSteps([...stepsOf(path, nodes).values()], earlier)),
    fanOutSteps: commonSteps(fanOutStepsOf(path, nodes), earlier),
  };
}

export function reconnectStepsOf(entries: Trace, nodes: readonly SimNode[]): readonly Step[] {
  return outerSteps([...stepsOf(entries, nodes).values()].filter(isStepOfNode));
}

export function bootStepsOf(entries: Trace, nodes: readonly SimNode[]): readonly Step[] {
  return sampleOfEachProgram([...stepsOf(entries, nodes).values()]);
}

/** For a protocol, the role stands for the program. */
export function programOf({ program, role }: SimNodeSpec): string {
  return program?.name ?? role;
}

/** Of programs, only datagrams and segments with data count. */
export function hasPayload({ kind }: { readonly kind: string }, node: SimNode): boolean {
  return node.spec.program === undefined || kind === 'data' || kind === 'udp';
}

/**
 * A step names all copies of a program, because the leader may be another one in a later run.
 */
function stepsOf(entries: Trace, nodes: readonly SimNode[]): ReadonlyMap<TraceEntry, Step> {
  const counts = new Map<string, { nth: number }>();
  const counted = entries.flatMap((entry) => {
    const event = eventOf(entry, nodes);
    if (event === undefined) return [];
    const nth = ++getOrCreate(counts, JSON.stringify(event), () => ({ nth: 0 })).nth;
    // A packet to the node itself is no step, but the fault that waits for a step counts it.
    return entry.other === entry.node ? [] : { entry, event, nth };
  });
  const steps = counted.map(({ entry, event, nth }, index) => {
    const isInsideHandler = 'sent' in event && counted[index + 1]?.entry.event === entry.event;
    const node = nodes.find(({ id }) => id === entry.node);
    const program = programOf(defined(node, 'the node of a step').spec);
    return [entry, { program, event, nth, isInsideHandler }] as const;
  });
  return new Map(steps);
}

/**
 * A fan-out is a series of sends of one node to several others, during which the node receives nothing. The widest ones
 * come first. Each is cut before its last receiver, and before its second.
 */
function fanOutStepsOf(path: Trace, nodes: readonly SimNode[]): readonly Step[] {
  const steps = stepsOf(path, nodes);
  const fanOuts = nodes.flatMap((node) => {
    const series: TraceEntry[][] = [[]];
    for (const entry of path.filter((each) => each.node === node.id)) {
      const step = steps.get(entry);
      if (step !== undefined && 'sent' in step.event) lastOf(series).push(entry);
      else if (entry.what === 'receive' && hasPayload(entry.detail, node)) series.push([]);
    }
    return series.map(sendsBeforeNewReceivers).filter((cuts) => cuts.length > 0);
  });
  fanOuts.sort((one, other) => other.length - one.length);
  const cuts = new Set(fanOuts.flatMap((sends) => [lastOf(sends), itemAt(sends, 0)]));
  return Array.from(cuts, (send) => defined(steps.get(send), 'the step of a send'));
}

function sendsBeforeNewReceivers(sends: Trace): Trace {
  const reached = new Set<NodeId>();
  return sends.slice(0, -1).filter(({ other }, index) => {
    reached.add(other);
    return !reached.has(itemAt(sends, index + 1).other);
  });
}

function isStepOfNode({ isInsideHandler }: Step): boolean {
  return !isInsideHandler;
}

function outerSteps(steps: readonly Step[]): readonly Step[] {
  const lastNths = new Map(steps.map(({ event, nth }) => [JSON.stringify(event), nth]));
  const isLast = ({ event, nth }: Step) => nth > (lastNths.get(JSON.stringify(event)) ?? 0) - stepsAtEachEnd;
  return steps.filter((step) => step.nth <= stepsAtEachEnd || isLast(step));
}

/** Evenly spaced, and with the last step. */
function sampleOfEachProgram(steps: readonly Step[]): readonly Step[] {
  return [...new Set(steps.map(({ program }) => program))].flatMap((name) => {
    const own = steps.filter(({ program }) => program === name);
    const shareOf = (count: number) => Math.floor((count * maxBootSteps) / own.length);
    return own.filter((_, index) => shareOf(index + 1) > shareOf(index));
  });
}

/** A step that an earlier message lacks is background traffic. */
function commonSteps(steps: readonly Step[], earlier: readonly Step[]): readonly Step[] {
  const known = new Set(earlier.map((step) => JSON.stringify(step)));
  return steps.filter((step) => known.size === 0 || known.has(JSON.stringify(step)));
}

function eventOf(
  { what, name, node: id, other, detail }: TraceEntry,
  nodes: readonly SimNode[],
): EventData | undefined {
  const copiesOf = (copy: NodeId) => {
    const spec = nodes.find((node) => node.id === copy)?.spec;
    return nodes.filter((node) => spec && programOf(node.spec) === programOf(spec)).map((node) => node.name);
  };
  const node = nodes.find((each) => each.id === id);
  if (node === undefined) return undefined;
  if (what === 'disk' && detail === undefined) {
    if (name === 'write') return { wrote: copiesOf(id) };
    if (name === 'sync') return { synced: copiesOf(id) };
    if (name === 'rename') return { renamed: copiesOf(id) };
  }
  if (copiesOf(other).length === 0) return undefined;
  // The sends of a program are its writes and datagrams, and not the segments of its kernel.
  if (what === 'socket' && name === 'write') return { sent: 'data', from: copiesOf(id), to: copiesOf(other) };
  if (what === 'send' && node.spec.program !== undefined && detail.kind !== 'udp') return undefined;
  const isPacket = what === 'send' || (what === 'receive' && node.spec.role === 'client');
  if (!isPacket || !hasPayload(detail, node)) return undefined;
  return what === 'send'
    ? { sent: detail.kind, from: copiesOf(id), to: copiesOf(other) }
    : { received: detail.kind, from: copiesOf(other), to: copiesOf(id) };
}
