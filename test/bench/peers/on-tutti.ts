/**
 * Runs the workload on tutti, through its public API. The first argument is `shipped` or `async`. The others, and the
 * output, are those of `measure` in `src/lib.rs`.
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { loadScenario, simulate } from 'tutti';
import { asyncSource } from '../async-source.ts';

const [version, shipped = '', ...numbers] = process.argv.slice(2);
const [peers = 0, messages = 0, ...lengths] = numbers.map(Number);

const folder = mkdtempSync(join(tmpdir(), 'tutti-bench-'));
process.on('exit', () => rmSync(folder, { recursive: true }));
const asyncFile = join(folder, 'async.ts');
writeFileSync(asyncFile, asyncSource);

const scenario = loadScenario(
  {
    topology: { clients: peers, rooms: 1 },
    workload: { broadcasts: messages, every: '1ms', size: '16B' },
    network: { latency: { min: '1ms', p50: '3ms', p90: '4600us', p99: '4960us', max: '5ms' } },
  },
  { protocol: version === 'async' ? asyncFile : shipped },
);

/** Of all threads, so that the compiler and the garbage collector count. */
function cpuSeconds(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1e6;
}

let seed = 0;
for (const length of lengths) {
  const start = cpuSeconds();
  const firstSeed = seed;
  while (cpuSeconds() - start < length) {
    const { verdict, deliveries } = simulate(scenario, { seed: ++seed });
    if (verdict !== 'passed' || deliveries < peers * messages)
      throw new Error(`seed ${seed} is ${verdict}, with ${deliveries} deliveries`);
  }
  console.log((seed - firstSeed) / (cpuSeconds() - start));
}
