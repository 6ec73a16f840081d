/** The worker thread that executes the run of `replay --inspect`. The main thread stays free to serve the debugger. */
import { parentPort, threadId, workerData } from 'node:worker_threads';
import { defined } from '../base/assert.ts';
import { runCase, SetupError } from '../run/index.ts';
import { InputError } from '../scenario/errors.ts';
import { ignoreSandboxRejections } from '../search/load/rejections.ts';
import { installDebugHooks } from '../simulator/sandbox/debug-hooks.ts';
import type { InspectThreadData } from './inspect.ts';
import { RunLink } from './inspector/run-link.ts';
import { openRun } from './open-run.ts';

const { file, request, memory }: InspectThreadData = workerData;
const port = defined(parentPort ?? undefined, 'the port to the main thread');
const link = new RunLink(memory);

ignoreSandboxRejections();
installDebugHooks(link.hooks(port));
let digest: string | undefined;
try {
  const { prepared, options } = openRun(file, request);
  // Code that runs in its own threads announces each of them.
  if (!prepared.code.cost.startsThreads) link.send(port, { type: 'protocol', threadId });
  digest = runCase({ ...options, isDebugged: true }, 'unjudged').details.digest;
} catch (error) {
  // Ignore input errors here. The normal replay that follows reports them, with their line in the failure file.
  if (!(error instanceof SetupError || error instanceof InputError)) throw error;
}
link.send(port, { type: 'ended', digest });
