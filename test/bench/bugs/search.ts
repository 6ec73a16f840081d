/** The benchmark's use of tutti: a search as `tutti explore --no-shrink` makes it, and a second look at each finding. */

import { readFileSync } from 'node:fs';
import { prepareScenario } from '../../../src/api/inputs.ts';
import { covers, type Finding, findingsWithEntry } from '../../../src/judge/index.ts';
import { nameOfRun, type RunResult } from '../../../src/run/index.ts';
import type { Case } from '../../../src/scenario/index.ts';
import type { Entry } from '../../../src/search/entries.ts';
import { defaultOptions, explore } from '../../../src/search/explore.ts';
import type { RunRequest } from '../../../src/search/job.ts';
import { Deadline } from '../../../src/search/load/deadline.ts';
import { explainableRun } from '../../../src/search/load/explainable-run.ts';
import { caseOfRun } from '../../../src/search/workers/seed-tasks.ts';
import { type Bug, canCause, folderOf } from './catalogue.ts';
import { symptomOf } from './checks.ts';

export interface Find {
  /** CPU time from the loading of the scenario, without the second looks. */
  readonly seconds: number;
  readonly run: RunResult;
  /** The tests of that run in which the bug has shown. */
  readonly tests: readonly string[];
}

/** Of all threads, and on Linux also of the child processes that have ended. */
function usedSeconds(): number {
  const { user, system } = process.cpuUsage();
  const own = (user + system) / 1e6;
  if (process.platform !== 'linux') return own;
  // Fields 16 and 17 of proc_pid_stat(5), in hundredths of a second. Field 2 ends with the last parenthesis.
  const fields = readFileSync('/proc/self/stat', 'utf8').split(') ').at(-1)!.split(' ');
  return own + (Number(fields[13]) + Number(fields[14])) / 100;
}

/** Undefined if the time ends first. */
export async function search(bug: Bug, firstSeed: number, maxSeconds: number): Promise<Find | undefined> {
  const log = (text: string) => console.error(`${bug.name}: ${text}`);
  let startSeconds = usedSeconds();
  const prepared = prepareBug(bug);
  const deadline = new Deadline();
  const entries: Entry[] = [];
  let runs = 0;
  let find: Find | undefined;
  const examine = (run: RunResult, request: RunRequest) => {
    const seconds = usedSeconds() - startSeconds;
    if (find !== undefined || seconds > maxSeconds || symptomsOf(run).length === 0) return;
    const found = findingsOf(bug, run, caseOfRun(prepared, request), entries);
    startSeconds = usedSeconds() - seconds;
    if (found.length === 0) return log(`${nameOfRun(run)} is ${symptomsOf(run).join(', ')}, with another cause`);
    log(`${symptomsOf({ findings: found }).join(', ')} after ${seconds.toFixed(1)} s, in ${nameOfRun(run)}`);
    find = { seconds, run, tests: [...new Set(found.flatMap(({ test }) => test ?? []))] };
    deadline.interrupt();
  };
  const listener = {
    onEntry: (entry: Entry) => void entries.push(entry),
    onRun(result: RunResult, request: RunRequest) {
      runs++;
      examine(result, request);
      if (usedSeconds() - startSeconds > maxSeconds) deadline.interrupt();
    },
  };
  const options = {
    ...defaultOptions,
    seeds: undefined,
    firstSeed,
    shrinkRuns: 0,
    selfCheckPpm: 0,
    deadline,
    listener,
  };
  const { errors, bug: ownBug } = await explore(
    { regressions: [], scenarios: [{ input: prepared.input, prepared }] },
    options,
  );
  for (const { message } of [...errors, ...(ownBug ? [ownBug] : [])]) log(message);
  if (find === undefined) log(`missed in ${runs} runs from ${firstSeed}`);
  return find;
}

/** The findings that the bug can cause, that an entry with the bug's fault classes lists, and that the fix removes. */
function findingsOf(bug: Bug, run: RunResult, given: Case, entries: readonly Entry[]): readonly Finding[] {
  const { fixed } = bug;
  const isListed = (finding: Finding) =>
    entries.some((entry) => covers(entry, finding) && canCause(bug, { check: finding.check, faults: entry.faults }));
  const findings = findingsWithEntry(run.findings).filter((finding) => canCause(bug, finding) && isListed(finding));
  const possible = findings.filter(({ causedBy }) => causedBy === undefined);
  if (fixed === undefined || possible.length === 0) return possible;
  const remaining = symptomsOf(explainableRun({ system: prepareBug(bug, fixed), case: given }).result);
  return possible.filter(({ check }) => !remaining.includes(symptomOf(check)));
}

function prepareBug(bug: Bug, fix: readonly string[] = []) {
  return prepareScenario(`${folderOf(bug)}/tutti.yaml`, { set: [...(bug.buggy ?? []), ...fix] });
}

function symptomsOf({ findings }: Pick<RunResult, 'findings'>): readonly string[] {
  return [...new Set(findings.filter(({ causedBy }) => causedBy === undefined).map(({ check }) => symptomOf(check)))];
}
