/** Cuts text for display, in the terminal and on the pages. A cut never splits a character, such as an emoji. */

let segmenter: Intl.Segmenter | undefined;

/** Like `text.slice(start, end)` with offsets from 0, but leaves out a character that either offset would split. */
export function cutText(text: string, start: number, end = text.length): string {
  if (start <= 0 && end >= text.length) return text;
  segmenter ??= new Intl.Segmenter('en');
  const characters = segmenter.segment(text);
  const first = characters.containing(Math.max(0, start));
  if (first === undefined) return '';
  const from = first.index < start ? first.index + first.segment.length : first.index;
  const to = characters.containing(Math.max(0, end))?.index ?? text.length;
  return text.slice(from, Math.max(from, to));
}

/** Returns at most `maxLength` UTF-16 code units. `…` replaces the end of a longer text. */
export function shorten(text: string, maxLength: number): string {
  return text.length <= maxLength ? text : `${cutText(text, 0, maxLength - 1)}…`;
}
