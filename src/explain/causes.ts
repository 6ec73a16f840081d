/** Makes the timeline of any finding of an execution from its trace. */
import { itemAt } from '../base/lists.ts';
import type { NodeId, Violation } from '../contract/index.ts';
import { type RunDetails, traceOf } from '../run/index.ts';
import type { RunOptions } from '../run/options.ts';
import type { RunResult, TimelineStep } from '../run/result.ts';
import type { Trace } from '../run/trace.ts';
import { copiesBeforeLossOf } from './copies-before-loss.ts';
import { droppingRead } from './evidence/last-holder.ts';
import { Trails } from './evidence/trails.ts';
import type { TimelineFinding } from './timeline/story.ts';
import { type Given, overviewOf, sliceOf } from './timeline/timeline.ts';
import { attributeToUsers, processOf } from './trace/shared-processes.ts';

/** The timeline of one violation of the run, by default the first. Empty if the run has none. */
export function timelineOf(
  trace: Trace,
  result: { readonly findings: readonly Violation[] },
  finding: Violation | undefined = result.findings[0],
): readonly TimelineStep[] {
  if (finding === undefined) return [];
  if (finding.event > trace.lastEvent) {
    const text = `no timeline: the trace ends at event ${trace.lastEvent}. \`tutti shrink\` looks for a shorter run`;
    return [{ atUs: finding.atUs, event: finding.event, text, mark: 'violation' }];
  }
  return sliceOf(givenOf(trace, finding), dropEventOf(trace, finding));
}

/** The timeline of a run without a finding: its faults, and the messages next to them. */
export function timelineOfFaults(trace: Trace): readonly TimelineStep[] {
  const { event = 0, atUs = 0 } = trace.entries.at(-1) ?? {};
  return overviewOf(givenOf(trace, { event, atUs, nodes: [] }));
}

export function givenOf(trace: Trace, finding: TimelineFinding): Given {
  const { nodes } = trace;
  const machineOf = (id: NodeId) => nodes[id]?.machine;
  const isShared = nodes.some((node) => node?.machine !== undefined);
  const entries = isShared ? attributeToUsers(trace.entries, machineOf) : trace.entries;
  const processOfUser = (id: NodeId) => {
    const machine = machineOf(id);
    return machine === undefined ? id : processOf(machine);
  };
  const nameOf = (id: NodeId): string => {
    if (id >= 0) return nodes[id]?.name ?? 'the environment';
    const victim = finding.nodes.slice(0, 1).filter((node) => processOfUser(node) === id);
    return `the process of ${Array.from(new Set([processOf(id), ...victim]), nameOf).join(' and ')}`;
  };
  const isClient = (id: NodeId) => nodes[Math.abs(id)]?.isClient === true;
  const isNewReader = (id: NodeId) => trace.nodes[id]?.isNewReader === true;
  return { isNewReader, finding, entries, nameOf, isClient, processOf: processOfUser };
}

/** A client may read a message only after it has skipped it. */
function dropEventOf(trace: Trace, { kind, messageId = '', nodes: [victim = 0] }: Violation): number | undefined {
  if (kind !== 'lost' && kind !== 'not-delivered') return undefined;
  const trails = Trails.of(trace);
  const trail = trails.byId.get(messageId);
  const read = trail && droppingRead(trails, { trail, victim });
  return read && itemAt(trails.entries, read.readIndex).event;
}

type Causes = Pick<RunResult, 'timeline' | 'copiesBeforeLoss'>;

/** For a protocol with disk readers, `copiesBeforeLoss` takes one more execution. */
export function causesIn(details: RunDetails, options: RunOptions, result: RunResult): Causes {
  const trace = traceOf(details);
  const [violation] = result.findings;
  const timeline = timelineOf(trace, result);
  if (violation === undefined || violation.event > trace.lastEvent || !details.hasDiskReaders)
    return { timeline, copiesBeforeLoss: null };
  const entries = trace.entries.filter(({ event }) => event <= violation.event);
  return { timeline, copiesBeforeLoss: copiesBeforeLossOf(options, violation, entries, details) };
}
