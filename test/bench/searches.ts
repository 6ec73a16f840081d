/**
 * The CPU time of an event in the smoke tests of protocols, with their faults and large worlds. It includes the start of
 * the command and V8's warm-up, because a user waits for those too. Needs `perf`.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { interruptSignal, requirePerf, runMeasured } from './perf.ts';
import type { Row } from './table.ts';

const protocols = ['zab', 'channel-servers', 'raft-chat'];

/** With `--against FOLDER`, each search also runs in that checkout, which must be built. */
export async function* searchRows(): AsyncIterable<Row> {
  const { against } = parseArgs({ options: { against: { type: 'string' } } }).values;
  requirePerf();
  const signal = interruptSignal();
  for (const protocol of protocols) {
    const own = await costOf('.', protocol, signal);
    const row = { figure: `the smoke tests of ${protocol}`, goal: undefined, better: 'less' } as const;
    if (against === undefined) yield { ...row, value: own.eventUs, unit: 'µs for each event', detail: own.text };
    else {
      const other = await costOf(against, protocol, signal);
      const detail = `${own.text}, against ${other.text}`;
      yield { ...row, value: own.eventUs / other.eventUs, unit: `× ${against}`, detail };
    }
  }
}

async function costOf(checkout: string, protocol: string, signal: AbortSignal) {
  const cwd = mkdtempSync(join(tmpdir(), 'tutti-bench-'));
  const words = `explore everything --protocol ${protocol} --test smoke --workers 0 --json`.split(' ');
  try {
    const command = [process.execPath, resolve(checkout, 'dist/cli/main.js'), ...words];
    const { exitCode, seconds, stdout, output } = await runMeasured(command, { signal, cwd });
    if (exitCode !== 0) throw new Error(`tutti ${words.join(' ')} exited with ${exitCode}:\n${output}`);
    // The regressions of a protocol are scenarios too.
    const scenarios: { counters: { events: number } }[] = JSON.parse(stdout).scenarios;
    const events = scenarios.reduce((sum, { counters }) => sum + counters.events, 0);
    const text = `${seconds.toFixed(1)} s for ${events.toLocaleString('en')} events`;
    return { eventUs: (seconds * 1e6) / events, text };
  } finally {
    rmSync(cwd, { recursive: true });
  }
}
