/** C structures, declared field by field. Fields have their natural alignment, unless the structure is packed. */

/** A C type. `Input` may leave out fields, which are zero then. */
export interface Codec<Value, Input = Value> {
  readonly size: number;
  readonly alignment: number;
  /** The value keeps no reference to `bytes`. */
  decode(bytes: Buffer, offset?: number): Value;
  encodeInto(bytes: Buffer, offset: number, value: Input): void;
}

export type ValueOf<Type> = Type extends Codec<infer Value, never> ? Value : never;
type InputOf<Type> = Type extends Codec<unknown, infer Input> ? Input : never;

export function encode<Input>(type: Codec<unknown, Input>, value: NoInfer<Input>): Buffer {
  const bytes = Buffer.allocUnsafe(type.size).fill(0);
  type.encodeInto(bytes, 0, value);
  return bytes;
}

function scalar<Value>(
  size: number,
  decode: Codec<Value>['decode'],
  encodeInto: Codec<Value>['encodeInto'],
): Codec<Value> {
  return { size, alignment: size, decode, encodeInto };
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
export const i32 = scalar(
  4,
  (bytes, offset) => bytes.readInt32LE(offset),
  (bytes, offset, value) => bytes.writeInt32LE(value | 0, offset),
);
export const u32 = scalar(4, (bytes, offset) => bytes.readUInt32LE(offset), i32.encodeInto);
/** `long`, `size_t` and pointers. Exact up to 2^53; all bits set is -1. */
export const i64 = scalar(
  8,
  (bytes, offset = 0) => bytes.readInt32LE(offset + 4) * 2 ** 32 + bytes.readUInt32LE(offset),
  (bytes, offset, value) => {
    bytes.writeInt32LE(value | 0, offset);
    bytes.writeInt32LE(Math.floor(value / 2 ** 32) | 0, offset + 4);
  },
);
/** For values that need all 64 bits, such as signal masks and the user data of an epoll event. */
export const u64 = scalar(
  8,
  (bytes, offset) => bytes.readBigUInt64LE(offset),
  (bytes, offset, value) => bytes.writeBigUInt64LE(BigInt.asUintN(64, value), offset),
);

/** `char[size]`, also for padding. A shorter value is filled with zeros. */
export function chars(size: number): Codec<Buffer, Uint8Array | string> {
  return {
    size,
    alignment: 1,
    decode: (bytes, offset = 0) => Buffer.from(bytes.subarray(offset, offset + size)),
    encodeInto: (bytes, offset, value) => Buffer.from(value).copy(bytes, offset, 0, size),
  };
}

export function array<Value, Input>(type: Codec<Value, Input>, length: number): Codec<Value[], readonly Input[]> {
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

export function struct<Fields extends Record<string, Codec<unknown, never>>>(
  fields: Fields,
  { isPacked = false } = {},
): Codec<
  { [Name in keyof Fields]: ValueOf<Fields[Name]> },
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

export const timespec = struct({ seconds: i64, nanoseconds: i64 });
export const timeval = struct({ seconds: i64, microseconds: i64 });
