/** A title is a sentence of clauses, and each clause names the entries that prove it. The timeline shows all of those. */
import type { NodeId } from '../../contract/index.ts';
import type { HopGraph } from '../graph/hop-graph.ts';
import type { Route } from '../graph/routes.ts';
import type { Transfer } from '../trace/transfers.ts';

/** `README.md` explains each. */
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
  /** The entries that it describes. */
  readonly shows: readonly number[];
  /** For an absence: the entry in which a healthy message takes the missing step. */
  readonly healthyIndex?: number | undefined;
}

export interface Title {
  /** Undefined if the graph shows no difference from a healthy message. */
  readonly step?: Step | undefined;
  /** The node of that step. */
  readonly node: NodeId;
  /** The other end of the connection on which the message has stopped, or has gone wrong. */
  readonly peer?: NodeId | undefined;
  readonly clauses: readonly Clause[];
  /** The last hops of the followed messages. The timeline has the chain to each. */
  readonly hops: readonly Transfer[];
  readonly route?: Route | undefined;
  /** The pattern of a quoted line of output. */
  readonly output?: string | undefined;
}

export function clause(text: string, ...shows: readonly (number | undefined)[]): Clause {
  return { text, shows: shows.filter((index) => index !== undefined) };
}

/** `a`, `a, and b`, or `a, b, and c`. */
export function sentenceOf({ clauses }: Title): string {
  return clauses.map(({ text }, nth) => (nth > 0 && nth === clauses.length - 1 ? `and ${text}` : text)).join(', ');
}

/** `server read c1-2 from c1` */
export function readClause({ nameOf }: HopGraph, what: string, { from, to, readIndex }: Transfer): Clause {
  return clause(`${nameOf(to)} read ${what} from ${nameOf(from)}`, readIndex);
}

/** In the format of the timeline's first column. */
export function formatTime(atUs: number): string {
  return `${(Math.floor(atUs / 1_000) / 1_000).toFixed(3)}s`;
}
