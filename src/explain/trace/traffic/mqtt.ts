/** The control packets of MQTT 3.1.1 and 5: https://docs.oasis-open.org/mqtt/mqtt/v5.0/mqtt-v5.0.html, section 2. */
import { type Decoder, integerAt, isText, textOrSize } from './decoder.ts';

const publishType = 3;
const continuationBit = 0x80;
const maxShortBodyBytes = 8;

/** Describes a body, given as one character per byte. Returns undefined if it is invalid for the packet type. */
type BodyReader = (body: string) => string | undefined;

const empty: BodyReader = (body) => (body.length <= 2 ? '' : undefined);
const packetId: BodyReader = (body) =>
  body.length >= 2 && body.length <= maxShortBodyBytes ? `#${integerAt(body, 0, 2)}` : undefined;
/** MQTT 5 has properties between the id and the filter. */
const topicFilter: BodyReader = (body) => stringAt(body, 2) ?? stringAt(body, 3 + body.charCodeAt(2));

/** Packet types by their first byte. */
const packets = new Map<number, readonly [string, BodyReader]>([
  [0x10, ['CONNECT', (body) => (stringAt(body, 0) === 'MQTT' ? '' : undefined)]],
  [0x20, ['CONNACK', (body) => (body.charCodeAt(0) <= 1 ? `code ${body.charCodeAt(1)}` : undefined)]],
  [0x40, ['PUBACK', packetId]],
  [0x50, ['PUBREC', packetId]],
  [0x62, ['PUBREL', packetId]],
  [0x70, ['PUBCOMP', packetId]],
  [0x82, ['SUBSCRIBE', topicFilter]],
  [0x90, ['SUBACK', packetId]],
  [0xa2, ['UNSUBSCRIBE', topicFilter]],
  [0xb0, ['UNSUBACK', packetId]],
  [0xc0, ['PINGREQ', empty]],
  [0xd0, ['PINGRESP', empty]],
  [0xe0, ['DISCONNECT', empty]],
]);

export const decodeMqtt: Decoder = (bytes) => {
  const first = bytes.charCodeAt(0);
  const qos = (first >> 1) & 3;
  const publish: BodyReader = (body) => describePublish(body, qos);
  const [name, readBody] = first >> 4 === publishType ? (['PUBLISH', publish] as const) : (packets.get(first) ?? []);
  if (readBody === undefined) return undefined;
  const { start, length } = readRemainingLength(bytes);
  const details = length <= bytes.length || readBody === publish ? readBody(bytes.slice(start, length)) : undefined;
  if (details === undefined) return undefined;
  return {
    text: details === '' ? `${name}` : `${name} ${details}`,
    length,
    isHeartbeat: name === 'PINGREQ' || name === 'PINGRESP',
  };
};

/**
 * Reads the Remaining Length field, which has seven bits per byte, least significant first. Returns the offset of the
 * body and the total packet length.
 */
function readRemainingLength(bytes: string): { readonly start: number; readonly length: number } {
  let size = 0;
  for (let offset = 1; ; offset++) {
    const byte = bytes.charCodeAt(offset);
    size += (byte % continuationBit) * continuationBit ** (offset - 1);
    if ((byte & continuationBit) === 0) return { start: offset + 1, length: offset + 1 + size };
  }
}

function describePublish(body: string, qos: number): string | undefined {
  const topic = stringAt(body, 0);
  if (topic === undefined) return undefined;
  const idAt = 2 + topic.length;
  const rest = body.slice(qos === 0 ? idAt : idAt + 2);
  const afterProperties = rest.slice(1 + rest.charCodeAt(0));
  const payload = !isText(rest) && afterProperties !== '' && isText(afterProperties) ? afterProperties : rest;
  return `${topic}${qos === 0 ? '' : ` QoS ${qos} #${integerAt(body, idAt, 2)}`} ${textOrSize(payload)}`;
}

function stringAt(body: string, offset: number): string | undefined {
  const length = integerAt(body, offset, 2);
  const text = body.slice(offset + 2, offset + 2 + length);
  return length > 0 && text.length === length && isText(text) ? text : undefined;
}
