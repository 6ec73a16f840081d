/** Scenarios for `test/support/fixtures/programs/chat`. Its traits select guarantees and planted bugs. */

import { join, resolve } from 'node:path';
import { type OpenQuestion, questionsOfBatch } from '../../src/judge/index.ts';
import { labelOfRun } from '../../src/run/index.ts';
import type { RunResult } from '../../src/run/result.ts';
import { sumOfCounters } from '../../src/search/totals/counters.ts';
import { countersOf } from '../../src/search/totals/of-run.ts';
import { causesOf } from './results.ts';
import { simulateWithoutTimeline } from './simulate-case.ts';
import { temporaryFolder } from './temporary-folder.ts';

export function chatProgram(name: string, traits: string) {
  return {
    run: resolve(`test/support/fixtures/programs/chat/${name}.cjs`),
    env: { TRAITS: traits },
    restart: '200ms',
  } as const;
}

/** A folder with `chat.yaml`: the chat of the fixtures with these traits, under `chaos: everything`. */
export function chaosChat(traits: string, keys: object = {}, serverKeys: object = {}): string {
  const programs = {
    server: { ...chatProgram('server', traits), ...serverKeys },
    client: { ...chatProgram('client', traits), role: 'client', count: 2, after: ['server'] },
  };
  return temporaryFolder({ '.git': '', 'chat.yaml': JSON.stringify({ programs, chaos: 'everything', ...keys }) });
}

/** The scenario of a chat with a cheap plan. Its stated size and room spare it two profiling runs. */
export function smallChaosChat(traits: string, chaos: readonly string[]) {
  const client = { ...chatProgram('client', traits), role: 'client', count: 2, after: ['server'] };
  const programs = { server: chatProgram('server', traits), client };
  return { programs, topology: { rooms: ['general'] }, workload: { size: '40B' }, heal: { within: '20s' }, chaos };
}

/** A scenario file for the chat of the fixtures with these traits. `keys` replace those of the scenario. */
export function chatFile(traits: string, keys: object = {}): string {
  const scenario = {
    programs: {
      server: chatProgram('server', traits),
      client: { ...chatProgram('client', traits), role: 'client', count: 2 },
    },
    topology: { rooms: ['general'] },
    workload: { broadcasts: 12, every: '100ms' },
    heal: { within: '10s' },
    ...keys,
  };
  return join(temporaryFolder({ 'chat.yaml': JSON.stringify(scenario) }), 'chat.yaml');
}

export function runChat(traits: string, keys: object = {}): RunResult {
  return simulateWithoutTimeline(chatFile(traits, keys));
}

/** The kinds of findings, or else the verdict. */
export function outcomeOf({ findings, verdict }: RunResult): string {
  return [...new Set(causesOf(findings).map(({ kind, description }) => kind ?? description))].join(', ') || verdict;
}

export const offline = { faults: [{ at: '450ms', disconnect: 'c2', for: '400ms' }] };
export const lateCrash = { faults: [{ at: '2s', crash: 'server', restart: '100ms' }] };
export const oneSender = { workload: { broadcasts: 12, every: '100ms', senders: ['c1'] } };

/** The open questions of a search that consists of these runs. */
export function questionsOfRuns(runs: readonly RunResult[]): readonly OpenQuestion[] {
  const counters = sumOfCounters(runs.map((run, job) => countersOf(run, job, '1')));
  const search = { expect: { kind: 'passed' }, seed: '1', unit: 'seed', isPartial: false, hasOldEntry: false } as const;
  return questionsOfBatch(counters, { ...search, labelOf: labelOfRun });
}
