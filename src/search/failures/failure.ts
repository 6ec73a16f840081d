/**
 * A failure as data: everything needed to repeat it on any machine, and what went wrong. It contains no wall-clock
 * time and no absolute paths, so the same failure always gives the same file.
 */

import { isAbsolute, relative } from 'node:path';
import { withForwardSlashes } from '../../base/files/folders.ts';
import { itemAt } from '../../base/lists.ts';
import type { FindingKey } from '../../contract/finding-key.ts';
import { withExplanations } from '../../explain/index.ts';
import { type Finding, otherKeysOf } from '../../judge/index.ts';
import {
  endsAtRealLimit,
  type FailureReport,
  type FinishedRun,
  findingToShow,
  type RunDetails,
  type RunResult,
  runWithDetails,
} from '../../run/index.ts';
import { replicasOf } from '../../scenario/compose/project.ts';
import type { Translation } from '../../scenario/compose/translate.ts';
import { isRepeated } from '../../scenario/index.ts';
import { type Checkpoints, type DivergenceWindow, findDivergence } from '../../simulator/index.ts';
import type { Schedule } from '../../simulator/random/index.ts';
import { describeMachine, idsOf } from '../load/builds.ts';
import { fileHashes, folderListings } from '../load/fingerprint.ts';
import { type PreparedScenario, runOptionsOf, scenarioForSchedule } from '../load/prepare.ts';
import type { MergeBase } from '../load/scenario-edits.ts';

/** Incremented when the format changes. */
export const failureFormat = 8;

export interface Failure {
  readonly format: number;
  /** Name and version of tutti. */
  readonly toolVersion: string;
  /** The parsed content of the scenario file, or the scenario that `chaos` or shrinking has derived from it. */
  readonly scenario: Readonly<Record<string, unknown>>;
  /** The file that the scenario came from, if any. Relative to the folder where tutti ran. */
  readonly scenarioFile?: string;
  /** The state of `scenarioFile` from which `scenario` was derived. A replay applies the edits since then. */
  readonly mergeBase?: MergeBase;
  /** The edits that were found when this failure was loaded. Not stored in the file. */
  readonly edits?: ScenarioEdits | undefined;
  /** `scenario` before these edits. Not stored in the file. */
  readonly uneditedScenario?: Failure['scenario'];
  /** `--protocol`, or the scenario's protocol file. A path is relative to the folder where tutti ran. */
  readonly protocol?: string;
  /** For programs: the scenario's folder, which is the base of their paths. Relative to the folder where tutti ran. */
  readonly folder?: string;
  readonly mutant?: string;
  /** A hash of the protocol's code or the programs' entry files. Empty if the protocol was passed as an object. */
  readonly fingerprint: string;
  /** For programs: the hash of each of the user's files that the run read. Paths are relative to `folder`. */
  readonly files?: Readonly<Record<string, string>>;
  /**
   * For each of the user's folders that the run listed, its entries joined by slashes. Paths are relative to `folder`.
   */
  readonly folders?: Readonly<Record<string, string>>;
  /** For programs, by name: the hash of each binary, the digest of each image, and the version of `Node.js`. */
  readonly binaries?: Readonly<Record<string, string>>;
  /** The release of each of the `binaries`, if known: a Node version, a pullable image digest, or a Debian package. */
  readonly releases?: Readonly<Record<string, string>>;
  /** The distribution, kernel version and CPU model, if a Linux program ran. */
  readonly machine?: string;
  /** `process.arch`, if a Linux program ran. */
  readonly architecture?: string;
  /** Set if a client is a web page in a browser, so that the run can produce screenshots. */
  readonly hasPages?: true;
  /** The secret and environment files that a replay reads. Paths are relative to `folder`. */
  readonly secretFiles?: readonly string[];
  /** The number of instances of each service of the compose file, to recognize a renamed service. */
  readonly services?: Readonly<Record<string, number>>;
  /** The seed, or the explicit faults, operations and random values of the run. */
  readonly schedule: Schedule;
  /** The recorded finding. */
  readonly violation: Finding;
  /** The number of nodes of each tier or role. A failure file may omit it. */
  readonly cluster?: NodeCounts;
  /** The keys of the run's other findings, if it has any. */
  readonly otherKeys?: readonly FindingKey[];
  /** The labels of the fault rules that injected a fault, except rules that repeat at random times. */
  readonly injectedRules?: readonly string[];
  /** Set if the shrinker ended the run when this check reported the finding. A replay does the same. */
  readonly stoppedAt?: string;
  /** The total number of events, if the run continued after the violating event. */
  readonly events?: number;
  /** Set if wall time or memory has cut the run off. A replay ends after this event. */
  readonly cutOffEvent?: number;
  /** The hash that identifies the run. Undefined for a `limit-exceeded` finding, which may depend on wall time. */
  readonly digest?: string;
  /** Set by `tutti keep`: the verdict must be `passed`. The file is then a regression test. */
  readonly expect?: 'passed';
  /** What remains of the run after shrinking. Undefined if the failure was not shrunk. */
  readonly counterexample?: Counterexample;
  /** Set by shrinking: the original failure, before it was shrunk. */
  readonly found?: FailureAsFound;
  /** The digest of the run that the search has made, if shrinking has taken the failed test out of that run. */
  readonly sharedRunDigest?: string;
  readonly checkpoints?: EncodedRunHashes;
}

/** The edits of a scenario file since a failure was recorded. It has no values, because they may be secret. */
export interface ScenarioEdits {
  readonly file: string;
  /** The dotted keys that the failure has taken from the file. */
  readonly applied: readonly string[];
  /** The edited keys that keep their value, because it comes from `--set` or was drawn at random. */
  readonly conflicts: readonly string[];
  /** The reason why no edit could be applied. */
  readonly problem?: string;
}

export function hasEditIn({ edits }: Pick<Failure, 'edits'>, sections: readonly string[]): boolean {
  return edits?.applied.some((key) => sections.includes(itemAt(key.split('.'), 0))) === true;
}

/** Changes the scenario of the failure, and that of its run before shrinking. */
export function withScenarios(failure: Failure, change: (data: Failure['scenario']) => Failure['scenario']): Failure {
  const { scenario, found } = failure;
  return {
    ...failure,
    scenario: change(scenario),
    ...(found && { found: { ...found, scenario: change(found.scenario) } }),
  };
}

/**
 * Whether two failures were found in the same test of the same run. Shrinking and `tutti keep` do not change the
 * answer, and neither does a code change that has no effect on the run.
 */
export function isSameOriginalRun(one: Failure, other: Failure): boolean {
  const identityOf = ({ sharedRunDigest, digest, violation }: Failure) =>
    `${sharedRunDigest ?? digest ?? violation.description} ${violation.test}`;
  return identityOf(asFound(one)) === identityOf(asFound(other));
}

export type NodeCounts = Readonly<Record<string, number>>;

export type FailureAsFound = Pick<
  Failure,
  | 'scenario'
  | 'schedule'
  | 'violation'
  | 'otherKeys'
  | 'injectedRules'
  | 'cluster'
  | 'stoppedAt'
  | 'events'
  | 'cutOffEvent'
  | 'digest'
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
    stoppedAt,
    events,
    cutOffEvent,
    digest,
    ...rest
  } = failure;
  return found === undefined ? failure : { ...rest, ...found };
}

/** Runs the schedule. The failure is about a waived finding only if the run has no other. */
export function runToFailure(
  given: PreparedScenario,
  schedule: Schedule,
  toolVersion: string,
): { readonly result: RunResult; readonly failure: Failure | undefined } {
  const prepared = scenarioForSchedule(given, schedule);
  const ran = withExplanations(runWithDetails(runOptionsOf(prepared, schedule), { checkpoints: { every: 1 } }));
  const finding = findingToShow(ran.result);
  return { result: ran.result, failure: finding && failureOfRun(prepared, schedule, toolVersion, ran, finding) };
}

/** Runs the schedule and returns its failure, or undefined if the run has no violation. */
export function failureOf(prepared: PreparedScenario, schedule: Schedule, toolVersion: string): Failure | undefined {
  return runToFailure(prepared, schedule, toolVersion).failure;
}

export interface ExplainedFailure {
  readonly failure: Failure;
  readonly report: FailureReport;
}

/** `violation` is a finding or an allowed exit of the run. */
export function failureOfRun(
  prepared: PreparedScenario,
  schedule: Schedule,
  toolVersion: string,
  { result, details }: FinishedRun,
  violation: Finding,
): Failure {
  const { protocolSpecifier, mutant, fingerprint, data, folder, services, scenarioFile, mergeBase } = prepared;
  const injectedRules = injectedRulesOf(details);
  const folders = folder === undefined ? {} : folderListings(details.filesRead, folder);
  const otherKeys = otherKeysOf(result, violation.key);
  const isTimeout = endsAtRealLimit(violation);
  return {
    format: failureFormat,
    toolVersion,
    scenario: data,
    ...(scenarioFile !== undefined && { scenarioFile: relativeToFolder(scenarioFile) }),
    ...(mergeBase && { mergeBase }),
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
    schedule: withAttack(schedule, details),
    violation: { ...violation, waiver: null },
    ...(otherKeys.length > 0 && { otherKeys }),
    ...(injectedRules.length > 0 && { injectedRules }),
    cluster: details.nodeCounts,
    ...(details.stoppedAt !== undefined && { stoppedAt: details.stoppedAt }),
    ...(result.events > violation.event && { events: result.events }),
    ...(details.cutOffEvent !== undefined && { cutOffEvent: details.cutOffEvent }),
    ...(!isTimeout && {
      digest: result.digest,
      checkpoints: compressCheckpoints(details.checkpoints),
    }),
  };
}

/** Whether the run that was found has faults of the adversary. */
export function isFoundByAdversary(failure: Failure): boolean {
  const { faults } = asFound(failure).scenario;
  return Array.isArray(faults) && faults.some((rule) => rule?.when === 'adversary');
}

/** A failure replays without the adversary, because the adversary would treat changed code differently. */
function withAttack(schedule: Schedule, { attack }: RunDetails): Schedule {
  if (attack === undefined || schedule.faults !== undefined) return schedule;
  return { ...schedule, ...attack, overrides: [...schedule.overrides, ...attack.overrides] };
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

function injectedRulesOf({ faultRules, scenario }: RunDetails): readonly string[] {
  return faultRules
    .filter(({ count }, rule) => count !== 0 && !isRepeated(itemAt(scenario.faults, rule).timing))
    .map(({ label }) => label);
}

export function serviceCountsOf({ programs }: Translation): Record<string, number> {
  return Object.fromEntries(programs.map(({ name, definition }) => [name, replicasOf(definition)]));
}

/** Makes an absolute path relative, so that the failure file also works on other machines. */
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
  /** How the run ends without this element: a verdict, or the key of another finding. Undefined if not tried. */
  readonly resultWithout?: string;
}

/** The faults, operations and random values (the elements) that remain after shrinking. */
export interface Counterexample {
  readonly elements: readonly CounterexampleElement[];
  /** Descriptions of the extreme values that the failure needs, such as `a text with line breaks`. */
  readonly values?: readonly string[];
  /**
   * The size after shrinking, for comparison with `sizeBeforeShrinking`. Both count all elements of kind `random`
   * together as one. Omitted if it equals `elements.length`.
   */
  readonly size?: number;
  /** Number of elements before shrinking. */
  readonly sizeBeforeShrinking: number;
  /** Number of runs that shrinking took. */
  readonly runs: number;
  /** Whether the failure is known to need every element. False if shrinking ended before it could show that. */
  readonly isMinimal: boolean;
}

/** Checkpoints of a run: the first 32 bits of its digest after every `every` events, little-endian, as base64. */
export interface EncodedRunHashes {
  readonly every: number;
  readonly digests: string;
}

export function compressCheckpoints({ every, items: checkpoints }: Checkpoints): EncodedRunHashes {
  const bytes = Buffer.alloc(4 * checkpoints.length);
  for (const [index, { a }] of checkpoints.entries()) bytes.writeInt32LE(a, 4 * index);
  return { every, digests: bytes.toString('base64') };
}

/** The range of events in which two runs first differ. Undefined if all their common checkpoints are equal. */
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
