/**
 * Proves by single-stepping that a thread is in an endless loop. A state holds the inputs of an instruction: the
 * registers and the memory that it reads. If two rounds have the same states, they write the same values, so every
 * later round is like them. The exception is a 64-bit counter in memory that the loop adds to and never uses, such as
 * MongoDB's statistics of locks.
 */
import { createHash } from 'node:crypto';
import { defined } from '../../../base/assert.ts';
import { u64 } from '../kernel/struct.ts';
import { processor } from '../processor/index.ts';
import type { Effects } from '../processor/processor.ts';
import { stops } from '../tracer/ptrace.ts';
import type { Tracee } from '../tracer/tracee.ts';

/** The same loop gives the same cycle, wherever the proof began. */
export interface Cycle {
  /** One round. Each state starts with the registers. */
  readonly states: readonly string[];
  /** Indexes of states, from 0. They lie before the atomic instructions, so at one of them each lock is free. */
  readonly parkingPoints: readonly number[];
  /** An instruction of the function that contains the loop, and not of one that the loop calls. */
  readonly outermostAddress: number;
}

interface Operand {
  readonly address: number;
  readonly size: number;
}

interface Instruction {
  readonly state: string;
  readonly isAtomic: boolean;
  readonly address: number;
  readonly stack: number;
  /** Without `increment`. */
  readonly operands: readonly Operand[];
  /** With its value before the instruction. */
  readonly increment: (Operand & { readonly value: bigint }) | undefined;
}

interface Counter extends Operand {
  readonly perRound: bigint;
}

/**
 * Leaves the thread in the first state of the cycle. Returns the stop if the thread makes a system call or a fault, and
 * undefined if `maxInstructions` show no cycle.
 */
export function findCycle(tracee: Tracee, maxInstructions: number): Cycle | number | undefined {
  const recorder = new Recorder(tracee);
  const instructions: Instruction[] = [];
  while (!isTwoRounds(instructions)) {
    if (instructions.length === maxInstructions) return undefined;
    const stop = tracee.singleStep();
    if (stop !== stops.singleStep) return stop;
    // A call that the real kernel runs may change a state that the tracer does not see.
    if (tracee.steppedInstruction === 'systemCall') return undefined;
    instructions.push(recorder.nextInstruction());
  }
  const round = instructions.slice(instructions.length / 2);
  const counters = countersOf(instructions, round);
  if (counters.some((counter) => !canSkip(counter) || isUsed(counter, round))) return undefined;
  const first = firstIndexOf(round);
  // The thread is in the last state of the round.
  for (let left = (first + 1) % round.length; left > 0; left--) tracee.singleStep();
  skipRounds(tracee, counters);
  const ordered = [...round.slice(first), ...round.slice(0, first)];
  return {
    states: ordered.map(({ state }) => state),
    parkingPoints: ordered.flatMap(({ isAtomic }, index) => (isAtomic || index === 0 ? index : [])),
    outermostAddress: ordered.reduce((outer, instruction) => (instruction.stack > outer.stack ? instruction : outer))
      .address,
  };
}

class Recorder {
  readonly #tracee: Tracee;
  readonly #code = new Map<number, Effects & { readonly isAtomic: boolean }>();
  /** The flags that increments have set. An instruction that reads them depends on the value. */
  #taints: { readonly flags: number; readonly value: bigint }[] = [];

  constructor(tracee: Tracee) {
    this.#tracee = tracee;
  }

  nextInstruction(): Instruction {
    const tracee = this.#tracee;
    const address = tracee.get(processor.registers.instruction);
    const { isAtomic, isIncrement, flagsRead, flagsWritten, ...effects } = this.#decode(address);
    const operands = effects.operands.map((each) => ({ ...each, address: each.addressIn(tracee.registers) }));
    const sum = isIncrement ? operands.pop() : undefined;
    const increment = sum && { ...sum, value: readInteger(tracee, sum) };
    const vectors = createHash('sha1').update(processor.readVectorRegisters(tracee.realTid)).digest('binary');
    let state = processor.stateOf(tracee.registers) + vectors;
    for (const { address, size, isRead } of operands)
      if (isRead) state += tracee.memory.peek(address, size).toString('latin1');
    for (const { flags, value } of this.#taints) if (flags & flagsRead) state += value;
    this.#taints = this.#taints.flatMap(({ flags, value }) =>
      flags & ~flagsWritten ? { flags: flags & ~flagsWritten, value } : [],
    );
    if (increment !== undefined) this.#taints.push({ flags: flagsWritten, value: increment.value });
    return { state, isAtomic, address, stack: tracee.get(processor.registers.stack), operands, increment };
  }

  #decode(address: number) {
    return this.#code.getOrInsertComputed(address, () => {
      const effects = processor.effectsOf(this.#tracee.memory.peek(address, processor.instructionBytes.max), address);
      return { ...effects, isAtomic: this.#tracee.nextInstruction === 'atomic' };
    });
  }
}

function isTwoRounds(instructions: readonly Instruction[]): boolean {
  const half = instructions.length / 2;
  if (half === 0 || !Number.isInteger(half)) return false;
  return instructions.every(({ state }, index) => index >= half || state === instructions[half + index]?.state);
}

/** The start of the least rotation, among those that begin with an atomic instruction if the round has one. */
function firstIndexOf(round: readonly Instruction[]): number {
  const hasAtomic = round.some(({ isAtomic }) => isAtomic);
  const stateAt = (index: number) => defined(round[index % round.length], 'an instruction of the round').state;
  return round
    .flatMap(({ isAtomic }, index) => (isAtomic || !hasAtomic ? index : []))
    .reduce((least, index) => {
      const offset = round.findIndex((_, distance) => stateAt(index + distance) !== stateAt(least + distance));
      return stateAt(index + offset) < stateAt(least + offset) ? index : least;
    });
}

function countersOf(before: readonly Instruction[], round: readonly Instruction[]): Counter[] {
  const counters = new Map<number, Counter>();
  for (const [index, { increment }] of round.entries()) {
    if (increment === undefined) continue;
    const earlier = defined(before[index]?.increment, 'the increment of the round before');
    const perRound = BigInt.asIntN(8 * increment.size, increment.value - earlier.value);
    if (perRound !== 0n) counters.set(increment.address, { ...increment, perRound });
  }
  return [...counters.values()].sort((one, other) => one.address - other.address);
}

function isUsed({ address, size }: Counter, round: readonly Instruction[]): boolean {
  return round.some(({ operands }) =>
    operands.some((other) => other.address < address + size && address < other.address + other.size),
  );
}

/** More than a counter can grow in the wall time before its proof. */
const skippedBits = 40;
const maxPerRound = 256n;

/** A narrower counter would wrap around, and a faster one may pass `skippedBits` before its proof. */
function canSkip({ size, perRound }: Counter): boolean {
  return size === u64.size && -maxPerRound <= perRound && perRound <= maxPerRound;
}

/**
 * The counters depend on the wall time before the proof. So they get the values of a much later round, in which the
 * first counter passes the next multiple of a large power of two.
 */
function skipRounds(tracee: Tracee, counters: readonly Counter[]): void {
  const [first] = counters;
  if (first === undefined) return;
  const sign = first.perRound < 0n ? -1n : 1n;
  const distance = 2n ** BigInt(skippedBits) - BigInt.asUintN(skippedBits, sign * readInteger(tracee, first));
  const rounds = (distance - 1n) / (sign * first.perRound) + 1n;
  for (const counter of counters) {
    const value = BigInt.asUintN(64, readInteger(tracee, counter) + rounds * counter.perRound);
    tracee.memory.set(counter.address, u64, value);
  }
}

function readInteger(tracee: Tracee, { address, size }: Operand): bigint {
  return u64.decode(Buffer.concat([tracee.memory.peek(address, size)], u64.size));
}
