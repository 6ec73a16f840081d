/**
 * Runs the command of a checkout under `perf stat`, which counts the CPU time of all its threads and descendants.
 * The times in `/proc` would not do, because they lack the Linux guests that have ended.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { text } from 'node:stream/consumers';
import { defined } from '../../../src/base/assert.ts';
import { ExitCode } from '../../../src/judge/exit-codes.ts';

const verdictCodes: readonly number[] = [ExitCode.ok, ExitCode.failed, ExitCode.inconclusive];

/** Adds up the intervals of `perf stat -I`. */
export function cpuSecondsIn(csv: string): number {
  const intervalsMs = Array.from(csv.matchAll(/,([\d.]+),msec,task-clock/g), ([, ms]) => Number(ms));
  return intervalsMs.reduce((sum, ms) => sum + ms, 0) / 1000;
}

export function startTutti(checkout: string, words: readonly string[], signal: AbortSignal) {
  const out = mkdtempSync(join(tmpdir(), 'tutti-bench-'));
  const read = (file: string) => readFileSync(join(out, file), 'utf8');
  writeFileSync(join(out, 'cpu.csv'), '');
  const stat = ['stat', '-I', '100', '-x', ',', '-e', 'task-clock', '-o', join(out, 'cpu.csv')];
  // The exit code of perf does not always show that its command has failed.
  const shell = ['sh', '-c', '"$@"; echo $? > "$0"', join(out, 'exit-code')];
  const tutti = [resolve(checkout, 'dist/cli/main.js'), ...words, '--reporter', 'json', '--out', out];
  const env = { ...process.env, LC_ALL: 'C' };
  const child = spawn('perf', [...stat, ...shell, process.execPath, ...tutti], { env, detached: true });
  const closed = once(child, 'close');
  const stderr = text(child.stderr);
  // Kills the process group. The kernel kills the Linux guests with their tracer.
  const kill = () => {
    const isRunning = child.exitCode === null && child.signalCode === null;
    if (isRunning) process.kill(-defined(child.pid, 'the process id of perf'), 'SIGKILL');
  };
  signal.addEventListener('abort', kill);
  if (signal.aborted) kill();
  return {
    stdout: child.stdout,
    kill,
    read,
    cpuSeconds: () => cpuSecondsIn(read('cpu.csv')),
    /** Rejects after an interrupt or an error, so that neither counts as a miss. */
    async finished(): Promise<void> {
      await closed;
      signal.throwIfAborted();
      if (child.signalCode === 'SIGKILL') return;
      const code = Number(read('exit-code'));
      // Node also exits with 1 if the checkout is not built.
      const hasVerdict = verdictCodes.includes(code) && existsSync(join(out, 'report.json'));
      if (!hasVerdict) throw new Error(`${tutti.join(' ')} exited with ${code}:\n${await stderr}`);
    },
    async close(): Promise<void> {
      signal.removeEventListener('abort', kill);
      kill();
      await closed;
      rmSync(out, { recursive: true });
    },
  };
}
