/**
 * Executes each run in its own Web Worker. A worker cannot abort a protocol handler that hangs, so the page terminates
 * a worker that stops reporting progress.
 */
import { useLayoutEffect, useMemo, useState } from 'preact/hooks';
import { defined } from '../../../base/assert.ts';
import type { SavedRun } from '../../../search/failures/failure.ts';
import type { Action, PlayEdit } from '../actions.ts';
import type {
  BaseRun,
  FaultSwitch,
  MenuEntry,
  PageData,
  Picture,
  Scene,
  WorkerReply,
  WorkerRequest,
} from '../scene.ts';

export interface RunState {
  /**
   * While `running`, `scene` still shows the previous run. While `explaining`, `scene` shows the new run, but its
   * diagram is not ready yet.
   */
  readonly stage: 'running' | 'explaining' | 'done';
  /** The data for drawing the run. Undefined after an error. */
  readonly scene?: Scene;
  readonly error?: string;
  readonly saved?: SavedRun;
  readonly switches?: readonly FaultSwitch[];
}

/**
 * The watchdog counts timer ticks instead of elapsed time, so that a suspended machine is not mistaken for a handler
 * that hangs.
 */
const tickMs = 250;
/** The timeout while no protocol code runs: during the worker's startup, and while it builds the diagram. */
const ownWorkMs = 60_000;
/** Extra wall time on top of a handler's CPU time limit, to allow for a busy machine. */
const graceMs = 2_000;

class RunWorker {
  state: RunState = { stage: 'running' };
  readonly #url: string;
  readonly #request: Omit<WorkerRequest, 'id' | 'edits'>;
  readonly #onChange: () => void;
  #worker: Worker | undefined;
  #watchdog: number | undefined;
  #remainingMs = 0;
  #editsJson = '';
  #requestId = 0;
  /** The replies to the latest request. */
  #next: { saved?: SavedRun; switches?: readonly FaultSwitch[]; picture?: Picture } = {};

  constructor({ workerCode, modules }: PageData, base: BaseRun, onChange: () => void) {
    this.#url = URL.createObjectURL(new Blob([workerCode], { type: 'text/javascript' }));
    this.#request = { base, modules };
    this.#onChange = onChange;
  }

  /** Executes the run with these edits, unless they are unchanged. A run in progress is abandoned. */
  run(edits: readonly PlayEdit[]): void {
    if (JSON.stringify(edits) === this.#editsJson) return;
    this.#editsJson = JSON.stringify(edits);
    if (this.state.stage === 'running') this.#stop();
    clearInterval(this.#watchdog);
    this.#worker ??= new Worker(this.#url);
    this.#worker.onmessage = ({ data }) => this.#onReply(data, edits);
    this.#worker.onerror = ({ message }) => this.#fail(`The simulator has failed in this browser: ${message}`);
    this.#worker.postMessage({ ...this.#request, id: ++this.#requestId, edits });
    this.#next = {};
    this.#remainingMs = ownWorkMs;
    this.#watchdog = window.setInterval(() => this.#onTick(), tickMs);
    this.#show({ ...this.state, stage: 'running' });
  }

  close(): void {
    this.#stop();
    URL.revokeObjectURL(this.#url);
  }

  #onReply(reply: WorkerReply & Pick<WorkerRequest, 'id'>, edits: readonly PlayEdit[]): void {
    this.#remainingMs = reply.kind === 'running' ? reply.handlerMs + graceMs : ownWorkMs;
    if (reply.id !== this.#requestId) return;
    switch (reply.kind) {
      case 'edited':
        this.#next = { saved: reply.saved, switches: reply.switches };
        break;
      case 'finished': {
        this.#next.saved = { ...defined(this.#next.saved, 'the edited run'), digest: reply.digest };
        const { digest } = this.#request.base.saved;
        if (edits.length === 0 && reply.digest !== digest)
          this.#fail(
            `The run in this browser differs from the same run in Node (digest ${digest}). Check the protocol with tutti run`,
          );
        break;
      }
      case 'picture':
        this.#next.picture = reply.picture;
        if (this.state.scene)
          this.#show({ ...this.#next, stage: 'explaining', scene: { ...this.state.scene, ...reply.picture } });
        break;
      case 'explained': {
        clearInterval(this.#watchdog);
        const { diagram, findings } = reply;
        const scene = { ...defined(this.#next.picture, 'the picture'), diagram, findings };
        this.#show({ ...this.#next, stage: 'done', scene });
        break;
      }
      case 'error':
        this.#fail(reply.message);
    }
  }

  #onTick(): void {
    this.#remainingMs -= tickMs;
    if (this.#remainingMs < 0)
      this.#fail(
        'A handler or the state() method of the protocol does not return. Save the run, and debug it with tutti replay',
      );
  }

  #fail(error: string): void {
    this.#stop();
    this.#show({ ...this.#next, stage: 'done', error });
  }

  #stop(): void {
    clearInterval(this.#watchdog);
    if (this.#worker !== undefined) this.#worker.onmessage = null;
    this.#worker?.terminate();
    this.#worker = undefined;
  }

  #show(state: RunState): void {
    this.state = state;
    this.#onChange();
  }
}

/** Keeps one worker per run. The workers are created once, so `data` and `setup` must not change between renders. */
export function useRuns(data: PageData, setup: MenuEntry, actions: readonly Action[]): readonly RunState[] {
  const [, setVersion] = useState(0);
  const redraw = () => setVersion((version) => version + 1);
  const workers = useMemo(() => setup.runs.map((base) => new RunWorker(data, base, redraw)), []);
  useLayoutEffect(() => {
    for (const [run, worker] of workers.entries()) worker.run(actions.flatMap(({ edits }) => edits[run] ?? []));
  }, [actions]);
  const close = () => {
    for (const worker of workers) worker.close();
  };
  useLayoutEffect(() => close, []);
  return workers.map(({ state }) => state);
}
