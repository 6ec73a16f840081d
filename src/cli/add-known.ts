/**
 * Adds a known finding to the text of a scenario file. It inserts text at the source ranges of the parsed document,
 * because printing the document again would change its formatting.
 */

import { isDeepStrictEqual } from 'node:util';
import { isMap, isNode, isScalar, isSeq, type Node, stringify, type YAMLMap, type YAMLSeq } from 'yaml';
import { assert, defined } from '../base/assert.ts';
import { itemAt } from '../base/lists.ts';
import { isSameKey } from '../contract/finding-key.ts';
import { errorAt, InputError } from '../scenario/errors.ts';
import { faultClasses } from '../scenario/index.ts';
import { type AcceptedFaults, joinFaults, type KnownFinding } from '../scenario/known.ts';
import { readSections } from '../scenario/parse.ts';
import { sections } from '../scenario/schema.ts';
import { readSource, SourceDocument } from '../scenario/source.ts';

export interface AddedKnown {
  readonly text: string;
  /** `widened`: an entry for the key has got further classes, and keeps its reason. */
  readonly change: 'added' | 'widened' | 'none';
  /** The entry as it is in `text`. */
  readonly entry: KnownFinding;
}

/** @throws InputError if the scenario has a mistake, or cannot be edited safely. */
export function addKnown(content: string, file: string, wanted: KnownFinding): AddedKnown {
  const data = dataOf(content, file);
  const known = (data.known ?? []) as readonly KnownFinding[];
  const index = known.findIndex(({ finding }) => isSameKey(finding, wanted.finding));
  const existing = known[index];
  const missing = missingFaults(known, wanted);
  if (existing !== undefined && missing.length === 0) return { text: content, change: 'none', entry: existing };

  const entry = existing === undefined ? wanted : { ...existing, faults: joinFaults(existing.faults, missing) };
  // The offsets of the document do not count a byte order mark.
  const mark = content.startsWith('\uFEFF') ? '\uFEFF' : '';
  const text = content.slice(mark.length);
  const source = readSource(text, file);
  assert(source instanceof SourceDocument, 'a scenario with data has no syntax error');
  const edited = existing === undefined ? withEntry(text, source, entry) : withFaults(text, source, index, missing);

  // An anchor may carry the edit to another place.
  const expected = { ...data, known: existing === undefined ? [...known, entry] : known.with(index, entry) };
  const read = readSections(edited, file, []);
  if ('data' in read && isDeepStrictEqual(read.data, expected))
    return { text: mark + edited, change: existing === undefined ? 'added' : 'widened', entry };
  const location = source.locationOf(['known']);
  const message = 'tutti cannot edit `known` without changing other values of this file';
  throw new InputError([errorAt(location, message, `write the entry by hand: ${flowEntry(entry)}`)]);
}

function dataOf(text: string, file: string): Readonly<Record<string, unknown>> {
  const read = readSections(text, file, []);
  if ('errors' in read) throw new InputError(read.errors);
  const keys = Object.keys(read.data);
  const hasSystem = ['programs', 'compose', 'protocol'].some((key) => keys.includes(key));
  const hasForeignKey = keys.some((key) => !Object.hasOwn(sections, key));
  if (!hasSystem || hasForeignKey) throw InputError.of(file, 'is no valid scenario', `tutti run ${file} says why`);
  return read.data;
}

/** The faults of `wanted` that no entry for its key accepts yet. */
function missingFaults(known: readonly KnownFinding[], wanted: KnownFinding): AcceptedFaults {
  const accepted = known.filter(({ finding }) => isSameKey(finding, wanted.finding)).flatMap(({ faults }) => faults);
  if (accepted.includes('any')) return [];
  if (wanted.faults === 'any') return 'any';
  return faultClasses.filter((name) => wanted.faults.includes(name) && !accepted.includes(name));
}

/** The lines of an entry in a block list, without the dash. */
export function entryLines({ finding, faults, reason }: KnownFinding): readonly string[] {
  const classes = faults === 'any' ? faults : `[${faults.join(', ')}]`;
  return [
    `finding: ${stringify(finding, { collectionStyle: 'flow', lineWidth: 0 }).trimEnd()}`,
    `faults: ${classes}`,
    `reason: ${blockScalar(reason)}`,
  ];
}

/** A JSON string is a YAML scalar on one line. */
function blockScalar(value: string): string {
  const isPlain = stringify(value, { lineWidth: 0 }) === `${value}\n`;
  return isPlain ? value : JSON.stringify(value);
}

/** Valid JSON, because a scenario may be a JSON file. */
function flowEntry({ finding, faults, reason }: KnownFinding): string {
  const members = Object.entries({ finding, faults, reason });
  return `{ ${members.map(([key, value]) => `"${key}": ${JSON.stringify(value)}`).join(', ')} }`;
}

function withEntry(text: string, source: SourceDocument, entry: KnownFinding): string {
  const root = source.document.contents;
  assert(isMap(root), 'a scenario is a mapping');
  const list: unknown = root.get('known', true);
  const indent = ' '.repeat(columnAt(text, rangeOf(root).from));
  const item = blockItem(entryLines(entry), `${indent}  `);
  if (!root.has('known')) {
    if (root.flow) return withFlowItem(text, root, `"known": [${flowEntry(entry)}]`);
    return withLinesAfter(text, endOfDocument(text), [`${indent}known:`, ...item]);
  }
  // The check of the result rejects `? known`, which has no value.
  if (!isNode(list)) return text;
  const { from, to } = rangeOf(list);
  const isPlaceholder = isScalar(list) || /^\[ *\]$/.test(text.slice(from, to));
  if (isScalar(list) && root.flow) return replaced(text, from, to, ` [${flowEntry(entry)}]`);
  if (isPlaceholder && !root.flow) {
    const start = from === to ? from : text.slice(0, from).replace(/ +$/, '').length;
    return withLinesAfter(replaced(text, start, to, ''), start, item);
  }
  if (!isSeq(list)) return text;
  return list.flow ? withFlowItem(text, list, flowEntry(entry)) : withBlockItem(text, list, entryLines(entry));
}

function withFaults(text: string, source: SourceDocument, index: number, missing: AcceptedFaults): string {
  const path = ['known', index, 'faults'];
  const list = defined(source.nodeAt(path), 'the faults of an entry');
  const { from } = rangeOf(list);
  const isQuoted = /^\[\s*"/.test(text.slice(from));
  const word = (name: string) => (isQuoted ? `"${name}"` : name);
  if (missing === 'any') {
    // A block list may start in the column of its key, and a scalar may not.
    const indent = isSeq(list) && !list.flow ? '  ' : '';
    return replaced(text, from, endOf(text, list), indent + word('any'));
  }
  assert(isSeq(list), 'an entry that lacks a class has a list of classes');
  if (list.flow) return withFlowItem(text, list, missing.map(word).join(', '));
  // Each item goes after the last one that was parsed.
  return missing.reduceRight((edited, name) => withBlockItem(edited, list, [name]), text);
}

function withBlockItem(text: string, list: YAMLSeq, lines: readonly string[]): string {
  const indent = ' '.repeat(columnAt(text, rangeOf(list).from));
  return withLinesAfter(text, endOf(text, list), blockItem(lines, indent));
}

function blockItem(lines: readonly string[], indent: string): readonly string[] {
  return lines.map((line, index) => `${indent}${index === 0 ? '-' : ' '} ${line}`);
}

/** The item gets its own line if the last one has that. */
function withFlowItem(text: string, collection: YAMLSeq | YAMLMap, item: string): string {
  const { from } = rangeOf(collection);
  if (collection.items.length === 0) return replaced(text, from + 1, from + 1, item);
  const last = isMap(collection) ? itemAt(collection.items, collection.items.length - 1) : undefined;
  const start = rangeOf(last === undefined ? collection.items.at(-1) : last.key).from;
  const end = rangeOf(last === undefined ? collection.items.at(-1) : (last.value ?? last.key)).to;
  const indent = text.slice(start - columnAt(text, start), start);
  const rest = text.slice(end, endOfLine(text, end));
  const hasOwnLine = indent.trim() === '' && /^\s*,?\s*(#.*)?$/.test(rest);
  if (!hasOwnLine) return replaced(text, end, end, `, ${item}`);
  const hasTrailingComma = rest.trimStart().startsWith(',');
  if (hasTrailingComma) return withLinesAfter(text, end, [`${indent}${item},`]);
  return withLinesAfter(replaced(text, end, end, ','), end, [indent + item]);
}

/** Inserts lines below the line of `offset`, with the line ends of the text. */
function withLinesAfter(text: string, offset: number, lines: readonly string[]): string {
  const lineEnd = text.includes('\r\n') ? '\r\n' : '\n';
  const end = endOfLine(text, offset);
  return replaced(text, end, end, lines.map((line) => lineEnd + line).join(''));
}

function replaced(text: string, from: number, to: number, replacement: string): string {
  return text.slice(0, from) + replacement + text.slice(to);
}

function rangeOf(node: unknown): { readonly from: number; readonly to: number } {
  assert(isNode(node), 'a parsed value is a node');
  const [from, to] = defined(node.range ?? undefined, 'the range of a parsed node');
  return { from, to };
}

/** The end of the last value in a node. The range of a block also has the comments and line ends after that. */
function endOf(text: string, node: Node): number {
  const isBlock = (isSeq(node) || isMap(node)) && !node.flow;
  const last = isBlock && (isMap(node) ? node.items.at(-1)?.value : node.items.at(-1));
  return isNode(last) ? endOf(text, last) : withoutLineEnd(text.slice(0, rangeOf(node).to)).length;
}

/** On the last line before the marker `...`, or of the text. */
function endOfDocument(text: string): number {
  const marker = /^\.\.\.(?=\s|$)/m.exec(text);
  return withoutLineEnd(text.slice(0, marker?.index)).length;
}

function withoutLineEnd(text: string): string {
  return text.replace(/\r?\n$/, '');
}

function endOfLine(text: string, offset: number): number {
  return offset + text.slice(offset).search(/\r?\n|$/);
}

function columnAt(text: string, offset: number): number {
  return offset - (text.slice(0, offset).lastIndexOf('\n') + 1);
}
