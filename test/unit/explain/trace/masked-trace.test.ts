import { constants, deflateRawSync } from 'node:zlib';
import { expect, it } from 'vitest';
import { lazySecrets } from '../../../../src/base/secrets.ts';
import { maskedEntries } from '../../../../src/explain/trace/masked-trace.ts';
import { transfersOf } from '../../../../src/explain/trace/transfers.ts';
import type { TraceEntry } from '../../../../src/simulator/index.ts';

const secrets = lazySecrets(() => ['hunter22']);
const upgrade = 'GET / HTTP/1.1\r\nUpgrade: websocket\r\n\r\n';
const chunked = 'HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n';
const textOf = (bytes: unknown) => Buffer.from(bytes as Uint8Array).toString('latin1');
const zipped = textOf(deflateRawSync('a hunter22', { finishFlush: constants.Z_SYNC_FLUSH })).slice(0, -4);
const compressedFrame = (payload: string) => `${upgrade}\xc1${String.fromCharCode(payload.length)}${payload}`;
const clientFrame = (text: string) =>
  `${upgrade}\x81\x8a\x01\x01\x01\x01${textOf(Buffer.from(text).map((byte) => byte ^ 1))}`;

function entriesOf(what: 'socket' | 'send', stream: string, cut: number): TraceEntry[] {
  return [stream.slice(0, cut), stream.slice(cut)].map((text, nth) => {
    const detail = {
      kind: 'data',
      connection: '1.1',
      epoch: 1,
      sequence: nth * cut,
      bytes: Buffer.from(text, 'latin1'),
    };
    return { what, name: what === 'socket' ? 'write' : undefined, detail, event: 1, node: 1, other: 2 } as never;
  });
}

it.each([
  ['plain bytes', 'AUTH hunter22\r\nCookie: a=b\r\n', 'AUTH ********\r\nCookie: ***\r\n'],
  ['chunks', `${chunked}5\r\na hun\r\n5\r\nter22\r\n0\r\n\r\n`, `${chunked}5\r\na ***\r\n5\r\n*****\r\n0\r\n\r\n`],
  ["a client's frame", clientFrame('a hunter22'), clientFrame('a ********')],
  ['fragments', `${upgrade}\x01\x03hun\x80\x05ter22\x81\x01a`, `${upgrade}\x01\x03***\x80\x05*****\x81\x01a`],
  ['a compressed frame', compressedFrame(zipped), compressedFrame('*'.repeat(zipped.length))],
])('masks %s on the wire, wherever writes or segments end', (_, stream, expected) => {
  const masked = (entries: TraceEntry[]) =>
    maskedEntries(entries, secrets).map(({ detail }) => textOf((detail as { bytes: unknown }).bytes));
  for (let cut = 1; cut < stream.length; cut++) {
    expect(masked(entriesOf('socket', stream, cut)).join('')).toBe(expected);
    expect(
      masked(entriesOf('send', stream, cut).reverse())
        .reverse()
        .join(''),
    ).toBe(expected);
  }
});

it('keeps the rest of a compressed message readable in a transfer', () => {
  const [transfer] = transfersOf(entriesOf('socket', compressedFrame(zipped), 5), new Map(), () => true, secrets);
  expect(textOf(transfer!.content)).toContain('a ********');
});
