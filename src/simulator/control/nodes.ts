import type { NodeId, NodeSpec } from '../../contract/index.ts';
import { hashString } from '../digest/value-hash.ts';
import type { FileSystemModel } from '../disk/context.ts';
import type { EventLog } from '../engine/event-log.ts';
import type { ProgramEnding, Slowdown, SocketCall } from '../engine/trace.ts';
import type { HandlerRunner } from '../nodes/handler-runner.ts';
import type { ProcessTask } from '../nodes/machine.ts';
import { isSlowed, nodeWithId, type SimNode, type SimNodes, slowdowns } from '../nodes/node.ts';
import { ProcessHost, type SimulatorServices } from '../nodes/process-host.ts';
import { RunQueue } from '../nodes/run-queue.ts';
import type { ServiceQueues } from '../nodes/service-queues.ts';
import { guard } from '../sandbox/guard.ts';
import type { ProgramNodeSpec, StartCondition } from '../system.ts';
import { RestartBackoff } from './restart-backoff.ts';

/** How often a program that waits for others checks whether they are ready. */
const readinessPollUs = 10_000;

const meets: Readonly<Record<StartCondition, (node: SimNode) => boolean | undefined>> = {
  started: ({ incarnation }) => incarnation > 0,
  ready: ({ spec }) => spec.program?.isReady,
  completed: ({ spec }) => spec.program?.hasCompleted,
};

/**
 * Boots, crashes, pauses and slows down nodes, and records each change as an event. It also acts as the supervisor that
 * restarts programs. Pauses and slowdowns end with the process. A call that would change nothing is ignored.
 */
export class NodeControl {
  readonly #nodes: SimNodes;
  readonly #participants: readonly SimNode[];
  readonly #serviceQueues: ServiceQueues;
  readonly #services: SimulatorServices;
  readonly #log: EventLog;
  readonly #runner: HandlerRunner;
  /** When the supervisor next tries to start each node. */
  readonly #startsUs = new Map<NodeId, number>();
  readonly #backoff = new RestartBackoff();

  constructor(
    nodes: SimNodes,
    participants: readonly SimNode[],
    serviceQueues: ServiceQueues,
    services: SimulatorServices,
  ) {
    this.#nodes = nodes;
    this.#participants = participants;
    this.#serviceQueues = serviceQueues;
    this.#services = services;
    this.#log = services.log;
    this.#runner = services.runner;
  }

  /** Boots a node that is down and not retired. A program first waits for its dependencies. */
  restart(id: NodeId): void {
    const node = this.#node(id);
    if (node.state !== 'down' || node.retired) return;
    if (this.unmetDependenciesOf(id).length > 0) {
      this.#restartAfter(id, readinessPollUs);
      return;
    }
    this.#startsUs.delete(id);
    node.incarnation++;
    node.state = 'up';
    this.#log.recordEvent({ what: 'boot' }, id, node.incarnation, 0);
    if (node.incarnation > 1) this.#log.counters.count('restart');
    this.#log.observer.booted(id, node.incarnation);
    if (node.spec.program === undefined) this.#bootProtocol(node, node.spec);
    else this.#startProgram(node, node.spec);
  }

  /** The nodes that a program still waits for. Its first start needs all copies of a dependency, a restart only one. */
  unmetDependenciesOf(id: NodeId): readonly { readonly node: SimNode; readonly condition: StartCondition }[] {
    const { spec, state, retired, incarnation } = this.#node(id);
    if (state !== 'down' || retired) return [];
    return (spec.after ?? []).flatMap(({ copies, condition }) => {
      const remaining = copies.map((copy) => this.#node(copy)).filter((node) => !node.retired);
      const unmet = remaining.filter((node) => !meets[condition](node));
      return incarnation === 0 || unmet.length === remaining.length ? unmet.map((node) => ({ node, condition })) : [];
    });
  }

  #startProgram(node: SimNode, spec: ProgramNodeSpec): void {
    if (node.machine === undefined) this.#powerOn(node, spec);
    this.#backoff.started(node.id, this.#services.queue.nowUs);
    this.#runner.run(node, 'boot', '', () => node.machine?.kernel.startProcess());
  }

  #powerOn(node: SimNode, spec: ProgramNodeSpec): void {
    const runQueue = new RunQueue(node, this.#services.queue, this.#log, (cause) => {
      this.#log.recordEvent({ what: 'timer', name: 'scheduler' }, node.id, 0, 0, cause);
      this.#runner.run(node, 'timer', 'scheduler', () => {});
    });
    const base = new ProcessHost(node, this.#services);
    const host = Object.assign(base, {
      device: node.disk,
      decide: (name: string, connection: string, draw: (word: number) => number) =>
        this.#services.decisions.decide(ProcessHost.nextDraw(base, 'kernel', name, connection), 0, draw),
      decidePreemption: (tid: number, draw: (word: number) => number) =>
        this.#services.decisions.decide(ProcessHost.nextDraw(base, 'preemption', `${tid}`), 0, draw),
      schedule: (task: ProcessTask) => runQueue.add(task),
      nowUs: () => this.#services.queue.nowUs,
      event: () => this.#log.event,
      hasFaultHappened: () => this.#log.counters.all.size > 0,
      reportExitReason: (reason: string) => ProcessHost.reportExitReason(base, reason),
      traceSocket: this.#log.tracer && ((call: SocketCall, peer: NodeId) => this.#log.trace(call, node.id, peer)),
      tracePreemption:
        this.#log.tracer && ((detail: string) => this.#log.trace({ what: 'preemption', detail }, node.id)),
      exit: (restartUs: number, hasFailed: boolean) =>
        this.#stopAfter(
          node,
          0,
          'exit',
          this.#backoff.exited(node.id, this.#services.queue.nowUs, restartUs, hasFailed),
        ),
    });
    node.host = host;
    this.#runner.powerOn(node, runQueue, () => spec.powerOn(host));
  }

  #bootProtocol(node: SimNode, spec: NodeSpec): void {
    const host = new ProcessHost(node, this.#services);
    node.host = host;
    this.#runner.run(node, 'boot', '', () => {
      node.process = spec.boot(host);
      if (typeof node.process?.receive === 'function') return;
      guard.contractViolations.push({
        check: 'misused',
        description: 'boots without a process: what boot returns has no receive',
      });
      node.process = undefined;
    });
  }

  /** Ends the process. The disk keeps everything written, synced or not. */
  crash(id: NodeId): void {
    const node = this.#node(id);
    if (node.state === 'down') return;
    this.#log.counters.count('crash');
    this.#crash(node);
  }

  /** Sends a signal to a program. If that ends the process, the next one starts `restartUs` later. */
  signal(id: NodeId, name: string, restartUs: number): void {
    const node = this.#node(id);
    if (node.state === 'down') return;
    this.#log.recordEvent({ what: 'signal', name }, id, node.incarnation, hashString(name));
    this.#log.counters.count('signal', id);
    this.#runner.run(node, 'signal', name, () => node.machine?.kernel.signal(name, restartUs));
  }

  /** The stop signal, then SIGKILL when the grace period ends or `heal` ends all faults, then a restart. */
  terminate(id: NodeId, graceUs: number, restartUs: number): void {
    const node = this.#node(id);
    if (node.state === 'down' || node.isTerminating) return;
    node.isTerminating = true;
    this.#log.observer.degraded(id, 'shutdown');
    this.signal(id, node.spec.stop?.signal ?? 'SIGTERM', restartUs);
    this.#stopAfter(node, graceUs, 'SIGKILL', restartUs);
  }

  /** Ends the processes of a group at once. Each disk may lose unsynced changes. */
  powerLoss(ids: readonly NodeId[], model: FileSystemModel = 'ext4'): void {
    for (const id of ids) {
      const node = this.#node(id);
      if (node.retired) continue;
      this.#log.recordEvent({ what: 'power-loss', name: model }, id, node.incarnation, 0);
      this.#log.counters.count(model === 'posix' ? 'posix-power-loss' : 'power-loss');
      this.#runner.powerOff(node);
      this.#runner.endProcess(node);
      this.#startsUs.delete(id);
      node.disk.losePower(model, this.#log.tracer && ((detail) => this.#log.trace({ what: 'data-loss', detail }, id)));
      this.#log.observer.lostPower(id);
    }
  }

  /** Freezes a running process: packets queue, timers fire late, disk operations complete. */
  pause(id: NodeId): void {
    const node = this.#node(id);
    if (node.state !== 'up') return;
    this.#log.recordEvent({ what: 'pause' }, id, node.incarnation, 0);
    this.#log.counters.count('pause');
    node.state = 'paused';
    this.#serviceQueues.stop(node, 'work');
    this.#log.observer.paused(id);
  }

  /** The process handles all queued events, in order. */
  resume(id: NodeId): void {
    const node = this.#node(id);
    if (node.state !== 'paused') return;
    this.#log.recordEvent({ what: 'resume' }, id, node.incarnation, 0);
    node.state = 'up';
    this.#log.observer.unpaused(id);
    this.#serviceQueues.resume(node, 'work');
  }

  /** `costUs` is the time to handle one event (`work`), or to read one packet (`inbox`); at least 1. */
  slowDown(id: NodeId, slowdown: Slowdown, costUs = 1): void {
    const node = this.#node(id);
    if (node.state === 'down' || isSlowed(node, slowdown)) return;
    this.#log.recordEvent({ what: 'degrade', name: slowdown, detail: { costUs } }, id, costUs, hashString(slowdown));
    this.#log.counters.count(slowdown);
    if (slowdown === 'stop-reading') this.#serviceQueues.stop(node, 'inbox');
    else this.#serviceQueues.setCost(node, slowdown === 'slow' ? 'work' : 'inbox', costUs);
    this.#log.observer.degraded(id, slowdown);
  }

  /** The process catches up at once with everything that has queued up. */
  endSlowdown(id: NodeId, slowdown: Slowdown): void {
    const node = this.#node(id);
    if (!isSlowed(node, slowdown)) return;
    this.#log.recordEvent({ what: 'slowdown-end', name: slowdown }, id, 0, hashString(slowdown));
    this.#log.observer.recovered(id);
    if (slowdown === 'stop-reading') this.#serviceQueues.resume(node, 'inbox');
    else this.#serviceQueues.clearCost(node, slowdown === 'slow' ? 'work' : 'inbox');
  }

  /** Ends the process, empties the disk and retires the node. */
  wipe(id: NodeId): void {
    const node = this.#node(id);
    if (node.retired) return;
    this.#log.recordEvent({ what: 'wipe' }, id, node.incarnation, 0);
    this.#log.counters.count('wipe');
    node.retired = true;
    this.#runner.powerOff(node);
    this.#runner.endProcess(node);
    node.disk.wipe();
    this.#log.observer.retired(id);
  }

  /** The node is never restarted or healed again. A running process continues until it ends. */
  retire(id: NodeId): void {
    const node = this.#node(id);
    if (node.retired) return;
    this.#log.recordEvent({ what: 'retire' }, id, node.incarnation, 0);
    this.#log.counters.count('retire');
    node.retired = true;
    this.#log.observer.retired(id);
  }

  /**
   * Ends pauses and slowdowns, and boots participants that are down, except retired ones. A process that got a disk
   * error may stop serving, so it is restarted.
   */
  heal(): void {
    this.#backoff.reset();
    for (const node of this.#participants) {
      if (node.retired) continue;
      for (const slowdown of slowdowns) this.endSlowdown(node.id, slowdown);
      this.resume(node.id);
      if (node.hasDiskFailure) this.#crash(node);
      if (node.isTerminating) this.#crash(node, 'SIGKILL');
      this.restart(node.id);
    }
  }

  #stopAfter(node: SimNode, delayUs: number, how: ProgramEnding, restartUs: number): void {
    const { queue } = this.#services;
    const { incarnation } = node;
    queue.schedule(queue.nowUs + delayUs, () => {
      if (node.state === 'down' || node.incarnation !== incarnation) return;
      this.#crash(node, how);
      this.#restartAfter(node.id, restartUs);
    });
  }

  #restartAfter(id: NodeId, delayUs: number): void {
    const { queue } = this.#services;
    const atUs = queue.nowUs + delayUs;
    this.#startsUs.set(id, atUs);
    queue.schedule(atUs, () => {
      if (this.#startsUs.get(id) === atUs) this.restart(id);
    });
  }

  #crash(node: SimNode, how?: ProgramEnding): void {
    this.#log.recordEvent({ what: 'crash', name: how }, node.id, node.incarnation, 0);
    this.#runner.endProcess(node, how === 'exit' && !node.isTerminating);
    // A program's kernel cancels the disk operations of its process itself.
    if (node.machine === undefined) node.disk.crash();
  }

  #node(id: NodeId): SimNode {
    return nodeWithId(this.#nodes, id);
  }
}
