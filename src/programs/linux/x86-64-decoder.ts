/** The memory and the flags that an instruction uses. */
import { createRequire } from 'node:module';
import { registers } from './x86-64.ts';

let loaded: typeof import('iced-x86') | undefined;

/** Most runs decode nothing, so the first use loads the decoder. */
export function loadDecoder(): NonNullable<typeof loaded> {
  loaded ??= createRequire(import.meta.url)('iced-x86') as NonNullable<typeof loaded>;
  return loaded;
}

export interface Effects {
  readonly operands: readonly { addressIn(values: Buffer): number; readonly size: number; readonly isRead: boolean }[];
  /** It adds to its only operand in memory, and copies the sum to no register. */
  readonly isIncrement: boolean;
  /** Sets of bits. */
  readonly flagsRead: number;
  readonly flagsWritten: number;
}

/** The offsets of rax, rcx, rdx, rbx, rsp, rbp, rsi, rdi and r8 to r15, which instructions number in this order. */
const numberedRegisters = [80, 88, 96, 40, 152, 32, 104, 112, 72, 64, 56, 48, 24, 16, 8, 0];
const gsBase = 176;
const arithmeticFlags = 0x8d5;

/** The registers as a string, without the flags that arithmetic sets. */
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
  if (register === Register.FS) return values.readBigUInt64LE(registers.threadPointer);
  if (register === Register.GS) return values.readBigUInt64LE(gsBase);
  const [wide, narrow] = [Register.RAX, Register.EAX].map((first) => numberedRegisters[register - first]);
  if (wide !== undefined) return values.readBigUInt64LE(wide);
  return narrow === undefined ? 0n : BigInt(values.readUInt32LE(narrow));
}
