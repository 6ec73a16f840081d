/** Types that the files of the timeline share. */
import type { NodeId, Violation } from '../../contract/index.ts';
import type { NameOf } from '../../run/describe.ts';
import type { TraceEntry } from '../../simulator/index.ts';

/** A violation without its text and the names of the broken rule, or the end of a stuck run. */
export type TimelineFinding = Omit<Violation, 'property' | 'check' | 'description'>;

export interface TracedFailure {
  readonly finding: TimelineFinding;
  /** The trace up to the event of the finding. */
  readonly entries: readonly TraceEntry[];
  /** Damage to a disk that the trace does not show, in words, by the number of its event. */
  readonly damage: ReadonlyMap<number, string>;
  /** The disk operations that destroy a copy of the finding's message, by event number. */
  readonly removals: ReadonlyMap<number, Removal>;
  /** Whether every fault is shown. True if the run replays a list of faults, as a shrunk failure does. */
  readonly showsAllFaults: boolean;
  /** Whether the system is a work queue: each message is a job for one client, whichever takes it. */
  readonly isQueue?: boolean;
  readonly nameOf: NameOf;
  isClient(node: NodeId): boolean;
}

export interface Removal {
  /** The file that had the copy. */
  readonly file: string;
  /** In words: `deletes data/log`. */
  readonly operation: string;
  /** A file on the same disk that still has a copy. */
  readonly otherFile: string | undefined;
}

export interface Line {
  readonly entry: TraceEntry;
  readonly text: string;
  /** `recovery` is the end of a fault. */
  readonly role?: 'fault' | 'recovery' | undefined;
}

/** The errors with which servers have answered the requests that carry the message of the finding. */
export interface ErrorReplies {
  readonly lines: readonly Line[];
  /** The errors without their prefixes. */
  readonly reasons: readonly string[];
  /** If the message is missing and its last request failed: the events from its first request to its last error. */
  readonly rejection: { readonly from: number; readonly to: number } | undefined;
}

export function isMessageMissing({ finding: { kind } }: TracedFailure): boolean {
  return kind === 'lost' || kind === 'not-delivered';
}

/** Whether the finding may be about a job that no worker has done. */
export function waitsForWorker(failure: TracedFailure): boolean {
  return failure.isQueue === true && (isMessageMissing(failure) || failure.finding.kind === 'stuck');
}

/** The nodes whose connections and requests are shown. */
export function nodesWithViolation(failure: TracedFailure): readonly NodeId[] {
  const { nodes } = failure.finding;
  return waitsForWorker(failure) ? nodes.filter(failure.isClient) : nodes.slice(0, 1);
}
