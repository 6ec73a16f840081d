/**
 * Merges the results of several machines, each of which has run one shard of the jobs. Each machine writes a blob: one
 * line with everything but the runs, one line for each run, because all runs together may exceed the maximum string
 * length, and a checksum. Only the same version of tutti reads it.
 */

import { createHash } from 'node:crypto';
import { z } from 'zod';
import { FileError } from '../base/files/file-error.ts';
import { groupBy, itemAt } from '../base/lists.ts';
import { getOrCreate } from '../base/maps.ts';
import { errorAt, InputError } from '../scenario/errors.ts';
import type { ScenarioError } from '../scenario/index.ts';
import type { ExplainedFailure } from './failures/failure.ts';
import { failureText, readFailure } from './failures/file-text.ts';
import { pathDifferenceSchema, stateTableSchema } from './failures/finding-schema.ts';
import { failuresToKeep } from './fault-files.ts';
import type {
  ExplorationResults,
  JobId,
  PlanResults,
  RecordedFailure,
  RunRecord,
  RunWithoutResult,
  Shard,
} from './results.ts';
import { differencesBetween } from './tested-code.ts';

export interface ShardFile {
  readonly file: string;
  readonly results: ExplorationResults;
}

/** A reason why the merged results are incomplete. */
export interface ShardProblem {
  /** Undefined for a missing shard. */
  readonly file: string | undefined;
  readonly description: string;
}

export interface MergeResult {
  readonly results: ExplorationResults;
  readonly problems: readonly ShardProblem[];
}

/**
 * Merges the shards' results. Duplicates and shards of another exploration are ignored. They and any missing shards are
 * reported in `problems`.
 *
 * @throws InputError if two shards ran different code, because there is no way to know which is current.
 */
export function mergeShards(files: readonly [ShardFile, ...ShardFile[]]): MergeResult {
  const reference = mostCommonExploration(files);
  requireSameCode(files.filter((one) => explorationKey(one) === explorationKey(reference)));
  const problems: ShardProblem[] = [];
  const byIndex = new Map<number, ShardFile>();
  const { of } = reference.results.shard ?? { of: 1 };
  for (const one of files) {
    const { file, results } = one;
    const { index } = results.shard ?? { index: 1 };
    const other = byIndex.get(index);
    if (explorationKey(one) !== explorationKey(reference)) {
      problems.push({ file, description: `was ignored, because it is not from the same search as ${reference.file}` });
    } else if (other !== undefined) {
      problems.push({ file, description: `was ignored, because ${other.file} is also shard ${index} of ${of}` });
    } else byIndex.set(index, one);
  }
  for (let index = 1; index <= of; index++) {
    if (!byIndex.has(index)) problems.push({ file: undefined, description: `shard ${index} of ${of} is missing` });
  }
  const all = [...byIndex].sort(([one], [another]) => one - another).map(([, { results }]) => results);
  return { results: joinResults(all, reference.results, byIndex.size < of), problems };
}

const maxNamedDifferences = 3;

function requireSameCode(files: readonly ShardFile[]): void {
  for (const [index, one] of files.entries()) {
    for (const earlier of files.slice(0, index)) {
      const differences = differencesInCode(earlier.results, one.results);
      if (differences.length === 0) continue;
      const named = differences.slice(0, maxNamedDifferences).join(', ');
      const more =
        differences.length > maxNamedDifferences ? `, and ${differences.length - maxNamedDifferences} more` : '';
      const message = `this shard and ${earlier.file} ran different code: ${named}${more}`;
      throw InputError.of(one.file, message, 'run all shards with the same commit, packages and binaries');
    }
  }
}

function differencesInCode(one: ExplorationResults, other: ExplorationResults): readonly string[] {
  const differences = (one.code ?? []).flatMap((code, suite) => {
    const otherCode = other.code?.[suite];
    return otherCode === undefined ? [] : differencesBetween(code, otherCode);
  });
  return [...new Set(differences)];
}

function joinResults(
  all: readonly ExplorationResults[],
  { suites, toolVersion, fingerprint }: ExplorationResults,
  isPartial: boolean,
): ExplorationResults {
  const endings = new Set(all.map(({ ended }) => ended));
  const ended = (['interrupted', 'first-failure'] as const).find((one) => endings.has(one)) ?? 'done';
  const bySuiteAndSeed = (one: RunRecord | RunWithoutResult, other: RunRecord | RunWithoutResult) =>
    one.suite - other.suite || one.jobIndex - other.jobIndex;
  const errors = new Map(all.flatMap((one) => one.errors).map((error) => [JSON.stringify(error), error]));
  return {
    toolVersion,
    fingerprint,
    suites,
    isTimeLimited: all.some(({ isTimeLimited }) => isTimeLimited),
    plans: joinPlans(all.flatMap(({ plans }) => plans)),
    shard: undefined,
    runs: onceEach(all.map(({ runs }) => runs)).sort(bySuiteAndSeed),
    runsWithoutResult: onceEach(all.map(({ runsWithoutResult }) => runsWithoutResult)).sort(bySuiteAndSeed),
    runsCutOff: all.flatMap(({ runsCutOff }) => runsCutOff).sort(bySuiteAndSeed),
    runsNotStarted: all.reduce((total, { runsNotStarted }) => total + runsNotStarted, 0),
    recorded: failuresToKeep(all.flatMap(({ recorded }) => recorded)),
    errors: [...errors.values()],
    suitesEndedByError: [...new Set(all.flatMap(({ suitesEndedByError }) => suitesEndedByError))],
    bug: all.find(({ bug }) => bug !== undefined)?.bug,
    ended: isPartial && ended === 'done' ? 'partial' : ended,
    timing: {
      wallMs: Math.max(...all.map(({ timing }) => timing.wallMs)),
      workers: all.reduce((total, { timing }) => total + timing.workers, 0),
    },
  };
}

/**
 * Every shard runs the first job of a test plan. So for each job, keep only the items of the first shard that ran it.
 */
function onceEach<Item extends JobId>(byShard: readonly (readonly Item[])[]): Item[] {
  const owners = new Map<string, readonly Item[]>();
  return byShard.flatMap((items) =>
    items.filter(({ suite, jobIndex }) => getOrCreate(owners, `${suite} ${jobIndex}`, () => items) === items),
  );
}

function joinPlans(all: readonly PlanResults[]): readonly PlanResults[] {
  return groupBy(all, ({ suite }) => suite).map((own) => {
    const plan = own.find(({ totals }) => totals !== undefined) ?? itemAt(own, 0);
    const outcomes = onceEach(own.map((each) => each.outcomes));
    const byName = new Map(outcomes.map((outcome) => [outcome.name, outcome]));
    return { ...plan, outcomes: plan.entries.flatMap(({ name }) => byName.get(name) ?? []) };
  });
}

function mostCommonExploration(files: readonly [ShardFile, ...ShardFile[]]): ShardFile {
  const sameExploration = (one: ShardFile) =>
    files.filter((other) => explorationKey(other) === explorationKey(one)).length;
  return files.reduce((best, one) => (sameExploration(one) > sameExploration(best) ? one : best), files[0]);
}

function explorationKey({ results: { fingerprint, toolVersion, shard, suites } }: ShardFile): string {
  return `${toolVersion} ${fingerprint} ${shard?.of ?? 1} ${suites.length}`;
}

/** Incremented when the format changes. */
const blobFormat = 16;

/** Such as `shard-2-of-4.json`. */
export function blobName({ index, of }: Shard): string {
  return `shard-${index}-of-${of}.json`;
}

/** Serializes a shard's results as lines without newlines. */
export function* blobLines({ runs, ...results }: ExplorationResults): Generator<string> {
  const checksum = createHash('sha256');
  const toJson = (one: ExplainedFailure) => ({ ...one, failure: JSON.parse(failureText(one.failure)) as unknown });
  const recorded = results.recorded.map((one) => ({ ...toJson(one), original: one.original && toJson(one.original) }));
  for (const part of [{ blob: blobFormat, ...results, recorded }, ...runs]) {
    const line = JSON.stringify(part, mapToJson);
    checksum.update(line);
    yield line;
  }
  yield checksumMark + checksum.digest('hex');
}

/** The prefix of the checksum line, which is the last line of a shard's result file. */
const checksumMark = 'sha256 ';

/** The error for a shard whose content is not what tutti writes. */
export function damagedShard(file: string, reason?: string): ScenarioError {
  const message = `is incomplete or damaged${reason === undefined ? '' : `: ${reason}`}`;
  return errorAt({ file, line: 0, column: 0 }, message, remedy);
}

const remedy = 'run this shard again';

/**
 * The checksum detects only accidental damage, since anybody can compute one. So the content is validated too.
 *
 * @throws FileError
 */
export function readBlob(lines: Iterable<string>, file: string): ExplorationResults | ScenarioError {
  const checksum = createHash('sha256');
  const parts: unknown[] = [];
  let last = '';
  try {
    for (const line of lines) {
      last = line;
      if (line.startsWith(checksumMark)) break;
      checksum.update(line);
      parts.push(JSON.parse(line, mapFromJson));
    }
  } catch (error) {
    if (error instanceof FileError) throw error;
    return damagedShard(file);
  }
  const [header, ...runs] = parts as [BlobHeader | null, ...RunRecord[]];
  if (typeof header?.blob !== 'number') return damagedShard(file);
  const { blob, ...results } = header;
  if (blob !== blobFormat)
    return errorAt({ file, line: 0, column: 0 }, 'was written by another version of tutti', remedy);
  if (last !== checksumMark + checksum.digest('hex')) return damagedShard(file);
  const mistake = mistakeInFrame({ ...results, runs });
  if (mistake !== undefined) return damagedShard(file, mistake);
  const recorded: RecordedFailure[] = [];
  for (const one of results.recorded) {
    const failure = readFailure(JSON.stringify(one.failure), file);
    if (!('schedule' in failure)) return damagedShard(file, `a failure: ${failure.message}`);
    const original = one.original ? readFailure(JSON.stringify(one.original.failure), file) : failure;
    if (!('schedule' in original)) return damagedShard(file, `a failure: ${original.message}`);
    recorded.push({ ...one, failure, ...(one.original && { original: { ...one.original, failure: original } }) });
  }
  return { ...results, recorded, runs };
}

type BlobHeader = Omit<ExplorationResults, 'runs'> & { readonly blob: number };

/**
 * Returns the first schema error in a shard's results, if any. It covers the fields that merging reads and those that
 * the JSON report omits. `tutti merge` checks all other fields when it validates that report.
 */
function mistakeInFrame(results: ExplorationResults): string | undefined {
  const suites = Array.isArray(results.suites) ? results.suites.length : 0;
  const [issue] = frameSchema(suites).safeParse(results).error?.issues ?? [];
  return issue && `${issue.path.join('.')}: ${issue.message}`;
}

/** The largest number of shards that `--shard` accepts. */
const maxShards = 999_999;

function frameSchema(suites: number) {
  const count = z.int().nonnegative();
  const suite = count.lt(suites);
  const job = z.object({ suite, jobIndex: count });
  const named = z.object({ name: z.string() });
  const timeline = z.array(z.object({ atUs: z.number(), text: z.string() }));
  const key = z.object({ check: z.string() });
  const purpose = z.object({
    key,
    faults: z.array(z.string()),
    causeKey: key.optional(),
    difference: pathDifferenceSchema.optional(),
  });
  const explained = { failure: z.object({}), report: z.object({ timeline, stateTable: stateTableSchema.optional() }) };
  const original = z.strictObject(explained).optional();
  const texts = z.record(z.string(), z.string());
  const code = z.object({ fingerprint: z.string(), binaries: texts, files: texts, folders: texts });
  const shard = z.object({ index: count.min(1), of: count.max(maxShards) }).refine(({ index, of }) => index <= of);
  return z
    .object({
      toolVersion: z.string(),
      fingerprint: z.string(),
      suites: z.array(named.extend({ file: z.string(), inputHash: z.string() })).min(1),
      code: z.array(code).length(suites).optional(),
      shard: shard.optional(),
      isTimeLimited: z.boolean(),
      plans: z.array(z.object({ suite, entries: z.array(named), outcomes: z.array(job.extend(named.shape)) })),
      runs: z.array(job),
      runsWithoutResult: z.array(job),
      runsCutOff: z.array(job),
      runsNotStarted: count,
      recorded: z.array(job.extend({ ...explained, purpose, original })),
      errors: z.array(z.object({ file: z.string(), message: z.string(), screenshot: z.never().optional() })),
      suitesEndedByError: z.array(suite),
      bug: z.object({ message: z.string(), stack: z.string() }).optional(),
      ended: z.enum(['done', 'interrupted', 'first-failure', 'partial']),
      timing: z.object({ wallMs: z.number(), workers: count }),
    })
    .refine(({ shard, code }) => shard === undefined || code !== undefined, { path: ['code'], error: 'is missing' });
}

/** JSON has no maps. */
interface MapJson {
  readonly '#map': readonly (readonly [string, number])[];
}

function mapToJson(_key: string, value: unknown): unknown {
  return value instanceof Map ? { '#map': [...value] } : value;
}

function mapFromJson(_key: string, value: unknown): unknown {
  return isMapJson(value) ? new Map(value['#map']) : value;
}

function isMapJson(value: unknown): value is MapJson {
  return typeof value === 'object' && value !== null && Object.hasOwn(value, '#map');
}
