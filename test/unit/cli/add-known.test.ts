import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { addKnown } from '../../../src/cli/add-known.ts';

const entry = { key: { name: 'lost' }, faults: ['crashes'] as const, reason: 'ticket 1' };
const start = 'protocol:   newsfeed # ours\n';
const flow = '{ finding: lost, after: crashes, reason: ticket 1 }';
const block = (indent: string) => `${indent}- ${flow}\n`;
const other = '{ finding: x, after: any, reason: y }';

const textWith = (text: string, added = entry) => addKnown(text, 'tutti.yaml', added, [added]).text;

/** `«…»` marks the inserted text, and `‹…›` the removed text. */
function expectEdit(marked: string): void {
  const variants = [
    (text: string) => text,
    (text: string) => text.replaceAll('\n', '\r\n'),
    (text: string) => `\uFEFF${text}`,
  ];
  const before = marked.replace(/«[^»]*»|[‹›]/g, '');
  const after = marked.replace(/‹[^›]*›|[«»]/g, '');
  for (const vary of variants) {
    expect(textWith(vary(before))).toBe(vary(after));
    expect(addKnown(vary(after), 'tutti.yaml', entry, [entry])).toMatchObject({ change: 'none', text: vary(after) });
  }
}

describe('a new entry keeps all comments, and the bytes of other sections', () => {
  it.each([
    ['no section', `# top\n${start}\n# end\n«known:\n${block('  ')}»`],
    ['an indented document with markers', `---\n  ${start}«  known:\n${block('    ')}»...\n`],
    ['no last line end', `# top\nprotocol: newsfeed«\nknown:\n${block('  ')}»`],
    ['an empty section', `known:«\n » # none\n«${block('  ')}»${start}`],
    ['an empty section at the end', `${start}known:\n«${block('  ')}»`],
    ['an empty list', `known:‹ []›«\n » # none\n«${block('  ')}»${start}`],
    ['null', `${start}known:‹ ~›\n«${block('  ')}»`],
    ['a block list', `# above\nknown:\n  # first\n  - ${other} # old\n«${block('  ')}»\n# next\n${start}`],
    ['a list that is not indented', `${start}known:\n«  »- ${other} # z\n«${block('  ')}»`],
    [
      'a block scalar',
      `known:\n  - finding: x\n    after: any\n    reason: |\n      y\n      z\n«${block('  ')}»\n${start}`,
    ],
    ['a flow list', `${start}known: [ ${other}«, ${flow}» ] # old\n`],
  ])('with %s', (_, marked) => expectEdit(marked));
});

it('a JSON file stays JSON', () => {
  expect(JSON.parse(textWith('{"protocol":"newsfeed"}'))).toEqual({ protocol: 'newsfeed', known: [parse(flow)] });
});

it.each([
  ['any', 'none'],
  ['crashes', 'none'],
  ['no-fault', 'added'],
  ['network+crashes', 'added'],
])('beside a line with the same key after %s, the change is: %s', (after, change) => {
  const text = `${start}known:\n  - { finding: lost, after: ${after}, reason: old }\n`;
  expect(addKnown(text, 'tutti.yaml', entry, [entry]).change).toBe(change);
});

it.each(['a: b', 'a # b', '- a', '*a', '12', 'null', '"a" }, { b', 'a\nprograms: {}'])('quotes %j', (reason) => {
  for (const text of [start, `${start}known: [${other}]`])
    expect(parse(textWith(text, { ...entry, reason })).known.at(-1).reason).toBe(reason);
});

it('refuses an edit that an anchor carries to another section', () => {
  expect(() => textWith(`${start}known: &some [${other}]\nfaults: *some`)).toThrow('add this line by hand');
});

it.each([
  ['{ "name": "a-package" }', 'is not a valid scenario'],
  ['protocol: https\nhost: example.org', 'is not a valid scenario'],
  ['- a', 'expected'],
  [`${start}known: 3`, 'tutti.yaml:2:8: '],
])('refuses %j', (text, message) => expect(() => textWith(text)).toThrow(message));
