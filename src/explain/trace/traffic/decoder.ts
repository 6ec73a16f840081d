/** A decoder describes one protocol's messages in TCP segments. It sees bytes as Latin-1 text, one character each. */

/** One decoded protocol message. `text` is for display only; code should use the other fields. */
export interface Decoded {
  /** Empty for a message that should not be shown. */
  readonly text: string;
  /** Set if `text` leaves out the end of a statement, so that its parameters fit into one line of a trace. */
  readonly wholeText?: string;
  /** The message's length in bytes. It may extend into later segments. */
  readonly length: number;
  readonly isHeartbeat?: boolean;
  readonly http?: HttpMessage;
  /** The messages of another protocol within this one. */
  readonly inner?: readonly Decoded[];
}

interface HttpMessage {
  /** `GET /chat` or `HTTP 200 OK` */
  readonly start: string;
  readonly isRequest: boolean;
  readonly headers: readonly (readonly [name: string, value: string])[];
  readonly body: string;
}

/** Decodes the first message in the bytes. Returns undefined if the bytes belong to another protocol. */
export type Decoder = (bytes: string) => Decoded | undefined;

const controlCharacters = /[^\t\n\r -\xff]+/;

export function isText(bytes: string): boolean {
  return !controlCharacters.test(bytes);
}

/**
 * Guesses from its words whether a payload is an application-level heartbeat. Engine.IO sends its heartbeats and its
 * upgrade packet as a single digit.
 */
export function soundsLikeHeartbeat(payload: string): boolean {
  return /^(?=.{0,32}$)(.*(p[io]ng|probe|heartbeat)|[235]?$)/is.test(payload.trim());
}

export function joinTexts(messages: readonly Decoded[]): string {
  return messages.flatMap(({ text }) => text || []).join('; ');
}

export function textOrSize(bytes: string): string {
  return isText(bytes) ? bytes : `<${bytes.length} bytes>`;
}

/** Reads an unsigned big-endian integer. Returns NaN if it extends past the end of the bytes, or the offset is NaN. */
export function integerAt(bytes: string, offset: number, size: number): number {
  if (Number.isNaN(offset)) return Number.NaN;
  let value = 0;
  for (let index = offset; index < offset + size; index++) value = value * 256 + bytes.charCodeAt(index);
  return value;
}

export function shorten(text: string, maxCharacters: number, ellipsis = '...'): string {
  const line = text.replace(/[ \t\r\n]+/g, ' ').replace(/^ | $/g, '');
  return line.length <= maxCharacters ? line : line.slice(0, maxCharacters - ellipsis.length) + ellipsis;
}
