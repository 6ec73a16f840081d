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
  (bytes, at) => bytes.readUInt8(at),
  (bytes, at, value) => bytes.writeUInt8(value & 0xff, at),
);
export const u16 = scalar(
  2,
  (bytes, at) => bytes.readUInt16LE(at),
  (bytes, at, value) => bytes.writeUInt16LE(value & 0xffff, at),
);
export const i16 = scalar(2, (bytes, at) => bytes.readInt16LE(at), u16.encodeInto);
export const i32 = scalar(
  4,
  (bytes, at) => bytes.readInt32LE(at),
  (bytes, at, value) => bytes.writeInt32LE(value | 0, at),
);
export const u32 = scalar(4, (bytes, at) => bytes.readUInt32LE(at), i32.encodeInto);
/** `long`, `size_t` and pointers. Exact up to 2^53; all bits set is -1. */
export const i64 = scalar(
  8,
  (bytes, at = 0) => bytes.readInt32LE(at + 4) * 2 ** 32 + bytes.readUInt32LE(at),
  (bytes, at, value) => {
    bytes.writeInt32LE(value | 0, at);
    bytes.writeInt32LE(Math.floor(value / 2 ** 32) | 0, at + 4);
  },
);
/** For values that need all 64 bits, such as signal masks and the user data of an epoll event. */
export const u64 = scalar(
  8,
  (bytes, at) => bytes.readBigUInt64LE(at),
  (bytes, at, value) => bytes.writeBigUInt64LE(BigInt.asUintN(64, value), at),
);

/** `char[size]`, also for padding. A shorter value is filled with zeros. */
export function chars(size: number): Codec<Buffer, Uint8Array | string> {
  return {
    size,
    alignment: 1,
    decode: (bytes, at = 0) => Buffer.from(bytes.subarray(at, at + size)),
    encodeInto: (bytes, at, value) => Buffer.from(value).copy(bytes, at, 0, size),
  };
}

export function array<Value, Input>(type: Codec<Value, Input>, length: number): Codec<Value[], readonly Input[]> {
  return {
    size: type.size * length,
    alignment: type.alignment,
    decode: (bytes, at = 0) => Array.from({ length }, (_, index) => type.decode(bytes, at + index * type.size)),
    encodeInto(bytes, at, values) {
      for (const [index, value] of values.entries()) type.encodeInto(bytes, at + index * type.size, value);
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
    const offset = isPacked ? end : alignUp(end, type.alignment);
    end = offset + type.size;
    return { name, type, offset };
  });
  const alignment = isPacked ? 1 : Math.max(...members.map(({ type }) => type.alignment));
  return {
    size: alignUp(end, alignment),
    alignment,
    decode(bytes, at = 0) {
      const value: Record<string, unknown> = {};
      for (const { name, type, offset } of members) value[name] = type.decode(bytes, at + offset);
      return value as never;
    },
    encodeInto(bytes, at, value) {
      for (const { name, type, offset } of members) {
        if (value[name] !== undefined) type.encodeInto(bytes, at + offset, value[name] as never);
      }
    },
  };
}

export const timespec = struct({ seconds: i64, nanoseconds: i64 });
export const timeval = struct({ seconds: i64, microseconds: i64 });
