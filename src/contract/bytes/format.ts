/** Combinators for binary formats. One description of a value's fields both writes and reads it. */
import type { AnyPacket, Codec } from '../process.ts';
import { endOfFrame, frameOverheadBytes, writeFrame } from './frame.ts';
import { ByteReader } from './reader.ts';
import { ByteWriter } from './writer.ts';

/** Writes and reads values of one type. `write` throws a RangeError if a number does not fit its width. */
export interface Format<Value> {
  write(writer: ByteWriter, value: Value): void;
  /** Sets `reader.failed` if the bytes are invalid. The result is then meaningless. */
  read(reader: ByteReader): Value;
}

export const u32: Format<number> = { write: (writer, value) => writer.u32(value), read: (reader) => reader.u32() };
export const u53: Format<number> = { write: (writer, value) => writer.u53(value), read: (reader) => reader.u53() };
export const text: Format<string> = { write: (writer, value) => writer.text(value), read: (reader) => reader.text() };
export const byteString: Format<Uint8Array> = {
  write: (writer, value) => writer.bytes(value),
  read: (reader) => reader.bytes(),
};
/** Like `byteString`, but a value that is read shares memory with the reader's bytes. */
export const byteView: Format<Uint8Array> = { write: byteString.write, read: (reader) => reader.view() };
export const flag: Format<boolean> = {
  write: (writer, value) => writer.u8(value ? 1 : 0),
  read(reader) {
    const value = reader.u8();
    if (value > 1) reader.fail();
    return value === 1;
  },
};

/**
 * A format from two functions; `read` returns undefined for invalid bytes.
 *
 * @example
 * const port = format.validating<number>(
 *   (writer, value) => writer.u16(value),
 *   (reader) => reader.u16() || undefined,
 * );
 */
export function validating<Value>(
  write: (writer: ByteWriter, value: Value) => void,
  read: (reader: ByteReader) => Value | undefined,
): Format<Value> {
  return {
    write,
    read(reader) {
      const value = read(reader);
      if (value === undefined) reader.fail();
      return value as Value;
    },
  };
}

/**
 * A flag that says whether there is a value, then the value.
 *
 * @example
 * const nickname = format.optional(format.text);
 */
export function optional<Value>(format: Format<Value>): Format<Value | undefined> {
  return {
    write(writer, value) {
      flag.write(writer, value !== undefined);
      if (value !== undefined) format.write(writer, value);
    },
    read: (reader) => (flag.read(reader) ? format.read(reader) : undefined),
  };
}

/**
 * A u32 count, then the items.
 *
 * @example
 * const positions = format.list(format.u32);
 */
export function list<Item>(format: Format<Item>): Format<readonly Item[]> {
  return {
    write(writer, items) {
      writer.u32(items.length);
      for (const item of items) format.write(writer, item);
    },
    read(reader) {
      const items: Item[] = [];
      for (let left = reader.u32(); left > 0 && !reader.failed; left--) items.push(format.read(reader));
      return items;
    },
  };
}

/**
 * Two values, such as an entry of a map.
 *
 * @example
 * const cursor = format.pair(format.text, format.u32);
 */
export function pair<First, Second>(first: Format<First>, second: Format<Second>): Format<readonly [First, Second]> {
  return {
    write(writer, [a, b]) {
      first.write(writer, a);
      second.write(writer, b);
    },
    read: (reader) => [first.read(reader), second.read(reader)],
  };
}

/**
 * Items up to the end of the bytes, without a count.
 *
 * @example
 * const names = format.listToEnd(format.text);
 */
export function listToEnd<Item>(format: Format<Item>): Format<readonly Item[]> {
  return {
    write(writer, items) {
      for (const item of items) format.write(writer, item);
    },
    read(reader) {
      const items: Item[] = [];
      while (!reader.atEnd && !reader.failed) items.push(format.read(reader));
      return items;
    },
  };
}

/** The type of a format's values. */
export type ValueOf<Described> = Described extends Format<infer Value> ? Value : never;

export type FieldFormats<Value> = { readonly [Name in keyof Value]-?: Format<Value[Name]> };

/**
 * The fields of an object, in this order. Each record gets generated code, as if written by hand:
 * `read: (reader) => ({ term: format0.read(reader), … })`. With one generic loop, the engine looks up every field
 * by name, and reading takes almost twice as long.
 *
 * @example
 * const vote = format.record({ term: format.u53, isGranted: format.flag });
 */
export function record<Value extends object>(fields: FieldFormats<Value>): Format<Value> {
  const entries = Object.entries(fields);
  const names = entries.map(([name]) => JSON.stringify(name));
  const writes = names.map((name, nth) => `format${nth}.write(writer, value[${name}]);`);
  const reads = names.map((name, nth) => `${name}: format${nth}.read(reader)`);
  const source = `return { write(writer, value) { ${writes.join(' ')} }, read: (reader) => ({ ${reads.join(', ')} }) };`;
  try {
    return new Function(...names.map((_, nth) => `format${nth}`), source)(...entries.map(([, format]) => format));
  } catch {
    // The security policy of a web page may forbid generated code.
    const formats = entries as [keyof Value, Format<unknown>][];
    return {
      write(writer, value) {
        for (const [name, format] of formats) format.write(writer, value[name]);
      },
      read: (reader) => Object.fromEntries(formats.map(([name, format]) => [name, format.read(reader)])) as Value,
    };
  }
}

/**
 * A member of a union: the number of its kind as a u8, then its fields. Kinds are numbered in this order, from 0.
 *
 * @example
 * const packet = format.variants({ ping: {}, say: { text: format.text } });
 */
export function variants<Formats extends Readonly<Record<string, Readonly<Record<string, Format<unknown>>>>>>(
  formats: Formats,
): Format<VariantsOf<Formats>> {
  const kinds = Object.keys(formats);
  const records = kinds.map((kind) => record<object>({ kind: constant(kind), ...formats[kind] }));
  return {
    write(writer, value) {
      const number = kinds.indexOf(value.kind as string);
      writer.u8(number);
      records[number]?.write(writer, value);
    },
    read(reader) {
      const format = records[reader.u8()];
      if (format === undefined) reader.fail();
      return format?.read(reader) as VariantsOf<Formats>;
    },
  };
}

/** The union that a table for `variants` describes. */
export type VariantsOf<Formats> = {
  [Kind in keyof Formats]: { readonly kind: Kind } & {
    readonly [Name in keyof Formats[Kind]]: ValueOf<Formats[Kind][Name]>;
  };
}[keyof Formats];

/** Takes no bytes. */
function constant<Value>(value: Value): Format<Value> {
  return { write: () => undefined, read: () => value };
}

/**
 * A codec that writes each packet as one frame. The checksum of the frame detects flipped bits.
 *
 * @example
 * const codec = format.framed(format.variants({ ping: {} }));
 * codec.decode(codec.encode({ kind: 'ping' })); // { kind: 'ping' }
 */
export function framed<Packet extends AnyPacket>(format: Format<Packet>): Pick<Codec<Packet>, 'encode' | 'decode'> {
  return {
    encode(packet) {
      const writer = new ByteWriter(128);
      format.write(writer, packet);
      return writeFrame(writer.view);
    },
    decode(bytes) {
      if (endOfFrame(bytes, 0) !== bytes.length) return undefined;
      const reader = new ByteReader(bytes, frameOverheadBytes);
      const packet = format.read(reader);
      return reader.atEnd ? packet : undefined;
    },
  };
}
