import { execFileSync } from 'node:child_process';
import { describe, expect, it } from 'vitest';
import { shellQuoted } from '../../../src/base/shell.ts';
import { optionFlag } from '../../../src/report/arguments.ts';
import { commandLine } from '../../../src/report/command.ts';
import { isWindows } from '../../support/platform.ts';

describe('commandLine', () => {
  it('contains the given file and options', () => {
    const options = { seed: '7', mutant: undefined, protocol: './my room.ts', stopOnFirst: true, shrink: false };
    expect(commandLine({ command: 'run', file: 'scenarios/a.yaml', options })).toBe(
      `npx tutti run scenarios/a.yaml --seed 7 --protocol ${shellQuoted('./my room.ts')} --stop-on-first --no-shrink`,
    );
  });

  it('repeats the flag of an option with several values', () => {
    const options = { set: ['a=1%', "b={ c: 'd' }"] };
    expect(commandLine({ command: 'run', file: 'a.yaml', options })).toBe(
      isWindows
        ? `npx tutti run a.yaml --set a=1% --set "b={ c: 'd' }"`
        : `npx tutti run a.yaml --set a=1% --set 'b={ c: '\\''d'\\'' }'`,
    );
  });

  it('keeps a file from being read as an option', () => {
    expect(commandLine({ command: 'replay', file: '-a.json' })).toBe('npx tutti replay ./-a.json');
  });

  it.each([
    ['json', '--json'],
    ['stopOnFirst', '--stop-on-first'],
  ])('writes %s as %s', (name, flag) => {
    expect(optionFlag(name)).toBe(flag);
  });

  it.skipIf(isWindows).each(['', 'a b', "it's", '$HOME', '`ls`', 'a\nb', '*', '~', '!', 'é'])(
    'quotes %j for a shell',
    (word) => {
      expect(execFileSync('sh', ['-c', `printf %s ${shellQuoted(word)}`], { encoding: 'utf8' })).toBe(word);
    },
  );
});
