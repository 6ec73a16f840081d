/**
 * The users of a machine's process: the machine's own client, and any further ones. This file passes operations to the
 * right user, and reports to that user's observer. A server has one user without an assignment.
 */
import { defined } from '../../base/assert.ts';
import { messageIdOf } from '../../contract/bytes/index.ts';
import type { NodeId, Observer, Operation } from '../../contract/index.ts';
import type { MachineHost, TabAction } from '../../simulator/index.ts';
import { recordContractViolation } from '../../simulator/sandbox/guard.ts';
import type { Diagnostics } from './diagnostics.ts';
import type { LinkMeter } from './network/index.ts';
import { RequestQueue } from './request-queue.ts';
import { SendAttempts } from './send-attempts.ts';
import type { SharedSetup } from './shared-setup.ts';
import type { UserAdapter } from './user-adapter.ts';
import { isSendReport, type UserReport, type UserRequest } from './user-messages.ts';

/** Logins come at this rate, so that the start of a run is no storm. */
const logins = { count: 10, everyUs: 1_000 };

/** A process that waits for the setup asks for news after these delays, which double. */
const startPoll = { minUs: 1_000, maxUs: 100_000, maxWhileIdleUs: 1_000_000 };

/** A process may handle these requests for all its users, with `user.on`. */
const kindsOfProcess = ['read', 'command'];

const needsDefineClient =
  'cannot run several users, because it reports through `user` and those reports do not identify the user; ' +
  'report only through defineClient, or replace `users` by `count`';

const setupIsLate =
  'defines `setup` after a client has logged in; call defineClient before user.on, in a client that does not wait for another client';

interface UsersOptions {
  /** By node id. The machine's own comes first. */
  readonly users: ReadonlyMap<NodeId, UserAdapter>;
  readonly diagnostics: Diagnostics;
  readonly clientSetup: SharedSetup;
}

interface User {
  readonly id: NodeId;
  readonly adapter: UserAdapter;
  readonly requests: RequestQueue;
  readonly attempts: SendAttempts;
  readonly observe: Observer;
}

export class Users {
  readonly #host: MachineHost;
  readonly #deliver: (request: UserRequest) => void;
  readonly #byId = new Map<NodeId, User>();
  readonly #byDevice = new Map<string | undefined, User>();
  /** By the number of an unanswered read. */
  readonly #readers = new Map<number, User>();
  readonly #own: User;
  readonly #program: string;
  readonly #setup: SharedSetup;
  #awaitsStart = false;

  constructor(
    host: MachineHost,
    { users, diagnostics, clientSetup }: UsersOptions,
    meter: LinkMeter,
    deliver: (request: UserRequest) => void,
  ) {
    this.#program = diagnostics.name;
    this.#setup = clientSetup;
    this.#host = host;
    this.#deliver = deliver;
    for (const [id, adapter] of users) {
      const { device, shared } = adapter.assignment ?? {};
      const deliverOwn = shared && device ? (request: UserRequest) => deliver({ ...request, device }) : deliver;
      const requests = new RequestQueue(host, diagnostics, deliverOwn);
      const observe = host.observerOf(id);
      const user = { id, adapter, requests, attempts: new SendAttempts(meter, requests, observe), observe };
      this.#byId.set(id, user);
      this.#byDevice.set(device, user);
    }
    this.#own = defined(this.#byId.get(host.id), "the machine's own user");
  }

  /** Whether the process may run several users. */
  get #isShared(): boolean {
    return this.#own.adapter.assignment?.shared === true;
  }

  /** The variables for a process that starts now. */
  environment(): Readonly<Record<string, string>> {
    const { assignment } = this.#own.adapter;
    if (assignment === undefined) return {};
    const awaitsStart = this.#setup.concerns(this.#program) || undefined;
    return { TUTTI_CLIENT: JSON.stringify({ ...assignment, awaitsStart }) };
  }

  request(id: NodeId, operation: Operation): void {
    const user = defined(this.#byId.get(id), 'the user');
    if (operation.kind === 'read') this.#readers.set(operation.read, user);
    if (operation.kind === 'broadcast') user.attempts.requested(operation);
    const request = user.adapter.request(operation, user.observe);
    if (request !== undefined) user.requests.add(request);
  }

  forgetCursors(id: NodeId): void {
    this.#byId.get(id)?.requests.add({ kind: 'forget' });
  }

  holdMessages(isOn: boolean): void {
    for (const { requests } of this.#byId.values()) requests.add({ kind: 'hold', isOn });
  }

  failHandler(id: NodeId, isOn: boolean): void {
    this.#byId.get(id)?.requests.addOnceListened({ kind: 'fail-handler', isOn });
  }

  requestTabAction(action: TabAction): void {
    this.#own.requests.add({ kind: 'tab', action });
  }

  onDisconnect(id: NodeId): void {
    this.#byId.get(id)?.requests.onDisconnect();
  }

  report(report: Exclude<UserReport, { type: 'held' | 'page' | 'tab' }>): void {
    const kind = report.type === 'listens' ? report.kind : undefined;
    if (kind === 'setup') this.#offerSetup();
    else if (kind === 'start') this.#awaitStart(startPoll.minUs);
    else if (kind === 'login') this.#logIn([...this.#byId.values()], 1);
    else if (report.type === 'prepared') this.#setup.onEnd(this.#host.id, report);
    else this.#reportOfUser(report);
  }

  #offerSetup(): void {
    if (!this.#setup.offer(this.#program, this.#host.id)) recordContractViolation('misused', setupIsLate, undefined);
  }

  #awaitStart(delayUs: number): void {
    this.#setup.onTold(this.#program);
    const request = this.#setup.takeRequest(this.#host.id);
    if (request !== undefined) this.#deliver(request);
    this.#awaitsStart = request?.kind !== 'start';
    const maxUs = this.#setup.state.name === 'succeeded' ? startPoll.maxWhileIdleUs : startPoll.maxUs;
    if (this.#awaitsStart) this.#host.setTimer('start', delayUs, () => this.#awaitStart(Math.min(2 * delayUs, maxUs)));
  }

  #reportOfUser(report: Exclude<UserReport, { type: 'held' | 'page' | 'tab' | 'prepared' }>): void {
    // `user.on` beside `defineClient` may come first, so only a client that sends or receives shows that it has no setup.
    if (isWorking(report) && !this.#awaitsStart) this.#setup.onTold(this.#program);
    const users = this.#authorsOf(report);
    if (users.length === 0) recordContractViolation('misused', needsDefineClient, undefined);
    for (const { id, adapter, requests, attempts, observe } of users) {
      if (isSendReport(report)) attempts.report(report);
      if (report.type === 'handler-failed') this.#host.onHandlerError(id, messageIdOf(Buffer.from(report.text)));
      else adapter.report(report, observe);
      if (report.type === 'failed') this.#host.onClientFailure(id);
      if (report.type === 'listens') requests.onListener(report.kind);
    }
  }

  processEnded(): void {
    if (this.#isShared) this.#host.clearTimer('logins');
    if (this.#awaitsStart) this.#host.clearTimer('start');
    this.#awaitsStart = false;
    this.#setup.onEnd(this.#host.id, { error: 'its process has ended' });
    for (const { requests } of this.#byId.values()) requests.processEnded();
  }

  /** Empty if the report could be that of any user. */
  #authorsOf(report: UserReport): readonly User[] {
    if (!this.#isShared || report.type === 'sometimes') return [this.#own];
    if (report.type === 'returned') return [this.#readers.get(report.read) ?? this.#own];
    if (report.device === undefined && report.type === 'listens' && kindsOfProcess.includes(report.kind))
      return [...this.#byId.values()];
    const user = this.#byDevice.get(report.device);
    return user === undefined ? [] : [user];
  }

  #logIn(users: readonly User[], first: number): void {
    if (first >= users.length) return;
    this.#host.setTimer('logins', logins.everyUs, () => {
      for (const { adapter } of users.slice(first, first + logins.count))
        this.#deliver({ kind: 'login', ...defined(adapter.assignment, 'the assignment of a user') });
      this.#logIn(users, first + logins.count);
    });
  }
}

function isWorking(report: UserReport): boolean {
  return report.type === 'listens' ? !kindsOfProcess.includes(report.kind) : report.type === 'subscribed';
}
