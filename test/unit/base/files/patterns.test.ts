import { symlinkSync } from 'node:fs';
import { expect, it } from 'vitest';
import { withForwardSlashes } from '../../../../src/base/files/folders.ts';
import { expandPattern } from '../../../../src/base/files/patterns.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';

const files = [
  'b.json',
  'a.json',
  '.hidden.json',
  'a-json',
  'one/c (1).json',
  'one/two/d.json',
  '{a,b}[1].yaml',
  'za,b}.txt',
];

it.for([
  ['*.json', ['a.json', 'b.json']],
  ['a?json', ['a-json', 'a.json']],
  ['.*', ['.hidden.json']],
  ['*/c (?).json', ['one/c (1).json']],
  ['*/two', ['one/two']],
  ['**/?.json', ['a.json', 'b.json', 'one/two/d.json']],
  ['one/../?.json', ['a.json', 'b.json']],
  ['one/* (1).json', ['one/c (1).json']],
  ['one/*(1).json', ['one/c (1).json']],
  ['{a,b}*', ['{a,b}[1].yaml']],
  ['*[1].yaml', ['{a,b}[1].yaml']],
  ['missing/*.json', ['missing/*.json']],
] as const)('expands %s', ([pattern, paths]) => {
  const folder = withForwardSlashes(temporaryFolder(Object.fromEntries(files.map((file) => [file, '']))));
  expect(expandPattern(`${folder}/${pattern}`)).toEqual(paths.map((path) => `${folder}/${path}`));
});

it('follows a link to a folder', () => {
  const folder = withForwardSlashes(temporaryFolder({ 'real/a.json': '', 'logs/one/a.json': '' }));
  symlinkSync(`${folder}/real`, `${folder}/logs/two`, 'junction');
  expect(expandPattern(`${folder}/logs/*/a.json`)).toEqual([`${folder}/logs/one/a.json`, `${folder}/logs/two/a.json`]);
});
