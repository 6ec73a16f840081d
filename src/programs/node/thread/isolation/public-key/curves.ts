/** Seeded keys on elliptic curves, and ECDSA (FIPS 186-5, 6.4.1). OpenSSL multiplies the points. */
import type { ECDH, KeyObject } from 'node:crypto';
import { defined } from '../../../../../base/assert.ts';
import { seededBytes } from '../random.ts';
import { nodeCrypto } from './node-crypto.ts';
import { bigintToBytes, bitLengthOf, inverseOf, numberOf } from './numbers.ts';

interface Curve {
  /** In OpenSSL. */
  readonly name: string;
  /** In a JSON Web Key. */
  readonly crv: string;
  /** Of the base point (SEC 2). */
  readonly order: bigint;
}

const curves: readonly Curve[] = [
  { name: 'prime256v1', crv: 'P-256', order: 0xffffffff00000000ffffffffffffffffbce6faada7179e84f3b9cac2fc632551n },
  { name: 'secp256k1', crv: 'secp256k1', order: 0xfffffffffffffffffffffffffffffffebaaedce6af48a03bbfd25e8cd0364141n },
  {
    name: 'secp384r1',
    crv: 'P-384',
    order: 0xffffffffffffffffffffffffffffffffffffffffffffffffc7634d81f4372ddf581a0db248b0a77aecec196accc52973n,
  },
  {
    name: 'secp521r1',
    crv: 'P-521',
    order:
      0x1fffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffa51868783bf2f966b7fcc0148f709a5d03bb5c9b8899c47aebb6fb71e91386409n,
  },
];

export function curveNamed(name: string | undefined): Curve | undefined {
  return curves.find((curve) => name === curve.name || name === curve.crv);
}

/** Replaces the key that `ecdh` has generated, on any curve. */
export function reseedEcdh(ecdh: Pick<ECDH, 'getPublicKey' | 'setPrivateKey'>): void {
  const sizeBytes = (ecdh.getPublicKey().length - 1) / 2;
  for (let scalar = numberOf(seededBytes(sizeBytes)); scalar > 0n; scalar >>= 1n) {
    try {
      ecdh.setPrivateKey(bigintToBytes(scalar));
      return;
    } catch {
      // The scalar is not below the order of the curve.
    }
  }
}

/** A seeded scalar, and its multiple of the base point. */
function seededPoint({ name, order }: Curve) {
  const sizeBytes = bigintToBytes(order).length;
  // The further bytes make the bias of the remainder negligible.
  const scalar = 1n + (numberOf(seededBytes(sizeBytes + 8)) % (order - 1n));
  const ecdh = nodeCrypto().createECDH(name);
  ecdh.setPrivateKey(bigintToBytes(scalar));
  const point = ecdh.getPublicKey();
  return { scalar, x: point.subarray(1, 1 + sizeBytes), y: point.subarray(1 + sizeBytes) };
}

export function seededEcKey(curve: Curve): KeyObject {
  const { scalar, x, y } = seededPoint(curve);
  const d = bigintToBytes(scalar, x.length).toString('base64url');
  const key = { kty: 'EC', crv: curve.crv, d, x: x.toString('base64url'), y: y.toString('base64url') };
  return nodeCrypto().createPrivateKey({ format: 'jwk', key });
}

/** A private key of these types is a string of random bytes, after this header of PKCS #8 (RFC 8410). */
const octetKeys: Readonly<Record<string, { readonly header: string; readonly sizeBytes: number }>> = {
  x25519: { header: '302e020100300506032b656e04220420', sizeBytes: 32 },
  x448: { header: '3046020100300506032b656f043a0438', sizeBytes: 56 },
  ed25519: { header: '302e020100300506032b657004220420', sizeBytes: 32 },
  ed448: { header: '3047020100300506032b6571043b0439', sizeBytes: 57 },
};

/** Undefined for other types. */
export function seededOctetKey(type: string): KeyObject | undefined {
  const form = octetKeys[type];
  if (form === undefined) return undefined;
  const key = Buffer.concat([Buffer.from(form.header, 'hex'), seededBytes(form.sizeBytes)]);
  return nodeCrypto().createPrivateKey({ format: 'der', type: 'pkcs8', key });
}

export function signEcdsa(curve: Curve, key: KeyObject, digest: Buffer, encoding: string): Buffer {
  const { order } = curve;
  const secret = numberOf(Buffer.from(defined(key.export({ format: 'jwk' }).d, 'the private key'), 'base64url'));
  const excessBits = Math.max(0, 8 * digest.length - bitLengthOf(order));
  const message = numberOf(digest) >> BigInt(excessBits);
  const { scalar: nonce, x } = seededPoint(curve);
  const r = numberOf(x) % order;
  const s = (defined(inverseOf(nonce, order), 'the inverse of the nonce') * (message + r * secret)) % order;
  if (encoding === 'ieee-p1363') return Buffer.concat([bigintToBytes(r, x.length), bigintToBytes(s, x.length)]);
  return derElement(0x30, Buffer.concat([derInteger(r), derInteger(s)]));
}

/** The first bit is the sign. */
function derInteger(value: bigint): Buffer {
  return derElement(0x02, bigintToBytes(value, Math.ceil((bitLengthOf(value) + 1) / 8)));
}

/** For up to 255 bytes. */
function derElement(tag: number, content: Buffer): Buffer {
  const length = content.length < 0x80 ? [content.length] : [0x81, content.length];
  return Buffer.concat([Buffer.of(tag, ...length), content]);
}
