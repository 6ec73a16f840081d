import { describe, expect, it } from 'vitest';
import { isGone, showsSettled } from '../../../../src/clients/browser/acknowledgements.ts';
import { mistakeInPage } from '../../../../src/clients/browser/definition.ts';
import { joinWindow } from '../../../../src/clients/browser/scrollback.ts';
import { SentTexts } from '../../../../src/programs/machine/sent-texts.ts';

const rows = (numbers: string) => [...numbers].map((n) => ({ text: n === '-' ? 'Today' : `c1-${n}`, pending: false }));

describe('a rendered text', () => {
  const plain = 'c1-1 dolce forte largo';
  const hard = `c1-12 "it's" <b>&amp; 🎻`;
  const edits = ['c1-1 c1-edit-1 mezzo', 'c1-1 c1-edit-12 piano'];
  const prefixed = ['c1-7 dolce', 'c1-72 dolce'];
  const sent = new SentTexts();
  for (const text of [plain, hard, 'c1-2 größer', 'c1-3 🎻 più', ...edits, ...prefixed]) sent.add(text);
  const firstOfSeveral: string[] = [];
  const onSeveral = (first: string) => void firstOfSeveral.push(first);
  const recognize = (...texts: string[]) => sent.recognize({ texts, pending: [], fromStart: false }, onSeveral).texts;

  it.each([
    ['an author and a time', 'c1 12:03 c1-1 dolce forte largo 12:04', plain],
    ['shortening', 'c1-1 dolce for Show more', plain],
    ['shortening within the first word', 'c1-1 dol…', plain],
    ['markup and emoji images', 'c1-12 “it’s” & :violin:', hard],
    ['an emoji as the first word', 'c1-3 :violin: più', 'c1-3 🎻 più'],
    ['the first edit', 'c1-1 c1-edit-1 mezzo (edited)', edits[0]],
    ['an edit whose name begins with that of another', 'c1-1 c1-edit-12 piano', edits[1]],
    ['an id that begins with another', 'c1-72 dolce', prefixed[1]],
  ])('is the sent one despite %s', (_, shown, text) => {
    expect(recognize(shown)).toEqual([text]);
  });

  it.each([
    ['another first word', 'c2 c1-1 presto forte', 'c1-1 presto forte'],
    ['a double escape', 'c1-12 &quot;it', 'c1-12 &quot;it'],
    ['a wrong charset', 'c1-2 grÃ¶ÃŸer', 'c1-2 grÃ¶ÃŸer'],
    ['no body', 'c1-1', 'c1-1 '],
    ['bytes that are no UTF-8', 'c1-12 it \ufffd', 'c1-12 it \ufffd'],
  ])('stays altered with %s', (_, shown, text) => {
    expect(recognize(shown)).toEqual([text]);
  });

  it.each([
    ['a part of its first word', 'c1-1 dol▌ 12:04', plain],
    ['only an id, which may be incomplete', 'c1-1▌', 'c1-1'],
    ['a repeated piece', 'c1-1 dodo', 'c1-1 dodo'],
  ])('may still grow if it is pending, and has %s', (_, shown, text) => {
    expect(sent.recognize({ texts: [shown], pending: [0], fromStart: false }, onSeveral).texts).toEqual([text]);
  });

  it('is left out without an id, and the marks of the others follow', () => {
    const list = { texts: ['c2 has joined', 'c1-13 dolce', 'c1-1 dolce'], pending: [0, 2], fromStart: true };
    expect(sent.recognize(list, onSeveral)).toEqual({ texts: [plain], pending: [0], fromStart: true });
  });

  it('is named only if it has several messages', () => {
    expect(firstOfSeveral).toEqual([]);
    recognize('c1-1 dolce c1-2 größer');
    expect(firstOfSeveral).toEqual(['c1-1']);
  });
});

describe('an acknowledgement', () => {
  it('needs the version without the mark', () => {
    const isEdited = showsSettled('c1-1 c1-edit-1');
    expect(isEdited([{ text: 'c1-1 dolce', pending: false }])).toBe(false);
    expect(isEdited([{ text: 'c1-1 c1-edit-1', pending: true }])).toBe(false);
    expect(isEdited([{ text: 'c1-1 c1-edit-1', pending: false }])).toBe(true);
  });

  it('takes a placeholder for a deletion, unless it has the mark', () => {
    const isDeleted = isGone({ id: 'c1-1', versions: ['c1-1 dolce'] }, [{ text: 'c1-1 dolce', pending: false }]);
    expect(isDeleted([{ text: 'c1-1 dolce', pending: false }])).toBe(false);
    expect(isDeleted([{ text: 'c1-1 was deleted', pending: true }])).toBe(false);
    expect(isDeleted([{ text: 'c1-1 was deleted', pending: false }])).toBe(true);
  });

  it('takes no return to an older text for a deletion', () => {
    const versions = ['c1-1 dolce', 'c1-1 c1-edit-1 mezzo', 'c1-1 c1-edit-2 piano'];
    const isDeleted = isGone({ id: 'c1-1', versions }, [{ text: 'c1-1 c1-edit-2 piano', pending: false }]);
    expect(versions.filter((text) => isDeleted([{ text, pending: false }]))).toEqual([]);
    expect(isDeleted([{ text: 'c1-1 was deleted', pending: false }])).toBe(true);
  });

  it.each([
    ['1234', '124', true],
    ['34', '4', true],
    ['-3', '', true],
    ['1234', '', false],
    ['1234', '456', false],
    ['345', '56', false],
  ])('of the deletion of 3 from %s is the list "%s": %s', (before, after, isAcknowledged) => {
    expect(isGone({ id: 'c1-3', versions: ['c1-3'] }, rows(before))(rows(after))).toBe(isAcknowledged);
  });
});

describe('a reader who scrolls back', () => {
  it.each([
    ['keeps the rows that the list drops below', '-567', '-3456', '34567'],
    ['keeps the rows above a window', '34567', '56', '34567'],
    ['takes a whole list as it is', '567', '34578', '34578'],
    ['keeps a duplicate', '567', '4556', '45567'],
    ['keeps the rows before a distant duplicate', '3456738', '1234', '123456738'],
    ['takes no distant duplicate for the first row', '56738', '3456', '3456738'],
    ['takes no distant duplicate for the last row', '45673', '2345', '2345673'],
    ['notices a jump', '567', '234', undefined],
  ])('%s', (_, known, window, joined) => {
    expect(joinWindow(rows(known), rows(window))).toEqual(joined && rows(joined));
  });
});

describe('the definition of a page', () => {
  const valid = { url: 'http://server:3000/', messages: 'li', pending: false } as const;

  it.each([
    [{}, undefined],
    [{ pending: undefined }, /^without `pending`; .* or false/],
    [{ url: 'server:3000' }, /^with "server:3000" as `url`/],
    [{ older: true }, /^with true as `older`; pass a function or false$/],
    [{ receive() {} }, /^with the unknown key `receive`/],
  ])('is checked: %o', (change, mistake) => {
    expect(mistakeInPage({ ...valid, ...change } as never)).toEqual(mistake && expect.stringMatching(mistake));
  });
});
