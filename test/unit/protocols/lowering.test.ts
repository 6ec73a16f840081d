/** Built-in protocols may use `await`, because the build and the tests compile it into generators. */
import { readdirSync, readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { runInThisContext } from 'node:vm';
import { expect, it } from 'vitest';
import { Database } from '../../../src/protocols/channel-servers/database.ts';
import { loweredOnSameLines } from '../../support/lower-protocols.ts';

const asyncFunction = /\basync\s+(?:function\b|[#\w$]*\()/;

it('leaves no async function in the sources that tests load, or in the build', () => {
  expect(readFileSync('src/protocols/channel-servers/database.ts', 'utf8')).toMatch(asyncFunction);
  expect(String(Database)).not.toMatch(asyncFunction);
  const files = readdirSync('dist/protocols', { recursive: true, encoding: 'utf8' }).filter((name) =>
    /\.js$/.test(name),
  );
  expect(files.filter((name) => asyncFunction.test(readFileSync(`dist/protocols/${name}`, 'utf8')))).toEqual([]);
});

it('keeps the lines of a stack, and the line breaks of a template', async () => {
  const source = [
    '// A comment.',
    'interface Gone {}',
    'async function fail(): Promise<void> {',
    '  const text = await `a',
    ' b`;',
    '',
    '  throw new Error(text);',
    '}',
    'fail();',
  ].join('\n');
  const lowered = loweredOnSameLines(source, resolve('src/protocols/example.ts'))!;
  const error = await runInThisContext(`{${lowered}}`, 'example.ts').catch((thrown: Error) => thrown);
  expect(error.stack).toMatch(/^Error: a\n b\n +at [^\n]*example\.ts:7:/);
});
