/** Unsigned big-endian integers, as keys and signatures encode them. */

export function numberOf(bytes: Uint8Array): bigint {
  return BigInt(`0x0${Buffer.from(bytes).toString('hex')}`);
}

export function bitLengthOf(value: bigint): number {
  return value.toString(2).length;
}

export function bigintToBytes(value: bigint, sizeBytes = Math.ceil(bitLengthOf(value) / 8)): Buffer {
  return Buffer.from(value.toString(16).padStart(2 * sizeBytes, '0'), 'hex');
}

/** The extended Euclidean algorithm. Undefined if the two numbers have a common factor. */
export function inverseOf(value: bigint, modulus: bigint): bigint | undefined {
  // Invariant: `factor * value` is congruent to `remainder`.
  let previous = { remainder: modulus, factor: 0n };
  let current = { remainder: value % modulus, factor: 1n };
  while (current.remainder > 1n) {
    const quotient = previous.remainder / current.remainder;
    const next = {
      remainder: previous.remainder % current.remainder,
      factor: previous.factor - quotient * current.factor,
    };
    previous = current;
    current = next;
  }
  return current.remainder === 1n ? (current.factor + modulus) % modulus : undefined;
}
