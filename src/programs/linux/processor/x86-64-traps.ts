/**
 * Emulates the instructions whose results would differ between runs. They trap with SIGSEGV. `rdrand`, `rdseed` and
 * `rdpid` cannot trap, so `cpuid` denies that they exist.
 */
import { defined } from '../../../base/assert.ts';
import { libc } from '../tracer/libc.ts';
import { SIGSEGV } from '../tracer/ptrace.ts';
import { type ProcessorThread, readCounter } from './processor.ts';
import { code, loadDecoder, registers } from './x86-64-decoder.ts';

const cpuidBytes = code('0fa2');
/** `hlt`, which is privileged, and the second byte of `cpuid`. No compiler emits this pair. */
export const rewrittenCpuid = code('f4a2');

type Outputs = Record<keyof typeof registers.outputs, number>;

const instructions: readonly { bytes: Buffer; emulate(thread: ProcessorThread): Partial<Outputs> }[] = [
  { bytes: code('0f31'), emulate: rdtsc },
  { bytes: code('0f01f9'), emulate: (thread) => ({ ...rdtsc(thread), ecx: thread.cpu }) }, // rdtscp
  { bytes: cpuidBytes, emulate: cpuid },
  { bytes: rewrittenCpuid, emulate: cpuid },
];

export function emulateInstruction(thread: ProcessorThread, signal: number): boolean {
  if (signal !== SIGSEGV) return false;
  const { tracee } = thread;
  const address = tracee.get(registers.instruction);
  const instruction = instructions.find(({ bytes }) => tracee.memory.hasBytesAt(address, bytes));
  if (instruction === undefined) return false;
  for (const [name, value] of Object.entries(instruction.emulate(thread)))
    tracee.set(registers.outputs[name as keyof Outputs], value >>> 0);
  tracee.set(registers.instruction, address + instruction.bytes.length);
  return true;
}

function rdtsc(thread: ProcessorThread): Partial<Outputs> {
  const nowNs = readCounter(thread);
  return { eax: nowNs % 2 ** 32, edx: Math.floor(nowNs / 2 ** 32) };
}

/** Bits of leaf 1 and leaf 7. Hardware transactions (HLE, RTM) abort at real interrupts. */
const RDRAND = 1 << 30;
const HTT = 1 << 28;
const HLE = 1 << 4;
const RTM = 1 << 11;
const RDSEED = 1 << 18;
const RDPID = 1 << 22;

/** The real processor as one package, with one thread in each core. */
function cpuid({ tracee, process, cpu }: ProcessorThread): Outputs {
  const leaf = tracee.registers.readUInt32LE(registers.outputs.eax);
  const subleaf = tracee.registers.readUInt32LE(registers.outputs.ecx);
  const real = realCpuid(leaf, subleaf);
  const { eax, ebx, ecx, edx } = real;
  const cores = process.kernel.processSpec.cpus;
  const coreIdBits = 32 - Math.clz32(cores - 1);
  switch (leaf) {
    case 1:
      return { eax, ebx: (ebx & 0xffff) | (cores << 16) | (cpu << 24), ecx: ecx & ~RDRAND, edx: edx | HTT };
    case 4: // Intel's caches
      return eax === 0 ? real : { ...real, eax: (eax & 0x3ff_ffff) | ((cores - 1) << 26) };
    case 7:
      return subleaf === 0 ? { ...real, ebx: ebx & ~(HLE | RTM | RDSEED), ecx: ecx & ~RDPID } : real;
    case 0xb:
    case 0x1f:
    case 0x8000_0026: // The levels of the topology
      if (subleaf === 0) return { eax: 0, ebx: 1, ecx: 0x100, edx: cpu };
      if (subleaf === 1) return { eax: coreIdBits, ebx: cores, ecx: 0x201, edx: cpu };
      return { eax: 0, ebx: 0, ecx: subleaf & 0xff, edx: cpu };
    case 0x8000_0008: // AMD's count of cores
      return { ...real, ecx: (coreIdBits << 12) | (cores - 1) };
    case 0x8000_001e: // AMD's ids of core and node
      return { eax: cpu, ebx: cpu, ecx: 0, edx: 0 };
    default:
      return real;
  }
}

/** `void (int leaf, int subleaf, int outputs[4])` */
const cpuidFunction = code(
  '53 89f8 89f1 4889d7 0fa2', // push rbx; mov eax, edi; mov ecx, esi; mov rdi, rdx; cpuid
  '8907 895f04 894f08 89570c 5b c3', // store eax, ebx, ecx and edx at [rdi]; pop rbx; ret
);
const PROT_READ_WRITE_EXEC = 7;
const MAP_PRIVATE_ANONYMOUS = 0x22;
let callCpuid: ((leaf: number, subleaf: number, outputs: Uint32Array) => void) | undefined;

function realCpuid(leaf: number, subleaf: number): Outputs {
  if (callCpuid === undefined) {
    const { koffi, mmap } = libc();
    const page = mmap(0, cpuidFunction.length, PROT_READ_WRITE_EXEC, MAP_PRIVATE_ANONYMOUS, -1, 0);
    Buffer.from(koffi.view(page, cpuidFunction.length)).set(cpuidFunction);
    callCpuid = koffi.decode(page, koffi.proto('void', ['uint32', 'uint32', 'void *']));
  }
  const outputs = new Uint32Array(4);
  callCpuid(leaf, subleaf, outputs);
  const output = (index: number) => defined(outputs[index], 'an output of cpuid');
  return { eax: output(0), ebx: output(1), ecx: output(2), edx: output(3) };
}

/**
 * The offsets of `cpuid` in the code of one function. Its two bytes also occur inside other instructions, so the whole
 * function is decoded. A function with an invalid instruction contains data, and gives no offsets.
 */
export function findCpuid(functionCode: Buffer): readonly number[] {
  if (!functionCode.includes(cpuidBytes)) return [];
  const iced = loadDecoder();
  const decoder = new iced.Decoder(64, functionCode, iced.DecoderOptions.None);
  const instruction = new iced.Instruction();
  const offsets: number[] = [];
  try {
    while (decoder.canDecode) {
      decoder.decodeOut(instruction);
      if (instruction.isInvalid) return [];
      if (instruction.code === iced.Code.Cpuid) offsets.push(decoder.position - cpuidBytes.length);
    }
    return offsets;
  } finally {
    instruction.free();
    decoder.free();
  }
}
