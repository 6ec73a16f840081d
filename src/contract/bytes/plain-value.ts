/**
 * Encodes plain data without a schema: each value is a tag, followed by its content. Real clusters keep these bytes on
 * their disks, so a tag must never change its meaning. An object that occurs twice is decoded as two objects.
 */
import { ByteReader } from './reader.ts';
import { ByteWriter } from './writer.ts';

const tags = {
  undefined: 0,
  null: 1,
  boolean: 2,
  u32: 3,
  number: 4,
  bigint: 5,
  text: 6,
  /** JSON, for a string with a lone surrogate, which UTF-8 cannot represent. */
  escapedText: 7,
  bytes: 8,
  array: 9,
  set: 10,
  map: 11,
  object: 12,
} as const;

const maxDepth = 1000;
const loneSurrogate = /\p{Surrogate}/u;

/** @throws TypeError if the value is not plain data. */
export function encodePlainValue(value: unknown): Uint8Array {
  const writer = new ByteWriter(512);
  write(writer, value, []);
  return writer.view;
}

/** Encodes an array whose items are encoded already. */
export function encodePlainList(items: readonly Uint8Array[]): Uint8Array {
  const writer = new ByteWriter().u8(tags.array).u32(items.length);
  for (const item of items) writer.raw(item);
  return writer.view;
}

/** The bytes must come from `encodePlainValue`, so verify their checksum first. */
export function decodePlainValue(bytes: Uint8Array): unknown {
  return read(new ByteReader(bytes));
}

/**
 * Calls `visit` with the offsets of each string and `Uint8Array` of at least `minBytes` in an encoded value. It decodes
 * nothing, and never throws on invalid input.
 */
export function forEachByteString(bytes: Uint8Array, minBytes: number, visit: (from: number, to: number) => void) {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  let offset = 0;
  // A string needs a tag and a length.
  while (offset + 5 <= bytes.length) {
    const tag = view.getUint8(offset++);
    if (tag === tags.text || tag === tags.bytes) {
      const from = offset + 4;
      offset = from + view.getUint32(offset, true);
      if (offset - from >= minBytes && offset <= bytes.length) visit(from, offset);
    } else if (tag >= tags.array || tag === tags.u32) {
      // The items of a collection follow its count, each with its own tag.
      offset += 4;
    } else if (tag === tags.boolean) {
      offset += 1;
    } else if (tag === tags.number || tag === tags.bigint || tag === tags.escapedText) {
      offset += 4 + view.getUint32(offset, true);
    }
  }
}

/** The keys and indices that lead to a value, for errors. */
type Path = (string | number)[];

function write(writer: ByteWriter, value: unknown, path: Path): ByteWriter {
  switch (typeof value) {
    case 'undefined':
      return writer.u8(tags.undefined);
    case 'boolean':
      return writer.u8(tags.boolean).u8(Number(value));
    case 'number':
      if (Object.is(value >>> 0, value)) return writer.u8(tags.u32).u32(value);
      return writer.u8(tags.number).text(Object.is(value, -0) ? '-0' : String(value));
    case 'bigint':
      return writer.u8(tags.bigint).text(String(value));
    case 'string':
      if (loneSurrogate.test(value)) return writer.u8(tags.escapedText).text(JSON.stringify(value));
      return writer.u8(tags.text).text(value);
    case 'object':
      return value === null ? writer.u8(tags.null) : writeObject(writer, value, path);
    default:
      throw notPlain(path, `a ${typeof value}`);
  }
}

function writeObject(writer: ByteWriter, value: object, path: Path): ByteWriter {
  if (path.length > maxDepth) throw notPlain(path.slice(0, 1), `cyclic, or more than ${maxDepth} levels deep`);
  if (value instanceof Uint8Array) return writer.u8(tags.bytes).bytes(value);
  if (Array.isArray(value)) return writeItems(writer.u8(tags.array), value, path);
  const prototype = Object.getPrototypeOf(value);
  if (prototype === Set.prototype) return writeItems(writer.u8(tags.set), [...(value as Set<unknown>)], path);
  if (prototype === Map.prototype) return writeItems(writer.u8(tags.map), [...(value as Map<unknown, unknown>)], path);
  if (prototype !== Object.prototype && prototype !== null)
    throw notPlain(path, `an instance of ${value.constructor?.name || 'a class'}`);
  const keys = Object.keys(value);
  writer.u8(tags.object).u32(keys.length);
  for (const key of keys) {
    path.push(key);
    write(writer, key, path);
    write(writer, (value as Record<string, unknown>)[key], path);
    path.pop();
  }
  return writer;
}

function writeItems(writer: ByteWriter, items: readonly unknown[], path: Path): ByteWriter {
  writer.u32(items.length);
  for (let index = 0; index < items.length; index++) {
    path.push(index);
    write(writer, items[index], path);
    path.pop();
  }
  return writer;
}

function notPlain(path: Path, description: string): TypeError {
  const segments = path.map((segment) => (typeof segment === 'number' ? `[${segment}]` : `.${segment}`));
  return new TypeError(
    `cannot store \`value${segments.join('')}\`, which is ${description}: use only primitives, arrays, plain objects, Map, Set and Uint8Array`,
  );
}

function read(reader: ByteReader): unknown {
  const tag = reader.u8();
  switch (tag) {
    case tags.undefined:
      return undefined;
    case tags.null:
      return null;
    case tags.boolean:
      return reader.u8() === 1;
    case tags.u32:
      return reader.u32();
    case tags.number:
      return Number(reader.text());
    case tags.bigint:
      return BigInt(reader.text());
    case tags.text:
      return reader.text();
    case tags.escapedText:
      return JSON.parse(reader.text());
    case tags.bytes:
      return reader.bytes();
    case tags.array:
      return readItems(reader);
    case tags.set:
      return new Set(readItems(reader));
    case tags.map:
      return new Map(readItems(reader) as [unknown, unknown][]);
    case tags.object:
      return Object.fromEntries(Array.from({ length: reader.u32() }, () => [read(reader), read(reader)]));
    default:
      throw new RangeError(`a stored value has the unknown tag ${tag}`);
  }
}

function readItems(reader: ByteReader): unknown[] {
  return Array.from({ length: reader.u32() }, () => read(reader));
}
