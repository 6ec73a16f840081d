/**
 * Randomness from the seed of the process: `Math.random`, random bytes and secret keys. OpenSSL's own generator cannot
 * be seeded, so key pairs, primes and randomized signatures stay real and cause a warning.
 */
import { queueWork } from '../event-loop.ts';
import {
  beforeBindingUse,
  binding,
  internal,
  type NodeInternal,
  processSpec,
  replace,
  simulatorOneWay,
  whenLoaded,
} from '../system.ts';
import { warnOnUse } from './warnings.ts';

/** PractRand's sfc32. With its 128 bits of state, the sequences of two processes do not overlap. */
function generator(stream: number): () => number {
  let a = stream;
  let b = processSpec.seed | 0;
  let c = (processSpec.seed / 2 ** 32) | 0;
  let counter = 1;
  const next = () => {
    const result = (a + b + counter) | 0;
    counter = (counter + 1) | 0;
    a = b ^ (b >>> 9);
    b = (c + (c << 3)) | 0;
    c = (((c << 21) | (c >>> 11)) + result) | 0;
    return result >>> 0;
  };
  for (let round = 0; round < 15; round++) next();
  return next;
}

let nextForMath: () => number;
let nextForBytes: () => number;

export function installRandomness(): void {
  nextForMath = generator(1);
  nextForBytes = generator(2);
  beforeBindingUse('crypto', () => {
    replaceJobs(binding('crypto'));
    warnAboutOpenSsl(binding('crypto'));
  });
  whenLoaded('internal/crypto/random', checkSeeding);
  whenLoaded('internal/crypto/webcrypto', ({ SubtleCrypto }) => replaceWebKeys(SubtleCrypto.prototype));
}

export function seedMath(global: typeof globalThis): void {
  replace(global.Math, { random: () => ((nextForMath() >>> 11) * 2 ** 32 + nextForMath()) / 2 ** 53 });
}

function fill(bytes: Uint8Array): Uint8Array {
  for (let index = 0; index < bytes.length; index++) bytes[index] = nextForBytes();
  return bytes;
}

function fillRange(target: NodeInternal, offset: number, size: number): void {
  fill(new Uint8Array(target.buffer ?? target, (target.byteOffset ?? 0) + offset, size));
}

/** Even a minor release of Node may take its random bytes from a new function of the binding. */
function checkSeeding({ randomFillSync }: NodeInternal): void {
  const seeded = nextForBytes;
  nextForBytes = () => 1;
  const sample: Uint8Array = randomFillSync(new Uint8Array(16));
  nextForBytes = seeded;
  if (sample.every((byte) => byte === 1)) return;
  simulatorOneWay.process.warn(
    `gets real random bytes, because tutti cannot seed them on Node ${process.version}; use an older Node`,
  );
}

function replaceJobs(crypto: NodeInternal): void {
  const { kCryptoJobSync, kCryptoJobAsync } = crypto;
  const replaceJob = (name: string, compute: (...args: NodeInternal[]) => unknown) => {
    const construct = (Job: NodeInternal, [mode, ...args]: unknown[]) => {
      if (mode === kCryptoJobSync) return { run: () => [undefined, compute(...args)] };
      if (mode !== kCryptoJobAsync) return new Job(mode, ...args);
      const job: NodeInternal = { run: () => queueWork('crypto', () => job.ondone(undefined, compute(...args))) };
      return job;
    };
    crypto[name] = new Proxy(crypto[name], { construct });
  };
  replaceJob('RandomBytesJob', fillRange);
  // Recent releases of Node 24 fill synchronously without a job.
  crypto.randomFillSync &&= fillRange;
  replaceJob('SecretKeyGenJob', (bits) => {
    const handle = new crypto.KeyObjectHandle();
    handle.init(crypto.kKeyTypeSecret, fill(new Uint8Array(bits >>> 3)));
    return handle;
  });
}

/** Newer versions of Node make the whole `CryptoKey` in C++. The real key gives the parameters for a seeded one. */
function replaceWebKeys(subtle: NodeInternal): void {
  if (binding('crypto').kCryptoJobWebCrypto === undefined) return;
  const { generateKey, importKey } = subtle;
  replace(subtle, {
    async generateKey(...args: unknown[]) {
      const key = await generateKey.apply(this, args);
      if (key.type !== 'secret') return key;
      const bytes = fill(new Uint8Array(Math.ceil((key.algorithm.length ?? 256) / 8)));
      const format = /^(?:HMAC|AES-(?!OCB))/.test(key.algorithm.name) ? 'raw' : 'raw-secret';
      return importKey.call(this, format, bytes, key.algorithm, key.extractable, key.usages);
    },
  });
}

function warnAboutOpenSsl(crypto: NodeInternal): void {
  const warning = (action: string, advice: string) => `${action}, so runs with the same seed may differ; ${advice}`;
  const keys = warning('generates a key pair or a prime with real randomness', 'load a fixed key instead');
  const keyJobs = Object.keys(crypto).filter((name) => name.endsWith('KeyPairGenJob'));
  warnOnUse(crypto, [...keyJobs, 'RandomPrimeJob'], keys);
  warnOnUse(crypto, ['DiffieHellman'], keys, ([sizeOrPrime]) => typeof sizeOrPrime === 'number');
  for (const name of ['ECDH', 'DiffieHellman', 'DiffieHellmanGroup']) {
    warnOnUse(crypto[name].prototype, ['generateKeys'], keys);
  }
  const padding = warning('encrypts for a public key with real randomness', 'use a secret key in tests');
  warnOnUse(crypto, ['publicEncrypt', 'KEMEncapsulateJob'], padding);
  warnOnUse(crypto, ['RSACipherJob'], padding, ([, mode]) => mode === crypto.kWebCryptoCipherEncrypt);
  const signature = warning('signs with real randomness', 'HMAC, Ed25519 and RSA without PSS need no randomness');
  warnOnUse(crypto.Sign.prototype, ['sign'], signature, isRandomSignature);
  warnOnUse(
    crypto,
    ['SignJob'],
    signature,
    ([, mode, ...rest]) => mode === crypto.kSignJobModeSign && isRandomSignature(rest),
  );
}

/** The arguments begin with the key, as a handle or in an encoding. The padding is among the others. */
function isRandomSignature([key, ...rest]: NodeInternal[]): boolean {
  const { createPrivateKey, constants } = internal('crypto');
  try {
    const type = key.getAsymmetricKeyType?.() ?? createPrivateKey({ key, passphrase: rest[2] }).asymmetricKeyType;
    return type === 'rsa' ? rest.includes(constants.RSA_PKCS1_PSS_PADDING) : !type.startsWith('ed');
  } catch {
    return true;
  }
}
