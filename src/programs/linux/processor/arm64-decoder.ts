/** Decodes the loads and stores of A64 (Arm Architecture Reference Manual, C4.1, "Loads and Stores"). */
import type { Effects, InstructionKind } from './processor.ts';

export const instructionBytes = 4;
/** As a base it means the stack pointer, which follows x30 in the registers. */
export const zeroRegister = 31;

/** 0, which is undefined, if the address of `bytes` was bad. */
export function instructionWordOf(bytes: Buffer): number {
  return bytes.length < instructionBytes ? 0 : bytes.readUInt32LE(0);
}

export function field(word: number, low: number, count: number): number {
  return (word >>> low) & ((1 << count) - 1);
}

function signedField(word: number, low: number, count: number): number {
  return (word << (32 - low - count)) >> (32 - count);
}

export function matches(word: number, mask: number, value: number): boolean {
  return (word & mask) >>> 0 === value;
}

/** A pair has registers of 32 or 64 bits. With a smaller size, the same bits mean `casp`. */
const isExclusive = (word: number) =>
  matches(word, 0x3fa0_0000, 0x0800_0000) || matches(word, 0xbfa0_0000, 0x8820_0000);
export const isLoadExclusive = (word: number) => isExclusive(word) && field(word, 22, 1) === 1;
export const isStoreExclusive = (word: number) => isExclusive(word) && field(word, 22, 1) === 0;

const isCompareAndSwap = (word: number) => matches(word, 0x3f20_0000, 0x0820_0000) && !isExclusive(word);
/** `ldadd`, `swp` and their like. `ldapr` shares their encoding, but only loads. */
const isAtomicOperation = (word: number) => matches(word, 0x3f20_0c00, 0x3820_0000) && field(word, 12, 4) <= 8;

export function instructionKind(bytes: Buffer): InstructionKind {
  const word = instructionWordOf(bytes);
  if (isLoadExclusive(word) || isCompareAndSwap(word) || isAtomicOperation(word)) return 'atomic';
  if (matches(word, 0xffe0_001f, 0xd420_0000)) return 'breakpoint';
  return matches(word, 0xffe0_001f, 0xd400_0001) ? 'systemCall' : 'other';
}

export function registerValue(values: Buffer, register: number): bigint {
  return register === zeroRegister ? 0n : values.readBigUInt64LE(8 * register);
}

/** The processor ignores the top byte of an address. */
export function baseOf(word: number, values: Buffer, offset = 0n): number {
  return Number(BigInt.asUintN(52, values.readBigUInt64LE(8 * field(word, 5, 5)) + offset));
}

/** A store counts as a read, and some sizes are too large. Both can only prevent the proof of a cycle. */
export function effectsOf(bytes: Buffer, address: number): Effects {
  const word = instructionWordOf(bytes);
  const isLoadOrStore = matches(word, 0x0a00_0000, 0x0800_0000);
  return {
    operands: isLoadOrStore ? [{ ...operandOf(word, address), isRead: true }] : [],
    // `stadd`
    isIncrement: isAtomicOperation(word) && field(word, 12, 4) === 0 && field(word, 0, 5) === zeroRegister,
    flagsRead: 0,
    flagsWritten: 0,
  };
}

function operandOf(word: number, address: number): { addressIn(values: Buffer): number; size: number } {
  const fromBase = (offset: number, size: number) => ({
    addressIn: (values: Buffer) => baseOf(word, values, BigInt(offset)),
    size,
  });
  const sizeBits = field(word, 30, 2);
  const isVector = field(word, 26, 1) === 1;
  // Exclusives, `cas` and `ldar`, or up to four vectors.
  if (matches(word, 0x3a00_0000, 0x0800_0000)) return fromBase(0, isVector ? 64 : 16);
  // A literal.
  if (matches(word, 0x3b00_0000, 0x1800_0000))
    return { addressIn: () => address + instructionBytes * signedField(word, 5, 19), size: 16 };
  // A pair. A post-indexed access adds its offset afterwards.
  if (matches(word, 0x3a00_0000, 0x2800_0000)) {
    const size = 4 << (isVector ? sizeBits : sizeBits >> 1);
    return fromBase(field(word, 23, 2) === 1 ? 0 : size * signedField(word, 15, 7), 2 * size);
  }
  const size = isVector && field(word, 23, 1) === 1 ? 16 : 1 << sizeBits;
  if (matches(word, 0x3b00_0000, 0x3900_0000)) return fromBase(size * field(word, 10, 12), size);
  const mode = field(word, 10, 2);
  if (field(word, 21, 1) === 0) return fromBase(mode === 1 ? 0 : signedField(word, 12, 9), size);
  if (mode !== 2) return fromBase(0, size);
  // The offset is a register of 32 or 64 bits, signed or not.
  const extend = field(word, 15, 1) === 1 ? BigInt.asIntN : BigInt.asUintN;
  const bits = field(word, 13, 1) === 1 ? 64 : 32;
  const scale = BigInt(field(word, 12, 1) === 1 ? size : 1);
  return {
    addressIn: (values) => baseOf(word, values, scale * extend(bits, registerValue(values, field(word, 16, 5)))),
    size,
  };
}
