/**
 * A failure as data: everything needed to repeat it on any machine, and what went wrong. It contains no wall-clock
 * time and no absolute paths, so the same failure always gives the same file.
 */

import { isAbsolute, relative } from 'node:path';
import { type FindingKey, isSameKey } from '../contract/finding-key.ts';
import type { Role } from '../contract/index.ts';
import { withExplanations } from '../explain/index.ts';
import { withForwardSlashes } from '../files/folders.ts';
import { describeMachine, idsOf } from '../harness/builds.ts';
import { controlsOf, withKnownWaivers } from '../harness/controls.ts';
import { fileHashes, folderListings } from '../harness/fingerprint.ts';
import { type PreparedScenario, runOptionsOf, scenarioForSchedule } from '../harness/prepare.ts';
import { type Finding, findingsToReport, otherKeysOf, type VariationCounts } from '../judge/index.ts';
import {
  endsAtRealLimit,
  type FailureReport,
  type FinishedRun,
  type RunDetails,
  type RunOptions,
  type RunResult,
  runWithDetails,
} from '../run/index.ts';
import { withKeyFirst } from '../run/result.ts';
import { replicasOf } from '../scenario/compose/project.ts';
import type { Translation } from '../scenario/compose/translate.ts';
import type { AcceptedFaults } from '../scenario/index.ts';
import { type Checkpoints, type DivergenceWindow, findDivergence } from '../simulator/index.ts';
import type { Schedule } from '../simulator/random/index.ts';

/** Incremented when the format changes. */
export const failureFormat = 5;

export interface Failure {
  readonly format: number;
  /** Name and version of tutti. */
  readonly toolVersion: string;
  /** The data of the scenario file. */
  readonly scenario: Readonly<Record<string, unknown>>;
  /** The file that the scenario came from, if any. Relative to the folder where tutti ran. */
  readonly scenarioFile?: string;
  /** The value of `--protocol`. A path is relative to the folder where tutti ran. */
  readonly protocol?: string;
  /** For programs: the folder of the scenario, where their paths start. Relative to the folder where tutti ran. */
  readonly folder?: string;
  readonly mutant?: string;
  /** A hash of the protocol's code; empty for a protocol that was passed as a value. */
  readonly fingerprint: string;
  /** For programs: a hash of each file of the user that the run has read. The paths start in `folder`. */
  readonly files?: Readonly<Record<string, string>>;
  /** The names in each folder of the user that the run has listed, separated by slashes. The paths start in `folder`. */
  readonly folders?: Readonly<Record<string, string>>;
  /** For programs, by name: the first 16 hex digits of each binary's SHA-256, and the version of `Node.js`. */
  readonly binaries?: Readonly<Record<string, string>>;
  /** For those `binaries` that have one: the version of Node, the pullable digest, or the Debian package. */
  readonly releases?: Readonly<Record<string, string>>;
  /** The distribution, the kernel and the processor, if a Linux program ran. */
  readonly machine?: string;
  /** `process.arch`, if a Linux program ran. */
  readonly architecture?: string;
  /** Set if a client is a page, so that the run has screens. */
  readonly hasPages?: true;
  /** The secrets and environment files that a replay reads. Their paths start in `folder`. */
  readonly secretFiles?: readonly string[];
  /** The number of instances of each service of the compose file, to recognize a renamed service. */
  readonly services?: Readonly<Record<string, number>>;
  /** The seed, or the explicit faults, operations and random values of the run. */
  readonly schedule: Schedule;
  /** The recorded finding. */
  readonly violation: Finding;
  /** The fault classes that control runs have shown it to need; `any` if it needs none. Undefined if not tested. */
  readonly faults?: AcceptedFaults;
  /** Number of nodes of each role. Undefined if the file does not have it. */
  readonly cluster?: NodeCounts;
  /** The keys of the run's other findings, if it has any. */
  readonly otherKeys?: readonly FindingKey[];
  /** The labels of the rules whose faults were injected, except those that repeat at random times. */
  readonly injectedRules?: readonly string[];
  /** Set if the run was to continue to its end after a violation, as with a mutant or a waiver. */
  readonly keepGoing?: true;
  /** The length of the run, if it went on after the violating event. */
  readonly events?: number;
  /** Undefined if a time limit ended the run. */
  readonly digest?: string;
  /** Set by shrinking: how the variations ended with the code that has the bug. */
  readonly variations?: VariationCounts;
  /** Set by shrinking: the other keys that the harder variations had with that code. */
  readonly harderKeys?: readonly FindingKey[];
  /** Set by `tutti keep`: the verdict must be `passed`. The file is then a regression test. */
  readonly expect?: 'passed';
  /** Set by shrinking. */
  readonly counterexample?: Counterexample;
  /** Set by shrinking: the failure as it was found. */
  readonly found?: FailureAsFound;
  readonly checkpoints?: EncodedRunHashes;
}

export type NodeCounts = Readonly<Partial<Record<Role, number>>>;

export type FailureAsFound = Pick<
  Failure,
  'scenario' | 'schedule' | 'violation' | 'otherKeys' | 'injectedRules' | 'cluster' | 'keepGoing' | 'events' | 'digest'
>;

/** The last event of the recorded run. */
export function lastEventOf({ events, violation }: Failure): number {
  return events ?? violation.event;
}

/** The failure before shrinking; the failure itself if it was not shrunk. */
export function asFound(failure: Failure): Failure {
  const {
    found,
    counterexample: _,
    checkpoints,
    otherKeys,
    injectedRules,
    keepGoing,
    events,
    digest,
    ...rest
  } = failure;
  return found === undefined ? failure : { ...rest, ...found };
}

/** Runs the schedule as far as its first violation needs. A known finding neither ends the run nor leads it. */
export function runToFailure(
  given: PreparedScenario,
  schedule: Schedule,
  toolVersion: string,
  keepGoing = given.scenario.known.length > 0,
): { readonly result: RunResult; readonly failure: Failure | undefined } {
  const prepared = scenarioForSchedule(given, schedule);
  const options: RunOptions = { ...runOptionsOf(prepared, schedule), keepGoing };
  const ran = withExplanations(runWithDetails(options, { checkpoints: { every: 1 } }));
  const result = withUnwaivedFirst(withKnownWaivers(ran.result, prepared.scenario, controlsOf(options, ran)));
  return { result, failure: failureOfRun(prepared, schedule, toolVersion, { ...ran, result }) };
}

/** Moves the finding with the `preferred` key to the front, or else the first one without a waiver. */
export function withUnwaivedFirst(result: RunResult, preferred?: FindingKey): RunResult {
  const unwaived = findingsToReport(result);
  const leading = unwaived.find(({ key }) => isSameKey(key, preferred)) ?? unwaived[0];
  return { ...result, findings: withKeyFirst(result.findings, leading?.key, leading) };
}

/** Adds the tested classes, unless the failure's own run shows that it needs no fault. */
export function withFaults(failure: Failure, faults: AcceptedFaults | undefined): Failure {
  if (faults === undefined || faults.length === 0 || failure.faults === 'any') return failure;
  // `checkpoints` stay the last key of the failure file.
  const { checkpoints, ...fields } = failure;
  return { ...fields, faults, ...(checkpoints && { checkpoints }) };
}

/** A smaller run that has only other fault classes shows another bug with this key, perhaps a known one. */
export function hasOtherCause({ faults }: Finding, needed: Failure['faults']): boolean {
  return typeof needed === 'object' && faults.length > 0 && !faults.some((faultClass) => needed.includes(faultClass));
}

/** Undefined if the run has no violation. */
export function failureOf(prepared: PreparedScenario, schedule: Schedule, toolVersion: string): Failure | undefined {
  return runToFailure(prepared, schedule, toolVersion).failure;
}

export interface ExplainedFailure {
  readonly failure: Failure;
  readonly report: FailureReport;
}

/** The failure of the first finding in `result`. Undefined if the run did not fail. */
export function failureOfRun(
  prepared: PreparedScenario,
  schedule: Schedule,
  toolVersion: string,
  { result, details }: FinishedRun,
): Failure | undefined {
  const [violation] = result.findings;
  if (violation === undefined) return undefined;
  const { protocolSpecifier, mutant, fingerprint, data, folder, services, scenarioFile } = prepared;
  const injectedRules = injectedRulesOf(details);
  const folders = folder === undefined ? {} : folderListings(details.filesRead, folder);
  const otherKeys = otherKeysOf(result, violation.key);
  const isTimeout = endsAtRealLimit(violation);
  return {
    format: failureFormat,
    toolVersion,
    scenario: data,
    ...(scenarioFile !== undefined && { scenarioFile: relativeToFolder(scenarioFile) }),
    ...(protocolSpecifier !== undefined && { protocol: relativeToFolder(protocolSpecifier) }),
    ...(folder !== undefined && { folder: relativeToFolder(folder) || '.' }),
    ...(mutant !== undefined && { mutant }),
    fingerprint,
    ...(folder !== undefined && { files: fileHashes(details.filesRead, folder, services) }),
    ...(Object.keys(folders).length > 0 && { folders }),
    ...environmentOf(prepared),
    ...(details.pages.length > 0 && { hasPages: true }),
    ...(services?.secretFiles.length && { secretFiles: services.secretFiles }),
    ...(services && { services: serviceCountsOf(services) }),
    schedule,
    violation: { ...violation, waiver: null },
    ...(violation.faults.length === 0 && { faults: 'any' }),
    ...(otherKeys.length > 0 && { otherKeys }),
    ...(injectedRules.length > 0 && { injectedRules }),
    cluster: details.nodeCounts,
    ...(details.keepGoing && { keepGoing: true }),
    ...(result.events > violation.event && { events: result.events }),
    ...(!isTimeout && {
      digest: result.digest,
      checkpoints: compressCheckpoints(details.checkpoints),
    }),
  };
}

function environmentOf(
  prepared: PreparedScenario,
): Pick<Failure, 'binaries' | 'releases' | 'machine' | 'architecture'> {
  const builds = prepared.binaries();
  const releases = [...builds].flatMap(([name, build]) => {
    const release = build.release();
    return release === undefined ? [] : [[name, release] as const];
  });
  const hasLinuxProgram = prepared.scenario.programs?.some(({ run }) => run === undefined);
  return {
    ...(builds.size > 0 && { binaries: idsOf(builds) }),
    ...(releases.length > 0 && { releases: Object.fromEntries(releases) }),
    ...(hasLinuxProgram && { machine: describeMachine(), architecture: process.arch }),
  };
}

export function injectedRulesOf({ faultRules, scenario }: RunDetails): readonly string[] {
  return faultRules
    .filter(({ count }, rule) => count !== 0 && scenario.faults[rule]?.timing.kind !== 'every')
    .map(({ label }) => label);
}

export function serviceCountsOf({ programs }: Translation): Record<string, number> {
  return Object.fromEntries(programs.map(({ name, definition }) => [name, replicasOf(definition)]));
}

/** Makes absolute paths relative, so that the file fits other machines. */
export function relativeToFolder(path: string): string {
  return withForwardSlashes(isAbsolute(path) ? relative('.', path) : path);
}

/** One fault, operation, latency or random value that the failure needs. */
export interface CounterexampleElement {
  readonly kind: 'fault' | 'operation' | 'random';
  /** For example `c2 is asked to broadcast c2-1 in general`. */
  readonly description: string;
  /** Set for an operation that sends a message. */
  readonly isMessage?: true;
  /** The result of the run without this element: a verdict or another key. Undefined if it was not tried. */
  readonly resultWithout?: string;
}

/** The elements that remain after shrinking. */
export interface Counterexample {
  readonly elements: readonly CounterexampleElement[];
  /** The values without which the run passes: `a text with line breaks`. */
  readonly values?: readonly string[];
  /** The number of elements, if a group of them counts as one. `sizeBeforeShrinking` counts in the same way. */
  readonly size?: number;
  /** Number of elements before shrinking. */
  readonly sizeBeforeShrinking: number;
  /** Number of runs that shrinking took. */
  readonly runs: number;
  /** Whether the failure needs every element. False if shrinking was interrupted. */
  readonly isMinimal: boolean;
}

/** The digest after each `every` events, cut to its first half (`a`): 32-bit words, low byte first, as base64. */
export interface EncodedRunHashes {
  readonly every: number;
  readonly digests: string;
}

export function compressCheckpoints({ every, items: checkpoints }: Checkpoints): EncodedRunHashes {
  const bytes = Buffer.alloc(4 * checkpoints.length);
  for (const [index, { a }] of checkpoints.entries()) bytes.writeInt32LE(a, 4 * index);
  return { every, digests: bytes.toString('base64') };
}

/** The range of events in which two runs first differ. Undefined if they are equal as far as both go. */
export function firstDifference(one: EncodedRunHashes, other: EncodedRunHashes): DivergenceWindow | undefined {
  return findDivergence(expandCheckpoints(one), expandCheckpoints(other));
}

/** Number of events that the checkpoints cover. */
export function eventCount({ every, digests }: EncodedRunHashes): number {
  return every * Math.floor(Buffer.from(digests, 'base64').length / 4);
}

function expandCheckpoints({ every, digests }: EncodedRunHashes): Checkpoints {
  const bytes = Buffer.from(digests, 'base64');
  const count = Math.floor(bytes.length / 4);
  return {
    every,
    items: Array.from({ length: count }, (_, n) => ({ event: every * (n + 1), a: bytes.readInt32LE(4 * n), b: 0 })),
  };
}
