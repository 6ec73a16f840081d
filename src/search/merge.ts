/** Merges the reports of several machines, each of which has run one shard of a search. */

import { groupBy, itemAt } from '../base/lists.ts';
import type { FindingCount } from '../judge/gate.ts';
import { errorAt, InputError, type ScenarioError } from '../scenario/errors.ts';
import { addFindingCount, withEntry } from './entries.ts';
import { type BaseResults, endings, type PlanResults, type Report, type ScenarioReport, unsharded } from './report.ts';
import { differencesBetween } from './tested-code.ts';
import { sumOfCounters } from './totals/counters.ts';

export interface ReportFile {
  readonly file: string;
  readonly report: Report;
}

/**
 * Returns the union of the shards in `folder`. A missing shard is an error in the report. So is a duplicate, or a shard
 * of another search, which is left out.
 *
 * @throws InputError if two shards ran different code or had different bases, because either may be the current one.
 */
export function mergeReports(files: readonly ReportFile[], folder: string): Report {
  const searches = groupBy(files, searchIdOf).toSorted((one, other) => other.length - one.length);
  const own = itemAt(searches, 0);
  requireSameCode(own);
  const shardOf = ({ report }: ReportFile) => report.shard ?? unsharded;
  const { of } = shardOf(own[0]);
  const errors: ScenarioError[] = [];
  const reject = (file: string, message: string) => errors.push(errorAt({ file, line: 0, column: 0 }, message));
  for (const { file } of searches.slice(1).flat())
    reject(file, `was ignored, because it is not from the same search as ${own[0].file}`);
  const shards: Report[] = [];
  for (let index = 1; index <= of; index++) {
    const [first, ...duplicates] = own.filter((each) => shardOf(each).index === index);
    if (first === undefined) reject(folder, `shard ${index} of ${of} is missing`);
    else shards.push(first.report);
    for (const { file } of duplicates)
      reject(file, `was ignored, because ${first?.file} is also shard ${index} of ${of}`);
  }
  const union = unionOf(shards);
  const ended = union.ended === 'done' && shards.length < of ? 'partial' : union.ended;
  return { ...union, ended, errors: [...errors, ...union.errors] };
}

function searchIdOf({ report: { toolVersion, fingerprint, shard, scenarios } }: ReportFile): string {
  return `${toolVersion} ${fingerprint} ${shard?.of ?? 1} ${scenarios.length}`;
}

const maxNamedDifferences = 3;

function requireSameCode(files: readonly ReportFile[]): void {
  for (const [index, one] of files.entries()) {
    for (const earlier of files.slice(0, index)) {
      const differences = differencesInCode(earlier.report, one.report);
      if (differences.length === 0) continue;
      const named = differences.slice(0, maxNamedDifferences).join(', ');
      const more =
        differences.length > maxNamedDifferences ? `, and ${differences.length - maxNamedDifferences} more` : '';
      const message = `this shard and ${earlier.file} ran different code: ${named}${more}`;
      throw InputError.of(one.file, message, 'run all shards with the same commit, base, packages and binaries');
    }
  }
}

function differencesInCode(one: Report, other: Report): readonly string[] {
  const differences = one.scenarios.flatMap(({ code, base }, index) => {
    const { code: otherCode, base: otherBase } = itemAt(other.scenarios, index);
    const ofChange = code && otherCode ? differencesBetween(code, otherCode) : [];
    const ofBase = base?.code && otherBase?.code ? differencesBetween(base.code, otherBase.code) : [];
    const ofScenario =
      base && otherBase && hasOtherScenario(base, otherBase) ? ['the scenario differs in the base'] : [];
    return [...ofChange, ...ofScenario, ...ofBase.map((text) => `${text} in the base`)];
  });
  return [...new Set(differences)];
}

function hasOtherScenario(one: BaseResults, other: BaseResults): boolean {
  const areBothSearched = one.scenarioHash !== null && other.scenarioHash !== null;
  return one.hasScenario !== other.hasScenario || (areBothSearched && one.scenarioHash !== other.scenarioHash);
}

function unionOf(shards: readonly Report[]): Report {
  const first = itemAt(shards, 0);
  return {
    ...first,
    shard: null,
    ended: endings.find((ending) => shards.some(({ ended }) => ended === ending)) ?? 'done',
    isTimeLimited: shards.some(({ isTimeLimited }) => isTimeLimited),
    scenarios: first.scenarios.map((_, index) => unionOfScenario(shards.map((each) => itemAt(each.scenarios, index)))),
    errors: shards.flatMap(({ errors }) => errors),
    bug: shards.find(({ bug }) => bug !== null)?.bug ?? null,
    measured: {
      wallMs: Math.max(...shards.map(({ measured }) => measured.wallMs)),
      workers: shards.reduce((total, { measured }) => total + measured.workers, 0),
    },
  };
}

function unionOfScenario(parts: readonly ScenarioReport[]): ScenarioReport {
  return {
    ...itemAt(parts, 0),
    entries: parts.flatMap(({ entries }) => entries).reduce<ScenarioReport['entries']>(withEntry, []),
    findingCounts: unionOfCounts(parts),
    counters: sumOfCounters(parts.map(({ counters }) => counters)),
    plan: unionOfPlans(parts.flatMap(({ plan }) => plan ?? [])),
    unfinished: parts.flatMap(({ unfinished }) => unfinished).sort((one, other) => one.job - other.job),
    notStarted: parts.reduce((total, { notStarted }) => total + notStarted, 0),
    nextSeed: lowestNextSeed(parts),
    isAborted: parts.some(({ isAborted }) => isAborted),
    base: unionOfBases(parts.flatMap(({ base }) => base ?? [])),
  };
}

function unionOfCounts(parts: readonly Pick<BaseResults, 'findingCounts'>[]): FindingCount[] {
  const counts: FindingCount[] = [];
  for (const count of parts.flatMap(({ findingCounts }) => findingCounts)) addFindingCount(counts, count);
  return counts;
}

function lowestNextSeed(parts: readonly Pick<BaseResults, 'nextSeed'>[]): number | null {
  const seeds = parts.flatMap(({ nextSeed }) => nextSeed ?? []);
  return seeds.length === 0 ? null : Math.min(...seeds);
}

/** The plan is made on demand, so the shard that has come furthest has the longest. */
function unionOfPlans(plans: readonly PlanResults[]): PlanResults | null {
  const [longest] = plans.toSorted((one, other) => other.entries.length - one.entries.length);
  if (longest === undefined) return null;
  const byName = new Map(plans.flatMap(({ outcomes }) => outcomes).map((outcome) => [outcome.name, outcome]));
  return { ...longest, outcomes: longest.entries.flatMap(({ name }) => byName.get(name) ?? []) };
}

function unionOfBases(bases: readonly BaseResults[]): BaseResults | null {
  const [first] = bases;
  if (first === undefined) return null;
  return {
    ...first,
    findingCounts: unionOfCounts(bases),
    finishedTests: bases.flatMap(({ finishedTests }) => finishedTests).sort(),
    nextSeed: lowestNextSeed(bases),
    unfinishedSeeds: bases.flatMap(({ unfinishedSeeds }) => unfinishedSeeds),
    runs: bases.reduce((total, { runs }) => total + runs, 0),
    isCached: bases.every(({ isCached }) => isCached),
  };
}
