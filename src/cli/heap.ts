/**
 * Large scenarios need more heap than Node's default of at most 4 GB. The limit can only be set when a process starts,
 * so the command starts itself again on the same terminal. A worker thread could have more heap too, but has no
 * terminal and gets no signals.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { getHeapStatistics } from 'node:v8';
import { ExitCode } from '../judge/exit-codes.ts';
import { availableHeapMb } from '../search/workers/memory.ts';

const forwardedSignals = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;

/**
 * A terminal sends Ctrl-C to both this process and its child. So forward a signal only if the child is still running
 * after this delay.
 */
const forwardDelayMs = 300;

/**
 * Runs the whole command in a new process with more heap, and returns its exit code. Returns undefined if this process
 * has enough heap, or was started with options for Node.
 */
export async function rerunWithMoreHeap(v8Flags: readonly string[]): Promise<ExitCode | undefined> {
  const { argv, env, execArgv, execPath } = process;
  const heapMb = availableHeapMb();
  const hasOwnOptions = execArgv.length > 0 || /max.old.space.size/.test(env.NODE_OPTIONS ?? '');
  if (hasOwnOptions || getHeapStatistics().heap_size_limit >= heapMb * 2 ** 20) return undefined;
  const child = spawn(execPath, [`--max-old-space-size=${heapMb}`, ...v8Flags, ...argv.slice(1)], { stdio: 'inherit' });
  const forward = (signal: NodeJS.Signals) => void setTimeout(() => child.kill(signal), forwardDelayMs).unref();
  for (const signal of forwardedSignals) process.on(signal, forward);
  const [code, signal] = (await once(child, 'exit')) as [ExitCode | null, NodeJS.Signals | null];
  for (const one of forwardedSignals) process.off(one, forward);
  if (code !== null) return code;
  if (signal === 'SIGINT') return ExitCode.interrupted;
  // The child process was killed by a signal. Kill this process with the same signal, so that its parent sees the
  // cause.
  process.kill(process.pid, signal ?? 'SIGKILL');
  return ExitCode.bug;
}
