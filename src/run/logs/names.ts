/** Numbers the names of a log from 0. A report prints them, so a credential in a name is replaced here. */
import { itemAt } from '../../base/lists.ts';
import { textWithMaskedRanges } from '../../base/secrets.ts';
import { tokensIn } from '../../base/token-shapes.ts';

/** No token is shorter, so most names need no search. */
const minTokenLength = 20;

export class Names {
  /** The names as reports show them, by number. */
  readonly texts: string[] = [];
  readonly #numbers = new Map<string, number>();

  textOf(number: number): string {
    return itemAt(this.texts, number);
  }

  /** Takes a name of the log, or one of `texts`. */
  numberOf(name: string | number): number {
    const text = String(name);
    const known = this.#numbers.get(text);
    if (known !== undefined) return known;
    const number = this.texts.length;
    const tokens = text.length < minTokenLength ? [] : tokensIn(text);
    // The number keeps two masked names apart.
    const shown =
      tokens.length === 0 ? text : `${textWithMaskedRanges(text, tokens).replace(/\*[*.]+/g, '***')}#${number}`;
    this.#numbers.set(text, number);
    if (shown !== text) this.#numbers.set(shown, number);
    this.texts.push(shown);
    return number;
  }
}
