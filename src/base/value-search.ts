/**
 * Finds many values in a text: as they are, with the escapes of URLs, JSON and HTML, in base64 or in hex. One pattern for 120
 * tokens took 8 s for a megabyte. So a hash table finds a part that no encoder escapes, and a pattern checks the rest.
 */

/** Offsets in a text or in bytes. */
export interface OffsetRange {
  readonly start: number;
  readonly end: number;
}

interface Form {
  /** Its longest part without escapes. */
  readonly anchor: string;
  /** Matches at the anchor. Its group is the part before it. */
  readonly pattern: RegExp;
}

const hashedLength = 3;
const bitsPerCharacter = 5;
const tableSize = 1 << (hashedLength * bitsPerCharacter);
/** A shorter start of a value before an ellipsis is more likely another word. */
const minCutLength = 4;

export class ValueSearch {
  readonly #values: readonly string[];
  /** By the hash of the start of their anchors. */
  readonly #forms = new Array<readonly Form[] | undefined>(tableSize);
  readonly #withoutAnchor: RegExp[] = [];

  constructor(values: readonly string[]) {
    this.#values = [...new Set(values)];
    for (const value of this.#values) {
      this.#add(value, escapedPattern);
      for (const encoded of base64Of(value)) this.#add(encoded, base64Pattern);
      for (const encoded of hexOf(value)) this.#add(encoded, (part) => part, encoded);
    }
  }

  /** The ranges may overlap, and have no order. */
  rangesIn(text: string): readonly OffsetRange[] {
    if (this.#values.length === 0) return [];
    const ranges = this.#withoutAnchor.flatMap((pattern) => groupsIn(text, pattern));
    let hash = 0;
    for (let index = 0; index < text.length; index++) {
      hash = nextHash(hash, text.charCodeAt(index));
      const forms = this.#forms[hash];
      const offset = index + 1 - hashedLength;
      if (forms === undefined || offset < 0) continue;
      for (const { anchor, pattern } of forms) {
        if (!text.startsWith(anchor, offset)) continue;
        pattern.lastIndex = offset;
        const before = pattern.exec(text)?.[1];
        if (before !== undefined) ranges.push({ start: offset - before.length, end: pattern.lastIndex });
      }
    }
    return ranges;
  }

  /**
   * The starts of values before an ellipsis, and their ends after one. A run shortens some texts itself, such as the
   * last words of a program.
   */
  cutRangesIn(text: string): readonly OffsetRange[] {
    return groupsIn(text, /(…|\.{3,})/dg).flatMap((ellipsis) =>
      this.#values.flatMap((value) => [
        ...startBefore(value, text, ellipsis.start),
        ...endAfter(value, text, ellipsis.end),
      ]),
    );
  }

  #add(text: string, patternOf: (part: string) => string, anchor = longestWordOf(text)): void {
    if (anchor.length < hashedLength) {
      this.#withoutAnchor.push(new RegExp(`(${patternOf(text)})`, 'dg'));
      return;
    }
    const offset = text.indexOf(anchor);
    const pattern = new RegExp(`(?<=(${patternOf(text.slice(0, offset))}))${patternOf(text.slice(offset))}`, 'y');
    const hash = Buffer.from(anchor.slice(0, hashedLength)).reduce(nextHash, 0);
    this.#forms[hash] = [...(this.#forms[hash] ?? []), { anchor, pattern }];
  }
}

function longestWordOf(text: string): string {
  return text.split(/[^\w-]/).reduce((longest, part) => (part.length > longest.length ? part : longest));
}

/** A rolling hash: older characters are shifted out. */
function nextHash(hash: number, code: number): number {
  return ((hash << bitsPerCharacter) ^ code) & (tableSize - 1);
}

/** The range of the first matching group of each match. `matchAll` would copy the pattern in each call. */
export function groupsIn(text: string, pattern: RegExp): readonly OffsetRange[] {
  const ranges: OffsetRange[] = [];
  pattern.lastIndex = 0;
  for (let match = pattern.exec(text); match !== null; match = pattern.exec(text)) {
    const [start = 0, end = 0] = match.indices?.slice(1).find((group) => group !== undefined) ?? [];
    ranges.push({ start, end });
  }
  return ranges;
}

/** Encoders disagree about which characters need an escape, so each may have any of its forms. */
function escapedPattern(value: string): string {
  return value.replace(/[^\w-]/gu, (character) => {
    const bytes = Array.from(Buffer.from(character), (byte) => byte.toString(16).padStart(2, '0'));
    const units = character.split('').map((unit) => unit.charCodeAt(0).toString(16).padStart(4, '0'));
    const inAnyCase = (hex: string) => hex.replace(/[a-f]/g, (digit) => `[${digit}${digit.toUpperCase()}]`);
    const asText = String.raw`\\{0,3}${units.map((unit) => `\\u${unit}`).join('')}`;
    const inUrl = bytes.map((byte) => `%(?:25)?${inAnyCase(byte)}`).join('');
    const inJson = units.map((unit) => `\\\\{1,2}u${inAnyCase(unit)}`).join('');
    const forms = [inUrl, inJson, asText];
    if (bytes.length > 1) forms.push(bytes.map((byte) => `\\x${byte}`).join(''));
    if (character === ' ') forms.push('\\+');
    if (`<>&"'`.includes(character)) forms.unshift('&#?\\w{2,4};');
    return `(?:${forms.join('|')})`;
  });
}

/** For each position in a group of three bytes, the characters that depend only on the value. */
function base64Of(value: string): readonly string[] {
  return [0, 1, 2].map((offset) => {
    const bytes = Buffer.from(' '.repeat(offset) + value);
    return bytes.toString('base64').slice(Math.ceil((offset * 8) / 6), Math.floor((bytes.length * 8) / 6));
  });
}

/** In both cases, and with spaces, as Node prints a `Buffer`. */
function hexOf(value: string): readonly string[] {
  const hex = Buffer.from(value).toString('hex');
  return [hex, hex.toUpperCase(), hex.replace(/..(?!$)/g, '$& ')];
}

function base64Pattern(encoded: string): string {
  return encoded.replace(/[+/]/g, String.raw`(?:\\?[-+/_]|%2[BFbf])`);
}

/** The longest start of `value` that `text` has before the offset `end`. */
function startBefore(value: string, text: string, end: number): OffsetRange[] {
  const before = text.slice(Math.max(0, end - value.length), end);
  const head = value.slice(0, minCutLength);
  for (let index = before.indexOf(head); index >= 0; index = before.indexOf(head, index + 1))
    if (value.startsWith(before.slice(index))) return [{ start: end - before.length + index, end }];
  return [];
}

/** The longest end of `value` that `text` has from the offset `start` on. */
function endAfter(value: string, text: string, start: number): OffsetRange[] {
  const head = text.slice(start, start + minCutLength);
  if (head.length < minCutLength) return [];
  for (let index = value.indexOf(head); index >= 0; index = value.indexOf(head, index + 1))
    if (text.startsWith(value.slice(index), start)) return [{ start, end: start + value.length - index }];
  return [];
}
