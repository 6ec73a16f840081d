/** Each login is built from its specification. Its secret parts are marked with `«»`, which no length counts. */
import { expect, it } from 'vitest';
import { lazySecrets, masked } from '../../../src/base/secrets.ts';
import { maskedEntries } from '../../../src/explain/trace/masked-trace.ts';
import type { TraceEntry } from '../../../src/simulator/index.ts';
import { passwordsOfConnection } from '../../../src/wire/credentials.ts';

const secrets = lazySecrets(() => []);
const plain = (marked: string) => marked.replace(/[«»]/g, '');
const starred = (marked: string) => marked.replace(/«(.*?)»/gs, (_, part) => '*'.repeat(part.length));
const bytesOf = (text: string) => Buffer.from(text, 'latin1');
const textOf = (bytes: Uint8Array) => Buffer.from(bytes).toString('latin1');

function integer(value: number, size: number): string {
  const bytes = Buffer.alloc(size);
  bytes.writeUIntBE(value, 0, size);
  return textOf(bytes);
}

const sized = (size: number, text: string, extra = 0) => integer(plain(text).length + extra, size) + text;
const resp = (...words: string[]) =>
  `*${words.length}\r\n${words.map((word) => `$${plain(word).length}\r\n${word}\r\n`).join('')}`;
const postgres = (type: string, body: string) => type + sized(4, body, 4);
const startup = postgres('', '\0\x03\0\0user\0ann\0\0');
const query = postgres('Q', 'select 1\0');
const mqtt = (...fields: string[]) => `\x10${sized(1, fields.join(''))}`;
const strings = (...texts: string[]) => texts.map((text) => sized(2, text)).join('');
const amqp = (method: number, fields: string) => `\x01\0\0${sized(4, `\0\x0a${integer(method, 2)}${fields}`)}\xce`;
const kafka = (key: number, version: number, body: string) =>
  sized(4, `${integer(key, 2)}${integer(version, 2)}\0\0\0\x07${strings('app')}${body}`);
const bsonLength = (text: string) => `${integer(plain(text).length, 1)}\0\0\0`;
const saslPlain = '\0ann\0«horse»';
const scramFinal = 'c=biws,r=nonce,p=«cHJvb2Y=»';
const upgrade = 'GET / HTTP/1.1\r\nUpgrade: websocket\r\n\r\n';
const frame = (opcode: string, payload: string) =>
  `${opcode}${integer(0x80 + plain(payload).length, 1)}\0\0\0\0${payload}`;

const logins: Record<string, string> = {
  'Redis AUTH': resp('AUTH', '«a b\r\nc»') + resp('GET', 'auth'),
  'Redis AUTH with a user': resp('PING') + resp('auth', 'ann', '«x»'),
  'Redis HELLO': resp('HELLO', '3', 'AUTH', 'ann', '«horse»', 'SETNAME', 'web'),
  'Redis MIGRATE': resp('MIGRATE', 'db', '6379', '', '0', '5', 'AUTH2', 'ann', '«horse»', 'KEYS', 'a'),
  'Redis settings': resp('CONFIG', 'SET', 'requirepass', '«horse»', 'port', '1') + resp('masterauth', '«mule»'),
  'Redis ACL': resp('ACL', 'SETUSER', 'ann', 'on', '>«horse»', '~*'),
  'inline Redis': 'auth «horse»\nAUTH ann "«a \\" b»"\r\nHELLO 3 AUTH ann «mule»\r\nPING\r\n',
  'Postgres password': postgres('', '\x04\xd2\x16\x2f') + startup + postgres('p', '«horse»\0') + query,
  'Postgres password, without the startup': postgres('p', '«md5abc»\0') + query,
  'Postgres SCRAM':
    startup + postgres('p', `SCRAM-SHA-256\0${sized(4, 'n,,n=,r=nonce')}`) + postgres('p', scramFinal) + query,
  'the salt of SCRAM': postgres('R', '\0\0\0\x0br=nonce,s=«c2FsdA==»,i=4096'),
  'Postgres OAuth': startup + postgres('p', `OAUTHBEARER\0${sized(4, '«n,,\x01auth=Bearer a\x01\x01»')}`),
  'a password in SQL': postgres('Q', "ALTER ROLE ann PASSWORD '«it''s»' LOGIN\0"),
  'MQTT 3.1': mqtt(strings('MQIsdp'), '\x03\xc2\0\x3c', strings('c1', 'ann', '«horse»')),
  'MQTT 3.1.1 with a will': mqtt(strings('MQTT'), '\x04\xc6\0\x3c', strings('c1', 'gone', 'bye', 'ann', '«horse»')),
  'MQTT 5': mqtt(
    strings('MQTT'),
    '\x05\x46\0\x3c',
    sized(1, `\x11\0\0\0\x01\x26${strings('token', '«a»')}\x15${strings('X')}\x16${strings('«mule»')}`),
    strings('c1'),
    sized(1, '\x01\x01'),
    strings('gone', 'bye', '«horse»'),
  ),
  'MQTT AUTH': `\xf0${sized(1, `\x18${sized(1, `\x15${strings('PLAIN')}\x16${strings(saslPlain)}`)}`)}`,
  'MQTT in several WebSocket frames':
    upgrade +
    ['\x10\x1a', strings('MQTT'), '\x04\xc2\0\x3c', strings('c1', 'ann'), '\0\x05', '«horse»']
      .map((part) => frame('\x82', part))
      .join(''),
  NATS: 'CONNECT {"user":"ann","pass":"«a\\"b»","auth_token":"«b»","jwt":"«c»","sig":"«d»","name":"web"}\r\nPING\r\n',
  'AMQP PLAIN': `AMQP\0\0\x09\x01${amqp(11, `${sized(4, '\x01aS\0\0\0\0')}\x05PLAIN${sized(4, saslPlain)}\x05en_US`)}`,
  AMQPLAIN: amqp(
    11,
    `\0\0\0\0\x08AMQPLAIN${sized(4, `\x05LOGINS${sized(4, 'ann')}\x08PASSWORDS${sized(4, '«horse»')}`)}\0`,
  ),
  'AMQP secure-ok and update-secret': amqp(21, sized(4, '«horse»')) + amqp(70, `${sized(4, '«mule»')}\x03new`),
  'Kafka SaslAuthenticate 1': kafka(17, 1, strings('PLAIN')) + kafka(36, 1, sized(4, saslPlain)),
  'Kafka SaslAuthenticate 2': kafka(36, 2, `\0${sized(1, saslPlain, 1)}\0`),
  'Kafka SaslHandshake 0': kafka(17, 0, strings('PLAIN')) + sized(4, saslPlain),
  'Kafka SCRAM': kafka(36, 0, sized(4, scramFinal)),
  'MongoDB saslStart': `\x10saslStart\0\x01\0\0\0\x02mechanism\0\x06\0\0\0PLAIN\0\x05payload\0${bsonLength(saslPlain)}\0${saslPlain}\0`,
  'MongoDB createUser': '\x02createUser\0\x04\0\0\0ann\0\x02pwd\0\x06\0\0\0«horse»\0',
  'Socket.IO in a frame': upgrade + frame('\x81', '40/chat,{"ticket":"«a»","username":"ann","serverOffset":"7-0"}'),
  'Socket.IO by polling': 'POST / HTTP/1.1\r\nContent-Length: 16\r\n\r\n40{"ticket":"«a»"}',
  'a subprotocol': 'GET / HTTP/1.1\r\nSec-WebSocket-Protocol: chat, access_token, «horse»\r\n\r\n',
  'XML and forms':
    '<a:Password type="b">«horse»</a:Password><user>ann</user>; name="password"\r\n\r\n«mule»\r\n--; name="a"\r\n\r\nb',
};

it.each(Object.entries(logins))('masks %s, wherever a write ends', (_, marked) => {
  const stream = plain(marked);
  for (let cut = 1; cut < stream.length; cut++) {
    const entries = [stream.slice(0, cut), stream.slice(cut)].map((text): TraceEntry => {
      const detail = { connection: '1.1', bytes: bytesOf(text) };
      return { what: 'socket', name: 'write', detail, event: 1, node: 1, other: 2 } as never;
    });
    const writes = maskedEntries(entries, secrets).map(({ detail }) => (detail as { bytes: Uint8Array }).bytes);
    expect(writes.map(textOf).join('')).toBe(starred(marked));
  }
});

it.each(['Redis AUTH with a user', 'Postgres password', 'MQTT 3.1', 'AMQP PLAIN'])(
  'masks the start of a cut login: %s',
  (name) => {
    const marked = logins[name]!;
    const end = marked.indexOf('«') + 1;
    expect(textOf(masked(secrets, bytesOf(plain(marked).slice(0, end))))).toBe(starred(marked).slice(0, end));
  },
);

it.each([
  resp('RPUSH', 'general', 'auth is down') + resp('hello', 'auth'),
  'auth has failed for ann\nhello auth\n',
  postgres('B', `\0\0\0\0\0\x02${sized(4, 'help')}${sized(4, 'hello')}`),
  mqtt(strings('MQTT'), '\x04\x82\0\x3c', strings('c1', 'ann')) + strings('more'),
  `\x30${sized(1, `${strings('room/40')}{"text":"a"}`)}`,
  `${upgrade}\x81\x0d40{"sid":"a"}`,
  `\x05payload\0\x04\0\0\0\0data`,
])('keeps other traffic: %j', (text) => {
  expect(textOf(masked(secrets, bytesOf(text)))).toBe(text);
});

it('finds the complete passwords of a connection', () => {
  const passwordsOf = (marked = '') => passwordsOfConnection(bytesOf(plain(marked)));
  for (const name of ['Redis HELLO', 'Postgres password', 'MQTT 3.1', 'AMQPLAIN', 'Kafka SaslHandshake 0'])
    expect(passwordsOf(logins[name]), name).toEqual(['horse']);
  expect(passwordsOf(`GET / HTTP/1.1\r\nAuthorization: Basic ${btoa('ann:my:horse')}\r\n`)).toEqual(['my:horse']);
  expect(passwordsOf(logins['Postgres SCRAM'])).toEqual([]);
  expect(passwordsOf(resp('AUTH', 'horse').slice(0, -3))).toEqual([]);
});

// In quadratic time, none of these would end.
it.each([
  'auth "',
  '*9\r\n$3\r\nacl\r\n',
  'CONNECT {"pass":"',
  '\0\x04MQTT\x05',
  '\x1e40{"a":[',
  '<key>',
  'saslStart\0',
  ',p=',
])('reads a megabyte of %j', (part) => {
  const bytes = bytesOf(part.repeat(2 ** 20 / part.length));
  expect(masked(secrets, bytes).length).toBe(bytes.length);
});
