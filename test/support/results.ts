import { type LedgerEntry, type MessageFindings, mergeViolations } from '../../src/checker/index.ts';
import { completeGuarantees, type Violation } from '../../src/contract/index.ts';
import { defaultModel } from '../../src/contract/model.ts';
import { type Finding, judgeRun } from '../../src/judge/index.ts';
import type { ReportedFacts } from '../../src/run/result.ts';
import { findingToShow, type RunResult } from '../../src/run/result.ts';
import { type KnownFinding, lineOfKnown } from '../../src/scenario/known.ts';
import { topologySchema } from '../../src/scenario/topology.ts';
import type { Scenario } from '../../src/scenario/types.ts';

/** The counts of a run that passed, with these changes. */
export function countsWith(given: Partial<RunResult['counts']> = {}): RunResult['counts'] {
  const states = { delivered: 796, notExpected: 4, tolerated: 0, findings: 0, undecided: 0 };
  const ledger = { total: 800, ...states, toleratedLosses: [], undecidedLosses: [] };
  return { sent: 400, acknowledged: 398, violated: {}, exempted: [], ledger, longestOutage: null, ...given };
}

/** The result of a run that passed, with these changes of its facts, and judged by them. */
export function resultWith(given: Partial<RunResult> = {}, expect: Scenario['expect'] = { kind: 'passed' }): RunResult {
  const facts: Omit<RunResult, 'verdict' | 'questions'> = {
    scenario: 'leader-crash',
    protocol: 'raft-chat',
    mutant: null,
    model: defaultModel,
    guarantees: completeGuarantees({}),
    deliveryDeadlineUs: null,
    counts: countsWith(),
    persistence: 'not-exercised',
    finalReads: null,
    seed: '1',
    planned: [],
    tests: [],
    limit: null,
    findings: [],
    failedChecks: [],
    handledBytes: 0,
    bounds: {
      clients: 3,
      messageBytes: 200,
      hasQuotes: false,
      hasLineBreaks: false,
      silenceUs: 0,
      faultUs: 0,
      offlineUs: 0,
      members: 0,
      rooms: 0,
      missedMessages: 0,
      sendersAtOnce: 0,
      clockStepUs: 0,
    },
    digest: '9f31c2d40b77aa01',
    events: 81_234,
    virtualUs: 12_000_000,
    wallMs: 140,
    usage: undefined,
    broadcasts: 400,
    deliveries: 4_800,
    arrivedMessages: 400,
    packets: { sent: 6_000, heartbeats: 900, broadcasts: 412 },
    outcomes: { acknowledged: 398, rejected: 0, unknown: 2 },
    faults: new Map([
      ['drop', 212],
      ['crash', 3],
    ]),
    sometimes: new Map([['leader-changed', 3]]),
    failedCommands: 0,
    acknowledgedChanges: { edit: 0, delete: 0, kick: 0 },
    unreachedCoveragePoints: ['retry-after-failover'],
    unmet: [],
    endedEarly: false,
    outsideModel: [],
    failedGroups: { restarted: [], stopped: [] },
    mostFailed: { faulty: 0, lost: 0, damaged: 0 },
    latencyUs: { p50: 2_100, p99: 19_000, max: 412_000 },
    deliveriesByDeadline: { within: 0, after: 0 },
    busiestNode: null,
    series: null,
    reconnects: { count: 0, p50: 0, p99: 0, max: 0 },
    skippedChecks: [],
    isDrawn: false,
    stuck: null,
    backlogs: [],
    warnings: [],
    notes: [],
    crashes: [],
    ...given,
  };
  return { ...facts, ...judgeRun(facts, expect) };
}

/** The facts of a run that is stuck for this reason. */
export function stuckFor(description: string): Partial<RunResult> {
  const cause = 'probe-unaccepted';
  const violation = { ...violationOf(`liveness/${cause}`, description), kind: 'stuck' } as const;
  return { findings: [violation], stuck: { cause, nodes: ['c7'], output: [] } };
}

/** The facts of a run without a delivery. */
export const withoutDeliveries: Partial<RunResult> = {
  deliveries: 0,
  unmet: [{ kind: 'deliveries', name: 'deliveries', found: 0, wanted: 1, ofPpm: 1_000_000 }],
};

/** The facts of a run whose ledger cannot decide about an acknowledged message. */
export function undecidedFor(reason: LedgerEntry['reason'] = 'connection-ended'): Partial<RunResult> {
  const entry = { message: 'c1-1', room: 'general', receiver: 'c2', reason, fault: null };
  return { counts: countsWith({ ledger: { ...countsWith().ledger, undecidedLosses: [entry] } }) };
}

/** Why a run is stuck, or else why it is inconclusive. */
export function reasonOf({ stuck, findings, questions }: RunResult): string | undefined {
  const stall = findings.find(({ check }) => check === stuck?.cause);
  return stall === undefined ? questions[0]?.reason : withNotes(stall);
}

export function withNotes({ description, notes = [] }: Pick<Finding, 'description' | 'notes'>): string {
  return [description, ...notes].join('; ');
}

/** The properties that a run violates, also as a consequence. */
export function violatedPropertiesOf({ findings }: Pick<RunResult, 'findings'>): readonly string[] {
  return findings.map(({ property }) => property);
}

/** A violation of `property/check`. */
export function violationOf(
  name: string,
  description = 'c7 delivered general#41 twice',
): RunResult['findings'][number] {
  const [property = '', check = ''] = name.split('/');
  const place = { nodes: [7], room: 'general', position: 41, event: 8_120, atUs: 1_207_310 };
  return { property, check, description, ...place, ...identityOf(name) };
}

/** Of a finding without faults, outside of tests. */
export function identityOf(check: string): Pick<Finding, 'key' | 'test' | 'faults' | 'waiver'> {
  return { key: { name: check }, test: null, faults: [], waiver: null };
}

/** A line of `known` that covers the key. */
export function knownLineOf(key: Finding['key'], faults: KnownFinding['faults'] = 'any') {
  return lineOfKnown({ key, faults, reason: 'a ticket' });
}

/** Leaves out the consequences. */
export function causesOf<Found extends Violation>(violations: readonly Found[]): readonly Found[] {
  return violations.filter(({ causedBy }) => causedBy === undefined);
}

/** A scenario with the fields that the evaluation of a batch reads. */
export function scenarioWith(expect: Scenario['expect'], seed = '1'): Scenario {
  return {
    name: 'leader-crash',
    summary: 'The leader of a shard crashes in mid-broadcast.',
    seed,
    protocol: 'raft-chat',
    mutant: undefined,
    guarantees: completeGuarantees({}),
    topology: {
      shards: 1,
      replicas: 3,
      gateways: 2,
      tiers: {},
      clients: 12,
      rooms: [],
      retention: Number.POSITIVE_INFINITY,
    },
    statedTopology: topologySchema.parse({ shards: 1, replicas: 3, gateways: 2, clients: 12 }),
    settings: {},
    network: {
      'client-server': link,
      'gateway-replica': link,
      'server-server': link,
      wire: 'plain',
      stragglerUs: { min: 10_000_000, max: 600_000_000 },
      regions: [],
    },
    disk: {
      latency: 'ssd',
      sectorBytes: 512,
      failReadPpm: 0,
      failWritePpm: 0,
      failSyncPpm: 0,
      liePpm: 0,
      tearPpm: 0,
    },
    clocks: { skewUs: 0, driftPpm: 0 },
    startDateUs: Date.UTC(2026, 0) * 1_000,
    workload: {
      broadcasts: 400,
      everyUs: { min: 5_000, max: 5_000 },
      fromUs: 0,
      senders: 'even',
      rooms: 'first',
      sizeBytes: { min: 16, max: 16 },
      reads: 0,
      membership: 0,
      rejectedPpm: 100_000,
      alphabet: 'ascii',
    },
    tests: [],
    operations: [],
    faults: [],
    adversary: { timeoutUs: 300_000, forUs: 0, broadcasts: 0, commands: [] },
    eventOrder: 'fifo',
    known: [],
    model: defaultModel,
    deadlines: { responseUs: 5_000_000, deliveryUs: 5_000_000 },
    finalReads: { crash: false },
    heal: { mode: 'all', withinUs: 10_000_000 },
    limits: { events: 1_000_000, virtualUs: 60_000_000, absenceUs: 0, clockStepUs: 0, handlerMs: 10_000 },
    sometimes: [],
    atLeast: {},
    expect,
  };
}

const chances = { lossPpm: 0, duplicatePpm: 0, reorderPpm: 0, stragglePpm: 0, corruptPpm: 0 };
const link = { latency: 'zone', ...chances, bandwidth: undefined };

/** The result of the message checker, with the `causesOf` its violations. */
export function withCauses({ violations, exemptedIdsOf, ...rest }: MessageFindings) {
  const exemptedIds = rest.counts.exempted.map((each) => [...exemptedIdsOf(each)]);
  return { ...rest, exemptedIds, findings: causesOf(mergeViolations(violations())) };
}

/** The property and check of the finding that a report shows, such as `persisted/acknowledged-lost`. */
export function ruleOf(result: Pick<RunResult, 'findings'>): string | undefined {
  const finding = findingToShow(result);
  return finding && `${finding.property}/${finding.check}`;
}

/** The facts of a run whose findings do not matter. */
export const reportedFacts = {} as ReportedFacts;
