/** Seeded RSA keys, and the randomized paddings of RFC 8017. OpenSSL tests the primes, and computes the powers. */
import type { KeyObject } from 'node:crypto';
import { defined } from '../../../../../base/assert.ts';
import { seededBytes } from '../random.ts';
import { digestOf, nodeCrypto } from './node-crypto.ts';
import { bigintToBytes, inverseOf, numberOf } from './numbers.ts';

export function seededRsaKey(modulusBits: number, e: bigint): KeyObject {
  const p = seededPrime(Math.ceil(modulusBits / 2), e);
  const q = seededPrime(Math.floor(modulusBits / 2), e);
  const d = defined(inverseOf(e, (p - 1n) * (q - 1n)), 'the private exponent');
  const qi = defined(inverseOf(q, p), 'the inverse of a prime');
  const numbers = Object.entries({ n: p * q, e, d, p, q, dp: d % (p - 1n), dq: d % (q - 1n), qi });
  const fields = Object.fromEntries(numbers.map(([name, value]) => [name, bigintToBytes(value).toString('base64url')]));
  return nodeCrypto().createPrivateKey({ format: 'jwk', key: { kty: 'RSA', ...fields } });
}

/** The two highest bits are set, so that a product of two primes has all its bits. */
function seededPrime(bits: number, exponent: bigint): bigint {
  const setBits = (3n << BigInt(bits - 2)) | 1n;
  for (;;) {
    const candidate = BigInt.asUintN(bits, numberOf(seededBytes(Math.ceil(bits / 8)))) | setBits;
    if (inverseOf(candidate - 1n, exponent) !== undefined && nodeCrypto().checkPrimeSync(candidate)) return candidate;
  }
}

/** Section 9.1.1. A negative `saltLength` is one of OpenSSL's constants. */
export function signPss(key: KeyObject, hash: string, digest: Buffer, saltLength: number | undefined): Buffer {
  const { constants, privateEncrypt } = nodeCrypto();
  const encodedBits = modulusBitsOf(key) - 1;
  const blockBytes = Math.ceil(encodedBits / 8) - digest.length - 1;
  const wanted = saltLength === constants.RSA_PSS_SALTLEN_DIGEST ? digest.length : saltLength;
  const salt = seededBytes(wanted === undefined || wanted < 0 ? blockBytes - 1 : wanted);
  const salted = digestOf(hash, Buffer.concat([Buffer.alloc(8), digest, salt]));
  const block = masked(Buffer.concat([Buffer.alloc(blockBytes - salt.length - 1), Buffer.of(1), salt]), hash, salted);
  const encoded = BigInt.asUintN(encodedBits, numberOf(Buffer.concat([block, salted, Buffer.of(0xbc)])));
  return privateEncrypt({ key, padding: constants.RSA_NO_PADDING }, bigintToBytes(encoded, modulusBytesOf(key)));
}

interface OaepOptions {
  readonly hash: string;
  readonly maskHash?: string | undefined;
  readonly label: Buffer;
}

/** Section 7.1.1. */
export function encryptOaep(key: KeyObject, message: Buffer, { hash, maskHash = hash, label }: OaepOptions): Buffer {
  const labelDigest = digestOf(hash, label);
  const seed = seededBytes(labelDigest.length);
  const zeros = Buffer.alloc(modulusBytesOf(key) - message.length - 2 * seed.length - 2);
  const block = masked(Buffer.concat([labelDigest, zeros, Buffer.of(1), message]), maskHash, seed);
  return encrypt(key, [Buffer.of(0), masked(seed, maskHash, block), block]);
}

/** Section 7.2.1. */
export function encryptPkcs1(key: KeyObject, message: Buffer): Buffer {
  const padding = seededBytes(modulusBytesOf(key) - message.length - 3).map((byte) => byte || 1);
  return encrypt(key, [Buffer.of(0, 2), padding, Buffer.of(0), message]);
}

function encrypt(key: KeyObject, parts: readonly Uint8Array[]): Buffer {
  const { constants, publicEncrypt } = nodeCrypto();
  return publicEncrypt({ key, padding: constants.RSA_NO_PADDING }, Buffer.concat(parts));
}

/** Applies the mask of MGF1 (appendix B.2.1). */
function masked(bytes: Uint8Array, hash: string, seed: Uint8Array): Uint8Array {
  let mask = Buffer.alloc(0);
  for (let counter = 0n; mask.length < bytes.length; counter++)
    mask = Buffer.concat([mask, digestOf(hash, Buffer.concat([seed, bigintToBytes(counter, 4)]))]);
  return bytes.map((byte, index) => byte ^ mask.readUInt8(index));
}

const modulusBitsOf = (key: KeyObject): number => defined(key.asymmetricKeyDetails?.modulusLength, 'the size of a key');
const modulusBytesOf = (key: KeyObject): number => Math.ceil(modulusBitsOf(key) / 8);
