/**
 * Summarizes the application messages in a TCP segment or datagram, for traces. Each is recognized by its content
 * alone, whatever its port. A segment that begins within a message shows as text or as its size.
 */
import { decodeAmqp } from './amqp.ts';
import { type Decoder, isText, shorten } from './decoder.ts';
import { decodeKafka } from './kafka.ts';
import { decodeMongodb } from './mongodb.ts';
import { decodeMqtt } from './mqtt.ts';
import { decodeNats } from './nats.ts';
import { decodePostgres } from './postgres.ts';
import { decodeResp } from './resp.ts';
import { decodeHttp, describeSocketIo, webSocketDecoder } from './web.ts';

const maxCharacters = 100;
const maxBytes = 4_096;

const brokerDecoders = [decodeMqtt, decodeNats];
const decodeWebSocket = webSocketDecoder((payload) => describeMessages(payload, brokerDecoders));
/** MongoDB is first: its messages begin with any byte, which other decoders would take for a type. */
const decoders = [
  decodeMongodb,
  decodeHttp,
  decodeResp,
  decodePostgres,
  decodeKafka,
  decodeAmqp,
  ...brokerDecoders,
  decodeWebSocket,
];

/** Never throws, whatever the bytes. */
export function describeBytes({ buffer, byteOffset, length }: Uint8Array, limit = maxCharacters): string {
  const bytes = Buffer.from(buffer, byteOffset, length).toString('latin1', 0, maxBytes);
  const text =
    describeMessages(bytes, decoders, limit) ?? (isText(bytes) ? describeSocketIo(bytes) : `${length} bytes`);
  const printable = Buffer.from(text, 'latin1')
    .toString()
    .replaceAll('\0', '\\0')
    .replace(/\p{Cc}/gu, ' ');
  return shorten(printable, limit, '…');
}

function describeMessages(bytes: string, candidates: readonly Decoder[], limit = maxCharacters): string | undefined {
  for (const decode of candidates) {
    let text = '';
    for (let offset = 0; offset < bytes.length && text.length < limit; ) {
      const message = decode(bytes.slice(offset));
      if (message === undefined) break;
      text += text !== '' && message.text !== '' ? `; ${message.text}` : message.text;
      offset += message.length;
    }
    if (text !== '') return text;
  }
  return undefined;
}
