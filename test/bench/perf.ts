/**
 * Runs a command under `perf stat`, which counts the CPU time of all its threads and descendants. The times of `/proc`
 * and of getrusage(2) would not do, because they lack the Linux guests that have ended: nobody waits for those.
 */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { defined } from '../../src/base/assert.ts';

export function requirePerf(): void {
  if (spawnSync('perf', ['stat', '-e', 'task-clock', 'true']).status !== 0)
    throw new Error('`perf stat` does not run here; install perf (Debian: linux-perf), and allow it for this user');
}

/** Adds up the intervals of `perf stat -I`. */
export function cpuSecondsIn(csv: string): number {
  const intervalsMs = Array.from(csv.matchAll(/,([\d.]+),msec,task-clock/g), ([, ms]) => Number(ms));
  return intervalsMs.reduce((sum, ms) => sum + ms, 0) / 1000;
}

/** A measured command has its own process group, so Ctrl-C reaches it only through this signal. */
export function interruptSignal(): AbortSignal {
  const interrupt = new AbortController();
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => interrupt.abort());
  return interrupt.signal;
}

/** A command that hangs uses no CPU time. */
const wallFactor = 10;

export interface MeasureOptions {
  readonly signal: AbortSignal;
  /** The command is killed after so much CPU time, or after `wallFactor` times as much wall time. */
  readonly maxSeconds?: number;
  readonly cwd?: string;
  readonly env?: Readonly<Record<string, string>>;
}

/** The caller must read or resume `stdout`, and call `close`. */
export function startMeasured(command: readonly string[], { signal, maxSeconds = Infinity, cwd, env }: MeasureOptions) {
  const folder = mkdtempSync(join(tmpdir(), 'tutti-perf-'));
  const counts = join(folder, 'cpu.csv');
  const exitCode = join(folder, 'exit-code');
  writeFileSync(counts, '');
  const stat = ['stat', '-I', '100', '-x', ',', '-e', 'task-clock', '-o', counts];
  // The exit code of perf does not always show that its command has failed.
  const shell = ['sh', '-c', '"$@"; echo $? > "$0"', exitCode];
  const options = { cwd, env: { ...process.env, ...env, LC_ALL: 'C' }, detached: true };
  const child = spawn('perf', [...stat, ...shell, ...command], options);
  const closed = once(child, 'close');
  const cpuSeconds = () => cpuSecondsIn(readFileSync(counts, 'utf8'));
  // Kills the process group. The kernel kills the Linux guests with their tracer.
  const kill = () => {
    const isRunning = child.exitCode === null && child.signalCode === null;
    if (isRunning) process.kill(-defined(child.pid, 'the process id of perf'), 'SIGKILL');
  };
  const wallDeadlineMs = performance.now() + wallFactor * maxSeconds * 1_000;
  const limitTimer = setInterval(() => {
    if (cpuSeconds() > maxSeconds || performance.now() > wallDeadlineMs) kill();
  }, 1_000);
  signal.addEventListener('abort', kill);
  if (signal.aborted) kill();
  return {
    stdout: child.stdout,
    stderr: text(child.stderr),
    cpuSeconds,
    /** Undefined if the command has exceeded `maxSeconds`. Rejects if the signal is aborted. */
    async exitCode(): Promise<number | undefined> {
      await closed;
      signal.throwIfAborted();
      return child.signalCode === 'SIGKILL' ? undefined : Number(readFileSync(exitCode, 'utf8'));
    },
    async close(): Promise<void> {
      clearInterval(limitTimer);
      signal.removeEventListener('abort', kill);
      kill();
      await closed;
      rmSync(folder, { recursive: true });
    },
  };
}

/** Waits for the end of the command. */
export async function runMeasured(command: readonly string[], options: MeasureOptions) {
  const measured = startMeasured(command, options);
  try {
    const [stdout, exitCode] = await Promise.all([text(measured.stdout), measured.exitCode()]);
    return { exitCode, seconds: measured.cpuSeconds(), stdout, output: stdout + (await measured.stderr) };
  } finally {
    await measured.close();
  }
}
