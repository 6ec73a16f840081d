/**
 * Lowers the async functions of built-in protocols when Node runs their sources, as the build does. Import this file
 * first, and the protocols afterwards with `import()`: Node loads all static imports before it evaluates any.
 */
import { registerHooks, SourceMap } from 'node:module';
import { fileURLToPath } from 'node:url';
import { parseSync, Visitor } from 'oxc-parser';
import { isBuiltInProtocol, lowerAsync } from '../../.ci/lower-async.ts';

registerHooks({
  load(url, context, nextLoad) {
    const loaded = nextLoad(url, context);
    if (!url.startsWith('file:') || !isBuiltInProtocol(fileURLToPath(url))) return loaded;
    const source = loweredOnSameLines(String(loaded.source), fileURLToPath(url));
    return source === undefined ? loaded : { format: 'module', source };
  },
});

/** Each statement stays on its line, because the simulator reads the lines of a stack without a source map. */
export function loweredOnSameLines(source: string, file: string): string | undefined {
  const lowered = lowerAsync(source, file, { keepsComments: false });
  if (lowered === undefined) return undefined;
  const map = new SourceMap(JSON.parse(lowered.map));
  const literalBreaks = lineBreaksInTemplates(lowered.code);
  let result = '';
  let resultLine = 0;
  for (const [line, text] of lowered.code.split('\n').entries()) {
    const entry = map.findEntry(line, text.length - text.trimStart().length);
    const isMapped = 'originalLine' in entry && entry.generatedLine === line;
    const breaks = literalBreaks.has(line) ? 1 : Math.max(0, isMapped ? entry.originalLine - resultLine : 0);
    result += '\n'.repeat(breaks) + (breaks === 0 ? ` ${text}` : text);
    resultLine += breaks;
  }
  return result;
}

/** The lines that begin inside a template literal, from 0. */
function lineBreaksInTemplates(code: string): ReadonlySet<number> {
  const lines = new Set<number>();
  const lineAt = (offset: number) => code.slice(0, offset).split('\n').length - 1;
  new Visitor({
    TemplateElement({ start, end }) {
      for (let line = lineAt(start) + 1; line <= lineAt(end); line++) lines.add(line);
    },
  }).visit(parseSync('lowered.mjs', code).program);
  return lines;
}
