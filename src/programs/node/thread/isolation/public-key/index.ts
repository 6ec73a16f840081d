/**
 * Key pairs, signatures and encryption for a public key, with randomness from the seed. OpenSSL's own generator cannot be
 * seeded. So the real call goes first: it checks the arguments, and decides when the result arrives. Then a seeded result
 * replaces the real one. For rare algorithms the real result stays, with a warning.
 */
import type { Hash, KeyObject } from 'node:crypto';
import { defined } from '../../../../../base/assert.ts';
import {
  beforeBindingUse,
  binding,
  internal,
  type NodeInternal,
  replace,
  simulatorOneWay,
  whenLoaded,
} from '../../system.ts';
import { warnOnUse } from '../warnings.ts';
import { curveNamed, reseedEcdh, seededEcKey, seededOctetKey, signEcdsa } from './curves.ts';
import { digestOf, keyObjectOf, nodeCrypto } from './node-crypto.ts';
import { numberOf } from './numbers.ts';
import { encryptOaep, encryptPkcs1, seededRsaKey, signPss } from './rsa.ts';

const warning = (action: string, advice: string) =>
  `${action} with real randomness, so runs with the same seed may differ; ${advice}`;

const warnings = {
  key: warning('generates a key pair or a prime', 'load a fixed key instead'),
  signature: warning('signs', 'use a key of the type rsa or ed25519, or one on the curve P-256'),
  encapsulation: warning('encapsulates a key', 'use a fixed secret key in tests'),
  export: warning('encrypts a private key', 'export the key without `cipher` in tests'),
};

export function installPublicKeyCrypto(): void {
  beforeBindingUse('crypto', () => warnAboutOpenSsl(binding('crypto')));
  whenLoaded('internal/crypto/keygen', replaceKeyPairs);
  whenLoaded('internal/crypto/diffiehellman', replaceEcdh);
  whenLoaded('internal/crypto/sig', replaceSignatures);
  whenLoaded('internal/crypto/sig', replaceSignStreams);
  whenLoaded('internal/crypto/cipher', replaceEncryption);
  whenLoaded('internal/crypto/webcrypto', ({ SubtleCrypto }) => replaceWebCrypto(SubtleCrypto.prototype));
}

function warnAboutOpenSsl(crypto: NodeInternal): void {
  warnOnUse(crypto, ['RandomPrimeJob'], warnings.key);
  warnOnUse(crypto, ['DiffieHellman'], warnings.key, ([sizeOrPrime]) => typeof sizeOrPrime === 'number');
  for (const name of ['DiffieHellman', 'DiffieHellmanGroup'])
    warnOnUse(crypto[name].prototype, ['generateKeys'], warnings.key);
  warnOnUse(crypto, ['KEMEncapsulateJob'], warnings.encapsulation);
  warnOnUse(
    crypto.KeyObjectHandle.prototype,
    ['export'],
    warnings.export,
    ([, , cipher]) => typeof cipher === 'string',
  );
}

/** Undefined, and a warning, if tutti cannot make this kind of key. */
function seededKey(type: string, options: NodeInternal = {}): KeyObject | undefined {
  const { namedCurve, paramEncoding, modulusLength, publicExponent } = options;
  if (type === 'rsa') return seededRsaKey(modulusLength, BigInt(publicExponent ?? 0x10001));
  const curve = type === 'ec' && paramEncoding !== 'explicit' ? curveNamed(namedCurve) : undefined;
  const key = curve === undefined ? seededOctetKey(type) : seededEcKey(curve);
  if (key === undefined) simulatorOneWay.process.warn(warnings.key);
  return key;
}

/** Undefined if the real signature stays: it has no randomness, or tutti cannot make it. */
function seededSignature(
  key: KeyObject,
  hash: string,
  digest: () => Buffer,
  options: NodeInternal,
): Buffer | undefined {
  const type = key.asymmetricKeyType;
  if (type === 'ed25519' || type === 'ed448') return undefined;
  if (type === 'rsa') {
    const isPss = options.padding === nodeCrypto().constants.RSA_PKCS1_PSS_PADDING;
    return isPss ? signPss(key, hash, digest(), options.saltLength) : undefined;
  }
  const curve = type === 'ec' ? curveNamed(key.asymmetricKeyDetails?.namedCurve) : undefined;
  if (curve !== undefined) return signEcdsa(curve, key, digest(), options.dsaEncoding);
  simulatorOneWay.process.warn(warnings.signature);
  return undefined;
}

type Call = (...args: NodeInternal[]) => NodeInternal;

/** `call` gets the real function, bound to its receiver. A proxy keeps properties such as those for `promisify`. */
function wrap(
  owner: NodeInternal,
  name: string,
  call: (real: Call, args: NodeInternal[], self: NodeInternal) => unknown,
): void {
  const apply = (real: Call, self: unknown, args: unknown[]) => call(real.bind(self), args, self);
  replace(owner, { [name]: new Proxy(owner[name], { apply }) });
}

/** A copy, because the program may reuse its buffer while a call is pending. */
function copyOf(data: NodeInternal, encoding?: string): Buffer {
  if (typeof data === 'string') return Buffer.from(data, encoding === 'buffer' ? 'utf8' : (encoding as BufferEncoding));
  return Buffer.from(new Uint8Array(data?.buffer ?? data, data?.byteOffset, data?.byteLength));
}

/** Calls a function that ends with a callback, and replaces the results after a success. */
function withResults(real: Call, args: NodeInternal[], replaced: (...results: NodeInternal[]) => unknown[]): void {
  const callback = args.at(-1);
  function onDone(this: unknown, error: unknown, ...results: unknown[]): void {
    callback.call(this, error, ...(error ? results : replaced(...results)));
  }
  real(...(typeof callback === 'function' ? args.with(-1, onDone) : args));
}

function replaceKeyPairs(keygen: NodeInternal): void {
  const encoded = (key: KeyObject, encoding: NodeInternal) => (encoding ? key.export(encoding) : key);
  const seededPair = (type: string, options: NodeInternal) => {
    const key = seededKey(type, options);
    if (key === undefined) return undefined;
    return {
      publicKey: encoded(nodeCrypto().createPublicKey(key), options?.publicKeyEncoding),
      privateKey: encoded(key, options?.privateKeyEncoding),
    };
  };
  wrap(keygen, 'generateKeyPairSync', (real, [type, options]) => {
    const pair = real(type, options);
    return seededPair(type, options) ?? pair;
  });
  wrap(keygen, 'generateKeyPair', (real, args) =>
    withResults(real, args, (...keys) => {
      const pair = seededPair(args[0], args[1]);
      return pair === undefined ? keys : [pair.publicKey, pair.privateKey];
    }),
  );
}

function replaceEcdh({ ECDH }: NodeInternal): void {
  wrap(ECDH.prototype, 'generateKeys', (real, args, ecdh) => {
    real(...args);
    reseedEcdh(ecdh);
    return ecdh.getPublicKey(...args);
  });
}

function replaceSignatures(sig: NodeInternal): void {
  wrap(sig, 'signOneShot', (real, args) => {
    const [algorithm, data, options, callback] = args;
    const hash = algorithm ?? 'sha256';
    let message: Buffer;
    const seeded = (signature: Buffer) =>
      seededSignature(keyObjectOf(options, 'createPrivateKey'), hash, () => digestOf(hash, message), options) ??
      signature;
    const result = callback === undefined ? real(...args) : withResults(real, args, (signature) => [seeded(signature)]);
    message = copyOf(data);
    return result && seeded(result);
  });
}

/** A `Sign` does not reveal its digest, so a `Hash` gets the same data. */
function replaceSignStreams({ Sign }: NodeInternal): void {
  const { kHandle } = internal('internal/crypto/util');
  const handles = binding('crypto').Sign.prototype;
  const streams = new WeakMap<object, { readonly name: string; readonly hash: Hash }>();
  wrap(handles, 'init', (real, [algorithm], handle) => {
    real(algorithm);
    // Only `Sign` knows this old name.
    const name = algorithm.replace(/^dss1$/i, 'sha1');
    streams.set(handle, { name, hash: nodeCrypto().createHash(name) });
  });
  wrap(handles, 'update', (real, [data, encoding], handle) => {
    real(data, encoding);
    streams.get(handle)?.hash.update(data, encoding);
  });
  wrap(Sign.prototype, 'sign', (real, [options, encoding], sign) => {
    const signature = real(options, encoding);
    const { name, hash } = defined(streams.get(sign[kHandle]), 'the hash of a signature');
    const seeded = seededSignature(keyObjectOf(options, 'createPrivateKey'), name, () => hash.digest(), options);
    if (seeded === undefined) return signature;
    return typeof signature === 'string' ? seeded.toString(encoding) : seeded;
  });
}

function replaceEncryption(cipher: NodeInternal): void {
  wrap(cipher, 'publicEncrypt', (real, [options, data]) => {
    const encrypted = real(options, data);
    const { padding, encoding, oaepHash = 'sha1', mgf1Hash, oaepLabel = '' } = options;
    const { RSA_NO_PADDING, RSA_PKCS1_PADDING } = nodeCrypto().constants;
    if (padding === RSA_NO_PADDING) return encrypted;
    const key = keyObjectOf(options, 'createPublicKey');
    const message = copyOf(data, encoding);
    if (padding === RSA_PKCS1_PADDING) return encryptPkcs1(key, message);
    return encryptOaep(key, message, { hash: oaepHash, maskHash: mgf1Hash, label: copyOf(oaepLabel, encoding) });
  });
}

function replaceWebCrypto(subtle: NodeInternal): void {
  const { exportKey, importKey } = subtle;
  wrap(subtle, 'generateKey', async (real, args, self) => {
    const pair = await real(...args);
    if (pair.privateKey === undefined) return pair;
    const key = seededWebKey(pair.privateKey.algorithm);
    if (key === undefined) return pair;
    const imported = (type: 'spki' | 'pkcs8', seeded: KeyObject, { algorithm, extractable, usages }: NodeInternal) =>
      importKey.call(self, type, seeded.export({ format: 'der', type }), algorithm, extractable, usages);
    const publicKey = await imported('spki', nodeCrypto().createPublicKey(key), pair.publicKey);
    return Object.assign(pair, { publicKey, privateKey: await imported('pkcs8', key, pair.privateKey) });
  });
  wrap(subtle, 'sign', (real, args) => {
    const [algorithm, key, data] = args;
    if (key?.type !== 'private') return real(...args);
    return withMessage(real(...args), data, (message) => webSignature(algorithm, key, message));
  });
  wrap(subtle, 'encrypt', (real, args) => {
    const [algorithm, key, data] = args;
    if (key?.algorithm?.name !== 'RSA-OAEP') return real(...args);
    return withMessage(real(...args), data, (message) => webCiphertext(algorithm, key, message));
  });
  wrap(subtle, 'wrapKey', (real, args, self) => {
    const [format, wrapped, key, algorithm] = args;
    if (key?.algorithm?.name !== 'RSA-OAEP') return real(...args);
    return real(...args).then(async () => {
      const exported = await exportKey.call(self, format, wrapped);
      return arrayBufferOf(
        webCiphertext(algorithm, key, copyOf(format === 'jwk' ? JSON.stringify(exported) : exported)),
      );
    });
  });
}

function seededWebKey({ name, namedCurve, modulusLength, publicExponent }: NodeInternal): KeyObject | undefined {
  if (name.startsWith('RSA')) return seededKey('rsa', { modulusLength, publicExponent: numberOf(publicExponent) });
  return seededKey(namedCurve === undefined ? name.toLowerCase() : 'ec', { namedCurve });
}

async function withMessage(real: Promise<ArrayBuffer>, data: unknown, seeded: (message: Buffer) => Buffer | undefined) {
  const { isAnyArrayBuffer, isArrayBufferView } = internal('internal/util/types');
  if (!isAnyArrayBuffer(data) && !isArrayBufferView(data)) return real;
  const message = copyOf(data);
  const result = await real;
  const replaced = seeded(message);
  return replaced === undefined ? result : arrayBufferOf(replaced);
}

const arrayBufferOf = (bytes: Buffer): ArrayBuffer => new Uint8Array(bytes).buffer;

function webSignature(algorithm: NodeInternal, key: NodeInternal, message: Buffer): Buffer | undefined {
  // An RSA key has its hash. For ECDSA, each call names one.
  const given = key.algorithm.hash ?? algorithm.hash;
  const hash = given?.name ?? given;
  const padding = key.algorithm.name === 'RSA-PSS' ? nodeCrypto().constants.RSA_PKCS1_PSS_PADDING : undefined;
  const options = { padding, saltLength: Number(algorithm.saltLength), dsaEncoding: 'ieee-p1363' };
  return seededSignature(keyObjectOf(key, 'createPrivateKey'), hash, () => digestOf(hash, message), options);
}

function webCiphertext({ label = '' }: NodeInternal, key: NodeInternal, message: Buffer): Buffer {
  const options = { hash: key.algorithm.hash.name, label: copyOf(label) };
  return encryptOaep(keyObjectOf(key, 'createPublicKey'), message, options);
}
