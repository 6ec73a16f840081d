/** The registers of x86-64, and the memory and the flags that an instruction uses. */
import { createRequire } from 'node:module';
import type { Effects, InstructionKind } from './processor.ts';

export const registers = {
  size: 216,
  /** rdi, rsi, rdx, r10, r8, r9 */
  arguments: [112, 104, 96, 56, 72, 64],
  /** rax and orig_rax */
  nextCall: 80,
  currentCall: 120,
  result: 80,
  instruction: 128,
  flags: 144,
  stack: 152,
  /** rax, rsp and fs_base */
  setByClone: [80, 152, 168],
  /** r11, into which `syscall` copies the flags. */
  savedFlags: 48,
  /** The registers that `cpuid` and `rdtsc` write. */
  outputs: { eax: 80, ebx: 40, ecx: 88, edx: 96 },
} as const;

export function code(...instructions: readonly string[]): Buffer {
  return Buffer.from(instructions.join('').replaceAll(' ', ''), 'hex');
}

const lockPrefix = 0xf0;
const legacyPrefixes = new Set([lockPrefix, 0xf2, 0xf3, 0x26, 0x2e, 0x36, 0x3e, 0x64, 0x65, 0x66, 0x67]);
const isPrefix = (byte: number) => legacyPrefixes.has(byte) || (byte & 0xf0) === 0x40;

export function instructionKind(bytes: Uint8Array): InstructionKind {
  let index = 0;
  for (const byte of bytes) {
    if (byte === lockPrefix) return 'atomic';
    if (!isPrefix(byte)) break;
    index++;
  }
  const next = bytes[index + 1] ?? 0;
  switch (bytes[index]) {
    case 0x86: // xchg
    case 0x87:
      return next < 0xc0 ? 'atomic' : 'other';
    case 0xcc: // int3
    case 0xf1: // int1
      return 'breakpoint';
    case 0xcd: // int
      return next === 3 ? 'breakpoint' : 'other';
    case 0x9c:
      return 'pushFlags';
    case 0x0f:
      return next === 0x05 ? 'systemCall' : 'other';
    default:
      return 'other';
  }
}

let loaded: typeof import('iced-x86') | undefined;

/** Most runs decode nothing, so the first use loads the decoder. */
export function loadDecoder(): NonNullable<typeof loaded> {
  loaded ??= createRequire(import.meta.url)('iced-x86') as NonNullable<typeof loaded>;
  return loaded;
}

/** The offsets of rax, rcx, rdx, rbx, rsp, rbp, rsi, rdi and r8 to r15, which instructions number in this order. */
const numberedRegisters = [80, 88, 96, 40, 152, 32, 104, 112, 72, 64, 56, 48, 24, 16, 8, 0];
const fsBase = 168;
const gsBase = 176;
const arithmeticFlags = 0x8d5;

export function withoutArithmeticFlags(values: Buffer): string {
  const copy = Buffer.from(values);
  copy.writeUInt16LE(copy.readUInt16LE(registers.flags) & ~arithmeticFlags, registers.flags);
  return copy.toString('latin1');
}

export function effectsOf(bytes: Uint8Array, address: number): Effects {
  const { Decoder, DecoderOptions, InstructionInfoFactory, MemorySizeExt, Mnemonic, OpAccess, OpKind } = loadDecoder();
  const decoder = new Decoder(64, bytes, DecoderOptions.None);
  decoder.ip = BigInt(address);
  const instruction = decoder.decode();
  const factory = new InstructionInfoFactory();
  const info = factory.info(instruction);
  const used = info.usedMemory();
  const operands = used.map(({ segment, base, index, scale, displacement, memorySize, access }) => ({
    addressIn(values: Buffer) {
      const sum =
        registerValue(segment, values) + registerValue(base, values) + registerValue(index, values) * BigInt(scale);
      return Number(BigInt.asUintN(47, sum + displacement));
    },
    // A string instruction has no size.
    size: MemorySizeExt.size(memorySize) || 8,
    isRead: access !== OpAccess.Write && access !== OpAccess.CondWrite,
  }));
  const isAddition = [Mnemonic.Add, Mnemonic.Sub, Mnemonic.Inc, Mnemonic.Dec].includes(instruction.mnemonic);
  const effects = {
    operands,
    isIncrement: isAddition && instruction.op0Kind === OpKind.Memory,
    flagsRead: instruction.rflagsRead,
    flagsWritten: instruction.rflagsModified,
  };
  for (const object of [...used, info, factory, instruction, decoder]) object.free();
  return effects;
}

/** 0 for a register that adds nothing to an address. */
function registerValue(register: number, values: Buffer): bigint {
  const { Register } = loadDecoder();
  if (register === Register.FS) return values.readBigUInt64LE(fsBase);
  if (register === Register.GS) return values.readBigUInt64LE(gsBase);
  const wide = numberedRegisters[register - Register.RAX];
  const narrow = numberedRegisters[register - Register.EAX];
  if (wide !== undefined) return values.readBigUInt64LE(wide);
  return narrow === undefined ? 0n : BigInt(values.readUInt32LE(narrow));
}
