/**
 * Recognizes a message in the text of an element. A page may add an author and a time, interpret markup, replace emoji
 * and shorten the text. So only the id and the next word are compared. That word also distinguishes a message's edits.
 */

const nextWord = /([\p{L}\d][\p{L}\p{M}\d]*(?:-[a-z\d]+)*)(\s*(?:…|\.\.\.))?/u;
/** Matches a message body whose first word no markup changes. A leading emoji may become an image or a name. */
const plainStart = /^"?[\p{L}\d]/u;

/** The index of the id as a whole word, or -1. An id may contain another: `c1-12` contains `c1-1`. */
export function indexOfShownId(shown: string, id: string): number {
  for (let index = shown.indexOf(id); index >= 0; index = shown.indexOf(id, index + 1)) {
    const isPartOfWord =
      /[a-z\d-]/i.test(shown.charAt(index - 1)) || /^[-.]?[a-z\d]/i.test(shown.slice(index + id.length));
    if (!isPartOfWord) return index;
  }
  return -1;
}

export function idOfText(sent: string): string {
  return sent.replace(/ .*/s, '');
}

/** Whether the element shows this version of a message. */
export function showsText(shown: string, sent: string): boolean {
  const [id = '', start = ''] = sent.split(' ', 2);
  const index = indexOfShownId(shown, id);
  if (index < 0) return false;
  if (!plainStart.test(start)) return true;
  const [, firstWord = ''] = nextWord.exec(start) ?? [];
  const [, word = '', ellipsis] = nextWord.exec(shown.slice(index + id.length)) ?? [];
  return ellipsis === undefined ? word === firstWord : firstWord.startsWith(word);
}

/** Whether the element may be on its way to showing this version: it shows at most a part of the word after the id. */
export function beginsText(shown: string, sent: string): boolean {
  const beginning = beginningOf(shown, idOfText(sent));
  return beginning !== undefined && beginningOf(sent, idOfText(sent))?.startsWith(beginning) === true;
}

/** The id and the word after it, as a text for `showsText`. Undefined if the element lacks the id. */
export function beginningOf(shown: string, id: string): string | undefined {
  const index = indexOfShownId(shown, id);
  return index < 0 ? undefined : `${id} ${nextWord.exec(shown.slice(index + id.length))?.[1] ?? ''}`;
}

/**
 * Returns a key that identifies a row, although this user does not know the ids of other users' messages. The key
 * consists of the words that look like an id: they have a hyphen, a client name such as `c1`, and a final digit.
 * Returns undefined for a row without such a word, such as a notice or a date.
 */
export function keyOfRow(shown: string): string | undefined {
  const mayBeId = (word: string) => word.includes('-') && /[a-z]\d/i.test(word) && /\d$/.test(word);
  return shown.split(' ').filter(mayBeId).join(' ') || undefined;
}
