/** HTTP/1 (RFC 9112), WebSocket frames (RFC 6455, section 5.2) and the events of Socket.IO. */
import {
  type Decoded,
  type Decoder,
  integerAt,
  isText,
  joinTexts,
  soundsLikeHeartbeat,
  textOrSize,
} from './decoder.ts';

const httpMessage = /^(?:HTTP\/1\.[01] (\d{3}[^\r\n]*)|([A-Z]+ \S+) HTTP\/1\.[01])(?:(.*?)\r\n\r\n(.*))?/s;

export const decodeHttp: Decoder = (bytes) => {
  const [found, status, request, head = '', body = ''] = httpMessage.exec(bytes) ?? [];
  if (found === undefined) return undefined;
  // After 101 Switching Protocols, the remaining bytes belong to the new protocol.
  if (status?.startsWith('101')) return { text: `HTTP ${status}`, length: bytes.length };
  const start = request ?? `HTTP ${status}`;
  const headers = Array.from(
    head.matchAll(/\r\n([^:\r]+): *([^\r]*)/g),
    ([, name = '', value = '']) => [name, value] as const,
  );
  const http = { start, isRequest: request !== undefined, headers, body };
  return { text: `${start} ${describeSocketIo(textOrSize(body))}`, length: bytes.length, http };
};

/** `42["chat message",{…}]` is the event "chat message". Other packets of Socket.IO stay as they are. */
export function describeSocketIo(text: string): string {
  const [, event, rest = ''] = /^4[23](?:\/[^,]*,)?\d*\["([^"]+)"(?:,(.*))?\]$/s.exec(text) ?? [];
  return event === undefined ? text : `"${event}" ${rest}`;
}

/** Frame types by their first byte: FIN, the bit for compression, and the opcode. */
const frameKinds = new Map([
  [0x81, 'text'],
  [0x82, 'binary'],
  [0x88, 'close'],
  [0x89, 'ping'],
  [0x8a, 'pong'],
  [0xc1, 'compressed text'],
  [0xc2, 'compressed binary'],
]);
const maskBit = 0x80;
const maskBytes = 4;
const extendedLengthBytes = new Map([
  [126, 2],
  [127, 8],
]);

/** `decodeBinary` recognizes the protocols that run within binary frames. */
export function webSocketDecoder(decodeBinary: (payload: string) => readonly Decoded[] | undefined): Decoder {
  return (bytes) => {
    const kind = frameKinds.get(bytes.charCodeAt(0));
    if (kind === undefined) return undefined;
    const { payload, length } = readFrame(bytes);
    if (kind === 'text') {
      const isHeartbeat = soundsLikeHeartbeat(payload);
      return isText(payload) ? { text: describeSocketIo(payload), length, isHeartbeat } : undefined;
    }
    if (!(length <= bytes.length)) return undefined;
    const inner = kind === 'binary' ? decodeBinary(payload) : undefined;
    if (inner !== undefined) return { text: joinTexts(inner), length, inner };
    return { text: `WebSocket ${kind}`, length, isHeartbeat: kind === 'ping' || kind === 'pong' };
  };
}

function readFrame(bytes: string): { readonly payload: string; readonly length: number } {
  const isMasked = (bytes.charCodeAt(1) & maskBit) !== 0;
  const shortLength = bytes.charCodeAt(1) & ~maskBit;
  const lengthBytes = extendedLengthBytes.get(shortLength) ?? 0;
  const maskAt = 2 + lengthBytes;
  const start = maskAt + (isMasked ? maskBytes : 0);
  const length = start + (lengthBytes === 0 ? shortLength : integerAt(bytes, 2, lengthBytes));
  const payload = Buffer.from(bytes.slice(start, length), 'latin1');
  if (isMasked) payload.set(payload.map((byte, index) => byte ^ bytes.charCodeAt(maskAt + (index % maskBytes))));
  return { payload: payload.toString('latin1'), length };
}
