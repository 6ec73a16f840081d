import { expect, it } from 'vitest';
import { differencesBetween, type TestedCode } from '../../../src/search/tested-code.ts';

const code: TestedCode = {
  fingerprint: 'f',
  binaries: { 'redis-server': '1' },
  files: { 'main.js': '1', 'lib/a.js': '1' },
  folders: { '.': 'lib/main.js', lib: 'a.js/b.js' },
};

it.each<[string, Partial<TestedCode>, string[]]>([
  ['has read other files', { files: { 'main.js': '1', 'lib/b.js': '2' } }, []],
  ['has a file that nobody reads', { folders: { '.': 'lib/main.js/shard.log' } }, []],
  ['has another version of a file', { files: { 'lib/a.js': '2' } }, ['lib/a.js differs']],
  ['has another binary', { binaries: { 'redis-server': '2' } }, ['redis-server differs']],
  ['has another protocol', { fingerprint: 'g' }, ['the protocol or an entry file differs']],
  ['has read a file that the first lacks', { files: { 'new/c.js': '1' } }, ['only one of them has new/c.js']],
  ['lacks a file that the first has read', { files: {}, folders: { lib: 'b.js' } }, ['only one of them has lib/a.js']],
])('compares a shard with one that %s', (_, changes, differences) => {
  expect(differencesBetween(code, { ...code, ...changes })).toEqual(differences);
});
