/**
 * A title is the one-sentence explanation of a finding. Each of its clauses lists the trace entries that prove it, and
 * the timeline shows all of those entries.
 */
import type { NodeId } from '../../contract/index.ts';
import type { HopGraph } from '../graph/hop-graph.ts';
import type { Route } from '../graph/routes.ts';
import type { Transfer } from '../trace/transfers.ts';

/** The step at which a message went wrong. `../README.md` describes each value. */
export type Step =
  | 'not-sent'
  | 'not-read'
  | 'not-delivered'
  | 'last-seen'
  | 'not-stored'
  | 'not-synced'
  | 'name-not-synced'
  | 'disk-error'
  | 'disk-lost'
  | 'erased'
  | 'retried'
  | 'sent-again'
  | 'delivered-again'
  | 'swapped'
  | 'raced'
  | 'altered'
  | 'waited';

export interface Clause {
  readonly text: string;
  /** The indices of the trace entries that the clause describes. */
  readonly shows: readonly number[];
  /**
   * For a clause such as "did not send it to c2": the trace entry in which another message does take that step. It
   * proves that tutti would have seen the step.
   */
  readonly healthyIndex?: number | undefined;
}

export interface Title {
  /** The step that went wrong. Undefined if the graph shows no difference from a message that arrived. */
  readonly step?: Step | undefined;
  /** The node at which the message went wrong. */
  readonly node: NodeId;
  /** The other end of the connection on which the message has stopped, or has gone wrong. */
  readonly peer?: NodeId | undefined;
  readonly clauses: readonly Clause[];
  /** The last hops of the traced messages. The timeline shows the chain of hops that leads to each one. */
  readonly hops: readonly Transfer[];
  readonly route?: Route | undefined;
  /** If the title quotes a log line: that line with its numbers and ids masked, for comparing findings. */
  readonly output?: string | undefined;
}

export function clause(text: string, ...shows: readonly (number | undefined)[]): Clause {
  return { text, shows: shows.filter((index) => index !== undefined) };
}

/** Joins the clauses into one sentence: `a`, `a, and b`, or `a, b, and c`. */
export function sentenceOf({ clauses }: Title): string {
  return clauses.map(({ text }, nth) => (nth > 0 && nth === clauses.length - 1 ? `and ${text}` : text)).join(', ');
}

/** Returns a clause such as `server read c1-2 from c1`. */
export function readClause({ nameOf }: HopGraph, what: string, { from, to, readIndex }: Transfer): Clause {
  return clause(`${nameOf(to)} read ${what} from ${nameOf(from)}`, readIndex);
}

/** Formats a time like the first column of a timeline. */
export function formatTime(atUs: number): string {
  return `${(Math.floor(atUs / 1_000) / 1_000).toFixed(3)}s`;
}
