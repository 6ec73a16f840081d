/**
 * A scenario file as a YAML document with source locations for errors. Aliases are followed. Merge keys, tags and
 * several documents in one file are rejected.
 */

import {
  type Alias,
  Composer,
  CST,
  Document,
  isAlias,
  isCollection,
  isMap,
  isNode,
  isPair,
  isScalar,
  isSeq,
  Lexer,
  type Node,
  type Pair,
  Parser,
  visit,
  type YAMLMap,
  type YAMLParseError,
  type YAMLWarning,
} from 'yaml';
import { inputLimits } from '../base/limits.ts';
import { itemAt } from '../base/lists.ts';
import { errorAt, type ScenarioError, type SourceLocation } from './errors.ts';

/** The path from the document's root to a value, as mapping keys and list indices. */
export type Path = readonly (string | number)[];

export class SourceDocument {
  readonly file: string;
  readonly document: Document;
  /** The offset at which each line starts. The YAML parser's own line numbers are wrong after a syntax error. */
  readonly #lines: readonly number[];
  /** YAML nodes that are not from the file, with their origin: a command-line option or a Compose service. */
  readonly #cliOptions = new Map<unknown, string>();
  readonly #aliases: ReadonlyMap<Alias, AliasTarget>;

  constructor(file: string, text: string, document: Document) {
    this.file = file;
    this.document = document;
    this.#lines = [0, ...Array.from(text.matchAll(/\n/g), ({ index }) => index + 1)];
    this.#aliases = aliasTargetsOf(document);
  }

  locationAt(offset: number): SourceLocation {
    let line = 1;
    // Binary search: a file may have very many errors.
    for (let end = this.#lines.length; line < end;) {
      const middle = (line + end + 1) >>> 1;
      if (itemAt(this.#lines, middle - 1) <= offset) line = middle;
      else end = middle - 1;
    }
    return { file: this.file, line, column: offset - itemAt(this.#lines, line - 1) + 1 };
  }

  /** Errors for an alias without an anchor, for an alias inside its own anchor, and for aliases that expand too far. */
  get aliasErrors(): readonly ScenarioError[] {
    const broken = [...this.#aliases].flatMap(([alias, { node, isInside }]) => {
      if (node !== undefined && !isInside) return [];
      const problem =
        node === undefined
          ? `no anchor "&${alias.source}" is defined before "*${alias.source}"`
          : `"*${alias.source}" is inside its own anchor`;
      return [errorAt(this.locationAt(alias.range?.[0] ?? 0), problem)];
    });
    return broken.length > 0 ? broken : this.expansionErrors;
  }

  /** Measures each anchor once, so the time is linear even if the expansion is exponential. */
  get expansionErrors(): readonly ScenarioError[] {
    const extents = new Map<unknown, Extent>();
    const extentOf = (node: unknown): Extent => {
      const isCycle = isAlias(node) && this.#aliases.get(node)?.isInside === true;
      const target = this.#resolveAlias(node);
      if (isCycle || !isCollection(target)) return { values: 1, depth: 0 };
      return extents.getOrInsertComputed(target, () => {
        const children = target.items.map((item) => extentOf(isPair(item) ? item.value : item));
        return {
          values: children.reduce((sum, { values }) => sum + values, 1),
          depth: children.reduce((deepest, { depth }) => Math.max(deepest, depth), 0) + 1,
        };
      });
    };
    let values = 0;
    for (const alias of this.#aliases.keys()) {
      const extent = extentOf(alias);
      values += extent.values;
      const isTooDeep = extent.depth > inputLimits.yamlDepth;
      if (!isTooDeep && values <= inputLimits.yamlValues) continue;
      const message = isTooDeep ? tooDeep : `the aliases expand to more than ${inputLimits.yamlValues} values`;
      return [errorAt(this.locationAt(alias.range?.[0] ?? 0), message, 'use fewer aliases inside of anchors')];
    }
    return [];
  }

  /** Records the command-line option or Compose service that set a node. Errors name it in place of a file and line. */
  setOrigin(node: unknown, option: string): void {
    this.#cliOptions.set(node, option);
  }

  /**
   * Replaces each YAML alias with the node that it refers to, so that anchored nodes can later be replaced without
   * breaking aliases. All aliases must be valid.
   */
  inlineAliases(): void {
    visit(this.document, { Alias: (_, alias) => this.#resolveAlias(alias) });
  }

  /** The location of a value. For a missing value, that of its nearest parent. */
  locationOf(path: Path): SourceLocation {
    return this.#locate(path, false);
  }

  locationOfKey(path: Path): SourceLocation {
    return this.#locate(path, true);
  }

  /** The node at a path, aliases followed. */
  nodeAt(path: Path): Node | undefined {
    let node = this.#resolveAlias(this.document.contents);
    for (const segment of path) {
      if (isMap(node)) node = this.#resolveAlias(pairOf(node, segment)?.value);
      else node = isSeq(node) && typeof segment === 'number' ? this.#resolveAlias(node.items[segment]) : undefined;
    }
    return node;
  }

  has(path: Path): boolean {
    const last = path.at(-1);
    const parent = path.length === 0 ? undefined : this.nodeAt(path.slice(0, -1));
    if (isMap(parent)) return last !== undefined && pairOf(parent, last) !== undefined;
    return this.nodeAt(path) !== undefined;
  }

  /** The keys of the mapping at a path, in the order of the file. */
  keysAt(path: Path): readonly string[] {
    const node = this.nodeAt(path);
    return isMap(node) ? node.items.map((pair) => keyText(pair)) : [];
  }

  #resolveAlias(value: unknown): Node | undefined {
    const node = isAlias(value) ? this.#aliases.get(value)?.node : value;
    return isNode(node) ? node : undefined;
  }

  #locate(path: Path, pointsAtKey: boolean): SourceLocation {
    let nodeOrAlias: unknown = this.document.contents;
    let node = this.#resolveAlias(nodeOrAlias);
    let location = this.#startOf(node) ?? this.locationAt(0);
    for (const [index, segment] of path.entries()) {
      if (isMap(node)) {
        const pair = pairOf(node, segment);
        if (pair === undefined) return location;
        nodeOrAlias = pair.value;
        const keyLocation = this.#cliLocationOf(nodeOrAlias) ?? this.#startOf(pair.key);
        const wantsKey = (pointsAtKey && index === path.length - 1) || !hasValue(nodeOrAlias);
        location = (wantsKey ? undefined : this.#startOf(nodeOrAlias)) ?? keyLocation ?? location;
      } else if (isSeq(node) && typeof segment === 'number' && segment < node.items.length) {
        nodeOrAlias = node.items[segment];
        location = this.#startOf(nodeOrAlias) ?? location;
      } else {
        return location;
      }
      node = this.#resolveAlias(nodeOrAlias);
    }
    return location;
  }

  #cliLocationOf(node: unknown): SourceLocation | undefined {
    const option = this.#cliOptions.get(node);
    return option === undefined ? undefined : { file: option, line: 0, column: 0 };
  }

  #startOf(node: unknown): SourceLocation | undefined {
    const cliLocation = this.#cliLocationOf(node);
    if (cliLocation !== undefined) return cliLocation;
    return isNode(node) && node.range ? this.locationAt(node.range[0]) : undefined;
  }
}

interface Extent {
  readonly values: number;
  readonly depth: number;
}

const tooDeep = `more than ${inputLimits.yamlDepth} lists or mappings are nested`;

/** Parses a document, or returns all its syntax errors. */
export function readSource(text: string, file: string): SourceDocument | readonly ScenarioError[] {
  const start = { file, line: 1, column: 1 };
  if (text.includes('\u0000')) return [errorAt(start, 'expected a text file, found binary data', 'save it as UTF-8')];
  const parsed = parseWithinLimits(text, file);
  if ('message' in parsed) return [parsed];
  const { content, documents } = parsed;
  const [document, another] = documents;
  if (document === undefined) throw new Error(`${file}: the parser gives no document`);
  const source = new SourceDocument(file, content, document);
  const problems = [...document.errors, ...document.warnings].map((error) =>
    syntaxError(error, content, source.locationAt(error.pos[0])),
  );
  if (another !== undefined)
    problems.push(
      errorAt(source.locationAt(another.range[0]), 'a second document begins here', 'a file holds one scenario'),
    );
  problems.push(...keyErrors(source));
  if (problems.length > 0) return firstOfEachLine(problems);
  if (document.contents === null || (isScalar(document.contents) && document.contents.value === null)) {
    return [errorAt(start, 'the file is empty', 'a scenario needs either programs or a protocol')];
  }
  return source;
}

/** Checks only the limits of a YAML file that another program will parse, such as a compose file. */
export function findExcessOfYaml(text: string, file: string): ScenarioError | undefined {
  const parsed = parseWithinLimits(text, file);
  if ('message' in parsed) return parsed;
  // Each `SourceDocument` indexes all lines, so make one only for a document that has aliases.
  const documents = [...parsed.documents].filter((document) => aliasTargetsOf(document).size > 0);
  return documents.flatMap((document) => new SourceDocument(file, parsed.content, document).expansionErrors)[0];
}

function parseWithinLimits(
  text: string,
  file: string,
): { content: string; documents: Iterable<Document.Parsed> } | ScenarioError {
  const whole = text.startsWith('\uFEFF') ? text.slice(1) : text;
  if (whole.length > inputLimits.yamlCharacters)
    return errorAt(
      { file, line: 1, column: 1 },
      `the file has ${whole.length} characters; the limit is ${inputLimits.yamlCharacters}`,
      'do not list nodes, rooms and operations one by one; give their numbers',
    );
  // YAML allows a lone carriage return as a line break, but the library does not.
  const content = whole.replace(/\r(?!\n)/g, '\n');
  const tokens = tokensOf(content);
  if ('offset' in tokens)
    return errorAt(
      new SourceDocument(file, content, new Document()).locationAt(tokens.offset),
      tokens.problem,
      tokens.remedy,
    );
  // `uniqueKeys` is off because the library's check takes quadratic time. `keyErrors` finds duplicates instead.
  const options = { prettyErrors: false, logLevel: 'error', resolveKnownTags: false, uniqueKeys: false } as const;
  return { content, documents: new Composer(options).compose(tokens, true, content.length) };
}

/** Tokenizes YAML, and stops at the first token that exceeds a limit. Building the document would cost much more. */
function tokensOf(text: string): readonly CST.Token[] | { offset: number; problem: string; remedy: string } {
  const parser = new Parser();
  const tokens: CST.Token[] = [];
  let aliasCount = 0;
  let isScalarNext = false;
  for (const lexeme of new Lexer().lex(text)) {
    const { offset } = parser;
    if (!isScalarNext && CST.tokenType(lexeme) === 'alias' && ++aliasCount > inputLimits.yamlAliases) {
      const problem = `the file has more than ${inputLimits.yamlAliases} aliases`;
      return { offset, problem, remedy: 'write out some of the values' };
    }
    isScalarNext = lexeme === CST.SCALAR;
    tokens.push(...parser.next(lexeme));
    // The stack also has the document, and the scalar that is being read.
    if (
      parser.stack.length > inputLimits.yamlDepth &&
      parser.stack.filter(CST.isCollection).length > inputLimits.yamlDepth
    )
      return { offset, problem: tooDeep, remedy: 'check that each { and [ above is closed' };
  }
  return [...tokens, ...parser.end()];
}

/** Keeps only the first error of each line, because one mistake often causes several parser errors. */
function firstOfEachLine(errors: readonly ScenarioError[]): readonly ScenarioError[] {
  const lines = new Set<number>();
  return errors.filter(({ line }) => !lines.has(line) && lines.add(line));
}

function keyErrors(source: SourceDocument): readonly ScenarioError[] {
  const errors: ScenarioError[] = [];
  visit(source.document, {
    Map(_, { items }) {
      const keys = new Set<string>();
      for (const pair of items) {
        if (isCollection(pair.key)) {
          const message = `expected a name as the key, found ${isMap(pair.key) ? 'a mapping' : 'a list'}`;
          errors.push(errorAt(source.locationAt(pair.key.range?.[0] ?? 0), message));
        }
        if (!isScalar(pair.key)) continue;
        const key = keyText(pair);
        if (keys.has(key)) {
          const location = source.locationAt(pair.key.range?.[0] ?? 0);
          errors.push(errorAt(location, `the key "${key}" appears twice`, 'a mapping has each key once'));
        }
        keys.add(key);
      }
    },
  });
  return errors;
}

/** The document as plain data, with aliases resolved. */
export function toPlainData(source: SourceDocument): { readonly data: unknown } | readonly ScenarioError[] {
  const broken = source.aliasErrors;
  if (broken.length > 0) return broken;
  // The library's own limit would refuse the 101st use of any anchor.
  return { data: source.document.toJS({ maxAliasCount: -1 }) };
}

/** The node that an alias names; undefined if there is none. */
interface AliasTarget {
  readonly node: Node | undefined;
  /** Whether the alias is inside the node that it refers to, which would be a cycle. */
  readonly isInside: boolean;
}

/** Maps each YAML alias to its target: the closest preceding node with that anchor. */
function aliasTargetsOf(document: Document): ReadonlyMap<Alias, AliasTarget> {
  const anchors = new Map<string, Node>();
  const targets = new Map<Alias, AliasTarget>();
  visit(document, {
    Node(_, node, ancestors) {
      if (isAlias(node)) {
        const named = anchors.get(node.source);
        targets.set(node, { node: named, isInside: named !== undefined && ancestors.includes(named) });
      } else if ('anchor' in node && typeof node.anchor === 'string') {
        anchors.set(node.anchor, node);
      }
    },
  });
  return targets;
}

/**
 * Caches the index of each key in large YAML mappings. Stale entries are harmless, because {@link pairOf} checks them.
 */
const keyIndexes = new WeakMap<YAMLMap, ReadonlyMap<string, number>>();

function pairOf(map: YAMLMap, key: string | number): Pair | undefined {
  const text = String(key);
  if (map.items.length > 64) {
    const index = keyIndexes.getOrInsertComputed(
      map,
      () => new Map(map.items.map((pair, nth) => [keyText(pair), nth])),
    );
    const pair = map.items[index.get(text) ?? -1];
    if (pair !== undefined && keyText(pair) === text) return pair;
  }
  return map.items.find((pair) => keyText(pair) === text);
}

function keyText(pair: Pair): string {
  return String(isScalar(pair.key) ? pair.key.value : pair.key);
}

function hasValue(node: unknown): boolean {
  return isNode(node) && !(isScalar(node) && node.value === null);
}

const quotesRemedy = 'quote text that contains ": " or begins with a symbol: "hello: world"';

/** An error of the YAML parser in plain words. */
function syntaxError(error: YAMLParseError | YAMLWarning, text: string, location: SourceLocation): ScenarioError {
  const found = /^[^\s,:{}[\]]*/.exec(text.slice(error.pos[0]))?.[0] ?? '';
  switch (error.code) {
    case 'TAB_AS_INDENT':
      return errorAt(location, 'a tab in the indentation', 'indent with spaces');
    case 'BAD_INDENT':
      return /^Flow/.test(error.message)
        ? errorAt(location, 'a { or [ above is not closed before this line', 'close it, or indent what it holds')
        : errorAt(location, 'this line is indented unlike its neighbours', 'align the keys of one mapping');
    case 'BLOCK_AS_IMPLICIT_KEY':
    case 'BLOCK_IN_FLOW':
      return errorAt(
        location,
        'a second ": " in what should be one value',
        `${quotesRemedy}; entries of {…} need a comma between`,
      );
    case 'MULTILINE_IMPLICIT_KEY':
      return errorAt(location, 'expected "key: value" on one line', 'put a space after the colon that ends a key');
    case 'BAD_SCALAR_START':
      return errorAt(location, `plain text cannot begin with "${text[error.pos[0]] ?? ''}"`, quotesRemedy);
    case 'TAG_RESOLVE_FAILED':
      return errorAt(location, `tags such as "${found}" are not read`, quotesRemedy);
    case 'UNEXPECTED_TOKEN':
      return errorAt(location, `"${found || (text[error.pos[0]] ?? '')}" is not allowed here`, quotesRemedy);
    case 'MISSING_CHAR':
      if (/quote/.test(error.message)) return errorAt(location, 'a quote is opened and not closed');
      if (/^Flow/.test(error.message)) return errorAt(location, 'a { or [ is opened and not closed');
      if (/map values/.test(error.message)) return errorAt(location, 'a key without a value: expected "key: value"');
      return errorAt(location, `not YAML: ${lowerFirst(error.message)}`);
    default:
      return errorAt(location, `not YAML: ${lowerFirst(error.message)}`);
  }
}

function lowerFirst(description: string): string {
  return description.slice(0, 1).toLowerCase() + description.slice(1);
}
