/** Compares the texts of two writes, and shortens a text where it says the least. */

/** A word with a digit, a random id, or the value of a parameter. */
const value = /([\w-]*[\d…][\w…-]*(?:\.\d+)*|[\w-]{20,}|[\w-]*[a-z][A-Z]{2}[\w-]*|(?<==)[\w-]+)/;

/** A key that is equal for texts that differ only in their values. */
export function shapeOf(text: string): string {
  return partsOf(text)
    .map((part, nth) => (isValue(nth) ? '#' : part))
    .join('');
}

/** The values have the odd indices. */
function partsOf(text: string): readonly string[] {
  return text.split(value);
}

function isValue(nth: number): boolean {
  return nth % 2 === 1;
}

interface Comparison {
  /** The earlier text. It is ignored unless it has the same shape. */
  readonly earlier?: string | undefined;
  /** The message to which the earlier text belongs, if that is another one: `id 7‹5 for c1-2›`. */
  readonly owner?: string | undefined;
  /** These words are never cut. They are not compared either, because a table names them in its heading. */
  readonly keep: readonly string[];
  readonly maxLength: number;
}

/** So many characters at the start usually name the command, and are cut last. */
const headLength = 24;

/**
 * Returns the text, with the earlier value after each value that differs: `since=7‹was 5›`. A long text keeps its
 * start, its end, those values and the words in `keep`, each with as much context as fits.
 */
export function contrast(text: string, { earlier, owner, keep, maxLength }: Comparison): string {
  const others = earlier !== undefined && shapeOf(earlier) === shapeOf(text) ? partsOf(earlier) : undefined;
  const kept: Range[] = [{ start: 0, end: headLength }];
  let marked = '';
  for (const [nth, part] of partsOf(text).entries()) {
    const other = others?.[nth] ?? part;
    const isKept = keep.includes(part);
    const differs = other !== part && !(isKept && keep.includes(other));
    const start = marked.length;
    marked += differs ? `${part}‹${owner === undefined ? `was ${other}` : `${other} for ${owner}`}›` : part;
    if (differs || isKept) kept.push({ start, end: marked.length });
  }
  kept.push({ start: marked.length, end: marked.length });
  if (marked.length <= maxLength) return marked;
  let radius = maxLength;
  while (radius > minRadius && excerptOf(marked, kept, radius).length > maxLength) radius--;
  const excerpt = excerptOf(marked, kept, radius);
  // Two unrelated texts can have the same shape, and then differ in hundreds of values.
  if (excerpt.length <= 2 * maxLength) return withoutHalfCharacters(excerpt);
  const end = excerpt.lastIndexOf('›', 2 * maxLength) + 1 || 2 * maxLength;
  return withoutHalfCharacters(`${excerpt.slice(0, end)}…`);
}

/** Enough for the end of the name before a value. */
const minRadius = 8;

interface Range {
  readonly start: number;
  readonly end: number;
}

/**
 * Replaces the text that is further than `radius` from each range with `…`, and cuts between words. The ranges are
 * sorted by their start.
 */
function excerptOf(text: string, ranges: readonly Range[], radius: number): string {
  let excerpt = '';
  let offset = 0;
  for (const range of ranges) {
    const start = wordStartOf(text, range.start - radius, range.start);
    // The name of a value precedes it, so the text after a value says less.
    const reach = range.start === 0 ? radius : Math.floor(radius / 4);
    const end = Math.max(offset, wordStartOf(text, range.end + reach, text.length));
    const isGap = start > offset + minRadius;
    excerpt += isGap ? `…${text.slice(start, end)}` : text.slice(offset, end);
    offset = end;
  }
  return excerpt;
}

/** Returns the offset after the next space or comma, if that is near and at most `limit`. */
function wordStartOf(text: string, offset: number, limit: number): number {
  const start = Math.max(0, offset);
  const distance = text.slice(start, Math.min(limit, start + headLength)).search(/[ ,]/);
  return distance < 0 ? start : start + distance + 1;
}

function withoutHalfCharacters(text: string): string {
  return text.replace(/\p{Cs}/gu, '');
}
