/**
 * Adds a known finding to the text of a scenario file. The `yaml` package keeps comments but reformats what it prints.
 * So only the section `known` is printed again, and the other sections stay byte for byte the same. The exception is a
 * file that is one `{ … }` mapping, such as JSON: it is printed again as a whole.
 */
import { isDeepStrictEqual } from 'node:util';
import { Document, isMap, isNode, isScalar, isSeq, parseDocument } from 'yaml';
import { assert } from '../base/assert.ts';
import { accepts, type ScopedFinding } from '../judge/known.ts';
import { InputError } from '../scenario/errors.ts';
import { type KnownFinding, lineOfKnown } from '../scenario/known.ts';
import { readSections } from '../scenario/parse.ts';
import { sections } from '../scenario/schema.ts';

export interface AddedKnown {
  readonly text: string;
  readonly change: 'added' | 'none';
  /** The line of `known` that covers the finding in the edited `text`. */
  readonly entry: KnownFinding;
}

/**
 * Adds the entry, unless the scenario accepts all `findings` already.
 * @throws InputError if the scenario has a mistake, or cannot be edited safely.
 */
export function addKnown(
  content: string,
  file: string,
  entry: KnownFinding,
  findings: readonly ScopedFinding[],
): AddedKnown {
  const data = dataOf(content, file);
  const known = sections.known.parse(data.known);
  const [existing, ...others] = findings.map((finding) => known.find((line) => accepts(line, finding)));
  if (existing !== undefined && !others.includes(undefined)) return { text: content, change: 'none', entry: existing };

  const lines = Array.isArray(data.known) ? data.known : [];
  const expected = { ...data, known: [...lines, lineOfKnown(entry)] };
  const edit = (document: Document) => addEntry(document, entry);
  const text = withSameEncoding(content, (plain) => withEditedSection(plain, edit));
  // Checks that nothing else has changed: through a YAML anchor, the edit could also affect another part of the file.
  const read = readSections(text, file, []);
  if ('data' in read && isDeepStrictEqual(read.data, expected)) return { text, change: 'added', entry };
  const message = 'tutti cannot edit `known` without changing other values of this file';
  throw InputError.of(file, message, `add this line by hand: ${entryLine(entry)}`);
}

function dataOf(text: string, file: string): Readonly<Record<string, unknown>> {
  const read = readSections(text, file, []);
  if ('errors' in read) throw new InputError(read.errors);
  const keys = Object.keys(read.data);
  const hasSystem = ['programs', 'compose', 'protocol'].some((key) => keys.includes(key));
  const hasForeignKey = keys.some((key) => !Object.hasOwn(sections, key));
  if (!hasSystem || hasForeignKey)
    throw InputError.of(file, 'this file is not a valid scenario', `tutti run ${file} says why`);
  return read.data;
}

/** Formats an entry of `known` as a YAML list item. */
export function entryLine(entry: KnownFinding): string {
  return `- ${print(new Document(nodeOf(entry)))}`;
}

function nodeOf(entry: KnownFinding) {
  return new Document().createNode(lineOfKnown(entry), { flow: true });
}

function addEntry(document: Document, entry: KnownFinding): void {
  const list = document.get('known', true);
  if (isSeq(list) && list.items.length > 0) {
    list.add(nodeOf(entry));
    return;
  }
  const commentBefore = commentsIn(list).join('\n');
  document.set('known', Object.assign(document.createNode([nodeOf(entry)]), { commentBefore }));
}

function commentsIn(node: unknown): readonly string[] {
  if (!isNode(node)) return [];
  return [node.commentBefore ?? [], node.comment ?? []].flat();
}

/** Calls `change` on the text without its byte order mark and carriage returns, and restores both in the result. */
function withSameEncoding(content: string, change: (plain: string) => string): string {
  const mark = content.startsWith('\uFEFF') ? '\uFEFF' : '';
  const changed = change(content.slice(mark.length).replaceAll('\r\n', '\n'));
  return mark + (content.includes('\r\n') ? changed.replaceAll('\n', '\r\n') : changed);
}

function withEditedSection(text: string, edit: (document: Document) => void): string {
  const whole = parseDocument(text);
  const root = whole.contents;
  assert(isMap(root), 'a scenario is a mapping');
  if (root.flow) {
    edit(whole);
    return `${isJson(text) ? JSON.stringify(whole, undefined, 2) : print(whole)}\n`;
  }
  const startOfLine = (offset: number) => text.slice(0, offset).lastIndexOf('\n') + 1;
  const indent = ' '.repeat(root.range[0] - startOfLine(root.range[0]));
  const pair = root.items.find(({ key }) => isScalar(key) && key.value === 'known');
  // In YAML, a line with `...` ends the document.
  const documentEnd = /^\.\.\.(\s|$)/m.exec(text)?.index ?? text.length;
  const from = pair === undefined ? documentEnd : startOfLine(pair.key.range[0]);
  const to = pair === undefined ? documentEnd : (pair.value ?? pair.key).range[2];
  const old = text.slice(from, to).trimEnd();
  const section = parseDocument(old);
  edit(section);
  const printed = print(section).replace(/^(?=.)/gm, indent);
  const before = text.slice(0, from).replace(/[^\n]$/, '$&\n');
  return `${before}${printed}\n${text.slice(from + old.length).replace(/^ *\n/, '')}`;
}

function isJson(text: string): boolean {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}

/**
 * Prints YAML without the final newline. Aliases are not verified, because their anchors may be in a section that is
 * not part of `document`.
 */
function print(document: Document): string {
  const text = document.toString({ lineWidth: 0, verifyAliasOrder: false }).trimEnd();
  // The package pads both kinds of brackets or neither, but scenarios are written as `{ at: [db] }`.
  return text.replace(/^([ -]*\{ finding: .*?, after: [\w+-]+, at: )\[ (.*?) \]/gm, '$1[$2]');
}
