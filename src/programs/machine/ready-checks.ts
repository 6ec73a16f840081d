/**
 * Repeats the URL or the command of `ready` beside one process, until it succeeds once. The first attempt waits for an
 * open port: an image's entrypoint may run a temporary server on a Unix socket, which `pg_isready` takes for the real one.
 */
import { defined } from '../../base/assert.ts';
import type { ReadyCheck } from '../../scenario/types.ts';
import type { MachineHost } from '../../simulator/index.ts';
import type { Diagnostics } from './diagnostics.ts';
import type { MachineEvent } from './guest.ts';
import { HttpRequest } from './http-request.ts';
import { LastWords } from './last-words.ts';
import type { SocketCalls } from './network/calls.ts';
import { commandEvent, timeoutSeconds, withOutput } from './run-command.ts';

const timer = 'ready';
const minDelayUs = 100_000;
/** Docker's default for `start_interval`. */
const maxDelayUs = 5_000_000;
const timeoutUs = timeoutSeconds * 1_000_000;

interface CheckContext {
  readonly host: Pick<MachineHost, 'setTimer' | 'clearTimer' | 'schedule'>;
  readonly sockets: SocketCalls;
  readonly diagnostics: Pick<Diagnostics, 'checked'>;
  isListening(): boolean;
  notifyProcess(event: MachineEvent): void;
}

export class ReadyChecks {
  readonly #check: Exclude<ReadyCheck, { kind: 'port' }>;
  readonly #context: CheckContext;
  #request: HttpRequest | undefined;
  #delayUs = minDelayUs;

  constructor(check: Exclude<ReadyCheck, { kind: 'port' }>, context: CheckContext) {
    this.#check = check;
    this.#context = context;
    this.#awaitPort(0);
  }

  /** The process has ended, and the machine closes all sockets. */
  stop(): void {
    this.#request = undefined;
    this.#context.host.clearTimer(timer);
  }

  /** False if the event is for the process. */
  takeEvent(event: MachineEvent): boolean {
    if (event.type !== 'socket' || event.socket !== this.#request?.socket) return false;
    this.#context.host.schedule({ readsNetwork: false, run: () => this.#continueRequest() });
    return true;
  }

  #awaitPort(waitedUs: number): void {
    const { host, isListening } = this.#context;
    if (isListening() || waitedUs >= maxDelayUs) this.#attempt();
    else host.setTimer(timer, minDelayUs, () => this.#awaitPort(waitedUs + minDelayUs));
  }

  #attempt(): void {
    if (this.#check.kind === 'url') this.#startRequest(this.#check.url);
    else this.#context.notifyProcess(commandEvent({ words: this.#check.command, env: {} }, (why) => this.#ended(why)));
  }

  #startRequest(url: string): void {
    this.#request = new HttpRequest(this.#context.sockets, new URL(url));
    this.#context.host.setTimer(timer, timeoutUs, () => this.#endRequest());
    this.#request.connect();
    this.#continueRequest();
  }

  #continueRequest(): void {
    if (this.#request?.advance()) this.#endRequest();
  }

  /** A redirect is a success, as in Kubernetes. */
  #endRequest(): void {
    const { status, body, error } = defined(this.#request, 'the request').close();
    this.stop();
    const output = new LastWords();
    output.add(body, 0);
    if (status === undefined) this.#ended(withOutput(error ?? `gets no answer within ${timeoutSeconds}s`, output));
    else this.#ended(status >= 400 ? withOutput(`gets the status ${status}`, output) : undefined);
  }

  #ended(failure: string | undefined): void {
    this.#context.diagnostics.checked(failure);
    if (failure === undefined) return;
    this.#context.host.setTimer(timer, this.#delayUs, () => this.#attempt());
    this.#delayUs = Math.min(2 * this.#delayUs, maxDelayUs);
  }
}
