/** Finds the cause of a stuck run in the exits, host lookups, connections and output of programs. */

import { defined } from '../base/assert.ts';
import { groupBy, itemAt } from '../base/lists.ts';
import type { NodeId, Violation } from '../contract/index.ts';
import { allowedExitProperty, type ExitRule, type JudgedExits, type ProgramExit } from '../simulator/diagnosis.ts';
import type { Diagnosis, NodeOutput, RealUsage, Remarks, RootCause, Symptom } from '../simulator/index.ts';
import { cpuClock } from '../simulator/sandbox/time-limit.ts';
import { activitiesOf } from './activities.ts';
import { ProgramStarts } from './failed-start.ts';
import type { Crash, Diagnostics } from './machine/diagnostics.ts';
import { withoutRoutine } from './routine-output.ts';

export interface ProgramNode {
  readonly id: NodeId;
  readonly name: string;
  readonly isClient: boolean;
  /** Set for a user in the process of another node. `status` is then that node's. */
  readonly runsOn?: NodeId | undefined;
  readonly status: Diagnostics;
}

type Cause = Symptom<RootCause>;

const crashLoopExits = 5;

/** Grace period for a program that uses the network: it may keep exiting until a peer is ready or a lock expires. */
const crashLoopUs = 30_000_000;

const maxNodesWithOutput = 4;

export class ProgramDiagnosis implements Diagnosis {
  readonly systemCallCount: () => number;
  readonly starts: ProgramStarts;
  readonly activities = activitiesOf;
  /** The programs that can be a cause. A final reader starts too late for that, and may exit. */
  readonly #programs: readonly ProgramNode[];
  readonly #nodes: readonly ProgramNode[];
  readonly #exitsBeforeStall = new Map<NodeId, number>();
  readonly #childCrashesBeforeStall = new Map<NodeId, number>();
  /** Those that had not succeeded when the workload began. Any other that has succeeded is a job, and no cause. */
  readonly #services = new Set<NodeId>();
  /** Empty until the workload begins. */
  readonly #startupCrashCounts = new Map<NodeId, number>();
  readonly #startupOutput = new Map<NodeId, readonly string[]>();
  readonly #startMs = cpuClock.read();

  /** `nodes` are in the order of their ids. */
  constructor(nodes: readonly ProgramNode[], finalReaders: readonly NodeId[], systemCallCount: () => number) {
    this.systemCallCount = systemCallCount;
    this.#nodes = nodes;
    this.#programs = nodes.filter(({ id, runsOn }) => runsOn === undefined && !finalReaders.includes(id));
    this.starts = new ProgramStarts(this.#programs);
  }

  onWorkloadStart(): void {
    for (const { id, status } of this.#programs) {
      this.#startupCrashCounts.set(id, status.crashes.length);
      this.#startupOutput.set(id, status.output);
      if (!status.hasSucceeded) this.#services.add(id);
    }
  }

  onProgress(): void {
    for (const { id, status } of this.#programs) {
      this.#exitsBeforeStall.set(id, status.exitCount);
      this.#childCrashesBeforeStall.set(id, status.childCrashCount);
    }
  }

  findCrashLoop(stalledUs: number): Cause | undefined {
    const looping = this.#programs.find(
      (node) => this.#exitsOf(node) >= crashLoopExits && (!node.status.hasUsedNetwork || stalledUs >= crashLoopUs),
    );
    return looping && crashLoopOf(looping);
  }

  explain(ofUsers: Symptom) {
    const symptom = { ...ofUsers, nodes: [...new Set(ofUsers.nodes.map((id) => this.#nodes[id - 1]?.runsOn ?? id))] };
    const root = symptom.cause === 'crash-loop' ? undefined : this.#findCause(symptom);
    const { cause, nodes } = root ?? symptom;
    const named = this.#programs.filter(({ id }) => nodes.includes(id));
    // If the stuck clients have never got a message, the startup of any program may show a mistake in the set-up.
    const hasWorked = this.#programs.some(
      ({ id, status }) => symptom.nodes.includes(id) && status.deliveredIds.size > 0,
    );
    const isHealthy = ({ id, status }: ProgramNode) =>
      hasWorked && status.isRunning && !status.lacksSomeLogins && !(cause === 'crash-loop' && nodes.includes(id));
    const output = outputOf([...new Set([...named, ...this.#programs])], (node) =>
      isHealthy(node)
        ? withoutRoutine(node.status.outputSinceStart, this.#startupOutput.get(node.id) ?? [])
        : node.status.output,
    );
    return { root, output };
  }

  lastOutput(): readonly NodeOutput[] {
    return outputOf(this.#programs, ({ status }) => status.output);
  }

  lastExitOf(node: string | undefined) {
    const status = this.#nodes.find(({ name }) => name === node)?.status;
    return status && { name: status.name, error: status.exitReason ?? '' };
  }

  /** A misuse of `tutti/user` is a mistake in the test, and says nothing about the service. */
  explainMisuse(
    node: NodeId,
    { description, where }: Pick<Violation, 'description' | 'where'>,
    isListedSender: boolean,
  ) {
    const { name, status } = defined(this.#nodes[node - 1], 'the node');
    if (status.isPage) {
      const { screenshot } = status;
      const isInUsersFile = where !== undefined && !where.includes('node_modules/');
      return {
        message: description,
        screenshot,
        ...(isInUsersFile ? { path: [], where } : { path: ['programs', status.name] }),
      };
    }
    const isWrongSender = isListedSender && !status.handledRequests.has('broadcast');
    return {
      message: name === status.name ? description : `program ${status.name}: ${description}`,
      path: isWrongSender ? ['workload', 'senders'] : ['programs', status.name],
    };
  }

  /** A single failure proves nothing: the service may still be starting. */
  findBrokenClient() {
    for (const { id, name, status } of this.#programs) {
      for (const [callback, { count, reason }] of status.callbackFailures) {
        if (count < 2 || this.#hasEverWorked(status.name, callback)) continue;
        const message = `${callback} has never worked in the program ${status.name}: its last attempt in ${name} failed${reason && ` with "${reason}"`}`;
        return { node: id, message };
      }
    }
    return undefined;
  }

  unstartedPrograms(): readonly string[] {
    const hasDelivered = this.#programs.some(({ status }) => status.deliveredIds.size > 0);
    const unstarted = this.#programs.filter(({ isClient, status }) => {
      const isUp = isClient ? status.loginCount > 0 : status.isReady;
      const hasWorked = hasDelivered && status.hasUsedNetwork;
      return !isUp && !hasWorked;
    });
    return unstarted.map(({ status }) => status.name);
  }

  #hasEverWorked(program: string, callback: string): boolean {
    return this.#nodes.some(({ status }) => status.name === program && status.hasEverSucceededIn(callback));
  }

  /** The exit status decides, and the output only explains. The machine itself reports a failure without a supervisor. */
  judgeExits(isAllowed: ExitRule): JudgedExits {
    const own = this.#programs.flatMap((node) => [...this.#judgeCrashes(node, isAllowed), ...judgeFinalExit(node)]);
    const ofChildren = this.#programs.flatMap((node) => judgeChildCrashes(node, own, isAllowed));
    return {
      fatal: [...own, ...ofChildren].filter(({ property }) => property !== allowedExitProperty).sort(byEvent),
      allowed: [own, ofChildren].flatMap((exits) => this.#firstAllowed(exits)),
    };
  }

  #firstAllowed(exits: readonly ProgramExit[]): readonly ProgramExit[] {
    const allowed = exits.filter(({ property }) => property === allowedExitProperty).sort(byEvent);
    const groupOf = ({ check, nodes }: ProgramExit) =>
      `${check} ${itemAt(this.#nodes, itemAt(nodes, 0) - 1).status.name}`;
    return groupBy(allowed, groupOf).map(([first]) => first);
  }

  #judgeCrashes(node: ProgramNode, isAllowed: ExitRule) {
    const { id, name, status } = node;
    const startupCount = this.#startupCrashCounts.get(id) ?? status.crashes.length;
    return status.crashes.map(({ isNeverAllowed, cause, ...crash }, index): ProgramExit => {
      const text = `${name} crashes with ${crash.error}`;
      if (isNeverAllowed) return fatalExit(id, crash, text);
      if (index >= startupCount) return judgeByFaults(node, crash, text, isAllowed);
      const description = `${text}; an exit before the workload starts does not fail the run`;
      return { ...crash, property: allowedExitProperty, check: 'exit-at-startup', description, nodes: [id] };
    });
  }

  failedCommandCount(): number {
    return this.#programs.reduce((sum, { status }) => sum + status.failedCommandCount, 0);
  }

  remarks(): Remarks {
    const programs = this.#programs;
    const warnings = programs.flatMap(({ status }) => Array.from(status.warnings, (text) => `${status.name} ${text}`));
    const failedCommands = programs.flatMap(({ status }) =>
      Array.from(status.commandFailures, ([callback, reason]) => `the ${callback} of ${status.name} failed: ${reason}`),
    );
    const exits = programs.flatMap(({ isClient, status: { name, harmlessExit } }) =>
      isClient || harmlessExit === undefined ? [] : `${name} ${harmlessExit}, and was restarted`,
    );
    const crashes = programs.flatMap(({ status }) =>
      status.crashReasons.map((reason) => ({ program: status.name, reason })),
    );
    return {
      warnings: [...unknownHostsOf(programs), ...new Set([...warnings, ...failedCommands, ...exits])],
      crashes: [...new Map(crashes.map((crash) => [`${crash.program} ${crash.reason}`, crash])).values()],
      uncheckedEntries: this.#uncheckedEntries(),
    };
  }

  #uncheckedEntries(): Remarks['uncheckedEntries'] {
    const lists = this.#nodes.map(({ status }) => status.uncheckedEntries);
    const longest = lists.reduce((most, list) => (list.length > most.length ? list : most), []);
    const example = longest.at(-1);
    return example === undefined ? undefined : { count: longest.length, example };
  }

  usage(): RealUsage {
    const usages = new Map(this.#nodes.map(({ status }) => [status.name, status.usage]));
    const programs = Array.from(usages, ([program, usage]) => usage.summary(program));
    return { simulatorMs: cpuClock.read() - this.#startMs, programs };
  }

  #findCause({ cause, nodes }: Symptom): Cause | undefined {
    const programs = this.#programs.filter(
      ({ id, isClient, status }) => isClient || !status.hasSucceeded || this.#services.has(id),
    );
    const looping = programs.find((node) => this.#exitsOf(node) > 1);
    if (looping !== undefined) return crashLoopOf(looping);
    const parent = this.#programs.find(
      ({ id, status }) => status.childCrashCount - (this.#childCrashesBeforeStall.get(id) ?? 0) > 1,
    );
    if (parent !== undefined) return childCrashLoopOf(parent);
    const clients = this.#programs.filter(({ id }) => nodes.includes(id));
    const suspects = [...clients, ...programs.filter(({ isClient }) => !isClient)];
    // If the clients have got messages, the system works without the unknown host.
    const hasWorked = clients.every(({ status }) => status.deliveredIds.size > 0);
    const misconfigured = hasWorked ? undefined : suspects.find(({ status }) => status.unknownHosts.size > 0);
    if (misconfigured !== undefined) {
      return { cause: 'unknown-host', nodes: [misconfigured.id], reason: unknownHostsOf([misconfigured]).join('; ') };
    }
    // While clients keep reconnecting, one end often has a connection whose handshake or close is under way.
    const isReconnecting = cause === 'not-resubscribed' || cause === 'overloaded';
    return (isReconnecting ? undefined : this.#findDeadConnection(suspects)) ?? findExit(suspects);
  }

  #findDeadConnection(suspects: readonly ProgramNode[]): Cause | undefined {
    const idsByNode = new Map<NodeId, ReadonlySet<string>>();
    for (const { id, name, status } of suspects) {
      for (const connection of status.connections().filter(({ isOutgoing }) => isOutgoing)) {
        const peer = defined(this.#nodes[connection.peer - 1], 'the peer');
        const ids = idsByNode.getOrInsertComputed(
          peer.id,
          () => new Set(peer.status.connections().map((each) => each.id)),
        );
        if (ids.has(connection.id)) continue;
        const reason = `${name} has a half-open connection to ${peer.name}`;
        return { cause: 'dead-connection', nodes: [id, peer.id], reason };
      }
    }
    return undefined;
  }

  #exitsOf({ id, status }: ProgramNode): number {
    return status.exitCount - (this.#exitsBeforeStall.get(id) ?? 0);
  }
}

/** Only a fault allows such a crash. Before the workload, a program may exit only because tutti starts it again. */
function judgeChildCrashes(node: ProgramNode, exits: readonly ProgramExit[], isAllowed: ExitRule) {
  const { crashes, childCrashes } = node.status;
  const isFatal = (crash: Crash) =>
    exits.some(({ event, property }) => event === crash.event && property !== allowedExitProperty);
  // An exit stands for the crash that it follows. But an allowed exit cannot stand for SIGSEGV, which nothing allows.
  const judged = new Set(
    crashes.map((exit) => (exit.cause?.signal === 'SIGSEGV' && !isFatal(exit) ? undefined : exit.cause)),
  );
  return childCrashes.all
    .filter((crash) => !judged.has(crash))
    .map(({ name, signal, ...rest }) => {
      const crash = { ...rest, origin: { status: signal } };
      const text = `${node.name}'s child process ${name} crashes with ${crash.error}`;
      return signal === 'SIGSEGV' ? fatalExit(node.id, crash, text) : judgeByFaults(node, crash, text, isAllowed);
    });
}

function judgeByFaults({ id, isClient }: ProgramNode, crash: Crash, text: string, isAllowed: ExitRule): ProgramExit {
  if (!isAllowed({ node: id, isClient }, crash.atUs))
    return fatalExit(id, crash, `${text}, without a recent fault on it or on a server that it depends on`);
  const description = `${text}; an exit after a fault does not fail the run`;
  return { ...crash, property: allowedExitProperty, check: 'exit-after-fault', description, nodes: [id] };
}

function byEvent(one: ProgramExit, other: ProgramExit): number {
  return one.event - other.event;
}

function judgeFinalExit({ id, name, isClient, status: { finalExit } }: ProgramNode): readonly ProgramExit[] {
  if (!isClient || finalExit === undefined) return [];
  return [fatalExit(id, finalExit, `${name} ends with ${finalExit.error}, and is not started again (see \`restart\`)`)];
}

function fatalExit(node: NodeId, crash: Crash, description: string): ProgramExit {
  return { ...crash, property: 'contract', check: 'threw', description, nodes: [node] };
}

function outputOf(
  programs: readonly ProgramNode[],
  linesOf: (node: ProgramNode) => readonly string[],
): readonly NodeOutput[] {
  return programs
    .map((node) => ({ node: node.name, lines: linesOf(node) }))
    .filter(({ lines }) => lines.length > 0)
    .slice(0, maxNodesWithOutput);
}

function crashLoopOf({ id, name, status }: ProgramNode): Cause {
  const reason = `${name} is in a crash loop: it exited ${status.exitCount} times, last with ${status.exitDescription}`;
  return { cause: 'crash-loop', nodes: [id], reason, origin: status.exitOrigin };
}

function childCrashLoopOf({ id, name, status }: ProgramNode): Cause {
  const reason = `${name} is in a crash loop: its child processes crashed ${status.childCrashCount} times, last with ${status.childCrashReason}`;
  return { cause: 'crash-loop', nodes: [id], reason };
}

function findExit(suspects: readonly ProgramNode[]): Cause | undefined {
  const node = suspects.find(({ status }) => !status.isRunning && status.hasUsedNetwork);
  if (node === undefined) return undefined;
  const reason = `${node.name} ended with ${node.status.exitDescription}, and was not started again (see \`restart\`)`;
  return { cause: 'exited', nodes: [node.id], reason };
}

function unknownHostsOf(programs: readonly ProgramNode[]): readonly string[] {
  const descriptions = programs.flatMap(({ status: { name, unknownHosts } }) =>
    Array.from(unknownHosts, (host) => `${name} looks up the host "${host}", but no program has this name`),
  );
  return [...new Set(descriptions)];
}
