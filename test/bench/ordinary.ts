/**
 * `npm run bench ordinary`: the cost of `await` and of `setTimeout`. Each row compares two versions of
 * `uniform-reliable` in random runs with the same seeds, after a round that warms both up.
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { loadScenario, simulate } from '../../src/api/index.ts';
import { asyncSource, plainSource, receiveHead } from './async-source.ts';
import { cpuUs } from './cpu.ts';
import { median, type Row } from './table.ts';

const seeds = 100;
const pairs = 5;

const withReceive = (text: string) => plainSource.replace(receiveHead, `${receiveHead} ${text}`);

const rows = [
  { figure: 'async handlers that await once', goal: 1.3, plain: plainSource, ordinary: asyncSource },
  {
    figure: 'a setTimeout for each packet',
    goal: undefined,
    plain: withReceive('host.setTimer(from + message.id, 5_000, () => {});'),
    ordinary: withReceive('setTimeout(() => {}, 5);'),
  },
];

export function* ordinaryRows(): Iterable<Row> {
  const folder = mkdtempSync(join(tmpdir(), 'tutti-bench-'));
  try {
    for (const { figure, goal, plain, ordinary } of rows) {
      const timePlain = timerOf(join(folder, 'plain.ts'), plain);
      const timeOrdinary = timerOf(join(folder, 'ordinary.ts'), ordinary);
      const ratios = Array.from({ length: 1 + pairs }, () => timeOrdinary() / timePlain()).slice(1);
      const detail = `${seeds} seeds; ${pairs} pairs`;
      yield { figure, value: median(ratios), goal, better: 'less', unit: '× the host alone', detail };
    }
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/** Returns a function that measures the CPU time of all seeds. */
function timerOf(file: string, text: string): () => number {
  writeFileSync(file, text);
  const scenario = loadScenario({ chaos: 'everything' }, { protocol: file });
  return () => {
    const startUs = cpuUs();
    for (let seed = 1; seed <= seeds; seed++) {
      if (simulate(scenario, { seed }).verdict === 'failed') throw new Error(`${file} fails with seed ${seed}`);
    }
    return cpuUs() - startUs;
  };
}
