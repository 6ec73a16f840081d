/**
 * Runs the handlers of processes, one at a time. While a handler runs, the guard is on, and only that process may call
 * its host. The jobs of its promises run as part of the handler. Afterwards every contract violation is reported, even if the process caught the exception, and a process
 * that threw is ended. A program's kernel runs unguarded.
 */
import { assert } from '../../base/assert.ts';
import type { AnyPacket, ContractViolation, Host, NodeId, Operation } from '../../contract/index.ts';
import { SealError } from '../digest/seal.ts';
import type { EventLog } from '../engine/event-log.ts';
import type { EventQueue } from '../engine/event-queue.ts';
import { dropJobs, runJobs } from '../runtime/jobs.ts';
import { running } from '../runtime/scope.ts';
import { BannedCall, guard, HostMisuse, recordContractViolation, withPackage } from '../sandbox/guard.ts';
import { describeThrown } from '../sandbox/stack-trace.ts';
import { noteHandlerStart } from '../sandbox/time-limit.ts';
import { tabFaults } from '../tab-faults.ts';
import { CrashPoints, type DueFault } from './crash-points.ts';
import { type Machine, OutOfResources } from './machine.ts';
import { isSlowed, type SimNode, slowdowns } from './node.ts';
import type { RunQueue } from './run-queue.ts';
import type { StateRecorder } from './state-recorder.ts';

/** V8's errors for a change of a frozen object. */
const changesFrozen = /TypeError: Cannot (?:assign to read only|delete|add) property/;
const frozenAdvice = '; packets, `host.peers` and `host.tiers` are frozen, so change a copy';

export class HandlerRunner {
  /** The host of the process whose handler runs; undefined between events. */
  runningHost: Host<AnyPacket> | undefined;
  readonly crashPoints: CrashPoints;
  readonly #queue: EventQueue;
  readonly #log: EventLog;
  readonly #states: StateRecorder | undefined;
  #node: SimNode | undefined;
  #handled: AnyPacket | string = '';
  #name = '';

  constructor(queue: EventQueue, log: EventLog, states?: StateRecorder) {
    this.crashPoints = new CrashPoints(queue, log);
    this.#queue = queue;
    this.#log = log;
    this.#states = states;
  }

  /** As `run`, without a closure: the hot path. */
  receive(node: SimNode, from: NodeId, packet: AnyPacket): void {
    assert(!node.isOff, 'a dead process gets no packet');
    assert(this.runningHost === undefined, 'one handler runs at a time');
    this.#node = node;
    this.#handled = packet;
    this.runningHost = node.host;
    running.scope = node.host;
    guard.isGuarding = node.machine === undefined;
    try {
      node.process?.receive(from, packet);
      if (running.hasJobs) runJobs();
      if (node.machine !== undefined) endMachineEvent(node.machine);
    } catch (thrown) {
      this.#recordThrown(node, thrown);
    }
    injectCrash(node, this.#endHandler(node));
  }

  /** Runs any other handler. Error messages identify it by `what` and `name`: "timer election". */
  run(node: SimNode, what: string, name: string, handler: () => unknown): void {
    injectCrash(node, this.#call(node, what, name, handler));
  }

  #call(node: SimNode, what: string, name: string, handler: () => unknown): DueFault | undefined {
    noteHandlerStart();
    this.#node = node;
    this.#handled = what;
    this.#name = name;
    this.runningHost = node.host;
    running.scope = node.host;
    guard.isGuarding = node.machine === undefined;
    try {
      handler();
      if (running.hasJobs) runJobs();
      if (node.machine !== undefined) endMachineEvent(node.machine);
    } catch (thrown) {
      this.#recordThrown(node, thrown);
    }
    return this.#endHandler(node);
  }

  /** Returns the crash that has become due during the handler. */
  #endHandler(node: SimNode): DueFault | undefined {
    guard.isGuarding = false;
    this.runningHost = undefined;
    running.scope = undefined;
    const crash = this.crashPoints.hasDueFault ? this.crashPoints.endHandler(node) : undefined;
    if (guard.contractViolations.length > 0) this.#reportContractViolations(node);
    this.#states?.record(node);
    return crash;
  }

  perform(node: SimNode, operation: Operation): void {
    if (operation.kind === 'disconnect') node.isDisconnected = true;
    if (operation.kind === 'connect') node.isDisconnected = false;
    const { id, runsOn } = node;
    this.run(runsOn, 'operation', operation.kind, () =>
      runsOn.machine === undefined
        ? node.process?.perform?.(operation)
        : runsOn.machine.kernel.perform?.(operation, id),
    );
  }

  /** Records that the running process has broken the rule `check`, and throws into its handler. */
  reject(check: ContractViolation['check'], description: string): never {
    const misuse = new HostMisuse(description);
    this.recordContractViolation(check, description, misuse);
    throw misuse;
  }

  /** Runs more protocol code within the running handler. An exception is recorded, then thrown into the handler. */
  runNested<Value>(what: string, callback: () => Value): Value {
    try {
      return callback();
    } catch (thrown) {
      if (thrown instanceof BannedCall) throw thrown;
      const description = `throws ${describeThrown(thrown)} ${what}`;
      this.recordContractViolation('threw', description, thrown);
      throw new HostMisuse(description);
    }
  }

  /** Records that the codec of the running process decodes a packet wrongly. */
  recordCodecBug(description: string): void {
    guard.contractViolations.push({ check: 'misread', description });
  }

  /**
   * Records a contract violation of the running process, with the source location of `thrown` if it is known. Does
   * nothing for code that is still running after the run has ended.
   */
  recordContractViolation(check: ContractViolation['check'], description: string, thrown: unknown): void {
    if (guard.isRecording) recordContractViolation(check, description, thrown);
  }

  /** Cleans up after the time limit has aborted a handler; false if no handler was running. */
  endTimedOut(afterMs: number): boolean {
    const node = this.#node;
    const isRunning = this.runningHost !== undefined;
    guard.isGuarding = false;
    this.runningHost = undefined;
    running.scope = undefined;
    dropJobs();
    if (node === undefined || !isRunning) return false;
    this.crashPoints.endHandler(node);
    const description = `does not return from handling ${this.#describeHandled()}; it was ended after ${afterMs} ms`;
    guard.contractViolations.push({ check: 'limit-exceeded', description });
    this.#reportContractViolations(node);
    return true;
  }

  /** Ends the process of a node. Events that were waiting for it become due now, and find no process. */
  endProcess(node: SimNode, isExit = false): void {
    if (node.state === 'down') return;
    const { machine } = node;
    machine?.runQueue.clear();
    if (machine === undefined) this.#detach(node);
    // The last segments may trigger a crash, which must not end the process a second time.
    else this.#call(node, 'kill', '', () => machine.kernel.killProcess());
    // All degradations end with the process, so the checker needs a `recovered` for each.
    const degradations: string[] = slowdowns.filter((slowdown) => isSlowed(node, slowdown));
    if (node.tabFault !== undefined && tabFaults[node.tabFault].isAbsence) degradations.push(node.tabFault);
    if (node.hasStopped) degradations.push('disk-error');
    if (node.isTerminating) degradations.push('shutdown');
    node.state = 'down';
    node.interruption = undefined;
    node.hasStopped = false;
    node.isTerminating = false;
    node.isDisconnected = false;
    node.offlineFor = undefined;
    for (const user of node.otherUsers) user.isDisconnected = false;
    node.holdsMessages = false;
    node.tabFault = undefined;
    this.#endPacer(node);
    for (const queue of [node.inbox, node.work]) queue?.requeueAll(this.#queue);
    node.inbox = undefined;
    node.work = undefined;
    node.mayQueueEvents = false;
    this.#log.observer.crashed(node.id, isExit);
    for (const name of degradations) this.#log.observer.recovered(node.id, name);
  }

  #endPacer(node: SimNode): void {
    for (const { to, packet, source } of node.pacer?.end() ?? [])
      this.#log.trace({ what: 'lost', name: 'unsent', detail: packet, source }, node.id, to);
    node.pacer = undefined;
  }

  /** Starts the kernel of a node. */
  powerOn(node: SimNode, runQueue: RunQueue, createKernel: () => Machine): void {
    assert(node.machine === undefined && node.process === undefined, 'a machine has one kernel');
    this.runningHost = node.host;
    node.machine = { kernel: createKernel(), runQueue };
    node.process = node.machine.kernel;
    this.run(node, 'boot', '', () => {});
  }

  /** Ends the kernel of a node, if it has one. */
  powerOff(node: SimNode): void {
    const { machine } = node;
    if (machine === undefined) return;
    node.machine = undefined;
    machine.runQueue.clear();
    machine.kernel.powerOff();
    this.#detach(node);
  }

  #detach(node: SimNode): void {
    node.timers?.clearAll();
    node.timers = undefined;
    node.host = undefined;
    node.process = undefined;
  }

  #recordThrown(node: SimNode, thrown: unknown): void {
    guard.isGuarding = false;
    dropJobs();
    if (thrown instanceof OutOfResources) {
      this.#reportContractViolations(node);
      throw new OutOfResources(`${node.name} ${thrown.message}`);
    }
    // The kernel is tutti's code, so its exception is not the program's fault.
    if (node.machine !== undefined) throw thrown;
    if (thrown instanceof HostMisuse || thrown instanceof BannedCall) return;
    if (thrown instanceof SealError) this.recordContractViolation('impure', thrown.message, thrown);
    else {
      const description = withPackage(`throws ${describeThrown(thrown)}`, thrown);
      this.recordContractViolation(
        'threw',
        description + (changesFrozen.test(description) ? frozenAdvice : ''),
        thrown,
      );
    }
  }

  #reportContractViolations(node: SimNode): void {
    for (const violation of guard.contractViolations.splice(0)) {
      this.#log.recordContractViolation(node.id, {
        ...violation,
        // An error may quote the NUL bytes of a damaged file, which a terminal shows as blanks.
        description: `${node.name} ${violation.description.replaceAll('\0', '\\0')}`,
      });
      if (violation.check === 'threw') this.endProcess(node);
    }
  }

  #describeHandled(): string {
    return typeof this.#handled === 'string'
      ? `${this.#handled} ${this.#name}`.trimEnd()
      : `packet ${this.#handled.kind}`;
  }
}

function injectCrash(node: SimNode, crash: DueFault | undefined): void {
  if (crash === undefined) return;
  crash.inject();
  assert(node.interruption === undefined, 'a process does not outlive its crash point');
}

function endMachineEvent({ kernel, runQueue }: NonNullable<SimNode['machine']>): void {
  runQueue.drain();
  kernel.endEvent();
  runQueue.scheduleNextTask();
}
