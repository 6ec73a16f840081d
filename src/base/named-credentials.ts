/**
 * Finds the values that follow the name of a credential in a text: in headers, query strings, JSON and printed objects.
 * The text may be an excerpt, or a stream in many formats, so no parser can read it. The search continues after each
 * long value that it has read, which keeps its time linear.
 */

import { credentialWord, isCredentialName } from './credential-names.ts';
import type { OffsetRange } from './value-search.ts';

const colourCode = String.raw`\x1b\[[\d;]{1,12}m`;
const colour = `(?:${colourCode}){0,3}`;
/** JSON within JSON has backslashes before its quotes. */
const quote = String.raw`\\{0,7}["'\x60]`;
const schemeName = '(?:bearer|basic|token|api-?key) +';

const maxNameLength = 100;
const restOfName = new RegExp(String.raw`${credentialWord}[\w.-]*`, 'gi');
/** Looks back from the end of a name. The last characters of a colour or of `\n` are not part of the name. */
const wholeName = new RegExp(String.raw`(?<=(?:^|[^\w.-]|${colourCode}|\\[nrt])([\w.-]{1,${maxNameLength}}?))`, 'y');
/** Follows a name, as in `"name": `, `'name' => `, `user[name]=` and the list `'name', `. */
const separator = new RegExp(
  String.raw`(?:${quote})?(?:\]|%5D)?${colour} ?(?:=>|[:=]|(?<=["']${colour}),)${colour}`,
  'y',
);
/** Ends before a quote or a bracket. It skips a type, as in `Set(2) {` and in Python's `b'`. */
const beforeLiteral = new RegExp(
  String.raw`\s{0,80}${colour}(?:b|\w{1,20}\(\d{1,9}\) |\[Object: null prototype\] )?(?=${quote}|[[{])`,
  'y',
);
const openingQuote = new RegExp(quote, 'y');
/** In `["/?token=","a"]`, the quote after the name ends a string. */
const endOfJsonString = /(?<!["']:)\\{0,7}"(?:, ?\\{0,7}"|[}\]])/y;
/** `util.inspect` prints each line of a long string as its own literal. */
const nextLiteral = new RegExp(String.raw`${colour} \+\s{1,80}${colour}(?=${quote})`, 'y');
const scheme = new RegExp(schemeName, 'iy');
/** Follows the name of a table in SQL: `"user"."name"`. */
const afterQualifier = new RegExp(String.raw`\.${quote}\w`, 'y');
const afterField = new RegExp(`${colour} ?(?::|=>)`, 'y');
/**
 * A part of a list or an object, except a string: a colour, escaped white space, a word or a character. A list that
 * was cut ends at binary data, or at a line that is not indented.
 */
const token = new RegExp(String.raw`${colourCode}|\\{1,4}[nrt]|[\w.~+/-]+|[\t\r -~]|\n(?=[\s"'}\]])`, 'y');

/** In a stream, the next HTTP message follows a form without a delimiter. */
export const nextMessage = String.raw`(?:GET|POST|PUT|PATCH|DELETE) /|HTTP/1\.`;
const wordCharacter = String.raw`[\w!#$%*+./:=?@^|~-]`;
const word = `${wordCharacter}+?(?=${nextMessage}|(?!${wordCharacter}))`;
/** `encodeURIComponent` keeps parentheses, and a list has commas. */
const parameter = `${word}(?:[(),]{1,9}(?!${nextMessage}|[\\w.-]{1,100}=)${word}){0,100}`;
const constant = String.raw`(?:true|false|null|nil|none|undefined|\?|[$-]?\d{1,5})(?![\w-])`;
const plainWord = `[a-z]{1,12}[.:!]?(?!${wordCharacter})`;
const visibleItem = new RegExp(`^(?:${constant}|bearer|basic|object|array|b)$`, 'i');

/** The forms of a value without quotes. Each begins after the separator, and has the value as its only group. */
const bareValue = new RegExp(
  [
    // A line of HTTP. Without the carriage return, it may be a sentence in a log: `auth: ann has joined`.
    String.raw`(?<=^[\w-]{1,100}:) {0,80}(?:${schemeName})?([!-~][ -~]*(?=\r)|[!-~]+$)`,
    String.raw`(?<=^[\w-]{0,30}(?:authorization|cookie|-key|-token):) *(?:${schemeName})?([ -~]+)`,
    // Within a line: `Bearer a`, cookies, a query string, and `name=value`.
    ` ?${schemeName}(${word})`,
    String.raw`(?<=cookies?[:=]) ?((?:[\w.-]+=[\w.~+/=%:-]+(?:; )?){1,100})`,
    String.raw`(?<=[?&][\w.-]{1,100}=)(${parameter})`,
    `(?:(?<==${colour})|(?<= =) )(?!=|${constant})(${parameter})`,
    // `name: value`, but not the sentence `bad token: expired`, or the Redis key `chat:auth:1`.
    String.raw`(?<=:${colour})(?: |(?<=["']:|[{[ ][\w-]{1,100}:))${colour}(?!:|${constant}|${plainWord})(${word})`,
  ].join('|'),
  'imy',
);

interface Found {
  readonly ranges: readonly OffsetRange[];
  /** The offset at which the search continues. */
  readonly end: number;
}

export function namedCredentialsIn(text: string): readonly OffsetRange[] {
  const ranges: OffsetRange[] = [];
  let offset = 0;
  while (matchAt(restOfName, text, offset)) {
    offset = restOfName.lastIndex;
    if (!matchAt(separator, text, offset)) continue;
    const name = matchAt(wholeName, text, offset)?.[1] ?? '';
    if (!isCredentialName(name, 'data')) continue;
    const found = valueAt(text, separator.lastIndex, name);
    if (found === undefined) continue;
    for (const range of found.ranges) ranges.push(range);
    // A short value may really be the next name, as in `auth: Authorization: Bearer a`, so it is searched again.
    if (found.end - offset > maxNameLength) offset = found.end;
  }
  return ranges;
}

/** After a match, `pattern.lastIndex` is its end. */
function matchAt(pattern: RegExp, text: string, offset: number): RegExpExecArray | null {
  pattern.lastIndex = offset;
  return pattern.exec(text);
}

function valueAt(text: string, offset: number, name: string): Found | undefined {
  if (matchAt(endOfJsonString, text, offset)) return undefined;
  if (!matchAt(beforeLiteral, text, offset)) return bareValueAt(text, offset);
  const start = beforeLiteral.lastIndex;
  const string = joinedStringAt(text, start);
  const followsComma = text[offset - 1] === ',';
  // In `["auth",{"text":"a"}]`, the object after the comma is the data of an event.
  if (string === undefined) return followsComma && text[start] === '{' ? undefined : itemsAt(text, start, name);
  // In `{"type":"auth","room":1}` and `SELECT "password", "user"."name"`, the string after the comma is the next name.
  const isName = [afterField, afterQualifier].some((pattern) => matchAt(pattern, text, string.end));
  return followsComma && isName ? undefined : string;
}

function bareValueAt(text: string, offset: number): Found | undefined {
  const value = matchAt(bareValue, text, offset)?.slice(1).join('');
  const end = bareValue.lastIndex;
  return value === undefined ? undefined : { ranges: [{ start: end - value.length, end }], end };
}

function joinedStringAt(text: string, offset: number): Found | undefined {
  const ranges: OffsetRange[] = [];
  for (let part = stringAt(text, offset); part !== undefined; part = stringAt(text, nextLiteral.lastIndex)) {
    ranges.push(...part.ranges);
    if (!matchAt(nextLiteral, text, part.end)) return { ranges, end: part.end };
  }
  return undefined;
}

/** A string that was cut ends at the ellipsis, or with its line. */
function stringAt(text: string, offset: number): Found | undefined {
  const opening = matchAt(openingQuote, text, offset)?.[0];
  if (opening === undefined) return undefined;
  const start = matchAt(scheme, text, openingQuote.lastIndex) ? scheme.lastIndex : openingQuote.lastIndex;
  // A backslash of the value takes 2 characters in JSON, and 4 in JSON within JSON.
  const backslashLength = 2 * opening.length;
  let backslashes = 0;
  let index = start;
  for (; text.charAt(index) >= ' ' && text[index] !== '…'; index++) {
    const escapes = backslashes % backslashLength;
    if (text[index] === opening.at(-1) && escapes < opening.length)
      return { ranges: [{ start, end: index - escapes }], end: index + 1 };
    backslashes = text[index] === '\\' ? backslashes + 1 : 0;
  }
  return { ranges: [{ start, end: index }], end: index };
}

/** The values in a list or an object. A field extends the name: `tokens.ann` is a credential, but `auth.user` is not. */
export function itemsAt(text: string, start: number, name: string): Found {
  const ranges: OffsetRange[] = [];
  /** For each open bracket, whether its current value is a credential. */
  const levels: boolean[] = [];
  const brackets: string[] = [];
  let offset = start;
  do {
    const string = stringAt(text, offset);
    if (string === undefined && !matchAt(token, text, offset)) break;
    const end = string?.end ?? token.lastIndex;
    const part = text.slice(offset, end);
    if (part === '[' || part === '{') {
      levels.push(levels.at(-1) ?? true);
      brackets.push(part);
    } else if (part === ']' || part === '}') {
      levels.pop();
      brackets.pop();
    } else if (string !== undefined || /^[\w.~+/-]/.test(part)) {
      if (brackets.at(-1) === '{' && matchAt(afterField, text, end)) {
        levels[levels.length - 1] = isCredentialField(name, part);
      } else if (!levels.at(-1)) {
        // A harmless field may still contain a credential, as `auth.url` does in its query string.
        for (const inner of namedCredentialsIn(part))
          ranges.push({ start: offset + inner.start, end: offset + inner.end });
      } else if (!visibleItem.test(part)) {
        ranges.push(string?.ranges[0] ?? { start: offset, end });
      }
    }
    offset = end;
  } while (levels.length > 0);
  return { ranges, end: offset };
}

function isCredentialField(parent: string, field: string): boolean {
  return isCredentialName(`${parent}.${field.replace(/[\\"']/g, '')}`, 'data');
}
