/**
 * The verdict of a single run. A run without a finding proves nothing (`vacuous`) if it has an unmet expectation. Each
 * written fault is expected, also beside `chaos`. A generated fault has `at-least: 0`, so it may miss. The run of a
 * failure file needs at least one of the file's faults.
 */
import { describeUndecided, type LedgerEntry } from '../../checker/index.ts';
import type { Violation } from '../../contract/index.ts';
import { catalogue, randomFaultRates } from '../../scenario/fault-catalogue.ts';
import type { Expectation, Scenario } from '../../scenario/index.ts';
import { type Schedule, seedOf } from '../../simulator/random/index.ts';
import type { Nemesis } from '../nemesis/nemesis.ts';
import { isFailed, type RunResult, type UnmetExpectation, type Verdict } from '../result.ts';
import { findingsOf, unexpectedFindings } from './expected-findings.ts';
import type { UnansweredMessage } from './size-limit.ts';

interface VerdictInput {
  readonly violations: readonly Violation[];
  /** Which limit ended the run, if one did. */
  readonly limit?: string | undefined;
  readonly stuck: string | undefined;
  /** The rule that could not be checked because the run got stuck. Like a violation, it is compared with `expect`. */
  readonly undecidedCheck?: RunResult['undecidedCheck'];
  readonly unmet: readonly UnmetExpectation[];
  readonly expect: Expectation;
}

/** The verdict, its reason, and whether the scenario expects it of a single seed. */
export function decideVerdict(run: VerdictInput): Pick<RunResult, 'verdict' | 'reason' | 'asExpected'> {
  const unmet = unmetByOneRun(run.unmet);
  const verdict = verdictOf(run, unmet);
  const reason =
    verdict === 'stuck' || verdict === 'cut-short'
      ? (run.limit ?? run.stuck ?? null)
      : verdict === 'vacuous'
        ? unmet.map(describeUnmet).join('; ')
        : null;
  return { verdict, reason, asExpected: isExpected(verdict, run) };
}

function verdictOf({ violations, limit, stuck }: VerdictInput, unmet: readonly UnmetExpectation[]): Verdict {
  if (violations.length > 0) return 'violated';
  if (limit !== undefined) return 'cut-short';
  if (stuck !== undefined) return 'stuck';
  return unmet.length > 0 ? 'vacuous' : 'held';
}

/** Whether the run is neither a pass nor a finding. */
export function provesNothing({ verdict }: Pick<RunResult, 'verdict'>): boolean {
  return verdict === 'vacuous' || verdict === 'cut-short';
}

/** Such a run may hide a loss, so no other run makes up for it. */
export function isUndecided({ verdict, unmet }: Pick<RunResult, 'verdict' | 'unmet'>): boolean {
  return verdict === 'vacuous' && unmet.some(({ kind }) => kind === 'undecided');
}

/** Whether the run has no finding only because it could not decide, or reached a limit. */
export function mayHideFinding(result: Pick<RunResult, 'verdict' | 'unmet'>): boolean {
  return result.verdict === 'cut-short' || isUndecided(result);
}

/** A run that a limit cut short is never as expected, because pending messages might still have arrived. */
function isExpected(verdict: Verdict, run: VerdictInput): boolean {
  const { expect } = run;
  if (verdict === 'cut-short') return false;
  return findingsOf(run).length > 0 ? unexpectedFindings(expect, run).length === 0 : verdict === expect.kind;
}

/** Every seed must meet the expectation. */
const allSeedsPpm = 1_000_000;
/** One seed is enough. */
const anySeedPpm = 0;

/** The counts of a run that are compared with the scenario's expectations. */
export interface RunCounts {
  readonly deliveries: number;
  /** Whether any of them was no local echo. */
  readonly hasDelivered: boolean;
  /** The messages that clients were asked to send, and how many of them the system refused. */
  readonly broadcasts: number;
  readonly refused: number;
  readonly isPersistenceUntestable?: boolean;
  /** A confirmed message that the ledger of a finished run leaves undecided. */
  readonly undecided?: LedgerEntry | undefined;
  readonly oversized?: UnansweredMessage | undefined;
  readonly faults: ReadonlyMap<string, number>;
  readonly sometimes: ReadonlyMap<string, number>;
  readonly nemesis: Pick<Nemesis, 'faultCounts' | 'labels' | 'neverTriggered'>;
}

/** A fault that the scenario configures, and that should therefore happen. */
interface ConfiguredFault {
  readonly kind: 'fault-rule' | 'fault-setting';
  readonly name: string;
  readonly found: number;
  /** Whether the fault is random, so that a single run may not have it. */
  readonly isRandom: boolean;
}

/** Everything that the scenario requires and this run did not show. */
export function unmetExpectations(scenario: Scenario, runCounts: RunCounts): readonly UnmetExpectation[] {
  const { nemesis } = runCounts;
  const { faultCounts, labels } = nemesis;
  const unmet: UnmetExpectation[] = [];
  const require = (kind: UnmetExpectation['kind'], name: string, found: number, wanted = 1, ofPpm = allSeedsPpm) => {
    if (found < wanted) unmet.push({ kind, name, found, wanted, ofPpm });
  };
  if (!runCounts.hasDelivered) require(runCounts.deliveries > 0 ? 'echoes' : 'deliveries', 'deliveries', 0);
  if (runCounts.isPersistenceUntestable) require('persistence', 'history', 0);
  if (runCounts.undecided !== undefined) require('undecided', describeUndecided(runCounts.undecided), 0);
  if (runCounts.oversized !== undefined) require('size', `${runCounts.oversized.sizeBytes} bytes`, 0);
  const refusedAtMost = Math.floor((runCounts.broadcasts * scenario.workload.refusedPpm) / 1_000_000);
  if (runCounts.refused > refusedAtMost) {
    const counts = { found: runCounts.refused, wanted: refusedAtMost };
    unmet.push({ kind: 'refused', name: 'refused', ...counts, ofPpm: allSeedsPpm });
  }
  // Each drawn run has only some faults and features.
  const sometimesPpm = scenario.isDrawn ? anySeedPpm : allSeedsPpm;
  for (const name of scenario.sometimes)
    require('sometimes', name, runCounts.sometimes.get(name) ?? 0, 1, sometimesPpm);
  const configured = configuredFaults(scenario, runCounts);
  // A random fault may miss a run in which others happen. A run without any fault shows nothing about them.
  const hasFaults = configured.some(({ found }) => found > 0);
  for (const { kind, name, found, isRandom } of configured) {
    require(kind, name, found, 1, isRandom && hasFaults ? anySeedPpm : allSeedsPpm);
  }
  for (const [rule, label] of labels.entries()) {
    const isRequired = scenario.faults[rule]?.atLeast?.count !== 0;
    if (isRequired && nemesis.neverTriggered(rule)) require('trigger', label, 0);
  }
  for (const [rule, { atLeast }] of scenario.faults.entries()) {
    if (atLeast !== undefined) {
      require('at-least', labels[rule] ?? '', faultCounts[rule] ?? 0, atLeast.count, atLeast.ofPpm);
    }
  }
  for (const [name, { count, ofPpm }] of Object.entries(scenario.atLeast)) {
    require('at-least', name, runCounts.faults.get(name) ?? 0, count, ofPpm);
  }
  return unmet;
}

/** Leaves out faults with `at-least: 0`. */
function configuredFaults(scenario: Scenario, { faults, nemesis }: RunCounts): readonly ConfiguredFault[] {
  const configured: ConfiguredFault[] = [];
  for (const [rule, name] of nemesis.labels.entries()) {
    const { atLeast, timing } = scenario.faults[rule] ?? {};
    if (atLeast?.count === 0) continue;
    const isRandom = timing?.kind === 'every';
    configured.push({ kind: 'fault-rule', name, found: nemesis.faultCounts[rule] ?? 0, isRandom });
  }
  const addNamed = (name: string, found: number, isRandom: boolean) => {
    if (scenario.atLeast[name]?.count !== 0) configured.push({ kind: 'fault-setting', name, found, isRandom });
  };
  if (scenario.heal.mode === 'quorum') {
    // The mode `quorum` tests nothing unless a replica is retired or loses its disk.
    addNamed('retire', (faults.get('retire') ?? 0) + (faults.get('wipe') ?? 0), false);
  }
  for (const [name, ppm] of randomFaultRates(scenario)) {
    if (ppm > 0) addNamed(name, occurrencesOf(name, faults), true);
  }
  return configured;
}

/**
 * How often a random fault happened, directly or through its consequences. For example, a link without a buffer drops
 * the packets that it would queue.
 */
function occurrencesOf(randomFault: string, faults: RunCounts['faults']): number {
  return catalogue
    .filter(({ name, causes }) => name === randomFault || causes?.includes(randomFault))
    .reduce((sum, { name }) => sum + (faults.get(name) ?? 0), 0);
}

/** The expectations that make a single run vacuous. Those for a fraction of the seeds do not. */
export function unmetByOneRun(unmet: readonly UnmetExpectation[]): readonly UnmetExpectation[] {
  return unmet.filter(({ ofPpm }) => ofPpm === allSeedsPpm);
}

/** Judges the run of a failure file, as a replay or as a regression. A variation must also have `struckFaults`. */
export function withVerdictOfRecordedRun(
  result: RunResult,
  schedule: Schedule,
  { faultCounts, labels }: Pick<Nemesis, 'faultCounts' | 'labels'>,
  struckFaults: readonly string[] = [],
): RunResult {
  if (isFailed(result.verdict)) return result;
  const isShrunk = seedOf(schedule) === undefined;
  const plannedFaults = schedule.faults?.length ?? (isShrunk ? 0 : faultCounts.length);
  const lacksFaults = plannedFaults > 0 && faultCounts.every((count) => count === 0);
  const once = { found: 0, wanted: 1, ofPpm: allSeedsPpm };
  const missed = labels.filter((label, rule) => struckFaults.includes(label) && faultCounts[rule] === 0);
  const unmet: readonly UnmetExpectation[] = lacksFaults
    ? [{ kind: 'recorded-faults', name: 'faults', ...once }]
    : [
        ...unmetByOneRun(result.unmet).filter(({ kind }) => isExpectedOfRecordedRun(kind, schedule)),
        ...missed.slice(0, 1).map((name) => ({ kind: 'struck-fault' as const, name, ...once })),
      ];
  return { ...result, unmet, ...decideVerdict({ violations: [], stuck: undefined, unmet, expect: { kind: 'held' } }) };
}

function isExpectedOfRecordedRun(kind: UnmetExpectation['kind'], schedule: Schedule): boolean {
  // These are goals of a whole search.
  if (kind === 'sometimes' || kind === 'at-least') return false;
  if (kind === 'undecided' || seedOf(schedule) !== undefined) return true;
  // Shrinking has dropped most faults, messages and clients on purpose.
  const hasMessages = schedule.operations?.some(({ operation }) => operation.kind === 'broadcast') !== false;
  return hasMessages && (kind === 'deliveries' || kind === 'persistence');
}

/** Describes an unmet expectation, and how the scenario can waive it. */
export function describeUnmet({ kind, name, found, wanted }: UnmetExpectation): string {
  switch (kind) {
    case 'deliveries':
      return 'nothing was delivered';
    case 'undecided':
      return name;
    case 'echoes':
      return 'senders got only their own messages, which may be local echoes';
    case 'persistence':
      return 'a server restarted, and nothing shows whether messages survived (let clients handle `read`, or claim `history: none` or `persisted: false` in `guarantees`)';
    case 'size':
      return `a message of ${name} was neither confirmed nor refused, or ended a reader's connection (state the largest size that must work in \`workload.size\`)`;
    case 'refused':
      return `refused messages: ${found}, at most ${wanted} allowed (workload.refused)`;
    case 'sometimes':
      return `"${name}" never happened (to allow this, remove it from \`sometimes\`)`;
    case 'fault-rule':
      return `fault "${name}" never happened (to allow this, add \`at-least: 0\` to the fault)`;
    case 'fault-setting':
      return `fault "${name}" never happened (to allow this, write \`at-least: { ${name}: 0 }\`)`;
    case 'recorded-faults':
      return 'none of the faults in the file happened';
    case 'struck-fault':
      return `fault "${name}" did not happen`;
    case 'trigger':
      return `the event that "${name}" waits for never happened (to allow this, add \`at-least: 0\` to the fault)`;
    case 'at-least':
      return `"${name}" happened ${found} times, at least ${wanted} required`;
  }
}
