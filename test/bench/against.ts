/**
 * `npm run bench against [REVISION]`: the CPU time of this checkout's command, as a multiple of that of a git
 * revision, by default `HEAD`. Both run in turn, on the scenarios of this checkout. Needs `perf`, which also counts
 * the processes of Linux programs.
 */
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { median, type Row } from './table.ts';

const workloads = [
  { command: 'run scenarios/protocols/tiny.yaml', pairs: 9 },
  { command: 'explore scenarios/protocols/everything.yaml --test random --seeds 100 --workers 1', pairs: 3 },
  { command: 'explore scenarios/examples/linux/etcd/etcd.yaml --seeds 3 --workers 1', pairs: 3 },
  { command: 'run scenarios/protocols/large/raft-100k.yaml', pairs: 3 },
];

export function requirePerf(): void {
  if (spawnSync('perf', ['stat', '-e', 'task-clock', 'true']).status !== 0)
    throw new Error('`perf stat` does not run here; install perf (Debian: linux-perf), and allow it for this user');
}

export function* againstRows(revision = process.argv[2] ?? 'HEAD'): Iterable<Row> {
  requirePerf();
  const folder = mkdtempSync(join(tmpdir(), 'tutti-bench-'));
  try {
    build(revision, folder);
    for (const { command, pairs } of workloads) {
      const secondsOf = (root: string) => cpuSeconds(root, command, folder);
      const times = Array.from({ length: pairs }, () => ({ before: secondsOf(folder), now: secondsOf('.') }));
      const seconds = (of: 'before' | 'now') => median(times.map((pair) => pair[of])).toFixed(2);
      yield {
        figure: command,
        value: median(times.map(({ before, now }) => now / before)),
        goal: undefined,
        better: 'less',
        unit: `× ${revision}`,
        detail: `${seconds('now')} s against ${seconds('before')} s; ${pairs} pairs`,
      };
    }
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/** With the packages of this checkout. */
function build(revision: string, folder: string): void {
  const archive = execFileSync('git', ['archive', revision], { maxBuffer: 2 ** 30 });
  execFileSync('tar', ['-x', '-C', folder], { input: archive });
  symlinkSync(resolve('node_modules'), join(folder, 'node_modules'));
  execFileSync('npm', ['run', '-s', 'build'], { cwd: folder, stdio: 'inherit' });
}

/** @throws Error if the command fails, because its time would mean nothing. */
function cpuSeconds(root: string, command: string, folder: string): number {
  const counts = join(folder, 'counts.csv');
  const tutti = [process.execPath, resolve(root, 'dist/cli/main.js'), ...command.split(' ')];
  const words = ['stat', '-x', ',', '-e', 'task-clock', '-o', counts, ...tutti, '--out', join(folder, 'failures')];
  execFileSync('perf', words, { encoding: 'utf8', stdio: 'pipe', env: { ...process.env, LC_ALL: 'C' } });
  const milliseconds = /^([\d.]+),msec,task-clock/m.exec(readFileSync(counts, 'utf8'))?.[1];
  if (milliseconds === undefined) throw new Error(`perf has counted no time for tutti ${command}`);
  return Number(milliseconds) / 1000;
}
