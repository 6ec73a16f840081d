import { describe, expect, it } from 'vitest';
import {
  byteString,
  type Format,
  flag,
  framed,
  list,
  listToEnd,
  optional,
  pair,
  record,
  text,
  u32,
  u53,
  type VariantsOf,
  validating,
  variants,
} from '../../../../src/contract/bytes/format.ts';
import { ByteReader, ByteWriter } from '../../../../src/contract/bytes/index.ts';

function written<Value>(format: Format<Value>, value: Value): Uint8Array {
  const writer = new ByteWriter();
  format.write(writer, value);
  return writer.finish();
}

function read<Value>(format: Format<Value>, bytes: Uint8Array): Value | undefined {
  const reader = new ByteReader(bytes);
  const value = format.read(reader);
  return reader.atEnd ? value : undefined;
}

const shapes = { circle: { radius: u32 }, polygon: { corners: list(pair(u32, u53)), name: optional(text) } };
type Shape = VariantsOf<typeof shapes>;
const shape = variants(shapes);

describe('a format', () => {
  it('writes fields in the order of their table, and kinds by their number', () => {
    const bytes = written(record({ isOpen: flag, shape }), { isOpen: true, shape: { kind: 'circle', radius: 3 } });
    expect([...bytes]).toEqual([1, 0, 3, 0, 0, 0]);
  });

  it('reads what it has written', () => {
    const values: readonly Shape[] = [
      { kind: 'circle', radius: 1 },
      { kind: 'polygon', corners: [[1, 2 ** 40]], name: 'line' },
      { kind: 'polygon', corners: [], name: undefined },
    ];
    for (const format of [list(shape), listToEnd(shape)]) expect(read(format, written(format, values))).toEqual(values);
  });

  it('fails for an unknown kind, a flag above 1, a missing item and what a check rejects', () => {
    expect(read(shape, new Uint8Array([2]))).toBeUndefined();
    expect(read(flag, new Uint8Array([2]))).toBeUndefined();
    expect(read(list(u32), written(u32, 5))).toBeUndefined();
    const even = validating<number>(u32.write, (reader) => {
      const value = reader.u32();
      return value % 2 === 0 ? value : undefined;
    });
    expect([2, 3].map((value) => read(even, written(u32, value)))).toEqual([2, undefined]);
  });
});

it('a framed packet is read only if every byte is right', () => {
  const { encode, decode } = framed(variants({ post: { bytes: byteString } }));
  const packet = { kind: 'post', bytes: new Uint8Array([1, 2, 3]) } as const;
  const bytes = encode(packet);
  expect(decode(bytes)).toEqual(packet);
  for (const at of bytes.keys()) expect(decode(bytes.with(at, bytes[at]! ^ 1))).toBeUndefined();
  expect(decode(new Uint8Array([...bytes, 0]))).toBeUndefined();
});
