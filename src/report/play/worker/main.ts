/** The Web Worker of a run. Each request repeats the run from its start. */
import '../jitless.ts';
import './globals.ts';
import type { Protocol } from '../../../contract/index.ts';
import { describeThrown, type ModuleLoader } from '../../../simulator/index.ts';
import type { WorkerReply, WorkerRequest } from '../scene.ts';
import { protocolLoaderOf } from './own-protocol.ts';
import { playRun } from './play-run.ts';

declare const self: {
  onmessage(event: { readonly data: WorkerRequest }): void;
  postMessage(reply: WorkerReply & Pick<WorkerRequest, 'id'>): void;
};

let loadOwnProtocol: ModuleLoader<Protocol> | undefined;

self.onmessage = ({ data: { id, base, edits, modules } }) => {
  try {
    if (modules.length > 0) loadOwnProtocol ??= protocolLoaderOf(modules);
    const explain = playRun(base, edits, (reply) => self.postMessage({ ...reply, id }), loadOwnProtocol);
    explain();
  } catch (error) {
    self.postMessage({ id, kind: 'error', message: error instanceof Error ? error.message : describeThrown(error) });
  }
};
