/** Randomized cryptography depends only on the seed, and real Node accepts its results. */
import { createECDH, createPrivateKey, createPublicKey, privateDecrypt, verify } from 'node:crypto';
import { expect, it } from 'vitest';
import { runAlone } from '../../support/single-program.ts';
import { expectSameOutput } from './compare.ts';

const run = (seed: number) => runAlone('test/support/fixtures/programs', 'public-keys.cjs', { seed });
const bytesOf = (hex: string) => Buffer.from(hex, 'hex');

function decrypt(
  key: string,
  options: { readonly padding?: number; readonly oaepLabel?: string },
  ciphertext: Buffer,
): string {
  const oaepLabel = bytesOf(options.oaepLabel ?? '');
  return privateDecrypt({ key, ...options, oaepLabel }, ciphertext).toString();
}

function expectValid(line: string): void {
  const { text, key, hash, options, signature, ciphertext, curve, ...rest } = JSON.parse(line);
  if (signature !== undefined)
    expect(verify(hash, Buffer.from(text), { key, ...options }, bytesOf(signature)), line).toBe(true);
  else if (ciphertext !== undefined) expect(decrypt(key, options, bytesOf(ciphertext)), line).toBe(text);
  else if (curve !== undefined) {
    const ecdh = createECDH(curve);
    ecdh.setPrivateKey(rest.scalar, 'hex');
    expect(ecdh.getPublicKey('hex', 'compressed')).toBe(rest.point);
  } else {
    const { asymmetricKeyType: type, asymmetricKeyDetails } = createPrivateKey(key);
    const publicKey = createPublicKey(key).export({ format: 'jwk' });
    expect({ type, modulusLength: asymmetricKeyDetails?.modulusLength, publicKey }).toEqual(rest);
  }
}

it('makes valid keys, signatures and ciphertexts from the seed', () => {
  const { lines, result } = run(1);
  expect(result).toMatchObject({ findings: [], warnings: [] });
  expect(lines).toHaveLength(126);
  lines.forEach(expectValid);
  expect(run(1).lines).toEqual(lines);
  expect(run(2).lines.filter((line) => lines.includes(line))).toEqual([]);
});

it('rejects invalid arguments as real Node does', () => {
  const source = `const crypto = require('node:crypto');
    const { privateKey: key, publicKey } = crypto.generateKeyPairSync('ec', { namedCurve: 'P-256' });
    const data = Buffer.alloc(1);
    const ecdsa = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' };
    const signWith = (part, given) =>
      crypto.subtle.generateKey(ecdsa, false, ['sign']).then((pair) => crypto.subtle.sign(ecdsa, pair[part], given));
    require('./checks.cjs')({
      hash: () => crypto.sign('none', data, key),
      stream: () => crypto.createSign('none'),
      key: () => crypto.sign('sha256', data, publicKey),
      data: () => crypto.sign('sha256', 1, key),
      callback: () => crypto.sign('sha256', data, key, 1),
      encoding: () => crypto.createSign('sha256').sign({ key, dsaEncoding: 'none' }),
      curve: () => crypto.generateKeyPairSync('ec', { namedCurve: 'none' }),
      'no callback': () => crypto.generateKeyPair('ed25519'),
      encrypt: () => crypto.publicEncrypt(publicKey, data),
      'web key': () => signWith('publicKey', data),
      'web data': () => signWith('privateKey', 'text'),
      'no arguments': () => crypto.subtle.sign(),
      'web pair of octets': () => crypto.subtle.generateKey('X25519', false, ['deriveBits']),
      'web pair': () => crypto.subtle.generateKey(ecdsa, false, ['sign']),
    });`;
  expectSameOutput('main.cjs', { files: { 'main.cjs': source } });
});
