/** Repeats a run up to a stop point, so that its simulated machines can be inspected. */
import { defined } from '../base/assert.ts';
import { masked } from '../base/secrets.ts';
import type { NodeId } from '../contract/index.ts';
import type { ExecEnd, ExecRequest, SimNode, Simulator, TraceEntry } from '../simulator/index.ts';
import type { LiveRun, RunOptions } from './options.ts';
import { runCase } from './run.ts';

/**
 * Where to stop a run: after the given event, or after all events up to the given time. If one fault causes several
 * events at once, the run stops only after the last of them.
 */
export type StopPoint = { readonly event: number } | { readonly atUs: number };

/**
 * Adds the hooks that stop a run at `stopPoint`, where `epilogue` then runs (see `Simulator.setEpilogue`). The simulated
 * disks stay readable afterwards.
 */
export function withStopPoint(
  options: RunOptions,
  stopPoint: StopPoint,
  epilogue?: (simulator: Simulator) => void,
): RunOptions {
  let stop: () => void;
  const record = (entry: TraceEntry) => {
    if ('event' in stopPoint && entry.event === stopPoint.event) stop();
    options.tracer?.record(entry);
  };
  const onStart = (live: LiveRun) => {
    const { simulator, freezeFaults } = live;
    let hasStopped = false;
    stop = () => {
      if (!hasStopped) simulator.stop();
      hasStopped = true;
      // Freeze the faults now. Otherwise a fault that this event triggers would still be injected before the event is
      // handled.
      freezeFaults();
    };
    // This is the first callback scheduled in the run, so it precedes all other events of its microsecond.
    if ('atUs' in stopPoint) simulator.schedule(stopPoint.atUs + 1, stop);
    simulator.setEpilogue(() => {
      stop();
      if (epilogue === undefined) simulator.stop();
      else epilogue(simulator);
    });
    options.onStart?.(live);
  };
  return { ...options, tracer: { record }, onStart };
}

/** Returns a node as it is at a stop point. */
export function nodeAt(options: RunOptions, stopPoint: StopPoint, id: NodeId): SimNode {
  let node: SimNode | undefined;
  const onStart = ({ simulator }: LiveRun) => {
    node = simulator.node(id);
  };
  runCase(withStopPoint({ ...options, onStart }, stopPoint), 'unjudged');
  return defined(node, 'the node of a run that has started');
}

export type ExecOutcome =
  | ExecEnd
  /**
   * The command was not started, because the node is down or paused. `event` is the last event before the stop point.
   */
  | { readonly type: 'unavailable'; readonly state: 'down' | 'paused'; readonly event: number }
  /** The command was terminated because the node's program ended. */
  | { readonly type: 'program-ended'; readonly reason: string }
  | { readonly type: 'limit'; readonly reason: string };

/**
 * Runs a command on a node at a stop point. The node's disk has no latency, so a command that waits for no timer and no
 * other machine takes almost no virtual time. Servers keep running, so that they can answer. Clients are paused, and
 * faults neither begin nor end.
 */
export function execAt(
  options: RunOptions,
  stopPoint: StopPoint,
  id: NodeId,
  { words, write }: Omit<ExecRequest, 'onEnd'>,
): ExecOutcome {
  let outcome: ExecOutcome | undefined;
  let end: ((outcome: ExecOutcome) => void) | undefined;
  const epilogue = (simulator: Simulator) => {
    end = (first) => {
      outcome ??= first;
      simulator.stop();
    };
    const state = stateOf(simulator.node(id));
    if (state !== 'up') return end({ type: 'unavailable', state, event: simulator.events });
    simulator.links.allowRandomFaults(false);
    for (const node of simulator.nodes) {
      node?.disk.allowRandomFaults(false);
      if (node?.spec.role === 'client' && node.id !== id) simulator.nodeControl.pause(node.id);
    }
    simulator.node(id).disk.removeLatency();
    simulator.exec(id, { words, write, onEnd: end });
  };
  const record = ({ node, what, detail }: TraceEntry) => {
    if (node !== id) return;
    if (what === 'violation') end?.({ type: 'program-ended', reason: detail.description });
    if (what === 'exit-reason') end?.({ type: 'program-ended', reason: detail });
    if (what === 'crash') end?.({ type: 'program-ended', reason: 'SIGKILL' });
  };
  const { details } = runCase(withStopPoint({ ...options, tracer: { record } }, stopPoint, epilogue), 'unjudged');
  const reason = details.exhaustedResource ?? `the run reaches its limit (${details.end})`;
  return masked(details.secrets, outcome ?? { type: 'limit', reason });
}

/**
 * Reports a node as `down` if its program has exited. The simulator keeps such a node `up` if no supervisor restarts
 * the program.
 */
export function stateOf({ state, spec }: SimNode): SimNode['state'] {
  return spec.program?.isRunning === false ? 'down' : state;
}
