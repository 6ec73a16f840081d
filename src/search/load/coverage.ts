/** Lets tools such as c8 lead V8's coverage of a compiled module back to its source. */
import { randomUUID } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';

/**
 * Node saves the source maps of the modules that it has loaded itself, beside their coverage. This writes one more file
 * in that format: see `NODE_V8_COVERAGE` in Node's documentation.
 */
export function publishSourceMap(path: string, source: string, code: string, mappings: string): void {
  const folder = process.env.NODE_V8_COVERAGE;
  if (!folder) return;
  const { href } = pathToFileURL(path);
  const data = { version: 3, sources: [href], sourcesContent: [source], names: [], mappings };
  const lineLengths = code.split('\n').map(({ length }) => length);
  const report = { result: [], 'source-map-cache': { [href]: { url: null, data, lineLengths } } };
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, `coverage-tutti-${randomUUID()}.json`), JSON.stringify(report));
}
