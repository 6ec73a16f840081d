/**
 * The texts that the users of a run have sent. A page shows a rendering of a text, so this file finds the message and
 * the version behind each element. The checker then gets the text as it was sent.
 */
import { beginningOf, beginsText, idOfText, indexOfShownId, showsText } from '../../clients/browser/texts.ts';
import type { MessageId } from '../../contract/index.ts';
import type { ReportedList } from './user-messages.ts';

/** No rendering puts it into a text. It stands for bytes that are no UTF-8. */
const replacementCharacter = '\ufffd';

export class SentTexts {
  /** Each message and its edits, oldest first. */
  readonly #versions = new Map<MessageId, string[]>();
  /** By the text of an element, since each list repeats most entries of the last one. */
  readonly #recognized = new Map<string, string>();

  add(text: string): void {
    this.#versions.getOrInsertComputed(idOfText(text), () => []).push(text);
  }

  versionsOf(id: MessageId): readonly string[] {
    return [...(this.#versions.get(id) ?? [])];
  }

  /**
   * Leaves out the entries without an id, such as dates, notices and the placeholders of deleted messages. Of several
   * messages in one entry the first counts, and `onSeveral` gets its id.
   */
  recognize(list: ReportedList, onSeveral: (first: MessageId) => void): ReportedList {
    const wasPending = new Set(list.pending);
    const entries = list.texts.flatMap((shown, index) => {
      const text = this.#recognized.get(shown) ?? this.#textBehind(shown, onSeveral);
      if (text === undefined) return [];
      this.#recognized.set(shown, text);
      const isPending = wasPending.has(index);
      return { text: isPending ? this.#growingText(shown, text) : text, isPending };
    });
    const pending = entries.flatMap(({ isPending }, index) => (isPending ? index : []));
    return { ...list, texts: entries.map(({ text }) => text), pending };
  }

  /** The entries that `recognize` has left out of this list. */
  unrecognizedIn({ texts }: ReportedList): readonly string[] {
    return texts.filter((shown) => !this.#recognized.has(shown));
  }

  /**
   * A pending element may end within the word that `showsText` compares. If no word follows its id, the id may be
   * incomplete too, and the checker gets only that.
   */
  #growingText(shown: string, text: string): string {
    const id = idOfText(text);
    if (beginningOf(shown, id) === `${id} `) return id;
    const versions = this.versionsOf(id);
    return versions.includes(text) ? text : (versions.findLast((sent) => beginsText(shown, sent)) ?? text);
  }

  /** If the element shows no version, this is its text from the id on: an altered message, or a placeholder. */
  #textBehind(shown: string, onSeveral: (first: MessageId) => void): string | undefined {
    const found = [...this.#versions].map(([id, versions]) => ({ id, versions, index: indexOfShownId(shown, id) }));
    const [first, second] = found.filter(({ index }) => index >= 0).sort((one, other) => one.index - other.index);
    if (first === undefined) return undefined;
    if (second !== undefined) onSeveral(first.id);
    const { id, versions, index } = first;
    const isGarbled = (sent: string) => shown.includes(replacementCharacter) && !sent.includes(replacementCharacter);
    const version = versions.findLast((sent) => showsText(shown, sent) && !isGarbled(sent));
    return version ?? `${id} ${shown.slice(index + id.length).trimStart()}`;
  }
}
