/** A decoder describes the messages of one protocol on one connection. It sees bytes as Latin-1 text, one character each. */
import { shorten } from '../base/cut.ts';
import { printable } from '../base/escape.ts';

/** One decoded message. `text` is for display only, and is still Latin-1. Code should use the other fields. */
export interface Decoded {
  /** Empty for a message that should not be shown. */
  readonly text: string;
  /** Whether the protocol defines this message as a heartbeat, or as the answer to one. */
  readonly isHeartbeat?: boolean;
  /** Whether these are bytes that no protocol has decoded. */
  readonly isPlain?: boolean;
  /** Whether the connection has been upgraded to WebSocket before this write. */
  readonly isWebSocket?: boolean;
  /** The start of an HTTP message, such as `GET /chat` or `200 OK`. */
  readonly http?: string;
}

export interface Decoder {
  readonly isWebSocket?: true;
  /**
   * The length of the first message, which may extend past the bytes. NaN if that takes more bytes to tell, and
   * undefined if the bytes begin with no valid message.
   */
  lengthOf(bytes: string, isClient: boolean): number | undefined;
  /** Gets each message once, in order. A message of more than `maxBytes` may lack its end. */
  describe(message: string, isClient: boolean): Decoded | Upgrade | Tunneled;
}

interface Upgrade extends Decoded {
  /** Decodes both directions after this message. */
  readonly next: Decoder;
}

interface Tunneled {
  /** Bytes of a stream that runs within this protocol, such as MQTT within WebSocket. */
  readonly inner: string;
}

/** Returns a decoder if a connection of this protocol begins with these bytes. */
export type WireProtocol = (firstBytes: string) => Decoder | undefined;

/** The number of bytes of one message or value that are shown at most. */
export const maxBytes = 4_096;

export function describePlain(bytes: string): Decoded {
  const size = bytes.length === 1 ? '1 byte' : `${bytes.length} bytes`;
  return isText(bytes) ? { text: leadingTextOf(bytes), isPlain: true } : { text: size };
}

export const plain: Decoder = { lengthOf: ({ length }) => length, describe: describePlain };

/** Text may have NULs, such as the one that ends a STOMP frame. A binary number consists mostly of those. */
export function isText(bytes: string): boolean {
  const start = bytes.slice(0, maxBytes);
  return !/[^\0\t\n\r -\xff]/.test(start) && 2 * (start.split('\0').length - 1) < Math.max(1, start.length);
}

export function textOrSize(bytes: string): string {
  return isText(bytes) ? leadingTextOf(bytes) : `<${bytes.length} bytes>`;
}

/** The rest of a UTF-8 character at the start of the bytes, or the beginning of one at their end. */
const halfCharacter = /^[\x80-\xbf]{1,3}|(?:[\xc2-\xf4]|[\xe0-\xf4][\x80-\xbf]|[\xf0-\xf4][\x80-\xbf]{2})$/g;

export function leadingTextOf(bytes: string): string {
  return bytes.slice(0, maxBytes).replace(halfCharacter, latin1Of(Buffer.from('…')));
}

/** Turns a decoder's text into one printable line. */
export function toLine(text: string, maxLength: number): string {
  const line = printable(Buffer.from(leadingTextOf(text), 'latin1').toString());
  return shorten(line.replace(/ +/g, ' ').trim(), maxLength);
}

export function latin1Of({ buffer, byteOffset, length }: Uint8Array): string {
  return Buffer.from(buffer, byteOffset, length).toString('latin1');
}

/** Reads an unsigned big-endian integer. Returns NaN if it extends past the end of the bytes, or the offset is NaN. */
export function integerAt(bytes: string, offset: number, size: number): number {
  if (Number.isNaN(offset)) return Number.NaN;
  let value = 0;
  for (let index = offset; index < offset + size; index++) value = value * 256 + bytes.charCodeAt(index);
  return value;
}

/** Reads an integer with seven bits per byte, least significant first. Its value is NaN if the bytes end within it. */
export function varintAt(bytes: string, offset: number): { readonly value: number; readonly end: number } {
  let value = 0;
  for (let end = offset; ; end++) {
    const byte = bytes.charCodeAt(end);
    value += (byte % 128) * 128 ** (end - offset);
    if (!(byte >= 128)) return { value, end: end + 1 };
  }
}
