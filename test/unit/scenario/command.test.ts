import { expect, it } from 'vitest';
import { command, mainCommand, simpleCommandsOf, withHostName } from '../../../src/scenario/command.ts';

it.each([
  [`redis-server --save '' --name="a b"\n`, ['redis-server', '--save', '', '--name=a b']],
  [`x --id "$HOSTNAME" '$1 > "2"'`, ['x', '--id', '$HOSTNAME', '$1 > "2"']],
  [
    ['x', 'a && b'],
    ['x', 'a && b'],
  ],
])('runs %j without a shell', (given, words) => {
  expect(command().parse(given)).toEqual(words);
});

it.each(['a && b', 'a\nb', 'a > b', 'a "$PORT"', 'A=1 b', 'a *.sql', 'exec a'])('gives %j to the shell', (line) => {
  expect(command().parse(line)).toEqual(['/bin/sh', '-ec', line]);
});

it.each([
  ['a --port $PORT', 'exec a --port $PORT'],
  [`A=1 B=$C $D/a 'x;y' > log 2>&1`, `A=1 B=$C exec $D/a 'x;y' > log 2>&1`],
  ...['a $B; c', 'a $B &', 'exec a $B', 'exit $A', '. $A', 'A="x y" b', 'A=1'].map((line) => [line, line]),
])('the program %j is the script %j', (line, script) => {
  expect(mainCommand().parse(line)).toEqual(['/bin/sh', '-ec', script]);
});

it.each([[' '], [[]], [7], [['x', 7]]])('rejects %j', (given) => {
  expect(command().safeParse(given).success).toBe(false);
});

it('finds the binaries of a shell line', () => {
  const names = simpleCommandsOf(command().parse(`A=1 initdb; echo 'a; b' | psql\nB="-c $C" exec x`)).map(
    ([name]) => name,
  );
  expect(names).toEqual(['/bin/sh', 'initdb', 'echo', 'psql', 'x']);
});

it('replaces only the whole variable by the host name', () => {
  expect(withHostName(`$HOSTNAME:\${HOSTNAME}x $HOSTNAMES`, 'db1')).toBe('db1:db1x $HOSTNAMES');
});
