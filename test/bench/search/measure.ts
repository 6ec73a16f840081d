/**
 * Runs the `tutti explore` of a checkout until it prints the finding of one bug. It uses only the command line and its
 * outputs, so it can compare versions whose searches share no code.
 */
import { rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { createInterface } from 'node:readline';
import { assert, defined } from '../../../src/base/assert.ts';
import { canCause } from '../../bugs/catalogue.ts';
import { startTutti } from './command.ts';
import { type FailureFile, failureFileIn, hasEntry } from './outputs.ts';
import type { Find, Outcome } from './summary.ts';
import type { Target } from './targets.ts';

export interface Search {
  readonly checkout: string;
  readonly target: Target;
  readonly firstSeed: number;
  readonly maxSeconds: number;
  readonly signal: AbortSignal;
}

interface Printed extends Find {
  readonly file: string;
  readonly failure: FailureFile;
}

const maxRestarts = 5;

/**
 * If a finding has another cause, the search starts again and ignores that finding. It cannot be paused for the check,
 * because its timeouts are wall time.
 */
export async function measure(search: Search): Promise<Outcome> {
  const ignoredFiles = new Set<string>();
  for (;;) {
    const printed = await exploreUntilPrinted(search, ignoredFiles);
    if (printed === undefined) return 'missed';
    if (!(await remainsWithFix(search, printed.failure))) return printed;
    console.error(`${search.target.name}: the fixed version also has the finding of ${printed.file}`);
    if (ignoredFiles.size === maxRestarts) throw new Error(`over ${maxRestarts} findings have another cause`);
    ignoredFiles.add(printed.file);
  }
}

async function exploreUntilPrinted(search: Search, ignoredFiles: ReadonlySet<string>): Promise<Printed | undefined> {
  const { target, firstSeed, maxSeconds } = search;
  // With one worker, runs do not overlap, and their order does not depend on the machine.
  const options = [...target.buggy, '--seed', `${firstSeed}`, '--workers', '1'];
  const tutti = startTutti(search.checkout, ['explore', target.scenarioFile, ...options], search.signal);
  const limitTimer = setInterval(() => {
    if (tutti.cpuSeconds() > maxSeconds) tutti.kill();
  }, 1_000);
  try {
    for await (const line of createInterface(tutti.stdout)) {
      const file = failureFileIn(line);
      if (file === undefined || ignoredFiles.has(file)) continue;
      const seconds = tutti.cpuSeconds();
      assert(seconds > 0, 'perf counts the CPU time of tutti');
      const failure: FailureFile = JSON.parse(tutti.read(file));
      if (canCause(target, failure.violation)) return { file, failure, seconds };
      console.error(`${target.name}: the finding of ${file} has another check or other faults`);
    }
    await tutti.finished();
    return undefined;
  } finally {
    clearInterval(limitTimer);
    await tutti.close();
  }
}

/** Runs the scenario and seed of the failure once. `tutti replay` would not do, because it cannot remove a mutant. */
async function remainsWithFix(search: Search, { scenario, schedule, violation }: FailureFile): Promise<boolean> {
  const { scenarioFile, fixed } = search.target;
  if (fixed === undefined) return false;
  const seed = defined(schedule.base.seed, 'the seed in the failure file');
  // The paths of programs start at the folder of the scenario.
  const file = join(dirname(scenarioFile), `.fixed-${process.pid}.yaml`);
  writeFileSync(file, JSON.stringify(scenario));
  const tutti = startTutti(search.checkout, ['run', file, ...fixed, '--seed', seed], search.signal);
  try {
    tutti.stdout.resume();
    await tutti.finished();
    return hasEntry(JSON.parse(tutti.read('report.json')), violation);
  } finally {
    await tutti.close();
    rmSync(file);
  }
}
