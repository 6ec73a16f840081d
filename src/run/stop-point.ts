/** Repeats a run up to a stop point, for a look into its machines. */
import { masked } from '../base/secrets.ts';
import type { NodeId } from '../contract/index.ts';
import type { ExecEnd, ExecRequest, SimNode, Simulator, TraceEntry } from '../simulator/index.ts';
import { type Execution, execute } from './execution.ts';
import type { LiveRun, RunOptions } from './options.ts';

/** The end of an event, or of all events up to a time. Events that one fault causes at once are not separated. */
export type StopPoint = { readonly event: number } | { readonly atUs: number };

/** `epilogue` is that of `Simulator.setEpilogue`, and `onEntry` gets the trace. The disks outlast the execution. */
export function executeUntil(
  options: RunOptions,
  stopPoint: StopPoint,
  epilogue?: (simulator: Simulator) => void,
  onEntry?: (entry: TraceEntry) => void,
): Pick<Execution, 'simulator' | 'end' | 'secrets'> {
  let stop: () => void;
  const record = (entry: TraceEntry) => {
    if ('event' in stopPoint && entry.event === stopPoint.event) stop();
    onEntry?.(entry);
  };
  const onStart = ({ simulator, freezeFaults }: LiveRun) => {
    let hasStopped = false;
    stop = () => {
      if (!hasStopped) simulator.stop();
      hasStopped = true;
      // A fault that waits for this event would be injected before the event is handled.
      freezeFaults();
    };
    // As the first callback of the run, it precedes all events of its microsecond.
    if ('atUs' in stopPoint) simulator.schedule(stopPoint.atUs + 1, stop);
    simulator.setEpilogue(() => {
      stop();
      if (epilogue === undefined) simulator.stop();
      else epilogue(simulator);
    });
  };
  const { simulator, end, secrets } = execute(options, { tracer: { record }, onStart });
  return { simulator, end, secrets };
}

export type ExecOutcome =
  | ExecEnd
  /** The command has not started. `event` is the last one before the stop point. */
  | { readonly type: 'unavailable'; readonly state: 'down' | 'paused'; readonly event: number }
  /** The end of the program has ended the command. */
  | { readonly type: 'program-ended'; readonly reason: string }
  | { readonly type: 'limit'; readonly reason: string };

/**
 * Runs a command on a node at a stop point. Its disk has no latency, so a command that waits for no timer and no other
 * machine takes next to no virtual time. Servers go on, so that they can answer. Clients are paused, and faults neither
 * begin nor end.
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
  const onEntry = ({ node, what, detail }: TraceEntry) => {
    if (node !== id) return;
    if (what === 'violation') end?.({ type: 'program-ended', reason: detail.description });
    if (what === 'exit-reason') end?.({ type: 'program-ended', reason: detail });
    if (what === 'crash') end?.({ type: 'program-ended', reason: 'SIGKILL' });
  };
  const stopped = executeUntil(options, stopPoint, epilogue, onEntry);
  const reason = stopped.simulator.exhaustedResource ?? `the run reaches its limit (${stopped.end})`;
  return masked(stopped.secrets, outcome ?? { type: 'limit', reason });
}

/** The node of a program that has exited without a supervisor stays `up`. */
export function stateOf({ state, spec }: SimNode): SimNode['state'] {
  return spec.program?.isRunning === false ? 'down' : state;
}
