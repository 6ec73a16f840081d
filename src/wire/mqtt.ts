/** The control packets of MQTT 3.1.1 and 5: https://docs.oasis-open.org/mqtt/mqtt/v5.0/mqtt-v5.0.html, section 2. */
import { integerAt, textOrSize, varintAt, type WireProtocol } from './decoder.ts';

/** By packet type. */
const names =
  `- CONNECT CONNACK PUBLISH PUBACK PUBREC PUBREL PUBCOMP SUBSCRIBE SUBACK UNSUBSCRIBE UNSUBACK PINGREQ PINGRESP
  DISCONNECT AUTH`.split(/\s+/);

/** The reason codes from 0x80 on, which are the failures (section 2.4). */
const firstFailure = 0x80;
const noMatchingSubscribers = 0x10;

export const mqtt: WireProtocol = (firstBytes) => {
  const connect = firstBytes.slice(varintAt(firstBytes, 1).end);
  const name = stringAt(connect, 0);
  const version = connect.charCodeAt(2 + name.length);
  if (firstBytes[0] !== '\x10' || !['MQTT', 'MQIsdp'].includes(name) || Number.isNaN(version)) return undefined;
  return {
    lengthOf(bytes) {
      const { value, end } = varintAt(bytes, 1);
      return bytes.charCodeAt(0) >> 4 === 0 || end > 5 ? undefined : end + value;
    },
    describe(packet) {
      const name = names[packet.charCodeAt(0) >> 4] ?? '';
      // A bridge sets the highest bit of the version.
      const details = detailsOf(name, packet, version % 128 >= 5);
      return { text: details === '' ? name : `${name} ${details}`, isHeartbeat: name.startsWith('PING') };
    },
  };
};

function detailsOf(name: string, packet: string, hasProperties: boolean): string {
  const body = packet.slice(varintAt(packet, 1).end);
  const afterProperties = (offset: number) => {
    const { value, end } = varintAt(body, offset);
    return body.slice(hasProperties ? end + value : offset);
  };
  const id = `#${integerAt(body, 0, 2)}`;
  switch (name) {
    case 'CONNACK': {
      const code = body.charCodeAt(1);
      if (code !== 0) return `refused: code ${code}`;
      return body.charCodeAt(0) === 1 ? 'accepted, session present' : 'accepted';
    }
    case 'PUBLISH': {
      const qos = (packet.charCodeAt(0) >> 1) & 3;
      const topic = stringAt(body, 0);
      const idAt = 2 + topic.length;
      const payload = textOrSize(afterProperties(qos === 0 ? idAt : idAt + 2));
      return `${textOrSize(topic)}${qos === 0 ? '' : ` QoS ${qos} #${integerAt(body, idAt, 2)}`} ${payload}`;
    }
    case 'PUBACK':
    case 'PUBREC':
    case 'PUBREL':
    case 'PUBCOMP':
      return (
        id + (body.charCodeAt(2) === noMatchingSubscribers ? ' no matching subscribers' : refusalsIn(body.charAt(2)))
      );
    case 'SUBSCRIBE':
    case 'UNSUBSCRIBE':
      return textOrSize(stringAt(afterProperties(2), 0));
    case 'SUBACK':
    case 'UNSUBACK':
      return id + refusalsIn(afterProperties(2));
    case 'DISCONNECT':
      return body.charCodeAt(0) >= firstFailure ? `with error code ${body.charCodeAt(0)}` : '';
    default:
      return '';
  }
}

/** `codes` has a reason code for each topic filter of the request, or one for a message. */
function refusalsIn(codes: string): string {
  const failed = Array.from(codes, (code) => code.charCodeAt(0)).filter((code) => code >= firstFailure);
  const share = failed.length < codes.length ? ` ${failed.length} of ${codes.length}` : '';
  return failed.length === 0 ? '' : ` refused${share}: code ${[...new Set(failed)].join(', ')}`;
}

function stringAt(body: string, offset: number): string {
  return body.slice(offset + 2, offset + 2 + integerAt(body, offset, 2));
}
