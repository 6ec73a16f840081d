/** The cause of a finding: one sentence, and the trace entries that prove it. Both timelines show those entries. */
import type { NodeId } from '../../contract/index.ts';
import type { Transfer } from '../trace/transfers.ts';

/** The step at which a message went wrong. `../README.md` describes each value. */
export type Step =
  | 'not-stored'
  | 'not-synced'
  | 'name-not-synced'
  | 'disk-error'
  | 'disk-lost'
  | 'erased'
  | 'dead-connection'
  | 'not-reopened'
  | 'retransmitting'
  | 'not-read'
  | 'not-sent'
  | 'not-answered'
  | 'not-delivered'
  | 'last-seen'
  | 'forked'
  | 'retried'
  | 'sent-again'
  | 'delivered-again'
  | 'swapped'
  | 'raced'
  | 'altered'
  | 'waited';

export interface Cause {
  /** Undefined if the trace does not show which step went wrong. */
  readonly step?: Step | undefined;
  /** The node that performs the step. */
  readonly node: NodeId;
  /** The other end of the connection on which the message has stopped, or has gone wrong. */
  readonly peer?: NodeId | undefined;
  readonly text: string;
  readonly headline?: string | undefined;
  /** Set only if the trace proves its premise. */
  readonly fix?: string | undefined;
  /** The indices of the trace entries that `text` describes. */
  readonly shows: readonly (number | undefined)[];
  /** The last hops of the traced messages. A timeline shows the chain of hops that leads to each one. */
  readonly hops: readonly Transfer[];
  /** The write to a socket or a file whose source line gets the code frame. */
  readonly writeIndex?: number | undefined;
  /** If `text` quotes a log line: that line with its numbers and ids masked, for comparing findings. */
  readonly output?: string | undefined;
}
