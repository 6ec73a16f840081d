/** The output of processes in a timeline, without the lines that a server prints at each start. */
import type { NodeId } from '../../contract/index.ts';
import { isRoutine, patternOf } from '../../programs/routine-output.ts';
import { describeEvent } from '../../run/describe.ts';
import { entriesAbout } from '../../run/mentions.ts';
import { type EntryOf, isObservation, operationOf, type TraceEntry } from '../../simulator/index.ts';
import { type ErrorReplies, type Line, nodesWithViolation, type TracedFailure, waitsForWorker } from './types.ts';

/** This many of the latest output lines of the involved processes are shown. */
const maxPrinted = 3;

/** For a rejected message, the output during its requests: later output is about other messages. */
export function latestOutput(
  failure: TracedFailure,
  involved: ReadonlySet<NodeId>,
  { rejection, reasons }: ErrorReplies,
): readonly TraceEntry[] {
  const { entries, finding } = failure;
  // If the violation is an exit, its description already gives the reason, so the exit reason would repeat it.
  const last = entries.filter(({ event }) => event === finding.event);
  const repeated = last.some(({ what }) => what === 'violation')
    ? last.filter(({ what }) => what === 'exit-reason')
    : [];
  const exits = [...exitReasons(entries).values()];
  const hidden = new Set<TraceEntry>([...startupOutput(failure), ...exits, ...repeated]);
  const known = [...reasons, ...exits.map(({ detail }) => detail)];
  const isNews = (text: string) => !isRoutine(text) && !known.some((reason) => text.endsWith(reason));
  return entries
    .filter(isOutput)
    .filter((entry) => involved.has(entry.node) && !hidden.has(entry))
    .filter(({ event }) => rejection === undefined || (event >= rejection.from && event <= rejection.to))
    .slice(-maxPrinted)
    .filter((entry) => isNews(textOf(entry).trim().split('\n', 1)[0]!));
}

/**
 * For a job queue, whose messages are jobs: the first line that a worker prints when it last receives the unfinished
 * job. It often says why the worker drops the job.
 */
export function workerOutputOnReceivingJob(failure: TracedFailure): readonly TraceEntry[] {
  const { entries, finding } = failure;
  if (!waitsForWorker(failure) || finding.messageId === undefined) return [];
  const receipts = entriesAbout(entries, finding.messageId).filter(({ what }) => what === 'receive');
  return nodesWithViolation(failure).flatMap((worker) => {
    const receipt = receipts.findLast(({ node }) => node === worker);
    return entries.find((entry) => isOutput(entry) && entry.event === receipt?.event) ?? [];
  });
}

/**
 * The last line that names the file of a disk operation, in the output just after the operation, or else just before.
 * Buffered output arrives as one entry with many lines.
 */
export function outputAboutFile(
  operation: TraceEntry,
  path: string,
  { entries, nameOf }: TracedFailure,
): readonly Line[] {
  const { node, cause } = operation;
  const file = path.slice(path.lastIndexOf('/') + 1);
  const output = entries.filter(isOutput).filter((entry) => entry.node === node && entry.event >= cause);
  const before = output.filter((entry) => entry.event === cause);
  for (const entry of output.slice(0, before.length + 1).reverse()) {
    const line = textOf(entry)
      .split('\n')
      .findLast((each) => each.split(/[^\w.-]+|\.+(?!\w)/).includes(file));
    if (line === undefined) continue;
    const shown = entry.what === 'observe' ? { ...entry, detail: [line] as const } : entry;
    return [{ entry, text: describeEvent(shown, nameOf) }];
  }
  return [];
}

/** For each exit of a program, the entry with its reason. */
export function exitReasons(entries: readonly TraceEntry[]): ReadonlyMap<TraceEntry, EntryOf<'exit-reason'>> {
  const byExit = new Map<TraceEntry, EntryOf<'exit-reason'>>();
  const byNode = new Map<NodeId, EntryOf<'exit-reason'>>();
  for (const entry of entries) {
    const { what, name, node } = entry;
    if (what === 'exit-reason') byNode.set(node, entry);
    else if (what === 'crash' && name === 'exit' && byNode.has(node)) byExit.set(entry, byNode.get(node)!);
  }
  return byExit;
}

/**
 * The output of servers before the first message, and its repetitions by a restarted server that has not accepted a
 * connection yet. Other lines of a restart stay: they often report a damaged file. So does all output of a run that
 * fails before its first message.
 */
function startupOutput({ entries, isClient }: TracedFailure): readonly TraceEntry[] {
  const firstSent = entries.find((entry) => operationOf(entry)?.kind === 'broadcast')?.event ?? 0;
  const known = new Set<string>();
  const starting = new Set<NodeId>();
  return entries.filter((entry) => {
    const { what, node, event } = entry;
    if (what === 'boot') starting.add(node);
    if (what === 'send' && entry.detail.kind === 'syn-ack') starting.delete(node);
    if (!isObservation(entry, 'printed') || isClient(node)) return false;
    const pattern = `${node} ${patternOf(textOf(entry))}`;
    if (event < firstSent) known.add(pattern);
    return event < firstSent || (starting.has(node) && known.has(pattern));
  });
}

type Output = EntryOf<'exit-reason'> | Extract<EntryOf<'observe'>, { readonly name: 'printed' }>;

function isOutput(entry: TraceEntry): entry is Output {
  return entry.what === 'exit-reason' || isObservation(entry, 'printed');
}

function textOf({ what, detail }: Output): string {
  return what === 'observe' ? detail[0] : detail;
}
