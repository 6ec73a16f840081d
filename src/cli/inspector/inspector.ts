/** Waits for a debugger, and connects it with a run in a worker thread. */
import { EventEmitter, once } from 'node:events';
import type { Worker } from 'node:worker_threads';
import type { WebSocket } from 'ws';
import { RunLink, type RunMessage } from './run-link.ts';
import { listenForDebugger } from './server.ts';
import { DebugTarget } from './target.ts';
import { errorReply, Workers } from './workers.ts';

export interface InspectOptions {
  /** The TCP port to listen on. 0 selects any free port. */
  readonly port: number;
  /** The name in the debugger's list of targets. */
  readonly title: string;
  /** The user's source files, as far as they are known before the run. */
  readonly files: readonly string[];
  /** The nodes whose programs may stop at breakpoints. */
  readonly nodes: readonly string[];
  onListening(address: string, url: string): void;
  /**
   * Starts the worker thread that executes the run. The worker must install the hooks of a `RunLink` on this shared
   * memory, and send `ended` as its last message.
   */
  startRun(memory: Int32Array): Worker;
}

/**
 * Waits for a debugger, and executes the run under it. Returns the run's hash (its digest), or undefined if the run did
 * not finish, for example because a protocol's handler never returned.
 *
 * @throws any error from `listenForDebugger` or from the run.
 */
export async function inspect(options: InspectOptions): Promise<string | undefined> {
  const link = new RunLink();
  const debuggers = new EventEmitter();
  const server = await listenForDebugger(options.port, options.title, (socket) => {
    const target = new DebugTarget({
      files: options.files,
      notify: (method, params) => socket.send(JSON.stringify({ method, params })),
      // If several debuggers connect, the first one that has set its breakpoints controls the run.
      onReady: () => debuggers.emit('ready', target),
      onPausedThreads: (count) => link.setPausedThreads(count),
    });
    serve(socket, target);
  });
  try {
    options.onListening(server.address, server.url);
    const [target] = await once(debuggers, 'ready');
    return await run(target, link, options);
  } finally {
    server.close();
  }
}

function serve(socket: WebSocket, target: DebugTarget): void {
  const answer = async (text: string) => {
    const { id, method, params = {} } = JSON.parse(text);
    const reply = await target.handle(method, params).catch((error: Error) => errorReply(error.message));
    socket.send(JSON.stringify({ id, ...reply }));
  };
  socket.on('message', (data) => answer(String(data)).catch(() => socket.terminate()));
  socket.on('error', () => socket.terminate());
  socket.on('close', () => target.detach());
}

async function run(
  target: DebugTarget,
  link: RunLink,
  { nodes, startRun }: InspectOptions,
): Promise<string | undefined> {
  const workers = new Workers();
  const worker = startRun(link.memory);
  const outcome = new EventEmitter();
  const receive = async (message: RunMessage) => {
    if (message.type === 'ended') outcome.emit('end', message.digest);
    else if (message.type === 'compiled') target.sources.setCompiled(message.file);
    else if (message.type === 'protocol') await target.attach(await workers.sessionOf(message.threadId), undefined);
    else if (nodes.includes(message.thread.node))
      await target.attach(await workers.sessionOf(message.thread.threadId), message.thread);
    link.answer();
  };
  const fail = (error: unknown) => outcome.emit('error', error);
  worker.on('error', fail).on('message', (message) => receive(message).catch(fail));
  const watchdog = watchTimeLimit(link, () => outcome.emit('end', undefined));
  try {
    const [digest] = await once(outcome, 'end');
    return digest;
  } finally {
    clearInterval(watchdog);
    target.detach();
    await worker.terminate();
    workers.close();
  }
}

const checkMs = 100;

/** Added to the time limit, because code is slower under a debugger and the measured CPU time includes all threads. */
const extraMs = 2_000;

/**
 * Enforces the CPU time limit for handlers. This replaces the `node:vm` timeout, which would keep running at a
 * breakpoint. Each pause in the debugger resets the limit.
 */
function watchTimeLimit(link: RunLink, onExceeded: () => void): NodeJS.Timeout {
  let batchCount = 0;
  let start = process.cpuUsage();
  return setInterval(() => {
    const { limitMs } = link;
    if (limitMs === 0 || link.wasPaused() || link.batchCount !== batchCount) start = process.cpuUsage();
    batchCount = link.batchCount;
    if (process.cpuUsage(start).user / 1_000 > limitMs + extraMs) onExceeded();
  }, checkMs);
}
