import fc from 'fast-check';
import { expect, it } from 'vitest';
import { describeBytes } from '../../../../src/programs/machine/network/traffic/describe-bytes.ts';

const postgres = (type: string, body = '') => `${type}\0\0\0${String.fromCharCode(body.length + 4)}${body}`;

const examples = [
  ['SET k "c1-1 hi"; PING', '*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$7\r\nc1-1 hi\r\n*1\r\n$4\r\nPING\r\n'],
  ['OK; 7; nil; READONLY no', '+OK\r\n:7\r\n$-1\r\n-READONLY no\r\n'],
  ['[a [1 <2 bytes>]]', '%1\r\n$1\r\na\r\n*2\r\n:1\r\n$2\r\n\0\x01\r\n'],
  ['Startup user me', '\0\0\0\x11\0\x03\0\0user\0me\0\0'],
  ['Query BEGIN', postgres('Q', 'BEGIN\0')],
  [
    'Parse SELECT $1; Bind (à, NULL); Execute; Sync',
    postgres('P', '\0SELECT $1\0\0\0') +
      postgres('B', '\0\0\0\x01\0\0\0\x02\0\0\0\x02\xc3\xa0\xff\xff\xff\xff\0\0') +
      postgres('D', 'P\0') +
      postgres('E', '\0\0\0\0\0') +
      postgres('S'),
  ],
  ['DataRow (7); SELECT 1', postgres('1') + postgres('D', '\0\x01\0\0\0\x017') + postgres('C', 'SELECT 1\0')],
  ['Error no table', postgres('E', 'SERROR\0Mno table\0\0')],
  ['PUB room hello world; PING', 'PUB room _INBOX.1 11\r\nhello world\r\nPING\r\n'],
  ['HPUB room hi', 'HPUB room 12 14\r\nNATS/1.0\r\n\r\nhi\r\n'],
  ['RMSG $NRG.AE <2 bytes>', 'RMSG $SYS $NRG.AE reply7 2\r\n\0\0\r\n'],
  ['RMSG room hi', 'RMSG APP room _INBOX.1 2\r\nhi\r\n'],
  ['RMSG $NRG.AE hi', 'RMSG $NRG.AE reply7 2\r\nhi\r\n'],
  ['CONNECT', '\x10\x0c\0\x04MQTT\x04\x02\0\x3c\0\0'],
  ['PUBLISH a/b QoS 1 #7 hi; PUBACK #6', '\x32\x09\0\x03a/b\0\x07hi\x40\x02\0\x06'],
  ['PUBLISH a/b five', '\x30\x0a\0\x03a/b\0five'],
  ['SUBSCRIBE a/#', '\x82\x08\0\x01\0\x03a/#\x01'],
  ['PINGREQ', '\x82\x02\xc0\0'],
  ['POST /say <2 bytes>', 'POST /say HTTP/1.1\r\nHost: x\r\n\r\n\0\x01'],
  ['HTTP 200 OK []', 'HTTP/1.0 200 OK\r\n\r\n[]'],
  ['"say" 1; WebSocket ping', '\x81\x0b42["say",1]\x89\0'],
  ['HTTP 101 Switching', 'HTTP/1.1 101 Switching\r\n\r\n\x81\x20more'],
  ['hi', '\x81\x82\x01\x01\x01\x01ih'],
  ['12 plain words', '12 plain words\n'],
  ['3 bytes', '\x01\x02\x03'],
] as const;

it.each(examples)('describes %s', (expected, bytes) => {
  expect(describeBytes(Buffer.from(bytes, 'latin1'))).toBe(expected);
});

it('gives one short line for truncated and damaged messages', () => {
  const law = fc.property(fc.constantFrom(...examples), fc.nat(40), fc.uint8Array(), ([, bytes], length, tail) => {
    const damaged = Buffer.concat([Buffer.from(bytes.slice(0, length), 'latin1'), tail]);
    expect(describeBytes(damaged)).toMatch(/^\P{Cc}{0,100}$/u);
  });
  fc.assert(law, { numRuns: 1_000 });
});
