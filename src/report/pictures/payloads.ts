/** The whole content of an event as text. */
import { maskedPayloads } from '../../run/trace/mentions.ts';

/** Bytes stay as they were on the wire or the disk. Any other value becomes JSON. */
export function payloadOf(content: unknown): string | undefined {
  if (typeof content === 'string') return content;
  if (!(content instanceof Uint8Array)) return JSON.stringify(content, replaceBytes, 2);
  const unmasked = maskedPayloads(content).map(textOf);
  if (unmasked.length === 0) return textOf(content);
  return ['As WebSocket frames, unmasked:', ...unmasked, '', 'On the wire:', textOf(content)].join('\n');
}

/** A `Buffer` has already become JSON in `value`. */
function replaceBytes(this: Record<string, unknown>, key: string, value: unknown): unknown {
  const original = this[key];
  if (original instanceof Uint8Array) return textOf(original);
  return typeof value === 'bigint' ? String(value) : value;
}

/** UTF-8 if the bytes are valid. Each byte that cannot be printed becomes `\x00`. */
function textOf({ buffer, byteOffset, length }: Uint8Array): string {
  const bytes = Buffer.from(buffer, byteOffset, length);
  const text = bytes.toString();
  if (text.includes('\ufffd')) return bytes.toString('latin1').replace(/[^ -~]/g, escapeByte);
  return text.replace(/(?![\n\t]|\r\n)[\p{Cc}\p{Bidi_Control}]/gu, (character) =>
    Buffer.from(character).toString('latin1').replace(/./gs, escapeByte),
  );
}

function escapeByte(character: string): string {
  return `\\x${character.charCodeAt(0).toString(16).padStart(2, '0')}`;
}
