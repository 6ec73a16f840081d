/** The requests and reports of `tutti/user`, as plain data. */
import type { Screen, TabAction, WantedMessage } from '../../simulator/index.ts';

/** A client's process gets this as JSON in the variable `TUTTI_CLIENT`, and one `login` for each further user. */
export interface ClientAssignment {
  /** The user's name, which all its devices share. */
  readonly name: string;
  /** The name of the client in the scenario and in the ledger. */
  readonly device: string;
  readonly rooms: readonly string[];
  /** Subscriptions outlive their connections. */
  readonly durable: boolean;
  /** The rooms are work queues. The client reports `unknown` before each retry, because that explains a repeated job. */
  readonly isQueue?: boolean;
  /** The process may run further users. Each request and report then has the field `device`. */
  readonly shared: boolean;
  /** Only in `TUTTI_CLIENT`: another process may have a setup, so this one must wait for `start`. */
  readonly awaitsStart?: true;
  /** The client only reads the history, for the final reads. */
  readonly isFinalReader?: true;
}

export type UserRequest = Action & { readonly device?: string };
export type UserReport = Report & { readonly device?: string | undefined };

/** An action of the simulated user, which the client program must perform. */
type Action =
  /** A process that listens for `start` logs in only after it. Before that, one that listens for `setup` may get this. */
  | { readonly kind: 'setup'; readonly names: readonly string[]; readonly rooms: readonly string[] }
  | { readonly kind: 'start'; readonly setup: unknown }
  | ({ readonly kind: 'login' } & ClientAssignment)
  /** With `isOversized`, the client leaves each retry to tutti, which then repeats the request with `isRetry`. */
  | {
      readonly kind: 'broadcast';
      readonly room: string;
      readonly text: string;
      readonly isOversized?: true;
      readonly isRetry?: true;
    }
  /** `removed`: another client is asked to kick this one. */
  | { readonly kind: 'join' | 'leave' | 'removed'; readonly room: string }
  /** `change` is the number for the report `changed`. */
  | ({ readonly change: number; readonly room: string } & (
      | { readonly kind: 'edit'; readonly id: string; readonly text: string }
      /** Only a page gets `versions`: the original text and each edit. */
      | { readonly kind: 'delete'; readonly id: string; readonly versions?: readonly string[] }
      | { readonly kind: 'kick'; readonly name: string }
    ))
  | { readonly kind: 'connect' | 'disconnect' }
  /** The client drops its cursors and its connection. */
  | { readonly kind: 'forget' }
  | { readonly kind: 'screen'; readonly action: 'capture'; readonly wanted: readonly WantedMessage[] }
  | { readonly kind: 'screen'; readonly action: 'start-trace' | 'end-trace' }
  /** The fault `slow-handler` begins or ends. */
  | { readonly kind: 'hold'; readonly isOn: boolean }
  /** While it is on, the next delivery fails. A client listens for this once it has delivered through a callback. */
  | { readonly kind: 'fail-handler'; readonly isOn: boolean }
  /** A fault of a page begins or ends. Only a page listens for this. */
  | { readonly kind: 'tab'; readonly action: TabAction }
  | {
      readonly kind: 'read';
      readonly read: number;
      readonly room: string;
      /** The number of the first message, counted from 1. */
      readonly from: number;
      readonly limit: number;
    }
  | { readonly kind: 'command'; readonly name: string; readonly arguments: Readonly<Record<string, unknown>> };

/** The list of a room that the application shows, oldest first. */
export interface ReportedList {
  readonly texts: readonly string[];
  /** The indices of the entries that are not settled. */
  readonly pending: readonly number[];
  /** No older page is left to load. */
  readonly fromStart: boolean;
  /** Any JSON. */
  readonly state?: unknown;
}

/** The answer to a request `screen`. A `zip` is base64. */
export type PageAnswer =
  | ({ readonly type: 'screen' } & Screen)
  | { readonly type: 'trace'; readonly zip: string }
  | { readonly type: 'trace-end'; readonly problem?: string | undefined };

export const sendReportTypes = [
  // The client calls the service.
  'sending',
  // That call or its connection has failed, or the client has stopped waiting. `retry` or an outcome follows.
  'send-failed',
  'send-abandoned',
  // The client wants to repeat the send.
  'retry',
  // The client has decided by itself that the send is a refusal.
  'refused',
  'acknowledged',
  'rejected',
  'unknown',
] as const;

export interface SendReport {
  readonly type: (typeof sendReportTypes)[number];
  /** The text of the message, or only its id. */
  readonly text: string;
  readonly reason?: string | undefined;
}

export function isSendReport(report: UserReport): report is SendReport {
  return sendReportTypes.some((type) => type === report.type);
}

/** A call of `tutti/user`. `listens` subscribes to a kind of request. */
type Report =
  | { readonly type: 'listens'; readonly kind: string }
  /** The answer to `setup`. Without an `error` it has succeeded. */
  | { readonly type: 'prepared'; readonly result?: unknown; readonly error?: string | undefined }
  /** The client keeps trying to subscribe to each of its rooms. */
  | { readonly type: 'receives' }
  | { readonly type: 'page'; readonly answer: PageAnswer }
  /** A message has arrived during a `hold`. */
  | { readonly type: 'held' }
  /** The delivery of this message has failed, because of `fail-handler`. */
  | { readonly type: 'handler-failed'; readonly room: string; readonly text: string }
  /** The action of a request `tab` has taken effect. */
  | { readonly type: 'tab'; readonly action: TabAction }
  | {
      readonly type: 'delivered';
      readonly room: string;
      readonly text: string;
      readonly position: number | bigint | string | undefined;
    }
  /** Another document is in front of a page's user. Its list is empty, like that of a new process. */
  | { readonly type: 'reloaded'; readonly room: string }
  | ({ readonly type: 'shows'; readonly room: string } & ReportedList)
  | SendReport
  | {
      readonly type: 'changed';
      readonly change: number;
      readonly outcome: 'acknowledged' | 'rejected' | 'unknown';
      readonly reason?: string | undefined;
    }
  | { readonly type: 'subscribed' | 'unsubscribed'; readonly room: string }
  | {
      readonly type: 'returned';
      readonly read: number;
      readonly texts: readonly string[];
      /** The number of messages in the whole room. */
      readonly length: number | undefined;
    }
  /**
   * `step` names the callback: `connect`, `send`, `edit`, `delete`, `kick`, `receive`, `the connection` or `command
   * NAME`.
   */
  | { readonly type: 'failed'; readonly step: string; readonly reason: string; readonly stack?: string | undefined }
  | { readonly type: 'sometimes'; readonly name: string };
