/** Randomness from the seed of the process: `Math.random`, random bytes and secret keys. */
import { queueWork } from '../event-loop.ts';
import {
  beforeBindingUse,
  binding,
  type NodeInternal,
  processSpec,
  replace,
  simulatorOneWay,
  whenLoaded,
} from '../system.ts';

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
  beforeBindingUse('crypto', () => replaceJobs(binding('crypto')));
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

export function seededBytes(sizeBytes: number): Uint8Array {
  return fill(new Uint8Array(sizeBytes));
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
    `gets real random bytes, because tutti cannot seed them on Node ${process.version}; update tutti, or use Node 26.15`,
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
  crypto.randomFillSync = fillRange;
  replaceJob('SecretKeyGenJob', (bits) => {
    const handle = new crypto.KeyObjectHandle();
    handle.init(crypto.kKeyTypeSecret, seededBytes(bits >>> 3));
    return handle;
  });
}

/** Node makes the whole `CryptoKey` in C++. The real key gives the parameters for a seeded one. */
function replaceWebKeys(subtle: NodeInternal): void {
  const { generateKey, importKey } = subtle;
  replace(subtle, {
    async generateKey(...args: unknown[]) {
      const key = await generateKey.apply(this, args);
      if (key.type !== 'secret') return key;
      const bytes = seededBytes(Math.ceil((key.algorithm.length ?? 256) / 8));
      const format = /^(?:HMAC|AES-(?!OCB))/.test(key.algorithm.name) ? 'raw' : 'raw-secret';
      return importKey.call(this, format, bytes, key.algorithm, key.extractable, key.usages);
    },
  });
}
