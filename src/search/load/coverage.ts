/** V8 counts the compiled code of a protocol. This file leads coverage tools from there back to the source. */
import { randomUUID } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import type { Profiler } from 'node:inspector';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { decode, encode } from '@jridgewell/sourcemap-codec';
import { itemAt } from '../../base/lists.ts';

export interface MappedCode {
  readonly source: string;
  readonly code: string;
  readonly mappings: string;
}

export function mapCoverage(path: string, mapped: MappedCode): void {
  const { href } = pathToFileURL(path);
  const { NODE_V8_COVERAGE: folder, VITEST } = process.env;
  if (folder) saveSourceMap(folder, href, mapped);
  if (!VITEST) return;
  if (filesUnderVitest.size === 0) translateForVitest();
  filesUnderVitest.set(href, mapped);
}

/** For c8. Node saves the maps of its own modules in this format: see `NODE_V8_COVERAGE` in its documentation. */
function saveSourceMap(folder: string, url: string, { source, code, mappings }: MappedCode): void {
  const data = {
    version: 3,
    sources: [url],
    sourcesContent: [source],
    names: [],
    mappings: withEachLine(mappings, code),
  };
  const lineLengths = code.split('\n').map(({ length }) => length);
  const report = { result: [], 'source-map-cache': { [url]: { url: null, data, lineLengths } } };
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, `coverage-tutti-${randomUUID()}.json`), JSON.stringify(report));
}

/** swc does not map the last lines of an `async` function, and c8 ignores a function whose end has no source. */
function withEachLine(mappings: string, code: string): string {
  const lines = decode(mappings);
  for (const index of code.split('\n').keys()) {
    const [, file = 0, line, column = 0] = lines[index - 1]?.at(-1) ?? [];
    if (!lines[index]?.length) lines[index] = line === undefined ? [] : [[0, file, line, column]];
  }
  return encode(lines);
}

const filesUnderVitest = new Map<string, MappedCode>();

/**
 * vitest takes no source map from a script. It reads each offset as one in Vite's output, or else, if the script has
 * `isExtendedContext`, as one in the source. So tutti translates the counts when vitest fetches them from V8. vitest would
 * drop that mark when it merges scripts of one URL, so each gets a query of its own.
 */
function translateForVitest(): void {
  const { prototype } = process.getBuiltinModule('node:inspector/promises').Session;
  const { post } = prototype;
  async function postAndTranslate(this: unknown, method: string, ...values: unknown[]): Promise<unknown> {
    const answer: Profiler.TakePreciseCoverageReturnType = await Reflect.apply(post, this, [method, ...values]);
    if (method !== 'Profiler.takePreciseCoverage') return answer;
    const result = answer.result.map((script) => {
      const mapped = filesUnderVitest.get(script.url);
      if (mapped === undefined || isOfOtherCode(script, mapped)) return script;
      const functions = [{ functionName: '', isBlockCoverage: true, ranges: sourceRangesOf(script, mapped) }];
      return { ...script, url: `${script.url}?${randomUUID()}`, isExtendedContext: true, functions };
    });
    return { ...answer, result };
  }
  Reflect.set(prototype, 'post', postAndTranslate);
}

/** Vite's version of the file has another length. V8 lists the whole script first, if it has run since the last fetch. */
function isOfOtherCode({ functions }: Profiler.ScriptCoverage, { code }: MappedCode): boolean {
  return functions[0]?.ranges[0]?.endOffset !== code.length;
}

/** The whole file, and then a range from each mapped position to the next. */
function sourceRangesOf({ functions }: Profiler.ScriptCoverage, { source, code, mappings }: MappedCode) {
  const counts = new Float64Array(code.length + 1);
  // V8 lists each range after those around it.
  for (const { startOffset, endOffset, count } of functions.flatMap(({ ranges }) => ranges))
    counts.fill(count, startOffset, endOffset);
  const codeLines = lineOffsetsOf(code);
  const sourceLines = lineOffsetsOf(source);
  const countsBySource = new Map<number, number>();
  for (const [line, segments] of decode(mappings).entries()) {
    for (const [column, , sourceLine, sourceColumn = 0] of segments) {
      if (sourceLine === undefined) continue;
      // The body of an `async` function begins where its wrapper does, and comes later.
      countsBySource.set(itemAt(sourceLines, sourceLine) + sourceColumn, counts[itemAt(codeLines, line) + column] ?? 0);
    }
  }
  const starts = [...countsBySource].sort(([one], [other]) => one - other);
  const ranges = starts.map(([startOffset, count], nth) => ({
    startOffset,
    endOffset: starts[nth + 1]?.[0] ?? source.length,
    count,
  }));
  return [{ startOffset: 0, endOffset: source.length, count: itemAt(counts, 0) }, ...ranges];
}

function lineOffsetsOf(text: string): readonly number[] {
  return [0, ...Array.from(text.matchAll(/\r\n?|\n/g), ({ index, 0: end }) => index + end.length)];
}
