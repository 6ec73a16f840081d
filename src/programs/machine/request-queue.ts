/** Holds the requests for a client program, in order, until the starting program listens for them. */
import { defined } from '../../base/assert.ts';
import type { MachineHost } from '../../simulator/index.ts';
import { recordContractViolation } from '../../simulator/sandbox/guard.ts';
import type { Diagnostics } from './diagnostics.ts';
import type { UserRequest } from './user-messages.ts';

/** The kinds of request that a client must handle, each with the error if it does not. */
const requiredListeners = new Map([
  [
    'broadcast',
    'cannot send messages; give defineClient a `send`, ' +
      "or call user.on('broadcast', …), or list only the programs that send in `workload.senders`",
  ],
  [
    'read',
    "cannot read history; call user.on('read', …), which also works together with defineClient, or request no reads",
  ],
  ['edit', 'cannot edit messages; give defineClient an `edit`'],
  ['delete', 'cannot delete messages; give defineClient a `delete`'],
  ['kick', 'cannot remove members; give defineClient a `kick`'],
]);

/**
 * A client gets this long to add its listeners, because it may connect first. A fault can delay the connection for any
 * time, so after a fault a missing listener is only a warning.
 */
const listenerLimitUs = 30_000_000;

type QueueHost = Pick<MachineHost, 'schedule' | 'setTimer' | 'hasFaultHappened'>;

export class RequestQueue {
  readonly #host: QueueHost;
  readonly #diagnostics: Diagnostics;
  readonly #deliver: (request: UserRequest) => void;
  /** The kinds that the current process listens for. */
  readonly #listened = new Set<string>();
  #held: UserRequest[] = [];
  /** By kind, the latest request that waits for its listener without holding up others. */
  readonly #parked = new Map<string, UserRequest>();
  #wasDisconnected = false;

  constructor(host: QueueHost, diagnostics: Diagnostics, deliver: (request: UserRequest) => void) {
    this.#host = host;
    this.#diagnostics = diagnostics;
    this.#deliver = deliver;
  }

  add(request: UserRequest): void {
    const { kind } = request;
    // The outage is over before the program has heard of it, and must not break a later connection.
    if (kind === 'connect') this.#held = this.#held.filter((other) => other.kind !== 'disconnect');
    const isFirst = !this.#held.some((other) => other.kind === kind);
    if (isFirst && requiredListeners.has(kind) && !this.#diagnostics.handledRequests.has(kind)) {
      this.#host.setTimer(`listener ${kind}`, listenerLimitUs, () => this.#requireListener(kind));
    }
    this.#held.push(request);
    this.#release();
  }

  /** For a kind that the process may listen for only later, or never. */
  addOnceListened(request: UserRequest): void {
    if (this.#listened.has(request.kind)) this.add(request);
    else this.#parked.set(request.kind, request);
  }

  /** Delivers held requests only after the current event, in which the process may add more listeners. */
  onListener(kind: string): void {
    this.#listened.add(kind);
    const parked = this.#parked.get(kind);
    if (parked !== undefined) this.#held.push(parked);
    this.#parked.delete(kind);
    const warning = requiredListeners.get(kind);
    if (warning !== undefined) this.#diagnostics.warnings.delete(warning);
    // Faults that slow down reads from the network must not delay this task.
    if (this.#held.length > 0) this.#host.schedule({ readsNetwork: false, run: () => this.#release() });
  }

  /** The workload can take a client offline, too. That does not count as a fault, but has the same effect. */
  onDisconnect(): void {
    this.#wasDisconnected = true;
  }

  processEnded(): void {
    this.#listened.clear();
    this.#held = [];
    this.#parked.clear();
  }

  #release(): void {
    if (this.#listened.size === 0) return;
    const blocked = this.#held.findIndex(({ kind }) => requiredListeners.has(kind) && !this.#listened.has(kind));
    for (const request of this.#held.splice(0, blocked < 0 ? this.#held.length : blocked)) this.#deliver(request);
  }

  #requireListener(kind: string): void {
    if (this.#diagnostics.handledRequests.has(kind) || this.#held.length === 0) return;
    // A client that fails to log in has had no chance to add a listener.
    if (this.#listened.size === 0 && this.#diagnostics.callbackFailures.size > 0) return;
    const description = defined(requiredListeners.get(kind), 'the description of a listener');
    const lastLine = this.#diagnostics.output.at(-1);
    if (this.#wasDisconnected || this.#host.hasFaultHappened()) this.#diagnostics.warnings.add(description);
    else
      recordContractViolation('misused', description + (lastLine ? `. It last printed "${lastLine}"` : ''), undefined);
  }
}
