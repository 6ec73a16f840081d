/**
 * `npm run bench`: the figures of this machine and this run, as one table of ratios; `npm run bench
 * checks` for one part. Each has a process of its own: what one has done before makes its heap large,
 * and the bare loop up to half as slow again, so that all that is compared with it would look faster.
 */
import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { heading, type Row, rowText } from './table.ts';

const parts: Readonly<Record<string, () => Promise<() => Iterable<Row> | AsyncIterable<Row>>>> = {
  queue: async () => (await import('./queue.ts')).queueRows,
  kernel: async () => (await import('./kernel.ts')).kernelRows,
  checks: async () => (await import('./checks.ts')).checksRows,
  cluster: async () => (await import('./cluster.ts')).clusterRows,
  room: async () => (await import('./room.ts')).roomRows,
  'virtual-users': async () => (await import('./virtual-users.ts')).virtualUserRows,
  shrink: async () => (await import('./shrink.ts')).shrinkRows,
  real: async () => (await import('./real.ts')).realRows,
  linux: async () => (await import('./linux.ts')).linuxRows,
};

/** These programs measure the search, or compare revisions. They run only on request, and read their own options. */
const programs: Readonly<Record<string, () => Promise<unknown>>> = {
  against: async () => print((await import('./against.ts')).againstRows()),
  search: () => import('./search/main.ts'),
  'decision-stability': () => import('./decision-stability.ts'),
};

const [wanted] = process.argv.splice(2, 1);
if (wanted === undefined) {
  for (const name of Object.keys(parts)) {
    const { status } = spawnSync(process.execPath, [fileURLToPath(import.meta.url), name], { stdio: 'inherit' });
    if (status !== 0) process.exitCode = 1;
  }
} else if (programs[wanted] !== undefined) {
  await programs[wanted]();
} else {
  const load = parts[wanted];
  if (load === undefined)
    throw new Error(`no part "${wanted}"; there are ${Object.keys({ ...parts, ...programs }).join(', ')}`);
  await print((await load())());
}

async function print(rows: Iterable<Row> | AsyncIterable<Row>): Promise<void> {
  console.log(heading);
  for await (const row of rows) console.log(rowText(row));
}
