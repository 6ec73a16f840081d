import { expect, it } from 'vitest';
import { withExecWordsAsValues } from '../../../src/cli/exec-words.ts';

it.each([
  [['--exec', 'db', 'cat table', '--json'], ['db', 'cat table'], ['--json']],
  [['--exec', 'db', 'psql', '-p', '5', '--json', '--until=1s'], ['db', 'psql', '-p', '5', '--json'], ['--until=1s']],
  [
    ['--exec=db', 'ls', '--set', 'a=b'],
    ['db', 'ls'],
    ['--set', 'a=b'],
  ],
  [['--exec', 'db', '--', 'journalctl', '--until', '1'], ['db', 'journalctl', '--until', '1'], []],
  [['--exec', 'db', '--help'], ['db'], ['--help']],
  [['--exec', '--help'], [], ['--exec', '--help']],
])('%j gives --exec the values %j', (words, values, rest) => {
  const expected = ['replay', 'f.json', ...values.map((value) => `--exec=${value}`), ...rest];
  expect(withExecWordsAsValues(['replay', 'f.json', ...words])).toEqual(expected);
});
