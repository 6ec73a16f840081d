/** The frames of AMQP 0-9-1, with RabbitMQ's extensions: https://www.rabbitmq.com/amqp-0-9-1-reference */
import { type Decoded, type Decoder, integerAt, isText, textOrSize } from './decoder.ts';

const protocolHeader = 'AMQP\0\0\x09\x01';
const frameTypes = { method: 1, contentHeader: 2, body: 3, heartbeat: 8 };
const frameHeaderBytes = 7;
const frameEnd = '\xce';
const maxFrameBytes = 1 << 20;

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
/** Returns a formatter for a delivery tag and the names of the flag bits that are set after it. */
const tagWith =
  (...bits: readonly string[]) =>
  (fields: string) =>
    [`#${integerAt(fields, 0, 8)}`, ...bits.filter((_, nth) => (fields.charCodeAt(8) >> nth) & 1)].join(' ');

const details: Readonly<Record<string, (fields: string) => string>> = {
  'connection.close': firstString,
  'channel.close': firstString,
  'exchange.declare': firstString,
  'queue.declare': firstString,
  'queue.bind': firstString,
  'basic.consume': firstString,
  'basic.get': firstString,
  'basic.return': firstString,
  'basic.publish': (fields) => `${firstString(fields)} ${shortStringAt(fields, 3 + fields.charCodeAt(2))}`,
  'basic.deliver': (fields) => tagWith('redelivered')(fields.slice(1 + fields.charCodeAt(0))),
  'basic.get-ok': tagWith('redelivered'),
  'basic.ack': tagWith('multiple'),
  'basic.reject': tagWith('requeue'),
  'basic.nack': tagWith('multiple', 'requeue'),
};

export const decodeAmqp: Decoder = (bytes) => {
  if (bytes.startsWith(protocolHeader)) return { text: 'AMQP 0-9-1', length: protocolHeader.length };
  const type = bytes.charCodeAt(0);
  const end = frameHeaderBytes + integerAt(bytes, 3, 4);
  const payload = bytes.slice(frameHeaderBytes, end);
  const isCutOff = type === frameTypes.body && end >= bytes.length && end <= maxFrameBytes;
  if (bytes[end] !== frameEnd && !(isCutOff && payload !== '' && isText(payload))) return undefined;
  const frame = decodeFrame(type, payload);
  return frame && { ...frame, length: end + frameEnd.length };
};

function decodeFrame(type: number, payload: string): Omit<Decoded, 'length'> | undefined {
  if (type === frameTypes.heartbeat) return { text: 'heartbeat', isHeartbeat: true };
  if (type === frameTypes.contentHeader) return { text: '' };
  if (type === frameTypes.body) return { text: textOrSize(payload) };
  const [className, methods] = classes[integerAt(payload, 0, 2)] ?? [];
  if (type !== frameTypes.method || methods === undefined) return undefined;
  const id = integerAt(payload, 2, 2);
  const method = methods[id] ?? (methods[id - 1] && `${methods[id - 1]}-ok`);
  if (method === undefined) return undefined;
  const name = `${className}.${method}`;
  const fields = payload.slice(4);
  return { text: `${name} ${details[name]?.(fields) ?? ''}`.trimEnd() };
}
