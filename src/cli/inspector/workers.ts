/** Speaks the inspector's protocol to worker threads, through the `NodeWorker` domain of the main thread. */
import { Session } from 'node:inspector';
import { MessageChannel } from 'node:worker_threads';

// biome-ignore lint/suspicious/noExplicitAny: the protocol differs between versions of V8, and most fields only pass through.
export type Fields = Record<string, any>;

export interface Reply {
  readonly result?: Fields;
  readonly error?: { readonly code: number; readonly message: string };
}

export const errorReply = (message: string): Reply => ({ error: { code: -32_000, message } });

const ended = errorReply('the process has ended');

/** An inspector session with one worker thread. The thread handles requests in order, even while it is blocked. */
export class WorkerSession {
  onEvent: (method: string, params: Fields) => void = () => undefined;
  onEnd: () => void = () => undefined;
  readonly #post: (message: string) => void;
  readonly #pending = new Map<number, (reply: Reply) => void>();
  #requestCount = 0;
  #hasEnded = false;

  constructor(post: (message: string) => void) {
    this.#post = post;
  }

  request(method: string, params: Fields = {}): Promise<Reply> {
    if (this.#hasEnded) return Promise.resolve(ended);
    const id = ++this.#requestCount;
    return new Promise((resolve) => {
      this.#pending.set(id, resolve);
      this.#post(JSON.stringify({ id, method, params }));
    });
  }

  receive(message: string): void {
    const { id, method, params, ...reply } = JSON.parse(message);
    if (id === undefined) this.onEvent(method, params);
    this.#pending.get(id)?.(reply);
    this.#pending.delete(id);
  }

  end(): void {
    this.#hasEnded = true;
    for (const resolve of this.#pending.values()) resolve(ended);
    this.onEnd();
  }
}

/** All worker threads of the process, nested ones too. */
export class Workers {
  readonly #session = new Session();
  readonly #events = new MessageChannel();
  readonly #bySessionId = new Map<string, WorkerSession>();
  readonly #byThreadId = new Map<number, WorkerSession>();
  readonly #waiting = new Map<number, (session: WorkerSession) => void>();

  constructor() {
    // Node interrupts running JavaScript to deliver an inspector event. Pass the event through a message port, so that
    // it is handled later, from the event loop.
    this.#session.on('inspectorNotification', (event) => this.#events.port1.postMessage(event));
    this.#events.port2.on('message', ({ method, params }) => this.#receive(method, params));
    this.#session.connect();
    this.#session.post('NodeWorker.enable', { waitForDebuggerOnStart: false });
  }

  /** Waits until the thread has started. */
  async sessionOf(threadId: number): Promise<WorkerSession> {
    return this.#byThreadId.get(threadId) ?? new Promise((resolve) => this.#waiting.set(threadId, resolve));
  }

  close(): void {
    this.#session.disconnect();
    this.#events.port2.close();
  }

  #receive(method: string, { sessionId, workerInfo, message }: Fields): void {
    if (method === 'NodeWorker.receivedMessageFromWorker') this.#bySessionId.get(sessionId)?.receive(message);
    if (method === 'NodeWorker.detachedFromWorker') this.#bySessionId.get(sessionId)?.end();
    if (method !== 'NodeWorker.attachedToWorker') return;
    const session = new WorkerSession((text) =>
      this.#session.post('NodeWorker.sendMessageToWorker', { sessionId, message: text }),
    );
    // The inspector reports the thread id only as part of the worker's title, such as `[worker 3]`.
    const threadId = Number(/\d+/.exec(workerInfo.title));
    this.#bySessionId.set(sessionId, session);
    this.#byThreadId.set(threadId, session);
    this.#waiting.get(threadId)?.(session);
  }
}
