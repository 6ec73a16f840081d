/** A decoder describes one protocol's messages in TCP segments. It sees bytes as Latin-1 text, one character each. */

export interface Decoded {
  /** Empty for a message that traces leave out. */
  readonly text: string;
  /** The message's length in bytes. It may extend into later segments. */
  readonly length: number;
}

/** Reads the first message. Undefined if the bytes belong to another protocol. */
export type Decoder = (bytes: string) => Decoded | undefined;

const controlCharacters = /[^\t\n\r -\xff]+/;

export function isText(bytes: string): boolean {
  return !controlCharacters.test(bytes);
}

export function textOrSize(bytes: string): string {
  return isText(bytes) ? bytes : `<${bytes.length} bytes>`;
}

/** An unsigned big-endian integer. NaN beyond the end. */
export function integerAt(bytes: string, offset: number, size: number): number {
  let value = 0;
  for (let index = offset; index < offset + size; index++) value = value * 256 + bytes.charCodeAt(index);
  return value;
}

export function shorten(text: string, maxCharacters: number, ellipsis = '...'): string {
  const line = text.replace(/[ \t\r\n]+/g, ' ').replace(/^ | $/g, '');
  return line.length <= maxCharacters ? line : line.slice(0, maxCharacters - ellipsis.length) + ellipsis;
}
