/** `Math.random` and the random functions of `crypto`. A process has one sequence for each of the two. */
import { nextTick } from './jobs.ts';
import { currentScope } from './scope.ts';

type Done<Value> = (error: null, value: Value) => void;

export function random(): number {
  return currentScope().randomSequence('Math.random').fraction();
}

function randomFillSync<Target extends ArrayBufferView | ArrayBuffer>(
  target: Target,
  offset = 0,
  size?: number,
): Target {
  const view = ArrayBuffer.isView(target) ? target : new Uint8Array(target);
  const unitBytes = (view as Partial<Uint8Array>).BYTES_PER_ELEMENT ?? 1;
  const all = new Uint8Array(view.buffer, view.byteOffset, view.byteLength);
  const end = size === undefined ? all.length : (offset + size) * unitBytes;
  if (end > all.length) throw new RangeError('The value of "size + offset" is out of range');
  const sequence = currentScope().randomSequence('crypto');
  for (let index = offset * unitBytes; index < end; index++) all[index] = sequence.word();
  return target;
}

function uuidOf(bytes: Buffer, version: number): string {
  bytes.writeUInt8((bytes.readUInt8(6) & 0x0f) | (version << 4), 6);
  bytes.writeUInt8((bytes.readUInt8(8) & 0x3f) | 0x80, 8);
  return bytes.toString('hex').replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-');
}

/** With a callback as its last argument, the function passes its result to that callback, in a later job. */
function withCallback<Value>(draw: (...values: never[]) => Value) {
  return (...values: unknown[]): Value | undefined => {
    const done = typeof values.at(-1) === 'function' ? (values.pop() as Done<Value>) : undefined;
    const value: Value = Reflect.apply(draw, undefined, values);
    if (done === undefined) return value;
    nextTick(() => done(null, value));
    return undefined;
  };
}

function randomInt(first: number, second?: number): number {
  const min = second === undefined ? 0 : first;
  const max = second ?? first;
  if (!Number.isSafeInteger(min) || !Number.isSafeInteger(max) || max <= min)
    throw new RangeError(`randomInt needs two integers with min < max, not ${min} and ${max}`);
  return min + Math.floor(currentScope().randomSequence('crypto').fraction() * (max - min));
}

export const webCryptoFunctions = {
  getRandomValues: (target: ArrayBufferView) => randomFillSync(target),
  randomUUID: () => uuidOf(randomFillSync(Buffer.alloc(16)), 4),
  randomUUIDv7() {
    const bytes = randomFillSync(Buffer.alloc(16));
    bytes.writeUIntBE(Math.floor(currentScope().wallClockUs() / 1_000), 0, 6);
    return uuidOf(bytes, 7);
  },
};

const randomBytes = withCallback((size: number) => randomFillSync(Buffer.alloc(size)));

export const cryptoFunctions = {
  ...webCryptoFunctions,
  randomBytes,
  // Node has three deprecated names for `randomBytes`.
  prng: randomBytes,
  pseudoRandomBytes: randomBytes,
  rng: randomBytes,
  randomFill: withCallback(randomFillSync),
  randomFillSync,
  randomInt: withCallback(randomInt),
};
