/**
 * Adds a known finding to the text of a scenario file. The `yaml` package keeps comments but reformats what it prints.
 * So only the section `known` is printed again, and the other sections stay byte for byte the same. The exception is a
 * file that is one `{ … }` mapping, such as JSON: it is printed again as a whole.
 */
import { isDeepStrictEqual } from 'node:util';
import { Document, isMap, isNode, isScalar, isSeq, parseDocument, visit, YAMLSeq } from 'yaml';
import { assert } from '../base/assert.ts';
import { isSameKey } from '../contract/finding-key.ts';
import { InputError } from '../scenario/errors.ts';
import { type AcceptedFaults, acceptedFaultsOf, accepts, faultSetsOf, type KnownFinding } from '../scenario/known.ts';
import { readSections } from '../scenario/parse.ts';
import { sections } from '../scenario/schema.ts';

export interface AddedKnown {
  readonly text: string;
  /** `widened`: the finding was already listed, and its entry got more fault classes. The entry keeps its `reason`. */
  readonly change: 'added' | 'widened' | 'none';
  /** The finding's entry under `known`, as it appears in the edited `text`. */
  readonly entry: KnownFinding;
}

/** @throws InputError if the scenario has a mistake, or cannot be edited safely. */
export function addKnown(content: string, file: string, wanted: KnownFinding): AddedKnown {
  const data = dataOf(content, file);
  const known = (data.known ?? []) as readonly KnownFinding[];
  const entries = known.filter(({ finding }) => isSameKey(finding, wanted.finding));
  const [existing] = entries;
  const missing = missingFaults(entries, wanted.faults);
  if (existing !== undefined && missing.length === 0) return { text: content, change: 'none', entry: existing };

  const index = existing === undefined ? known.length : known.indexOf(existing);
  const entry = existing === undefined ? wanted : { ...existing, faults: joinFaults(existing.faults, missing) };
  const expected = { ...data, known: known.toSpliced(index, 1, entry) };
  const edit = (document: Document) => (existing ? addFaults(document, index, missing) : addEntry(document, entry));
  const text = withSameEncoding(content, (plain) => withEditedSection(plain, edit));
  // Checks that nothing else has changed: through a YAML anchor, the edit could also affect another part of the file.
  const read = readSections(text, file, []);
  if ('data' in read && isDeepStrictEqual(read.data, expected))
    return { text, change: existing === undefined ? 'added' : 'widened', entry };
  const message = 'tutti cannot edit `known` without changing other values of this file';
  throw InputError.of(file, message, `write the entry by hand: ${JSON.stringify(entry)}`);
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

function missingFaults(entries: readonly KnownFinding[], wanted: AcceptedFaults): AcceptedFaults {
  return acceptedFaultsOf(faultSetsOf(wanted).filter((set) => !entries.some(({ faults }) => accepts(faults, set))));
}

function joinFaults(one: AcceptedFaults, other: AcceptedFaults): AcceptedFaults {
  return one === 'any' || other === 'any' ? 'any' : [...one, ...other];
}

/** Formats an entry of `known` as YAML lines, without the leading dash of a list item. */
export function entryLines(entry: KnownFinding): readonly string[] {
  return print(new Document(nodeOf(entry))).split('\n');
}

function nodeOf({ finding, faults, reason }: KnownFinding) {
  const document = new Document();
  const onOneLine = (value: unknown) => document.createNode(value, { flow: true });
  return document.createNode({ finding: onOneLine(finding), faults: onOneLine(faults), reason });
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

function addFaults(document: Document, index: number, missing: AcceptedFaults): void {
  const path = ['known', index, 'faults'];
  const list = document.getIn(path, true);
  // If the fault list is a YAML alias, leave it unchanged. `addKnown` then notices the missing edit, and reports an
  // error.
  if (!isSeq(list)) return;
  if (missing !== 'any') list.items.push(...missing);
  else document.setIn(path, Object.assign(document.createNode(missing), { comment: commentsIn(list).join('\n') }));
}

function commentsIn(node: unknown): readonly string[] {
  if (!isNode(node)) return [];
  const inner = isSeq(node) ? node.items.flatMap(commentsIn) : [];
  return [node.commentBefore ?? [], inner, node.comment ?? []].flat();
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

/** Prints a list as `[a, b]`, while maps stay `{ a: b }`. The options of `yaml` can only pad both or neither. */
class UnpaddedList extends YAMLSeq {
  override toString(...[context, ...callbacks]: Parameters<YAMLSeq['toString']>): string {
    return super.toString(context && { ...context, flowCollectionPadding: '' }, ...callbacks);
  }
}

/**
 * Prints YAML without the final newline. Aliases are not verified, because their anchors may be in a section that is
 * not part of `document`.
 */
function print(document: Document): string {
  visit(document, {
    Seq(_, list) {
      if (list.flow && !list.items.some(isMap)) Object.setPrototypeOf(list, UnpaddedList.prototype);
    },
  });
  return document.toString({ lineWidth: 0, verifyAliasOrder: false }).trimEnd();
}
