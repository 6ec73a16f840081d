/**
 * The reconnecting client behind `defineClient`. It plays one user, and calls the user's functions one session at a
 * time. `tutti.py` and `tutti.go` implement the same client; keep the three alike.
 */

import { type ClientDefinition, changeKinds, type Incoming, minDelayMs, Rejected } from './definition.ts';
import { errorTextOf } from './error-text.ts';
import { HandlerFault } from './handler.ts';
import { RateLimited } from './rate-limited.ts';
import type { UserListener, UserRequests } from './requests.ts';
import {
  type ChangeRequest,
  establish,
  GivenUp,
  isChangeRequest,
  isDiscarding,
  type Outgoing,
  type Send,
  type Session,
} from './session.ts';
import { listen, misused, type UserChannel } from './simulation.ts';
import { hasMethod, isCursorAlone, isIncomingMessage, isList, reportOfList, reportOfMessage } from './validation.ts';

const disconnectedText = 'the client is disconnected';
const defaultTimeoutMs = 5000;
/**
 * The longest backoff, before a reconnect or after a rate limit. The delay doubles after each attempt, up to half of
 * this maximum. It returns to the minimum when the service works, or when a connection lasts for the maximum. Jitter
 * makes each wait up to twice as long as the delay, so that many users do not return at the same time.
 */
const defaultMaxDelayMs = 3200;

/** The user that a client plays. tutti passes it in the variable `TUTTI_CLIENT`, or in a `login` request. */
export interface Assignment {
  readonly name: string;
  readonly device: string;
  readonly rooms: readonly string[];
  /** True if subscriptions outlive their connections. */
  readonly durable: boolean;
  /** True if the rooms are work queues. */
  readonly isQueue?: boolean;
  /** True if the process may run more than one user. */
  readonly shared: boolean;
  /** Another process may have a `setup`, so this process must wait for the `start` request. */
  readonly awaitsStart?: true;
}

type Broadcast = UserRequests['broadcast'] & { readonly isOversized?: boolean; readonly isRetry?: boolean };

export class Client<Connection, Cursor> {
  readonly #definition: ClientDefinition<Connection, Cursor>;
  readonly #assignment: Assignment;
  readonly #channel: UserChannel;
  readonly #handler: HandlerFault;
  readonly #setup: unknown;
  /** False if the user's own code handles reconnects. */
  readonly #reconnects: boolean;
  readonly #maxDelayMs: number;
  readonly #rooms: Set<string>;
  readonly #cursors = new Map<string, Cursor>();
  readonly #outbox: (Outgoing | ChangeRequest)[] = [];
  readonly #commands: UserRequests['command'][] = [];
  /** Defined during the fault `slow-handler`. Each function reports one delivery that the fault has delayed. */
  #held: (() => void)[] | undefined;
  #session: Session | undefined;
  #delayMs = minDelayMs;
  /** The number of waits for a rate limit that hold back the outbox. They outlast a session. */
  #pauseCount = 0;
  #isOnline = true;
  #isListening = false;
  #hasAcknowledgement = false;
  #wake = () => {};

  constructor(
    definition: ClientDefinition<Connection, Cursor>,
    assignment: Assignment,
    channel: UserChannel,
    setup: unknown,
  ) {
    this.#definition = definition;
    this.#assignment = assignment;
    this.#channel = channel;
    this.#handler = new HandlerFault(channel);
    this.#setup = setup;
    this.#reconnects = definition.reconnect ?? true;
    this.#maxDelayMs = definition.maxReconnectDelayMs ?? defaultMaxDelayMs;
    this.#rooms = new Set(assignment.rooms);
  }

  async run(): Promise<never> {
    for (;;) {
      while (!this.#isOnline) await this.#sleep();
      const session: Session = {
        state: 'open',
        isUrgent: false,
        retryAfterMs: 0,
        subscribedRooms: new Set(),
        establishedRooms: new Set(),
        removedRooms: new Set(),
        closing: new AbortController(),
        waits: new Set(),
        sends: [],
        retries: [],
      };
      this.#session = session;
      await this.#serve(session).catch((error) => this.#fail(session, 'connect', error));
      this.#end(session);
      session.closing.abort();
      await this.#abandon(session);
      await this.#backOff(session);
    }
  }

  /**
   * Connects, sends until the session ends, and closes the connection. Before it closes, it waits for the sends in
   * progress, unless the connection is broken.
   */
  async #serve(session: Session): Promise<void> {
    const connection = await this.#connect(session);
    const connectedMs = performance.now();
    this.#listen();
    if (session.state === 'open') for (const room of this.#rooms) void this.#receive(session, connection, room);
    while (session.state === 'open') {
      const isIdle = session.sends.length === 0;
      if (isIdle) this.#outbox.unshift(...session.retries.splice(0));
      if (this.#pauseCount > 0 || session.retries.length > 0) {
        await this.#sleep();
        continue;
      }
      // Sends without a timeout could all hang and go unnoticed, so their pipeline waits for an acknowledgement.
      const isPipelineOpen = this.#definition.pipeline && (this.#reconnects || this.#hasAcknowledgement);
      const mayOverlap = isPipelineOpen && !isChangeRequest(this.#outbox[0]);
      const maySend = this.#commands.length === 0 && (isIdle || mayOverlap);
      const command = isIdle ? this.#commands.shift() : undefined;
      const next = maySend ? this.#outbox.shift() : undefined;
      if (command !== undefined) await this.#command(session, connection, command);
      else if (isChangeRequest(next)) await this.#change(session, connection, next);
      else if (next !== undefined) this.#send(session, connection, next);
      else await this.#sleep();
    }
    if (performance.now() - connectedMs >= this.#maxDelayMs) this.#delayMs = minDelayMs;
    while (session.sends.length > 0) await this.#sleep();
    this.#outbox.unshift(...session.retries);
    await this.#close(connection);
  }

  /**
   * Abandons the session after its last deliveries: those that `slow-handler` delays, and those that the user's code
   * has buffered meanwhile.
   */
  async #abandon(session: Session): Promise<void> {
    do {
      while (this.#held?.length) await this.#sleep();
      await new Promise((resolve) => setTimeout(resolve, minDelayMs));
    } while (this.#held?.length);
    session.state = 'abandoned';
  }

  /** Waits for the rest of the reconnect delay. `#abandon` has already waited for `minDelayMs`. */
  async #backOff(session: Session): Promise<void> {
    if (!session.isUrgent) {
      const waitMs = session.retryAfterMs + this.#jitteredDelayMs() - minDelayMs;
      let isDue = false;
      const timer = setTimeout(() => {
        isDue = true;
        this.#wake();
      }, waitMs);
      while (!isDue && !session.isUrgent) await this.#sleep();
      clearTimeout(timer);
    }
    this.#doubleDelay();
  }

  #jitteredDelayMs(): number {
    return this.#delayMs * (1 + Math.random());
  }

  #doubleDelay(): void {
    this.#delayMs = Math.min(2 * this.#delayMs, this.#maxDelayMs / 2);
  }

  /**
   * Waits before the repeat of a callback. The repeats have no limit here: a service that never lets a callback through
   * makes no progress, so the run is stuck after `heal.within`.
   */
  #awaitRateLimit(callback: string, limit: RateLimited): Promise<void> {
    this.#logFailure(callback, limit);
    const waitMs = limit.retryAfterMs + this.#jitteredDelayMs();
    this.#doubleDelay();
    return new Promise((resolve) => setTimeout(resolve, waitMs));
  }

  async #pauseOutbox(callback: string, limit: RateLimited): Promise<void> {
    this.#pauseCount++;
    await this.#awaitRateLimit(callback, limit);
    this.#pauseCount--;
    this.#wake();
  }

  async #connect(session: Session): Promise<Connection> {
    const lost = (reason?: unknown) => {
      this.#reportFailed(session.sends);
      this.#fail(session, 'the connection', reason);
      this.#unsubscribe(session, session.subscribedRooms);
    };
    const { name, device } = this.#assignment;
    const login = { name, device, rooms: [...this.#rooms], setup: this.#setup, signal: session.closing.signal, lost };
    const connecting = Promise.resolve(this.#definition.connect?.(login) as Connection);
    const connection = await this.#inTime(connecting, session).catch((error) => {
      connecting.then((late) => this.#close(late)).catch(() => {});
      throw error;
    });
    if (connection !== undefined && !this.#definition.close && !hasMethod(connection, 'close'))
      misused('has a connection without a method `close`; add `close(connection)` to defineClient');
    return connection;
  }

  /** Listens for tutti's requests, once. tutti takes the user's first `listens` report as the sign of a login. */
  #listen(): void {
    if (this.#isListening) return;
    this.#isListening = true;
    if (this.#definition.receive !== undefined) {
      this.#channel.report({ type: 'receives' });
      listen(this.#channel, 'hold', ({ isOn }: { isOn: boolean }) => {
        for (const report of this.#held ?? []) report();
        this.#held = isOn ? [] : undefined;
        this.#wake();
      });
      listen(this.#channel, 'forget', () => {
        this.#cursors.clear();
        this.#endOnRequest();
      });
    }
    this.#on('join', ({ room }) => {
      this.#rooms.add(room);
      this.#endOnRequest();
    });
    this.#on('leave', ({ room }) => {
      this.#rooms.delete(room);
      this.#endOnRequest();
    });
    listen(this.#channel, 'removed', ({ room }: { room: string }) => {
      this.#rooms.delete(room);
      this.#session?.removedRooms.add(room);
    });
    for (const kind of changeKinds.filter((each) => this.#definition[each] !== undefined)) {
      listen(this.#channel, kind, ({ change, ...target }: { change: number }) => {
        this.#outbox.push({ kind, change, target });
        this.#wake();
      });
    }
    if (this.#definition.send !== undefined) {
      listen(this.#channel, 'broadcast', ({ room, text, isOversized = false, isRetry = false }: Broadcast) => {
        this.#outbox.push({ room, id: text.replace(/ .*/s, ''), text, isOversized, wasTried: isRetry });
        this.#wake();
      });
    }
    if (this.#definition.command !== undefined) {
      this.#on('command', (command) => {
        this.#commands.push(command);
        this.#wake();
      });
    }
    // If a client does not listen for `disconnect`, tutti takes its whole machine offline instead.
    if (!this.#reconnects) return;
    // A client without `connect` has no connection to close, so it lets tutti take its machine offline and keeps
    // trying. A machine with several users stays online, so each of its clients must handle `disconnect`.
    if (this.#definition.connect === undefined && !this.#assignment.shared) return;
    this.#on('disconnect', () => {
      this.#isOnline = false;
      this.#endOnRequest();
      this.#break(this.#session);
    });
    this.#on('connect', () => {
      this.#isOnline = true;
      this.#wake();
    });
  }

  #on<Kind extends keyof UserRequests>(kind: Kind, listener: UserListener<Kind>): void {
    listen(this.#channel, kind, listener);
  }

  #send(session: Session, connection: Connection, message: Outgoing): void {
    const { room, id, text } = message;
    this.#channel.report({ type: 'sending', text: id });
    const send: Send = { message, answer: this.#ask(session, connection, 'send', { room, id, text }) };
    // A failed send ends the session at once, even if earlier sends of the pipeline have no answer yet.
    send.answer.catch((error) => {
      if (session.sends.includes(send)) this.#reportFailed([send]);
      const isAnswer = error instanceof Rejected || error instanceof RateLimited;
      if (this.#reconnects && !isAnswer) this.#fail(session, 'send', error);
    });
    session.sends.push(send);
    if (session.sends.length === 1) void this.#awaitAnswers(session);
  }

  /** tutti decides whether a failure is a refusal. A closed connection fails a send that waits on until its timeout. */
  #reportFailed(sends: readonly Send[]): void {
    for (const { message } of sends) this.#channel.report({ type: 'send-failed', text: message.id });
  }

  /** Calls the user's `send`, `edit`, `delete` or `kick`. The promise settles with the service's answer. */
  #ask(
    session: Session,
    connection: Connection,
    kind: 'send' | ChangeRequest['kind'],
    target: object,
  ): Promise<unknown> {
    return new Promise((resolve) => {
      const answer = this.#definition[kind]?.(connection, { ...target, signal: session.closing.signal } as never);
      if (!hasMethod(answer, 'then'))
        misused(`returns no promise from \`${kind}\`; make it async, and await the acknowledgement`);
      resolve(answer);
    });
  }

  async #change(session: Session, connection: Connection, { kind, change, target }: ChangeRequest): Promise<void> {
    try {
      await this.#inTime(this.#ask(session, connection, kind, target), session);
      this.#delayMs = minDelayMs;
      this.#channel.report({ type: 'changed', change, outcome: 'acknowledged' });
    } catch (error) {
      if (error instanceof RateLimited) {
        this.#outbox.unshift({ kind, change, target });
        void this.#pauseOutbox(kind, error);
        return;
      }
      const outcome = error instanceof Rejected ? 'rejected' : 'unknown';
      if (outcome === 'rejected') this.#delayMs = minDelayMs;
      else this.#fail(session, kind, error);
      this.#channel.report({ type: 'changed', change, outcome, reason: errorTextOf(error) });
    }
  }

  /**
   * Reports the outcomes of the session's sends in order. After a timeout or a disconnect it waits no longer: a later
   * send fails too, unless its answer has already arrived.
   */
  async #awaitAnswers(session: Session): Promise<void> {
    let givenUp: GivenUp | undefined;
    for (let send = session.sends[0]; send !== undefined; send = session.sends[0]) {
      const { message, answer } = send;
      try {
        await (givenUp === undefined ? this.#inTime(answer, session) : Promise.race([answer, Promise.reject(givenUp)]));
        this.#delayMs = minDelayMs;
        this.#hasAcknowledgement = true;
        this.#channel.report({ type: 'acknowledged', text: message.text });
      } catch (error) {
        if (error instanceof GivenUp) givenUp = error;
        this.#unacknowledged(session, send, error);
      }
      session.sends.shift();
      this.#wake();
    }
  }

  /** Handles a send that was rejected or has failed. It is the oldest of the session's sends. */
  #unacknowledged(session: Session, { message }: Send, error: unknown): void {
    const { id, text } = message;
    const isRejected = error instanceof Rejected;
    const isLimited = error instanceof RateLimited;
    if (isRejected) this.#delayMs = minDelayMs;
    else if (isLimited) void this.#pauseOutbox('send', error);
    else this.#fail(session, 'send', error);
    const reason = isRejected ? error.message : errorTextOf(error);
    // The service has not taken the message, so the repeat needs no exemption, unless a later send may overtake it.
    if (isLimited && !message.isOversized && session.sends.length === 1) {
      session.retries.push(message);
      return;
    }
    if (isRejected && !message.wasTried) {
      this.#channel.report({ type: 'rejected', text, reason });
      return;
    }
    if (error instanceof GivenUp) this.#channel.report({ type: 'send-abandoned', text: id });
    const mayRetry = isLimited || (this.#definition.retry && !isRejected);
    if (mayRetry) this.#channel.report({ type: 'retry', text: id });
    // tutti requests an oversized message again, unless the service has refused it.
    const isRetried = mayRetry && !message.isOversized;
    message.wasTried = true;
    if (isRetried) session.retries.push(message);
    // A retry may arrive after a later send of the pipeline. Reporting `unknown` exempts the message from the check of
    // per-sender order. In a queue, it explains a repeated job. The retry can still report `acknowledged`.
    if (!isRetried || session.sends.length > 1 || this.#assignment.isQueue)
      this.#channel.report({ type: 'unknown', text, reason });
  }

  async #command(session: Session, connection: Connection, command: UserRequests['command']): Promise<void> {
    try {
      const { signal } = session.closing;
      await this.#inTime(this.#definition.command?.(connection, { ...command, signal }), session);
    } catch (error) {
      this.#fail(session, `command ${command.name}`, error);
    }
  }

  async #receive(session: Session, connection: Connection, room: string): Promise<void> {
    if (this.#definition.receive === undefined) return;
    const { signal } = session.closing;
    const fail = (reason: unknown) => {
      if (session.removedRooms.has(room)) return;
      // Without `connect`, the sends have connections of their own.
      if (this.#definition.connect !== undefined) this.#reportFailed(session.sends);
      this.#fail(session, 'receive', reason);
      this.#unsubscribe(session, [room]);
    };
    let hasHandlerFailed = false;
    const deliver = (message: Incoming<Cursor>): Promise<void> => {
      const report = async () => {
        if (!(await this.#deliver(session, room, message))) await new Promise(() => {});
      };
      if (!isIncomingMessage(message) || isDiscarding(session, room)) return report();
      return this.#handler.handle({ room, message, callee: deliver }, report, () => {
        hasHandlerFailed = true;
      });
    };
    try {
      const receiving = this.#definition.receive(connection, {
        room,
        after: this.#cursors.get(room),
        signal,
        closed: new Promise((resolve) => signal.addEventListener('abort', () => resolve())),
        subscribed: () => {
          if (session.state !== 'open' || session.subscribedRooms.has(room) || !establish(session, room)) return;
          session.subscribedRooms.add(room);
          this.#channel.report({ type: 'subscribed', room });
        },
        deliver,
      });
      if (hasMethod(receiving, Symbol.asyncIterator)) {
        for await (const message of receiving as AsyncIterable<Incoming<Cursor>>)
          if (!(await this.#deliver(session, room, message))) return;
      } else if (hasMethod(receiving, 'then')) await receiving;
      else misused('has a `receive` that is not async; write `async *receive`, and yield each message');
      if (this.#reconnects) fail('it has returned before the connection was closed');
    } catch (error) {
      if (!(error instanceof RateLimited)) {
        fail(error);
        // No connection can repair a `receive` that tutti's own error has ended, so `reconnect: false` does not apply.
        if (hasHandlerFailed) this.#end(session);
        return;
      }
      // The repeat needs the cursor of the last delivery, which `slow-handler` may still delay.
      await this.#awaitRateLimit('receive', error);
      while (this.#held?.length) await new Promise((resolve) => setTimeout(resolve, minDelayMs));
      if (session.state === 'open' && !session.removedRooms.has(room)) void this.#receive(session, connection, room);
    }
  }

  /** Returns whether the delivery was reported to tutti. Only then may the client acknowledge it to the service. */
  async #deliver(session: Session, room: string, message: Incoming<Cursor>): Promise<boolean> {
    if (isDiscarding(session, room)) return false;
    if (isCursorAlone(message)) {
      const move = () => this.#moveCursor(room, message.cursor);
      // The cursor must not pass a message that `slow-handler` delays.
      if (this.#held?.length) this.#held.push(move);
      else move();
      return true;
    }
    const delivery = isList(message) ? reportOfList(room, message) : reportOfMessage(room, message);
    if (delivery === undefined) return false;
    const { cursor } = message;
    return new Promise((resolve) => {
      const report = () => {
        this.#moveCursor(room, cursor);
        this.#delayMs = minDelayMs;
        this.#channel.report(delivery);
        resolve(true);
      };
      if (this.#held === undefined) return report();
      this.#held.push(report);
      this.#channel.report({ type: 'held' });
    });
  }

  #moveCursor(room: string, cursor: Cursor | undefined): void {
    if (cursor !== undefined) this.#cursors.set(room, cursor);
  }

  async #close(connection: Connection): Promise<void> {
    try {
      if (this.#definition.close) await this.#inTime(this.#definition.close(connection));
      else if (hasMethod(connection, 'close')) await this.#inTime(connection.close());
    } catch (error) {
      this.#logFailure('close', error);
    }
  }

  #fail(session: Session, callback: string, reason: unknown): void {
    if (reason instanceof ReferenceError) misused(`has a bug in \`${callback}\`: ${reason.message}`, reason.stack);
    if (reason instanceof RateLimited) session.retryAfterMs = reason.retryAfterMs;
    if (session.state === 'open') this.#logFailure(callback, reason);
    if (this.#reconnects) this.#end(session);
  }

  /** tutti quotes these log lines when it reports that a run is stuck. */
  #logFailure(callback: string, reason: unknown): void {
    const text = errorTextOf(reason);
    const { shared, device } = this.#assignment;
    console.log(`${shared ? `${device}: ` : ''}${callback} failed${text && `: ${text}`}`);
    const stack = reason instanceof Error ? reason.stack : undefined;
    if (callback !== 'close') this.#channel.report({ type: 'failed', step: callback, reason: text, stack });
  }

  #endOnRequest(): void {
    this.#delayMs = minDelayMs;
    if (this.#session !== undefined) this.#session.isUrgent = true;
    this.#end(this.#session);
    this.#wake();
  }

  #end(session: Session | undefined): void {
    if (session?.state !== 'open') return;
    session.state = 'ending';
    this.#unsubscribe(session, session.subscribedRooms);
    this.#wake();
  }

  #unsubscribe({ subscribedRooms }: Session, rooms: Iterable<string>): void {
    if (this.#assignment.durable) return;
    for (const room of rooms) if (subscribedRooms.delete(room)) this.#channel.report({ type: 'unsubscribed', room });
  }

  /** Stops waiting for all calls in progress, because no answer can arrive over a broken connection. */
  #break(session: Session | undefined): void {
    for (const giveUp of session?.waits ?? []) giveUp(new GivenUp(disconnectedText));
    session?.closing.abort();
  }

  /** Waits until `#wake` is called. */
  #sleep(): Promise<void> {
    return new Promise((resolve) => {
      this.#wake = resolve;
    });
  }

  /**
   * Waits for `work`, and rejects with `GivenUp` after the time limit or when the session's connection breaks. If
   * `work` has already settled, its result wins.
   */
  #inTime<Result>(work: Result | PromiseLike<Result>, session?: Session): Promise<Result> {
    if (session !== undefined && !this.#reconnects) return Promise.resolve(work);
    const { timeoutMs = defaultTimeoutMs } = this.#definition;
    let giveUp = (_reason: GivenUp) => {};
    const givenUp = new Promise<never>((_, reject) => {
      giveUp = reject;
    });
    const timer = setTimeout(() => giveUp(new GivenUp(`no answer within ${timeoutMs} ms (timeoutMs)`)), timeoutMs);
    session?.waits.add(giveUp);
    if (session?.closing.signal.aborted) giveUp(new GivenUp(disconnectedText));
    return Promise.race([work, givenUp]).finally(() => {
      clearTimeout(timer);
      session?.waits.delete(giveUp);
    });
  }
}
