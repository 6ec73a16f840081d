/** Shows how the content of a delivered message differs from the content that was sent. */
import { escapeInvisible } from '../../base/escape.ts';
import type { ContentDifference } from '../../contract/index.ts';

const charactersBefore = 12;
const charactersAfter = 12;

export function firstDifference(sentText: string, gotText: string): ContentDifference {
  const sent = [...sentText];
  const got = [...gotText];
  let offset = 0;
  while (offset < sent.length && sent[offset] === got[offset]) offset++;
  const start = Math.max(0, offset - charactersBefore);
  const end = offset + charactersAfter;
  const excerptOf = (characters: readonly string[]) =>
    `${start > 0 ? '…' : ''}${characters.slice(start, end).join('')}${end < characters.length ? '…' : ''}`;
  return { offset, sentLength: sent.length, gotLength: got.length, sent: excerptOf(sent), got: excerptOf(got) };
}

/**
 * Describes how the delivered text differs from the sent text. For example: `"…forte" instead of "…forte " (36
 * characters instead of 37; the first difference is at 37)`
 */
export function describeDifference({ offset, sentLength, gotLength, sent, got }: ContentDifference): string {
  const lengths = `${gotLength} characters instead of ${sentLength}`;
  const quote = (text: string) => escapeInvisible(JSON.stringify(text));
  return `${quote(got)} instead of ${quote(sent)} (${lengths}; the first difference is at ${offset + 1})`;
}
