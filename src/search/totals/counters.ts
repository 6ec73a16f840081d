/**
 * The counters of a scenario: all that a search keeps of a run, apart from its findings. They say what the runs have
 * checked and exercised, and their size does not grow with the number of runs. `of-run.ts` counts one run.
 */

import { z } from 'zod';
import { percentileSchema } from '../failures/finding-schema.ts';
import { heightOf, type LargeSize, largeSizes } from '../plan/index.ts';
import { byName, checksum, distinct, fields, first, firstFew, intersection, max, sum, texts } from './aggregates.ts';
import {
  backlogSchema,
  countSchema,
  guaranteesSchema,
  modelSchema,
  questionSchema,
  questionsSchema,
  runSchema,
  seriesSchema,
  unmetSchema,
  usageSchema,
} from './schemas.ts';

/** Identifies a run within the search of one scenario. */
export type RunId = Readonly<z.output<typeof runSchema>>;

const byJob = (one: RunId, other: RunId) => one.job - other.job;

/** A number of runs, and the first five of them. */
function someRuns<Run extends RunId>(schema: z.ZodType<Run>, maxExamples = 5) {
  return fields({ count: sum, examples: firstFew(maxExamples, schema, byJob) });
}

/** The report gives the reason for each of these. */
const maxInconclusiveRuns = 200;

const runsWithQuestion = someRuns(runSchema.extend({ question: questionSchema }));

const longestWait = first(
  runSchema.extend({ durationUs: countSchema, test: z.string().nullable(), receiver: z.string().nullable() }),
  (one, other) => other.durationUs - one.durationUs || byJob(one, other),
);

/** The facts from which `judge/batch.ts` decides whether the runs are inconclusive. */
const coverage = fields({
  /** The runs that neither reached a limit nor halted. Only these count in `unmet` and `withoutEffect`. */
  completeRuns: sum,
  completeRunsTestingPersistence: sum,
  /** By kind of question. */
  doubts: byName(runsWithQuestion),
  unmet: byName(someRuns(runSchema.extend({ expectation: unmetSchema }))),
  withoutEffect: runsWithQuestion,
  gapsOfOwnSeed: distinct(questionSchema),
  /** The kinds and properties of all findings. */
  violated: texts,
  /** The runs that differed when they were repeated. */
  diverged: runsWithQuestion,
});

type Percentile = RunId & z.output<typeof percentileSchema>;

const lateShareOf = ({ within, after }: Percentile) => after / (within + after);

const byShareOnTime = (one: Percentile, other: Percentile) =>
  lateShareOf(other) - lateShareOf(one) || byJob(one, other);

const checked = fields({
  guarantees: distinct(guaranteesSchema),
  models: distinct(z.object({ protocol: z.string(), model: modelSchema })),
  reliableNodes: texts,
  /** The tiers and roles of a protocol with a next version, by the version in which some node has ended a run. */
  versions: fields({ first: texts, next: texts }),
  deliveryDeadlineUs: fields({ min: first(countSchema, (one, other) => one - other), max }),
  /** For each percentile that is a deadline: the run with the lowest share of deliveries within its limit. */
  percentiles: byName(first(runSchema.extend(percentileSchema.shape), byShareOnTime)),
  /** The runs that `chaos` has drawn for a scenario with percentiles. */
  uncheckedPercentiles: sum,
  ledger: fields({ total: sum, delivered: sum, notExpected: sum, tolerated: sum, findings: sum, undecided: sum }),
  /** Messages, by the reason for their exemption and then by kind. */
  exempted: byName(byName(sum)),
  /** Runs, by their `Persistence`. */
  persistence: byName(sum),
  /** Messages whose first durable copy tutti could not see. */
  uncheckedDurability: sum,
  saturatedGroups: texts,
  skippedChecks: texts,
  failedChecks: texts,
  /** The most messages that have reached a client in one run. An order needs two. */
  mostArrivedMessages: max,
  uncheckedEntries: first(
    runSchema.extend({ count: countSchema, example: z.string() }),
    (one, other) => other.count - one.count || byJob(one, other),
  ),
});

/** The sums count runs. See `FinalReads`. */
const finalReads = fields({
  uncheckedHistory: sum,
  states: byName(sum),
  undefinedChanges: intersection,
  instancesRead: texts,
  instancesNotRead: texts,
  restarted: texts,
  notRestarted: texts,
  /** The writers of each volume. */
  sparedVolumes: byName(texts),
  quietUs: fields({ min: first(countSchema, (one, other) => one - other), max }),
  crashedServers: sum,
  couldCrashServers: sum,
  /** The final crashes of planned runs that revealed no finding, by verdict. */
  finalCrashes: byName(sum),
});

/** The largest values in a run that passed, or that only left a gap of coverage. See `Bounds`. */
const bounds = fields({
  clients: max,
  members: max,
  rooms: max,
  missedMessages: max,
  sendersAtOnce: max,
  broadcasts: max,
  messageBytes: max,
  silenceUs: max,
  faultUs: max,
  offlineUs: max,
  clockStepUs: max,
  runsWithQuotes: sum,
  runsWithLineBreaks: sum,
});

const percentiles = fields({ p50: max, p99: max, max });

const counters = fields({
  runs: sum,
  /** The runs in large worlds. They follow the run of a seed, and count as part of that seed. */
  largeRuns: sum,
  verdicts: byName(sum),
  runsWithoutFindings: sum,
  /** The runs that are not part of the test plan. */
  randomRuns: fields({
    count: sum,
    inconclusive: someRuns(runSchema.extend({ questions: questionsSchema }), maxInconclusiveRuns),
    /** By verdict. The entries list the seeds of the other runs. */
    withoutFindings: byName(sum),
  }),
  firstRun: first(runSchema.extend({ questions: questionsSchema }), byJob),
  /** The sum of the runs' digests. So for one run, it is that run's digest. */
  digest: checksum,
  events: sum,
  virtualUs: sum,
  broadcasts: sum,
  deliveries: sum,
  outcomes: fields({ acknowledged: sum, rejected: sum, unknown: sum }),
  acknowledgedChanges: byName(sum),
  packets: fields({ sent: sum, heartbeats: sum, broadcasts: sum }),
  faults: byName(sum),
  /** The runs in which a server or a peer has restarted, or has stopped permanently. Clients do not count. */
  nodeFailures: fields({ restarted: sum, stopped: sum }),
  /** The highest values of any run. See `MostFailed`. */
  mostFailed: fields({ faulty: max, lost: max, damaged: max }),
  outsideModel: fields({ runs: sum, faults: texts }),
  /** The conclusive runs with a power loss, and those of them that lost data or had a finding. */
  powerLosses: fields({ runs: sum, harmful: sum }),
  sometimes: byName(sum),
  unreached: intersection,
  latencyUs: percentiles,
  deliveriesByDeadline: fields({ within: sum, after: sum }),
  busiestNode: first(
    runSchema.extend({ node: z.string(), busyPpm: countSchema.describe('the utilisation in its busiest second') }),
    (one, other) => other.busyPpm - one.busyPpm || byJob(one, other),
  ),
  /** Null unless `tutti run` has made only one run of the scenario. */
  series: first(runSchema.extend(seriesSchema.shape), byJob),
  reconnects: fields({ count: sum, catchUpUs: percentiles }),
  slowestDelivery: longestWait,
  longestOutage: longestWait,
  busiest: first(
    runSchema.extend({ backlog: backlogSchema }),
    (one, other) => other.backlog.busyUs - one.backlog.busyUs || byJob(one, other),
  ),
  /** The errors of programs that crashed by themselves. Errors that differ only in numbers count as one. */
  crashes: byName(someRuns(runSchema.extend({ program: z.string(), reason: z.string() }))),
  warnings: texts,
  notes: texts,
  coverage,
  checked,
  finalReads,
  bounds,
  /** Of the worlds with two large sizes that have passed, with the counts that its run has reached. */
  largestPair: first(
    runSchema.extend({ rung: z.array(z.object({ size: z.enum(largeSizes), count: countSchema })) }),
    (one, other) => heightOf(other.rung) - heightOf(one.rung) || byJob(one, other),
  ),
  /** Unlike all other counters, these depend on the machine and on the shards. */
  measured: fields({
    wallMs: sum,
    repeatedRuns: sum,
    slowest: first(usageSchema, (one, other) => other.wallMs - one.wallMs),
  }),
});

export type Counters = typeof counters.empty;

export const { schema: countersSchema, empty: noCounters, add: addCounters } = counters;

export function reachedCountOf(
  size: LargeSize,
  reached: Omit<Counters['bounds'], 'broadcasts' | `runsWith${string}`>,
): number {
  const { members, rooms, missedMessages: missed, sendersAtOnce: senders, messageBytes: bytes, offlineUs } = reached;
  return { members, rooms, missed, senders, bytes, seconds: offlineUs / 1e6 }[size];
}

/** The number of runs, if the large worlds of a seed count as one run with it. */
export function seedRunsOf({ runs, largeRuns }: Pick<Counters, 'runs' | 'largeRuns'>): number {
  return runs - largeRuns;
}

export function sumOfCounters(parts: readonly Counters[]): Counters {
  return parts.reduce((total, part) => addCounters(total, part), noCounters);
}
