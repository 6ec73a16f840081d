/**
 * Recognizes a message in the text of an element. A page may add an author and a time, interpret markup, replace emoji
 * and shorten the text. So only the id and the word after it are compared, which also tells the edits apart.
 */

const nextWord = /([\p{L}\d][\p{L}\p{M}\d]*(?:-[a-z\d]+)*)(\s*(?:…|\.\.\.))?/u;
/** No markup changes the first word of such a body. An emoji may become an image or a name. */
const plainStart = /^"?[\p{L}\d]/u;

/** The index of the id as a whole word, or -1. An id may contain another: `probe-general-c1.2`. */
export function indexOfId(shown: string, id: string): number {
  for (let index = shown.indexOf(id); index >= 0; index = shown.indexOf(id, index + 1)) {
    const isPartOfWord =
      /[a-z\d-]/i.test(shown.charAt(index - 1)) || /^[-.]?[a-z\d]/i.test(shown.slice(index + id.length));
    if (!isPartOfWord) return index;
  }
  return -1;
}

export function idOf(sent: string): string {
  return sent.replace(/ .*/s, '');
}

/** Whether the element shows this version of a message. */
export function showsText(shown: string, sent: string): boolean {
  const [id = '', start = ''] = sent.split(' ', 2);
  const index = indexOfId(shown, id);
  if (index < 0) return false;
  if (!plainStart.test(start)) return true;
  const [, firstWord = ''] = nextWord.exec(start) ?? [];
  const [, word = '', ellipsis] = nextWord.exec(shown.slice(index + id.length)) ?? [];
  return ellipsis === undefined ? word === firstWord : firstWord.startsWith(word);
}

/** The id and the word after it, as a text for `showsText`. Undefined if the element lacks the id. */
export function beginningOf(shown: string, id: string): string | undefined {
  const index = indexOfId(shown, id);
  return index < 0 ? undefined : `${id} ${nextWord.exec(shown.slice(index + id.length))?.[1] ?? ''}`;
}

/**
 * Tells the rows of a list apart, for a user who does not know the ids of others: the words with the form of an id,
 * which has a hyphen, the numbered name of a client, and a digit at its end. Undefined for a notice or a date.
 */
export function keyOfRow(shown: string): string | undefined {
  const mayBeId = (word: string) => word.includes('-') && /[a-z]\d/i.test(word) && /\d$/.test(word);
  return shown.split(' ').filter(mayBeId).join(' ') || undefined;
}
