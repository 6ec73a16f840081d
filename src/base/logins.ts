// biome-ignore-all lint/suspicious/noControlCharactersInRegex: the patterns match binary protocols
/**
 * Finds the passwords in the logins of the protocols that tutti decodes. A trace may lack the start of a connection,
 * so each login is found by its first bytes, anywhere in a stream. A range may end after the bytes, if they are cut.
 */

import { isCredentialName } from './credential-names.ts';
import { lastOf } from './lists.ts';
import { groupsIn, type OffsetRange } from './value-search.ts';

/** A longer length field means that the bytes only looked like a login. */
const maxFieldBytes = 1 << 16;

/** Reads the fields of a binary message in order. It throws a `RangeError` if a number lies after the bytes. */
class Fields {
  readonly bytes: Buffer;
  offset: number;

  constructor(bytes: Buffer, offset: number) {
    this.bytes = bytes;
    this.offset = offset;
  }

  take(length: number): OffsetRange {
    if (length < 0 || length > maxFieldBytes) throw new RangeError('not a login');
    this.offset += length;
    return { start: this.offset - length, end: this.offset };
  }

  /** Unsigned and big-endian. */
  integer(size: number): number {
    return this.bytes.readUIntBE(this.take(size).start, size);
  }

  /** Seven bits per byte, least significant first. */
  varint(): number {
    const byte = this.integer(1);
    return byte < 0x80 ? byte : byte - 0x80 + 0x80 * this.integer(1);
  }

  /** Bytes that follow their length, which has `size` bytes. */
  sized(size: number): OffsetRange {
    return this.take(this.integer(size));
  }

  textOf({ start, end }: OffsetRange): string {
    return this.bytes.toString('latin1', start, end);
  }
}

/** `fields` begins after the match. */
type LoginReader = (fields: Fields, match: RegExpExecArray) => Iterable<OffsetRange>;

const redisCommand = 'auth|hello|migrate|acl|config|sentinel|requirepass|masterauth';
const redisSetting = /^(requirepass|(master|primary)auth|(auth|sentinel|tls-.*)-pass)$/;
const maxRedisWords = 100;

const readers: readonly (readonly [start: RegExp, read: LoginReader])[] = [
  [new RegExp(String.raw`\*(\d+)\r\n(?=\$\d+\r\n(?:${redisCommand})\r\n)`, 'gi'), respCommand],
  [new RegExp(String.raw`(?<=^|\n)(?<!\$\d{1,9}\r\n)(?:${redisCommand})[ \t][^\r\n]*`, 'gi'), inlineCommand],
  [/(?<=\0\0..)\0\x03\0[\0-\x09](?=[a-z_]{1,63}\0)|^(?=p\0\0)/gs, postgresLogin],
  [/\0(?:\x04MQTT|\x06MQIsdp)/g, mqttConnect],
  [/\xf0[\x80-\xff]?[\0-\x7f][\x18\x19](?=[\x80-\xff]?[\0-\x7f]\x15\0)/g, mqttProperties],
  [/\x01\0\0\0\0..\0\x0a\0([\x0b\x15\x46])/gs, amqpLogin],
  [/(?<=\0\0..)\0(?:\x24\0([\0-\x02])|\x11\0\0)/gs, kafkaLogin],
  [/sasl(?:Start|Continue)\0.{0,200}?\x05payload\0/gs, mongodbPayload],
  [/CONNECT[ \t]*\{[^\r\n]*/gi, groupsOf(/"(?:pass|auth_token|jwt|sig)" *: *"((?:[^"\\]|\\.){1,9999})/dg)],
  [/\bpassword +E?'(?:[^'\0]|''){1,200}'/gi, groupsOf(/'(.*)'/dgs)],
];

/** `text` has the same bytes, as Latin-1. */
export function passwordsIn(bytes: Buffer, text = bytes.toString('latin1')): readonly OffsetRange[] {
  const ranges: OffsetRange[] = [];
  for (const [start, read] of readers)
    for (const match of text.matchAll(start))
      try {
        for (const range of read(new Fields(bytes, match.index + match[0].length), match)) ranges.push(range);
      } catch (error) {
        if (!(error instanceof RangeError)) throw error;
      }
  return ranges;
}

/** Reads the first group of each match of `pattern` within a login. */
function groupsOf(pattern: RegExp): LoginReader {
  return (_, { 0: login, index }) =>
    groupsIn(login, pattern).map(({ start, end }) => ({ start: index + start, end: index + end }));
}

/** https://redis.io/docs/latest/develop/reference/protocol-spec */
function respCommand(fields: Fields, [, count]: RegExpExecArray): readonly OffsetRange[] {
  const words: OffsetRange[] = [];
  while (words.length < Math.min(Number(count), maxRedisWords)) {
    const [head, length] =
      /^\$(\d{1,4})\r\n/.exec(fields.textOf({ start: fields.offset, end: fields.offset + 8 })) ?? [];
    if (head === undefined) break;
    fields.take(head.length);
    words.push(fields.take(Number(length)));
    fields.take('\r\n'.length);
  }
  return redisPasswords(fields, words);
}

function inlineCommand(fields: Fields, match: RegExpExecArray): readonly OffsetRange[] {
  const words = groupsOf(/"((?:[^"\\]|\\.){0,9999})"|'((?:[^'\\]|\\.){0,9999})'|([^ \t]+)/dg)(fields, match);
  return redisPasswords(fields, [...words].slice(0, maxRedisWords));
}

function redisPasswords(fields: Fields, words: readonly OffsetRange[]): readonly OffsetRange[] {
  const texts = words.map((word) => fields.textOf(word).toLowerCase());
  const [command] = texts;
  // `AUTH [user] password`. A longer line is a sentence.
  if (command === 'auth') return words.length === 2 || words.length === 3 ? [lastOf(words)] : [];
  return words.flatMap((word, index) => {
    const previous = texts[index - 1] ?? '';
    const beforeUser = texts[index - 2];
    if (command === 'acl') return /^[<>#!]/.test(fields.textOf(word)) ? { ...word, start: word.start + 1 } : [];
    if (command === 'hello') return beforeUser === 'auth' ? word : [];
    if (command === 'migrate') return previous === 'auth' || beforeUser === 'auth2' ? word : [];
    return redisSetting.test(previous) ? word : [];
  });
}

/** The messages `p` after the startup message: https://www.postgresql.org/docs/current/protocol-message-formats.html */
function* postgresLogin(fields: Fields, { 0: version, index }: RegExpExecArray): Iterable<OffsetRange> {
  if (version !== '') {
    fields.offset = index - 4;
    fields.take(fields.integer(4) - 4);
  }
  while (fields.textOf(fields.take(1)) === 'p') {
    const { start, end } = fields.take(fields.integer(4) - 4);
    const body = fields.textOf({ start, end });
    // A SASLInitialResponse begins with its mechanism and a length, and a PasswordMessage ends with a zero.
    const [mechanism = ''] = /^[A-Z\d_-]+\0.{4}/s.exec(body) ?? [];
    yield* saslPassword(fields, { start: start + mechanism.length, end: body.endsWith('\0') ? end - 1 : end });
  }
}

const mqttFlags = { user: 0x80, password: 0x40, will: 0x04 };

/** MQTT 3.1, 3.1.1 and 5: https://docs.oasis-open.org/mqtt/mqtt/v5.0/mqtt-v5.0.html, section 3.1. */
function* mqttConnect(fields: Fields): Iterable<OffsetRange> {
  // A bridge of Mosquitto sets the highest bit of the version.
  const hasProperties = fields.integer(1) % 0x80 === 5;
  const flags = fields.integer(1);
  fields.take(2); // keep alive
  if (hasProperties) yield* mqttProperties(fields);
  fields.sized(2); // client id
  if (flags & mqttFlags.will) {
    if (hasProperties) fields.take(fields.varint());
    fields.sized(2); // topic
    fields.sized(2); // payload
  }
  if (flags & mqttFlags.user) fields.sized(2);
  if (flags & mqttFlags.password) yield fields.sized(2);
}

/** The sizes of the numbers among the properties of CONNECT and AUTH, by id. The other properties follow a length. */
const mqttNumberSizes: Readonly<Record<number, number>> = { 17: 4, 23: 1, 25: 1, 33: 2, 34: 2, 39: 4 };
const mqttPropertyIds = { authenticationData: 22, userProperty: 38 };

function* mqttProperties(fields: Fields): Iterable<OffsetRange> {
  const length = fields.varint();
  for (const end = fields.offset + length; fields.offset < end;) {
    const id = fields.integer(1);
    const value = fields.take(mqttNumberSizes[id] ?? fields.integer(2));
    if (id === mqttPropertyIds.authenticationData) yield* saslPassword(fields, value);
    if (id !== mqttPropertyIds.userProperty) continue;
    const ofUser = fields.sized(2);
    if (isCredentialName(fields.textOf(value), 'data')) yield ofUser;
  }
}

/** `start-ok`, `secure-ok` and `update-secret` of a connection: https://www.rabbitmq.com/amqp-0-9-1-reference */
function amqpLogin(fields: Fields, [, method]: RegExpExecArray): readonly OffsetRange[] {
  if (method === '\x0b') {
    fields.sized(4); // client properties
    fields.sized(1); // mechanism
  }
  return saslPassword(fields, fields.sized(4));
}

/** SaslAuthenticate, or the bare token after version 0 of SaslHandshake: https://kafka.apache.org/protocol */
function kafkaLogin(fields: Fields, { 1: version, index }: RegExpExecArray): readonly OffsetRange[] {
  const end = index + fields.bytes.readUInt32BE(index - 4);
  fields.take(4); // correlation id
  const idLength = fields.integer(2);
  if (idLength !== 0xffff) fields.take(idLength);
  if (version === undefined) return fields.sized(2).end === end ? saslPassword(fields, fields.sized(4)) : [];
  // In version 2, the header and the body each end with an empty list of tagged fields.
  const tagBytes = version === '\x02' ? 1 : 0;
  fields.take(tagBytes);
  const token = tagBytes === 0 ? fields.sized(4) : fields.take(fields.varint() - 1);
  return token.end + tagBytes === end ? saslPassword(fields, token) : [];
}

/** Binary data in BSON has a little-endian length and a subtype: https://bsonspec.org/spec.html */
function mongodbPayload(fields: Fields): readonly OffsetRange[] {
  return saslPassword(fields, fields.take(fields.bytes.readUInt32LE(fields.take(5).start)));
}

/** The password of PLAIN (RFC 4616) or AMQPLAIN, or all of an unknown mechanism. SCRAM (RFC 5802) sends no password. */
function saslPassword(fields: Fields, message: OffsetRange): readonly OffsetRange[] {
  const text = fields.textOf(message);
  if (/^([ny]|p=[\w-]+),[^,]*,n=|^c=[\w+/=]+,r=/.test(text)) return [];
  const [user = ''] = /^\x05LOGINS.*\x08PASSWORDS.{4}|^[^\0]*\0[^\0]+\0/s.exec(text) ?? [];
  return [{ ...message, start: message.start + user.length }];
}
