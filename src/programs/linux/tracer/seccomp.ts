/** Compiles the table of system calls to a filter for seccomp(2). Emulated and unknown calls stop the thread. */
import type { CallTable } from '../kernel/call.ts';
import { errno } from '../kernel/errno.ts';
import { encode, i64, struct, u8, u16, u32 } from '../kernel/struct.ts';
import { processor } from '../processor/index.ts';
import { injection } from './shared-pages.ts';

const sockFilter = struct({ code: u16, skipIfTrue: u8, skipIfFalse: u8, operand: u32 });
const BPF_LD_W_ABS = 0x20;
const BPF_JEQ = 0x15;
const BPF_JSET = 0x45;
const BPF_RET = 0x06;

/** Offsets in `struct seccomp_data`. */
const data = { number: 0, architecture: 4, instructionLow: 8, instructionHigh: 12, arguments: 16 } as const;

const SECCOMP_RET_TRAP = 0x0003_0000;
const SECCOMP_RET_ERRNO = 0x0005_0000;
const SECCOMP_RET_TRACE = 0x7ff0_0000;
const SECCOMP_RET_ALLOW = 0x7fff_0000;

/**
 * A program could jump into the code of injected calls, so they stop for a check. These two are harmless and skip it.
 */
const uncheckedCalls: CallTable = { mmap: 'passed', close: 'passed' };

const load = (operand: number) => encode(sockFilter, { code: BPF_LD_W_ABS, operand });
const end = (operand: number) => encode(sockFilter, { code: BPF_RET, operand });

/** Runs `instructions` if the test `code` holds between the loaded value and `operand`. */
function when(code: number, operand: number, ...instructions: readonly Buffer[]): Buffer {
  const body = Buffer.concat(instructions);
  return Buffer.concat([encode(sockFilter, { code, operand, skipIfFalse: body.length / sockFilter.size }), body]);
}

function verdictOf(entry: CallTable[string]): readonly Buffer[] {
  if (typeof entry === 'function') return [];
  if (typeof entry === 'string')
    return [end(entry === 'passed' ? SECCOMP_RET_ALLOW : SECCOMP_RET_ERRNO | errno[entry])];
  // The real kernel runs the call if the argument has one of `bits` set. Otherwise the call is emulated.
  return [
    load(data.arguments + entry.argument * i64.size),
    when(BPF_JSET, entry.bits, end(SECCOMP_RET_ALLOW)),
    end(SECCOMP_RET_TRACE),
  ];
}

function rulesOf(table: CallTable): Buffer {
  const rules = Object.entries(table).flatMap(([name, entry]) => {
    const verdict = verdictOf(entry);
    const number = processor.callNumbers.get(name);
    return verdict.length === 0 || number === undefined ? [] : [when(BPF_JEQ, number, ...verdict)];
  });
  return Buffer.concat([load(data.number), ...rules, end(SECCOMP_RET_TRACE)]);
}

export function compileFilter(table: CallTable): Buffer {
  return Buffer.concat([
    load(data.architecture),
    encode(sockFilter, { code: BPF_JEQ, operand: processor.auditArchitecture, skipIfTrue: 1 }),
    end(SECCOMP_RET_TRAP),
    // `injection.duringCall` is the instruction pointer of an injected call.
    load(data.instructionLow),
    when(BPF_JEQ, injection.duringCall, load(data.instructionHigh), when(BPF_JEQ, 0, rulesOf(uncheckedCalls))),
    rulesOf(table),
  ]);
}
