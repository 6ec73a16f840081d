/**
 * Gives the message checker the evidence of persistence at the end of a run: the final reads of each room's history,
 * and messages on disks. If a system states no retention, its final read must return as much as it does in a baseline
 * run: the same workload operations at the same times, without faults.
 */
import { defined } from '../../base/assert.ts';
import type { RunHistory } from '../../checker/index.ts';
import type { MessageId, Operation, RoomId } from '../../contract/index.ts';
import type { Scenario } from '../../scenario/index.ts';
import type { ReadBack, Simulator } from '../../simulator/index.ts';
import type { Schedule } from '../../simulator/random/index.ts';
import type { RunPhases } from '../phases.ts';

type RunBaseline = (schedule: Schedule) => RunHistory | undefined;

/** A run that is repeated, to check its digest, has the same baseline. */
const latestBaselines = new WeakMap<Scenario, { readonly digest: string; readonly history: RunHistory | undefined }>();

interface EndedRun {
  readonly scenario: Scenario;
  readonly simulator: Simulator;
  readonly readBack: ReadBack;
  readonly phases: RunPhases;
  readonly messages: RunHistory;
}

export function recordPersistence(run: EndedRun, runBaseline: RunBaseline): void {
  const { readBack, messages } = run;
  const mayBeRetention =
    readBack.needsBaseline && [...messages.finalReads.keys()].some((room) => lacksMoreThanLosses(messages, room));
  const baseline = mayBeRetention ? baselineOf(run, runBaseline) : undefined;
  for (const [room, read] of messages.finalReads)
    messages.add({ ...read, baseline: baseline === undefined ? read.baseline : partialRead(baseline, room) });
  if (messages.pendingFinding() !== undefined) recordStored(run);
}

/** Retention cannot excuse a message that is lost anyway, because no client has ever got it. */
function lacksMoreThanLosses(history: RunHistory, room: RoomId): boolean {
  const returned = partialRead(history, room);
  if (returned === undefined) return false;
  const { checker, finalReads } = history;
  const lost = checker.verdict(true).findings.find(({ kind }) => kind === 'lost')?.affectedMessageIds ?? [];
  const explained = new Set([...returned, ...lost]);
  return (
    returned.length === 0 || checker.committed(room, finalReads.get(room)?.startedSeq).some((id) => !explained.has(id))
  );
}

/** The digest is a hash of all events, so it identifies the run. */
function baselineOf(run: EndedRun, runBaseline: RunBaseline): RunHistory | undefined {
  const digest = run.simulator.digest.hex();
  const latest = latestBaselines.get(run.scenario);
  if (latest?.digest === digest) return latest.history;
  const history = runBaseline(baselineSchedule(run));
  latestBaselines.set(run.scenario, { digest, history });
  return history;
}

/**
 * The messages that the room's final read returned; undefined if it returned every message that was confirmed or
 * delivered.
 */
function partialRead({ finalReads, checker }: RunHistory, room: RoomId): readonly MessageId[] | undefined {
  const read = finalReads.get(room);
  const returned = new Set(read?.items.map(({ message }) => message));
  const isComplete = returned.size > 0 && checker.committed(room, read?.startedSeq).every((id) => returned.has(id));
  return isComplete ? undefined : [...returned];
}

/**
 * The operations of the baseline run. It sends the messages that reached the system, including those that clients send
 * after the faults to check liveness: the number of messages decides which ones a bounded history keeps.
 */
function baselineSchedule({ simulator, phases, messages }: EndedRun): Schedule {
  const { workloadStartUs = 0 } = phases;
  const arrived = new Set(
    [...messages.finalReads].flatMap(([room, { items }]) =>
      messages.checker.committed(room).concat(items.map(({ message }) => message)),
    ),
  );
  const isDropped = (operation: Operation) =>
    operation.kind === 'broadcast' && messages.finalReads.has(operation.room) && !arrived.has(operation.message.id);
  const operations = phases.performedOperations
    .filter(({ operation }) => operation.kind !== 'read' && operation.kind !== 'disconnect' && !isDropped(operation))
    .map((timed) => ({ ...timed, atUs: timed.atUs - workloadStartUs, node: simulator.node(timed.node).name }));
  const finalRead = defined(phases.finalReadPlan, 'the plan of the final read');
  // `defaults`: no seed, so every random choice takes its default value. Faults end at `healAtUs`.
  return { base: 'defaults', overrides: [], operations, healAtUs: finalRead.atUs - workloadStartUs };
}

function recordStored({ simulator, readBack: { searchFiles }, phases, messages }: EndedRun): void {
  if (searchFiles === undefined) return;
  const sent = phases.performedOperations.flatMap(({ operation }) =>
    operation.kind === 'broadcast' ? [operation.message] : [],
  );
  for (const { id: node, spec, disk } of simulator.participants) {
    if (spec.role === 'client') continue;
    for (const { id } of searchFiles(disk.durable().values(), sent))
      messages.add({ type: 'stored', node, message: id });
  }
}
