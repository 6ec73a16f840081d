/** The frames of AMQP 0-9-1, with RabbitMQ's extensions: https://www.rabbitmq.com/amqp-0-9-1-reference */
import { type Decoder, integerAt, textOrSize, type WireProtocol } from './decoder.ts';

const protocolHeader = 'AMQP\0\0\x09\x01';
const frameTypes = { method: 1, body: 3, heartbeat: 8 };
const frameHeaderBytes = 7;
const frameEnd = '\xce';

/** Classes and their methods by id. The reply to a method has the next id, and the suffix `-ok`. */
const classes: Readonly<Record<number, readonly [string, Readonly<Record<number, string>>]>> = {
  10: [
    'connection',
    { 10: 'start', 20: 'secure', 30: 'tune', 40: 'open', 50: 'close', 60: 'blocked', 61: 'unblocked' },
  ],
  20: ['channel', { 10: 'open', 20: 'flow', 40: 'close' }],
  40: ['exchange', { 10: 'declare', 20: 'delete', 30: 'bind', 40: 'unbind', 51: 'unbind-ok' }],
  50: ['queue', { 10: 'declare', 20: 'bind', 30: 'purge', 40: 'delete', 50: 'unbind' }],
  60: [
    'basic',
    {
      10: 'qos',
      20: 'consume',
      30: 'cancel',
      40: 'publish',
      50: 'return',
      60: 'deliver',
      70: 'get',
      72: 'get-empty',
      80: 'ack',
      90: 'reject',
      100: 'recover-async',
      110: 'recover',
      120: 'nack',
    },
  ],
  85: ['confirm', { 10: 'select' }],
  90: ['tx', { 10: 'select', 20: 'commit', 30: 'rollback' }],
};

const shortStringAt = (fields: string, offset: number) =>
  fields.slice(offset + 1, offset + 1 + fields.charCodeAt(offset));
/** Reads the string that follows the first field, which is two bytes: reserved, or a reply code. */
const firstString = (fields: string) => shortStringAt(fields, 2);
const replyOf = (fields: string) => `${integerAt(fields, 0, 2)} ${firstString(fields)}`;
/** Returns a formatter for a delivery tag and the names of the flag bits that are set after it. */
const tagWith =
  (...bits: readonly string[]) =>
  (fields: string) =>
    [`#${integerAt(fields, 0, 8)}`, ...bits.filter((_, nth) => (fields.charCodeAt(8) >> nth) & 1)].join(' ');

const details: Readonly<Record<string, (fields: string) => string>> = {
  'connection.close': replyOf,
  'connection.blocked': (fields) => shortStringAt(fields, 0),
  'channel.close': replyOf,
  'exchange.declare': firstString,
  'queue.declare': firstString,
  'queue.bind': firstString,
  'basic.consume': firstString,
  'basic.get': firstString,
  'basic.return': replyOf,
  'basic.publish': (fields) => `${firstString(fields)} ${shortStringAt(fields, 3 + fields.charCodeAt(2))}`,
  'basic.deliver': (fields) => tagWith('redelivered')(fields.slice(1 + fields.charCodeAt(0))),
  'basic.get-ok': tagWith('redelivered'),
  'basic.ack': tagWith('multiple'),
  'basic.reject': tagWith('requeue'),
  'basic.nack': tagWith('multiple', 'requeue'),
};

export const amqp: WireProtocol = (bytes) => (bytes.startsWith(protocolHeader) ? decoder : undefined);

const decoder: Decoder = {
  lengthOf(bytes) {
    if (bytes.startsWith('A')) return protocolHeader.length;
    const end = frameHeaderBytes + integerAt(bytes, 3, 4);
    const isValid = bytes.charCodeAt(0) <= frameTypes.heartbeat && (bytes[end] ?? frameEnd) === frameEnd;
    return isValid ? end + frameEnd.length : undefined;
  },
  describe(frame, isClient) {
    // A server sends a protocol header only to reject the version of the client.
    if (frame.startsWith('A')) return { text: isClient ? 'AMQP 0-9-1' : 'refuses this version of AMQP' };
    const type = frame.charCodeAt(0);
    const payload = frame.slice(frameHeaderBytes, frameHeaderBytes + integerAt(frame, 3, 4));
    if (type === frameTypes.heartbeat) return { text: 'heartbeat', isHeartbeat: true };
    if (type === frameTypes.body) return { text: textOrSize(payload) };
    return { text: type === frameTypes.method ? describeMethod(payload) : '' };
  },
};

function describeMethod(payload: string): string {
  const classId = integerAt(payload, 0, 2);
  const [className = classId, methods = {}] = classes[classId] ?? [];
  const id = integerAt(payload, 2, 2);
  const name = `${className}.${methods[id] ?? (methods[id - 1] ? `${methods[id - 1]}-ok` : id)}`;
  const detail = details[name]?.(payload.slice(4));
  return detail ? `${name} ${detail}` : name;
}
