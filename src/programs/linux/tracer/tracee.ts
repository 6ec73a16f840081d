/** A real thread under ptrace(2). The tracer works on a copy of its registers, and writes them back before it runs. */

import { existsSync, readFileSync } from 'node:fs';
import { defined } from '../../../base/assert.ts';
import { ProgramViolation } from '../kernel/errno.ts';
import type { Argument } from '../kernel/memory.ts';
import { encode, i32, i64, u64 } from '../kernel/struct.ts';
import { processor } from '../processor/index.ts';
import type { InstructionKind } from '../processor/processor.ts';
import { pinToTracerCpu } from './affinity.ts';
import { libc, pointerTo } from './libc.ts';
import { killedFromOutside, PTRACE, request, SIGKILL, SIGSTOP, SIGTRAP, stops, type TracedGroup } from './ptrace.ts';
import { RemoteMemory } from './remote-memory.ts';
import { injection, type SharedPages } from './shared-pages.ts';

/** The threads of a sandbox share these. */
export interface TraceContext {
  readonly group: TracedGroup;
  /** Memory that the tracer also maps. It holds the arguments of injected calls. */
  readonly pages: SharedPages;
  /** The watchdog's periodic timer, which detects endless loops, has stopped a thread. */
  onWatchdogTick(): void;
}

const siginfoBytes = 128;
const siginfoCodeOffset = 8;
const TRAP_HWBKPT = 4;
const { registers, callNumbers, instructionBytes } = processor;
const firstArgumentWord = registers.arguments[0] / u64.size;

/** The registers before an injected call, and at a stop within it. */
const injected = Buffer.alloc(registers.size);
const stopped = Buffer.alloc(registers.size);

function isStoppedAtInjectedCall(number: number): boolean {
  return (
    i64.decode(stopped, registers.currentCall) === number &&
    registers.arguments.every((register) => u64.decode(stopped, register) === u64.decode(injected, register))
  );
}

export class Tracee {
  readonly realPid: number;
  readonly memory: RemoteMemory;
  readonly registers = Buffer.alloc(registers.size);
  /** The number of the program's last system call. */
  callNumber = -1;
  /** The instruction that the last `singleStep` began with. */
  steppedInstruction: InstructionKind = 'other';
  /** Before the instruction at this address, `run` and `singleStep` return `stops.target`. */
  target: number | undefined;
  readonly #context: TraceContext;
  readonly #registersAddress = pointerTo(this.registers);
  /** Whether the real thread is still stopped at the entry of that call. */
  #isAtCall = false;
  /** Whether the real thread is stopped within any system call, also an injected one. */
  #isInCall = false;
  /** Whether the program's code last ran in single steps. */
  #isStepping = false;
  /** The result of a call may take its place. */
  readonly #firstArgument = new BigUint64Array(1);
  /** `registers` as words. `Buffer.copy` would allocate a view at each call. */
  readonly #words = new BigUint64Array(this.registers.buffer, this.registers.byteOffset, registers.size / u64.size);
  #breakpoint: number | undefined;
  #childId = 0;
  #pinnedCpu: number | undefined;

  /** The thread must be stopped. */
  constructor(context: TraceContext, realTid: number, realPid: number) {
    this.#context = context;
    this.realPid = realPid;
    this.memory = new RemoteMemory(realTid);
    this.#loadRegisters();
  }

  /** The thread id outside the sandbox. It differs between runs. */
  get realTid(): number {
    return this.memory.realTid;
  }

  get(register: number): number {
    return i64.decode(this.registers, register);
  }

  set(register: number, value: number): void {
    // `get` rounds values beyond 2^53, such as a result of sigreturn(2). Writing one back would corrupt the register.
    if (value !== this.get(register)) i64.encodeInto(this.registers, register, value);
  }

  setResult(result: number): void {
    this.#firstArgument[0] = this.#words[firstArgumentWord] ?? 0n;
    this.set(registers.result, result);
  }

  /** The real mask: signal n is bit n - 1. Each access is one ptrace request. */
  get signalMask(): bigint {
    return u64.decode(this.#query(PTRACE.GETSIGMASK, u64.size));
  }

  set signalMask(mask: bigint) {
    request(PTRACE.SETSIGMASK, this.realTid, u64.size, encode(u64, mask));
  }

  /** As set with prctl(2). Undefined if the real thread is gone. */
  get name(): string | undefined {
    const file = `/proc/${this.realTid}/comm`;
    return existsSync(file) ? readFileSync(file, 'utf8').trimEnd() : undefined;
  }

  get siginfo(): Buffer {
    return this.#query(PTRACE.GETSIGINFO, siginfoBytes);
  }

  get nextInstruction(): InstructionKind {
    return processor.instructionKind(this.memory.peek(this.get(registers.instruction), instructionBytes.max));
  }

  /**
   * Runs the program's code. Returns `stops.seccomp` at a system call, the signal of a fault, `stops.tick`, or
   * `stops.breakpoint` before the instruction at that address. A `target` takes the place of that breakpoint.
   */
  run(breakpoint?: number): number {
    const address = this.get(registers.instruction);
    if (address === this.target) return stops.target;
    if (address === breakpoint && this.target === undefined && processor.resumeFlag === undefined) {
      const stop = this.singleStep();
      if (stop !== stops.singleStep) return stop;
    }
    this.#setBreakpoint(this.target ?? breakpoint);
    const stop = this.#runProgram(PTRACE.CONT);
    if (stop !== SIGTRAP || i32.decode(this.siginfo, siginfoCodeOffset) !== TRAP_HWBKPT) return stop;
    if (this.target === undefined) return stops.breakpoint;
    // The registers must not show whether a run or a step has reached the target.
    this.set(registers.flags, this.get(registers.flags) & ~(processor.resumeFlag ?? 0));
    return stops.target;
  }

  /**
   * Like `run`, but returns `stops.singleStep` after one instruction, and no tick. The program cannot notice: the
   * kernel would reset a blocked or ignored SIGTRAP, but masks and ignored signals exist only in the tracer.
   */
  singleStep(): number {
    if (this.get(registers.instruction) === this.target) return stops.target;
    const kind = this.nextInstruction;
    this.#setBreakpoint(undefined);
    const stop = processor.singleStep(this, kind, this.#stepOnce);
    this.steppedInstruction = kind;
    return stop === SIGTRAP && kind !== 'breakpoint' ? stops.singleStep : stop;
  }

  /** Runs the program's current system call in the real kernel. The copy of the registers keeps its arguments. */
  runInRealKernel(): number {
    if (!this.#isAtCall) return this.callAt(injection.start, this.callNumber, []);
    this.#resume(PTRACE.SYSCALL);
    return i64.decode(this.#peekRegisters(), registers.result);
  }

  /** Runs the program's sigreturn(2), which replaces all registers, in the real kernel. */
  returnFromHandler(): number {
    const { hiddenRegister } = processor;
    const frame = this.get(registers.stack);
    this.#resume(PTRACE.SYSCALL);
    this.#loadRegisters();
    if (hiddenRegister)
      this.memory.peek(frame + hiddenRegister.savedOffset, u64.size).copy(this.registers, hiddenRegister.register);
    return this.get(registers.result);
  }

  injectSyscall(name: string, ...args: readonly Argument[]): number {
    return this.#context.pages.withArguments(args, (values) =>
      this.callAt(injection.start, defined(callNumbers.get(name), name), values),
    );
  }

  /** Runs the code at `address`, which must make the call and then stop at `injection.done` with its result. */
  callAt(address: number, number: number, values: readonly (number | bigint)[]): number {
    this.#prepareCall(address, number, values);
    for (;;) {
      const stop = this.#resume(PTRACE.CONT);
      if (stop === stops.exec) return this.#onExec();
      if (stop === stops.fork || stop === stops.clone) {
        this.#childId = i64.decode(this.#query(PTRACE.GETEVENTMSG, i64.size));
        continue;
      }
      this.#peekRegisters();
      if (stop === stops.seccomp && i64.decode(stopped, registers.instruction) === injection.done)
        return i64.decode(stopped, registers.arguments[0]);
      if (stop !== stops.seccomp || !isStoppedAtInjectedCall(number))
        throw new ProgramViolation(
          'banned',
          `is not a program for ${processor.names.common}, or has overwritten the code that tutti maps into it`,
        );
    }
  }

  /** The thread that an injected clone(2) has made. It continues in the program's code, as this thread does. */
  takeChild(isThread: boolean): Tracee {
    this.#context.group.awaitStart(this.#childId);
    const child = new Tracee(this.#context, this.#childId, isThread ? this.realPid : this.#childId);
    const own = registers.setByClone.map((register) => [register, child.get(register)] as const);
    child.registers.set(this.registers);
    for (const [register, value] of own) child.set(register, value);
    return child;
  }

  /** Makes the thread repeat the system call that has just ended. */
  restartCall(): void {
    this.#words.set(this.#firstArgument, firstArgumentWord);
    this.set(registers.nextCall, this.callNumber);
    this.set(registers.instruction, this.get(registers.instruction) - instructionBytes.call);
  }

  /**
   * Lets the real kernel build a signal frame, and stops at the first instruction of the handler. The real process must
   * have a handler. `savedMask` goes into the frame, for sigreturn(2). The caller sets `signalMask` afterwards.
   */
  enterHandler(signal: number, siginfo: Buffer, savedMask: bigint): void {
    // SIGSTOP cannot be blocked. At its delivery, the tracer replaces it with the signal.
    processor.writeRegisters(this.realTid, this.#registersAddress, this.#isInCall);
    libc().tgkill(this.realPid, this.realTid, SIGSTOP);
    this.#resumeOnce(PTRACE.CONT, 0);
    request(PTRACE.SETSIGINFO, this.realTid, 0, Buffer.concat([siginfo], siginfoBytes));
    this.signalMask = 0n;
    if (this.#resume(PTRACE.SINGLESTEP, signal) !== SIGTRAP) {
      throw new ProgramViolation('limit-exceeded', `has no room on its stack for the handler of signal ${signal}`);
    }
    this.#loadRegisters();
    this.memory.set(this.get(registers.stack) + processor.savedMaskOffset, u64, savedMask);
  }

  /**
   * Ends this thread alone. A thread group leader stays stopped instead, because the kernel would not report its end.
   */
  exit(): void {
    if (this.realTid !== this.realPid) {
      this.#prepareCall(injection.start, defined(callNumbers.get('exit'), 'exit'), [0]);
      while (this.#resumeOnce(PTRACE.CONT, 0) !== stops.gone);
    }
    this.markGone();
  }

  /** The real thread is gone, and another may get its id. */
  markGone(): void {
    this.memory.realTid = 0;
  }

  killProcess(): void {
    if (libc().kill(this.realPid, SIGKILL) === 0) this.#context.group.awaitStop(this.realPid);
  }

  readonly #stepOnce = (): number => {
    const address = this.get(registers.instruction);
    const wasInCall = this.#isInCall;
    const stop = this.#runProgram(PTRACE.SINGLESTEP);
    // The kernel reports the return from a call as a step of its own.
    const hasOnlyReturned = wasInCall && stop === SIGTRAP && this.get(registers.instruction) === address;
    return hasOnlyReturned ? this.#runProgram(PTRACE.SINGLESTEP) : stop;
  };

  #runProgram(type: number): number {
    this.#isStepping = type === PTRACE.SINGLESTEP;
    processor.writeRegisters(this.realTid, this.#registersAddress, this.#isInCall);
    const stop = this.#resume(type, 0, true);
    this.callNumber = this.#loadRegisters();
    this.#isAtCall = stop === stops.seccomp;
    return stop;
  }

  /** On a machine without debug registers, the thread stops at the next tick instead. */
  #setBreakpoint(address: number | undefined): void {
    if (address === this.#breakpoint) return;
    this.#breakpoint = address;
    processor.setBreakpoint(this.realTid, address);
  }

  #prepareCall(address: number, number: number, values: readonly (number | bigint)[]): void {
    injected.set(this.registers);
    i64.encodeInto(injected, registers.instruction, address);
    i64.encodeInto(injected, registers.nextCall, number);
    for (const [index, value] of values.entries())
      u64.encodeInto(injected, defined(registers.arguments[index], 'the register of an argument'), BigInt(value));
    processor.writeRegisters(this.realTid, pointerTo(injected), this.#isInCall);
  }

  #onExec(): number {
    this.#breakpoint = undefined;
    this.memory.realTid = this.realPid;
    this.#loadRegisters();
    return 0;
  }

  /** Returns the number of the current call. The real kernel skips that call once the registers are written back. */
  #loadRegisters(): number {
    processor.readRegisters(this.realTid, this.#registersAddress);
    return processor.cleanRegisters(this.registers, this.#isStepping);
  }

  /** The real registers, without a change of the copy. */
  #peekRegisters(): Buffer {
    processor.readRegisters(this.realTid, pointerTo(stopped));
    return stopped;
  }

  #query(type: number, size: number): Buffer {
    const bytes = Buffer.allocUnsafe(size);
    request(type, this.realTid, size, bytes);
    return bytes;
  }

  /** The program does not notice the watchdog's stops. */
  #resume(type: number, signal = 0, runsProgram = false): number {
    let stop = this.#resumeOnce(type, signal, runsProgram);
    for (; stop === SIGSTOP; stop = this.#resumeOnce(type, 0)) {
      this.#context.onWatchdogTick();
      if (!runsProgram || type !== PTRACE.CONT) continue;
      if (!processor.mayRestartCall(this.#peekRegisters())) return stops.tick;
    }
    if (stop === stops.gone) throw killedFromOutside();
    return stop;
  }

  #resumeOnce(type: number, signal: number, runsProgram = false): number {
    this.#isAtCall = false;
    this.#pinnedCpu = pinToTracerCpu(this.realTid, this.#pinnedCpu);
    request(type, this.realTid, 0, signal);
    const { group } = this.#context;
    const { realTid } = this;
    const stop = runsProgram && realTid !== this.realPid ? group.awaitOwnStop(realTid) : group.awaitStop(realTid);
    this.#isInCall = stop === stops.seccomp || stop === stops.exec;
    return stop;
  }
}
