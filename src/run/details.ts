/**
 * The facts that tools need about a finished run, in addition to its result. They are plain data, so the simulator can
 * be garbage-collected. Lists are shared with the execution, not copied, and per-node records are built only on
 * request.
 */

import { defined } from '../base/assert.ts';
import { itemAt } from '../base/lists.ts';
import { masked, type Secrets } from '../base/secrets.ts';
import type { HistoryClaims } from '../checker/index.ts';
import type { MessageId, NodeId } from '../contract/index.ts';
import type { Case, Scenario } from '../scenario/index.ts';
import type { Checkpoints, EndReason, ProgramFacts, SimNode, SimNodeSpec, Simulator } from '../simulator/index.ts';
import type { RecordedDecision, TimedOperation } from '../simulator/random/index.ts';
import type { TrafficSample } from './counters/traffic-sampler.ts';
import type { Execution } from './execution.ts';
import { type Focus, keyOfFocus } from './focus.ts';
import type { InjectedFault } from './nemesis/nemesis.ts';
import type { RunOptions } from './options.ts';
import { recordedCaseOf } from './recorded-case.ts';
import type { RunResult } from './result.ts';
import type { PhaseStart } from './script/script-run.ts';
import type { NameOf, Trace } from './trace.ts';

export interface RunDetails extends Pick<RunResult, 'digest' | 'events' | 'virtualUs' | 'deliveries' | 'tests'> {
  /** The system joined with the case. */
  readonly scenario: Scenario;
  readonly claims: HistoryClaims;
  readonly end: EndReason;
  /** The resource of the real machine that the run has used up, if any. Not masked. */
  readonly exhaustedResource: string | undefined;
  /** The check of `RunOptions.stopsAt`, if a violation has ended the run. */
  readonly stoppedAt: string | undefined;
  readonly cutOffEvent: Execution['cutOffEvent'];
  /** Whether all pending deliveries and answers have arrived or timed out. */
  readonly isFinished: boolean;
  /** How many tests have ended before the first violation. The last test of a run never counts. */
  readonly passedTestCount: number;
  readonly checkpoints: Checkpoints;
  readonly times: RunTimes;
  /** By node id. */
  readonly nodeNames: readonly (string | undefined)[];
  /** The number of nodes by tier or role, excluding the fresh clients that are started for the final reads. */
  readonly nodeCounts: Readonly<Record<string, number>>;
  readonly pages: readonly PageNode[];
  /** The tiers or roles whose disks the checker can read. */
  readonly readableDisks: readonly string[];
  /** Whether the checker has seen when the first copy of some message became durable in stable storage. */
  readonly hasStableCopies: boolean;
  /**
   * All planned operations, even if the run ended before them. Test scripts contribute only the operations that they
   * issued.
   */
  readonly operations: readonly TimedOperation[];
  /** For each action of `faultsOf(scenario)`: its name in decision ids, and how many faults it injected. */
  readonly faultRules: readonly { readonly label: string; readonly count: number }[];
  /** The names of the actions that injected no fault, because their connection did not exist. */
  readonly faultsWithoutConnection: readonly string[];
  readonly injectedFaults: readonly InjectedFault[];
  /**
   * The case with the adversary's choices as recorded actions. Only for an attack that was judged and has a finding.
   */
  readonly attack: Case | undefined;
  /** The messages that at least one client received. Messages that a stuck client is still missing are left out. */
  readonly arrivedMessages: readonly MessageId[];
  /** The real paths of the user's files that programs have read. */
  readonly filesRead: ReadonlySet<string>;
  /** Whether more replicas or disks are damaged at the end than the fault model allows. */
  readonly endsOutsideModel: boolean;
  /**
   * Whether a client program has repeatedly failed in one of its callbacks, such as logging in, and never succeeded in
   * it.
   */
  readonly hasBrokenClient: boolean;
  readonly isAgreementUntested: boolean;
  readonly systemCallCount: number;
  /** The estimated CPU time of one event of this run. */
  readonly eventCostUs: number;
  /** Whether any process implements the `state()` method. */
  readonly hasStates: boolean;
  /** A sample of the packets. Set only with `samplesTraffic`, if the run reached its event limit. */
  readonly traffic: TrafficSample | undefined;
  /** Undefined unless the system under test or the option `keepsTrace` requests a trace. */
  readonly trace: Trace | undefined;
  /** That trace, and those of further `focuses`. */
  readonly traces: readonly Trace[];
  /** The secrets to mask in the trace entries that a tracer has received. */
  readonly secrets: Secrets | undefined;
  /** In the order of their ids. Undefined without `keepsTrace`. */
  readonly nodes: readonly RunNode[] | undefined;
  /** The run's random decisions. Undefined unless the option `recordDecisions` is set. */
  readonly decisions: RunDecisions | undefined;
}

/** The virtual times of the run's stages. A time is undefined if the run ended before that stage. */
interface RunTimes {
  readonly setupStartUs: number | undefined;
  readonly workloadStartUs: number | undefined;
  readonly phaseStarts: readonly PhaseStart[];
  readonly recoveryEndUs: number | undefined;
}

/** A browser client: a node whose program has called `definePage`. */
interface PageNode {
  readonly name: string;
  readonly program: string;
  /**
   * Set if the browser client kept failing to open its page. Never set for the clients that start at the end of the run
   * to read the history.
   */
  readonly failureOfOpen: { readonly event: number; readonly error: string } | undefined;
}

/** A node at the end of the run. */
export interface RunNode {
  readonly id: NodeId;
  readonly name: string;
  readonly role: SimNodeSpec['role'];
  readonly tier?: string | undefined;
  readonly shard?: number | undefined;
  readonly isPeer?: boolean | undefined;
  readonly isReliable?: boolean | undefined;
  /** For a virtual user that shares the process of another client: the node of that process. */
  readonly runsOn?: NodeId | undefined;
  /** Whether this client starts only at the end of the run, to read the history. */
  readonly isFreshClient: boolean;
  readonly packetKinds?: SimNodeSpec['packetKinds'];
  readonly program?: ProgramFacts | undefined;
}

interface RunDecisions {
  /** The random decisions whose value differs from the default, whether it came from the seed or from an override. */
  readonly recorded: readonly RecordedDecision[];
  /** The choices that followed from the state of the run, such as which node "crash the leader" hit. */
  readonly determined: readonly RecordedDecision[];
  /** A case that repeats the run without a seed, and has only recorded actions. */
  readonly case: Case;
}

/** Prefers the trace that was recorded for `focus`. */
export function traceOf({ trace, traces }: Pick<RunDetails, 'trace' | 'traces'>, focus?: Focus): Trace {
  const own = focus && traces.find(({ focusKey }) => focusKey === keyOfFocus(focus));
  return defined(own ?? trace, 'the trace of a run with `keepsTrace`');
}

/** Returns the nodes that have their own machine, excluding the fresh clients of the final reads. */
export function participantsOf(details: RunDetails): readonly RunNode[] {
  return nodesOf(details).filter(({ isFreshClient, runsOn }) => !isFreshClient && runsOn === undefined);
}

export function nodesOf({ nodes }: RunDetails): readonly RunNode[] {
  return defined(nodes, 'the nodes of a run with `keepsTrace`');
}

export function decisionsOf({ decisions }: RunDetails): RunDecisions {
  return defined(decisions, 'the decisions of a run with `recordDecisions`');
}

export function nodeNamerOf({ nodeNames }: RunDetails): NameOf {
  return (id) => nodeNames[id] ?? 'the environment';
}

export function detailsOf(execution: Execution, { keepsTrace }: RunOptions): RunDetails {
  const { simulator, checker, phases, nemesis, diagnosis, secrets } = execution;
  const { setupStartUs, workloadStartUs, recoveryEndUs, tests } = phases;
  const { recorded, determined = [] } = simulator.decisions;
  const { cost } = execution.system;
  return {
    scenario: execution.scenario,
    claims: checker.history.claims,
    end: execution.end,
    exhaustedResource: simulator.exhaustedResource,
    stoppedAt: execution.stoppedAt,
    cutOffEvent: execution.cutOffEvent,
    isFinished: execution.isFinished,
    digest: simulator.digest.hex(),
    checkpoints: simulator.digest.checkpoints(),
    events: simulator.events,
    virtualUs: simulator.nowUs,
    deliveries: checker.messages.deliveryCount,
    tests: tests.results(),
    passedTestCount: tests.passedCount,
    times: { setupStartUs, workloadStartUs, phaseStarts: tests.phaseStarts, recoveryEndUs },
    nodeNames: simulator.nodes.map((node) => node?.name),
    nodeCounts: nodeCountsOf(simulator),
    pages: pagesOf(simulator).map((node) => describePage(node, simulator, secrets)),
    readableDisks: execution.readableDisks,
    hasStableCopies: (checker.storedFirst?.checkedCount ?? 0) > 0,
    operations: execution.operations,
    faultRules: nemesis.labels.map((label, rule) => ({ label, count: itemAt(nemesis.faultCounts, rule) })),
    faultsWithoutConnection: nemesis.faultsWithoutConnection,
    injectedFaults: nemesis.injectedFaults,
    attack: undefined,
    arrivedMessages: checker.messages.queries.arrivedMessages(),
    filesRead: execution.filesRead,
    endsOutsideModel: execution.damage?.isExceeded ?? false,
    hasBrokenClient: diagnosis.findBrokenClient() !== undefined,
    isAgreementUntested: lacksSecondReceiver(execution),
    systemCallCount: diagnosis.systemCallCount(),
    eventCostUs: recorded === undefined ? cost.eventUs : cost.recordedEventUs,
    hasStates: simulator.nodeControl.hasStates,
    traffic: execution.end === 'events' ? execution.traffic?.sample(secrets) : undefined,
    trace: execution.trace,
    traces: execution.traces,
    secrets,
    nodes: keepsTrace ? simulator.nodes.flatMap((node) => (node ? describeNode(node, simulator) : [])) : undefined,
    decisions: recorded && { recorded, determined, case: recordedCaseOf(execution) },
  };
}

function nodeCountsOf({ participantsAndUsers }: Simulator): RunDetails['nodeCounts'] {
  const counts = new Map<string, number>();
  for (const { spec } of participantsAndUsers) {
    const name = spec.tier ?? spec.role;
    counts.set(name, (counts.get(name) ?? 0) + 1);
  }
  return Object.fromEntries(counts);
}

function describePage(node: SimNode, { standbyNodes }: Simulator, secrets: Secrets | undefined): PageNode {
  const program = defined(node.spec.program, 'the program of a page');
  const failureOfOpen = standbyNodes.includes(node) ? undefined : program.persistentFailures.get('open');
  return { name: node.name, program: program.name, failureOfOpen: masked(secrets, failureOfOpen) };
}

function describeNode(node: SimNode, { standbyNodes }: Simulator): RunNode {
  const { name, role, tier, shard, isPeer, isReliable, runsOn, packetKinds } = node.spec;
  const program = node.spec.program?.facts();
  const isFreshClient = standbyNodes.includes(node);
  return { id: node.id, name, role, tier, shard, isPeer, isReliable, runsOn, isFreshClient, packetKinds, program };
}

/** The nodes that have called `definePage` so far. */
export function pagesOf({ nodes }: Simulator): readonly SimNode[] {
  return nodes.filter((node): node is SimNode => node?.spec.program?.isPage === true && node.runsOn === node);
}

export function lacksSecondReceiver(execution: Execution): boolean {
  return needsTwoReceivers(execution) && !execution.checker.messages.queries.hasTwoCorrectReceivers;
}

/**
 * Whether the run needs at least two receivers, so that their messages can be compared. It does in a peer-to-peer
 * system, or if clients have crashed permanently. Otherwise one client is enough to test a server. The consumers of a
 * queue are never compared.
 */
function needsTwoReceivers({ scenario: { guarantees, model }, simulator }: Execution): boolean {
  if (guarantees.to === 'one') return false;
  const clients = simulator.participants.filter(({ spec }) => spec.role === 'client');
  const hasLostClients = model.failures === 'crash-stop' && clients.some(({ retired }) => retired);
  return hasLostClients || clients.some(({ spec }) => spec.isPeer);
}
