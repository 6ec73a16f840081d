/**
 * Names the cause of a stuck run. An unanswered probe or read is the symptom; the status of programs often shows the
 * reason.
 */
import type { MessageFinding } from '../checker/index.ts';
import { nameOfReceiver } from '../contract/guarantees.ts';
import type { Guarantees, NodeId } from '../contract/index.ts';
import { formatDuration } from '../scenario/index.ts';
import type { ProgramStatus, Simulator } from '../simulator/index.ts';
import { printable } from './describe.ts';
import type { Stuck, StuckCause } from './result.ts';
import { withoutRoutine } from './routine-output.ts';

export interface Symptom {
  readonly cause: StuckCause;
  readonly nodes: readonly NodeId[];
  readonly reason: string;
}

/** Why the run cannot go on, and the check of a property that it therefore neither passes nor violates. */
export interface StuckReason {
  readonly reason: string;
  readonly undecidedCheck: { readonly property: string; readonly check: string };
  readonly details: Stuck;
}

interface ProgramNode {
  readonly id: NodeId;
  readonly name: string;
  readonly isClient: boolean;
  readonly status: ProgramStatus;
}

const crashLoopExits = 5;

/** Grace period for a program that uses the network: it may keep exiting until a peer is ready or a lock expires. */
const crashLoopUs = 30_000_000;

const maxNodesWithOutput = 4;

export class StuckDiagnosis {
  readonly #simulator: Simulator;
  readonly #programs: readonly ProgramNode[];
  readonly #exitsBeforeStall = new Map<NodeId, number>();
  readonly #childCrashesBeforeStall = new Map<NodeId, number>();
  readonly #startupOutput = new Map<NodeId, readonly string[]>();

  constructor(simulator: Simulator) {
    this.#simulator = simulator;
    this.#programs = programNodesOf(simulator);
  }

  onWorkloadStart(): void {
    for (const { id, status } of this.#programs) this.#startupOutput.set(id, status.output);
  }

  /** Earlier exits are no part of a crash loop. */
  onProgress(): void {
    for (const { id, status } of this.#programs) {
      this.#exitsBeforeStall.set(id, status.exitCount);
      this.#childCrashesBeforeStall.set(id, status.childCrashCount);
    }
  }

  /** A crash loop that is certain enough to end the run early, after `stalledUs` without progress. */
  findCrashLoop(stalledUs: number): Symptom | undefined {
    const looping = this.#programs.find(
      (node) => this.#exitsOf(node) >= crashLoopExits && (!node.status.hasUsedNetwork || stalledUs >= crashLoopUs),
    );
    return looping && crashLoopOf(looping);
  }

  /**
   * This message, or its confirmation, has not arrived for `waitedUs`, in which no fault happened and no new message
   * was sent. The scenario's `heal.within` sets that time.
   */
  explainStranded({ messageId, check, nodes }: MessageFinding, guarantees: Guarantees, waitedUs: number): StuckReason {
    const { events: event, nowUs: atUs } = this.#simulator;
    const { name } = this.#simulator.node(nodes[0]!);
    const missing =
      check === 'unresolved'
        ? `${messageId} was not confirmed to ${name}`
        : `${messageId} did not reach ${nameOfReceiver(guarantees, name)}`;
    const reason =
      `${missing} in ${formatDuration(waitedUs)} without faults or new messages. ` +
      'The wait ended only after a later message: a wake-up is missing, or a timeout is longer than heal.within';
    const stuck = this.explain({ cause: 'stranded', nodes, reason });
    return { ...stuck, details: { ...stuck.details, stranded: { messageId, event, atUs } } };
  }

  explain(symptom: Symptom): StuckReason {
    const deeper = symptom.cause === 'crash-loop' ? undefined : this.#findCause(symptom);
    const { cause, nodes } = deeper ?? symptom;
    const named = this.#programs.filter(({ id }) => nodes.includes(id));
    // If the stuck clients have never got a message, the startup of any program may show a mistake in the set-up.
    const hasWorked = this.#programs.some(
      ({ id, status }) => symptom.nodes.includes(id) && status.deliveredIds.size > 0,
    );
    const isHealthy = ({ id, status }: ProgramNode) =>
      hasWorked && status.isRunning && !(cause === 'crash-loop' && nodes.includes(id));
    const output = outputOf([...new Set([...named, ...this.#programs])], (node) =>
      isHealthy(node)
        ? withoutRoutine(node.status.outputSinceStart, this.#startupOutput.get(node.id) ?? [])
        : node.status.output,
    );
    return {
      reason: printable(deeper === undefined ? symptom.reason : `${deeper.reason}; ${symptom.reason}`),
      undecidedCheck: { property: cause === 'read-back-short' ? 'persisted' : 'liveness', check: cause },
      details: { cause, nodes: nodes.map((id) => this.#simulator.node(id).name), output },
    };
  }

  #findCause({ cause, nodes }: Symptom): Symptom | undefined {
    const looping = this.#programs.find((node) => this.#exitsOf(node) > 1);
    if (looping !== undefined) return crashLoopOf(looping);
    const parent = this.#programs.find(
      ({ id, status }) => status.childCrashCount - (this.#childCrashesBeforeStall.get(id) ?? 0) > 1,
    );
    if (parent !== undefined) return childCrashLoopOf(parent);
    const clients = this.#programs.filter(({ id }) => nodes.includes(id));
    const suspects = [...clients, ...this.#programs.filter(({ isClient }) => !isClient)];
    // If the clients have got messages, the system works without the unknown host.
    const hasWorked = clients.every(({ status }) => status.deliveredIds.size > 0);
    const misconfigured = hasWorked ? undefined : suspects.find(({ status }) => status.unknownHosts.size > 0);
    if (misconfigured !== undefined) {
      return { cause: 'unknown-host', nodes: [misconfigured.id], reason: unknownHostsOf([misconfigured]).join('; ') };
    }
    return (cause === 'not-resubscribed' ? undefined : this.#findDeadConnection(suspects)) ?? findExit(suspects);
  }

  #findDeadConnection(suspects: readonly ProgramNode[]): Symptom | undefined {
    for (const { id, name, status } of suspects) {
      for (const connection of status.connections().filter(({ isOutgoing }) => isOutgoing)) {
        const peer = this.#simulator.node(connection.peer);
        if (peer.spec.program?.connections().some((other) => other.id === connection.id)) continue;
        const reason = `${name} waits on a dead connection that ${peer.name} no longer has, and needs a heartbeat to notice`;
        return { cause: 'dead-connection', nodes: [id, peer.id], reason };
      }
    }
    return undefined;
  }

  #exitsOf({ id, status }: ProgramNode): number {
    return status.exitCount - (this.#exitsBeforeStall.get(id) ?? 0);
  }
}

/** The last lines that the programs have printed so far. */
export function lastOutputOf(simulator: Simulator): Stuck['output'] {
  return outputOf(programNodesOf(simulator), ({ status }) => status.output);
}

function outputOf(
  programs: readonly ProgramNode[],
  linesOf: (node: ProgramNode) => readonly string[],
): Stuck['output'] {
  return programs
    .map((node) => ({ node: node.name, lines: linesOf(node).map(printable) }))
    .filter(({ lines }) => lines.length > 0)
    .slice(0, maxNodesWithOutput);
}

function crashLoopOf({ id, name, status }: ProgramNode): Symptom {
  const reason = `${name} is in a crash loop: it exited ${status.exitCount} times, last with ${status.exitReason}`;
  return { cause: 'crash-loop', nodes: [id], reason };
}

function childCrashLoopOf({ id, name, status }: ProgramNode): Symptom {
  const reason = `${name} is in a crash loop: its child processes crashed ${status.childCrashCount} times, last with ${status.childCrashReason}`;
  return { cause: 'crash-loop', nodes: [id], reason };
}

function findExit(suspects: readonly ProgramNode[]): Symptom | undefined {
  const node = suspects.find(({ status }) => !status.isRunning && status.hasUsedNetwork);
  if (node === undefined) return undefined;
  const reason = `${node.name} ended with ${node.status.exitReason}, and was not started again (see \`restart\`)`;
  return { cause: 'exited', nodes: [node.id], reason };
}

/** Likely mistakes in the set-up of programs, whatever the verdict is. */
export function warningsOf(simulator: Simulator): readonly string[] {
  const programs = programNodesOf(simulator);
  const warnings = programs.flatMap(({ status }) => Array.from(status.warnings, (text) => `${status.name} ${text}`));
  return [...unknownHostsOf(programs), ...new Set(warnings)];
}

/** The distinct errors with which programs have crashed by themselves, and were restarted. */
export function crashesOf(simulator: Simulator): readonly { readonly program: string; readonly reason: string }[] {
  const crashes = programNodesOf(simulator).flatMap(({ status }) =>
    Array.from(status.crashReasons, (reason) => ({ program: status.name, reason })),
  );
  return [...new Map(crashes.map((crash) => [`${crash.program} ${crash.reason}`, crash])).values()];
}

function unknownHostsOf(programs: readonly ProgramNode[]): readonly string[] {
  const descriptions = programs.flatMap(({ status: { name, unknownHosts } }) =>
    Array.from(unknownHosts, (host) => `${name} looks up the host "${host}", but no program has this name`),
  );
  return [...new Set(descriptions)];
}

function programNodesOf({ participants }: Simulator): readonly ProgramNode[] {
  return participants.flatMap(({ id, name, spec: { role, program: status } }) =>
    status === undefined ? [] : [{ id, name, isClient: role === 'client', status }],
  );
}
