import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { addKnown } from '../../../src/cli/add-known.ts';
import type { KnownFinding } from '../../../src/scenario/index.ts';

const entry: KnownFinding = { finding: { check: 'lost' }, faults: ['crashes'], reason: 'ticket 1' };
const start = 'protocol:   newsfeed # ours\n';
const flow = '{ finding: { check: lost }, faults: [crashes], reason: ticket 1 }';
const block = (indent: string) =>
  `${indent}- finding: { check: lost }\n${indent}  faults: [crashes]\n${indent}  reason: ticket 1\n`;
const other = '{ finding: { check: x }, faults: any, reason: y }';

const textWith = (text: string, added = entry) => addKnown(text, 'tutti.yaml', added).text;

/** `«…»` marks the inserted text, and `‹…›` the removed text. */
function expectEdit(marked: string, added = entry): void {
  const variants = [
    (text: string) => text,
    (text: string) => text.replaceAll('\n', '\r\n'),
    (text: string) => `\uFEFF${text}`,
  ];
  const before = marked.replace(/«[^»]*»|[‹›]/g, '');
  const after = marked.replace(/‹[^›]*›|[«»]/g, '');
  for (const vary of variants) {
    expect(textWith(vary(before), added)).toBe(vary(after));
    expect(addKnown(vary(after), 'tutti.yaml', added)).toMatchObject({ change: 'none', text: vary(after) });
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
      `known:\n  - finding: { check: x }\n    faults: any\n    reason: |\n      y\n      z\n«${block('  ')}»\n${start}`,
    ],
    ['a flow list', `${start}known: [ ${other}«, ${flow}» ] # old\n`],
  ])('with %s', (_, marked) => expectEdit(marked));
});

it('a JSON file stays JSON', () => {
  expect(JSON.parse(textWith('{"protocol":"newsfeed"}'))).toEqual({ protocol: 'newsfeed', known: [entry] });
});

describe('an entry for the same key gets the further classes', () => {
  const known = (faults: string) =>
    `${start}known:\n  - finding: { check: lost }\n    faults:${faults}\n    reason: old\n`;
  const wider: KnownFinding = { ...entry, faults: ['network', 'deploys', 'crashes'] };

  it.each([' [deploys«, network, crashes»] # why', '\n      - deploys # why«\n      - network\n      - crashes»'])(
    'in %j',
    (faults) => expectEdit(known(faults), wider),
  );

  it.each([' ‹[deploys]›«any» # why', '‹\n    - deploys›« any» # why'])('or any in place of %j', (faults) =>
    expectEdit(known(faults), { ...entry, faults: 'any' }),
  );

  it('unless another entry has them', () => {
    const text = `${known(' [deploys]')}  - { finding: { check: lost }, faults: any, reason: all }\n`;
    expect(textWith(text)).toBe(text);
  });
});

it.each(['a: b', 'a # b', '- a', '*a', '12', 'null', '"a" }, { b', 'a\nprograms: {}'])('quotes %j', (reason) => {
  for (const text of [start, `${start}known: [${other}]`])
    expect(parse(textWith(text, { ...entry, reason })).known.at(-1).reason).toBe(reason);
});

it('refuses an edit that an anchor carries to another entry', () => {
  const entries = `  - { finding: { check: lost }, faults: &some [deploys], reason: a }\n  - { finding: { check: b }, faults: *some, reason: b }`;
  expect(() => textWith(`${start}known:\n${entries}`)).toThrow('write the entry by hand');
});

it.each([
  ['{ "name": "a-package" }', 'is not a valid scenario'],
  ['protocol: https\nhost: example.org', 'is not a valid scenario'],
  ['- a', 'expected'],
  [`${start}known: 3`, 'tutti.yaml:2:8: '],
])('refuses %j', (text, message) => expect(() => textWith(text)).toThrow(message));
