import { assert, defined } from '../../base/assert.ts';
import type { ErrorOrigin } from '../../contract/finding-key.ts';
import type { MessageId, NodeId, NodeSpec, Observer } from '../../contract/index.ts';
import { whenStarted } from '../../contract/index.ts';
import { missingDetector } from '../../contract/model.ts';
import { hashString } from '../digest/value-hash.ts';
import type { FileSystemModel, UnsyncedLoss } from '../disk/context.ts';
import type { EventLog } from '../engine/event-log.ts';
import type { EffectKind, LostData, ProcessEnding, Slowdown, SocketCall, StepKind } from '../engine/trace.ts';
import { viewOfHost } from '../host-view.ts';
import type { HandlerRunner } from '../nodes/handler-runner.ts';
import type { ProcessExit, ProcessTask } from '../nodes/machine.ts';
import { isSlowed, nodeWithId, type SimNode, type SimNodes, slowdowns } from '../nodes/node.ts';
import { RunQueue } from '../nodes/run-queue.ts';
import type { ServiceQueues } from '../nodes/service-queues.ts';
import type { NextVersion, ProgramNodeSpec, StartCondition } from '../nodes/spec.ts';
import { ProcessHost, type SimulatorServices } from '../process-host.ts';
import { guard } from '../sandbox/guard.ts';
import { faultBegunBy, type TabAction } from '../tab-faults.ts';
import { RestartBackoff } from './restart-backoff.ts';

/** How often a program that waits for others checks whether they are ready. */
const readinessPollUs = 10_000;

const meets: Readonly<Record<StartCondition, (node: SimNode) => boolean | undefined>> = {
  started: ({ incarnation }) => incarnation > 0,
  ready: ({ spec: { role, program } }) =>
    role === 'client' && !program?.readyCheck ? program?.hasLoggedIn : program?.isReady,
  completed: ({ spec }) => spec.program?.hasCompleted,
};

function isServerOrPeer({ spec: { role, isPeer } }: SimNode): boolean {
  return role !== 'client' || isPeer === true;
}

/**
 * Boots, crashes, pauses and slows down nodes, and records each change as an event. It also acts as the supervisor that
 * restarts programs. Pauses and slowdowns end with the process. A call that would change nothing is ignored.
 */
export class NodeControl {
  /** Whether a process with a `state()` has booted. */
  hasStates = false;
  /** The most servers and peers that crashes and power losses have kept down at once. */
  mostDown = 0;
  readonly #nodes: SimNodes;
  readonly #participants: readonly SimNode[];
  readonly #serviceQueues: ServiceQueues;
  readonly #services: SimulatorServices;
  readonly #log: EventLog;
  readonly #runner: HandlerRunner;
  /** When the supervisor next tries to start each node. */
  readonly #startsUs = new Map<NodeId, number>();
  readonly #backoff = new RestartBackoff();
  /** The nodes whose process an injected fault has ended, until they boot. */
  readonly #downByFault = new Set<NodeId>();
  /** The nodes whose next process is the new one of a deploy. */
  readonly #deploying = new Set<NodeId>();
  /** The nodes whose new processes run the next version. */
  readonly #upgraded = new Set<NodeId>();
  /** The users whose handler was asked to fail, and has not failed yet. */
  readonly #failingHandlers = new Set<NodeId>();
  readonly #nextVersion: NextVersion | undefined;
  #isHealed = false;

  constructor(
    nodes: SimNodes,
    participants: readonly SimNode[],
    serviceQueues: ServiceQueues,
    services: SimulatorServices,
    nextVersion?: NextVersion,
  ) {
    this.#nextVersion = nextVersion;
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
    const { detector } = this.#services;
    // A perfect detector never reports a node that runs again. So a process that has ended by itself stays down too.
    if (detector !== undefined && (node.incarnation > 0 || this.#downByFault.has(id))) {
      this.retire(id);
      detector.onCrash(node);
      return;
    }
    if (this.unmetDependenciesOf(id).length > 0) {
      this.#restartAfter(id, readinessPollUs);
      return;
    }
    assert(!node.disk.isWiped, 'a wiped node never boots');
    assert(node.work === undefined && node.inbox === undefined, 'no waiting event outlives its process');
    this.#startsUs.delete(id);
    this.#downByFault.delete(id);
    node.incarnation++;
    node.state = 'up';
    this.#log.recordEvent({ what: 'boot' }, id, node.incarnation, 0);
    node.bootEvent = this.#log.event;
    if (node.incarnation > 1) this.#log.counters.count('restart');
    this.#log.observer.booted(id, node.incarnation);
    const spec = (this.#upgraded.has(id) && this.#nextVersion?.layout[id - 1]) || node.spec;
    if (spec.program === undefined) this.#bootProtocol(node, spec);
    else this.#startProgram(node, spec);
  }

  isUpgraded(id: NodeId): boolean {
    return this.#upgraded.has(id);
  }

  /** The nodes that a program still waits for. Its first start needs all instances of a dependency, a restart only one. */
  unmetDependenciesOf(id: NodeId): readonly { readonly node: SimNode; readonly condition: StartCondition }[] {
    const { spec, state, retired, incarnation } = this.#node(id);
    if (state !== 'down' || retired) return [];
    return (spec.after ?? []).flatMap(({ instances, condition }) => {
      const remaining = instances.map((instance) => this.#node(instance)).filter((node) => !node.retired);
      const unmet = remaining.filter((node) => !meets[condition](node));
      return incarnation === 0 || unmet.length === remaining.length ? unmet.map((node) => ({ node, condition })) : [];
    });
  }

  /** Whether the supervisor tries to start the node by this time. */
  startsBy(id: NodeId, atUs: number): boolean {
    return !this.#node(id).retired && (this.#startsUs.get(id) ?? Number.POSITIVE_INFINITY) <= atUs;
  }

  #startProgram(node: SimNode, spec: ProgramNodeSpec): void {
    if (node.machine === undefined) this.#powerOn(node, spec);
    this.#backoff.started(node.id, this.#services.queue.nowUs);
    const isDeploy = this.#deploying.delete(node.id);
    const isUpgraded = this.#upgraded.has(node.id);
    this.#runner.run(node, 'boot', '', () => node.machine?.kernel.startProcess(isDeploy, isUpgraded));
  }

  #powerOn(node: SimNode, spec: ProgramNodeSpec): void {
    const runQueue = new RunQueue(node, this.#services.queue, this.#log, (cause) => {
      this.#log.recordEvent({ what: 'timer', name: 'scheduler' }, node.id, 0, 0, cause);
      this.#runner.run(node, 'timer', 'scheduler', () => {});
    });
    const base = new ProcessHost(node, this.#services);
    const host = Object.assign(viewOfHost(base), {
      device: node.disk,
      decide: (name: string, connection: string, draw: (word: number) => number) =>
        this.#services.decisions.decide(base.nextDraw('kernel', name, connection), 0, draw),
      decidePreemption: (tid: number, draw: (word: number) => number) =>
        this.#services.decisions.decide(base.nextDraw('preemption', `${tid}`), 0, draw),
      passCrashPoint: (effect: EffectKind) => this.#runner.crashPoints.pass(node, effect),
      takeStep: (kind: StepKind | 'immediate', cause = this.#log.event) =>
        this.#services.holds.onStep({ kind, node: node.id, cause }),
      watchesTurns: () => this.#services.holds.watchesTurns(node.id),
      offerLocks: () => void this.#services.holds.nodesWithLocks.add(node.id),
      watchInstruction: (cause: number) => this.#services.holds.watchInstruction(node.id, cause),
      observerOf: (id: NodeId) => this.#observerOf(this.#node(id)),
      schedule: (task: ProcessTask) => runQueue.add(task),
      nowUs: () => this.#services.queue.nowUs,
      event: () => this.#log.event,
      hasFaultHappened: () => this.#log.counters.all.size > 0,
      countHeldMessage: () => this.#log.counters.count('held-message', undefined, node.id),
      onHandlerError: (user: NodeId, message: MessageId) => {
        this.#failingHandlers.delete(user);
        this.#log.trace({ what: 'handler-error', detail: message }, user);
        this.#log.counters.count('handler-error', undefined, user);
        this.#log.observer.handlerFailed(user, message);
      },
      onClientFailure: (user: NodeId) => this.#log.observer.clientFailed(user),
      countTabAction: (action: TabAction) => {
        const fault = faultBegunBy(action);
        if (fault !== undefined) this.#log.counters.count(fault, node.id);
      },
      startCommand: (user: NodeId) => {
        this.#log.observer.commandStarted(user);
        return () => this.#log.observer.commandEnded(user);
      },
      reportExitReason: (reason: string, frame?: string, origin?: ErrorOrigin) =>
        base.reportExitReason(reason, frame, origin),
      traceSocket: this.#log.reader && ((call: SocketCall, peer: NodeId) => this.#log.trace(call, node.id, peer)),
      traceOutput:
        this.#log.reader &&
        ((detail: string, name?: string) => this.#log.trace({ what: 'output', name, detail }, node.id)),
      traceChildCrash:
        this.#log.reader &&
        ((binary: string, signal: string) =>
          this.#log.trace({ what: 'child-crash', detail: { binary, signal } }, node.id)),
      tracePreemption:
        this.#log.reader && ((detail: string) => this.#log.trace({ what: 'preemption', detail }, node.id)),
      exit: ({ restartUs, hasFailed, isRequested }: ProcessExit) => {
        const delayUs = this.#backoff.exited(node.id, this.#services.queue.nowUs, restartUs, hasFailed);
        this.#stopAfter(node, 0, 'exit', { restartUs: delayUs, isRequested });
      },
    });
    node.host = base;
    this.#runner.powerOn(node, runQueue, () => spec.powerOn(host));
  }

  #observerOf(user: SimNode): Observer {
    user.host ??= new ProcessHost(user, this.#services);
    return user.host.observe;
  }

  #bootProtocol(node: SimNode, spec: NodeSpec): void {
    const isBlank = node.process === undefined && node.timers === undefined;
    assert(isBlank, 'a process boots without the state of the last one');
    const host = new ProcessHost(node, this.#services);
    node.host = host;
    if (node.spec.capacity !== undefined) this.#serviceQueues.pace(node);
    const isRestartedServer = node.incarnation > 1 && (spec.role !== 'client' || spec.isPeer === true);
    node.awaitsRecoveryReport = isRestartedServer && this.#services.validator.isAllowed(node.id, 'recoveryEnded');
    this.#runner.run(node, 'boot', '', () => {
      const view = viewOfHost(host);
      node.process = whenStarted(view, spec.boot(view));
      this.hasStates ||= typeof node.process?.state === 'function';
      if (typeof node.process?.crashed === 'function' && !host.assumesDetector)
        guard.contractViolations.push({ check: 'misused', description: missingDetector });
      if (typeof node.process?.receive === 'function') return;
      guard.contractViolations.push({
        check: 'misused',
        description: 'boots without a process: the object that boot returns has no receive method',
      });
      node.process = undefined;
    });
    if (typeof node.process?.crashed === 'function') this.#services.detector?.addListener(node);
  }

  /** Ends the process. The disk keeps everything written, synced or not. */
  crash(id: NodeId): void {
    const node = this.#node(id);
    if (node.state === 'down') return;
    this.#log.counters.count('crash');
    this.#markDownByFault(node);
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

  /** A deploy: the stop signal, then SIGKILL when the grace period ends, then a restart. */
  terminate(id: NodeId, graceUs: number, restartUs: number): void {
    const node = this.#node(id);
    if (node.state === 'down' || node.isTerminating) return;
    node.isTerminating = true;
    this.#deploying.add(id);
    this.#log.observer.degraded(id, 'shutdown');
    const signal = this.#upgraded.has(id) ? node.spec.stop?.signalAfterUpgrade : node.spec.stop?.signal;
    this.signal(id, signal ?? 'SIGTERM', restartUs);
    this.#stopAfter(node, graceUs, 'SIGKILL', { restartUs, isRequested: true });
  }

  /** All later processes of the node run the next version of its program. Call `terminate` first. */
  upgrade(id: NodeId): void {
    const node = this.#node(id);
    if (node.retired || this.#upgraded.has(id)) return;
    this.#log.recordEvent({ what: 'upgrade' }, id, node.incarnation, 0);
    this.#upgraded.add(id);
    // `terminate` ignores a node that is down, but that node needs a new container too.
    this.#deploying.add(id);
  }

  /**
   * Ends the process of a protocol as a crash does, and boots the next version `restartUs` later. A node that is down
   * boots that version whenever it returns.
   */
  restartUpgraded(id: NodeId, restartUs: number): void {
    const node = this.#node(id);
    if (node.retired) return;
    if (node.state === 'down') this.#log.recordEvent({ what: 'upgrade' }, id, node.incarnation, 0);
    else {
      this.#markDownByFault(node);
      this.#crash(node, 'upgrade');
      this.#restartAfter(id, restartUs);
    }
    if (this.#upgraded.has(id)) return;
    const { codec, onUpgrade } = defined(this.#nextVersion, 'the next version of the protocol');
    this.#upgraded.add(id);
    if (codec !== undefined) this.#services.transport.useCodec(id, codec);
    onUpgrade(id);
  }

  /** Ends the processes of a group at once. Each disk may lose unsynced changes. */
  powerLoss(ids: readonly NodeId[], model: FileSystemModel = 'ext4', loses?: UnsyncedLoss): void {
    for (const id of ids) {
      const node = this.#node(id);
      if (node.retired) continue;
      this.#services.transport.onFailure(node, 'power-loss');
      this.#log.recordEvent(
        { what: 'power-loss', name: model, interruption: node.interruption },
        id,
        node.incarnation,
        0,
      );
      this.#log.counters.count(model === 'posix' ? 'posix-power-loss' : 'power-loss');
      this.#runner.powerOff(node);
      this.#runner.endProcess(node);
      this.#startsUs.delete(id);
      this.#markDownByFault(node);
      const traceLoss = (detail: LostData) => this.#log.trace({ what: 'data-loss', detail }, id);
      assert(node.isOff, 'no process or kernel outlives the power');
      node.disk.losePower(model, loses, this.#log.reader && traceLoss);
      this.#log.observer.lostPower(id);
      this.#services.detector?.onCrash(node);
    }
  }

  /** The ids of the node's established connections to the peer. */
  connectionsBetween(id: NodeId, peer: NodeId): readonly string[] {
    const connections = this.#node(id).machine?.kernel.connections?.() ?? [];
    return connections.filter((connection) => connection.peer === peer).map((connection) => connection.id);
  }

  /** The node's end of the connection gets a reset. For the checker, that is an outage of the link that ends at once. */
  resetConnection(id: NodeId, peer: NodeId, connection: string): void {
    const node = this.#node(id);
    this.#log.recordEvent({ what: 'reset', detail: { connection, peer } }, id, peer, hashString(connection));
    const outage = { from: new Set([peer]), to: new Set([id]) };
    this.#log.observer.outageStarted(outage);
    this.#log.observer.outageEnded(outage);
    this.#runner.run(node, 'operation', 'reset', () => node.machine?.kernel.resetConnection?.(connection));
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

  /** Pauses a client for the rest of the run, once the final reads need nothing more from it. That is no fault. */
  freeze(id: NodeId): void {
    const node = this.#node(id);
    node.retired = true;
    if (node.state !== 'up') return;
    node.state = 'paused';
    this.#serviceQueues.stop(node, 'work');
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

  /** `costUs` is the time that a `slow` node takes to handle one event; at least 1. */
  slowDown(id: NodeId, slowdown: Slowdown, costUs = 1): void {
    const node = this.#node(id);
    if (node.state === 'down' || isSlowed(node, slowdown)) return;
    this.#log.recordEvent({ what: 'degrade', name: slowdown, detail: { costUs } }, id, costUs, hashString(slowdown));
    this.#log.counters.count(slowdown);
    if (slowdown === 'slow-handler') this.#holdMessages(node, true);
    else if (slowdown === 'stop-reading') this.#serviceQueues.stop(node, 'inbox');
    else this.#serviceQueues.setCost(node, costUs);
    this.#log.observer.degraded(id, slowdown);
  }

  /** The process catches up at once with everything that has queued up. */
  endSlowdown(id: NodeId, slowdown: Slowdown): void {
    const node = this.#node(id);
    if (!isSlowed(node, slowdown)) return;
    this.#log.recordEvent({ what: 'slowdown-end', name: slowdown }, id, 0, hashString(slowdown));
    this.#log.observer.recovered(id, slowdown);
    if (slowdown === 'slow-handler') this.#holdMessages(node, false);
    else if (slowdown === 'stop-reading') this.#serviceQueues.resume(node, 'inbox');
    else this.#serviceQueues.clearCost(node);
  }

  #holdMessages(node: SimNode, isOn: boolean): void {
    node.holdsMessages = isOn;
    this.#runner.run(node, 'operation', 'hold', () => node.machine?.kernel.holdMessages?.(isOn));
  }

  /** The user's next delivery fails, unless its process ends first. The fault is counted only then. */
  failHandler(user: NodeId): void {
    this.#failingHandlers.add(user);
    this.#requestHandlerError(user, true);
  }

  #requestHandlerError(user: NodeId, isOn: boolean): void {
    const node = this.#node(user).runsOn;
    if (node.state === 'down') return;
    this.#log.recordEvent({ what: 'fail-handler', detail: isOn }, user, Number(isOn), 0);
    this.#runner.run(node, 'operation', 'fail-handler', () => node.machine?.kernel.failHandler?.(user, isOn));
  }

  /** Ends the process, empties the disk and retires the node. */
  wipe(id: NodeId): void {
    const node = this.#node(id);
    if (node.retired) return;
    this.#services.transport.onFailure(node, 'power-loss');
    this.#log.recordEvent({ what: 'wipe', interruption: node.interruption }, id, node.incarnation, 0);
    this.#log.counters.count('wipe', undefined, id);
    node.retired = true;
    this.#runner.powerOff(node);
    this.#runner.endProcess(node);
    node.disk.wipe();
    this.#services.detector?.onCrash(node);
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
   * A disk error degrades a node only for this moment, unless its process reports that it has stopped. A kernel handles
   * its own disk errors.
   */
  afterDiskError(node: SimNode): void {
    if (node.machine !== undefined || node.state === 'down' || node.hasStopped) return;
    this.#log.observer.degraded(node.id, 'disk-error');
    this.#runner.run(node, 'failure', '', () => {
      node.hasStopped = node.process?.failure?.() !== undefined;
      if (!node.hasStopped || this.#services.detector === undefined) return;
      guard.contractViolations.push({
        check: 'misused',
        description:
          'asks for a restart with `failure()`, but no node restarts under `detector: perfect`; retry the disk operation, or leave disk errors out of the scenario',
      });
    });
    if (!node.hasStopped) this.#log.observer.recovered(node.id, 'disk-error');
    // A paused or slow process may get its error only after the heal.
    else if (this.#isHealed && !node.retired) this.#stopAfter(node, 0, undefined, { restartUs: 0, isRequested: true });
  }

  /**
   * Ends pauses and slowdowns, and boots the nodes that a fault has stopped, except retired ones. It cures nothing
   * else: a deploy keeps its grace period, and a program that has exited by itself is left to its supervisor.
   */
  heal(): void {
    this.#isHealed = true;
    for (const user of this.#failingHandlers) this.#requestHandlerError(user, false);
    this.#failingHandlers.clear();
    for (const node of this.#participants) {
      if (node.retired) continue;
      for (const slowdown of slowdowns) this.endSlowdown(node.id, slowdown);
      this.resume(node.id);
      const isDelayed = node.state === 'paused' || slowdowns.some((slowdown) => isSlowed(node, slowdown));
      assert(!isDelayed, 'the heal ends each pause and slowdown');
      if (node.hasStopped) this.#crash(node);
      if (!node.spec.isSupervised || this.#downByFault.has(node.id)) this.restart(node.id);
    }
  }

  #markDownByFault(node: SimNode): void {
    this.#downByFault.add(node.id);
    if (!isServerOrPeer(node)) return;
    const down = [...this.#downByFault].filter((id) => isServerOrPeer(this.#node(id)));
    this.mostDown = Math.max(this.mostDown, down.length);
  }

  #stopAfter(
    node: SimNode,
    delayUs: number,
    how: ProcessEnding | undefined,
    { restartUs, isRequested }: Omit<ProcessExit, 'hasFailed'>,
  ): void {
    const { queue } = this.#services;
    const { incarnation } = node;
    queue.schedule(queue.nowUs + delayUs, () => {
      if (node.state === 'down' || node.incarnation !== incarnation) return;
      if (isRequested) this.#downByFault.add(node.id);
      this.#crash(node, how);
      this.#restartAfter(node.id, isRequested && this.#isHealed ? 0 : restartUs);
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

  #crash(node: SimNode, how?: ProcessEnding): void {
    assert(node.state !== 'down', 'a process crashes once');
    this.#services.transport.onFailure(node, 'crash');
    this.#log.recordEvent({ what: 'crash', name: how, interruption: node.interruption }, node.id, node.incarnation, 0);
    this.#runner.endProcess(node, how === 'exit' && !this.#downByFault.has(node.id));
    // A program's kernel cancels the disk operations of its process itself.
    if (node.machine === undefined) node.disk.crash();
    this.#services.detector?.onCrash(node);
  }

  #node(id: NodeId): SimNode {
    return nodeWithId(this.#nodes, id);
  }
}
