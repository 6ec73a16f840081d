/** Formats the complete payload of an event as text. */
import { maskedPayloads } from '../../wire/websocket-frames.ts';

/** The first bytes of WebSocket frames with text or binary data (RFC 6455, 5.2). */
const dataFrames = [0x01, 0x02, 0x81, 0x82];

/**
 * Shows bytes as they were on the wire or on disk, without decompressing them. Other values, except strings, become
 * JSON.
 */
export function payloadTextOf(content: unknown, isWebSocket = false): string | undefined {
  if (typeof content === 'string') return content;
  if (!(content instanceof Uint8Array)) return JSON.stringify(content, toJson, 2);
  const unmasked = isWebSocket && dataFrames.includes(content[0] ?? 0) ? maskedPayloads(content).map(textOf) : [];
  if (unmasked.length === 0) return textOf(content);
  return ['Unmasked WebSocket frames:', ...unmasked, '', 'On the wire:', textOf(content)].join('\n');
}

/**
 * A replacer for `JSON.stringify`. It reads `this[key]`, because `toJSON` has already converted a `Buffer` in `value`.
 */
function toJson(this: Record<string, unknown>, key: string, value: unknown): unknown {
  const original = this[key];
  if (original instanceof Uint8Array) return textOf(original);
  if (value instanceof Map || value instanceof Set) return [...value];
  if (typeof value === 'number' && !Number.isFinite(value)) return String(value);
  return typeof value === 'bigint' ? String(value) : value;
}

/** Matches, in Latin-1 text, the bytes of one multi-byte UTF-8 character, or any other non-printable byte. */
const special = /[\xc2-\xdf][\x80-\xbf]|[\xe0-\xef][\x80-\xbf]{2}|[\xf0-\xf4][\x80-\xbf]{3}|(?!\r\n)[^ -~\n\t]/g;

/** Decodes valid UTF-8, and shows each non-printable byte as a hex escape such as `\x00`. */
function textOf({ buffer, byteOffset, length }: Uint8Array): string {
  const latin1 = Buffer.from(buffer, byteOffset, length).toString('latin1');
  return latin1.replace(special, (sequence) => {
    if (sequence.length === 1) return escapeByte(sequence);
    const bytes = Buffer.from(sequence, 'latin1');
    const isUtf8 = Buffer.from(bytes.toString()).equals(bytes);
    const isPrintable = isUtf8 && !/[\p{Cc}\p{Bidi_Control}]/u.test(bytes.toString());
    return isPrintable ? bytes.toString() : sequence.replace(/./gs, escapeByte);
  });
}

function escapeByte(character: string): string {
  return `\\x${character.charCodeAt(0).toString(16).padStart(2, '0')}`;
}
