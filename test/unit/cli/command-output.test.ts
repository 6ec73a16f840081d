import { expect, it } from 'vitest';
import { commandOutput } from '../../../src/cli/machines/command-output.ts';
import { fakeTerminal } from '../../support/fake-terminal.ts';

it('passes whole lines and whole characters to the filter of the terminal', () => {
  const { terminal, printed, logged } = fakeTerminal();
  const output = commandOutput('stdout', { ...terminal, fileWriter: () => undefined });
  for (const byte of Buffer.from('grün\r\n::error::x')) output.write(Uint8Array.of(byte));
  output.end();
  expect(printed).toEqual(['grün', '::error::x']);
  expect(logged).toEqual([expect.stringContaining('redirect it to a file')]);
});

it('writes the exact bytes to a file', () => {
  const written: number[] = [];
  const fileWriter = () => (bytes: Uint8Array) => void written.push(...bytes);
  const output = commandOutput('stdout', { ...fakeTerminal().terminal, fileWriter });
  output.write(Uint8Array.of(0x1b, 0xff, 0));
  output.end();
  expect(written).toEqual([0x1b, 0xff, 0]);
});
