/** C structures, declared field by field. Fields have their natural alignment, unless the structure is packed. */

/** A C type. `Input` may leave out fields, which are zero then. */
export interface CType<Value, Input = Value> {
  readonly size: number;
  readonly alignment: number;
  /** The value keeps no reference to `bytes`. */
  decode(bytes: Buffer, offset?: number): Value;
  encodeInto(bytes: Buffer, offset: number, value: Input): void;
}

export type CValue<Type> = Type extends CType<infer Value, never> ? Value : never;
type InputOf<Type> = Type extends CType<unknown, infer Input> ? Input : never;

export function encode<Input>(type: CType<unknown, Input>, value: NoInfer<Input>): Buffer {
  const bytes = Buffer.allocUnsafe(type.size).fill(0);
  type.encodeInto(bytes, 0, value);
  return bytes;
}

function scalar<Value>(
  size: number,
  decode: CType<Value>['decode'],
  encodeInto: CType<Value>['encodeInto'],
): CType<Value> {
  return { size, alignment: size, decode, encodeInto };
}

/** Like the methods of `Buffer`, whose checks of arguments took 3% of the tracer's time. */
function readInt32(bytes: Buffer, offset = 0): number {
  checkBounds(bytes, offset);
  return (
    (bytes[offset] ?? 0) |
    ((bytes[offset + 1] ?? 0) << 8) |
    ((bytes[offset + 2] ?? 0) << 16) |
    ((bytes[offset + 3] ?? 0) << 24)
  );
}

function writeInt32(bytes: Buffer, offset: number, value: number): void {
  checkBounds(bytes, offset);
  bytes[offset] = value;
  bytes[offset + 1] = value >> 8;
  bytes[offset + 2] = value >> 16;
  bytes[offset + 3] = value >> 24;
}

function checkBounds(bytes: Buffer, offset: number): void {
  if (offset < 0 || offset + 4 > bytes.length) throw new RangeError(`no integer at byte ${offset} of ${bytes.length}`);
}

export const u8 = scalar(
  1,
  (bytes, offset) => bytes.readUInt8(offset),
  (bytes, offset, value) => bytes.writeUInt8(value & 0xff, offset),
);
export const u16 = scalar(
  2,
  (bytes, offset) => bytes.readUInt16LE(offset),
  (bytes, offset, value) => bytes.writeUInt16LE(value & 0xffff, offset),
);
export const i16 = scalar(2, (bytes, offset) => bytes.readInt16LE(offset), u16.encodeInto);
export const i32 = scalar(4, readInt32, writeInt32);
export const u32 = scalar(4, (bytes, offset) => readInt32(bytes, offset) >>> 0, writeInt32);
/** `long`, `size_t` and pointers. Exact up to 2^53; all bits set is -1. */
export const i64 = scalar(
  8,
  (bytes, offset = 0) => readInt32(bytes, offset + 4) * 2 ** 32 + (readInt32(bytes, offset) >>> 0),
  (bytes, offset, value) => {
    writeInt32(bytes, offset, value);
    writeInt32(bytes, offset + 4, Math.floor(value / 2 ** 32));
  },
);
/** For values that need all 64 bits, such as signal masks and the user data of an epoll event. */
export const u64 = scalar(
  8,
  (bytes, offset) => bytes.readBigUInt64LE(offset),
  (bytes, offset, value) => bytes.writeBigUInt64LE(BigInt.asUintN(64, value), offset),
);

/** `char[size]`, also for padding. A shorter value is filled with zeros. */
export function chars(size: number): CType<Buffer, Uint8Array | string> {
  return {
    size,
    alignment: 1,
    decode: (bytes, offset = 0) => Buffer.from(bytes.subarray(offset, offset + size)),
    encodeInto: (bytes, offset, value) => Buffer.from(value).copy(bytes, offset, 0, size),
  };
}

export function array<Value, Input>(type: CType<Value, Input>, length: number): CType<Value[], readonly Input[]> {
  return {
    size: type.size * length,
    alignment: type.alignment,
    decode: (bytes, offset = 0) => Array.from({ length }, (_, index) => type.decode(bytes, offset + index * type.size)),
    encodeInto(bytes, offset, values) {
      for (const [index, value] of values.entries()) type.encodeInto(bytes, offset + index * type.size, value);
    },
  };
}

export function alignUp(offset: number, alignment: number): number {
  return Math.ceil(offset / alignment) * alignment;
}

export function struct<Fields extends Record<string, CType<unknown, never>>>(
  fields: Fields,
  { isPacked = false } = {},
): CType<
  { [Name in keyof Fields]: CValue<Fields[Name]> },
  { readonly [Name in keyof Fields]?: InputOf<Fields[Name]> }
> {
  let end = 0;
  const members = Object.entries(fields).map(([name, type]) => {
    const start = isPacked ? end : alignUp(end, type.alignment);
    end = start + type.size;
    return { name, type, start };
  });
  const alignment = isPacked ? 1 : Math.max(...members.map(({ type }) => type.alignment));
  return {
    size: alignUp(end, alignment),
    alignment,
    decode(bytes, offset = 0) {
      const value: Record<string, unknown> = {};
      for (const { name, type, start } of members) value[name] = type.decode(bytes, offset + start);
      return value as never;
    },
    encodeInto(bytes, offset, value) {
      for (const { name, type, start } of members) {
        if (value[name] !== undefined) type.encodeInto(bytes, offset + start, value[name] as never);
      }
    },
  };
}

const timespecFields = struct({ seconds: i64, nanoseconds: i64 });
/** Most waits decode one, and an object literal is several times faster than the loop of `struct`. */
export const timespec: typeof timespecFields = {
  ...timespecFields,
  decode: (bytes, offset = 0) => ({
    seconds: i64.decode(bytes, offset),
    nanoseconds: i64.decode(bytes, offset + i64.size),
  }),
};
export const timeval = struct({ seconds: i64, microseconds: i64 });
